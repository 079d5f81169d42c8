package lower

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// EventBound returns a bound on the events of the system. Its Rate is +Inf if there are events besides bad deploys and
// the steps of failures at a constant rate.
func (l *Graph) EventBound() (bound model.EventBound) {
	unknown := model.EventBound{Rate: math.Inf(1)}
	s := l.sys
	hasOwnEvents := func(n model.Node) bool {
		return n.Kind == model.Standby || n.Kind == model.Tolerant || n.Elect != nil
	}
	if len(s.Shocks)+len(s.Maintenances)+len(s.Detectors)+len(l.traffic.Weekly) > 0 || slices.ContainsFunc(s.Nodes, hasOwnEvents) {
		return unknown
	}
	for _, d := range s.Deploys {
		bound.Rate += 2 * d.Rate
		bound.Pending = math.Inf(1) // Any number of them can be live.
	}
	for _, p := range s.Parts {
		steps := float64(len(p.Automaton.States)) // A failure enters each state at most once.
		bound.Pending += max(0, steps-1)
		for _, m := range p.Modes {
			if p.Health != nil || p.StartNeeds != nil || m.Every == nil || !dist.Memoryless(m.Every) {
				return unknown
			}
			bound.Rate += steps / m.Every.Mean()
		}
	}
	return bound
}
