package faulttree

import (
	"cmp"
	"context"
	"errors"
	"math"
	"math/big"
	"slices"

	"nines/model/bdd"
	"nines/model/elimination"
)

// roundingUnit is the relative error allowed for sums and products of positive numbers.
const roundingUnit = 1e-12

// maxConditionedInputs limits how many inputs may have to be fixed to make a case cheap enough to solve. Fixing an input at
// best halves the size of the elimination tables.
const maxConditionedInputs = 60

var errTooManyVariables = errors.New("too many gates to be summed out")

// An Enclosure bounds the probability of a root that is too costly for exact elimination. It conditions on inputs until
// the remaining tree is cheap enough to solve, always working on the case with the widest weighted gap. Unsolved cases
// contribute their bounds.
type Enclosure struct {
	Low, High     float64
	inputs        []bdd.Prob
	maxCost       float64
	openCases     []*subcase // cases that are not solved yet
	solvedCases   float64    // sum over the solved cases of their probability times that of the root
	roundingError float64
	splitInputs   []int // the inputs conditioned on so far, in order
}

// A subcase is the tree that remains when some inputs are fixed.
type subcase struct {
	*Tree
	root        Literal
	probability float64 // the probability that the fixed inputs have their values
	low, high   float64 // bounds on the probability of the root

	boundedInputs  []int   // the inputs whose values cannot break the bounds floor and ceiling
	floor, ceiling float64 // bounds that hold for any values of boundedInputs
}

func (c *subcase) gap() float64 { return c.probability * (c.high - c.low) }

// Enclose returns initial bounds on the probability of root, which Improve then narrows. inputs holds the probability of each
// input. A case is solved exactly if its elimination tables have no more than most entries, of 12 bytes each.
func (t *Tree) Enclose(root Literal, inputs []bdd.Prob, most float64) *Enclosure {
	e := &Enclosure{High: 1, inputs: inputs, maxCost: most}
	e.openCases = append(e.openCases, e.newSubcase(t, root, 1))
	e.updateBounds()
	return e
}

// Narrow intersects [e.Low, e.High] with the bounds [low, high], which the caller has found by another method.
func (e *Enclosure) Narrow(low, high float64) { e.Low, e.High = max(e.Low, low), min(e.High, high) }

// Gap is how far the bounds are apart, relative to the upper one.
func (e *Enclosure) Gap() float64 {
	if e.High <= e.Low {
		return 0
	}
	return 1 - e.Low/e.High
}

// Improve narrows the bounds by solving one more case. It returns false if no case is left, ctx has ended, or the case is too
// large to solve.
//
// It takes the open case with the widest gap and fixes inputs at their likely values until the rest can be solved. The
// cases in which one of these inputs has its unlikely value stay open. If unlikely values only make the root more
// likely, as failures do in a coherent tree, those cases are bounded below by the solved one, and above by the case
// with all these inputs at their unlikely values.
func (e *Enclosure) Improve(ctx context.Context) bool {
	if len(e.openCases) == 0 || ctx.Err() != nil {
		return false
	}
	whole := slices.MaxFunc(e.openCases, func(a, b *subcase) int { return cmp.Compare(a.gap(), b.gap()) })
	solved, left, fixed := whole, []*subcase(nil), slices.Clone(whole.boundedInputs)
	take := func(input int) {
		left = append(left, e.given(solved, input, e.likelyValue(input).Not()))
		solved = e.given(solved, input, e.likelyValue(input))
		if !slices.Contains(fixed, input) {
			fixed = append(fixed, input)
		}
	}
	first := whole.boundedInputs
	if len(first) == 0 {
		first = e.splitInputs
	}
	for _, input := range first { // the inputs that made one case cheap usually do so for the next
		if solved.dependsOn(input) {
			take(input)
		}
	}
	p, off, costly, err := e.solve(ctx, solved)
	for ; err == nil && costly >= 0; p, off, costly, err = e.solve(ctx, solved) {
		if !slices.Contains(e.splitInputs, costly) {
			e.splitInputs = append(e.splitInputs, costly)
		}
		take(costly)
	}
	if err != nil {
		return false
	}
	if len(left) > 0 {
		e.boundSubcases(ctx, whole, left, fixed, p-off)
	}
	e.solvedCases, e.roundingError = e.solvedCases+solved.probability*p, e.roundingError+solved.probability*off
	e.openCases = append(slices.DeleteFunc(e.openCases, func(c *subcase) bool { return c == whole }), left...)
	e.updateBounds()
	return true
}

// boundSubcases narrows the bounds of the cases in left, which were split off from whole by conditioning on the inputs in
// fixed. It does nothing unless the unlikely values of those inputs can only make the root more likely. floor is the
// probability of the root with all of them at their likely values.
func (e *Enclosure) boundSubcases(ctx context.Context, whole *subcase, left []*subcase, fixed []int, floor float64) {
	polarity, worst, ceiling := whole.polarities(whole.root), whole, whole.ceiling
	if slices.ContainsFunc(fixed, func(i int) bool { return polarity[i] != 0 && polarity[i] != 1<<e.likelyValue(i) }) {
		return
	}
	if len(fixed) > len(whole.boundedInputs) {
		for _, input := range fixed {
			if polarity[input] != 0 {
				worst = e.given(worst, input, e.likelyValue(input).Not())
			}
		}
		ceiling = 1
		if p, off, costly, err := e.solve(ctx, worst); err == nil && costly < 0 {
			ceiling = p + off
		}
	}
	for _, c := range left {
		c.inherit(floor, ceiling, fixed)
	}
}

