//go:build !unix

package montecarlo

import "math"

// cpuTime returns NaN, because only Unix has getrusage.
func cpuTime() float64 { return math.NaN() }
