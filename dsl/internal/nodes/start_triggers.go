package nodes

import (
	"slices"

	"nines/dsl/internal/lower"
	"nines/model"
)

// This file finds out when a part with `fails to start` is needed. In `grid else (diesel and tank)`, that is while grid
// is down. A node is dormant if it cannot answer until such a part has started.

// A trigger says when a node is needed.
type trigger struct {
	idle       int  // a node that is up while there is no need; model.None if the need never ends
	isUnsure   bool // idle does not describe the need exactly
	hasGate    bool // a gate falls back for single requests, so idle must serve all requests or none
	hasStandby bool // a standby fails over to the node

	isOnce      bool      // the spare gets one attempt, which is right while nothing below idle is repaired
	sharedCause model.Pos // set if the spare fails to start together with others
}

// A starter holds the state of applyStartFailures.
type starter struct {
	*Builder
	nodes     []int         // the nodes in use, each after the unnamed nodes that depend on it
	parents   map[int][]int // by node: those that depend on it, except the standbys that have it as a direct component
	roles     map[int]int   // by node: the number of standbys and choices with a spare that list it
	dormant   map[int]bool  // the results of isDormant
	triggers  map[int]trigger
	inStandby map[int]bool // by part: a standby starts it
	isBounded map[int]bool // by part: it starts once, although something fails over to it
}

// newStarter turns the choices of b that have spares into standbys, from the outermost inward.
func newStarter(b *Builder) *starter {
	s := &starter{
		Builder:   b,
		parents:   map[int][]int{},
		roles:     map[int]int{},
		dormant:   map[int]bool{},
		triggers:  map[int]trigger{},
		inStandby: map[int]bool{},
		isBounded: map[int]bool{},
	}
	isListed := map[int]bool{}
	isDependency := map[int]bool{}
	for node, n := range b.Sys.Nodes {
		for _, child := range b.Sys.Dependencies(node) {
			isDependency[child] = true
		}
		if n.Kind == model.Standby || slices.ContainsFunc(s.alternatives(node), b.canFailToStart) {
			for _, child := range n.Children {
				s.roles[child]++
			}
		}
	}
	for node, n := range b.Sys.Nodes {
		if n.Name != "" || !isDependency[node] {
			isListed[node] = true
			s.nodes = append(s.nodes, node)
		}
	}
	for i := 0; i < len(s.nodes); i++ {
		node := s.nodes[i]
		s.asStandby(node)
		n := &b.Sys.Nodes[node]
		for _, child := range b.Sys.Dependencies(node) {
			isMember := n.Kind == model.Standby && b.canFailToStart(child) && slices.Contains(n.Children, child)
			if !isMember && !n.IsRoute() {
				s.parents[child] = append(s.parents[child], node)
			}
			if !isListed[child] {
				isListed[child] = true
				s.nodes = append(s.nodes, child)
			}
		}
	}
	clear(s.dormant) // A choice that has become a standby now begins with a running member.
	return s
}

// isDormant reports whether node needs a part with `fails to start` while nothing has failed.
func (s *starter) isDormant(node int) bool {
	if is, isKnown := s.dormant[node]; isKnown {
		return is
	}
	s.dormant[node] = false // in case of a dependency cycle
	n := &s.Sys.Nodes[node]
	switch n.Kind {
	case model.Leaf:
		s.dormant[node] = s.canFailToStart(node)
	case model.AtLeast, model.Pool, model.Quorum, model.Vote:
		s.dormant[node] = len(slices.DeleteFunc(slices.Clone(n.Children), s.isDormant)) < n.K
	case model.Else, model.Standby:
		s.dormant[node] = slices.ContainsFunc(n.Children[:lower.ActiveCount(n)], s.isDormant)
	default:
		s.dormant[node] = slices.ContainsFunc(n.Children, s.isDormant)
	}
	return s.dormant[node]
}

// triggerOf returns when any of the parents of node needs it.
func (s *starter) triggerOf(node int) trigger {
	if t, isKnown := s.triggers[node]; isKnown {
		return t
	}
	t := trigger{idle: model.None}
	s.triggers[node] = t // in case of a dependency cycle
	var idle []int
	for _, parent := range s.parents[node] {
		one := s.triggerIn(parent, node)
		t.isUnsure = t.isUnsure || one.isUnsure
		t.hasGate = t.hasGate || one.hasGate
		t.hasStandby = t.hasStandby || one.hasStandby
		if one.idle != model.None {
			idle = append(idle, one.idle)
		}
	}
	if idle != nil {
		t.idle = idle[0]
		t.isUnsure = t.isUnsure || len(idle) < len(s.parents[node]) // It may be a spare, or run all the time.
	}
	if len(idle) > 1 {
		t.idle = s.addGate(len(idle), idle, idle[0])
		t.hasGate = true
	}
	s.triggers[node] = t
	return t
}

