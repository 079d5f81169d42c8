package answer

import (
	"context"
	"time"

	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/montecarlo"
)

// This file implements DecideOptions.FillGaps. Its simulations stop as soon as the verdicts are clear.

// fillGaps simulates the open requirements that have no usable value.
func (d *decider) fillGaps(ctx context.Context) error {
	task := gapVerdicts
	for i := range d.Verdicts {
		switch v := &d.Verdicts[i]; {
		case !v.Open || !limitsResult(v.Requirement) || !isGap(v):
		case IsWindowed(v.Requirement):
			d.judgeWindows(ctx, v)
		case v.Value != nil && isOneSided(*v.Value):
			task = rareVerdicts
		}
	}
	return d.simulate(ctx, d.engines.For(task), 1-2*fixedRisk)
}

// narrowReliabilities replaces the few runs that have decided a limit on the reliability by a value that is worth
// printing. It changes no status, so it leaves the last minute before a deadline to the verdicts on later models.
func (d *decider) narrowReliabilities(ctx context.Context) {
	if end, timed := ctx.Deadline(); timed && time.Until(end) < time.Minute {
		return
	}
	rough := lists.Filter(lists.Indexes(len(d.Verdicts)), func(i int) bool {
		v := d.Verdicts[i].Value
		isSimulated := v != nil && v.Measure == model.Reliability && v.Method == model.Simulated
		return isSimulated && d.Verdicts[i].Status != model.Undecided && isTooImprecise(*v)
	})
	for _, i := range rough {
		v := &d.Verdicts[i]
		opts := d.engines.simulator(d.sys, QuestionFor(d.sys, []*model.Requirement{v.Requirement}))
		opts.Events = lower(opts.Events, periodShare/int64(len(rough)))
		opts.Until = defaultUntil
		opts.Confidence = d.opts.Confidence
		found, err := montecarlo.Simulate(ctx, d.sys, opts)
		if err != nil || found.Partial {
			return
		}
		if narrow := v.Requirement.Judge(&found.Results[0]); narrow.Status == v.Status && isMorePrecise(narrow.Value, v.Value) {
			v.Value = narrow.Value
			d.countRuns(*found)
		}
	}
}

// leastProvableRisk is the smallest probability that rareVerdicts can rule out. That takes about 12 / risk runs, each
// with the effort of at least five events.
const leastProvableRisk = 5e-6

// isGap reports whether v lacks a usable value, which a follow-up simulation may find. That cannot improve on a simulated
// average, which had a larger budget.
func isGap(v *model.Verdict) bool {
	q := v.Requirement
	switch {
	case v.Value == nil:
		return true
	case v.Value.Method != model.Simulated:
		return isTooImprecise(*v.Value)
	case isLongRunAverage(q.Measure):
		return false
	case isOneSided(*v.Value):
		isProbability := q.Measure.Unit() == model.Reliability.Unit()
		return isProbability && min(q.Bound.P, q.Bound.Q) >= leastProvableRisk
	}
	return isTooImprecise(*v.Value)
}
