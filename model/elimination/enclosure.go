package elimination

import (
	"context"
	"math"
	"runtime"
	"slices"
	"sync"
)

// A plan is a list of steps. Each step multiplies two tables over binary variables, its operands, and may then sum
// out (eliminate) one variable. Its result has 2^width entries. They are calculated in blocks of up to 2^lowWidth.

// A Rounded is a table whose entries have known error bounds.
type Rounded struct {
	Values []float64
	Errors []float32 // the largest absolute error of each value; nil if all are exact
}

const (
	roundoff    = 0x1p-53     // the relative error of one float64 operation
	boundMargin = 1 + 0x1p-18 // widens each error bound, to cover the rounding of the bound itself
	minBound    = 0x1p-100    // added to each error bound, to cover errors that underflow in a float32

	minParallelSize = 32 * (1 << lowWidth) // a table with this many entries is calculated in parallel
)

// Enclose is like Sum, but also returns a bound on the absolute error of each result. Use it for tables with negative
// entries, where cancellation can lose digits. It calculates large tables on all processors. It returns the error of
// ctx if ctx is canceled.
func (p *Plan) Enclose(ctx context.Context, tables []Rounded) (Rounded, error) {
	values := slices.Grow(slices.Clone(tables), len(p.steps))
	// values holds the input tables, and gets the result of each step appended.
	for i, t := range values {
		if t.Errors == nil {
			values[i].Errors = make([]float32, len(t.Values))
		}
	}
	take := func(o *operand) Rounded {
		if o.table == none { // a missing operand is the exact constant 1
			return Rounded{Values: one, Errors: []float32{0}}
		}
		t := values[o.table]
		values[o.table] = Rounded{} // each table is used only once, so free it
		return t
	}
	for i := range p.steps {
		s := &p.steps[i]
		a, b := take(&s.a), take(&s.b)
		c := Rounded{Values: make([]float64, 1<<s.width), Errors: make([]float32, 1<<s.width)}
		s.encloseAll(ctx, a, b, c)
		if err := ctx.Err(); err != nil {
			return Rounded{}, err
		}
		values = append(values, c)
	}
	return values[len(values)-1], nil
}

// encloseAll fills in c, the result of the step with the operands a and b. It divides c into blocks of equal size, and
// gives each worker an equal share of them. It stops early if ctx is canceled.
func (s *step) encloseAll(ctx context.Context, a, b, c Rounded) {
	blockSize := len(s.a.low) // low has one index for each entry of a block
	blocks := len(c.Values) / blockSize
	workers := 1
	if len(c.Values) >= minParallelSize {
		workers = runtime.GOMAXPROCS(0)
	}
	var done sync.WaitGroup
	for w := range workers {
		begin, end := w*blocks/workers, (w+1)*blocks/workers
		done.Go(func() {
			for block := begin; block < end && ctx.Err() == nil; block++ {
				s.enclose(a, b, c, block)
			}
		})
	}
	done.Wait()
}

// enclose calculates the values and error bounds in one block of c, the result of the step with the operands a and b.
//
// Entry i of the block uses the entry of a at s.a.start(block) + s.a.low[i], in which the eliminated variable is 0. The
// entry in which that variable is 1 lies s.a.summed further on. The same holds for b.
func (s *step) enclose(a, b, c Rounded, block int) {
	size := len(s.a.low)
	values, errors := c.Values[block*size:][:size], c.Errors[block*size:][:size]
	// In these names, v means values, e means errors, and 1 means that the eliminated variable is 1.
	aStart, bStart := s.a.start(block), s.b.start(block)
	av, ae := a.Values[aStart:], a.Errors[aStart:]
	bv, be := b.Values[bStart:], b.Errors[bStart:]
	av1, ae1 := av[s.a.summed:], ae[s.a.summed:]
	bv1, be1 := bv[s.b.summed:], be[s.b.summed:]
	// product returns x y and its error bound, given the bounds of x and y.
	product := func(x float64, ex float32, y float64, ey float32) (float64, float32) {
		z := float64(x * y)
		return z, float32(math.Abs(x))*ey + float32(math.Abs(y))*ex + ex*ey + roundoff*float32(math.Abs(z))
	}
	for i := range values {
		k, l := s.a.low[i], s.b.low[i]
		x, ex := product(av[k], ae[k], bv[l], be[l])
		if s.summed { // the step eliminates a variable, so add the term in which that variable is 1
			y, ey := product(av1[k], ae1[k], bv1[l], be1[l])
			x += y
			ex = ex + ey + roundoff*float32(math.Abs(x))
		}
		values[i] = x
		errors[i] = ex*boundMargin + minBound
	}
}
