package markov

import (
	"math"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"

	"nines/model/internal/effort"
)

// squaring is a transient solver for small chains. It holds the transition matrices for the times h, 2h, 4h, ..., where
// each is the square of the one before, and h is the time of about one jump.
//
// Every entry is a sum of products of positive numbers, so small entries keep their relative accuracy over any number
// of jumps. Rounding errors in the row sums would double with each squaring. The true sums are known, so the solver
// corrects each row (Moler and Van Loan 2003, section 9; Shao, Gao and Xue 2014).
type squaring struct {
	base    *uniformised     // the solver for times up to h
	h       float64          // the shortest span
	prob    []blas64.General // entry (i, j) of prob[k] is the probability of going from state i to j in the time h*2^k
	time    []blas64.General // entry (i, j) of time[k] is the expected time spent in j during that span, starting in i
	scratch []float64        // working memory with one element for each state
}

// newSquaring returns a transient solver for the chain of u that works by repeatedly squaring a transition matrix. It
// calculates only the first pair of matrices, by uniformization: the probabilities and the expected times in each
// state after the time h. h is the largest power of two that is at most the mean time between the jumps of u.
func newSquaring(u *uniformised) (*squaring, error) {
	n := len(u.leave) // the number of states
	p := &squaring{base: u, scratch: make([]float64, n)}
	_, exponent := math.Frexp(1 / u.jumpRate)
	p.h = math.Ldexp(1, exponent-1) // the largest power of two that is at most the mean time between jumps
	prob, time := zeroMatrix(n), zeroMatrix(n)
	for i := range n { // row i of each matrix is the result of a start in state i
		m := Moment{Prob: prob.Data[i*n : (i+1)*n], Time: time.Data[i*n : (i+1)*n]}
		m.Prob[i] = 1
		if _, err := u.advance(&m, p.h); err != nil {
			return nil, err
		}
	}
	p.add(prob, time)
	return p, nil
}

// zeroMatrix returns an n by n matrix of zeros.
func zeroMatrix(n int) blas64.General {
	return blas64.General{Rows: n, Cols: n, Stride: n, Data: make([]float64, n*n)}
}

// setProduct sets dst to the matrix product a × b.
func setProduct(dst, a, b blas64.General) { blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, a, b, 0, dst) }

// addProduct adds the matrix product a × b to dst.
func addProduct(dst, a, b blas64.General) { blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, a, b, 1, dst) }

// setRowProduct sets dst to the product of the row vector v and the matrix a.
func setRowProduct(dst, v []float64, a blas64.General) {
	blas64.Gemv(blas.Trans, 1, a, asVector(v), 0, asVector(dst))
}

// addRowProduct adds the product of the row vector v and the matrix a to dst.
func addRowProduct(dst, v []float64, a blas64.General) {
	blas64.Gemv(blas.Trans, 1, a, asVector(v), 1, asVector(dst))
}

// asVector returns a BLAS vector that shares its memory with v.
func asVector(v []float64) blas64.Vector { return blas64.Vector{N: len(v), Inc: 1, Data: v} }

// span returns h*2^k, the time that prob[k] and time[k] cover.
func (p *squaring) span(k int) float64 { return math.Ldexp(p.h, k) }

// add appends the matrices for the next longer span to p.prob and p.time. It first corrects their rows in place, so
// that the probabilities add up to 1 and the times add up to the span.
func (p *squaring) add(prob, time blas64.General) {
	n := prob.Rows
	dt := p.span(len(p.prob))
	for i := range n {
		probRow := prob.Data[i*n : (i+1)*n]
		flushTiny(probRow)
		// If the chain most likely stays in state i, correct only the probability of staying. The small entries then
		// keep their digits. Otherwise scale the whole row.
		if leaves := sum(probRow[:i]) + sum(probRow[i+1:]); leaves < 0.5 {
			probRow[i] = 1 - leaves
		} else {
			scale(probRow, 1/(probRow[i]+leaves))
		}
		timeRow := time.Data[i*n : (i+1)*n]
		flushTiny(timeRow)
		scale(timeRow, dt/sum(timeRow))
	}
	p.prob = append(p.prob, prob)
	p.time = append(p.time, time)
}

// flushTiny sets the entries below underflowLimit to 0.
func flushTiny(row []float64) {
	for j, v := range row {
		if v < underflowLimit {
			row[j] = 0
		}
	}
}

// extendTo squares the last matrices repeatedly and appends the results, until the longest span is more than half of
// dt. It fails only if the context ends.
func (p *squaring) extendTo(dt float64) error {
	n := len(p.scratch)
	for last := len(p.prob) - 1; dt >= 2*p.span(last); last++ { // square until the spans can add up to dt
		if err := p.base.ctx.Err(); err != nil {
			return err
		}
		effort.Spend(p.base.ctx, n*n*n) // charge the work to the context's limit
		// P(2t) = P(t) P(t), and T(2t) = T(t) + P(t) T(t).
		prob, time := zeroMatrix(n), zeroMatrix(n)
		copy(time.Data, p.time[last].Data)
		setProduct(prob, p.prob[last], p.prob[last])
		addProduct(time, p.prob[last], p.time[last])
		p.add(prob, time)
	}
	return nil
}

// advance moves the probabilities and times in m forward by dt, and returns an estimate of the relative error that this
// adds. It fails if the context ends.
//
// It splits dt into spans, and calculates any matrices that are still missing. For example, if dt is 5.3*h, it applies
// the matrices for 4*h and h, and covers the remaining 0.3*h by uniformization.
func (p *squaring) advance(m *Moment, dt float64) (relErr float64, err error) {
	n := len(p.scratch)
	if err := p.extendTo(dt); err != nil {
		return 0, err
	}
	// Some probabilities decay like exp(-x), where x is at most the expected number of jumps. One rounding error in x
	// changes exp(-x) by about x rounding errors.
	const underflowExponent = 700 // exp(-x) underflows for a larger x
	expectedJumps := p.base.jumpRate * dt
	relErr = min(expectedJumps, underflowExponent) * roundoff
	for k := len(p.prob) - 1; k >= 0; k-- {
		span := p.span(k)
		if dt < span {
			continue
		}
		dt -= span
		before := p.scratch
		copy(before, m.Prob)
		total := sum(before)
		addRowProduct(m.Time, before, p.time[k])
		setRowProduct(m.Prob, before, p.prob[k])
		scale(m.Prob, total/sum(m.Prob))      // undo the drift from rounding
		relErr += float64(n+4*k+8) * roundoff // a rounding for each term of the product, and a few for each squaring
	}
	restErr, err := p.base.advance(m, dt)
	return relErr + restErr, err
}
