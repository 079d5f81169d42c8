package dist

import (
	"math"
	"math/rand/v2"
)

// Exponential is the memoryless distribution. Its hazard rate is the constant 1/m, where m is MeanTime.
//
//	P(T > t) = exp(-t/m)
//
// Any m is valid. The relative error is (2 + t/m) 2^-53, which is at most 1e-13 for probabilities down to 1e-300.
type Exponential struct{ MeanTime float64 }

// exponential is the family of Exponential. shiftable adds the optional parameter `after`, a failure-free period.
var exponential = shiftable(Family{
	Name:  "exponential",
	About: "The default: the event is equally likely at any age. `exponential(mean 1h)` is the same as `1h`.",
	Forms: []Form{{
		Parameters: []Parameter{meanParam},
		build:      func(v []float64) (Law, error) { return Exponential{MeanTime: v[0]}, nil },
	}},
})

// Family returns the description of how the model language writes the distribution.
func (Exponential) Family() *Family { return exponential }

// Parameters returns the mean.
func (l Exponential) Parameters() []float64 { return []float64{l.MeanTime} }

// NewExponential returns the exponential distribution with the given mean in seconds, which must be finite and above 0.
func NewExponential(mean float64) (Law, error) { return exponential.New(onlyForm, mean) }

// CDF returns P(T <= t).
func (l Exponential) CDF(t float64) float64 { return -math.Expm1(l.LogSurvival(t)) }

// Survival returns P(T > t).
func (l Exponential) Survival(t float64) float64 { return math.Exp(l.LogSurvival(t)) }

// LogSurvival returns the natural logarithm of P(T > t).
func (l Exponential) LogSurvival(t float64) float64 { return -max(t, 0) / l.MeanTime }

// Density returns the probability density at t, per second.
func (l Exponential) Density(t float64) float64 { return l.Hazard(t) * l.Survival(t) }

// Hazard returns the hazard rate at age t, per second.
func (l Exponential) Hazard(t float64) float64 {
	if t >= 0 {
		return 1 / l.MeanTime
	}
	return zeroOrNaN(t) // 0, unless t is NaN
}

// Quantile returns the smallest t with CDF(t) >= p.
func (l Exponential) Quantile(p float64) float64 { return -l.MeanTime * math.Log1p(-probOrNaN(p)) }

// SurvivalQuantile returns the smallest t with Survival(t) <= q.
func (l Exponential) SurvivalQuantile(q float64) float64 {
	// The logarithm is never positive. Abs negates it without returning -0 for q = 1.
	return l.MeanTime * math.Abs(math.Log(probOrNaN(q)))
}

// Mean returns the mean in seconds.
func (l Exponential) Mean() float64 { return l.MeanTime }

// Variance returns the variance in square seconds.
func (l Exponential) Variance() float64 { return l.MeanTime * l.MeanTime }

// Sample draws a random duration.
func (l Exponential) Sample(r *rand.Rand) float64 { return l.MeanTime * r.ExpFloat64() }

// Memoryless reports whether the remaining time is independent of the elapsed time. That is so if l is exponential, or
// is always 0.
func Memoryless(l Law) bool {
	_, isExponential := l.(Exponential)
	return isExponential || l.Mean() == 0
}
