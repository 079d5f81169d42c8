package elimination

import (
	"context"
	"math"
	"runtime"
	"slices"
	"sync"
)

// A Rounded table has numbers that are off by at most Errors; nil: they are exact.
type Rounded struct {
	Values []float64
	Errors []float32
}

const (
	unit     = 0x1p-53     // relative error of one operation
	outwards = 1 + 0x1p-18 // covers the roundings of the errors themselves
	least    = 0x1p-100    // covers what is too small for a float32
	parallel = 1 << lowWidth * 32
)

// Enclose is Sum for tables that have negative numbers, where digits are lost in subtractions:
// it returns the largest possible error as well. Large tables are worked out on all processors.
func (p *Plan) Enclose(ctx context.Context, tables []Rounded) (Rounded, error) {
	values := slices.Grow(slices.Clone(tables), len(p.steps))
	for i, t := range values {
		if t.Errors == nil {
			values[i].Errors = make([]float32, len(t.Values))
		}
	}
	of := func(o *operand) Rounded {
		if o.table == none {
			return Rounded{one, []float32{0}}
		}
		t := values[o.table]
		values[o.table] = Rounded{} // each has one use
		return t
	}
	for i := range p.steps {
		s := &p.steps[i]
		a, b := of(&s.a), of(&s.b)
		c := Rounded{make([]float64, 1<<s.width), make([]float32, 1<<s.width)}
		size := len(s.a.low)
		blocks := len(c.Values) / size
		workers := 1
		if len(c.Values) >= parallel {
			workers = runtime.GOMAXPROCS(0)
		}
		var done sync.WaitGroup
		for w := range workers {
			done.Go(func() {
				for block := w * blocks / workers; block < (w+1)*blocks/workers && ctx.Err() == nil; block++ {
					s.enclose(a, b, c, block)
				}
			})
		}
		done.Wait()
		if err := ctx.Err(); err != nil {
			return Rounded{}, err
		}
		values = append(values, c)
	}
	return values[len(values)-1], nil
}

// enclose works out one block of the result.
func (s *step) enclose(a, b, c Rounded, block int) {
	size := len(s.a.low)
	values, errors := c.Values[block*size:][:size], c.Errors[block*size:][:size]
	k, l := s.a.start(block), s.b.start(block)
	av, ae, bv, be := a.Values[k:], a.Errors[k:], b.Values[l:], b.Errors[l:]
	av1, ae1, bv1, be1 := av[s.a.summed:], ae[s.a.summed:], bv[s.b.summed:], be[s.b.summed:]
	product := func(x float64, ex float32, y float64, ey float32) (float64, float32) {
		z := float64(x * y)
		return z, float32(math.Abs(x))*ey + float32(math.Abs(y))*ex + ex*ey + unit*float32(math.Abs(z))
	}
	for i := range values {
		k, l := s.a.low[i], s.b.low[i]
		x, ex := product(av[k], ae[k], bv[l], be[l])
		if s.summed {
			y, ey := product(av1[k], ae1[k], bv1[l], be1[l])
			x, ex = x+y, ex+ey+unit*float32(math.Abs(x+y))
		}
		values[i], errors[i] = x, ex*outwards+least
	}
}
