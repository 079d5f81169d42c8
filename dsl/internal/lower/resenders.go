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
	calls := HardDependencies(l.sys, func(n *model.Node) bool { return !n.IsRoute() })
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

// isItself reports whether the child of a service stands for the service's own outages or for its failure domain.
func (l *Graph) isItself(child int) bool {
	n := &l.sys.Nodes[child]
	if n.Kind != model.Leaf {
		return l.DeployDowntimes[child]
	}
	kind := l.sys.Parts[n.Part].Kind
	return kind == model.ServiceItself || kind == model.Domain
}

// aliveFronts adds and returns the fronts that stop the requests of a service while it is down itself. It leaves out
// the replicas for which a has a front.
func (l *Graph) aliveFronts(service int, a admission) []model.Front {
	itself := l.add(model.NewNode(model.Series, l.ownOutages(service)...), l.sys.Nodes[service].Pos)
	fronts := []model.Front{l.servedBy(itself)}
	l.traffic.ownFronts[service] = fronts[0]
	for i, replicas := range l.replicaNodes(service) {
		lacksFront := i >= len(a.byClause) || a.byClause[i] == nil
		if group := l.unwrapped(replicas); lacksFront && l.IsComponentGroup(group) {
			fronts = append(fronts, l.servedBy(group))
		}
	}
	return fronts
}

// ownOutages returns the nodes that take down a service itself.
func (l *Graph) ownOutages(service int) []int {
	children := slices.Clone(l.sys.Nodes[service].Children)
	for outer, inner := range l.innerOf {
		if inner == service {
			children = append(children, l.sys.Nodes[outer].Children...)
		}
	}
	return slices.DeleteFunc(children, func(child int) bool { return !l.isItself(child) })
}

// CompleteOwnOutages adds to the fronts of aliveFronts the outages that later statements have given their services,
// such as maintenance. It removes the front of a service that has no outages of its own.
func (l *Graph) CompleteOwnOutages() {
	if len(l.traffic.ownFronts) == 0 {
		return
	}
	isUnused := map[model.Front]bool{}
	for service, front := range l.traffic.ownFronts {
		itself := &l.sys.Nodes[l.sys.Nodes[front.Cache].Children[0]]
		itself.Children = l.ownOutages(service)
		isUnused[front] = len(itself.Children) == 0
	}
	for node := range l.sys.Nodes {
		if n := &l.sys.Nodes[node]; n.Loads != nil {
			loads := scaledLoads(n.Loads, 1)
			for i := range loads {
				loads[i].Fronts = slices.DeleteFunc(loads[i].Fronts, func(f model.Front) bool { return isUnused[f] })
			}
			n.Loads = mergeLoads(nil, loads)
		}
	}
}
