package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// Impact says what happens to the named target while all the given parts are down. The result is the verdict on a
// `survives` requirement for these parts, so it agrees with the requirements in the model.
func (a *Analyzer) Impact(ctx context.Context, target string, down []int) (model.Verdict, error) {
	parts := slices.Compact(slices.Sorted(slices.Values(down)))
	q := &model.Requirement{
		Target:   slices.IndexFunc(a.System.Targets, func(t model.Target) bool { return t.Name == target }),
		Survives: &model.Survival{Count: len(parts), Parts: parts},
	}
	return a.engines().For(answer.Unlimited).Survives(ctx, a.System, q)
}

// ImpactWithFailover is like Impact. If the target keeps failing some requests, the verdict also has the Failover
// during which it fails more.
func (a *Analyzer) ImpactWithFailover(ctx context.Context, target string, down []int) (model.Verdict, error) {
	v, err := a.Impact(ctx, target, down)
	if err != nil || v.Status != model.Fail || v.Answered == 0 {
		return v, err
	}
	const slack = 1e-6 // for rounding errors
	lenient := *a.System
	lenient.Targets = slices.Clone(lenient.Targets)
	lenient.Targets[v.Requirement.Target].UpAt = v.Answered * (1 - slack)
	first, err := a.engines().For(answer.Unlimited).Survives(ctx, &lenient, v.Requirement)
	v.Failover = first.Failover
	return v, err
}
