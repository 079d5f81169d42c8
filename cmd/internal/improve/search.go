package improve

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// A set is a bit set of changes to a model. Bit i is set if change i is made. The saving of a change is the
// unavailability that it removes. Two changes conflict if their edits overlap, and a compatible set has no conflicts.
type set uint64

// has reports whether change i is in the set.
func (s set) has(i int) bool { return s&(1<<i) != 0 }

// members returns the indexes of the changes in the set, in ascending order.
func (s set) members() []int {
	var list []int
	for ; s != 0; s &= s - 1 { // clears the lowest set bit
		list = append(list, bits.TrailingZeros64(uint64(s)))
	}
	return list
}

// A search finds the cheapest set of changes whose unavailability is at most the goal. It has three stages:
//
//  1. A greedy pass adds the change with the best saving for its price until the goal is reached.
//  2. A local search exchanges one or two changes for cheaper ones.
//  3. Branch and bound proves that the set is the cheapest, or finds a cheaper one. It drops a branch that misses the
//     goal even with all remaining changes.
//
// The budget is the limit on the work of the search. If half of it is spent before the proof is complete, branch and
// bound starts again. It then also drops branches by a heuristic bound, so its result is not proven.
type search struct {
	prices     []float64         // the positive price of each change; the prices in a set add up
	surcharge  func(set) float64 // what a set costs beyond the sum of its prices; nil means nothing
	maxSavings []float64         // the largest known drop in unavailability from each change
	conflicts  []set             // for each change, the changes that it conflicts with; nil means none
	goal       float64           // the highest acceptable unavailability
	maxChanges int               // the most changes in a set, which requires all prices to be 1; 0 means no limit
	down       func(set) float64 // the unavailability with a compatible set; +Inf if it is unknown
	acceptable func(set) bool    // whether a set that reaches the goal may be chosen
	used       func() float64    // the share of the budget that is spent

	seen      map[set]float64 // cached results of unavailability
	best      set             // the cheapest acceptable set so far
	bestPrice float64         // price of best
	found     bool            // best is valid
	heuristic bool            // prune by lowerBound, which may miss the optimum
	exhausted bool            // the budget ran out before the search ended
}

// synergy is the assumed limit on the ratio of the saving of a set to the sum of the savings of its changes. The
// heuristic bound relies on it.
const synergy = 1.1

// maxExchanges is the number of exchanges that are evaluated for one set.
const maxExchanges = 100

// exactShare is the share of the budget after which exchanges and the exact search stop.
const exactShare = 0.5

// priceTolerance is the relative difference of prices that is put down to rounding.
const priceTolerance = 1e-12

// unavailability returns the unavailability with a set of changes. If some of them conflict, it returns the lowest
// unavailability of a compatible subset.
func (s *search) unavailability(chosen set) float64 {
	v, known := s.seen[chosen]
	if !known {
		with, without := s.splitConflict(chosen)
		if hasConflict := with != chosen; hasConflict {
			v = min(s.unavailability(with), s.unavailability(without))
		} else {
			v = s.down(chosen)
		}
		s.seen[chosen] = v
	}
	return v
}

// splitConflict returns the two ways to resolve the first conflict in a set. with keeps the first change that has a
// conflict, and drops its rivals. without drops that change. If there is no conflict, both are the whole set.
func (s *search) splitConflict(chosen set) (with, without set) {
	for i, rivals := range s.conflicts {
		if chosen.has(i) && chosen&rivals != 0 {
			return chosen &^ rivals, chosen &^ (1 << i)
		}
	}
	return chosen, chosen
}

// resolveConflicts returns the subset of a set that has no conflicts and the lowest unavailability. A set without
// conflicts is returned unchanged.
func (s *search) resolveConflicts(chosen set) set {
	with, without := s.splitConflict(chosen)
	switch {
	case with == chosen:
		return chosen
	case s.unavailability(with) <= s.unavailability(without):
		return s.resolveConflicts(with)
	}
	return s.resolveConflicts(without)
}

