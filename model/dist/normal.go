package dist

import (
	"math"
	"math/rand/v2"

	"gonum.org/v1/gonum/mathext"
)

// Normal is the normal distribution, truncated at 0 and renormalized. Centre and Deviation are its mean and standard
// deviation (sd) before the truncation. Let a = mean/sd and z = t/sd - a, and let Q and φ be the upper tail and the
// density of the standard normal distribution. Then
//
//	P(T > t) = Q(z)/Q(-a)    E(T) = mean + sd φ(a)/Q(-a)
//
// Source: Johnson, Kotz and Balakrishnan, Continuous Univariate Distributions 1, section 13.10.1.
//
// Range: any mean and sd.
//
// Accuracy: the relative error of CDF and Survival grows in the tails. It is z² times 2^-52, the rounding error of z.
// At a probability of 1e-300, that makes 1e-12. The quantiles have a relative error of 1e-13.
type Normal struct{ Centre, Deviation float64 }

var normal = &Family{
	Name:  "normal",
	About: "A bell curve, truncated at zero. `mean` and `sd` are the values before truncation.",
	Forms: []Form{{
		Parameters: []Parameter{meanParam, {Label: "sd", Kind: Duration}},
		build:      func(v []float64) (Law, error) { return Normal{Centre: v[0], Deviation: v[1]}, nil },
	}},
}

// Family returns the description of how the model language writes the distribution.
func (Normal) Family() *Family { return normal }

// Parameters returns the mean and the standard deviation before the truncation.
func (l Normal) Parameters() []float64 { return []float64{l.Centre, l.Deviation} }

// NewNormal returns the normal distribution with the given mean and standard deviation in seconds, truncated at 0. Both
// must be finite and above 0.
func NewNormal(mean, sd float64) (Law, error) { return normal.New(onlyForm, mean, sd) }

// CDF returns P(T <= t).
func (l Normal) CDF(t float64) float64 {
	if s := l.Survival(t); s < 0.5 {
		return 1 - s
	}
	// Before the truncation, the probability of [0, t] is belowT - belowZero.
	belowT := normalTail(-l.zScore(t))
	belowZero := l.negativeMass()
	if belowZero < belowT*0.75 { // the subtraction loses hardly any digits
		return (belowT - belowZero) / l.positiveMass()
	}
	// The subtraction would cancel, so integrate the density from 0 to t instead. Let u be the time in standard
	// deviations, and a the mean in the same unit. The density is φ(u-a) = φ(a) exp(u(a - u/2)). The constant φ(a)
	// stays outside the integral.
	a := l.Centre / l.Deviation
	relativeDensity := func(u float64) float64 { return math.Exp(u * (a - u/2)) }
	end := max(t, 0) / l.Deviation
	area, _, _ := kronrod(relativeDensity, end) // a quadrature over [0, end]
	return normalDensity(a) * area / l.positiveMass()
}

// Survival returns P(T > t).
func (l Normal) Survival(t float64) float64 { return normalTail(l.zScore(t)) / l.positiveMass() }

// LogSurvival returns the natural logarithm of P(T > t).
func (l Normal) LogSurvival(t float64) float64 {
	if z := l.zScore(t); z >= farNormalTail {
		// The tail may underflow, so calculate log(tail/(1 - negativeMass)) from logarithms.
		return logNormalTail(z) - math.Log1p(-l.negativeMass())
	}
	return logSurvival(l.CDF(t), l.Survival(t))
}

// Density returns the probability density at t, per second.
func (l Normal) Density(t float64) float64 {
	if t < 0 {
		return 0
	}
	return normalDensity(l.zScore(t)) / l.Deviation / l.positiveMass()
}

// Hazard returns the hazard rate at age t, per second.
func (l Normal) Hazard(t float64) float64 {
	if t < 0 {
		return 0
	}
	return 1 / (millsRatio(l.zScore(t)) * l.Deviation)
}

// Quantile returns the smallest t with CDF(t) >= p.
func (l Normal) Quantile(p float64) float64 { return l.quantile(probOrNaN(p), 1-p) }

// SurvivalQuantile returns the smallest t with Survival(t) <= q.
func (l Normal) SurvivalQuantile(q float64) float64 { return l.quantile(1-probOrNaN(q), q) }

