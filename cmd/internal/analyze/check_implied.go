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
		sys := answer.InReading(a.System, r)
		implied := slices.DeleteFunc(answer.Requirements(sys, a.Targets), func(q *model.Requirement) bool {
			startsThere := func(at model.Pos) bool {
				return at.File == q.Pos.File && at.Line == q.Pos.Line && at.Column == q.Pos.Column
			}
			return !slices.ContainsFunc(r.Implied, startsThere)
		})
		how := answer.DecideOptions{Effort: answer.Limited, Confidence: opts.Confidence, Timeout: a.Timeout}
		if opts.Quick {
			how.Effort = answer.Quick
		}
		found, err := a.engines().Decide(ctx, sys, implied, how)
		if err != nil { // The model as it is written has the same error.
			continue
		}
		for _, v := range found.Verdicts {
			if judge.Settle(sys, &v); v.Status != model.Pass {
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
