package markov

import (
	"fmt"
	"slices"

	"nines/model/internal/effort"
)

// An eliminator takes states out of a chain one by one. The states that remain form the chain as seen by one who looks only while it is
// in one of them: from i to j it moves at the old rate plus the rate from i to the state taken out times the probability that this one
// goes on to j. The rate out of a state is added up from what remains instead of being carried along by subtraction, so every number
// is made of sums, products and quotients of positive ones and keeps its relative accuracy (Grassmann, Taksar, Heyman 1985;
// O'Cinneide 1993). The order is that of Markowitz: first the state with the fewest ways in times ways out. When most of what remains
// is filled in, the dense method takes over.
type eliminator struct {
	row    []line    // rates to the states that remain, by state
	col    [][]int32 // states with a rate to this one; some may be taken out since
	in     []int32   // how many of them remain
	exit   []float64
	done   []bool
	queue  pivots
	fill   int // rates between states that remain
	work   int // rates touched so far
	factor factor

	place []int32 // scratch: by state, 1 + its place in the row of the pivot, or 0
	met   []int32 // scratch: by place, 1 + the last row that has this state too
}

// A line is a sparse row or column.
type line struct {
	at   []int32
	rate []float64
}

func (l *line) add(at int32, rate float64) {
	l.at = append(l.at, at)
	l.rate = append(l.rate, rate)
}

// eliminate prepares the solution by elimination, unless it has to touch more than limit rates or to hold more than 4e7. The error wraps
// ErrWork, errRange or the error of the context.
func eliminate(p *sojourn, limit int) (*factor, error) {
	n := len(p.states)
	e := &eliminator{
		row: make([]line, n), col: make([][]int32, n), in: make([]int32, n),
		exit: make([]float64, n), done: make([]bool, n), place: make([]int32, n),
	}
	f := &e.factor
	f.unit = p.unit()
	for i := range e.row {
		e.exit[i] = p.exit[i] * f.unit
		p.each(i, func(j, _ int32, rate float64) {
			if j != outside {
				e.row[i].add(j, rate*f.unit)
				e.col[j] = append(e.col[j], int32(i))
				e.in[j]++
			}
		})
		e.fill += len(e.row[i].at)
	}
	for i := range e.row {
		e.queue.push(int32(i), e.score(int32(i)))
	}
	remain, kept, counted := n, 0, 0
	for remain > 32 && e.fill < remain*remain/3 {
		s, err := e.eliminate(e.queue.pop(e.score))
		if err != nil {
			return nil, err
		}
		remain--
		if kept += len(s.in.at) + len(s.out.at); e.fill+kept > 40_000_000 || e.work > limit {
			return nil, fmt.Errorf("%w: elimination of %d states", ErrWork, n)
		}
		if len(f.steps)%256 == 0 {
			effort.Spend(p.ctx, 2*(e.work-counted))
			if counted = e.work; p.ctx.Err() != nil {
				return nil, p.ctx.Err()
			}
		}
	}
	if e.work+remain*remain/3*remain > limit {
		return nil, fmt.Errorf("%w: elimination of %d states", ErrWork, n)
	}
	for i, done := range e.done {
		if !done {
			e.place[i] = int32(len(f.rest))
			f.rest = append(f.rest, int32(i))
		}
	}
	f.dense = newDense(remain)
	for k, i := range f.rest {
		f.dense.exit[k] = e.exit[i]
		for t, j := range e.row[i].at {
			f.dense.row(k)[e.place[j]] = e.row[i].rate[t]
		}
	}
	err := f.dense.eliminate(p.ctx)
	if s, ok := err.(stuckError); ok {
		err = stuckError(f.rest[s])
	}
	return f, err
}

