package improve

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// A set is a bit set of changes to a model. Bit i is 1 if change i is made.
type set uint64

// noChanges is the empty set.
const noChanges set = 0

// with returns the set with change i added.
func (s set) with(i int) set { return s | 1<<i }

// withAll returns the set with the given changes added.
func (s set) withAll(changes []int) set {
	for _, i := range changes {
		s = s.with(i)
	}
	return s
}

// without returns the set with change i removed.
func (s set) without(i int) set { return s &^ (1 << i) }

// minus returns the changes of the set that are not in other.
func (s set) minus(other set) set { return s &^ other }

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

// A search finds the cheapest set of changes that brings the unavailability down to the goal. Each change has a price
// and a saving, which is the unavailability that it removes. The search starts from the changes without which all the
// others miss the goal, and has three stages:
//
//  1. A greedy pass adds the change with the best saving for its price until the goal is reached.
//  2. A local search exchanges one or two changes for cheaper ones.
//  3. Branch and bound proves that the set is the cheapest, or finds a cheaper one. It drops a branch that misses the
//     goal even with all remaining changes.
//
// The search has a limited budget of work. If half of the budget is spent before the proof is complete, branch and
// bound starts again with an additional, heuristic bound. The result is then not proven to be the cheapest.
type search struct {
	prices      []float64         // the positive price of each change; the prices in a set add up
	surcharge   func(set) float64 // what a set costs beyond the sum of its prices; nil means nothing
	maxSavings  []float64         // the largest known saving of each change
	conflicts   []set             // for each change, the changes whose edits overlap its own; nil means none
	lastResort  set               // the changes to use only if no acceptable set of the others reaches the goal
	goal        float64           // the highest acceptable unavailability
	wishes      set               // the changes that name only a result, such as half the repair time
	deeds       set               // the changes that are better advice than a wish
	maxChanges  int               // the largest size of a set, or 0 for no limit; with a limit, all prices must be 1
	evaluateSet func(set) float64 // the unavailability with a set that has no conflicts; +Inf if it is unknown
	evaluateAll func([]set)       // if not nil, prepares the results of evaluateSet for several sets at the same time
	acceptable  func(set) bool    // whether a set that reaches the goal may be chosen
	budgetSpent func() float64    // the share of the budget that is spent

	downBySet map[set]float64 // cached results of unavailability
	usable    set             // the changes among which findCheapest chooses
	required  set             // the changes that every set that reaches the goal has
	best      set             // the cheapest acceptable set so far
	bestPrice float64         // price of best
	found     bool            // best is valid
	heuristic bool            // prune by lowerBound, which may miss the optimum
	exhausted bool            // the budget ran out before the search ended
}

// synergy allows for changes that save more together than apart. The heuristic bound assumes that a set saves at most
// synergy times the sum of its individual savings.
const synergy = 1.1

// maxExchanges is the number of exchanges that are evaluated for one set.
const maxExchanges = 100

// lookAhead is the number of sets that are evaluated together where the first may make the others unnecessary.
const lookAhead = 2

// Shares of the budget at which a stage of the search stops.
const (
	exactShare  = 0.5 // for the exchanges and the exact search
	wholeBudget = 1.0 // for the heuristic search and for breaking ties
)

// priceTolerance is the relative difference of prices that is put down to rounding.
const priceTolerance = 1e-12

// isNoCheaper reports whether price is at least as high as other, apart from rounding errors.
func isNoCheaper(price, other float64) bool { return price >= other-priceTolerance*other }

// unavailability returns the unavailability with a set of changes. If some of them conflict, it returns the lowest
// unavailability of a subset without conflicts.
func (s *search) unavailability(chosen set) float64 {
	if s.downBySet == nil {
		s.downBySet = map[set]float64{}
	}
	v, known := s.downBySet[chosen]
	if !known {
		kept, dropped := s.splitConflict(chosen)
		if hasConflict := kept != chosen; hasConflict {
			v = min(s.unavailability(kept), s.unavailability(dropped))
		} else {
			v = s.evaluateSet(chosen)
		}
		s.downBySet[chosen] = v
	}
	return v
}

