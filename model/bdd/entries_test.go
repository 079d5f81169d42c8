package bdd

import (
	"math"
	"math/rand/v2"
	"testing"
)

// groupSizes holds the number of variables in each group. A group of n variables encodes a component with n+1 states.
var groupSizes = []int{2, 1, 3, 2}

// TestEntriesGiveTransitionFrequencies builds random functions over groups of variables. For a random transition of
// each group, the probability from Entries that it makes a function false must match the truth table. The test also
// runs checkExpected on each function.
func TestEntriesGiveTransitionFrequencies(t *testing.T) {
	for seed := range uint64(30) {
		m := New(Options{})
		var groups []int
		for _, size := range groupSizes {
			groups = append(groups, m.Vars())
			m.Group(size)
		}
		b := newBench(m, m.Vars(), seed)
		for range 30 {
			b.make(b.rng.IntN(5))
		}
		w := m.Weigh(ordinary(b))
		for _, j := range b.made[len(b.made)-10:] {
			checkEntries(t, w, j, groups)
			checkExpected(t, w, j.f, groups)
		}
	}
}

// ordinary returns a random probability from 0.05 to 0.95 for each variable.
func ordinary(b *bench) []Prob {
	vars := make([]Prob, b.n)
	for v := range vars {
		p := 0.05 + 0.9*b.rng.Float64()
		vars[v] = Prob{p, 1 - p}
	}
	return vars
}

// checkEntries compares, for one random transition of each group, the probability from Entries that it makes j false
// with the truth table. j is a function with its truth table, and groups holds the first variable of each group of
// variables.
func checkEntries(t *testing.T, w *Weights, j judged, groups []int) {
	t.Helper()
	rates := rand.New(rand.NewPCG(7, 7))
	for i, first := range groups {
		from, to := rates.IntN(1<<groupSizes[i]), rates.IntN(1<<groupSizes[i])
		got := 0.0
		w.Entries(j.f, func(e Entry) {
			if e.Group == first {
				s, t := w.m.fixGroup(e.Func, first, uint64(from)), w.m.fixGroup(e.Func, first, uint64(to))
				got += e.Reach * w.Diff(s, t)
			}
		})
		want := lostBetween(j.t, w.vars, first, groupSizes[i], from, to)
		if !near(got, want, 1e-12) {
			t.Fatalf("group %d from %b to %b: %g, want %g", first, from, to, got, want)
		}
	}
}

// checkExpected checks that Sum agrees with Entries, Probs with Prob, and the drops of Birnbaum with the rises of
// Given.
func checkExpected(t *testing.T, w *Weights, f Ref, groups []int) {
	t.Helper()
	gain := func(group int, g Ref) float64 { return float64(group+1) * w.Prob(g).P }
	sum := w.Sum(gain)
	want := 0.0
	sum(f.Not())
	w.Entries(f, func(e Entry) { want += e.Reach * gain(e.Group, e.Func) })
	if got := sum(f); !near(got, want, 1e-12) {
		t.Fatalf("sum %g, want %g", got, want)
	}
	for _, p := range w.m.Probs([]Ref{f, f.Not()}, [][]Prob{w.vars, w.vars, w.vars, w.vars, w.vars}) {
		if p[0] != w.Prob(f) || p[1] != p[0].Not() {
			t.Fatalf("probabilities %v, want %v", p, w.Prob(f))
		}
	}
	_, drops := w.m.Birnbaum([]Ref{f}, w)
	_, rises := w.Given(f)
	for _, first := range groups {
		for i := range rises[first] {
			if want := rises[first][i]; i > 0 && math.Abs(drops[0][first+i-1]+want) > 1e-14 {
				t.Fatalf("group %d, case %d: drop %g, rise %g", first, i, drops[0][first+i-1], want)
			}
		}
	}
}

// TestChange checks that Weights give the same results after Change as new Weights do.
func TestChange(t *testing.T) {
	for seed := range uint64(20) {
		m := New(Options{})
		var ends []int // last variables of groups
		for _, size := range groupSizes {
			m.Group(size)
			ends = append(ends, m.Vars()-1)
		}
		b := newBench(m, m.Vars(), seed)
		for range 30 {
			b.make(b.rng.IntN(5))
		}
		made := b.made[len(b.made)-10:]
		w := m.Weigh(ordinary(b))
		gains := ordinary(b)
		gain := func(w *Weights) func(int, Ref) float64 {
			return func(group int, g Ref) float64 { return gains[group].P * w.Diff(g, m.Literal(m.Vars()-1)) }
		}
		sum := w.Sum(gain(w))
		for range 10 {
			last := ends[b.rng.IntN(len(ends))]
			vars := append(ordinary(b)[:last+1], w.vars[last+1:]...)
			gains = append(ordinary(b)[:last+1], gains[last+1:]...)
			w.Change(vars, last)
			fresh := m.Weigh(vars)
			for _, j := range made[b.rng.IntN(len(made)):] {
				if got, want := w.Prob(j.f), fresh.Prob(j.f); got != want {
					t.Fatalf("probability %v, want %v", got, want)
				}
				if got, want := sum(j.f), fresh.Sum(gain(fresh))(j.f); got != want {
					t.Fatalf("sum %g, want %g", got, want)
				}
			}
		}
	}
}

// TestCases checks on random functions that the cofactors that Cases returns for a group of five variables equal those
// from calling follow for each case separately.
func TestCases(t *testing.T) {
	const size = 5
	m := New(Options{})
	m.Group(size)
	m.Group(2)
	b := newBench(m, m.Vars(), 5)
	for range 60 {
		f := b.make(b.rng.IntN(5)).f
		for i, got := range m.Cases(f, 0, size, nil) {
			bits := uint64(1) << i
			if i == size {
				bits = 0
			}
			if want := m.fixGroup(f, 0, bits); got != want {
				t.Fatalf("case %d: %v, want %v", i, got, want)
			}
		}
	}
}

// lostBetween returns the probability, over the other variables, that t is true if a group has the bits from, and
// false if it has the bits to. The group consists of size variables, starting with first. vars holds the probability
// of each variable.
func lostBetween(t truth, vars []Prob, first, size, from, to int) float64 {
	s, u := t, t
	for i := range size {
		s = s.fixed(first+i, from>>i&1 != 0)
		u = u.fixed(first+i, to>>i&1 != 0)
	}
	return s.zip(u, func(a, b bool) bool { return a && !b }).prob(vars).P
}

// TestEntriesAreDistinctAndOrdered checks that Entries visits each entry once, from the top down, with a valid
// probability.
func TestEntriesAreDistinctAndOrdered(t *testing.T) {
	b := newBench(New(Options{}), 7, 3)
	for range 40 {
		b.make(b.rng.IntN(len(operations)))
	}
	w := b.m.Weigh(ordinary(b))
	for _, j := range b.made {
		seen := map[Ref]bool{}
		last := -1
		w.Entries(j.f, func(e Entry) {
			if seen[e.Func] || int(b.m.level[e.Group]) < last || e.Reach <= 0 || e.Reach > 1+1e-15 {
				t.Fatalf("entry %+v out of place", e)
			}
			seen[e.Func] = true
			last = int(b.m.level[e.Group])
		})
	}
}
