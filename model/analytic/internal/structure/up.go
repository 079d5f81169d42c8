package structure

import (
	"slices"

	"nines/model"
	"nines/model/bdd"
)

// Delivered returns the Boolean function "a request to node gets a right answer, provided that no call is lost in transit".
func (s *Structure) Delivered(node int) bdd.Ref {
	if s.noCallLost == bdd.True {
		return s.OK(node)
	}
	return s.callChance.Possible(s.M.And(s.OK(node), s.noCallLost))
}

type upKey struct {
	node      int
	threshold float64
}

// Up returns the states in which a node gives at least the share upAt of its requests a right answer; 0 means all requests. Lost calls
// do not count against it.
func (s *Structure) Up(node int, upAt float64) bdd.Ref { return s.up(upKey{node, upAt}) }

func (s *Structure) findUp(of upKey) bdd.Ref {
	switch f, upAt := s.Delivered(of.node), of.threshold; {
	case upAt == 0 || upAt == 1:
		return s.Chance.Possible(f.Not()).Not()
	case upAt <= model.UpTolerance:
		return s.Chance.Possible(f)
	default:
		return s.Chance.Likely(f, upAt-model.UpTolerance)
	}
}

// FindFull works out in which states each node is full, that is, up and not degraded. On a cycle that is the greatest fixed point.
func (s *Structure) FindFull() error {
	full := slices.Repeat([]bdd.Ref{bdd.True}, len(s.Sys.Nodes)) // by node, but for conjunctions
	s.full = newConjunctions(s.M, func(node int) bdd.Ref { return full[node] })
	for _, node := range s.faultTree.nodes {
		full[node] = s.OK(node)
	}
	plain := s.lowestUpAt == 0 && len(s.Lossy) == 0
	for c, nodes := range s.nodeGraph.Components {
		switch node, n := nodes[0], &s.Sys.Nodes[nodes[0]]; {
		case !s.Reached[node], s.faultTree.containsNode[node], s.M.Err() != nil:
		case plain && s.isConjunction(node) && !s.nodeGraph.Cyclic(c): // children that are full also serve all requests
			var own []bdd.Ref
			if n.Kind == model.Service {
				own = []bdd.Ref{s.Chance.Possible(s.Admitted[node].Not()).Not(), s.badDeploy[node].Not(), s.Shedding[node].Not()}
			}
			s.full.add(node, own, slices.Concat(n.Children, n.Uses))
		default:
			for changed := true; changed; changed = changed && s.nodeGraph.Cyclic(c) {
				changed = false
				for _, node := range nodes {
					f := s.fullRule(node)
					changed, full[node] = changed || f != full[node], f
				}
			}
		}
	}
	return s.M.Err()
}