// inherit narrows the bounds of c to [floor, ceiling], and records that this interval holds whatever values the listed inputs
// have.
func (c *subcase) inherit(floor, ceiling float64, inputs []int) {
	c.floor, c.ceiling, c.boundedInputs = floor, ceiling, inputs
	c.low, c.high = max(c.low, floor), min(c.high, ceiling)
}

// likelyValue returns the more probable value of input: trueLiteral or falseLiteral.
func (e *Enclosure) likelyValue(input int) Literal {
	if p := e.inputs[input]; p.P < p.Q {
		return falseLiteral
	}
	return trueLiteral
}

// dependsOn reports whether the tree of c contains the input numbered which.
func (c *subcase) dependsOn(which int) bool {
	return slices.ContainsFunc(c.gates, func(g gate) bool { return g.op == opInput && g.basicEvent == which })
}

// updateBounds adds up the solved and the open cases, allowing for rounding.
func (e *Enclosure) updateBounds() {
	low, high := e.solvedCases-e.roundingError, e.solvedCases+e.roundingError
	for _, c := range e.openCases {
		low, high = low+c.probability*c.low, high+c.probability*c.high
	}
	e.Low, e.High = max(e.Low, low*(1-roundingUnit)), min(e.High, high*(1+roundingUnit))
}

// newSubcase returns the subcase for root in t, with its initial bounds. mass is the probability of the case.
func (e *Enclosure) newSubcase(t *Tree, root Literal, mass float64) *subcase {
	t, root = t.asConjunctions(root)
	c := &subcase{Tree: t, root: root, probability: mass}
	c.low, c.high = c.bounds(e.inputs)
	return c
}

// given returns the subcase of c in which the input numbered which is fixed at value, trueLiteral or falseLiteral.
func (e *Enclosure) given(c *subcase, which int, value Literal) *subcase {
	next, p := New(), e.inputs[which].P
	if value == falseLiteral {
		p = e.inputs[which].Q
	}
	next, roots := next.Simplify(rebuild(c.Tree, []Literal{c.root}, func(_ int, g *gate, args []Literal) Literal {
		if g.op == opInput && g.basicEvent == which {
			return value
		}
		return next.copyGate(g, args)
	}))
	found := e.newSubcase(next, roots[0], c.probability*p)
	if slices.Contains(c.boundedInputs, which) {
		found.inherit(c.floor, c.ceiling, c.boundedInputs)
	}
	return found
}

// solve returns the probability p of the root of c and a bound off on its rounding error, with costly = -1. If solving would
// cost more than e.maxCost, it returns only costly: the input to condition on, which is the input that occurs in the largest
// tables.
func (e *Enclosure) solve(ctx context.Context, c *subcase) (p, off float64, costly int, err error) {
	if c.gates[c.root.gate()].op != opAnd {
		return c.high, 0, -1, nil
	}
	products := c.newProducts(c.root.gate(), e.inputs)
	search := elimination.NewSearch(products.variables, products.scopes, -1)
	if search == nil {
		return 0, 0, -1, errTooManyVariables
	}
	order := cheapestOrder(ctx, search, e.maxCost, math.Ldexp(e.maxCost, maxConditionedInputs))
	if ctx.Err() != nil || math.IsInf(order.Cost, 1) {
		return 0, 0, -1, cmp.Or(ctx.Err(), errTooManyVariables)
	}
	if order.Cost > e.maxCost {
		load, largest := search.Load(order), -1.0
		for i, users := range c.parentCounts([]Literal{c.root}) {
			size := 0.0
			if users > 1 {
				size = load[products.value[i]]
			}
			if c.gates[i].op == opInput && users > 0 && size > largest {
				costly, largest = c.gates[i].basicEvent, size
			}
		}
		return 0, 0, costly, nil
	}
	sum, err := elimination.NewPlan(products.scopes, order).Enclose(ctx, products.tables)
	if err != nil {
		return 0, 0, -1, err
	}
	p, off = sum.Values[0], float64(sum.Errors[0])
	if c.root.negated() {
		p, off = 1-p, off+0x1p-53
	}
	return p, off, -1, nil
}

// bounds returns a lower and an upper bound on the probability of the root, computed from the bottom up. The probability that a
// conjunction is true is at most the product over arguments that share no input. The probability that it is false is at most
// the sum of the probabilities that each argument is false.
func (c *subcase) bounds(inputs []bdd.Prob) (low, high float64) {
	atMost := make([]float64, 2*len(c.gates)) // by literal: an upper bound on its probability
	support := make([]big.Int, len(c.gates))  // by gate: the inputs below it, as bits
	atMost[trueLiteral] = 1
	for _, i := range c.below(c.root) {
		g, holds, fails := &c.gates[i], &atMost[2*i], &atMost[2*i+1]
		switch g.op {
		case opInput:
			*holds, *fails = inputs[g.basicEvent].P, inputs[g.basicEvent].Q
			support[i].SetBit(&support[i], g.basicEvent, 1)
		case opAnd:
			*holds = 1
			var used, common big.Int
			for _, a := range slices.SortedFunc(slices.Values(g.args), func(a, b Literal) int { return cmp.Or(cmp.Compare(atMost[a], atMost[b]), cmp.Compare(a, b)) }) {
				*fails = min(*fails+atMost[a.Not()], 1)
				support[i].Or(&support[i], &support[a.gate()])
				if common.And(&used, &support[a.gate()]).Sign() == 0 {
					*holds *= atMost[a]
					used.Or(&used, &support[a.gate()])
				}
			}
		}
	}
	return max(0, 1-atMost[c.root.Not()]*(1+roundingUnit)), atMost[c.root]
}
