package markov

import (
	"context"
	"errors"
	"math"
	"slices"
)

// A sojourn is the problem of finding how long a chain is expected to stay in each state of a set, until it first
// leaves the set. The solution is the vector x with
//
//	x (D - Q) = start
//
// where Q has the rates between the states of the set, the diagonal matrix D has the total rates out of them, and start
// has the probabilities of starting in them. All steady-state and first-passage results come from such problems.
type sojourn struct {
	chain  *Chain
	states []int32   // the states of the set; an index into this slice is called a local number
	local  []int32   // by state of the chain: its local number, or outside
	exit   []float64 // by local number: the rate of leaving the set
	start  []float64 // by local number: the probability of starting there
	solver solver    // nil until times is called
	ctx    context.Context
}

// outside is the local number of a state that is not in the set of a sojourn.
const outside = -1

// newSojourn returns the sojourn problem for the given set of states of c. The caller must fill in the start
// probabilities.
func newSojourn(ctx context.Context, c *Chain, states []int32) *sojourn {
	p := &sojourn{chain: c, ctx: ctx, local: slices.Repeat([]int32{outside}, c.Len())}
	p.setStates(states)
	return p
}

// setStates replaces the set of states of p. It recalculates p.exit, discards the cached solver and zeroes p.start.
// The caller must then fill in p.start.
func (p *sojourn) setStates(states []int32) {
	for _, i := range p.states {
		p.local[i] = outside
	}
	p.states = slices.Clone(states)
	p.solver = nil
	for k, i := range states {
		p.local[i] = int32(k)
	}
	p.exit = make([]float64, len(states))
	p.start = make([]float64, len(states))
	for k := range p.exit {
		p.eachTransition(k, func(local, _ int32, rate float64) {
			if local == outside {
				p.exit[k] += rate
			}
		})
	}
}

// eachTransition calls visit for every transition out of the state with the local number k. It passes the destination
// both as a local number, which may be outside, and as a state of the chain.
func (p *sojourn) eachTransition(k int, visit func(local, state int32, rate float64)) {
	to, rate := p.chain.Row(int(p.states[k]))
	for e, j := range to {
		visit(p.local[j], j, rate[e])
	}
}

// rateScale returns a power of two by which to multiply all rates, so that the largest is near 2^300. That leaves most
// of the range of floating point for the small rates.
func (p *sojourn) rateScale() float64 {
	greatest := 0.0
	for k, exit := range p.exit {
		greatest = max(greatest, exit)
		p.eachTransition(k, func(_, _ int32, rate float64) { greatest = max(greatest, rate) })
	}
	const (
		wantedExponent = 300
		maxExponent    = 1000 // keeps the factor itself finite
	)
	_, exponent := math.Frexp(greatest)
	return math.Ldexp(1, min(wantedExponent-exponent, maxExponent))
}

// A solver solves one sojourn problem for any start distribution.
type solver interface {
	// solve replaces the start distribution in x by the expected time in each state, divided by 2^exponent.
	solve(x []float64) (exponent int, err error)

	// iterationError returns the relative error of the last solution, not counting rounding errors.
	iterationError() float64
}

const (
	eliminationBudget = 5_000_000     // the rates that elimination may touch before iteration is tried
	fallbackBudget    = 5_000_000_000 // the rates that elimination may touch after iteration has failed
	manyStates        = 100_000       // above this number of states, iteration is tried first
)

// chooseSolver sets p.solver, unless it is set already. It prefers elimination, and chooses iteration if there are too
// many states or elimination exceeds its budget. It returns any other error of the elimination.
func (p *sojourn) chooseSolver() error {
	if p.solver != nil {
		return nil
	}
	if len(p.states) <= manyStates {
		factors, err := eliminate(p, eliminationBudget)
		if err == nil {
			p.solver = factors
			return nil
		}
		if overBudget := errors.Is(err, ErrWork); !overBudget {
			return err
		}
	}
	p.solver = &multilevel{problem: p} // the iterative solver
	return nil
}