// prepare evaluates sets that the search is about to need, at the same time.
func (s *search) prepare(sets ...set) {
	var unknown []set
	for _, chosen := range sets {
		_, known := s.downBySet[chosen]
		if kept, _ := s.splitConflict(chosen); !known && kept == chosen {
			unknown = append(unknown, chosen)
		}
	}
	if s.evaluateAll != nil && len(unknown) > 1 {
		s.evaluateAll(unknown)
	}
}

// splitConflict finds the first chosen change that conflicts with other chosen changes, and returns the two ways to
// resolve that conflict. In kept, the change stays and its rivals go. In dropped, the change goes. If there is no
// conflict, both results equal chosen.
func (s *search) splitConflict(chosen set) (kept, dropped set) {
	for i, rivals := range s.conflicts {
		if chosen.has(i) && chosen&rivals != 0 {
			return chosen.minus(rivals), chosen.without(i)
		}
	}
	return chosen, chosen
}

// resolveConflicts returns the subset of a set that has no conflicts and the lowest unavailability. A set without
// conflicts is returned unchanged.
func (s *search) resolveConflicts(chosen set) set {
	kept, dropped := s.splitConflict(chosen)
	switch {
	case kept == chosen: // no conflict
		return chosen
	case s.unavailability(kept) <= s.unavailability(dropped):
		return s.resolveConflicts(kept)
	}
	return s.resolveConflicts(dropped)
}

// reaches reports whether the unavailability with a set of changes is at most the goal.
func (s *search) reaches(chosen set) bool { return isWithin(s.unavailability(chosen), s.goal) }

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

// allChanges returns the set of all changes.
func (s *search) allChanges() set { return 1<<len(s.prices) - 1 }

// findCheapest returns the cheapest acceptable set that reaches the goal, and reports whether it found one. proven
// means that no set is cheaper or, if found is false, that no set will do. The proof assumes that no change increases
// the unavailability.
//
// If found is false, best is one of these:
//
//   - All changes, with their conflicts resolved, if no set reaches the goal.
//   - The empty set, if the heuristic bound rules out every set of at most maxChanges.
//   - The greedy set, if it misses the goal and the set of all changes cannot be evaluated.
//   - Meaningless, if some sets reach the goal but none is acceptable.
func (s *search) findCheapest() (best set, found, proven bool) {
	if preferred := s.allChanges().minus(s.lastResort); s.lastResort != noChanges && s.reaches(preferred) {
		// Without a limit on the size, this fails only if none of the sets that reach the goal is acceptable.
		if best, found, proven = s.cheapestAmong(preferred); found || s.maxChanges > 0 {
			return best, found, proven
		}
	}
	return s.cheapestAmong(s.allChanges())
}

// avoiding looks for an acceptable set without the rejected changes, after a search has spent its budget on sets that
// have them. It then also avoids the changes of the next few greedy sets.
func (s *search) avoiding(rejected set) (best set, found bool) {
	const maxTries = 3
	usable := s.allChanges().minus(rejected)
	for try := 0; try < maxTries && !found && s.reaches(usable); try++ {
		best, found, _ = s.cheapestAmong(usable)
		usable = usable.minus(s.greedy())
	}
	return best, found
}

// cheapestAmong is like findCheapest, but uses only some of the changes.
func (s *search) cheapestAmong(usable set) (best set, found, proven bool) {
	s.bestPrice = math.Inf(1)
	s.found = false
	s.heuristic = false
	s.exhausted = false
	s.usable = usable
	order := s.bySavingPerPrice(s.usable)
	if s.maxChanges > 0 {
		// Every price is 1, so this bound admits only sets of at most maxChanges.
		s.bestPrice = float64(s.maxChanges + 1)
		if s.lowerBound(noChanges, order) > float64(s.maxChanges) {
			return noChanges, false, false
		}
	}
	downWithAll := s.unavailability(s.usable)
	s.required = s.requiredChanges()
	order = slices.DeleteFunc(order, s.required.has)
	greedySet := s.greedy()
	if !s.reaches(greedySet) {
		// greedy fails only if all changes together also miss the goal, or cannot be evaluated.
		if isUnknown := math.IsInf(downWithAll, 1); isUnknown {
			return s.resolveConflicts(greedySet), false, false
		}
		return s.resolveConflicts(s.usable), false, true // the goal is proven to be out of reach
	}
	improved := s.exchange(greedySet)
	s.recordIfBest(s.resolveConflicts(improved))

	// Try the exact search, unless the size of the set is limited or some change does harm. Harm shows when the greedy
	// set reaches the goal but all changes together do not.
	someDoHarm := !isWithin(downWithAll, s.goal)
	skipExact := s.maxChanges > 0 || someDoHarm
	if !skipExact {
		s.branch(s.required, s.lastResortFirst(order), exactShare)
		proven = !s.exhausted
	}
	// Without a proof, spend the rest of the budget on the heuristic search.
	if !proven {
		s.heuristic = true
		s.exhausted = false
		s.branch(s.required, order, wholeBudget)
	}
	return s.breakTies(s.best), s.found, proven
}

