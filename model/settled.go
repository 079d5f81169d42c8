package model

import "slices"

// Settled returns a copy of the system in which failovers and elections take no time and always work. A standby or
// quorum then answers whenever enough of its members do. Nothing restarts, so there are no start dependencies.
// Nodes keep their numbers, and new nodes are appended.
//
// A standby is a group in which spare members wait to replace the active ones. It usually becomes a K-of-n gate
// (AtLeast). The exception is a standby of stacks (whole services) that may answer only some of their requests. It
// keeps the kind Standby, loses its failover settings (Node.Waiting), and is evaluated by settledStandby.
//
// Standbys that are declared earlier get the shared spares first. While a dependency of its failover is down, a standby
// works only if all its members are up.
func (s *System) Settled() *System {
	settled := *s
	settled.Nodes = slices.Clone(s.Nodes)
	settled.Parts = s.withoutStartNeeds()
	add := settled.appendGate
	memberships := map[int]int{} // by node: the number of standbys that it is a member of
	var standbys []int
	for node := range s.Nodes {
		if s.Nodes[node].Kind == Standby {
			standbys = append(standbys, node)
			for _, child := range s.Nodes[node].Children {
				memberships[child]++
			}
		}
	}
	shared := func(child int) bool { return memberships[child] > 1 }
	for i, node := range standbys {
		n := &s.Nodes[node]
		kind := AtLeast
		if s.Selects(node) {
			kind = Standby
		}
		active := max(n.K, 1)
		children := slices.Clone(n.Children)
		need := active // the number of children that must be up

		// Standbys that are declared earlier get the shared spares first. An earlier standby with K active members, of
		// whose own members only u are up, takes K-u spares. To express that, raise need by K, and add K gates as
		// children. Gate k is up while u >= k, so each own member that is up gives one spare back.
		isOurSpare := func(child int) bool { return shared(child) && slices.Contains(n.Children, child) }
		for _, earlier := range standbys[:i] {
			other := &s.Nodes[earlier]
			if !slices.ContainsFunc(other.Children, isOurSpare) {
				continue
			}
			own := slices.DeleteFunc(slices.Clone(other.Children), shared)
			for k := 1; k <= max(other.K, 1); k++ {
				need++
				if k <= len(own) {
					children = append(children, add(AtLeast, k, own...))
				}
			}
		}

		// The standby also works if enough of its unshared members are up.
		own := slices.DeleteFunc(slices.Clone(n.Children), shared)
		if need > active && len(own) >= active {
			children = []int{add(AtLeast, need, children...), add(AtLeast, active, own...)} // either is enough
			need = 1
		}

		// While a failover is impossible, the active member must stay up. It may be any member, so all must be up.
		if n.Waiting.Needs != nil { // the failover has dependencies
			canSwitch := add(Series, 0, n.Waiting.Needs...)
			allUp := add(Series, 0, n.Children...)
			canSwitchOrAllUp := add(AtLeast, 1, canSwitch, allUp)
			children = []int{add(kind, need, children...), canSwitchOrAllUp}
			need = 2
			kind = AtLeast
		}

		gate := &settled.Nodes[node]
		gate.Kind = kind
		gate.K = need
		gate.Children = children
		gate.Waiting = nil
		if n.CapacityVaries() { // its capacity depends on which members are active
			settled.settleCapacity(node, n)
		}
	}
	for i := range s.Nodes {
		settled.Nodes[i].Elect = nil // quorums need no elections
	}
	return &settled
}

// appendGate appends a node to s and returns its index. k is the number of children that it needs, or 0 for a Series.
func (s *System) appendGate(kind NodeKind, k int, children ...int) int {
	n := NewNode(kind, children...)
	n.K = k
	s.Nodes = append(s.Nodes, n)
	return len(s.Nodes) - 1
}

// settledStandby returns the outcome distribution of a standby of stacks (whole services) in a Settled system, where
// failovers take no time. There is no answer if fewer than K stacks are acceptable, which means that they work well
// enough to stay active. Any acceptable stack may be active, so a request must pass all of them.
func (e *Evaluation) settledStandby(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	acceptable := slices.DeleteFunc(slices.Clone(n.Children), func(child int) bool {
		return !of(child).isAcceptable(e.st.System.Nodes[child].UpAt)
	})
	if len(acceptable) < n.K {
		return value{Shares: Always(NoAnswer)}
	}
	return e.series(node, acceptable, of)
}
