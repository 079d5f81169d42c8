package present

import (
	"context"
	"fmt"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// The kinds of charts that share their drawing code with another kind.
const (
	firstOutageKind = "first-outage"
	importanceKind  = "importance"
	downtimeKind    = "downtime"
	outagesKind     = "outages"
)

// A PlotKind is a kind of chart.
type PlotKind struct {
	Name  string
	About string // a description for the help text

	draw func(*plot, context.Context) (chart.Picture, error)
}

// PlotKinds lists the kinds of charts. The first is the default.
var PlotKinds = []PlotKind{
	{"nines", "availability of every system and service (the default)", (*plot).drawNines},
	{"reliability", "probability of no outage, over time", (*plot).drawReliability},
	{"availability", "availability over time, starting with everything up", (*plot).drawAvailability},
	{firstOutageKind, "distribution of the time to failure", (*plot).drawTimeToFailure},
	{"budget", "causes of downtime", (*plot).drawCauses},
	{importanceKind, "components ranked by an importance measure", (*plot).drawCauses},
	{"ranges", "effect of uncertain inputs (params with a range)", (*plot).drawRanges},
	{"cost", "monthly cost of each scenario, including downtime", (*plot).drawCost},
	{downtimeKind, "downtime per --window, against the error budget (simulated)", (*plot).drawDistribution},
	{outagesKind, "how long outages last (simulated)", (*plot).drawDistribution},
}

// DefaultRuns is a number of simulated runs that gives a smooth picture.
const DefaultRuns = 2000

// plotConfidence is the confidence level of the bands in a chart.
const plotConfidence = 0.95

// PlotOptions control Plot.
type PlotOptions struct {
	analyze.Options
	Kind       string  // the name of one of PlotKinds
	Importance string  // the measure of an importance chart
	Simulate   bool    // simulate curves over time even if they can be calculated
	Mission    float64 // the end of curves over time in seconds, or 0 to end them where they have settled
	Runs       int     // the least number of runs of a simulation
	Window     float64 // the length in seconds of the windows in which downtime is counted

	steps int // the number of points on a calculated curve; 0 means curveSteps
}

// A plot is a chart in the making.
type plot struct {
	PlotOptions
	variants   []report.Variant // the models or scenarios that it compares
	firstModel *load.Model      // the model of variants[0]
}

// Plot draws a chart that shows one model or compares several. names has the label of each model. opts.Kind selects the
// chart, and must be the name of one of PlotKinds.
func Plot(ctx context.Context, models []*load.Model, names []string, opts PlotOptions) (chart.Picture, error) {
	p := &plot{PlotOptions: opts, firstModel: models[0]}
	for i, m := range models {
		r := newReport("plot", m)
		r.Diagnostics = m.Diagnostics
		p.variants = append(p.variants, newVariant(names[i], r))
	}
	kind := slices.IndexFunc(PlotKinds, func(kind PlotKind) bool { return kind.Name == opts.Kind })
	return PlotKinds[kind].draw(p, ctx)
}

// newVariant wraps the report r for comparison with other model files or scenarios, under the given name.
func newVariant(name string, r report.Report) report.Variant {
	return report.Variant{Name: name, Explained: &report.Explained{Report: r}}
}

// onlyTarget returns the main service of sys, for a kind of chart that shows only one. It returns an error unless the
// user's selection or the model gives exactly one.
func (p *plot) onlyTarget(sys *model.System) (string, error) {
	return analyze.OnlyHeadline(sys, p.Targets, fmt.Sprintf("`--kind %s`", p.Kind))
}

// cannotCompare returns the error for a kind of chart that cannot compare files or scenarios.
func (p *plot) cannotCompare(hint string) error {
	return failure.Invalid(hint, "`--kind %s` cannot compare files or scenarios, but got %d.", p.Kind, len(p.variants))
}

// drawNines draws the availability of every target (system or service). It returns an error if no availability is
// known.
func (p *plot) drawNines(ctx context.Context) (chart.Picture, error) {
	err := p.evaluateVariants(ctx, func(report.Variant) ([]string, error) { return p.Targets, nil })
	if err != nil {
		return nil, err
	}
	for _, v := range p.variants {
		if hasMeasure(v.Results, model.Unavailability) {
			return report.NinesChart(p.variants), nil
		}
	}
	return nil, failure.NoValues("There is nothing to draw, because no availability could be calculated.")
}

// drawCost draws what every variant costs, including the downtime of one target. It returns an error if a variant has
// no prices.
func (p *plot) drawCost(ctx context.Context) (chart.Picture, error) {
	err := p.evaluateVariants(ctx, func(v report.Variant) ([]string, error) {
		target, err := p.onlyTarget(v.System)
		if err != nil {
			return nil, err
		}
		// Money describes the whole model, so any target will do.
		if money := v.System.Targets[0].Money; money == nil || !money.Priced {
			return nil, failure.NoResult("Add a price to a component, such as `costs 420/mo`.",
				"There are no costs to draw, because nothing in %s has a price.", v.File)
		}
		return []string{target}, nil
	})
	if err != nil {
		return nil, err
	}
	return report.CostChart(p.variants), nil
}

// evaluateVariants calculates steady-state results for each of p.variants that has no results yet. targetsOf chooses
// the targets to evaluate in a variant.
func (p *plot) evaluateVariants(ctx context.Context, targetsOf func(report.Variant) ([]string, error)) error {
	return p.Parallel(ctx, len(p.variants), func(ctx context.Context, i int) error {
		v := p.variants[i]
		targets, err := targetsOf(v)
		if err != nil {
			return err
		}
		if len(v.Results) > 0 {
			return nil
		}
		solver := p.Solver(targets)
		solver.LongRun = true // only the steady-state measures
		found, err := answer.Evaluate(ctx, v.System, answer.Options{Options: solver})
		if err != nil {
			return err
		}
		v.SetResults(found.Results)
		return nil
	})
}

// drawCauses draws the causes of downtime, or the importance of the components, for one target in every variant. It
// returns an error if they are unknown for any variant.
func (p *plot) drawCauses(ctx context.Context) (chart.Picture, error) {
	err := p.Parallel(ctx, len(p.variants), func(ctx context.Context, i int) error {
		return p.explainVariant(ctx, p.variants[i])
	})
	if err != nil {
		return nil, err
	}
	byImportance := p.Kind == importanceKind
	for _, v := range p.variants {
		x := &v.Explanations[0]
		if byImportance && len(x.Importance) == 0 {
			return nil, failure.NoValues(
				"There is nothing to draw, because no importance is known for the components of %s.", x.Target.Name)
		}
		if !byImportance && len(x.Budget) == 0 { // Budget lists the causes of downtime
			return nil, failure.NoValues(
				"There is nothing to draw, because no causes of downtime are known for %s.", x.Target.Name)
		}
	}
	if byImportance {
		return report.ImportanceChart(p.variants, p.Importance), nil
	}
	return report.BudgetChart(p.variants), nil
}

// explainVariant stores in v the explanation and the result of its only target.
func (p *plot) explainVariant(ctx context.Context, v report.Variant) error {
	target, err := p.onlyTarget(v.System)
	if err != nil {
		return err
	}
	opts := analytic.ExplainOptions{Options: p.Solver([]string{target})}
	opts.LongRun = true                   // only the steady-state measures
	opts.Work = 2 * answer.Work(v.System) // twice the solver's usual limit
	// v embeds a pointer to its report, so the caller sees the assignments below.
	if p.Kind == importanceKind { // Only the solver has importance measures, so a simulation cannot step in.
		v.Explanations, _, err = analytic.Explain(ctx, v.System, opts)
	} else {
		v.Explanations, _, _, err = answer.Explain(ctx, v.System, opts)
	}
	if err != nil {
		return err
	}
	v.SetResults([]model.Result{v.Explanations[0].Result})
	return nil
}

// drawRanges draws how the ranges of the params affect the downtime of one target. It returns an error if there are
// several variants, or if no param has a range.
func (p *plot) drawRanges(ctx context.Context) (chart.Picture, error) {
	a := &analyze.Analyzer{Model: p.firstModel, Options: p.Options}
	target, err := p.onlyTarget(a.System)
	switch {
	case err != nil:
		return nil, err
	case len(p.variants) > 1:
		return nil, p.cannotCompare("Give one file and at most one `--scenario`.")
	case !a.HasRanges():
		return nil, failure.Invalid("Give a param a range, such as `param repair_time = 30m (10m to 90m)`.",
			"There is no uncertainty to draw, because no param in %s has a range.", a.Name())
	}
	result, err := a.Ranges(ctx, target)
	if err != nil {
		return nil, err
	}
	return report.RangesChart(&p.variants[0], result), nil
}

// drawDistribution simulates one target of every variant, and draws a distribution. Depending on p.Kind, it shows the
// downtime per window, the length of outages, or the time to failure. Several variants become curves in one chart.
// It returns an error if too few outages occur.
func (p *plot) drawDistribution(ctx context.Context) (chart.Picture, error) {
	moreRuns := fmt.Sprintf("If the service can fail, simulate longer with `--runs %d`.", 10*p.Runs)
	var charts []*chart.Distribution
	for _, v := range p.variants {
		found, err := p.simulateOnlyTarget(ctx, v.System)
		if err != nil {
			return nil, err
		}
		if found.Partial { // the simulation was interrupted
			return nil, ctx.Err()
		}
		setSimulation(&v.Report, p.DescribeSimulation(ctx, found, plotConfidence))
		v.SetResults(found.Results)
		r := &v.Results[0]
		// Spread holds the simulated distributions. Each is missing if there were too few observations.
		switch {
		case p.Kind == downtimeKind && len(r.Spread.Windows) > 0:
			charts = append(charts, report.DowntimeChart(v, r))
		case p.Kind == outagesKind && r.Spread.Outage != nil:
			charts = append(charts, report.OutageChart(v, r))
		case p.Kind == firstOutageKind && r.Spread.FirstFailure != nil:
			charts = append(charts, report.SimulatedLifetimeChart(v, r))
		default:
			return nil, failure.NoResult(moreRuns,
				"There is nothing to draw, because too few outages of %s occurred in %d runs.", r.Name, found.Runs)
		}
	}
	if len(charts) > 1 {
		return report.SpreadCurves(p.variants, charts), nil
	}
	if curvePoints := charts[0].Above; len(curvePoints) < 2 {
		return nil, failure.NoResult(moreRuns,
			"There is nothing to draw, because the simulation saw almost no downtime.")
	}
	return charts[0], nil
}

// simulateOnlyTarget simulates the main service of sys. It returns an error unless there is exactly one.
func (p *plot) simulateOnlyTarget(ctx context.Context, sys *model.System) (*montecarlo.Report, error) {
	target, err := p.onlyTarget(sys)
	if err != nil {
		return nil, err
	}
	const noPrecisionGoal, noTimeLimit = 0, 0
	return montecarlo.Simulate(ctx, sys, montecarlo.Options{
		Runs:       p.Runs,
		Seed:       p.Seed,
		Confidence: plotConfidence,
		Windows:    []float64{p.Window},
		Targets:    []string{target},
		Progress:   p.Progress().BeginSimulation(noPrecisionGoal, noTimeLimit),
	})
}
