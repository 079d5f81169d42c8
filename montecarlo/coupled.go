package montecarlo

import (
	"nines/model"
)

// publishParts gives the evaluator the condition, such as up or down, that each component of set has in the given
// state.
func (ev *evaluator) publishParts(set *model.Coupled, state model.Joint) {
	for i, part := range set.Parts {
		ev.setPart(part, set.Own(state, i)) // its condition without the effect of its failure domains
	}
}

// publishGroups gives the evaluator the [model.Outcome] that each standby or electing quorum of set has in the given
// state. It also passes on the active members of a standby, if they affect the standby's answers or its capacity.
func (ev *evaluator) publishGroups(set *model.Coupled, state model.Joint) {
	for g, node := range set.Groups {
		switch n := &ev.g.nodes[node]; {
		case n.answersAsActive:
			// A standby of whole services answers as its active members do. The standby itself can only add wrong
			// answers during a split brain, which Agreement reports.
			ev.setActive(node, set.Active(state, g), set.Agreement(state, g))
		case n.def.CapacityVaries(): // the active members decide only the capacity
			ev.setActive(node, set.Active(state, g), set.Outcome(state, g))
		default:
			ev.setGroup(node, set.Outcome(state, g))
		}
	}
}

// plannedSubsystems returns the subsystems that estimate model.Planned, the downtime that announced maintenance alone
// causes. Each [subsystem] evaluates every state with and without announced maintenance, and counts the difference.
//
// chosen holds the indexes of the targets to consider. A target is included only if it has announced maintenance. If
// the simulation only checks requirements, the target must also have a requirement on model.Planned.
func (s *simulation) plannedSubsystems(chosen []int) []*subsystem {
	isPlanned := func(m model.Measure) bool { return m == model.Planned }
	var asked []int
	for _, t := range chosen {
		if s.system.Announced(s.system.Targets[t]) && s.asks(t, isPlanned) {
			asked = append(asked, t)
		}
	}
	var pieces []*subsystem
	for _, cluster := range clusters(s.system, asked) { // the groups of targets that are simulated together
		p := extract(s.system, cluster)
		p.planned = true
		pieces = append(pieces, p)
	}
	return pieces
}
