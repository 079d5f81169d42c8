package process

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// A Single is a process of one part, whose laws are known exactly rather than as phases.
type Single interface {
	Process
	Behaviour() (a *model.Automaton, seen []int)
	Failures() []dist.Law
	Returns() float64
}

// A onePart implements the methods that Single adds to Process.
type onePart struct {
	part         *model.Part
	behaviour    *model.Automaton
	valueOfState []int
}

// Behaviour returns the automaton of the part and the value of each of its states. For an inspected part it is the worst case, in which
// every failure waits a whole interval for its inspection.
func (p *onePart) Behaviour() (a *model.Automaton, seen []int) { return p.behaviour, p.valueOfState }

// Failures returns the competing laws by which the part leaves value 0, or nil if it can fail without changing its value.
func (p *onePart) Failures() []dist.Law {
	start := &p.part.Automaton.States[0]
	if slices.ContainsFunc(start.Clocks, func(c model.Clock) bool { return p.valueOfState[c.To] == 0 }) {
		return nil
	}
	return start.Laws()
}

// Returns returns the earliest time at which a repair can begin, or +Inf if the part is never repaired.
func (p *onePart) Returns() float64 {
	first := math.Inf(1)
	for _, m := range p.part.Modes {
		switch {
		case m.Repair == nil:
		case m.Inspection == nil:
			return 0
		default:
			first = min(first, m.Inspection.First)
		}
	}
	return first
}

// extend appends the solution at one more time to h. values is the number of values, states has the probability of each state of the part's
// automaton, and intensities the failure intensity of each failure mode.
func (p *onePart) extend(h *Course, values int, states, intensities []float64) {
	pi, leaving := make([]float64, values), make([]float64, values)
	for i, v := range p.valueOfState {
		pi[v] += states[i]
	}
	for mode, rate := range intensities {
		if v := p.valueOfState[p.part.Automaton.States[0].Clocks[mode].To]; v != 0 {
			leaving[v] += rate
		}
	}
	h.Values, h.Leaving = append(h.Values, pi), append(h.Leaving, leaving)
}
