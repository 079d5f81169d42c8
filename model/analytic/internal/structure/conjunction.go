package structure

import (
	"slices"

	"nines/model/bdd"
)

// conjunctions holds the Boolean functions of the system's nodes, in the decision diagram m. A series or a service
// needs all its children, so its function is a conjunction (an AND). It is stored as a list of its operands, called
// factors.
//
// Building a diagram for every node would be wasteful. Suppose that service a needs b, b needs c, and so on. The
// diagram of a then contains as much as all the others together. Also, many services need the same database, so the
// same factor arrives by many paths. The lists therefore hold each factor once, and a diagram is built only on demand.
type conjunctions struct {
	m              *bdd.Manager
	factors        map[int][]factor       // by node, in the order of the variables, from the bottom up
	built          map[int]bdd.Ref        // by node: the diagrams built so far
	nonConjunction func(node int) bdd.Ref // returns the function of a node that is not a conjunction

	seen      map[factor]bool     // all factors so far
	fallbacks map[factor]fallback // the factors of the form "a, or else b"; see addFallback
}

// newConjunctions returns an empty store for the functions of nodes, which it builds in m. nonConjunction supplies the
// function of any node that is not added as a conjunction.
func newConjunctions(m *bdd.Manager, nonConjunction func(node int) bdd.Ref) *conjunctions {
	return &conjunctions{
		m:              m,
		factors:        map[int][]factor{},
		built:          map[int]bdd.Ref{},
		nonConjunction: nonConjunction,
		seen:           map[factor]bool{},
		fallbacks:      map[factor]fallback{},
	}
}

// maxFactors limits the factors kept per node, to bound memory. A longer list is built into a diagram, which becomes a
// single factor.
const maxFactors = 5000

// A factor is one operand of a conjunction. Its low 32 bits hold the Boolean function, a bdd.Ref. Its high 32 bits are
// a sort key: the number of the function's last variable, with all bits inverted. So the functions that reach deepest
// into the diagram sort first.
type factor uint64

// newFactor returns the factor for the function f, whose last variable is given.
func newFactor(f bdd.Ref, lastVariable int) factor {
	return factor(^uint32(lastVariable))<<32 | factor(f)
}

// function returns the Boolean function of f, which is in its low 32 bits.
func (f factor) function() bdd.Ref { return bdd.Ref(f) }

// add records that node is a conjunction. Its operands are the Boolean functions in the slice own, and the functions of
// the given child nodes.
func (c *conjunctions) add(node int, own []bdd.Ref, children []int) {
	var all []factor
	for _, f := range own {
		all = append(all, c.asFactors(f)...)
	}
	for _, child := range children {
		all = append(all, c.factorsOf(child)...)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	c.factors[node] = all
	if len(all) > maxFactors {
		whole := c.of(node) // builds the diagram from the list that was just stored
		c.factors[node] = c.asFactors(whole)
	}
}

// factorsOf returns the factors of node: the Boolean functions whose AND is the node's function. A node that was not
// added as a conjunction has its whole function as its only factor, or no factor if that function is always true.
func (c *conjunctions) factorsOf(node int) []factor {
	if _, known := c.factors[node]; !known {
		c.factors[node] = c.asFactors(c.nonConjunction(node))
	}
	return c.factors[node]
}

// of returns the Boolean function of node. For a node that was added as a conjunction, that is the AND of its factors,
// which is built on first use. For any other node, it comes from c.nonConjunction.
func (c *conjunctions) of(node int) bdd.Ref {
	all, known := c.factors[node]
	if !known {
		return c.nonConjunction(node)
	}
	if _, built := c.built[node]; !built {
		c.built[node] = c.conjoin(c.withSimplerFallbacks(all))
	}
	return c.built[node]
}

// conjoin returns the conjunction of factors, which must be sorted.
func (c *conjunctions) conjoin(factors []factor) bdd.Ref {
	operands := make([]bdd.Ref, len(factors))
	for i, f := range factors {
		operands[i] = f.function()
	}
	// Chain is an AND that is fast for operands in bottom-up order.
	return c.m.Chain(operands...)
}

// asFactors returns a list whose only factor is f, and records that factor in c.seen. The list is empty if f is
// bdd.True.
func (c *conjunctions) asFactors(f bdd.Ref) []factor {
	if f == bdd.True {
		return nil
	}
	last := 0
	// Support lists the variables that f depends on.
	if s := c.m.Support(f); len(s) > 0 {
		last = s[len(s)-1]
	}
	only := newFactor(f, last)
	c.seen[only] = true
	return []factor{only}
}
