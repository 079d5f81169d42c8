package structure

import (
	"slices"

	"nines/model/bdd"
)

// conjunctions holds the functions of series and services as lists of factors. In a deep chain of services the diagram of each is as large
// as all below it, and most factors are reached by many ways. So a diagram is built only on demand, with each factor once.
type conjunctions struct {
	m       *bdd.Manager
	factors map[int][]factor // by node, in the order of the variables, from the bottom up
	built   map[int]bdd.Ref
}

// maxFactors limits the factors kept per node, to bound memory. A longer list is built into a diagram, which becomes a single factor.
const maxFactors = 5000

// A factor is one operand of a conjunction. Its low 32 bits hold a bdd.Ref. Its high 32 bits hold the bitwise complement of that
// function's last variable, so that factors sort from the bottom of the diagram up.
type factor uint64

// add records the function of node as the conjunction of the functions in own and those of the nodes in others. It calls of to get the
// function of a node whose factors are not yet known.
func (c *conjunctions) add(node int, own []bdd.Ref, others []int, of func(int) bdd.Ref) {
	if c.factors == nil {
		c.factors, c.built = map[int][]factor{}, map[int]bdd.Ref{}
	}
	var all []factor
	for _, f := range own {
		all = append(all, c.factor(f)...)
	}
	for _, other := range others {
		if _, known := c.factors[other]; !known {
			c.factors[other] = c.factor(of(other))
		}
		all = append(all, c.factors[other]...)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	if c.factors[node] = all; len(all) > maxFactors {
		f, _ := c.function(node)
		c.factors[node] = c.factor(f)
	}
}

// function returns the conjunction of the factors of node, and builds it on first use. It returns false if no factors are recorded for node.
func (c *conjunctions) function(node int) (f bdd.Ref, known bool) {
	if f, known = c.built[node]; known {
		return f, true
	}
	all, known := c.factors[node]
	if !known {
		return bdd.False, false
	}
	c.built[node] = c.m.Chain(Each(all, func(f factor) bdd.Ref { return bdd.Ref(f) })...)
	return c.built[node], true
}

// factor returns a function as a list of one factor, or of none if it is true.
func (c *conjunctions) factor(f bdd.Ref) []factor {
	if f == bdd.True {
		return nil
	}
	last := 0
	if s := c.m.Support(f); len(s) > 0 {
		last = s[len(s)-1]
	}
	return []factor{factor(^uint32(last))<<32 | factor(f)}
}
