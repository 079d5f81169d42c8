package bdd

import "math/bits"

// cache is the lossy computed table of if-then-else: a new result overwrites the one in its slot. Conjunctions are
// stored as (f, g, False), exclusive ors as (f, g, True) and existential quantifications as (f, True, the drawn
// variables), forms that no other triple takes.
type cache struct {
	entries []entry // a power of two
}

type entry struct {
	f, g, h Ref // f is False in an empty entry
	r       Ref
}

func (c *cache) at(f, g, h Ref) *entry {
	return &c.entries[(hashPair(g, f)+uint32(h)*0x85ebca77)&uint32(len(c.entries)-1)]
}

func (c *cache) get(f, g, h Ref) (Ref, bool) {
	e := c.at(f, g, h)
	return e.r, e.f == f && e.g == g && e.h == h
}

func (c *cache) put(f, g, h, r Ref) { *c.at(f, g, h) = entry{f, g, h, r} }

// resize makes room for at least size results and keeps those there are.
func (c *cache) resize(size int) {
	if size <= len(c.entries) {
		return
	}
	old := c.entries
	c.entries = make([]entry, 1<<bits.Len(uint(size-1)))
	for _, e := range old {
		if e.f != False {
			c.put(e.f, e.g, e.h, e.r)
		}
	}
}

const pageSize = 512

// pages is an array over nodes of which only the parts in use take memory: the zero value is everywhere zero.
type pages[T any] []*[pageSize]T

// at returns the place of node n.
func (p *pages[T]) at(n uint32) *T {
	i := int(n / pageSize)
	if i >= len(*p) || (*p)[i] == nil {
		p.add(i)
	}
	return &(*p)[i][n%pageSize]
}

// add is apart from at so that the compiler puts at into its callers.
func (p *pages[T]) add(i int) {
	if i >= len(*p) {
		*p = append(*p, make(pages[T], max(i+1, 2*len(*p))-len(*p))...)
	}
	(*p)[i] = new([pageSize]T)
}
