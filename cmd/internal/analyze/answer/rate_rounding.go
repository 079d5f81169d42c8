package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// A verdict forgives a rounding error, so that 99.99 % meets 99.99 %. Advice must not exploit that. If a vendor uses the
// whole error budget, enough replicas beside it shrink the excess below any tolerance, but never to 0.

const (
	// noise is the relative error of an exact result that is a single probability, with a wide margin.
	noise = 1e-12

	// hiddenShare is the share of the downtime below which a cause plays no part in a value that equals its limit.
	hiddenShare = 1e-6
)

// MeetsByRounding reports whether v, a verdict on the model with some edits, passes although its value exceeds the limit.
// An excess that is too small for a float64 still shows in the causes of downtime.
func (r *Rater) MeetsByRounding(ctx context.Context, edits []model.Edit, target string, v model.Verdict) bool {
	if v.Status != model.Pass || v.Value == nil || judge.IsMoney(v.Requirement.Measure) {
		return false
	}
	excess := judge.Distance(v)
	if excess < -noise || excess > 2*judge.Rounding { // A larger one has passed for another reason.
		return false
	}
	if excess > judge.Rounding/10 {
		return true
	}
	left, _ := r.Solve(ctx, Change{Edits: edits, Target: target, Task: Confirmation, Causes: true})
	return slices.ContainsFunc(left.Causes, func(c model.Cost) bool { return 0 < c.Share && c.Share < hiddenShare })
}
