package elimination

import (
	"context"
	"math"
	"runtime"
	"slices"
	"sync"
)

// This file runs a [Plan] while keeping track of rounding errors, so that each result has a guaranteed error bound.

// A Rounded is a table whose entries have known error bounds.
type Rounded struct {
	Values []float64
	Errors []float32 // the largest absolute error of each value; nil if all are exact
}

const (
	roundoff    = 0x1p-53     // the relative error of one float64 operation
	boundMargin = 1 + 0x1p-18 // widens each error bound, to cover the rounding of the bound itself
	minBound    = 0x1p-100    // added to each error bound, to cover errors that underflow in a float32

	minParallelSize = 32 * (1 << blockWidth) // a table with this many entries is calculated in parallel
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
	for i := range p.steps {
		s := &p.steps[i]
		a, b := s.a.takeFrom(values), s.b.takeFrom(values)
		c := Rounded{Values: make([]float64, 1<<s.width), Errors: make([]float32, 1<<s.width)}
		s.encloseAll(ctx, a, b, c)
		if err := ctx.Err(); err != nil {
			return Rounded{}, err
		}
		values = append(values, c)
	}
	return values[len(values)-1], nil
}

// takeFrom returns the operand's table, and removes it from tables to free its memory. Each table is used only once. A
// missing operand is the exact constant 1.
func (o *operand) takeFrom(tables []Rounded) Rounded {
	if o.table == noTable {
		return Rounded{Values: constantOne, Errors: []float32{0}}
	}
	t := tables[o.table]
	tables[o.table] = Rounded{}
	return t
}

// encloseAll fills in c, the result of the step with the operands a and b. It divides c into blocks of equal size, and
// gives each worker an equal share of them. It stops early if ctx is canceled.
func (s *step) encloseAll(ctx context.Context, a, b, c Rounded) {
	blockSize := s.blockSize()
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
// Each entry of c is the product of an entry of a and an entry of b. If the step eliminates a variable, the entry is
// the sum of two such products: one where that variable is 0, and one where it is 1.
func (s *step) enclose(a, b, c Rounded, block int) {
	size := s.blockSize()
	values, errors := c.Values[block*size:][:size], c.Errors[block*size:][:size]
	// The entries of the operands in which the eliminated variable is 0, from the start of this block.
	aStart, bStart := s.a.blockStart(block), s.b.blockStart(block)
	aValues, aErrors := a.Values[aStart:], a.Errors[aStart:]
	bValues, bErrors := b.Values[bStart:], b.Errors[bStart:]
	// The entries in which it is 1.
	aValues1, aErrors1 := aValues[s.a.eliminatedStride:], aErrors[s.a.eliminatedStride:]
	bValues1, bErrors1 := bValues[s.b.eliminatedStride:], bErrors[s.b.eliminatedStride:]
	// product returns x*y and its error bound, given the error bounds of x and y. The bound is
	// |x| yError + |y| xError + xError yError, plus the rounding of the product.
	product := func(x float64, xError float32, y float64, yError float32) (float64, float32) {
		z := float64(x * y)
		return z, float32(math.Abs(x))*yError + float32(math.Abs(y))*xError + xError*yError +
			roundoff*float32(math.Abs(z))
	}
	for i := range values {
		inA, inB := s.a.offsets[i], s.b.offsets[i] // the entries of a and b that belong to entry i of the block
		sum, sumError := product(aValues[inA], aErrors[inA], bValues[inB], bErrors[inB])
		if s.eliminates {
			term, termError := product(aValues1[inA], aErrors1[inA], bValues1[inB], bErrors1[inB])
			sum += term
			sumError = sumError + termError + roundoff*float32(math.Abs(sum))
		}
		values[i] = sum
		errors[i] = sumError*boundMargin + minBound
	}
}
