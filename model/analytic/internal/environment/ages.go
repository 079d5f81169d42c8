package environment

import (
	"math"

	"gonum.org/v1/gonum/integrate/quad"
)

// UsualPoints is the number of Gauss-Legendre points on each panel that suffices for a few cells.
const UsualPoints = 4

// maxMeanStays is the number of means within which an exponential time is taken to end.
const maxMeanStays = 45

// BeyondAges bounds the probability of the ages that no scenario covers.
var BeyondAges = math.Exp(-maxMeanStays)

// ageQuadrature returns the nodes and weights of a quadrature for E[f(T)], where T is the time since the last event.
// This age T is exponentially distributed with the given rate. The times are in seconds, and the weights add up to 1.
//
// The quadrature divides time into intervals, called panels, that end at consecutive powers of 4: for example 0 to 16,
// 16 to 64, and 64 to 256 seconds. The first panel ends no later than firstPanelLimit, and within four mean ages.
//
// From the third panel on, each returned time is 4 times the matching time in the previous panel. So the caller can get
// its transition matrix by squaring an earlier matrix twice. Different rates also share most of their times, so the
// caller can reuse the matrices.
func ageQuadrature(rate, firstPanelLimit float64, panelPoints int) (times, weights []float64) {
	x := make([]float64, panelPoints) // the Gauss-Legendre nodes on [0, 1]
	w := make([]float64, panelPoints) // their weights
	quad.Legendre{}.FixedLocations(x, w, 0, 1)
	from := 0.0
	longest := min(firstPanelLimit, 4/rate)
	to := math.Pow(4, math.Floor(math.Log2(longest)/2)) // rounded down to a power of 4; log2(x)/2 is log4(x)
	for from*rate <= maxMeanStays {
		for i := range panelPoints {
			t := from + x[i]*(to-from)
			times = append(times, t)
			// The Gauss weight, scaled to the panel, times the exponential density. normalize supplies the constant
			// factor.
			weights = append(weights, w[i]*(to-from)*math.Exp(-rate*t))
		}
		from = to
		to *= 4
	}
	normalize(weights)
	return times, weights
}
