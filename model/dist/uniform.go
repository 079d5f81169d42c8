package dist

import "math/rand/v2"

// Uniform is the distribution with a constant density between a = Low and b = High.
//
//	P(T <= t) = (t-a)/(b-a)    P(T > t) = (b-t)/(b-a)
//
// It requires 0 <= a < b. The relative error is 3 times 2^-53.
type Uniform struct{ Low, High float64 }

var uniform = &Family{
	Name:  "uniform",
	About: "Any time between a minimum and a maximum is equally likely.",
	Forms: []Form{{
		Parameters: []Parameter{timeParam, timeParam},
		build: func(v []float64) (Law, error) {
			low, high := v[0], v[1]
			if low == high {
				return Fixed{Time: low}, nil
			}
			return Uniform{Low: low, High: high}, nil
		},
	}},
	Continuity: Kinked,
}

// Family returns the description of how the model language writes the distribution.
func (Uniform) Family() *Family { return uniform }

// Parameters returns the lower and upper bound.
func (l Uniform) Parameters() []float64 { return []float64{l.Low, l.High} }

// NewUniform returns the uniform distribution from low to high seconds. It requires 0 <= low <= high < +Inf. If the
// bounds are equal, the result is a Fixed.
func NewUniform(low, high float64) (Law, error) { return uniform.New(onlyForm, low, high) }

// CDF returns P(T <= t).
func (l Uniform) CDF(t float64) float64 {
	return (l.clamp(t) - l.Low) / (l.High - l.Low)
}

// Survival returns P(T > t).
func (l Uniform) Survival(t float64) float64 {
	return (l.High - l.clamp(t)) / (l.High - l.Low)
}

// LogSurvival returns the natural logarithm of P(T > t).
func (l Uniform) LogSurvival(t float64) float64 { return logSurvival(l.CDF(t), l.Survival(t)) }

// Density returns the probability density at t, per second.
func (l Uniform) Density(t float64) float64 {
	if t >= l.Low && t <= l.High {
		return 1 / (l.High - l.Low)
	}
	return zeroOrNaN(t) // 0, unless t is NaN
}

// Hazard returns the hazard rate at age t, per second.
func (l Uniform) Hazard(t float64) float64 {
	if t < l.Low {
		return 0
	}
	return 1 / (l.High - l.clamp(t))
}

// Quantile returns the smallest t with CDF(t) >= p.
func (l Uniform) Quantile(p float64) float64 {
	return min(l.High, l.Low+probOrNaN(p)*(l.High-l.Low))
}

// SurvivalQuantile returns the smallest t with Survival(t) <= q.
func (l Uniform) SurvivalQuantile(q float64) float64 {
	return min(l.High, l.Low+(1-probOrNaN(q))*(l.High-l.Low))
}

// Mean returns the mean in seconds.
func (l Uniform) Mean() float64 { return l.Low + (l.High-l.Low)/2 }

// Variance returns the variance in square seconds.
func (l Uniform) Variance() float64 {
	w := l.High - l.Low
	return w * w / 12
}

// Sample draws a random duration.
func (l Uniform) Sample(r *rand.Rand) float64 { return l.Low + r.Float64()*(l.High-l.Low) }

// clamp returns the time in [Low, High] that is nearest to t.
func (l Uniform) clamp(t float64) float64 { return min(max(t, l.Low), l.High) }
