package markov

import (
	"cmp"
	"fmt"
)

// A Space is a chain together with what its states mean.
type Space[S comparable] struct {
	*Chain
	States []S // the meaning of state i; States[0] is the initial one
}

// Where returns the set of states for which in holds.
func (sp *Space[S]) Where(in func(S) bool) Set {
	set := make(Set, len(sp.States))
	for i, s := range sp.States {
		set[i] = in(s)
	}
	return set
}

// Explore finds all states that can be reached from the initial one, breadth first, and the transitions between them.
//
// next calls emit once for every transition out of s. Several transitions to the same state add up; one of rate 0 or to s itself is
// ignored. next must give the same answer whenever it is asked, but may stop short once the context of opts has ended.
//
// A state is any comparable value; small ones (a uint64, a short array of bytes) keep a big chain small. States that differ only by
// a symmetry (which of several like parts is down) are lumped by giving all of them one name: let next emit a canonical
// representative, for instance the sorted one, or count parts instead of listing them. Twenty machines are 2^20 states one by one
// and 21 states as a count. This is exact if the symmetric states lead to symmetric states at the same total rates.
//
// The error wraps ErrSize or the error of the context, or tells what is wrong with a rate.
func Explore[S comparable](initial S, next func(s S, emit func(to S, rate float64)), opts Options) (*Space[S], error) {
	return ExploreFrom([]S{initial}, next, opts)
}

// ExploreFrom is Explore from several states, which come first and in their order.
func ExploreFrom[S comparable](initial []S, next func(s S, emit func(to S, rate float64)), opts Options) (*Space[S], error) {
	x := explorer[S]{builder: newBuilder(opts.withDefaults()), index: map[S]int32{}}
	for _, s := range initial {
		x.find(s)
	}
	emit := x.emit
	for i := 0; i < len(x.states) && x.err == nil; i++ {
		next(x.states[i], emit)
		if x.err == nil {
			x.err = x.end()
		}
	}
	if err := cmp.Or(x.err, x.opts.Context.Err()); err != nil {
		return nil, err
	}
	return &Space[S]{Chain: &x.chain, States: x.states}, nil
}

type explorer[S comparable] struct {
	*builder
	states []S
	index  map[S]int32
	emits  int
	err    error
}

// find returns the number of a state, a new one where it is met for the first time.
func (x *explorer[S]) find(s S) int32 {
	i, known := x.index[s]
	if !known {
		i = int32(len(x.states))
		x.index[s] = i
		x.states = append(x.states, s)
	}
	return i
}

const pollEmits = 1 << 8 // transitions between looks at the context

// emit looks at the context by transitions, not by rows: those of a wide state
// can take longer than whole chains.
func (x *explorer[S]) emit(to S, rate float64) {
	if x.emits%pollEmits == 0 && x.err == nil {
		x.err = x.opts.Context.Err()
	}
	x.emits++
	if x.err != nil || rate == 0 {
		return
	}
	if err := x.add(x.find(to), rate); err != nil {
		x.err = fmt.Errorf("%w, from state %v to %v", err, x.states[x.chain.Len()], to)
	} else if len(x.states) > x.opts.MaxStates {
		x.err = fmt.Errorf("%w: more than %d states", ErrSize, x.opts.MaxStates)
	}
}

// A Jump is a Shift that is given by a function of the states, for ExplorePeriodic.
type Jump[S comparable] struct {
	At   float64                               // since the start of the period
	Kind string                                // jumps of the same kind have the same effect, which is worked out once
	Next func(s S, emit func(to S, p float64)) // emits the states that s jumps to, with their probabilities
}

// ExplorePeriodic is Explore for a chain that also jumps at fixed times of a period. It finds the states as if each jump could happen
// at any time, and returns the shift of each jump.
func ExplorePeriodic[S comparable](initial S, next func(s S, emit func(to S, rate float64)), jumps []Jump[S], opts Options) (*Space[S], []Shift, error) {
	var kinds []Jump[S]
	rows := map[string][]Row{}
	for _, j := range jumps {
		if _, known := rows[j.Kind]; !known {
			kinds, rows[j.Kind] = append(kinds, j), nil
		}
	}
	space, err := Explore(initial, func(s S, emit func(S, float64)) {
		next(s, emit)
		for _, j := range kinds {
			j.Next(s, emit)
		}
	}, opts)
	if err == nil {
		space, err = ExploreFrom(space.States, next, opts)
	}
	if err != nil {
		return nil, nil, err
	}
	index := space.Index()
	for _, j := range kinds {
		for _, s := range space.States {
			var row Row
			j.Next(s, func(to S, p float64) { row.To, row.Prob = append(row.To, int32(index[to])), append(row.Prob, p) })
			rows[j.Kind] = append(rows[j.Kind], row)
		}
	}
	shifts := make([]Shift, len(jumps))
	for i, j := range jumps {
		shifts[i] = Shift{j.At, rows[j.Kind]}
	}
	return space, shifts, nil
}

// Index maps each state to its number.
func (sp *Space[S]) Index() map[S]int {
	index := make(map[S]int, len(sp.States))
	for i, s := range sp.States {
		index[s] = i
	}
	return index
}

// Redirect returns the chain that is reached from some states of c if each transition leads to the state via(from, to) instead. A transition
// for which via returns from is left out. The States of the result are those of c, first the given ones.
func (c *Chain) Redirect(states []int, via func(from, to int) int, opts Options) (*Space[int], error) {
	return ExploreFrom(states, func(i int, emit func(int, float64)) {
		for j, rate := range c.From(i) {
			emit(via(i, j), rate)
		}
	}, opts)
}

// Only returns the chain of some states of c and those that they lead to, with only the transitions for which keep holds. See Redirect.
func (c *Chain) Only(states []int, keep func(from, to int) bool, opts Options) (*Space[int], error) {
	return c.Redirect(states, func(from, to int) int {
		if keep(from, to) {
			return to
		}
		return from
	}, opts)
}
