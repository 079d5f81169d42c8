package firstoutage

import (
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// meanOverStaticParts returns the time to the first outage of t, averaged over the states of its static parts.
//
// A static part has only a failure probability, and is either up or down for the whole mission. Fixing the states of
// the static parts leaves a simpler structure function. For example, "pump or backup" with a static backup becomes
// either "pump" or "always up". The reliability of t is the weighted mean of the reliabilities of these functions.
//
// The mean time to the outage is found only if there is just one such function. The result is not Known if there are
// too many functions, or if one of them cannot be solved.
func (r *Reporter) meanOverStaticParts(t *structure.Target) Outage {
	conditioned, ok := r.conditionOnStaticParts(t)
	if !ok {
		return Outage{Why: model.TooManyStates}
	}
	functions, probabilities := conditioned.Keys, conditioned.Totals
	// The solver divides its work budget among the targets that are waiting. Each function counts as one target, and
	// together they replace t.
	r.solver.Waiting += len(functions) - 1

	// The mean time stays unknown. Why gives the reason: the static parts have no repair time.
	mean := Outage{Known: true, Why: model.SomeNoRepairTime, HasEnd: true, Mean: unknownMean()}
	for k, up := range functions {
		o, done := r.outageByFunction[up]
		if !done {
			o = r.outage(t, up)
			r.outageByFunction[up] = o
		}
		if len(functions) == 1 || !o.Known {
			return o
		}
		// End.Up is the reliability at the end of the mission, and End.Down is its complement.
		weight := value.Exactly(probabilities[k])
		mean.End.Up = mean.End.Up.Plus(o.End.Up.Times(weight))
		mean.End.Down = mean.End.Down.Plus(o.End.Down.Times(weight))
		mean.HasEnd = mean.HasEnd && o.HasEnd
		mean.Basis = mean.Basis.And(o.Basis) // collects the approximations that were used
	}
	return mean
}

// conditionOnStaticParts substitutes every combination of states of the static parts into the structure function t.Up.
// It returns the distinct functions that result in functions.Keys, and their probabilities in functions.Totals. ok is
// false if there are more than 64 such functions.
func (r *Reporter) conditionOnStaticParts(t *structure.Target) (functions value.Sums[bdd.Ref], ok bool) {
	const maxFunctions = 64
	functions.Add(t.Up, 1)
	// Deciding lists the blocks (variables of the decision diagram) that t.Up depends on.
	for _, b := range t.Deciding {
		if !b.IsStatic() {
			continue
		}
		var next value.Sums[bdd.Ref]
		for k, up := range functions.Keys {
			for v, p := range b.Pi { // each value of the block, with its probability
				if p > 0 {
					next.Add(r.M.Restrict(up, assignmentFor(b, v)), functions.Totals[k]*p)
				}
			}
		}
		functions = next
		if len(functions.Keys) > maxFunctions {
			return functions, false
		}
	}
	return functions, true
}

// assignmentFor returns the truth value of each of b's variables in the decision diagram when b has the value v.
// A block with n values has n-1 variables. Variable i is true for value i, and all are false for the last value.
func assignmentFor(b *structure.Block, v int) map[int]bool {
	assignment := map[int]bool{}
	for i := range len(b.Pi) - 1 {
		assignment[b.First+i] = i == v
	}
	return assignment
}

// drawnOnceWarning returns a warning if t depends both on static parts and on repairable parts, and "" otherwise.
//
// Such a model is rarely intended, because a static part is drawn as up or down only once. For example, a valve that
// fails on 1 % of demands should be drawn anew at each failover of a standby. If a standby can replace a parallel gate,
// the warning shows how to declare that standby.
func (r *Reporter) drawnOnceWarning(t *structure.Target) string {
	var drawn []string
	hasRepairs := false
	for _, b := range t.Deciding {
		if b.IsDrawn() { // a static part that may be either up or down
			drawn = append(drawn, r.Sys.Parts[b.Member().Part].Name)
		}
		if !b.IsStatic() && b.IsRepaired() {
			hasRepairs = true
		}
	}
	if len(drawn) == 0 || !hasRepairs {
		return ""
	}
	text := fmt.Sprintf("the model gives no repair time for %s, so each is taken to be up or down for the whole period",
		model.JoinNames(drawn))
	members := findOnDemandGate(r.Sys, t.Target.Node)
	if members == "" {
		return text + " (add a mean outage length, such as `repair 1h`)"
	}
	name := unusedNodeName(r.Sys, "on-demand")
	declaration := fmt.Sprintf("standby %s { (%s) }", name, members)
	return fmt.Sprintf("%s (for a backup that may fail each time it is needed, "+
		"declare `%s` and use `%s` in place of `any of (%s)`)", text, declaration, name, members)
}

// unusedNodeName returns the first of base, base-2, base-3 and so on that is not the name of a node of sys.
func unusedNodeName(sys *model.System, base string) string {
	name := base
	for k := 2; slices.ContainsFunc(sys.Nodes, func(n model.Node) bool { return n.Name == name }); k++ {
		name = fmt.Sprintf("%s-%d", base, k)
	}
	return name
}

// findOnDemandGate searches root and its dependencies for a parallel gate of single parts, of which some fail over time
// and some are static. It returns the names of the gate's parts, separated by commas and with the static parts last.
// It returns "" if there is no such gate.
func findOnDemandGate(sys *model.System, root int) string {
	for _, node := range structure.Below(sys, root, nil) {
		n := &sys.Nodes[node]
		var dynamic, static []string
		for _, c := range lists.Pick(sys.Nodes, n.Children) {
			if c.Kind != model.Leaf || sys.Parts[c.Part].Group != "" { // not a single part that is declared by itself
				continue
			}
			if sys.Parts[c.Part].Static == nil {
				dynamic = append(dynamic, sys.Parts[c.Part].Name)
			} else {
				static = append(static, sys.Parts[c.Part].Name)
			}
		}
		isParallel := n.Kind == model.AtLeast && n.K == 1
		allAreSingleParts := len(dynamic)+len(static) == len(n.Children)
		if isParallel && allAreSingleParts && len(dynamic) > 0 && len(static) > 0 {
			return strings.Join(append(dynamic, static...), ", ")
		}
	}
	return ""
}
