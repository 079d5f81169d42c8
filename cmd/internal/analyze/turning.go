package analyze

import (
	"context"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// SayWhereVerdictsTurn replaces the reason of each verdict that only missing repair times leave undecided, with the outages
// that would meet it. That takes a few evaluations each, so call it only for verdicts that are shown.
func (a *Analyzer) SayWhereVerdictsTurn(ctx context.Context, verdicts []model.Verdict) {
	if a.Typing {
		return
	}
	for i := range verdicts {
		v := &verdicts[i]
		met := judge.MetRepairTimes(a.System, v, func(seconds float64) model.Verdict {
			return a.engines().DecideIn(ctx, a.System, a.WithRepairTime(ctx, seconds), v)
		})
		if met != nil && ctx.Err() == nil {
			v.Reason = summary.MetIf(judge.AssumedParts(a.System, a.System.Targets[v.Requirement.Target]), met)
		}
	}
}
