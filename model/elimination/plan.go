package elimination

import (
	"context"
	"math/bits"
	"slices"
)

// A Plan is a sequence of steps that multiply tables and eliminate variables. It depends only on the scopes of the
// tables, so it can be run many times with different numbers.
type Plan struct {
	tables int // the number of input tables
	steps  []step
}

// A step multiplies two tables. If they are the last tables that contain the variable being eliminated, the step also
// sums that variable out. The results of the steps are numbered after the input tables.
type step struct {
	a, b       operand
	width      int  // the number of variables in the result
	eliminates bool // the step eliminates a variable
}

// An operand is one of the two tables of a step. It maps each entry of the step's result to an entry of that table.
//
// Every variable is 0 or 1, and is one bit of the index into a table. The value of that bit is the variable's stride.
// For example, a table over y and z has the index y + 2z, so y has the stride 1 and z has the stride 2. If the result
// is over x, y and z, then stride is {0, 1, 2}. The entry (x, y, z) of the result uses the entry 0x + 1y + 2z of the
// table.
//
// To avoid adding up strides for every entry, a step processes its result in blocks of consecutive entries. Within a
// block, only the first blockWidth variables change, and offsets holds their part of the index.
type operand struct {
	table            int      // the number of the table, or noTable if the operand is just the number 1
	stride           []uint32 // by variable of the result: its stride in this table, or 0 if the table lacks it
	offsets          []uint32 // by position in a block: the index into this table, relative to that for position 0
	eliminatedStride uint32   // the stride of the variable that is eliminated
}

// blockWidth is the number of variables that change within a block. An operand precomputes its indexes for them.
const blockWidth = 10

// A scopedTable is the number of a table together with its variables, in ascending order.
type scopedTable struct {
	index int
	vars  []int
}

// NewPlan returns a plan for multiplying tables over binary variables, and summing out (eliminating) the variables in
// the order o. scopes lists the variables of each input table, in ascending order.
func NewPlan(scopes [][]int, o Order) *Plan {
	p := &Plan{tables: len(scopes)}
	position := map[int]int{} // by variable: its position in the order
	for i, v := range o.Vars {
		position[v] = i
	}
	// This is bucket elimination. buckets[i] collects the tables to multiply before o.Vars[i] is summed out. A table
	// goes into the bucket of its variable that comes first in the order. One extra bucket at the end collects the
	// tables that have no variable to eliminate.
	buckets := make([][]scopedTable, len(o.Vars)+1)
	put := func(t scopedTable) {
		first := len(o.Vars)
		for _, v := range t.vars {
			if i, eliminated := position[v]; eliminated {
				first = min(first, i)
			}
		}
		buckets[first] = append(buckets[first], t)
	}
	for i, vars := range scopes {
		put(scopedTable{index: i, vars: vars})
	}
	for i, v := range o.Vars {
		if len(buckets[i]) == 0 {
			continue
		}
		// Multiply the tables in the bucket, and sum out v in the last multiplication. The result no longer has v, so
		// it goes into a later bucket.
		tables := p.multiplyDownTo(2, buckets[i])
		sortBySize(tables)
		a := tables[0]
		b := scopedTable{index: noTable} // if a is the only table, multiply it by the constant 1
		if len(tables) == 2 {
			b = tables[1]
		}
		put(p.addStep(a, b, v))
	}
	p.multiplyDownTo(1, buckets[len(o.Vars)]) // the one table that remains is the result
	return p
}

// sortBySize sorts tables by their number of variables, smallest first.
func sortBySize(tables []scopedTable) {
	slices.SortStableFunc(tables, func(a, b scopedTable) int { return len(a.vars) - len(b.vars) })
}

// multiplyDownTo adds steps that replace the two smallest tables by their product, until at most n tables remain. It
// returns these.
func (p *Plan) multiplyDownTo(n int, tables []scopedTable) []scopedTable {
	for len(tables) > n {
		sortBySize(tables)
		product := p.addStep(tables[0], tables[1], noVariable)
		tables = append(tables[2:], product)
	}
	return tables
}

// noVariable represents the absence of a variable.
const noVariable = -1

