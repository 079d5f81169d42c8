package cmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/model"
	"nines/model/analytic"
)

// Kinds of charts that the drawing code has to tell apart.
const (
	firstOutageKind = "first-outage"
	importanceKind  = "importance"
	downtimeKind    = "downtime"
	outagesKind     = "outages"
)

// plots are the kinds of charts; the first is drawn where none is asked for. To
// add one, write its row.
var plots = [...]struct {
	kind, about string
	draw        func(p *program, ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error)
}{
	{"nines", "availability of every system and service, an axis of nines", (*program).ninesPicture},
	{"reliability", "probability of no outage until a time, up to the mission", overTime(model.Reliability)},
	{"availability", "probability of being up at a time, up to the mission", overTime(model.PointAvailability)},
	{firstOutageKind, "time to the first outage: survival, and when it comes", (*program).firstOutagePicture},
	{"budget", "where the downtime comes from", (*program).causesPicture},
	{importanceKind, "what matters most", (*program).causesPicture},
	{"ranges", "which params with ranges decide how sure the downtime is", (*program).rangesPicture},
	{"cost", "what a month costs with its downtime, in each scenario", (*program).costPicture},
	{downtimeKind, "downtime in windows of --window, and the budgets that it is held to", (*program).distributionPicture},
	{outagesKind, "how long outages last", (*program).distributionPicture},
}

func overTime(m model.Measure) func(*program, context.Context, []report.Variant, *plotFlags) (chart.Picture, error) {
	return func(p *program, ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
		return p.timePicture(ctx, variants, f, m)
	}
}

type plotFlags struct {
	variantFlags
	pictureFlags
	limitFlags
	sampleFlags
	kind       choice
	importance choice
	simulate   bool
	steps      int // over time; 0: the usual number
}

func (p *program) plotCommand() *cobra.Command {
	f := &plotFlags{kind: choice{value: plots[0].kind}}
	kinds := ""
	for _, plot := range plots {
		f.kind.options = append(f.kind.options, plot.kind)
		kinds += fmt.Sprintf("\n  %-13s %s", plot.kind, plot.about)
	}
	c := &cobra.Command{
		Use:   "plot FILE...",
		Short: "Charts, as SVG, PNG or PDF",
		Long: `plot draws a chart of one model, or of several files or scenarios side by side.
The kinds:` + kinds + `
The last two are simulated, and those over time where no method is exact or with
--simulate; bands are intervals at 95 %.`,
		Example: `  nines plot shop.nines -o shop.svg
  nines plot shop.nines --kind budget --theme dark -o budget.png
  nines plot shop.nines --scenario all --kind nines -o scenarios.pdf
  nines plot before.nines after.nines --kind reliability --mission 90d -o both.svg`,
		Args: someModels,
	}
	flags := c.Flags()
	flags.Var(&f.kind, "kind", "`KIND`: "+strings.Join(f.kind.options, ", "))
	f.importance = choice{"criticality", report.ImportanceMeasures()}
	flags.Var(&f.importance, "importance", "`MEASURE` of the kind importance: "+strings.Join(f.importance.options, ", "))
	flags.BoolVar(&f.simulate, "simulate", false, "simulate reliability and availability also where there is an exact answer")
	f.variantFlags.bind(c)
	f.sampleFlags.bind(c)
	f.limitFlags.bind(c)
	f.pictureFlags.bind(c)
	c.RunE = func(_ *cobra.Command, files []string) error {
		if err := cmp.Or(f.findFormat(), f.sampleFlags.check()); err != nil {
			return err
		}
		variants, err := p.variants(files, f)
		if err != nil {
			return err
		}
		picture, err := plots[slices.Index(f.kind.options, f.kind.value)].draw(p, p.ctx, variants, f)
		if err != nil {
			return err
		}
		return p.draw(picture, &f.pictureFlags)
	}
	return c
}

// sampleFlags say how distributions are simulated.
type sampleFlags struct {
	runs   int
	seed   uint64
	window duration
}

// plotRuns are enough for a smooth picture.
const plotRuns = 2000

func (f *sampleFlags) bind(c *cobra.Command) {
	f.window = duration{30 * 86400, "30d"}
	c.Flags().IntVar(&f.runs, "runs", plotRuns, "simulate `N` runs")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "seed `N` of the random numbers")
	c.Flags().Var(&f.window, "window", "length `T` of the windows that downtime is counted in")
}

func (f *sampleFlags) check() error {
	if f.runs < 1 {
		return usageError("leave the flag out for the default", "--runs expects a number above zero")
	}
	return nil
}