// times solves the problem for p.start. The expected time in the state with the local number k is x[k] * 2^exponent.
// relErr estimates the largest relative error. times returns ErrRange if a time overflows, and passes on the errors of
// the solver.
func (p *sojourn) times() (x []float64, exponent int, relErr float64, err error) {
	if err := p.chooseSolver(); err != nil {
		return nil, 0, 0, err
	}
	x = slices.Clone(p.start)
	exponent, err = p.solver.solve(x)
	if err != nil {
		return nil, 0, 0, err
	}
	if slices.ContainsFunc(x, hasOverflowed) {
		return nil, 0, 0, ErrRange
	}
	// Estimate the rounding error. x is the exact solution for slightly different rates, whose relative change is about
	// the residual. By O'Cinneide's bound, such a change moves each time by a relative amount of at most about
	// 2 * states * residual.
	states := float64(len(x) + 1) // everything outside the set counts as one more state
	relErr = p.solver.iterationError() + 2*states*p.residual(x, exponent)
	return x, exponent, relErr, nil
}

// hasOverflowed reports whether v is +Inf or NaN.
func hasOverflowed(v float64) bool { return v > math.MaxFloat64 || math.IsNaN(v) }

// residual returns the largest relative difference between the flows into and out of any state, if the times in the
// states are x * 2^exponent. The flows are equal for the exact solution. The result is at least one rounding error.
func (p *sojourn) residual(x []float64, exponent int) float64 {
	inflow := make([]kahanSum, len(x))
	rateOut := make([]kahanSum, len(x))
	for k, v := range x {
		inflow[k].add(math.Ldexp(p.start[k], -exponent))
		rateOut[k].add(p.exit[k])
		p.eachTransition(k, func(local, _ int32, rate float64) {
			if local != outside {
				inflow[local].add(float64(v * rate)) // the conversion prevents a fused multiply-add
				rateOut[k].add(rate)
			}
		})
	}
	residual := roundoff
	for k, v := range x {
		if outflow := v * rateOut[k].value(); outflow > minAccurate { // tinier flows have too few correct digits
			residual = max(residual, math.Abs(inflow[k].value()-outflow)/outflow)
		}
	}
	return residual
}

// untilExit starts the chain in the distribution initial, and follows it until it first leaves the set of p.
//
// time[k] is the expected time in the state with the local number k. hit[i] is the probability that the chain leaves
// the set by entering its state i. relErr estimates the largest relative error.
//
// untilExit fails if p.times does. It returns ErrRange if the probabilities in hit do not add up to 1.
func (p *sojourn) untilExit(initial []float64) (time, hit []float64, relErr float64, err error) {
	for k, i := range p.states {
		p.start[k] = initial[i]
	}
	time, exponent, relErr, err := p.times()
	if err != nil {
		return nil, nil, 0, err
	}
	hit = make([]float64, len(initial))
	for k, v := range time {
		time[k] = math.Ldexp(v, exponent)
		p.eachTransition(k, func(local, state int32, rate float64) {
			if local == outside {
				// Calculate v * rate * 2^exponent. Split the rate first, because v * rate alone could underflow.
				fraction, power := math.Frexp(rate)
				hit[state] += math.Ldexp(v*fraction, exponent+power)
			}
		})
	}
	for i, v := range initial { // a start outside the set counts as an immediate exit
		if p.local[i] == outside {
			hit[i] += v
		}
	}
	// The chain must leave the set somewhere. If probability is missing, some times have underflowed.
	const roundingAllowance = 1e-11
	addsUpToOne := math.Abs(sum(hit)-1) <= roundingAllowance+p.solver.iterationError()
	if !addsUpToOne {
		return nil, nil, 0, ErrRange
	}
	return time, hit, relErr, nil
}
