package cmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/dsl"
	"nines/model"
)

type sweepFlags struct {
	modelFlags
	outputFlags
	limitFlags
	varied   sweptParams
	measures wordList
	picture  pictureFlags
}

// maxPoints is how many points a sweep may have.
const maxPoints = 10_000

func (p *program) sweepCommand() *cobra.Command {
	f := &sweepFlags{measures: wordList{among: measureNames(), former: oldAvailability}}
	c := &cobra.Command{
		Use:   "sweep FILE",
		Short: "Show how the results change as a param varies",
		Long: `Evaluate a model for each value of a param, and print the results as a table.
Give --vary twice to try every combination of two params.

Write the values as a list or a range:
  --vary pods=2,4,8             these three values
  --vary pods=1..8              every whole number from 1 to 8
  --vary share=50%..99%:10      10 evenly spaced values
  --vary detect=1s..5m:log:20   20 values on a logarithmic scale

Each result matches what nines eval prints with --set. Use --plot to draw the
first measure as a chart too.`,
		Example: `  nines sweep shop.nines --vary pods=1..8
  nines sweep shop.nines --vary detect=1s..5m:log:20 --plot detect.svg
  nines sweep shop.nines --vary pods=2..6 --measure downtime,mttf
  nines sweep shop.nines --vary pods=2..6 --vary zones=1..3 --format csv`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	flags := c.Flags()
	flags.Var(&f.varied, "vary", "the param to vary and its values, as `NAME=VALUES` (at most twice)")
	flags.Var(&f.measures, "measure", "comma-separated `MEASURES` to show: "+
		strings.Join(f.measures.among, ", ")+" (default availability,nines,downtime)")
	f.picture.bindPlot(c, "the first measure")
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Sweep))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		points := 1
		for _, v := range f.varied {
			points *= len(v.values)
		}
		switch {
		case len(f.varied) == 0:
			return usageError(varyHint, "`nines sweep` needs a param to vary.")
		case points > maxPoints:
			return usageError(fewerValuesHint,
				"The sweep has %d combinations of values, but the limit is %d.", points, maxPoints)
		}
		if f.measures.chosen == nil {
			f.measures.chosen = []string{string(model.Availability), string(model.Nines), string(model.Downtime)}
		}
		if err := f.picture.checkPlot(files, f.file); err != nil {
			return err
		}
		s, err := p.newSweep(files, f)
		if err != nil {
			return err
		}
		var charted string // the only service of a chart with two params
		if len(f.varied) > 1 && f.picture.file != "" {
			charted, err = f.headlineService(s.System, "A chart of two params")
			if err != nil {
				return err
			}
		}
		if err := p.evaluateSweep(s, f); err != nil {
			return err
		}
		if f.picture.file != "" {
			if err := p.draw(report.SweepChart(s, charted), &f.picture); err != nil {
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
	if err := p.expectsParams("`nines sweep`", files[0]); err != nil {
		return nil, err
	}
	sys, diagnostics, err := p.load(files, &f.modelFlags)
	if err != nil {
		return nil, err
	}
	r := p.newReport("sweep", files, &f.modelFlags, sys)
	s := &report.Sweep{Header: r.Header, Input: r.Input, Diagnostics: diagnostics, System: sys}
	s.Measures = lists.Unique(lists.Map(f.measures.chosen, p.currentMeasure))
	names := lists.Map(sys.Params, func(p model.Param) string { return p.Name })
	for _, v := range f.varied {
		switch {
		case names == nil:
			return nil, usageError(fmt.Sprintf("Declare one, such as `param %s = 4`, and use it in the model.", v.name),
				"There is nothing to vary, because the model has no params.")
		case !slices.Contains(names, v.name):
			return nil, usageError(didYouMean(v.name, names), "The model has no param named `%s`.", v.name)
		}
		s.Varied = append(s.Varied, report.Varied{Name: v.name, Written: v.values, Values: make([]float64, len(v.values))})
	}
	return s, nil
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
			invalid := usageError("Change `--vary` to leave that value out.",
				"The model is not valid with %s.", strings.Join(values, " and "))
			return cmp.Or[error](ctx.Err(), invalid)
		}
		found[i], err = answer.Evaluate(ctx, systems[i], answer.Options{Options: opts})
		return err
	})
	if _, invalid := err.(*exitError); invalid {
		p.showDiagnostics(found[slices.Index(systems, nil)].Notes, model.Error)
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
			p.showDiagnostics(found[0].Notes, model.Note)
			return noAnswer("`%s` could not be calculated for any of the values.", m)
		}
	}
	return nil
}

// setAxis gives a param an axis of time, or one of numbers in the unit in which its values are written.
func setAxis(v *report.Varied, log bool) {
	v.Axis, v.Places = chart.Axis{Label: v.Name, Log: log}, v.Values
	noTime := func(text string) bool { _, err := dsl.Duration(text); return err != nil }
	if numbers, unit := parseSameUnit(v.Written...); !slices.ContainsFunc(v.Written, noTime) {
		v.Axis.Of = chart.Time
	} else if numbers != nil {
		v.Places = numbers
		v.Axis.Whole = !slices.ContainsFunc(numbers, func(x float64) bool { return x != math.Trunc(x) })
		if unit = strings.TrimSpace(unit); unit != "" {
			v.Axis.Label += " (" + unit + ")"
		}
	}
}
