package markov

import (
	"cmp"
	"fmt"
	"slices"
)

// A Space is a chain together with the values that its states represent.
type Space[S comparable] struct {
	*Chain
	States []S // the value of each state; States[0] is the initial state
}

// Where returns the set of states for which in is true.
func (sp *Space[S]) Where(in func(S) bool) Set {
	set := make(Set, len(sp.States))
	for i, s := range sp.States {
		set[i] = in(s)
	}
	return set
}

// Explore builds the chain of all states that can be reached from the initial state, by breadth-first search.
//
// next must call emit once for every transition out of s. Transitions to the same state add up. Transitions with a rate
// of 0, or to s itself, are ignored. next must be deterministic, but it may stop early once opts.Context is canceled.
//
// A state can be any comparable value. Small values, such as a uint64 or a short byte array, save memory in a large
// chain.
//
// To lump symmetric states, let next emit one canonical value for all of them. For example, count the failed machines
// instead of listing them, and twenty machines need 21 states instead of 2^20. Lumping is exact if symmetric states
// lead to symmetric states at the same total rates.
//
// The error wraps ErrSize or the error of the context, or describes an invalid rate.
func Explore[S comparable](initial S, next func(s S, emit func(to S, rate float64)), opts Options) (*Space[S], error) {
	return ExploreFrom([]S{initial}, next, opts)
}

// ExploreFrom is like Explore, but starts from several states. They are the first states of the result, in order.
func ExploreFrom[S comparable](
	initial []S, next func(s S, emit func(to S, rate float64)), opts Options,
) (*Space[S], error) {
	x := explorer[S]{builder: newBuilder(opts.withDefaults()), index: map[S]int32{}}
	for _, s := range initial {
		x.numberOf(s)
	}
	emit := x.emit
	for i := 0; i < len(x.states) && x.err == nil; i++ {
		next(x.states[i], emit)
		if x.err == nil {
			x.err = x.endRow() // finish the transitions of state i
		}
	}
	if err := cmp.Or(x.err, x.opts.Context.Err()); err != nil {
		return nil, err
	}
	return &Space[S]{Chain: &x.chain, States: x.states}, nil
}

// An explorer holds the state of one breadth-first search.
type explorer[S comparable] struct {
	*builder             // assembles the chain, one source state at a time
	states   []S         // the states found so far
	index    map[S]int32 // the position of each in states
	emits    int         // the number of calls of emit
	err      error       // the first error
}

// numberOf returns the number of a state. It assigns the next number to a state that it has not seen before.
func (x *explorer[S]) numberOf(s S) int32 {
	i, known := x.index[s]
	if !known {
		i = int32(len(x.states))
		x.index[s] = i
		x.states = append(x.states, s)
	}
	return i
}

// pollEmits is the number of transitions between two checks of the context. Checking once per state would not be
// enough, because a single state can have a huge number of transitions.
const pollEmits = 1 << 8

// emit records a transition from the current state to the state to, and queues that state if it is new. It does
// nothing if rate is 0 or x.err is set. If the rate is invalid, the chain is too large or the context is canceled, it
// sets x.err.
func (x *explorer[S]) emit(to S, rate float64) {
	if x.emits%pollEmits == 0 && x.err == nil {
		x.err = x.opts.Context.Err()
	}
	x.emits++
	if x.err != nil || rate == 0 {
		return
	}
	if err := x.add(x.numberOf(to), rate); err != nil {
		// The chain holds only finished states, so its length is the number of the current state.
		x.err = fmt.Errorf("%w, from state %v to %v", err, x.states[x.chain.Len()], to)
	} else if len(x.states) > x.opts.MaxStates {
		x.err = stateLimit(x.opts.MaxStates)
	}
}

// A stateLimit is the ErrSize of a chain that exceeds Options.MaxStates. Its method MaxStates tells it from the others.
type stateLimit int

func (l stateLimit) Error() string  { return fmt.Sprintf("%v: more than %d states", ErrSize, int(l)) }
func (l stateLimit) Unwrap() error  { return ErrSize }
func (l stateLimit) MaxStates() int { return int(l) }

// A Jump is a change of state at a fixed time in each period. It is like a [Shift], but refers to states by their
// values instead of their numbers.
type Jump[S comparable] struct {
	At   float64                               // the time since the start of the period
	Kind string                                // jumps of one kind must have the same effect, which is calculated once
	Next func(s S, emit func(to S, p float64)) // emits the states that s jumps to, with their probabilities
}

// ExplorePeriodic is like Explore, for a chain that also jumps at fixed times of a period. It also returns the Shift of
// each jump. The search ignores the times of the jumps, so the space may include states that never occur.
func ExplorePeriodic[S comparable](
	initial S, next func(s S, emit func(to S, rate float64)), jumps []Jump[S], opts Options,
) (*Space[S], []Shift, error) {
	var kinds []Jump[S] // one jump of each kind
	for _, j := range jumps {
		if !slices.ContainsFunc(kinds, func(other Jump[S]) bool { return other.Kind == j.Kind }) {
			kinds = append(kinds, j)
		}
	}

	// Find the states with the jumps as extra transitions, and then build the chain without them. The first chain is
	// discarded, so it does not matter that a jump emits probabilities instead of rates.
	nextOrJump := func(s S, emit func(S, float64)) {
		next(s, emit)
		for _, j := range kinds {
			j.Next(s, emit)
		}
	}
	space, err := Explore(initial, nextOrJump, opts)
	if err != nil {
		return nil, nil, err
	}
	space, err = ExploreFrom(space.States, next, opts)
	if err != nil {
		return nil, nil, err
	}

	rows := map[string][]Row{} // by kind of jump and then by state: where the jump leads
	index := space.Index()
	for _, j := range kinds {
		for _, s := range space.States {
			var row Row
			j.Next(s, func(to S, p float64) {
				row.To = append(row.To, int32(index[to]))
				row.Prob = append(row.Prob, p)
			})
			rows[j.Kind] = append(rows[j.Kind], row)
		}
	}
	shifts := make([]Shift, len(jumps))
	for i, j := range jumps {
		shifts[i] = Shift{At: j.At, Rows: rows[j.Kind]}
	}
	return space, shifts, nil
}

// Index returns a map from the value of each state to its number.
func (sp *Space[S]) Index() map[S]int {
	index := make(map[S]int, len(sp.States))
	for i, s := range sp.States {
		index[s] = i
	}
	return index
}

// Redirect returns a new chain in which each transition i → j of c leads to via(i, j) instead. If via returns i, the
// transition is dropped. The new chain has the given states first, followed by all states that they can reach.
// States[k] of the result is the number that its state k has in c.
func (c *Chain) Redirect(states []int, via func(from, to int) int, opts Options) (*Space[int], error) {
	next := func(i int, emit func(int, float64)) {
		for j, rate := range c.From(i) {
			emit(via(i, j), rate)
		}
	}
	return ExploreFrom(states, next, opts)
}

// Only returns a new chain that has only the transitions of c for which keep is true. Like the result of Redirect, it
// has the given states first, followed by all that they can reach.
func (c *Chain) Only(states []int, keep func(from, to int) bool, opts Options) (*Space[int], error) {
	via := func(from, to int) int {
		if keep(from, to) {
			return to
		}
		return from
	}
	return c.Redirect(states, via, opts)
}
