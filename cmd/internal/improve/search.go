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

// A search looks for the cheapest set of changes that leaves no more than a goal.
type search struct {
	prices    []float64         // of each change, more than 0; those of a set add up
	surcharge func(set) float64 // what a set costs beyond that; nil: nothing
	savers    []float64         // the most that each saves, alone or as the last of all
	rivals    []set             // of each change those that it excludes; nil: none
	goal      float64
	most      int               // changes in a set, where each has the price 1; 0: any number
	down      func(set) float64 // what a set without rivals leaves; +Inf if it cannot be made
	may       func(set) bool    // whether a set that reaches the goal may be chosen
	used      func() float64    // share of what the search may take: the first half is for a proof, the second for a better set

	seen  map[set]float64
	best  set
	low   float64 // price of best
	found bool
	rough bool // sets are passed over that would have to save more than their changes do, taken one by one
	spent bool // not all sets could be looked through
}

// slack is how much more than by themselves changes may save together, before sets of them are passed over.
const slack = 1.1

// mostExchanges is how many are tried for a set.
const mostExchanges = 100

// cheaper is a difference of prices that rounding does not make.
const cheaper = 1e-12

// left is what a set leaves, or the best choice among its rivals.
func (s *search) left(of set) float64 {
	v, known := s.seen[of]
	if !known {
		if with, without := s.divide(of); with != of {
			v = min(s.left(with), s.left(without))
		} else {
			v = s.down(of)
		}
		s.seen[of] = v
	}
	return v
}

// divide takes the first change of a set that has rivals in it, and gives the set without these, and without the change. Where there
// is none, both are the set.
func (s *search) divide(of set) (with, without set) {
	for i, rivals := range s.rivals {
		if of.has(i) && of&rivals != 0 {
			return of &^ rivals, of &^ (1 << i)
		}
	}
	return of, of
}

// settled is the best choice among the rivals of a set.
func (s *search) settled(of set) set {
	with, without := s.divide(of)
	switch {
	case with == of:
		return of
	case s.left(with) <= s.left(without):
		return s.settled(with)
	}
	return s.settled(without)
}

func (s *search) reaches(of set) bool { return s.left(of) <= s.goal }

func (s *search) price(of set) (sum float64) {
	for _, i := range of.members() {
		sum += s.prices[i]
	}
	return sum
}

// charge is the whole price of a set.
func (s *search) charge(of set) float64 {
	if s.surcharge == nil {
		return s.price(of)
	}
	return s.price(of) + s.surcharge(of)
}

func (s *search) all() set { return 1<<len(s.prices) - 1 }

// run finds the set, or else gives all that go together. It is proven if no set is cheaper, as long as each change only helps.
func (s *search) run() (best set, found, proven bool) {
	if s.seen == nil {
		s.seen = map[set]float64{}
	}
	s.low, s.found, s.rough, s.spent = math.Inf(1), false, false, false
	order := s.order(s.all())
	if s.most > 0 {
		if s.low = float64(s.most + 1); s.atLeast(0, order) > float64(s.most) {
			return 0, false, false
		}
	}
	first, all := s.greedy(), s.left(s.all())
	if !s.reaches(first) && !math.IsInf(all, 1) {
		return s.settled(s.all()), false, true
	}
	if !s.reaches(first) {
		return s.settled(first), false, false
	}
	s.take(s.settled(s.exchange(first)))
	if s.rough = s.most > 0 || all > s.goal; !s.rough {
		s.branch(0, order, 0.5)
	}
	if proven = !s.rough && !s.spent; !proven {
		s.rough, s.spent = true, false
		s.branch(0, order, 1)
	}
	return s.calmest(s.best), s.found, proven
}

// take keeps a set if it is the cheapest so far.
func (s *search) take(of set) bool {
	if !s.reaches(of) || s.settled(of) != of {
		return false
	}
	price := s.charge(of)
	if price >= s.low-cheaper*price || !s.may(of) {
		return false
	}
	s.best, s.low, s.found = of, price, true
	return true
}

// order lists changes by what they save for their price, the best first.
func (s *search) order(of set) []int {
	list := of.members()
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(s.savers[b]/s.prices[b], s.savers[a]/s.prices[a]) })
	return list
}

