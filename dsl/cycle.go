package dsl

import (
	"slices"
	"strings"

	"nines/model"
)

// hardNeeds returns the system reduced to the hard dependencies of the nodes for which keeps is true.
func hardNeeds(sys *model.System, keeps func(*model.Node) bool) *model.System {
	hard := *sys.Hard()
	hard.Nodes = slices.Clone(hard.Nodes)
	for i := range hard.Nodes {
		if !keeps(&hard.Nodes[i]) {
			hard.Nodes[i].Children = nil
		}
	}
	return &hard
}

// checkCycles checks the dependency cycles of a system without errors. A cycle of systems alone is an error, as is a
// `not` on a cycle, which has no fixed point. A cycle of services gets a warning.
func (b *builder) checkCycles() {
	if model.NewStructure(b.sys).Cycles() == nil {
		return
	}
	st := model.NewStructure(hardNeeds(b.sys, func(n *model.Node) bool { return n.Kind != model.Service }))
	empty := st.Cycles()
	for _, nodes := range empty {
		path := cycleThrough(st, nodes[0])
		first := b.sys.Nodes[path[0]]
		b.reportAt("E053", first.Pos, "system `%s` stands for itself: %s", first.Name, b.cycleText(path)).
			help("a cycle must lead through a service")
	}
	if empty != nil {
		return
	}
	st = model.NewStructure(b.sys.Hard())
	for _, nodes := range st.Cycles() {
		first := func(kind model.NodeKind) int {
			return slices.IndexFunc(nodes, func(node int) bool { return b.sys.Nodes[node].Kind == kind })
		}
		if i := first(model.Not); i >= 0 {
			b.reportAt("E054", b.sys.Nodes[nodes[i]].Pos, "`not` lies on a dependency cycle, which has no meaning").
				help("take the cycle apart, or write without `not`")
		} else if i := first(model.Service); i >= 0 {
			b.reportAt("W104", b.sys.Nodes[nodes[i]].Pos, "services need each other: %s", b.cycleText(cycleThrough(st, nodes[i]))).
				help("after a full outage none of them can start first; make one need soft (`uses`), or start from a cache")
		}
	}
}

// cycleThrough returns a shortest path from a node back to itself, by breadth first
// search.
func cycleThrough(st *model.Structure, start int) []int {
	from, queue := map[int]int{}, []int{start}
	for len(queue) > 0 {
		node := queue[0]
		queue = queue[1:]
		for _, child := range st.System.Nodes[node].Children {
			if child == start {
				path := []int{node}
				for node != start {
					node = from[node]
					path = append(path, node)
				}
				slices.Reverse(path)
				return path
			}
			if _, seen := from[child]; !seen && st.Component[child] == st.Component[start] {
				from[child] = node
				queue = append(queue, child)
			}
		}
	}
	return []int{start}
}

// cycleText lists the named nodes of a cycle, which ends where it starts.
func (b *builder) cycleText(path []int) string {
	var names []string
	for _, node := range append(slices.Clone(path), path[0]) {
		if name := b.sys.Nodes[node].Name; name != "" {
			names = append(names, name)
		}
	}
	const most = 12
	if len(names) > most {
		names = append(append(names[:most-2:most-2], "..."), names[len(names)-1])
	}
	return strings.Join(names, " -> ")
}
