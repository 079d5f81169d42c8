package dist

import (
	"math"
	"math/rand/v2"
)

// Fixed is the law of a certain duration: one atom at Time, no density.
//
// Range: Time >= 0. Exact.
type Fixed struct{ Time float64 }

var fixed = &Family{
	Name:       "fixed",
	About:      "Always exactly this long.",
	Forms:      []Form{{[]Parameter{time}, func(v []float64) (Law, error) { return Fixed{v[0]}, nil }}},
	Continuity: Discrete,
}

func (Fixed) Family() *Family { return fixed }

func (l Fixed) Parameters() []float64 { return []float64{l.Time} }

// NewFixed returns the law of the given duration in seconds, finite and not
// negative. Zero is allowed: it suits a detection or a switch, not a failure.
func NewFixed(time float64) (Law, error) { return fixed.New(0, time) }

func (l Fixed) CDF(t float64) float64 {
	if t >= l.Time {
		return 1
	}
	return zero(t)
}

func (l Fixed) Survival(t float64) float64 {
	if t < l.Time || t < 0 {
		return 1
	}
	return zero(t)
}

func (l Fixed) LogSurvival(t float64) float64 { return math.Log(l.Survival(t)) }

// Density is 0: the law is an atom.
func (l Fixed) Density(t float64) float64 { return zero(t) }

func (l Fixed) Hazard(t float64) float64 {
	if t >= l.Time {
		return math.Inf(1)
	}
	return zero(t)
}

func (l Fixed) Quantile(p float64) float64 { return l.Time + zero(unit(p)) }

func (l Fixed) SurvivalQuantile(q float64) float64 { return l.Time + zero(unit(q)) }

func (l Fixed) Mean() float64 { return l.Time }

func (l Fixed) Variance() float64 { return 0 }

func (l Fixed) Sample(*rand.Rand) float64 { return l.Time }
