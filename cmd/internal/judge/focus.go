package judge

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
)

// A Focus names the loss that causes divide and fixes reduce. The zero value is the downtime.
type Focus struct {
	Measure model.Measure // one of those in outageRates
	At      float64       // the period of the measure in seconds, if it has one
	Over    float64       // only outages that are longer than these seconds count; set by NewFocused
}

// outageRates has each measure that can be a Focus, with the function that converts its value, or the complement, to
// outages per second. Each measure also needs its words in package summary.
var outageRates = map[model.Measure]func(value, complement, at float64) float64{
	model.Outages:     func(count, _, _ float64) float64 { return count / model.Year },
	model.Failures:    func(count, _, at float64) float64 { return count / at },
	model.MTBF:        perMeanTime,
	model.MeanUp:      perMeanTime,
	model.MTTF:        perMeanTime,
	model.Reliability: meanHazard,
}

func perMeanTime(mean, _, _ float64) float64 { return 1 / mean }

// meanHazard returns the constant rate of outages that gives a reliability.
func meanHazard(reliability, complement, at float64) float64 {
	if complement < 0.5 {
		return -math.Log1p(-complement) / at
	}
	const least = 1e-300 // keeps the rate of a certain failure finite
	return -math.Log(max(reliability, least)) / at
}

// FocusOn returns the loss that q limits. It is the zero Focus unless q asks for fewer or later outages on average.
func FocusOn(q *model.Requirement) Focus {
	if !CanBeFocus(q.Measure) || q.AtLeast != q.Measure.MoreIsBetter() || q.Confidence.P > 0 {
		return Focus{}
	}
	return Focus{Measure: q.Measure, At: q.At}
}

// FocusOfValue returns the loss that v measures. It is the zero Focus for the downtime, and for any unrelated value.
func FocusOfValue(v model.Value) Focus {
	if !CanBeFocus(v.Measure) {
		return Focus{}
	}
	return Focus{Measure: v.Measure, At: v.At}
}

// FocusOfPlan returns the loss that a plan with a Goal reduces.
func FocusOfPlan(p *model.Plan) Focus { return FocusOfValue(p.Goal.Before) }

// CanBeFocus reports whether m depends on how often outages occur, however short they are.
func CanBeFocus(m model.Measure) bool { return outageRates[m] != nil }

// MayHaveFocus reports whether a service of sys can have another Focus than the downtime. It needs no results.
func MayHaveFocus(sys *model.System) bool {
	return HasUnrepaired(sys) || slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return FocusOn(&q).IsSet() })
}

// IsSet reports whether the loss is another than the downtime.
func (f Focus) IsSet() bool { return f.Measure != "" }

// IsFirstOutage reports whether only the first outage of a new system counts.
func (f Focus) IsFirstOutage() bool { return f.Measure == model.MTTF || f.Measure == model.Reliability }

// Loss converts a value of f.Measure to a rate of outages per second, which a search can treat like an unavailability.
// Both are small, and nearly add up over the components in a series. f must be set.
func (f Focus) Loss(v model.Value) model.Value {
	rate := func(value, complement float64) float64 {
		return outageRates[f.Measure](value, complement, cmp.Or(f.At, v.At))
	}
	loss := v
	loss.Measure = model.Outages
	loss.At = 0
	loss.Range = nil
	loss.Complement = model.Estimate{}
	loss.Value = rate(v.Value, v.Complement.Value)
	if v.Bounded {
		atLow, atHigh := rate(v.Low, v.Complement.High), rate(v.High, v.Complement.Low)
		loss.Low, loss.High = min(atLow, atHigh), max(atLow, atHigh)
	}
	return loss
}

// Allowed returns the highest Loss that meets q, a limit on the measure of f. Unlike q, f must have any period of that
// measure.
func (f Focus) Allowed(q *model.Requirement) float64 {
	return f.Loss(model.Share(q.Measure, q.Bound)).Value
}

// AmountOf converts a value of f.Measure to the number that its causes divide.
func (f Focus) AmountOf(v model.Value) float64 { return f.AmountAt(f.Loss(v).Value) }

// AmountAt converts a Loss to the number that the causes divide: a chance of failure, or else outages per year.
func (f Focus) AmountAt(loss float64) float64 {
	if f.Measure == model.Reliability {
		return -math.Expm1(-loss * f.At)
	}
	return loss * model.Year
}
