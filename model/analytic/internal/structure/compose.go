package structure

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/bdd"
)

// A node is an element of the system, such as a component, a pool or a service. The targets (Structure.Roots) are the
// nodes that get results. The answer of a node is a pair of Boolean functions in the decision diagram Structure.M: a
// request succeeds, and a request gets a wrong result. Structure.faultTree is the part of the system that is a plain
// fault tree.

// composeFunctions computes the answers of all nodes that the targets depend on, children first. It starts with the
// nodes of s.faultTree. If the argument diagram is not nil, it already holds their functions.
//
// composeFunctions may drop targets once s.M has more than s.EnoughNodes diagram nodes. It returns an error if s.M
// reaches a limit or a dependency cycle does not settle.
func (s *Structure) composeFunctions(diagram *faulttree.Diagram) error {
	s.composeFaultTree(diagram)
	isTarget := map[int]bool{}
	for _, t := range s.Roots {
		isTarget[t.Node] = true
	}
	// Components lists the strongly connected components, children first. Only a cycle has more than one node.
	for c, nodes := range s.nodeGraph.Components {
		if s.M.Err() != nil {
			break
		}
		if s.EnoughNodes > 0 && s.M.Nodes() > s.EnoughNodes {
			if dropped := s.dropTargetsFrom(c); dropped {
				break
			}
		}
		node := nodes[0]
		// Skip the nodes that no target depends on, and those whose function came from the fault tree.
		if !s.Reached[node] || s.faultTree.containsNode[node] {
			continue
		}
		n := &s.Sys.Nodes[node]
		switch {
		case s.nodeGraph.Cyclic(c):
			store := func(node int, a answer) { s.answers[node] = a }
			if err := s.fixedPoint(nodes, s.answerOf, s.canBeWrong, store); err != nil {
				return err
			}
		case s.isConjunction(node) && !slices.ContainsFunc(n.Children, s.canBeWrong):
			// s.success stores the function as a list of operands. The method OK builds their AND on demand.
			// Admitted is "neither a bad deploy nor an overload of the node itself fails the request".
			s.success.add(node, []bdd.Ref{s.Admitted[node]}, n.Children)
			if isTarget[node] {
				s.OK(node) // build the function now, so that it counts toward s.EnoughNodes
			}
		default:
			s.answers[node] = s.applyGate(node, s.answerOf)
			if s.isPlainFallback(node) {
				// Record both sides, so that a conjunction above can remove the operands that it needs anyway.
				first, second := n.Children[0], n.Children[1]
				s.success.addFallback(node, first, second, s.coinOf(node))
			}
		}
	}
	return s.M.Err()
}

// composeFaultTree sets the answers of the nodes of s.faultTree, and frees the intermediate functions. If the argument
// diagram is not nil, it already holds their functions.
func (s *Structure) composeFaultTree(diagram *faulttree.Diagram) {
	// Keep and Protect save the functions that are still needed from Collect, which frees all others.
	s.M.Keep()
	var functions []bdd.Ref
	if diagram != nil {
		functions = diagram.Compose(s.M, s.inputFunction)
	} else {
		functions, _ = s.faultTree.Functions(s.M, s.faultTree.roots, s.inputFunction)
	}
	s.M.Protect(functions...)
	s.M.Collect()
	for i, node := range s.faultTree.nodes {
		s.answers[node].ok = functions[i]
	}
}

// dropTargetsFrom drops the targets in the given strongly connected component of the node graph and in all later ones,
// except targets in s.faultTree. It returns false and changes nothing if no target would remain.
func (s *Structure) dropTargetsFrom(component int) bool {
	var kept []model.Target
	for _, t := range s.Roots {
		if s.nodeGraph.Component[t.Node] < component || s.faultTree.containsNode[t.Node] {
			kept = append(kept, t)
		}
	}
	if len(kept) == 0 {
		return false
	}
	s.Roots = kept
	// The remaining nodes get no function, so they no longer count as reached.
	for _, node := range slices.Concat(s.nodeGraph.Components[component:]...) {
		s.Reached[node] = s.Reached[node] && s.faultTree.containsNode[node]
	}
	return true
}

