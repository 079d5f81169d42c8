package graph

import (
	"fmt"
	"slices"
	"testing"
)

// chain returns a graph in which each of n nodes depends on the next.
func chain(n int) *Graph {
	g := &Graph{}
	for i := range n {
		g.Nodes = append(g.Nodes, Node{Name: fmt.Sprint("n", i), Parent: -1})
		if i > 0 {
			g.Edges = append(g.Edges, Edge{From: i - 1, To: i})
		}
	}
	return g
}

// A long chain is turned or wrapped to suit a wide area. Its edges still end at their nodes.
func TestPlaceIn(t *testing.T) {
	const width, height = 880, 400
	blocks := chain(24)
	blocks.Sideways = true
	short := chain(5)
	short.Nodes[0].Lines = slices.Repeat([]string{"detail"}, 12)
	for _, g := range []*Graph{short, blocks} {
		usual, _ := g.Place(measure)
		l, err := g.PlaceIn(measure, width, height, 1.2)
		if err != nil {
			t.Fatal(err)
		}
		if got, before := l.Scale(width, height), usual.Scale(width, height); got < 1 || got < 1.5*before {
			t.Errorf("%d nodes are drawn at a scale of %g, and at %g in the usual layout", len(g.Nodes), got, before)
		}
		touches := func(p Point, b Box) bool {
			const slack = 1e-6
			return p.X >= b.X-slack && p.X <= b.X+b.Width+slack && p.Y >= b.Y-slack && p.Y <= b.Y+b.Height+slack
		}
		for i, e := range g.Edges {
			path := l.Edges[i]
			if !touches(path[0], l.Nodes[e.From]) || !touches(path[len(path)-1], l.Nodes[e.To]) {
				t.Errorf("edge %d runs along %v", i, path)
			}
		}
		for i, b := range l.Nodes {
			whole := Box{Width: l.Width, Height: l.Height}
			if !touches(Point{X: b.X, Y: b.Y}, whole) || !touches(Point{X: b.X + b.Width, Y: b.Y + b.Height}, whole) {
				t.Errorf("node %d is at %v, outside %v", i, b, whole)
			}
		}
	}
}

// Worst keeps the largest cause of downtime, and the path to it.
func TestWorst(t *testing.T) {
	g := chain(3)
	g.Nodes[2].Share = 0.9
	for range 10 {
		g.Edges = append(g.Edges, Edge{From: 0, To: len(g.Nodes)})
		g.Nodes = append(g.Nodes, Node{Name: "small", Share: 0.01, Parent: -1})
	}
	got := g.Worst(4)
	var names []string
	for _, n := range got.Nodes {
		names = append(names, n.Name)
	}
	if !slices.Equal(names, []string{"n0", "n1", "n2", "small"}) || len(got.Edges) != 3 {
		t.Errorf("got %v with the edges %v", names, got.Edges)
	}
}
