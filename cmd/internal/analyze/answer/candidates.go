package answer

import (
	"context"
	"slices"

	"nines/model"
)

// This file holds the fixes from which explanations, remedies and plans choose.

// Candidates returns the fixes that the structure of the model suggests for a target, without their effect and with the
// most promising first. soften includes those that soften a dependency. It returns nil after an error.
func (r *Rater) Candidates(ctx context.Context, target string, soften bool) []model.Improvement {
	outlines, err := r.Engines.For(Advice).Outline(ctx, r.System, ExplainQuestion{
		Question: Question{Targets: []string{target}, Measures: []model.Measure{model.Unavailability}, LongRun: true},
		Order:    1,
		NoCuts:   true,
		Fixes:    true,
		Soften:   soften,
		Rater:    r,
	})
	if err != nil {
		return nil
	}
	return outlines[0].Open
}

// RememberFixes keeps the fixes of x that the solver has rated, so that no plan rates them again.
func (r *Rater) RememberFixes(x *model.Explanation) {
	for _, fix := range slices.Concat(x.Improvements, x.Softenings) {
		if fix.Edits != nil && fix.Simulated == nil {
			r.fixes.Store(ratingKey{target: x.Target.Name, edits: EditsKey(fix.Edits)}, fix)
		}
	}
}

// RatedFix returns the remembered fix of a target that makes the given edits.
func (r *Rater) RatedFix(target string, edits []model.Edit) (fix model.Improvement, known bool) {
	stored, _ := r.fixes.Load(ratingKey{target: target, edits: EditsKey(edits)})
	fix, known = stored.(model.Improvement)
	return fix, known
}
