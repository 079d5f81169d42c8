package structure

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/bdd"
)

// In `primary else fallback`, the requests that the primary does not answer overflow to the fallback and add to its
// load. So do the hits that a cache fails. This file calculates the share of requests that overflow in each system
// state, for a primary or cache of any kind. A cache that is a pool has a simpler rule; see cacheHitCases.

// isPoolCache reports whether front is a cache that consists of a pool of components.
func isPoolCache(sys *model.System, front model.Front) bool {
	return !front.Overflow && sys.Nodes[front.Cache].Kind == model.Pool
}

// TakesOverflow reports whether the load on n depends on the share of requests that another node fails. That node is
// the primary side of a fallback, or a cache that is not a pool.
func TakesOverflow(sys *model.System, n *model.Node) bool {
	for _, l := range n.Loads {
		for _, front := range l.Fronts {
			if !isPoolCache(sys, front) {
				return true
			}
		}
	}
	return false
}

// overflowCases groups the system states by the share of requests that get past front. For example, the share is 1 in
// the states in which its node is down. Each returned case holds the share, and not a rate, in its field load. The
// variables of that node must already exist in the decision diagram.
//
// It sets s.err if there are more than maxLoadCases different shares, and returns no cases if s.err is already set.
func (s *Structure) overflowCases(front model.Front) (all []loadCase) {
	if s.err != nil {
		return nil
	}
	early := earlyAnswers{Structure: s, known: map[int]answer{}}
	a := early.of(front.Cache)
	unanswered := a.ok.Not() // a wrong answer of a cache is a miss
	if front.Overflow {
		unanswered = s.answered(a).Not()
	}
	if caller := s.admitter(front.Cache); s.isSteady[caller] {
		unanswered = s.whileSteady(caller, unanswered)
	}
	// Whether a request is answered depends on the state, and also on per-request random variables such as a cache hit.
	// Levels averages over these variables. Each level holds the states in which the average has the same value P.
	requestVariables := s.Coins
	levels, found := s.M.Levels(unanswered, requestVariables, maxLoadCases)
	if !found {
		s.fail(cmp.Or(s.M.Err(), error(ErrManyLoads)))
	}
	for _, level := range levels {
		all = append(all, loadCase{load: front.Passes(model.Shares{None: level.P}), when: level.States})
	}
	return all
}

// earlyAnswers calculates the answers of nodes while the variables of the decision diagram are still being created.
// Normally composeFunctions calculates all answers afterward. But the answer of a primary is needed earlier, because it
// determines the per-request variables of the fallback.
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
	case e.answeredByChainAlone(node):
		// The answer comes from a Markov chain. The children are not needed, and may not even have variables.
		skipChild := func(int) answer { return answer{} }
		e.known[node] = e.applyGate(node, skipChild)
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

// causesOverflow reports whether the requests that node fails may add to the load of a fallback, or of the
// backend of a cache.
func (s *Structure) causesOverflow(node int) bool {
	for i := range s.Sys.Nodes {
		n := &s.Sys.Nodes[i]
		if !s.Reached[i] || !TakesOverflow(s.Sys, n) {
			continue
		}
		fronts := n.Caches() // the caches and primaries that a request tries before it reaches n
		for _, front := range fronts {
			if slices.Contains(Below(s.Sys, front, nil), node) {
				return true
			}
		}
	}
	return false
}
