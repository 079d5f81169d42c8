package markov

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model/modeltest"
)

// stiffChain returns a chain of a few components that wear in steps, and share crews and a common cause. Its rates span
// up to 18 powers of ten.
func stiffChain(t *testing.T, seed uint64) *Chain {
	r := rand.New(rand.NewPCG(seed, 9))
	rate := func() float64 { return math.Pow(10, -[]float64{1, 4, 8, 14}[seed%4]*r.Float64()) }
	n := 3 + r.IntN(3)
	size, total := make([]int, n), 1
	for i := range size {
		size[i] = 2 + r.IntN(6)
		if total*size[i] > 900 {
			size[i] = 2
		}
		total *= size[i]
	}
	size[0] *= 249/total + 1
	wear, repair := make([][]float64, n), make([][]float64, n)
	for i := range n {
		for range size[i] {
			wear[i] = append(wear[i], []float64{1e-4, 1, 1}[seed%3]*rate())
			repair[i] = append(repair[i], rate())
		}
	}
	crews := 1 + r.IntN(n)
	common := rate() * 1e-3 * float64(r.IntN(2))
	renewed := r.IntN(1 << n) // a bit for each component that a repair makes new
	sp, err := Explore([5]int{}, func(s [5]int, emit func([5]int, float64)) {
		busy := 0
		for i, v := range s[:n] {
			if to := s; v+1 < size[i] {
				to[i]++
				emit(to, wear[i][v])
			}
			if to := s; v > 0 && busy < crews {
				busy++
				to[i] = (v - 1) * (1 - renewed>>i&1)
				emit(to, repair[i][v])
			}
		}
		s[0] = size[0] - 1
		s[1] = size[1] - 1
		emit(s, common)
	}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	return sp.Chain
}

// TestStiffChains compares the iteration with elimination, state by state. The iteration may give up on few chains, and
// must not claim more accuracy than it has.
func TestStiffChains(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const first, chains = 1100, 100
	gaveUp := 0
	for seed := uint64(first); seed < first+chains; seed++ {
		c := stiffChain(t, seed)
		p := newSojourn(t.Context(), c, numbers(c.Len()-1))
		p.start[0] = 1
		f, err := eliminate(p, fallbackBudget)
		if err != nil {
			continue
		}
		want, got := slices.Clone(p.start), slices.Clone(p.start)
		if exponent, _ := f.solve(want); exponent != 0 {
			continue
		}
		m := &multilevel{problem: p}
		if m.iterate(got, firstCycles) != nil {
			gaveUp++
			continue
		}
		estimate := m.relErr + 2*float64(c.Len())*p.residual(got, 0)
		worst := 0.0
		for i, v := range want {
			if v > minAccurate {
				worst = max(worst, math.Abs(got[i]/v-1))
			}
		}
		if !(worst <= estimate) {
			t.Errorf("seed %d: relative error %.2g, estimated %.2g", seed, worst, estimate)
		}
	}
	t.Logf("gave up on %d of %d chains", gaveUp, chains)
	if gaveUp > chains*6/100 {
		t.Error("the iteration gives up too often")
	}
}
