// Package network builds the decision diagram of "enough members of a group are connected by working nodes and links",
// by a frontier sweep through the network. METHODS.md describes the method.
package network

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/bdd"
)

type stepKind uint8

const (
	enterNode stepKind = iota
	visitMember
	visitLink
	leaveNode // all its links have been visited
)

// A Step is one step of a sweep through a network.
type Step struct {
	Part  int // the part whose state the step branches on; model.None for leaveNode
	kind  stepKind
	at    int // the position in the frontier of the node that is left or has the member, or of the later end of a link
	other int // that of the earlier end of a link
}

// Order returns an order of the nodes of net that keeps the frontier small. The frontier is the set of visited nodes that have
// unvisited neighbours. Order tries greedyOrder from each start node, and takes the order with the least sum of 3^width, where
// width is the size of the frontier at each node.
func Order(net *model.Network) []int {
	neighbours := make([][]int, len(net.Nodes))
	for _, l := range net.Links {
		neighbours[l.From] = append(neighbours[l.From], l.To)
		neighbours[l.To] = append(neighbours[l.To], l.From)
	}
	var order []int
	least := math.Inf(1)
	for start := range net.Nodes {
		if found, cost := greedyOrder(neighbours, start, least); cost < least {
			order, least = found, cost
		}
	}
	return order
}

// greedyOrder orders the nodes from start, always taking next the neighbour that leaves the smallest frontier. cost is the sum
// of 3^width over the frontier sizes. It returns a nil order as soon as cost reaches limit.
func greedyOrder(neighbours [][]int, start int, limit float64) (order []int, cost float64) {
	n := len(neighbours)
	met, open := make([]bool, n), lists.Map(neighbours, func(of []int) int { return len(of) }) // open: by node, its neighbours that are not yet visited
	var edge []int                                                                             // the candidates: unvisited neighbours of visited nodes, in the order found
	found := make([]bool, n)
	width := 0
	for v := start; ; {
		met[v], found[v] = true, true
		order = append(order, v)
		width++
		for _, w := range neighbours[v] {
			if open[w]--; !found[w] {
				found[w] = true
				edge = append(edge, w)
			}
			if met[w] && open[w] == 0 && w != v {
				width--
			}
		}
		if cost += math.Pow(3, float64(width)); cost >= limit {
			return nil, cost
		}
		if open[v] == 0 {
			width--
		}
		if len(edge) == 0 { // go on with the next connected component, if any
			if v = slices.Index(met, false); v < 0 {
				return order, cost
			}
			continue
		}
		best, least := 0, math.MaxInt
		for i, v := range edge {
			opens := min(open[v], 1)
			for _, w := range neighbours[v] {
				if met[w] && open[w] == 1 {
					opens--
				}
			}
			if opens < least {
				best, least = i, opens
			}
		}
		v = edge[best]
		edge = slices.Delete(edge, best, best+1)
	}
}

// Steps returns the steps of a sweep for the group n over its network. The sweep enters each network node in order. It then
// visits the group members on that node and the links to earlier nodes, and leaves every node whose links have all been
// visited.
func Steps(sys *model.System, n *model.Node, order []int) []Step {
	net := &sys.Networks[n.Over.Network]
	place := make([]int, len(order))
	for i, v := range order {
		place[v] = i
	}
	last := slices.Clone(place) // by node: the position of its last neighbour
	links := make([][]model.Link, len(order))
	for _, l := range net.Links {
		if place[l.From] < place[l.To] {
			l.From, l.To = l.To, l.From
		}
		links[l.From] = append(links[l.From], l)
		last[l.To] = max(last[l.To], place[l.From])
	}
	var all []Step
	var frontier []int
	for i, v := range order {
		at := len(frontier)
		all, frontier = append(all, Step{kind: enterNode, Part: sys.Nodes[net.Nodes[v]].Part}), append(frontier, v)
		for k, child := range n.Children {
			if n.Over.At[k] == v {
				all = append(all, Step{kind: visitMember, at: at, Part: sys.Nodes[child].Part})
			}
		}
		for _, l := range links[v] {
			all = append(all, Step{kind: visitLink, at: at, other: slices.Index(frontier, l.To), Part: sys.Nodes[l.Leaf].Part})
		}
		var staying []int
		for _, w := range frontier {
			if last[w] == i {
				all = append(all, Step{kind: leaveNode, at: len(staying), Part: model.None})
			} else {
				staying = append(staying, w)
			}
		}
		frontier = staying
	}
	return all
}

