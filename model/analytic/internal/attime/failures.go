package attime

import (
	"context"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// Failures returns the expected number of outages of target from time 0 to time at. This is the integral of the failure intensity, which
// for a single part is the renewal function. known is true only if every outage begins with the failure of a fully operational block, all
// lifetimes have a density, and there are at most 200 parts. The error is estimated by comparing two quadratures, and must be within 0.1 %.
func Failures(ctx context.Context, sys *model.System, target model.Target, at float64, limits structure.Limits) (v model.Value, known bool) {
	const mostParts = 200
	parts := sys.Relevant([]model.Target{target})
	if len(parts) > mostParts || slices.ContainsFunc(parts, func(p int) bool {
		return slices.ContainsFunc(sys.Parts[p].Modes, func(m model.Mode) bool { return m.Every.Family().Continuity == dist.Discrete })
	}) {
		return v, false
	}
	s, t, err := structure.BuildExact(ctx, sys, target, limits, false)
	if err != nil {
		return v, false
	}
	blocks := slices.DeleteFunc(t.Deciding, (*structure.Block).IsStatic)
	afterFailure, fastest, kinks := map[*structure.Block][]renewal.Move{}, 1e6/at, []float64(nil)
	for _, b := range blocks {
		c := s.ChainOf(b)
		if c == nil || c.Chain == nil || b.Population != nil {
			return v, false
		}
		more, _ := s.ProcessOf(b).Kinks(at)
		afterFailure[b] = slices.DeleteFunc(slices.Clone(c.Changes), func(m renewal.Move) bool { return m.From == 0 })
		fastest, kinks = max(fastest, c.Fastest), append(kinks, more...)
	}
	if !s.Preserved(t.Up, afterFailure) {
		return v, false
	}
	coarse := at * meanFailureIntensity(s, t, blocks, renewal.NewSchedule(at, fastest, renewal.OscillatingRatio, slices.Clone(kinks)))
	fine := at * meanFailureIntensity(s, t, blocks, renewal.NewSchedule(at, fastest, 1.5, kinks))
	v, off := model.Value{Measure: model.Failures, At: at, Value: fine, Method: model.Exact}, math.Abs(fine-coarse)
	if off > 1e-7*fine {
		v = result.Widened(v, 2*off, "the outage rate was integrated numerically over time")
	}
	return v, off <= 1e-3*fine && s.M.Err() == nil
}

// meanFailureIntensity returns the failure intensity of t, in outages per second, averaged over the times of the quadrature schedule. It
// returns NaN if any of blocks has no exact transient solution.
func meanFailureIntensity(s *structure.Structure, t *structure.Target, blocks []*structure.Block, schedule renewal.Schedule) (mean float64) {
	courses := process.Courses(s.Ctx, lists.Map(blocks, s.ProcessOf), schedule.Times, true)
	if courses == nil || slices.ContainsFunc(courses, func(c *process.Course) bool { return !c.Exact || len(c.Leaving) != len(schedule.Times) }) {
		return math.NaN()
	}
	for k, weight := range schedule.Weights {
		_, exits := s.Under(func(b *structure.Block) renewal.Process {
			i := slices.Index(blocks, b)
			if i < 0 {
				return renewal.Process{Pi: b.Pi}
			}
			leaving := courses[i].Leaving[k]
			return renewal.Process{Pi: courses[i].Values[k], Moves: lists.Tabulate(len(leaving), func(to int) renewal.Move { return renewal.Move{To: to, Rate: leaving[to]} })}
		})
		mean += weight * exits(t.Up)
	}
	return mean
}
