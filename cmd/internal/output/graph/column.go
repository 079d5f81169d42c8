package graph

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
)

// Column lays a graph out for a phone of the given width, without shrinking its text. A nested graph, whose nodes are
// drawn inside each other, gets as many boxes in a row as fit. Any other graph becomes one column of boxes, and its
// edges become lines of text in the boxes.
//
// The boxes keep the reading order that they have in usual, the layout for a wide screen. measure returns the width of
// a text, and wrap breaks a text into lines.
func (g *Graph) Column(
	usual *Layout, measure Measure, wrap func(text string, width float64) []string, width float64,
) (*Graph, *Layout) {
	if g.Nested {
		return g, g.nest(measure, width)
	}
	dependencies := g.dependencyNames()
	column := *g
	column.Nodes = nil
	column.Edges = nil
	out := &Layout{Width: width}
	for _, i := range usual.readingOrder() {
		n := g.Nodes[i]
		n.Lines = slices.Clone(n.Lines)
		if n.Parent != noParent {
			n.Lines = append(n.Lines, wrap("in "+g.Nodes[n.Parent].Name, width-2*PadX)...)
			n.Parent = noParent
		}
		for relation, verb := range relationVerbs {
			if names := dependencies[i][Relation(relation)]; names != nil {
				n.Lines = append(n.Lines, wrap(verb+strings.Join(names, ", "), width-2*PadX)...)
			}
		}
		for _, e := range g.Edges {
			if e.ToCause && e.From == i {
				n.Lines = append(n.Lines, wrap("affected by "+g.Nodes[e.To].Name, width-2*PadX)...)
			}
		}
		height := n.extent(measure).height
		out.Nodes = append(out.Nodes, Box{Y: out.Height, Width: width, Height: height})
		out.Height += height + boxGap
		column.Nodes = append(column.Nodes, n)
	}
	return &column, out
}

// relationVerbs holds the words that introduce the dependencies of each Relation, as in "depends on db, cache".
var relationVerbs = [...]string{
	Needs:    "depends on ",
	Fallback: "falls back to ",
	Uses:     "soft dependency on ",
	Starts:   "needs ",
}

// readingOrder returns the indexes of the nodes from top to bottom, and from left to right at the same height. A
// layout that runs across is read column by column.
func (l *Layout) readingOrder() []int {
	order := lists.Indexes(len(l.Nodes))
	slices.SortStableFunc(order, func(i, j int) int {
		a, b := l.Nodes[i], l.Nodes[j]
		if l.Across {
			return cmp.Or(cmp.Compare(float32(a.X+a.Width/2), float32(b.X+b.Width/2)), cmp.Compare(a.Y, b.Y))
		}
		return cmp.Or(cmp.Compare(a.Y, b.Y), cmp.Compare(a.X, b.X))
	})
	return order
}

// dependencyNames returns the names of each node's dependencies by relation, each with the label of its edge, as in
// "db (2 of 3)". Alternatives (SomeOf) are listed with the hard dependencies.
func (g *Graph) dependencyNames() []map[Relation][]string {
	names := make([]map[Relation][]string, len(g.Nodes))
	for i := range names {
		names[i] = map[Relation][]string{}
	}
	for _, e := range g.Edges {
		if e.ToCause {
			continue
		}
		name := g.Nodes[e.To].Name
		if frame := g.Nodes[e.To].Parent; frame != noParent && !g.isInside(e.From, frame) {
			name += " in " + g.Nodes[frame].Name
		}
		if e.Label != "" {
			name += " (" + e.Label + ")"
		}
		relation := e.Relation
		if relation == SomeOf {
			relation = Needs
		}
		names[e.From][relation] = append(names[e.From][relation], name)
	}
	return names
}
