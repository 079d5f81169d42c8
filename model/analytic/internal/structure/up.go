package structure

import (
	"slices"

	"nines/model"
	"nines/model/bdd"
)

// Delivered returns the function that a request to a node gets a right answer if no call is lost on its way.
func (s *Structure) Delivered(node int) bdd.Ref {
	if s.noneLost == bdd.True {
		return s.OK(node)
	}
	return s.calls.Possible(s.M.And(s.OK(node), s.noneLost))
}

type upKey struct {
	node int
	upAt float64
}

// Up returns the states in which a node gives at least the share upAt of its requests a right answer; 0 means all requests. Lost calls
// do not count against it.
func (s *Structure) Up(node int, upAt float64) bdd.Ref {
	f, known := s.ups[upKey{node, upAt}]
	if known {
		return f
	}
	switch f = s.Delivered(node); {
	case upAt == 0 || upAt == 1:
		f = s.Chance.Possible(f.Not()).Not()
	case upAt <= model.UpTolerance:
		f = s.Chance.Possible(f)
	default:
		f = s.Chance.Likely(f, upAt-model.UpTolerance)
	}
	s.ups[upKey{node, upAt}] = f
	return f
}

// FindFull works out in which states each node is full, that is, up and not degraded. On a cycle that is the greatest fixed point.
func (s *Structure) FindFull() error {
	s.fulls = slices.Repeat([]bdd.Ref{bdd.True}, len(s.Sys.Nodes))
	for _, node := range s.tree.nodes {
		s.fulls[node] = s.OK(node)
	}
	plain := s.lowestUpAt == 0 && len(s.Lossy) == 0
	for c, nodes := range s.graph.Components {
		switch node, n := nodes[0], &s.Sys.Nodes[nodes[0]]; {
		case !s.Reached[node], s.tree.inside[node], s.M.Err() != nil:
		case plain && s.isConjunction(node) && !s.graph.Cyclic(c): // children that are full also serve all requests
			var own []bdd.Ref
			if n.Kind == model.Service {
				own = []bdd.Ref{s.Chance.Possible(s.Admitted[node].Not()).Not(), s.noneLive(node), s.Shedding[node].Not()}
			}
			s.fullServices.add(node, own, slices.Concat(n.Children, n.Uses), s.full)
		default:
			for changed := true; changed; changed = changed && s.graph.Cyclic(c) {
				changed = false
				for _, node := range nodes {
					f := s.fullGate(node)
					changed, s.fulls[node] = changed || f != s.fulls[node], f
				}
			}
		}
	}
	return s.M.Err()
}

func (s *Structure) full(node int) bdd.Ref {
	if f, known := s.fullServices.function(node); known {
		return f
	}
	return s.fulls[node]
}
