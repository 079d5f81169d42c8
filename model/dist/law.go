package dist

import (
	"math"
	"math/rand/v2"
)

// A Law is the probability distribution of a duration T >= 0, in seconds.
//
// The methods that take a time accept any t. For a negative t, CDF is 0 and Survival is 1. For +Inf they return their
// limit, and for NaN they return NaN.
//
// The quantile methods return NaN for an argument outside [0, 1]. For 0 and 1 they return the ends of the support.
type Law interface {
	// CDF returns P(T <= t).
	CDF(t float64) float64

	// Survival returns P(T > t).
	Survival(t float64) float64

	// LogSurvival returns the natural logarithm of P(T > t). It is accurate even where Survival underflows.
	LogSurvival(t float64) float64

	// Density returns the derivative of CDF, per second. It ignores jumps of CDF, which are called atoms.
	Density(t float64) float64

	// Hazard returns Density(t) / Survival(t), per second. It is accurate even where Survival underflows, and is +Inf
	// from the end of the support on.
	Hazard(t float64) float64

	// Quantile returns the smallest t with CDF(t) >= p.
	Quantile(p float64) float64

	// SurvivalQuantile returns the smallest t with Survival(t) <= q.
	SurvivalQuantile(q float64) float64

	// Mean returns the mean in seconds.
	Mean() float64

	// Variance returns the variance in square seconds, or +Inf if it overflows.
	Variance() float64

	// Sample draws a random duration.
	Sample(r *rand.Rand) float64

	// Family describes how the distribution is written in the model language.
	Family() *Family

	// Parameters returns the values that recreate the distribution when given to the last Form of its Family.
	Parameters() []float64
}

// isProbability reports whether p is in [0, 1]. It is false for NaN.
func isProbability(p float64) bool { return p >= 0 && p <= 1 }

// probOrNaN returns p if it is in [0, 1], and otherwise NaN.
func probOrNaN(p float64) float64 {
	if isProbability(p) {
		return p
	}
	return math.NaN()
}

// zeroOrNaN returns NaN if t is NaN, and otherwise 0. It lets a constant result pass on a NaN argument.
func zeroOrNaN(t float64) float64 {
	if math.IsNaN(t) {
		return t
	}
	return 0
}

// nanUnlessProbability returns 0 if p is in [0, 1], and otherwise NaN. Add it to a result to reject an invalid p.
func nanUnlessProbability(p float64) float64 { return zeroOrNaN(probOrNaN(p)) }

// logSurvival returns log(survival). It uses cdf, which must be 1 - survival, where that is more accurate.
func logSurvival(cdf, survival float64) float64 {
	if cdf < 0.5 {
		return math.Log1p(-cdf)
	}
	return math.Log(survival)
}

// invert returns the t with CDF(t) = p, for a continuous distribution on (0, +Inf). q must be 1 - p. It is a separate
// argument so that the smaller of the two keeps its digits.
//
// invert uses Newton's method, and keeps a bracket [lo, hi] around the solution. If a step leaves the bracket or
// convergence is slow, it bisects the bracket instead, which takes at most 64 steps.
//
// The result is only as accurate as the distribution's methods. A relative error e in CDF causes a relative error of
// e*p/(t*Density) in t. A relative error e in Survival causes e*q/(t*Density).
func invert(l Law, p, q float64) float64 {
	switch {
	case math.IsNaN(p) || p == 0:
		return p // NaN or 0
	case q == 0:
		return math.Inf(1)
	}
	const (
		newtonSteps = 30  // after these, only bisect
		maxSteps    = 100 // leaves room for 64 bisections
	)
	lo, hi := 0.0, math.MaxFloat64
	t := l.Mean()
	for i := range maxSteps {
		next, above := newton(l, t, p, q)
		if math.Abs(next-t) <= 1e-14*t {
			return next
		}
		if above {
			hi = t
		} else {
			lo = t
		}
		inBracket := lo < next && next < hi
		if i > newtonSteps || !inBracket {
			next = middleFloat(lo, hi)
		}
		if next == lo { // lo and hi are neighboring floats
			return hi
		}
		t = next
	}
	return t
}

// middleFloat returns the median of all float64 values from lo to hi. Both bounds must be at least 0, because it
// relies on such floats being ordered like their bit patterns.
func middleFloat(lo, hi float64) float64 {
	return math.Float64frombits((math.Float64bits(lo) + math.Float64bits(hi)) / 2)
}

// newton takes one step of Newton's method from t toward the solution of CDF(t) = p, where q is 1 - p. It also reports
// whether t is above the solution.
//
// It solves for a function that is nearly straight in the tail. If p <= q, that is log CDF as a function of log t.
// Otherwise it is log Survival as a function of t.
func newton(l Law, t, p, q float64) (next float64, above bool) {
	if p <= q {
		cdf := l.CDF(t)
		residual := math.Log(cdf / p)
		// The slope of log CDF over log t is t*Density/CDF. The step is -residual/slope, and applies to log t.
		return t * math.Exp(-residual*cdf/(t*l.Density(t))), residual > 0
	}
	// The slope of this residual over t is the hazard rate.
	residual := math.Log(q / l.Survival(t))
	return t - residual/l.Hazard(t), residual > 0
}
