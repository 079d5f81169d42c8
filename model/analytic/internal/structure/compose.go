package structure

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/bdd"
)

// composeFunctions computes the answers of all reached nodes, children first. It starts with the nodes of s.faultTree, whose functions
// are taken from diagram unless that is nil.
func (s *Structure) composeFunctions(diagram *faulttree.Diagram) error {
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
	isTarget := lists.Set(lists.Map(s.Roots, func(t model.Target) int { return t.Node }))
	for c, nodes := range s.nodeGraph.Components {
		if s.M.Err() != nil || s.EnoughNodes > 0 && s.M.Nodes() > s.EnoughNodes && s.dropTargetsFrom(c) {
			break
		}
		switch node, n := nodes[0], &s.Sys.Nodes[nodes[0]]; {
		case !s.Reached[node], s.faultTree.containsNode[node]:
		case s.nodeGraph.Cyclic(c):
			if err := s.fixedPoint(nodes, s.answerOf, s.canBeWrong, func(node int, a answer) { s.answers[node] = a }); err != nil {
				return err
			}
		case !s.isConjunction(node) || slices.ContainsFunc(n.Children, s.canBeWrong):
			s.answers[node] = s.applyGate(node, s.answerOf)
		default:
			if s.right.add(node, []bdd.Ref{s.Admitted[node]}, n.Children); isTarget[node] {
				s.OK(node) // builds it, so that its nodes count
			}
		}
	}
	return s.M.Err()
}

// dropTargetsFrom drops the targets in the given strongly connected component of the node graph and in all later ones, except targets in
// s.faultTree. It returns false and changes nothing if no target would remain.
func (s *Structure) dropTargetsFrom(component int) bool {
	answered := lists.Filter(s.Roots, func(t model.Target) bool {
		return s.nodeGraph.Component[t.Node] < component || s.faultTree.containsNode[t.Node]
	})
	if len(answered) == 0 {
		return false
	}
	s.Roots = answered
	for _, node := range slices.Concat(s.nodeGraph.Components[component:]...) {
		s.Reached[node] = s.Reached[node] && s.faultTree.containsNode[node]
	}
	return true
}

func (s *Structure) isConjunction(node int) bool {
	kind := s.Sys.Nodes[node].Kind
	return (kind == model.Series || kind == model.Service) && s.countingGates[node] == nil
}

func (s *Structure) canBeWrong(node int) bool { return s.answers[node].wrong != bdd.False }

// OK returns the Boolean function "a request to node gets a right answer".
func (s *Structure) OK(node int) bdd.Ref { return s.right.of(node) }

func (s *Structure) answerOf(node int) answer { return answer{s.OK(node), s.answers[node].wrong} }

// fixedPoint finds the greatest fixed point of a dependency cycle: all its services start with right answers and are evaluated
// again until nothing changes, for all states and coins at once.
//
// Without wrong answers the rules are monotone and any order leads to the same fixed point. Then a service sees what others have
// become in the same round, which takes far fewer rounds.
//
// outside returns the answer of a child that is not on the cycle. store receives the answer of each node on the cycle.
func (s *Structure) fixedPoint(nodes []int, outside func(int) answer, canBeWrong func(int) bool, store func(int, answer)) error {
	now, monotone := map[int]answer{}, true
	for _, node := range nodes {
		n := &s.Sys.Nodes[node]
		if n.Kind == model.Service {
			now[node] = answer{ok: bdd.True}
		}
		monotone = monotone && n.Kind != model.Not && !slices.ContainsFunc(n.Children, canBeWrong)
	}
	seen := now
	var of func(child int) answer
	of = func(child int) answer {
		if a, isService := seen[child]; isService {
			return a
		}
		if s.nodeGraph.Component[child] == s.nodeGraph.Component[nodes[0]] {
			return s.applyGate(child, of)
		}
		return outside(child)
	}
	for range s.nodeGraph.Rounds() {
		if !monotone {
			seen = maps.Clone(now)
		}
		changed := false
		for _, node := range nodes {
			if old, isService := now[node]; isService {
				now[node] = s.applyGate(node, of)
				changed = changed || now[node] != old
			}
		}
		if !changed {
			for _, node := range nodes {
				store(node, s.applyGate(node, of))
			}
			return nil
		}
	}
	names := lists.Filter(lists.Map(nodes, func(node int) string { return s.Sys.Nodes[node].Name }), func(name string) bool { return name != "" })
	return fmt.Errorf("%w: %s", model.ErrUnsettled, strings.Join(slices.Sorted(slices.Values(names)), ", "))
}

