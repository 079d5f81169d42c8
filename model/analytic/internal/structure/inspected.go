package structure

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/process"
	"nines/model/dist"
	"nines/model/markov"
)

// A component whose failures are found by inspections has an exact solution for any distributions, renewal.Inspected.
// The component is modeled as a Group, which normally holds several interacting components. That group still gets a
// Markov chain, with exponential times of the same means. The chain only supplies the states and transitions. The
// probabilities come from the renewal equations.
//
// The period is the time between two inspections. A jump (markov.Shift) changes the state of the chain at a fixed time
// of each period, called a date.

// The states of an inspected component.
const (
	inspectedUp         = iota
	inspectedUndetected // failed, and waiting for the next inspection
	inspectedInRepair
)

// perInspectedState holds a number for each of inspectedUp, inspectedUndetected and inspectedInRepair.
type perInspectedState = [3]float64

// isInspectedNonMarkov reports whether p needs the renewal equations. Such a component has a single failure mode, which
// is found by inspections and then repaired. Its time to failure (Every) or its repair time is not exponential.
func isInspectedNonMarkov(p *model.Part) bool {
	if len(p.Modes) != 1 || p.Modes[0].Inspection == nil || p.Modes[0].Repair == nil {
		return false
	}
	return !dist.Memoryless(p.Modes[0].Every) || !dist.Memoryless(p.Modes[0].Repair)
}

// solveInspected computes the steady state of g by renewal equations, and sets g.Inspected. g must consist of a single
// component that satisfies isInspectedNonMarkov, with distributions that the equations can handle. The system must not
// be one for calculating data loss (see model.System.Behaviour). Otherwise g.Inspected stays nil.
func (s *Structure) solveInspected(g *Group, opts markov.Options) (err error) {
	part := g.OnlyPart()
	if part == model.None || s.Sys.Behaviour != nil || !isInspectedNonMarkov(&s.Sys.Parts[part]) {
		return nil
	}
	mode := &s.Sys.Parts[part].Modes[0]
	g.Inspected = s.Cache.Inspected(mode)
	if g.Inspected == nil {
		return nil
	}
	// Keep the chain with the original distributions, approximated by phases. Then build the exponential one.
	if g.phaseTypeChain, err = coupled.Maintain(g.Coupled, opts); err != nil {
		return err
	}
	g.Coupled = g.In(s.exponentialSystem())
	if g.Chain, err = coupled.Maintain(g.Coupled, opts); err != nil {
		return err
	}
	g.Steady = g.spreadOverStates(g.Inspected.Mean)
	// Applied once per period, the jump at the inspection gives the frequencies of its moves.
	inspection := g.Chain.Shifts[0]
	before, _ := g.InspectedAt(mode.Inspection.First)
	g.Shifted = inspection.Apply(before, 1/g.Chain.Period, nil)
	// A repair that ends at an inspection began before it, so its jump goes first.
	g.Chain.Shifts = append(g.repairEndJumps(mode.Inspection.First), g.Chain.Shifts...)
	slices.SortStableFunc(g.Chain.Shifts, func(a, b markov.Shift) int { return cmp.Compare(a.At, b.At) })
	fixed, isFixed := mode.Repair.(dist.Fixed)
	repairedWithinPeriod := isFixed && fixed.Time <= g.Chain.Period
	if repairedWithinPeriod && dist.Memoryless(mode.Every) {
		return g.useFixedRepairChain(opts)
	}
	return nil
}

// useFixedRepairChain replaces g.phaseTypeChain by an exact chain. It is for a component with an exponential time to
// failure, all of whose repairs end at dates. The exact chain is g.Chain without its transitions for repairs.
func (g *Group) useFixedRepairChain(opts markov.Options) error {
	inRepair := g.spreadOverStates(perInspectedState{inspectedInRepair: 1})
	notRepair := func(from, _ int) bool { return inRepair[from] == 0 }
	exact, err := g.Chain.Only(lists.Range(g.Chain.Len()), notRepair, opts)
	if err != nil {
		return err
	}
	g.phaseTypeChain = g.Chain.On(exact)
	return nil
}

// repairEndJumps returns the jumps at which repairs of a fixed length end, given the date of the first inspection.
func (g *Group) repairEndJumps(first float64) (ends []markov.Shift) {
	for _, end := range g.Inspected.Ends() {
		shift := markov.Shift{At: first}
		// The repair begins at an inspection and ends end.After later. Wrap that time into the period.
		if end.After < g.Chain.Period {
			shift.At += end.After
		}
		if shift.At > g.Chain.Period {
			shift.At -= g.Chain.Period
		}
		// A state in repair jumps to state 0 with the probability end.Share. All other states stay as they are.
		for i, share := range g.spreadOverStates(perInspectedState{inspectedInRepair: end.Share}) {
			row := markov.Row{To: []int32{int32(i)}, Prob: []float64{1 - share}}
			if share > 0 {
				row.To = append(row.To, 0)
				row.Prob = append(row.Prob, share)
			}
			shift.Rows = append(shift.Rows, row)
		}
		ends = append(ends, shift)
	}
	return ends
}

// withExponentialTimes returns a copy of sys in which each component for which isInspectedNonMarkov holds has
// exponential failure and repair times with the original means.
func withExponentialTimes(sys *model.System) *model.System {
	exponential := Clone(sys)
	for i := range exponential.Parts {
		if p := &exponential.Parts[i]; isInspectedNonMarkov(p) {
			mode := p.Modes[0]
			mode.Every = dist.Exponential{MeanTime: mode.Every.Mean()}
			mode.Repair = dist.Exponential{MeanTime: mode.Repair.Mean()}
			SetModes(p, mode)
		}
	}
	return exponential
}

// spreadOverStates returns, for each state of the chain, the element of byPartState for the state of the group's only
// component.
func (g *Group) spreadOverStates(byPartState perInspectedState) []float64 {
	part := g.Local(g.OnlyPart())
	byState := make([]float64, g.Chain.Len())
	for i := range byState {
		byState[i] = byPartState[g.Chain.State(i)[part]]
	}
	return byState
}

// InspectedAt returns two numbers for each state of the chain, at time t of the period. p[i] is the steady-state
// probability of state i. leaving[i] replaces p[i] when frequencies are calculated. Multiplied by the chain's
// exponential rate of a transition out of state i, it gives the true frequency. g.Inspected must not be nil.
func (g *Group) InspectedAt(t float64) (p, leaving []float64) {
	mode := &g.System.Parts[g.OnlyPart()].Modes[0]
	sinceInspection := math.Mod(t-mode.Inspection.First+g.Chain.Period, g.Chain.Period)
	// At the date of an inspection, take the moment just before it.
	if t > 0 && sinceInspection < process.SameDate {
		sinceInspection = g.Chain.Period
	}
	probs, fails, recovers := g.Inspected.At(sinceInspection)
	// A rate of the chain is 1/mean, so the weight is the true frequency times the mean.
	weights := perInspectedState{
		inspectedUp:       fails * mode.Every.Mean(),
		inspectedInRepair: recovers * mode.Repair.Mean(),
	}
	return g.spreadOverStates(probs), g.spreadOverStates(weights)
}
