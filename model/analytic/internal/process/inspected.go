package process

import (
	"context"
	"slices"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// An Inspected is the process of a single component whose failures are only found by inspections at fixed dates. A
// value of the process is a class of the component's states that the rest of the system cannot tell apart.
type Inspected struct {
	*Group                             // has the Markov chain, which jumps at each inspection
	onePart                            // has the component's own distributions
	renewalSolution *renewal.Inspected // nil if the Markov chain is used instead
}

// NewInspected returns the process of an inspected component. The argument part is the component, and g is a group with
// no other member. valueOfState maps each state of the component's automaton (its state machine) to a value. The last
// argument is the renewal solution for general distributions. If it is nil, the Markov chain of g is used.
func NewInspected(g *Group, part *model.Part, valueOfState []int, solution *renewal.Inspected) *Inspected {
	worstCase := worstCaseAutomaton(part.Modes)
	return &Inspected{
		Group:           g,
		onePart:         onePart{part: part, automaton: &worstCase, valueOfState: valueOfState},
		renewalSolution: solution,
	}
}

// worstCaseAutomaton returns the automaton of modes in which every hidden failure stays undetected for a whole
// inspection interval.
func worstCaseAutomaton(modes []model.Mode) model.Automaton {
	late := slices.Clone(modes)
	for i := range late {
		if by := late[i].Inspection; by != nil {
			late[i].Detect = dist.Fixed{Time: by.Every}
		}
	}
	return model.NewAutomaton(late)
}

// Course returns the probability of each value of the inspected component at each of times, starting from new (see
// Process.Course). If rates is set, it also computes the failure frequencies. It uses the renewal solution if there is
// one, and the Markov chain otherwise.
func (p *Inspected) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	if p.renewalSolution == nil {
		return p.Group.Course(ctx, times, rates)
	}
	course := &Course{Exact: true}
	// at gives the state probabilities and the failure intensity at a time. First is the date of the first inspection.
	at := p.renewalSolution.FromStart(p.part.Modes[0].Inspection.First)
	for _, t := range times {
		states, fails := at(t, rates)
		p.appendTimePoint(course, len(p.longRun.Pi), states[:], []float64{fails})
	}
	return course, nil
}
