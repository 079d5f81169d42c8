package structure

import "nines/model/bdd"

// TwoTimes calculates the probability that one Boolean function is true now and another is false at a later time. An
// example is the probability that a service is up now and down a minute later.
//
// The calculation branches on the values of one [Block] after another. Each branch leaves a pair of simpler functions.
// TwoTimes remembers these pairs, so that it is cheap to repeat the calculation with other distributions. After a
// change to some blocks, it recalculates only the pairs that depend on them.
type TwoTimes struct {
	s       *Structure
	changes func(*Block) bool      // whether a block may have another value at the later time
	pi      func(*Block) []float64 // the distribution of a block that keeps its value

	rank         []int // numbers the variables of the two functions 1, 2, ... from the top; 0 for any other variable
	lastChanging int   // the rank of the last variable whose block may change
	pairs        map[pairKey]*functionPair
	root         *functionPair
	never        functionPair // represents all pairs with probability 0
	always       functionPair // the pair of true and false

	joint [][][]float64 // by the first variable of a block: its joint distribution

	// Each call of Probability is a round, and each pair records the round in which it was last calculated. A pair
	// depends only on blocks of its own rank or higher. So setting a block of rank 3 makes the pairs of ranks 1 to 3
	// out of date, and the other pairs stay valid.
	round          int   // the current round
	validSince     []int // by rank: a pair that was calculated in an earlier round is out of date
	highestRankSet int   // the highest rank of any block that was passed to Set since the last call of Probability
}

// A pairKey holds the function that must be true now and the function that must be false later.
type pairKey struct{ now, then bdd.Ref }

// A functionPair holds what remains of the two functions once the values of some leading blocks are fixed.
type functionPair struct {
	block         *Block          // the first block that either depends on; nil if the probability is constant
	rank          int             // the rank of the first variable that either depends on
	ifNow, ifThen []bdd.Ref       // by the value of block: what remains of each of the two functions
	next          []*functionPair // caches the results of successor
	probability   float64
	round         int // the round in which probability was calculated
}

// NewTwoTimes returns a calculator for the probability that the function now is true at one time, and the function
// later is false at a later time.
//
// changes(b) reports whether block b may change in between. Such a block must get its distribution from Set. Any other
// block keeps its value, with the distribution pi(b).
func (s *Structure) NewTwoTimes(now, later bdd.Ref, changes func(*Block) bool, pi func(*Block) []float64) *TwoTimes {
	support := s.M.Support(now, later)
	t := &TwoTimes{
		s:              s,
		changes:        changes,
		pi:             pi,
		rank:           make([]int, s.M.Vars()),
		pairs:          map[pairKey]*functionPair{},
		always:         functionPair{probability: 1},
		joint:          make([][][]float64, s.M.Vars()),
		validSince:     make([]int, len(support)+1),
		highestRankSet: len(support),
	}
	for i, v := range support {
		t.rank[v] = i + 1
		if changes(s.BlockOf[v]) {
			t.lastChanging = i + 1
		}
	}
	t.root = t.pairOf(now, later)
	return t
}

// Set gives b the joint distribution joint, in which joint[i][j] is the probability of value i now and j later.
func (t *TwoTimes) Set(b *Block, joint [][]float64) {
	t.joint[b.First] = joint
	for i := range b.bits {
		t.highestRankSet = max(t.highestRankSet, t.rank[b.First+i])
	}
}

// Probability returns the probability that the first function is true now and the second is false later, under the
// distributions that were last set.
//
// *left limits the work. Probability decrements it for each pair of functions that it calculates. Once *left reaches 0,
// this result and all later ones are invalid.
func (t *TwoTimes) Probability(left *int) float64 {
	t.round++
	// The pairs up to highestRankSet may depend on a changed distribution, so they must be calculated again.
	for rank := range t.highestRankSet + 1 {
		t.validSince[rank] = t.round
	}
	t.highestRankSet = 0
	return t.probabilityOf(t.root, left)
}

// pairOf returns the pair of two functions, and creates it if it is new. It returns &t.never if the first cannot be
// true while the second is false, and &t.always if that is certain.
func (t *TwoTimes) pairOf(now, later bdd.Ref) *functionPair {
	if now == bdd.False || later == bdd.True {
		return &t.never
	}
	key := pairKey{now: now, then: later}
	if p, known := t.pairs[key]; known {
		return p
	}
	top := t.earlier(t.s.M.Top(now), t.s.M.Top(later)) // the variable to branch on
	bothConstant := top < 0
	if bothConstant {
		return &t.always
	}
	// A function cannot turn from true to false if none of its blocks can change.
	if now == later && t.rank[top] > t.lastChanging {
		return &t.never
	}
	b := t.s.BlockOf[top]
	p := &functionPair{block: b, rank: t.rank[top], ifNow: t.s.Cases(now, b, nil), ifThen: t.s.Cases(later, b, nil)}
	combinations := len(p.ifNow)
	if t.changes(b) {
		combinations *= len(p.ifThen)
	}
	p.next = make([]*functionPair, combinations)
	t.pairs[key] = p
	return p
}

// earlier returns whichever of the variables a and b comes first in the diagram. A negative argument represents a
// constant function, which has no variable. The result is negative if both are.
func (t *TwoTimes) earlier(a, b int) int {
	switch {
	case a < 0:
		return b
	case b < 0:
		return a
	case t.rank[b] < t.rank[a]:
		return b
	}
	return a
}

// probabilityOf returns the probability that the first function of p is true now and the second is false later. It
// reuses the result stored in p if that is still valid, and otherwise decrements *left and calculates it.
func (t *TwoTimes) probabilityOf(p *functionPair, left *int) float64 {
	isConstant := p.block == nil
	isUpToDate := p.round >= t.validSince[p.rank]
	if isConstant || isUpToDate || *left <= 0 {
		return p.probability
	}
	*left--
	sum := 0.0
	if joint := t.joint[p.block.First]; joint == nil { // the block keeps its value
		for value, q := range t.pi(p.block) {
			slot := value
			sum += q * t.probabilityOf(t.successor(p, slot, value, value), left)
		}
	} else {
		for valueNow, row := range joint {
			for valueLater, q := range row {
				if q > 0 {
					slot := valueNow*len(row) + valueLater
					sum += q * t.probabilityOf(t.successor(p, slot, valueNow, valueLater), left)
				}
			}
		}
	}
	p.probability = sum
	p.round = t.round
	return sum
}

// successor returns what remains of p if its block has the given values now and later. It caches the result in
// p.next[slot], so each combination of values needs a slot of its own.
func (t *TwoTimes) successor(p *functionPair, slot, valueNow, valueLater int) *functionPair {
	if p.next[slot] == nil {
		p.next[slot] = t.pairOf(p.ifNow[valueNow], p.ifThen[valueLater])
	}
	return p.next[slot]
}
