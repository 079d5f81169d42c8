package weekly

import (
	"context"

	"gonum.org/v1/gonum/mat"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A partRepairedInShifts is a component that is repaired only during certain hours. If its times to failure and repair
// are exponential, it is a Markov chain whose rates change with the hours.
//
// The chain has two states for each of the n states of the component's automaton. State i is the ordinary one. State
// i+n is its waiting copy, in which the component waits for an on-call repairer.
type partRepairedInShifts struct {
	*model.Automaton
	distribution []float64 // the state probabilities at the start of the current span of the week
	sinceClosing []float64 // the same, if nothing new had failed since the target's opening hours last ended
}

// Values for the parameter onlyRecovers.
const (
	withFailures    = false
	withoutFailures = true
)

// waiting returns the index in the chain of the waiting copy of a state of the automaton.
func (p *partRepairedInShifts) waiting(state int) int { return state + len(p.States) }

// shiftOf returns the hours of the crew that ends a state of the automaton, or nil if the state can end at any time.
func (p *partRepairedInShifts) shiftOf(state int) *model.Shift {
	return p.States[state].Clocks[0].Shift
}

// generator returns the chain's generator matrix at t seconds into the week. If onlyRecovers is set, the part does not
// fail from the up state. The waiting states have no outgoing rates, because p.transitions ends the waiting.
func (p *partRepairedInShifts) generator(t float64, onlyRecovers bool) *mat.Dense {
	n := len(p.States)
	q := mat.NewDense(2*n, 2*n, nil)
	for i, s := range p.States {
		// A clock is a transition to the state c.To. Its Shift, if any, holds the hours of the repair crew.
		for _, c := range s.Clocks {
			// A crew that is not on call makes no progress outside its hours.
			offDuty := c.Shift != nil && !c.Shift.OnCall && !c.Shift.Hours.Open(t)
			skippedFailure := onlyRecovers && i == 0 // state 0 is the up state
			if offDuty || skippedFailure {
				continue
			}
			to := c.To
			rate := 1 / c.Law.Mean()
			// Outside the hours of an on-call crew, the part enters the waiting copy of the state.
			if shift := p.shiftOf(to); shift != nil && shift.OnCall && !shift.Hours.Open(t) {
				to = p.waiting(to)
			}
			q.Set(i, to, q.At(i, to)+rate)
			q.Set(i, i, q.At(i, i)-rate)
		}
	}
	return q
}

// transitions returns the matrix of transition probabilities from just before time t to t+length. No hours may begin or
// end inside that interval. A waiting part starts its repair at t if its crew is on duty then. If onlyRecovers is set,
// the part does not fail from the up state.
func (p *partRepairedInShifts) transitions(t, length float64, onlyRecovers bool) *mat.Dense {
	var q, after mat.Dense
	// The transition probabilities are the matrix exponential of the generator times the length.
	q.Scale(length, p.generator(t, onlyRecovers))
	after.Exp(&q)
	after.Apply(func(_, _ int, x float64) float64 { return max(0, x) }, &after) // removes negative rounding errors
	for i := range p.States {
		// If the crew is on duty, a waiting part stops waiting at t, and then behaves like a part in state i.
		if shift := p.shiftOf(i); shift == nil || shift.Hours.Open(t) {
			after.SetRow(p.waiting(i), after.RawRowView(i))
		}
	}
	return &after
}

// advance returns the state distribution at time t+length. Its first argument is the distribution just before t. No
// hours may begin or end in between. If onlyRecovers is set, the part does not fail from the up state.
func (p *partRepairedInShifts) advance(from []float64, t, length float64, onlyRecovers bool) []float64 {
	var v mat.VecDense
	v.MulVec(p.transitions(t, length, onlyRecovers).T(), mat.NewVecDense(len(from), from))
	return v.RawVector().Data
}

// startWeek sets p.distribution to the steady-state distribution at the start of a week. The slice changes lists the
// times at which hours begin or end, from 0 to the end of the week.
func (p *partRepairedInShifts) startWeek(ctx context.Context, changes []float64) error {
	// week[i][j] is the probability that a week that begins in state i ends in state j.
	week := p.transitions(0, changes[1], withFailures)
	for k := 1; k < len(changes)-1; k++ {
		week.Mul(week, p.transitions(changes[k], changes[k+1]-changes[k], withFailures))
	}
	// The steady state π satisfies π·week = π, or π·(week - I) = 0. So it is also the steady state of a continuous-time
	// chain with the generator week - I, which package markov can solve.
	opts := markov.Options{Context: ctx}
	space, err := markov.Explore(0, func(i int, emit func(int, float64)) {
		for j, x := range week.RawRowView(i) {
			if j != i && x > 0 {
				emit(j, x)
			}
		}
	}, opts)
	if err != nil {
		return err
	}
	found, err := space.Steady(nil, opts)
	if err != nil {
		return err
	}
	p.distribution = make([]float64, 2*len(p.States))
	for k, i := range space.States {
		p.distribution[i] = found.Prob[k]
	}
	return nil
}

// process converts distribution, the chain's state probabilities at time t of the week, into the state probabilities
// and transition frequencies of the part's automaton.
func (p *partRepairedInShifts) process(t float64, distribution []float64) renewal.Process {
	n := len(p.States)
	q := p.generator(t, withFailures)
	found := renewal.Process{Pi: make([]float64, n)}
	for i, x := range distribution {
		// i%n merges each waiting copy with its state.
		found.Pi[i%n] += x
		for j, rate := range q.RawRowView(i) {
			if rate > 0 {
				found.Moves = append(found.Moves, renewal.Move{From: i % n, To: j % n, Rate: x * rate})
			}
		}
	}
	return found
}
