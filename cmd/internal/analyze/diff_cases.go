package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// compareCases sets v.inCases for the changed targets that have cases in either version.
func (v *Version) compareCases(ctx context.Context, before *Version) {
	changed := slices.DeleteFunc(slices.Clone(v.own.Results), func(r model.Result) bool {
		old := judge.ResultOf(before.own.Results, r.Target.Name)
		return old == nil || v.isUnchanged(r.Target.Name) || !old.Target.HasCases() && !r.Target.HasCases()
	})
	v.inCases = v.engines().CompareCases(ctx, before.System, before.own.Results, v.System, changed)
	for _, r := range changed {
		name := r.Target.Name
		asCompiled := judge.CaseEffect{Before: *judge.ResultOf(before.own.Results, name), After: r, Paired: v.Effects[name].Change}
		v.inCases[name] = slices.Insert(v.inCases[name], 0, asCompiled)
	}
}
