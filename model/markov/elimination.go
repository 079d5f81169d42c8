package markov

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model/internal/effort"
)

// An eliminator solves a sojourn problem, which asks how long a chain stays in each state of a set before it leaves the
// set. It removes the states of a sparse chain one by one (Grassmann, Taksar and Heyman 1985, known as GTH).
//
// Removing state k replaces each path from i through k to j with a direct transition. The rate from i to j grows by the
// rate from i to k, times the probability that k moves to j. The total rate out of a state is always summed from its
// remaining rates, and never updated by subtraction. So every number is built from sums, products and quotients of
// positive numbers, and keeps its relative accuracy (O'Cinneide 1993).
//
// The next state to remove is the one with the smallest product of incoming and outgoing transitions (Markowitz 1957).
// Once the remaining matrix is a third full, a dense matrix takes over.
type eliminator struct {
	row          []sparseVector // by state: its rates to the remaining states
	predecessors [][]int32      // by state: the states with a rate to it, including some that are already eliminated
	inDegree     []int32        // by state: the number of remaining states with a rate to it
	exit         []float64      // by state: the rate at which it leaves the set
	removed      []bool         // by state: it is eliminated
	queue        pivots         // the candidates for the next state to remove
	rateCount    int            // the number of rates between the remaining states
	work         int            // the number of rates touched so far
	result       factorization  // the result so far

	// Scratch space for removing one state, the pivot. It lets redirect merge the pivot's row into another row without
	// searching. Both slices store their numbers plus 1, so that 0 means none.
	pivotPosition []int32 // by state: its position in the pivot's row
	seenIn        []int32 // by position in the pivot's row: the last row in which redirect found that successor too
}

// A sparseVector is a row or column of a sparse matrix, in no particular order.
type sparseVector struct {
	states []int32 // the states that have an entry
	rate   []float64
}

// add appends an entry for a state.
func (l *sparseVector) add(state int32, rate float64) {
	l.states = append(l.states, state)
	l.rate = append(l.rate, rate)
}

// remove deletes the entry for state, which must exist, and returns its rate. The last entry takes its place.
func (l *sparseVector) remove(state int32) float64 {
	i := slices.Index(l.states, state)
	last := len(l.states) - 1
	rate := l.rate[i]
	l.states[i] = l.states[last]
	l.rate[i] = l.rate[last]
	l.states = l.states[:last]
	l.rate = l.rate[:last]
	return rate
}

const (
	maxStoredRates  = 40_000_000 // an elimination that needs more memory than this gives up
	minSparseStates = 32         // the dense method takes over at this number of states, however sparse they are
	pollPivots      = 256        // the states to remove between two checks of the context
	effortPerRate   = 2          // the units of package effort that touching one rate costs
)

// eliminate factorizes a sojourn problem by GTH elimination. It removes the states one by one, the cheapest first, and
// switches to a dense matrix once the remaining one is small or a third full. It gives up if it would touch more than
// limit rates, or store more than maxStoredRates. The error wraps ErrWork, ErrRange or the error of the context.
func eliminate(p *sojourn, limit int) (*factorization, error) {
	n := len(p.states)
	e := newEliminator(p)
	remain := n
	stored := 0  // the rates in the steps of the factorization
	charged := 0 // the part of e.work that has been reported to package effort
	for remain > minSparseStates && e.rateCount < remain*remain/3 {
		cheapest := e.queue.pop(e.score)
		s, err := e.eliminate(cheapest)
		if err != nil {
			return nil, err
		}
		remain--
		stored += len(s.in.states) + len(s.out.states)
		if e.rateCount+stored > maxStoredRates || e.work > limit {
			return nil, fmt.Errorf("%w: elimination of %d states", ErrWork, n)
		}
		if len(e.result.steps)%pollPivots == 0 {
			effort.Spend(p.ctx, effortPerRate*(e.work-charged))
			charged = e.work
			if err := p.ctx.Err(); err != nil {
				return nil, err
			}
		}
	}
	denseWork := remain * remain / 3 * remain // the dense method touches about remain³/3 rates
	if e.work+denseWork > limit {
		return nil, fmt.Errorf("%w: elimination of %d states", ErrWork, n)
	}
	return &e.result, e.finishDense(p.ctx)
}

