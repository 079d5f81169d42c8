package bdd

import (
	"cmp"
	"slices"
)

// And returns the conjunction; of nothing, True.
func (m *Manager) And(fs ...Ref) Ref {
	return m.fold(fs, True, func(f, g Ref) Ref { return m.apply(f, g, False) })
}

// Or returns the disjunction; of nothing, False.
func (m *Manager) Or(fs ...Ref) Ref {
	return m.fold(fs, False, func(f, g Ref) Ref { return m.apply(f, True, g) })
}

// Chain returns the conjunction of functions that are given from the bottom of the order upwards and overlap little.
// Each is put on top of the ones before, so its nodes are visited once, apart from the variables that it shares with
// them.
func (m *Manager) Chain(fs ...Ref) Ref {
	all := True
	for _, f := range fs {
		all = m.apply(f, all, False)
	}
	return m.keep(all)
}

// fold combines functions by an associative operation, in a balanced tree over the order of their top variables. So
// intermediate results stay small, and each function is visited a logarithmic number of times.
func (m *Manager) fold(fs []Ref, neutral Ref, combine func(f, g Ref) Ref) Ref {
	switch len(fs) {
	case 0:
		return m.keep(neutral)
	case 2:
		return m.keep(combine(fs[0], fs[1]))
	}
	row := m.bottomUp(fs)
	m.held = row
	for len(row) > 1 {
		half := row[:(len(row)+1)/2]
		for i := range len(row) / 2 {
			half[i] = combine(row[2*i+1], row[2*i])
		}
		if len(row)%2 > 0 {
			half[len(half)-1] = row[len(row)-1]
		}
		row = half
	}
	m.held = nil
	return m.keep(row[0])
}

// Restrict returns what f is where some variables have the values given.
func (m *Manager) Restrict(f Ref, values map[int]bool) Ref {
	done := map[Ref]Ref{}
	var left func(f Ref) Ref
	left = func(f Ref) Ref {
		if f.constant() {
			return f
		}
		if g, ok := done[f]; ok {
			return g
		}
		if !m.step() {
			return False
		}
		d, s := m.nodes[f.node()], f.sign()
		value, fixed := values[int(d.v)]
		var g Ref
		switch {
		case !fixed:
			g = m.mk(d.v, left(d.lo^s), left(d.hi^s))
		case value:
			g = left(d.hi ^ s)
		default:
			g = left(d.lo ^ s)
		}
		done[f] = g
		return g
	}
	return m.keep(left(f))
}

// Implies returns not f or g.
func (m *Manager) Implies(f, g Ref) Ref { return m.keep(m.apply(f, g, True)) }

// Ite returns "if f then g else h".
func (m *Manager) Ite(f, g, h Ref) Ref { return m.keep(m.apply(f, g, h)) }

// bottomUp returns fs with the functions of the deepest top variables first, so that a chain of operations meets mostly new
// variables above what it has built.
func (m *Manager) bottomUp(fs []Ref) []Ref {
	sorted := slices.Clone(fs)
	slices.SortStableFunc(sorted, func(a, b Ref) int { return cmp.Compare(m.depth(b), m.depth(a)) })
	return sorted
}

// apply is if-then-else for callers outside a recursion. When there are too many nodes it tidies up, before or on the way, and begins
// again.
func (m *Manager) apply(f, g, h Ref) Ref {
	if m.err != nil {
		return False
	}
	if m.live >= m.trigger {
		m.reclaimAndReorder(f, g, h)
	}
	for {
		m.limit = m.trigger
		r := m.ite(f, g, h)
		m.limit = m.maxNodes
		switch {
		case m.err != nil:
			return False
		case !m.stop:
			return r
		}
		m.stop = false
		m.trigger = min(2*m.trigger, m.maxNodes)
		m.reclaimAndReorder(f, g, h)
	}
}

func (m *Manager) and(f, g Ref) Ref {
	if f > g {
		f, g = g, f
	}
	switch {
	case f == False, f^1 == g:
		return False
	case f == True, f == g:
		return g
	}
	if r, ok := m.cache.get(f, g, False); ok {
		return r
	}
	if !m.step() {
		return False
	}
	v, f0, f1, g0, g1 := m.split(f, g)
	r0 := m.and(f0, g0)
	r1 := m.and(f1, g1)
	r := m.mk(v, r0, r1)
	if m.stop {
		return False
	}
	m.cache.put(f, g, False, r)
	return r
}

