package analytic

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// The expected number of outages until a time is the integral of how often the target goes down at each (the renewal function, of
// one part). It is worked out where only failures of what is as new begin outages.

// counted says of some targets whether model.Failures is wanted of them.
func counted(sys *model.System, targets []model.Target, opts Options) func(model.Target) bool {
	var names map[string]bool
	if opts.Measures == nil && !opts.LongRun {
		names = sys.Counted(targets)
	}
	return func(t model.Target) bool { return names[t.Name] || slices.Contains(opts.Measures, model.Failures) }
}

// addFailures adds the measure to the reports that want it.
func addFailures(ctx context.Context, sys *model.System, reports []*report, opts Options) {
	var targets []model.Target
	for _, r := range reports {
		targets = append(targets, r.Target)
	}
	wanted := counted(sys, targets, opts)
	for _, r := range reports {
		if !wanted(r.Target) || len(r.Values) == 0 {
			continue
		}
		if v, known := failures(ctx, sys, r.Target, opts); known {
			r.Values = append(r.Values, v)
			r.Conclude()
		} else if opts.Measures != nil || slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return q.Measure == model.Failures }) {
			r.omit(tooLarge, model.Failures)
		}
	}
}

const (
	mostCounted = 200  // parts that are followed one by one
	countsAgree = 1e-7 // relative, of two quadratures
	countsClose = 1e-3
)

func failures(ctx context.Context, sys *model.System, t model.Target, opts Options) (v model.Value, known bool) {
	parts := sys.Relevant([]model.Target{t})
	if len(parts) > mostCounted || slices.ContainsFunc(parts, func(p int) bool { // which has no density
		return slices.ContainsFunc(sys.Parts[p].Modes, func(m model.Mode) bool { return m.Every.Family().Continuity == dist.Discrete })
	}) {
		return v, false
	}
	s, err := newSubsystem(ctx, sys, t, opts)
	if err != nil {
		return v, false
	}
	blocks := slices.DeleteFunc(s.support(s.up), s.isDrawn)
	later, fastest, kinks := map[*block][]renewal.Move{}, 0.0, []float64(nil)
	for _, b := range blocks {
		p := s.processOf(b)
		c, err := p.Chain(ctx)
		if err != nil || c == nil || c.Chain == nil {
			return v, false
		}
		moves, _ := p.Moves(ctx, false)
		more, _ := p.Kinks(s.at)
		later[b] = slices.DeleteFunc(slices.Clone(moves), func(m renewal.Move) bool { return m.From == 0 })
		fastest, kinks = max(fastest, process.Fastest(c.Chain)), append(kinks, more...)
	}
	if !s.preserved(s.up, later) {
		return v, false
	}
	slices.Sort(kinks)
	var found [2]float64
	for i, ratio := range []float64{renewal.OscillatingRatio, 1.5} {
		plan := renewal.NewSchedule(s.at, max(fastest, 1e6/s.at), ratio, slices.Clone(slices.Compact(kinks)))
		courses := map[*process.Chain]*process.Course{}
		for _, b := range blocks {
			if c, _ := s.componentOf(b); courses[c] == nil {
				course, err := s.processOf(b).Course(ctx, plan.Times, true)
				if err != nil || !course.Exact || len(course.Leaving) != len(plan.Times) || b.population != nil {
					return v, false
				}
				courses[c] = course
			}
		}
		for k, weight := range plan.Weights {
			moves := make([][]renewal.Move, s.m.Vars())
			w := s.weigh(func(b *block) []float64 {
				course := courses[s.components[b]]
				if course == nil {
					return b.Pi
				}
				for to, rate := range course.Leaving[k] {
					moves[b.first] = append(moves[b.first], renewal.Move{To: to, Rate: rate})
				}
				return course.Values[k]
			})
			found[i] += weight * s.at * s.exitRates(w, &moves)(s.up)
		}
	}
	v = model.Value{Measure: model.Failures, At: s.at, Value: found[1], Method: model.Exact}
	off := math.Abs(found[1] - found[0])
	if off > countsAgree*v.Value {
		v = widened(v, 2*off, "the error of a quadrature is estimated")
	}
	return v, off <= countsClose*v.Value && s.m.Err() == nil
}