// requiredChanges returns the usable changes without which the others miss the goal. It tests only those that save
// enough for that. It finds none if all changes together miss the goal, or if the size of a set is limited.
func (s *search) requiredChanges() (required set) {
	if s.maxChanges > 0 || !s.reaches(s.usable) {
		return noChanges
	}
	slack := s.goal - s.unavailability(s.usable)
	suspects := slices.DeleteFunc(s.usable.members(), func(i int) bool { return synergy*s.maxSavings[i] <= slack })
	s.prepare(withoutEach(s.usable, suspects)...)
	for _, i := range suspects {
		if down := s.unavailability(s.usable.without(i)); !isWithin(down, s.goal) && !math.IsInf(down, 1) {
			required = required.with(i)
		}
	}
	return required
}

// lastResortFirst returns the changes with those of s.lastResort in front. Branch and bound then settles early how many
// of them are needed, which rules out most other sets.
func (s *search) lastResortFirst(changes []int) []int {
	isOther := func(i int) bool { return !s.lastResort.has(i) }
	return slices.Concat(
		slices.DeleteFunc(slices.Clone(changes), isOther),
		slices.DeleteFunc(slices.Clone(changes), s.lastResort.has),
	)
}

// recordIfBest records chosen in s.best if it is the cheapest valid set of changes so far, and reports whether it did.
// A set is valid if it brings the unavailability down to the goal, has no conflicting changes, and passes
// s.acceptable.
func (s *search) recordIfBest(chosen set) bool {
	if !s.reaches(chosen) || !s.isCompatible(chosen) {
		return false
	}
	price := s.fullPrice(chosen)
	isNoImprovement := price >= s.bestPrice-priceTolerance*price
	if isNoImprovement || !s.acceptable(chosen) {
		return false
	}
	s.best = chosen
	s.bestPrice = price
	s.found = true
	return true
}

// isCompatible reports whether no two of the chosen changes conflict. It may evaluate subsets of them.
func (s *search) isCompatible(chosen set) bool { return s.resolveConflicts(chosen) == chosen }

// bySavingPerPrice returns the indexes of the chosen changes, sorted by descending ratio of maxSavings to price.
func (s *search) bySavingPerPrice(chosen set) []int {
	list := chosen.members()
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Compare(s.maxSavings[b]/s.prices[b], s.maxSavings[a]/s.prices[a])
	})
	return list
}

// greedy adds the most cost-effective change until the goal is reached, and then removes the changes that are not
// needed. If it gets stuck, it starts from all changes instead. If those do not reach the goal either, it returns the
// set at which it got stuck.
func (s *search) greedy() set {
	chosen := s.required
	saves := slices.Clone(s.maxSavings)
	for !s.reaches(chosen) && chosen != s.usable {
		missing := s.unavailability(chosen) - s.goal // the gap to the goal; saving more than this is worth nothing
		worth := func(i int) float64 { return min(saves[i], missing) / s.prices[i] }
		i := s.bestAddition(chosen, s.usable, saves, worth)
		helps := saves[i] > 0 // false for NaN, which means that the saving is unknown
		if !helps {
			break // No single change helps, though several together may.
		}
		chosen = chosen.with(i)
	}
	switch {
	case s.reaches(chosen):
		return s.prune(chosen)
	case s.reaches(s.usable):
		return s.prune(s.usable)
	}
	return chosen
}

