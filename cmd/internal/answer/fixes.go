package answer

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// Limits on the simulation of fixes for which the solver has only wide bounds.
const (
	maxSimulatedFixes = 8       // for each service
	eventsPerFix      = 400_000 // about a tenth of a second
)

// SimulateFixes simulates the open fixes of x, an explanation of a service of the model in text. A fix whose effect is
// then clear moves to its place in x.Improvements. The others stay open.
func SimulateFixes(ctx context.Context, x *model.Explanation, text analytic.Text) {
	if text == nil || x.At > 0 || x.Open == nil {
		return
	}
	var open []model.Improvement
	for k, fix := range x.Open {
		if k >= maxSimulatedFixes || !simulateFix(ctx, x, &fix, text) {
			open = append(open, fix)
			continue
		}
		x.Improvements = append(x.Improvements, fix)
	}
	x.Open = open
	slices.SortStableFunc(x.Improvements, func(a, b model.Improvement) int {
		return cmp.Compare(float32(a.Unavailability), float32(b.Unavailability)) // keeps the order of equally good fixes
	})
}

// simulateFix sets the effect of a fix by simulation. It reports false if the effect is too small to tell from noise.
func simulateFix(ctx context.Context, x *model.Explanation, fix *model.Improvement, text analytic.Text) bool {
	if fix.Edits == nil || ctx.Err() != nil {
		return false
	}
	changed := text.Load(fix.Edits)
	if changed == nil {
		return false
	}
	found, err := montecarlo.Simulate(ctx, changed, montecarlo.Options{
		Targets:  []string{x.Target.Name},
		Measures: []model.Measure{model.Unavailability},
		Until:    until / 2,
		Events:   eventsPerFix,
		Seed:     Seed,
	})
	if err != nil || found.Partial {
		return false
	}
	after, known := found.Results[0].Find(model.Unavailability)
	if !known || !after.Bounded || after.Loose() || math.Abs(x.Down-after.Value) <= after.High-after.Low {
		return false
	}
	fix.Simulated = &after
	fix.Unavailability = after.Value
	fix.Saved = (x.Down - after.Value) * model.Year
	fix.Nines = math.Log10(x.Down / after.Value)
	return true
}
