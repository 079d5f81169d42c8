package markov

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
)

// The reasons why a chain cannot be built or solved. Test for them with errors.Is.
var (
	ErrSize    = errors.New("there are too many combinations of failures")
	errRate    = errors.New("not a rate")
	errInitial = errors.New("not an initial distribution")
	errTime    = errors.New("not a time")
	ErrRange   = errors.New("rates so far apart that the result is outside the range of floating point")
	ErrWork    = errors.New("the calculation would take too long")
)

// Options limit the size of a chain, and can cancel a calculation. The zero value allows chains of about 4 GB.
type Options struct {
	MaxStates      int             // 0 means 10 million
	MaxTransitions int             // 0 means 300 million
	Context        context.Context // cancels long calculations; may be nil
}

// withDefaults returns o with its unset fields replaced by their defaults: 10 million states, 300 million transitions
// and the background context. It also limits MaxStates to the range of an int32.
func (o Options) withDefaults() Options {
	if o.MaxStates <= 0 {
		o.MaxStates = 10_000_000
	}
	o.MaxStates = min(o.MaxStates, math.MaxInt32) // states are stored as int32
	if o.MaxTransitions <= 0 {
		o.MaxTransitions = 300_000_000
	}
	if o.Context == nil {
		o.Context = context.Background()
	}
	return o
}

// A Chain is a continuous-time Markov chain on the states 0 to Len()-1. It is immutable, and safe for concurrent use.
type Chain struct {
	// The transitions are stored by source state, as compressed sparse rows.
	start []int // the transitions out of state i are at the positions start[i] to start[i+1]-1
	to    []int32
	rate  []float64
}

// Len returns the number of states.
func (c *Chain) Len() int { return len(c.start) - 1 }

// Transitions returns the number of ordered pairs of different states that have a rate above 0.
func (c *Chain) Transitions() int { return len(c.to) }

// Row returns the successors of state i in ascending order, and the rates to them. The caller must not change the
// slices.
func (c *Chain) Row(i int) (to []int32, rate []float64) {
	a, b := c.start[i], c.start[i+1]
	return c.to[a:b:b], c.rate[a:b:b] // the capacity keeps an append from overwriting the next row
}

// A Transition leads from one state to another at a rate.
type Transition struct {
	From, To int
	Rate     float64
}

// From iterates over the successors of state i in ascending order, and the rates to them.
func (c *Chain) From(i int) iter.Seq2[int, float64] {
	return func(yield func(int, float64) bool) {
		for e := c.start[i]; e < c.start[i+1]; e++ {
			if !yield(int(c.to[e]), c.rate[e]) {
				return
			}
		}
	}
}

// All iterates over all transitions, ordered by the state that they leave.
func (c *Chain) All() iter.Seq[Transition] {
	return func(yield func(Transition) bool) {
		for i := range c.Len() {
			for j, rate := range c.From(i) {
				if !yield(Transition{From: i, To: j, Rate: rate}) {
					return
				}
			}
		}
	}
}

// ExitRate returns the total rate of the transitions out of state i.
func (c *Chain) ExitRate(i int) float64 {
	_, rate := c.Row(i)
	return sum(rate)
}

// eachTransition calls visit for every transition of the chain.
func (c *Chain) eachTransition(visit func(from, to int32, rate float64)) {
	for i := range c.Len() {
		to, rate := c.Row(i)
		for e, j := range to {
			visit(int32(i), j, rate[e])
		}
	}
}

// A Digest is a hash that identifies a chain.
type Digest [sha256.Size]byte

// Digest returns a hash of all transitions of the chain.
func (c *Chain) Digest() Digest {
	sum := sha256.New()
	var text []byte // the encoding of one row: its length, and then each successor and rate
	for i := range c.Len() {
		to, rate := c.Row(i)
		text = binary.LittleEndian.AppendUint32(text[:0], uint32(len(to)))
		for e, j := range to {
			text = binary.LittleEndian.AppendUint32(text, uint32(j))
			text = binary.LittleEndian.AppendUint64(text, math.Float64bits(rate[e]))
		}
		sum.Write(text)
	}
	return Digest(sum.Sum(nil))
}

// columns stores transitions by destination state, as compressed sparse columns.
type columns struct {
	start []int // the transitions into state j are at the positions start[j] to start[j+1]-1
	from  []int32
	rate  []float64
}

