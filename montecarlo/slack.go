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
// group that needs 3 of 5 members has a slack of 1 while one member is down. Each module subtracts from one counter
// while it has a failure.
//
// A change of a member is invisible if the slack is at least 0 both before and after it, and no failure domain is down.
// The evaluators are not told about an invisible change until the next visible one.

// These are the indexes of the counters of slack. The first two counters belong to no group.
const (
	// alwaysVisible is the counter of the modules whose changes must always be evaluated. It is always negative.
	alwaysVisible = iota

	// domainSlack is the counter of the failure domains that contain members of the groups. It starts at 0, and is
	// negative while the module of such a domain has a failure.
	domainSlack

	firstGroupSlack // the counter of the first group
)

// spoilsGroup is subtracted from the slack of a group for a member that is neither Up nor Down. It exceeds the size of
// any group, so the slack becomes negative. For example, a member with an undetected failure loses requests however
// many other members are up.
const spoilsGroup = 1 << 30

// slackTaken returns the amount that a module in state s subtracts from its counter of slack.
//
// A single component subtracts 0 if it is up, 1 if it is down, and spoilsGroup otherwise. A set of components
// subtracts 1 if any of them has left its initial state, and 0 otherwise. A module without components subtracts 0.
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

// newSlack returns the counters of slack for a system in which nothing has failed: alwaysVisible, domainSlack, and then
// one counter for each group.
func (p *program) newSlack() []int64 {
	// Half of the lowest value stays negative, and leaves room to subtract from it without overflow.
	return append([]int64{alwaysVisible: math.MinInt64 / 2, domainSlack: 0}, p.slack...)
}

// planSlack appends to p.slack the initial slack of each group that satisfies hasSlack. It also sets the slackCounter
// of the modules of the group's members, and of the failure domains around them. It does nothing if p has buffers or
// weekly loads, or describes the data of a store.
func (p *program) planSlack() {
	// Tolerated outages (buffers) and weekly loads affect targets without any change of a member.
	changesWithTime := p.buffers != nil || p.weekModule != model.None
	// In a model of a store's data, a member's state does not tell whether it still has its copy of the data.
	describesData := p.sys.Behaviour != nil
	if changesWithTime || describesData {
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

// hasSlack reports whether a counter can track node. The node must work fully as long as K of its children are up and
// the others are down. No other node may depend on these children. hasSlack is false if the node has an option such as
// a load, an election or a network.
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
	// Check the part and each failure domain around it.
	for around := part; around != model.None; around = p.sys.Parts[around].Place {
		failsWithOthers := len(p.sys.Parts[around].Causes) > 0
		if failsWithOthers || p.parts[around].static {
			return false
		}
	}
	return true
}
