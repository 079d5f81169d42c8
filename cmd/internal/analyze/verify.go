package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/montecarlo"
)

// FalseAlarm is the chance that a verification finds a disagreement although all calculated values are right.
const FalseAlarm = 0.001

// The effort of a verification. The half-widths are relative, and have the joint confidence level.
const (
	leadHalfWidth  = 0.015 // exposes an error of 3 %, also in a value that is itself simulated to 1 %
	otherHalfWidth = 0.05
	verifyEvents   = 30_000_000 // as without a goal
)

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
// chance higher (see montecarlo/METHODS.md). So if the first simulation disagrees, Verify runs a longer one with the
// next seed and returns its outcome.
func (a *Analyzer) Verify(ctx context.Context, results []model.Result, runs int) (*Verification, error) {
	isAboutPeriod := answer.IsAboutPeriod(a.System, a.At)
	opts := montecarlo.Options{At: a.At, Seed: a.Seed, Runs: runs, NoMission: !isAboutPeriod}
	values := 0
	for _, r := range results {
		opts.Targets = append(opts.Targets, r.Target.Name)
		values += len(r.Values)
		if _, isComplete := r.Find(model.IntervalAvailability); isComplete {
			opts.NoMission = false
		}
	}
	opts.Confidence = 1 - FalseAlarm/float64(max(1, values)) // each value gets an equal share of FalseAlarm
	first := opts
	if runs == 0 {
		first.Until = otherHalfWidth
		first.Events = verifyEvents
	}
	v, cutShort, err := a.verifyOnce(ctx, results, first)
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
	if err == nil && opts.Until > leadHalfWidth {
		err = a.refineLead(ctx, results, found, opts)
	}
	if err != nil {
		return nil, false, err
	}
	for i := range found.Results {
		if r := judge.ResultOf(results, found.Results[i].Target.Name); r != nil {
			found.Results[i].Cases = r.Cases
		}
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

// refineLead narrows the intervals in found, which was simulated with opts, for the headline of results.
func (a *Analyzer) refineLead(
	ctx context.Context, results []model.Result, found *montecarlo.Report, opts montecarlo.Options,
) error {
	lead := a.storyOf(results, nil).Lead
	if s := a.memory.story; s != nil {
		lead = s.Lead
	}
	calculated, simulated := judge.ResultOf(results, lead), judge.ResultOf(found.Results, lead)
	if calculated == nil || found.Partial {
		return nil
	}
	headline := []model.Measure{model.Unavailability, model.MTTF}
	if answer.IsAboutPeriod(a.System, a.At) {
		headline = append(headline, model.Reliability)
	}
	isLimit := func(q model.Requirement) bool { return judge.FocusOn(&q).Measure == model.Outages }
	if slices.ContainsFunc(a.System.Requirements, isLimit) {
		headline = append(headline, model.Outages)
	}
	for _, m := range headline {
		claimed, isClaimed := calculated.Find(m)
		seen, isSeen := simulated.Find(m)
		// Other simulated values have errors of several percent themselves.
		isWorthIt := m == model.Unavailability || claimed.Method != model.Simulated
		if isClaimed && isSeen && isWorthIt && seen.High-seen.Low > 2*leadHalfWidth*seen.Value {
			opts.Measures = append(opts.Measures, m)
		}
	}
	if opts.Measures == nil {
		return nil
	}
	opts.Targets = []string{lead}
	opts.Until = leadHalfWidth
	longer, err := montecarlo.Simulate(ctx, a.System, opts)
	if err != nil {
		return err
	}
	found.Runs += longer.Runs
	found.Events += longer.Events
	found.Partial = longer.Partial
	for _, m := range opts.Measures {
		if v, known := longer.Results[0].Find(m); known && !longer.Partial {
			answer.Revise(simulated, v)
		}
	}
	return nil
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
