package graph

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
)

// Column lays a graph out for a phone of the given width, without shrinking its text. A nested graph, whose nodes are
// drawn inside each other, gets as many boxes in a row as fit. Any other graph becomes one column of boxes, and its
// edges become lines of text in the boxes.
//
// usual is the graph's usual layout, whose reading order the boxes keep. measure returns the width of a text, and wrap
// breaks a text into lines.
func (g *Graph) Column(
	usual *Layout, measure Measure, wrap func(text string, width float64) []string, width float64,
) (*Graph, *Layout) {
	if g.Nested {
		return g, g.nest(measure, width)
	}
	order := lists.Indexes(len(g.Nodes))
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Or(cmp.Compare(usual.Nodes[i].Y, usual.Nodes[j].Y), cmp.Compare(usual.Nodes[i].X, usual.Nodes[j].X))
	})
	needs := make([]map[Relation][]string, len(g.Nodes)) // the names of each node's dependencies
	for i := range needs {
		needs[i] = map[Relation][]string{}
	}
	for _, e := range g.Edges {
		name := g.Nodes[e.To].Name
		if e.Label != "" {
			name += " (" + e.Label + ")"
		}
		if e.Relation == SomeOf { // alternatives are listed with the hard dependencies
			e.Relation = Needs
		}
		needs[e.From][e.Relation] = append(needs[e.From][e.Relation], name)
	}

	verbs := [...]string{Needs: "depends on ", Fallback: "falls back to ", Uses: "soft dependency on ", Starts: "needs "}
	column := *g
	column.Nodes = nil
	column.Edges = nil
	out := &Layout{Width: width}
	for _, i := range order {
		n := g.Nodes[i]
		n.Lines = slices.Clone(n.Lines)
		for relation, verb := range verbs {
			if names := needs[i][Relation(relation)]; names != nil {
				n.Lines = append(n.Lines, wrap(verb+strings.Join(names, ", "), width-2*PadX)...)
			}
		}
		height := n.extent(measure).height
		out.Nodes = append(out.Nodes, Box{Y: out.Height, Width: width, Height: height})
		out.Height += height + boxGap
		column.Nodes = append(column.Nodes, n)
	}
	return &column, out
}
