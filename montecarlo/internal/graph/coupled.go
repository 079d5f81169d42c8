package graph

import "nines/model"

// PublishParts gives the evaluator the condition, such as up or down, that each component of set has in the given
// state.
func (ev *Evaluator) PublishParts(set *model.Coupled, state model.Joint) {
	for i, part := range set.Parts {
		ev.SetPart(part, set.Own(state, i)) // its condition without the effect of its failure domains
	}
}

// PublishGroups gives the evaluator the [model.Outcome] that each standby or electing quorum of set has in the given
// state. It also passes on the active members of a standby, if they affect the standby's answers or its capacity.
func (ev *Evaluator) PublishGroups(set *model.Coupled, state model.Joint) {
	for g, node := range set.Groups {
		switch n := &ev.G.Nodes[node]; {
		case n.AnswersAsActive:
			// A standby of whole services answers as its active members do. The standby itself can only add wrong
			// answers during a split brain, which Agreement reports.
			ev.setActive(node, set.Active(state, g), set.Agreement(state, g))
		case n.Def.CapacityVaries(): // the active members decide only the capacity
			ev.setActive(node, set.Active(state, g), set.Outcome(state, g))
		default:
			ev.SetGroup(node, set.Outcome(state, g))
		}
	}
}
