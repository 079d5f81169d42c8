package bdd

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A truth is the truth table of a function. Bit v of an index is the value of variable v. The tests compare diagrams
// with such tables.
type truth []bool

// tabulate returns the truth table of f over n variables.
func tabulate(n int, f func(x int) bool) truth {
	t := make(truth, 1<<n)
	for x := range t {
		t[x] = f(x)
	}
	return t
}

// truth returns the truth table of f over all variables of the manager.
func (m *Manager) truth(f Ref) truth {
	return tabulate(m.Vars(), func(x int) bool {
		return m.eval(f, func(v int) bool { return x>>v&1 != 0 })
	})
}

// eval returns the value of f under an assignment of the variables.
func (m *Manager) eval(f Ref, assignment func(v int) bool) bool {
	for !f.isConstant() {
		d := &m.nodes[f.node()]
		if assignment(int(d.v)) {
			f = d.hi ^ f.sign()
		} else {
			f = d.lo ^ f.sign()
		}
	}
	return f == True
}

// cofactor returns f with the variable v fixed. It rebuilds the diagram with Ite, independently of Restrict.
func (m *Manager) cofactor(f Ref, v int, value bool) Ref {
	done := map[Ref]Ref{False: False, True: True}
	var fix func(f Ref) Ref
	fix = func(f Ref) Ref {
		if g, ok := done[f]; ok {
			return g
		}
		d, s := m.nodes[f.node()], f.sign()
		lo, hi := fix(d.lo^s), fix(d.hi^s)
		x := m.Literal(int(d.v))
		if int(d.v) == v {
			x = constant(value)
		}
		done[f] = m.Ite(x, hi, lo)
		return done[f]
	}
	return fix(f)
}

// constant converts a bool to True or False.
func constant(b bool) Ref {
	if b {
		return True
	}
	return False
}

// exclusive returns the exclusive or of f and g.
func (m *Manager) exclusive(f, g Ref) Ref { return m.Ite(f, g.Not(), g) }

// prob returns the probabilities that t is true and false, by summing over all assignments.
func (t truth) prob(vars []Prob) Prob {
	var sum Prob
	for x, holds := range t {
		p := 1.0
		for v, q := range vars {
			if x>>v&1 != 0 {
				p *= q.P
			} else {
				p *= q.Q
			}
		}
		if holds {
			sum.P += p
		} else {
			sum.Q += p
		}
	}
	return sum
}

// fixed returns the table of t with the variable v fixed at value.
func (t truth) fixed(v int, value bool) truth {
	u := make(truth, len(t))
	for x := range t {
		if value {
			u[x] = t[x|1<<v]
		} else {
			u[x] = t[x&^(1<<v)]
		}
	}
	return u
}

// zip returns the table that results from applying op to t and u, entry by entry.
func (t truth) zip(u truth, op func(a, b bool) bool) truth {
	r := make(truth, len(t))
	for x := range t {
		r[x] = op(t[x], u[x])
	}
	return r
}

// A judged is a function as both a diagram and a truth table.
type judged struct {
	f Ref
	t truth
}

// A bench creates random functions of n variables, each by combining earlier ones.
type bench struct {
	m    *Manager
	rng  *rand.Rand
	n    int
	made []judged
}

// newBench returns a generator of random Boolean functions of n variables, each with its truth table. Its first
// functions are the variables themselves. It adds variables to m as needed.
func newBench(m *Manager, n int, seed uint64) *bench {
	b := &bench{m: m, n: n, rng: rand.New(rand.NewPCG(seed, 1))}
	for m.Vars() < n {
		m.Var()
	}
	for v := range n {
		b.made = append(b.made, judged{m.Literal(v), tabulate(n, func(x int) bool { return x>>v&1 != 0 })})
	}
	return b
}

// pick returns one of the functions made so far at random, and negates it half the time.
func (b *bench) pick() judged {
	j := b.made[b.rng.IntN(len(b.made))]
	if b.rng.IntN(2) == 0 {
		return judged{j.f.Not(), j.t.zip(j.t, func(a, _ bool) bool { return !a })}
	}
	return j
}

// operations lists the operations that combine functions. Each applies one to random operands, both as a diagram and as
// a truth table.
var operations = []func(b *bench) judged{
	func(b *bench) judged {
		x, y := b.pick(), b.pick()
		return judged{b.m.And(x.f, y.f), x.t.zip(y.t, func(a, b bool) bool { return a && b })}
	},
	func(b *bench) judged {
		x, y, z := b.pick(), b.pick(), b.pick()
		or := func(a, b bool) bool { return a || b }
		return judged{b.m.Or(x.f, y.f, z.f), x.t.zip(y.t, or).zip(z.t, or)}
	},
	func(b *bench) judged {
		x, y := b.pick(), b.pick()
		return judged{b.m.exclusive(x.f, y.f), x.t.zip(y.t, func(a, b bool) bool { return a != b })}
	},
	func(b *bench) judged {
		x, y := b.pick(), b.pick()
		return judged{b.m.Implies(x.f, y.f), x.t.zip(y.t, func(a, b bool) bool { return !a || b })}
	},
	func(b *bench) judged {
		x, y, z := b.pick(), b.pick(), b.pick()
		return judged{b.m.Ite(x.f, y.f, z.f), tabulate(b.n, func(i int) bool {
			if x.t[i] {
				return y.t[i]
			}
			return z.t[i]
		})}
	},
	func(b *bench) judged {
		xs := make([]judged, b.rng.IntN(6))
		fs := make([]Ref, len(xs))
		for i := range xs {
			xs[i] = b.pick()
			fs[i] = xs[i].f
		}
		k := b.rng.IntN(len(xs)+3) - 1
		return judged{b.m.AtLeast(k, fs), tabulate(b.n, func(i int) bool {
			count := 0
			for _, x := range xs {
				if x.t[i] {
					count++
				}
			}
			return count >= k
		})}
	},
}

// make creates a random Boolean function from the earlier ones, appends it to b.made, and returns it with its truth
// table. op selects the entry of operations that builds it, modulo their number.
func (b *bench) make(op int) judged {
	j := operations[op%len(operations)](b)
	b.made = append(b.made, j)
	return j
}

// check fails the test unless every function matches its truth table, and equal functions have the same Ref.
func (b *bench) check(t *testing.T) {
	t.Helper()
	seen := map[string]Ref{}
	for i, j := range b.made {
		if !slices.Equal(b.m.truth(j.f), j.t) {
			t.Fatalf("function %d is wrong", i)
		}
		key := j.t.key()
		if f, ok := seen[key]; ok && f != j.f {
			t.Fatalf("function %d has two forms: %d and %d", i, f, j.f)
		}
		seen[key] = j.f
	}
}

// key returns the table as a string, for use as a map key.
func (t truth) key() string {
	b := make([]byte, len(t))
	for i, holds := range t {
		if holds {
			b[i] = 1
		}
	}
	return string(b)
}

// weights returns a random probability for each variable, including 0, 1 and extreme values.
func (b *bench) weights() []Prob {
	vars := make([]Prob, b.n)
	for v := range vars {
		vars[v] = [...]Prob{{0.5, 0.5}, {0.9, 0.1}, {1e-3, 0.999}, {0.3, 0.7}, {1, 0}, {0, 1}, {1, 1e-30}}[b.rng.IntN(7)]
	}
	return vars
}
