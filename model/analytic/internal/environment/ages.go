package environment

import (
	"math"

	"gonum.org/v1/gonum/integrate/quad"
)

const (
	points = 4  // of Gauss and Legendre in a panel
	latest = 45 // mean stays, after which an exponential time is taken to be over
)

// ages gives those that stand for an exponential time with some rate, and their probabilities. The first panel of the quadrature
// ends no later than at first, and each one after it four times later than the one before. The ends are powers of 4, so
// that the transition matrices of one panel follow from those of the one before, and serve in other environments too.
func ages(rate, first float64) (times, weights []float64) {
	var x, w [points]float64
	quad.Legendre{}.FixedLocations(x[:], w[:], 0, 1)
	for from, to := 0.0, math.Pow(4, math.Floor(math.Log2(first)/2)); from*rate <= latest; from, to = to, 4*to {
		for i := range points {
			t := from + x[i]*(to-from)
			times, weights = append(times, t), append(weights, w[i]*(to-from)*math.Exp(-rate*t))
		}
	}
	normalise(weights)
	return times, weights
}
