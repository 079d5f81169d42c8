package graph

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// random returns a random graph of up to 30 nodes. Unless cycles is set, all links lead to later nodes.
func random(rng *rand.Rand, cycles bool) ([]size, []link) {
	n := 1 + rng.IntN(30)
	nodes := make([]size, n)
	for i := range nodes {
		nodes[i] = size{width: 20 + 150*rng.Float64(), height: 20 + 50*rng.Float64()}
	}
	var links []link
	for range rng.IntN(3 * n) {
		l := link{from: rng.IntN(n), to: rng.IntN(n)}
		if !cycles && l.from == l.to {
			continue
		}
		if !cycles && l.from > l.to {
			l.from, l.to = l.to, l.from
		}
		links = append(links, l)
	}
	return nodes, links
}

// TestLayout lays out random graphs. It checks that nodes stay inside the layout and do not overlap, and that each link
// runs down from its upper node to its lower one without crossing another node.
func TestLayout(t *testing.T) {
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 1))
		cycles := seed%2 == 1
		nodes, links := random(rng, cycles)
		if seed >= 300 { // few links, so that there are many components
			links = links[:min(len(links), len(nodes)/2)]
		}
		l := layered(nodes, slices.Repeat([]int{noParent}, len(nodes)), links, style{proportion: compact})
		for i := range nodes {
			if !inside(l.Nodes[i], Box{X: -1e-9, Y: -1e-9, Width: l.Width + 1e-9, Height: l.Height + 1e-9}) {
				t.Fatalf("seed %d: node %d is outside", seed, i)
			}
			for j := range i {
				if l.Nodes[i].overlaps(l.Nodes[j]) {
					t.Fatalf("seed %d: nodes %d and %d overlap", seed, i, j)
				}
			}
		}
		for i, k := range links {
			if k.from == k.to {
				continue
			}
			if l.Reversed[i] && !cycles {
				t.Fatalf("seed %d: link %d is reversed without a cycle", seed, i)
			}
			top, bottom := k.from, k.to
			if l.Reversed[i] {
				top, bottom = bottom, top
			}
			first, last := l.Edges[i][0], l.Edges[i][len(l.Edges[i])-1]
			upper, lower := l.Nodes[top], l.Nodes[bottom]
			if first.X < upper.X || first.X > upper.X+upper.Width || last.X < lower.X || last.X > lower.X+lower.Width {
				t.Fatalf("seed %d: link %d leads from %v to %v", seed, i, first, last)
			}
			if upper.Y+upper.Height >= lower.Y {
				t.Fatalf("seed %d: link %d does not point down", seed, i)
			}
			descends(t, l.Edges[i], upper.Y+upper.Height, lower.Y)
			for n := range nodes {
				if n != top && n != bottom && touches(l.Edges[i], l.Nodes[n]) {
					t.Fatalf("seed %d: link %d runs through node %d", seed, i, n)
				}
			}
		}
	}
}

// inside reports whether a lies within outer. Its right and bottom edges may stick out by a rounding error.
func inside(a, outer Box) bool {
	const slack = 1e-9
	return a.X >= outer.X && a.X+a.Width <= outer.X+outer.Width+slack &&
		a.Y >= outer.Y && a.Y+a.Height <= outer.Y+outer.Height+slack
}

// descends checks that a path leads from one height to another, never up.
func descends(t *testing.T, path []Point, from, to float64) {
	t.Helper()
	last := len(path) - 1
	if math.Abs(path[0].Y-from) > 1e-9 || math.Abs(path[last].Y-to) > 1e-9 {
		t.Fatalf("a path leads from %g to %g, want %g to %g", path[0].Y, path[last].Y, from, to)
	}
	for i := range last {
		if path[i].Y > path[i+1].Y {
			t.Fatal("a path leads up")
		}
	}
}

// touches reports whether a vertical piece of a path runs through a box. All other pieces lie between ranks.
func touches(path []Point, of Box) bool {
	for i := range len(path) - 1 {
		a, b := path[i], path[i+1]
		if a.X == b.X && a.X > of.X && a.X < of.X+of.Width && a.Y < of.Y+of.Height && b.Y > of.Y {
			return true
		}
	}
	return false
}

