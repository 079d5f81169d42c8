package bdd

import "slices"

// Family is a set of sets of elements 0, 1, 2, ...: the index of a node of a Families. It is a zero-suppressed decision diagram
// (Minato, "Zero-suppressed BDDs for set manipulation in combinatorial problems", DAC 1993), so two Families of one store are equal
// exactly when they hold the same sets.
type Family uint32

const (
	Empty Family = 0 // no set
	unit  Family = 1 // the empty set alone
)

// Families stores families of sets. Nodes are never freed, and a node is younger than its children: passes from the leaves up are
// loops over the nodes. A node takes 17 bytes, its places in the hash tables about as many again.
//
// Failure is sticky: once a limit is reached or the context ends, Err tells why and every operation returns Empty at once.
type Families struct {
	limits
	nodes   []familyNode // nodes[Empty] and nodes[unit] stand for the constants
	unit    []bool       // by node: whether it holds the empty set
	buckets []uint32     // a power of two
	cache   cache
	lost    int // cache entries overwritten since the cache last grew
}

// familyNode holds the sets of lo, and those of hi with v added. hi is not Empty; lo and hi have only elements after v.
type familyNode struct {
	lo, hi Family
	v      uint32
	next   uint32 // next node of the bucket
}

// Operation codes, the third part of a cache key.
const (
	withoutOp Ref = iota
	minusOp
)

// NewFamilies returns an empty store, bounded as a Manager is; Options.Reorder does not matter.
func NewFamilies(opts Options) *Families {
	s := &Families{limits: opts.limits()}
	s.nodes, s.unit = []familyNode{{v: noVar}, {v: noVar}}, []bool{Empty: false, unit: true}
	s.resize(1 << 10)
	return s
}

// mk returns the sets of lo, and those of hi with v added.
func (s *Families) mk(v uint32, lo, hi Family) Family {
	switch {
	case s.err != nil:
		return Empty
	case hi == Empty:
		return lo
	}
	b := &s.buckets[hashFamilies(lo, hi, v)&uint32(len(s.buckets)-1)]
	for n := *b; n != 0; n = s.nodes[n].next {
		if d := &s.nodes[n]; d.lo == lo && d.hi == hi && d.v == v {
			return Family(n)
		}
	}
	if len(s.nodes) >= s.maxNodes {
		s.failNodes()
		return Empty
	}
	n := uint32(len(s.nodes))
	s.nodes, s.unit = append(s.nodes, familyNode{lo, hi, v, *b}), append(s.unit, s.unit[lo])
	*b = n
	if len(s.nodes) > len(s.buckets) {
		s.resize(2 * len(s.buckets))
	}
	return Family(n)
}

func hashFamilies(f, g Family, h uint32) uint32 {
	return uint32((uint64(f)<<32|uint64(g))*0x9e3779b97f4a7c15>>32) ^ h*0x85ebca77
}

// resize makes room for more nodes.
func (s *Families) resize(size int) {
	s.buckets = make([]uint32, size)
	for n := 2; n < len(s.nodes); n++ {
		d := &s.nodes[n]
		b := &s.buckets[hashFamilies(d.lo, d.hi, d.v)&uint32(size-1)]
		d.next, *b = *b, uint32(n)
	}
	s.cache.resize(size)
	s.lost = 0
}

// remember keeps a result unless it was cut short.
func (s *Families) remember(f, g Family, op Ref, r Family) Family {
	if s.err != nil {
		return Empty
	}
	e := s.cache.at(Ref(f), Ref(g), op)
	if e.f != False {
		s.lost++
	}
	*e = entry{Ref(f), Ref(g), op, Ref(r)}
	// Few nodes can need many cache entries: k of n has about n² nodes, and n⁴ pairs of them.
	if size := len(s.cache.entries); s.lost > size && size < 1<<22 {
		s.cache.resize(2 * size)
		s.lost = 0
	}
	return r
}

// Without returns the sets of f that contain no set of g.
func (s *Families) Without(f, g Family) Family {
	switch {
	case f == Empty, g == unit, f == g:
		return Empty
	case g == Empty:
		return f
	case f == unit && s.unit[g]:
		return Empty
	case f == unit:
		return f
	}
	if r, ok := s.cache.get(Ref(f), Ref(g), withoutOp); ok {
		return Family(r)
	}
	if !s.step() {
		return Empty
	}
	a, b := s.nodes[f], s.nodes[g]
	var r Family
	switch {
	case a.v < b.v:
		lo := s.Without(a.lo, g)
		r = s.mk(a.v, lo, s.Without(a.hi, g))
	case a.v > b.v:
		r = s.Without(f, b.lo)
	default:
		lo := s.Without(a.lo, b.lo)
		r = s.mk(a.v, lo, s.Without(s.Without(a.hi, b.lo), b.hi))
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
	if !s.step() {
		return Empty
	}
	a, b := s.nodes[f], s.nodes[g]
	var r Family
	switch {
	case a.v < b.v:
		r = s.mk(a.v, s.Minus(a.lo, g), a.hi)
	case a.v > b.v:
		r = s.Minus(f, b.lo)
	default:
		lo := s.Minus(a.lo, b.lo)
		r = s.mk(a.v, lo, s.Minus(a.hi, b.hi))
	}
	return s.remember(f, g, minusOp, r)
}

// foldFamily works out a value for each node of f from those of its children, and returns them by node.
func foldFamily[T any](s *Families, f Family, ofEmpty, ofUnit T, value func(d *familyNode, lo, hi T) T) []T {
	values := make([]T, max(f+1, 2))
	values[Empty], values[unit] = ofEmpty, ofUnit
	for _, n := range s.below(f) {
		d := &s.nodes[n]
		values[n] = value(d, values[d.lo], values[d.hi])
	}
	return values
}

// below lists the nodes of f, children before parents, the constants left out.
func (s *Families) below(f Family) []Family {
	marked := make([]bool, f+1)
	marked[f] = true
	var found []Family
	for n := f; n > unit; n-- {
		if marked[n] {
			marked[s.nodes[n].lo], marked[s.nodes[n].hi] = true, true
			found = append(found, n)
		}
	}
	slices.Reverse(found)
	return found
}
