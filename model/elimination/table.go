package elimination

import "math/bits"

// This file does the arithmetic of a [step], which multiplies two tables, its operands. A table has one entry for each
// assignment of 0 and 1 to its variables. The result is calculated in blocks of consecutive entries. Within a block,
// only the first blockWidth variables change. See [operand] for how an entry of the result finds its two factors.

// noTable is the table number of a missing operand, which acts as the constant 1.
const noTable = -1

// constantOne is the table of a missing operand.
var constantOne = []float64{1}

// values returns the entries of the operand's table, tables[o.table]. If the operand has no table, it returns a table
// with the constant 1.
func (o *operand) values(tables [][]float64) []float64 {
	if o.table == noTable {
		return constantOne
	}
	return tables[o.table]
}

// blockStart returns the operand's table index for the first entry in the given block of the step's result. Entry i of
// the block then uses the index o.blockStart(block) + o.offsets[i]. If the step eliminates a variable, these are the
// indexes at which that variable is 0.
func (o *operand) blockStart(block int) uint32 {
	index := uint32(0)
	// Each bit of block is the value of a variable that is constant within the block. A variable that is 1 moves the
	// index by its stride.
	for ; block != 0; block &= block - 1 { // visits each set bit
		index += o.stride[blockWidth+bits.TrailingZeros(uint(block))]
	}
	return index
}

// blockSize returns the number of entries in each block of the step's result.
func (s *step) blockSize() int { return len(s.a.offsets) }

// result returns the table that the step produces: the product of its operands, summed over both values of the
// eliminated variable if there is one. tables holds the input tables and the results of earlier steps.
func (s *step) result(tables [][]float64) []float64 {
	tableA, tableB := s.a.values(tables), s.b.values(tables)
	result := make([]float64, 1<<s.width)
	size := s.blockSize()
	for block := range len(result) / size {
		a, b := tableA[s.a.blockStart(block):], tableB[s.b.blockStart(block):]
		out := result[block*size:][:size]
		if !s.eliminates {
			for i := range out {
				out[i] = a[s.a.offsets[i]] * b[s.b.offsets[i]]
			}
			continue
		}
		// The eliminated variable is 0 in the entries of a and b, and 1 in the same entries of a1 and b1.
		a1, b1 := a[s.a.eliminatedStride:], b[s.b.eliminatedStride:]
		for i := range out {
			inA, inB := s.a.offsets[i], s.b.offsets[i]
			// The conversions prevent fused multiply-adds, so that all processors give the same result.
			out[i] = float64(a[inA]*b[inB]) + float64(a1[inA]*b1[inB])
		}
	}
	return result
}

// backpropagate applies the chain rule to one step. The slope of a table entry is the derivative of the final result
// with respect to that entry. Given the slopes of the step's result, backpropagate adds to the slopes of both operands.
// tables and slopes are indexed by table number. An operand is skipped if its element of slopes is nil.
func (s *step) backpropagate(resultSlopes []float64, tables, slopes [][]float64) {
	s.addSlopes(&s.a, &s.b, resultSlopes, tables, slopes)
	s.addSlopes(&s.b, &s.a, resultSlopes, tables, slopes)
}

// addSlopes is the half of backpropagate that updates the operand o. The derivative of a product is the other factor,
// so addSlopes adds resultSlopes times the matching entries of other to slopes[o.table]. It does nothing if o has no
// table or slopes[o.table] is nil.
func (s *step) addSlopes(o, other *operand, resultSlopes []float64, tables, slopes [][]float64) {
	if o.table == noTable || slopes[o.table] == nil {
		return
	}
	otherValues := other.values(tables)
	size := s.blockSize()
	for block := range len(resultSlopes) / size {
		from := resultSlopes[block*size:][:size]
		to := slopes[o.table][o.blockStart(block):]
		factors := otherValues[other.blockStart(block):]
		if !s.eliminates {
			for i, x := range from {
				// The conversion prevents a fused multiply-add.
				to[o.offsets[i]] += float64(x * factors[other.offsets[i]])
			}
			continue
		}
		to1, factors1 := to[o.eliminatedStride:], factors[other.eliminatedStride:] // where the eliminated variable is 1
		for i, x := range from {
			inOwn, inOther := o.offsets[i], other.offsets[i]
			to[inOwn] += float64(x * factors[inOther])
			to1[inOwn] += float64(x * factors1[inOther])
		}
	}
}
