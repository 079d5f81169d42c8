package bdd

import "slices"

// A Family is a set of sets of the elements 0, 1, 2, ... It is the index of a node in a Families, which stores it as a
// zero-suppressed decision diagram (Minato, "Zero-suppressed BDDs for set manipulation in combinatorial problems", DAC
// 1993). Two Family values from one store are equal exactly if they hold the same sets.
type Family uint32

const (
	Empty Family = 0 // the family without any sets
	unit  Family = 1 // the family that holds only the empty set
)

// Families stores families of sets. Nodes are never freed, and each has a higher index than its children, so a
// bottom-up pass is a simple loop. A node needs 17 bytes, and about as much again in hash tables.
//
// Errors are sticky. Once a limit is reached or the context is canceled, every operation returns Empty at once, and Err
// returns the reason.
type Families struct {
	limits
	nodes       []familyNode // nodes[Empty] and nodes[unit] are the constants
	hasEmptySet []bool       // by node: its family contains the empty set
	buckets     []uint32     // the unique table; the length is a power of two
	cache       cache
	evictions   int // the number of cache entries overwritten since the cache last grew
}

// A familyNode splits a family by its smallest element v. lo holds the sets that do not contain v. hi holds the sets
// that do, with v removed. hi is never Empty.
type familyNode struct {
	lo, hi Family
	v      uint32
	next   uint32 // the next node in the same hash bucket
}

// The operation codes, which are the third part of a cache key.
const (
	withoutOp Ref = iota
	minusOp
)

// NewFamilies returns an empty store for families of sets, such as minimal cut sets. The options limit it as they do a
// Manager, and Options.Reorder is ignored.
func NewFamilies(opts Options) *Families {
	s := &Families{
		limits:      opts.limits(),
		nodes:       []familyNode{Empty: {v: noVar}, unit: {v: noVar}},
		hasEmptySet: []bool{Empty: false, unit: true},
	}
	s.resize(initialSize)
	return s
}

// makeNode returns the family of all sets in lo, and all sets in hi with the element v added. v must be smaller than
// every element in lo and hi. It returns Empty if the store has failed, or if a new node would exceed the limit.
func (s *Families) makeNode(v uint32, lo, hi Family) Family {
	switch {
	case s.err != nil:
		return Empty
	case hi == Empty:
		return lo
	}
	// Look for the node in its hash bucket, so that equal families share one node.
	b := &s.buckets[hashFamilies(lo, hi, v)&uint32(len(s.buckets)-1)]
	for n := *b; n != 0; n = s.nodes[n].next { // 0 ends the chain
		if d := &s.nodes[n]; d.lo == lo && d.hi == hi && d.v == v {
			return Family(n)
		}
	}
	if len(s.nodes) >= s.maxNodes {
		s.failNodes()
		return Empty
	}
	n := uint32(len(s.nodes))
	s.nodes = append(s.nodes, familyNode{lo: lo, hi: hi, v: v, next: *b})
	s.hasEmptySet = append(s.hasEmptySet, s.hasEmptySet[lo]) // the sets from hi contain v, so they are not empty
	*b = n
	if len(s.nodes) > len(s.buckets) {
		s.resize(2 * len(s.buckets))
	}
	return Family(n)
}

// hashFamilies returns the hash of a node with the children lo and hi and the element v.
func hashFamilies(lo, hi Family, v uint32) uint32 {
	const spread64, spread32 = 0x9e3779b97f4a7c15, 0x85ebca77 // odd multipliers that spread the bits
	children := uint64(lo)<<32 | uint64(hi)
	return uint32((children*spread64)>>32) ^ (v * spread32)
}

// resize rehashes the unique table into size buckets, and grows the cache to match. size must be a power of two.
func (s *Families) resize(size int) {
	s.buckets = make([]uint32, size)
	for n := 2; n < len(s.nodes); n++ { // nodes 0 and 1 are the constants
		d := &s.nodes[n]
		b := &s.buckets[hashFamilies(d.lo, d.hi, d.v)&uint32(size-1)]
		d.next = *b
		*b = uint32(n)
	}
	s.cache.resize(size)
	s.evictions = 0
}

