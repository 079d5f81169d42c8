package latency

import (
	"slices"

	"nines/model"
)

// This file brackets the latency of groups whose members differ. A grid that rounds up takes the slowest member at each
// quantile, and one that rounds down the fastest. So the bounds hold whichever members answer.

// newExtremeTimer returns a timer that takes the best and the worst members instead of their usual shares.
func newExtremeTimer(steps []model.LatencyStep, size int) *timer {
	t := newTimer(steps, size)
	t.isExtreme = true
	return t
}

// extremeShares widens the results of slowShares to the best and the worst members.
func (c *Calculation) extremeShares(usual []interval, size int) (shares []interval) {
	if !slices.ContainsFunc(c.steps, func(s model.LatencyStep) bool { return s.Shares != nil }) {
		return usual
	}
	t := newExtremeTimer(c.steps, size)
	for _, r := range c.routes {
		shares = append(shares, t.slow(len(c.steps)-1, r.choice, c.limit))
	}
	return shares
}

// ofMembers is spreadOf for a step with Shares.
func (t *timer) ofMembers(s *model.LatencyStep, c choice, g grid, chosen map[int]spread) (result spread) {
	if !t.isExtreme {
		for i, share := range s.Shares {
			if share > 0 {
				result = g.mix(result, t.spreadOf(s.Steps[i], c, g, chosen), share)
			}
		}
		return result
	}
	if tries := t.commonRetries(s.Steps); tries != nil {
		x := t.tryOf(s.Steps[0], c, g, chosen)
		for _, member := range s.Steps[1:] {
			x = g.extremeTry(x, t.tryOf(member, c, g, chosen))
		}
		return x.repeated(g, tries)
	}
	result = t.spreadOf(s.Steps[0], c, g, chosen)
	for _, member := range s.Steps[1:] {
		result = g.extreme(result, t.spreadOf(member, c, g, chosen))
	}
	return result
}

// commonRetries returns the Tries of the first member if all have equally many retries, and otherwise nil.
func (t *timer) commonRetries(members []int) *model.Tries {
	first := t.steps[members[0]].Tries
	for _, member := range members {
		if tries := t.steps[member].Tries; tries == nil || tries.Retry == 0 || tries.Retry != first.Retry {
			return nil
		}
	}
	return first
}

// extremeTry returns a try that bounds a request whose tries go to a and b in a random order. No single member does,
// because one may fail more often and the other answer later. The odds of one more failure before a success lie between
// their probabilities of failure, also if no member is tried twice.
func (g grid) extremeTry(a, b try) try {
	if a.fails > b.fails {
		a, b = b, a
	}
	x := a
	if g.roundsUp {
		x = b
	}
	x.last = g.extreme(a.last, b.last)
	if a.fails > 0 {
		x.failure = g.extreme(a.failure, b.failure)
	}
	return x
}

// extreme returns the spread that has at each time the smaller cumulative probability of a and b if g rounds up, and
// otherwise the larger.
func (g grid) extreme(a, b spread) spread {
	var upToA, upToB, before float64
	advance := func(weightA, weightB float64) (weight float64) {
		upToA += weightA
		upToB += weightB
		upTo := max(upToA, upToB)
		if g.roundsUp {
			upTo = min(upToA, upToB)
		}
		weight = upTo - before
		before = upTo
		return weight
	}
	if a.cells != nil || b.cells != nil {
		cells := g.rounded(a)
		for i, weight := range g.rounded(b) {
			cells[i] = advance(cells[i], weight)
		}
		return spread{cells: cells}
	}
	var s spread
	for len(a.atoms)+len(b.atoms) > 0 {
		if len(b.atoms) == 0 || len(a.atoms) > 0 && a.atoms[0].time < b.atoms[0].time {
			s.atoms = append(s.atoms, atom{time: a.atoms[0].time, weight: advance(a.atoms[0].weight, 0)})
			a.atoms = a.atoms[1:]
		} else {
			s.atoms = append(s.atoms, atom{time: b.atoms[0].time, weight: advance(0, b.atoms[0].weight)})
			b.atoms = b.atoms[1:]
		}
	}
	return g.tidy(s)
}
