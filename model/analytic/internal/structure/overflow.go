package structure

import (
	"cmp"
	"slices"

	"nines/model/bdd"
)

// In `primary else fallback`, the requests that the primary does not answer overflow to the fallback and add to its
// load. This file calculates the share of requests that overflow in each system state.

// overflowCases partitions the system states by the share of requests that overflow from a primary. first is the node
// of that primary, and its variables must exist. In the returned cases, the field load holds the share, not a rate.
//
// It sets s.err if there are more than maxLoadCases different shares, and returns no cases if s.err is already set.
func (s *Structure) overflowCases(first int) (all []loadCase) {
	if s.err != nil {
		return nil
	}
	early := earlyAnswers{Structure: s, known: map[int]answer{}}
	unanswered := s.answered(early.of(first)).Not()
	// Each level is a set of states with the same probability P that a request gets no answer.
	levels, found := s.M.Levels(unanswered, s.Coins, maxLoadCases)
	if !found {
		s.fail(cmp.Or(s.M.Err(), error(errManyLoads)))
	}
	for _, level := range levels {
		all = append(all, loadCase{load: level.P, when: level.States})
	}
	return all
}

// earlyAnswers composes the answers of nodes while variables are still being created. The per-request variables of a
// fallback depend on the answer of its primary, so that answer cannot wait for composeFunctions.
type earlyAnswers struct {
	*Structure
	known map[int]answer
}

// of returns the answer of node, whose variables must exist. It composes the answer from the answers of the children,
// and caches it in e.known. It sets e.err if a dependency cycle does not settle.
func (e earlyAnswers) of(node int) answer {
	if a, found := e.known[node]; found || e.err != nil {
		return a
	}
	c := e.nodeGraph.Component[node] // its strongly connected component in the dependency graph
	switch {
	case e.answeredByChainAlone(node): // a Markov chain gives its answer, so its members may have no variables
		e.known[node] = e.applyGate(node, func(int) answer { return answer{} })
	case e.nodeGraph.Cyclic(c):
		// A child on the cycle has no answer yet, so it counts as never wrong.
		canBeWrong := func(child int) bool {
			return e.nodeGraph.Component[child] != c && e.of(child).wrong != bdd.False
		}
		store := func(node int, a answer) { e.known[node] = a }
		err := e.fixedPoint(e.nodeGraph.Components[c], e.of, canBeWrong, store)
		if err != nil {
			e.fail(err)
		}
	default:
		e.known[node] = e.applyGate(node, e.of)
	}
	return e.known[node]
}

// causesOverflow reports whether the requests that node fails may add to the load of a fallback.
func (s *Structure) causesOverflow(node int) bool {
	for i := range s.Sys.Nodes {
		n := &s.Sys.Nodes[i]
		if !s.Reached[i] || !n.TakesOverflow() {
			continue
		}
		for _, front := range n.Caches() { // Caches also lists the primaries of fallbacks
			if slices.Contains(Below(s.Sys, front, nil), node) {
				return true
			}
		}
	}
	return false
}
