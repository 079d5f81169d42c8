package reference

import (
	"slices"

	"nines/model"
)

// UnavailabilityWithTail returns the steady-state share of failing requests for a caller whose only dependency is the
// target t. The caller has a recovery tail: it keeps failing for recoveryTime seconds after t has recovered.
//
// The system itself must have no such tail, and t must give no wrong answers and lose no calls. An error from
// Interpreter.States is returned.
func (in *Interpreter) UnavailabilityWithTail(t model.Target, recoveryTime float64) (float64, error) {
	states, err := in.States()
	if err != nil {
		return 0, err
	}
	q := query{Interpreter: in, target: t}
	failing := map[*State]float64{}
	levels := []float64{0} // the shares of failing requests that occur
	for _, s := range states {
		failing[s] = q.shares(s).None // the share of requests to t that get no response
		levels = append(levels, failing[s])
	}
	slices.Sort(levels)
	levels = slices.Compact(levels)
	// At any moment, the caller's share of failing requests is M, the largest share that t has had in the last
	// recoveryTime seconds. The mean of M is the integral of P(M > x) over x. For example, with the levels 0, 0.4 and 1
	// it is 0.4*P(M > 0) + 0.6*P(M > 0.4). M exceeds a level if t visited a state above that level within recoveryTime.
	mean := 0.0
	for i, level := range levels[:len(levels)-1] {
		width := levels[i+1] - level
		if width > 1e-12 { // skip the levels that differ only by rounding
			exceedsLevel := func(s *State) bool { return failing[s] > level }
			mean += width * visitsWithin(states, recoveryTime, exceedsLevel)
		}
	}
	return mean, q.err
}

// visitsWithin returns the probability that the chain, starting from its steady state, is in a bad state at some moment
// from time 0 to the given time in seconds.
func visitsWithin(states []*State, time float64, bad func(*State) bool) float64 {
	index := map[*State]int{}
	for i, s := range states {
		index[s] = i
	}
	// Copy the chain without the transitions out of bad states. The copy is then in a bad state at the end exactly if
	// it has ever visited one.
	c := make(chain, len(states))
	start := make([]float64, len(states))
	for i, s := range states {
		start[i] = s.Probability
		for _, t := range s.Next {
			if !bad(s) && t.To != s {
				c[i] = append(c[i], edge{to: index[t.To], rate: t.Rate})
			}
		}
	}
	end, _ := c.transientFrom(start, time)
	total := 0.0
	for i, s := range states {
		if bad(s) {
			total += end[i]
		}
	}
	return total
}
