package faulttree

import "slices"

// maxImpliedLiterals limits the literals that are kept for one gate.
const maxImpliedLiterals = 1000

// implied returns for each gate of the fault tree the sorted literals that can be assumed true inside that gate. A
// literal is the output of a gate or its negation. For example, in "a and (b or (a and c))" the inner a may be replaced
// by true. If a is false, the inner gates make no difference.
//
// A literal qualifies if every path from the gate to a root passes through a conjunction that has the literal as
// another argument (Niemela, "On simplification of large fault trees", Reliability Engineering and System Safety 44,
// 1994, applied to any gates).
//
// It is safe to make all these replacements at once. A literal is never implied inside its own gate or the gates below
// it, so no replacement removes the occurrence that justifies another.
func (t *Tree) implied(roots []Literal) [][]Literal {
	parents := t.parentCounts(roots)
	implied := make([][]Literal, len(t.gates))
	reached := make([]bool, len(t.gates)) // by gate: a path to it has been seen
	for _, r := range roots {
		reached[r.gate()] = true
	}
	// Gates come after their arguments, so going backward visits all parents of a gate before the gate itself.
	for i := len(t.gates) - 1; i > 0; i-- {
		if parents[i] == 0 {
			continue
		}
		g := &t.gates[i]
		// Only arguments with several parents can occur again below.
		var shared []Literal
		for _, a := range g.args {
			if g.op == opAnd && parents[a.gate()] > 1 && len(shared) < maxImpliedLiterals {
				shared = append(shared, a)
			}
		}
		for _, a := range g.args {
			below := a.gate()
			if len(t.gates[below].args) == 0 {
				continue
			}
			// On the path through gate i, the argument a may assume what i assumes, and also its shared siblings.
			onThisPath := slices.Clone(implied[i])
			for _, sibling := range shared {
				if sibling != a {
					onThisPath = append(onThisPath, sibling)
				}
			}
			slices.Sort(onThisPath)
			onThisPath = slices.Compact(onThisPath)
			onThisPath = onThisPath[:min(len(onThisPath), maxImpliedLiterals)]
			if reached[below] { // keep only what the earlier paths imply too
				onThisPath = slices.DeleteFunc(onThisPath, func(l Literal) bool {
					_, known := slices.BinarySearch(implied[below], l)
					return !known
				})
			}
			implied[below] = onThisPath
			reached[below] = true
		}
	}
	return implied
}
