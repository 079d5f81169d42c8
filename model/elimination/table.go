package elimination

import "math/bits"

// none is the operand that is 1.
const none = -1

var one = []float64{1}

func (o *operand) of(tables [][]float64) []float64 {
	if o.table == none {
		return one
	}
	return tables[o.table]
}

// start returns the index that belongs to the first number of a block of the result.
func (o *operand) start(block int) uint32 {
	index := uint32(0)
	for ; block != 0; block &= block - 1 {
		index += o.stride[lowWidth+bits.TrailingZeros(uint(block))]
	}
	return index
}

// result multiplies the operands, and adds up both values of the variable that is summed out.
// The conversions keep the products from being fused into the sums on some machines only.
func (s *step) result(tables [][]float64) []float64 {
	a, b, c := s.a.of(tables), s.b.of(tables), make([]float64, 1<<s.width)
	size := len(s.a.low)
	for block := range len(c) / size {
		c, a, b := c[block*size:][:size], a[s.a.start(block):], b[s.b.start(block):]
		if !s.summed {
			for i := range c {
				c[i] = a[s.a.low[i]] * b[s.b.low[i]]
			}
			continue
		}
		a1, b1 := a[s.a.summed:], b[s.b.summed:]
		for i := range c {
			k, l := s.a.low[i], s.b.low[i]
			c[i] = float64(a[k]*b[l]) + float64(a1[k]*b1[l])
		}
	}
	return c
}

// backpropagate adds to the derivatives by the operands what follows from those by the result.
func (s *step) backpropagate(slopes []float64, tables, all [][]float64) {
	a, b := s.a.of(tables), s.b.of(tables)
	towards := func(to, other *operand, others []float64) {
		if to.table == none || all[to.table] == nil {
			return
		}
		by := all[to.table]
		size := len(to.low)
		for block := range len(slopes) / size {
			c, by, others := slopes[block*size:][:size], by[to.start(block):], others[other.start(block):]
			if !s.summed {
				for i, x := range c {
					by[to.low[i]] += float64(x * others[other.low[i]])
				}
				continue
			}
			by1, others1 := by[to.summed:], others[other.summed:]
			for i, x := range c {
				k, l := to.low[i], other.low[i]
				by[k] += float64(x * others[l])
				by1[k] += float64(x * others1[l])
			}
		}
	}
	towards(&s.a, &s.b, b)
	towards(&s.b, &s.a, a)
}
