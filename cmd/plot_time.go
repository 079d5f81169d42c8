package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/report"
	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/montecarlo"
)

// Numbers of points on a curve over time.
const (
	curveSteps          = 60
	coarseSteps         = 24
	maxMaintenanceDates = 16 // starts of maintenance that get points of their own
)

// timePicture draws a measure over the mission for the targets of all variants. It simulates with --simulate and where
// there is no exact method, with the same random numbers at every time, so that the curves are smooth.
func (p *program) timePicture(ctx context.Context, variants []report.Variant, f *plotFlags, m model.Measure) (chart.Picture, error) {
	var curves []report.Course
	omitted := 0
	for i, v := range variants {
		all := summary.Choose(v.System, f.systems)
		names := all
		most := report.MaxLines
		if f.systems == nil {
			most = max(1, most/len(variants))
		}
		if len(all) > most {
			var err error
			names, err = leastAvailable(ctx, v.System, f.options(all), most)
			if err != nil {
				return nil, err
			}
		}
		omitted = max(omitted, len(all)-len(names))
		opts := f.options(names)
		opts.At, opts.Measures, opts.Work = v.System.Mission, []model.Measure{m}, answer.Work(v.System)
		simulate := f.simulate
		limited := func(err error) bool { return answer.IsLimit(err) && ctx.Err() == nil }
		if f.mission.seconds == 0 {
			at, err := settlingTime(ctx, v.System, opts, m)
			if err != nil && !limited(err) {
				return nil, err
			}
			simulate = simulate || err != nil
			opts.At = cmp.Or(at, opts.At)
		}
		var found []report.Course
		var err error
		if !simulate {
			found, err = p.evaluateOverTime(ctx, opts, m, withMaintenanceDates(v.System, sampleTimes(opts.At, cmp.Or(f.steps, curveSteps), m)), exactEngine(v.System))
		}
		var failure *exitError
		if simulate || limited(err) || errors.As(err, &failure) && failure.code == exitUndecided {
			found, err = p.evaluateOverTime(ctx, opts, m, sampleTimes(opts.At, coarseSteps, m), func(ctx context.Context, opts analytic.Options) ([]model.Result, error) {
				found, err := montecarlo.Simulate(ctx, v.System, montecarlo.Options{
					Runs: f.runs, Seed: f.seed, Confidence: plotConfidence, At: opts.At, Targets: opts.Targets, Measures: opts.Measures, Workers: 1, Events: maxCurveEvents,
				})
				if err != nil {
					return nil, err
				}
				return found.Results, ctx.Err()
			})
			if err == nil {
				v.SetSimulation(&report.Simulation{Seed: f.seed, Runs: found[0].Values[coarseSteps].Runs, Confidence: plotConfidence})
			}
		}
		if err != nil {
			return nil, err
		}
		for _, c := range found {
			c.Variant = i
			curves = append(curves, c)
		}
	}
	g := report.CourseChart(variants, m, curves)
	if omitted > 0 {
		g.Caption = g.WithNote(fmt.Sprintf("Only the least available services are shown (%d omitted).", omitted))
	}
	return g, nil
}

// leastAvailable returns the n least available of opts.Targets, the worst first. It compares their steady state or, if
// they are never repaired, their reliability over the mission.
func leastAvailable(ctx context.Context, sys *model.System, opts analytic.Options, n int) ([]string, error) {
	opts.LongRun = true
	found, err := answer.Evaluate(ctx, sys, answer.Options{Options: opts})
	if err != nil {
		return nil, err
	}
	risk := map[string]float64{}
	var unrepaired []string
	for _, r := range found.Results {
		u, _ := r.Find(model.Unavailability)
		risk[r.Target.Name] = u.Value
		if u.Value == 1 {
			unrepaired = append(unrepaired, r.Target.Name)
		}
	}
	names := slices.Clone(opts.Targets)
	if unrepaired != nil {
		opts.LongRun = false
		opts.Targets = unrepaired
		opts.At = sys.Mission
		opts.Measures = []model.Measure{model.Reliability}
		found, err = answer.Evaluate(ctx, sys, answer.Options{Options: opts})
		if err != nil {
			return nil, err
		}
		for _, r := range found.Results {
			reliability, _ := r.Find(model.Reliability)
			risk[r.Target.Name] += reliability.Complement.Value
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(risk[b], risk[a]) })
	return names[:n], nil
}

