package summary

import "nines/model"

// Comparable reports whether simulated can confirm or contradict calculated, a value of the same measure. Both must
// refer to the same time, and simulated must have a confidence interval. Equivalent measures, such as unavailability
// and downtime, are compared only once (see [model.Measure.Verified]).
func Comparable(calculated, simulated model.Value) bool {
	return calculated.Measure.Verified() && simulated.At == calculated.At && simulated.Bounded
}

// Agree reports whether calculated, or its bounds, overlaps the confidence interval of simulated. For a probability
// near 1, the complements (1 - p) must overlap too, because a small difference is lost to rounding in p itself.
func Agree(calculated, simulated model.Value) bool {
	if !overlap(calculated, simulated) {
		return false
	}
	if calculated.Measure.NearOne() {
		return overlap(calculated.Not(), simulated.Not())
	}
	return true
}

// overlap reports whether calculated, or its bounds, overlaps the interval of simulated, allowing for rounding.
func overlap(calculated, simulated model.Value) bool {
	const rounding = 1e-9 // the relative error to tolerate at each bound
	low, high := calculated.Value, calculated.Value
	if calculated.Bounded {
		low = min(low, calculated.Low)
		high = max(high, calculated.High)
	}
	return low <= simulated.High*(1+rounding) && high >= simulated.Low*(1-rounding)
}
