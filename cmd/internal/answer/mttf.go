package answer

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/quantity"
	"nines/model"
	"nines/montecarlo"
)

// Limits of the simulation of a time to failure.
const (
	widestMTTF = 0.1       // distance between calculated bounds, relative to the value, above which it is simulated
	mttfUntil  = 0.01      // relative half-width of the confidence interval at which the simulation stops
	mttfEvents = 3_000_000 // about a second
)

// TimeToFailure simulates the MTTF of the named services and systems, if results has no value for them or only wide
// bounds. It returns the simulated values that are new or more precise, by name. It returns no values if ctx ends
// first. It does not change results.
func TimeToFailure(
	ctx context.Context, sys *model.System, results []model.Result, names []string, seed uint64,
) (map[string]model.Value, error) {
	calculated := map[string]*model.Result{}
	opts := montecarlo.Options{
		Measures: []model.Measure{model.MTTF},
		Until:    mttfUntil,
		Events:   mttfEvents,
		Seed:     cmp.Or(seed, Seed),
	}
	for i := range results {
		if r := &results[i]; slices.Contains(names, r.Target.Name) && lacksMTTF(r) {
			calculated[r.Target.Name] = r
			opts.Targets = append(opts.Targets, r.Target.Name)
		}
	}
	if opts.Targets == nil || ctx.Err() != nil {
		return nil, nil
	}
	found, err := montecarlo.Simulate(ctx, sys, opts)
	// Partial means that ctx ended the simulation early.
	if err != nil || found.Partial {
		return nil, err
	}
	values := map[string]model.Value{}
	for _, r := range found.Results {
		v, known := r.Find(model.MTTF)
		if !known || !v.Bounded || !quantity.Finite(v.Value) {
			continue
		}
		if before, had := calculated[r.Target.Name].Find(model.MTTF); !had || v.High-v.Low < before.High-before.Low {
			values[r.Target.Name] = v
		}
	}
	return values, nil
}

// lacksMTTF reports whether a simulation could give a better time to failure than r has. That is so if r has an
// approximation whose bounds are more than 10 % of the value apart. It is also so if the value is absent and a
// simulation may find it, unless the solver has no value at all for the target.
func lacksMTTF(r *model.Result) bool {
	if v, known := r.Find(model.MTTF); known {
		return v.Method == model.Approximate && v.Bounded && v.High-v.Low > widestMTTF*v.Value
	}
	a := r.AbsenceOf(model.MTTF)
	// Open means that a simulation may find it. Limit means that the solver has no value at all for the target.
	return a != nil && a.Open && !a.Limit
}
