package bdd

import "slices"

// Entry is where paths from the root of a function first meet a group of variables.
type Entry struct {
	Group int     // the group, by its first variable
	Func  Ref     // the function of the variables from there down
	Reach float64 // probability that the variables above lead there
}

// Entries calls visit once for every pair of a group and a subfunction that paths from the root of f meet first in that group, with
// the probability of meeting it, if that is not 0. An assignment under which f does not depend on the group meets no entry of it.
// Groups come from top to bottom. visit must not make functions, nor call Entries of the same weights.
//
// With Cases it gives sums over the transitions of many-valued parts coded by groups: the frequency at which f is lost because the
// part of a group goes from state s to state t is the sum over its entries e, of cases c, of
//
//	e.Reach * frequency(s, t) * Diff(c[s], c[t])
func (w *Weights) Entries(f Ref, visit func(Entry)) {
	w.descend(f, w.m.reachable(f), func(g Ref, reach flow) {
		if reach.enter > 0 {
			visit(Entry{int(w.m.groups[w.m.nodes[g.node()].v].first), g, reach.enter})
		}
	})
}

// Sum returns a function that computes, for any f, the sum of gain over the Entries of f, weighted by Entry.Reach.
// Results are shared between functions, so many together cost as much as the union of their nodes. gain must not make
// functions.
func (w *Weights) Sum(gain func(group int, f Ref) float64) func(f Ref) float64 {
	return (&expectation{w: w, gain: gain}).of
}

type expectation struct {
	w     *Weights
	gain  func(group int, f Ref) float64
	known pages[[2]expected] // of each node and its negation
}

// expected caches the sum below a subfunction, for paths that enter its group there and for paths already inside it,
// with the rounds of the weights in which each was computed.
type expected struct {
	entered, within           float64
	enteredRound, withinRound uint32
}

func (x *expectation) of(f Ref) float64 {
	x.w.refresh()
	return x.enter(f)
}

func (x *expectation) enter(f Ref) float64 {
	if f.constant() {
		return 0
	}
	known := &x.known.at(f.node())[f.sign()]
	if known.enteredRound != x.w.round {
		m := x.w.m
		if v := m.nodes[f.node()].v; known.enteredRound < x.w.since[v] {
			known.entered = x.gain(int(m.groups[v].first), f) + x.within(f)
		}
		known.enteredRound = x.w.round
	}
	return known.entered
}

func (x *expectation) within(f Ref) float64 {
	known := &x.known.at(f.node())[f.sign()]
	if known.withinRound != x.w.round {
		d := &x.w.m.nodes[f.node()]
		if p := x.w.vars[d.v]; known.withinRound < x.w.since[d.v] {
			known.within = float64(p.Q*x.after(d, d.lo^f.sign(), p.Q)) + float64(p.P*x.after(d, d.hi^f.sign(), p.P))
		}
		known.withinRound = x.w.round
	}
	return known.within
}

// after is the sum from g on, the child of a node that is taken with the probability p.
func (x *expectation) after(from *node, g Ref, p float64) float64 {
	m := x.w.m
	switch {
	case p == 0 || g.constant():
		return 0
	case m.groups[from.v] == m.groups[m.nodes[g.node()].v]:
		return x.within(g)
	}
	return x.enter(g)
}

// flow is the probability that paths from the root meet a function: from above its group of variables, and from within it.
type flow struct{ enter, within float64 }

// descend follows the paths from the root of f, whose nodes are given, and visits each Ref that they meet, from top to bottom.
func (w *Weights) descend(f Ref, nodes []uint32, visit func(g Ref, reach flow)) {
	m := w.m
	if !f.constant() {
		w.flow.at(f.node())[f.sign()].enter = 1
	}
	for _, n := range nodes {
		d, place := &m.nodes[n], w.flow.at(n)
		flows := *place
		*place = [2]flow{}
		for s, reach := range flows {
			total := reach.enter + reach.within
			if total == 0 {
				continue
			}
			visit(Ref(n<<1)|Ref(s), reach)
			x := w.vars[d.v]
			w.pass(d, d.lo^Ref(s), total*x.Q)
			w.pass(d, d.hi^Ref(s), total*x.P)
		}
	}
}

// pass adds the probability of an edge from a node to that of meeting g.
func (w *Weights) pass(from *node, g Ref, p float64) {
	if g.constant() {
		return
	}
	reach := &w.flow.at(g.node())[g.sign()]
	if w.m.groups[from.v] == w.m.groups[w.m.nodes[g.node()].v] {
		reach.within += p
	} else {
		reach.enter += p
	}
}

// follow returns what is left of f below a group when the group's variables are fixed: bit i of bits is the value of its i-th
// variable. The group is named by its first variable, and no variable of f lies above it. What is left may be no root: it is valid until
// the next operation that makes functions.
func (m *Manager) follow(f Ref, group int, bits uint64) Ref {
	g := m.groups[group]
	for !f.constant() {
		d := &m.nodes[f.node()]
		i := int32(d.v) - g.first
		if i < 0 || i >= g.size {
			break
		}
		if bits>>uint(i)&1 != 0 {
			f = d.hi ^ f.sign()
		} else {
			f = d.lo ^ f.sign()
		}
	}
	return f
}

// Cases returns what is left of f below a group of n variables in the n+1 cases that at most one of them holds: in case i the i-th
// does, in the last none. The conditions of follow hold for the group and for the results; dst is reused.
func (m *Manager) Cases(f Ref, group, n int, dst []Ref) []Ref {
	dst = dst[:0]
	if d := &m.nodes[f.node()]; n == 1 && int(d.v) == group {
		return append(dst, d.hi^f.sign(), d.lo^f.sign())
	}
	for i := range n {
		one := f
		if d := &m.nodes[f.node()]; !f.constant() && int(d.v) == group+i {
			one, f = d.hi^f.sign(), d.lo^f.sign()
		}
		dst = append(dst, m.follow(one, group, 0))
	}
	return append(dst, f)
}

// Alike partitions the Cases of each group by their effect on f: for each case it gives the first case with the same
// effect, whatever the other variables are. The result is indexed by the first variable of a group, and nil for groups
// that f does not depend on.
func (m *Manager) Alike(f Ref) [][]int {
	nodes := m.reachable(f)
	entered := make([]bool, len(m.nodes)) // from another group, or as the root
	entered[f.node()] = true
	for _, n := range nodes {
		d := &m.nodes[n]
		for _, child := range [...]Ref{d.lo, d.hi} {
			if !child.constant() && m.groups[m.nodes[child.node()].v] != m.groups[d.v] {
				entered[child.node()] = true
			}
		}
	}
	classes := make([][]int, m.Vars())
	var left []Ref
	for _, n := range nodes {
		if !entered[n] {
			continue
		}
		g := m.groups[m.nodes[n].v]
		left = m.Cases(Ref(n<<1), int(g.first), int(g.size), left)
		if classes[g.first] == nil {
			classes[g.first] = make([]int, len(left))
		}
		class := classes[g.first]
		old := slices.Clone(class)
		for i := range class { // split each class by the functions that its cases leave
			for j := range i + 1 {
				if old[j] == old[i] && left[j] == left[i] {
					class[i] = j
					break
				}
			}
		}
	}
	return classes
}
