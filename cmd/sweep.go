package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

type sweepFlags struct {
	modelFlags
	outputFlags
	limitFlags
	varied   sweptParams
	measures words
	picture  pictureFlags
}

// mostPoints is how many points a sweep may have.
const mostPoints = 10_000

func (p *program) sweepCommand() *cobra.Command {
	f := &sweepFlags{measures: words{among: measureNames(), former: served}}
	c := &cobra.Command{
		Use:   "sweep FILE",
		Short: "Measures over values of one or two params",
		Long: `sweep evaluates a model for one value of a param after the other, or for all pairs
of values of two. Values are a list, or a range with :log for equal ratios and a
number of values:
  pods=1..8   pods=2,4,8   detect=1s..5m:log:20   share=50%..99%:10

The file is read once; parts that interact and have the same rates at several points,
as those that the param leaves as they are, are solved once; and of the measures only
those that are shown are worked out. The values are those of nines eval, to the last
digit.`,
		Example: `  nines sweep shop.nines --vary pods=1..8
  nines sweep shop.nines --vary detect=1s..5m:log:20 --measure availability --plot detect.svg
  nines sweep shop.nines --vary pods=2..6 --vary zones=1..3 --system checkout --format csv`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	flags := c.Flags()
	flags.Var(&f.varied, "vary", "`NAME=VALUES` of a param (once or twice)")
	flags.Var(&f.measures, "measure", "show `MEASURES`: "+strings.Join(f.measures.among, ",")+" (default availability,nines,downtime)")
	flags.StringVar(&f.picture.file, "plot", "", "also draw the first measure to `FILE`.svg, .png or .pdf")
	f.picture.bindLook(c)
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Sweep))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		if err := f.checkFile(files); err != nil {
			return err
		}
		points := 1
		for _, v := range f.varied {
			points *= len(v.values)
		}
		switch {
		case len(f.varied) == 0:
			return wrong(varyHint, "nines sweep expects a param to vary")
		case points > mostPoints:
			return wrong("ask for fewer values, as in :20", "%d points, at most %d", points, mostPoints)
		case f.picture.file != "" && f.picture.file == f.file:
			return wrong("give --plot a file", "--plot and --output would be written to the same place")
		}
		if f.measures.chosen == nil {
			f.measures.chosen = []string{string(model.Availability), string(model.Nines), string(model.Downtime)}
		}
		if f.picture.file != "" {
			f.picture.format = choice{"", chart.Formats()}
			if err := cmp.Or(f.picture.checkFile(files), f.picture.findFormat()); err != nil {
				return err
			}
		}
		s, err := p.newSweep(files, f)
		if err != nil {
			return err
		}
		if err := p.evaluateSweep(s, f); err != nil {
			return err
		}
		if f.picture.file != "" {
			if err := p.draw(report.SweepChart(s), &f.picture); err != nil {
				return err
			}
		}
		return p.publish(s, &f.outputFlags)
	}
	return c
}

// newSweep reads the model as written and lays out the points.
func (p *program) newSweep(files []string, f *sweepFlags) (*report.Sweep, error) {
	if _, err := p.read(files[0]); err != nil {
		return nil, err
	}
	if err := p.expectsParams("nines sweep expects", files[0]); err != nil {
		return nil, err
	}
	sys, diagnostics, err := p.load(files, &f.modelFlags)
	if err != nil {
		return nil, err
	}
	r := p.newReport("sweep", files, &f.modelFlags, sys)
	s := &report.Sweep{Header: r.Header, Input: r.Input, Diagnostics: diagnostics, System: sys}
	s.Measures = lists.Unique(lists.Map(f.measures.chosen, p.today))
	names := lists.Map(sys.Params, func(p model.Param) string { return p.Name })
	for _, v := range f.varied {
		switch {
		case names == nil:
			return nil, wrong(fmt.Sprintf("declare one, as in `param %s = 4`", v.name), "the model has no params")
		case !slices.Contains(names, v.name):
			return nil, wrong(didYouMean(v.name, names), "the model has no param %s", v.name)
		}
		s.Varied = append(s.Varied, report.Varied{Name: v.name, Written: v.values, Values: make([]float64, len(v.values))})
	}
	if len(f.varied) > 1 && f.picture.file != "" {
		_, err = f.target(sys, "a chart over two params is that")
	}
	return s, err
}

