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
		shared := l.sharedCapacities(service, g.Node)
		for _, node := range shared {
			l.Take(rejectedByCallers, node, help)
		}
		if rejects[service] {
			l.Take(rejectedByPercentage, g.Node, help)
		}
		if rejects[service] || shared != nil {
			l.reportSimplifiedRequests(rejectedByPercentage, g.Node, cause, help)
		}
	}
}

// sharedCapacities lists the capacities that the requests of a service can overload, and that some target needs without
// the given group of that service.
func (l *Graph) sharedCapacities(service, group int) (shared []int) {
	isReached := walk.Reachable([]int{service}, func(node int) []int {
		hasOwnDemand := func(child int) bool { return l.traffic.Demand[l.sys.Original(child)] > 0 }
		return slices.DeleteFunc(DependenciesOf(&l.sys.Nodes[node]), hasOwnDemand)
	})
	above := withCallers(l.sys, []int{group})
	var others []int
	for _, t := range l.markable {
		if !above[t.Node] {
			others = append(others, t.Node)
		}
	}
	for node, isShared := range l.sys.Below(others...) {
		if isShared && isReached[node] && l.canBeOverloaded(node, l.sys.Nodes[node].Loads) {
			shared = append(shared, node)
		}
	}
	return shared
}
