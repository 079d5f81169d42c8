package lower

import (
	"math"
	"slices"

	"nines/model"
)

// This file chooses the repair times whose results enclose those of all others between model.ShortestRepair and
// model.LongestRepair.

// RepairCases returns the times to give to all parts at once. Frequent short outages cost the most, unless they end before
// anything reacts. So the times lie close together up to the longest delay.
func RepairCases(longestDelay float64) []float64 {
	const closestRatio, mostSteps = 1.2, 10 // A peak between two steps is missed by under 0.5% of what the reactions cost.
	times := []float64{model.ShortestRepair, model.LongestRepair}
	peak := min(longestDelay, model.LongestRepair)
	ratio := max(closestRatio, math.Pow(peak/model.ShortestRepair, 1.0/mostSteps))
	for ; peak > model.ShortestRepair*(1+ShareTolerance); peak /= ratio {
		times = append(times, peak)
	}
	return times
}

// UnequalRepairCases returns the cases that equal times do not enclose, each as its Assumptions.Short. isComplete is false
// if these do not enclose all results either.
//
// A start that waits for a part, a `tolerates` above it and its place as a cold spare all make its long outages the costly
// ones. So the worst case gives long outages to such parts, and short ones to the others. A mean over all outages is at
// an extreme if one part has most of them.
func (l *Graph) UnequalRepairCases() (cases [][]string, isComplete bool) {
	var awaited, waiting []int
	for part, p := range l.sys.Parts {
		if p.StartNeeds != nil && p.Kind != model.ColdStart {
			awaited = append(awaited, l.sys.PartsBehind(p.StartNeeds...)...)
			waiting = append(waiting, l.sys.WithSurroundings(part)...)
		}
	}
	isAwaited := l.assumedNames(awaited)
	isComplete = !slices.ContainsFunc(l.assumedNames(waiting), func(name string) bool { return slices.Contains(isAwaited, name) })
	for node, n := range l.sys.Nodes {
		switch {
		case n.Kind == model.Tolerant && n.Tolerates > 0:
			awaited = append(awaited, l.sys.PartsBehind(node)...)
		case n.Kind == model.Standby && n.Waiting.Rate < 1:
			awaited = append(awaited, l.sys.PartsBehind(n.Children[n.ActiveCount():]...)...)
		}
	}
	all := l.AssumedNames()
	long := l.assumedNames(awaited)
	if short := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(long, name) }); long != nil && len(short) > 0 {
		cases = [][]string{short, long}
	}
	const mostNames = 10 // Each case takes an evaluation.
	limitsMean := func(q model.Requirement) bool { return q.IsAboutOutageLength() }
	if len(all) > 1 && slices.ContainsFunc(l.sys.Requirements, limitsMean) {
		for _, name := range all[:min(len(all), mostNames)] {
			cases = append(cases, []string{name})
		}
	}
	return cases, isComplete
}
