package dist

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
)

// Empirical is the distribution that picks one of its n Samples, each with equal probability. A value that occurs m
// times is an atom with the probability m/n. There is no density.
//
// The samples must be in ascending order.
//
// The relative error is n * 2^-53 for the mean and variance, and 2^-53 for other results. CDF and Survival take
// O(log n) time, and the mean and variance take O(n).
type Empirical struct{ Samples []float64 }

var empirical = &Family{
	Name:       "empirical",
	About:      "Picks one of the durations in a file, each with equal probability.",
	Forms:      []Form{{Parameters: []Parameter{{Kind: Samples}}, build: buildEmpirical}},
	Continuity: Discrete,
}

// buildEmpirical returns the distribution of a sorted copy of the samples. It returns an error if a sample is negative
// or not finite, or if no sample is above 0.
func buildEmpirical(samples []float64) (Law, error) {
	for i, s := range samples {
		if !(s >= 0) || math.IsInf(s, 1) { // also rejects NaN
			return nil, fmt.Errorf("sample %d must be a finite duration of zero or more, but it is %g", i+1, s)
		}
	}
	if len(samples) == 0 || slices.Max(samples) == 0 {
		return nil, errors.New("at least one sample must be greater than zero")
	}
	return Empirical{Samples: slices.Sorted(slices.Values(samples))}, nil
}

// Family returns the description of how the model language writes the distribution.
func (Empirical) Family() *Family { return empirical }

// Parameters returns a copy of the samples.
func (l Empirical) Parameters() []float64 { return slices.Clone(l.Samples) }

// NewEmpirical returns the distribution of the given durations in seconds. They must be finite, at least 0, and not all
// 0. It keeps a sorted copy.
func NewEmpirical(samples []float64) (Law, error) { return empirical.New(onlyForm, samples...) }

// CDF returns P(T <= t).
func (l Empirical) CDF(t float64) float64 {
	// Here and below, adding zeroOrNaN(x) makes the result NaN if x is NaN, and changes nothing otherwise.
	return float64(l.countUpTo(t))/l.size() + zeroOrNaN(t)
}

// Survival returns P(T > t).
func (l Empirical) Survival(t float64) float64 {
	return (l.size()-float64(l.countUpTo(t)))/l.size() + zeroOrNaN(t)
}

// LogSurvival returns the natural logarithm of P(T > t).
func (l Empirical) LogSurvival(t float64) float64 { return logSurvival(l.CDF(t), l.Survival(t)) }

// Density returns 0, because the distribution consists of atoms.
func (l Empirical) Density(t float64) float64 { return zeroOrNaN(t) }

// Hazard returns 0 before the largest sample, because there is no density, and +Inf from that sample on.
func (l Empirical) Hazard(t float64) float64 {
	if l.Survival(t) == 0 {
		return math.Inf(1)
	}
	return zeroOrNaN(t)
}

// Quantile returns the smallest t with CDF(t) >= p, or NaN if p is outside [0, 1].
func (l Empirical) Quantile(p float64) float64 {
	reached := func(i int) bool { return float64(i+1)/l.size() >= p }
	return l.firstSampleWhere(reached) + nanUnlessProbability(p)
}

// SurvivalQuantile returns the smallest t with Survival(t) <= q, or NaN if q is outside [0, 1].
func (l Empirical) SurvivalQuantile(q float64) float64 {
	reached := func(i int) bool { return (l.size()-float64(i+1))/l.size() <= q }
	return l.firstSampleWhere(reached) + nanUnlessProbability(q)
}

// Mean returns the mean in seconds.
func (l Empirical) Mean() float64 {
	sum := 0.0
	for _, s := range l.Samples {
		sum += s
	}
	return sum / l.size()
}

// Variance returns the variance in square seconds.
func (l Empirical) Variance() float64 {
	mean := l.Mean()
	sum := 0.0
	for _, s := range l.Samples {
		sum += (s - mean) * (s - mean)
	}
	return sum / l.size()
}

// Sample draws a random duration.
func (l Empirical) Sample(r *rand.Rand) float64 { return l.Samples[r.IntN(len(l.Samples))] }

// size returns the number of samples.
func (l Empirical) size() float64 { return float64(len(l.Samples)) }

// countUpTo returns the number of samples that are at most t.
func (l Empirical) countUpTo(t float64) int {
	return sort.Search(len(l.Samples), func(i int) bool { return l.Samples[i] > t })
}

// firstSampleWhere returns the first sample whose index satisfies ok, or the last sample if none does. Once ok is true
// for an index, it must be true for all later ones.
func (l Empirical) firstSampleWhere(ok func(i int) bool) float64 {
	i := sort.Search(len(l.Samples)-1, ok) // the last index is not searched, so it is the fallback
	return l.Samples[i]
}
