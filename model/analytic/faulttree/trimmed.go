package faulttree

import (
	"cmp"

	"nines/model/bdd"
)

// Trimmed returns lower and upper bounds on the probability of each of roots, for trees whose exact diagrams are too large.
// inputs holds the probability of each input. Each gate is built twice: as a function that implies the gate, and as a function
// that the gate implies. Whenever either has more than size nodes, its least likely parts are cut off. err is the error of the
// BDD manager or of opts.Context.
func (t *Tree) Trimmed(roots []Literal, inputs []bdd.Prob, size int, opts bdd.Options) (low, high []bdd.Prob, err error) {
	b := &trimmer{Tree: t, m: bdd.New(opts), opts: opts, maxFunctionNodes: size, built: map[int]functionBounds{0: {bdd.False, bdd.False}}, parentsLeft: make([]int, len(t.gates))}
	var vars []bdd.Prob
	var place func(l Literal) // makes the variables, depth first
	place = func(l Literal) {
		if b.parentsLeft[l.gate()]++; b.parentsLeft[l.gate()] > 1 {
			return
		}
		g := &t.gates[l.gate()]
		if g.op == opInput {
			v := b.m.Var()
			b.m.Protect(v, v)
			b.built[l.gate()], vars = functionBounds{v, v}, append(vars, inputs[g.basicEvent])
		}
		for _, arg := range g.args {
			place(arg)
		}
	}
	for _, root := range roots {
		place(root)
	}
	b.weights = b.m.Weigh(vars)
	for _, root := range roots {
		f := b.build(root)
		low, high = append(low, b.weights.Prob(f.low)), append(high, b.weights.Prob(f.high))
	}
	return low, high, b.err()
}

// functionBounds encloses the function of a gate: low implies the gate, and the gate implies high.
type functionBounds struct{ low, high bdd.Ref }

func (f functionBounds) not() functionBounds { return functionBounds{f.high.Not(), f.low.Not()} }

type trimmer struct {
	*Tree
	m                *bdd.Manager
	opts             bdd.Options
	weights          *bdd.Weights
	maxFunctionNodes int
	built            map[int]functionBounds // by gate
	parentsLeft      []int                  // by gate: how many of its parents are still to be built
}

func (b *trimmer) err() error { return cmp.Or(b.m.Err(), b.opts.Context.Err()) }

// build returns the bounds of a literal, and frees the functions that no gate needs any more.
func (b *trimmer) build(l Literal) functionBounds {
	if l.negated() {
		return b.build(l.Not()).not()
	}
	f, known := b.built[l.gate()]
	if known || b.err() != nil {
		return f
	}
	g := &b.gates[l.gate()]
	args := make([]functionBounds, len(g.args))
	for i, arg := range g.args {
		args[i] = b.build(arg)
	}
	switch g.op {
	case opAnd:
		f = b.atLeast(len(args), args)
	case opAtLeast:
		f = b.atLeast(g.k, args)
	case opIte:
		f = b.orAnd(b.orAnd(functionBounds{bdd.False, bdd.False}, args[0], args[1]), args[0].not(), args[2])
	}
	b.built[l.gate()] = f
	b.m.Protect(f.low, f.high)
	for i, arg := range g.args {
		if b.parentsLeft[arg.gate()]--; b.parentsLeft[arg.gate()] == 0 {
			b.m.Release(args[i].low, args[i].high)
		}
	}
	b.m.Collect()
	return f
}

func (b *trimmer) atLeast(k int, args []functionBounds) functionBounds {
	if fail := len(args) - k + 1; fail < k { // counting those that fail takes fewer steps
		negated := make([]functionBounds, len(args))
		for i, f := range args {
			negated[i] = f.not()
		}
		return b.atLeast(fail, negated).not()
	}
	row := make([]functionBounds, k+1) // at least so many of the arguments so far
	row[0] = functionBounds{bdd.True, bdd.True}
	for i, f := range args {
		for j := min(i+1, k); j > 0 && b.err() == nil; j-- {
			row[j] = b.orAnd(row[j], row[j-1], f)
		}
	}
	return row[k]
}

// orAnd returns x or (y and z), trimmed.
func (b *trimmer) orAnd(x, y, z functionBounds) functionBounds {
	return functionBounds{b.weights.Below(b.m.Or(x.low, b.m.And(y.low, z.low)), b.maxFunctionNodes), b.weights.Above(b.m.Or(x.high, b.m.And(y.high, z.high)), b.maxFunctionNodes)}
}
