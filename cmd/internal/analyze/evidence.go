package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/pitfall"
	"nines/model"
)

// evidenceNotes says how much of the downtime of the lead of an imported model rests on unchecked inputs. It
// ranks those inputs by their sensitivity only if the result has a likely range.
func (a *Analyzer) evidenceNotes(ctx context.Context, results []model.Result, lead string) []model.Diagnostic {
	evidence := pitfall.ReadEvidence(a.subject(nil), a.Variant.Set)
	if evidence == nil {
		return nil
	}
	i := slices.IndexFunc(results, func(r model.Result) bool { return r.Target.Name == lead })
	if i < 0 {
		return nil
	}
	main := []model.Result{results[i]}
	params := a.memory.rankedParams[lead]
	if k := slices.IndexFunc(params, evidence.IsUnchecked); k >= 0 {
		a.addSensitivity(ctx, main, params[k:k+1], false /* precise */) // if that fails, the note ranks the causes instead
	}
	var confirmed *model.System
	if edits := evidence.Softened(); edits != nil {
		confirmed = a.Editable(ctx).Load(edits)
	}
	return evidence.Note(&main[0], confirmed)
}
