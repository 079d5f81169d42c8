package montecarlo

import (
	"math"

	"nines/model"
)

// This file lets a simulation skip the evaluation of the targets after most events. In a large system nearly every
// state is new, so caching the results by state does not help. But most events are failures and repairs in a redundant
// group that keeps enough members, and these affect no target. One counter for each group recognizes such events.
//
// The slack of a group is the number of further members that may go down while it still works fully. For example, a
// group that needs 3 of 5 members has a slack of 1 while one member is down. A change of a member is invisible if the
// slack is at least 0 both before and after it, and no failure domain is down. The evaluators, which calculate how well
// the targets serve requests, learn of an invisible change together with the next visible one.
//
// A module is an independent state machine: one component (part), or a set of components that interact. Its rule gives
// its states and transitions. Each module subtracts from one counter. A program is a model compiled for simulation.

// The indexes of the counters of slack. The first two belong to no group.
const (
	// alwaysVisible is the counter of the modules whose changes must always be evaluated. It is always negative.
	alwaysVisible = iota

	// domainSlack is the counter of the modules that have a failure domain around some group's members. It is negative
	// while a part of such a module has failed.
	domainSlack

	firstGroupSlack // the counter of the first group
)

// spoilsGroup is what a member takes from the slack of its group if it is neither up nor simply down. For example, an
// undetected failure costs requests however many members are left. The number exceeds the size of any group.
const spoilsGroup = 1 << 30

// slackTaken returns the amount that a module in state s subtracts from its counter of slack. The slack of a group is
// the number of further members that may go down while it still works fully.
//
// For a single component, the amount is 0 if it is up, 1 if it is down, and the huge spoilsGroup otherwise. For a set
// of components, it is 1 if any of them has left its initial state, and 0 otherwise. It is 0 for a module without
// components.
func (r *rule) slackTaken(s model.Joint) int32 {
	if r.set == nil {
		return 0
	}
	if len(r.set.Parts) > 1 {
		for _, state := range s[:len(r.set.Parts)] {
			if state != 0 {
				return 1
			}
		}
		return 0
	}
	switch r.soleCondition(s) {
	case model.Up:
		return 0
	case model.Down:
		return 1
	}
	return spoilsGroup
}

// newSlack returns the counters of slack for a system in which nothing has failed. A group's counter is the number of
// members that may go down while it still works fully. Two special counters come before those of the groups:
// alwaysVisible, which is always negative, and domainSlack, which starts at 0.
func (p *program) newSlack() []int64 {
	// Half of the lowest value stays negative, and leaves room to subtract from it without overflow.
	return append([]int64{alwaysVisible: math.MinInt64 / 2, domainSlack: 0}, p.slack...)
}

// planSlack gives each suitable group a counter in p.slack: the number of members that may go down while it still works
// fully. A simulation skips the evaluation of the targets while such a group has enough members. planSlack also assigns
// counters to the modules of the members and of the failure domains around them. It does nothing if p has buffers or
// weekly loads, or describes the data of a store.
func (p *program) planSlack() {
	// Tolerated outages (buffers) and weekly loads affect targets without any change of a member. In a model of a
	// store's data (Behaviour), a member's state does not tell whether it still has its copy.
	if p.buffers != nil || p.weekModule != model.None || p.sys.Behaviour != nil {
		return
	}
	for n := range p.sys.Nodes {
		node := &p.sys.Nodes[n]
		if !p.hasSlack(node) {
			continue
		}
		for _, child := range node.Children {
			part := p.sys.Nodes[child].Part
			p.modules[p.moduleOf[part]].slackCounter = int32(firstGroupSlack + len(p.slack))
			// Place is the enclosing failure domain, so this walks outward through the domains.
			for domain := p.sys.Parts[part].Place; domain != model.None; domain = p.sys.Parts[domain].Place {
				if module := p.moduleOf[domain]; module != model.None {
					p.modules[module].slackCounter = domainSlack
				}
			}
		}
		p.slack = append(p.slack, int64(len(node.Children)-node.K))
	}
}

// hasSlack reports whether node works fully whenever K of its children are up and the others are down, and these
// children matter to nothing else. It is false if the node has any option, such as a load, an election or a network.
func (p *program) hasSlack(node *model.Node) bool {
	if node.Kind != model.AtLeast && node.Kind != model.Pool && node.Kind != model.Quorum {
		return false
	}
	if node.K < 1 || node.K >= len(node.Children) {
		return false
	}
	for _, child := range node.Children {
		if p.sys.Nodes[child].Kind != model.Leaf || !p.isPlainMember(p.sys.Nodes[child].Part) {
			return false
		}
	}
	// Any further option may make the group fail although K members are up.
	return hasOnlyFields(node, "Kind Name Title Children Part K Retry Health Deploys UpAt Pos")
}

// isPlainMember reports whether part is an independent component that only one node reads. Nothing but its failure
// domains may take it down, and each of these must have a module or never fail.
func (p *program) isPlainMember(part int) bool {
	if p.parts[part].inSet || p.moduleOf[part] == model.None {
		return false
	}
	// Exactly one leaf of the graph must represent the part, and no other part may go down with it.
	at := &p.graph.places[part]
	if len(at.leaves) != 1 || len(at.inside) > 0 {
		return false
	}
	// That leaf must have a single parent, and must not be a target itself.
	if leaf := &p.graph.nodes[at.leaves[0]]; len(leaf.parents) != 1 || len(leaf.targets) > 0 {
		return false
	}
	// Neither the part nor a domain around it may be taken down by other parts (Causes), or have only a probability of
	// being up (static).
	for around := part; around != model.None; around = p.sys.Parts[around].Place {
		if len(p.sys.Parts[around].Causes) > 0 || p.parts[around].static {
			return false
		}
	}
	return true
}
