package markov

import (
	"math"
	"slices"
)

// poissonWeights holds all probabilities of a Poisson distribution that are at least underflowLimit.
type poissonWeights struct {
	first   int       // the number of events that index 0 refers to
	exactly []float64 // the probabilities of exactly first, first+1, ... events
	above   []float64 // the probabilities of more than first, first+1, ... events
}

// set calculates the Poisson probabilities for the given mean, and reuses the memory of p. It starts at the mode and
// works outward. It cuts off only what would underflow, so sums that depend on the far tails stay accurate.
func (p *poissonWeights) set(mean float64) {
	mode := math.Floor(mean)
	top := poissonAtMode(mean)
	// The weights underflow within about 40 standard deviations on either side, plus some more for a small mean.
	expectedCount := 200 + int(80*math.Sqrt(mean))
	p.exactly = slices.Grow(p.exactly[:0], expectedCount)
	w := top
	for k := mode; k > 0; k-- { // downward from the mode: P(k-1) = P(k) k/mean
		w *= k / mean
		if w < underflowLimit {
			break
		}
		p.exactly = append(p.exactly, w)
	}
	p.first = int(mode) - len(p.exactly)
	slices.Reverse(p.exactly)
	w = top
	for k := mode; w >= underflowLimit; k++ { // upward from the mode: P(k+1) = P(k) mean/(k+1)
		p.exactly = append(p.exactly, w)
		w *= mean / (k + 1)
	}
	p.above = append(p.above[:0], make([]float64, len(p.exactly))...) // all zeros, in the old memory if it fits
	for i := len(p.above) - 2; i >= 0; i-- {
		p.above[i] = p.above[i+1] + p.exactly[i+1]
	}
}

// poissonAtMode returns the probability that a Poisson variable with the given mean equals floor(mean).
func poissonAtMode(mean float64) float64 {
	mode := math.Floor(mean)
	const minStirlingMode = 100 // from here on, three terms of Stirling's series are exact to the last digit
	if mode < minStirlingMode {
		p := math.Exp(-mean) // multiply up to exp(-mean) mean^mode / mode!
		for i := 1.0; i <= mode; i++ {
			p *= mean / i
		}
		return p
	}
	// Let k be the mode and d = mean - k. By Stirling's formula, k! = sqrt(2πk) (k/e)^k exp(series), so
	//
	//	exp(-mean) mean^k / k! = exp(k (log(1 + d/k) - d/k) - series) / sqrt(2πk)
	series := (1./12 - (1./360-1/(1260*mode*mode))/(mode*mode)) / mode // 1/(12k) - 1/(360k³) + 1/(1260k⁵)
	d := mean - mode
	return math.Exp(mode*(math.Log1p(d/mode)-d/mode)-series) / math.Sqrt(2*math.Pi*mode)
}

// at returns the probabilities of exactly k events and of more than k events. They are 0 and 1 if k is below the first
// stored weight. k must not be beyond the last stored weight.
func (p *poissonWeights) at(k int) (exactly, above float64) {
	if k < p.first {
		return 0, 1
	}
	return p.exactly[k-p.first], p.above[k-p.first]
}