// eliminate takes out state k.
func (e *eliminator) eliminate(k int32) (*step, error) {
	out, exit := e.row[k], e.exit[k]
	total := exit + sum(out.rate)
	if !(total > 0) {
		return nil, stuckError(k)
	}
	exit /= total
	for i := range out.rate {
		out.rate[i] /= total
	}
	e.row[k], e.done[k] = line{}, true
	for place, j := range out.at {
		e.place[j] = int32(place) + 1
		e.in[j]--
	}
	e.met = append(e.met[:0], make([]int32, len(out.at))...)
	var in line
	for _, i := range e.col[k] {
		if e.done[i] {
			continue
		}
		row := &e.row[i]
		at, last := slices.Index(row.at, k), len(row.at)-1
		rate := row.rate[at]
		row.at[at], row.rate[at] = row.at[last], row.rate[last]
		row.at, row.rate = row.at[:last], row.rate[:last]
		in.add(i, rate)
		e.work += len(row.at) + len(out.at)
		e.exit[i] += float64(rate * exit)
		for t, j := range row.at {
			if place := e.place[j]; place > 0 {
				row.rate[t] += float64(rate * out.rate[place-1])
				e.met[place-1] = i + 1
			}
		}
		for place, j := range out.at {
			if e.met[place] != i+1 && j != i {
				row.add(j, rate*out.rate[place])
				e.col[j] = append(e.col[j], i)
				e.in[j]++
				e.fill++
			}
		}
	}
	e.fill -= len(in.at) + len(out.at)
	e.col[k] = nil
	for _, j := range out.at {
		e.place[j] = 0
	}
	for _, i := range in.at {
		e.queue.push(i, e.score(i))
	}
	for _, j := range out.at {
		e.queue.push(j, e.score(j))
	}
	e.factor.steps = append(e.factor.steps, step{state: k, total: total, exit: exit, out: out, in: in})
	return &e.factor.steps[len(e.factor.steps)-1], nil
}

// score is how many rates the elimination of a state may add, or gone.
func (e *eliminator) score(i int32) int {
	if e.done[i] {
		return eliminated
	}
	return int(e.in[i]) * len(e.row[i].at)
}

// stuckError is the failure to leave a state: all its rates out are too small for floating point.
type stuckError int32

func (s stuckError) Error() string { return errRange.Error() }

func (s stuckError) Unwrap() error { return errRange }

// A factor is an eliminated chain, ready to be solved for any start.
type factor struct {
	unit  float64 // all rates were multiplied by it
	steps []step
	rest  []int32 // states left to the dense method, in its order
	dense *dense
}

// A step is the elimination of one state.
type step struct {
	state int32
	total float64 // rate out of it
	exit  float64 // probability that it exits
	out   line    // probabilities of where it goes otherwise
	in    line    // rates into it
}

func (f *factor) loss() float64 { return 0 }

// solve sends the start of each state on to where it goes, in the order of elimination, and then in reverse order adds up what comes in
// from the states that were still there. The times of the long run of a chain can lie further apart than floating point reaches; those
// that matter are in range, so all are scaled down by 2^600 when one of them has become larger.
func (f *factor) solve(x []float64) (exponent int, err error) {
	bound := func(v float64) {
		if v > 0x1p600 {
			scale(x, 0x1p-600)
			exponent += 600
		}
	}
	scale(x, f.unit)
	for i := range f.steps {
		s := &f.steps[i]
		if v := x[s.state]; v != 0 {
			for k, j := range s.out.at {
				x[j] += float64(v * s.out.rate[k])
			}
		}
	}
	d := f.dense
	for i := range d.n {
		v := x[f.rest[i]]
		for j, p := range d.row(i)[i+1:] {
			x[f.rest[i+1+j]] += float64(v * p)
		}
	}
	for i := d.n - 1; i >= 0; i-- {
		x[f.rest[i]] /= d.total[i]
		bound(x[f.rest[i]])
		v := x[f.rest[i]]
		for j, rate := range d.row(i)[:i] {
			x[f.rest[j]] += float64(v * rate)
		}
	}
	for i := len(f.steps) - 1; i >= 0; i-- {
		s := &f.steps[i]
		t := kahanSum{sum: x[s.state]}
		for k, j := range s.in.at {
			t.add(float64(x[j] * s.in.rate[k]))
		}
		x[s.state] = t.value() / s.total
		bound(x[s.state])
	}
	return exponent, nil
}

// pivots is a heap of states by score. A state stands in it once for each score it has had; only the newest counts.
type pivots []pivot

type pivot struct {
	score int
	state int32
}

// eliminated is the score of a state that has been taken out.
const eliminated = -1

func (a pivot) before(b pivot) bool {
	return a.score < b.score || a.score == b.score && a.state < b.state
}

func (q *pivots) push(state int32, score int) {
	*q = append(*q, pivot{score, state})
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

// pop returns the state with the lowest score, which score tells.
func (q *pivots) pop(score func(int32) int) int32 {
	for {
		h := *q
		top, last := h[0], len(h)-1
		h[0] = h[last]
		h = h[:last]
		*q = h
		for i, child := 0, 1; child < last; child = 2*i + 1 {
			if child+1 < last && h[child+1].before(h[child]) {
				child++
			}
			if !h[child].before(h[i]) {
				break
			}
			h[i], h[child] = h[child], h[i]
			i = child
		}
		if score(top.state) == top.score {
			return top.state
		}
	}
}