// addStep adds a step that multiplies a and b, and returns the resulting table. eliminated is the variable that the
// step sums out, or noVariable.
func (p *Plan) addStep(a, b scopedTable, eliminated int) scopedTable {
	vars := slices.Concat(a.vars, b.vars)
	slices.Sort(vars)
	vars = slices.Compact(vars)
	summed := eliminated != noVariable
	if summed {
		vars = slices.DeleteFunc(vars, func(v int) bool { return v == eliminated })
	}
	result := scopedTable{index: p.tables + len(p.steps), vars: vars}
	p.steps = append(p.steps, step{
		a:          newOperand(a, vars),
		b:          newOperand(b, vars),
		width:      len(vars),
		eliminates: summed,
	})
	return result
}

// newOperand prepares the table t as one factor of a multiplication whose result has the variables resultVars. The
// returned operand maps each index in the result to the matching index in t. A variable of t that is not in resultVars
// is the one being summed out.
func newOperand(t scopedTable, resultVars []int) operand {
	o := operand{
		table:   t.index,
		stride:  make([]uint32, len(resultVars)),
		offsets: make([]uint32, 1<<min(len(resultVars), blockWidth)),
	}
	for k, v := range t.vars {
		// The k-th variable of t is bit k of its index.
		if at, ok := slices.BinarySearch(resultVars, v); ok {
			o.stride[at] = 1 << k
		} else {
			o.eliminatedStride = 1 << k
		}
	}
	for i := 1; i < len(o.offsets); i++ {
		// The offset for i is the offset without its lowest set bit, plus the stride of that bit's variable.
		withoutLowest := i & (i - 1)
		lowestVariable := bits.TrailingZeros(uint(i))
		o.offsets[i] = o.offsets[withoutLowest] + o.stride[lowestVariable]
	}
	return o
}

// Sum multiplies the tables and sums out all variables of the plan's order. If the order leaves out a variable, the
// result has one sum for each value of that variable. Otherwise it has a single sum. Sum returns the error of ctx if
// ctx is canceled.
//
// Bit i of an index into a table is the value of the table's i-th variable.
func (p *Plan) Sum(ctx context.Context, tables [][]float64) ([]float64, error) {
	values := slices.Grow(slices.Clone(tables), len(p.steps))
	for i := range p.steps {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		s := &p.steps[i]
		values = append(values, s.result(values))
		values[s.a.table] = nil // each table is used only once, so free it
		if s.b.table != noTable {
			values[s.b.table] = nil
		}
	}
	return values[len(values)-1], nil
}

// Slopes returns one entry of the result of Sum, and the partial derivatives of that entry with respect to each value
// in tables[:n]. It returns the error of ctx if ctx is canceled.
//
// It uses reverse-mode differentiation: it runs the plan forward, and then passes the derivatives back from the last
// step to the first (Darwiche, "A differential approach to inference in Bayesian networks", Journal of the ACM 50,
// 2003).
func (p *Plan) Slopes(ctx context.Context, tables [][]float64, entry, n int) (float64, [][]float64, error) {
	values := slices.Grow(slices.Clone(tables), len(p.steps))
	slopes := make([][]float64, len(tables)+len(p.steps)) // nil for tables that do not depend on tables[:n]
	needsSlopes := func(o *operand) bool { return o.table != noTable && slopes[o.table] != nil }
	for i := range n {
		slopes[i] = make([]float64, len(tables[i]))
	}
	// Run the plan forward. A result needs slopes if one of its operands does.
	for i := range p.steps {
		if err := ctx.Err(); err != nil {
			return 0, nil, err
		}
		s := &p.steps[i]
		result := s.result(values)
		if needsSlopes(&s.a) || needsSlopes(&s.b) {
			slopes[len(values)] = make([]float64, len(result))
		}
		values = append(values, result)
	}
	// Pass the derivatives back from the last step to the first.
	last := len(values) - 1
	if slopes[last] != nil {
		slopes[last][entry] = 1 // the derivative of the entry with respect to itself
	}
	for i := len(p.steps) - 1; i >= 0; i-- {
		if err := ctx.Err(); err != nil {
			return 0, nil, err
		}
		result := len(tables) + i
		if s := &p.steps[i]; slopes[result] != nil {
			s.backpropagate(slopes[result], values, slopes)
		}
		// Free the step's tables, except for the final result.
		if i < len(p.steps)-1 {
			values[result] = nil
		}
		slopes[result] = nil
	}
	return values[last][entry], slopes[:n], nil
}
