package process

import (
	"context"
	"slices"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// An Inspected is a single part whose failures are only found by inspections at fixed dates.
type Inspected struct {
	*Group
	onePart
	renewalSolution *renewal.Inspected // nil: the chain is used
}

// NewInspected returns the process of group g, whose only member is the inspected part. seen maps each state of the part's automaton to a
// value. law is the renewal solution for general distributions; if it is nil, the chain of g is used.
func NewInspected(g *Group, part *model.Part, seen []int, law *renewal.Inspected) *Inspected {
	return &Inspected{g, onePart{part, new(worstCaseAutomaton(part.Modes)), seen}, law}
}

// worstCaseAutomaton returns the automaton of modes in which every hidden failure stays undetected for a whole inspection interval.
func worstCaseAutomaton(modes []model.Mode) model.Automaton {
	late := slices.Clone(modes)
	for i := range late {
		if by := late[i].Inspection; by != nil {
			late[i].Detect = dist.Fixed{Time: by.Every}
		}
	}
	return model.NewAutomaton(late)
}

// Course implements Process.Course. It uses the renewal solution if there is one, and the Markov chain otherwise.
func (p *Inspected) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	if p.renewalSolution == nil {
		return p.Group.Course(ctx, times, rates)
	}
	h, at := &Course{Exact: true}, p.renewalSolution.FromStart(p.part.Modes[0].Inspection.First)
	for _, t := range times {
		states, fails := at(t, rates)
		p.extend(h, len(p.longRun.Pi), states[:], []float64{fails})
	}
	return h, nil
}
