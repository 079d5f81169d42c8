package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/model"
)

// withImplied adds to verdicts those on the requirements that only another reading of the model has, such as an `sla` that
// may be a target. They are undecided, and are left out if they are met.
func (a *Analyzer) withImplied(ctx context.Context, verdicts []model.Verdict, opts DecideOptions) []model.Verdict {
	for _, r := range a.System.Readings {
		if r.Implied == nil {
			continue
		}
		implied := slices.DeleteFunc(answer.Requirements(r.System, a.Targets), func(q *model.Requirement) bool {
			return !slices.ContainsFunc(r.Implied, func(i int) bool { return q == &r.System.Requirements[i] })
		})
		how := answer.DecideOptions{Effort: answer.Limited, Confidence: opts.Confidence, Timeout: a.Timeout}
		if opts.Quick {
			how.Effort = answer.Quick
		}
		found, err := a.engines().Decide(ctx, r.System, implied, how)
		if err != nil { // The model as it is written has the same error.
			continue
		}
		for _, v := range found.Verdicts {
			if judge.Settle(r.System, &v); v.Status != model.Pass {
				verdicts = append(verdicts, model.Verdict{
					Requirement: v.Requirement,
					Status:      model.Undecided,
					Value:       v.Value,
					Reason:      r.Reason,
					Help:        r.Help,
				})
			}
		}
	}
	slices.SortStableFunc(verdicts, func(a, b model.Verdict) int { return a.Requirement.Pos.Line - b.Requirement.Pos.Line })
	return verdicts
}
