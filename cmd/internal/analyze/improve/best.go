package improve

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// Best returns up to limit of the fixes in an explanation. It picks those that save the most on their own, concern
// different components, and can be applied together.
//
// It leaves out a fix whose saving is below 0.1 % of the downtime, or is within the simulation's noise. It also leaves
// out a fix if the savings would add up to more than the downtime. Such a fix removes downtime that an earlier one has
// removed already.
func Best(x *model.Explanation, limit int) []model.Improvement {
	var best []model.Improvement
	unavailability := x.Down
	// remaining is the unavailability that the fixes in best have not removed. It starts slightly too high, so that a
	// fix that removes all downtime still fits.
	remaining := unavailability * (1 + negligible)
	for _, fix := range x.Improvements {
		saved := fix.Saved / model.Year // from seconds per year to unavailability
		significant := saved > 0 && saved >= negligible*unavailability && !fix.WithinNoise()
		hypothetical := fix.Change == model.Perfect // shows only what a component that never fails would save
		useful := !hypothetical && significant && saved <= remaining
		conflicts := slices.ContainsFunc(best, func(other model.Improvement) bool {
			return other.Subject.Name == fix.Subject.Name || overlap(other.Edits, fix.Edits)
		})
		if useful && !conflicts && len(best) < limit {
			best = append(best, fix)
			remaining -= saved
		}
	}
	return best
}

// Together applies all the fixes to text, the source of the model, and returns the new availability of x.Target. For a
// service that is never repaired, it returns the chance of surviving the mission instead. If the downtime of x is
// simulated, so is the result.
//
// The result is nil if the fixes cannot be applied, if there is no quick answer, or if there are only wide bounds.
func Together(
	ctx context.Context, x *model.Explanation, fixes []model.Improvement, text analytic.Text, opts analytic.Options,
) (*model.Value, error) {
	var edits [][]model.Edit
	for _, fix := range fixes {
		if fix.Edits == nil {
			return nil, nil
		}
		edits = append(edits, fix.Edits)
	}
	if text == nil || edits == nil {
		return nil, nil
	}
	changed := text.Load(mergeEdits(edits))
	if changed == nil {
		return nil, nil
	}
	missionLength := x.At // 0 for a service that is repaired
	steadyState := missionLength == 0
	unavailability, _ := x.Find(model.Unavailability)
	if unavailability.Method == model.Simulated && steadyState {
		return simulatedAvailability(ctx, changed, x.Target.Name)
	}
	measure := model.Availability
	if missionLength > 0 {
		measure = model.Reliability
	}
	opts.Targets = []string{x.Target.Name}
	opts.Measures = []model.Measure{measure}
	opts.At = missionLength
	opts.LongRun = steadyState
	opts.Work = answer.Work(changed) // the usual limit on the solver's steps
	results, _, err := answer.Calculate(ctx, changed, opts)
	switch {
	case answer.IsLimit(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	if v, known := results[0].Find(measure); known && !v.Loose() { // a loose value has only wide bounds
		return &v, nil
	}
	return nil, nil
}

// simulatedAvailability returns the availability of a target from a short simulation, or nil if that is too imprecise.
func simulatedAvailability(ctx context.Context, sys *model.System, target string) (*model.Value, error) {
	found, err := montecarlo.Simulate(ctx, sys, montecarlo.Options{
		Targets:  []string{target},
		Measures: []model.Measure{model.Availability, model.Unavailability},
		Until:    0.01, // stop at a precision of 1 %
		Events:   confirmEvents,
		Seed:     answer.Seed + 1, // not the random numbers by which the fixes were chosen
	})
	if err != nil {
		return nil, err
	}
	if v, known := found.Results[0].Find(model.Availability); known && !v.Loose() {
		return &v, nil
	}
	return nil, nil
}
