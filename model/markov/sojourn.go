package markov

import (
	"context"
	"errors"
	"math"
	"slices"
)

// A sojourn asks how long a chain is expected to stay in each of some states before it leaves all of them for good: the x with
// x (D - Q) = start, where Q has the rates between these states, D on its diagonal the total rates out of them, and start the
// probabilities of starting in them. Everything the package knows of the long run is such an x. No method that finds it subtracts.
type sojourn struct {
	chain  *Chain
	states []int32   // the states of the sojourn
	local  []int32   // where a state of the chain stands in states, or outside
	exit   []float64 // rate out of all of them, by local number
	start  []float64 // by local number
	solver solver    // nil until times are asked for
	ctx    context.Context
}

const outside = -1

func newSojourn(ctx context.Context, c *Chain, states []int32) *sojourn {
	p := &sojourn{chain: c, ctx: ctx, local: slices.Repeat([]int32{outside}, c.Len())}
	p.choose(states)
	return p
}

// choose sets the states of the sojourn. The caller fills in start.
func (p *sojourn) choose(states []int32) {
	for _, i := range p.states {
		p.local[i] = outside
	}
	p.states, p.solver = slices.Clone(states), nil
	for k, i := range states {
		p.local[i] = int32(k)
	}
	p.exit = make([]float64, len(states))
	p.start = make([]float64, len(states))
	for k := range p.exit {
		p.each(k, func(local, _ int32, rate float64) {
			if local == outside {
				p.exit[k] += rate
			}
		})
	}
}

// each visits the transitions of the state with local number k: where they lead by local number, and by number in the chain.
func (p *sojourn) each(k int, visit func(local, state int32, rate float64)) {
	to, rate := p.chain.Row(int(p.states[k]))
	for e, j := range to {
		visit(p.local[j], j, rate[e])
	}
}

// unit is the power of two that brings the greatest rate near 2^300: most of the range of floating point is for the small ones.
func (p *sojourn) unit() float64 {
	greatest := 0.0
	for k, exit := range p.exit {
		greatest = max(greatest, exit)
		p.each(k, func(_, _ int32, rate float64) { greatest = max(greatest, rate) })
	}
	_, exponent := math.Frexp(greatest)
	return math.Ldexp(1, min(300-exponent, 1000))
}

// A solver is a sojourn prepared for any start.
type solver interface {
	// solve replaces the start in x by the expected time in each state. The times are x times 2^exponent.
	solve(x []float64) (exponent int, err error)
	// loss is the relative error that was left by the last solution beside roundings.
	loss() float64
}

const (
	eliminationBudget = 5_000_000     // rates touched by an elimination before iteration is tried
	fallbackBudget    = 5_000_000_000 // rates touched by an elimination after iteration has failed
	manyStates        = 100_000       // so many that iteration is tried first
)

// times returns the expected time in each state, x times 2^exponent, and an estimate of the largest relative error: by elimination if that
// is not too much work, else by iteration.
func (p *sojourn) times() (x []float64, exponent int, loss float64, err error) {
	if p.solver == nil && len(p.states) <= manyStates {
		f, err := eliminate(p, eliminationBudget)
		if err == nil {
			p.solver = f
		} else if !errors.Is(err, ErrWork) {
			return nil, 0, 0, err
		}
	}
	if p.solver == nil {
		p.solver = &multilevel{p: p}
	}
	x = slices.Clone(p.start)
	exponent, err = p.solver.solve(x)
	if err == nil && slices.ContainsFunc(x, func(v float64) bool { return !(v <= math.MaxFloat64) }) {
		err = errRange
	}
	if err != nil {
		return nil, 0, 0, err
	}
	in, out := make([]kahanSum, len(x)), make([]kahanSum, len(x)) // flows, which are equal for the exact solution
	for k, v := range x {
		in[k].add(math.Ldexp(p.start[k], -exponent))
		out[k].add(p.exit[k])
		p.each(k, func(local, _ int32, rate float64) {
			if local != outside {
				in[local].add(float64(v * rate))
				out[k].add(rate)
			}
		})
	}
	residual := roundoff
	for k, v := range x {
		if flow := v * out[k].value(); flow > smallest {
			residual = max(residual, math.Abs(in[k].value()-flow)/flow)
		}
	}
	return x, exponent, p.solver.loss() + 2*float64(len(x)+1)*residual, nil
}

// leave returns, for a chain that starts with the given distribution over all its states, the expected time in each of the states that
// are asked about, by local number, and for each state of the chain the probability that it is the first outside them.
func (p *sojourn) leave(initial []float64) (time, hit []float64, loss float64, err error) {
	for k, i := range p.states {
		p.start[k] = initial[i]
	}
	time, exponent, loss, err := p.times()
	if err != nil {
		return nil, nil, 0, err
	}
	hit = make([]float64, len(initial))
	for k, v := range time {
		time[k] = math.Ldexp(v, exponent)
		p.each(k, func(local, state int32, rate float64) {
			if local == outside {
				hit[state] += math.Ldexp(v*rate, exponent)
			}
		})
	}
	for i, v := range initial {
		if p.local[i] == outside {
			hit[i] += v
		}
	}
	if !(math.Abs(sum(hit)-1) <= 1e-11+p.solver.loss()) { // some were too small for floating point
		return nil, nil, 0, errRange
	}
	return time, hit, loss, nil
}
