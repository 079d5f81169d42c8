package firstoutage

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// meanOverStaticParts returns the first outage of a target. A part that is known by a probability alone is drawn once, at the start. So the
// reliability is the mean, over the outcomes of these draws, of the reliability of what is then left of the target.
func (r *Reporter) meanOverStaticParts(t *structure.Target) Outage {
	const mostFunctions = 64
	var left value.Sums[bdd.Ref] // with their probabilities
	left.Add(t.Up, 1)
	for _, b := range t.Deciding {
		if !b.IsStatic() {
			continue
		}
		var next value.Sums[bdd.Ref]
		for k, up := range left.Keys {
			for v, p := range b.Pi {
				bits := map[int]bool{}
				for i := range len(b.Pi) - 1 {
					bits[b.First+i] = i == v
				}
				if p > 0 {
					next.Add(r.M.Restrict(up, bits), left.Totals[k]*p)
				}
			}
		}
		if left = next; len(left.Keys) > mostFunctions {
			return Outage{Why: value.TooLarge}
		}
	}
	r.solver.Waiting += len(left.Keys) - 1
	mean := Outage{Known: true, Why: value.OverDraws, HasEnd: true, Mean: value.Interval{High: math.Inf(1)}}
	for k, up := range left.Keys {
		o, done := r.outageByFunction[up]
		if !done {
			o = r.outage(t, up)
			r.outageByFunction[up] = o
		}
		if len(left.Keys) == 1 || !o.Known {
			return o
		}
		weight := value.Exactly(left.Totals[k])
		mean.End = value.Chance{Up: mean.End.Up.Plus(o.End.Up.Times(weight)), Down: mean.End.Down.Plus(o.End.Down.Times(weight))}
		mean.HasEnd, mean.Basis = mean.HasEnd && o.HasEnd, mean.Basis.And(o.Basis)
	}
	return mean
}

// drawnOnceWarning returns a warning if parts are drawn once at the start beside others that are repaired. That is hardly ever meant: a valve that
// fails in 1 % of the demands is drawn at each takeover of a standby. If such a standby can replace a gate, the warning offers its text.
func (r *Reporter) drawnOnceWarning(t *structure.Target) string {
	var names []string
	for _, b := range t.Deciding {
		if b.IsDrawn() {
			names = append(names, r.Sys.Parts[b.Member().Part].Name)
		}
	}
	if names == nil || !slices.ContainsFunc(t.Deciding, func(b *structure.Block) bool { return !b.IsStatic() && b.IsRepaired() }) {
		return ""
	}
	drawn := result.Names(names, "and")
	text := fmt.Sprintf("the probability of %s is drawn once, at the start, for the whole time", drawn)
	members := findOnDemandGate(r.Sys, t.Target.Node, map[int]bool{})
	if members == "" {
		return fmt.Sprintf("%s; a `repair` time for %s says how long a failure lasts", text, drawn)
	}
	name := "on-demand"
	for k := 2; slices.ContainsFunc(r.Sys.Nodes, func(n model.Node) bool { return n.Name == name }); k++ {
		name = fmt.Sprint("on-demand-", k)
	}
	return fmt.Sprintf("%s; to draw it at each demand write `standby %s { (%s) }` and `%[2]s` in place of `any of (%[3]s)`", text, name, members)
}

// findOnDemandGate looks below a node for a parallel gate of single parts, some of which fail over time while the others are known by a probability.
// It lists their names in that order, or returns "".
func findOnDemandGate(sys *model.System, node int, seen map[int]bool) string {
	if seen[node] {
		return ""
	}
	seen[node] = true
	n := &sys.Nodes[node]
	var dynamic, static []string
	for _, child := range n.Children {
		if c := &sys.Nodes[child]; c.Kind == model.Leaf && sys.Parts[c.Part].Group == "" {
			if p := &sys.Parts[c.Part]; p.Static == nil {
				dynamic = append(dynamic, p.Name)
			} else {
				static = append(static, p.Name)
			}
		}
	}
	if n.Kind == model.AtLeast && n.K == 1 && dynamic != nil && static != nil && len(dynamic)+len(static) == len(n.Children) {
		return strings.Join(append(dynamic, static...), ", ")
	}
	for _, child := range sys.Dependencies(node) {
		if members := findOnDemandGate(sys, child, seen); members != "" {
			return members
		}
	}
	return ""
}
