package answer

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/cmd/internal/words/summary"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// This file divides outages among the failures that start them.

// Limits on the amount by which a method may miss the loss that it divides, as a share of that loss.
const (
	negligibleGap = 2e-5 // the error of the quadrature in analytic.FirstOutages
	solvedGap     = 0.01
	simulatedGap  = 0.1 // two simulated values often differ by several percent
)

// outageEvents limits each simulation of the causes of outages to about a sixth of a second.
const outageEvents = importanceEvents / 3

// DivideOutages sets the causes of x, which must have a focus and the long-run averages of its target. It leaves them
// nil if no method accounts for nearly all the loss. It simulates only if maySimulate is set.
//
// The outages of the steady state stand for the first outage if both happen at nearly the same rate. The difference
// between these rates counts as an error of each share.
func (e Engines) DivideOutages(ctx context.Context, sys *model.System, x *summary.Focused, maySimulate bool) {
	if !(x.Down > 0) || math.IsInf(x.Down, 1) {
		return
	}
	gap := gapToSteadyState(sys, x)
	dependsOnStart := x.Focus.IsFirstOutage() && favorsFirstMember(sys, x.Target)
	if dependsOnStart {
		gap = math.Inf(1)
	}
	if v, _ := x.Measured(); v.Method != model.Simulated && maySolve(ctx) && !dependsOnStart {
		e.solveOutages(ctx, sys, x, gap)
	}
	if x.Budget != nil || !maySimulate || e.typing {
		return
	}
	// An error leaves the causes unknown. The results have reported any error of the model.
	opts := montecarlo.Options{Events: outageEvents, Seed: e.Seed, Confidence: Confidence}
	if x.Focus.IsFirstOutage() && gap > solvedGap {
		opts.At = x.Focus.At
		list, _ := montecarlo.FirstOutages(ctx, sys, x.Target.Name, opts)
		setOutageCauses(sys, x, list, 0)
	}
	if x.Budget == nil && gap <= simulatedGap {
		list, _ := montecarlo.Importance(ctx, sys, x.Target.Name, opts)
		setOutageCauses(sys, x, list, gap)
	}
}

// solveOutages sets the causes of x by the more precise of the solver's two methods, if either is precise enough.
func (e Engines) solveOutages(ctx context.Context, sys *model.System, x *summary.Focused, gap float64) {
	v, _ := x.Measured()
	ownError := 0.0 // of the value that both methods are compared with
	if v.Method != model.Exact && x.Focus.IsFirstOutage() {
		ownError = relativeError(estimateOf(v))
	}
	e = e.For(outageCauses)
	q := Question{Targets: []string{x.Target.Name}, LongRun: true}
	if gap+ownError <= solvedGap {
		found, _, _ := e.solveExplanations(ctx, sys, ExplainQuestion{Question: q, NoCuts: true})
		if len(found) > 0 {
			outages, _ := found[0].Find(model.Outages)
			if outages.Method != model.Exact {
				ownError = max(ownError, relativeError(estimateOf(outages)))
			}
			if !Unranged(outages) && gap+ownError <= simulatedGap {
				setOutageCauses(sys, x, found[0].Importance, gap+ownError)
			}
		}
	}
	if !x.Focus.IsFirstOutage() || x.Budget != nil && !x.IsRough() || Unranged(v) {
		return
	}
	list, deviation := analytic.FirstOutages(ctx, sys, v, e.solver(sys, q))
	if deviation += ownError; deviation <= solvedGap && (x.Budget == nil || deviation < x.Error) {
		setOutageCauses(sys, x, list, deviation)
	}
}

// favorsFirstMember reports whether t depends on a standby whose first member starts more of the first outages than of
// the later ones. Its failover is an outage, and after a repair that member stays a spare. Replicas of one declaration
// do not count, because they share one row.
func favorsFirstMember(sys *model.System, t model.Target) bool {
	declaredAs := func(member int) string {
		if n := &sys.Nodes[member]; n.Kind != model.Leaf {
			return model.Unindexed(n.Name)
		}
		return model.Unindexed(sys.Parts[sys.Nodes[member].Part].Name)
	}
	isRepairable := func(part int) bool { return sys.Parts[part].Automaton.Repairable() }
	for node, isNeeded := range sys.Hard().Below(t.Node) {
		n := &sys.Nodes[node]
		if !isNeeded || n.Kind != model.Standby || n.Waiting.Returns {
			continue
		}
		takesTime := n.Waiting.Switch.Mean() > 0 || n.Waiting.Detect != nil && n.Waiting.Detect.Mean() > 0
		differs := func(member int) bool { return declaredAs(member) != declaredAs(n.Children[0]) }
		if takesTime && slices.ContainsFunc(n.Children, differs) && slices.ContainsFunc(sys.Inside(node), isRepairable) {
			return true
		}
	}
	return false
}

