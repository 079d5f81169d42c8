package graph

import (
	"fmt"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// findAlike decides which parts are drawn as one node, and sets b.alike[i] to the parts in the node of part i. Parts
// share a node if they have the same dependents and belong to the same array, like lb[1] and lb[2].
//
// Members with different dependents stay apart. For example, a service eu needs lb[1] and a service us needs lb[2]. One
// node for both load balancers would wrongly suggest that a single failure takes both services down.
func (b *builder) findAlike() {
	dependents := make([][]int, len(b.System.Parts)) // for each part, the drawn nodes that depend on it directly
	for i := range b.nodes {
		if n := &b.nodes[i]; n.Kind == model.Leaf || isInline(n) || b.System.Original(i) != i {
			continue
		}
		for _, part := range b.directParts(i) {
			dependents[part] = append(dependents[part], i)
		}
	}
	b.alike = make([][]int, len(b.System.Parts))
	byDependents := func(part int) string { return fmt.Sprint(dependents[part]) }
	for _, parts := range b.arrays {
		for _, list := range lists.Group(parts, byDependents) {
			for _, part := range list {
				b.alike[part] = list
			}
		}
	}
}

// directParts returns the parts that are hard or soft dependencies of a model node, with no other box in between. The
// search passes through unnamed operators such as "and", which have no box. It leaves out the members of a network,
// because their edges start at the network's box.
func (b *builder) directParts(node int) []int {
	var parts []int
	seen := map[int]bool{node: true}
	for stack := []int{node}; len(stack) > 0; {
		n := &b.nodes[stack[len(stack)-1]]
		stack = stack[:len(stack)-1]
		for _, c := range slices.Concat(n.Children, n.Uses) {
			if seen[c] {
				continue
			}
			seen[c] = true
			if b.viaNetwork(n, c) {
				continue
			}
			if child := &b.nodes[c]; child.Kind == model.Leaf {
				parts = append(parts, child.Part)
			} else if isInline(child) {
				stack = append(stack, c)
			}
		}
	}
	return parts
}
