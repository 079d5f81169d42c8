package bdd

import "slices"

// Reorder looks for a smaller order of the variables. Functions that are not protected, nor made since the last Collect, become invalid.
func (m *Manager) Reorder() {
	if m.err == nil {
		m.reclaim(nil)
		m.sift(nil)
	}
}

// sifter is the state of one reordering: each group in turn tries all places and stays at the best one (Rudell,
// "Dynamic variable ordering for ordered binary decision diagrams", ICCAD 1993). All functions keep their Ref. While it lasts all nodes
// are alive and carry counts of their parents, so that nodes die as soon as a swap takes their last parent.
type sifter struct {
	*Manager
	refs            []uint32 // by node: edges from nodes, plus 1 for a root
	order           []group  // from top to bottom
	interactionSets []int32  // by variable: a union-find forest of the variables that occur in a function together
	moved           []uint32 // scratch of swap
	work            int      // nodes gone through
}

// sift must follow reclaim at once: it expects that every node is below a root, and that no results are remembered by node.
func (m *Manager) sift(more []Ref) {
	s := sifter{Manager: m, refs: make([]uint32, len(m.nodes), cap(m.nodes)), interactionSets: make([]int32, m.Vars())}
	for v, g := range m.groups {
		s.interactionSets[v] = g.first
	}
	for _, d := range m.nodes[1:] {
		if d.v == noVar {
			continue
		}
		for _, child := range [...]Ref{d.lo, d.hi} {
			s.refs[child.node()]++
			if !child.constant() { // the variables of a node and of its child interact
				s.interactionSets[s.interactionSet(d.v)] = int32(s.interactionSet(m.nodes[child.node()].v))
			}
		}
	}
	for v := range s.interactionSets {
		s.interactionSets[v] = int32(s.interactionSet(uint32(v)))
	}
	m.eachRoot(more, func(n uint32) {
		if m.mark(n) {
			s.refs[n]++
		}
	})
	clear(m.marks)
	for l := 0; l < len(m.varAt); {
		g := m.groups[m.varAt[l]]
		s.order = append(s.order, g)
		l += int(g.size)
	}
	m.limit = mostNodes
	start := m.live
	for _, g := range slices.Backward(slices.Clone(s.order)) { // from the bottom, where static orders leave what decides late
		if err := m.ctx.Err(); err != nil {
			m.fail(err)
			break
		}
		// Visit at most 100 nodes for each live one, and stop after 20 if the size has not fallen by 1 %.
		if idle := s.work > 20*start && float64(m.live) > 0.99*float64(start); idle || s.work > 100*start {
			break
		}
		for v := g.first; v < g.first+g.size; v++ {
			if !s.unused(uint32(v)) {
				s.siftGroup(g)
				break
			}
		}
	}
	m.limit = m.maxNodes
	clear(m.cache.entries)
	m.kept = m.live
}

// interactionSet returns the representative of the variables that interact with v.
func (s *sifter) interactionSet(v uint32) uint32 {
	for s.interactionSets[v] != int32(v) {
		s.interactionSets[v] = s.interactionSets[s.interactionSets[v]]
		v = uint32(s.interactionSets[v])
	}
	return v
}

// unused reports whether no function but the variable itself depends on v.
func (s *sifter) unused(v uint32) bool {
	return s.tables[v].count == 1 && s.refs[s.find(v, False, True).node()] == 1
}

// size returns the number of nodes of a group's variables.
func (s *sifter) size(g group) int {
	n := 0
	for v := g.first; v < g.first+g.size; v++ {
		n += s.tables[v].count
	}
	return n
}

// siftGroup tries the nearer end of the order first, then the other, and returns to the best place.
func (s *sifter) siftGroup(g group) {
	at := slices.Index(s.order, g)
	best := place{at, s.live}
	if at < len(s.order)/2 {
		at = s.up(at, &best)
		at = s.down(at, &best)
	} else {
		at = s.down(at, &best)
		at = s.up(at, &best)
	}
	for ; at < best.at; at++ {
		s.swapGroups(at)
	}
	for ; at > best.at; at-- {
		s.swapGroups(at - 1)
	}
}

type place struct{ at, size int }

func (b *place) offer(at, size int) {
	if size < b.size {
		*b = place{at, size}
	}
}

// down moves the group at a place downwards, unless no further place can be better than the best: only nodes of groups that it
// has yet to pass can vanish.
func (s *sifter) down(at int, best *place) int {
	bottom, gain := len(s.order)-1, 0
	for _, g := range s.order[at+1:] {
		gain += s.size(g)
	}
	for at < bottom && s.live-gain < best.size && s.tolerable(best) {
		gain -= s.size(s.order[at+1])
		s.swapGroups(at)
		at++
		best.offer(at, s.live)
	}
	return at
}

