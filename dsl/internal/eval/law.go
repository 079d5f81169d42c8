package eval

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math/big"
	"path/filepath"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// A ZeroPolicy says whether a time may be 0s.
type ZeroPolicy bool

const (
	NonZero     ZeroPolicy = false
	ZeroAllowed ZeroPolicy = true
)

// EvalTime evaluates a time as a probability distribution in seconds. A plain duration is the mean of an exponential
// distribution. The exception is 0s, which is a fixed time. The argument what names the value in error messages, as in
// "`repair`".
//
// EvalTime returns nil if t is nil. If t is invalid, it reports an error and returns nil.
func (v *Evaluator) EvalTime(t syntax.Time, what string, zero ZeroPolicy) dist.Law {
	if t == nil {
		return nil
	}
	if l, ok := t.(*syntax.Law); ok {
		law := v.evalDistribution(l)
		if law != nil && zero == NonZero && law.Mean() == 0 {
			v.Report("E034", l.Span, "%s must be greater than zero, but it is 0s.", v.AsTyped(what, l)).
				Help("%s", units.DurationDim.Hint())
			return nil
		}
		return law
	}
	return v.timeWithMean(v.EvalAs(t, what, units.DurationDim), t, what, zero)
}

// EvalRepair evaluates a repair time like EvalTime, but also accepts a repair rate, such as `0.5/h`. It refuses a
// word such as `daily`, which describes a schedule and not a rate.
func (v *Evaluator) EvalRepair(t syntax.Time) dist.Law {
	const what = "`repair`"
	if _, isLaw := t.(*syntax.Law); t == nil || isLaw {
		return v.EvalTime(t, what, NonZero)
	}
	got := v.Eval(t)
	name, isName := t.(*syntax.Name)
	isSchedule := isName && v.Here.Lookup(name.Text) == nil // a word such as `daily`, not a param
	isRepairRate := got.Valid() && got.Dim == units.RateDim && got.Value.Sign() > 0 && !isSchedule
	if isRepairRate {
		got = got.Reciprocal() // the mean time to repair
	}
	return v.timeWithMean(v.checkDimension(got, t, what, units.DurationDim), t, what, NonZero)
}

// A Fixer reports whether a plain duration is to be read as a fixed time.
type Fixer func(keyword, text string, pos model.Pos) bool

// delayKeywords are the keywords of the times that add to the length of an outage.
var delayKeywords = []string{
	"detect", "switch", "else", "elect", "rollback", "restore", "resync", "cold start", "travel", "for", "repair",
}

// isFixed reports whether dsl.Options.Fix selects the plain duration t. what is its keyword in backquotes.
func (v *Evaluator) isFixed(t syntax.Time, what string) bool {
	keyword := strings.Trim(what, "`")
	if v.fix == nil || !slices.Contains(delayKeywords, keyword) {
		return false
	}
	if v.Eval(t).Dim != units.DurationDim { // a repair rate
		return false
	}
	return v.fix(keyword, v.SourceOf(t), v.Pos(t.Extent()))
}

// timeWithMean returns the distribution for the plain duration q, which is the value of t; see EvalTime. It reports an
// error and returns nil if q is negative, or is zero where that is not allowed.
func (v *Evaluator) timeWithMean(q units.Quantity, t syntax.Time, what string, zero ZeroPolicy) dist.Law {
	switch {
	case q.Invalid(): // invalid, and already reported
		return nil
	case q.Value.Sign() == 0 && zero == ZeroAllowed:
		return dist.Fixed{} // always 0s
	case q.Value.Sign() <= 0:
		rule := "be greater than zero"
		if zero == ZeroAllowed {
			rule = "not be negative"
		}
		v.Report("E034", t.Extent(), "%s must %s, but it is %s.", v.AsTyped(what, t), rule, q).
			Help("%s", units.DurationDim.Hint())
		return nil
	}
	law := v.Exponential(v.ToFloat(q, t), t)
	if law != nil && v.isFixed(t, what) {
		return dist.Fixed{Time: law.Mean()}
	}
	return law
}

// Exponential returns the exponential distribution with the given mean in seconds. If the mean is out of range, it
// reports an error and returns nil. A mean of 0 comes from an earlier error, and gives nil without a new report.
func (v *Evaluator) Exponential(mean float64, at syntax.Node) dist.Law {
	if mean == 0 {
		return nil
	}
	law, err := dist.NewExponential(mean)
	if err != nil {
		v.Report("E038", at.Extent(), "This time cannot be used: %s.", err).Help("Use a less extreme value.")
		return nil
	}
	return law
}

