package firstoutage

import (
	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// staysDown reports whether nothing in t is repaired during the mission and no transition brings t up again.
func (s *Solver) staysDown(t *Target) bool {
	back := make([][]renewal.Move, len(t.Processes))
	for i, p := range t.Processes {
		c := s.chain(p)
		if c == nil || s.isRepairedInTime(p) {
			return false
		}
		moves := c.Changes
		if s.isDated(p) { // its repairs begin after the mission
			moves = c.Moves(func(from, to int) bool { return c.Levels[from] <= c.Levels[to] })
		}
		back[i] = structure.Reversed(moves)
	}
	return t.Preserved(func(i int) []renewal.Move { return back[i] })
}

// isRepairedInTime reports whether p, which must have a chain, can be repaired. If p has planned work or inspections, only repairs that can begin before the mission
// ends count. It returns true when in doubt.
func (s *Solver) isRepairedInTime(p process.Process) bool {
	if one := s.singlePart(p); s.isDated(p) {
		return one == nil || one.Returns() < s.At
	}
	return s.chain(p).Repaired
}

// lifetimeUnrepaired is the method for targets that stay down. The reliability of such a target equals its point availability.
func (s *Solver) lifetimeUnrepaired(t *Target, _ int) (*Lifetime, value.Reason) {
	l := &Lifetime{Endless: t.Prob(func(i int) []float64 { return t.Processes[i].LongRun().Pi }).P > 0}
	for _, p := range t.Processes {
		kinks, smooth := p.Kinks(s.At)
		if !smooth {
			return nil, value.Present
		}
		l.Fastest, l.Kinks = l.Fastest+s.chain(p).Fastest, append(l.Kinks, kinks...)
	}
	l.Scale = 1 / l.Fastest
	over := func(times []float64) []model.Prob {
		courses := s.courses(t, times, false)
		if courses == nil {
			return nil
		}
		l.Basis.Phases = nil
		for i, h := range courses {
			if !h.Exact {
				l.Basis.Phases = append(l.Basis.Phases, s.chain(t.Processes[i]).Phases...)
			}
		}
		return lists.Tabulate(len(times), func(k int) model.Prob { return t.Prob(func(i int) []float64 { return courses[i].Values[k] }) })
	}
	end := over([]float64{s.At})
	if end == nil {
		return nil, value.Present
	}
	l.End = value.Certainly(end[0].P, end[0].Q)
	if !s.hasDates(t) { // else repairs begin with the first inspection
		l.Curve = func(times []float64) []value.Interval {
			return lists.Map(over(times), func(p model.Prob) value.Interval { return value.Exactly(p.P) })
		}
	}
	return l, value.Present
}
