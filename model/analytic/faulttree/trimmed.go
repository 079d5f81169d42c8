package faulttree

import (
	"cmp"

	"nines/model/bdd"
)

// Trimmed bounds the probabilities of roots whose diagrams are too large. Each gate is built twice, as a function that implies it and as one
// that it implies. Whenever one of these has more than size nodes, its least likely parts are cut off. The error is that of the diagram.
func (t *Tree) Trimmed(roots []Literal, inputs []bdd.Prob, size int, opts bdd.Options) (low, high []bdd.Prob, err error) {
	b := &trimmer{Tree: t, m: bdd.New(opts), opts: opts, size: size, built: map[int]between{0: {bdd.False, bdd.False}}, users: make([]int, len(t.gates))}
	var vars []bdd.Prob
	var place func(l Literal) // makes the variables, depth first
	place = func(l Literal) {
		if b.users[l.gate()]++; b.users[l.gate()] > 1 {
			return
		}
		g := &t.gates[l.gate()]
		if g.op == opInput {
			v := b.m.Var()
			b.m.Protect(v, v)
			b.built[l.gate()], vars = between{v, v}, append(vars, inputs[g.input])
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

// between has a function that implies a gate, and one that the gate implies.
type between struct{ low, high bdd.Ref }

func (f between) not() between { return between{f.high.Not(), f.low.Not()} }

type trimmer struct {
	*Tree
	m       *bdd.Manager
	opts    bdd.Options
	weights *bdd.Weights
	size    int
	built   map[int]between // by gate
	users   []int           // by gate: how many are still to be built
}

func (b *trimmer) err() error { return cmp.Or(b.m.Err(), b.opts.Context.Err()) }

// build returns the bounds of a literal, and frees the functions that no gate needs any more.
func (b *trimmer) build(l Literal) between {
	if l.negated() {
		return b.build(l.Not()).not()
	}
	f, known := b.built[l.gate()]
	if known || b.err() != nil {
		return f
	}
	g := &b.gates[l.gate()]
	args := make([]between, len(g.args))
	for i, arg := range g.args {
		args[i] = b.build(arg)
	}
	switch g.op {
	case opAnd:
		f = b.atLeast(len(args), args)
	case opAtLeast:
		f = b.atLeast(g.k, args)
	case opIte:
		f = b.orAnd(b.orAnd(between{bdd.False, bdd.False}, args[0], args[1]), args[0].not(), args[2])
	}
	b.built[l.gate()] = f
	b.m.Protect(f.low, f.high)
	for i, arg := range g.args {
		if b.users[arg.gate()]--; b.users[arg.gate()] == 0 {
			b.m.Release(args[i].low, args[i].high)
		}
	}
	b.m.Collect()
	return f
}

func (b *trimmer) atLeast(k int, args []between) between {
	if fail := len(args) - k + 1; fail < k { // counting those that fail takes fewer steps
		negated := make([]between, len(args))
		for i, f := range args {
			negated[i] = f.not()
		}
		return b.atLeast(fail, negated).not()
	}
	row := make([]between, k+1) // at least so many of the arguments so far
	row[0] = between{bdd.True, bdd.True}
	for i, f := range args {
		for j := min(i+1, k); j > 0 && b.err() == nil; j-- {
			row[j] = b.orAnd(row[j], row[j-1], f)
		}
	}
	return row[k]
}

// orAnd returns x or (y and z), trimmed.
func (b *trimmer) orAnd(x, y, z between) between {
	return between{b.weights.Below(b.m.Or(x.low, b.m.And(y.low, z.low)), b.size), b.weights.Above(b.m.Or(x.high, b.m.And(y.high, z.high)), b.size)}
}
