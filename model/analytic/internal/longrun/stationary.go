package longrun

import (
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// stationary solves the targets in open, which no other method has solved. It makes one pass over the decision diagram,
// with the steady-state probabilities of the blocks. A block is a variable of the diagram, such as the condition of a
// component. The result is one Situation, a set of targets, with the steady state as its only scenario.
//
// The method is exact if the blocks are independent. It is also exact if only one block of a target follows a calendar
// of maintenance or inspections, since each measure is linear in the probabilities of that block.
func (l *Solution) stationary(open []*structure.Target) ([]*Situation, error) {
	situation := &Situation{Targets: open, Scenarios: []Scenario{{Weight: 1}}}
	l.averageOverScenarios(situation, nil)
	// With modules (independent subsystems), the success of a request is a function in a second diagram. The
	// availability and the frequency of complete outages must then come from that diagram.
	if l.Modules != nil {
		// RightProbs gives the probability that a request succeeds. It is asked for one case, the steady state.
		rights := l.RightProbs(open, [][]bdd.Prob{l.Average})[0]
		for i, rate := range l.CompleteOutages(open) {
			situation.means[i].Right = rights[i]
			situation.means[i].Complete = rate
		}
	}
	return []*Situation{situation}, nil
}
