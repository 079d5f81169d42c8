package dist

import (
	"fmt"
	"math"
	"math/rand/v2"
)

// Hyperexponential is the law of a duration that is, with the probability of
// each branch, exponential with the mean of that branch.
//
//	P(T > t) = Σ p exp(-t/m)
//
// Source: elementary, a sum of positive terms. Range: any means. Error: that
// of Exponential plus one eps a branch; the quantiles, by iteration, 1e-13.
type Hyperexponential struct{ Branches []Branch }

var hyperexponential = &Family{
	Name:  "hyperexponential",
	About: "A mixture: with probability P, the time is exponential with mean D. The probabilities must add up to 100%.",
	Forms: []Form{{[]Parameter{{"", Branches}}, func(v []float64) (Law, error) {
		sum := 0.0
		for i, x := range v {
			if !(x > 0 && x <= math.MaxFloat64) {
				what := [...]string{"probability", "mean"}[i%2]
				return nil, fmt.Errorf("the %s of branch %d must be finite and greater than zero, but it is %g",
					what, i/2+1, x)
			}
			if i%2 == 0 {
				sum += x
			}
		}
		if !(math.Abs(sum-1) <= 1e-9) {
			return nil, fmt.Errorf("the probabilities must add up to 100%%, but they add up to %.12g%%", 100*sum)
		}
		var branches []Branch
		for ; len(v) > 1; v = v[2:] {
			branches = append(branches, Branch{v[0] / sum, v[1]})
		}
		return Hyperexponential{branches}, nil
	}}},
	breaks: func(v []float64) (all []float64) {
		for ; len(v) > 1; v = v[2:] {
			all = append(all, Breaks(Exponential{v[1]})...)
		}
		return all
	},
}

func (Hyperexponential) Family() *Family { return hyperexponential }

func (l Hyperexponential) Parameters() (all []float64) {
	for _, b := range l.Branches {
		all = append(all, b.P, b.MeanTime)
	}
	return all
}

// A Branch is one exponential law of a Hyperexponential and its probability.
type Branch struct{ P, MeanTime float64 }

// NewHyperexponential returns the law of the given branches, at least one:
// probabilities above 0 that add up to 1 within 1e-9, and then are scaled to
// do so exactly, and means in seconds, finite numbers above 0.
func NewHyperexponential(branches []Branch) (Law, error) {
	return hyperexponential.New(0, Hyperexponential{branches}.Parameters()...)
}

func (l Hyperexponential) CDF(t float64) float64 {
	return l.mix(func(m float64) float64 { return Exponential{m}.CDF(t) })
}

func (l Hyperexponential) Survival(t float64) float64 {
	return l.mix(func(m float64) float64 { return Exponential{m}.Survival(t) })
}

func (l Hyperexponential) LogSurvival(t float64) float64 {
	if cdf := l.CDF(t); cdf < 0.5 {
		return math.Log1p(-cdf)
	}
	alive, _ := l.aged(t)
	return math.Log(alive) - t/l.slowest()
}

func (l Hyperexponential) Density(t float64) float64 {
	return l.mix(func(m float64) float64 { return Exponential{m}.Density(t) })
}

func (l Hyperexponential) Hazard(t float64) float64 {
	if t < 0 {
		return 0
	}
	alive, rate := l.aged(t)
	return rate / alive
}

func (l Hyperexponential) Quantile(p float64) float64 { return invert(l, unit(p), 1-p) }

func (l Hyperexponential) SurvivalQuantile(q float64) float64 { return invert(l, 1-unit(q), q) }

func (l Hyperexponential) Mean() float64 { return l.mix(func(m float64) float64 { return m }) }

// Variance is the mean variance of the branches plus that of their means.
func (l Hyperexponential) Variance() float64 {
	mean := l.Mean()
	return l.mix(func(m float64) float64 { return m*m + (m-mean)*(m-mean) })
}

func (l Hyperexponential) Sample(r *rand.Rand) float64 {
	u, last := r.Float64(), len(l.Branches)-1
	for _, b := range l.Branches[:last] {
		if u < b.P {
			return b.MeanTime * r.ExpFloat64()
		}
		u -= b.P
	}
	return l.Branches[last].MeanTime * r.ExpFloat64()
}

// mix returns the expectation of f over the branches' means.
func (l Hyperexponential) mix(f func(mean float64) float64) float64 {
	sum := 0.0
	for _, b := range l.Branches {
		sum += b.P * f(b.MeanTime)
	}
	return sum
}

// slowest returns the largest mean.
func (l Hyperexponential) slowest() float64 {
	m := 0.0
	for _, b := range l.Branches {
		m = max(m, b.MeanTime)
	}
	return m
}

// aged returns Survival(t) and Density(t), both times exp(t/slowest mean), so
// that they cannot underflow.
func (l Hyperexponential) aged(t float64) (alive, rate float64) {
	slowest := l.slowest()
	t = min(t, math.MaxFloat64)
	for _, b := range l.Branches {
		w := b.P * math.Exp(-t*(1/b.MeanTime-1/slowest))
		alive += w
		rate += w / b.MeanTime
	}
	return alive, rate
}
