package random

import (
	"math"
	"math/rand/v2"
	"testing"
)

// TestPowerTable compares tabulated powers with math.Pow, inside and outside the range of the table.
func TestPowerTable(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, shape := range []float64{minTabulatedShape, 0.3, 0.7, 1.5, 2, 3.44, 50} {
		table := newPowerTable(1 / shape)
		for range 10_000 {
			x := math.Exp2(-30 + 40*r.Float64())
			if got, want := table.Of(x), math.Pow(x, 1/shape); !(math.Abs(got-want) <= 1e-14*want) {
				t.Fatalf("%g to the power of 1/%g is %g, want %g", x, shape, got, want)
			}
		}
	}
}