// newEliminator returns an eliminator for p, with a scaled copy of the rates of p and all states queued for removal.
func newEliminator(p *sojourn) *eliminator {
	n := len(p.states)
	unit := p.rateScale() // a power of two that keeps small rates from underflowing
	e := &eliminator{
		row:           make([]sparseVector, n),
		predecessors:  make([][]int32, n),
		inDegree:      make([]int32, n),
		exit:          make([]float64, n),
		removed:       make([]bool, n),
		pivotPosition: make([]int32, n),
		result:        factorization{rateScale: unit},
	}
	for i := range e.row {
		e.exit[i] = p.exit[i] * unit
		// States are numbered by their position in p.states. j is outside for a transition that leaves the set.
		p.eachTransition(i, func(j, _ int32, rate float64) {
			if j != outside {
				e.row[i].add(j, rate*unit)
				e.predecessors[j] = append(e.predecessors[j], int32(i))
				e.inDegree[j]++
			}
		})
		e.rateCount += len(e.row[i].states)
	}
	for i := range e.row {
		e.queue.push(int32(i), e.score(int32(i)))
	}
	return e
}

// finishDense copies the remaining states into a dense matrix and eliminates them, which completes e.result. It returns
// a stuckError if the total rate out of a state underflows, or the error of the context.
func (e *eliminator) finishDense(ctx context.Context) error {
	f := &e.result
	denseIndex := e.pivotPosition // by remaining state; the sparse phase no longer needs this memory
	for i, done := range e.removed {
		if !done {
			denseIndex[i] = int32(len(f.denseStates))
			f.denseStates = append(f.denseStates, int32(i))
		}
	}
	f.dense = newDense(len(f.denseStates))
	for k, i := range f.denseStates {
		f.dense.exit[k] = e.exit[i]
		for t, j := range e.row[i].states {
			f.dense.row(k)[denseIndex[j]] = e.row[i].rate[t]
		}
	}
	err := f.dense.eliminate(ctx)
	if s, ok := err.(stuckError); ok {
		return stuckError(f.denseStates[s]) // convert the index in the dense matrix back to a state
	}
	return err
}

// eliminate removes state k from the chain, and redirects the transitions into it to its successors. It returns the
// step that it appends to e.result, or a stuckError if the total rate out of k underflows.
func (e *eliminator) eliminate(k int32) (*pivotStep, error) {
	// Convert the rates out of k to probabilities, in place. From here on, out.rate holds probabilities.
	out := e.row[k]
	total := e.exit[k] + sum(out.rate)
	if !(total > 0) { // also true for NaN
		return nil, stuckError(k)
	}
	exit := e.exit[k] / total
	for i := range out.rate {
		out.rate[i] /= total
	}
	e.row[k] = sparseVector{}
	e.removed[k] = true
	// Record the position of each successor of k, for redirect.
	for position, j := range out.states {
		e.pivotPosition[j] = int32(position) + 1
		e.inDegree[j]--
	}
	e.seenIn = append(e.seenIn[:0], make([]int32, len(out.states))...) // all zeros, reusing the memory

	var in sparseVector // the rates into k from the remaining states
	for _, i := range e.predecessors[k] {
		if e.removed[i] {
			continue
		}
		rate := e.row[i].remove(k)
		in.add(i, rate)
		e.work += len(e.row[i].states) + len(out.states)
		e.redirect(i, rate, out, exit)
	}
	e.rateCount -= len(in.states) + len(out.states)
	e.predecessors[k] = nil
	for _, j := range out.states {
		e.pivotPosition[j] = 0
	}

	// The scores of k's neighbors have changed.
	for _, i := range in.states {
		e.queue.push(i, e.score(i))
	}
	for _, j := range out.states {
		e.queue.push(j, e.score(j))
	}
	e.result.steps = append(e.result.steps, pivotStep{state: k, total: total, exit: exit, out: out, in: in})
	return &e.result.steps[len(e.result.steps)-1], nil
}