// A sweep visits a network step by step and decides whether it connects enough members. Its state is how the frontier,
// the nodes with links still to come, is divided into connected components, and how many members each component has
// (Hardy, Lucet, Limnios, "K-terminal network reliability measures with binary decision diagrams", IEEE Transactions on
// Reliability 56, 2007, for perfect nodes and all terminals).
type sweep struct {
	ctx           context.Context
	m             *bdd.Manager
	nodeWorks     func(part int) bdd.Ref
	members       func(part int) Answer
	steps         []Step
	membersLeft   []int // by step: the members still to come
	membersNeeded int   // members that one component must have
	needsAll      bool  // all members are needed, so it only matters whether a component has any
	mostCounted   int   // the number of members beyond which those of a component are not counted
	mayBeWrong    bool  // some member can answer wrongly
	memo          []map[string]Answer
	states        int
	err           error
}

// An Answer holds two Boolean functions: OK is true where a member or group gives a correct answer, and Wrong where it gives a
// wrong answer. Where both are false it does not answer.
type Answer struct{ OK, Wrong bdd.Ref }

// maxSweepStates limits the states of one sweep.
const maxSweepStates = 5_000_000

// A component is a connected part of the network visited so far.
type component struct {
	members int
	wrong   bool
}

// A frontier is the state of a sweep. Each frontier node is labelled with its component, counted from 1, or with 0 if
// it has failed. Components are in the order of their first nodes.
type frontier struct {
	labels     []uint8
	components []component
}

// Joined returns the conditions under which at least need members answer and are connected by working nodes and links. The
// answer is wrong if one of those members answers wrongly. steps comes from Steps. works gives the function in m that says a
// node or link works, and members gives the Answer of a member. The error is that of ctx, or bdd.ErrNodes for a network that is
// too wide.
func Joined(ctx context.Context, m *bdd.Manager, steps []Step, need int, works func(part int) bdd.Ref, members func(part int) Answer) (Answer, error) {
	s := &sweep{ctx: ctx, m: m, nodeWorks: works, members: members, steps: steps, membersNeeded: need, mostCounted: need, memo: make([]map[string]Answer, len(steps)+1), membersLeft: make([]int, len(steps)+1)}
	for i, step := range slices.Backward(steps) {
		s.memo[i] = map[string]Answer{}
		if s.membersLeft[i] = s.membersLeft[i+1]; step.kind == visitMember {
			s.membersLeft[i]++
			s.mayBeWrong = s.mayBeWrong || members(step.Part).Wrong != bdd.False
		}
	}
	if s.needsAll = need == s.membersLeft[0]; s.needsAll {
		s.mostCounted = 1
	}
	a := s.answer(0, frontier{})
	return a, s.err
}

// answer returns the answer for the state f before step i.
func (s *sweep) answer(i int, f frontier) Answer {
	// Stop as soon as the remaining steps cannot change the answer.
	possible, pieces := s.membersLeft[i], 0
	var last component // the last component with members
	for _, p := range f.components {
		if !s.needsAll && p.members >= s.membersNeeded && (!s.mayBeWrong || p.wrong) {
			return answerOf(p)
		}
		if possible += p.members; p.members > 0 {
			pieces, last = pieces+1, p
		}
	}
	switch {
	case s.needsAll && s.membersLeft[i] == 0 && pieces == 1:
		return answerOf(last)
	case !s.needsAll && possible < s.membersNeeded, s.err != nil, s.m.Err() != nil:
		return Answer{}
	}
	state := slices.Clone(f.labels)
	for _, p := range f.components {
		wrong := byte(0)
		if p.wrong {
			wrong = 1
		}
		state = append(state, byte(p.members), byte(p.members>>8), wrong)
	}
	key := string(state)
	a, known := s.memo[i][key]
	if !known {
		a = s.step(i, f)
		s.memo[i][key] = a
		if s.states++; s.states > maxSweepStates {
			s.err = fmt.Errorf("%w, because its nodes can be connected in too many ways", bdd.ErrNodes)
		} else if s.states%(1<<11) == 0 && s.err == nil {
			s.err = s.ctx.Err()
		}
	}
	return a
}

