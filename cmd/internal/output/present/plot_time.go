package present

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/summary"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/montecarlo"
)

// The numbers of points on a curve over time.
const (
	curveSteps          = 60
	coarseSteps         = 24 // for simulated curves, and for the charts of the HTML report
	maxMaintenanceDates = 16 // starts of maintenance that get points of their own
)

// maxCurveEvents is the number of events that are simulated for each point of a curve.
const maxCurveEvents = 300_000

const (
	// tailShare decides where a curve ends. It ends when only this share of its total change is still to come.
	tailShare = 0.02

	// maxMTTFMultiple limits a curve of the time to failure to about this multiple of the MTTF.
	maxMTTFMultiple = 32
)

// drawReliability draws the probability of no outage, over time.
func (p *plot) drawReliability(ctx context.Context) (chart.Picture, error) {
	return p.drawOverTime(ctx, model.Reliability)
}

// drawAvailability draws the point availability over time, starting with everything up.
func (p *plot) drawAvailability(ctx context.Context) (chart.Picture, error) {
	return p.drawOverTime(ctx, model.PointAvailability)
}

// drawOverTime draws a measure over time for the main services of each of p.variants. If there are too many services,
// it draws the least available ones.
func (p *plot) drawOverTime(ctx context.Context, m model.Measure) (chart.Picture, error) {
	maxCurves := report.MaxLines // for each variant
	if p.Targets == nil {        // unless the user named the services, the variants share that limit
		maxCurves = max(1, maxCurves/len(p.variants))
	}
	var curves []report.Course
	omitted := 0
	for i, v := range p.variants {
		names := summary.Choose(v.System, p.Targets)
		if len(names) > maxCurves {
			omitted = max(omitted, len(names)-maxCurves)
			var err error
			names, err = leastAvailable(ctx, v.System, p.Solver(names), maxCurves)
			if err != nil {
				return nil, err
			}
		}
		found, err := p.curvesOf(ctx, v, names, m)
		if err != nil {
			return nil, err
		}
		for _, curve := range found {
			curve.Variant = i
			curves = append(curves, curve)
		}
	}
	picture := report.CourseChart(p.variants, m, curves)
	if omitted > 0 {
		note := fmt.Sprintf("Only the least available services are shown (%d omitted).", omitted)
		picture.Caption = picture.WithNote(note)
	}
	return picture, nil
}

// curvesOf returns a curve of the measure m over time for each of the targets of v. If the user gave a mission time,
// the curves end there. Otherwise they end where they have settled.
//
// curvesOf simulates if p.Simulate is set, or if the solver has no precise answer. It records the simulation in v.
func (p *plot) curvesOf(
	ctx context.Context, v report.Variant, targets []string, m model.Measure,
) ([]report.Course, error) {
	opts := p.Solver(targets)
	opts.At = v.System.Mission // the end of the curve
	opts.Measures = []model.Measure{m}
	opts.Work = answer.Work(v.System)

	if p.Mission == 0 { // the user gave no end, so stop where the curve has settled
		end, err := settlingTime(ctx, v.System, opts, m)
		if hitSolverLimit(ctx, err) {
			return p.simulateCurves(ctx, v, opts, m)
		}
		if err != nil {
			return nil, err
		}
		opts.At = cmp.Or(end, opts.At)
	}
	if p.Simulate {
		return p.simulateCurves(ctx, v, opts, m)
	}
	times := sampleTimes(opts.At, cmp.Or(p.steps, curveSteps), m)
	curves, err := p.evaluateOverTime(ctx, opts, m, withMaintenanceDates(v.System, times), solverOf(v.System))
	if simulationMayHelp(ctx, err) {
		return p.simulateCurves(ctx, v, opts, m)
	}
	return curves, err
}

// simulateCurves simulates the curves of measure m for opts.Targets, up to the time opts.At. It records the simulation
// in v.
func (p *plot) simulateCurves(
	ctx context.Context, v report.Variant, opts analytic.Options, m model.Measure,
) ([]report.Course, error) {
	curves, err := p.evaluateOverTime(ctx, opts, m, sampleTimes(opts.At, coarseSteps, m), p.simulatorOf(v.System))
	if err != nil {
		return nil, err
	}
	values := curves[0].Values
	last := values[len(values)-1]
	v.SetSimulation(&report.Simulation{Seed: p.Seed, Runs: last.Runs, Confidence: plotConfidence})
	return curves, nil
}

// hitSolverLimit reports whether err means that the solver reached one of its own limits, while ctx is still live.
func hitSolverLimit(ctx context.Context, err error) bool {
	return answer.IsLimit(err) && ctx.Err() == nil
}

