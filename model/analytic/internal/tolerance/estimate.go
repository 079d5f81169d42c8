package tolerance

import (
	"cmp"
	"math"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

// Worst returns a copy of the rewritten system with the equivalent parts at the pessimistic end of their errors, and the targets that this
// affects.
func (w *Rewriting) Worst() (sys *model.System, uncertain []*Target) {
	sys = structure.Clone(w.Sys)
	for _, t := range w.Targets {
		differs := false
		for _, x := range t.equivalents {
			if t.Refused == nil && x.error.Plus(1, x.overlap) != (outside.Spell{}) {
				x.setFailures(sys, 1.25)
				differs = true
			}
		}
		if differs {
			uncertain = append(uncertain, t)
		}
	}
	return sys, uncertain
}

// AddErrors widens the figures in r by the errors of the equivalent parts of t. worst is the result of t in the system from Worst, if there
// is one. Transient measures, which start from a new system, are dropped if their relative error exceeds 10 %.
func (t *Target) AddErrors(r *result.Report, worst model.Result) {
	small := func(v model.Value) float64 { // of a value and its complement
		if v.Measure.NearOne() {
			return v.Complement.Value
		}
		return v.Value
	}
	errorOf := func(m model.Measure) (absolute, relative float64) {
		v, _ := r.Find(m)
		if other, known := worst.Find(m); known {
			absolute = math.Abs(small(other) - small(v))
		}
		return absolute, absolute / max(small(v), math.SmallestNonzeroFloat64)
	}
	var all, early outside.Spell // all that the equivalent parts lose; the same times the time until they settle
	clustered := 0.0             // outages per second
	for _, x := range t.equivalents {
		lost := x.spells[0].Plus(1, x.spells[1]).Plus(1, x.error)
		all, early, clustered = all.Plus(1, lost), early.Plus(x.settlingTime, lost), clustered+lost.Rate*x.clusteringError
	}
	var kept []model.Value
	for _, v := range r.Values {
		by, _ := errorOf(v.Measure)
		note := outside.Prolonged
		switch table, _ := v.Measure.Column(); {
		case v.Measure.Basis() != v.Measure || !r.Target.Defines(v.Measure):
			continue
		case v.Measure == model.MeanOutage:
			_, ofTime := errorOf(model.TimeUp)
			_, ofRate := errorOf(model.Outages)
			by = v.Value * (ofTime + ofRate)
		case table == model.FromNew:
			note = "outages that outlast `tolerates` are assumed to occur at their long-run rate from the start"
			switch missed := 2 * (early.Rate + clustered*cmp.Or(v.At, v.Value)); v.Measure { // outages until then
			case model.MTTF, model.Reliability:
				by += missed * v.Value
			case model.Failures:
				by += missed + 2*v.Value*all.Share
			default:
				by += 2 * early.Share / v.At
			}
			if !(by <= 0.1*small(v)) {
				continue
			}
		}
		kept = append(kept, result.Widened(v, by, note))
	}
	if r.Values = kept; r.Target.Over > 0 && r.Values != nil {
		r.Budget = nil
		for _, m := range append(model.Measures(), result.Budget) {
			if !r.Target.Defines(m) {
				r.Remove(m)
			}
		}
	}
	r.Conclude()
}