// ninesPicture draws the availability of every target.
func (p *program) ninesPicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	if err := p.evaluateVariants(ctx, variants, f, func(report.Variant) ([]string, error) { return f.systems, nil }); err != nil {
		return nil, err
	}
	known := func(r report.Result) bool { _, ok := r.Measures[model.Unavailability]; return ok }
	if !slices.ContainsFunc(variants, func(v report.Variant) bool { return slices.ContainsFunc(v.Results, known) }) {
		return nil, noAnswer("no availability is known")
	}
	return report.NinesChart(variants), nil
}

// costPicture draws what every variant costs, including the downtime of one target.
func (p *program) costPicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	err := p.evaluateVariants(ctx, variants, f, func(v report.Variant) ([]string, error) {
		targets, _ := f.explainedTargets(v.System)
		if _, err := f.onlyTarget(v.System); len(targets) != 1 {
			return nil, err
		}
		if money := v.System.Targets[0].Money; money == nil || !money.Priced {
			return nil, &exitError{exitUndecided, fmt.Errorf("nothing in %s has a price", v.File), "write `costs 420/mo` into a component"}
		}
		return targets, nil
	})
	if err != nil {
		return nil, err
	}
	return report.CostChart(variants), nil
}

// evaluateVariants gives every variant that has no results yet those of the long run, for the targets chosen for it.
func (p *program) evaluateVariants(ctx context.Context, variants []report.Variant, f *plotFlags, choose func(report.Variant) ([]string, error)) error {
	return p.parallel(ctx, len(variants), func(ctx context.Context, i int) error {
		v := variants[i]
		targets, err := choose(v)
		if err != nil || len(v.Results) > 0 {
			return err
		}
		opts := f.options(targets)
		opts.LongRun = true
		found, err := answer.Evaluate(ctx, v.System, answer.Options{Options: opts})
		if err == nil {
			v.SetResults(found.Results)
		}
		return err
	})
}

// causesPicture draws the downtime budget or the importance measures of one target in every variant.
func (p *program) causesPicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	err := p.parallel(ctx, len(variants), func(ctx context.Context, i int) error {
		v := &variants[i]
		target, err := f.onlyTarget(v.System)
		if err != nil {
			return err
		}
		opts := f.options([]string{target})
		opts.LongRun, opts.Work = true, 2*answer.Work(v.System)
		if v.Explanations, _, err = analytic.Explain(ctx, v.System, analytic.ExplainOptions{Options: opts}); err != nil {
			return err
		}
		v.SetResults([]model.Result{v.Explanations[0].Result})
		return nil
	})
	if err != nil {
		return nil, err
	}
	importance := f.kind.value == importanceKind
	for _, v := range variants {
		switch x := v.Explanations[0]; {
		case importance && len(x.Importance) == 0:
			return nil, noAnswer("no importance of %s to compare", x.Target.Name)
		case !importance && len(x.Budget) == 0:
			return nil, noAnswer("no downtime of %s to divide", x.Target.Name)
		}
	}
	if importance {
		return report.ImportanceChart(variants, f.importance.value), nil
	}
	return report.BudgetChart(variants), nil
}

// rangesPicture draws how the ranges of the params affect the downtime of one target.
func (p *program) rangesPicture(_ context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	v := &variants[0]
	target, err := f.onlyTarget(v.System)
	switch {
	case err != nil:
		return nil, err
	case len(variants) > 1:
		return nil, usageError("", "a chart of ranges is that of one model")
	case uncertainty.Params(v.System) == nil:
		return nil, usageError("write `param undo = 30m (10m to 90m)`", "no param of %s has a range", v.File)
	}
	flags := f.inScenario(v.Scenario)
	opts := f.options([]string{target})
	as, err := p.evaluateChoices([]string{v.File}, flags, opts, []uncertainty.Choice{nil})
	if err != nil {
		return nil, err
	}
	results := as[0]
	notes := append(p.addRanges([]string{v.File}, flags, v.System, results, opts),
		p.addSensitivity([]string{v.File}, flags, v.System, []*model.Result{&results[0]}, opts)...)
	if notes != nil {
		return nil, noAnswer("%s", notes[0].Summary)
	}
	return report.RangesChart(v, &results[0]), nil
}

// onlyTarget returns the target of a chart that shows only one.
func (f *plotFlags) onlyTarget(sys *model.System) (string, error) {
	return f.target(sys, fmt.Sprintf("a chart of %s is that", f.kind.value))
}
