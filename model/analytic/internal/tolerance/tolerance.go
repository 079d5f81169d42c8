// Package tolerance rewrites a system in which the length of outages matters into one in which it does not.
//
// A need that tolerates short outages is replaced by an equivalent part, which is down as long and as often as the need is. So is a
// target for which only long outages count. If some outages fail only a share of the requests, a second part stands for those. In the
// long run nothing else about the subsystem matters, provided it shares nothing with the rest of the system; overlap.go handles the
// case where it does. METHODS.md in this folder describes the errors.
package tolerance

import (
	"context"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// An Evaluator returns the long-run time up and outages of the only target of a system.
type Evaluator func(sys *model.System) (model.Result, error)

// A Rewriting holds a system rewritten so that no outage is tolerated and outages of any length count. Weekly schedules remain in it.
type Rewriting struct {
	Sys     *model.System
	Targets []*Target

	ctx              context.Context
	limits           structure.Limits
	original         *model.System           // as it was given
	equivalentByNode map[int]*equivalentPart // by node
	users            map[int][]int           // for each Tolerant node, the nodes that depend on it directly
	recoveryByPart   map[int]outside.Recovery
}

// A Target is a target of the rewritten system.
type Target struct {
	model.Target
	Weekly  bool  // it depends on the time of the week
	Refused error // a limit or the end of the context; nil: it can be evaluated

	equivalents []*equivalentPart
}

// HasEquivalents reports whether the rewriting has changed anything that the target depends on.
func (t *Target) HasEquivalents() bool { return t.equivalents != nil }

// Rewrite returns a copy of whole in which equivalent parts replace, innermost first, the tolerant needs that targets depend on and the
// targets that count only long outages. evaluate is used to bound the error where a replaced subsystem shares parts with the rest.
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
	for _, child := range slices.Concat(n.Children, n.Uses, n.Caches()) {
		w.replaceBelow(child, seen)
	}
	if n.Kind == model.Tolerant {
		w.replace(node, model.Target{Name: w.original.NameOf(node), Node: n.Children[0]}, n.Tolerates)
	}
}

// dependsOnWeek reports whether t depends on a node or part that follows a weekly schedule.
func (w *Rewriting) dependsOnWeek(t model.Target) bool {
	return slices.ContainsFunc(w.nodesBelow(t.Node), func(node int) bool { return w.Sys.Nodes[node].Weekly() }) ||
		slices.ContainsFunc(w.Sys.Relevant([]model.Target{t}), func(p int) bool { return w.Sys.Parts[p].Weekly() })
}

// nodesBelow lists root and the nodes that it needs or uses in the rewritten system, with those that decide their load.
func (w *Rewriting) nodesBelow(root int) []int {
	below := make([]bool, len(w.Sys.Nodes))
	for open := []int{root}; len(open) > 0; open = open[1:] {
		if node := open[0]; !below[node] {
			below[node] = true
			n := &w.Sys.Nodes[node]
			open = append(open, slices.Concat(n.Children, n.Uses, n.Caches())...)
		}
	}
	return lists.Where(len(below), func(node int) bool { return below[node] })
}
