package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// DecideClear decides limits on the average downtime from a short history, which takes about a tenth of the work of
// Evaluate. It returns nil unless that decides all of the requirements by a wide margin. It also returns nil for a model
// whose exact results are as cheap.
func (e Engines) DecideClear(ctx context.Context, sys *model.System, requirements []*model.Requirement) *Decision {
	d := &decider{engines: e, sys: sys}
	d.Verdicts = make([]model.Verdict, len(requirements))
	var open []*model.Verdict
	for i, q := range requirements {
		if _, isSLO := q.ErrorBudget(&sys.Targets[q.Target]); !isSLO || IsWindowed(q) || judge.IsOpen(sys, q) {
			return nil
		}
		d.Verdicts[i] = model.Verdict{Requirement: q, Status: model.Undecided}
		open = append(open, &d.Verdicts[i])
	}
	if open == nil {
		return nil
	}
	isInexact := func(r model.Result) bool {
		down, _ := r.Find(model.Unavailability)
		return down.Method != model.Exact
	}
	solved, _, err := e.For(Comparison).Solve(ctx, sys, d.averagesOf(open...))
	if err == nil && !slices.ContainsFunc(solved, isInexact) {
		return nil
	}
	d.judgeClearAverages(ctx, open)
	if len(stillUndecided(open)) > 0 {
		return nil
	}
	return &d.Decision
}