// redirect replaces the transition from state i to the pivot, which had the given rate, by transitions to the pivot's
// successors. The pivot moves to them with the probabilities in out, and leaves the set with the probability exit.
func (e *eliminator) redirect(i int32, rate float64, out sparseVector, exit float64) {
	// The float64 conversions prevent fused multiply-add, so that every processor gives the same result.
	e.exit[i] += float64(rate * exit)

	// Raise the rates to the successors that i already leads to, and mark these successors as seen in row i.
	row := &e.row[i]
	for t, j := range row.states {
		if position := e.pivotPosition[j] - 1; position >= 0 { // j is also a successor of the pivot
			row.rate[t] += float64(rate * out.rate[position])
			e.seenIn[position] = i + 1
		}
	}

	// Add transitions to the other successors. Skip i itself, because a self-loop has no effect.
	for position, j := range out.states {
		alreadyInRow := e.seenIn[position] == i+1
		if alreadyInRow || j == i {
			continue
		}
		row.add(j, rate*out.rate[position])
		e.predecessors[j] = append(e.predecessors[j], i)
		e.inDegree[j]++
		e.rateCount++
	}
}

// score returns the Markowitz cost of state i: the largest number of new rates that eliminating it can create. It
// returns the constant eliminated if the state is already gone.
func (e *eliminator) score(i int32) int {
	if e.removed[i] {
		return eliminated
	}
	return int(e.inDegree[i]) * len(e.row[i].states)
}

// A stuckError says that elimination cannot continue, because the total rate out of a state has underflowed to 0. Its
// value is the position of that state in the set being solved. It wraps ErrRange.
type stuckError int32

// Error returns the message of ErrRange.
func (s stuckError) Error() string { return ErrRange.Error() }

// Unwrap returns ErrRange.
func (s stuckError) Unwrap() error { return ErrRange }

// A factorization is the result of an elimination. Like an LU factorization, it can be reused to solve the sojourn
// problem for any start distribution.
type factorization struct {
	rateScale   float64     // the factor by which all rates were scaled
	steps       []pivotStep // the sparse eliminations, in order
	denseStates []int32     // the states that were left to the dense method, in its order
	dense       *dense
}

// A pivotStep records the elimination of one state.
type pivotStep struct {
	state int32
	total float64      // the total rate out of it
	exit  float64      // the probability that it leaves the set
	out   sparseVector // the probabilities that it moves to each remaining state
	in    sparseVector // the rates into it from the remaining states
}

// iterationError returns 0, because elimination is a direct method.
func (f *factorization) iterationError() float64 { return 0 }

// A scaledVector holds numbers that may exceed the range of floating point. Number i is x[i] * 2^exponent. Only the
// large numbers matter, so the small ones may underflow.
type scaledVector struct {
	x        []float64
	exponent int
}

const (
	rescaleAbove = 0x1p600 // a scaledVector is scaled down by this factor when an element exceeds it
	rescaleBits  = 600     // the base-2 logarithm of rescaleAbove
)

// divide divides element i by divisor. It scales the whole vector down if the quotient is too large.
func (v *scaledVector) divide(i int32, divisor float64) {
	if math.IsInf(v.x[i]/divisor, 1) {
		v.scaleDown()
	}
	v.x[i] /= divisor
	if v.x[i] > rescaleAbove {
		v.scaleDown()
	}
}

// scaleDown makes all elements of v.x smaller, and raises the exponent to match.
func (v *scaledVector) scaleDown() {
	scale(v.x, 1.0/rescaleAbove)
	v.exponent += rescaleBits
}