// greedy takes what saves most of what is missing for its price, and then drops what is not needed. Where all changes together have no
// figure it may stop short of the goal.
func (s *search) greedy() set {
	var of set
	saves := slices.Clone(s.savers)
	for !s.reaches(of) && of != s.all() {
		missing := s.left(of) - s.goal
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

// next is the best of what a set has not yet. What a change saved beside fewer others is taken for the most that it saves, so that few are
// tried again; saves is kept up to date.
func (s *search) next(of, among set, saves []float64, worth func(i int) float64) int {
	tried := of
	for {
		best := slices.MaxFunc((among &^ of).members(), func(a, b int) int { return cmp.Compare(worth(a), worth(b)) })
		if tried.has(best) {
			return best
		}
		saves[best], tried = s.left(of)-s.left(of|1<<best), tried|1<<best
	}
}

// prune drops what is not needed, the dearest first.
func (s *search) prune(of set) set {
	list := of.members()
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.prices[b], s.prices[a]), cmp.Compare(s.savers[a], s.savers[b]))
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
		next := s.exchanged(of)
		if next == of {
			return of
		}
		of = s.prune(next)
	}
}

func (s *search) exchanged(of set) set {
	type move struct {
		to    set
		price float64
	}
	var moves []move
	price := s.price(of)
	for _, out := range upToTwo(of) {
		for _, in := range upToTwo(s.all() &^ of) {
			to := of&^out | in
			if p := s.price(to); p < price-cheaper*price && s.couldReach(to) {
				moves = append(moves, move{to, p})
			}
		}
	}
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(a.price, b.price) })
	for _, m := range moves[:min(len(moves), mostExchanges)] {
		if s.used() < 0.5 && s.reaches(m.to) {
			return m.to
		}
	}
	return of
}

// couldReach says whether a set would be enough if each change saved the most that it does.
func (s *search) couldReach(of set) bool {
	missing := s.left(0) - s.goal
	for _, i := range of.members() {
		missing -= slack * s.savers[i]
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

// branch looks through all sets that have some changes and may have the rest, but for those that cost too much or cannot reach the goal.
func (s *search) branch(of set, rest []int, end float64) {
	price := s.price(of)
	if price >= s.low-cheaper*s.low || s.spent {
		return
	}
	if s.reaches(of) && s.take(of) || len(rest) == 0 {
		return
	}
	if s.used() >= end {
		s.spent = true
		return
	}
	least, with := math.Inf(1), of
	for _, i := range rest {
		least, with = min(least, s.prices[i]), with|1<<i
	}
	if price+least >= s.low-cheaper*s.low || s.rough && price+s.atLeast(of, rest) >= s.low {
		return
	}
	if down := s.left(with); down > s.goal && !math.IsInf(down, 1) && s.reaches(s.all()) { // else some do harm
		return
	}
	s.branch(of|1<<rest[0], rest[1:], end)
	s.branch(of, rest[1:], end)
}

// atLeast is what it costs to save what a set leaves above the goal, if the rest could be had in parts. The rest is ordered by its worth.
func (s *search) atLeast(of set, rest []int) (price float64) {
	missing := (s.left(of) - s.goal) / slack
	for _, i := range rest {
		switch {
		case missing <= 0:
			return price
		case s.savers[i] >= missing:
			return price + s.prices[i]*missing/s.savers[i]
		}
		price, missing = price+s.prices[i], missing-s.savers[i]
	}
	return math.Inf(1)
}

// calmest exchanges changes for others of the same price, as long as that leaves less.
func (s *search) calmest(of set) set {
	for changed := s.found; changed; {
		changed = false
		for _, out := range of.members() {
			for _, in := range (s.all() &^ of).members() {
				to := of&^(1<<out) | 1<<in
				same := math.Abs(s.prices[in]-s.prices[out]) <= cheaper*s.prices[out]
				if !same || s.savers[in] <= s.savers[out]/2 || s.used() >= 1 || s.left(to) >= s.left(of)*(1-1e-9) {
					continue
				}
				if s.settled(to) == to && s.charge(to) <= s.charge(of)*(1+cheaper) && s.may(to) {
					of, changed = to, true
					break
				}
			}
		}
	}
	return of
}

// indexes are those of a list of n.
func indexes(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}
