package longrun

import (
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// stationary is the method for blocks that are independent: one pass over the diagram with their long-run probabilities. It is exact.
// It also holds for a target with one block that follows a calendar, since each figure is linear in the probabilities of that block.
func (l *Solution) stationary(open []*structure.Target) ([]*Situation, error) {
	of := &Situation{Targets: open, Scenarios: []Scenario{{Weight: 1}}}
	if l.averageOverScenarios(of, nil); l.Modules != nil {
		rights := l.RightProbs(open, [][]bdd.Prob{l.Average})[0]
		for i, rate := range l.CompleteOutages(open) {
			of.means[i].Right, of.means[i].Complete = rights[i], rate
		}
	}
	return []*Situation{of}, nil
}
