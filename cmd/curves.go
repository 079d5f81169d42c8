package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/report"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/montecarlo"
)

// steps in which a measure is followed over time, by a chart and by one of many
// on a page.
const (
	steps    = 60
	fewSteps = 24
	fewDates = 16 // that are worth steps of their own
)

// timeCurves follows a measure of the targets of all variants over the mission:
// exactly, or by simulation where that is wanted or there is no other way. The same
// runs are simulated for every time, so that curves are smooth.
func (p *program) timeCurves(ctx context.Context, variants []report.Variant, f *plotFlags, m model.Measure) (chart.Picture, error) {
	const most = 8 // curves that can be told apart
	var curves []report.Course
	left := 0
	for i, v := range variants {
		names := f.targets(v.System)
		if f.systems == nil && len(names) > most {
			names = slices.Clone(names)
			report.SortAsked(v.System, names, func(name *string) string { return *name })
			names, left = names[:most], len(names)-most
		}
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
			found, err = p.follow(ctx, opts, m, withDates(v.System, moments(opts.At, cmp.Or(f.steps, steps), m)), exactly(v.System))
		}
		var undecided *failure
		if simulate || limited(err) || errors.As(err, &undecided) && undecided.code == exitUndecided {
			found, err = p.follow(ctx, opts, m, moments(opts.At, fewSteps, m), func(ctx context.Context, opts analytic.Options) ([]model.Result, error) {
				found, err := montecarlo.Simulate(ctx, v.System, montecarlo.Options{
					Runs: f.runs, Seed: f.seed, Confidence: plotConfidence, At: opts.At, Targets: opts.Targets, Measures: opts.Measures, Workers: 1, Events: mostEvents,
				})
				if err != nil {
					return nil, err
				}
				return found.Results, ctx.Err()
			})
			if err == nil {
				v.SetSimulation(&report.Simulation{Seed: f.seed, Runs: found[0].Values[fewSteps].Runs, Confidence: plotConfidence})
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
	if left > 0 {
		g.Below += fmt.Sprintf("; %d more are not drawn, --system NAME picks others", left)
	}
	return g, nil
}

const mostEvents = 300_000 // that are simulated for each time of a curve

// An engine works out what options ask for.
type engine func(ctx context.Context, opts analytic.Options) ([]model.Result, error)

func exactly(sys *model.System) engine {
	return func(ctx context.Context, opts analytic.Options) ([]model.Result, error) {
		results, _, err := analytic.Evaluate(ctx, sys, opts)
		for _, r := range results {
			if slices.ContainsFunc(r.Values, func(v model.Value) bool { return v.Estimated && slices.Contains(opts.Measures, v.Measure) }) {
				return nil, fmt.Errorf("%w for the course of %s", markov.ErrWork, r.Target.Name) // simulation gives it at once
			}
		}
		return results, err
	}
}

// moments are equal steps up to the end, or growing ones for a measure that soon settles.
func moments(end float64, steps int, m model.Measure) (times []float64) {
	for i := range steps {
		share := float64(i+1) / float64(steps)
		if m == model.PointAvailability {
			share *= share
		}
		times = append(times, end*share)
	}
	return times
}

// withDates adds those at which planned work begins, and what is right behind them, if they are few.
func withDates(sys *model.System, times []float64) []float64 {
	calendar, ok := model.NewCalendar(sys.Maintenances)
	end := times[len(times)-1]
	if !ok || len(calendar.Dues) == 0 || end/calendar.Period*float64(len(calendar.Dues)) > fewDates {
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

// follow asks for a measure of some targets at some times. At time 0 everything is up.
func (p *program) follow(ctx context.Context, opts analytic.Options, m model.Measure, times []float64, ask engine) ([]report.Course, error) {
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
				return nil, unknown("no %s of %s", m, c.Target.Name)
			}
			c.Values = append(c.Values, value)
		}
		curves = append(curves, c)
	}
	return curves, nil
}

// firstOutage follows the reliability of one target until little is left.
func (p *program) firstOutage(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	if len(variants) != 1 {
		return nil, wrong("--kind reliability compares several", "a chart of %s is that of one model, got %d", f.kind.value, len(variants))
	}
	v := variants[0]
	target, err := f.only(v.System)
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
		for opts.At = mttf.Value; opts.At < longest*mttf.Value; opts.At *= 1.25 {
			results, _, err := analytic.Evaluate(ctx, v.System, opts)
			if err != nil {
				return nil, err
			}
			if r, ok := results[0].Find(model.Reliability); !ok || r.Value < little {
				break
			}
		}
	} else if opts.At == 0 {
		opts.At = v.System.Mission
	}
	if _, known := results[0].Find(model.Reliability); !known {
		return p.distributions(ctx, variants, f)
	}
	curves, err := p.follow(ctx, opts, model.Reliability, moments(opts.At, steps, model.Reliability), exactly(v.System))
	if err != nil {
		return nil, err
	}
	return report.LifetimeChart(v, curves[0], mttf), nil
}

// settlingTime is the part of the mission in which a measure of one of the targets
// at least still changes: the half of it is taken as long as after that half
// next to nothing is left of what it falls by.
func settlingTime(ctx context.Context, sys *model.System, opts analytic.Options, m model.Measure) (float64, error) {
	const most = 40 // halvings
	end, err := exactly(sys)(ctx, opts)
	if err != nil {
		return 0, err
	}
	for range most {
		half := opts
		half.At /= 2
		results, err := exactly(sys)(ctx, half)
		if err != nil {
			return 0, err
		}
		for i := range results {
			last, known := end[i].Find(m)
			if now, ok := results[i].Find(m); !ok || !known || last.Complement.Value-now.Complement.Value >= little*last.Complement.Value {
				return opts.At, nil
			}
		}
		opts = half
	}
	return opts.At, nil
}

// Until little is left, and how much longer than the mean that may take.
const (
	little  = 0.02
	longest = 32
)

// confidence of the bands of a picture.
const plotConfidence = 0.95

// distributions simulates one target of every variant and shows a distribution.
func (p *program) distributions(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	var charts []*chart.Distribution
	for _, v := range variants {
		target, err := f.only(v.System)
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
		v.SetSimulation(p.simulated(found, opts))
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
			return nil, unknown("nothing was seen of %s of %s in %d runs", f.kind.value, r.Name, v.Simulation.Runs)
		}
	}
	if len(charts) == 1 && len(charts[0].Above) < 2 {
		return nil, unknown("next to no downtime was seen in %s", quantity.Period(f.window.seconds))
	}
	if len(charts) == 1 {
		return charts[0], nil
	}
	return report.SpreadCurves(variants, charts), nil
}
