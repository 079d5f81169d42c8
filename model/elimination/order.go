package elimination

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// maxVariables is the most variables that a Search accepts. It needs one bit of memory for each pair of variables.
const maxVariables = 1 << 13

// maxEasyDegree is the most neighbors that a variable can have and always be a good choice to eliminate next.
const maxEasyDegree = 2

// An Order is a sequence in which to eliminate variables.
type Order struct {
	Vars []int
	Cost float64 // the total number of entries in the intermediate tables
}

// A Search looks for cheap elimination orders.
//
// Two variables are neighbors if some table contains both. Eliminating a variable connects all its neighbors with each
// other. The number of edges that this adds is the variable's fill-in.
//
// A variable is easy if it has at most two neighbors or no fill-in. An easy variable is always a good choice, so
// [NewSearch] eliminates these first. The remaining variables are the core, which [Search.Draw] puts in order.
type Search struct {
	easy     Order // the variables that are eliminated before the core
	core     *graph
	vars     []int // by vertex of core: its variable
	varCount int   // the total number of variables
}

// NewSearch starts a search for an order that eliminates all n variables except kept, which may be -1 for none. scopes
// lists the variables of each table, and every variable must occur in one. NewSearch returns nil if n is above 8,192.
//
// NewSearch itself eliminates the easy variables; see [Search].
func NewSearch(n int, scopes [][]int, kept int) *Search {
	if n > maxVariables {
		return nil
	}
	g := neighborGraph(n, scopes)
	if kept >= 0 {
		g.excluded[kept] = true // so that it is never chosen
	}
	s := &Search{varCount: n, easy: g.eliminateEasy()}
	for v, excluded := range g.excluded {
		if !excluded || v == kept {
			s.vars = append(s.vars, v)
		}
	}
	s.core = g.subgraph(s.vars)
	return s
}

// neighborGraph returns the graph of n variables in which two are neighbors if one of scopes contains both.
func neighborGraph(n int, scopes [][]int) *graph {
	g := newGraph(n)
	for _, vars := range scopes {
		for _, v := range vars {
			for _, w := range vars {
				if v != w {
					setBit(g.row(v), w)
				}
			}
		}
	}
	for v := range n {
		g.updateDegree(v)
	}
	return g
}

// eliminateEasy removes variables from g as long as the best one has at most maxEasyDegree neighbors, or its neighbors
// form a clique. It returns their order.
func (g *graph) eliminateEasy() Order {
	var o Order
	for {
		v := g.pickNext(nil) // without random tie-breaking
		if v == noVariable {
			return o
		}
		easy := g.degree[v] <= maxEasyDegree || g.fill[v] <= 0 // without fill-in, the neighbors form a clique
		if !easy {
			return o
		}
		o.add(v, g)
	}
}

// subgraph returns a copy of the part of g that has only the given variables. Its vertex i represents vars[i].
func (g *graph) subgraph(vars []int) *graph {
	sub := newGraph(len(vars))
	for i, v := range vars {
		for k, w := range vars {
			if hasBit(g.row(v), w) {
				setBit(sub.row(i), k)
			}
		}
		sub.excluded[i] = g.excluded[v]
	}
	for i := range vars {
		sub.updateDegree(i)
	}
	return sub
}

// Draw returns a randomized greedy order. It gives up and returns false if the cost reaches maxCost. The best order
// from several seeds is often far cheaper than the first.
//
// The next variable is always the one with the least fill-in per neighbor, and ties are broken at random. The usual
// min-fill rule (Kjærulff, "Triangulation of graphs", 1990) does not divide by the number of neighbors. Its orders cost
// two to eight times as much on fault trees.
func (s *Search) Draw(maxCost float64, seed uint64) (Order, bool) {
	rng := rand.New(rand.NewPCG(seed, 0))
	g := s.core.clone()
	o := Order{Cost: s.easy.Cost}
	for o.Cost < maxCost {
		v := g.pickNext(rng)
		if v == noVariable { // done: convert the vertices of the core to variables
			for i, v := range o.Vars {
				o.Vars[i] = s.vars[v]
			}
			o.Vars = slices.Concat(s.easy.Vars, o.Vars)
			return o, true
		}
		o.add(v, g)
	}
	return Order{}, false
}

// Load returns how much of the cost of o involves each variable: the total size of the intermediate tables that contain
// the variable. The tables from eliminating the easy variables do not count. o must come from Draw.
func (s *Search) Load(o Order) []float64 {
	load := make([]float64, s.varCount)
	vertex := make([]int, s.varCount) // by variable: its vertex in the core
	for i, v := range s.vars {
		vertex[v] = i
	}
	g := s.core.clone()
	for _, v := range o.Vars[len(s.easy.Vars):] {
		size := g.tableSize(vertex[v])
		load[v] += size
		for i, word := range g.row(vertex[v]) {
			for ; word != 0; word = dropLowest(word) {
				neighbor := lowestMember(i, word)
				load[s.vars[neighbor]] += size
			}
		}
		g.eliminate(vertex[v])
	}
	return load
}

// Core returns the number of variables that remain after NewSearch has eliminated the easy ones.
func (s *Search) Core() int { return len(s.vars) }

// add appends the variable v to o.Vars, adds the size of its table to o.Cost, and eliminates v from g.
func (o *Order) add(v int, g *graph) {
	o.Vars = append(o.Vars, v)
	o.Cost += g.tableSize(v)
	g.eliminate(v)
}

