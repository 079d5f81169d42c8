package process

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// A Single is the [Process] of one component, with its exact distributions. Its methods are documented on onePart.
//
// Several states of the component's automaton have the same value if the rest of the system cannot tell them apart.
// A new component is in state 0, which has value 0.
type Single interface {
	Process
	Behaviour() (a *model.Automaton, valueOfState []int)
	Failures() []dist.Law
	Returns() float64
}

// A onePart implements the methods that Single adds to Process.
type onePart struct {
	part         *model.Part
	automaton    *model.Automaton // the result of Behaviour
	valueOfState []int            // by state of the automaton: the value of the process
}

// Behaviour returns the automaton of the component and the value of each of its states. For an inspected component it
// is the worst case, in which every failure waits a whole interval for its inspection.
func (p *onePart) Behaviour() (a *model.Automaton, valueOfState []int) {
	return p.automaton, p.valueOfState
}

// Failures returns the distributions of the competing times to failure by which the component leaves value 0. It
// returns nil if the component can fail without changing its value.
func (p *onePart) Failures() []dist.Law {
	start := &p.part.Automaton.States[0]
	// Each clock of the initial state is a failure mode, and To is the state that it leads to.
	if slices.ContainsFunc(start.Clocks, func(c model.Clock) bool { return p.valueOfState[c.To] == 0 }) {
		return nil
	}
	return start.Laws()
}

// Returns gives the earliest time in seconds at which the component can begin to return to service. That is 0 if any
// failure mode is repaired without an inspection, and otherwise the date of the first inspection. It is +Inf if the
// component is never repaired.
func (p *onePart) Returns() float64 {
	first := math.Inf(1)
	for _, m := range p.part.Modes {
		if m.Repair == nil {
			continue
		}
		if m.Inspection == nil {
			return 0
		}
		first = min(first, m.Inspection.First)
	}
	return first
}

// appendTimePoint appends one more point in time to course, a transient solution. It adds the probability of each
// value, and the frequency of the moves from value 0 to each value.
//
// The argument values is the number of values of the process. states[i] is the probability of state i of the automaton,
// and intensities[m] is the failure intensity of mode m.
func (p *onePart) appendTimePoint(course *Course, values int, states, intensities []float64) {
	pi := make([]float64, values)
	leaving := make([]float64, values)
	for i, v := range p.valueOfState {
		pi[v] += states[i]
	}
	failures := p.part.Automaton.States[0].Clocks // by mode; To is the state that the failure leads to
	for mode, rate := range intensities {
		if v := p.valueOfState[failures[mode].To]; v != 0 {
			leaving[v] += rate
		}
	}
	course.Values = append(course.Values, pi)
	course.Leaving = append(course.Leaving, leaving)
}
