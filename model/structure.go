package model

import "slices"

// Structure is the order in which the nodes of a System can be evaluated:
// children before parents, and the nodes of a dependency cycle together.
type Structure struct {
	System *System
	// Components lists the nodes bottom up. One with several nodes, or with a
	// node that needs itself, is a cycle.
	Components [][]int
	// Component is the index in Components of each node.
	Component []int
	// Places lists for each part the leaves that stand for it.
	Places [][]int
	// Inside lists for each part those that go down with it: what is directly in
	// it, if it is a domain, and what it is a cause of.
	Inside [][]int
}

// NewStructure orders the nodes of s in time linear in their edges.
func NewStructure(s *System) *Structure {
	st := &Structure{System: s, Component: make([]int, len(s.Nodes))}
	st.Places = grouped(len(s.Parts), func(put func(part, leaf int)) {
		for i := range s.Nodes {
			if s.Nodes[i].Kind == Leaf {
				put(s.Nodes[i].Part, i)
			}
		}
	})
	st.Inside = grouped(len(s.Parts), func(put func(outer, inner int)) {
		for i := range s.Parts {
			if p := s.Parts[i].Place; p != None {
				put(p, i)
			}
			for _, p := range s.Parts[i].Causes {
				put(p, i)
			}
		}
	})
	st.order()
	return st
}

// grouped lists for each of n keys the values that each puts there, all in one
// array, since a system may have a million parts.
func grouped(n int, each func(put func(key, value int))) [][]int {
	sizes, total := make([]int, n), 0
	each(func(key, _ int) { sizes[key]++; total++ })
	lists, all := make([][]int, n), make([]int, total)
	for key, size := range sizes {
		if size > 0 {
			lists[key], all = all[:0:size], all[size:]
		}
	}
	each(func(key, value int) { lists[key] = append(lists[key], value) })
	return lists
}

// Cyclic reports whether component c is a dependency cycle.
func (st *Structure) Cyclic(c int) bool {
	first := st.Components[c][0]
	n := &st.System.Nodes[first]
	return len(st.Components[c]) > 1 || slices.Contains(n.Children, first) || slices.Contains(n.Uses, first)
}

// Cycles lists the nodes of each dependency cycle in ascending order.
func (st *Structure) Cycles() [][]int {
	var list [][]int
	for c, nodes := range st.Components {
		if st.Cyclic(c) {
			list = append(list, slices.Sorted(slices.Values(nodes)))
		}
	}
	return list
}

// order finds the strongly connected components (Tarjan 1972).
func (st *Structure) order() {
	n := len(st.System.Nodes)
	number := make([]int, n) // order of discovery from 1
	var open []int           // nodes whose component is not known yet
	seen, done := 0, make([]int, 0, n)
	var visit func(node int) (lowest int) // number of an open node that is reached from it
	visit = func(node int) int {
		seen++
		lowest, first := seen, len(open)
		number[node], st.Component[node] = seen, None
		open = append(open, node)
		for _, child := range st.System.Dependencies(node) {
			if number[child] == 0 {
				lowest = min(lowest, visit(child))
			} else if st.Component[child] == None {
				lowest = min(lowest, number[child])
			}
		}
		if lowest == number[node] {
			start := len(done)
			for _, member := range slices.Backward(open[first:]) {
				st.Component[member] = len(st.Components)
				done = append(done, member)
			}
			open = open[:first]
			st.Components = append(st.Components, slices.Clip(done[start:]))
		}
		return lowest
	}
	st.Components = make([][]int, 0, n)
	for node := range n {
		if number[node] == 0 {
			visit(node)
		}
	}
}

// A relevance collects what matters to some targets: what they depend on, the other members of their standbys and
// electing quorums, and the parts that share a crew or planned work with any of these. It includes other planned work
// if that delays their own in a way that matters.
type relevance struct {
	*System
	groupsOf [][]int // by part: the standbys and electing quorums that affect it
	crew     []int   // by part: index of Crews, or None
	planned  []int   // by part: index of the Maintenances that it is the PlannedWork of, or None
	parts    []bool
	nodes    []bool
	partList []int // the parts and nodes found, in order
	nodeList []int
	expanded int // how many of partList have had their couplings followed

	targets      []Target  // that were added
	ignoreDelays bool      // leave out maintenance that only delays relevant maintenance
	queued       []backlog // of all maintenance; nil until it is needed
}

