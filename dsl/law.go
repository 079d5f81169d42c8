package dsl

import (
	"bufio"
	"bytes"
	"fmt"
	"math/big"
	"path/filepath"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model/dist"
)

// zeroPolicy reports whether a time may be 0 s.
type zeroPolicy bool

const (
	nonZero     zeroPolicy = false
	zeroAllowed zeroPolicy = true
)

// time evaluates a time to a distribution, nil after an error. A plain duration is the mean of an exponential
// distribution; 0 s, where allowed, is deterministic.
func (v *evaluator) time(t syntax.Time, what string, zero zeroPolicy) dist.Law {
	if t == nil {
		return nil
	}
	if l, ok := t.(*syntax.Law); ok {
		law := v.law(l)
		if law != nil && zero == nonZero && law.Mean() == 0 {
			v.report("E034", l.Span, "%s must be greater than zero, but it is 0s.", v.asTyped(what, l)).
				help("%s", dimensions[duration].hint)
			return nil
		}
		return law
	}
	q := v.want(t, what, duration)
	switch {
	case q.value == nil:
		return nil
	case q.value.Sign() == 0 && zero == zeroAllowed:
		return dist.Fixed{}
	case q.value.Sign() <= 0:
		least := map[zeroPolicy]string{nonZero: "be greater than zero", zeroAllowed: "not be negative"}[zero]
		v.report("E034", t.Extent(), "%s must %s, but it is %s.", v.asTyped(what, t), least, q).
			help("%s", dimensions[duration].hint)
		return nil
	}
	return v.exponential(v.real(q, t), t)
}

// exponential returns the exponential law with a mean, nil for 0.
func (v *evaluator) exponential(mean float64, at syntax.Node) dist.Law {
	if mean == 0 {
		return nil
	}
	law, err := dist.NewExponential(mean)
	if err != nil {
		v.report("E038", at.Extent(), "This time cannot be used: %s.", err).help("Use a less extreme value.")
		return nil
	}
	return law
}

func labelOf(a *syntax.Arg) string {
	switch {
	case a.Label != nil:
		return a.Label.Text
	case a.Share != nil:
		return ":"
	case a.File != nil:
		return `""`
	}
	return ""
}

// law evaluates a distribution, choosing the parametrization of its family by the labels of the arguments.
func (v *evaluator) law(l *syntax.Law) dist.Law {
	family := dist.Lookup(l.Name.Text)
	var got []string
	for _, a := range l.Args {
		got = append(got, labelOf(a))
	}
	slices.Sort(got)
	if family.Shifted != nil && slices.Contains(got, "after") {
		family = family.Shifted
	}
	form := slices.IndexFunc(family.Forms, func(f dist.Form) bool {
		var want []string
		for _, p := range f.Parameters {
			want = append(want, p.Label)
			switch p.Kind {
			case dist.Branches:
				want = slices.Repeat([]string{":"}, len(got))
			case dist.Samples:
				want = []string{`""`}
			}
		}
		slices.Sort(want)
		return slices.Equal(got, want)
	})
	if form < 0 {
		allUnnamed := len(got) > 0 && !slices.ContainsFunc(got, func(label string) bool { return label != "" })
		if allUnnamed {
			v.report("E038", l.Span, "`%s` does not take plain values, because it is not clear what they mean.", l.Name.Text).
				help("Write it like `%s`. The general form is %s.", exampleOf(dist.Lookup(l.Name.Text)), family.Usage())
			return nil
		}
		for i, label := range got {
			if word, ok := map[string]string{"": "an unnamed value", ":": "a share with a time", `""`: "a file"}[label]; ok {
				got[i] = word
			} else {
				got[i] = "`" + label + "`"
			}
		}
		v.report("E038", l.Span,
			"`%s` cannot be defined by these arguments: %s.", l.Name.Text, strings.Join(got, ", ")).
			help("Write it like `%s`. The general form is %s.", exampleOf(dist.Lookup(l.Name.Text)), family.Usage())
		return nil
	}
	mistakes := v.errorCount
	var args []float64
	for i, p := range family.Forms[form].Parameters {
		arg, what := l.Args[i], fmt.Sprintf("The `%s` of `%s`", p.Label, l.Name.Text)
		if p.Label == "" {
			what = fmt.Sprintf("Argument %d of `%s`", i+1, l.Name.Text)
		}
		for _, a := range l.Args {
			if p.Label != "" && labelOf(a) == p.Label {
				arg = a
			}
		}
		switch p.Kind {
		case dist.Number:
			args = append(args, v.positive(arg.Value, what, number))
		case dist.Duration:
			args = append(args, v.positive(arg.Value, what, duration))
		case dist.Count:
			args = append(args, float64(v.whole(arg.Value, what, 1, 1000)))
		case dist.Time:
			if q := v.want(arg.Value, what, duration); q.value != nil {
				args = append(args, v.real(q, arg.Value))
			}
		case dist.Samples:
			return v.empirical(arg.File, family, form)
		case dist.Branches:
			sum := quantity{value: new(big.Rat), share: true}
			for _, a := range l.Args {
				share := v.want(a.Share, "The probability of a branch", number)
				mean := v.positive(a.Value, "The time of a branch", duration)
				if v.errorCount == mistakes {
					sum.value.Add(sum.value, share.value)
					p, _ := share.float()
					args = append(args, p, mean)
				}
			}
			if v.errorCount == mistakes && sum.value.Cmp(big.NewRat(1, 1)) != 0 {
				v.report("E052", l.Span,
					"The probabilities in `%s` must add up to 100%%, but they add up to %s.", l.Name.Text, sum).
					help("Change the percentages so that their sum is 100%%.")
			}
		}
	}
	if v.errorCount > mistakes {
		return nil
	}
	law, err := family.New(form, args...)
	if err != nil {
		v.report("E038", l.Span, "This distribution is not valid: %s.", err).help("Change the arguments of `%s`.", l.Name.Text)
		return nil
	}
	return law
}

