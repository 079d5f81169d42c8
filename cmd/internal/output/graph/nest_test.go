package graph

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"nines/model/modeltest"
)

// measure is a Measure for a font whose letters are half as wide as they are high.
func measure(text string, size float64, _ bool) float64 { return size * float64(len(text)) / 2 }

// TestNest lays out random trees. It checks that each node lies inside its parent below the parent's text, and does not
// overlap its siblings.
func TestNest(t *testing.T) {
	const slack = 1e-9
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 4))
		g := &Graph{Nested: true}
		for i := range 1 + rng.IntN(25) {
			n := Node{ID: fmt.Sprint(i), Name: fmt.Sprintf("node %d of %d", i, seed), Parent: rng.IntN(i+1) - 1}
			for range rng.IntN(3) {
				n.Lines = append(n.Lines, "99.9 %, and a line of some length")
			}
			g.Nodes = append(g.Nodes, n)
		}
		l := g.nest(measure, math.Inf(1))
		for i := range g.Nodes {
			a := l.Nodes[i]
			if p := g.Nodes[i].Parent; p >= 0 {
				b := l.Nodes[p]
				belowText := a.Y >= b.Y+g.Nodes[p].extent(measure).height-slack
				if !inside(a, b) || !belowText {
					t.Fatalf("seed %d: node %d is not in node %d", seed, i, p)
				}
			} else if !inside(a, Box{Width: l.Width, Height: l.Height}) {
				t.Fatalf("seed %d: node %d is outside", seed, i)
			}
			for j := range i {
				if g.Nodes[i].Parent == g.Nodes[j].Parent && a.overlaps(l.Nodes[j]) {
					t.Fatalf("seed %d: nodes %d and %d overlap", seed, i, j)
				}
			}
		}
	}
}

// TestLarge checks that Place refuses a graph that would need too many dummy vertices.
func TestLarge(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const n = 1100
	g := &Graph{}
	for i := range n {
		g.Nodes = append(g.Nodes, Node{ID: fmt.Sprint(i), Parent: -1})
		if i > 0 {
			g.Edges = append(g.Edges, Edge{From: i - 1, To: i}, Edge{From: 0, To: i})
		}
	}
	if _, err := g.Place(measure); !errors.Is(err, ErrLarge) {
		t.Errorf("got %v", err)
	}
}
