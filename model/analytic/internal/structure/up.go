package structure

import (
	"slices"

	"nines/model"
	"nines/model/bdd"
)

// This file finds the states in which a node is up, and those in which it is also not degraded.
//
// Whether a request succeeds depends on the state of the system and on coins, which are random variables that are drawn
// anew for each request. Whether a node is up depends only on the state. So the code here removes the coins from the
// success function. What remains is a Boolean function of the state, that is, a set of states.

// Delivered returns the Boolean function "a request to node succeeds, provided that no call is lost in transit".
func (s *Structure) Delivered(node int) bdd.Ref {
	if s.noCallLost == bdd.True {
		return s.OK(node)
	}
	// Each call that can be lost has a coin. Keep only the case in which all these calls get through, and then remove
	// their coins from the function. All other variables remain.
	succeedsWithoutLoss := s.M.And(s.OK(node), s.noCallLost)
	return s.callChance.Possible(succeedsWithoutLoss)
}

// allRequests is the `up at` threshold of a node that is up only while all requests succeed.
const allRequests = 0

// An upKey holds the arguments of Structure.Up.
type upKey struct {
	node      int
	threshold float64
}

// Up returns the states in which at least the share upAt of the requests to node succeed. An upAt of 0 means all
// requests. Calls that are lost in transit do not count as failures.
func (s *Structure) Up(node int, upAt float64) bdd.Ref {
	return s.cachedUp(upKey{node: node, threshold: upAt})
}

// findUp calculates the result of Up, without the cache.
func (s *Structure) findUp(key upKey) bdd.Ref {
	f := s.Delivered(key.node)
	if key.threshold == allRequests || key.threshold == 1 {
		someFail := s.Chance.Possible(f.Not()) // the states in which some requests fail
		return someFail.Not()
	}
	return s.reachesShare(s.Weights, f, key.threshold)
}

// FindFull computes the states in which each node is full, that is, up and not degraded, and stores them for NewTarget.
// On a dependency cycle that is the greatest fixed point.
func (s *Structure) FindFull() error {
	// Other code asks s.full for the result of a node. By default, s.full looks it up in the slice full. But a node
	// that only needs all of some conditions can be registered with s.full.add, which puts off building their AND
	// until it is asked for.
	full := slices.Repeat([]bdd.Ref{bdd.True}, len(s.Sys.Nodes))
	s.full = newConjunctions(s.M, func(node int) bdd.Ref { return full[node] })
	// The nodes of s.faultTree are either up or down, and are never degraded.
	for _, node := range s.faultTree.nodes {
		full[node] = s.OK(node)
	}
	// A service can be up although some of its requests fail, if it has an `up at` threshold below 1 or if calls can be
	// lost. Without these features, being full is a plain AND of conditions on the service and on its dependencies.
	upMeansAll := s.lowestUpAt == 0 && len(s.Lossy) == 0
	// Visit the strongly connected components of the dependency graph, children first.
	for c, nodes := range s.nodeGraph.Components {
		node := nodes[0]
		if !s.Reached[node] || s.faultTree.containsNode[node] || s.M.Err() != nil {
			continue
		}
		if upMeansAll && s.isConjunction(node) && !s.nodeGraph.Cyclic(c) {
			n := &s.Sys.Nodes[node]
			var own []bdd.Ref // what the node needs to be full, besides full dependencies
			if n.Kind == model.Service {
				own = s.ownConditionsForFull(node)
			}
			dependencies := slices.Concat(n.Children, n.Uses) // both hard and soft
			s.full.add(node, own, dependencies)
			continue
		}
		// Outside a cycle, one pass is enough. On a cycle, all nodes start as full in every state, and each pass
		// removes states until nothing changes.
		for {
			changed := false
			for _, node := range nodes {
				f := s.fullRule(node)
				changed = changed || f != full[node]
				full[node] = f
			}
			if !changed || !s.nodeGraph.Cyclic(c) {
				break
			}
		}
	}
	return s.M.Err()
}

// ownConditionsForFull returns what the service at node needs to be full, besides full dependencies. It must admit
// every request, have no live bad deploy, and shed no load.
func (s *Structure) ownConditionsForFull(node int) []bdd.Ref {
	// A request is admitted unless a bad deploy or an overload of this service fails it.
	rejectsSome := s.Chance.Possible(s.Admitted[node].Not())
	return []bdd.Ref{rejectsSome.Not(), s.badDeploy[node].Not(), s.Shedding[node].Not()}
}
