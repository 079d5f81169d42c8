package structure

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/bdd"
)

// conjunctions holds the functions of series and services as lists of factors. In a deep chain of services the diagram of each is as large
// as all below it, and most factors are reached by many ways. So a diagram is built only on demand, with each factor once.
type conjunctions struct {
	m       *bdd.Manager
	factors map[int][]factor // by node, in the order of the variables, from the bottom up
	built   map[int]bdd.Ref
	other   func(node int) bdd.Ref // gives the function of a node that is no conjunction
}

func newConjunctions(m *bdd.Manager, other func(node int) bdd.Ref) *conjunctions {
	return &conjunctions{m, map[int][]factor{}, map[int]bdd.Ref{}, other}
}

// maxFactors limits the factors kept per node, to bound memory. A longer list is built into a diagram, which becomes a single factor.
const maxFactors = 5000

// A factor is one operand of a conjunction. Its low 32 bits hold a bdd.Ref. Its high 32 bits hold the bitwise complement of that
// function's last variable, so that factors sort from the bottom of the diagram up.
type factor uint64

// add records the function of node as the conjunction of the functions in own and those of the nodes in children.
func (c *conjunctions) add(node int, own []bdd.Ref, children []int) {
	all := lists.FlatMap(own, c.factor)
	for _, child := range children {
		if _, known := c.factors[child]; !known {
			c.factors[child] = c.factor(c.other(child))
		}
		all = append(all, c.factors[child]...)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	if c.factors[node] = all; len(all) > maxFactors {
		c.factors[node] = c.factor(c.of(node))
	}
}

// of returns the function of any node. That of a conjunction is built on first use.
func (c *conjunctions) of(node int) bdd.Ref {
	all, known := c.factors[node]
	if !known {
		return c.other(node)
	}
	if _, built := c.built[node]; !built {
		c.built[node] = c.m.Chain(lists.Map(all, func(f factor) bdd.Ref { return bdd.Ref(f) })...)
	}
	return c.built[node]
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
