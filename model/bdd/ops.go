package bdd

import (
	"cmp"
	"slices"
)

// And returns the conjunction of the functions, or True if there are none.
func (m *Manager) And(fs ...Ref) Ref {
	return m.fold(fs, True, func(f, g Ref) Ref { return m.apply(f, g, False) })
}

// Or returns the disjunction of the functions, or False if there are none.
func (m *Manager) Or(fs ...Ref) Ref {
	return m.fold(fs, False, func(f, g Ref) Ref { return m.apply(f, True, g) })
}

// Chain returns the conjunction of the functions, combining them in the given order. It is faster than And if they are
// listed from the bottom of the variable order upward and share few variables. Each is then placed on top of the
// earlier ones, so most nodes are visited only once.
func (m *Manager) Chain(fs ...Ref) Ref {
	all := True
	for _, f := range fs {
		all = m.apply(f, all, False)
	}
	return m.keepResult(all)
}

// fold combines the functions with an associative and commutative operation, or returns neutral if there are none. It
// combines them in a balanced tree, sorted by their top variables. That keeps intermediate results small, and visits
// each function only a logarithmic number of times.
func (m *Manager) fold(fs []Ref, neutral Ref, combine func(f, g Ref) Ref) Ref {
	switch len(fs) {
	case 0:
		return m.keepResult(neutral)
	case 2: // a shortcut that needs no sorted copy
		return m.keepResult(combine(fs[0], fs[1]))
	}
	row := m.bottomUp(fs)
	m.intermediates = row // keeps the intermediate results from being collected
	for len(row) > 1 {
		// Combine the functions in pairs, in place. An odd one at the end is carried over.
		half := row[:(len(row)+1)/2]
		for i := range len(row) / 2 {
			half[i] = combine(row[2*i+1], row[2*i])
		}
		if len(row)%2 > 0 {
			half[len(half)-1] = row[len(row)-1]
		}
		row = half
	}
	m.intermediates = nil
	return m.keepResult(row[0])
}

// Restrict returns f with the variables in the map fixed at the given values.
func (m *Manager) Restrict(f Ref, values map[int]bool) Ref {
	r := restriction{Manager: m, values: values, done: map[Ref]Ref{}}
	return m.keepResult(r.restrict(f))
}

// A restriction holds the state of one call of Restrict.
type restriction struct {
	*Manager
	values map[int]bool // by variable, if it is fixed
	done   map[Ref]Ref  // caches the results of restrict
}

// restrict returns f with the variables in r.values fixed. The result is meaningless if the manager has stopped.
func (r *restriction) restrict(f Ref) Ref {
	if f.isConstant() {
		return f
	}
	if g, ok := r.done[f]; ok {
		return g
	}
	if !r.takeStep() {
		return False
	}
	v := r.topVar(f)
	lo, hi := r.children(f)
	value, fixed := r.values[int(v)]
	var g Ref
	switch {
	case !fixed:
		g = r.makeNode(v, r.restrict(lo), r.restrict(hi))
	case value:
		g = r.restrict(hi)
	default:
		g = r.restrict(lo)
	}
	r.done[f] = g
	return g
}

// Implies returns the function "g or not f".
func (m *Manager) Implies(f, g Ref) Ref { return m.keepResult(m.apply(f, g, True)) }

// Ite returns "if f then g else h".
func (m *Manager) Ite(f, g, h Ref) Ref { return m.keepResult(m.apply(f, g, h)) }

// bottomUp returns a copy of fs that is sorted by top variable, deepest first. Combining functions in this order is
// cheap, because each adds its variables mostly above the result so far.
func (m *Manager) bottomUp(fs []Ref) []Ref {
	sorted := slices.Clone(fs)
	slices.SortStableFunc(sorted, func(a, b Ref) int { return cmp.Compare(m.topLevel(b), m.topLevel(a)) })
	return sorted
}

// deepestFirst returns a copy of fs that is sorted by how deep the functions reach, along one path of each. That orders
// functions with the same top variable, such as the servers of one rack.
func (m *Manager) deepestFirst(fs []Ref) []Ref {
	depth := make(map[Ref]int32, len(fs))
	for _, f := range fs {
		for g := f; !g.isConstant(); {
			depth[f] = m.topLevel(g)
			lo, hi := m.children(g)
			if g = hi; g.isConstant() {
				g = lo
			}
		}
	}
	return slices.SortedStableFunc(slices.Values(fs), func(a, b Ref) int { return cmp.Compare(depth[b], depth[a]) })
}