// quantile returns the t with CDF(t) = p, where q is 1 - p. It uses the quantile of the standard normal distribution,
// unless t is so near 0 that this would lose digits.
func (l Normal) quantile(p, q float64) float64 {
	// Find the z-score of t from the probability above t. Before the truncation, that is q*positiveMass.
	z := -normalQuantile(min(1, q*l.positiveMass()))
	if z < 0 {
		// The probability below t is the smaller of the two, so it gives a more accurate z.
		z = normalQuantile(l.negativeMass() + p*l.positiveMass())
	}
	// Convert z to a time. That loses digits if the time is much smaller than Centre or Deviation.
	if t := l.Centre + l.Deviation*z; t > max(l.Centre, l.Deviation)/4 {
		return t
	}
	return invert(l, p, q) // solve CDF(t) = p numerically
}

// Mean returns the mean in seconds.
func (l Normal) Mean() float64 { return l.Centre + l.Deviation*l.meanShift() }

// Variance returns the variance in square seconds.
func (l Normal) Variance() float64 {
	h := l.meanShift()
	// The truncation multiplies the variance by 1 - h(a + h), where a = mean/sd.
	return l.Deviation * l.Deviation * (1 - h*(l.Centre/l.Deviation+h))
}

// Sample draws a random duration. It draws from the normal distribution until the value is above 0.
func (l Normal) Sample(r *rand.Rand) float64 {
	for {
		if t := l.Centre + l.Deviation*r.NormFloat64(); t > 0 {
			return t
		}
	}
}

// zScore returns the signed distance of t from Centre, in standard deviations. A negative t counts as 0.
func (l Normal) zScore(t float64) float64 { return (max(t, 0) - l.Centre) / l.Deviation }

// negativeMass returns the probability of the negative values that the truncation removes. It is at most 1/2.
func (l Normal) negativeMass() float64 { return normalTail(l.Centre / l.Deviation) }

// positiveMass returns the probability of the positive values before the truncation.
func (l Normal) positiveMass() float64 { return normalTail(-l.Centre / l.Deviation) }

// meanShift returns by how many standard deviations the truncation raises the mean.
func (l Normal) meanShift() float64 { return normalDensity(l.Centre/l.Deviation) / l.positiveMass() }

// normalTail returns Q(z) = P(Z > z), the upper tail of the standard normal distribution.
func normalTail(z float64) float64 { return math.Erfc(z/math.Sqrt2) / 2 }

// logNormalTail returns the logarithm of normalTail(z) for z >= farNormalTail, where the tail itself may underflow.
func logNormalTail(z float64) float64 {
	if math.IsInf(z, 1) {
		return math.Inf(-1)
	}
	return math.Log(millsRatio(z)) - z*z/2 - math.Log(2*math.Pi)/2 // log(Q/φ) + log φ
}

// normalDensity returns φ(z), the density of the standard normal distribution.
func normalDensity(z float64) float64 { return math.Exp(-z*z/2) / math.Sqrt(2*math.Pi) }

// normalQuantile returns the z with P(Z <= z) = p for a standard normal Z, or NaN if p is outside [0, 1]. Its error,
// measured for p from 1e-300 to 0.4, is below 5e-16.
func normalQuantile(p float64) float64 {
	if !isProbability(p) {
		return math.NaN()
	}
	return mathext.NormalQuantile(p)
}

// farNormalTail is the z from which Q(z) is replaced by a continued fraction, to avoid underflow. Q(35) is 1e-268.
const farNormalTail = 35

// millsRatio returns Mills' ratio Q(z)/φ(z), the tail of the standard normal distribution divided by its density, with
// an error below 1e-13. For a large z it uses Laplace's continued fraction 1/(z + 1/(z + 2/(z + 3/...))), Abramowitz
// and Stegun 26.2.14.
func millsRatio(z float64) float64 {
	if z < farNormalTail {
		return normalTail(z) * math.Exp(z*z/2) * math.Sqrt(2*math.Pi)
	}
	c := z
	// Evaluate ten levels of the fraction, from the innermost outward.
	for k := 10.0; k > 0; k-- {
		c = z + k/c
	}
	return 1 / c
}