func newRelevance(s *System, targets []Target) *relevance {
	r := &relevance{
		System: s, groupsOf: make([][]int, len(s.Parts)), crew: make([]int, len(s.Parts)), planned: make([]int, len(s.Parts)),
		parts: make([]bool, len(s.Parts)), nodes: make([]bool, len(s.Nodes)),
	}
	for i := range s.Parts {
		r.crew[i], r.planned[i] = None, None
	}
	for k := range s.Crews {
		for _, part := range s.Queue(k) {
			r.crew[part] = k
		}
	}
	for k := range s.Maintenances {
		for _, slot := range s.Maintenances[k].Slots {
			r.planned[slot] = k
		}
	}
	for node := range s.Nodes {
		if s.Timed(node) {
			for _, child := range s.Nodes[node].Children {
				for _, part := range s.partsBelow([]int{child}) {
					// A standby affects a part inside a stack only by revealing its hidden failures.
					if s.Nodes[child].Kind == Leaf || slices.ContainsFunc(s.Parts[part].Modes, func(m Mode) bool { return m.Kind.Hidden() }) {
						r.groupsOf[part] = append(r.groupsOf[part], node)
					}
				}
			}
		}
	}
	r.add(targets...)
	return r
}

// add finds what makes a difference to more targets.
func (r *relevance) add(targets ...Target) {
	r.targets = append(r.targets, targets...)
	for _, t := range targets {
		r.node(t.Node)
	}
	r.expand()
	for !r.ignoreDelays && r.addDelayingWork() {
		r.expand()
	}
}

// expand adds what interacts with the parts found so far.
func (r *relevance) expand() {
	for ; r.expanded < len(r.partList); r.expanded++ {
		part := r.partList[r.expanded]
		for _, g := range r.groupsOf[part] {
			r.node(g)
		}
		if k := r.crew[part]; k != None {
			for _, other := range r.Queue(k) {
				r.part(other)
			}
		}
		if k := r.planned[part]; k != None {
			for _, other := range r.Maintained(k) {
				r.part(other)
			}
		}
	}
}

// reset forgets all targets.
func (r *relevance) reset() {
	for _, part := range r.partList {
		r.parts[part] = false
	}
	for _, node := range r.nodeList {
		r.nodes[node] = false
	}
	r.partList, r.nodeList, r.expanded = r.partList[:0], r.nodeList[:0], 0
	r.targets = nil
}

// node notes all that lies below a node.
func (r *relevance) node(node int) {
	if r.nodes[node] {
		return
	}
	r.nodes[node] = true
	r.nodeList = append(r.nodeList, node)
	n := &r.Nodes[node]
	if n.Kind == Leaf {
		r.part(n.Part)
	}
	for _, child := range r.Dependencies(node) {
		r.node(child)
	}
}

// part notes a part, its causes and the domains around it.
func (r *relevance) part(part int) {
	for ; part != None && !r.parts[part]; part = r.Parts[part].Place {
		r.parts[part] = true
		r.partList = append(r.partList, part)
		for _, cause := range r.Parts[part].Causes {
			r.part(cause)
		}
	}
}

// relevant filters parts down to those that matter.
func (r *relevance) relevant(parts []int) []int {
	return slices.DeleteFunc(slices.Clone(parts), func(p int) bool { return !r.parts[p] })
}

// groups lists the standbys and electing quorums that matter to the targets, each after those that it depends on.
func (r *relevance) groups() []int {
	var groups []int
	seen := make([]bool, len(r.Nodes))
	var visit func(node int)
	visit = func(node int) {
		if seen[node] {
			return
		}
		seen[node] = true
		for _, child := range r.Dependencies(node) {
			visit(child)
		}
		if r.Timed(node) {
			groups = append(groups, node)
		}
	}
	for node := range r.Nodes {
		if r.nodes[node] && r.Timed(node) {
			visit(node)
		}
	}
	return groups
}

// Needed says of each node whether another one needs or uses it.
func (s *System) Needed() []bool {
	needed := make([]bool, len(s.Nodes))
	for _, n := range s.Nodes {
		for _, child := range slices.Concat(n.Children, n.Uses) {
			needed[child] = true
		}
	}
	return needed
}

// Below reports for each node whether it is one of the given nodes or a direct or indirect dependency of one, hard or
// soft.
func (s *System) Below(nodes ...int) []bool {
	below := make([]bool, len(s.Nodes))
	for open := slices.Clone(nodes); len(open) > 0; {
		n := open[len(open)-1]
		if open = open[:len(open)-1]; !below[n] {
			below[n] = true
			open = slices.Concat(open, s.Nodes[n].Children, s.Nodes[n].Uses)
		}
	}
	return below
}

// Relevant lists the parts that make a difference to targets: those that they
// depend on with the domains around them and their causes, the other members of
// a group with a state of its own, and what may wait for the same crew as one of
// all these.
func (s *System) Relevant(targets []Target) []int {
	return slices.Sorted(slices.Values(newRelevance(s, targets).partList))
}
