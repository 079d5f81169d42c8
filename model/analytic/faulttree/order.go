package faulttree

import (
	"cmp"
	"slices"

	"nines/model/analytic/internal/lists"
)

// listedOrder is the comparison that keeps the arguments in their order.
func listedOrder(a, b int) int { return 0 }

// orders returns five candidate variable orders, sorted by totalSpan. One is the order of the FORCE heuristic. Four are
// depth-first orders, which visit the arguments of a gate with gates and shared arguments first, by FORCE position, with shared
// and small arguments first, or as listed (Rauzy, "New algorithms for fault trees analysis", Reliability Engineering and System
// Safety 40, 1993). Each is by far the best for some trees. The inputs of a module stay together.
func (m *modularTree) orders() [][]int {
	ends := m.outputs()
	moduleOf := make([]int, m.inputs+len(m.modules)) // of each input: 0 for the roots, then the modules
	for i, l := range m.modules {
		for _, input := range m.depthFirst([]Literal{l}, listedOrder) {
			moduleOf[input] = i + 1
		}
	}
	sizes := make([]float64, len(m.gates)) // inputs below each gate, counted once for each path
	for i, g := range m.gates {
		sizes[i] = max(1, lists.Sum(g.args, func(a Literal) float64 { return sizes[a.gate()] }))
	}
	parents := m.parentCounts(ends)
	isGate := func(i int) int { return min(len(m.gates[i].args), 1) }
	shared := func(a, b int) int { return parents[b] - parents[a] }
	gatesFirst := func(a, b int) int { return cmp.Or(isGate(b)-isGate(a), shared(a, b)) }
	smallFirst := func(a, b int) int { return cmp.Or(shared(a, b), cmp.Compare(sizes[a], sizes[b])) }
	places := m.forcePositions(m.depthFirst(ends, shared))
	byForce := func(a, b int) int { return cmp.Compare(places[a], places[b]) }
	inputs := lists.Filter(lists.Pick(m.gates, sortedByPosition(places)), func(g gate) bool { return g.op == opInput })
	drawn := lists.Map(inputs, func(g gate) int { return g.basicEvent })
	orders := [][]int{
		m.depthFirst(ends, gatesFirst), drawn, m.depthFirst(ends, byForce), m.depthFirst(ends, smallFirst), m.depthFirst(ends, listedOrder),
	}
	for _, o := range orders {
		slices.SortStableFunc(o, func(a, b int) int { return cmp.Compare(moduleOf[a], moduleOf[b]) })
	}
	slices.SortStableFunc(orders, func(a, b []int) int { return cmp.Compare(m.totalSpan(a), m.totalSpan(b)) })
	return orders
}

// totalSpan adds up, over all gates, the distance between the first and the last input below the gate. Long spans
// usually mean wide diagrams.
func (t *Tree) totalSpan(order []int) int {
	place := lists.Positions(order)
	total := 0
	low, high := make([]int, len(t.gates)), make([]int, len(t.gates))
	for i := range t.gates {
		g := &t.gates[i]
		if g.op == opInput {
			low[i], high[i] = place[g.basicEvent], place[g.basicEvent]
			continue
		}
		low[i], high[i] = len(order), 0
		for _, a := range g.args {
			low[i], high[i] = min(low[i], low[a.gate()]), max(high[i], high[a.gate()])
		}
		total += max(high[i]-low[i], 0)
	}
	return total
}

// depthFirst lists the inputs below the roots, visiting the arguments of each gate in the stable order of compare.
func (t *Tree) depthFirst(roots []Literal, compare func(a, b int) int) []int {
	var found []int
	seen := make([]bool, len(t.gates))
	var visit func(int)
	visit = func(i int) {
		if seen[i] {
			return
		}
		seen[i] = true
		g := &t.gates[i]
		if g.op == opInput {
			found = append(found, g.basicEvent)
		}
		for _, a := range slices.SortedStableFunc(slices.Values(g.args), func(a, b Literal) int { return compare(a.gate(), b.gate()) }) {
			visit(a.gate())
		}
	}
	for _, r := range roots {
		visit(r.gate())
	}
	return found
}

const forceRounds = 60

// forcePositions places connected gates near each other, starting from an order of the inputs. In each round every gate
// and input moves to the mean of the centres of the gates that it belongs to (Aloul, Markov, Sakallah, "FORCE: a fast
// and easy-to-implement variable-ordering heuristic", GLSVLSI 2003). It returns the positions of the round in which
// gates were closest to their arguments.
func (t *Tree) forcePositions(order []int) []float64 {
	place := lists.Positions(order)
	at := make([]float64, len(t.gates))
	for i := range t.gates {
		g := &t.gates[i]
		if g.op == opInput {
			at[i] = float64(place[g.basicEvent])
		}
		for _, a := range g.args {
			at[i] += at[a.gate()] / float64(len(g.args))
		}
	}
	distance := func(at []float64) float64 {
		total := 0.0
		for i := range t.gates {
			low, high := at[i], at[i]
			for _, a := range t.gates[i].args {
				low, high = min(low, at[a.gate()]), max(high, at[a.gate()])
			}
			total += high - low
		}
		return total
	}
	best, least := at, distance(at)
	for range forceRounds {
		sum, count := make([]float64, len(at)), make([]float64, len(at))
		for i := range t.gates {
			g := &t.gates[i]
			if len(g.args) == 0 {
				continue
			}
			centre := at[i]
			for _, a := range g.args {
				centre += at[a.gate()]
			}
			centre /= float64(1 + len(g.args))
			sum[i], count[i] = sum[i]+centre, count[i]+1
			for _, a := range g.args {
				sum[a.gate()], count[a.gate()] = sum[a.gate()]+centre, count[a.gate()]+1
			}
		}
		for i := range sum {
			sum[i] /= max(count[i], 1)
		}
		at = make([]float64, len(at))
		for place, i := range sortedByPosition(sum) {
			at[i] = float64(place)
		}
		if d := distance(at); d < least {
			best, least = at, d
		}
	}
	return best
}

// sortedByPosition returns the gate indices i sorted by their positions at[i].
func sortedByPosition(at []float64) []int {
	order := lists.Range(len(at))
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(at[a], at[b]) })
	return order
}
