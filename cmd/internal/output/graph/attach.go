package graph

import (
	"fmt"
	"slices"
)

// This file connects the causes of downtime that are not dependencies, such as maintenance, to the dependency graph.

// maxCauseEdges is the most edges that lead to one such cause.
const maxCauseEdges = 4

// boxesBehindResult returns the box of the explained service and of its direct and indirect dependencies, the nearest
// first. All other boxes follow if the graph shows failures, or has no such box.
func (b *builder) boxesBehindResult() []int {
	s := b.graph.newSearch()
	if len(b.Explanations) > 0 {
		roots := holdersIn(b.graph).of(b.declaredNames(b.Explanations[0].Target.Name))
		s.searchFrom(func(i int) bool { return slices.Contains(roots, i) })
	}
	if b.graph.Failed || s.order == nil {
		s.searchFrom(func(int) bool { return true })
	}
	return s.order
}

// attachCauses adds edges to each marked cause from the boxes that it affects. If there are
// many, only the box nearest to the explained service gets an edge, and the box of the cause counts the rest.
func (b *builder) attachCauses() {
	g := b.graph
	holders := holdersIn(g)
	candidates := b.boxesBehindResult()
	children := g.Inside()
	for i := range g.Nodes {
		cause := &g.Nodes[i]
		if !cause.Marked || cause.holds != nil || cause.Kind != Part { // see nameDomainsInVictims for a failure domain
			continue
		}
		holding := holders.of(b.affectedBy(cause.events))
		var affected []int
		for _, box := range candidates {
			isLinked := func(e Edge) bool { return e.From == box && e.To == i }
			_, found := slices.BinarySearch(holding, box)
			if found && box != i && children[box] == nil && !slices.ContainsFunc(g.Edges, isLinked) {
				affected = append(affected, box)
			}
		}
		switch {
		case affected == nil: // it acts on nothing that is drawn, such as the links of a network
			affected = candidates[:1]
		case len(affected) > maxCauseEdges:
			cause.addFinding(fmt.Sprintf("also affects %d other boxes", len(affected)-1))
			affected = affected[:1]
		}
		for _, box := range affected {
			g.Edges = append(g.Edges, Edge{From: box, To: i, Relation: SomeOf, ToCause: true})
		}
	}
}
