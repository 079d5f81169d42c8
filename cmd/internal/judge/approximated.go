package judge

import (
	"math"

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
	r.Target = r.Target.For(v.Measure)
	if !r.Target.Approximated || !v.Measure.DependsOnRequests() {
		return v
	}
	v = widened(r, v)
	if !r.Target.CasesChange(v.Measure) {
		return v
	}
	var cases []model.Value
	for _, c := range r.Cases {
		other, known := c.Find(v.Measure)
		if !known || other.At != v.At {
			if casesAgree(r) && !r.Target.PeaksBetweenCases(v.Measure) {
				return v
			}
			return spanned(r, nil, v, nil)
		}
		cases = append(cases, widened(ErrorBasis{Result: c, Budget: r.Budget}, other))
	}
	return spanned(r, nil, v, cases)
}

// spanned returns v, a value of r.Target, with a range that holds for its cases and for all that lies between them. cases
// has the same value for each case, or is nil if one lacks it. q is the requirement on v, or nil.
func spanned(r ErrorBasis, q *model.Requirement, v model.Value, cases []model.Value) model.Value {
	if r.Target.Assumes.LongRunOnly && (v.Measure.DependsOnStart() || v.Measure == model.Met) {
		return r.Target.Span(v, extremesOf(v))
	}
	if peaksWithRepairs(&r.Target, q, v.Measure) {
		worst, known := worstShare(r, q, v.Measure)
		if !known {
			return r.Target.Span(v, nil)
		}
		if cases == nil {
			cases = []model.Value{model.Share(v.Measure, model.ProbOf(1))}
		}
		cases = append(cases, worst)
	}
	return r.Target.Span(v, withLoadsBetween(r, v, cases))
}

// extremesOf returns the least and the greatest value of the measure of v.
func extremesOf(v model.Value) []model.Value {
	if v.Measure.NearOne() {
		return []model.Value{model.Share(v.Measure, model.ProbOf(0)), model.Share(v.Measure, model.ProbOf(1))}
	}
	return []model.Value{extreme(v, 0), extreme(v, math.Inf(1))}
}

// widened returns v, a value of r.Target, with the part of its error that no case shows.
func widened(r ErrorBasis, v model.Value) model.Value {
	if isBetweenCases(&r.Target, v.Measure) {
		return v
	}
	if widened, known := r.Widen(v, r.Budget); known {
		return widened
	}
	return r.Target.Qualify(v)
}

// isBetweenCases reports whether t is compiled as its own worst case for the measure m, and has no estimate of its error.
// The compiler then adds a best case.
func isBetweenCases(t *model.Target, m model.Measure) bool {
	return t.Pessimistic && !t.Error.Known && worsensWithFailures(m)
}

// worsensWithFailures reports whether further failed requests cannot improve the measure m. Further short outages make
// the typical outage look better.
func worsensWithFailures(m model.Measure) bool { return m != model.Recovered && m != model.MeanOutage }

// casesAgree reports whether the downtime and the outages of r are the same in all its cases. Its other values are then
// taken to be the same too.
func casesAgree(r ErrorBasis) bool {
	for _, m := range []model.Measure{model.Unavailability, model.Outages} {
		own, known := r.Find(m)
		for _, c := range r.Cases {
			if other, isKnown := c.Find(m); !known || !isKnown || !NearlyEqual(own.Value, other.Value) {
				return false
			}
		}
	}
	return true
}

// couldReverse reports whether a bound of widened has moved from that of v.Value, and is beyond the threshold of v.
func couldReverse(v model.Verdict, widened model.Value) bool {
	before, after := *v.Value, widened
	nearOne := widened.Measure.NearOne()
	if nearOne {
		before, after = before.Not(), after.Not()
	}
	own := before.Bounds()
	for _, bound := range []float64{after.Bounds().Low, after.Bounds().High} {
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
