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
			return usageError(varyHint, "nines sweep expects a param to vary")
		case points > maxPoints:
			return usageError("ask for fewer values, as in :20", "%d points, at most %d", points, maxPoints)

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
	s.Measures = lists.Unique(lists.Map(f.measures.chosen, p.currentMeasure))
	names := lists.Map(sys.Params, func(p model.Param) string { return p.Name })
	for _, v := range f.varied {
		switch {
		case names == nil:
			return nil, usageError(fmt.Sprintf("declare one, as in `param %s = 4`", v.name), "the model has no params")
		case !slices.Contains(names, v.name):
			return nil, usageError(didYouMean(v.name, names), "the model has no param %s", v.name)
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
			return cmp.Or[error](ctx.Err(), usageError("leave these values out", "there is no model with %s", strings.Join(values, " and ")))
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
			return noAnswer("no %s at any point", m)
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