// apply returns "if f then g else h", or False if the manager fails. Unlike ite, it may collect garbage and reorder the
// variables. It does so before the operation if there are many nodes. If the operation creates too many nodes, apply
// interrupts it, collects garbage and starts it again.
func (m *Manager) apply(f, g, h Ref) Ref {
	if m.err != nil {
		return False
	}
	if m.live >= m.collectAt {
		m.reclaimAndReorder(f, g, h)
	}
	for {
		m.interruptAt = m.collectAt // ite sets m.unwinding when this many nodes are in use
		r := m.ite(f, g, h)
		m.interruptAt = m.maxNodes
		switch {
		case m.err != nil:
			return False
		case !m.unwinding:
			return r
		}
		// The operation was interrupted. Allow it twice as many nodes, and try again.
		m.unwinding = false
		m.collectAt = min(2*m.collectAt, m.maxNodes)
		m.reclaimAndReorder(f, g, h)
	}
}

// and returns the conjunction of f and g. It never collects garbage. Its result is meaningless if m.unwinding is set
// afterward.
func (m *Manager) and(f, g Ref) Ref {
	if f > g { // order the operands, so that "f and g" and "g and f" share a cache entry, and a constant comes first
		f, g = g, f
	}
	switch {
	case f == False, f.Not() == g:
		return False
	case f == True, f == g:
		return g
	}
	if r, ok := m.cache.get(f, g, andMarker); ok {
		return r
	}
	if !m.takeStep() {
		return False
	}
	v, f0, f1, g0, g1 := m.split(f, g)
	r0 := m.and(f0, g0)
	r1 := m.and(f1, g1)
	r := m.makeNode(v, r0, r1)
	if m.unwinding {
		return False
	}
	m.cache.put(f, g, andMarker, r)
	return r
}

// split returns the topmost variable v of two functions that are not constant. It also returns the cofactors of both,
// with v set to false (f0, g0) and to true (f1, g1).
func (m *Manager) split(f, g Ref) (v uint32, f0, f1, g0, g1 Ref) {
	a, b := m.nodes[f.node()], m.nodes[g.node()]
	levelA, levelB := m.level[a.v], m.level[b.v]
	v = a.v
	f0, f1 = f, f
	g0, g1 = g, g
	// XOR with the sign passes the complement bit of a function on to its children.
	if levelA <= levelB {
		f0, f1 = a.lo^f.sign(), a.hi^f.sign()
	}
	if levelB <= levelA {
		v = b.v
		g0, g1 = b.lo^g.sign(), b.hi^g.sign()
	}
	return v, f0, f1, g0, g1
}

// xor returns the exclusive or of f and g. It never collects garbage. Its result is meaningless if m.unwinding is set
// afterward.
func (m *Manager) xor(f, g Ref) Ref {
	// Remove the complement bits from the operands, which makes cache hits more likely. Negating one operand negates
	// the result, so the result must be negated if exactly one bit was set. XOR with negate does that.
	negate := f.sign() ^ g.sign()
	f, g = refTo(f.node()), refTo(g.node())
	if f > g {
		f, g = g, f
	}
	switch {
	case f == False:
		return g ^ negate
	case f == g:
		return False ^ negate
	}
	if r, ok := m.cache.get(f, g, xorMarker); ok {
		return r ^ negate
	}
	if !m.takeStep() {
		return False
	}
	v, f0, f1, g0, g1 := m.split(f, g)
	r0 := m.xor(f0, g0)
	r1 := m.xor(f1, g1)
	r := m.makeNode(v, r0, r1)
	if m.unwinding {
		return False
	}
	m.cache.put(f, g, xorMarker, r)
	return r ^ negate
}

// ite returns "if f then g else h". It passes the special cases to m.and or m.xor, and the rest to m.iteGeneral. It
// never collects garbage. Its result is meaningless if m.unwinding is set afterward.
func (m *Manager) ite(f, g, h Ref) Ref {
	switch {
	case f == True, g == h:
		return g
	case f == False:
		return h
	case g == h.Not(): // f xor h
		return m.xor(f, h)
	case g == True, g == f: // f or h
		return m.and(f.Not(), h.Not()).Not()
	case g == False, g == f.Not(): // h and not f
		return m.and(f.Not(), h)
	case h == False, h == f: // f and g
		return m.and(f, g)
	case h == True, h == f.Not(): // g or not f
		return m.and(f, g.Not()).Not()
	}
	// Normalize the operands so that neither f nor g is complemented.
	if f.sign() != 0 {
		f = f.Not()
		g, h = h, g
	}
	negate := g.sign() // if g is complemented, negate both branches and then the result
	return m.iteGeneral(f, g^negate, h^negate) ^ negate
}