// solve replaces the start distribution in x by the expected time in each state, divided by 2^exponent. It never fails.
func (f *factorization) solve(x []float64) (exponent int, err error) {
	scale(x, f.rateScale) // the rates were scaled by this factor, so this leaves the times unchanged
	f.substituteForward(x)
	return f.substituteBack(x), nil
}

// substituteForward applies the elimination to the start distribution x. Once a state is removed, starting in it means
// starting in one of its successors. So each state, in the order of elimination, adds its probability to theirs.
// Afterward x[i] is the probability of starting in i, in the chain that remained just before i was removed.
func (f *factorization) substituteForward(x []float64) {
	for i := range f.steps {
		s := &f.steps[i]
		if v := x[s.state]; v != 0 {
			for k, j := range s.out.states {
				x[j] += float64(v * s.out.rate[k])
			}
		}
	}
	// Continue in the dense matrix. Right of the diagonal, row i has the probabilities of moving to later states.
	d := f.dense
	for i := range d.n {
		v := x[f.denseStates[i]]
		for j, p := range d.row(i)[i+1:] {
			x[f.denseStates[i+1+j]] += float64(v * p)
		}
	}
}

// substituteBack turns the result of substituteForward into the expected time in each state, divided by 2^exponent.
//
// The time in a state is its inflow divided by the total rate out of it. The inflow is its start probability plus,
// for each state that was removed later, the time in that state times the rate from there. So the times can be
// calculated in reverse order of elimination.
func (f *factorization) substituteBack(x []float64) (exponent int) {
	times := scaledVector{x: x}
	d := f.dense
	for i := d.n - 1; i >= 0; i-- {
		times.divide(f.denseStates[i], d.total[i])
		v := x[f.denseStates[i]]
		// Left of the diagonal, row i has the rates to earlier states. Add the flow from i to their inflows.
		for j, rate := range d.row(i)[:i] {
			x[f.denseStates[j]] += float64(v * rate)
		}
	}
	// Each sparse step gathers its inflow from the states eliminated after it, whose times are now known.
	for i := len(f.steps) - 1; i >= 0; i-- {
		s := &f.steps[i]
		t := kahanSum{sum: x[s.state]}
		for k, j := range s.in.states {
			t.add(float64(x[j] * s.in.rate[k]))
		}
		x[s.state] = t.value()
		times.divide(s.state, s.total)
	}
	return times.exponent
}

// pivots is a min-heap of states by score. A state is pushed again whenever its score changes, and pop skips the
// outdated entries.
type pivots []pivot

// A pivot is a candidate for the next state to eliminate.
type pivot struct {
	score int
	state int32
}

// eliminated is the score of a state that has already been eliminated.
const eliminated = -1

// before reports whether a comes before b in the heap: by lower score, and then by lower state number.
func (a pivot) before(b pivot) bool {
	return a.score < b.score || (a.score == b.score && a.state < b.state)
}

// push adds a state with its current score to the heap.
func (q *pivots) push(state int32, score int) {
	*q = append(*q, pivot{score: score, state: state})
	h := *q
	for i := len(h) - 1; i > 0; {
		parent := (i - 1) / 2
		if !h[i].before(h[parent]) {
			return
		}
		h[i], h[parent] = h[parent], h[i]
		i = parent
	}
}

// pop removes and returns the state with the lowest score. It discards entries that differ from the state's current
// score, which the function score returns.
func (q *pivots) pop(score func(int32) int) int32 {
	for {
		h := *q
		top := h[0]
		last := len(h) - 1
		h[0] = h[last]
		*q = h[:last]
		q.siftDown()
		if score(top.state) == top.score {
			return top.state
		}
	}
}

// siftDown restores the order of the heap after its root has been replaced.
func (q *pivots) siftDown() {
	h := *q
	for i := 0; 2*i+1 < len(h); {
		child := 2*i + 1
		if child+1 < len(h) && h[child+1].before(h[child]) {
			child++
		}
		if !h[child].before(h[i]) {
			return
		}
		h[i], h[child] = h[child], h[i]
		i = child
	}
}