// TestCrossings checks the count of crossings against brute force, and that reduceCrossings never increases it.
func TestCrossings(t *testing.T) {
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 2))
		s := &layering{ranks: make([][]int, 2+rng.IntN(4))}
		for r := range s.ranks {
			for range 1 + rng.IntN(8) {
				i := len(s.vertices)
				s.vertices = append(s.vertices, vertex{})
				s.ranks[r] = append(s.ranks[r], i)
				for above := range s.vertices {
					if r > 0 && slices.Contains(s.ranks[r-1], above) && rng.IntN(3) == 0 {
						s.vertices[i].above = append(s.vertices[i].above, above)
						s.vertices[above].below = append(s.vertices[above].below, i)
					}
				}
			}
		}
		s.updatePositions()
		before := countCrossingPairs(s)
		if got := s.crossings(); got != before {
			t.Fatalf("seed %d: %d crossings, want %d", seed, got, before)
		}
		s.reduceCrossings()
		if after := countCrossingPairs(s); after > before {
			t.Fatalf("seed %d: %d crossings became %d", seed, before, after)
		}
	}
}

// countCrossingPairs counts the crossings in s by looking at every pair of links.
func countCrossingPairs(s *layering) int {
	type ends struct{ rank, top, bottom int }
	var all []ends
	for rank, list := range s.ranks {
		for _, i := range list {
			for _, d := range s.vertices[i].below {
				all = append(all, ends{rank: rank, top: s.vertices[i].position, bottom: s.vertices[d].position})
			}
		}
	}
	n := 0
	for i, a := range all {
		for _, b := range all[:i] {
			if a.rank == b.rank && (a.top-b.top)*(a.bottom-b.bottom) < 0 {
				n++
			}
		}
	}
	return n
}

// TestStraight checks that a chain is laid out as a straight vertical line.
func TestStraight(t *testing.T) {
	nodes := make([]size, 6)
	var links []link
	for i := range nodes {
		nodes[i] = size{width: 80, height: 30}
		if i > 0 {
			links = append(links, link{from: i - 1, to: i})
		}
	}
	l := layered(nodes, slices.Repeat([]int{noParent}, len(nodes)), links, style{proportion: compact})
	for i := range nodes {
		if math.Abs(l.Nodes[i].X-l.Nodes[0].X) > 1e-6 || (i > 0 && l.Nodes[i].Y <= l.Nodes[i-1].Y) {
			t.Errorf("node %d of a chain is at %v", i, l.Nodes[i])
		}
	}
}

// TestNearest runs isotonic on random targets, weights and gaps. The positions must keep the minimum gaps, and no
// small random change that also keeps them may lower the weighted squared distance to the targets.
func TestNearest(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 3))
		n := 1 + rng.IntN(8)
		target := make([]float64, n)
		weight := make([]float64, n)
		gap := make([]float64, n)
		for i := range n {
			target[i] = 10 * rng.Float64()
			weight[i] = 0.1 + rng.Float64()
			gap[i] = 2 * rng.Float64()
		}
		x := isotonic(slices.Clone(target), weight, gap)
		cost := func(x []float64) float64 {
			sum := 0.0
			for i := range x {
				sum += weight[i] * (x[i] - target[i]) * (x[i] - target[i])
				if i > 0 && x[i] < x[i-1]+gap[i]-1e-12 {
					return math.Inf(1)
				}
			}
			return sum
		}
		best := cost(x)
		if math.IsInf(best, 1) {
			t.Fatalf("seed %d: too near to each other", seed)
		}
		for range 2000 {
			y := make([]float64, n)
			for i := range y {
				y[i] = x[i] + 0.02*(rng.Float64()-0.5)
			}
			if cost(y) < best-1e-12 {
				t.Fatalf("seed %d: %v is nearer than %v", seed, y, x)
			}
		}
	}
}

func TestExtentOfWrappedName(t *testing.T) {
	for letters, width := range map[int]float64{20: 20*NameSize/2 + 2*PadX, 100: MaxWidth} {
		n := Node{Heading: []string{strings.Repeat("m", letters), "m"}}
		if got := n.extent(measure); got.width != width || math.Abs(got.height-(2*PadY+2*NameSize*NameLead)) > 1e-9 {
			t.Errorf("%d letters: got %+v", letters, got)
		}
	}
}
