package longrun

import (
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// stationary solves the targets in open, which no other method has solved. It evaluates the decision diagram once,
// giving each [structure.Block] its steady-state probabilities. It returns a single Situation, whose only scenario is
// the steady state.
//
// The method is exact if the blocks are independent. It is still exact if one block of a target follows a calendar of
// maintenance or inspections, because each measure is linear in the probabilities of that one block.
func (l *Solution) stationary(open []*structure.Target) ([]*Situation, error) {
	situation := &Situation{Targets: open, Scenarios: []Scenario{{Weight: 1}}}
	l.averageOverScenarios(situation, nil)
	// If the system is split into independent modules, they have a diagram of their own. Take the availability and the
	// frequency of complete outages from that diagram instead.
	if l.Modules != nil {
		// rights[i] is the steady-state probability that a request to open[i] succeeds.
		rights := l.RightProbs(open, [][]bdd.Prob{l.Average})[0]
		for i, rate := range l.CompleteOutages(open) {
			situation.means[i].Right = rights[i]
			situation.means[i].Complete = rate
		}
	}
	return []*Situation{situation}, nil
}
