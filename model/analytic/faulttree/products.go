package faulttree

import (
	"slices"

	"nines/model/bdd"
	"nines/model/elimination"
)

// products holds tables of numbers over binary variables. Multiplying the tables and summing over all values of the
// variables gives the probability of a conjunction (an AND gate) of a fault tree. This is an alternative to factorize,
// which has a variable for the value of every gate.
//
// Each conjunction below the root has a binary selector variable. If the selector is 1, the tables of the conjunction
// give the probability that all its arguments hold. If it is 0, they give the sum over all values of the arguments,
// which is 1. The probability that the conjunction is false is then the second result minus the first. A gate with
// several parents also has a variable for its value, so that all parents see the same value.
//
// Each argument is thus tied to one selector by a table of its own, so the tables have far fewer variables than those
// of factorize. The price is entries of -1. The subtractions lose digits, so the tables carry bounds on their errors.
type products struct {
	variables int     // the number of variables
	scopes    [][]int // by table: its variables
	tables    []elimination.Rounded
	value     []int // by gate: the variable for its value, if it has several parents
}

// newVariable adds a binary variable and returns its number.
func (p *products) newVariable() int {
	p.variables++
	return p.variables - 1
}

// add appends table as a factor over the variables vars. Bit i of an index into table is the value of vars[i].
func (p *products) add(table []float64, vars ...int) {
	// The variables of a table must be in increasing order.
	if len(vars) == 2 && vars[0] > vars[1] {
		vars[0], vars[1] = vars[1], vars[0]
		// Exchanging the two bits of an index exchanges the entries 01 and 10.
		table[1], table[2] = table[2], table[1]
	}
	p.scopes = append(p.scopes, vars)
	p.tables = append(p.tables, elimination.Rounded{Values: table})
}

// asConjunctions rebuilds the tree below root from conjunctions, negations and inputs alone. It returns the new tree
// and root.
func (t *Tree) asConjunctions(root Literal) (*Tree, Literal) {
	next := New()
	return next, rebuild(t, []Literal{root}, func(_ int, g *gate, args []Literal) Literal {
		if g.op != opAtLeast {
			return next.copyGate(g, args)
		}
		atLeast := make([]Literal, g.k+1) // atLeast[i]: at least i of the arguments visited so far are true
		atLeast[0] = trueLiteral
		// At least i are true if they were already, or if a is true and at least i-1 were.
		for _, a := range slices.Backward(args) {
			for i := g.k; i > 0; i-- {
				atLeast[i] = next.or(next.And(a, atLeast[i-1]), atLeast[i])
			}
		}
		return atLeast[g.k]
	})[0]
}

// newProducts returns tables over binary variables whose product, summed over all values of the variables, is the
// probability of the conjunction with the gate index root. inputs holds the probability of each input. t must come
// from asConjunctions.
func (t *Tree) newProducts(root int, inputs []bdd.Prob) *products {
	p := &products{value: make([]int, len(t.gates))}
	parents := t.parentCounts([]Literal{literalOf(root)})

	// Create the variables, and the tables that define the value variables.
	selector := make([]int, len(t.gates))
	for i, n := range parents {
		if n == 0 || i == root {
			continue
		}
		g := &t.gates[i]
		if g.op == opAnd {
			selector[i] = p.newVariable()
		}
		if n > 1 {
			p.value[i] = p.newVariable()
			if g.op == opAnd {
				// The value 1 counts the term with selector 1. The value 0 counts selector 0 minus selector 1.
				p.add([]float64{1, 0, -1, 1}, p.value[i], selector[i])
			} else {
				// An input is false with the probability Q, and true with the probability P.
				p.add([]float64{inputs[g.basicEvent].Q, inputs[g.basicEvent].P}, p.value[i])
			}
		}
	}

	for i, n := range parents {
		if n > 0 && t.gates[i].op == opAnd {
			t.tieArguments(p, i, i == root, parents, selector, inputs)
		}
	}
	return p
}

// tieArguments adds the tables to p that tie the arguments of the conjunction i to its selector. The root has no
// selector, and counts as always selected. parents and selector hold the number of parents and the selector variable
// of each gate. inputs holds the probability of each input.
func (t *Tree) tieArguments(p *products, i int, isRoot bool, parents, selector []int, inputs []bdd.Prob) {
	// tie adds a table for the variable v of an argument. selected holds the factors for v = 0 and v = 1 that apply if
	// the selector of gate i is 1. unselected holds those that apply if it is 0.
	tie := func(v int, selected, unselected [2]float64) {
		if isRoot {
			p.add([]float64{selected[0], selected[1]}, v)
		} else {
			p.add([]float64{unselected[0], selected[0], unselected[1], selected[1]}, selector[i], v)
		}
	}
	var (
		onlyZero     = [2]float64{1, 0}  // the term with v = 0
		onlyOne      = [2]float64{0, 1}  // the term with v = 1
		zeroMinusOne = [2]float64{1, -1} // the difference of the two terms
		both         = [2]float64{1, 1}  // their sum
	)
	privateInputsHold := 1.0 // the probability that all arguments hold that are inputs used only by this gate
	for _, a := range t.gates[i].args {
		b := a.gate()
		private := parents[b] == 1 // a private argument has no value variable
		switch {
		case private && t.gates[b].op == opInput && a.negated():
			privateInputsHold *= inputs[t.gates[b].basicEvent].Q
		case private && t.gates[b].op == opInput:
			privateInputsHold *= inputs[t.gates[b].basicEvent].P
		case private && a.negated(): // a conjunction that must be false
			tie(selector[b], zeroMinusOne, onlyZero)
		case private: // a conjunction that must be true
			tie(selector[b], onlyOne, onlyZero)
		case a.negated(): // a shared argument, whose value must be 0
			tie(p.value[b], onlyZero, both)
		default: // a shared argument, whose value must be 1
			tie(p.value[b], onlyOne, both)
		}
	}
	rounding := float32(len(t.gates[i].args)) * 0x1p-52 // one rounding error for each factor of privateInputsHold
	// Multiply by privateInputsHold: always for the root, and otherwise only where the selector is 1.
	if isRoot {
		p.add([]float64{privateInputsHold})
		p.tables[len(p.tables)-1].Errors = []float32{rounding}
	} else if privateInputsHold < 1 {
		p.add([]float64{1, privateInputsHold}, selector[i])
		p.tables[len(p.tables)-1].Errors = []float32{0, rounding}
	}
}
