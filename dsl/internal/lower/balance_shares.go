package lower

import (
	"slices"

	"nines/dsl/internal/walk"
)

// This file takes the shortcuts for services with a percentage capacity. They pass on even the requests that they reject.

// noteSharesBeforeCapacities adds a note if the members of g have a percentage capacity, and the requests that it
// rejects also meet another capacity. rejects has the nodes that can lose requests to an overload.
func (l *Graph) noteSharesBeforeCapacities(g *BalancedGroup, rejects map[int]bool) {
	const (
		cause = "other capacities also get the requests that this percentage rejects"
		help  = "Write the capacity of these services as a request rate, such as `capacity 60 rps`."
	)
	anyServesAll := l.sys.Nodes[g.Counting].K == 1 && len(l.sys.Nodes[g.Node].Children) == 1 // see DivideRequests
	if !g.hasShare() || anyServesAll {
		return
	}
	for service := range l.sys.Nodes {
		if !slices.Contains(l.sys.Nodes[service].Children, g.Node) {
			continue
		}
		reached := l.capacitiesReachedBy(service)
		if reached == nil {
			continue
		}
		l.reportSimplifiedRequests(rejectedByPercentage, g.Node, cause, help)
		inGroup := l.sys.Below(g.Node)
		var outside []int
		for _, node := range reached {
			if l.sys.Original(node) == l.sys.Original(service) { // Its own capacity gets the requests first.
				continue
			}
			l.Take(rejectedByCallers, node, help)
			if !inGroup[node] {
				outside = append(outside, node)
			}
		}
		if len(outside) == 1 {
			l.soleCapacities = append(l.soleCapacities, Edge{Service: service, Callee: outside[0]})
		}
		if rejects[service] {
			l.Take(rejectedByPercentage, g.Node, help)
		}
	}
}

// capacitiesReachedBy lists the capacities that the requests of a service can overload. A `demand` below the service
// replaces these requests.
func (l *Graph) capacitiesReachedBy(service int) (capacities []int) {
	isReached := walk.Reachable([]int{service}, func(node int) (callees []int) {
		for i, child := range DependenciesOf(&l.sys.Nodes[node]) {
			hasOption := l.traffic.demandSources[dependencyAt{node: node, position: i}] == demandOfDependency
			callee := l.sys.Original(child)
			if !hasOption && (l.traffic.Demand[callee] == 0 || callee == l.sys.Original(service)) {
				callees = append(callees, child)
			}
		}
		return callees
	})
	for node, n := range l.sys.Nodes {
		if isReached[node] && l.canBeOverloaded(node, n.Loads) {
			capacities = append(capacities, node)
		}
	}
	return capacities
}