// newColumns sorts the transitions between n states by destination. forEach must pass every transition to visit.
// newColumns calls forEach twice.
func newColumns(n int, forEach func(visit func(from, to int32, rate float64))) columns {
	c := columns{start: make([]int, n+1)}
	// This is a counting sort. Count the transitions into each state, then turn the counts into start positions.
	forEach(func(_, to int32, _ float64) { c.start[to+1]++ })
	for j := range n {
		c.start[j+1] += c.start[j]
	}
	free := slices.Clone(c.start) // the next free position in each column
	c.from = make([]int32, c.start[n])
	c.rate = make([]float64, c.start[n])
	forEach(func(from, to int32, rate float64) {
		c.from[free[to]] = from
		c.rate[free[to]] = rate
		free[to]++
	})
	return c
}

// A Set is a set of states. It holds, for each state, whether the state is a member.
type Set []bool

// Split returns the sum of p over the states in the set, and the sum over the other states.
func (s Set) Split(p []float64) (in, out float64) {
	var a, b kahanSum
	for i, v := range p {
		if s[i] {
			a.add(v)
		} else {
			b.add(v)
		}
	}
	return a.value(), b.value()
}

// An edge is a transition of the row being built.
type edge struct {
	to   int32
	rate float64
}

// A builder builds a chain one row at a time. A row holds the transitions out of one state.
type builder struct {
	chain Chain
	row   []edge // the current row
	opts  Options
}

// newBuilder returns a builder, which assembles a Markov chain from the transitions of one state after another. opts
// must already have its defaults.
func newBuilder(opts Options) *builder {
	return &builder{chain: Chain{start: []int{0}}, opts: opts}
}

// add adds a transition from the state that b is currently building to the state to. It ignores a rate of 0, and
// returns an error for a rate that is negative or not finite.
func (b *builder) add(to int32, rate float64) error {
	valid := rate >= 0 && rate <= math.MaxFloat64 // false for NaN
	if !valid {
		return fmt.Errorf("%w: got %v, expected a finite number that is not negative", errRate, rate)
	}
	if rate > 0 {
		b.row = append(b.row, edge{to: to, rate: rate})
	}
	return nil
}

// endRow appends the current row to the chain and starts the next one. It merges transitions to the same state, and
// drops self-loops. It returns an error if the total rate overflows or the chain has too many transitions.
func (b *builder) endRow() error {
	c := &b.chain
	self := int32(c.Len()) // the state that this row belongs to
	first := len(c.to)     // the position at which this row starts
	slices.SortFunc(b.row, func(x, y edge) int { return int(x.to) - int(y.to) })
	for _, e := range b.row {
		if e.to == self { // a self-loop has no effect
			continue
		}
		if last := len(c.to) - 1; last >= first && c.to[last] == e.to {
			c.rate[last] += e.rate // this row already has a transition to that state
		} else {
			c.to = append(c.to, e.to)
			c.rate = append(c.rate, e.rate)
		}
	}
	b.row = b.row[:0]
	c.start = append(c.start, len(c.to))
	if math.IsInf(c.ExitRate(int(self)), 0) {
		return fmt.Errorf("%w: a state is left at a total rate beyond %g", errRate, math.MaxFloat64)
	}
	if len(c.to) > b.opts.MaxTransitions {
		return fmt.Errorf("%w: more than %d transitions", ErrSize, b.opts.MaxTransitions)
	}
	return nil
}

// startDistribution returns a copy of p that is scaled to add up to 1. It returns an error if p is not a probability
// distribution over the states. For nil it returns the distribution that is concentrated in state 0.
func (c *Chain) startDistribution(p []float64) ([]float64, error) {
	if p == nil {
		p = make([]float64, c.Len())
		p[0] = 1
		return p, nil
	}
	if len(p) != c.Len() {
		return nil, fmt.Errorf("%w: got %d probabilities, expected one for each of %d states",
			errInitial, len(p), c.Len())
	}
	for i, v := range p {
		if v < 0 || math.IsNaN(v) {
			return nil, fmt.Errorf("%w: state %d has probability %v", errInitial, i, v)
		}
	}
	const tolerance = 1e-9
	total := sum(p)
	addsUpToOne := math.Abs(total-1) <= tolerance // false for NaN
	if !addsUpToOne {
		return nil, fmt.Errorf("%w: the probabilities add up to %v, expected 1", errInitial, total)
	}
	p = slices.Clone(p)
	scale(p, 1/total)
	return p, nil
}
