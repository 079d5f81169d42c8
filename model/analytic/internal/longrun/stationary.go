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
	// A system with many fallbacks keeps the functions "a request succeeds" in a second decision diagram, l.Modules.
	// The availability and the frequency of complete outages must then come from that diagram.
	if l.Modules != nil {
		cases := [][]bdd.Prob{l.Average}         // a single case, with the steady-state probability of each variable
		succeeds := l.RightProbs(open, cases)[0] // by target: the probability that a request succeeds
		for i, outageRate := range l.CompleteOutages(open) {
			situation.means[i].Right = succeeds[i]
			situation.means[i].Complete = outageRate
		}
	}
	return []*Situation{situation}, nil
}
