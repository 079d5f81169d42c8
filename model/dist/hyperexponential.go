package dist

import (
	"fmt"
	"math"
	"math/rand/v2"
)

// Hyperexponential is a mixture of exponential distributions, called branches. Each branch has a probability p and a
// mean m. For example, 90% of repairs may take 10 minutes on average, and the other 10% may take a day.
//
//	P(T > t) = Σ p exp(-t/m)
//
// Range: the branches can have any means.
//
// The relative error is that of Exponential, plus 2^-53 for each branch. The quantiles are found by iteration, and have
// an error of 1e-13.
type Hyperexponential struct{ Branches []Branch }

var hyperexponential = &Family{
	Name:  "hyperexponential",
	About: "A mixture: with probability P, the time is exponential with mean D. The probabilities must add up to 100%.",
	Forms: []Form{{Parameters: []Parameter{{Kind: Branches}}, build: buildHyperexponential}},
	breaks: func(v []float64) (all []float64) {
		for _, b := range branchesOf(v) {
			all = append(all, Breaks(Exponential{MeanTime: b.MeanTime})...)
		}
		return all
	},
}

// branchesOf returns the branches for values that alternate between a branch's probability and its mean.
func branchesOf(v []float64) []Branch {
	var branches []Branch
	for i := 0; i+1 < len(v); i += 2 {
		branches = append(branches, Branch{P: v[i], MeanTime: v[i+1]})
	}
	return branches
}

// buildHyperexponential creates a mixture from values that alternate between a branch's probability and its mean. It
// returns an error unless all values are finite and above 0, and the probabilities add up to 1 within 1e-9. It scales
// them to add up to exactly 1.
func buildHyperexponential(v []float64) (Law, error) {
	sum := 0.0 // of the probabilities
	for i, x := range v {
		what := "mean"
		if i%2 == 0 {
			what = "probability"
			sum += x
		}
		if !isFinitePositive(x) {
			branch := i/2 + 1
			return nil, fmt.Errorf("the %s of branch %d must be finite and greater than zero, but it is %g",
				what, branch, x)
		}
	}
	if math.Abs(sum-1) > 1e-9 {
		return nil, fmt.Errorf("the probabilities must add up to 100%%, but they add up to %.12g%%", 100*sum)
	}
	branches := branchesOf(v)
	for i := range branches {
		branches[i].P /= sum
	}
	return Hyperexponential{Branches: branches}, nil
}

// Family returns the description of how the model language writes the distribution.
func (Hyperexponential) Family() *Family { return hyperexponential }

// Parameters returns the probability and the mean of each branch in turn.
func (l Hyperexponential) Parameters() (all []float64) {
	for _, b := range l.Branches {
		all = append(all, b.P, b.MeanTime)
	}
	return all
}

// A Branch is one exponential distribution in a Hyperexponential, with its probability.
type Branch struct{ P, MeanTime float64 }

// NewHyperexponential returns the mixture of one or more branches. Their means, in seconds, must be finite and above 0.
// Their probabilities must be above 0 and add up to 1 within 1e-9. They are then scaled to add up to exactly 1.
func NewHyperexponential(branches []Branch) (Law, error) {
	return hyperexponential.New(onlyForm, Hyperexponential{Branches: branches}.Parameters()...)
}

// CDF returns P(T <= t).
func (l Hyperexponential) CDF(t float64) float64 {
	return l.average(func(m float64) float64 { return Exponential{MeanTime: m}.CDF(t) })
}

// Survival returns P(T > t).
func (l Hyperexponential) Survival(t float64) float64 {
	return l.average(func(m float64) float64 { return Exponential{MeanTime: m}.Survival(t) })
}

// LogSurvival returns the natural logarithm of P(T > t).
func (l Hyperexponential) LogSurvival(t float64) float64 {
	if cdf := l.CDF(t); cdf < 0.5 { // Survival is near 1, so the CDF has more accurate digits
		return math.Log1p(-cdf)
	}
	survival, _ := l.scaledTail(t)
	return math.Log(survival) - t/l.longestMean() // undo the scaling
}

// Density returns the probability density at t, per second.
func (l Hyperexponential) Density(t float64) float64 {
	return l.average(func(m float64) float64 { return Exponential{MeanTime: m}.Density(t) })
}

// Hazard returns the hazard rate at age t, per second.
func (l Hyperexponential) Hazard(t float64) float64 {
	if t < 0 {
		return 0
	}
	survival, density := l.scaledTail(t)
	return density / survival
}

// Quantile returns the smallest t with CDF(t) >= p, or NaN if p is outside [0, 1]. It inverts the CDF numerically.
func (l Hyperexponential) Quantile(p float64) float64 { return invert(l, probOrNaN(p), 1-p) }

// SurvivalQuantile returns the smallest t with Survival(t) <= q, or NaN if q is outside [0, 1].
func (l Hyperexponential) SurvivalQuantile(q float64) float64 { return invert(l, 1-probOrNaN(q), q) }

// Mean returns the mean in seconds.
func (l Hyperexponential) Mean() float64 {
	return l.average(func(m float64) float64 { return m })
}

// Variance returns the mean of the branches' variances plus the variance of their means.
func (l Hyperexponential) Variance() float64 {
	mean := l.Mean()
	return l.average(func(m float64) float64 { return m*m + (m-mean)*(m-mean) })
}

// Sample draws a random duration.
func (l Hyperexponential) Sample(r *rand.Rand) float64 {
	u := r.Float64()
	last := len(l.Branches) - 1
	for _, b := range l.Branches[:last] {
		if u < b.P {
			return b.MeanTime * r.ExpFloat64()
		}
		u -= b.P
	}
	return l.Branches[last].MeanTime * r.ExpFloat64()
}

// average returns the average of f over the means of the branches, weighted by their probabilities.
func (l Hyperexponential) average(f func(mean float64) float64) float64 {
	sum := 0.0
	for _, b := range l.Branches {
		sum += b.P * f(b.MeanTime)
	}
	return sum
}

// longestMean returns the largest mean of any branch.
func (l Hyperexponential) longestMean() float64 {
	m := 0.0
	for _, b := range l.Branches {
		m = max(m, b.MeanTime)
	}
	return m
}

// scaledTail returns Survival(t) and Density(t), both multiplied by exp(t/longestMean) so that they cannot underflow.
func (l Hyperexponential) scaledTail(t float64) (survival, density float64) {
	longest := l.longestMean()
	t = min(t, math.MaxFloat64) // for the longest branch, +Inf times 0 would be NaN
	for _, b := range l.Branches {
		w := b.P * math.Exp(-t*(1/b.MeanTime-1/longest))
		survival += w
		density += w / b.MeanTime
	}
	return survival, density
}
