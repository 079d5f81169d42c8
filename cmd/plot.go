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
	{"nines", "availability of every system and service (the default)", (*program).ninesPicture},
	{"reliability", "probability of no outage, over time", overTime(model.Reliability)},
	{"availability", "availability over time, starting with everything up", overTime(model.PointAvailability)},
	{firstOutageKind, "distribution of the time to failure", (*program).firstOutagePicture},
	{"budget", "causes of downtime", (*program).causesPicture},
	{importanceKind, "components ranked by an importance measure", (*program).causesPicture},
	{"ranges", "effect of uncertain inputs (params with a range)", (*program).rangesPicture},
	{"cost", "monthly cost of each scenario, including downtime", (*program).costPicture},
	{downtimeKind, "downtime per --window, against the error budget (simulated)", (*program).distributionPicture},
	{outagesKind, "how long outages last (simulated)", (*program).distributionPicture},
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
		Short: "Draw a chart as SVG, PNG or PDF",
		Long: `Draw a chart of one model, or compare several files or scenarios in one chart.

Choose the chart with --kind:` + kinds + `

The default chart shows all services. The others show the service that
nines eval summarizes, unless you select another with --system.

Curves over time end at --mission, and are simulated if they cannot be
calculated. The band around a simulated curve is its 95 % confidence interval.

With --size, the chart fills the picture and its text grows to match. If there
is no room for all rows, the chart shows the worst ones and counts the rest.
A PNG has two pixels for each unit of --size.

Without -o, the chart goes to a new file such as shop-nines.svg, or to standard
output if that is a pipe or a file.`,
		Example: `  nines plot shop.nines -o shop.svg
  nines plot shop.nines --kind budget --size 1280x720 -o slide.png
  nines plot shop.nines --scenario all --theme dark -o scenarios.pdf
  nines plot old.nines new.nines --kind reliability --mission 90d -o both.svg`,
		Args: someModels,
	}
	flags := c.Flags()
	flags.Var(&f.kind, "kind", "the `KIND` of chart, from the list above")
	f.importance = choice{"criticality", report.ImportanceMeasures()}
	flags.Var(&f.importance, "importance", "`MEASURE` for --kind importance: "+strings.Join(f.importance.options, ", "))
	flags.BoolVar(&f.simulate, "simulate", false, "simulate the curves over time, even if they can be calculated")
	f.variantFlags.bind(c)
	f.sampleFlags.bind(c)
	f.limitFlags.bind(c)
	f.pictureFlags.bind(c)
	c.RunE = func(c *cobra.Command, files []string) error {
		f.nameAfter(c, files[0], f.kind.value)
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
	c.Flags().IntVar(&f.runs, "runs", plotRuns, "simulate at least `N` runs")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "use `N` as the random seed")
	c.Flags().Var(&f.window, "window", "count downtime in windows of length `T`")
}

func (f *sampleFlags) check() error {
	if f.runs < 1 {
		return usageError(fmt.Sprintf("Leave the flag out to use %d runs.", plotRuns), "`--runs` must be at least 1.")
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
		return nil, noAnswer("There is nothing to draw, because no availability could be calculated.")
	}
	return report.NinesChart(variants), nil
}

// costPicture draws what every variant costs, including the downtime of one target.
func (p *program) costPicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	err := p.evaluateVariants(ctx, variants, f, func(v report.Variant) ([]string, error) {
		target, err := f.onlyTarget(v.System)
		if err != nil {
			return nil, err
		}
		if money := v.System.Targets[0].Money; money == nil || !money.Priced {
			return nil, undecided("Add a price to a component, such as `costs 420/mo`.",
				"There are no costs to draw, because nothing in %s has a price.", v.File)
		}
		return []string{target}, nil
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
			return nil, noAnswer("There is nothing to draw, because no importance is known for the components of %s.",
				x.Target.Name)
		case !importance && len(x.Budget) == 0:
			return nil, noAnswer("There is nothing to draw, because no causes of downtime are known for %s.", x.Target.Name)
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
		return nil, oneVariantOnly(f.kind.value, len(variants), "Give one file and at most one `--scenario`.")
	case uncertainty.Params(v.System) == nil:
		return nil, usageError("Give a param a range, such as `param repair_time = 30m (10m to 90m)`.",
			"There is no uncertainty to draw, because no param in %s has a range.", v.File)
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

// onlyTarget returns the service for a kind of chart that shows only one.
func (f *plotFlags) onlyTarget(sys *model.System) (string, error) {
	return f.headlineService(sys, fmt.Sprintf("`--kind %s`", f.kind.value))
}

// oneVariantOnly returns the error for a kind of chart that cannot compare files or scenarios.
func oneVariantOnly(kind string, got int, hint string) error {
	return usageError(hint, "`--kind %s` cannot compare files or scenarios, but got %d.", kind, got)
}