// evaluateSweep works out all points. It evaluates the same targets as eval, even where fewer are shown: they share a
// decision diagram, whose order of variables decides how the last digits are rounded.
func (p *program) evaluateSweep(s *report.Sweep, f *sweepFlags) error {
	opts := f.options(f.systems)
	opts.At, opts.Measures = f.at.seconds, s.Measures
	systems, found := make([]*model.System, s.Size()), make([]*answer.Answer, s.Size())
	err := p.parallel(p.ctx, s.Size(), func(ctx context.Context, i int) (err error) {
		flags := f.modelFlags
		flags.set = maps.Clone(f.set)
		var values []string
		for k, at := range s.Choice(i) {
			v := &s.Varied[k]
			flags.set[v.Name], values = v.Written[at], append(values, v.Name+" = "+v.Written[at])
		}
		var mistakes []model.Diagnostic
		if systems[i], mistakes = p.parse([]string{s.File}, &flags); systems[i] == nil {
			found[i] = &answer.Answer{Notes: mistakes}
			return cmp.Or[error](ctx.Err(), wrong("leave these values out", "there is no model with %s", strings.Join(values, " and ")))
		}
		found[i], err = answer.Evaluate(ctx, systems[i], answer.Options{Options: opts})
		return err
	})
	if _, invalid := err.(*failure); invalid {
		p.show(found[slices.Index(systems, nil)].Notes, model.Error)
	}
	if err != nil {
		return err
	}
	shown := f.targets(s.System)
	for i, sys := range systems {
		s.Add(sys, lists.Filter(found[i].Results, func(r model.Result) bool { return slices.Contains(shown, r.Target.Name) }))
	}
	for k := range s.Varied {
		setAxis(&s.Varied[k], f.varied[k].log)
	}
	for _, m := range s.Measures {
		has := func(r report.Result) bool { _, ok := r.Measures[m]; return ok }
		if !slices.ContainsFunc(s.Points, func(p report.Point) bool { return slices.ContainsFunc(p.Results, has) }) {
			p.show(found[0].Notes, model.Note)
			return unknown("no %s at any point", m)
		}
	}
	return nil
}

// setAxis gives a param an axis of time, or one of numbers in the unit in which its values are written.
func setAxis(v *report.Varied, log bool) {
	v.Axis, v.Places = chart.Axis{Label: v.Name, Log: log}, v.Values
	noTime := func(text string) bool { _, err := dsl.Duration(text); return err != nil }
	if numbers, unit := quantities(v.Written...); !slices.ContainsFunc(v.Written, noTime) {
		v.Axis.Of = chart.Time
	} else if numbers != nil {
		v.Places = numbers
		v.Axis.Whole = !slices.ContainsFunc(numbers, func(x float64) bool { return x != math.Trunc(x) })
		if unit = strings.TrimSpace(unit); unit != "" {
			v.Axis.Label += " (" + unit + ")"
		}
	}
}

// addRanges adds to results what they are where the params with ranges have other values.
// What cannot be said is a note.
func (p *program) addRanges(files []string, f *modelFlags, sys *model.System, results []model.Result, opts analytic.Options) []model.Diagnostic {
	names := uncertainty.Params(sys)
	if names == nil {
		return nil
	}
	choices, err := p.evaluateChoices(files, f, opts, uncertainty.Choices(names))
	if err != nil {
		return []model.Diagnostic{unknownRange(err)}
	}
	uncertainty.Spread(results, choices)
	return nil
}

