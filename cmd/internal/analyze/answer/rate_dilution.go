package answer

import (
	"context"

	"nines/model"
)

// The mean outage and the share of late recoveries are both divided by the number of outages. So more short outages
// improve them, although no user is better off. Advice therefore divides by no more than today's outages.

// A Dilution is the share by which a change raises the number of outages that a measure is divided by. It is at least 0.
type Dilution float64

// Dilution returns the dilution of q by some edits. It is 0 if q is nil or has another kind of measure, or if the rise is
// unknown or within its error.
func (r *Rater) Dilution(ctx context.Context, edits []model.Edit, q *model.Requirement) Dilution {
	if q == nil || len(edits) == 0 || !isPerOutage(q) {
		return 0
	}
	outagesWith := func(edits []model.Edit) (Rating, error) {
		c := Change{Edits: edits, Target: r.System.Targets[q.Target].Name, Measure: model.Outages, Task: Comparison, Independent: true}
		return r.Rate(ctx, c, func(v model.Value) bool { return !v.Loose() })
	}
	before, err := outagesWith(nil)
	if err != nil || before.Value.Value == 0 {
		return 0
	}
	after, err := outagesWith(edits)
	rise := after.Value.Value - before.Value.Value
	if err != nil || !(rise > Margin(after.Value, before.Value)) {
		return 0
	}
	return Dilution(rise / before.Value.Value)
}

func isPerOutage(q *model.Requirement) bool {
	return q.Measure == model.MeanOutage && !q.AtLeast || q.Measure == model.Recovered && q.Survives == nil && q.Latency == nil
}

// Undo returns the value that v would have without the dilution. It only serves to rate a change, and is not to be shown.
func (d Dilution) Undo(v model.Value) model.Value {
	if d == 0 {
		return v
	}
	factor := 1 + float64(d)
	if v.Measure == model.MeanOutage {
		v.Value *= factor
		v.Low *= factor
		v.High *= factor
		return v
	}
	late := &v.Complement
	late.Value = min(1, factor*late.Value)
	late.Low = min(1, factor*late.Low)
	late.High = min(1, factor*late.High)
	v.Value = 1 - late.Value
	v.Low = 1 - late.High
	v.High = 1 - late.Low
	return v
}

// Misses reports whether there is a dilution, and the value of a verdict misses its limit without that.
func (d Dilution) Misses(v model.Verdict) bool {
	return d > 0 && v.Value != nil && FaceValueStatus(v.Requirement, d.Undo(*v.Value)) == model.Fail
}
