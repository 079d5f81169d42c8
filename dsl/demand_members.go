package dsl

import (
	"cmp"
	"maps"
	"slices"

	"nines/model"
)

// A request to a standby of services goes only to its active members, and a request to load-balanced services goes to
// only one of them. Each member must be able to carry the whole load, so each receives it. But a dependency that the
// members share sees each request once, however many members could send it.

// membersPerRequest returns how many children of node handle each request. It returns 0 if all of them do.
func (b *builder) membersPerRequest(node int) int {
	switch {
	case b.sys.Stacked(node):
		return activeCount(&b.sys.Nodes[node])
	case b.traffic.balanced[node]:
		return 1
	}
	return 0
}

// removeRepeatedLoads corrects the inflow of the dependencies that the members of a group share. Every member will pass
// on the whole load of the group. Of the loads that they send to a shared dependency, only the count largest remain.
//
// flow is the structure of the result of applyDeclaredDemand. See passOnLoads for reachesCapacity.
func (b *builder) removeRepeatedLoads(group, count int, flow *model.Structure, reachesCapacity func(node int) bool) {
	t := &b.traffic
	loads := t.inflow[group]
	if len(loads) == 0 || flow.Cyclic(flow.Component[group]) {
		return
	}
	members := flow.System.Nodes[group].Children
	below := make([][]int, len(members)) // by member: the nodes that it sends requests to, callers first
	senders := map[int]int{}             // by node: how many members send requests to it
	sharesSome := false
	for i, member := range members {
		nodes := reachable([]int{member}, func(node int) []int { return flow.System.Nodes[node].Children })
		callersFirst := func(x, y int) int { return cmp.Or(flow.Component[y]-flow.Component[x], x-y) }
		below[i] = slices.SortedFunc(maps.Keys(nodes), callersFirst)
		for _, node := range below[i] {
			senders[node]++
			sharesSome = sharesSome || senders[node] > 1
		}
	}
	if !sharesSome {
		return
	}

	// Follow the load of each member by itself, until it reaches a shared node.
	inflow := t.inflow
	t.inflow = make([][]model.Load, len(inflow))
	sent := map[int][]model.Load{} // by shared node
	for i, member := range members {
		t.addLoads(member, loads)
		for _, node := range below[i] {
			if senders[node] > 1 {
				sent[node] = append(sent[node], t.inflow[node]...)
			} else {
				b.passOnLoads(node, flow, reachesCapacity)
			}
		}
		for _, node := range below[i] {
			t.inflow[node] = nil
		}
	}
	t.inflow = inflow

	for node, all := range sent {
		slices.SortStableFunc(all, func(x, y model.Load) int { return cmp.Compare(y.Demand, x.Demand) })
		var kept []model.Load
		for _, load := range all {
			alike := 0
			for _, other := range kept {
				if sameRequests(load, other) {
					alike++
				}
			}
			if alike < count {
				kept = append(kept, load)
			} else {
				t.addLoads(node, scaledLoads([]model.Load{load}, -1))
			}
		}
	}
}
