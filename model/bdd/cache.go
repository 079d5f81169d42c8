package bdd

import "math/bits"

// A cache is the computed table of a BDD package: it remembers the results of recent operations on Boolean functions
// (Refs). It is lossy, so a new result overwrites the one in its slot.
//
// The key (f, g, h) means "if f then g else h". Such operations are normalized first, so none of the three is ever a
// constant. Other operations can therefore share the cache by putting a constant in their keys:
//
//	(f, g, andMarker)        f and g
//	(f, g, xorMarker)        f xor g
//	(f, existsMarker, vars)  f with the variables in the conjunction vars quantified existentially
type cache struct {
	entries []entry // the length is a power of two
}

// The constants that mark the operation in a cache key.
const (
	andMarker    = False // in third place
	xorMarker    = True  // in third place
	existsMarker = True  // in second place
)

// An entry is one slot of a cache.
type entry struct {
	f, g, h Ref // the key; f is False in an empty slot
	result  Ref // the result
}

// at returns the slot for a key. The slot may hold another key.
func (c *cache) at(f, g, h Ref) *entry {
	const spread = 0x85ebca77 // an odd multiplier that spreads the bits of h
	hash := hashPair(g, f) + uint32(h)*spread
	return &c.entries[hash&uint32(len(c.entries)-1)] // hash modulo the length, which is a power of two
}

// get returns the result for a key, and whether the cache has it.
func (c *cache) get(f, g, h Ref) (Ref, bool) {
	e := c.at(f, g, h)
	return e.result, e.f == f && e.g == g && e.h == h
}

// put stores the result r for a key, and evicts whatever was in its slot.
func (c *cache) put(f, g, h, r Ref) {
	*c.at(f, g, h) = entry{f: f, g: g, h: h, result: r}
}

// resize grows the cache to at least size slots, and keeps its results.
func (c *cache) resize(size int) {
	if size <= len(c.entries) {
		return
	}
	old := c.entries
	// Round size up to a power of two.
	c.entries = make([]entry, 1<<bits.Len(uint(size-1)))
	for _, e := range old {
		if e.f != False {
			c.put(e.f, e.g, e.h, e.result)
		}
	}
}

// pageSize is the number of elements in one page of a pages array.
const pageSize = 512

// A pages value is a sparse array that is indexed by node. It allocates memory one page at a time, on first use. The
// zero value is an array of zeros.
type pages[T any] []*[pageSize]T

// at returns a pointer to element n. The pointer stays valid when the array grows.
func (p *pages[T]) at(n uint32) *T {
	i := int(n / pageSize)
	if i >= len(*p) || (*p)[i] == nil {
		p.add(i)
	}
	return &(*p)[i][n%pageSize]
}

// add allocates page i. It is a separate function so that the compiler can inline at.
func (p *pages[T]) add(i int) {
	if i >= len(*p) {
		length := max(i+1, 2*len(*p))
		*p = append(*p, make(pages[T], length-len(*p))...)
	}
	(*p)[i] = new([pageSize]T)
}
