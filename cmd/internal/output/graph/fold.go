package graph

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file draws repeated regions, cells and services once. A copy is a node with everything inside it. Only copies
// in the same frame are folded, and only as a whole, so no box can end up in the frame of another copy.

// A folder folds the copies of a graph, from the outermost frames inward.
type folder struct {
	*builder
	children [][]int // by node, in an order that is the same in all copies
	out, in  [][]int // by node: the indexes of its edges
	kept     map[int]bool
	joined   map[int]bool // the edges that another edge now represents
}

// foldCopies replaces each set of equal copies by the first, which gets their total share of the downtime.
func (b *builder) foldCopies() {
	g := b.graph
	f := folder{
		builder:  b,
		children: g.Inside(),
		out:      make([][]int, len(g.Nodes)),
		in:       make([][]int, len(g.Nodes)),
		kept:     map[int]bool{},
		joined:   map[int]bool{},
	}
	for i := range g.Nodes {
		f.kept[i] = true
		n := &g.Nodes[i]
		n.inAllCopies = slices.Clone(n.names)
		n.local = g.localName(i)
		if general := model.Unindexed(n.ID); general != n.ID && n.names != nil {
			n.original = general
		}
	}
	for k, e := range g.Edges {
		f.out[e.From] = append(f.out[e.From], k)
		f.in[e.To] = append(f.in[e.To], k)
	}
	for _, list := range f.children {
		slices.SortStableFunc(list, func(i, j int) int {
			x, y := g.Nodes[i].local, g.Nodes[j].local
			return cmp.Or(cmp.Compare(model.Array(x), model.Array(y)), cmp.Compare(len(x), len(y)), cmp.Compare(x, y))
		})
	}
	f.foldInside(len(g.Nodes))
	var edges []Edge
	for k, e := range g.Edges {
		if !f.joined[k] {
			edges = append(edges, e)
		}
	}
	g.Edges = edges
	*g = *g.subgraph(f.kept)
}

func (f *folder) foldInside(parent int) {
	for _, siblings := range lists.Group(f.children[parent], f.design) {
		var classes [][][]int // each lists equal copies, and each copy lists its nodes
		for _, sibling := range siblings {
			nodes := withContents(f.children, sibling)
			k := slices.IndexFunc(classes, func(class [][]int) bool { return f.areEqual(class[0], nodes) })
			if k < 0 {
				k = len(classes)
				classes = append(classes, nil)
			}
			classes[k] = append(classes[k], nodes)
			for position, i := range nodes {
				if first := &f.graph.Nodes[classes[0][0][position]]; len(siblings) > 1 {
					f.graph.Nodes[i].original = cmp.Or(first.original, first.ID)
				}
			}
		}
		for _, class := range classes {
			if len(class) > 1 {
				f.mergeEdges(class)
				f.mergeNodes(class)
			}
		}
	}
	for _, child := range f.children[parent] {
		if f.kept[child] {
			f.foldInside(child)
		}
	}
}

// withContents lists a node and everything inside it, each frame before its contents. children is the result of
// Graph.Inside.
func withContents(children [][]int, node int) []int {
	nodes := []int{node}
	for _, child := range children[node] {
		nodes = append(nodes, withContents(children, child)...)
	}
	return nodes
}

// design returns a text that is the same for nodes that may be copies of each other. They have the same contents, and
// are either members of one array, or failure domains with declarations inside, as in `domain east, west { ... }`.
func (f *folder) design(node int) string {
	g := f.graph
	n := &g.Nodes[node]
	var contents []string
	hasDeclarations := false
	for _, i := range withContents(f.children, node)[1:] {
		contents = append(contents, fmt.Sprint(model.Array(g.Nodes[i].local), "/", len(f.children[i])))
		hasDeclarations = hasDeclarations || slices.Contains(n.names, g.scopeOf(i))
	}
	switch array := model.Array(n.local); {
	case len(n.names) == 1 && array != n.local:
		return fmt.Sprint("array ", array, contents)
	case hasDeclarations:
		return fmt.Sprint("domain ", contents)
	}
	return fmt.Sprint(node)
}

// areEqual reports whether one drawing is true of two copies of the same design. That is so if their boxes look alike,
// and if exchanging the copies would leave their dependencies as they are.
func (f *folder) areEqual(a, b []int) bool {
	g := f.graph
	exchanged := map[int]int{}
	for k := range a {
		x, y := &g.Nodes[a[k]], &g.Nodes[b[k]]
		if !x.looksLike(y) || f.isSpare(a[k]) != f.isSpare(b[k]) || k > 0 && f.titleOf(x) != f.titleOf(y) {
			return false
		}
		exchanged[a[k]] = b[k]
		exchanged[b[k]] = a[k]
	}
	correspond := func(ofA, ofB []int) bool {
		edges := f.edgesAt(ofB)
		for e := range f.edgesAt(ofA) {
			image := e.moved(exchanged)
			if !edges[image] || image.From == e.To { // the latter would become an edge from a box to itself
				return false
			}
			delete(edges, image)
		}
		return len(edges) == 0
	}
	for k := range a {
		if !correspond(f.out[a[k]], f.out[b[k]]) {
			return false
		}
	}
	// An edge into a frame can name the copy that it leads to. Single boxes are clearer apart.
	return len(a) > 1 || correspond(f.in[a[0]], f.in[b[0]])
}

