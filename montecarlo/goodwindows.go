package montecarlo

import (
	"cmp"
	"context"
	"time"

	"nines/model"
	"nines/montecarlo/internal/stats"
)

// GoodWindows estimates the share of windows that meet q, a requirement of sys such as `in 30d with 95%`. A window is
// one period of the length that q names, here 30 days.
//
// Unlike Decide, it does not stop when the verdict is clear, so its results can be compared between models. Unlike
// Simulate, it spends all its work on windows. It stops when the half-width of the confidence interval is at most
// opts.Until, which here is absolute rather than relative. It ignores opts.At, Windows, Measures and Targets.
//
// The result has the measures Met (the share of windows that meet q) and Unavailability. It has none if the windows of
// q's system or service cannot be simulated. The errors are those of Simulate and of ctx.
func GoodWindows(ctx context.Context, sys *model.System, q *model.Requirement, opts Options) (model.Result, error) {
	opts.At = 0
	opts.Windows = nil
	opts.Measures = nil
	opts.Targets = nil
	if _, err := check(sys, &opts); err != nil {
		return model.Result{}, err
	}
	// Plan for q as Decide does. That gives the question a study: the runs that simulate its windows.
	asked := &question{verdict: model.Verdict{Requirement: q, Status: model.Undecided}}
	s := &simulation{Options: opts, system: sys, started: time.Now(), questions: []*question{asked}}
	if err := s.plan(ctx, s.subsystemsFor(ctx, []int{q.Target})); err != nil {
		return model.Result{}, err
	}
	found := &finding{Result: model.Result{Target: sys.Targets[q.Target]}}
	study := asked.study
	// Requirements that cannot be simulated in windows get no study, or one of another kind.
	if study == nil || study.kind != stats.Windows {
		return found.Result, nil
	}
	// Drop the question again, so that a clear verdict does not end the runs early.
	s.questions = nil
	if err := cmp.Or(s.work(ctx), ctx.Err()); err != nil {
		return found.Result, err
	}
	if study.runs == 0 {
		return found.Result, nil
	}
	sample := study.sample(asked.target, s.Confidence)
	// A study can count the windows within several downtime limits. asked.limit is the index of q's limit.
	met := study.records[asked.target].shareWithin(asked.limit, s.Confidence)
	// The sample estimates the odds p/(1-p) that a request fails. Convert them to the share p.
	down := sample.FailedOdds().MapIncreasing(stats.ShareOfOdds)
	found.addProbability(model.Met, met, met.MapDecreasing(stats.Complement), sample)
	found.addProbability(model.Unavailability, down, down.MapDecreasing(stats.Complement), sample)
	return found.Result, nil
}
