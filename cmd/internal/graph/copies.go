package graph

import (
	"fmt"
	"slices"

	"nines/cmd/internal/lists"
	"nines/model"
)

// minFolded is the number of copies from which they are drawn as one node. Two regions are clearer side by side.
const minFolded = 4

// fold draws many identical copies as one node, such as twenty cells with the same figures and the same edges. It finds
// them by partition refinement: nodes start in classes by their look, which are split by the classes of their
// neighbours until nothing changes.
func (g *Graph) fold() {
	if !slices.ContainsFunc(g.Nodes, func(n Node) bool { return model.Unindexed(n.Name) != n.Name }) {
		return
	}
	class := make([]int, len(g.Nodes))
	divide := func(look func(i int) string) int {
		numbers, next := map[string]int{}, make([]int, len(g.Nodes))
		for i := range g.Nodes {
			text := look(i)
			if _, known := numbers[text]; !known {
				numbers[text] = len(numbers)
			}
			next[i] = numbers[text]
		}
		class = next
		return len(numbers)
	}
	count := divide(func(i int) string {
		n := &g.Nodes[i]
		return fmt.Sprintf("%s %q %v %.6f %v %v", model.Unindexed(n.Name), n.Lines, n.Kind, n.Share, n.Single, n.State)
	})
	const mostRounds = 30
	for round := 0; ; round++ {
		around := make([][]string, len(g.Nodes))
		for _, e := range g.Edges {
			around[e.From] = append(around[e.From], fmt.Sprint("to ", class[e.To], e.Relation, e.Label))
			around[e.To] = append(around[e.To], fmt.Sprint("from ", class[e.From], e.Relation, e.Label))
		}
		for i, n := range g.Nodes {
			if n.Parent >= 0 {
				around[i] = append(around[i], fmt.Sprint("in ", class[n.Parent]))
				around[n.Parent] = append(around[n.Parent], fmt.Sprint("holds ", class[i]))
			}
		}
		was := count
		count = divide(func(i int) string {
			slices.Sort(around[i])
			return fmt.Sprint(class[i], around[i])
		})
		if count == was {
			break
		} else if round == mostRounds {
			return
		}
	}

	stands := lists.Indexes(len(g.Nodes)) // for each node, the one that is drawn
	for _, members := range lists.Group(lists.Indexes(len(g.Nodes)), func(i int) int { return class[i] }) {
		names := lists.Map(members, func(i int) string { return g.Nodes[i].Name })
		name := model.JointName(names)
		if len(names) < minFolded || name == "" {
			continue
		}
		first := &g.Nodes[members[0]]
		first.Name, first.Share = name, min(1, first.Share*float64(len(names)))
		for _, i := range members {
			stands[i] = members[0]
		}
	}
	g.merge(stands)
}

// merge replaces each node i by stands[i], and drops the duplicate edges.
func (g *Graph) merge(stands []int) {
	index, nodes, many := make([]int, len(stands)), []Node(nil), map[int]bool{}
	for i, n := range g.Nodes {
		if stands[i] == i {
			index[i], nodes = len(nodes), append(nodes, n)
		}
		many[stands[i]] = many[stands[i]] || stands[i] != i
	}
	for i := range nodes {
		if nodes[i].Parent >= 0 {
			nodes[i].Parent = index[stands[nodes[i].Parent]]
		}
	}
	drawn, edges := map[Edge]bool{}, []Edge(nil)
	for _, e := range g.Edges {
		if stands[e.To] != e.To {
			continue // copies need alike
		}
		if many[e.To] && !many[stands[e.From]] && e.Weighted {
			e.Label += " each"
		}
		e.From, e.To = index[stands[e.From]], index[e.To]
		if !drawn[e] {
			drawn[e], edges = true, append(edges, e)
		}
	}
	g.Nodes, g.Edges = nodes, edges
}

// findAlike groups the members of each array that have the same users, to be drawn as one node. If primary needs alb[1]
// and secondary alb[2], they stay apart: no single alb takes both down.
func (b *builder) findAlike() {
	users := make([][]int, len(b.System.Parts))
	for i := range b.System.Nodes {
		if n := &b.System.Nodes[i]; n.Name == "" && groupNames[n.Kind] == "" || n.Kind == model.Leaf {
			continue
		}
		seen := map[int]bool{i: true}
		for open := []int{i}; len(open) > 0; {
			n := &b.System.Nodes[open[len(open)-1]]
			open = open[:len(open)-1]
			for _, c := range slices.Concat(n.Children, n.Uses) {
				child := &b.System.Nodes[c]
				switch {
				case seen[c], b.viaNetwork(n, c):
				case child.Kind == model.Leaf:
					users[child.Part] = append(users[child.Part], i)
				case child.Name == "" && groupNames[child.Kind] == "":
					open = append(open, c)
				}
				seen[c] = true
			}
		}
	}
	b.alike = make([][]int, len(b.System.Parts))
	for _, parts := range b.arrays {
		for _, list := range lists.Group(parts, func(part int) string { return fmt.Sprint(users[part]) }) {
			for _, part := range list {
				b.alike[part] = list
			}
		}
	}
}
