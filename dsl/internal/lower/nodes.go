package lower

import (
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
)

// This file holds small functions on nodes and parts that the passes and the other stages share.

// DependenciesOf returns a new list of the hard and then the soft dependencies of n.
func DependenciesOf(n *model.Node) []int { return slices.Concat(n.Children, n.Uses) }

// DependencyLists returns the lists of the hard and the soft dependencies of n. Writing to their elements changes n.
func DependencyLists(n *model.Node) [][]int { return [][]int{n.Children, n.Uses} }

// ShareTolerance is the rounding error allowed when shares of the requests are added up and compared with 1.
const ShareTolerance = 1e-9

// KOfN returns a node that is up while at least k of the members are up. It is a series if it needs them all.
func KOfN(k int, members []int) model.Node {
	if k == len(members) {
		return model.NewNode(model.Series, members...)
	}
	n := model.NewNode(model.AtLeast, members...)
	n.K = k
	return n
}

// nodesAbove returns the nodes for which matches is true, and all nodes that have a hard dependency on one of them.
func (l *Graph) nodesAbove(matches func(node int) bool) map[int]bool {
	var sources []int
	for node := range l.sys.Nodes {
		if matches(node) {
			sources = append(sources, node)
		}
	}
	return withCallers(l.sys, sources)
}

// withCallers returns the given nodes, and all nodes of sys that have a hard dependency on one of them.
func withCallers(sys *model.System, nodes []int) map[int]bool {
	callers := make([][]int, len(sys.Nodes))
	for node := range sys.Nodes {
		for _, child := range sys.Nodes[node].Children {
			callers[child] = append(callers[child], node)
		}
	}
	return walk.Reachable(nodes, func(node int) []int { return callers[node] })
}

// ActiveCount returns how many members of the standby n are active at once. Its K is 0 unless the model has `k of`.
func ActiveCount(n *model.Node) int { return max(n.K, 1) }

// LacksRepairTime reports whether p can be down but has only an availability, so that its outages have no duration.
func LacksRepairTime(p *model.Part) bool { return p.Static != nil && p.Static.Q > 0 }

// IsStartFailure reports whether m comes from a `fails to start` clause.
func IsStartFailure(m model.Mode) bool { return m.Starts != nil }

// mayAnswerWrongly reports whether a gate depends on a component with a Byzantine failure.
func (l *Graph) mayAnswerWrongly(node int) bool {
	return slices.ContainsFunc(l.sys.Inside(node), func(part int) bool {
		return slices.ContainsFunc(l.sys.Parts[part].Modes, func(m model.Mode) bool { return m.Kind == model.FailByzantine })
	})
}