// The labels of the arguments select the form of a distribution. An unnamed argument gets one of these labels.
const (
	plainLabel  = ""   // a plain value
	branchLabel = ":"  // a share with a time, such as `90%: 10m`
	fileLabel   = `""` // a file name
)

// labelOf returns the name of a distribution's argument, such as "median". For an unnamed argument, it returns
// branchLabel, fileLabel or plainLabel.
func labelOf(a *syntax.Arg) string {
	switch {
	case a.Label != nil:
		return a.Label.Text
	case a.Share != nil:
		return branchLabel
	case a.File != nil:
		return fileLabel
	}
	return plainLabel
}

// maxCountArgument limits the whole-number arguments of a distribution.
const maxCountArgument = 1000

// evalDistribution evaluates a distribution such as `lognormal(median 1h, p99 8h)`. A family, such as lognormal, has
// several forms, each with a different set of parameters. The labels of the arguments select the form. It returns nil
// after an error.
func (v *Evaluator) evalDistribution(l *syntax.Law) dist.Law {
	v.MarkUsed(l)
	family := dist.Lookup(l.Name.Text)
	var labels []string
	for _, a := range l.Args {
		labels = append(labels, labelOf(a))
	}
	slices.Sort(labels)
	// An `after` argument selects the variant of the family that is shifted by that time.
	if family.Shifted != nil && slices.Contains(labels, "after") {
		family = family.Shifted
	}
	form := slices.IndexFunc(family.Forms, func(f dist.Form) bool { return formAccepts(f, labels) })
	if form < 0 {
		v.reportUnknownForm(l, family, labels)
		return nil
	}
	errorsBefore := v.ErrorCount()
	var args []float64
	for i, p := range family.Forms[form].Parameters {
		arg, what := argumentFor(l, i, p.Label)
		switch p.Kind {
		case dist.Number:
			args = append(args, v.EvalPositive(arg.Value, what, units.NumberDim))
		case dist.Duration:
			args = append(args, v.EvalPositive(arg.Value, what, units.DurationDim))
		case dist.Count:
			args = append(args, float64(v.EvalWholeNumber(arg.Value, what, 1, maxCountArgument)))
		case dist.Time: // unlike a Duration, it need not be positive
			if q := v.EvalAs(arg.Value, what, units.DurationDim); q.Valid() {
				args = append(args, v.ToFloat(q, arg.Value))
			}
		case dist.Samples:
			return v.empirical(arg.File, family, form) // the file is the only argument
		case dist.Branches:
			args = append(args, v.evalBranches(l)...)
		}
	}
	if v.ErrorCount() > errorsBefore {
		return nil
	}
	law, err := family.New(form, args...)
	if err != nil {
		v.Report("E038", l.Span, "This distribution is not valid: %s.", err).
			Help("Change the arguments of `%s`.", l.Name.Text)
		return nil
	}
	return law
}

// argumentFor returns the argument of l for the parameter at the given position, and its description for messages.
// A parameter with a label takes the argument with that label. Any other takes the argument at its position.
func argumentFor(l *syntax.Law, position int, label string) (arg *syntax.Arg, what string) {
	arg = l.Args[position]
	if label == "" {
		return arg, fmt.Sprintf("Argument %d of `%s`", position+1, l.Name.Text)
	}
	for _, a := range l.Args {
		if labelOf(a) == label {
			arg = a
		}
	}
	return arg, fmt.Sprintf("The `%s` of `%s`", label, l.Name.Text)
}

// formAccepts reports whether the parameters of a form match arguments with the given labels, which must be sorted.
// A form with branches accepts any number of branches, and a form with samples accepts exactly one file name.
func formAccepts(f dist.Form, labels []string) bool {
	var want []string
	for _, p := range f.Parameters {
		switch p.Kind {
		case dist.Branches: // any number of arguments, all of them branches
			want = slices.Repeat([]string{branchLabel}, len(labels))
		case dist.Samples:
			want = []string{fileLabel}
		default:
			want = append(want, p.Label)
		}
	}
	slices.Sort(want)
	return slices.Equal(labels, want)
}

