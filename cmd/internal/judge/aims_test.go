package judge

import "testing"

func TestNextNine(t *testing.T) {
	for down, want := range map[float64]int{0.5: 1, 1.01e-3: 3, 1e-3: 4, 5.3e-4: 4, 1e-4: 5, 1.01e-5: 5} {
		if got, isUseful := NextNine(down); got != want || !isUseful {
			t.Errorf("after %v come %d nines (useful: %t), want %d", down, got, isUseful, want)
		}
	}
	for _, down := range []float64{1e-5, 3e-7, 0} {
		if nines, isUseful := NextNine(down); isUseful {
			t.Errorf("after %v, %d nines are proposed", down, nines)
		}
	}
}
