package markov

import (
	"context"
	"fmt"
	"math"
	"testing"

	"nines/model/modeltest"
)

// modes returns the chain of n different components that share repair crews. Each cycles through up, lost, down and
// stale, or goes straight down. The rates span eight powers of ten.
func modes(t testing.TB, n, crews int) *Space[[10]uint8] {
	t.Helper()
	sp, err := Explore([10]uint8{}, func(s [10]uint8, emit func([10]uint8, float64)) {
		busy := 0
		for i := range n {
			to := s
			to[i] = (s[i] + 1) % 4
			if s[i] == 2 {
				busy++
				if busy > crews {
					continue
				}
			}
			emit(to, []float64{1e-9 * float64(i+1), 1e-1, 1e-4, 1e-2}[s[i]])
			if s[i] == 0 {
				to[i] = 2
				emit(to, 3e-8)
			}
		}
	}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	return sp
}

// TestMultilevelAgainstElimination calculates the mean time spent in each state of four chains before their first or
// last state is reached. Multilevel iteration and elimination must agree state by state, including probabilities of
// 1e-50 and times of 1e50.
func TestMultilevelAgainstElimination(t *testing.T) {
	for name, c := range map[string]*Chain{
		"grid":  grid(t, modeltest.Cases(25, 40)).Chain,
		"bits":  repair{10, 1, 1e-4, 1}.bits(t).Chain,
		"even":  repair{10, 3, 1, 1}.bits(t).Chain,
		"modes": modes(t, 5, 1).Chain,
	} {
		all := numbers(c.Len())
		for to, states := range map[string][]int32{"first": all[1:], "last": all[:len(all)-1]} {
			p := newSojourn(context.Background(), c, states)
			for k := range p.start {
				p.start[k] = 1 / float64(len(p.start))
			}
			compareSolvers(t, name+" to its "+to, p)
		}
	}
}

// compareSolvers fails the test unless multilevel iteration and elimination agree on p, within the iteration's error
// estimate. p asks for the expected time in each state of a set before the chain leaves the set.
func compareSolvers(t *testing.T, name string, p *sojourn) {
	t.Helper()
	f, err := eliminate(p, fallbackBudget)
	if err != nil {
		t.Fatal(err)
	}
	p.solver = f
	want, exponent, _, err := p.times()
	if err != nil || exponent != 0 {
		t.Fatal(name, exponent, err)
	}
	p.solver = &multilevel{problem: p}
	got, _, loss, err := p.times()
	if err != nil || p.solver.(*multilevel).fallback != nil || loss > 1e-9 {
		t.Errorf("%s: error %.2g, %v", name, loss, err)
		return
	}
	worst := 0.0
	for i := range want {
		worst = max(worst, math.Abs(got[i]/want[i]-1))
	}
	if !(worst <= min(loss, 2e-13)) {
		t.Errorf("%s: relative error %.2g, estimated %.2g", name, worst, loss)
	}
}

// TestLumpedAndUnlumped checks that the machine repair model has the same steady state with and without lumping.
func TestLumpedAndUnlumped(t *testing.T) {
	models := []repair{{12, 2, 1e-3, 1}, {12, 12, .5, 1}}
	for t, r := range modeltest.Rows(t, 1, models) {
		one, all := r.count(t, never), r.bits(t)
		a, err := one.Steady(nil, Options{})
		if err != nil {
			t.Fatal(err)
		}
		b, err := all.Steady(nil, Options{})
		if err != nil {
			t.Fatal(err)
		}
		down := make([]float64, r.n+1)
		for i, s := range all.States {
			down[popcount(s)] += b.Prob[i]
		}
		for d := range down {
			near(t, fmt.Sprintf("%+v, %d down", r, d), down[d], a.Prob[d], 1e-13)
		}
	}
}
