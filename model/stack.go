package model

import (
	"slices"
	"sync"
)

// A member of a group: a part, or a stack of them.
type member struct {
	part   int // local index; None of a stack
	*stack     // nil of a part
}

// A stack is a structure that takes over as a whole, or that a switch needs. What it answers
// follows from the joint state.
type stack struct {
	structure *Structure // of what it depends on alone
	node      int        // there
	upAt      float64
	parts     []int // local indexes, of the parts there; None of those that are always up
	groups    []int // indexes of Coupled.Groups, of the nodes there; None of those without a state
	shares    sync.Map
}

// newStack cuts out of the system what a node depends on.
func (c *Coupled) newStack(node int) *stack {
	r := newRelevance(c.System, nil)
	r.node(node)
	slices.Sort(r.partsHere)
	slices.Sort(r.nodesHere)
	sys := c.System.Extract(r.partsHere, r.nodesHere, []Target{{Node: node}})
	x := &stack{structure: NewStructure(sys), node: sys.Targets[0].Node, upAt: c.System.Nodes[node].UpAt}
	for _, p := range r.partsHere {
		x.parts = append(x.parts, c.Local(p))
	}
	for _, n := range r.nodesHere {
		x.groups = append(x.groups, slices.Index(c.Groups, n))
	}
	return x
}

// known is a state as it seems to those who use a stack: where nobody has noticed a failure all is well.
func (c *Coupled) known(s Joint, x *stack) Joint {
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
				if w := c.words(seems, p); w[phaseWord] == doubled {
					w[phaseWord] = running
				}
			}
		}
	}
	return seems
}

// serving gives the shares of the requests to a stack that are answered in s.
func (c *Coupled) serving(s Joint, x *stack) Shares {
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
		if c.System.Stacked(c.Groups[g]) {
			if active == nil {
				active = make([][]int, len(x.groups))
			}
			active[node], groups[node] = c.Active(s, g), c.Agreement(s, g)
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
	shares, _ := e.allDelivered().Shares(x.node) // a cycle that does not settle is told by who evaluates the system
	x.shares.Store(string(key), shares)
	return shares
}

// condition of a member of the group of slot p, as those who use it see it. A stack is down
// when it is known to serve less than its `up at`, or nothing where it has none.
func (c *Coupled) condition(s Joint, p int, m uint16) Condition {
	of := c.members[c.slots[p].group][m]
	if of.part != None {
		return c.Condition(s, of.part)
	}
	switch {
	case !c.serving(c.known(s, of.stack), of.stack).keeps(of.upAt):
		return Down
	case !c.serving(s, of.stack).keeps(of.upAt):
		return Lost
	}
	return Up
}

// keeps says whether a standby stays with a stack that answers these shares: at least its `up at`,
// or anything where it has none.
func (s Shares) keeps(upAt float64) bool {
	if upAt > 0 {
		return s.Up(upAt)
	}
	return s.None < 1
}

// Selects says whether a node is a standby over stacks that may answer a part of the requests. What
// it answers is then known by the members that are active, and not by a single outcome.
func (s *System) Selects(node int) bool {
	return s.Timed(node) && s.Stacked(node) && slices.ContainsFunc(s.Nodes[node].Children, func(child int) bool { return !s.certain(child, map[int]bool{}) })
}

// certain says whether all requests to a node get the same outcome, whatever state its parts
// are in.
func (s *System) certain(node int, seen map[int]bool) bool {
	if seen[node] {
		return true
	}
	seen[node] = true
	n := &s.Nodes[node]
	share := func(p Prob) bool { return p.P > 0 && p.Q > 0 }
	hides := func(child int) bool { // a failure, from those who share out requests
		for p := s.Nodes[child].Part; p != None; p = s.Parts[p].Place {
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
	return !slices.ContainsFunc(n.Children, func(child int) bool { return !s.certain(child, seen) })
}

// Stacked says whether a node is a standby with stacks among its members. It answers what the
// active ones do.
func (s *System) Stacked(node int) bool {
	n := &s.Nodes[node]
	return n.Kind == Standby && slices.ContainsFunc(n.Children, func(child int) bool { return s.Nodes[child].Kind != Leaf })
}

// HasStacks says whether stacks take over from each other in the set.
func (c *Coupled) HasStacks() bool { return slices.ContainsFunc(c.Groups, c.System.Stacked) }

// StandbyOf is the standby that a target is, or is only another name for; None for others.
func (s *System) StandbyOf(t Target) int {
	node := t.Node
	for range s.Nodes { // not for ever where names go in a circle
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

// CouldAnswer says whether enough members of group g answer in s for it to do so, whatever it knows
// of them.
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
		w := c.words(s, p)
		if !holdsMember(w) {
			return nil
		}
		active = append(active, int(w[memberWord]))
	}
	slices.Sort(active)
	return active
}

// Settled is the system as it is once all takeovers and elections are over: what has a state
// of its own answers while enough of its members do. A standby that nobody waits in is one
// over stacks which may answer a part of the requests: it stays with any of them that does.
// Nodes keep their numbers; new ones come behind them.
func (s *System) Settled() *System {
	settled := *s
	settled.Nodes = slices.Clone(s.Nodes)
	add := func(kind NodeKind, k int, children ...int) int {
		n := NewNode(kind, children...)
		n.K = k
		settled.Nodes = append(settled.Nodes, n)
		return len(settled.Nodes) - 1
	}
	waitsIn := map[int]int{} // in how many standbys, by node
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
		// Of spares that several standbys share those take the first that are declared first.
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
		if own := slices.DeleteFunc(slices.Clone(n.Children), shared); need > max(n.K, 1) && len(own) >= max(n.K, 1) { // who needs no spare
			children, need = []int{add(AtLeast, need, children...), add(AtLeast, max(n.K, 1), own...)}, 1
		}
		if n.Waiting.Needs != nil { // without these whoever is active has to stay, and that may be any member
			switches := add(AtLeast, 1, add(Series, 0, n.Waiting.Needs...), add(Series, 0, n.Children...))
			children, need, kind = []int{add(kind, need, children...), switches}, 2, AtLeast
		}
		gate := &settled.Nodes[node]
		gate.Kind, gate.K, gate.Children, gate.Waiting = kind, need, children, nil
	}
	for i := range s.Nodes {
		settled.Nodes[i].Elect = nil
	}
	return &settled
}

// kept is what a standby of a Settled system answers.
func (e *Evaluation) kept(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	answering := slices.DeleteFunc(slices.Clone(n.Children), func(child int) bool { return !of(child).keeps(e.st.System.Nodes[child].UpAt) })
	if len(answering) < n.K {
		return value{Shares: Always(NoAnswer)}
	}
	return e.all(node, answering, of)
}
