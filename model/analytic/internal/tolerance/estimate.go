package tolerance

import (
	"cmp"
	"math"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

// An equivalent part is a single component that replaces a subsystem whose short outages are tolerated. An
// outside.Spell holds the share of time (Share) and the frequency (Rate) of some outages. An equivalent part has Spells
// for its complete and partial outages (spells), for their possible underestimate (error), and for the outages that may
// be counted twice (overlap). A target is a service or system that gets results.

const (
	errorMargin       = 1.25 // the safety factor on the estimated errors of the equivalent parts
	maxTransientError = 0.1  // a transient measure with a larger relative error is dropped
)

// Worst returns a copy of the rewritten system in which the equivalent parts are as bad as their estimated errors
// allow, times the safety factor errorMargin. It also returns the targets whose results may differ in that copy. These
// can be evaluated (Refused is nil) and depend on an equivalent part with a nonzero error.
func (w *Rewriting) Worst() (sys *model.System, uncertain []*Target) {
	sys = structure.Clone(w.Sys)
	for _, t := range w.Targets {
		differs := false
		for _, x := range t.equivalents {
			hasError := x.error.Plus(1, x.overlap) != outside.Spell{} // a.Plus(f, b) is a + f*b
			if t.Refused == nil && hasError {
				x.setFailures(sys, errorMargin)
				differs = true
			}
		}
		if differs {
			uncertain = append(uncertain, t)
		}
	}
	return sys, uncertain
}

// AddErrors widens the bounds of the values in r, the report on t, by the errors of the equivalent parts. The last
// argument is the result of t in the system that Rewriting.Worst returns, or is empty if there is none.
//
// It drops the measures that are not defined for the target. It drops a transient measure, which starts from a new
// system, if its relative error exceeds maxTransientError. It drops the causes of downtime if only long outages count,
// or if t depends on a recovery tail (the time that a caller needs to recover after an outage of its dependency).
func (t *Target) AddErrors(r *result.Report, worst model.Result) {
	// errorOf returns how far measure m differs between r and the worst case.
	errorOf := func(m model.Measure) (absolute, relative float64) {
		v, _ := r.Find(m)
		if other, known := worst.Find(m); known {
			absolute = math.Abs(magnitude(other) - magnitude(v))
		}
		return absolute, absolute / max(magnitude(v), math.SmallestNonzeroFloat64)
	}
	var all outside.Spell   // the outages of all equivalent parts
	var early outside.Spell // the downtime and the number of outages before these parts reach their steady state
	clustered := 0.0        // the error from clusters of outages, per second
	for _, x := range t.equivalents {
		lost := x.spells[0].Plus(1, x.spells[1]).Plus(1, x.error)
		all = all.Plus(1, lost)
		early = early.Plus(x.settlingTime, lost)
		clustered += lost.Rate * x.clusteringError
	}

	var kept []model.Value
	for _, v := range r.Values {
		// by is the absolute error by which the bounds of v are widened.
		by, _ := errorOf(v.Measure)
		note := outside.Prolonged
		section, _ := v.Measure.Column() // the table of the report that shows the measure
		switch {
		// Basis is the measure that this one is derived from, or the measure itself.
		case v.Measure.Basis() != v.Measure || !r.Target.Defines(v.Measure):
			continue // Conclude recalculates the derived measures
		case v.Measure == model.MeanOutage:
			// The mean outage is the downtime divided by the frequency, so their relative errors add up.
			_, ofTime := errorOf(model.TimeUp)
			_, ofRate := errorOf(model.Outages)
			by = v.Value * (ofTime + ofRate)
		case section == model.FromNew: // a transient measure
			note = "outages that outlast `tolerates` are assumed to occur at their long-run rate from the start"
			if t.HasTail() {
				note = "outages with their recovery tails are assumed to have exponential lengths"
			}
			// The time horizon is v.At, or the value itself for the MTTF.
			missed := 2 * (early.Rate + clustered*cmp.Or(v.At, v.Value)) // the error in the number of outages
			switch v.Measure {
			case model.MTTF, model.Reliability:
				by += missed * v.Value
			case model.Failures:
				by += missed + 2*v.Value*all.Share
			default:
				// The early downtime is spread over the time horizon.
				by += 2 * early.Share / v.At
			}
			if accurate := by <= maxTransientError*magnitude(v); !accurate { // an error of NaN is not accurate
				continue
			}
		}
		kept = append(kept, result.Widened(v, by, note))
	}
	r.Values = kept
	if t.HasTail() {
		r.Budget = nil
	}
	// Over is the length that an outage must exceed to count. Budget holds the causes of downtime.
	if r.Target.Over > 0 && r.Values != nil {
		r.Budget = nil
		for _, m := range append(model.Measures(), result.Budget) {
			if !r.Target.Defines(m) {
				r.Remove(m)
			}
		}
	}
	r.Conclude()
}

// magnitude returns the number that a relative error of v refers to. That is the complement of v for a measure that is
// usually near 1, such as availability, and the value of v otherwise.
func magnitude(v model.Value) float64 {
	if v.Measure.NearOne() {
		return v.Complement.Value
	}
	return v.Value
}