// exampleOf returns a valid distribution of a family, as model text.
func exampleOf(family *dist.Family) string {
	var args []string
	for i, p := range family.Forms[0].Parameters {
		value := "2"
		switch p.Kind {
		case dist.Duration, dist.Time:
			value = fmt.Sprintf("%dh", i+1) // ascending, as bounds and percentiles must be
		case dist.Branches:
			value = "90%: 10m, 10%: 4h"
		case dist.Samples:
			value = `"times.csv"`
		}
		args = append(args, strings.TrimSpace(p.Label+" "+value))
	}
	return family.Name + "(" + strings.Join(args, ", ") + ")"
}

// maxSamples bounds the lines of a file of durations.
const maxSamples = 1_000_000

// empirical makes a law of a file with one duration a line, once for each file.
// Empty lines and comments are left out.
func (v *evaluator) empirical(file *syntax.String, family *dist.Family, form int) dist.Law {
	name := file.Value()
	key := [2]string{file.Pos.Filename, name}
	if law, known := v.samples[key]; known {
		if law == nil {
			v.errorCount++
		}
		return law
	}
	v.samples[key] = nil
	fail := func(format string, args ...any) dist.Law {
		v.report("E039", file.Span, "Cannot read durations from `%s`: %s.", name, fmt.Sprintf(format, args...)).
			help("Use a file in the model's folder or a subfolder, with one duration per line, such as `25m`.")
		return nil
	}
	if !filepath.IsLocal(name) {
		return fail("it is outside the model's folder")
	}
	if v.openFile == nil {
		return fail("this model was loaded without access to other files")
	}
	text, err := v.openFile(file.Pos.Filename, name)
	if err != nil {
		return fail("%s", err)
	}
	var samples []float64
	lines := bufio.NewScanner(bytes.NewReader(text.Text))
	for n := 1; lines.Scan(); n++ {
		line, _, _ := strings.Cut(lines.Text(), "#")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		if len(samples) == maxSamples {
			return fail("it has more than %d values", maxSamples)
		}
		seconds, err := Duration(line)
		if err != nil {
			return fail("line %d: %s", n, err)
		}
		samples = append(samples, seconds)
	}
	if err := lines.Err(); err != nil {
		return fail("%s", err)
	}
	law, err := family.New(form, samples...)
	if err != nil {
		return fail("%s", err)
	}
	v.samples[key] = law
	return law
}