// reportUnknownForm reports that the arguments of l, which have the given labels, match no form of its family.
func (v *Evaluator) reportUnknownForm(l *syntax.Law, family *dist.Family, labels []string) {
	allPlain := len(labels) > 0
	var words []string
	for _, label := range labels {
		allPlain = allPlain && label == plainLabel
		switch label {
		case plainLabel:
			words = append(words, "an unnamed value")
		case branchLabel:
			words = append(words, "a share with a time")
		case fileLabel:
			words = append(words, "a file")
		default:
			words = append(words, "`"+label+"`")
		}
	}
	name := l.Name.Text
	var d *diag.Diagnostic
	if allPlain {
		d = v.Report("E038", l.Span, "`%s` does not take plain values, because it is not clear what they mean.", name)
	} else {
		d = v.Report("E038", l.Span, "`%s` cannot be defined by these arguments: %s.", name, strings.Join(words, ", "))
	}
	d.Help("Write it like `%s`. The general form is %s.", exampleOf(dist.Lookup(name)), family.Usage())
}

// evalBranches evaluates arguments such as `90%: 10m, 10%: 4h`, and returns the probability and the mean time in
// seconds of each branch, alternating. It reports an error unless the probabilities add up to exactly 100%.
func (v *Evaluator) evalBranches(l *syntax.Law) []float64 {
	errorsBefore := v.ErrorCount()
	var args []float64
	sum := units.Quantity{Value: new(big.Rat), WrittenAsShare: true} // it prints as a percentage
	for _, a := range l.Args {
		share := v.EvalAs(a.Share, "The probability of a branch", units.NumberDim)
		mean := v.EvalPositive(a.Value, "The time of a branch", units.DurationDim)
		if v.ErrorCount() == errorsBefore {
			sum.Value.Add(sum.Value, share.Value)
			p, _ := share.Float()
			args = append(args, p, mean)
		}
	}
	if v.ErrorCount() == errorsBefore && sum.Value.Cmp(big.NewRat(1, 1)) != 0 {
		v.Report("E052", l.Span,
			"The probabilities in `%s` must add up to 100%%, but they add up to %s.", l.Name.Text, sum).
			Help("Change the percentages so that their sum is 100%%.")
	}
	return args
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

// maxSamples limits the number of values in a file of durations.
const maxSamples = 1_000_000

// A samplesKey identifies a file of durations. Its name is relative to the model file that refers to it.
type samplesKey struct{ modelFile, name string }

// empirical reads a file with one duration per line, and returns the given form of the family with these samples. It
// reads each file only once. It returns nil after an error.
func (v *Evaluator) empirical(file *syntax.String, family *dist.Family, form int) dist.Law {
	key := samplesKey{modelFile: file.Pos.Filename, name: file.Value()}
	if law, known := v.samples[key]; known {
		if law == nil { // the file is invalid, which was reported when it was first read
			v.FailWithoutMessage()
		}
		return law
	}
	var law dist.Law
	samples, err := v.readSamples(key)
	if err == nil {
		law, err = family.New(form, samples...)
	}
	if err != nil {
		v.Report("E039", file.Span, "Cannot read durations from `%s`: %s.", key.name, err).
			Help("Use a file in the model's folder or a subfolder, with one duration per line, such as `25m`.")
		law = nil
	}
	v.samples[key] = law
	return law
}

// readSamples returns the durations in a file, in seconds. It skips empty lines and comments. The file must be in the
// folder of the model or below it, and can have at most maxSamples values.
func (v *Evaluator) readSamples(key samplesKey) ([]float64, error) {
	if !filepath.IsLocal(key.name) {
		return nil, errors.New("it is outside the model's folder")
	}
	if v.OpenFile == nil {
		return nil, errors.New("this model was loaded without access to other files")
	}
	_, text, err := v.OpenFile(key.modelFile, key.name)
	if err != nil {
		return nil, err
	}
	var samples []float64
	lines := bufio.NewScanner(bytes.NewReader(text))
	for n := 1; lines.Scan(); n++ {
		line, _, _ := strings.Cut(lines.Text(), "#")
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		if len(samples) == maxSamples {
			return nil, fmt.Errorf("it has more than %d values", maxSamples)
		}
		seconds, err := units.ParseDuration(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		samples = append(samples, seconds)
	}
	return samples, lines.Err()
}