// answerOf returns the answer of a component that has enough members.
func answerOf(p component) Answer {
	if p.wrong {
		return Answer{Wrong: bdd.True}
	}
	return Answer{OK: bdd.True}
}

// step returns the answer for the state f before step i, by branching on the state of that step's node, member or link. A
// leaveNode step does not branch.
func (s *sweep) step(i int, f frontier) Answer {
	step, at := s.steps[i], s.steps[i].at
	on := func(f frontier) func() Answer { return func() Answer { return s.answer(i+1, f) } }
	switch step.kind {
	case leaveNode:
		label, labels := f.labels[at], slices.Delete(slices.Clone(f.labels), at, at+1)
		var gone component // the node's component, if it was its last frontier node
		if label != 0 && !slices.Contains(labels, label) {
			gone = f.components[label-1]
		}
		switch {
		case gone.members > 0 && s.needsAll: // these members are cut off from the others
			return Answer{}
		case gone.members >= s.membersNeeded:
			return answerOf(gone)
		}
		return s.answer(i+1, frontier{labels, f.components}.canonical())
	case enterNode:
		return s.ite(s.nodeWorks(step.Part), on(f.addNode(true)), on(f.addNode(false)))
	case visitLink:
		if a, b := f.labels[at], f.labels[step.other]; a == 0 || b == 0 || a == b {
			return s.answer(i+1, f)
		}
		return s.ite(s.nodeWorks(step.Part), on(f.join(at, step.other, s.mostCounted)), on(f))
	}
	missed := on(f)
	if s.needsAll {
		missed = func() Answer { return Answer{} }
	}
	if f.labels[at] == 0 {
		return missed()
	}
	member := s.members(step.Part)
	return s.ite(member.OK, on(f.addMember(at, false, s.mostCounted)), func() Answer {
		return s.ite(member.Wrong, on(f.addMember(at, true, s.mostCounted)), missed)
	})
}

// ite returns a() where f holds and b() elsewhere. It does not call a branch that a constant f excludes.
func (s *sweep) ite(f bdd.Ref, a, b func() Answer) Answer {
	switch f {
	case bdd.True:
		return a()
	case bdd.False:
		return b()
	}
	x, y := a(), b()
	return Answer{s.m.Ite(f, x.OK, y.OK), s.m.Ite(f, x.Wrong, y.Wrong)}
}

// addNode returns f with a node appended to the frontier: as a new component if works is set, and as failed otherwise.
func (f frontier) addNode(works bool) frontier {
	g := frontier{append(slices.Clone(f.labels), 0), f.components}
	if works {
		g.components = append(slices.Clone(f.components), component{})
		g.labels[len(f.labels)] = uint8(len(g.components))
	}
	return g
}

// addMember returns f with a member added to the component of the frontier node at index at. wrong says that the member answers
// wrongly. The member count is not raised above most.
func (f frontier) addMember(at int, wrong bool, most int) frontier {
	pieces := slices.Clone(f.components)
	p := &pieces[f.labels[at]-1]
	p.members, p.wrong = min(p.members+1, most), p.wrong || wrong
	return frontier{f.labels, pieces}
}

// join returns f with the components of the frontier nodes at indices a and b merged. The member count is not raised above
// most.
func (f frontier) join(a, b, most int) frontier {
	from, to := f.labels[a], f.labels[b]
	labels, pieces := slices.Clone(f.labels), slices.Clone(f.components)
	for i := range labels {
		if labels[i] == from {
			labels[i] = to
		}
	}
	pieces[to-1].members = min(pieces[to-1].members+pieces[from-1].members, most)
	pieces[to-1].wrong = pieces[to-1].wrong || pieces[from-1].wrong
	return frontier{labels, pieces}.canonical()
}

// canonical renumbers the components in the order of their first nodes, and drops those that have left the frontier. It
// overwrites f.labels.
func (f frontier) canonical() frontier {
	var numbers [256]uint8
	var pieces []component
	for i, label := range f.labels {
		if label == 0 {
			continue
		}
		if numbers[label] == 0 {
			pieces = append(pieces, f.components[label-1])
			numbers[label] = uint8(len(pieces))
		}
		f.labels[i] = numbers[label]
	}
	return frontier{f.labels, pieces}
}