// remember caches r as the result of the operation op on f and g, and returns r. If the store has failed, it returns
// Empty and caches nothing. The cache type is shared with Manager, so it holds each number as a Ref.
func (s *Families) remember(f, g Family, op Ref, r Family) Family {
	if s.err != nil {
		return Empty
	}
	e := s.cache.at(Ref(f), Ref(g), op)
	if e.f != False { // the slot is in use
		s.evictions++
	}
	*e = entry{f: Ref(f), g: Ref(g), h: op, result: Ref(r)}
	// Grow the cache if it thrashes. Operations cache pairs of nodes, so they can need far more entries than there
	// are nodes.
	const maxCacheSize = 1 << 22
	if size := len(s.cache.entries); s.evictions > size && size < maxCacheSize {
		s.cache.resize(2 * size)
		s.evictions = 0
	}
	return r
}

// Without returns the sets in f that are not supersets of any set in g.
func (s *Families) Without(f, g Family) Family {
	switch {
	case f == Empty, g == unit, f == g: // every set contains the empty set, and itself
		return Empty
	case g == Empty:
		return f
	case f == unit: // the empty set contains only itself
		if s.hasEmptySet[g] {
			return Empty
		}
		return f
	}
	if r, ok := s.cache.get(Ref(f), Ref(g), withoutOp); ok {
		return Family(r)
	}
	if !s.takeStep() {
		return Empty
	}
	// Split both families by the smallest element v that occurs in either. The sets without v are in lo, and the sets
	// with v are in hi.
	fNode, gNode := s.nodes[f], s.nodes[g]
	var r Family
	switch {
	case fNode.v < gNode.v:
		// Only f has v, so v does not affect which sets are supersets.
		lo := s.Without(fNode.lo, g)
		r = s.makeNode(fNode.v, lo, s.Without(fNode.hi, g))
	case fNode.v > gNode.v:
		// Only g has v. No set in f is a superset of a set with v, so ignore gNode.hi.
		r = s.Without(f, gNode.lo)
	default:
		// Both have v. A set without v can be a superset only of sets without v. A set with v can be a superset of
		// either kind.
		lo := s.Without(fNode.lo, gNode.lo)
		hi := s.Without(fNode.hi, gNode.lo)
		hi = s.Without(hi, gNode.hi)
		r = s.makeNode(fNode.v, lo, hi)
	}
	return s.remember(f, g, withoutOp, r)
}

// Minus returns the sets of f that are not in g.
func (s *Families) Minus(f, g Family) Family {
	switch {
	case f == Empty, f == g:
		return Empty
	case g == Empty:
		return f
	}
	if r, ok := s.cache.get(Ref(f), Ref(g), minusOp); ok {
		return Family(r)
	}
	if !s.takeStep() {
		return Empty
	}
	// Split both families by the smallest element v that occurs in either, as in Without.
	fNode, gNode := s.nodes[f], s.nodes[g]
	var r Family
	switch {
	case fNode.v < gNode.v: // only f has v, so all its sets with v remain
		r = s.makeNode(fNode.v, s.Minus(fNode.lo, g), fNode.hi)
	case fNode.v > gNode.v: // only g has v, so its sets with v remove nothing
		r = s.Minus(f, gNode.lo)
	default: // both have v
		lo := s.Minus(fNode.lo, gNode.lo)
		r = s.makeNode(fNode.v, lo, s.Minus(fNode.hi, gNode.hi))
	}
	return s.remember(f, g, minusOp, r)
}

// foldFamily calculates a value for each node of f from the values of its children, and returns the values by node.
// The family without sets has the value ofEmpty, and the family with only the empty set has the value ofUnit.
func foldFamily[T any](s *Families, f Family, ofEmpty, ofUnit T, value func(d *familyNode, lo, hi T) T) []T {
	values := make([]T, max(f, unit)+1) // no node of f has a higher index than f itself
	values[Empty] = ofEmpty
	values[unit] = ofUnit
	for _, n := range s.nodesOf(f) {
		d := &s.nodes[n]
		values[n] = value(d, values[d.lo], values[d.hi])
	}
	return values
}

// nodesOf lists the nodes of f without the constants, children before parents.
func (s *Families) nodesOf(f Family) []Family {
	marked := make([]bool, f+1)
	marked[f] = true
	var found []Family
	for n := f; n > unit; n-- {
		if marked[n] {
			marked[s.nodes[n].lo] = true
			marked[s.nodes[n].hi] = true
			found = append(found, n)
		}
	}
	slices.Reverse(found)
	return found
}
