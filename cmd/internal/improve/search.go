package improve

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// A set says which changes are made, a bit for each.
type set uint64

func (s set) has(i int) bool { return s&(1<<i) != 0 }

func (s set) members() []int {
	var list []int
	for ; s != 0; s &= s - 1 {
		list = append(list, bits.TrailingZeros64(uint64(s)))
	}
	return list
}

// A search finds the cheapest set of changes whose unavailability is at most the goal: greedily first, then by
// exchanges, then by branch and bound.
type search struct {
	prices     []float64         // of each change, more than 0; those of a set add up
	surcharge  func(set) float64 // what a set costs beyond that; nil: nothing
	maxSavings []float64         // the most that each saves, alone or as the last of all
	conflicts  []set             // for each change, those that it conflicts with; nil: none
	goal       float64
	maxChanges int               // changes in a set, where each has the price 1; 0: any number
	down       func(set) float64 // the unavailability with a compatible set; +Inf if it is unknown
	acceptable func(set) bool    // whether a set that reaches the goal may be chosen
	used       func() float64    // share of what the search may take: the first half is for a proof, the second for a better set

	seen      map[set]float64
	best      set
	bestPrice float64 // price of best
	found     bool
	heuristic bool // prune by lowerBound, which may miss the optimum
	exhausted bool // the budget ran out before the search ended
}

// synergy is the factor by which changes together are assumed to save at most more than the sum of their savings. The
// heuristic bound relies on it.
const synergy = 1.1

// maxExchanges is how many are tried for a set.
const maxExchanges = 100

// priceTolerance is the relative difference of prices that is put down to rounding.
const priceTolerance = 1e-12

// unavailability returns the unavailability with a set of changes; if some conflict, with the best compatible subset.
func (s *search) unavailability(of set) float64 {
	v, known := s.seen[of]
	if !known {
		if with, without := s.splitConflict(of); with != of {
			v = min(s.unavailability(with), s.unavailability(without))
		} else {
			v = s.down(of)
		}
		s.seen[of] = v
	}
	return v
}

// splitConflict finds the first change of a set that conflicts with others in it, and returns the set without those
// others and the set without that change. Without a conflict it returns the set twice.
func (s *search) splitConflict(of set) (with, without set) {
	for i, rivals := range s.conflicts {
		if of.has(i) && of&rivals != 0 {
			return of &^ rivals, of &^ (1 << i)
		}
	}
	return of, of
}

// resolveConflicts returns the best compatible subset of a set.
func (s *search) resolveConflicts(of set) set {
	with, without := s.splitConflict(of)
	switch {
	case with == of:
		return of
	case s.unavailability(with) <= s.unavailability(without):
		return s.resolveConflicts(with)
	}
	return s.resolveConflicts(without)
}

func (s *search) reaches(of set) bool { return s.unavailability(of) <= s.goal }

func (s *search) price(of set) (sum float64) {
	for _, i := range of.members() {
		sum += s.prices[i]
	}
	return sum
}

// fullPrice returns the whole price of a set.
func (s *search) fullPrice(of set) float64 {
	if s.surcharge == nil {
		return s.price(of)
	}
	return s.price(of) + s.surcharge(of)
}

func (s *search) all() set { return 1<<len(s.prices) - 1 }

// run returns the cheapest set that reaches the goal, or all compatible changes if none does. Proven means that no set
// is cheaper, provided that no change does harm.
func (s *search) run() (best set, found, proven bool) {
	if s.seen == nil {
		s.seen = map[set]float64{}
	}
	s.bestPrice, s.found, s.heuristic, s.exhausted = math.Inf(1), false, false, false
	order := s.order(s.all())
	if s.maxChanges > 0 {
		if s.bestPrice = float64(s.maxChanges + 1); s.lowerBound(0, order) > float64(s.maxChanges) {
			return 0, false, false
		}
	}
	first, all := s.greedy(), s.unavailability(s.all())
	if !s.reaches(first) && !math.IsInf(all, 1) {
		return s.resolveConflicts(s.all()), false, true
	}
	if !s.reaches(first) {
		return s.resolveConflicts(first), false, false
	}
	s.offer(s.resolveConflicts(s.exchange(first)))
	if s.heuristic = s.maxChanges > 0 || all > s.goal; !s.heuristic {
		s.branch(0, order, 0.5)
	}
	if proven = !s.heuristic && !s.exhausted; !proven {
		s.heuristic, s.exhausted = true, false
		s.branch(0, order, 1)
	}
	return s.breakTies(s.best), s.found, proven
}

// offer keeps a set if it is the cheapest so far.
func (s *search) offer(of set) bool {
	if !s.reaches(of) || s.resolveConflicts(of) != of {
		return false
	}
	price := s.fullPrice(of)
	if price >= s.bestPrice-priceTolerance*price || !s.acceptable(of) {
		return false
	}
	s.best, s.bestPrice, s.found = of, price, true
	return true
}

// order lists changes by what they save for their price, the best first.
func (s *search) order(of set) []int {
	list := of.members()
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(s.maxSavings[b]/s.prices[b], s.maxSavings[a]/s.prices[a]) })
	return list
}

