package reach

import (
	"cmp"
	"slices"

	"nines/cmd/internal/analyze/dials"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file adds steps to a plan until it meets one more requirement.

// maxSteps limits the steps that are added one by one for a requirement.
const maxSteps = 10

// grow adds candidates up to the tier last to a plan until it meets q, without breaking the guarded requirements. If it
// fails, it returns the plan that came closest.
func (s *search) grow(p plan, q *model.Requirement, candidates []step, guarded []*model.Requirement, last tier) (_ plan, found bool) {
	if s.meets(p, q) {
		return p, true
	}
	var allowed []step
	for t := ownChange; t <= last; t++ {
		more := lists.Filter(candidates, func(c step) bool { return s.tierOf(c) <= t })
		if len(more) == len(allowed) {
			continue
		}
		allowed = more
		if p = s.climb(p, q, allowed, guarded); s.meets(p, q) {
			return p, true
		}
		if together := s.withAllSteps(p, allowed, guarded); s.meets(together, q) {
			return together, true
		}
	}
	return p, false
}

// climb adds the best step until the plan meets q, or no step helps.
func (s *search) climb(p plan, q *model.Requirement, allowed []step, guarded []*model.Requirement) plan {
	likely := allowed
	for range maxSteps {
		next, helpful := s.bestStep(p, likely, q, guarded)
		if next == nil && len(likely) < len(allowed) { // A step may help only after another.
			next, helpful = s.bestStep(p, allowed, q, guarded)
		}
		if next == nil {
			break
		}
		p = next
		likely = helpful
		if s.meets(p, q) {
			break
		}
	}
	return p
}

// withAllSteps returns p with every steady dial that it lacks, or p itself if these break a guarded requirement. Some
// steps help only together, as with two constant times that add up.
func (s *search) withAllSteps(p plan, allowed []step, guarded []*model.Requirement) plan {
	all := p
	for _, c := range allowed {
		if next := all.with(c); c.isSteady() && len(next) > len(all) && s.isSafe(next) {
			all = next
		}
	}
	if !s.keeps(all, guarded) {
		return p
	}
	return all
}

// bestStep returns p with the least step that meets q, or else with the step that helps most, or nil. helpful has all
// candidates that help, in their order.
func (s *search) bestStep(p plan, candidates []step, q *model.Requirement, guarded []*model.Requirement) (_ plan, helpful []step) {
	worth := func(c step) float64 {
		gain := s.gain(p, c, q)
		if c.rank() >= dials.Goal && c.dial != nil && gain < enoughGain { // A thing to do is better advice than a goal.
			return gain / 2
		}
		return gain
	}
	best := func(steps []step, least float64) plan {
		byWorth := func(a, b step) int { return cmp.Compare(float32(worth(b)), float32(worth(a))) }
		for _, c := range slices.SortedStableFunc(slices.Values(steps), byWorth) {
			if next := p.with(c); s.gain(p, c, q) >= least && s.keeps(next, guarded) {
				return next
			}
		}
		return nil
	}
	for len(candidates) > 0 {
		n := 1
		for n < len(candidates) && s.compareEffort(candidates[0], candidates[n]) == 0 {
			n++
		}
		found := s.helpful(p, candidates[:n], q)
		if next := best(found, enoughGain); next != nil {
			return next, nil
		}
		helpful = append(helpful, found...)
		candidates = candidates[n:]
	}
	return best(helpful, leastGain), helpful
}

// helpful returns the steps that take p closer to q. If some steady dials do not help together, none of them is tried
// alone.
func (s *search) helpful(p plan, steps []step, q *model.Requirement) []step {
	const fewest = 4 // steps that are worth trying together
	steady := lists.Filter(steps, step.isSteady)
	if len(steady) < fewest {
		return lists.Filter(steps, func(c step) bool { return s.gain(p, c, q) >= leastGain })
	}
	found := s.helpful(p, lists.Filter(steps, func(c step) bool { return !c.isSteady() }), q)
	for half := range slices.Chunk(steady, (len(steady)+1)/2) {
		together := s.verdict(p.with(half...), q)
		isUnknown := together.Status == model.Undecided && together.Value == nil
		if isUnknown || gainBetween(s.verdict(p, q), together) >= leastGain {
			found = append(found, s.helpful(p, half, q)...)
		}
	}
	return found
}
