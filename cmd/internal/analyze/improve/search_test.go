package improve

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// cheapest returns the lowest price of a set that reaches the goal, or +Inf if none does. It tries every set.
func cheapest(prices []float64, goal float64, down func(set) float64) (best float64) {
	best = math.Inf(1)
	for chosen := range set(1) << len(prices) {
		price := 0.0
		for _, i := range chosen.members() {
			price += prices[i]
		}
		if price < best && down(chosen) <= goal {
			best = price
		}
	}
	return best
}

// newSearch returns a search for the cheapest set of changes whose unavailability, given by down, is at most goal.
// Every set is acceptable, and the search may evaluate the given number of sets.
func newSearch(prices []float64, goal float64, down func(set) float64, sets int) *search {
	s := &search{prices: prices, goal: goal, evaluateSet: down, acceptable: func(set) bool { return true }}
	s.budgetSpent = func() float64 { return float64(len(s.downBySet)) / float64(sets) }
	for i := range prices {
		// Take the larger of what change i saves alone and what it saves on top of all other changes.
		s.maxSavings = append(s.maxSavings, max(down(0)-down(1<<i), down(s.allChanges()&^(1<<i))-down(s.allChanges())))
	}
	return s
}

// TestCopies solves textbook redundancy allocation problems: find the cheapest numbers of parallel replicas with which
// components in series reach a reliability. The instances have three devices, four stages, and the first design
// alternative of each of the 14 subsystems of Fyffe, Hines and Lee (1968).
func TestCopies(t *testing.T) {
	devices := [][]float64{{0.9, 0.8, 0.5}, {30, 15, 20}}
	stages := [][]float64{{0.8, 0.7, 0.75, 0.85}, {1.2, 2.3, 3.4, 4.5}}
	fyffe := [][]float64{
		{.9, .95, .85, .83, .94, .99, .91, .81, .97, .83, .94, .79, .98, .9},
		{1, 2, 2, 3, 2, 3, 4, 3, 2, 4, 3, 2, 2, 4},
	}
	for _, c := range []struct {
		parts       [][]float64 // reliabilities and prices
		more        int         // the most replicas that may be added to each component
		reliability float64     // the goal
		money       float64     // the lowest total price
	}{
		{parts: devices, more: 4, reliability: 0.648, money: 100},
		{parts: devices, more: 4, reliability: 0.9, money: 185},
		{parts: stages, more: 6, reliability: 0.99, money: 44.6},
		{parts: stages, more: 6, reliability: 0.99747, money: 54.8},
		{parts: fyffe, more: 3, reliability: 0.9, money: 81},
		{parts: fyffe, more: 4, reliability: 0.99, money: 119},
	} {
		var prices []float64
		first := 0.0 // the price of one instance of each component
		for _, price := range c.parts[1] {
			prices = append(prices, slices.Repeat([]float64{price}, c.more)...)
			first += price
		}
		// A later replica helps less for the same price, so the search takes the earlier ones first.
		down := func(chosen set) float64 {
			up := 1.0
			for _, r := range c.parts[0] {
				up *= r
			}
			for _, i := range chosen.members() {
				// Change i adds one replica to component i/c.more, which already has `had` replicas.
				q := 1 - c.parts[0][i/c.more]
				had := float64(1 + i%c.more)
				up *= (1 - math.Pow(q, had+1)) / (1 - math.Pow(q, had))
			}
			return 1 - up
		}
		s := newSearch(prices, 1-c.reliability+1e-12, down, thoroughBudget.sets)
		best, found, _ := s.findCheapest()
		if money := first + s.price(best); !found || math.Abs(money-c.money) > 1e-9 {
			t.Errorf("%v takes %v, want %v (found %t)", c.reliability, money, c.money, found)
		}
	}
}

// TestSearch compares the search with trying every set, on random problems in which some changes help only together and
// some sets are not acceptable.
func TestSearch(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		n := 3 + r.IntN(8)
		prices := make([]float64, n)
		saves := make([]float64, n)
		pair := make([]int, n) // the change that each change may need for its full saving
		for i := range n {
			prices[i] = float64(1 + r.IntN(5))
			saves[i] = r.Float64()
			pair[i] = r.IntN(n)
		}
		down := func(chosen set) float64 {
			left := float64(n)
			for _, i := range chosen.members() {
				if pair[i]%3 > 0 || chosen.has(pair[i]) {
					left -= saves[i]
				} else {
					left -= saves[i] / 10
				}
			}
			return left
		}
		all := set(1)<<n - 1
		goal := down(all) + r.Float64()*(down(0)-down(all))
		never := r.IntN(n) // for odd seeds, this change may not be combined with the next one
		may := func(chosen set) bool { return seed%2 == 0 || !chosen.has(never) || !chosen.has((never+1)%n) }
		s := newSearch(prices, goal, down, 10_000)
		s.acceptable = may
		best, found, proven := s.findCheapest()
		want := cheapest(prices, goal, func(chosen set) float64 {
			if !may(chosen) {
				return math.Inf(1)
			}
			return down(chosen)
		})
		optimal := proven && s.price(best) == want && down(best) <= goal && may(best)
		if found != !math.IsInf(want, 1) || found && !optimal {
			t.Errorf("seed %d: %b costs %v (found %t, proven %t), the cheapest %v",
				seed, best, s.price(best), found, proven, want)
		}
	}
}