// bestAddition returns the candidate that is worth the most when added to chosen.
//
// saves[i] is the last known saving of change i. bestAddition updates it for each candidate that it evaluates. worth(i)
// ranks the candidates, and must read the current saves[i]. For example, it may return saves[i] divided by the price.
func (s *search) bestAddition(chosen, candidates set, saves []float64, worth func(i int) float64) int {
	byWorth := func(a, b int) int { return cmp.Compare(worth(a), worth(b)) }
	remaining := candidates.minus(chosen).members()
	upToDate := noChanges // the candidates whose saving on top of chosen is known
	// This is the lazy greedy algorithm. It assumes that savings only shrink as chosen grows. So it updates the saving
	// of just the best candidate. If a candidate is still the best after its update, no other can beat it.
	for {
		best := slices.MaxFunc(remaining, byWorth)
		if upToDate.has(best) {
			return best
		}
		stale := candidates.minus(chosen | upToDate).members()
		slices.SortStableFunc(stale, func(a, b int) int { return byWorth(b, a) })
		if _, known := s.downBySet[chosen.with(best)]; !known && len(stale) > 1 {
			s.prepare(chosen.with(stale[0]), chosen.with(stale[1]))
		}
		saves[best] = s.unavailability(chosen) - s.unavailability(chosen.with(best))
		upToDate = upToDate.with(best)
	}
}

// prune removes each change without which the set still reaches the goal, and returns what is left. It tries the most
// expensive change first and, among equal prices, the one that saves least.
func (s *search) prune(chosen set) set {
	list := chosen.minus(s.required).members()
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.prices[b], s.prices[a]), cmp.Compare(s.maxSavings[a], s.maxSavings[b]))
	})
	for k, i := range list {
		if k%lookAhead == 0 {
			s.prepare(withoutEach(chosen, list[k:min(k+lookAhead, len(list))])...)
		}
		if smaller := chosen.without(i); s.reaches(smaller) {
			chosen = smaller
		}
	}
	return chosen
}

// withoutEach returns, for each of the given changes, chosen without that change.
func withoutEach(chosen set, changes []int) (sets []set) {
	for _, i := range changes {
		sets = append(sets, chosen.without(i))
	}
	return sets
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
	for _, removed := range singlesAndPairs(chosen.minus(s.required)) {
		for _, added := range singlesAndPairs(s.usable.minus(chosen)) {
			to := chosen.minus(removed) | added
			newPrice := s.price(to)
			if newPrice < price-priceTolerance*price && s.couldReach(to) {
				moves = append(moves, move{to: to, price: newPrice})
			}
		}
	}
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(a.price, b.price) })
	var sets []set
	for _, m := range moves[:min(len(moves), maxExchanges)] {
		sets = append(sets, m.to)
	}
	for batch := range slices.Chunk(sets, lookAhead) {
		if s.budgetSpent() >= exactShare {
			break
		}
		s.prepare(batch...)
		if k := slices.IndexFunc(batch, s.reaches); k >= 0 {
			return batch[k]
		}
	}
	return chosen
}

// couldReach reports whether the chosen changes might bring the unavailability down to the goal. It assumes that each
// saves the most that it is known to, with an allowance (synergy) for changes that save more together than apart. This
// estimate is optimistic, and does not evaluate the set.
func (s *search) couldReach(chosen set) bool {
	missing := s.unavailability(noChanges) - s.goal
	for _, i := range chosen.members() {
		missing -= synergy * s.maxSavings[i]
	}
	return missing <= 0
}

// singlesAndPairs returns all subsets with one or two members.
func singlesAndPairs(chosen set) []set {
	var list []set
	members := chosen.members()
	for k, i := range members {
		single := noChanges.with(i)
		list = append(list, single)
		for _, j := range members[k+1:] {
			list = append(list, single.with(j))
		}
	}
	return list
}

