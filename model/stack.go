package model

import (
	"slices"
	"sync"
)

// A member of a group is either a part or a stack.
type member struct {
	part   int // local index; None for a stack
	*stack     // nil for a part
}

// A stack is a substructure that takes over as a whole, or that a switch needs. Its outcome follows from the joint
// state.
type stack struct {
	structure *Structure // of the subsystem that it depends on
	node      int        // its root in that subsystem
	upAt      float64
	parts     []int    // by part of the subsystem: the local index; None for parts that are always up
	groups    []int    // by node of the subsystem: the index of Coupled.Groups; None for other nodes
	shares    sync.Map // cache of stackShares
}

// newStack cuts out of the system what a node depends on.
func (c *Coupled) newStack(node int) *stack {
	r := newRelevance(c.System, nil)
	r.node(node)
	slices.Sort(r.partList)
	slices.Sort(r.nodeList)
	sys := c.System.Extract(r.partList, r.nodeList, []Target{{Node: node}})
	x := &stack{structure: NewStructure(sys), node: sys.Targets[0].Node, upAt: c.System.Nodes[node].UpAt}
	for _, p := range r.partList {
		x.parts = append(x.parts, c.Local(p))
	}
	for _, n := range r.nodeList {
		x.groups = append(x.groups, slices.Index(c.Groups, n))
	}
	return x
}

// asNoticed returns the state as the users of a stack believe it to be: without hidden failures and split brains.
func (c *Coupled) asNoticed(s Joint, x *stack) Joint {
	hidden := func(i int) bool { return i != None && c.state(s, i).Condition.Hidden() }
	mistaken := func(g int) bool { return g != None && c.Doubled(s, g) }
	if !slices.ContainsFunc(x.parts, hidden) && !slices.ContainsFunc(x.groups, mistaken) {
		return s
	}
	seems := slices.Clone(s)
	for _, i := range x.parts {
		if hidden(i) {
			seems[i] = 0
		}
	}
	for _, g := range x.groups {
		if mistaken(g) {
			for _, p := range c.slotsOf[g] {
				if w := c.slotState(seems, p); w[phaseWord] == splitBrain {
					w[phaseWord] = running
				}
			}
		}
	}
	return seems
}

// stackShares returns the shares of the requests to a stack that are answered in s.
func (c *Coupled) stackShares(s Joint, x *stack) Shares {
	conditions, groups := make([]Condition, len(x.parts)), make([]Outcome, len(x.groups))
	key := make([]byte, 0, len(x.parts)+len(x.groups))
	for k, i := range x.parts {
		if i != None {
			conditions[k] = c.state(s, i).Condition
		}
		key = append(key, byte(conditions[k]))
	}
	var active [][]int
	for node, g := range x.groups {
		if g == None {
			continue
		}
		if stacked := c.System.Stacked(c.Groups[g]); stacked || c.System.Nodes[c.Groups[g]].CapacityVaries() {
			if active == nil {
				active = make([][]int, len(x.groups))
			}
			active[node], groups[node] = c.Active(s, g), c.Agreement(s, g)
			if !stacked {
				groups[node] = c.Outcome(s, g)
			}
			for _, m := range active[node] {
				key = append(key, byte(m), byte(m>>8))
			}
			key = append(key, 0xff, 0xff, byte(groups[node]))
			continue
		}
		groups[node] = c.Outcome(s, g)
		key = append(key, byte(groups[node]))
	}
	if shares, ok := x.shares.Load(string(key)); ok {
		return shares.(Shares)
	}
	e := x.structure.Evaluate(Snapshot{Conditions: conditions, Live: make([]int, len(x.structure.System.Deploys)), Groups: groups, Active: active})
	shares, _ := e.allDelivered().Shares(x.node) // an unsettled cycle is reported when the whole system is evaluated
	x.shares.Store(string(key), shares)
	return shares
}

// condition returns the condition of member m of the group of slot p. A stack is down once it is known to be
// unacceptable, and lost while that is unnoticed.
func (c *Coupled) condition(s Joint, p int, m uint16) Condition {
	of := c.members[c.slots[p].group][m]
	if of.part != None {
		return c.Condition(s, of.part)
	}
	switch {
	case !c.stackShares(c.asNoticed(s, of.stack), of.stack).isAcceptable(of.upAt):
		return Down
	case !c.stackShares(s, of.stack).isAcceptable(of.upAt):
		return Lost
	}
	return Up
}

// isAcceptable reports whether a standby stays with a stack that answers these shares: at least its `up at` or, if it
// has none, any request at all.
func (s Shares) isAcceptable(upAt float64) bool {
	if upAt > 0 {
		return s.Up(upAt)
	}
	return s.None < 1
}

// Selects reports whether a node is a standby over stacks that may answer only some of the requests. Its state is then
// the set of active members rather than a single outcome.
func (s *System) Selects(node int) bool {
	return s.Timed(node) && s.Stacked(node) && slices.ContainsFunc(s.Nodes[node].Children, func(child int) bool { return !s.hasSingleOutcome(child, map[int]bool{}) })
}

