package latency

import (
	"cmp"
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

// extremeShares widens the results of slowShares to the best and the worst members, and to the longest unknown times.
func (c *Calculation) extremeShares(usual []interval, sizes []int) (shares []interval) {
	if !slices.ContainsFunc(c.steps, func(s model.LatencyStep) bool { return s.Shares != nil || s.Unknown != "" }) {
		return usual
	}
	timers := map[int]*timer{} // by size
	for i, r := range c.routes {
		if timers[sizes[i]] == nil {
			timers[sizes[i]] = newExtremeTimer(c.steps, sizes[i])
		}
		shares = append(shares, timers[sizes[i]].slow(len(c.steps)-1, r.choice, c.limit))
	}
	return shares
}

// ofMembers is spreadOf for a step with Shares.
func (t *timer) ofMembers(s *model.LatencyStep, c choice, g grid, chosen map[int]spread) (result spread) {
	if tries := t.commonRetries(s.Steps); tries != nil {
		var members []try
		for _, member := range s.Steps {
			members = append(members, t.tryOf(member, c, g, chosen))
		}
		if t.isExtreme {
			return g.extremeTry(members).repeated(g, tries)
		}
		return g.usualTry(members, s.Shares).repeated(g, tries)
	}
	if !t.isExtreme {
		for i, share := range s.Shares {
			if share > 0 {
				result = g.mix(result, t.spreadOf(s.Steps[i], c, g, chosen), share)
			}
		}
		return result
	}
	return t.extremeOf(s.Steps, c, g, chosen)
}

// extremeOf returns the extreme of the spreads of several steps.
func (t *timer) extremeOf(steps []int, c choice, g grid, chosen map[int]spread) spread {
	result := t.spreadOf(steps[0], c, g, chosen)
	for _, step := range steps[1:] {
		result = g.extreme(result, t.spreadOf(step, c, g, chosen))
	}
	return result
}

// commonRetries returns the Tries of the first member if all have equally many retries, and otherwise nil. A step with
// Pauses is a whole call or pool, so its tries go to no other member.
func (t *timer) commonRetries(members []int) *model.Tries {
	first := t.steps[members[0]].Tries
	for _, member := range members {
		tries := t.steps[member].Tries
		if tries == nil || tries.Pauses != nil || tries.Retry == 0 || tries.Retry != first.Retry || tries.Exhausted != first.Exhausted {
			return nil
		}
	}
	return first
}

// usualTry returns a try that goes to each member with the given share.
func (g grid) usualTry(members []try, shares []float64) (x try) {
	for i, m := range members {
		x.succeeds += shares[i] * m.succeeds
		x.fails += shares[i] * m.fails
		x.ends += shares[i] * m.ends
	}
	if x.ends == 0 {
		return g.extremeTry(members)
	}
	x.succeeds = min(1, x.succeeds)
	for i, m := range members {
		x.last = g.mix(x.last, m.last, shares[i]*m.ends/x.ends)
		if x.fails > 0 {
			x.failure = g.mix(x.failure, m.failure, shares[i]*m.fails/x.fails)
		}
	}
	return x
}

// extremeTry returns a try that bounds a request whose tries go to the members in a random order. No single one does,
// because one may fail more often and the other answer later. The odds of one more failure before a success lie between
// their probabilities of failure, also if no member is tried twice.
func (g grid) extremeTry(members []try) try {
	byFailures := func(a, b try) int { return cmp.Compare(a.fails, b.fails) }
	worst := slices.MaxFunc(members, byFailures)
	x := slices.MinFunc(members, byFailures)
	if g.roundsUp {
		x = worst
	}
	// A member counts only for the outcomes that it can have.
	x.failure = worst.failure
	x.last = slices.MaxFunc(members, func(a, b try) int { return cmp.Compare(a.ends, b.ends) }).last
	for _, m := range members {
		if m.fails > 0 {
			x.failure = g.extreme(x.failure, m.failure)
		}
		if m.ends > 0 {
			x.last = g.extreme(x.last, m.last)
		}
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
