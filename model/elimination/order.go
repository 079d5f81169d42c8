package elimination

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// maxVariables bounds the memory of the search for an order, which takes a bit for each
// pair of variables.
const maxVariables = 1 << 13

// An Order says which variable is summed out when.
type Order struct {
	Vars []int
	Cost float64 // numbers in all the tables that are made on the way
}

// A Search looks for elimination orders. It first eliminates the variables that cost nothing extra: those with at most
// two neighbours (variables that share a table with them), or whose neighbours form a clique. The rest is the core,
// which Draw orders.
type Search struct {
	first Order
	core  *graph
	vars  []int // those of the core
	all   int   // variables
}

// NewSearch starts a search over n variables, all of which are eliminated except kept, which may be -1. scopes lists
// the variables of each table; every variable must occur. It returns nil if there are too many variables.
func NewSearch(n int, scopes [][]int, kept int) *Search {
	if n > maxVariables {
		return nil
	}
	g := newGraph(n)
	for _, vars := range scopes {
		for _, v := range vars {
			for _, w := range vars {
				if v != w {
					g.row(v)[w/64] |= 1 << (w % 64)
				}
			}
		}
	}
	for v := range n {
		g.changed(v)
	}
	if kept >= 0 {
		g.gone[kept] = true
	}
	s := &Search{all: n}
	for {
		v := g.next(nil)
		if v < 0 || g.degree[v] > 2 && g.fill[v] > 0 {
			break
		}
		s.first.add(v, g)
	}
	for v, gone := range g.gone {
		if !gone || v == kept {
			s.vars = append(s.vars, v)
		}
	}
	s.core = newGraph(len(s.vars))
	for i, v := range s.vars {
		for k, w := range s.vars {
			s.core.row(i)[k/64] |= g.row(v)[w/64] >> (w % 64) & 1 << (k % 64)
		}
		s.core.gone[i] = v == kept
	}
	for i := range s.vars {
		s.core.changed(i)
	}
	return s
}

// Draw returns a random greedy order. The next variable is always the one with the least fill-in per neighbour, with
// ties broken by chance. (Kjærulff's least fill, "Triangulation of graphs", 1990, does not divide by the neighbours,
// and costs two to eight times as much on fault trees.) The best of several seeds is often far better than the first.
//
// It gives up and reports false when the cost reaches most.
func (s *Search) Draw(most float64, seed uint64) (Order, bool) {
	draw := rand.New(rand.NewPCG(seed, 0))
	g := s.core.clone()
	o := Order{Cost: s.first.Cost}
	for o.Cost < most {
		v := g.next(draw)
		if v < 0 {
			for i, v := range o.Vars {
				o.Vars[i] = s.vars[v]
			}
			o.Vars = slices.Concat(s.first.Vars, o.Vars)
			return o, true
		}
		o.add(v, g)
	}
	return Order{}, false
}

// Load returns, for each variable, the total size of the tables of the core's elimination that contain it.
func (s *Search) Load(o Order) []float64 {
	load, core := make([]float64, s.all), make([]int, s.all) // core: the place of a variable there
	for i, v := range s.vars {
		core[v] = i
	}
	g := s.core.clone()
	for _, v := range o.Vars[len(s.first.Vars):] {
		size := math.Ldexp(1, g.degree[core[v]]+1)
		load[v] += size
		for i, word := range g.row(core[v]) {
			for ; word != 0; word &= word - 1 {
				load[s.vars[i*64+bits.TrailingZeros64(word)]] += size
			}
		}
		g.remove(core[v])
	}
	return load
}

// Core is the number of variables between which Draw chooses.
func (s *Search) Core() int { return len(s.vars) }

func (o *Order) add(v int, g *graph) {
	o.Vars = append(o.Vars, v)
	o.Cost += math.Ldexp(1, g.degree[v]+1)
	g.remove(v)
}

// A graph joins variables that some table has together.
type graph struct {
	words     int      // of a row
	rows      []uint64 // the neighbours of each variable, as bits
	degree    []int
	fill      []int // edges that the neighbours lack among them; -1: to be counted again
	lowDegree []int // variables that had at most two neighbours
	gone      []bool
}

func newGraph(n int) *graph {
	words := (n + 63) / 64
	return &graph{words: words, rows: make([]uint64, n*words), degree: make([]int, n), fill: make([]int, n), gone: make([]bool, n)}
}

func (g *graph) clone() *graph {
	return &graph{g.words, slices.Clone(g.rows), slices.Clone(g.degree), slices.Clone(g.fill), slices.Clone(g.lowDegree), slices.Clone(g.gone)}
}

func (g *graph) row(v int) []uint64 { return g.rows[v*g.words : (v+1)*g.words] }

// changed counts the neighbours of a variable again.
func (g *graph) changed(v int) {
	g.degree[v], g.fill[v] = 0, -1
	for _, word := range g.row(v) {
		g.degree[v] += bits.OnesCount64(word)
	}
	if g.degree[v] <= 2 {
		g.lowDegree = append(g.lowDegree, v)
	}
}

// next chooses the variable to be summed out, -1 after the last. Ties fall by chance, or to the
// first.
func (g *graph) next(draw *rand.Rand) int {
	for len(g.lowDegree) > 0 {
		v := g.lowDegree[len(g.lowDegree)-1]
		g.lowDegree = g.lowDegree[:len(g.lowDegree)-1]
		if !g.gone[v] && g.degree[v] <= 2 {
			return v
		}
	}
	best, ties := -1, 0
	for v, gone := range g.gone {
		if gone {
			continue
		}
		if g.fill[v] < 0 {
			g.countFill(v)
		}
		if best < 0 {
			best, ties = v, 1
			continue
		}
		switch more := g.fill[v]*g.degree[best] - g.fill[best]*g.degree[v]; {
		case more < 0:
			best, ties = v, 1
		case more == 0 && draw != nil:
			if ties++; draw.IntN(ties) == 0 {
				best = v
			}
		}
	}
	return best
}

// countFill the edges that the neighbours of a variable lack among them.
func (g *graph) countFill(v int) {
	row, present := g.row(v), 0
	for i, word := range row {
		for ; word != 0; word &= word - 1 {
			for k, other := range g.row(i*64 + bits.TrailingZeros64(word)) {
				present += bits.OnesCount64(row[k] & other)
			}
		}
	}
	g.fill[v] = (g.degree[v]*(g.degree[v]-1) - present) / 2
}

// remove a variable and join its neighbours with each other.
func (g *graph) remove(v int) {
	g.gone[v] = true
	row := g.row(v)
	for i, word := range row {
		for ; word != 0; word &= word - 1 {
			w := i*64 + bits.TrailingZeros64(word)
			neighbours := g.row(w)
			before := g.degree[w]
			for k := range neighbours {
				neighbours[k] |= row[k]
			}
			neighbours[w/64] &^= 1 << (w % 64)
			neighbours[v/64] &^= 1 << (v % 64)
			g.changed(w)
			if g.degree[w] < before { // no new edge
				continue
			}
			for k, word := range neighbours {
				for ; word != 0; word &= word - 1 {
					g.fill[k*64+bits.TrailingZeros64(word)] = -1
				}
			}
		}
	}
}