// simulationMayHelp reports whether err means that the solver reached a limit or found no value.
func simulationMayHelp(ctx context.Context, err error) bool {
	return hitSolverLimit(ctx, err) || failure.IsNoResult(err)
}

// leastAvailable returns the n least available of opts.Targets, the worst first. It compares their steady state.
// Targets that are never repaired come first, and are compared by their reliability over the mission.
func leastAvailable(ctx context.Context, sys *model.System, opts analytic.Options, n int) ([]string, error) {
	opts.LongRun = true // only the steady-state measures
	found, err := answer.Evaluate(ctx, sys, answer.Options{Options: opts})
	if err != nil {
		return nil, err
	}
	// The targets are sorted by risk, which is normally the unavailability. But all unrepaired targets have the
	// unavailability 1. To break that tie, their risk also includes the chance of failing during the mission.
	risk := map[string]float64{}
	var unrepaired []string
	for _, r := range found.Results {
		u, _ := r.Find(model.Unavailability)
		risk[r.Target.Name] = u.Value
		if u.Value == 1 { // without repair, it ends up down for good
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
			risk[r.Target.Name] += reliability.Complement.Value // 1 minus the reliability
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(risk[b], risk[a]) })
	return names[:n], nil
}

// An engine evaluates one system at the time opts.At, with the solver or with the simulator.
type engine func(ctx context.Context, opts analytic.Options) ([]model.Result, error)

// solverOf returns an engine that evaluates sys with the solver. If the solver has only an estimate for a value, the
// engine reports that a limit was reached. The caller can then simulate, which gives a curve faster.
func solverOf(sys *model.System) engine {
	return func(ctx context.Context, opts analytic.Options) ([]model.Result, error) {
		results, _, err := analytic.Evaluate(ctx, sys, opts)
		for _, r := range results {
			for _, v := range r.Values {
				if v.Estimated && slices.Contains(opts.Measures, v.Measure) {
					return nil, fmt.Errorf("%w for the curve of %s", markov.ErrWork, r.Target.Name)
				}
			}
		}
		return results, err
	}
}

// simulatorOf returns an engine that evaluates sys with the simulator. It uses the same random numbers for every time,
// so that curves are smooth.
func (p *plot) simulatorOf(sys *model.System) engine {
	return func(ctx context.Context, opts analytic.Options) ([]model.Result, error) {
		found, err := montecarlo.Simulate(ctx, sys, montecarlo.Options{
			Runs:       p.Runs,
			Seed:       p.Seed,
			Confidence: plotConfidence,
			At:         opts.At,
			Targets:    opts.Targets,
			Measures:   opts.Measures,
			Workers:    1, // the points of a curve already run in parallel
			Events:     maxCurveEvents,
		})
		if err != nil {
			return nil, err
		}
		return found.Results, ctx.Err()
	}
}

// sampleTimes returns steps times, the last of which is end. They are equally spaced, except for point availability.
// That settles early, so its times are denser at the start.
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

