package quantity

import "nines/model"

// Both bounds of a narrow confidence interval are written with the same decimals and the same exponent. In a wide
// interval, that would round the lower bound to 0. So this file formats each bound separately. It rounds the lower
// bound down and the upper bound up.

// Thresholds at which an interval is written in another form.
const (
	wideRatio          = 3   // above this ratio of upper to lower bound, each bound gets its own digits
	separateUnitsRatio = 100 // above this ratio, each bound of a time gets its own unit
	widestNines        = 2   // if the bounds are more nines apart than this, only the lower one is written
)

// isWide reports whether two bounds are too far apart to share their decimals: low is not negative, and high is more
// than wideRatio times as large.
func isWide(low, high float64) bool { return low >= 0 && high > wideRatio*low }

// wideInterval formats the bounds low and high with two significant digits, rounded outward, and joins them with
// separator. If low is 0, it writes only "< " and the upper bound.
func wideInterval(low, high float64, separator string) string {
	upper := plainScale.formatBound(high, minDigits, roundUp)
	if low == 0 {
		return "< " + upper
	}
	return plainScale.formatBound(low, minDigits, roundDown) + separator + upper
}

// separateExponents formats two positive bounds, each with its own exponent: "9.9e6 – 1.85e7". margin is the distance
// from the estimate to the farther bound. Both bounds are rounded outward, at the second significant digit of margin.
func separateExponents(low, high, margin float64, separator string) string {
	places := placesFor(margin, minDigits)
	from := plainScale.formatBound(low, digitsAt(low, places), roundDown)
	to := plainScale.formatBound(high, digitsAt(high, places), roundUp)
	return from + separator + to
}

// formatOneMinus formats the probability 1 - q for a tiny q with an interval: "1 - (3.58 ± 0.12)e-10" or
// "1 - (3.1e-11 to 1.6e-10)". A dash between the bounds would look like a second minus sign. If q may be 0, it writes
// only a lower bound: "> 1 - 1.6e-10".
func formatOneMinus(q model.Value) string {
	below, above := q.Value-q.Low, q.High-q.Value
	switch {
	case q.Low <= 0:
		// complementScale formats 1 - x. Rounding x up rounds the text down.
		return "> " + complementScale.formatBound(q.High, minDigits, roundUp)
	case isWide(q.Low, q.High):
		return "1 - (" + wideInterval(q.Low, q.High, " to ") + ")"
	case isAsymmetric(below, above):
		return "1 - (" + separateExponents(q.Low, q.High, max(below, above), " to ") + ")"
	}
	return "1 - " + Interval(q.Value, q.Low, q.High)
}

// wideNearOne writes a probability whose complement has a wide interval. The upper bound is never rounded to 100 %. If
// it is within Tiny of 1, only the lower bound is written, after ">".
func wideNearOne(v model.Value) string {
	// complementScale takes q and writes 1 - q. So the lower bound of v comes from q.High, rounded up, and the upper
	// bound from q.Low, rounded down.
	q := v.Not()
	lower := complementScale.formatBound(min(q.High, 1), minDigits, roundUp)
	if q.High > 0.5 && v.Low > 0 { // the lower bound is below 50 %, so round the bound itself and not its complement
		lower = shareScale.formatBound(v.Low, minDigits, roundDown)
	}
	if q.Low < Tiny {
		return "> " + lower
	}
	return joinBounds(lower, complementScale.formatBound(q.Low, minDigits, roundDown))
}

// wideTimes writes two times in seconds, each in its own unit: "24 min – 18 h".
func wideTimes(low, high float64) string {
	return joinBounds(timeBound(low, roundDown), timeBound(high, roundUp))
}

// BoundsInProse writes both bounds of a time, or of a probability near 1, rounded outward: "12 min and 1.9 d".
func BoundsInProse(v model.Value) string {
	if v.Measure.NearOne() {
		return AtLeast(model.Prob{P: v.Low, Q: v.Complement.High}) + " and " + AtMost(model.Prob{P: v.High, Q: v.Complement.Low})
	}
	return timeBound(v.Low, roundDown) + " and " + timeBound(v.High, roundUp)
}

// timeBound writes a time in seconds with two digits, rounded in the direction dir.
func timeBound(seconds float64, dir direction) string {
	name, unit := TimeUnit(seconds)
	return plainScale.formatBound(seconds/unit, minDigits, dir) + " " + name
}
