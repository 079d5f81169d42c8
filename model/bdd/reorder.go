package bdd

import "slices"

// Reorder changes the order of the variables to make the diagrams smaller. It invalidates all functions except those
// that are protected or were created since the last Collect.
func (m *Manager) Reorder() {
	if m.err == nil {
		m.reclaim(nil)
		m.sift(nil)
	}
}

// The limits on sifting. Work is the number of visits to nodes, divided by the number of nodes at the start.
const (
	maxSiftWork = 100 // sifting ends after this much work

	// Sifting is fruitless if the diagrams still have more than fruitlessFraction of their initial size after
	// maxFruitlessWork. It then ends early.
	maxFruitlessWork  = 20
	fruitlessFraction = 0.99

	maxSiftGrowth = 1.1 // a group stops moving in one direction once the size exceeds the best by this factor
)

// A sifter holds the state of one reordering by sifting. Each [group] of variables in turn is moved through all
// positions, and is left at the best one (Rudell, "Dynamic variable ordering for ordered binary decision diagrams",
// ICCAD 1993). All functions keep their Ref.
//
// During sifting, nodes have reference counts. So a node is freed as soon as a swap removes its last parent, and
// Manager.live is always the exact size of the diagrams.
type sifter struct {
	*Manager
	refs  []uint32 // by node: the number of edges to it, plus 1 if it is a root of the garbage collector
	order []group  // from top to bottom
	moved []uint32 // the nodes that the current swap rewrites
	work  int      // the number of nodes visited so far

	// interactionSets divides the variables into sets, so that no function depends on variables from two sets. Swapping
	// variables from different sets therefore changes no node. It is a union-find forest that holds the parent of each
	// variable.
	interactionSets []int32
}

// sift moves each group of variables that is in use to its best position, from the bottom group up. It stops early if
// that takes too much work or the context is canceled. It clears the cache of operations. The functions in more are
// kept, in addition to the roots of the garbage collector.
//
// The caller must have just called reclaim, so that no garbage and no cached probabilities remain.
func (m *Manager) sift(more []Ref) {
	s := m.newSifter(more)
	m.interruptAt = mostNodes // lift the node limit, because a swap cannot be interrupted
	start := m.live
	// Start with the bottom group.
	for _, g := range slices.Backward(slices.Clone(s.order)) {
		if err := m.ctx.Err(); err != nil {
			m.fail(err)
			break
		}
		tooMuchWork := s.work > maxSiftWork*start
		noProgress := s.work > maxFruitlessWork*start && float64(m.live) > fruitlessFraction*float64(start)
		if tooMuchWork || noProgress {
			break
		}
		if s.inUse(g) {
			s.siftGroup(g)
		}
	}
	m.interruptAt = m.maxNodes
	clear(m.cache.entries)
	m.liveAfterCollection = m.live
}

// newSifter returns a sifter, which reorders the variables to shrink the diagrams. It counts the references to each
// node, finds the variables that interact, and lists the groups in order. The functions in more are extra roots.
func (m *Manager) newSifter(more []Ref) *sifter {
	s := &sifter{
		Manager:         m,
		refs:            make([]uint32, len(m.nodes), cap(m.nodes)),
		interactionSets: make([]int32, m.Vars()),
	}
	// The variables of a group start out in the same interaction set.
	for v, g := range m.groups {
		s.interactionSets[v] = g.first
	}
	for _, d := range m.nodes[constantNode+1:] {
		if d.v == noVar { // a free node
			continue
		}
		for _, child := range [...]Ref{d.lo, d.hi} {
			s.refs[child.node()]++
			if !child.isConstant() { // the variables of a node and of its child interact
				s.joinInteractionSets(d.v, m.topVar(child))
			}
		}
	}
	// Point each variable directly at its representative, so that swap can compare the entries.
	for v := range s.interactionSets {
		s.interactionSets[v] = int32(s.interactionSet(uint32(v)))
	}
	m.eachRoot(more, func(n uint32) {
		if m.mark(n) { // count each root only once
			s.refs[n]++
		}
	})
	clear(m.marks)
	for l := 0; l < len(m.varAt); {
		g := m.groups[m.varAt[l]]
		s.order = append(s.order, g)
		l += int(g.size)
	}
	return s
}

// joinInteractionSets merges the interaction sets of the variables a and b.
func (s *sifter) joinInteractionSets(a, b uint32) {
	rootA, rootB := s.interactionSet(a), s.interactionSet(b)
	s.interactionSets[rootA] = int32(rootB)
}

