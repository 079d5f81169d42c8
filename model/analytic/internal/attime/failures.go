package attime

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// Limits on Failures.
const (
	maxParts        = 200  // the most components that the target may depend on
	fineRatio       = 1.5  // the factor by which successive subintervals of the finer quadrature grow
	exactTolerance  = 1e-7 // quadratures that agree to this relative difference give an exact result
	usefulTolerance = 1e-3 // quadratures that differ by more give no result
)

// Failures returns the expected number of outages of target from time 0 to time at, in seconds. This is the integral of
// the failure intensity, which for a single part is the renewal function.
//
// A block is an independent component, or a group of interacting components. known is true only if all of these hold:
//   - Every outage begins with the failure of a block that was fully operational.
//   - Every block has an exact transient solution, and every time to failure has a density.
//   - The target depends on at most maxParts components.
//   - Two quadratures of different fineness agree within usefulTolerance.
func Failures(ctx context.Context, sys *model.System, target model.Target, at float64,
	limits structure.Limits) (v model.Value, known bool) {
	parts := sys.Relevant([]model.Target{target})
	if len(parts) > maxParts || hasDiscreteLifetime(sys, parts) {
		return v, false
	}
	s, t, err := structure.BuildExact(ctx, sys, target, limits, false)
	if err != nil {
		return v, false
	}
	// The blocks that decide whether the target is up, without those that never change.
	blocks := slices.DeleteFunc(t.Deciding, (*structure.Block).IsStatic)
	laterMoves := map[*structure.Block][]renewal.Move{} // the moves of each block after its first failure
	// fastest is the highest rate, per second, that the quadrature must resolve. It starts at one change in a
	// millionth of the time.
	fastest := 1e6 / at
	var kinks []float64 // the times at which the solution of some block is not smooth
	for _, b := range blocks {
		c := s.ChainOf(b)
		// The block must have a Markov chain, and must not be a population of identical components.
		if c == nil || c.Chain == nil || b.Population != nil {
			return v, false
		}
		more, _ := s.ProcessOf(b).Kinks(at)
		// Changes are the possible moves between the values of the block. Value 0 is fully operational.
		laterMoves[b] = slices.DeleteFunc(slices.Clone(c.Changes), func(m renewal.Move) bool { return m.From == 0 })
		fastest = max(fastest, c.Fastest)
		kinks = append(kinks, more...)
	}
	// Give up if a move other than a first failure can take the target down. t.Up is the function "the target is up",
	// and Preserved reports whether the moves keep it true.
	if !s.Preserved(t.Up, laterMoves) {
		return v, false
	}

	// Integrate twice. The difference between the two results estimates the error.
	coarseSchedule := renewal.NewSchedule(at, fastest, renewal.OscillatingRatio, slices.Clone(kinks))
	coarse := at * meanFailureIntensity(s, t, blocks, coarseSchedule)
	fine := at * meanFailureIntensity(s, t, blocks, renewal.NewSchedule(at, fastest, fineRatio, kinks))
	v = model.Value{Measure: model.Failures, At: at, Value: fine, Method: model.Exact}
	difference := math.Abs(fine - coarse)
	if difference > exactTolerance*fine {
		v = result.Widened(v, 2*difference, "the outage rate was integrated numerically over time")
	}
	return v, difference <= usefulTolerance*fine && s.M.Err() == nil
}

// hasDiscreteLifetime reports whether any of parts has a time to failure with a discrete distribution.
func hasDiscreteLifetime(sys *model.System, parts []int) bool {
	for _, p := range parts {
		for _, m := range sys.Parts[p].Modes {
			if m.Every.Family().Continuity == dist.Discrete {
				return true
			}
		}
	}
	return false
}

// meanFailureIntensity returns the failure intensity of t, in outages per second, averaged over the times of the
// quadrature schedule. It returns NaN if any of blocks has no exact transient solution.
func meanFailureIntensity(s *structure.Structure, t *structure.Target, blocks []*structure.Block,
	schedule renewal.Schedule) (mean float64) {
	processes := make([]process.Process, len(blocks))
	for i, b := range blocks {
		processes[i] = s.ProcessOf(b)
	}
	// A course is the transient solution of a block. The argument true asks for its field Leaving, which holds the
	// frequencies of the moves out of value 0 at each time. Not every solution provides them.
	courses := process.Courses(s.Ctx, processes, schedule.Times, true)
	unusable := func(c *process.Course) bool { return !c.Exact || len(c.Leaving) != len(schedule.Times) }
	if courses == nil || slices.ContainsFunc(courses, unusable) {
		return math.NaN()
	}
	for k, weight := range schedule.Weights {
		// stateOf returns the distribution of b and its failure frequencies at the k-th time.
		stateOf := func(b *structure.Block) renewal.Process {
			i := slices.Index(blocks, b)
			if i < 0 { // b is static, or does not decide whether t is up
				return renewal.Process{Pi: b.Pi}
			}
			moves := make([]renewal.Move, len(courses[i].Leaving[k]))
			for to, rate := range courses[i].Leaving[k] {
				moves[to] = renewal.Move{To: to, Rate: rate}
			}
			return renewal.Process{Pi: courses[i].Values[k], Moves: moves}
		}
		// exits(f) is how often per second the function f turns false.
		_, exits := s.Under(stateOf)
		mean += weight * exits(t.Up)
	}
	return mean
}
