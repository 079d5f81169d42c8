package answer

import (
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file derives the values of a changed model from those of a baseline and the ratios between the two.

// estimateOf returns v with its bounds, or its complement if v is near 1. Without bounds, they equal the value.
func estimateOf(v model.Value) model.Estimate {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	return v.Bounds()
}

// simulatedValue is the inverse of estimateOf, for a simulated value of m.
func simulatedValue(m model.Measure, e model.Estimate) model.Value {
	v := model.Value{Measure: m, Method: model.Simulated, Bounded: true, Confidence: Confidence}
	if m.NearOne() || m == model.Unavailability {
		e = model.Estimate{Value: min(1, e.Value), Low: min(1, e.Low), High: min(1, e.High)}
	}
	v.Value = e.Value
	v.Low, v.High = e.Low, e.High
	if m.NearOne() {
		return complementOf(v)
	}
	return v
}

// complementOf returns 1 - v, with v as its complement.
func complementOf(v model.Value) model.Value {
	v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
	return v.Not()
}

// relativeError returns the half-width of e divided by its value, or +Inf unless e is certain to be positive.
func relativeError(e model.Estimate) float64 {
	if !(e.Low > 0) {
		return math.Inf(1)
	}
	return (e.High - e.Low) / 2 / e.Value
}

// product returns the estimate of a times b, which are positive and have independent errors.
func product(a, b model.Estimate) model.Estimate {
	value := a.Value * b.Value
	return model.Estimate{
		Value: value,
		Low:   value / math.Exp(math.Hypot(math.Log(a.Value/a.Low), math.Log(b.Value/b.Low))),
		High:  value * math.Exp(math.Hypot(math.Log(a.High/a.Value), math.Log(b.High/b.Value))),
	}
}

// pairedDifference returns the estimate of before * (ratio - 1). Its interval contains 0 only if that of ratio
// contains 1.
func pairedDifference(before, ratio model.Estimate) model.Estimate {
	switch {
	case ratio.Low > 1:
		return product(before, model.Estimate{Value: ratio.Value - 1, Low: ratio.Low - 1, High: ratio.High - 1})
	case ratio.High < 1:
		return judge.Negated(product(before, model.Estimate{Value: 1 - ratio.Value, Low: 1 - ratio.High, High: 1 - ratio.Low}))
	}
	return model.Estimate{
		Value: before.Value * (ratio.Value - 1),
		Low:   before.High * (ratio.Low - 1),
		High:  before.High * (ratio.High - 1),
	}
}

// independentDifference returns the estimate of after minus before, whose errors are independent.
func independentDifference(before, after model.Value) model.Estimate {
	value := after.Value - before.Value
	return model.Estimate{Value: value, Low: value - Margin(after, before), High: value + Margin(before, after)}
}

// Revise gives r the value v, and updates the values and the causes of downtime that follow from it. Copies of r are
// not affected.
func Revise(r *model.Result, v model.Value) {
	old, _ := r.Find(v.Measure)
	if old == v {
		return
	}
	r.Values = slices.DeleteFunc(slices.Clone(r.Values), func(other model.Value) bool {
		return other.Measure == v.Measure || v.Measure == model.Unavailability && leadOf(other.Measure) == v.Measure
	})
	r.Values = append(r.Values, v)
	if v.Measure == model.Unavailability {
		up := complementOf(v)
		up.Measure = model.Availability
		nines := v
		nines.Measure = model.Nines
		nines.Complement = model.Estimate{}
		nines.Value = -math.Log10(v.Value)
		nines.Low, nines.High = -math.Log10(v.High), -math.Log10(v.Low)
		r.Values = append(r.Values, up, nines)
		r.Budget = slices.Clone(r.Budget)
		for i := range r.Budget {
			cause := &r.Budget[i]
			cause.Down *= v.Value / old.Value
			cause.Low *= v.Value / old.Value
			cause.High *= v.Value / old.Value
		}
	}
	r.Conclude()
}
