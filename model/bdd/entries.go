package bdd

import "slices"

// An Entry is a node at which paths from the root of a function enter a group of variables. A group encodes one
// variable with several values, called its cases; see the package comment.
type Entry struct {
	Group int     // the first variable of the group
	Func  Ref     // the subfunction at that node
	Reach float64 // the probability that the variables above the group lead there
}

// Entries calls visit for each node at which a random path through f can enter a group of variables, from the top group
// to the bottom. A random path starts at the root, and takes each branch with the probability given by w. A path that
// skips a group has no entry in it. visit must not create functions, or call Entries on the same Weights.
//
// Entries and Cases together give failure frequencies. Suppose that a group encodes the state of a component. Then the
// frequency at which f becomes false because the component goes from state s to state t is the sum of
//
//	e.Reach * frequency(s, t) * Diff(c[s], c[t])
//
// over the group's entries e. c is the result of Manager.Cases for e.Func, and Diff(a, b) is P(a and not b).
func (w *Weights) Entries(f Ref, visit func(Entry)) {
	w.descend(f, w.m.reachable(f), func(g Ref, reach flow) {
		if reach.enter > 0 {
			first := w.m.topGroup(g).first
			visit(Entry{Group: int(first), Func: g, Reach: reach.enter})
		}
	})
}

// Sum returns a function that calculates, for any f, the sum of e.Reach * gain(e.Group, e.Func) over the Entries e of
// f. It caches its results by node, so many functions together cost only as much as the union of their nodes. gain must
// not create functions.
func (w *Weights) Sum(gain func(group int, f Ref) float64) func(f Ref) float64 {
	x := &expectation{w: w, gain: gain}
	return x.total
}

// An expectation calculates the expected total gain along a random path through a diagram. A path collects a gain each
// time it enters a group of variables.
type expectation struct {
	w     *Weights
	gain  func(group int, f Ref) float64
	known pages[[2]cachedGains] // by node and complement bit
}

// A cachedGains value holds the results of expectation.enter and expectation.within for one subfunction.
//
// The probabilities in a [Weights] can change, and each change starts a new, numbered round. A result is stored with
// the last round in which it was known to be valid. It is stale if a later round has changed a probability at or below
// the top variable of the subfunction. Weights.changedIn has the round of the latest such change.
type cachedGains struct {
	entered, within           float64 // the two results
	enteredRound, withinRound uint32  // their rounds; 0 if they have not been calculated
}

// total returns the expected sum of x.gain over all groups of variables that a random path from the root of f enters.
// It first discards outdated cached results.
func (x *expectation) total(f Ref) float64 {
	x.w.dropStaleCache()
	return x.enter(f)
}

// enter returns the expected sum of x.gain over the groups of variables that a random path from the root of f enters.
// The sum includes the group of the root itself. It is 0 for a constant. The result is cached.
func (x *expectation) enter(f Ref) float64 {
	if f.isConstant() {
		return 0
	}
	known := &x.known.at(f.node())[f.sign()]
	if known.enteredRound == x.w.round {
		return known.entered
	}
	m := x.w.m
	v := m.topVar(f)
	if stale := known.enteredRound < x.w.changedIn[v]; stale {
		known.entered = x.gain(int(m.groups[v].first), f) + x.within(f)
	}
	known.enteredRound = x.w.round
	return known.entered
}

// within returns the expected sum of x.gain over the groups of variables that a random path from the root of f enters.
// The sum leaves out the group of the root itself. The result is cached.
func (x *expectation) within(f Ref) float64 {
	known := &x.known.at(f.node())[f.sign()]
	if known.withinRound == x.w.round {
		return known.within
	}
	d := &x.w.m.nodes[f.node()]
	if stale := known.withinRound < x.w.changedIn[d.v]; stale {
		// p.P is the probability that the variable is true, and p.Q that it is false.
		p := x.w.vars[d.v]
		// XOR with the sign passes the complement bit of f on to its children.
		lo := x.afterEdge(d, d.lo^f.sign(), p.Q)
		hi := x.afterEdge(d, d.hi^f.sign(), p.P)
		// The conversions prevent fused multiply-adds, so that all processors give the same result.
		known.within = float64(p.Q*lo) + float64(p.P*hi)
	}
	known.withinRound = x.w.round
	return known.within
}

// afterEdge returns the expected sum of x.gain over the groups of variables that a random path enters after it takes
// the edge from parent to g. p is the probability of that edge. If p is 0, afterEdge returns 0 without any work.
func (x *expectation) afterEdge(parent *node, g Ref, p float64) float64 {
	m := x.w.m
	switch {
	case p == 0 || g.isConstant():
		return 0
	case m.groups[parent.v] == m.topGroup(g):
		return x.within(g)
	}
	return x.enter(g)
}

// A flow is the probability that a random path from the root reaches a subfunction, split by where the path comes from.
type flow struct {
	enter  float64 // from above the subfunction's group of variables
	within float64 // from another node of the same group
}

