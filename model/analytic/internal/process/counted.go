package process

import (
	"context"

	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// Counted is a set of identical parts of which only the number that work matters. Value v means that the first v
// thresholds are missed and all others are met.
type Counted struct {
	Member     *Part
	members    int
	thresholds []Threshold
	longRun    renewal.Process
	valueProbs func(member []float64) []float64
	markovian
}

// A Threshold requires that at least Least of Of members work.
type Threshold struct{ Of, Least int }

// NewCounted returns the process of n parts that each behave like member, counted against thresholds. long is its steady-state solution.
// values computes the probabilities of the values of the process from those of a single member.
func NewCounted(member *Part, n int, thresholds []Threshold, long renewal.Process, values func(member []float64) []float64) *Counted {
	p := &Counted{Member: member, members: n, thresholds: thresholds, longRun: long, valueProbs: values}
	p.build = p.buildChain
	return p
}

func (p *Counted) LongRun() renewal.Process { return p.longRun }

// A headcount holds how many members are in each state of one member's chain, from state 1 on.
type headcount [5]int32

// maxHeadcounts limits the states of the chain.
const maxHeadcounts = 200_000

// buildChain builds the chain whose states are headcounts. The result has no markov.Chain if there would be too many states, or if failure
// domains take down only a subset of the members.
func (p *Counted) buildChain(ctx context.Context) (*Chain, error) {
	one, err := p.Member.Chain(ctx)
	if err != nil {
		return nil, err
	}
	c := &Chain{Phased: one.Phased, Phases: one.Phases, Ageing: one.Ageing}
	n, states := p.members, 1
	for i := 1; i < one.Len() && states <= maxHeadcounts; i++ {
		states = states * (n + i) / i
	}
	if p.thresholds[0].Of < n || one.Len() > len(headcount{})+1 || states > maxHeadcounts {
		return c, nil
	}
	s, err := markov.Explore(headcount{}, func(h headcount, emit func(headcount, float64)) {
		for from := range one.Len() {
			to, rate := one.Row(from)
			for i, j := range to {
				next := h
				if from > 0 {
					next[from-1]--
				}
				if j > 0 {
					next[j-1]++
				}
				emit(next, float64(h.in(from, n))*rate[i])
			}
		}
	}, markov.Options{Context: ctx})
	if err != nil {
		return nil, err
	}
	c.Chain = s.Chain
	for _, h := range s.States {
		failed, working := 0, 0
		for state := range one.Len() {
			if k := h.in(state, n); one.Values[state] == 0 {
				working += k
			}
			failed += h.in(state, n) * one.Levels[state]
		}
		v := 0
		for v < len(p.thresholds) && working < p.thresholds[v].Least {
			v++
		}
		c.Values, c.Levels = append(c.Values, v), append(c.Levels, failed)
	}
	return c, nil
}

// in returns how many members are in state. n is the total number of members.
func (h headcount) in(state, n int) int {
	if state > 0 {
		return int(h[state-1])
	}
	for _, k := range h {
		n -= int(k)
	}
	return n
}

// Moves lists the changes of value that a move of one member can cause.
func (p *Counted) Moves(ctx context.Context) (all []renewal.Move, err error) {
	one, err := p.Member.Moves(ctx)
	for _, m := range one {
		for v := range p.thresholds {
			switch {
			case m.From == 0:
				all = append(all, renewal.Move{From: v, To: v + 1})
			case m.To == 0:
				all = append(all, renewal.Move{From: v + 1, To: v})
			}
		}
	}
	return all, err
}

func (p *Counted) Kinks(end float64) ([]float64, bool) { return p.Member.Kinks(end) }

func (p *Counted) Fastest(ctx context.Context) (float64, error) {
	one, err := p.Member.Fastest(ctx)
	return one * float64(p.members), err
}

func (p *Counted) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	one, err := p.Member.Course(ctx, times, rates)
	if err != nil {
		return nil, err
	}
	h := &Course{Exact: one.Exact, Leaving: one.Leaving}
	for _, values := range one.Values {
		h.Values = append(h.Values, p.valueProbs(values))
	}
	return h, nil
}

func (p *Counted) Repaired(ctx context.Context) (bool, error) { return p.Member.Repaired(ctx) }