// greedy adds the change that saves most of what is missing for its price until the goal is reached, then prunes. It
// may stop short if all changes together cannot be evaluated.
func (s *search) greedy() set {
	var of set
	saves := slices.Clone(s.maxSavings)
	for !s.reaches(of) && of != s.all() {
		missing := s.unavailability(of) - s.goal
		i := s.next(of, s.all(), saves, func(i int) float64 { return min(saves[i], missing) / s.prices[i] })
		if !(saves[i] > 0) { // only several together help
			break
		}
		of |= 1 << i
	}
	if !s.reaches(of) && s.reaches(s.all()) {
		of = s.all()
	}
	return s.prune(of)
}

// next returns the best change of among that is not in the set. It is lazy greedy: an earlier saving serves as an upper
// bound, so few changes are evaluated again. It updates saves.
func (s *search) next(of, among set, saves []float64, worth func(i int) float64) int {
	tried := of
	for {
		best := slices.MaxFunc((among &^ of).members(), func(a, b int) int { return cmp.Compare(worth(a), worth(b)) })
		if tried.has(best) {
			return best
		}
		saves[best], tried = s.unavailability(of)-s.unavailability(of|1<<best), tried|1<<best
	}
}

// prune drops what is not needed, the dearest first.
func (s *search) prune(of set) set {
	list := of.members()
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.prices[b], s.prices[a]), cmp.Compare(s.maxSavings[a], s.maxSavings[b]))
	})
	for _, i := range list {
		if s.reaches(of &^ (1 << i)) {
			of &^= 1 << i
		}
	}
	return of
}

// exchange gives up one or two changes for one or two that cost less together, as long as there are such.
func (s *search) exchange(of set) set {
	for {
		next := s.bestExchange(of)
		if next == of {
			return of
		}
		of = s.prune(next)
	}
}

func (s *search) bestExchange(of set) set {
	type move struct {
		to    set
		price float64
	}
	var moves []move
	price := s.price(of)
	for _, out := range upToTwo(of) {
		for _, in := range upToTwo(s.all() &^ of) {
			to := of&^out | in
			if p := s.price(to); p < price-priceTolerance*price && s.couldReach(to) {
				moves = append(moves, move{to, p})
			}
		}
	}
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(a.price, b.price) })
	for _, m := range moves[:min(len(moves), maxExchanges)] {
		if s.used() < 0.5 && s.reaches(m.to) {
			return m.to
		}
	}
	return of
}

// couldReach reports whether a set would be enough if each change saved the most that it does.
func (s *search) couldReach(of set) bool {
	missing := s.unavailability(0) - s.goal
	for _, i := range of.members() {
		missing -= synergy * s.maxSavings[i]
	}
	return missing <= 0
}

// upToTwo lists the sets of one and of two members of a set.
func upToTwo(of set) []set {
	var list []set
	members := of.members()
	for k, i := range members {
		list = append(list, 1<<i)
		for _, j := range members[k+1:] {
			list = append(list, 1<<i|1<<j)
		}
	}
	return list
}

// branch searches the supersets of a set within rest by branch and bound, until the share end of the budget is used.
func (s *search) branch(of set, rest []int, end float64) {
	price := s.price(of)
	if price >= s.bestPrice-priceTolerance*s.bestPrice || s.exhausted {
		return
	}
	if s.reaches(of) && s.offer(of) || len(rest) == 0 {
		return
	}
	if s.used() >= end {
		s.exhausted = true
		return
	}
	least, with := math.Inf(1), of
	for _, i := range rest {
		least, with = min(least, s.prices[i]), with|1<<i
	}
	if price+least >= s.bestPrice-priceTolerance*s.bestPrice || s.heuristic && price+s.lowerBound(of, rest) >= s.bestPrice {
		return
	}
	if down := s.unavailability(with); down > s.goal && !math.IsInf(down, 1) && s.reaches(s.all()) { // else some do harm
		return
	}
	s.branch(of|1<<rest[0], rest[1:], end)
	s.branch(of, rest[1:], end)
}

// lowerBound returns the price of closing the gap to the goal if changes could be bought in fractions, as in the
// fractional knapsack problem. Rest is sorted by saving per price.
func (s *search) lowerBound(of set, rest []int) (price float64) {
	missing := (s.unavailability(of) - s.goal) / synergy
	for _, i := range rest {
		switch {
		case missing <= 0:
			return price
		case s.maxSavings[i] >= missing:
			return price + s.prices[i]*missing/s.maxSavings[i]
		}
		price, missing = price+s.prices[i], missing-s.maxSavings[i]
	}
	return math.Inf(1)
}

// breakTies swaps changes for others of the same price as long as that lowers the unavailability.
func (s *search) breakTies(of set) set {
	for changed := s.found; changed; {
		changed = false
		for _, out := range of.members() {
			for _, in := range (s.all() &^ of).members() {
				to := of&^(1<<out) | 1<<in
				same := math.Abs(s.prices[in]-s.prices[out]) <= priceTolerance*s.prices[out]
				if !same || s.maxSavings[in] <= s.maxSavings[out]/2 || s.used() >= 1 || s.unavailability(to) >= s.unavailability(of)*(1-1e-9) {
					continue
				}
				if s.resolveConflicts(to) == to && s.fullPrice(to) <= s.fullPrice(of)*(1+priceTolerance) && s.acceptable(to) {
					of, changed = to, true
					break
				}
			}
		}
	}
	return of
}