// triggerIn returns when parent needs child: while too few of the preferred alternatives are up, and parent is needed.
// A declared parent that needs no start is always needed, because it has results of its own.
func (s *starter) triggerIn(parent, child int) trigger {
	n := s.Sys.Nodes[parent]
	t := trigger{idle: model.None}
	if s.isDormant(parent) || n.Name == "" {
		t = s.triggerOf(parent)
	}
	position := slices.Index(n.Children, child)
	if position < 0 { // a soft dependency
		return t
	}
	isNeverStarted := s.isDormant(parent) && t.idle == model.None
	var running, earlier []int // the other children that need no start, and the dormant ones before child
	for i, other := range n.Children {
		if i != position && !s.isDormant(other) {
			running = append(running, other)
		} else if i < position {
			earlier = append(earlier, other)
		}
	}
	var preferred []int
	switch n.Kind {
	case model.Else:
		preferred = n.Children[:position]
	case model.Pool:
		preferred = running
	case model.AtLeast:
		if s.isDormant(child) && (len(running) > 0 || !isNeverStarted) { // Otherwise it runs from the beginning.
			preferred = slices.Concat(running, earlier)
		}
	case model.Standby:
		preferred = n.Children[:position]
		t.hasStandby = true
		t.isUnsure = !s.failBack(&n) || t.isUnsure
	}
	k := max(n.K, 1)
	if len(preferred) < k {
		return t
	}
	idle := s.addGate(k, preferred, parent)
	if n.Kind == model.Standby && len(preferred) == 1 { // The trigger sees the primary just as the standby does.
		s.Sys.Nodes[idle].UpAt = s.Sys.Nodes[preferred[0]].UpAt
		t.isUnsure = t.isUnsure || s.hasFailure(idle, isHidden)
	} else {
		t.hasGate = true
		t.isUnsure = t.isUnsure || !s.isPlain(idle)
	}
	t.isUnsure = t.isUnsure || isNeverStarted || n.Kind == model.Pool // A pool may send requests to all its members.
	if t.idle != model.None {
		idle = s.addGate(1, []int{idle, t.idle}, parent)
	}
	t.idle = idle
	return t
}

// failBack makes the standby n return to its first members, as one with direct spares does. It returns false instead if
// n could then use a dormant service that its trigger has not started.
func (s *starter) failBack(n *model.Node) bool {
	active := lower.ActiveCount(n)
	for position, member := range n.Children {
		if s.isDormant(member) != (position >= active) || s.canFailToStart(member) {
			return false
		}
	}
	if skipsSpares := n.Waiting.CanFailUnaided() && len(n.Children) > active+1; skipsSpares || HasDetector(n) {
		return false
	}
	if !n.Waiting.Returns {
		s.ReportAt("N305", n.Pos, "`%s` fails back to `%s` as soon as it can, because its spare has a component with `fails to start`.",
			model.Unindexed(n.Name), model.Unindexed(s.Sys.NameOf(n.Children[0]))).
			Help("Add `returns` to confirm this. If it does not fail back, replace `fails to start` with `succeeds` in the standby.")
	}
	n.Waiting.Returns = true
	return true
}

// addGate adds a node that needs k of the children, at the position of the node beside.
func (s *starter) addGate(k int, children []int, beside int) int {
	gate := lower.KOfN(k, slices.Clone(children))
	gate.Pos = s.Sys.Nodes[beside].Pos
	return s.Graph.AddBeside(gate, beside)
}

// isPlain reports whether node, as it was written, either serves all requests or is known to be down.
func (s *starter) isPlain(node int) bool {
	for below, isBelow := range s.Sys.Below(node) {
		name := s.Sys.Nodes[below].Name
		if n := &s.Sys.Nodes[below]; n.Kind == model.Leaf {
			name = s.Sys.Parts[n.Part].Template
		}
		if isBelow && (s.Graph.ErrorRates[name].P > 0 || s.Graph.CapacityOf(below) > 0) {
			return false
		}
	}
	return s.Sys.HasSingleOutcome(node) && !s.hasFailure(node, isHidden)
}

func isHidden(m model.Mode) bool { return m.Kind.Hidden() }