// addSensitivity adds to results what each param with a range does to them by itself.
func (p *program) addSensitivity(files []string, f *modelFlags, sys *model.System, results []*model.Result, opts analytic.Options) []model.Diagnostic {
	names := uncertainty.Params(sys)
	if names == nil {
		return nil
	}
	var ends []uncertainty.Choice
	for _, name := range names {
		ends = append(ends, uncertainty.Choice{name: uncertainty.Low}, uncertainty.Choice{name: uncertainty.High})
	}
	found, err := p.evaluateChoices(files, f, opts, ends)
	if err != nil {
		return []model.Diagnostic{unknownRange(err)}
	}
	for _, r := range results {
		for k, name := range names {
			low, lowKnown := uncertainty.Of(r.Target, found[2*k]).Find(model.Unavailability)
			high, highKnown := uncertainty.Of(r.Target, found[2*k+1]).Find(model.Unavailability)
			param := slices.IndexFunc(sys.Params, func(p model.Param) bool { return p.Declared == name })
			if lowKnown && highKnown && low.Value != high.Value {
				r.Sensitivity = append(r.Sensitivity, model.Sensitivity{Param: sys.Params[param], Low: low.Value, High: high.Value})
			}
		}
		slices.SortStableFunc(r.Sensitivity, func(a, b model.Sensitivity) int {
			return cmp.Compare(math.Abs(b.High-b.Low), math.Abs(a.High-a.Low))
		})
	}
	return nil
}

// rangesLeftOut notes that an answer does not say how sure it is, though params have ranges.
func rangesLeftOut(sys *model.System, help string) []model.Diagnostic {
	if uncertainty.Params(sys) == nil {
		return nil
	}
	return []model.Diagnostic{{Severity: model.Note, Code: "N224", Summary: "params have ranges, and how sure that makes the answer takes longer to find out", Help: help}}
}

func unknownRange(err error) model.Diagnostic {
	return model.Diagnostic{Severity: model.Note, Code: "N224", Summary: "how sure that is cannot be said: " + err.Error()}
}

// evaluateChoices works out how available a model is, or the measures that are asked for, for one
// choice after the other of what its params with ranges may be.
func (p *program) evaluateChoices(files []string, f *modelFlags, opts analytic.Options, choices []uncertainty.Choice) ([][]model.Result, error) {
	if len(choices) == 0 {
		return nil, errors.New("too many params have ranges, at most 1,000 may")
	}
	opts.Budget, opts.Progress, opts.Cache = false, nil, &analytic.Cache{}
	if opts.Measures == nil {
		opts.LongRun, opts.Measures = true, []model.Measure{model.Unavailability}
	}
	results := make([][]model.Result, len(choices))
	err := p.parallel(p.ctx, len(choices), func(ctx context.Context, i int) error {
		flags := *f
		flags.choice = choices[i]
		sys, diagnostics := p.parse(files, &flags)
		if err := ctx.Err(); err != nil {
			return err
		}
		if sys == nil {
			return fmt.Errorf("in the ranges of the params there is a model with a mistake: %s", diagnostics[0].Summary)
		}
		var err error
		results[i], _, err = analytic.Evaluate(ctx, sys, opts)
		return err
	})
	return results, err
}

// A sweptParam is a param and the values that it takes in turn, as they are written.
type sweptParam struct {
	name   string
	values []string
	log    bool // they are a range by equal ratios
}

// sweptParams are those of a sweep.
type sweptParams []sweptParam

// Bounds of a sweep.
const (
	mostParams = 2
	mostValues = 1000
	fewValues  = 20 // of a range that is not one of whole numbers
	wholeSteps = 100
)

const varyHint = "write it like --vary pods=1..8, detect=1s..5m:log:20 or zones=1,2,3"

func (v *sweptParams) String() string {
	var names []string
	for _, one := range *v {
		names = append(names, one.name+"="+strings.Join(one.values, ","))
	}
	return strings.Join(names, " ")
}

func (v *sweptParams) Type() string { return "name=values" }