// interactionSet returns the variable that represents the interaction set of v, which is the root of its tree.
func (s *sifter) interactionSet(v uint32) uint32 {
	for s.interactionSets[v] != int32(v) {
		s.interactionSets[v] = s.interactionSets[s.interactionSets[v]] // shorten the path for the next search
		v = uint32(s.interactionSets[v])
	}
	return v
}

// inUse reports whether a function other than the variables themselves depends on a variable of the group g.
func (s *sifter) inUse(g group) bool {
	for v := g.first; v < g.first+g.size; v++ {
		if !s.unused(uint32(v)) {
			return true
		}
	}
	return false
}

// unused reports whether no function depends on the variable v, except the variable itself.
func (s *sifter) unused(v uint32) bool {
	if s.tables[v].count != 1 {
		return false
	}
	// Every variable has a node for its literal, "if v then True else False". That node is a root of the garbage
	// collector, which accounts for one reference. Any further reference comes from another function.
	literal := s.findOrAdd(v, False, True)
	return s.refs[literal.node()] == 1
}

// nodesIn returns the total number of nodes that have a variable of the group g.
func (s *sifter) nodesIn(g group) int {
	n := 0
	for v := g.first; v < g.first+g.size; v++ {
		n += s.tables[v].count
	}
	return n
}

// siftGroup moves the group g to the position in the order at which the diagrams are smallest. It searches toward the
// nearer end first, and then toward the other end.
func (s *sifter) siftGroup(g group) {
	at := slices.Index(s.order, g)
	best := placement{at: at, size: s.live}
	if at < len(s.order)/2 {
		at = s.siftUp(at, &best)
		at = s.siftDown(at, &best)
	} else {
		at = s.siftDown(at, &best)
		at = s.siftUp(at, &best)
	}
	// Move the group back to the best position.
	for ; at < best.at; at++ {
		s.swapGroups(at)
	}
	for ; at > best.at; at-- {
		s.swapGroups(at - 1)
	}
}

// A placement is a position of a group in the order, with the total number of nodes if the group is there.
type placement struct{ at, size int }

// offer replaces b with the given position and size, if that size is smaller.
func (b *placement) offer(at, size int) {
	if size < b.size {
		*b = placement{at: at, size: size}
	}
}

// siftDown moves the group at position at downward one step at a time, and offers each position to best. It returns the
// final position. It stops early if no lower position can beat best, or if the diagrams grow too much.
func (s *sifter) siftDown(at int, best *placement) int {
	// A swap frees only nodes of the lower variable. So at best, the moving group removes all nodes of the groups that
	// it has yet to pass.
	removable := 0
	for _, g := range s.order[at+1:] {
		removable += s.nodesIn(g)
	}
	for at < len(s.order)-1 && s.live-removable < best.size && s.mayKeepMoving(best) {
		removable -= s.nodesIn(s.order[at+1]) // the group that is passed next
		s.swapGroups(at)
		at++
		best.offer(at, s.live)
	}
	return at
}

// siftUp moves the group at position at upward one step at a time, and offers each position to best. It returns the
// final position. It stops early if no higher position can beat best, or if the diagrams grow too much.
func (s *sifter) siftUp(at int, best *placement) int {
	// A swap changes only the nodes of its two variables. So at best, the moving group removes its own nodes and all
	// nodes of the groups that it has yet to pass.
	removable := 0
	for _, g := range s.order[:at+1] {
		removable += s.nodesIn(g)
	}
	for at > 0 && s.live-removable < best.size && s.mayKeepMoving(best) {
		passedNodes := s.nodesIn(s.order[at-1])
		ownNodesBefore := s.nodesIn(s.order[at])
		s.swapGroups(at - 1)
		at--
		ownNodesAfter := s.nodesIn(s.order[at])
		removable -= passedNodes
		removable += ownNodesAfter - ownNodesBefore
		best.offer(at, s.live)
	}
	return at
}

// mayKeepMoving reports whether sifting should continue in its current direction. It should not if the diagrams are
// more than 10% larger than at the best position, or if the context is canceled.
func (s *sifter) mayKeepMoving(best *placement) bool {
	return s.ctx.Err() == nil && float64(s.live) <= maxSiftGrowth*float64(best.size)
}

