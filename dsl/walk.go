package dsl

import (
	"iter"
	"slices"

	"nines/model"
)

// reachable returns the set of all values that repeated calls of next lead to, including the starting values in from.
func reachable[T comparable](from []T, next func(T) []T) map[T]bool {
	seen := map[T]bool{}
	for stack := slices.Clone(from); len(stack) > 0; {
		x := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if !seen[x] {
			seen[x] = true
			stack = append(stack, next(x)...)
		}
	}
	return seen
}

// aliasChain yields node and, if it is an alias (a series with one child), the node that it names, and so on.
func (b *builder) aliasChain(node int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for range b.sys.Nodes { // at most one step per node, so that a cycle of aliases ends
			n := &b.sys.Nodes[node]
			if !yield(node) {
				return
			}
			isAlias := n.Kind == model.Series && len(n.Children) == 1 && n.Children[0] != model.None
			if !isAlias {
				return
			}
			node = n.Children[0]
		}
	}
}
