package judge

import (
	"nines/model"
)

// This file adds the error of the compiler's approximations to values.

// An ErrorBasis is what [model.Result.Widen] needs to know about a target.
type ErrorBasis struct {
	model.Result
	Budget float64 // the error budget that a share of windows refers to
}

// Qualified returns v, a value of r.Target, as a value of the model that the user wrote.
func Qualified(r ErrorBasis, v model.Value) model.Value {
	if !r.Target.Approximated || !v.Measure.DependsOnRequests() {
		return v
	}
	widened, known := r.Widen(v, r.Budget)
	before, after := v, widened
	if v.Measure.NearOne() {
		before, after = v.Not(), widened.Not()
	}
	own := before.Bounds()
	// A range beyond half or twice the value says less than the value itself.
	isTooWide := own.Low-after.Low > before.Value/2 || after.High-own.High > before.Value
	if !known || isTooWide {
		return r.Target.Qualify(v)
	}
	return widened
}

// couldReverse reports whether a bound of widened has moved from that of v.Value, and is beyond the threshold of v.
func couldReverse(v model.Verdict, widened model.Value) bool {
	before, after := *v.Value, widened
	nearOne := widened.Measure.NearOne()
	if nearOne {
		before, after = before.Not(), after.Not()
	}
	own := before.Bounds()
	for _, bound := range []float64{after.Low, after.High} {
		extreme := model.Value{Measure: widened.Measure, Value: bound, Complement: model.Estimate{Value: 1 - bound}}
		if nearOne {
			extreme = extreme.Not()
		}
		v.Value = &extreme
		if (bound < own.Low || bound > own.High) && CheckVerdict(&v) != nil {
			return true
		}
	}
	return false
}
