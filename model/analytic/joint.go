package analytic

import (
	"slices"

	"nines/model/analytic/internal/lists"
)

// A target is a system or service whose results are reported, and a subproblem is a set of targets that are evaluated
// together. The planner's dependenceSets hold, by target, the sets of interacting components that it depends on. Its
// benefits say how much each target gains from splitting those sets into cells, which are submodels with small Markov
// chains. withBenefit keeps the targets that have one of the given benefits.

// jointChains returns the subproblems for evaluating the open (still unanswered) targets by the exact method: one
// Markov chain for each set of interacting components. The size of a chain is the product of the state counts of the
// redundancy groups in its set.
//
// The next method, byCells, avoids that growth. So if cells would help a target, jointChains tries only small chains
// for it. If a target requires cells, jointChains leaves it out. If no components interact, all open targets form one
// subproblem.
func (p *planner) jointChains(open []int) []*subproblem {
	if p.dependenceSets == nil { // nothing interacts in time
		return []*subproblem{wholeProblem(p.sys, open)}
	}
	if p.ByCells { // the request prefers cells wherever they help
		open = p.withBenefit(open, cellsChangeNothing)
	} else {
		open = p.withBenefit(open, cellsChangeNothing, cellsShrinkChains)
	}
	all := subproblems(p.sys, lists.Pick(p.dependenceSets, open))
	for _, s := range all {
		s.smallChains = slices.ContainsFunc(s.index, func(i int) bool { return p.benefits[i] == cellsShrinkChains })
	}
	return all
}

// truncatedChains returns the subproblems for evaluating the open targets by the last resort: joint Markov chains as
// large as the limits allow. A chain that exceeds the limits keeps only the states with few failures, which gives
// proven bounds (see structure.Truncation). A target is left out, and gets no result, if a chain would approximate its
// detection times too coarsely (phasesTooCoarse).
func (p *planner) truncatedChains(open []int) []*subproblem {
	open = p.withBenefit(open, cellsChangeNothing, cellsShrinkChains, cellsRequired)
	sets := lists.Pick(p.dependenceSets, open)
	return subproblems(p.sys, slices.DeleteFunc(sets, dependenceSets.phasesTooCoarse))
}
