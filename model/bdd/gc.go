package bdd

// Garbage is collected by mark and sweep. The roots are the variables, the protected functions, and every function that
// an operation has returned since the last Collect. Nodes never move, so a live Ref stays valid, even through
// reordering.

// Protect keeps functions valid across calls of Collect. A function stays protected until each call of Protect has
// been matched by a call of Release.
func (m *Manager) Protect(fs ...Ref) {
	for _, f := range fs {
		m.protected[f.node()]++
	}
}

// Release undoes one Protect of each function.
func (m *Manager) Release(fs ...Ref) {
	for _, f := range fs {
		n := f.node()
		m.protected[n]--
		if m.protected[n] <= 0 {
			delete(m.protected, n)
		}
	}
}

// Keep permanently protects every function that an operation has returned since the last Collect.
func (m *Manager) Keep() {
	m.keptResults = len(m.results)
}

// Collect invalidates every function except the variables and the protected functions. It frees their nodes only once
// there are many, so it is cheap enough to call after every step of a construction.
func (m *Manager) Collect() {
	m.results = m.results[:m.keptResults]
	// Wait until the number of nodes has doubled since the last collection, and is not small.
	const minNodes = 1 << 13
	if m.err == nil && m.live > max(2*m.liveAfterCollection, minNodes) {
		m.reclaimAndReorder()
	}
}

// keepResult makes the result f of an operation a root until the next Collect, and returns it. It returns False if the
// manager has failed.
func (m *Manager) keepResult(f Ref) Ref {
	if m.err != nil {
		return False
	}
	m.results = append(m.results, f)
	return f
}

// reclaimAndReorder collects garbage. If reordering is enabled and many nodes survive, it then reorders the variables.
// The functions in more are extra roots. It also raises m.collectAt, the number of nodes at which an operation collects
// garbage by itself, to at least twice the live nodes or else to the node limit.
func (m *Manager) reclaimAndReorder(more ...Ref) {
	m.reclaim(more)
	// Reorder by sifting, and do not sift again until the number of live nodes has doubled.
	if m.reorder && m.live > m.siftAt {
		m.sift(more)
		m.siftAt = 2 * m.live
	}
	m.collectAt = min(max(m.collectAt, 2*m.live), m.maxNodes)
}

// eachRoot calls visit with the node of every root of the garbage collector, and of every function in more. It may
// visit a node several times.
func (m *Manager) eachRoot(more []Ref, visit func(n uint32)) {
	for v := range m.level {
		visit(m.findOrAdd(uint32(v), False, True).node()) // the variable itself: "if v then True else False"
	}
	for n := range m.protected {
		visit(n)
	}
	for _, fs := range [][]Ref{m.results, m.intermediates, more} {
		for _, f := range fs {
			visit(f.node())
		}
	}
}

// reclaim frees all nodes that no root and no function in more can reach, and drops the cache entries that mention
// them.
func (m *Manager) reclaim(more []Ref) {
	m.eachRoot(more, m.markBelow)
	m.mark(constantNode)
	m.dropUnmarkedFromCache()
	// Rebuild the unique tables and the free list.
	for v := range m.tables {
		clear(m.tables[v].buckets)
		m.tables[v].count = 0
	}
	m.firstFree = 0
	m.live = 0
	for n := uint32(len(m.nodes) - 1); n > constantNode; n-- {
		if m.marked(n) {
			d := &m.nodes[n]
			m.tables[d.v].insert(n, d)
			m.live++
		} else {
			m.freeNode(n)
		}
	}
	clear(m.marks)
	m.liveAfterCollection = m.live
	// A new epoch tells the caches of probabilities (Weights) that node indexes may now mean other functions.
	m.epoch++
}

// dropUnmarkedFromCache removes the cached operations whose operands or result have a node that is not marked.
func (m *Manager) dropUnmarkedFromCache() {
	alive := func(f Ref) bool { return m.marked(f.node()) }
	for i, e := range m.cache.entries {
		empty := e.f == False
		if empty {
			continue
		}
		if !alive(e.f) || !alive(e.g) || !alive(e.h) || !alive(e.result) {
			m.cache.entries[i] = entry{}
		}
	}
}

// freeNode puts a node on the free list.
func (m *Manager) freeNode(n uint32) {
	m.nodes[n] = node{v: noVar, next: m.firstFree}
	m.firstFree = n
}

// markBelow marks node n and all its descendants.
func (m *Manager) markBelow(n uint32) {
	// The loop follows the high edges, which saves half of the recursion.
	for n != constantNode {
		if isNew := m.mark(n); !isNew {
			return
		}
		d := &m.nodes[n]
		m.markBelow(d.lo.node())
		n = d.hi.node()
	}
}
