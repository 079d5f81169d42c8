package elimination

import "math/bits"

// A step multiplies two tables over binary variables, its operands, and may then sum out (eliminate) one variable.
//
// It calculates its result in blocks of consecutive entries. Within a block, only the first lowWidth variables of the
// result change. The bits of the block's number are the values of the other variables.
//
// Entry i of a block uses the entry of an operand o at o.start(block) + o.low[i]. If the step eliminates a variable,
// that variable is 0 there. The entry in which it is 1 lies o.summed further on.

// none is the table number of a missing operand, which acts as the constant 1.
const none = -1

// one is the table of a missing operand.
var one = []float64{1}

// values returns the entries of the operand's table, tables[o.table]. If the operand has no table, it returns a table
// with the constant 1.
func (o *operand) values(tables [][]float64) []float64 {
	if o.table == none {
		return one
	}
	return tables[o.table]
}

// start returns the index in the operand's table that corresponds to the first entry in a block of the step's result.
// A step multiplies two operands, and its result is divided into blocks of up to 2^lowWidth consecutive entries.
func (o *operand) start(block int) uint32 {
	index := uint32(0)
	// For each set bit of block, add the variable's stride: how much the index grows when that variable is 1.
	for ; block != 0; block &= block - 1 {
		index += o.stride[lowWidth+bits.TrailingZeros(uint(block))]
	}
	return index
}

// result returns the table that the step produces: the product of its operands, summed over both values of the
// eliminated variable if there is one. tables holds the input tables and the results of earlier steps.
func (s *step) result(tables [][]float64) []float64 {
	left, right := s.a.values(tables), s.b.values(tables)
	result := make([]float64, 1<<s.width)
	size := len(s.a.low) // the number of entries in a block
	for block := range len(result) / size {
		a, b := left[s.a.start(block):], right[s.b.start(block):]
		c := result[block*size:][:size]
		if !s.summed { // no variable is eliminated
			for i := range c {
				c[i] = a[s.a.low[i]] * b[s.b.low[i]]
			}
			continue
		}
		a1, b1 := a[s.a.summed:], b[s.b.summed:] // where the eliminated variable is 1
		for i := range c {
			k, l := s.a.low[i], s.b.low[i]
			// The conversions prevent fused multiply-adds, so that all processors give the same result.
			c[i] = float64(a[k]*b[l]) + float64(a1[k]*b1[l])
		}
	}
	return result
}

// backpropagate applies the chain rule to one step. Given the derivatives with respect to the step's result, it adds to
// the derivatives with respect to its operands. tables and slopes hold the values and derivatives of all tables. It
// skips an operand whose entry in slopes is nil.
func (s *step) backpropagate(resultSlopes []float64, tables, slopes [][]float64) {
	s.addSlopes(&s.a, &s.b, resultSlopes, tables, slopes)
	s.addSlopes(&s.b, &s.a, resultSlopes, tables, slopes)
}

// addSlopes applies the chain rule to o, one of the two tables that the step s multiplies. It multiplies resultSlopes,
// the derivatives with respect to the step's result, by the matching entries of the other operand. It adds these
// products to slopes[o.table]. It does nothing if o has no table or slopes[o.table] is nil.
func (s *step) addSlopes(o, other *operand, resultSlopes []float64, tables, slopes [][]float64) {
	if o.table == none || slopes[o.table] == nil {
		return
	}
	otherValues := other.values(tables)
	size := len(o.low)
	for block := range len(resultSlopes) / size {
		from := resultSlopes[block*size:][:size]
		to := slopes[o.table][o.start(block):]
		factors := otherValues[other.start(block):]
		if !s.summed {
			for i, x := range from {
				to[o.low[i]] += float64(x * factors[other.low[i]]) // the conversion prevents a fused multiply-add
			}
			continue
		}
		to1, factors1 := to[o.summed:], factors[other.summed:] // where the eliminated variable is 1
		for i, x := range from {
			k, l := o.low[i], other.low[i]
			to[k] += float64(x * factors[l])
			to1[k] += float64(x * factors1[l])
		}
	}
}
