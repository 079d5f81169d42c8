package analyze

import (
	"slices"

	"nines/model"
)

// This file adds the error of the compiler's approximations to values and verdicts.

// An errorBasis is what [model.Result.Widen] needs to know about a target.
type errorBasis struct {
	model.Result
	budget float64 // the error budget that a share of windows refers to
}

// basisOf returns what is known about t. fresh has results that may not be remembered yet.
func (a *Analyzer) basisOf(t model.Target, fresh []model.Result) errorBasis {
	r := bareBasis(t)
	if !t.Error.Known {
		return r
	}
	for _, known := range slices.Concat(fresh, a.knownResults()) {
		if known.Target.Name == t.Name {
			r.Values = append(r.Values, known.Values...)
		}
	}
	return r
}

// bareBasis returns the basis for a value of t in a changed model, to which the known results do not apply.
func bareBasis(t model.Target) errorBasis { return errorBasis{Result: model.Result{Target: t}} }

// qualified returns v, a value of r.Target, as a value of the model that the user wrote.
func qualified(r errorBasis, v model.Value) model.Value {
	if !r.Target.Approximated || !dependsOnTimeouts(v.Measure) {
		return v
	}
	widened, known := r.Widen(v, r.budget)
	before, after := v, widened
	if v.Measure.NearOne() {
		before, after = v.Not(), widened.Not()
	}
	low, high := rangeOf(before)
	// A range beyond half or twice the value says less than the value itself.
	isTooWide := low-after.Low > before.Value/2 || after.High-high > before.Value
	if !known || isTooWide {
		return r.Target.Qualify(v)
	}
	return widened
}

// qualifyVerdict qualifies the value of v. The verdict stands if the best and the worst case agree with it. If these
// are not known, a requirement is met only if the approximation cannot hide a miss.
func qualifyVerdict(r errorBasis, v *model.Verdict) {
	t := r.Target
	q := v.Requirement
	r.budget, _ = q.ErrorBudget(&t)
	withhold := func(reason string) {
		*v = model.Verdict{
			Requirement: q,
			Status:      model.Undecided,
			Value:       v.Value,
			Reason:      t.Approximation.Note() + reason,
			Help:        "Follow the advice of " + t.Approximation.Diagnostic() + " to avoid the approximation.",
		}
	}
	if t.Approximated && v.Value != nil && dependsOnTimeouts(v.Value.Measure) {
		if widened, known := r.Widen(*v.Value, r.budget); known {
			isReversible := v.Status != model.Undecided && v.Wanted == 0 && couldReverse(*v, widened)
			v.Value = &widened
			if isReversible {
				withhold(", which could change the verdict")
			}
			if v.Wanted == 0 {
				return
			}
		}
	}
	v.Value = released(r, v.Value)
	if v.Status == model.Pass && approximationCouldHideMiss(t, q) {
		withhold(", with an unknown error")
	}
}

// couldReverse reports whether a bound of widened has moved from that of v.Value, and is beyond the threshold of v.
func couldReverse(v model.Verdict, widened model.Value) bool {
	before, after := *v.Value, widened
	nearOne := widened.Measure.NearOne()
	if nearOne {
		before, after = before.Not(), after.Not()
	}
	low, high := rangeOf(before)
	for _, bound := range []float64{after.Low, after.High} {
		extreme := model.Value{Measure: widened.Measure, Value: bound, Complement: model.Estimate{Value: 1 - bound}}
		if nearOne {
			extreme = extreme.Not()
		}
		v.Value = &extreme
		if (bound < low || bound > high) && checkVerdict(&v) != nil {
			return true
		}
	}
	return false
}

// approximationCouldHideMiss reports whether t may miss q although the compiler's approximation of t meets it.
func approximationCouldHideMiss(t model.Target, q *model.Requirement) bool {
	switch {
	case !t.Approximated || q.Survives == nil && !dependsOnTimeouts(q.Measure):
		return false
	case t.Pessimistic: // further short outages make the typical outage look better
		return isShareOfOutages(q) || q.Measure == model.MeanOutage
	case q.Survives != nil:
		return q.Within > 0 && t.Approximation != model.TimeoutShares
	}
	return true
}
