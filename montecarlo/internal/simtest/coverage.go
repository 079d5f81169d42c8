package simtest

import (
	"math"

	"gonum.org/v1/gonum/stat/distuv"
)

// Calibrated reports whether the observed coverage share of n intervals is consistent with a true coverage of 93% to
// 97%. The range is widened for n below about a thousand. For n below 100, a one-sided binomial test is used.
func Calibrated(share float64, n int) bool {
	if n < 100 {
		return distuv.Binomial{N: float64(n), P: 0.95}.CDF(math.Round(share*float64(n))) > distuv.UnitNormal.CDF(-3)
	}
	slack := max(0, 3*math.Sqrt(0.05*0.95/float64(n))-0.02)
	return share >= 0.93-slack && share <= 0.97+slack
}