const maxCurveEvents = 300_000 // that are simulated for each time of a curve

// An engine evaluates a system, exactly or by simulation.
type engine func(ctx context.Context, opts analytic.Options) ([]model.Result, error)

func exactEngine(sys *model.System) engine {
	return func(ctx context.Context, opts analytic.Options) ([]model.Result, error) {
		results, _, err := analytic.Evaluate(ctx, sys, opts)
		for _, r := range results {
			if slices.ContainsFunc(r.Values, func(v model.Value) bool { return v.Estimated && slices.Contains(opts.Measures, v.Measure) }) {
				return nil, fmt.Errorf("%w for the curve of %s", markov.ErrWork, r.Target.Name) // simulation gives it at once
			}
		}
		return results, err
	}
}

// sampleTimes returns equally spaced times up to end; for point availability, which settles early, they are denser at
// the start.
func sampleTimes(end float64, steps int, m model.Measure) (times []float64) {
	for i := range steps {
		share := float64(i+1) / float64(steps)
		if m == model.PointAvailability {
			share *= share
		}
		times = append(times, end*share)
	}
	return times
}

// withMaintenanceDates adds the start of each maintenance and a moment right after it, unless there are too many.
func withMaintenanceDates(sys *model.System, times []float64) []float64 {
	calendar, ok := model.NewCalendar(sys.Maintenances)
	end := times[len(times)-1]
	if !ok || len(calendar.Dues) == 0 || end/calendar.Period*float64(len(calendar.Dues)) > maxMaintenanceDates {
		return times
	}
	for begin := 0.0; begin < end; begin += calendar.Period {
		for _, due := range calendar.Dues {
			for _, at := range [...]float64{begin + due.At, begin + due.At + end/1000} {
				if at < end {
					times = append(times, at)
				}
			}
		}
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// evaluateOverTime evaluates a measure at each of the times. At time 0 everything is up.
func (p *program) evaluateOverTime(ctx context.Context, opts analytic.Options, m model.Measure, times []float64, ask engine) ([]report.Course, error) {
	results := make([][]model.Result, len(times))
	err := p.parallel(ctx, len(times), func(ctx context.Context, i int) (err error) {
		at := opts
		at.At = times[i]
		results[i], err = ask(ctx, at)
		return err
	})
	if err != nil {
		return nil, err
	}
	var curves []report.Course
	for t := range results[0] {
		c := report.Course{Target: results[0][t].Target, Values: []model.Value{{Measure: m, Value: 1, Method: model.Exact}}}
		for i := range results {
			value, ok := results[i][t].Find(m)
			if !ok {
				return nil, noAnswer("There is no curve to draw, because `%s` could not be calculated for %s.",
					m, c.Target.Name)
			}
			c.Values = append(c.Values, value)
		}
		curves = append(curves, c)
	}
	return curves, nil
}

// firstOutagePicture draws the distribution of the time to the first outage of one target.
func (p *program) firstOutagePicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	if len(variants) != 1 {
		return nil, oneVariantOnly(f.kind.value, len(variants), "Use `--kind reliability` to compare them.")
	}
	v := variants[0]
	target, err := f.onlyTarget(v.System)
	if err != nil {
		return nil, err
	}
	opts := f.options([]string{target})
	opts.At, opts.Measures = f.mission.seconds, []model.Measure{model.Reliability, model.MTTF}
	results, _, err := analytic.Evaluate(ctx, v.System, opts)
	if err != nil {
		return nil, err
	}
	mttf, known := results[0].Find(model.MTTF)
	if opts.At == 0 && known { // a time that few outlast
		for opts.At = mttf.Value; opts.At < maxMeanMultiple*mttf.Value; opts.At *= 1.25 {
			results, _, err := analytic.Evaluate(ctx, v.System, opts)
			if err != nil {
				return nil, err
			}
			if r, ok := results[0].Find(model.Reliability); !ok || r.Value < tailShare {
				break
			}
		}
	} else if opts.At == 0 {
		opts.At = v.System.Mission
	}
	if _, known := results[0].Find(model.Reliability); !known {
		return p.distributionPicture(ctx, variants, f)
	}
	curves, err := p.evaluateOverTime(ctx, opts, model.Reliability, sampleTimes(opts.At, curveSteps, model.Reliability), exactEngine(v.System))
	if err != nil {
		return nil, err
	}
	return report.LifetimeChart(v, curves[0], mttf), nil
}

// settlingTime returns how much of the mission is worth drawing. It halves the time as long as the measure of every
// target changes by less than tailShare in the second half.
func settlingTime(ctx context.Context, sys *model.System, opts analytic.Options, m model.Measure) (float64, error) {
	const most = 40 // halvings
	end, err := exactEngine(sys)(ctx, opts)
	if err != nil {
		return 0, err
	}
	for range most {
		half := opts
		half.At /= 2
		results, err := exactEngine(sys)(ctx, half)
		if err != nil {
			return 0, err
		}
		for i := range results {
			last, known := end[i].Find(m)
			if now, ok := results[i].Find(m); !ok || !known || last.Complement.Value-now.Complement.Value >= tailShare*last.Complement.Value {
				return opts.At, nil
			}
		}
		opts = half
	}
	return opts.At, nil
}

// A curve ends when tailShare of its change is left, at the latest at maxMeanMultiple times the MTTF.
const (
	tailShare       = 0.02
	maxMeanMultiple = 32
)

// plotConfidence is the confidence of the bands in a chart.
const plotConfidence = 0.95

// distributionPicture simulates one target of every variant and draws a distribution.
func (p *program) distributionPicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	var charts []*chart.Distribution
	for _, v := range variants {
		target, err := f.onlyTarget(v.System)
		if err != nil {
			return nil, err
		}
		opts := montecarlo.Options{
			Runs: f.runs, Seed: f.seed, Confidence: plotConfidence, Windows: []float64{f.window.seconds}, Targets: []string{target},
			Progress: p.simulationProgress("", stoppingRule{}),
		}
		found, err := montecarlo.Simulate(ctx, v.System, opts)
		if err != nil {
			return nil, err
		}
		if found.Partial {
			return nil, ctx.Err()
		}
		v.SetSimulation(p.describeSimulation(found, opts))
		v.SetResults(found.Results)
		r := &v.Results[0]
		switch d := r.Spread; {
		case f.kind.value == downtimeKind && len(d.Windows) > 0:
			charts = append(charts, report.DowntimeChart(v, r))
		case f.kind.value == outagesKind && d.Outage != nil:
			charts = append(charts, report.OutageChart(v, r))
		case f.kind.value == firstOutageKind && d.FirstFailure != nil:
			charts = append(charts, report.SimulatedLifetimeChart(v, r))
		default:
			return nil, undecided(moreRunsHint(f.runs),
				"There is nothing to draw, because too few outages of %s occurred in %d runs.", r.Name, v.Simulation.Runs)
		}
	}
	if len(charts) == 1 && len(charts[0].Above) < 2 {
		return nil, undecided(moreRunsHint(f.runs),
			"There is nothing to draw, because the simulation saw almost no downtime.")
	}
	if len(charts) == 1 {
		return charts[0], nil
	}
	return report.SpreadCurves(variants, charts), nil
}

// moreRunsHint suggests a longer simulation.
func moreRunsHint(runs int) string {
	return fmt.Sprintf("If the service can fail, simulate longer with `--runs %d`.", 10*runs)
}
