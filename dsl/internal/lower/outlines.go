package lower

import (
	"slices"

	"nines/model"
)

// This file builds the conditions by which a load balancer routes requests. A condition only watches a member. It is up
// or down, so it must pass on neither the member's partial failures nor its wrong answers.

// An outlineKind says which failures the outline of a node shows.
type outlineKind int

const (
	allOutages     outlineKind = iota // the node can answer no request
	knownOutages                      // the same, but without failures that are not yet detected
	allButOverload                    // every request that the node would fail with an unlimited capacity
)

type outlineKey struct {
	node int
	kind outlineKind
}

// outline returns a node that is down exactly while node has an outage of the given kind. Unlike node, it loses no
// requests to random errors, bad deploys or partial outages. Only allButOverload keeps the partial outages.
func (l *loadBalancer) outline(node int, kind outlineKind) int {
	if !l.sheds[node] && (!l.hidesSome[node] || kind == allButOverload) {
		return node
	}
	key := outlineKey{node: node, kind: kind}
	if made, ok := l.outlines[key]; ok {
		return made
	}
	n := l.graph.sys.Nodes[node]
	isComponentGroup := n.Kind.IsGroup() && n.Kind != model.Pool && !l.graph.sys.Stacked(node)
	isIndivisible := n.Kind == model.Leaf || n.Kind == model.Connected || isComponentGroup
	if isIndivisible && n.Loads != nil && !n.CapacityVaries() {
		group := separateGroup(l.graph.sys, node)
		l.hidesSome[group] = l.hidesSome[node]
		return l.outline(node, kind)
	}
	if (n.Kind == model.Not && kind != allButOverload) || (isIndivisible && (kind != knownOutages || n.Loads != nil)) {
		return node
	}
	made := l.add(model.Node{}) // a placeholder, in case of a dependency cycle
	l.outlines[key] = made
	var gate model.Node
	switch {
	case isIndivisible:
		gate = KOfN(1, []int{node, l.add(model.NewNode(model.Not, l.addNotLost(node)))})
	case n.Kind == model.Series, n.Kind == model.Called:
		gate = model.NewNode(model.Series, l.outlineEach(n.Children, kind)...)
	case n.Kind == model.Service:
		gate = model.NewNode(model.Series, l.outlineEach(l.graph.sys.Nodes[node].Children, kind)...)
		// Only services can form a cycle.
		if node < len(l.structure.Component) && l.structure.Cyclic(l.structure.Component[node]) {
			gate.Kind = model.Service
			gate.Name = n.Name
		}
	case n.Kind == model.Standby && l.follows(node, kind):
		gate = l.standbyOutline(node, kind)
	case n.Kind == model.Tolerant, kind == allButOverload && !n.Kind.IsGroup():
		gate = n
		gate.Children = l.outlineEach(n.Children, kind)
	default: // K is 0 for a mix, a fallback and a cache, which answer some requests while any child does
		gate = KOfN(max(n.K, 1), l.outlineEach(n.Children, kind))
	}
	gate.Pos = l.pos
	l.graph.sys.Nodes[made] = gate
	return made
}

// standbyOutline returns the gate for the outline of a standby of services. It is down during each failover of the standby.
func (l *loadBalancer) standbyOutline(node int, kind outlineKind) model.Node {
	view := l.graph.sys.Nodes[node]
	view.View = &model.View{Of: l.graph.sys.Original(node)}
	view.Children = l.outlineEach(view.Children, kind)
	if view.K <= 1 || kind == allButOverload {
		return view
	}
	// The view would divide the requests among the active members, so it only tells whether there are enough of them.
	enough := l.add(KOfN(view.K, view.Children))
	view.Children = slices.Repeat([]int{l.add(model.NewNode(model.Series))}, len(view.Children))
	return model.NewNode(model.Series, l.add(view), enough)
}

// condition returns the outline of node, in which a wrong answer counts as an answer.
func (l *loadBalancer) condition(node int, kind outlineKind) int {
	outline := l.outline(node, kind)
	if !l.misleads[node] {
		return outline
	}
	return l.graph.addAnswered(outline, l.pos)
}

// addFailedOver adds a node that is up while route has left member, which may still answer some requests. No gate shows
// the state of a standby. So a copy of route gets the opposite of member as its spare, and the node tells if they differ.
func (l *loadBalancer) addFailedOver(route, member int) int {
	not := func(node int) int { return l.add(model.NewNode(model.Not, node)) }
	both := func(a, b int) int { return l.add(model.NewNode(model.Series, a, b)) }
	answered := func(node int) int {
		if l.misleads[member] {
			return l.graph.addAnswered(node, l.pos)
		}
		return node
	}
	watched := member
	if l.sheds[member] {
		standIn := model.NewNode(model.Series, member)
		standIn.UpAt = l.graph.sys.Nodes[member].UpAt
		watched = l.add(standIn)
		l.standIns = append(l.standIns, watched)
	}
	l.graph.sys.Nodes[route].Children[0] = watched
	answers := answered(watched)
	fails := not(answers)
	probe := l.graph.sys.Nodes[route]
	probe.Children = []int{watched, fails}
	probeAnswers := answered(l.add(probe))
	return not(l.add(KOfN(1, []int{both(probeAnswers, answers), both(not(probeAnswers), fails)})))
}

// ignoreOverloads hides the capacities of members from the routes that watch their thresholds, because the load on a member
// depends on these routes. The share that a member serves depends on its own load balancers, so they must be in place.
func (l *loadBalancer) ignoreOverloads() {
	if l.standIns == nil {
		return
	}
	l.sheds = l.graph.nodesAbove(l.graph.hasCapacity)
	for _, node := range l.standIns {
		l.pos = l.graph.sys.Nodes[node].Pos
		children := l.outlineEach(l.graph.sys.Nodes[node].Children, allButOverload)
		l.graph.sys.Nodes[node].Children = children
	}
}

// addAnswered adds a node that is up for the requests that node answers, rightly or wrongly, and down for the others.
func (l *Graph) addAnswered(node int, pos model.Pos) int {
	unanswered := l.addFailedIfWrong(l.add(model.NewNode(model.Not, node), pos), pos)
	return l.add(model.NewNode(model.Not, unanswered), pos)
}

// addFailedIfWrong adds a node that is up for the requests that node answers rightly, and down for the others. It is a
// cache with a dead backend, because no other gate stops a wrong answer.
func (l *Graph) addFailedIfWrong(node int, pos model.Pos) int {
	always := l.add(model.NewNode(model.Series), pos)
	gate := model.NewNode(model.Cached, node, l.add(model.NewNode(model.Not, always), pos))
	gate.Hit = model.Prob{P: 1}
	return l.add(gate, pos)
}

// outlineEach returns the outline of each node.
func (l *loadBalancer) outlineEach(nodes []int, kind outlineKind) []int {
	outlines := make([]int, len(nodes))
	for i, node := range nodes {
		outlines[i] = l.outline(node, kind)
	}
	return outlines
}

// addNotLost adds a node that is down only while node has an undetected failure. It is a standby, which leaves its
// active member at once after every other failure.
func (l *loadBalancer) addNotLost(node int) int {
	watched := l.add(model.NewNode(model.Series, node))
	alwaysUp := l.add(model.NewNode(model.Series))
	return l.add(FailoverRoute(l.graph.sys.NameOf(node), watched, alwaysUp, 0))
}
