package structure

import (
	"slices"

	"nines/model/bdd"
)

// The Boolean function "a request to a service succeeds" is a conjunction. Its operands are called factors. It is kept
// as a sorted list of factors until its decision diagram is needed. A fallback, "a else b", is a factor that tries its
// first side a, and then its second side b.
//
// A service often needs the dependencies of its fallbacks in any case. For example, both sides may use a database that
// the service also needs directly. The diagram of the whole conjunction is then small. But the factors are combined
// from the bottom of the diagram up, so the database comes last, and each fallback can double the intermediate diagram.
// This file removes the needed factors from the fallbacks first. The resulting function is the same.

// minFallbacks is the number of fallbacks from which the factors of a conjunction are simplified. Fewer cannot enlarge
// the intermediate diagram much.
const minFallbacks = 4

// A fallback is the function "first, or else second if the request is covered". Each side is a sorted list of factors.
type fallback struct {
	first, second []factor
	covered       bdd.Ref
}

// addFallback records that node is a fallback. The arguments first and second are the nodes of its two sides. The
// function covered is true for the requests that the second side may serve. c.nonConjunction must already return the
// function of node.
func (c *conjunctions) addFallback(node, first, second int, covered bdd.Ref) {
	sides := fallback{first: c.factorsOf(first), second: c.factorsOf(second), covered: covered}
	seenBefore := len(c.seen)
	own := c.factorsOf(node) // adds the function of node to c.seen
	// Record only a function that is a new factor. Its sides then consist of older factors, so a fallback is never
	// simplified by assuming that it holds itself.
	if isNew := len(c.seen) > seenBefore; isNew {
		c.fallbacks[own[0]] = sides
	}
}

// withSimplerFallbacks takes the sorted factors of a conjunction, and returns sorted factors with the same conjunction.
// It simplifies each fallback among them by assuming that all the given factors are true. It returns its argument
// unchanged if that has fewer than minFallbacks fallbacks.
func (c *conjunctions) withSimplerFallbacks(needed []factor) []factor {
	count := 0
	for _, f := range needed {
		if _, isFallback := c.fallbacks[f]; isFallback {
			count++
		}
	}
	if count < minFallbacks {
		return needed
	}
	s := &simplifier{conjunctions: c, needed: needed, done: map[factor][]factor{}}
	return s.simplifyAll(needed)
}

// A simplifier rewrites fallbacks on the assumption that some factors are true.
type simplifier struct {
	*conjunctions
	needed []factor            // the factors that are true, sorted
	done   map[factor][]factor // the results of simplify
}

// simplifyAll returns factors, the terms of a conjunction, sorted and with each fallback simplified by assuming that
// all of s.needed are true. It leaves out the factors that become true.
func (s *simplifier) simplifyAll(factors []factor) []factor {
	var all []factor
	for _, f := range factors {
		all = append(all, s.simplify(f)...)
	}
	slices.Sort(all)
	return all
}

// simplify simplifies f, a term of a conjunction, by assuming that all of s.needed are true. Only a fallback changes:
// it loses those terms from both of its sides. The result is a list with the one factor that replaces f, or an empty
// list if f becomes true.
func (s *simplifier) simplify(f factor) []factor {
	sides, isFallback := s.fallbacks[f]
	if !isFallback {
		return []factor{f}
	}
	if simple, known := s.done[f]; known {
		return simple
	}
	first := s.simplifyAll(s.withoutNeeded(sides.first))
	second := s.simplifyAll(s.withoutNeeded(sides.second))
	simple := []factor{f}
	if !slices.Equal(first, sides.first) || !slices.Equal(second, sides.second) {
		// Rebuild the fallback from its simpler sides: first OR (covered AND second).
		simple = s.asFactors(s.m.Or(s.conjoin(first), s.m.And(sides.covered, s.conjoin(second))))
	}
	s.done[f] = simple
	return simple
}

// withoutNeeded returns a copy of factors without those in s.needed.
func (s *simplifier) withoutNeeded(factors []factor) []factor {
	return slices.DeleteFunc(slices.Clone(factors), func(f factor) bool {
		_, isNeeded := slices.BinarySearch(s.needed, f)
		return isNeeded
	})
}
