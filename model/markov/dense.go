package markov

import (
	"context"

	"nines/model/internal/effort"
)

// A dense is a chain stored as a full matrix. Its states are eliminated in order, by the subtraction-free method of
// Grassmann, Taksar and Heyman (GTH) that elimination.go describes.
//
// After the elimination, row i has two parts. Left of the diagonal are the rates from i to each earlier state, at the
// moment when that state was eliminated. Right of the diagonal are the probabilities that i moves to each later state.
type dense struct {
	n      int
	matrix []float64 // the matrix by rows; the diagonal is not used
	exit   []float64 // by state: the rate of leaving the chain; after the elimination, its probability
	total  []float64 // by state: the total rate out of it at the moment when it was eliminated
}

// newDense returns a dense chain with n states and no transitions.
func newDense(n int) *dense {
	return &dense{n: n, matrix: make([]float64, n*n), exit: make([]float64, n), total: make([]float64, n)}
}

// row returns row i of the matrix.
func (d *dense) row(i int) []float64 { return d.matrix[i*d.n : (i+1)*d.n] }

// eliminate eliminates all states in order, in place. It returns a stuckError if the total rate out of a state
// underflows, or the error of the context.
func (d *dense) eliminate(ctx context.Context) error {
	// Each row is updated with all earlier rows, and then normalized. A block of rows is updated together, so that each
	// earlier row is loaded into the cache only once for the block.
	const block = 16
	for first := 0; first < d.n; first += block {
		if err := ctx.Err(); err != nil {
			return err
		}
		end := min(first+block, d.n)
		effort.Spend(ctx, (end-first)*end*d.n/4) // report the approximate work for this block
		// Bypass the states of the earlier blocks.
		for k := range first {
			for i := first; i < end; i++ {
				d.bypass(i, k)
			}
		}
		// Bypass the earlier states of this block. Each row must be finished before the next can use it.
		for i := first; i < end; i++ {
			for k := first; k < i; k++ {
				d.bypass(i, k)
			}
			if err := d.normalize(i); err != nil {
				return err
			}
		}
	}
	return nil
}

// normalize turns the rates from state i to later states and to the exit into probabilities, and stores their total in
// d.total[i]. It returns a stuckError if that total is not positive.
func (d *dense) normalize(i int) error {
	out := d.row(i)[i+1:]
	t := kahanSum{sum: d.exit[i]} // a sum that compensates for rounding errors
	for _, v := range out {
		t.add(v)
	}
	d.total[i] = t.value()
	if !(d.total[i] > 0) { // also true for NaN
		return stuckError(i)
	}
	d.exit[i] /= d.total[i]
	for j := range out {
		out[j] /= d.total[i]
	}
	return nil
}

// bypass redirects the rate from state i to the eliminated state k, so that it leads directly to k's successors.
func (d *dense) bypass(i, k int) {
	rate := d.matrix[i*d.n+k]
	if rate == 0 {
		return
	}
	// The float64 conversions prevent fused multiply-add, so that every processor gives the same result.
	d.exit[i] += float64(rate * d.exit[k])
	from := d.row(k)[k+1:]
	to := d.row(i)[k+1:]
	to = to[:len(from)] // lets the compiler drop the bounds check in the loop
	for j, p := range from {
		to[j] += float64(rate * p)
	}
}
