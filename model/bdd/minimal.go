package bdd

import "fmt"

// A Choice says how a group of variables is read where functions become families of sets: by its Cases. In the first of Values the group
// is at rest. The others are its elements; cases that the functions at hand do not tell apart may be given as one.
//
// The elements of a list of choices, from top to bottom of the order, are numbered through: those of the first choice, of the second, ...
type Choice struct {
	Group  int // by its first variable
	Values []int
}

// converter is the state of one conversion from a function to a family. While it lasts nothing of the manager is reclaimed or reordered,
// so that what is left of a function stays valid.
type converter struct {
	*Families
	m       *Manager
	choices []Choice
	index   []int32           // of the choice by group, or -1
	first   []uint32          // first element of each choice
	most    int               // nodes that the manager may have
	done    pages[Family]     // results by function, plus one
	limited map[uint64]Family // results for a limited number of elements, by function and number
}

func (s *Families) newConverter(m *Manager, choices []Choice) *converter {
	c := &converter{Families: s, m: m, choices: choices, index: make([]int32, m.Vars()), first: make([]uint32, len(choices)), most: m.live + s.maxNodes, limited: map[uint64]Family{}}
	for i := range c.index {
		c.index[i] = -1
	}
	elements := 0
	for i, choice := range choices {
		if i > 0 && m.level[choice.Group] < m.level[choices[i-1].Group] {
			panic("bdd: choices are not in the order of the variables")
		}
		c.index[choice.Group] = int32(i)
		c.first[i] = uint32(elements)
		elements += len(choice.Values) - 1
	}
	return c
}

const unbounded = 1<<16 - 1 // elements of a set: no limit

// open begins to convert f, for sets of up to most elements. It returns the topmost choice of f and the cofactor for
// each of its values, appended to room; or, if the result r is known already, no cofactors.
//
// An error of the manager becomes that of the families. Their node limit also applies to the nodes that the conversion
// makes in the manager, and is reached well before the manager's own, so that a failed conversion leaves the manager
// usable.
func (c *converter) open(f Ref, most int, room []Ref) (choice int, left []Ref, r Family) {
	switch {
	case c.err != nil:
		return 0, nil, Empty
	case f.constant():
		return 0, nil, Family(f) // Empty or unit
	}
	if most == unbounded {
		if r := *c.done.at(uint32(f)); r != 0 {
			return 0, nil, r - 1
		}
	} else if r, ok := c.limited[uint64(f)<<16|uint64(most)]; ok {
		return 0, nil, r
	}
	if c.m.err != nil {
		c.fail(c.m.err)
	} else if c.m.live > min(c.most, c.m.maxNodes*3/4) {
		c.failNodes()
	}
	if !c.step() {
		return 0, nil, Empty
	}
	g := c.m.groups[c.m.nodes[f.node()].v]
	if c.index[g.first] < 0 {
		panic(fmt.Sprintf("bdd: no choice for the group of variable %d", g.first))
	}
	choice = int(c.index[g.first])
	var cases [8]Ref
	all := c.m.Cases(f, int(g.first), int(g.size), cases[:0])
	for _, i := range c.choices[choice].Values {
		room = append(room, all[i])
	}
	return choice, room, Empty
}

// close notes the result for f.
func (c *converter) close(f Ref, most int, r Family) Family {
	switch {
	case c.err != nil:
		return Empty
	case most == unbounded:
		*c.done.at(uint32(f)) = r + 1
	default:
		c.limited[uint64(f)<<16|uint64(most)] = r
	}
	return r
}

// Minimal returns the minimal solutions of f: the smallest sets of elements such that f holds when these are chosen and everything else
// is at rest. With most >= 0 only sets of up to so many elements are looked for.
//
// For a coherent f, one that no further element can make false, these are its minimal cut sets (Rauzy, "New algorithms for fault trees
// analysis", Reliability Engineering and System Safety 40, 1993). For others they are those of the smallest coherent function above f,
// in which any set that contains a solution is one.
func (s *Families) Minimal(m *Manager, f Ref, choices []Choice, most int) Family {
	if most < 0 {
		most = unbounded
	}
	return s.newConverter(m, choices).minimal(f, min(most, unbounded))
}

func (c *converter) minimal(f Ref, most int) Family {
	var room [8]Ref
	choice, left, r := c.open(f, most, room[:0])
	if left == nil {
		return r
	}
	none := c.minimal(left[0], most)
	r = none
	if most > 0 && none != unit {
		more := most
		if most < unbounded {
			more--
		}
		for k := len(left) - 1; k > 0; k-- {
			if left[k] != left[0] {
				some := c.Without(c.minimal(left[k], more), none)
				r = c.mk(c.first[choice]+uint32(k-1), r, some)
			}
		}
	}
	return c.close(f, most, r)
}

// Paths returns the smallest sets of groups such that f holds while these are at rest, whatever the others do. The elements are the
// numbers of the choices. For a coherent function these are its minimal path sets.
func (s *Families) Paths(m *Manager, f Ref, choices []Choice) Family {
	return s.newConverter(m, choices).paths(f)
}

func (c *converter) paths(f Ref) Family {
	var room [8]Ref
	choice, left, r := c.open(f, unbounded, room[:0])
	if left == nil {
		return r
	}
	whatever := left[0]
	for _, g := range left[1:] {
		whatever = c.m.and(whatever, g)
	}
	without := c.paths(whatever)
	return c.close(f, unbounded, c.mk(uint32(choice), without, c.Without(c.paths(left[0]), without)))
}

// Primes returns the prime implicants of f: the smallest sets of literals that make f hold whatever the others are. Element 2i is
// that choice i has its second value, 2i+1 that it is at rest. Every choice must have two values.
//
// For "if x then f1 else f0" those without x are the primes of f0 and f1 together, those with x the other primes of f1, those with its
// negation the other primes of f0 (Coudert, Madre, "Implicit and incremental computation of primes and essential primes of Boolean
// functions", DAC 1992).
func (s *Families) Primes(m *Manager, f Ref, choices []Choice) Family {
	for _, c := range choices {
		if len(c.Values) != 2 {
			panic("bdd: prime implicants are of two-valued choices")
		}
	}
	return s.newConverter(m, choices).primes(f)
}

func (c *converter) primes(f Ref) Family {
	var room [2]Ref
	choice, left, r := c.open(f, unbounded, room[:0])
	if left == nil {
		return r
	}
	both := c.primes(c.m.and(left[0], left[1]))
	r = c.mk(2*uint32(choice)+1, both, c.Minus(c.primes(left[0]), both))
	return c.close(f, unbounded, c.mk(2*uint32(choice), r, c.Minus(c.primes(left[1]), both)))
}

// Coherent reports whether f stays true whenever more groups leave their rest.
func (m *Manager) Coherent(f Ref, choices []Choice) bool {
	return NewFamilies(Options{Context: m.ctx}).newConverter(m, choices).coherent(f)
}

func (c *converter) coherent(f Ref) bool {
	var room [8]Ref
	_, left, _ := c.open(f, unbounded, room[:0])
	if left == nil {
		return c.err == nil
	}
	c.close(f, unbounded, unit)
	for _, g := range left[1:] {
		if c.m.and(left[0], g.Not()) != False || !c.coherent(g) {
			return false
		}
	}
	return c.coherent(left[0])
}
