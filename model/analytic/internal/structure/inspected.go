package structure

import (
	"cmp"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/process"
	"nines/model/dist"
	"nines/model/markov"
)

// A part whose failures are found by inspections has exact figures for any laws, by renewal.Inspected. Its group still gets a chain,
// with exponential times of the same means. That chain only carries the states and moves; the probabilities come from the renewal equations.

// isInspectedNonMarkov reports whether a part has one failure mode, which is inspected for and repaired, with times that are not all exponential.
func isInspectedNonMarkov(p *model.Part) bool {
	if len(p.Modes) != 1 || p.Modes[0].Inspection == nil || p.Modes[0].Repair == nil {
		return false
	}
	return !dist.Memoryless(p.Modes[0].Every) || !dist.Memoryless(p.Modes[0].Repair)
}

// solveInspected computes the long run of g by renewal equations, if g is a single part for which isInspectedNonMarkov holds and its
// distributions allow it. Otherwise it leaves g.Inspected nil.
func (s *Structure) solveInspected(g *Group, opts markov.Options) (err error) {
	part := g.OnlyPart()
	if part == model.None || s.Sys.Behaviour != nil || !isInspectedNonMarkov(&s.Sys.Parts[part]) {
		return nil
	}
	mode := &s.Sys.Parts[part].Modes[0]
	if g.Inspected = s.Cache.Inspected(mode); g.Inspected == nil {
		return nil
	}
	if g.phaseTypeChain, err = coupled.Maintain(g.Coupled, opts); err != nil {
		return err
	}
	g.Coupled = g.In(s.exponentialSystem())
	if g.Chain, err = coupled.Maintain(g.Coupled, opts); err != nil {
		return err
	}
	g.Steady = g.spreadOverStates(g.Inspected.Mean)
	before, _ := g.InspectedAt(mode.Inspection.First)
	g.Shifted = g.Chain.Shifts[0].Apply(before, 1/g.Chain.Period, nil)
	g.Chain.Shifts = append(g.repairEndJumps(mode.Inspection.First), g.Chain.Shifts...) // a repair that ends at an inspection has begun before it
	slices.SortStableFunc(g.Chain.Shifts, func(a, b markov.Shift) int { return cmp.Compare(a.At, b.At) })
	if fixed, is := mode.Repair.(dist.Fixed); is && fixed.Time <= g.Chain.Period && dist.Memoryless(mode.Every) {
		// All repairs end at dates, so the chain is exact without its transitions for them.
		inRepair := g.spreadOverStates([3]float64{2: 1})
		exact, err := g.Chain.Only(lists.Range(g.Chain.Len()), func(from, _ int) bool { return inRepair[from] == 0 }, opts)
		if err != nil {
			return err
		}
		g.phaseTypeChain = g.Chain.On(exact)
	}
	return nil
}

// repairEndJumps returns the jumps at which repairs of a fixed length end, given the date of the first inspection.
func (g *Group) repairEndJumps(first float64) (ends []markov.Shift) {
	for _, end := range g.Inspected.Ends() {
		shift := markov.Shift{At: first}
		if end.After < g.Chain.Period {
			shift.At += end.After
		}
		if shift.At > g.Chain.Period {
			shift.At -= g.Chain.Period
		}
		for i, share := range g.spreadOverStates([3]float64{2: end.Share}) {
			row := markov.Row{To: []int32{int32(i)}, Prob: []float64{1 - share}}
			if share > 0 {
				row.To, row.Prob = append(row.To, 0), append(row.Prob, share)
			}
			shift.Rows = append(shift.Rows, row)
		}
		ends = append(ends, shift)
	}
	return ends
}

// withExponentialTimes returns a copy of sys in which each part for which isInspectedNonMarkov holds has exponential failure and repair
// times with the original means.
func withExponentialTimes(sys *model.System) *model.System {
	like := Clone(sys)
	for i := range like.Parts {
		if p := &like.Parts[i]; isInspectedNonMarkov(p) {
			mode := p.Modes[0]
			mode.Every, mode.Repair = dist.Exponential{MeanTime: mode.Every.Mean()}, dist.Exponential{MeanTime: mode.Repair.Mean()}
			SetModes(p, mode)
		}
	}
	return like
}

// spreadOverStates returns, for each state of the chain, the element of figures for the state of the group's only part: 0 is up, 1 is
// failed but undetected, and 2 is in repair.
func (g *Group) spreadOverStates(figures [3]float64) []float64 {
	part := g.Local(g.OnlyPart())
	return lists.Tabulate(g.Chain.Len(), func(i int) float64 { return figures[g.Chain.State(i)[part]] })
}

// InspectedAt returns in p the long-run probabilities of the chain's states at time t of the period. The result leaving has a weight for
// each state: multiplied by the chain's exponential rates out of the state, it gives the true frequencies of those transitions.
func (g *Group) InspectedAt(t float64) (p, leaving []float64) {
	mode := &g.System.Parts[g.OnlyPart()].Modes[0]
	since := math.Mod(t-mode.Inspection.First+g.Chain.Period, g.Chain.Period) // the last inspection
	if t > 0 && since < process.SameDate {
		since = g.Chain.Period
	}
	values, fails, recovers := g.Inspected.At(since)
	return g.spreadOverStates(values), g.spreadOverStates([3]float64{fails * mode.Every.Mean(), 0, recovers * mode.Repair.Mean()})
}
