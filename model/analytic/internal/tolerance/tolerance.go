// Package tolerance rewrites a system in which the length of outages matters into one in which it does not.
//
// A need that tolerates outages is, to all else, one more part that is down as much and as often: its equivalent part. So is a target of which only
// long outages count. If some outages fail only a share of the requests, a second part stands for these. In the long run nothing else of the
// subsystem matters, as long as it has nothing in common with the rest; see overlap.go where it has. METHODS.md in this folder has the errors.
package tolerance

import (
	"context"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// An Evaluator returns the long-run time up and outages of the only target of a system.
type Evaluator func(sys *model.System) (model.Result, error)

// A Rewriting is a system in which nothing is tolerated and all outages count. What goes by the week is still in it.
type Rewriting struct {
	Sys     *model.System
	Targets []*Target

	ctx              context.Context
	limits           structure.Limits
	original         *model.System           // as it was given
	equivalentByNode map[int]*equivalentPart // by node
	users            map[int][]int           // by node that tolerates
	recoveryByPart   map[int]outside.Recovery
}

// A Target is one of the rewritten system.
type Target struct {
	model.Target
	Weekly  bool  // it depends on the time of the week
	Refused error // a limit or the end of the context; nil: it can be evaluated

	equivalents []*equivalentPart
}

// HasEquivalents reports whether the rewriting has changed anything that the target depends on.
func (t *Target) HasEquivalents() bool { return t.equivalents != nil }

// Rewrite puts equivalent parts into all that some targets depend on, the innermost first.
func Rewrite(ctx context.Context, whole *model.System, targets []model.Target, limits structure.Limits, evaluate Evaluator) (*Rewriting, error) {
	w := &Rewriting{
		Sys: structure.Clone(whole), ctx: ctx, limits: limits, original: whole,
		equivalentByNode: map[int]*equivalentPart{}, users: map[int][]int{}, recoveryByPart: map[int]outside.Recovery{},
	}
	for i := range whole.Nodes {
		if whole.Nodes[i].Kind == model.Tolerant {
			w.Sys.Nodes[i].Kind = model.Series
		}
		for _, child := range whole.Dependencies(i) {
			if whole.Nodes[child].Kind == model.Tolerant {
				w.users[child] = append(w.users[child], i)
			}
		}
	}
	seen := make([]bool, len(whole.Nodes))
	for _, t := range targets {
		w.replaceBelow(t.Node, seen)
	}
	for _, t := range targets {
		if t.Over > 0 {
			node := structure.AddNode(w.Sys, model.NewNode(model.Series, t.Node))
			w.replace(node, t, t.Over)
			t.Node, t.Over = node, 0
			w.Sys.Targets[slices.IndexFunc(whole.Targets, func(other model.Target) bool { return other.Name == t.Name })] = t
		}
		w.Targets = append(w.Targets, &Target{Target: t})
	}
	for _, t := range w.Targets {
		var overlapping []*equivalentPart
		t.Weekly = !t.Timeless() || w.dependsOnWeek(t.Target)
		if t.equivalents, overlapping, t.Refused = w.equivalentsOf(t.Target); overlapping != nil {
			t.Refused = w.boundOverlaps(t, overlapping, evaluate)
		}
		if t.Refused != nil && !structure.IsLimitOrEnd(t.Refused) {
			return nil, t.Refused
		}
	}
	return w, nil
}

func (w *Rewriting) replaceBelow(node int, seen []bool) {
	if seen[node] {
		return
	}
	seen[node] = true
	n := &w.original.Nodes[node]
	for _, child := range slices.Concat(n.Children, n.Uses) {
		w.replaceBelow(child, seen)
	}
	if n.Kind == model.Tolerant {
		w.replace(node, model.Target{Name: w.original.NameOf(node), Node: n.Children[0]}, n.Tolerates)
	}
}

// dependsOnWeek reports whether anything that a target depends on goes by the week.
func (w *Rewriting) dependsOnWeek(t model.Target) bool {
	for node, below := range w.Sys.Below(t.Node) {
		if below && w.Sys.Nodes[node].Weekly() {
			return true
		}
	}
	return slices.ContainsFunc(w.Sys.Relevant([]model.Target{t}), func(p int) bool { return w.Sys.Parts[p].Weekly() })
}
