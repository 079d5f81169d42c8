package analytic

import "slices"

// jointChains is the exact method: one Markov chain for each set of parts that interact. Its cost is the product of the states of the groups in
// a set, so for a target that cells would help only small chains are tried.
func (p *planner) jointChains(open []int) []*subproblem {
	if p.dependenceSets == nil {
		return []*subproblem{wholeProblem(p.sys, open)}
	}
	all := subproblems(p.sys, p.openWithBenefit(open, cellsChangeNothing, cellsShrinkChains))
	for _, s := range all {
		s.smallChains = slices.ContainsFunc(s.index, func(i int) bool { return p.benefits[i] == cellsShrinkChains })
	}
	return all
}

// truncatedChains is the last method: joint chains with as many states as the limits allow. Past these only the states with few failures are followed,
// which gives proven bounds, see structure.Truncation. A target for which phases would be far off is left without an answer.
func (p *planner) truncatedChains(open []int) []*subproblem {
	return subproblems(p.sys, slices.DeleteFunc(p.openWithBenefit(open, cellsChangeNothing, cellsShrinkChains, cellsRequired), dependenceSets.phasesTooCoarse))
}