// A graph has an edge between two variables if some table contains both.
type graph struct {
	words     int      // the length of a row
	rows      []uint64 // the adjacency matrix, with one bit for each edge
	degree    []int    // by variable: its number of neighbors
	fill      []int    // by variable: the number of edges missing between its neighbors, or unknownFill
	lowDegree []int    // a stack of variables that have had at most two neighbors
	excluded  []bool   // by variable: pickNext must skip it, because it is already eliminated or is to be kept
}

// unknownFill is the fill-in of a variable for which it must be counted again.
const unknownFill = -1

// hasBit reports whether the bit set contains v.
func hasBit(set []uint64, v int) bool { return set[v/64]&(1<<(v%64)) != 0 }

// setBit adds v to the bit set.
func setBit(set []uint64, v int) { set[v/64] |= 1 << (v % 64) }

// clearBit removes v from the bit set.
func clearBit(set []uint64, v int) { set[v/64] &^= 1 << (v % 64) }

// lowestMember returns the lowest member in word, which is the i-th word of a bit set and must not be 0.
func lowestMember(i int, word uint64) int { return i*64 + bits.TrailingZeros64(word) }

// dropLowest returns word without its lowest member.
func dropLowest(word uint64) uint64 { return word & (word - 1) }

// newGraph returns a graph with n variables and no edges.
func newGraph(n int) *graph {
	words := (n + 63) / 64
	return &graph{
		words:    words,
		rows:     make([]uint64, n*words),
		degree:   make([]int, n),
		fill:     make([]int, n),
		excluded: make([]bool, n),
	}
}

// clone returns a deep copy of g.
func (g *graph) clone() *graph {
	return &graph{
		words:     g.words,
		rows:      slices.Clone(g.rows),
		degree:    slices.Clone(g.degree),
		fill:      slices.Clone(g.fill),
		lowDegree: slices.Clone(g.lowDegree),
		excluded:  slices.Clone(g.excluded),
	}
}

// row returns the neighbors of v as a bit set. Changing it changes g.
func (g *graph) row(v int) []uint64 { return g.rows[v*g.words : (v+1)*g.words] }

// tableSize returns the number of entries in a table over v and its neighbors, which is 2^(degree+1).
func (g *graph) tableSize(v int) float64 { return math.Ldexp(1, g.degree[v]+1) }

// updateDegree recounts the neighbors of v after its row has changed, and marks its fill-in as unknown.
func (g *graph) updateDegree(v int) {
	g.fill[v] = unknownFill
	g.degree[v] = 0
	for _, word := range g.row(v) {
		g.degree[v] += bits.OnesCount64(word)
	}
	if g.degree[v] <= maxEasyDegree {
		g.lowDegree = append(g.lowDegree, v)
	}
}

// pickNext returns the best variable to eliminate next, or noVariable if none is left. That is a variable with at most
// two neighbors, or else the one with the least fill-in per neighbor. rng breaks ties. If it is nil, the lowest
// variable wins. pickNext pops the variable from g.lowDegree if it takes it from there.
func (g *graph) pickNext(rng *rand.Rand) int {
	for len(g.lowDegree) > 0 {
		v := g.lowDegree[len(g.lowDegree)-1]
		g.lowDegree = g.lowDegree[:len(g.lowDegree)-1]
		if !g.excluded[v] && g.degree[v] <= maxEasyDegree {
			return v
		}
	}
	best := noVariable
	ties := 0 // the number of variables that are as good as best
	for v, excluded := range g.excluded {
		if excluded {
			continue
		}
		if g.fill[v] == unknownFill {
			g.countFill(v)
		}
		if best == noVariable {
			best = v
			ties = 1
			continue
		}
		// Compare fill/degree without dividing.
		difference := g.fill[v]*g.degree[best] - g.fill[best]*g.degree[v]
		switch {
		case difference < 0:
			best = v
			ties = 1
		case difference == 0 && rng != nil:
			ties++
			// Each of the tied variables ends up being chosen with the same probability.
			if rng.IntN(ties) == 0 {
				best = v
			}
		}
	}
	return best
}

// countFill sets g.fill[v] to the number of edges that eliminating v would add between its neighbors.
func (g *graph) countFill(v int) {
	row := g.row(v)
	present := 0 // twice the number of edges between the neighbors
	for i, word := range row {
		// For each neighbor of v, count the neighbors that it shares with v.
		for ; word != 0; word = dropLowest(word) {
			for k, other := range g.row(lowestMember(i, word)) {
				present += bits.OnesCount64(row[k] & other)
			}
		}
	}
	// Subtract the edges that are present from the number of pairs of neighbors.
	g.fill[v] = (g.degree[v]*(g.degree[v]-1) - present) / 2
}

// eliminate eliminates v from the graph, and connects all its neighbors with each other.
func (g *graph) eliminate(v int) {
	g.excluded[v] = true
	row := g.row(v)
	for i, word := range row {
		// Give each neighbor w all neighbors of v.
		for ; word != 0; word = dropLowest(word) {
			w := lowestMember(i, word)
			neighbors := g.row(w)
			before := g.degree[w]
			for k := range neighbors {
				neighbors[k] |= row[k]
			}
			clearBit(neighbors, w) // w is not its own neighbor
			clearBit(neighbors, v)
			g.updateDegree(w)
			// Losing the edge to v lowers the degree of w by one. If the degree has not fallen, w has also gained an
			// edge. A new edge can change the fill-in of the neighbors of w.
			if gainedEdge := g.degree[w] >= before; gainedEdge {
				g.forgetFill(neighbors)
			}
		}
	}
}

// forgetFill marks the fill-in of all variables in the bit set as unknown.
func (g *graph) forgetFill(set []uint64) {
	for i, word := range set {
		for ; word != 0; word = dropLowest(word) {
			g.fill[lowestMember(i, word)] = unknownFill
		}
	}
}
