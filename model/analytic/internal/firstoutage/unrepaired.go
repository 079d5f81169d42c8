package firstoutage

import (
	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// staysDown reports whether t stays down once it is down. That is so if nothing in t is repaired during the mission,
// and no other transition brings t up again.
func (s *Solver) staysDown(t *Target) bool {
	back := make([][]renewal.Move, len(t.Processes)) // if no reversed move takes t down, no move brings it up
	for i, p := range t.Processes {
		c := s.chain(p)
		if c == nil || s.isRepairedInTime(p) {
			return false
		}
		moves := c.Changes
		if s.isDated(p) { // its repairs begin after the mission
			// Keep only the transitions that do not lower the number of failures.
			moves = c.Moves(func(from, to int) bool { return c.Levels[from] <= c.Levels[to] })
		}
		back[i] = structure.Reversed(moves)
	}
	// Preserved reports whether none of the given moves can take t down.
	return t.Preserved(func(i int) []renewal.Move { return back[i] })
}

// isRepairedInTime reports whether p, which must have a chain, can be repaired. If p has maintenance or inspections,
// only repairs that can begin before the mission ends count. It returns true when in doubt.
func (s *Solver) isRepairedInTime(p process.Process) bool {
	if s.isDated(p) {
		part := s.singlePart(p)
		// Returns is the earliest time at which a repair can begin, and s.At is the end of the mission.
		return part == nil || part.Returns() < s.At
	}
	return s.chain(p).Repaired
}

// lifetimeUnrepaired returns the lifetime of a target for which staysDown holds. The reliability of such a target
// equals its point availability. It returns nil if a process has no usable transient solution.
func (s *Solver) lifetimeUnrepaired(t *Target, _ int) (*Lifetime, value.Reason) {
	// The lifetime may be infinite if t can still be up in the steady state.
	l := &Lifetime{Endless: t.Prob(t.steadyDistribution).P > 0}
	for _, p := range t.Processes {
		kinks, known := p.Kinks(s.At) // the times at which the solution is not smooth
		if !known {
			return nil, value.Present // no reason is given, so the next method is tried
		}
		l.Fastest += s.chain(p).Fastest
		l.Kinks = append(l.Kinks, kinks...)
	}
	l.Scale = 1 / l.Fastest

	// availability returns the point availability at times, or nil. It also updates l.Basis.
	availability := func(times []float64) []model.Prob {
		courses := s.courses(t, times, false)
		if courses == nil {
			return nil
		}
		l.Basis.Phases = nil
		for i, course := range courses {
			if !course.Exact { // exponential phases approximate some distribution
				l.Basis.Phases = append(l.Basis.Phases, s.chain(t.Processes[i]).Phases...)
			}
		}
		up := make([]model.Prob, len(times))
		for k := range up {
			up[k] = t.Prob(func(i int) []float64 { return courses[i].Values[k] })
		}
		return up
	}
	end := availability([]float64{s.At})
	if end == nil {
		return nil, value.Present
	}
	l.End = value.Certainly(end[0].P, end[0].Q) // P is the probability of being up, and Q of being down
	// With inspections or maintenance, repairs may begin after the mission. The curve would be wrong from then on.
	if !s.hasDates(t) {
		l.Curve = func(times []float64) []value.Interval {
			var all []value.Interval
			for _, p := range availability(times) {
				all = append(all, value.Exactly(p.P))
			}
			return all
		}
	}
	return l, value.Present
}