func (v *sweptParams) Set(s string) error {
	name, list, found := strings.Cut(s, "=")
	name = strings.TrimSpace(name)
	switch {
	case !found || name == "":
		return wrong(varyHint, "expected name=values")
	case len(*v) == mostParams:
		return wrong("--set NAME=VALUE gives the others one value", "at most %d params can be varied", mostParams)
	case slices.ContainsFunc(*v, func(one sweptParam) bool { return one.name == name }):
		return wrong("give all its values at once", "%s is varied twice", name)
	}
	one := sweptParam{name: name}
	for _, item := range strings.Split(list, ",") { // a value, or FROM..TO with :log and a number of values
		ends, options, _ := strings.Cut(strings.TrimSpace(item), ":")
		from, to, isRange := strings.Cut(ends, "..")
		if !isRange {
			if ends == "" || strings.Contains(item, ":") {
				return wrong(varyHint, "expected a value or a range, got %q", strings.TrimSpace(item))
			}
			one.values = append(one.values, ends)
			continue
		}
		count, log := 0, false
		for _, option := range strings.FieldsFunc(options, func(r rune) bool { return r == ':' }) {
			n, bad := strconv.Atoi(option)
			switch {
			case option == "log":
				log, one.log = true, true
			case option == "lin":
			case bad != nil || n < 2 || n > mostValues:
				return wrong(varyHint, "expected log, lin or a number of values from 2 to %d, got %s", mostValues, option)
			default:
				count = n
			}
		}
		values, err := valuesBetween(strings.TrimSpace(from), strings.TrimSpace(to), count, log)
		if err != nil {
			return err
		}
		one.values = append(one.values, values...)
	}
	if len(one.values) > mostValues {
		return wrong("ask for fewer, as in :20", "%d values, at most %d", len(one.values), mostValues)
	}
	*v = append(*v, one)
	return nil
}

// numberAndUnit is a number and its unit.
var numberAndUnit = regexp.MustCompile(`^([0-9.]+(?:[eE][+-]?[0-9]+)?)(\s*[^0-9.].*)?$`)

// quantities gives the numbers of texts that have one unit, else nil.
func quantities(texts ...string) (numbers []float64, unit string) {
	for i, text := range texts {
		m := numberAndUnit.FindStringSubmatch(text)
		if m == nil || i > 0 && m[2] != unit {
			return nil, ""
		}
		x, err := strconv.ParseFloat(m[1], 64)
		if err != nil {
			return nil, ""
		}
		numbers, unit = append(numbers, x), m[2]
	}
	return numbers, unit
}

// valuesBetween lists count values from one quantity to another, both included. 0
// leaves the count to us: every whole number if there are few.
func valuesBetween(from, to string, count int, log bool) ([]string, error) {
	if !numberAndUnit.MatchString(from) || !numberAndUnit.MatchString(to) {
		return nil, wrong(varyHint, "expected a range of quantities, got %s..%s", from, to)
	}
	ends, unit := quantities(from, to)
	written := func(x float64) string { return strconv.FormatFloat(rounded(x), 'g', -1, 64) + unit }
	if ends == nil { // durations, each written in the largest unit that it is one of at least
		low, badLow := dsl.Duration(from)
		high, badHigh := dsl.Duration(to)
		if badLow != nil || badHigh != nil {
			return nil, wrong("give both the same unit", "%s and %s are not of one kind", from, to)
		}
		ends = []float64{low, high}
		written = func(seconds float64) string {
			for i, size := range []float64{86400, 3600, 60, 1, 1e-3} {
				if seconds >= size {
					return fmt.Sprintf("%g%s", rounded(seconds/size), [...]string{"d", "h", "m", "s", "ms"}[i])
				}
			}
			return fmt.Sprintf("%gs", seconds)
		}
	}
	low, high := ends[0], ends[1]
	if log && min(low, high) <= 0 {
		return nil, wrong("start above zero", "a range by equal ratios from %s to %s has no end", from, to)
	}
	whole := low == math.Trunc(low) && high == math.Trunc(high) && written(1) == "1"
	if steps := math.Abs(high - low); count == 0 && whole && !log && steps <= wholeSteps {
		count = int(steps) + 1
	} else if count == 0 {
		count = fewValues
	}
	list := []string{from}
	for i := 1; i < count-1; i++ {
		share := float64(i) / float64(count-1)
		x := low + share*(high-low)
		if log {
			x = low * math.Pow(high/low, share)
		}
		if log && whole {
			x = math.Round(x)
		}
		list = append(list, written(x))
	}
	return slices.Compact(append(list, to)), nil
}

// rounded keeps four digits of what is no whole number, so that what is shown
// is what was evaluated.
func rounded(x float64) float64 {
	if x == math.Trunc(x) {
		return x
	}
	y, err := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	if err != nil {
		panic(err)
	}
	return y
}