// split returns the topmost variable of two functions that are not constant, and their cofactors.
func (m *Manager) split(f, g Ref) (v uint32, f0, f1, g0, g1 Ref) {
	a, b := m.nodes[f.node()], m.nodes[g.node()]
	v, f0, f1, g0, g1 = a.v, f, f, g, g
	la, lb := m.level[a.v], m.level[b.v]
	if la <= lb {
		f0, f1 = a.lo^f.sign(), a.hi^f.sign()
	}
	if lb <= la {
		v, g0, g1 = b.v, b.lo^g.sign(), b.hi^g.sign()
	}
	return v, f0, f1, g0, g1
}

func (m *Manager) xor(f, g Ref) Ref {
	s := f.sign() ^ g.sign()
	f, g = f&^1, g&^1
	if f > g {
		f, g = g, f
	}
	switch {
	case f == False:
		return g ^ s
	case f == g:
		return s
	}
	if r, ok := m.cache.get(f, g, True); ok {
		return r ^ s
	}
	if !m.step() {
		return False
	}
	v, f0, f1, g0, g1 := m.split(f, g)
	r0 := m.xor(f0, g0)
	r1 := m.xor(f1, g1)
	r := m.mk(v, r0, r1)
	if m.stop {
		return False
	}
	m.cache.put(f, g, True, r)
	return r ^ s
}

func (m *Manager) ite(f, g, h Ref) Ref {
	switch {
	case f == True, g == h:
		return g
	case f == False:
		return h
	case g == h^1:
		return m.xor(f, h)
	case g == True, g == f:
		return m.and(f^1, h^1) ^ 1
	case g == False, g == f^1:
		return m.and(f^1, h)
	case h == False, h == f:
		return m.and(f, g)
	case h == True, h == f^1:
		return m.and(f, g^1) ^ 1
	}
	if f.sign() != 0 {
		f, g, h = f^1, h, g
	}
	s := g.sign()
	return m.ite3(f, g^s, h^s) ^ s
}

// ite3 is ite for three functions that are not constant, f and g plain.
func (m *Manager) ite3(f, g, h Ref) Ref {
	if r, ok := m.cache.get(f, g, h); ok {
		return r
	}
	if !m.step() {
		return False
	}
	l := min(m.depth(f), m.depth(g), m.depth(h))
	f0, f1 := m.cofactors(f, l)
	g0, g1 := m.cofactors(g, l)
	h0, h1 := m.cofactors(h, l)
	r0 := m.ite(f0, g0, h0)
	r1 := m.ite(f1, g1, h1)
	r := m.mk(uint32(m.varAt[l]), r0, r1)
	if m.stop {
		return False
	}
	m.cache.put(f, g, h, r)
	return r
}

// AtLeast returns whether at least k of fs hold. The functions are arbitrary and may share variables or be repeated.
// For distinct variables it makes at most k(n-k+1) nodes at a constant cost each.
func (m *Manager) AtLeast(k int, fs []Ref) Ref {
	fs = slices.DeleteFunc(slices.Clone(fs), func(f Ref) bool {
		if f == True {
			k--
		}
		return f.constant()
	})
	n := len(fs)
	switch {
	case k <= 0:
		return m.keep(True)
	case k > n:
		return False
	}
	// row[j] is "at least j of the functions seen so far"; from the bottom of the order upwards.
	row := make([]Ref, k+1)
	row[0] = True
	m.held = row
	for i, f := range m.bottomUp(fs) {
		if m.err != nil {
			break
		}
		for j := min(i+1, k); j > 0 && j >= k-(n-1-i); j-- {
			row[j] = m.apply(f, row[j-1], row[j])
		}
	}
	m.held = nil
	return m.keep(row[k])
}

// Compose returns f, a function of another manager, with functions of m in place of the variables. Where these share no variables and
// lie in the order of from, that takes as many steps as the result has nodes.
func (m *Manager) Compose(from *Manager, f Ref, vars []Ref) Ref {
	c := composition{Manager: m, from: from, vars: vars}
	return m.keep(c.apply(f))
}

type composition struct {
	*Manager
	from *Manager
	vars []Ref
	done pages[uint32] // by node: the result plus one
}

func (c *composition) apply(f Ref) Ref {
	switch {
	case f.constant():
		return f
	case c.err != nil:
		return False
	}
	s, place := f.sign(), c.done.at(f.node())
	if *place == 0 {
		d := &c.from.nodes[f.node()]
		lo := c.apply(d.lo)
		hi, x := c.apply(d.hi), c.vars[d.v]
		var g Ref
		// Where x is a variable above both, the node is made at once.
		if v := c.nodes[x.node()]; v.lo == False && v.hi == True && c.level[v.v] < min(c.depth(hi), c.depth(lo)) && c.step() {
			if x.sign() != 0 {
				lo, hi = hi, lo
			}
			g = c.keep(c.mk(v.v, lo, hi))
		} else {
			g = c.Ite(x, hi, lo)
		}
		*place = uint32(g) + 1
	}
	return Ref(*place-1) ^ s
}