// hasSingleOutcome reports whether all requests to a node get the same outcome, whatever state its parts
// are in.
func (s *System) hasSingleOutcome(node int, seen map[int]bool) bool {
	if seen[node] {
		return true
	}
	seen[node] = true
	n := &s.Nodes[node]
	share := func(p Prob) bool { return p.P > 0 && p.Q > 0 }
	hides := func(child int) bool { // from the load balancer
		for _, p := range s.WithEnclosing(s.Nodes[child].Part) {
			if slices.ContainsFunc(s.Parts[p].Automaton.States, func(state State) bool { return state.Condition.Hidden() }) {
				return true
			}
		}
		return false
	}
	switch {
	case n.Loads != nil || n.Kind == Mix || n.Kind == Else && share(n.Covers) || n.Kind == Cached && share(n.Hit),
		n.Kind == Called && share(s.Through(n.Call)), n.Kind == Service && n.Deploys != None, n.Kind == Pool && slices.ContainsFunc(n.Children, hides):
		return false
	}
	return !slices.ContainsFunc(n.Children, func(child int) bool { return !s.hasSingleOutcome(child, seen) })
}

// Stacked reports whether a node is a standby with stacks among its members. It answers what the
// active ones do.
func (s *System) Stacked(node int) bool {
	n := &s.Nodes[node]
	return n.Kind == Standby && slices.ContainsFunc(n.Children, func(child int) bool { return s.Nodes[child].Kind != Leaf })
}

// HasStacks reports whether stacks take over from each other in the set.
func (c *Coupled) HasStacks() bool { return slices.ContainsFunc(c.Groups, c.System.Stacked) }

// StandbyOf returns the standby that a target is or merely wraps, or None.
func (s *System) StandbyOf(t Target) int {
	node := t.Node
	for range s.Nodes { // bounded, in case the wrappers form a cycle
		n := &s.Nodes[node]
		if n.Kind == Standby {
			return node
		}
		if n.Kind != Series && n.Kind != Called || len(n.Children) != 1 {
			break
		}
		node = n.Children[0]
	}
	return None
}

// CouldAnswer reports whether enough members of group g answer in s, whether or not the group knows it.
func (c *Coupled) CouldAnswer(s Joint, g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	if n.Kind == Quorum {
		t := c.System.Tally(n, func(part int) Condition { return c.Condition(s, c.Local(part)) })
		return t.Up+t.Wrong >= n.K
	}
	answering := 0
	for m := range n.Children {
		if c.condition(s, c.slotsOf[g][0], uint16(m)).Answers() {
			answering++
		}
	}
	return answering >= max(n.K, 1)
}

// Active lists the members of standby g that answer for it in s, in ascending order; none while
// a place is vacant.
func (c *Coupled) Active(s Joint, g int) []int {
	var active []int
	for _, p := range c.slotsOf[g] {
		w := c.slotState(s, p)
		if !holdsMember(w) {
			return nil
		}
		active = append(active, int(w[memberWord]))
	}
	slices.Sort(active)
	return active
}

// Settled returns the system as it is once all takeovers and elections are over: a standby or quorum answers while
// enough of its members do. A standby that Selects stays a Standby, without Waiting, and uses any acceptable stack.
// Nodes keep their numbers, and new ones are appended.
func (s *System) Settled() *System {
	settled := *s
	settled.Nodes = slices.Clone(s.Nodes)
	add := func(kind NodeKind, k int, children ...int) int {
		n := NewNode(kind, children...)
		n.K = k
		settled.Nodes = append(settled.Nodes, n)
		return len(settled.Nodes) - 1
	}
	waitsIn := map[int]int{} // by node: the number of standbys that it is a member of
	var standbys []int
	for node := range s.Nodes {
		if s.Nodes[node].Kind == Standby {
			standbys = append(standbys, node)
			for _, child := range s.Nodes[node].Children {
				waitsIn[child]++
			}
		}
	}
	shared := func(child int) bool { return waitsIn[child] > 1 }
	for i, node := range standbys {
		n := &s.Nodes[node]
		kind := AtLeast
		if s.Selects(node) {
			kind = Standby
		}
		// Standbys that are declared earlier get the shared spares first.
		children, need := slices.Clone(n.Children), max(n.K, 1)
		for _, before := range standbys[:i] {
			other := &s.Nodes[before]
			if !slices.ContainsFunc(other.Children, func(child int) bool { return shared(child) && slices.Contains(n.Children, child) }) {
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
		if own := slices.DeleteFunc(slices.Clone(n.Children), shared); need > max(n.K, 1) && len(own) >= max(n.K, 1) { // it can also do without shared spares
			children, need = []int{add(AtLeast, need, children...), add(AtLeast, max(n.K, 1), own...)}, 1
		}
		if n.Waiting.Needs != nil { // while no switch is possible the active member must stay up, and that may be any member
			switches := add(AtLeast, 1, add(Series, 0, n.Waiting.Needs...), add(Series, 0, n.Children...))
			children, need, kind = []int{add(kind, need, children...), switches}, 2, AtLeast
		}
		gate := &settled.Nodes[node]
		gate.Kind, gate.K, gate.Children, gate.Waiting = kind, need, children, nil
		if n.CapacityVaries() {
			settled.settleCapacity(node, n)
		}
	}
	for i := range s.Nodes {
		settled.Nodes[i].Elect = nil
	}
	return &settled
}

// settledStandby evaluates a standby of a Settled system.
func (e *Evaluation) settledStandby(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	answering := slices.DeleteFunc(slices.Clone(n.Children), func(child int) bool { return !of(child).isAcceptable(e.st.System.Nodes[child].UpAt) })
	if len(answering) < n.K {
		return value{Shares: Always(NoAnswer)}
	}
	return e.series(node, answering, of)
}
