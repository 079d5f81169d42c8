package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/pitfall"
	"nines/model"
)

// evidenceNotes says how much of the downtime of the main service of an imported model rests on unchecked inputs. It
// ranks those inputs by their sensitivity only if the result has a likely range.
func (a *Analyzer) evidenceNotes(ctx context.Context, results []model.Result, ranges foundRanges) []model.Diagnostic {
	evidence := pitfall.ReadEvidence(a.System, a.Texts, a.Variant.Set)
	if evidence == nil || a.Source == nil {
		return nil
	}
	names := a.Headline()
	i := slices.IndexFunc(results, func(r model.Result) bool { return len(names) > 0 && r.Target.Name == names[0] })
	if i < 0 {
		return nil
	}
	main := []model.Result{results[i]}
	params := ranges.rankedParams[names[0]]
	if k := slices.IndexFunc(params, evidence.IsUnchecked); k >= 0 {
		a.addSensitivity(ctx, main, params[k:k+1], false /* precise */) // if that fails, the note ranks the causes instead
	}
	var confirmed *model.System
	if edits := evidence.Softened(); edits != nil {
		confirmed = a.Editable(ctx).Load(edits)
	}
	return evidence.Note(&main[0], confirmed)
}