// iteGeneral returns "if f then g else h" by Shannon expansion. No operand may be constant, and f and g must not be
// complemented.
func (m *Manager) iteGeneral(f, g, h Ref) Ref {
	if r, ok := m.cache.get(f, g, h); ok {
		return r
	}
	if !m.takeStep() {
		return False
	}
	l := min(m.topLevel(f), m.topLevel(g), m.topLevel(h))
	f0, f1 := m.cofactors(f, l)
	g0, g1 := m.cofactors(g, l)
	h0, h1 := m.cofactors(h, l)
	r0 := m.ite(f0, g0, h0)
	r1 := m.ite(f1, g1, h1)
	r := m.makeNode(uint32(m.varAt[l]), r0, r1)
	if m.unwinding {
		return False
	}
	m.cache.put(f, g, h, r)
	return r
}

// AtLeast returns the function that is true if at least k of fs are true. The functions may share variables or be
// repeated. If they are n distinct variables, it creates at most k(n-k+1) nodes, each in constant time.
func (m *Manager) AtLeast(k int, fs []Ref) Ref {
	// Drop the constants. Each True leaves one function fewer to find.
	for _, f := range fs {
		if f == True {
			k--
		}
	}
	fs = slices.DeleteFunc(slices.Clone(fs), Ref.isConstant)
	n := len(fs)
	switch {
	case k <= 0:
		return m.keepResult(True)
	case k > n:
		return False
	}
	// row[j] is the function "at least j of the functions so far are true".
	row := make([]Ref, k+1)
	row[0] = True
	m.intermediates = row // keeps the intermediate results from being collected
	for i, f := range m.bottomUp(m.deepestFirst(fs)) {
		if m.err != nil {
			break
		}
		// Skip the counts that are too low to reach k even if all remaining functions are true.
		remaining := n - 1 - i
		lowest := max(1, k-remaining)
		// Go downward, so that row[j-1] does not count f yet.
		for j := min(i+1, k); j >= lowest; j-- {
			row[j] = m.apply(f, row[j-1], row[j])
		}
	}
	m.intermediates = nil
	return m.keepResult(row[k])
}

// Compose copies f from the manager source into m, and substitutes the function vars[v] for each variable v. It is
// fastest if these functions share no variables and are in the same order as the variables that they replace. It then
// takes one step for each node of the result.
func (m *Manager) Compose(source *Manager, f Ref, vars []Ref) Ref {
	c := composition{Manager: m, from: source, vars: vars}
	return m.keepResult(c.substitute(f))
}

// A composition holds the state of one call of Compose.
type composition struct {
	*Manager // the destination
	from     *Manager
	vars     []Ref
	done     pages[uint32] // by node of from: the result plus 1, or 0 if it is not known yet
}

// substitute returns the function f of c.from as a function of the destination manager, with c.vars in place of its
// variables.
func (c *composition) substitute(f Ref) Ref {
	switch {
	case f.isConstant():
		return f
	case c.err != nil:
		return False
	}
	stored := c.done.at(f.node()) // the result for f's node, which f and its complement share
	if *stored == 0 {
		d := &c.from.nodes[f.node()]
		lo := c.substitute(d.lo)
		hi := c.substitute(d.hi)
		*stored = uint32(c.choose(c.vars[d.v], hi, lo)) + 1 // the 1 tells a stored False from an empty slot
	}
	ofNode := Ref(*stored - 1)
	return ofNode ^ f.sign()
}

// choose returns "if x then hi else lo". It is like Ite, but takes a shortcut if x is a single variable, or its
// negation, above the variables of hi and lo. One new node is then enough.
func (c *composition) choose(x, hi, lo Ref) Ref {
	top := c.nodes[x.node()]
	isLiteral := top.lo == False && top.hi == True
	oneNodeSuffices := isLiteral && c.level[top.v] < min(c.topLevel(hi), c.topLevel(lo))
	if !oneNodeSuffices {
		return c.Ite(x, hi, lo)
	}
	if !c.takeStep() {
		return c.Ite(x, hi, lo) // leave it to Ite to handle the stop
	}
	if x.sign() != 0 { // x is the negation of its variable
		lo, hi = hi, lo
	}
	return c.keepResult(c.makeNode(top.v, lo, hi))
}