// isConjunction reports whether node is a series or service, which needs all its children. It is false for a node whose
// children are a Population, which represents identical components by their number alone.
func (s *Structure) isConjunction(node int) bool {
	kind := s.Sys.Nodes[node].Kind
	return (kind == model.Series || kind == model.Service) && s.countingGates[node] == nil
}

// isPlainFallback reports whether node is a fallback that admits every request and whose sides are never wrong.
func (s *Structure) isPlainFallback(node int) bool {
	n := &s.Sys.Nodes[node]
	return n.Kind == model.Else && s.Admitted[node] == bdd.True && !slices.ContainsFunc(n.Children, s.canBeWrong)
}

// canBeWrong reports whether node, whose answer must have been composed, can give a wrong answer.
func (s *Structure) canBeWrong(node int) bool { return s.answers[node].wrong != bdd.False }

// OK returns the Boolean function "a request to node succeeds".
func (s *Structure) OK(node int) bdd.Ref { return s.success.of(node) }

// answerOf returns the functions for a successful and for a wrong answer of node, which must have been composed.
func (s *Structure) answerOf(node int) answer {
	return answer{ok: s.OK(node), wrong: s.answers[node].wrong}
}

// fixedPoint finds the greatest fixed point of the dependency cycle that consists of nodes. All its services start as
// successful and are evaluated again until nothing changes. Each evaluation covers all states and requests at once.
// It returns model.ErrUnsettled if they keep changing.
//
// Without wrong answers the rules are monotone and any order leads to the same fixed point. Then a service sees the
// changes that others made in the same round, which takes far fewer rounds.
//
// The callback outside returns the answer of a child that is not on the cycle. The callback canBeWrong reports whether
// a child can give a wrong answer. The callback store receives the answer of each node on the cycle.
func (s *Structure) fixedPoint(
	nodes []int, outside func(int) answer, canBeWrong func(int) bool, store func(int, answer),
) error {
	current := map[int]answer{} // has an entry for each service on the cycle
	monotone := true
	for _, node := range nodes {
		n := &s.Sys.Nodes[node]
		if n.Kind == model.Service {
			current[node] = answer{ok: bdd.True}
		}
		monotone = monotone && n.Kind != model.Not && !slices.ContainsFunc(n.Children, canBeWrong)
	}
	round := &cycleRound{s: s, component: s.nodeGraph.Component[nodes[0]], services: current, outside: outside}
	for range s.nodeGraph.Rounds() {
		if !monotone {
			round.services = maps.Clone(current) // read only the answers of the previous round
		}
		changed := false
		for _, node := range nodes {
			if old, isService := current[node]; isService {
				current[node] = round.evaluate(node)
				changed = changed || current[node] != old
			}
		}
		if !changed {
			for _, node := range nodes {
				store(node, round.evaluate(node))
			}
			return nil
		}
	}
	return s.errUnsettled(nodes)
}

// A cycleRound evaluates the nodes of a dependency cycle, given the answers of the services on it.
type cycleRound struct {
	s         *Structure
	component int                   // the cycle's index among the strongly connected components of the node graph
	services  map[int]answer        // by node: the given answer of each service on the cycle
	outside   func(node int) answer // returns the answer of a node that is not on the cycle
}

// evaluate returns the answer of a node on the cycle, from the answers of its children.
func (r *cycleRound) evaluate(node int) answer { return r.s.applyGate(node, r.answerOfChild) }

// answerOfChild looks up a service on the cycle, evaluates any other node on the cycle, and asks r.outside for the
// rest.
func (r *cycleRound) answerOfChild(child int) answer {
	if a, isService := r.services[child]; isService {
		return a
	}
	if r.s.nodeGraph.Component[child] == r.component {
		return r.evaluate(child)
	}
	return r.outside(child)
}

// errUnsettled returns model.ErrUnsettled with the names of nodes, which form a dependency cycle.
func (s *Structure) errUnsettled(nodes []int) error {
	var names []string
	for _, node := range nodes {
		if name := s.Sys.Nodes[node].Name; name != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return fmt.Errorf("%w: %s", model.ErrUnsettled, strings.Join(names, ", "))
}