// swapGroups exchanges the groups at the positions at and at+1 of the order.
func (s *sifter) swapGroups(at int) {
	a, b := s.order[at], s.order[at+1]
	s.order[at], s.order[at+1] = b, a
	base := s.level[a.first]
	// Move each variable of a, from the last to the first, down past all variables of b.
	for i := a.size - 1; i >= 0; i-- {
		for j := range b.size {
			s.swap(base + i + j)
		}
	}
}

// swap exchanges the variable x at level l with the variable y below it, and keeps the meaning of every Ref.
//
// A node of x that depends on y is rewritten in place as a node of y, using the identity
//
//	if x then (if y then f11 else f10) else (if y then f01 else f00)
//	= if y then (if x then f11 else f01) else (if x then f10 else f00)
//
// All other nodes stay as they are.
func (s *sifter) swap(l int32) {
	x, y := uint32(s.varAt[l]), uint32(s.varAt[l+1])
	s.varAt[l], s.varAt[l+1] = int32(y), int32(x)
	s.level[x], s.level[y] = l+1, l
	// If no function depends on both variables, no node changes.
	if s.interactionSets[x] != s.interactionSets[y] || s.unused(x) || s.unused(y) {
		return
	}

	s.unlinkDependents(x, y)
	// Rewrite the unlinked nodes as nodes of y.
	for _, n := range s.moved {
		d := s.nodes[n]
		f00, f01 := s.branches(d.lo, y)
		f10, f11 := s.branches(d.hi, y)
		lo := s.referTo(x, f00, f10)
		hi := s.referTo(x, f01, f11)
		s.unrefer(d.lo.node())
		s.unrefer(d.hi.node())
		s.nodes[n] = node{lo: lo, hi: hi, v: y}
		s.parentless = noNode
		s.tables[y].insert(n, &s.nodes[n])
		s.growIfFull(&s.tables[y])
	}

	s.shrinkIfSparse(&s.tables[x])
	s.shrinkIfSparse(&s.tables[y])
}

// unlinkDependents removes the nodes of x that have a child with the variable y from the unique table of x. It lists
// them in s.moved.
func (s *sifter) unlinkDependents(x, y uint32) {
	s.moved = s.moved[:0]
	t := &s.tables[x]
	s.work += t.count
	for i := range t.buckets {
		// link points to the place that holds the index of the current node: the bucket, or the previous node.
		for link := &t.buckets[i]; *link != 0; {
			n := *link
			d := &s.nodes[n]
			dependsOnY := s.topVar(d.lo) == y || s.topVar(d.hi) == y
			if !dependsOnY {
				link = &d.next
				continue
			}
			*link = d.next
			t.count--
			s.moved = append(s.moved, n)
		}
	}
}

// shrinkIfSparse cuts a unique table to a quarter of its size if it is less than an eighth full. That speeds up swap,
// which visits every bucket.
func (s *sifter) shrinkIfSparse(t *table) {
	if size := len(t.buckets); size > minBuckets && 8*t.count < size {
		s.resizeTable(t, size/4)
	}
}

// branches returns f with the variable y set to false, and to true. If f depends on y, y must be its top variable.
func (s *sifter) branches(f Ref, y uint32) (f0, f1 Ref) {
	d := &s.nodes[f.node()]
	if d.v != y {
		return f, f
	}
	return d.lo ^ f.sign(), d.hi ^ f.sign()
}

// referTo returns the function "if x then f1 else f0", and adds 1 to its reference count. If it has to create a node,
// it also counts the new references to f0 and f1.
func (s *sifter) referTo(x uint32, f0, f1 Ref) Ref {
	before := s.live
	f := s.makeNode(x, f0, f1)
	if created := s.live > before; created {
		if n := len(s.nodes); n > len(s.refs) {
			s.refs = append(s.refs, make([]uint32, n-len(s.refs))...)
		}
		s.refs[f0.node()]++
		s.refs[f1.node()]++
	}
	s.refs[f.node()]++
	return f
}

// unrefer subtracts 1 from the reference count of node n. If the count reaches 0, it frees the node and drops its
// children.
func (s *sifter) unrefer(n uint32) {
	s.refs[n]--
	if n == constantNode || s.refs[n] != 0 { // the constant is never freed
		return
	}
	d := s.nodes[n]
	// Unlink the node from its hash chain.
	link := s.tables[d.v].bucket(d.lo, d.hi)
	for *link != n {
		link = &s.nodes[*link].next
	}
	*link = d.next
	s.tables[d.v].count--
	s.freeNode(n)
	s.live--
	s.unrefer(d.lo.node())
	s.unrefer(d.hi.node())
}
