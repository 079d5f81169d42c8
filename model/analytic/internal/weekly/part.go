package weekly

import (
	"context"

	"gonum.org/v1/gonum/mat"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A partRepairedInShifts is a part that is repaired only in certain hours. With exponential times it is a Markov chain whose rates change with
// the hours. The chain has two copies of each of the automaton's n states: i, and i+n in which the part waits for somebody on call.
type partRepairedInShifts struct {
	*model.Automaton
	distribution []float64 // the probabilities of the states at the start of the current span of the week
	sinceClosing []float64 // the same had nothing new failed since the target last closed
}

// generator returns the chain's generator matrix at time t of the week. If onlyRecovers is set, failures from the up state are left out.
func (p *partRepairedInShifts) generator(t float64, onlyRecovers bool) *mat.Dense {
	n := len(p.States)
	q := mat.NewDense(2*n, 2*n, nil)
	for i, s := range p.States {
		for _, c := range s.Clocks {
			if i == 0 && onlyRecovers || c.Shift != nil && !c.Shift.OnCall && !c.Shift.Hours.Open(t) {
				continue
			}
			to, rate := c.To, 1/c.Law.Mean()
			if shift := p.States[to].Clocks[0].Shift; shift != nil && shift.OnCall && !shift.Hours.Open(t) {
				to += n
			}
			q.Set(i, to, q.At(i, to)+rate)
			q.Set(i, i, q.At(i, i)-rate)
		}
	}
	return q
}

// transitions returns the matrix of transition probabilities from just before t to t+length. No hours may begin or end inside that interval.
// onlyRecovers is as in generator.
func (p *partRepairedInShifts) transitions(t, length float64, onlyRecovers bool) *mat.Dense {
	var q, after mat.Dense
	q.Scale(length, p.generator(t, onlyRecovers))
	after.Exp(&q)
	after.Apply(func(_, _ int, x float64) float64 { return max(0, x) }, &after)
	for i, s := range p.States {
		if shift := s.Clocks[0].Shift; shift == nil || shift.Hours.Open(t) { // the waiting is over
			after.SetRow(len(p.States)+i, after.RawRowView(i))
		}
	}
	return &after
}

// advance returns the state distribution at t+length, given the distribution from just before t. The other parameters are as in transitions.
func (p *partRepairedInShifts) advance(from []float64, t, length float64, onlyRecovers bool) []float64 {
	var v mat.VecDense
	v.MulVec(p.transitions(t, length, onlyRecovers).T(), mat.NewVecDense(len(from), from))
	return v.RawVector().Data
}

// startWeek sets the part to its distribution at the start of a week in the long run, given the times at which hours begin or end.
func (p *partRepairedInShifts) startWeek(ctx context.Context, changes []float64) error {
	week := p.transitions(0, changes[1], false)
	for k := 1; k < len(changes)-1; k++ {
		week.Mul(week, p.transitions(changes[k], changes[k+1]-changes[k], false))
	}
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

// process converts distribution, the chain's state probabilities at time t of the week, into state probabilities and transition frequencies of
// the automaton.
func (p *partRepairedInShifts) process(t float64, distribution []float64) renewal.Process {
	n, q := len(p.States), p.generator(t, false)
	found := renewal.Process{Pi: make([]float64, n)}
	for i, x := range distribution {
		found.Pi[i%n] += x
		for j, rate := range q.RawRowView(i) {
			if rate > 0 {
				found.Moves = append(found.Moves, renewal.Move{From: i % n, To: j % n, Rate: x * rate})
			}
		}
	}
	return found
}
