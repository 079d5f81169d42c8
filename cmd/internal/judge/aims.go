package judge

import (
	"math"
	"slices"

	"nines/model"
)

// This file says which targets for the availability make sense.

// mostNines is the highest target that nines proposes by itself. Six nines allow 32 s of downtime per year, which a single
// incident that the model leaves out would exceed for decades.
const mostNines = 5

// NextNine returns the least whole number of nines above the unavailability down, such as 4 for 0.00053. isUseful is false
// if that is no target to propose.
func NextNine(down float64) (nines int, isUseful bool) {
	nines = int(min(math.Floor(Rounding-math.Log10(down)), mostNines)) + 1 // Exactly 0.001 counts as three nines.
	return nines, nines <= mostNines
}

// BudgetTakers returns the third-party components that all requests to t need, and that are down for at least the allowed
// share of the time, each by itself.
func BudgetTakers(sys *model.System, t model.Target, allowed float64) (parts []int) {
	nodes := []int{t.Node}
	for i := 0; i < len(nodes); i++ {
		switch n := &sys.Nodes[nodes[i]]; n.Kind {
		case model.Series, model.Service:
			for _, child := range n.Children {
				if !slices.Contains(nodes, child) {
					nodes = append(nodes, child)
				}
			}
		case model.Leaf:
			if p := &sys.Parts[n.Part]; p.Bought && !Above(allowed, statedDowntime(p)) {
				parts = append(parts, n.Part)
			}
		}
	}
	return parts
}

// statedDowntime returns the unavailability that the `availability` of p states, or 0 if p also fails in other ways.
func statedDowntime(p *model.Part) float64 {
	if p.Static != nil {
		return p.Static.Q
	}
	if modes := p.DeclaredModes(); len(modes) == 1 && modes[0].Every != nil && modes[0].Repair != nil {
		return modes[0].Repair.Mean() / (modes[0].Every.Mean() + modes[0].Repair.Mean())
	}
	return 0
}
