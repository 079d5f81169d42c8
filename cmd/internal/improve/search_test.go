package improve

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// cheapest looks through all sets.
func cheapest(prices []float64, goal float64, down func(set) float64) (best float64) {
	best = math.Inf(1)
	for of := range set(1) << len(prices) {
		price := 0.0
		for _, i := range of.members() {
			price += prices[i]
		}
		if price < best && down(of) <= goal {
			best = price
		}
	}
	return best
}

// newSearch returns one that may try so many sets.
func newSearch(prices []float64, goal float64, down func(set) float64, sets int) *search {
	s := &search{prices: prices, goal: goal, down: down, acceptable: func(set) bool { return true }}
	s.used = func() float64 { return float64(len(s.seen)) / float64(sets) }
	for i := range prices {
		s.maxSavings = append(s.maxSavings, max(down(0)-down(1<<i), down(s.all()&^(1<<i))-down(s.all())))
	}
	return s
}

// TestCopies finds the least money for copies of parts in series, each of which may be had several times. The instances are those of the
// textbooks: three devices, four stages, and the first kind of each of the 14 of Fyffe, Hines and Lee (1968).
func TestCopies(t *testing.T) {
	devices, stages := [][]float64{{0.9, 0.8, 0.5}, {30, 15, 20}}, [][]float64{{0.8, 0.7, 0.75, 0.85}, {1.2, 2.3, 3.4, 4.5}}
	fyffe := [][]float64{{.9, .95, .85, .83, .94, .99, .91, .81, .97, .83, .94, .79, .98, .9}, {1, 2, 2, 3, 2, 3, 4, 3, 2, 4, 3, 2, 2, 4}}
	for _, c := range []struct {
		parts              [][]float64 // reliabilities and prices
		more               int         // of each at most
		reliability, money float64
	}{{devices, 4, 0.648, 100}, {devices, 4, 0.9, 185}, {stages, 6, 0.99, 44.6}, {stages, 6, 0.99747, 54.8}, {fyffe, 3, 0.9, 81}, {fyffe, 4, 0.99, 119}} {
		var prices []float64
		first := 0.0
		for _, price := range c.parts[1] {
			prices, first = append(prices, slices.Repeat([]float64{price}, c.more)...), first+price
		}
		down := func(of set) float64 { // the later a copy the less it helps, for the same price: so the earlier ones are taken first
			up := 1.0
			for _, r := range c.parts[0] {
				up *= r
			}
			for _, i := range of.members() {
				q, had := 1-c.parts[0][i/c.more], float64(1+i%c.more)
				up *= (1 - math.Pow(q, had+1)) / (1 - math.Pow(q, had))
			}
			return 1 - up
		}
		s := newSearch(prices, 1-c.reliability+1e-12, down, thorough.sets)
		best, found, _ := s.run()
		if money := first + s.price(best); !found || math.Abs(money-c.money) > 1e-9 {
			t.Errorf("%v takes %v, want %v (found %t)", c.reliability, money, c.money, found)
		}
	}
}

// TestSearch holds the search against all sets, where some changes help only together, and where some sets may not be chosen.
func TestSearch(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		n := 3 + r.IntN(8)
		prices, saves, pair := make([]float64, n), make([]float64, n), make([]int, n)
		for i := range n {
			prices[i], saves[i], pair[i] = float64(1+r.IntN(5)), r.Float64(), r.IntN(n)
		}
		down := func(of set) float64 {
			left := float64(n)
			for _, i := range of.members() {
				if pair[i]%3 > 0 || of.has(pair[i]) {
					left -= saves[i]
				} else {
					left -= saves[i] / 10
				}
			}
			return left
		}
		all := set(1)<<n - 1
		goal := down(all) + r.Float64()*(down(0)-down(all))
		never := r.IntN(n) // with another one
		may := func(of set) bool { return seed%2 == 0 || !of.has(never) || !of.has((never+1)%n) }
		s := newSearch(prices, goal, down, 10_000)
		s.acceptable = may
		best, found, proven := s.run()
		want := cheapest(prices, goal, func(of set) float64 {
			if !may(of) {
				return math.Inf(1)
			}
			return down(of)
		})
		if found != !math.IsInf(want, 1) || found && (!proven || s.price(best) != want || down(best) > goal || !may(best)) {
			t.Errorf("seed %d: %b costs %v (found %t, proven %t), the cheapest %v", seed, best, s.price(best), found, proven, want)
		}
	}
}