// gapToSteadyState returns the relative difference between the loss of x and the rate of outages in the steady state.
// It is +Inf if the steady state says nothing about that loss.
func gapToSteadyState(sys *model.System, x *summary.Focused) float64 {
	if isLongRunAverage(x.Focus.Measure) {
		return 0
	}
	outages, _ := x.Find(model.Outages)
	timeUp, _ := x.Find(model.TimeUp)
	rate := outages.Value / model.Year
	if x.Focus.IsFirstOutage() {
		rate /= timeUp.Value
	}
	if !(rate > 0) || !isRepaired(sys, x.Target) {
		return math.Inf(1)
	}
	return 1 - min(rate, x.Down)/max(rate, x.Down)
}

// setOutageCauses makes the events in list the causes of x, with the given error of each share. It leaves x as it is
// unless their shares add up.
func setOutageCauses(sys *model.System, x *summary.Focused, list []model.Importance, shareError float64) {
	modeNames := map[model.Pos]string{}
	soleModes := map[[2]string]model.Pos{} // by the name and the kind of the cause
	for i := range sys.Parts {
		part := &sys.Parts[i]
		for k, m := range part.Modes {
			modeNames[m.Pos] = cmp.Or(modeNames[m.Pos], part.ModeName(k))
		}
		if e := sys.PartEvent(i); len(part.Modes) == 1 {
			soleModes[[2]string{e.Name, e.Cause}] = part.Modes[0].Pos
		}
	}
	var causes []model.Cost
	total := 0.0
	for k, whole := range list {
		if whole.Mode || !(whole.Outages > 0) {
			continue
		}
		modes := list[k+1:]
		if end := slices.IndexFunc(modes, func(i model.Importance) bool { return !i.Mode }); end >= 0 {
			modes = modes[:end]
		}
		if pos, isSole := soleModes[[2]string{whole.Name, whole.Cause}]; isSole { // The engines list no sole mode.
			sole := whole
			sole.Pos = pos
			modes = []model.Importance{sole}
		}
		causes = append(causes, byMode(x, whole, modes, modeNames, shareError)...)
		total += whole.Outages
	}
	unexplained := math.Abs(total - 1)
	if unexplained > 2*solvedGap {
		return
	}
	x.Budget = model.JoinModes(causes)
	// Single precision keeps rounding errors from reordering equal causes.
	slices.SortStableFunc(x.Budget, func(a, b model.Cost) int { return cmp.Compare(float32(b.Share), float32(a.Share)) })
	x.Error = shareError + unexplained
	if x.Error < negligibleGap || x.IsSimulated() {
		x.Error = 0
	}
}

// byMode returns a cause for each named failure mode of an event, and one for the rest of it. names has the names of
// the failure modes by their position. gap is a further error of a simulated share.
func byMode(
	x *summary.Focused, whole model.Importance, modes []model.Importance, names map[model.Pos]string, gap float64,
) []model.Cost {
	shareOf := func(i model.Importance) model.Estimate {
		if i.Low == nil {
			return model.Estimate{Value: i.Outages}
		}
		return model.Estimate{Value: i.Outages, Low: i.Low.Outages, High: i.High.Outages}
	}
	widened := func(share model.Estimate) model.Estimate { // as if that many of the outages did not count
		if share.High > 0 {
			share.Low = max(0, share.Low-gap) / (1 - gap)
			share.High = min(1, share.High/(1-gap))
		}
		return share
	}
	var causes []model.Cost
	rest := shareOf(whole)
	for _, m := range modes {
		if name := names[m.Pos]; name != "" && m.Outages > 0 {
			causes = append(causes, x.CauseOf(whole.Event, name, widened(shareOf(m))))
			rest = model.Estimate{Value: rest.Value - m.Outages, Low: max(0, rest.Low-m.Outages), High: max(0, rest.High-m.Outages)}
		}
	}
	if rest.Value > negligible*whole.Outages {
		causes = append(causes, x.CauseOf(whole.Event, "", widened(rest)))
	}
	return causes
}
