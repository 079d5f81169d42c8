package dist

import (
	"math"
	"math/rand/v2"
)

// Fixed is the distribution of a duration that always equals Time. It has no density.
//
// Time must be at least 0. All results are exact.
type Fixed struct{ Time float64 }

var fixed = &Family{
	Name:  "fixed",
	About: "Always exactly this long.",
	Forms: []Form{{
		Parameters: []Parameter{timeParam},
		build:      func(v []float64) (Law, error) { return Fixed{Time: v[0]}, nil },
	}},
	Continuity: Discrete,
}

// Family returns the description of how the model language writes the distribution.
func (Fixed) Family() *Family { return fixed }

// Parameters returns the duration.
func (l Fixed) Parameters() []float64 { return []float64{l.Time} }

// NewFixed returns the distribution of a constant duration in seconds, which must be finite and at least 0. Zero is
// useful for a detection or a failover, but not for a time to failure.
func NewFixed(time float64) (Law, error) { return fixed.New(onlyForm, time) }

// CDF returns P(T <= t).
func (l Fixed) CDF(t float64) float64 {
	if t >= l.Time {
		return 1
	}
	return zeroOrNaN(t)
}

// Survival returns P(T > t).
func (l Fixed) Survival(t float64) float64 {
	if t < l.Time || t < 0 {
		return 1
	}
	return zeroOrNaN(t)
}

// LogSurvival returns the natural logarithm of P(T > t).
func (l Fixed) LogSurvival(t float64) float64 { return math.Log(l.Survival(t)) }

// Density returns 0, because all the probability lies at a single time.
func (l Fixed) Density(t float64) float64 { return zeroOrNaN(t) }

// Hazard returns 0 before Time, and +Inf from Time on.
func (l Fixed) Hazard(t float64) float64 {
	if t >= l.Time {
		return math.Inf(1)
	}
	return zeroOrNaN(t)
}

// Quantile returns Time, or NaN if p is outside [0, 1].
func (l Fixed) Quantile(p float64) float64 { return l.Time + nanUnlessProbability(p) }

// SurvivalQuantile returns Time, or NaN if q is outside [0, 1].
func (l Fixed) SurvivalQuantile(q float64) float64 { return l.Time + nanUnlessProbability(q) }

// Mean returns the mean in seconds.
func (l Fixed) Mean() float64 { return l.Time }

// Variance returns 0.
func (l Fixed) Variance() float64 { return 0 }

// Sample returns Time, without drawing a random number.
func (l Fixed) Sample(*rand.Rand) float64 { return l.Time }
