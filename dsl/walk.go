package dsl

import (
	"iter"
	"slices"

	"nines/model"
)

// reachable returns the nodes that are reached from some by following next, including those.
func reachable[T comparable](from []T, next func(T) []T) map[T]bool {
	seen := map[T]bool{}
	for stack := slices.Clone(from); len(stack) > 0; {
		x := stack[len(stack)-1]
		if stack = stack[:len(stack)-1]; !seen[x] {
			seen[x], stack = true, append(stack, next(x)...)
		}
	}
	return seen
}

// namesFor yields a node and then, as long as it is only another name for one, that one.
func (b *builder) namesFor(node int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for range b.sys.Nodes { // which ends a cycle of names
			n := &b.sys.Nodes[node]
			if !yield(node) || n.Kind != model.Series || len(n.Children) != 1 || n.Children[0] == model.None {
				return
			}
			node = n.Children[0]
		}
	}
}
