package markov

import (
	"math"
	"math/rand/v2"
	"testing"
)

// TestDecay compares Decay with the closed form for a pair with one repairer (Trivedi, Probability and Statistics,
// 2002, ex. 8.24), over a wide range of failure rates.
func TestDecay(t *testing.T) {
	for _, lambda := range []float64{0.5, 1e-2, 1e-5, 1e-9} {
		s, err := Explore(0, func(down int, emit func(int, float64)) {
			switch down {
			case 0:
				emit(1, 2*lambda)
			case 1:
				emit(2, lambda)
				emit(0, 1)
			}
		}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		passage, err := s.Passage(nil, s.Where(func(down int) bool { return down == 2 }), Options{})
		if err != nil {
			t.Fatal(err)
		}
		d, err := passage.Decay()
		if err != nil {
			t.Fatal(err)
		}
		// The two decay rates, rate and next, are the roots of s² - (3 lambda + 1)s + 2 lambda².
		root := math.Sqrt((3*lambda+1)*(3*lambda+1) - 8*lambda*lambda)
		next := (3*lambda + 1 + root) / 2
		rate := 2 * lambda * lambda / next
		near(t, "rate", d.Rate, rate, 1e-12)
		near(t, "weight", d.Weight, next/(next-rate), 1e-12)
		if lambda > 1e-6 {
			near(t, "next", d.Next, next, 0.5)
		} else if d.Next > next {
			t.Errorf("lambda %g: the rest dies out at %g, want %g", lambda, d.Next, next)
		}
		times := []float64{1, 10, 100 + 1/rate}
		want, err := s.PassageCurve(nil, s.Where(func(down int) bool { return down == 2 }), times, Options{})
		if err != nil {
			t.Fatal(err)
		}
		for i, at := range times {
			got, off := d.Survival(at)
			if math.Abs(got-want.Out[i]) > off+1e-12*want.Out[i] {
				t.Errorf("lambda %g: by %g %g ± %g, want %g", lambda, at, got, off, want.Out[i])
			}
		}
	}
}

// TestErrorOfSurvival checks that the error of Survival covers its distance from the transient solution, at early and
// late times. The chains are three parallel branches of components with and without repair, whose weights often cancel.
func TestErrorOfSurvival(t *testing.T) {
	const chains, components = 100, 5
	accurate := 0
	for seed := range uint64(chains) {
		r := rand.New(rand.NewPCG(seed, 16))
		var rates [components][2]float64 // of failure and repair
		for i := range rates {
			rates[i] = [2]float64{math.Pow(100, r.Float64()), float64(r.IntN(2)) * math.Pow(1e5, r.Float64())}
		}
		s, err := Explore(0, func(failed int, emit func(int, float64)) {
			for i := range rates {
				emit(failed^1<<i, rates[i][failed>>i&1])
			}
		}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		down := s.Where(func(failed int) bool { return failed&0b1 != 0 && failed&0b110 != 0 && failed&0b11000 != 0 })
		passage, err := s.Passage(nil, down, Options{})
		if err != nil {
			t.Fatal(err)
		}
		d, err := passage.Decay()
		if err != nil {
			continue
		}
		times := []float64{1e-5, 1e-4, 1e-3, 0.01, 0.1, 0.3, 1, 3, 10}
		want, err := s.PassageCurve(nil, down, times, Options{})
		if err != nil {
			t.Fatal(err)
		}
		for i, at := range times {
			got, off := d.Survival(at)
			if math.Abs(got-want.Out[i]) > off+1e-12*want.Out[i] {
				t.Errorf("seed %d: got %g ± %g at %g, want %g", seed, got, off, at, want.Out[i])
			}
			if off < 1e-9*got {
				accurate++
			}
		}
	}
	if accurate < chains/2 {
		t.Errorf("only %d results have a small error", accurate)
	}
}