// A faultTreePart is the part of a structure that is a plain fault tree over parts that are never wrong. Only the nodes that are
// targets, or are needed from outside of it, get a function.
type faultTreePart struct {
	*faulttree.Tree
	nodes         []int               // the nodes that get a function, children first
	roots         []faulttree.Literal // the literal in Tree of each element of nodes
	containsNode  []bool              // by node
	hasAllTargets bool                // all targets are inside
}

// newFaultTreePart finds the nodes that form a plain fault tree, and simplifies the tree. Input i of the tree stands for part i, and
// input len(s.Sys.Parts)+n for the counting gate at node n.
func (s *Structure) newFaultTreePart() *faultTreePart {
	nodes := s.Sys.Nodes
	p := &faultTreePart{Tree: faulttree.New(), containsNode: make([]bool, len(nodes)), hasAllTargets: true}
	literals, needed := make([]faulttree.Literal, len(nodes)), make([]bool, len(nodes))
	for c, component := range s.nodeGraph.Components {
		for _, node := range component {
			n, counting := &nodes[node], s.countingGates[node]
			if !s.Reached[node] {
				continue
			}
			switch p.containsNode[node] = !s.nodeGraph.Cyclic(c) && s.isBoolean(node, p.containsNode); {
			case !p.containsNode[node]:
				for _, child := range slices.Concat(n.Children, n.Uses) {
					needed[child] = true
				}
			case counting != nil:
				literals[node] = p.Input(len(s.Sys.Parts) + node)
			case n.Kind == model.Leaf:
				literals[node] = p.Input(n.Part)
			default:
				literals[node] = BooleanGate(p.Tree, n, lists.Map(n.Children, func(child int) faulttree.Literal { return literals[child] }))
			}
		}
	}
	for _, t := range s.Roots {
		needed[t.Node], p.hasAllTargets = true, p.hasAllTargets && p.containsNode[t.Node]
	}
	for _, component := range s.nodeGraph.Components {
		if node := component[0]; needed[node] && p.containsNode[node] {
			p.nodes, p.roots = append(p.nodes, node), append(p.roots, literals[node])
		}
	}
	p.Tree, p.roots = p.Simplify(p.roots)
	return p
}

// isBoolean reports whether node belongs to the faultTreePart. The slice inside, indexed by node, says which of its children do.
func (s *Structure) isBoolean(node int, inside []bool) bool {
	switch n, counting := &s.Sys.Nodes[node], s.countingGates[node]; {
	case n.Loads != nil:
		return false
	case counting != nil:
		return len(counting.otherChildren) == 0
	case slices.ContainsFunc(n.Children, func(child int) bool { return !inside[child] }):
		return false
	case n.Kind == model.Leaf:
		return !answersWrongly(&s.Sys.Parts[n.Part])
	case n.Kind == model.Service:
		return len(n.Uses) == 0 && n.Deploys == model.None
	default:
		return n.Kind == model.AtLeast || n.Kind == model.Not || n.Kind == model.Series
	}
}

func answersWrongly(p *model.Part) bool {
	return slices.ContainsFunc(p.Automaton.States, func(s model.State) bool { return s.Condition == model.Wrong })
}

// inputOf returns the counting gate that an input of s.faultTree stands for. If gate is nil, the input stands for part.
func (s *Structure) inputOf(input int) (part int, gate *countingGate) {
	return input, s.countingGates[input-len(s.Sys.Parts)]
}

func (s *Structure) inputFunction(input int) bdd.Ref {
	part, gate := s.inputOf(input)
	if gate != nil {
		return s.enoughChildrenUp(gate, nil)
	}
	return s.works(part)
}
