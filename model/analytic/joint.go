package analytic

import (
	"slices"

	"nines/model/analytic/internal/lists"
)

// jointChains plans the exact method, which solves one Markov chain for each set of interacting components. It returns
// the subproblems for open, the targets that have no result yet. If no components interact, they form one subproblem.
//
// A chain's size is the product of the state counts of the redundancy groups in its set, so it can be huge. The next
// method, byCells, avoids that growth by splitting the set into small submodels, called cells. jointChains therefore
// treats a target according to what cells would do for it:
//
//   - If cells change nothing, the target is solved here.
//   - If cells shrink its chains, it is solved here only if the chains are small anyway, and p.ByCells is not set.
//   - If it requires cells, it is left out.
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
