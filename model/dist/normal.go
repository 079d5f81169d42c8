package dist

import (
	"math"
	"math/rand/v2"
)

// Normal is the normal law of the given mean and standard deviation, cut off at
// 0 and renormalised. With a = mean/sd, z = t/sd - a and Q the upper tail of the
// standard normal,
//
//	P(T > t) = Q(z)/Q(-a)    E(T) = mean + sd φ(a)/Q(-a)
//
// Source: Johnson, Kotz, Balakrishnan, Continuous Univariate Distributions 1,
// section 13.10.1. Range: any mean and sd. Error: that of z, which is 2 eps,
// times z²: 1e-12 at 1e-300; the quantiles 1e-13.
type Normal struct{ Centre, Deviation float64 }

var normal = &Family{
	Name:  "normal",
	About: "A bell curve, truncated at zero. `mean` and `sd` are the values before truncation.",
	Forms: []Form{{[]Parameter{mean, {"sd", Duration}}, func(v []float64) (Law, error) { return Normal{v[0], v[1]}, nil }}},
}

func (Normal) Family() *Family { return normal }

func (l Normal) Parameters() []float64 { return []float64{l.Centre, l.Deviation} }

// NewNormal returns the normal law of the given mean and standard deviation in
// seconds, finite numbers above 0, cut off at 0.
func NewNormal(mean, sd float64) (Law, error) { return normal.New(0, mean, sd) }

// CDF is Φ(z) less Φ(-a), or where these are nearly equal the integral of the
// density, which is smooth between them.
func (l Normal) CDF(t float64) float64 {
	if s := l.Survival(t); s < 0.5 {
		return 1 - s
	}
	a, cut, below := l.Centre/l.Deviation, l.cut(), normalTail(-l.score(t))
	if below*0.75 > cut {
		return (below - cut) / l.kept()
	}
	area, _, _ := kronrod(func(u float64) float64 { return math.Exp(u * (a - u/2)) }, max(t, 0)/l.Deviation)
	return normalDensity(a) * area / l.kept()
}

func (l Normal) Survival(t float64) float64 { return normalTail(l.score(t)) / l.kept() }

func (l Normal) LogSurvival(t float64) float64 {
	if z := l.score(t); z >= millsFrom {
		return logNormalTail(z) - math.Log1p(-l.cut())
	}
	return logOf(l.CDF(t), l.Survival(t))
}

func (l Normal) Density(t float64) float64 {
	if t < 0 {
		return 0
	}
	return normalDensity(l.score(t)) / l.Deviation / l.kept()
}

func (l Normal) Hazard(t float64) float64 {
	if t < 0 {
		return 0
	}
	return 1 / (mills(l.score(t)) * l.Deviation)
}

func (l Normal) Quantile(p float64) float64 { return l.quantile(unit(p), 1-p) }

func (l Normal) SurvivalQuantile(q float64) float64 { return l.quantile(1-unit(q), q) }

// quantile solves CDF(t) = p, with q = 1-p: by the quantile of the standard
// normal unless mean and deviation cancel.
func (l Normal) quantile(p, q float64) float64 {
	z := -normalQuantile(min(1, q*l.kept()))
	if z < 0 {
		z = normalQuantile(l.cut() + p*l.kept())
	}
	if t := l.Centre + l.Deviation*z; t > max(l.Centre, l.Deviation)/4 {
		return t
	}
	return invert(l, p, q)
}

func (l Normal) Mean() float64 { return l.Centre + l.Deviation*l.excess() }

func (l Normal) Variance() float64 {
	h := l.excess()
	return l.Deviation * l.Deviation * (1 - h*(l.Centre/l.Deviation+h))
}

func (l Normal) Sample(r *rand.Rand) float64 {
	for {
		if t := l.Centre + l.Deviation*r.NormFloat64(); t > 0 {
			return t
		}
	}
}

// score returns the distance of t from the mean in standard deviations.
func (l Normal) score(t float64) float64 { return (max(t, 0) - l.Centre) / l.Deviation }

// cut returns the probability of what is cut off, at most 1/2.
func (l Normal) cut() float64 { return normalTail(l.Centre / l.Deviation) }

// kept returns the probability of what is left.
func (l Normal) kept() float64 { return normalTail(-l.Centre / l.Deviation) }

// excess returns by how many standard deviations the cut raises the mean.
func (l Normal) excess() float64 { return normalDensity(l.Centre/l.Deviation) / l.kept() }