// reaches reports whether the unavailability with a set of changes is at most the goal.
func (s *search) reaches(chosen set) bool { return s.unavailability(chosen) <= s.goal }

// price returns the sum of the individual prices of the chosen changes. It leaves out what they cost extra when they
// are made together (see fullPrice).
func (s *search) price(chosen set) (sum float64) {
	for _, i := range chosen.members() {
		sum += s.prices[i]
	}
	return sum
}

// fullPrice returns the sum of the prices of the chosen changes, plus what they cost extra when they are made together
// (s.surcharge).
func (s *search) fullPrice(chosen set) float64 {
	if s.surcharge == nil {
		return s.price(chosen)
	}
	return s.price(chosen) + s.surcharge(chosen)
}

// all returns the set of all changes.
func (s *search) all() set { return 1<<len(s.prices) - 1 }

// run returns the cheapest set that reaches the goal. found says whether best reaches the goal and is acceptable.
// proven means that no set is cheaper, or that none reaches the goal. It assumes that no change does harm.
//
// If found is false, best is one of these:
//
//   - All compatible changes, if no set reaches the goal.
//   - The empty set, if the heuristic bound rules out every set of at most maxChanges.
//   - The greedy set, if it misses the goal and the set of all changes cannot be evaluated.
//   - Meaningless, if some sets reach the goal but none is acceptable.
func (s *search) run() (best set, found, proven bool) {
	if s.seen == nil {
		s.seen = map[set]float64{}
	}
	s.bestPrice = math.Inf(1)
	s.found = false
	s.heuristic = false
	s.exhausted = false
	order := s.bySavingPerPrice(s.all())
	if s.maxChanges > 0 {
		// Every price is 1, so this bound admits only sets of at most maxChanges.
		s.bestPrice = float64(s.maxChanges + 1)
		if s.lowerBound(0, order) > float64(s.maxChanges) {
			return 0, false, false
		}
	}
	first := s.greedy()
	withAll := s.unavailability(s.all())
	// The greedy search falls back on all changes. So if its set misses the goal, all changes together miss it too. That
	// proves the goal to be out of reach, provided that they could be evaluated.
	if !s.reaches(first) && !math.IsInf(withAll, 1) {
		return s.resolveConflicts(s.all()), false, true
	}
	if !s.reaches(first) {
		return s.resolveConflicts(first), false, false
	}
	s.offer(s.resolveConflicts(s.exchange(first)))

	// The exact search assumes that no change does harm. Some do if all changes together miss the goal.
	someDoHarm := withAll > s.goal
	s.heuristic = s.maxChanges > 0 || someDoHarm
	if !s.heuristic {
		s.branch(0, order, exactShare)
	}
	proven = !s.heuristic && !s.exhausted
	if !proven {
		s.heuristic = true
		s.exhausted = false
		s.branch(0, order, 1) // starts from the empty set, and may use the whole budget
	}
	return s.breakTies(s.best), s.found, proven
}

// offer records chosen in s.best if it is the cheapest valid set of changes so far, and reports whether it did. A set
// is valid if it brings the unavailability down to the goal, has no conflicting changes, and passes s.acceptable.
func (s *search) offer(chosen set) bool {
	if !s.reaches(chosen) || s.resolveConflicts(chosen) != chosen {
		return false
	}
	price := s.fullPrice(chosen)
	if price >= s.bestPrice-priceTolerance*price || !s.acceptable(chosen) {
		return false
	}
	s.best = chosen
	s.bestPrice = price
	s.found = true
	return true
}

// bySavingPerPrice returns the indexes of the chosen changes, sorted by descending ratio of saving to price. The
// saving of a change is the largest known drop in unavailability from it.
func (s *search) bySavingPerPrice(chosen set) []int {
	list := chosen.members()
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Compare(s.maxSavings[b]/s.prices[b], s.maxSavings[a]/s.prices[a])
	})
	return list
}

