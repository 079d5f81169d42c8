package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/uncertainty"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// A Version holds what a comparison needs to know about one version of a model.
type Version struct {
	*Analyzer
	Decision      *Decision              // if Decision.Invalid is set, the fields below are empty
	Results       []model.Result         // all measures of the selected targets
	SimulatedMTTF map[string]model.Value // by main service; replaces a missing or imprecise MTTF in Results
	Explanations  []model.Explanation    // the minimal cut sets: combinations of failures that cause an outage
}

// maxComparedCuts is the number of minimal cut sets of each target that are compared.
const maxComparedCuts = 1000

// EvaluateVersion decides the requirements of one side of a comparison, and finds its measures and cut sets. If the
// solver finds the model invalid, the version has only its Analyzer and Decision, and the error is nil.
func (a *Analyzer) EvaluateVersion(ctx context.Context, opts DecideOptions) (*Version, error) {
	decision, err := a.Decide(ctx, opts)
	if err != nil {
		return nil, err
	}
	v := &Version{Analyzer: a, Decision: decision}
	if decision.Invalid != nil {
		return v, nil
	}
	a.Progress().Begin("comparing")
	found, err := answer.Evaluate(ctx, a.System, answer.Options{Options: a.Solver(a.Targets)})
	if err != nil {
		return nil, err
	}
	v.Results = found.Results
	if !a.Format().FaultTree {
		// An error only leaves the time to failure out. It must not change the outcome of the comparison.
		v.SimulatedMTTF, _ = a.SimulateMTTF(ctx, v.Results)
	}
	cutSets := analytic.ExplainOptions{Options: a.Solver(MainTargets(a.System, a.Targets)), Cuts: maxComparedCuts}
	cutSets.CutsOnly = true
	cutSets.LongRun = true               // only the steady state
	cutSets.Work = answer.Work(a.System) // the usual limit on the solver's steps
	// Find the cut sets without simulating again.
	v.Explanations, err = answer.Outlines(ctx, a.System, cutSets, v.Results)
	if err != nil {
		return nil, err
	}
	return v, nil
}

// A ChangeRange is the likely range of the change in a target's downtime, in seconds per year.
type ChangeRange struct {
	Target string
	Range  *model.Range
}

// ChangeRanges evaluates both versions for the same samples of the uncertain params. For each target, it returns the
// likely range of the change in downtime, which holds the middle 90 % of the samples.
//
// It leaves out a target that is new, or whose downtime is unknown or has only wide bounds in some sample. It returns
// nil if no param has a range, or if sampling is slow or fails.
func ChangeRanges(ctx context.Context, before, after *Version) []ChangeRange {
	params := uncertainty.Params(before.System, after.System)
	if params == nil || !uncertainty.Quick(before.System) || !uncertainty.Quick(after.System) {
		return nil
	}
	choices := uncertainty.Choices(params) // Each choice is one sample, with a value for every param.
	solver := after.Solver(after.Targets)
	oldSamples, err := before.evaluateSamples(ctx, solver, choices)
	if err != nil {
		return nil
	}
	newSamples, err := after.evaluateSamples(ctx, solver, choices)
	if err != nil {
		return nil
	}
	// Drop the values for which the solver has only wide bounds.
	removeLoose(oldSamples)
	removeLoose(newSamples)

	// Each sample lists its targets in the same order, so the first sample gives their indexes.
	var ranges []ChangeRange
	for newIndex, r := range newSamples[0] {
		oldIndex := slices.IndexFunc(oldSamples[0], func(old model.Result) bool { return old.Target.Name == r.Target.Name })
		if oldIndex < 0 {
			continue
		}
		if changes, known := downtimeChanges(oldSamples, newSamples, oldIndex, newIndex); known {
			ranges = append(ranges, ChangeRange{Target: r.Target.Name, Range: uncertainty.RangeOf(changes)})
		}
	}
	return ranges
}

// downtimeChanges returns the new downtime of one target minus its old downtime, for each sample. The target has the
// index oldIndex in each old sample, and newIndex in each new one. known is false if any sample lacks its downtime.
func downtimeChanges(oldSamples, newSamples [][]model.Result, oldIndex, newIndex int) (changes []float64, known bool) {
	for sample := range newSamples {
		was, wasKnown := oldSamples[sample][oldIndex].Find(model.Downtime)
		is, isKnown := newSamples[sample][newIndex].Find(model.Downtime)
		if !wasKnown || !isKnown {
			return nil, false
		}
		changes = append(changes, is.Value-was.Value)
	}
	return changes, true
}

// A Difference is the simulated change in a target's unavailability.
type Difference struct {
	Target string
	Change model.Estimate
}

// differenceEvents is the number of events that Differences simulates for all targets together.
const differenceEvents = 4_000_000

// Differences estimates the change of each target that is simulated in both versions. Both simulations use the same
// random numbers, so that most of their noise cancels out. That works only if the versions have the same structure and
// differ only in numeric values. Otherwise the result is nil. A target whose simulation fails is left out.
func Differences(ctx context.Context, before, after *Version) []Difference {
	var names []string
	for i := range after.Results {
		r := &after.Results[i]
		if isSimulated(r) && isSimulated(resultOf(before.Results, r.Target.Name)) {
			names = append(names, r.Target.Name)
		}
	}
	var differences []Difference
	for _, name := range names {
		changes, err := montecarlo.Compare(ctx, before.System, after.System, montecarlo.Options{
			Targets:    []string{name},
			Confidence: answer.Confidence,
			Seed:       answer.Seed,
			Until:      0.01, // stop at a precision of 1 %
			Events:     int64(differenceEvents / len(names)),
		})
		if err == nil {
			differences = append(differences, Difference{Target: name, Change: changes[0].Difference})
		}
	}
	return differences
}

// isSimulated reports whether r has a simulated unavailability. r may be nil.
func isSimulated(r *model.Result) bool {
	if r == nil {
		return false
	}
	unavailability, _ := r.Find(model.Unavailability)
	return unavailability.Method == model.Simulated
}
