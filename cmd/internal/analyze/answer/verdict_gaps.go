package answer

import (
	"context"

	"nines/model"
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