// withMaintenanceDates adds two points to times for each start of maintenance: the start itself, and a moment right
// after it. The result is sorted, has no duplicates, and ends where times ends. It returns times unchanged if there is
// no maintenance calendar, or if there would be more than maxMaintenanceDates starts.
func withMaintenanceDates(sys *model.System, times []float64) []float64 {
	calendar, ok := model.NewCalendar(sys.Maintenances)
	end := times[len(times)-1]
	if !ok || len(calendar.Dues) == 0 {
		return times
	}
	periods := end / calendar.Period
	startsPerPeriod := float64(len(calendar.Dues))
	if periods*startsPerPeriod > maxMaintenanceDates {
		return times
	}
	for begin := 0.0; begin < end; begin += calendar.Period {
		for _, due := range calendar.Dues {
			start := begin + due.At
			justAfter := start + end/1000 // a thousandth of the axis later, so that the curve shows the jump
			for _, at := range [...]float64{start, justAfter} {
				if at < end {
					times = append(times, at)
				}
			}
		}
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// evaluateOverTime returns for each target the curve of a measure at the given times. Each curve starts with an extra
// point for time 0, when everything is up. It returns an error if any value is missing.
func (p *plot) evaluateOverTime(
	ctx context.Context, opts analytic.Options, m model.Measure, times []float64, evaluate engine,
) ([]report.Course, error) {
	results := make([][]model.Result, len(times)) // by time, and then by target
	err := p.Parallel(ctx, len(times), func(ctx context.Context, i int) (err error) {
		atTime := opts
		atTime.At = times[i]
		results[i], err = evaluate(ctx, atTime)
		return err
	})
	if err != nil {
		return nil, err
	}
	var curves []report.Course
	for t := range results[0] {
		target := results[0][t].Target
		atStart := model.Value{Measure: m, Value: 1, Method: model.Exact}
		curve := report.Course{Target: target, Values: []model.Value{atStart}}
		for i := range times {
			value, known := results[i][t].Find(m)
			if !known {
				return nil, failure.NoValues("There is no curve to draw, because `%s` could not be calculated for %s.",
					m, target.Name)
			}
			curve.Values = append(curve.Values, value)
		}
		curves = append(curves, curve)
	}
	return curves, nil
}

// drawTimeToFailure draws the distribution of the time to the first outage of one target. It simulates if the solver
// has no precise reliability for that target. It returns an error if there are several variants.
func (p *plot) drawTimeToFailure(ctx context.Context) (chart.Picture, error) {
	if len(p.variants) != 1 {
		return nil, p.cannotCompare("Use `--kind reliability` to compare them.")
	}
	v := p.variants[0]
	target, err := p.onlyTarget(v.System)
	if err != nil {
		return nil, err
	}
	picture, err := p.solveTimeToFailure(ctx, v, target)
	if simulationMayHelp(ctx, err) {
		return p.drawDistribution(ctx)
	}
	return picture, err
}

// solveTimeToFailure draws the distribution of the time to the first outage of a target from the solver's results. It
// returns an error if the solver reaches a limit or has no reliability for the target.
func (p *plot) solveTimeToFailure(ctx context.Context, v report.Variant, target string) (chart.Picture, error) {
	opts := p.Solver([]string{target})
	opts.At = p.Mission
	opts.Measures = []model.Measure{model.Reliability, model.MTTF}
	results, _, err := analytic.Evaluate(ctx, v.System, opts)
	if err != nil {
		return nil, err
	}
	mttf, hasMTTF := results[0].Find(model.MTTF)
	// From here on, opts.At is the end of the chart.
	switch {
	case p.Mission != 0: // the user has chosen the end
	case hasMTTF:
		opts.At, err = timeThatFewOutlast(ctx, v.System, opts, mttf.Value)
		if err != nil {
			return nil, err
		}
	default:
		opts.At = v.System.Mission
	}
	if _, solved := results[0].Find(model.Reliability); !solved {
		return nil, failure.NoValues("There is no curve to draw, because the reliability of %s is unknown.", target)
	}
	times := sampleTimes(opts.At, curveSteps, model.Reliability)
	curves, err := p.evaluateOverTime(ctx, opts, model.Reliability, times, solverOf(v.System))
	if err != nil {
		return nil, err
	}
	return report.LifetimeChart(v, curves[0], mttf), nil
}

// timeThatFewOutlast returns a time at which the reliability is below tailShare. opts must have exactly one target.
// The search starts at mttf and gives up at about maxMTTFMultiple*mttf.
func timeThatFewOutlast(ctx context.Context, sys *model.System, opts analytic.Options, mttf float64) (float64, error) {
	const growth = 1.25 // from one time that is tried to the next
	for opts.At = mttf; opts.At < maxMTTFMultiple*mttf; opts.At *= growth {
		results, _, err := analytic.Evaluate(ctx, sys, opts)
		if err != nil {
			return 0, err
		}
		if reliability, known := results[0].Find(model.Reliability); !known || reliability.Value < tailShare {
			break
		}
	}
	return opts.At, nil
}

// settlingTime returns the time by which the curves of the measure m have become almost flat. It starts at opts.At,
// and keeps halving that time as long as hasSettled is true for the halved time.
func settlingTime(ctx context.Context, sys *model.System, opts analytic.Options, m model.Measure) (float64, error) {
	const maxHalvings = 40
	solve := solverOf(sys)
	atEnd, err := solve(ctx, opts)
	if err != nil {
		return 0, err
	}
	for range maxHalvings {
		half := opts
		half.At /= 2
		atHalf, err := solve(ctx, half)
		if err != nil {
			return 0, err
		}
		if !hasSettled(atHalf, atEnd, m) {
			break
		}
		opts = half
	}
	return opts.At, nil
}

// hasSettled reports whether measure m has less than tailShare of its total change left at an earlier time, for every
// target. Both lists have one result for each target. It returns false if a value is missing.
func hasSettled(earlier, atEnd []model.Result, m model.Measure) bool {
	for i := range earlier {
		final, finalKnown := atEnd[i].Find(m)
		before, beforeKnown := earlier[i].Find(m)
		// The measure starts at 1, so its complement is how far it has fallen.
		totalFall := final.Complement.Value
		remaining := totalFall - before.Complement.Value
		if !finalKnown || !beforeKnown || remaining >= tailShare*totalFall {
			return false
		}
	}
	return true
}
