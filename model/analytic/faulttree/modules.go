package faulttree

import "slices"

// A modularTree is a tree divided into modules: gates whose descendants are used nowhere else (Dutuit, Rauzy, "A
// linear-time algorithm to find modules of fault trees", IEEE Transactions on Reliability 45, 1996). A new input
// represents each module where it is used.
//
// A Literal is the output of a gate or its negation. The arguments of a gate are literals, and come before it in
// Tree.gates.
type modularTree struct {
	*Tree
	inputs  int // the number of original inputs; input inputs+i represents modules[i]
	roots   []Literal
	modules []Literal // each uses earlier modules only
}

// modularise divides the tree below roots into modules. A module is a subtree that shares no input with the rest of
// the tree. inputs is the number of inputs of t.
//
// It also makes new modules by splitting conjunctions. For example, if no other gate uses a and b, then "a and b and
// c" becomes "m and c" with the module m = "a and b".
func (t *Tree) modularise(roots []Literal, inputs int) *modularTree {
	m := &modularTree{Tree: New(), inputs: inputs}
	addModule := func(l Literal) Literal { // returns the input that represents l
		m.modules = append(m.modules, l)
		return m.Input(inputs + len(m.modules) - 1)
	}
	parents := t.parentCounts(roots)
	isModule := t.isModule(roots)
	// A root stays in place, and is not replaced by an input.
	for _, r := range roots {
		isModule[r.gate()] = false
	}
	// rebuild copies the gates from the bottom up. args holds the copies of the arguments of g.
	m.roots = rebuild(t, roots, func(i int, g *gate, args []Literal) Literal {
		// An argument of a conjunction is private if nothing else uses it or anything below it.
		var private, shared []Literal
		for k, a := range g.args {
			b := a.gate()
			selfContained := isModule[b] || t.gates[b].op == opInput
			if g.op == opAnd && parents[b] == 1 && selfContained {
				private = append(private, args[k])
			} else {
				shared = append(shared, args[k])
			}
		}
		// Gather the private arguments in a module, unless there is only one or they make up the whole gate.
		if len(private) > 1 && len(shared) > 0 {
			private = []Literal{addModule(m.add(gate{op: opAnd, args: private}))}
		}
		l := m.add(gate{op: g.op, k: g.k, basicEvent: g.basicEvent, args: append(private, shared...)})
		if isModule[i] {
			return addModule(l)
		}
		return l
	})
	return m
}

// isModule reports for each gate with arguments whether it is a module. A gate is a module if a depth-first walk from
// the roots makes all its visits to the gate's descendants between entering and leaving the gate.
func (t *Tree) isModule(roots []Literal) []bool {
	// By gate: the steps of the walk at which it is first visited, last visited, and left.
	first := make([]int, len(t.gates))
	last := make([]int, len(t.gates))
	left := make([]int, len(t.gates))
	steps := 0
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

	// By gate: the first and the last visit to any descendant.
	earliest := make([]int, len(t.gates))
	latest := make([]int, len(t.gates))
	found := make([]bool, len(t.gates))
	for i := range t.gates {
		earliest[i] = steps
		for _, a := range t.gates[i].args {
			b := a.gate()
			earliest[i] = min(earliest[i], earliest[b], first[b])
			latest[i] = max(latest[i], latest[b], last[b])
		}
		// All visits to descendants fall between entering and leaving the gate.
		found[i] = len(t.gates[i].args) > 0 && earliest[i] > first[i] && latest[i] < left[i]
	}
	return found
}

// outputs returns the literals of the roots of m, followed by those of its modules. A module is a subtree that shares
// no input with the rest of the tree.
func (m *modularTree) outputs() []Literal { return slices.Concat(m.roots, m.modules) }
