package latency

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// maxSuspects is the number of steps that SlowestStep tries, starting with those that take the most time.
const maxSuspects = 12

// SlowestStep returns the main cause of the slow requests in a. It is a latency, or the waits of a call, without
// which the fewest requests would be slow on the route that has the most. It returns nil if no step takes time.
func (c *Calculation) SlowestStep(a Answer) *model.LatencyStep {
	r := c.routes[slices.Index(a.slowByRoute, slices.Max(a.slowByRoute))]
	slowWith := func(step int, changed model.LatencyStep) float64 {
		steps := slices.Clone(c.steps)
		steps[step] = changed
		return newTimer(steps, firstGrid).slow(len(steps)-1, r.choice, c.limit).low
	}
	var slowest *model.LatencyStep
	fewest := 2.0
	for _, step := range c.suspects(r.choice) {
		s := c.steps[step]
		instant := s
		switch {
		case s.Tries == nil:
			instant.Law = dist.Fixed{}
		case s.Tries.Exhausted:
			instant = model.LatencyStep{}
		default:
			instant.Tries = &model.Tries{Timeout: s.Tries.Timeout}
		}
		slow := slowWith(step, instant)
		if slow >= fewest {
			continue
		}
		fewest = slow
		slowest = &s
		if s.Tries != nil && s.Tries.Retry > 0 && s.Tries.Pauses != nil {
			retries := *s.Tries
			retries.Pauses = nil
			instant.Tries.Pauses = s.Tries.Pauses
			s.Tries = &retries
			if slowWith(step, s) <= slowWith(step, instant) { // the hangs make more requests slow than the retries
				slowest = &c.steps[step]
			}
		}
	}
	return slowest
}

// suspects returns the latencies and retries on a route that take the most time in a slow request, longest first.
func (c *Calculation) suspects(chosen choice) []int {
	const tail = 0.001
	times := make([]float64, len(c.steps))
	var suspects []int
	for _, step := range chosen.reached(c.steps) {
		switch s := &c.steps[step]; {
		case s.Law != nil:
			times[step] = s.Law.SurvivalQuantile(tail)
		case s.Tries != nil && (s.Tries.Retry > 0 || s.Tries.Exhausted || s.Tries.Pauses != nil):
			times[step] = cmp.Or(s.Tries.Timeout, c.limit)
		default:
			continue
		}
		suspects = append(suspects, step)
	}
	slices.SortStableFunc(suspects, func(a, b int) int { return cmp.Compare(times[b], times[a]) })
	return suspects[:min(len(suspects), maxSuspects)]
}
