package structure

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// A Block is a random variable with several values that is independent of the other blocks: the condition of a part, the number
// of live bad deploys of a service, how many members of a population work, or what is seen of a dependence group. Value 0 is
// that of the start, when nothing has failed. In the diagram a block is a row of bits, see Encode.
type Block struct {
	renewal.Process     // its values in the long run
	First           int // its first variable

	// Exactly one of these is set; the others are model.None or nil.
	Part, Deploys int // indexes in the system
	Group         *Group
	Population    *Population

	Conditions []model.Condition // of a part: by value
	ValueOf    []int             // of a part: by state of its automaton
	Coin       int               // of deploys with the values none and some: the variable that a request is not hit; 0: there is none

	bits       []bdd.Ref
	definition *model.Part
}

// Observable says which conditions of a part its users distinguish beyond the answer to a single request.
type Observable uint8

// What can be observed.
const (
	ObservesStale Observable = 1 << iota // as different from up
	ObservesLost                         // as different from down
)

// Observe returns a condition as it looks to the users.
func (o Observable) Observe(c model.Condition) model.Condition {
	switch {
	case c == model.Stale && o&ObservesStale == 0:
		return model.Up
	case c == model.Lost && o&ObservesLost == 0:
		return model.Down
	}
	return c
}

// NewBlock returns the block of a part. States of its automaton that look alike are one value.
func NewBlock(sys *model.System, part int, o Observable) *Block {
	p := &sys.Parts[part]
	b := &Block{Part: part, Deploys: model.None, Conditions: []model.Condition{model.Up}, definition: p}
	for _, state := range p.Automaton.States {
		c := o.Observe(state.Condition)
		if !slices.Contains(b.Conditions, c) {
			b.Conditions = append(b.Conditions, c)
		}
		b.ValueOf = append(b.ValueOf, slices.Index(b.Conditions, c))
	}
	if p.Static != nil {
		b.Pi = []float64{p.Static.P, p.Static.Q}
	} else {
		b.Process = b.Lump(renewal.LongRun(&p.Automaton))
	}
	return b
}

// Lump turns a process over the states of a part into one over the values of its block.
func (b *Block) Lump(states renewal.Process) renewal.Process {
	p := renewal.Process{Pi: make([]float64, len(b.Conditions))}
	for i, pi := range states.Pi {
		p.Pi[b.ValueOf[i]] += pi
	}
	for _, m := range states.Moves {
		m.From, m.To = b.ValueOf[m.From], b.ValueOf[m.To]
		if i := slices.IndexFunc(p.Moves, func(n renewal.Move) bool { return n.From == m.From && n.To == m.To }); i >= 0 {
			p.Moves[i].Rate += m.Rate
		} else if m.From != m.To {
			p.Moves = append(p.Moves, m)
		}
	}
	return p
}

// addBlock gives a block its variables. One with a single value needs none.
func (s *Structure) addBlock(b *Block) {
	if len(b.Pi) > 1 {
		b.First = s.M.Vars()
		b.bits = s.M.Group(len(b.Pi) - 1)
		s.Coins, s.Blocks = append(s.Coins, make([]bdd.Prob, len(b.bits))...), append(s.Blocks, b)
	}
}

// Encode codes a choice with the given weights by independent bits: bit i says that the choice is the i-th, given that it is none before.
func Encode(weights []float64) []bdd.Prob {
	bits := make([]bdd.Prob, len(weights)-1)
	rest := weights[len(bits)]
	for i := len(bits) - 1; i >= 0; i-- {
		bits[i] = bdd.Prob{P: 1}
		if all := weights[i] + rest; all > 0 {
			bits[i] = bdd.Prob{P: weights[i] / all, Q: rest / all}
			rest = all
		}
	}
	return bits
}

// When returns the function that a block has one of the values for which in holds.
func (s *Structure) When(b *Block, in func(value int) bool) bdd.Ref {
	f := Constant(in(len(b.bits)))
	for i, bit := range slices.Backward(b.bits) {
		f = s.M.Ite(bit, Constant(in(i)), f)
	}
	return f
}