// greedy builds a set by adding the change that closes most of the gap to the goal for its price, and then removes
// changes that are not needed. The set may miss the goal if all changes together miss it or cannot be evaluated.
func (s *search) greedy() set {
	var chosen set
	saves := slices.Clone(s.maxSavings)
	for !s.reaches(chosen) && chosen != s.all() {
		missing := s.unavailability(chosen) - s.goal // the gap to the goal; saving more than this is worth nothing
		worth := func(i int) float64 { return min(saves[i], missing) / s.prices[i] }
		i := s.bestAddition(chosen, s.all(), saves, worth)
		if !(saves[i] > 0) { // No single change helps, though several together may. An unknown saving can be NaN.
			break
		}
		chosen |= 1 << i
	}
	switch {
	case s.reaches(chosen):
		return s.prune(chosen)
	case s.reaches(s.all()):
		return s.prune(s.all())
	}
	return chosen
}

// bestAddition returns the candidate that is worth the most when added to chosen.
//
// It uses the lazy greedy algorithm. saves holds the last known saving of each change, which serves as an upper bound.
// bestAddition evaluates the leading candidate again and updates saves, until the leader's saving is up to date.
// The function worth must calculate its result from saves.
func (s *search) bestAddition(chosen, candidates set, saves []float64, worth func(i int) float64) int {
	byWorth := func(a, b int) int { return cmp.Compare(worth(a), worth(b)) }
	tried := chosen
	for {
		best := slices.MaxFunc((candidates &^ chosen).members(), byWorth)
		if tried.has(best) { // its saving is up to date, and no other change can beat it
			return best
		}
		saves[best] = s.unavailability(chosen) - s.unavailability(chosen|1<<best)
		tried |= 1 << best
	}
}

// prune removes each change without which the set still reaches the goal, and returns what is left. It tries the most
// expensive change first and, among equal prices, the one that saves least.
func (s *search) prune(chosen set) set {
	list := chosen.members()
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.prices[b], s.prices[a]), cmp.Compare(s.maxSavings[a], s.maxSavings[b]))
	})
	for _, i := range list {
		if s.reaches(chosen &^ (1 << i)) {
			chosen &^= 1 << i
		}
	}
	return chosen
}

// exchange repeatedly replaces one or two changes of a set with cheaper ones that still reach the goal, and returns the
// set that it cannot improve further.
func (s *search) exchange(chosen set) set {
	for {
		next := s.bestExchange(chosen)
		if next == chosen {
			return chosen
		}
		chosen = s.prune(next)
	}
}

// bestExchange returns the cheapest set that reaches the goal and results from replacing one or two chosen changes with
// one or two others. It returns chosen itself if it finds no cheaper set within its budget.
func (s *search) bestExchange(chosen set) set {
	type move struct {
		to    set
		price float64
	}
	var moves []move
	price := s.price(chosen)
	for _, out := range upToTwo(chosen) {
		for _, in := range upToTwo(s.all() &^ chosen) {
			to := chosen&^out | in // chosen without out, and with in
			newPrice := s.price(to)
			if newPrice < price-priceTolerance*price && s.couldReach(to) {
				moves = append(moves, move{to: to, price: newPrice})
			}
		}
	}
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(a.price, b.price) })
	for _, m := range moves[:min(len(moves), maxExchanges)] {
		if s.used() < exactShare && s.reaches(m.to) {
			return m.to
		}
	}
	return chosen
}

// couldReach reports whether the chosen changes might bring the unavailability down to the goal. It assumes that each
// saves the most that it is known to, with an allowance (synergy) for changes that save more together than apart. This
// estimate is optimistic, and does not evaluate the set.
func (s *search) couldReach(chosen set) bool {
	missing := s.unavailability(0) - s.goal
	for _, i := range chosen.members() {
		missing -= synergy * s.maxSavings[i]
	}
	return missing <= 0
}

// upToTwo returns all subsets with one or two members.
func upToTwo(chosen set) []set {
	var list []set
	members := chosen.members()
	for k, i := range members {
		list = append(list, 1<<i)
		for _, j := range members[k+1:] {
			list = append(list, 1<<i|1<<j)
		}
	}
	return list
}

