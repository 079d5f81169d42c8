package markov

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"

	"nines/model/internal/effort"
)

// ClassProbs returns the probability of being in each class of states at each of times, for every initial state at
// once. class gives the class of each state, from 0 to classes-1. In the result, [k][i*classes+j] is the probability of
// class j at times[k] after a start in state i. Probabilities below about 1e-20 may come out as 0.
//
// It solves the backward Kolmogorov equations, so its cost grows with the number of classes. Prefer it to Transients if
// there are more initial distributions than classes. The times and errors are as for Transient.
func (c *Chain) ClassProbs(class []int, classes int, times []float64, opts Options) ([][]float64, error) {
	last, err := lastTime(times)
	if err != nil {
		return nil, err
	}
	// newStepper chooses the cheaper solver for one forward calculation. This calculation costs as much as one of those
	// for each class, so multiply the time and the number of steps by the number of classes.
	s, err := c.newStepper(last*float64(classes), len(times)*classes, opts)
	if err != nil {
		return nil, err
	}
	squares, uniformization := solversOf(s)
	// At time 0, each state is in its own class with probability 1.
	probs := blas64.General{Rows: c.Len(), Cols: classes, Stride: classes, Data: make([]float64, c.Len()*classes)}
	for i, j := range class {
		probs.Data[i*classes+j] = 1
	}
	var all [][]float64
	at := 0.0
	for _, t := range times {
		dt := t - at
		at = t
		// Matrix squaring, if it is used, covers most of dt and returns the rest. Uniformization covers that rest.
		if squares != nil {
			if probs, dt, err = squares.stepBack(probs, dt); err != nil {
				return nil, err
			}
		}
		if err := c.uniformizeBack(uniformization, probs, dt); err != nil {
			return nil, err
		}
		all = append(all, slices.Clone(probs.Data))
	}
	return all, nil
}

// solversOf returns the solvers that s consists of. squares is nil if s uses only uniformization.
func solversOf(s stepper) (squares *squaring, u *uniformised) {
	if squares, ok := s.(*squaring); ok {
		return squares, squares.base
	}
	return nil, s.(*uniformised)
}

// lastTime returns the last of times, or 0 if there are none. It returns an error if a time is negative, infinite or
// out of order.
func lastTime(times []float64) (float64, error) {
	last := 0.0
	for _, t := range times {
		valid := t >= last && t <= math.MaxFloat64 // false for NaN
		if !valid {
			return 0, fmt.Errorf("%w: got %v after %v, expected finite times that do not decrease from 0",
				errTime, t, last)
		}
		last = t
	}
	return last, nil
}

// stepBack multiplies probs from the left by precomputed transition matrices that cover as much of the time dt as
// possible. It returns the product and the time that is not covered. So product is P(dt-rest) × probs, where P(t) is
// the transition matrix for the time t. stepBack may overwrite probs. It fails only if the context is canceled.
func (p *squaring) stepBack(probs blas64.General, dt float64) (product blas64.General, rest float64, err error) {
	if err := p.extendTo(dt); err != nil {
		return probs, 0, err
	}
	next := probs
	next.Data = make([]float64, len(probs.Data)) // a matrix of the same shape
	// Build dt from the precomputed spans, longest first, as in a binary expansion.
	for k := len(p.prob) - 1; k >= 0; k-- { // p.prob[k] is the transition matrix for the time p.span(k)
		if span := p.span(k); dt >= span {
			dt -= span
			setProduct(next, p.prob[k], probs)
			probs, next = next, probs
		}
	}
	return probs, dt, nil
}

// uniformizeBack replaces probs by the matrix product P(dt) × probs, where P(t) is the transition matrix of c. u is
// the uniformization of c: it jumps at u.jumpRate in every state, and a jump leaves state i with the probability
// u.leave[i]. It fails only if the context is canceled.
func (c *Chain) uniformizeBack(u *uniformised, probs blas64.General, dt float64) error {
	const (
		maxMeanJumps = 500   // dt is split into parts with at most this mean, so that exp(-mean) does not underflow
		negligible   = 1e-20 // the Poisson probability at which the series ends
	)
	parts := math.Ceil(u.jumpRate * dt / maxMeanJumps)
	mean := u.jumpRate * dt / parts
	now := make([]float64, len(probs.Data))
	next := make([]float64, len(probs.Data))
	for range int(parts) {
		// Sum over the number of jumps: now is the result after that many jumps, and weight its Poisson probability.
		copy(now, probs.Data)
		weight := math.Exp(-mean)
		floats.Scale(weight, probs.Data)
		for jumps := 1.0; jumps <= mean || weight > negligible; jumps++ {
			c.jumpBack(u, now, next, probs.Cols)
			now, next = next, now
			weight *= mean / jumps
			floats.AddScaled(probs.Data, weight, now)
			effort.Spend(u.ctx, probs.Cols*(len(c.to)+2*c.Len())) // charge the work to the context's limit
			if err := u.ctx.Err(); err != nil {
				return err
			}
		}
	}
	return nil
}

// jumpBack sets next to the matrix product J × now, where J holds the probabilities of one jump of u, the
// uniformization of c. now and next have one row for each state, with cols entries.
func (c *Chain) jumpBack(u *uniformised, now, next []float64, cols int) {
	row := func(matrix []float64, i int) []float64 { return matrix[i*cols : (i+1)*cols] }
	for i := range c.Len() {
		floats.ScaleTo(row(next, i), 1-u.leave[i], row(now, i)) // the jump stays in state i
		to, rate := c.Row(i)
		for e, j := range to {
			floats.AddScaled(row(next, i), rate[e]/u.jumpRate, row(now, int(j)))
		}
	}
}
