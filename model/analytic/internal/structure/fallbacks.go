package structure

import (
	"slices"

	"nines/model/bdd"
)

// This file simplifies fallbacks ("a else b") before the decision diagram of a service is built.
//
// Suppose that a service needs db, and also "(a and db) else (b and db)". That is the same as needing db and
// "a else b". Both forms give the same small diagram in the end, but the first can be expensive to build. The factors
// of a conjunction are combined from the bottom of the diagram up, so db comes last. Until then, each fallback that
// contains db can double the size of the intermediate diagram.
//
// A factor is one operand of an AND, such as db above. See [conjunctions].

// minFallbacks is the number of fallbacks that a conjunction must have to be worth simplifying. Fewer cannot enlarge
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
	whole := c.factorsOf(node) // the function of node as a single factor, which is added to c.seen
	// A fallback can equal a factor on one of its own sides: "a else (a and b)" is just a. Removing the needed factor a
	// from its sides would make it true, and the need for a would be lost. A new factor cannot occur in its own sides,
	// so record only new ones.
	if isNew := len(c.seen) > seenBefore; isNew {
		c.fallbacks[whole[0]] = sides
	}
}

// withSimplerFallbacks returns factors whose AND is the same as the AND of needed. Both lists are sorted. In the
// result, the sides of the fallbacks no longer repeat the factors in needed. If needed has fewer than minFallbacks
// fallbacks, it is returned unchanged.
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

// simplifyAll calls simplify on each of factors, and returns the results in one sorted list.
func (s *simplifier) simplifyAll(factors []factor) []factor {
	var all []factor
	for _, f := range factors {
		all = append(all, s.simplify(f)...)
	}
	slices.Sort(all)
	return all
}

// simplify removes the factors in s.needed from both sides of the fallback f, and from the fallbacks nested in it. It
// returns a list that holds the new factor, or an empty list if f becomes true. If f is not a fallback, the list holds
// f itself.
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
