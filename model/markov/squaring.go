package markov

import (
	"math"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"

	"nines/model/internal/effort"
)

// squaring holds the transition matrices over h, 2h, 4h, ... of a small chain, h short enough for a few jumps, each the square of the one
// before. Everything is a sum of products of positive numbers, so small entries keep their relative accuracy, whatever the number of
// jumps in the time that is asked for. What squaring does spoil, the row sums, whose error would double each time, is known and put
// right (Moler and Van Loan 2003, section 9; Shao, Gao, Xue 2014).
type squaring struct {
	base *uniformised
	h    float64
	prob []blas64.General // prob[k] holds the probabilities of going from i to j in h 2^k
	time []blas64.General // time[k] the expected times spent in j within h 2^k from i
	v    []float64        // scratch
}

// newSquaring prepares the matrices over h.
func newSquaring(u *uniformised) (*squaring, error) {
	n := len(u.leave)
	p := &squaring{base: u, v: make([]float64, n)}
	_, exponent := math.Frexp(1 / u.jumpRate)
	p.h = math.Ldexp(1, exponent-1)
	prob, time := square(n), square(n)
	for i := range n {
		m := Moment{Prob: prob.Data[i*n : (i+1)*n], Time: time.Data[i*n : (i+1)*n]}
		m.Prob[i] = 1
		if _, err := u.advance(&m, p.h); err != nil {
			return nil, err
		}
	}
	p.add(prob, time)
	return p, nil
}

func square(n int) blas64.General {
	return blas64.General{Rows: n, Cols: n, Stride: n, Data: make([]float64, n*n)}
}

// span is the time that the matrices number k cover.
func (p *squaring) span(k int) float64 { return math.Ldexp(p.h, k) }

// add adds the matrices for the next power of two, their row sums put right.
func (p *squaring) add(prob, time blas64.General) {
	n, dt := prob.Rows, p.span(len(p.prob))
	for i := range n {
		row := prob.Data[i*n : (i+1)*n]
		flushTiny(row)
		if others := sum(row[:i]) + sum(row[i+1:]); others < 0.5 {
			row[i] = 1 - others
		} else {
			scale(row, 1/(row[i]+others))
		}
		row = time.Data[i*n : (i+1)*n]
		flushTiny(row)
		scale(row, dt/sum(row))
	}
	p.prob = append(p.prob, prob)
	p.time = append(p.time, time)
}

func flushTiny(row []float64) {
	for j, v := range row {
		if v < underflowLimit {
			row[j] = 0
		}
	}
}

// advance moves m on by dt, by the powers of two that make it up. Each matrix and each product may have added a rounding for each of its
// terms; and what decays as exp(-x) has a relative error of x roundings, x up to 700 where exp(-x) leaves the range.
func (p *squaring) advance(m *Moment, dt float64) (loss float64, err error) {
	n := len(p.v)
	for last := len(p.prob) - 1; dt >= 2*p.span(last); last++ {
		if err := p.base.ctx.Err(); err != nil {
			return 0, err
		}
		effort.Spend(p.base.ctx, n*n*n)
		prob, time := square(n), square(n)
		copy(time.Data, p.time[last].Data)
		blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, p.prob[last], p.prob[last], 0, prob)
		blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, p.prob[last], p.time[last], 1, time)
		p.add(prob, time)
	}
	loss = min(p.base.jumpRate*dt, 700) * roundoff
	for k := len(p.prob) - 1; k >= 0; k-- {
		span := p.span(k)
		if dt < span {
			continue
		}
		dt -= span
		v := blas64.Vector{N: n, Inc: 1, Data: p.v}
		copy(p.v, m.Prob)
		whole := sum(p.v)
		blas64.Gemv(blas.Trans, 1, p.time[k], v, 1, blas64.Vector{N: n, Inc: 1, Data: m.Time})
		blas64.Gemv(blas.Trans, 1, p.prob[k], v, 0, blas64.Vector{N: n, Inc: 1, Data: m.Prob})
		scale(m.Prob, whole/sum(m.Prob))
		loss += float64(n+4*k+8) * roundoff
	}
	rest, err := p.base.advance(m, dt)
	return loss + rest, err
}
