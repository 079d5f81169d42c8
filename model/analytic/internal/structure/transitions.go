package structure

import (
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/mdd"

	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// Moves has the moves of each block between its values, by the block's first variable.
type Moves [][]renewal.Move

// MovesOf returns the moves of all blocks, calling of for each block.
func (s *Structure) MovesOf(of func(*Block) []renewal.Move) Moves {
	moves := make(Moves, s.M.Vars())
	for _, b := range s.Blocks {
		moves[b.First] = of(b)
	}
	return moves
}

// ExitRates returns a function that tells how often per second f ceases to hold: the sum, over all moves of blocks, of their frequency
// times the probability that f holds before the move and not after it. The moves may be replaced whenever the weights change.
func (s *Structure) ExitRates(w *bdd.Weights, moves *Moves) func(f bdd.Ref) float64 {
	var given []bdd.Ref
	return w.Sum(func(first int, f bdd.Ref) float64 {
		rate := 0.0
		if len((*moves)[first]) > 0 {
			given = s.Cases(f, s.BlockOf[first], given)
		}
		for _, m := range (*moves)[first] {
			rate += m.Rate * w.Diff(given[m.From], given[m.To])
		}
		return rate
	})
}

// Under returns the weights, and the result of ExitRates for them, when each block b follows the process of(b).
func (s *Structure) Under(of func(*Block) renewal.Process) (*bdd.Weights, func(f bdd.Ref) float64) {
	moves := make(Moves, s.M.Vars())
	w := s.Weigh(func(b *Block) []float64 {
		p := of(b)
		moves[b.First] = p.Moves
		return p.Pi
	})
	return w, s.ExitRates(w, &moves)
}

// Reversed returns a copy of moves with From and To swapped.
func Reversed(moves []renewal.Move) []renewal.Move {
	return lists.Map(moves, func(m renewal.Move) renewal.Move { return renewal.Move{From: m.To, To: m.From, Rate: m.Rate} })
}

// Rated returns the moves in sums.Keys, each with its total in sums as its Rate.
func Rated(sums value.Sums[renewal.Move]) []renewal.Move {
	return lists.Tabulate(len(sums.Keys), func(i int) renewal.Move {
		return renewal.Move{From: sums.Keys[i].From, To: sums.Keys[i].To, Rate: sums.Totals[i]}
	})
}

// Flows groups the transitions of a Markov chain into classes of type K. It can then compute the frequency of each class under any number
// of state distributions.
type Flows[K comparable] struct {
	classes     value.Sums[K]
	transitions []transition
}

type transition struct {
	from, class int
	rate        float64
}

// Add records in class a transition that leaves the state from at the given rate.
func (f *Flows[K]) Add(class K, from int, rate float64) {
	f.transitions = append(f.transitions, transition{from, f.classes.Add(class, 0), rate})
}

// Under returns the frequency of each class, given the probabilities of the states.
func (f *Flows[K]) Under(p []float64) value.Sums[K] {
	sums := value.Sums[K]{Keys: f.classes.Keys, Totals: make([]float64, len(f.classes.Keys))}
	for _, t := range f.transitions {
		sums.Totals[t.class] += p[t.from] * t.rate
	}
	return sums
}

// Preserved reports whether no move in moves can turn f from true to false, whatever the values of the other blocks.
func (s *Structure) Preserved(f bdd.Ref, moves map[*Block][]renewal.Move) bool {
	blocks := s.Support(f)
	return s.ByBlocks(f, blocks).Preserved(func(i int) []renewal.Move { return moves[blocks[i]] })
}

// ByBlocks converts f, a function of states, into a diagram with one variable for each of blocks, its Support.
func (s *Structure) ByBlocks(f bdd.Ref, blocks []*Block) *mdd.Diagram {
	index := lists.Positions(blocks)
	return mdd.New(f, len(blocks), func(f bdd.Ref) (int, []bdd.Ref) {
		b := s.BlockOf[s.M.Top(f)]
		return index[b], s.Cases(f, b, nil)
	})
}

// MostPairs is the recommended budget for ThenNot: the initial value of its counter left.
const MostPairs = 1 << 20

// ThenNot returns the probability that the function now is true at one time and the function then is false at a later time. For a block b
// that may change in between, joint[b][i][j] is the probability of value i at first and j later. Any other block keeps its value, with
// the distribution pi(b). Each pair of functions visited decrements *left. The result is invalid if *left reaches 0.
func (s *Structure) ThenNot(now, then bdd.Ref, joint map[*Block][][]float64, pi func(*Block) []float64, left *int) float64 {
	rank, lastChanging := map[int]int{}, 0
	for i, v := range s.M.Support(now, then) {
		if rank[v] = i; joint[s.BlockOf[v]] != nil {
			lastChanging = i
		}
	}
	known := map[[2]bdd.Ref]float64{}
	var prob func(now, then bdd.Ref) float64
	prob = func(now, then bdd.Ref) float64 {
		p, done := known[[2]bdd.Ref{now, then}]
		top := s.M.Top(now)
		if other := s.M.Top(then); top < 0 || other >= 0 && rank[other] < rank[top] {
			top = other
		}
		switch {
		case done || now == bdd.False || then == bdd.True || *left <= 0 || now == then && rank[top] > lastChanging:
			return p
		case top < 0:
			return 1
		}
		*left--
		b := s.BlockOf[top]
		ifNow, ifThen := s.Cases(now, b, nil), s.Cases(then, b, nil)
		if joint[b] == nil {
			for i, q := range pi(b) {
				p += q * prob(ifNow[i], ifThen[i])
			}
		}
		for i, row := range joint[b] {
			for j, q := range row {
				if q > 0 {
					p += q * prob(ifNow[i], ifThen[j])
				}
			}
		}
		known[[2]bdd.Ref{now, then}] = p
		return p
	}
	return prob(now, then)
}
