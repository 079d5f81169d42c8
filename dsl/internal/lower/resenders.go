package lower

import (
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
)

// This file keeps a service that is down from loading a capacity that its fallback or retry also uses. Any other
// service passes on its whole load, but here the capacity would get each request twice.

// findResenders finds the services whose failed requests go elsewhere, and can then reach a capacity that the service
// uses too. By service, it returns the dependencies that lead to such a capacity. overloadable lists the nodes that can
// reject requests.
func (l *Graph) findResenders(overloadable []int) map[int]map[int]bool {
	calls := HardDependencies(l.sys, func(n *model.Node) bool { return !IsFailoverRoute(n) })
	for node := range calls.Nodes {
		calls.Nodes[node].Children = slices.Concat(calls.Nodes[node].Children, l.sys.Nodes[node].Uses)
	}
	reachesOverload := withCallers(calls, overloadable)
	below := func(nodes ...int) map[int]bool {
		return walk.Reachable(nodes, func(node int) []int { return calls.Nodes[node].Children })
	}
	resent := map[int]map[int]bool{}
	add := func(first int, others ...int) {
		inFirst := below(first)
		inOthers := below(others...)
		isPrivate := func(node int) bool { return !inFirst[node] || !inOthers[node] }
		shared := slices.DeleteFunc(slices.Clone(overloadable), isPrivate)
		if len(shared) == 0 {
			return
		}
		leadsToShared := withCallers(calls, shared)
		for node := range inFirst {
			for _, child := range calls.Nodes[node].Children {
				if !leadsToShared[child] {
					continue
				}
				if resent[node] == nil {
					resent[node] = map[int]bool{}
				}
				resent[node][child] = true
			}
		}
	}
	for node, n := range calls.Nodes {
		if n.Kind == model.Else && reachesOverload[node] {
			add(n.Children[0], n.Children[1])
		}
	}
	for _, g := range l.BalancedGroups {
		if members := calls.Nodes[g.Counting].Children; reachesOverload[g.Counting] && g.Retry > 0 {
			for i, member := range members {
				add(member, slices.Concat(members[:i], members[i+1:])...)
			}
		}
	}
	return resent
}

// aliveFronts adds and returns the fronts that stop the requests of a service while it is down itself. It leaves out
// the replicas for which a has a front.
func (l *Graph) aliveFronts(service int, a admission) (fronts []model.Front) {
	for i, child := range l.sys.Nodes[service].Children {
		lacksFront := i < l.RunsClauses[service] && (i >= len(a.byClause) || a.byClause[i] == nil)
		if group := l.unwrapped(child); l.isItself(child) || lacksFront && l.IsComponentGroup(group) {
			fronts = append(fronts, l.servedBy(group))
		}
	}
	return fronts
}

// isItself reports whether the child of a service stands for the service's own failures or for its failure domain.
func (l *Graph) isItself(child int) bool {
	n := &l.sys.Nodes[child]
	if n.Kind != model.Leaf {
		return false
	}
	kind := l.sys.Parts[n.Part].Kind
	return kind == model.ServiceItself || kind == model.Domain
}
