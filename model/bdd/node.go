package bdd

import "slices"

// A node is the function "if v then hi else lo". lo is never complemented, so the function of a node is false if all
// variables are false.
type node struct {
	lo, hi Ref
	v      uint32 // the variable, or noVar
	next   uint32 // the next node in the same hash bucket, or in the free list
}

// constantNode is the index of the only node without a variable. It is the function False, and its complement is True.
// No hash chain or free list contains it, so the index 0 also ends these lists.
const constantNode = 0

// noNode is an index that no node has.
const noNode = ^uint32(0)

// noVar is the variable of the constant node and of free nodes.
const noVar = ^uint32(0)

// A table is the unique table of one variable: a hash table that finds its nodes by their children. The buckets are
// chained through node.next, and 0 ends a chain.
type table struct {
	buckets []uint32 // the length is a power of two
	count   int      // the number of nodes
}

// minBuckets is the size of a new unique table.
const minBuckets = 4

// bucket returns the head of the hash chain for nodes with the given children.
func (t *table) bucket(lo, hi Ref) *uint32 {
	return &t.buckets[hashPair(lo, hi)&uint32(len(t.buckets)-1)]
}

// hashPair returns a hash of two functions. For the same g, nearby values of f get nearby hashes. That saves cache
// misses, because functions that were created in sequence tend to be looked up in sequence.
func hashPair(f, g Ref) uint32 {
	// The lowest bit of f is its complement bit, and f>>1 is the index of its node. f>>8 drops 7 more bits, so it is
	// the same for 128 consecutive nodes. These nodes share the scrambled term, and adding f>>1 gives them consecutive
	// hashes.
	const scramble = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio
	word := uint64(g)<<32 | uint64(f&1)<<31 | uint64(f>>8)
	return uint32(word*scramble>>32) + uint32(f>>1)
}

// makeNode returns the function "if v then hi else lo" in canonical form. v must be above all variables of lo and hi.
func (m *Manager) makeNode(v uint32, lo, hi Ref) Ref {
	if lo == hi {
		return lo
	}
	// The low edge must not be complemented. If it is, negate both children and the result.
	s := lo.sign()
	return m.findOrAdd(v, lo^s, hi^s) ^ s
}

// findOrAdd returns the node with the variable v and the given children, and creates it if there is none. lo must not
// be complemented, and must differ from hi. findOrAdd returns False if no node can be allocated.
func (m *Manager) findOrAdd(v uint32, lo, hi Ref) Ref {
	t := &m.tables[v]
	b := t.bucket(lo, hi)
	// Most new nodes are the first parent of the previous one. They need no search, which would miss the CPU's cache.
	if mayExist := lo.node() != m.parentless && hi.node() != m.parentless; mayExist {
		for n := *b; n != 0; {
			d := &m.nodes[n]
			if d.lo == lo && d.hi == hi {
				return refTo(n)
			}
			n = d.next
		}
	}
	n := m.alloc()
	if n == 0 {
		return False
	}
	m.nodes[n] = node{lo: lo, hi: hi, v: v, next: *b}
	*b = n
	m.parentless = n
	t.count++
	m.growIfFull(t)
	return refTo(n)
}

// alloc returns the index of an unused node. It returns 0 if the current operation must stop, either for good or to be
// retried after a garbage collection.
func (m *Manager) alloc() uint32 {
	if m.live >= m.interruptAt {
		m.reachLimit()
	}
	if m.unwinding {
		return 0
	}
	m.live++
	if n := m.firstFree; n != 0 {
		m.firstFree = m.nodes[n].next
		return n
	}
	n := len(m.nodes)
	if n == cap(m.nodes) {
		m.nodes = slices.Grow(m.nodes, n) // double the capacity
		m.cache.resize(n)
	}
	m.nodes = m.nodes[:n+1]
	return uint32(n)
}

// reachLimit is called when m.interruptAt nodes are in use, and stops the current operation. If m.interruptAt is below
// m.maxNodes, the stop is temporary: apply collects garbage and tries again. Otherwise the manager fails, unless
// raiseLimit gets it more nodes, in which case the operation goes on.
func (m *Manager) reachLimit() {
	if m.raiseLimit() {
		return
	}
	if m.interruptAt >= m.maxNodes {
		m.failNodes()
	}
	m.unwinding = true
	m.stepsToPoll = 0 // make the next call of takeStep notice the stop
}

// raiseLimit asks Options.MoreNodes for a new node limit, if the manager has reached maxNodes and has not stopped.
// It adopts the new limit if that exceeds the number of nodes in use, and reports whether it did.
func (m *Manager) raiseLimit() bool {
	if m.interruptAt < m.maxNodes || m.moreNodes == nil || m.unwinding {
		return false
	}
	more := min(m.moreNodes(), mostNodes)
	if more <= m.live {
		return false
	}
	m.maxNodes = more
	m.interruptAt = more
	m.collectAt = max(m.collectAt, more/2) // as in a new manager
	return true
}

// growIfFull makes a unique table four times as large if it has more nodes than buckets.
func (m *Manager) growIfFull(t *table) {
	if t.count > len(t.buckets) {
		m.resizeTable(t, 4*len(t.buckets))
	}
}

// insert adds the node d, which has the index n, to the table.
func (t *table) insert(n uint32, d *node) {
	b := t.bucket(d.lo, d.hi)
	d.next = *b
	*b = n
	t.count++
}

// resizeTable rehashes a unique table into size buckets. size must be a power of two.
func (m *Manager) resizeTable(t *table, size int) {
	old := t.buckets
	*t = table{buckets: make([]uint32, size)}
	for _, n := range old {
		for n != 0 {
			d := &m.nodes[n]
			next := d.next
			t.insert(n, d)
			n = next
		}
	}
}
