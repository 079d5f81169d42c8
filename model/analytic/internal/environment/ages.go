package environment

import (
	"math"

	"gonum.org/v1/gonum/integrate/quad"
)

const (
	panelPoints  = 4  // Gauss-Legendre points on each panel
	maxMeanStays = 45 // an exponential time is taken to end within this many means
)

// ageQuadrature returns a quadrature for the mean over an exponential age with the given rate. Its first panel ends at
// or before first, and within four mean ages. All panels end at powers of 4, so that the transition matrices of one panel follow from those of the
// one before by squaring, and can be reused in other environments.
func ageQuadrature(rate, first float64) (times, weights []float64) {
	var x, w [panelPoints]float64
	quad.Legendre{}.FixedLocations(x[:], w[:], 0, 1)
	for from, to := 0.0, math.Pow(4, math.Floor(math.Log2(min(first, 4/rate))/2)); from*rate <= maxMeanStays; from, to = to, 4*to {
		for i := range panelPoints {
			t := from + x[i]*(to-from)
			times, weights = append(times, t), append(weights, w[i]*(to-from)*math.Exp(-rate*t))
		}
	}
	normalise(weights)
	return times, weights
}
