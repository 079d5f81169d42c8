package answer

import (
	"context"
	"math"

	"nines/cmd/internal/judge"
	"nines/model"
)

// A recoveryMethod decides a requirement with a limit on the recovery time.
type recoveryMethod func(*decider, context.Context, *model.Requirement) (model.Verdict, error)

// withShiftedLimits returns the verdict of decide on q. If an approximation of the compiler changes the length of
// outages, it also sets model.Value.Shifted.
func (d *decider) withShiftedLimits(ctx context.Context, q *model.Requirement, decide recoveryMethod) (model.Verdict, error) {
	v, err := decide(d, ctx, q)
	e := d.sys.Targets[q.Target].Error
	shift := max(e.Added.Shift, e.Omitted.Shift)
	hasShift := e.Known && shift > 0 && !math.IsInf(shift, 1)
	if err != nil || !hasShift || v.Status == model.Undecided || !judge.IsApproximated(d.sys, &v) {
		return v, err
	}
	// lateAt bounds the share of recoveries that exceed a limit. The bound can reverse only the status atStake.
	lateAt := func(limit float64, atStake model.Status) model.Estimate {
		unknown := model.Estimate{High: math.Inf(1)}
		if limit <= 0 {
			return unknown
		}
		other := &decider{engines: d.engines, sys: d.sys, opts: d.opts}
		if v.Status != atStake && d.opts.Effort != SolverOnly {
			other.opts.Effort = Limited
		}
		moved := *q
		moved.Within = limit
		found, err := decide(other, ctx, &moved)
		if err != nil || found.Value == nil {
			return unknown
		}
		if late := withSafeBounds(found.Value.Not()); isReliable(&late) {
			return late.Bounds()
		}
		return unknown
	}
	v.Value.Shifted = &model.Estimate{
		Value: v.Value.Complement.Value,
		Low:   lateAt(q.Within+shift, model.Fail).Low,
		High:  lateAt(q.Within-shift, model.Pass).High,
	}
	return v, nil
}
