package elimination

import (
	"context"
	"math/bits"
	"slices"
)

// A Plan multiplies tables and sums out variables in some order. It depends only on the scopes of the tables, so it
// serves for any numbers in them.
type Plan struct {
	tables int
	steps  []step
}

// A step multiplies two tables, and sums out a variable if no other table contains it. The results of steps are
// numbered after the given tables.
type step struct {
	a, b   operand
	width  int // variables of the result
	summed bool
}

// An operand maps the entries of a step's result to those of one of its tables: the index is the sum of the strides of
// the result's variables that are 1.
type operand struct {
	table  int
	stride []uint32 // by variable of the result
	low    []uint32 // the sums for the first variables
	summed uint32   // stride of the variable that is summed out
}

// lowWidth is the number of variables for whose values the indices are worked out in advance.
const lowWidth = 10

// NewPlan makes the plan of an order for tables that have these variables, each ascending.
func NewPlan(scopes [][]int, o Order) *Plan {
	p := &Plan{tables: len(scopes)}
	place := map[int]int{}
	for i, v := range o.Vars {
		place[v] = i
	}
	type table struct {
		index int
		vars  []int
	}
	waiting := make([][]table, len(o.Vars)+1) // by the first of their variables to be summed out, or none of them
	put := func(t table) {
		first := len(o.Vars)
		for _, v := range t.vars {
			if i, summed := place[v]; summed {
				first = min(first, i)
			}
		}
		waiting[first] = append(waiting[first], t)
	}
	for i, vars := range scopes {
		put(table{i, vars})
	}
	for i, tables := range waiting {
		last := i == len(o.Vars)
		for len(tables) > 1 || len(tables) == 1 && !last {
			// The two smallest, and the variable with the last of them.
			slices.SortStableFunc(tables, func(a, b table) int { return len(a.vars) - len(b.vars) })
			a, b := tables[0], table{index: none}
			tables = tables[1:]
			if len(tables) > 0 {
				b, tables = tables[0], tables[1:]
			}
			vars := slices.Concat(a.vars, b.vars)
			slices.Sort(vars)
			vars = slices.Compact(vars)
			s := step{summed: len(tables) == 0 && !last}
			if s.summed {
				vars = slices.DeleteFunc(vars, func(v int) bool { return v == o.Vars[i] })
			}
			s.width = len(vars)
			operandOf := func(t table) operand {
				of := operand{table: t.index, stride: make([]uint32, len(vars)), low: make([]uint32, 1<<min(len(vars), lowWidth))}
				for k, v := range t.vars {
					if at, ok := slices.BinarySearch(vars, v); ok {
						of.stride[at] = 1 << k
					} else {
						of.summed = 1 << k
					}
				}
				for i := 1; i < len(of.low); i++ {
					of.low[i] = of.low[i&(i-1)] + of.stride[bits.TrailingZeros(uint(i))]
				}
				return of
			}
			s.a, s.b = operandOf(a), operandOf(b)
			result := table{p.tables + len(p.steps), vars}
			p.steps = append(p.steps, s)
			if s.summed {
				put(result)
			} else {
				tables = append(tables, result)
			}
		}
	}
	return p
}

// Sum returns the sum of the products, by the value of the variable that is kept. Bit i of the
// index into a table is the value of its i-th variable.
func (p *Plan) Sum(ctx context.Context, tables [][]float64) ([]float64, error) {
	values := slices.Grow(slices.Clone(tables), len(p.steps))
	for i := range p.steps {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		s := &p.steps[i]
		values = append(values, s.result(values))
		values[s.a.table] = nil // each has one use
		if s.b.table != none {
			values[s.b.table] = nil
		}
	}
	return values[len(values)-1], nil
}

// Slopes returns the sum for one value of the variable that is kept, and its derivative by each
// number of the first tables: the sum is carried out, and then its derivative by the result
// of each step, from the last to the first (reverse differentiation; Darwiche, "A differential
// approach to inference in Bayesian networks", Journal of the ACM 50, 2003).
func (p *Plan) Slopes(ctx context.Context, tables [][]float64, value, first int) (float64, [][]float64, error) {
	values := slices.Grow(slices.Clone(tables), len(p.steps))
	slopes := make([][]float64, len(tables)+len(p.steps)) // nil where nobody asks for them
	for i := range first {
		slopes[i] = make([]float64, len(tables[i]))
	}
	for i := range p.steps {
		if err := ctx.Err(); err != nil {
			return 0, nil, err
		}
		s := &p.steps[i]
		result := s.result(values)
		if slopes[s.a.table] != nil || s.b.table != none && slopes[s.b.table] != nil {
			slopes[len(values)] = make([]float64, len(result))
		}
		values = append(values, result)
	}
	last := len(values) - 1
	if slopes[last] != nil {
		slopes[last][value] = 1
	}
	for i := len(p.steps) - 1; i >= 0; i-- {
		if err := ctx.Err(); err != nil {
			return 0, nil, err
		}
		result := len(tables) + i
		if s := &p.steps[i]; slopes[result] != nil {
			s.backpropagate(slopes[result], values, slopes)
		}
		if i < len(p.steps)-1 {
			values[result] = nil
		}
		slopes[result] = nil
	}
	return values[last][value], slopes[:first], nil
}
