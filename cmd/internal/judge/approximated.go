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
	if r.Target.PeaksBetweenCases(v.Measure) {
		return r.Target.Span(v, nil)
	}
	var cases []model.Value
	for _, c := range r.Cases {
		other, known := c.Find(v.Measure)
		if !known || other.At != v.At {
			if casesAgree(r) {
				return v
			}
			return r.Target.Span(v, nil)
		}
		cases = append(cases, widened(ErrorBasis{Result: c, Budget: r.Budget}, other))
	}
	return r.Target.Span(v, withMostOutages(r, v.Measure, cases))
}

// mayMerge reports whether the cases of r can miss the worst value of the measure m, because their loads merge outages.
// That takes some downtime in which they differ.
func mayMerge(r ErrorBasis, m model.Measure) bool {
	if !r.Target.MergesOutages(m) {
		return false
	}
	down, known := r.Find(model.Unavailability)
	return !known || Qualified(r, down).Method != model.Exact
}

// withMostOutages adds a worst value to cases, which are values of the measure m, if they may lack it. It returns nil if
// that value is unknown.
func withMostOutages(r ErrorBasis, m model.Measure, cases []model.Value) []model.Value {
	if cases == nil || !mayMerge(r, m) {
		return cases
	}
	switch most := mostOutages(r); {
	case math.IsInf(most, 1) || r.Target.Hours != nil:
	case m == model.Outages || m == model.CompleteOutages:
		return append(cases, model.Value{Measure: m, Method: model.Exact, Value: most * model.Year})
	case m == model.MTBF:
		return append(cases, model.Value{Measure: m, Method: model.Exact, Value: 1 / most})
	}
	return nil
}

// mostOutages bounds the outages per second for any load between those of the cases of r. Each outage lies within one of
// the worst case. The second and later outages in there each take one event to end the last, and one to begin.
func mostOutages(r ErrorBasis) float64 {
	if qualified, _ := r.Find(model.Outages); qualified.SpansCases() {
		return qualified.High / model.Year
	}
	events := r.Target.Assumes.Events
	if r.Cases == nil || r.Target.Over > 0 || math.IsInf(events.Rate+events.Pending, 1) {
		return events.Rate / 2
	}
	most := 0.0
	for _, c := range append([]model.Result{r.Result}, r.Cases...) {
		outages, hasOutages := c.Find(model.Outages)
		up, hasUp := c.Find(model.TimeUp)
		isExact := func(v model.Value) bool { return widened(ErrorBasis{Result: c}, v).Method == model.Exact }
		if !hasOutages || !hasUp || !isExact(outages) || !isExact(up) {
			return events.Rate / 2
		}
		most = max(most, outages.Value/model.Year*(1+events.Pending/2)+(1-up.Value)*events.Rate/2)
	}
	return min(most, events.Rate/2)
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
