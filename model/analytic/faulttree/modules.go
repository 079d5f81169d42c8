package faulttree

import "slices"

// A modularTree is a tree divided into modules: gates whose descendants are used nowhere else (Dutuit, Rauzy, "A
// linear-time algorithm to find modules of fault trees", IEEE Transactions on Reliability 45, 1996). A new input stands
// for each module where it is used.
type modularTree struct {
	*Tree
	inputs  int // inputs from this number on stand for modules
	roots   []Literal
	modules []Literal // each uses earlier modules only
}

// modularise divides the tree below roots into modules. inputs is the number of inputs of t. The arguments that a conjunction
// shares with no other gate form a module too.
func (t *Tree) modularise(roots []Literal, inputs int) *modularTree {
	m := &modularTree{Tree: New(), inputs: inputs}
	module := func(l Literal) Literal { // returns the input that stands for l
		m.modules = append(m.modules, l)
		return m.Input(inputs + len(m.modules) - 1)
	}
	parents, closed := t.parentCounts(roots), t.isModule(roots)
	for _, r := range roots {
		closed[r.gate()] = false
	}
	m.roots = rebuild(t, roots, func(i int, g *gate, args []Literal) Literal {
		var private, shared []Literal
		for k, a := range g.args {
			if b := a.gate(); g.op == opAnd && parents[b] == 1 && (closed[b] || t.gates[b].op == opInput) {
				private = append(private, args[k])
			} else {
				shared = append(shared, args[k])
			}
		}
		if len(private) > 1 && len(shared) > 0 {
			private = []Literal{module(m.add(gate{op: opAnd, args: private}))}
		}
		l := m.add(gate{op: g.op, k: g.k, basicEvent: g.basicEvent, args: append(private, shared...)})
		if closed[i] {
			return module(l)
		}
		return l
	})
	return m
}

// isModule reports for each gate with arguments whether it is a module. It is one if a depth-first walk from the roots
// makes all its visits to the gate's descendants between entering and leaving the gate.
func (t *Tree) isModule(roots []Literal) []bool {
	steps := 0
	first, last, left := make([]int, len(t.gates)), make([]int, len(t.gates)), make([]int, len(t.gates))
	var visit func(i int)
	visit = func(i int) {
		steps++
		last[i] = steps
		if first[i] > 0 {
			return
		}
		first[i] = steps
		for _, a := range t.gates[i].args {
			visit(a.gate())
		}
		steps++
		left[i] = steps
	}
	for _, r := range roots {
		visit(r.gate())
	}
	found := make([]bool, len(t.gates))
	low, high := make([]int, len(t.gates)), make([]int, len(t.gates)) // the first and last visit to any descendant
	for i := range t.gates {
		low[i] = steps
		for _, a := range t.gates[i].args {
			b := a.gate()
			low[i], high[i] = min(low[i], low[b], first[b]), max(high[i], high[b], last[b])
		}
		found[i] = len(t.gates[i].args) > 0 && low[i] > first[i] && high[i] < left[i]
	}
	return found
}

// outputs returns the roots followed by the modules.
func (m *modularTree) outputs() []Literal { return slices.Concat(m.roots, m.modules) }
