// Package boolean evaluates fault trees whose decision diagram is too large: exactly by variable elimination (Sum), or else within bounds
// (Bounds). METHODS.md in this folder describes both methods.
package boolean

import (
	"slices"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/memo"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/analytic/internal/budget"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
	"nines/model/internal/fields"
)

// A faultTree expresses "the target is up", for each target, as a Boolean function of which parts are up.
type faultTree struct {
	*faulttree.Tree
	targetUp    []faulttree.Literal // by target
	parts       []int               // by input
	hasOptional bool                // some service has an optional dependency

	nodeGraph  *model.Structure
	nodeUp     func(node int) faulttree.Literal // remembers translateNode
	partUp     func(part int) faulttree.Literal // remembers translatePart
	notBoolean bool
}

// Applies reports whether the targets are Boolean functions of parts that are up or down. Nothing below them may serve only some of
// the requests, answer wrongly, lie on a cycle or interact in time.
func Applies(sys *model.System, targets []model.Target) bool { return toFaultTree(sys, targets) != nil }

// toFaultTree returns the fault tree of targets, or nil if they are not Boolean, see Applies.
func toFaultTree(sys *model.System, targets []model.Target) *faultTree {
	if len(sys.Crews)+len(sys.Shocks)+len(sys.Maintenances) > 0 || !sys.Timeless() || fields.Unknown(sys) != "" {
		return nil
	}
	// Parts can also interact through something outside the tree, such as a standby that no target depends on.
	if len(model.Couplings(sys, targets)) > 0 {
		return nil
	}
	t := &faultTree{Tree: faulttree.New(), nodeGraph: model.NewStructure(sys)}
	t.nodeUp, t.partUp = memo.Func(t.translateNode), memo.Func(t.translatePart)
	if t.targetUp = lists.Map(targets, func(target model.Target) faulttree.Literal { return t.nodeUp(target.Node) }); t.notBoolean {
		return nil
	}
	return t
}

// translateNode returns the literal that is true when node is up. It means nothing once t.notBoolean is set.
func (t *faultTree) translateNode(node int) faulttree.Literal {
	n := &t.nodeGraph.System.Nodes[node]
	switch t.notBoolean = t.notBoolean || !t.isBoolean(node); {
	case t.notBoolean:
		return t.And()
	case n.Kind == model.Leaf:
		return t.partUp(n.Part)
	}
	t.hasOptional = t.hasOptional || len(n.Uses) > 0
	return structure.BooleanGate(t.Tree, n, lists.Map(n.Children, t.nodeUp))
}

// translatePart returns the literal that is true when part, its enclosing domains and its Causes are all up. For model.None it is always true.
func (t *faultTree) translatePart(part int) faulttree.Literal {
	if part == model.None {
		return t.And()
	}
	p := &t.nodeGraph.System.Parts[part]
	all := lists.Map(append([]int{p.Place}, p.Causes...), t.partUp)
	if len(p.Automaton.States) > 1 {
		all, t.parts = append(all, t.Input(len(t.parts))), append(t.parts, part)
	}
	return t.And(all...)
}

func (t *faultTree) isBoolean(node int) bool {
	sys := t.nodeGraph.System
	n := &sys.Nodes[node]
	membersAre := func(o structure.Observable) bool {
		return !slices.ContainsFunc(n.Children, func(child int) bool { return !upOrDown(sys, sys.Nodes[child].Part, o) })
	}
	if n.Loads != nil || n.Over != nil || t.nodeGraph.Cyclic(t.nodeGraph.Component[node]) {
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

// upOrDown reports whether every state of part and of its enclosing domains looks either up or down to an observer that can distinguish o.
func upOrDown(sys *model.System, part int, o structure.Observable) bool {
	for _, p := range sys.WithEnclosing(part) {
		for _, state := range sys.Parts[p].Automaton.States {
			if c := o.Observe(state.Condition); c != model.Up && c != model.Down {
				return false
			}
		}
		o &= structure.ObservesLost // a stale domain does not make its members stale
	}
	return true
}

func (t *faultTree) simplify() { t.Tree, t.targetUp = t.Simplify(t.targetUp) }

// inputBlocks returns a block for the part of each input of the tree, in input order.
func (t *faultTree) inputBlocks() []*structure.Block {
	return lists.Map(t.parts, func(part int) *structure.Block { return structure.NewBlock(t.nodeGraph.System, part, 0) })
}

// upProbabilities returns the probability that each of blocks is up, after its failure probabilities are multiplied by factor.
func upProbabilities(blocks []*structure.Block, factor float64) []bdd.Prob {
	return lists.Map(blocks, func(b *structure.Block) bdd.Prob {
		pi := budget.Scaled(b.Pi, factor)
		return bdd.Prob{P: pi[0], Q: structure.Failed(pi)}
	})
}