// descend calls visit for each subfunction of f that a random path from the root can reach, from top to bottom, with
// the probability of reaching it. It skips the constants. nodes must be the result of reachable(f).
func (w *Weights) descend(f Ref, nodes []uint32, visit func(g Ref, reach flow)) {
	m := w.m
	if !f.isConstant() {
		w.flowInto(f).enter = 1
	}
	for _, n := range nodes {
		d := &m.nodes[n]
		// Take the node's flows, and leave the scratch space zero for the next call.
		scratch := w.flow.at(n)
		flows := *scratch
		*scratch = [2]flow{}
		for sign, reach := range flows { // one flow for the node's function, and one for its negation
			total := reach.enter + reach.within
			if total == 0 {
				continue
			}
			g := refTo(n) | Ref(sign)
			visit(g, reach)
			lo, hi := m.children(g)
			x := w.vars[d.v]
			w.addFlow(d, lo, total*x.Q)
			w.addFlow(d, hi, total*x.P)
		}
	}
}

// flowInto returns the working memory in which descend adds up the probability of reaching f.
func (w *Weights) flowInto(f Ref) *flow { return &w.flow.at(f.node())[f.sign()] }

// addFlow adds p to the probability of reaching g. p is the probability that a path takes the edge from parent to g.
func (w *Weights) addFlow(parent *node, g Ref, p float64) {
	if g.isConstant() {
		return
	}
	reach := &w.flow.at(g.node())[g.sign()]
	if w.m.groups[parent.v] == w.m.topGroup(g) {
		reach.within += p
	} else {
		reach.enter += p
	}
}

// fixGroup returns the cofactor of f in which all variables of a group are fixed. Bit i of bits is the value of the
// group's i-th variable. group is its first variable, and f must have no variable above it.
//
// The result is not protected, so it is valid only until the next operation that creates functions.
func (m *Manager) fixGroup(f Ref, group int, bits uint64) Ref {
	g := m.groups[group]
	for !f.isConstant() {
		d := &m.nodes[f.node()]
		i := int32(d.v) - g.first
		// Stop at the first node outside the group.
		if i < 0 || i >= g.size {
			break
		}
		if isTrue := bits>>uint(i)&1 != 0; isTrue {
			f = d.hi ^ f.sign()
		} else {
			f = d.lo ^ f.sign()
		}
	}
	return f
}

// Cases returns the cofactors of f for the n+1 cases of a group of n variables. In case i only the group's i-th
// variable is true, and in the last case none is. group is the first variable of the group, and f must have no variable
// above it. Cases reuses the storage of dst.
//
// The results are not protected, so they are valid only until the next operation that creates functions.
func (m *Manager) Cases(f Ref, group, n int, dst []Ref) []Ref {
	dst = dst[:0]
	if n == 1 && int(m.topVar(f)) == group { // a shortcut for a group with a single variable
		lo, hi := m.children(f)
		return append(dst, hi, lo)
	}
	rest := f // f with the group's variables before i set to false
	for i := range n {
		// Set variable i to true for case i, and to false for the later cases.
		ifFalse, ifTrue := rest, rest
		if m.Top(rest) == group+i {
			ifFalse, ifTrue = m.children(rest)
		}
		const allFalse = 0 // the values of the variables after i
		dst = append(dst, m.fixGroup(ifTrue, group, allFalse))
		rest = ifFalse
	}
	return append(dst, rest)
}

// Alike finds the cases of each group that f cannot distinguish. Two cases are alike if f has the same value in both,
// whatever the values of the other variables.
//
// The result is indexed by the first variable of a group, and then by case. Each element is the first case that is
// alike. For example, {0, 1, 1} means that cases 1 and 2 are alike. A group that f does not depend on has a nil slice.
func (m *Manager) Alike(f Ref) [][]int {
	// Two cases are alike if they have the same cofactor at every node where a path enters their group. So start with
	// all cases in one class, and let each such node split the classes.
	nodes := m.reachable(f)
	entered := m.entryNodes(f, nodes)
	classes := make([][]int, m.Vars())
	var cofactors []Ref
	for _, n := range nodes {
		if !entered[n] {
			continue
		}
		g := m.groups[m.nodes[n].v]
		cofactors = m.Cases(refTo(n), int(g.first), int(g.size), cofactors)
		if classes[g.first] == nil {
			classes[g.first] = make([]int, len(cofactors))
		}
		splitClasses(classes[g.first], cofactors)
	}
	return classes
}

// entryNodes reports, for each node index, whether a path from the root of f can enter a group at that node. That is so
// for the root, and for every node with a parent in another group. nodes must be the result of reachable(f).
func (m *Manager) entryNodes(f Ref, nodes []uint32) []bool {
	entered := make([]bool, len(m.nodes))
	entered[f.node()] = true
	for _, n := range nodes {
		d := &m.nodes[n]
		for _, child := range [...]Ref{d.lo, d.hi} {
			if !child.isConstant() && m.topGroup(child) != m.groups[d.v] {
				entered[child.node()] = true
			}
		}
	}
	return entered
}

// splitClasses refines a partition of the cases of a group. class[i] is the first case in the class of case i. Two
// cases stay in one class only if they have the same cofactor. For example, the cofactors {f, g, f, f} refine the
// classes {0, 0, 0, 3} to {0, 1, 0, 3}.
func splitClasses(class []int, cofactors []Ref) {
	old := slices.Clone(class)
	for i := range class {
		for j := range i + 1 {
			if old[j] == old[i] && cofactors[j] == cofactors[i] {
				class[i] = j
				break
			}
		}
	}
}
