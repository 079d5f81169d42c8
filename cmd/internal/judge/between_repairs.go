package judge

import (
	"nines/model"
)

// This file bounds the measures that can be worst for a repair time between those of the cases.

// peaksWithRepairs reports whether the measure m of t is such a measure. q is the requirement on it, or nil.
func peaksWithRepairs(t *model.Target, q *model.Requirement, m model.Measure) bool {
	hasGivenFaults := q != nil && q.Survives != nil
	return t.PeaksBetweenCases(m) && (!hasGivenFaults || t.Assumes.Tolerates)
}

// worstShare returns the lowest share of good windows that the range of the downtime allows, or of timely recoveries that
// the range of the mean outage allows, by Markov's inequality. It is not known for any other measure m. q may be nil.
func worstShare(r ErrorBasis, q *model.Requirement, m model.Measure) (_ model.Value, known bool) {
	mean, limit := model.Unavailability, r.Budget
	if m == model.Recovered && q != nil && q.Survives == nil {
		mean, limit = model.MeanOutage, q.Within
	} else if m != model.Met {
		return model.Value{}, false
	}
	value, found := r.Find(mean)
	if !found || !(limit > 0) {
		return model.Value{}, false
	}
	value = Qualified(r, value)
	return model.Share(m, model.ProbOf(min(1, value.Bounds().High/limit)).Not()), !value.Simplified
}
