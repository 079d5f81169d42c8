package diagram

import (
	"fmt"
	"slices"
	"testing"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

func TestSimplify(t *testing.T) {
	// Each of the callers needs each of two shared nodes.
	callers := func(n int) *graph.Graph {
		g := &graph.Graph{}
		for i := range n + 2 {
			g.Nodes = append(g.Nodes, graph.Node{ID: fmt.Sprint(i), Name: fmt.Sprint(i), Lines: []string{"a", "b"}, Parent: -1})
			if i >= 2 {
				g.Edges = append(g.Edges, graph.Edge{From: i, To: 0}, graph.Edge{From: i, To: 1})
			}
		}
		return g
	}
	blocks := callers(1)
	blocks.Sideways = true

	const easy, impossible = 0.1, 1000
	for name, c := range map[string]struct {
		g                     *graph.Graph
		readable, least, bare float64
		nodes, edges, details int
	}{
		"whole":       {callers(5), easy, easy, easy, 7, 10, 2},
		"one detail":  {callers(5), impossible, easy, easy, 7, 10, 1},
		"bare":        {callers(4), impossible, impossible, easy, 6, 8, 0},
		"fewer edges": {callers(5), impossible, impossible, easy, 7, 2, 0},
		"blocks":      {blocks, impossible, easy, easy, 3, 2, 2},
	} {
		p, err := New(c.g, chart.Caption{})
		if err != nil {
			t.Fatal(err)
		}
		got := p.(*drawing).newSearch(800, 600).simplify(c.readable, c.least, c.bare)
		details := slices.DeleteFunc(slices.Clone(got.Nodes[0].Lines), func(line string) bool { return len(line) > 1 })
		if len(got.Nodes) != c.nodes || len(got.Edges) != c.edges || len(details) != c.details {
			t.Errorf("%s: got %d nodes, %d edges and the details %q", name, len(got.Nodes), len(got.Edges), details)
		}
	}
}