// up is down upwards; here nodes of the group itself can vanish as well.
func (s *sifter) up(at int, best *place) int {
	gain := 0
	for _, g := range s.order[:at+1] {
		gain += s.size(g)
	}
	for at > 0 && s.live-gain < best.size && s.tolerable(best) {
		passed, own := s.size(s.order[at-1]), s.size(s.order[at])
		s.swapGroups(at - 1)
		at--
		gain += s.size(s.order[at]) - passed - own
		best.offer(at, s.live)
	}
	return at
}

// tolerable reports whether to go on in a direction: not when the diagrams are a tenth larger than at the best place.
func (s *sifter) tolerable(best *place) bool {
	return s.ctx.Err() == nil && float64(s.live) <= 1.1*float64(best.size)
}

// swapGroups exchanges the groups at places at and at+1.
func (s *sifter) swapGroups(at int) {
	a, b := s.order[at], s.order[at+1]
	s.order[at], s.order[at+1] = b, a
	base := s.level[a.first]
	for i := a.size - 1; i >= 0; i-- {
		for j := range b.size {
			s.swap(base + i + j)
		}
	}
}

// swap exchanges the variables x at level l and y below it. Nodes of x that depend on y become nodes of y in place, for the same
// function: "if x then f1 else f0" is "if y then (if x then f11 else f01) else (if x then f10 else f00)". All others stay as they are.
func (s *sifter) swap(l int32) {
	x, y := uint32(s.varAt[l]), uint32(s.varAt[l+1])
	s.varAt[l], s.varAt[l+1] = int32(y), int32(x)
	s.level[x], s.level[y] = l+1, l
	if s.interactionSets[x] != s.interactionSets[y] || s.unused(x) || s.unused(y) {
		return
	}
	s.moved = s.moved[:0]
	t := &s.tables[x]
	s.work += t.count
	for i := range t.buckets {
		for link := &t.buckets[i]; *link != 0; {
			n := *link
			d := &s.nodes[n]
			if s.nodes[d.lo.node()].v != y && s.nodes[d.hi.node()].v != y {
				link = &d.next
				continue
			}
			*link = d.next
			t.count--
			s.moved = append(s.moved, n)
		}
	}
	for _, n := range s.moved {
		d := s.nodes[n]
		f00, f01 := s.branches(d.lo, y)
		f10, f11 := s.branches(d.hi, y)
		lo, hi := s.child(x, f00, f10), s.child(x, f01, f11)
		s.drop(d.lo.node())
		s.drop(d.hi.node())
		s.nodes[n] = node{lo: lo, hi: hi, v: y}
		s.tables[y].insert(n, &s.nodes[n])
		s.fit(&s.tables[y])
	}
	for _, t := range [...]*table{t, &s.tables[y]} { // swaps go through the buckets: keep them in proportion to the nodes
		if size := len(t.buckets); size > minBuckets && 8*t.count < size {
			s.resizeTable(t, size/4)
		}
	}
}

// branches returns f with y false and true; y is at the top of f if f depends on it.
func (s *sifter) branches(f Ref, y uint32) (f0, f1 Ref) {
	d := &s.nodes[f.node()]
	if d.v != y {
		return f, f
	}
	return d.lo ^ f.sign(), d.hi ^ f.sign()
}

// child returns "if x then f1 else f0" with one more parent.
func (s *sifter) child(x uint32, f0, f1 Ref) Ref {
	before := s.live
	f := s.mk(x, f0, f1)
	if s.live > before {
		if n := len(s.nodes); n > len(s.refs) {
			s.refs = append(s.refs, make([]uint32, n-len(s.refs))...)
		}
		s.refs[f0.node()]++
		s.refs[f1.node()]++
	}
	s.refs[f.node()]++
	return f
}

// drop takes one parent from node n; without any it is freed.
func (s *sifter) drop(n uint32) {
	s.refs[n]--
	if n == 0 || s.refs[n] != 0 {
		return
	}
	d := s.nodes[n]
	link := s.tables[d.v].bucket(d.lo, d.hi)
	for *link != n {
		link = &s.nodes[*link].next
	}
	*link = d.next
	s.tables[d.v].count--
	s.release(n)
	s.live--
	s.drop(d.lo.node())
	s.drop(d.hi.node())
}