// branch searches by branch and bound for the cheapest set that extends chosen with changes from rest, and records it
// in s.best. It gives up when the spent share of the budget reaches giveUpAt.
func (s *search) branch(chosen set, rest []int, giveUpAt float64) {
	price := s.price(chosen)
	if isNoCheaper(price, s.bestPrice) || s.exhausted {
		return
	}
	if s.reaches(chosen) {
		if isNewBest := s.recordIfBest(chosen); isNewBest {
			return // more changes would only cost more
		}
	}
	if len(rest) == 0 {
		return
	}
	if s.budgetSpent() >= giveUpAt {
		s.exhausted = true
		return
	}
	// A change that costs too much by itself cannot help.
	rest = slices.DeleteFunc(slices.Clone(rest), func(i int) bool { return isNoCheaper(price+s.prices[i], s.bestPrice) })
	if len(rest) == 0 || s.isHopeless(chosen, price, rest) {
		return
	}
	next, later := rest[0], rest[1:]
	s.prepare(chosen.with(next), chosen.withAll(later))
	s.branch(chosen.with(next), later, giveUpAt)
	s.branch(chosen, later, giveUpAt)
}

// isHopeless reports whether adding changes from rest to chosen, which has the given price, cannot give a set that
// reaches the goal and is cheaper than s.best. These are the bounds of branch and bound.
func (s *search) isHopeless(chosen set, price float64, rest []int) bool {
	if s.heuristic && price+s.lowerBound(chosen, rest) >= s.bestPrice {
		return true
	}
	// If chosen misses the goal even with all of rest, it also misses it with a part of rest. That rule fails if a
	// change does harm, so trust it only if the set of all changes reaches the goal.
	down := s.unavailability(chosen.withAll(rest))
	isKnown := !math.IsInf(down, 1)
	restMisses := isKnown && down > s.goal
	return restMisses && s.reaches(s.usable)
}

// lowerBound returns the price of closing the gap to the goal if changes could be bought in fractions, as in the
// fractional knapsack problem. rest must be sorted by saving per price. The result is +Inf if rest cannot close the
// gap.
func (s *search) lowerBound(chosen set, rest []int) (price float64) {
	// The changes may save synergy times the sum of their savings, so that sum needs to cover only part of the gap.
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

// breakTies swaps changes for others of the same price as long as that gives a better set, and returns the
// resulting set. A swap must leave the set acceptable, free of conflicts and no more expensive. breakTies returns
// chosen unchanged if the search has found no set or its budget is spent.
func (s *search) breakTies(chosen set) set {
	if !s.found {
		return chosen
	}
	for {
		anySwapped := false
		for _, out := range chosen.minus(s.required).members() {
			if swapped, ok := s.betterSwap(chosen, out); ok {
				chosen = swapped
				anySwapped = true
			}
		}
		if !anySwapped {
			return chosen
		}
	}
}

// betterSwap tries to replace out, one of the chosen changes, with a better change of the same price. A deed that still
// reaches the goal is better than a wish. Otherwise the lower unavailability decides. It returns the first such set that
// is acceptable, free of conflicts and no more expensive. It reports false if there is none, or if the budget is spent.
func (s *search) betterSwap(chosen set, out int) (set, bool) {
	var swaps []set
	for _, in := range s.usable.minus(chosen).members() {
		samePrice := math.Abs(s.prices[in]-s.prices[out]) <= priceTolerance*s.prices[out]
		savesTooLittle := s.maxSavings[in] <= s.maxSavings[out]/2 // not worth an evaluation
		to := chosen.without(out).with(in)
		switch {
		case !samePrice || s.deeds.has(out) && !s.deeds.has(in):
		case s.wishes.has(out) && s.deeds.has(in) && s.couldReach(to), !savesTooLittle:
			swaps = append(swaps, to)
		}
	}
	for k, to := range swaps {
		if s.budgetSpent() >= wholeBudget {
			break
		}
		if k%lookAhead == 0 {
			s.prepare(swaps[k:min(k+lookAhead, len(swaps))]...)
		}
		isLower := s.unavailability(to) < s.unavailability(chosen)*(1-1e-9) // by more than a rounding error
		replacesWish := s.wishes.has(out) && to.minus(chosen)&s.deeds != noChanges
		if !isLower && !(replacesWish && s.reaches(to)) {
			continue
		}
		if !s.isCompatible(to) {
			continue
		}
		costsNoMore := s.fullPrice(to) <= s.fullPrice(chosen)*(1+priceTolerance)
		if costsNoMore && s.acceptable(to) {
			return to, true
		}
	}
	return chosen, false
}
