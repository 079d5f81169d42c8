package analyze

import (
	"context"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
	"nines/montecarlo"
)

// FalseAlarm is the chance that a verification finds a disagreement although all calculated values are right.
const FalseAlarm = 0.001

// A Verification is the outcome of cross-checking calculated results by simulation.
type Verification struct {
	Comparisons []Comparison
	Results     []model.Result // of the simulation
	Simulation  *Simulation
}

// A Comparison holds a calculated value and the simulated value of the same measure.
type Comparison struct {
	Target                string
	Calculated, Simulated model.Value
	Agrees                bool
}

// Disagreements counts the comparisons that disagree, and how many of those are about an approximate value.
func (v *Verification) Disagreements() (all, approximate int) {
	for _, c := range v.Comparisons {
		if c.Agrees {
			continue
		}
		all++
		if c.Calculated.Method == model.Approximate {
			approximate++
		}
	}
	return all, approximate
}

// Verify simulates the model and compares the simulated values with results. If runs is not 0, it limits the number of
// runs.
//
// If results are right, the chance of a disagreement should be at most FalseAlarm. Rare, long outages can make that
// chance higher (see montecarlo/METHODS.md). So if the first simulation disagrees, Verify runs a second one with the
// next seed and returns its outcome.
func (a *Analyzer) Verify(ctx context.Context, results []model.Result, runs int) (*Verification, error) {
	values := 0
	for _, r := range results {
		values += len(r.Values)
	}
	opts := montecarlo.Options{
		At:         a.At,
		Targets:    a.Targets,
		Seed:       a.Seed,
		Runs:       runs,
		Confidence: 1 - FalseAlarm/float64(max(1, values)), // each value gets an equal share of FalseAlarm
	}
	v, cutShort, err := a.verifyOnce(ctx, results, opts)
	if err != nil {
		return nil, err
	}
	if disagreements, _ := v.Disagreements(); cutShort || disagreements == 0 {
		return v, nil
	}
	opts.Seed++
	v, _, err = a.verifyOnce(ctx, results, opts)
	return v, err
}

// verifyOnce runs one simulation and compares it with results. cutShort is true if ctx ended the simulation early.
func (a *Analyzer) verifyOnce(
	ctx context.Context, results []model.Result, opts montecarlo.Options,
) (v *Verification, cutShort bool, err error) {
	opts.Progress = a.Progress().BeginSimulation(noPrecisionGoal, noTimeLimit)
	found, err := montecarlo.Simulate(ctx, a.System, opts)
	if err != nil {
		return nil, false, err
	}
	a.release(outputs{results: found.Results})
	v = &Verification{
		Comparisons: compareResults(results, found.Results),
		Results:     found.Results,
		Simulation:  a.DescribeSimulation(ctx, found, opts.Confidence),
	}
	v.Simulation.Seed = opts.Seed
	return v, found.Partial, nil
}

// compareResults pairs each finite calculated value with the simulated value of the same target and measure, and
// records whether they agree. It skips values that have no such partner, and pairs that summary.Comparable rejects.
func compareResults(calculated, simulated []model.Result) []Comparison {
	var comparisons []Comparison
	for _, s := range simulated {
		r := judge.ResultOf(calculated, s.Target.Name)
		if r == nil {
			continue
		}
		for _, value := range r.Values {
			other, found := s.Find(value.Measure)
			if found && quantity.Finite(value.Value) && summary.Comparable(value, other) {
				comparisons = append(comparisons, Comparison{
					Target:     s.Target.Name,
					Calculated: value,
					Simulated:  other,
					Agrees:     summary.Agree(value, other),
				})
			}
		}
	}
	return comparisons
}
