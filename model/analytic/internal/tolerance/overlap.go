package tolerance

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// failureSources returns the set of random causes of failure of node and of the equivalent parts inner. Its keys are the indexes of parts
// that can fail, the *model.Shock of their shocks, and the *model.Deploys of bad deploys.
func (w *Rewriting) failureSources(node int, inner ...*equivalentPart) map[any]bool {
	sources := map[any]bool{}
	for _, part := range w.Sys.Relevant([]model.Target{{Node: node}}) {
		if len(w.Sys.Parts[part].Automaton.States) > 1 {
			sources[part] = true
		}
	}
	for i := range w.Sys.Shocks {
		if s := &w.Sys.Shocks[i]; slices.ContainsFunc(s.Parts, func(part int) bool { return sources[part] }) {
			sources[s] = true
		}
	}
	for _, n := range lists.Pick(w.Sys.Nodes, w.nodesBelow(node)) {
		if n.Kind == model.Service && n.Deploys != model.None {
			sources[&w.Sys.Deploys[n.Deploys]] = true
		}
	}
	for _, x := range inner {
		maps.Copy(sources, x.failureSources)
	}
	return sources
}

// equivalentsOf returns all equivalent parts that t needs or uses. overlapping are those that share a failure source with the rest of t.
func (w *Rewriting) equivalentsOf(t model.Target) (all, overlapping []*equivalentPart, err error) {
	sharesMatter := t.UpAt > 0 // the mean share of the requests that a partial outage fails is not enough
	for _, node := range w.nodesBelow(t.Node) {
		sharesMatter = sharesMatter || w.Sys.Nodes[node].UpAt > 0 || w.Sys.Nodes[node].TakesOverflow()
		if x := w.equivalentByNode[node]; x != nil {
			if all = append(all, x); x.refused != nil {
				return nil, nil, x.refused
			}
		}
	}
	if all == nil {
		return nil, nil, nil
	}
	taken := w.failureSources(t.Node)
	for _, x := range all {
		if sharesMatter && len(x.parts) > 1 {
			return nil, nil, structure.Refusef("`tolerates` is used on %s, whose outages affect different shares of the requests", x.name)
		}
		before := len(taken)
		if maps.Copy(taken, x.failureSources); len(taken) < before+len(x.failureSources) {
			overlapping = append(overlapping, x)
		}
	}
	return all, overlapping, nil
}

func errOverlap(x *equivalentPart, t model.Target) error {
	return structure.Refusef("`tolerates` is used on %s, which shares components or failure domains with the rest of %s", x.name, t.Name)
}

// boundOverlaps bounds the downtime that is counted twice when the equivalent parts in overlapping are treated as independent of the rest
// of t. It stores each bound in the part's overlap field. t must need all its equivalent parts in series, or it is refused. The bound is
// then what the subsystem and the rest lose together when nothing is tolerated: P(A and B) = P(A) + P(B) - P(A or B), and likewise for the
// frequencies.
func (w *Rewriting) boundOverlaps(t *Target, overlapping []*equivalentPart, evaluate Evaluator) (err error) {
	const most = 8
	refusal := errOverlap(overlapping[0], t.Target)
	if t.UpAt > 0 || len(overlapping) > most || t.Weekly || !w.inSeries(t) {
		return refusal
	}
	// down bounds the outages of node, given that the node perfect never fails. perfect may be model.None.
	down := func(node, perfect int) (low, high outside.Spell) {
		sys := structure.Clone(structure.Timeless(w.original))
		if sys.Targets, sys.Requirements = []model.Target{{Name: t.Name, Node: node}}, nil; perfect != model.None {
			sys.Nodes[perfect].Children = nil
		}
		r, failed := evaluate(sys)
		bounds := func(m model.Measure) (low, high float64) {
			v, known := r.Find(m)
			if !known || v.Method != model.Exact && !v.Bounded {
				err = cmp.Or(err, failed, refusal)
			}
			if m.NearOne() {
				v = v.Not()
			}
			if v.Bounded {
				return v.Low, v.High
			}
			return v.Value, v.Value
		}
		low.Share, high.Share = bounds(model.TimeUp)
		low.Rate, high.Rate = bounds(model.Outages)
		return low, high
	}
	either, _ := down(t.Node, model.None)
	for _, x := range overlapping {
		_, own := down(x.node, model.None)
		_, rest := down(t.Node, x.node)
		both, all := own.Plus(1, rest).Minus(either), x.spells[0].Plus(1, x.spells[1])
		x.overlap = outside.Spell{Share: max(x.overlap.Share, min(both.Share, all.Share)), Rate: max(x.overlap.Rate, min(both.Rate/model.Year, all.Rate))}
		x.settlingTime = math.Inf(1)
	}
	return err
}

// inSeries reports whether every path from t down to one of its equivalent parts leads only through gates that need all of their children.
func (w *Rewriting) inSeries(t *Target) bool {
	dispensable := lists.FlatMap(lists.Pick(w.Sys.Nodes, w.nodesBelow(t.Node)), func(n model.Node) []int {
		if needsAll(&n) {
			return slices.Concat(n.Uses, n.Caches())
		}
		return slices.Concat(n.Uses, n.Children, n.Caches())
	})
	below := w.Sys.Below(dispensable...)
	return !slices.ContainsFunc(t.equivalents, func(x *equivalentPart) bool { return below[x.node] })
}
