// Package boolean answers for fault trees whose decision diagram is too large: exactly by summing out the gates, or else between bounds.
// METHODS.md in this folder has both methods.
package boolean

import (
	"slices"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/analytic/internal/budget"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// A tree has targets as Boolean functions of parts that are up.
type tree struct {
	*faulttree.Tree
	ups      []faulttree.Literal // by target
	parts    []int               // by input
	optional bool                // some service uses what it does not need

	graph   *model.Structure
	inputs  map[int]faulttree.Literal // by part
	nodes   map[int]faulttree.Literal
	refused bool
}

// Applies reports whether the targets are Boolean functions of parts that are up or down. Nothing below them may serve only some of
// the requests, answer wrongly, lie on a cycle or interact in time.
func Applies(sys *model.System, targets []model.Target) bool { return translate(sys, targets) != nil }

// translate returns the tree of some targets, or nil if they are not Boolean.
func translate(sys *model.System, targets []model.Target) *tree {
	if len(sys.Crews)+len(sys.Shocks)+len(sys.Maintenances) > 0 || !sys.Timeless() {
		return nil
	}
	t := &tree{Tree: faulttree.New(), graph: model.NewStructure(sys), inputs: map[int]faulttree.Literal{}, nodes: map[int]faulttree.Literal{}}
	for _, target := range targets {
		if t.ups = append(t.ups, t.node(target.Node)); t.refused {
			return nil
		}
	}
	return t
}

func (t *tree) node(node int) faulttree.Literal {
	l, known := t.nodes[node]
	if t.refused = t.refused || !known && !t.isBoolean(node); known || t.refused {
		return l
	}
	if n := &t.graph.System.Nodes[node]; n.Kind == model.Leaf {
		l = t.part(n.Part)
	} else {
		children := structure.Each(n.Children, t.node)
		l, t.optional = structure.BooleanGate(t.Tree, n, children), t.optional || len(n.Uses) > 0
	}
	t.nodes[node] = l
	return l
}

// part returns the literal that a part is up, with the domains around it and its causes.
func (t *tree) part(part int) faulttree.Literal {
	if part == model.None {
		return t.And()
	}
	if _, known := t.inputs[part]; !known {
		p := &t.graph.System.Parts[part]
		all := structure.Each(append([]int{p.Place}, p.Causes...), t.part)
		if len(p.Automaton.States) > 1 {
			all, t.parts = append(all, t.Input(len(t.parts))), append(t.parts, part)
		}
		t.inputs[part] = t.And(all...)
	}
	return t.inputs[part]
}

func (t *tree) isBoolean(node int) bool {
	sys := t.graph.System
	n := &sys.Nodes[node]
	membersAre := func(o structure.Observable) bool {
		return !slices.ContainsFunc(n.Children, func(child int) bool { return !upOrDown(sys, sys.Nodes[child].Part, o) })
	}
	if n.Loads != nil || n.Over != nil || t.graph.Cyclic(t.graph.Component[node]) {
		return false
	}
	switch n.Kind {
	case model.Leaf:
		return upOrDown(sys, n.Part, 0)
	case model.Pool: // a lost member fails some of the requests
		return membersAre(structure.ObservesLost)
	case model.Quorum:
		return n.Elect == nil && membersAre(structure.ObservesStale)
	case model.Service:
		return n.Deploys == model.None
	}
	return n.Kind == model.Series || n.Kind == model.AtLeast || n.Kind == model.Not || n.Kind == model.Vote
}

// upOrDown reports whether a part and the domains around it always look up or down.
func upOrDown(sys *model.System, part int, o structure.Observable) bool {
	for ; part != model.None; part, o = sys.Parts[part].Place, o&structure.ObservesLost {
		for _, state := range sys.Parts[part].Automaton.States {
			if c := o.Observe(state.Condition); c != model.Up && c != model.Down {
				return false
			}
		}
	}
	return true
}

func (t *tree) simplify() { t.Tree, t.ups = t.Simplify(t.ups) }

// blocks returns those of the inputs.
func (t *tree) blocks() []*structure.Block {
	return structure.Each(t.parts, func(part int) *structure.Block { return structure.NewBlock(t.graph.System, part, 0) })
}

// chances returns the probabilities that parts are up, with those of their failures scaled by a factor.
func chances(blocks []*structure.Block, factor float64) []bdd.Prob {
	return structure.Each(blocks, func(b *structure.Block) bdd.Prob {
		pi := budget.Scaled(b.Pi, factor)
		return bdd.Prob{P: pi[0], Q: structure.Failed(pi)}
	})
}
