package process

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// A Single is the [Process] of one component, with its exact distributions. Its methods are documented on onePart.
//
// The component is a state machine, its automaton. The rest of the system sees only a number for each state, called the
// value of the process. States that the system cannot tell apart have the same value. A new component is in state 0,
// which has value 0.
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

// appendTimePoint appends one point in time to course, a transient solution. It converts the results for the states of
// the automaton into results for the values of the process, of which there are valueCount.
//
// stateProbs[i] is the probability of state i at that time, and intensities[m] is the failure intensity of mode m.
func (p *onePart) appendTimePoint(course *Course, valueCount int, stateProbs, intensities []float64) {
	valueProbs := make([]float64, valueCount)
	for state, v := range p.valueOfState {
		valueProbs[v] += stateProbs[state]
	}
	leaving := make([]float64, valueCount)        // by value: the frequency of the moves from value 0 to it
	failures := p.part.Automaton.States[0].Clocks // by mode
	for mode, intensity := range intensities {
		failedState := failures[mode].To
		if v := p.valueOfState[failedState]; v != 0 {
			leaving[v] += intensity
		}
	}
	course.Values = append(course.Values, valueProbs)
	course.Leaving = append(course.Leaving, leaving)
}
