package present

import (
	"context"
	"fmt"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file has the parts of the HTML report that need only its results and verdicts. They are calculated on other cores.

// startSideWork starts the work of addScenarios and addTimeCharts. explained names the services that are about to get
// their causes.
func (b *pageBuilder) startSideWork(ctx context.Context, explained []string) {
	verdicts := slices.Clone(b.verdicts)
	b.comparison = analyze.Beside(ctx, b.Analyzer, func(a *analyze.Analyzer) (scenarioComparison, error) {
		return compareScenarios(ctx, a, verdicts)
	})
	b.timeCharts = map[timeChart]func() (chart.Picture, error){}
	for _, m := range overTime {
		b.startTimeChart(ctx, m, explained)
	}
}

type scenarioComparison struct {
	valid   []*analyze.Analyzer
	invalid []string // the scenarios in which the model has errors
	results []analyze.ScenarioResult
}

// compareScenarios compares a model with all its scenarios, unless one is applied.
func compareScenarios(ctx context.Context, a *analyze.Analyzer, verdicts []model.Verdict) (c scenarioComparison, err error) {
	if a.Variant.Scenario != "" {
		return c, nil
	}
	for _, name := range a.Scenarios() {
		switch scenario := a.InScenario(ctx, name); {
		case ctx.Err() != nil:
			return c, ctx.Err()
		case scenario == nil:
		case scenario.System == nil:
			c.invalid = append(c.invalid, name)
		default:
			c.valid = append(c.valid, scenario)
		}
	}
	if c.valid != nil {
		c.results, err = a.CompareScenarios(ctx, c.valid, verdicts, true /* isSide */)
	}
	return c, err
}

// addScenarios adds the table of `eval --scenario all`, and a note on each scenario that it leaves out or open.
func (b *pageBuilder) addScenarios(context.Context) error {
	c, err := b.comparison()
	for _, name := range c.invalid {
		b.noteOmission("The report leaves out the scenario %q, because the model has errors in it.", name)
	}
	if err != nil {
		return b.omitIfUnknown(err, "The scenarios are missing")
	}
	isClose := func(v model.Verdict) bool { return v.Status == model.Undecided && v.Open }
	for _, r := range c.results {
		if name := r.Scenario.Variant.Scenario; name != "" && slices.ContainsFunc(r.Verdicts, isClose) {
			b.noteOmission("In the scenario %q, the SLO of %s needs a longer simulation. "+
				"Run `nines check --scenario all` to get one.", name, r.Result.Target.Name)
		}
	}
	setScenarios(b.page.Answer, c.results)
	b.scenarios = c.valid
	return nil
}

// overTime lists the measures that get a chart over time.
var overTime = []model.Measure{model.Reliability, model.PointAvailability}

// A timeChart identifies a chart over time.
type timeChart struct {
	measure  model.Measure
	services string
}

// startTimeChart starts the chart of m, unless it is under way. It shows those of the explained services that are in the
// summary. wait is nil if there are none.
func (b *pageBuilder) startTimeChart(
	ctx context.Context, m model.Measure, explained []string,
) (wait func() (chart.Picture, error)) {
	headline := b.headline()
	targets := lists.Filter(explained, func(name string) bool { return slices.Contains(headline, name) && b.hasValue(name, m) })
	slices.Sort(targets)
	key := timeChart{measure: m, services: fmt.Sprint(targets)}
	if len(targets) > 0 && b.timeCharts[key] == nil {
		b.timeCharts[key] = analyze.Beside(ctx, b.Analyzer, func(a *analyze.Analyzer) (chart.Picture, error) {
			unnamed := newVariant("", a, false /* isCompared */) // the only variant needs no name in the legend
			return b.newPlot(targets, unnamed).drawOverTime(ctx, m)
		})
	}
	return b.timeCharts[key]
}

// addTimeCharts adds the charts over time. A chart that cannot be calculated within the limits is replaced by a note.
func (b *pageBuilder) addTimeCharts(ctx context.Context) error {
	for _, m := range overTime {
		wait := b.startTimeChart(ctx, m, b.explainedNames())
		if wait == nil {
			continue
		}
		picture, err := wait()
		if err == nil {
			b.page.TimeCharts = append(b.page.TimeCharts, picture)
			continue
		}
		if err := b.omitIfUnknown(err, "The chart of the "+m.Called()+" over time is missing"); err != nil {
			return err
		}
	}
	return nil
}

// hasValue reports whether the named service has a value for m.
func (b *pageBuilder) hasValue(name string, m model.Measure) bool {
	return slices.ContainsFunc(b.results, func(r model.Result) bool {
		_, known := r.Find(m)
		return r.Target.Name == name && known
	})
}