// Constant returns the function that is always true, or always false.
func Constant(b bool) bdd.Ref {
	if b {
		return bdd.True
	}
	return bdd.False
}

// Cases returns the cofactors of f for each value of a block at its top, in dst.
func (s *Structure) Cases(f bdd.Ref, b *Block, dst []bdd.Ref) []bdd.Ref {
	return s.M.Cases(f, b.First, len(b.bits), dst)
}

// Support lists the blocks that some functions depend on, from the top.
func (s *Structure) Support(functions ...bdd.Ref) (blocks []*Block) {
	for _, v := range s.M.Support(functions...) {
		if b := s.BlockOf[v]; b != nil && (blocks == nil || blocks[len(blocks)-1] != b) {
			blocks = append(blocks, b)
		}
	}
	return blocks
}

// Vars returns the probabilities of all variables, given those of the coins and of the values of each block.
func (s *Structure) Vars(coins []bdd.Prob, pi func(*Block) []float64) []bdd.Prob {
	vars := slices.Clone(coins)
	for _, b := range s.Blocks {
		copy(vars[b.First:], Encode(pi(b)))
	}
	return vars
}

// Weigh prepares the probabilities of functions, given those of the values of each block.
func (s *Structure) Weigh(pi func(*Block) []float64) *bdd.Weights {
	return s.M.Weigh(s.Vars(s.Coins, pi))
}

// WeighLossless is Weigh where no call is lost on its way.
func (s *Structure) WeighLossless(pi func(*Block) []float64) *bdd.Weights {
	return s.M.Weigh(s.Vars(s.CoinsLosing(0), pi))
}

// LongRun returns the probabilities of the values of a block in the long run.
func LongRun(b *Block) []float64 { return b.Pi }

// Perfect returns the probabilities of the values of a block that never fails.
func Perfect(b *Block) []float64 { return b.Always(0) }

// Always returns the probabilities of the values of a block that is certain to have one of them.
func (b *Block) Always(value int) []float64 {
	pi := make([]float64, len(b.Pi))
	pi[value] = 1
	return pi
}

// Failed returns the probability of all values but the first.
func Failed(pi []float64) float64 { return process.Sum(pi[1:]) }

// Member returns the block of one member of a population, and any other block itself.
func (b *Block) Member() *Block {
	if b.Population != nil {
		return b.Population.One
	}
	return b
}

// Parts lists the parts that a block stands for; deploys have none.
func (b *Block) Parts() []int {
	switch {
	case b.Group != nil:
		return b.Group.Parts
	case b.Population != nil:
		return b.Population.Parts
	case b.Part != model.None:
		return []int{b.Part}
	}
	return nil
}

// IsCertain reports whether only one value of a block has a probability.
func (b *Block) IsCertain() bool {
	positive := func(p float64) bool { return p > 0 }
	first := slices.IndexFunc(b.Pi, positive)
	return first >= 0 && !slices.ContainsFunc(b.Pi[first+1:], positive)
}

// IsStatic reports whether a block stands for parts that are known by a probability alone, and are up or down from the start.
func (b *Block) IsStatic() bool {
	return b.Member().definition != nil && b.Member().definition.Static != nil
}

// IsDrawn reports whether chance decides about a block once, at the start.
func (b *Block) IsDrawn() bool { return b.IsStatic() && !b.Member().IsCertain() }

// IsRepaired reports whether a block can return to its first value.
func (b *Block) IsRepaired() bool {
	return b.Member().definition == nil || b.Member().definition.Automaton.Renews()
}

// IsDated reports whether the probabilities of a block follow a calendar of planned work or inspections.
func (b *Block) IsDated() bool { return b.Group != nil && len(b.Group.Maintenances) > 0 }

// IsCell reports whether a block is a dependence group that shares domains with others.
func (b *Block) IsCell() bool { return b.Group != nil && b.Group.Around != nil }
