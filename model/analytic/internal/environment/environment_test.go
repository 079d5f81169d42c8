package environment

import (
	"math"
	"testing"

	"nines/model/markov"
)

// Rates per second.
const (
	fails  = 1.0 / 3e6  // the domain fails
	isBack = 1.0 / 7200 // the domain is repaired
	breaks = 1.0 / 4e6  // a cell breaks by itself; it also breaks when the domain fails
	resets = 1.0 / 30   // a cell recovers
)

// steady returns the exact chain of one domain with the given number of cells, and its steady-state distribution. A
// state is the state of the domain and the number of broken cells. A cell is a submodel of components in the domain.
func steady(t *testing.T, cells int) (*markov.Space[[2]int], []float64) {
	t.Helper()
	space, err := markov.Explore([2]int{}, func(s [2]int, emit func([2]int, float64)) {
		domain, broken := s[0], s[1]
		if domain == 0 {
			emit([2]int{1, cells}, fails)
		} else {
			emit([2]int{0, broken}, isBack)
		}
		if broken < cells {
			emit([2]int{domain, broken + 1}, float64(cells-broken)*breaks)
		}
		if broken > 0 {
			emit([2]int{domain, broken - 1}, float64(broken)*resets)
		}
	}, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p, err := space.Steady(nil, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return space, p.Prob
}

// TestManyCells checks the scenarios for many identical cells in one domain against the exact chain, which counts the
// broken cells. A cell is a submodel of components in the domain.
func TestManyCells(t *testing.T) {
	const within = 1e-3 // the relative error allowed for the quadrature
	for _, n := range []int{2, 30, 400} {
		one, p := steady(t, 1)
		c := Cell{Chain: one.Chain, Steady: p, Around: []int{0}, Values: 2}
		for _, s := range one.States {
			c.States = append(c.States, []int{s[0]})
			c.Value = append(c.Value, s[1])
		}
		down := fails / (fails + isBack)
		moves := []Move{{From: 0, To: 1, Rate: fails}, {From: 1, To: 0, Rate: isBack}}
		domains := []Domain{{Pi: []float64{1 - down, down}, Moves: moves}}
		e := New(t.Context(), domains, []*Kind{NewKind(c, domains)}, []int{n}, Coarse)
		joint, want := steady(t, n)
		var some, every float64 // the probabilities that some cell is broken, and that every cell is
		for i, s := range joint.States {
			if s[1] > 0 {
				some += want[i]
			}
			if s[1] == n {
				every += want[i]
			}
		}
		var weight, merged, gotSome, gotEvery float64
		for _, s := range e.Scenarios(2, 1e-13) {
			broken := s.values[0][1]
			weight += s.Weight
			merged += s.Error
			gotSome -= s.Weight * math.Expm1(float64(n)*math.Log1p(-broken))
			gotEvery += s.Weight * math.Pow(broken, float64(n))
		}
		if math.Abs(weight-1) > 1e-11 {
			t.Errorf("%d cells: the weights add up to 1%+g", n, weight-1)
		}
		if math.Abs(gotSome-some) > merged+within*some {
			t.Errorf("%d cells: some are broken with %g ± %g, want %g", n, gotSome, merged, some)
		}
		if math.Abs(gotEvery-every) > merged+within*every {
			t.Errorf("%d cells: all are broken with %g ± %g, want %g", n, gotEvery, merged, every)
		}
		often := 0.0
		for _, s := range e.AfterMoves(2, func(_ int, m Move) bool { return m.To == 1 }) {
			often += s.Weight
			if broken := s.values[0][1]; math.Abs(broken-1) > 1e-12 {
				t.Errorf("%d cells: one is broken with %g right after the domain has failed", n, broken)
			}
		}
		if want := (1 - down) * fails; math.Abs(often-want) > 1e-9*want {
			t.Errorf("%d cells: the domain fails %g times a second, want %g", n, often, want)
		}
	}
}
