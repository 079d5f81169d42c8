package random

import (
	"math"
	"testing"

	"nines/model/modeltest"
)

// TestDraws checks the frequencies from an alias table by a chi-squared test with 4 degrees of freedom at the 0.1%
// level.
func TestDraws(t *testing.T) {
	weights := []float64{3, 0, 0.5, 1e-9, 1, 0, 2.5, 0.01}
	var s Stream
	s.Start(0, 0, 0)
	s.Start(1, 2, 3)
	table := NewAlias(weights)
	const n = 1000000
	count := make([]float64, len(weights))
	for range n {
		count[table.Draw(&s)]++
	}
	chi, total := 0.0, Sum(weights)
	for i, w := range weights {
		want := n * w / total
		if want < 1 {
			if count[i] > 1 {
				t.Errorf("drew %d with the weight %g %g times", i, w, count[i])
			}
			continue
		}
		chi += (count[i] - want) * (count[i] - want) / want
	}
	if chi > 18.47 {
		t.Errorf("chi-squared %g, want below 18.47; counts %v", chi, count)
	}
}

// TestFine checks that fineUniform is uniform near 0 and never returns 0.
func TestFine(t *testing.T) {
	var s Stream
	s.Start(0, 0, 0)
	s.Start(1, 2, 3)
	n := float64(modeltest.Cases(500_000, 2_000_000))
	below := map[float64]float64{0.5: 0, 1e-3: 0, 1e-5: 0}
	least := 1.0
	for range int(n) {
		x := s.fineUniform()
		least = min(least, x)
		for bound := range below {
			if x < bound {
				below[bound]++
			}
		}
	}
	for bound, got := range below {
		if sd := math.Sqrt(n * bound); math.Abs(got-n*bound) > 4*sd {
			t.Errorf("below %g: got %g, want %g", bound, got, n*bound)
		}
	}
	if least == 0 {
		t.Error("got a 0")
	}
}

// TestStreams checks that the streams of neighboring seeds, studies and runs all start with different numbers.
func TestStreams(t *testing.T) {
	var s Stream
	s.Start(0, 0, 0)
	seen := map[uint64]bool{}
	for seed := range uint64(20) {
		for study := range uint64(20) {
			for run := range uint64(20) {
				s.Start(seed, study, run)
				seen[s.Uint64()] = true
			}
		}
	}
	if len(seen) != 8000 {
		t.Errorf("got %d different numbers, want 8000", len(seen))
	}
}
