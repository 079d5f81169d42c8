package judge

import (
	"math"

	"nines/model"
)

// Distance returns the natural logarithm of the factor by which a verdict misses its limit. It is negative if there is
// room, and +Inf if it is unknown. A share near 1 counts by its complement, a reliability by its cumulative hazard, and
// a missed `survives` requirement by the number of ways to break it.
func Distance(v model.Verdict) float64 {
	const least, most = -10, 30 // keep the differences of distances finite
	q := v.Requirement
	switch {
	case v.Value == nil && v.Status == model.Pass:
		return least
	case v.Value == nil && v.Status == model.Fail && v.Ways != nil:
		ways, _ := v.Ways.Float64()
		return math.Log1p(ways)
	case v.Value == nil && v.Status == model.Fail:
		return math.Log1p(float64(len(v.Broken)))
	case v.Value == nil:
		return math.Inf(1)
	}
	value := v.Value.Value
	limit := q.Bound
	atLeast := q.AtLeast
	if v.Value.Measure == model.Met {
		limit = q.Confidence
		atLeast = true
	} else if q.Measure.Unit() == model.Downtime.Unit() { // The value is per year, and the limit per window.
		limit.P *= model.Year / q.Window
	}
	ratio := value / limit.P
	switch {
	case atLeast && v.Value.Measure == model.Reliability:
		ratio = hazard(model.Prob{P: value, Q: v.Value.Complement.Value}) / hazard(limit)
	case atLeast && v.Value.Measure.NearOne():
		ratio = v.Value.Complement.Value / limit.Q
	case atLeast && q.Measure == model.Nines:
		ratio = math.Pow(10, limit.P-value)
	case atLeast:
		ratio = 1 / ratio
	}
	if math.IsNaN(ratio) { // The value and the limit are both 0.
		return 0
	}
	return max(least, min(most, math.Log(ratio)))
}

// hazard returns the cumulative hazard for a reliability. Unlike the complement, it still shows progress near 0.
func hazard(reliability model.Prob) float64 {
	if reliability.Q < 0.5 {
		return -math.Log1p(-reliability.Q)
	}
	return -math.Log(reliability.P)
}
