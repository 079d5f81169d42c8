package engine

import (
	"math"
	"testing"
)

// TestShapley checks both calculations on a game whose values are known: players 0 and 1 lose 1 together, and each
// further player i loses i on its own.
func TestShapley(t *testing.T) {
	const n = 5
	var present [n]bool
	toggle := func(i int, on bool) { present[i] = on }
	worth := func() float64 {
		total := 0.0
		if present[0] && present[1] {
			total++
		}
		for i := 2; i < n; i++ {
			if present[i] {
				total += float64(i)
			}
		}
		return total
	}
	want := []float64{0.5, 0.5, 2, 3, 4}
	for _, got := range [][]float64{exactShapley(n, toggle, worth), sampledShapley(n, toggle, worth, 1)} {
		for i := range want {
			if math.Abs(got[i]-want[i]) > 1e-12 || present[i] {
				t.Fatalf("got the values %v with the players %v left, want %v and none", got, present, want)
			}
		}
	}
}
