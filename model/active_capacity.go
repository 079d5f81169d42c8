package model

import (
	"cmp"
	"math"
	"slices"
)

// A standby is a group in which the active members serve the requests, and spare members wait to replace them.

// CapacityVaries reports whether n is a standby of components whose capacity depends on which members are active.
// Such a standby has a demand (Loads) but no fixed Capacity, because its members differ in capacity.
func (n *Node) CapacityVaries() bool {
	return n.Kind == Standby && n.Loads != nil && n.Capacity == 0
}

// ActiveCapacity returns the requests per second that the active members of a standby of components can answer
// together, or +Inf if there is no limit. active holds indexes into n.Children. If it is empty, ActiveCapacity uses the
// members that are active at the start, which are the first n.K.
func (s *System) ActiveCapacity(n *Node, active []int) float64 {
	total := 0.0
	for slot := range max(n.K, 1) { // K is the number of active members, and 0 means 1
		member := slot
		if len(active) > 0 {
			member = active[slot]
		}
		total += s.leafCapacity(n.Children[member])
	}
	return total
}

// leafCapacity returns the requests per second that a component can serve, or +Inf if there is no limit. leaf is the
// index in s.Nodes of the node that represents the component.
func (s *System) leafCapacity(leaf int) float64 { return s.Parts[s.Nodes[leaf].Part].Carries() }

// settleCapacity adds a capacity limit to s.Nodes[node]. s is a "settled" system, in which failovers take no time (see
// Settled). n is the standby that this node was in the original system. n.CapacityVaries must be true.
//
// A settled system does not know which members are active, so the limit assumes the smallest capacity that is possible.
// If the standby fails back to its first member, that member counts while it is up. Otherwise the smallest member that
// is up counts. With several active members, the smallest members count even while they are down.
func (s *System) settleCapacity(node int, n *Node) {
	add := func(n Node) int {
		s.Nodes = append(s.Nodes, n)
		return len(s.Nodes) - 1
	}
	// limit adds a node that sheds the load above a capacity. It is a service without dependencies.
	limit := func(capacity float64) int {
		gate := NewNode(Service)
		gate.Name = n.Name
		gate.Pos = n.Pos
		if !math.IsInf(capacity, 1) {
			gate.Loads = n.Loads
			gate.Capacity = capacity
		}
		return add(gate)
	}
	// Sort the members by capacity. A first member that the standby fails back to stays first.
	members := slices.Clone(n.Children)
	sortable := members
	if n.Waiting.Returns && n.K <= 1 { // it fails back, and has one active member
		sortable = members[1:]
	}
	slices.SortStableFunc(sortable, func(a, b int) int { return cmp.Compare(s.leafCapacity(a), s.leafCapacity(b)) })

	var admitted int // the node that decides whether a request is shed
	if n.K > 1 {
		// After sorting, the first K members are the smallest.
		admitted = limit(s.ActiveCapacity(&Node{Children: members, K: n.K}, nil))
	} else {
		// Build "if the first member is up, its limit, else if the second is up, its limit, ..." from the end.
		last := len(members) - 1
		admitted = limit(s.leafCapacity(members[last]))
		for _, member := range slices.Backward(members[:last]) {
			whileUp := add(NewNode(Series, member, limit(s.leafCapacity(member))))
			isDown := add(NewNode(Not, member))
			whileDown := add(NewNode(Series, isDown, admitted))
			either := NewNode(AtLeast, whileUp, whileDown)
			either.K = 1
			admitted = add(either)
		}
	}
	// Move the old rule to a new node, and make the node need both that rule and the limit.
	s.Nodes[node].Loads = nil
	enoughMembers := add(s.Nodes[node])
	gate := &s.Nodes[node]
	gate.Kind = Series
	gate.K = 0
	gate.Children = []int{enoughMembers, admitted}
}
