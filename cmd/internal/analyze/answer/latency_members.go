package answer

import (
	"context"

	"nines/model"
)

// answersOfMembers is like answers. If replicas differ in their latency, the fastest and the slowest bracket the value.
func (d *decider) answersOfMembers(ctx context.Context, q *model.Requirement) (model.Verdict, error) {
	worst, err := d.answers(ctx, q)
	if err != nil || worst.Value == nil || q.Latency.Variants == nil {
		return worst, err
	}
	late := worst.Value.Not().Bounds()
	agree := true
	for _, steps := range q.Latency.Variants {
		variant := *q
		variant.Latency = new(*q.Latency)
		variant.Latency.Steps = steps
		v, err := d.answers(ctx, &variant)
		v.Requirement = q
		if err != nil || v.Value == nil {
			return v, err
		}
		own := v.Value.Not().Bounds()
		late.Value += own.Value
		late.Low = min(late.Low, own.Low)
		late.High = max(late.High, own.High)
		agree = agree && v.Status == worst.Status
		if own.Value > worst.Value.Not().Value {
			worst = v
		}
	}
	late.Value /= float64(1 + len(q.Latency.Variants))
	value := worst.Value
	if value.Method == model.Exact {
		value.Method = model.Approximate
		value.Bounded = true
	}
	value.Value = 1 - late.Value
	value.Complement = late
	if value.Bounded {
		value.Low, value.High = 1-late.High, 1-late.Low
	}
	worst.Remarks[0] += " with the slowest replicas"
	if !agree {
		worst.Status = model.Undecided
		worst.Reason = "it depends on which replicas answer, because their latencies differ"
		worst.Help = "Give the service its measured latency with `answers in`."
	}
	return worst, nil
}