// branch searches by branch and bound for the cheapest set that extends chosen with changes from rest, and records it in
// s.best. It gives up when the spent share of the budget reaches giveUpAt.
func (s *search) branch(chosen set, rest []int, giveUpAt float64) {
	price := s.price(chosen)
	if price >= s.bestPrice-priceTolerance*s.bestPrice || s.exhausted {
		return
	}
	if s.reaches(chosen) {
		if isNewBest := s.offer(chosen); isNewBest {
			return // more changes would only cost more
		}
	}
	if len(rest) == 0 {
		return
	}
	if s.used() >= giveUpAt {
		s.exhausted = true
		return
	}
	cheapest := math.Inf(1)
	withRest := chosen
	for _, i := range rest {
		cheapest = min(cheapest, s.prices[i])
		withRest |= 1 << i
	}
	// Stop if even the cheapest addition would cost as much as the best set.
	if price+cheapest >= s.bestPrice-priceTolerance*s.bestPrice {
		return
	}
	if s.heuristic && price+s.lowerBound(chosen, rest) >= s.bestPrice {
		return
	}
	// If all remaining changes together miss the goal, so do fewer of them, unless a change does harm. Trust this rule
	// only if the set of all changes reaches the goal. Otherwise some change is known to do harm.
	down := s.unavailability(withRest)
	restMisses := down > s.goal && !math.IsInf(down, 1)
	if restMisses && s.reaches(s.all()) {
		return
	}
	// Try with and without the next change.
	s.branch(chosen|1<<rest[0], rest[1:], giveUpAt)
	s.branch(chosen, rest[1:], giveUpAt)
}

// lowerBound returns the price of closing the gap to the goal if changes could be bought in fractions, as in the
// fractional knapsack problem. rest must be sorted by saving per price. The result is +Inf if rest cannot close the gap.
func (s *search) lowerBound(chosen set, rest []int) (price float64) {
	missing := (s.unavailability(chosen) - s.goal) / synergy
	for _, i := range rest {
		switch {
		case missing <= 0:
			return price
		case s.maxSavings[i] >= missing:
			return price + s.prices[i]*missing/s.maxSavings[i]
		}
		price += s.prices[i]
		missing -= s.maxSavings[i]
	}
	return math.Inf(1)
}

// breakTies swaps changes for others of the same price as long as that lowers the unavailability, and returns the
// resulting set. A swap must leave the set acceptable, free of conflicts and no more expensive. breakTies returns
// chosen unchanged if the search has found no set or its budget is spent.
func (s *search) breakTies(chosen set) set {
	for changed := s.found; changed; {
		changed = false
		for _, out := range chosen.members() {
			if swapped, ok := s.betterSwap(chosen, out); ok {
				chosen = swapped
				changed = true
			}
		}
	}
	return chosen
}

// betterSwap returns chosen with the change out replaced by the first other change that has the same price and lowers
// the unavailability. The new set must be acceptable, free of conflicts and no more expensive. betterSwap reports false
// if there is no such change, or if the budget is spent.
func (s *search) betterSwap(chosen set, out int) (set, bool) {
	for _, in := range (s.all() &^ chosen).members() {
		samePrice := math.Abs(s.prices[in]-s.prices[out]) <= priceTolerance*s.prices[out]
		savesTooLittle := s.maxSavings[in] <= s.maxSavings[out]/2 // not worth an evaluation
		if !samePrice || savesTooLittle || s.used() >= 1 {
			continue
		}
		to := chosen&^(1<<out) | 1<<in
		if s.unavailability(to) >= s.unavailability(chosen)*(1-1e-9) { // no better, apart from rounding errors
			continue
		}
		compatible := s.resolveConflicts(to) == to
		if compatible && s.fullPrice(to) <= s.fullPrice(chosen)*(1+priceTolerance) && s.acceptable(to) {
			return to, true
		}
	}
	return chosen, false
}