// edgesAt returns the edges with the given indexes that still exist.
func (f *folder) edgesAt(indexes []int) map[Edge]bool {
	edges := map[Edge]bool{}
	for _, k := range indexes {
		if !f.joined[k] {
			edges[f.graph.Edges[k]] = true
		}
	}
	return edges
}

// moved returns e with those of its ends replaced that are keys of to.
func (e Edge) moved(to map[int]int) Edge {
	if node, found := to[e.From]; found {
		e.From = node
	}
	if node, found := to[e.To]; found {
		e.To = node
	}
	return e
}

func (f *folder) isSpare(node int) bool {
	return slices.ContainsFunc(f.in[node], func(k int) bool { return f.graph.Edges[k].Relation == Fallback })
}

// looksLike reports whether two boxes have the same state and details, and cause a similar share of the downtime.
func (n *Node) looksLike(other *Node) bool {
	if n.Kind != other.Kind || n.State != other.State || len(n.names) != len(other.names) ||
		len(n.Lines) != len(other.Lines) || len(n.alsoIn) != len(other.alsoIn) {
		return false
	}
	for k, line := range n.Lines {
		isValue := k < min(len(n.values), len(other.values))
		if line != other.Lines[k] && !(isValue && differByChance(n.values[k], other.values[k])) {
			return false
		}
	}
	return math.Abs(n.Share-other.Share) < max(minMarked, min(n.Share, other.Share))
}

// differByChance reports whether the error of a simulation explains the difference between two values. It allows for
// twice their confidence intervals, because two regions have many values to compare.
func differByChance(a, b model.Value) bool {
	x, y := a.Bounds(), b.Bounds()
	return a.Runs+b.Runs > 0 && math.Abs(x.Value-y.Value) <= (x.High-x.Low)+(y.High-y.Low)
}

// mergeNodes makes the first of the copies represent them all.
func (f *folder) mergeNodes(copies [][]int) {
	for position, i := range copies[0] {
		first := &f.graph.Nodes[i]
		var events []event
		for _, nodes := range copies[1:] {
			other := &f.graph.Nodes[nodes[position]]
			f.kept[nodes[position]] = false
			events = append(events, other.events...)
			first.holds = append(first.holds, other.holds...)
			first.alsoIn = append(first.alsoIn, other.alsoIn...)
			first.inAllCopies = append(first.inAllCopies, other.inAllCopies...)
			if position == 0 {
				first.names = append(first.names, other.names...)
			} else if other.local != first.local {
				first.indexVaries = true
			}
		}
		f.assignCauses(first, events...)
	}
}

// mergeEdges moves the edges of all copies to the first, and joins those that then coincide. Their labels say what the
// drawing no longer shows.
func (f *folder) mergeEdges(copies [][]int) {
	g := f.graph
	toFirst := map[int]int{}
	copyOf := map[int]string{} // by node: the name of its copy
	var edges []int
	for _, nodes := range copies {
		for position, i := range nodes {
			toFirst[i] = copies[0][position]
			copyOf[i] = g.Nodes[nodes[0]].local
			edges = append(edges, f.in[i]...)
			edges = append(edges, f.out[i]...)
		}
	}
	edges = slices.DeleteFunc(lists.Unique(edges), func(k int) bool { return f.joined[k] })
	for _, group := range lists.Group(edges, func(k int) Edge { return g.Edges[k].moved(toFirst) }) {
		var reached []string // the copies that the edges enter from outside
		crosses := false
		for _, k := range group {
			f.joined[k] = k != group[0]
			from, to := copyOf[g.Edges[k].From], copyOf[g.Edges[k].To]
			crosses = crosses || from != "" && to != "" && from != to
			if from == "" {
				reached = append(reached, to)
			}
		}
		e := g.Edges[group[0]].moved(toFirst)
		if e.Weighted && len(reached) > 1 {
			e.Label = strings.TrimSuffix(e.Label, " each") + " each"
		}
		switch {
		case crosses:
			e.Label = strings.TrimPrefix(e.Label+", across copies", ", ")
		case reached != nil && len(reached) < len(copies):
			e.Label = strings.TrimSpace(e.Label + " in " + f.labels.Label(jointName(reached)))
		}
		g.Edges[group[0]] = e
		f.out[e.From] = append(f.out[e.From], group[0])
		f.in[e.To] = append(f.in[e.To], group[0])
	}
}
