package graph

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/model"
)

// This file deals with two kinds of node. A model node is an index into System.Nodes, and is usually called node. A
// graph node is a box of the diagram, as an index into g.Nodes, and is usually called i. A leaf is a model node that
// refers to a part, which is a component, a failure domain or anything else that can fail.

// Depends returns the dependency graph of the services and systems in s.Targets. The replicas of a service appear as a
// line of text in its node. The members of an array, such as lb[1] and lb[2], become one node. It returns an error if
// the system cannot be evaluated with the failures in s.Down.
func Depends(s *Subject) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	for _, t := range s.Targets {
		b.visit(t.Node)
	}
	b.attributeRecoveries() // adds the time that callers need to recover to the share of each dependency
	b.noteHidden(b.g)       // names the causes of downtime that have no node
	b.g.fold()              // merges large sets of identical nodes
	b.addShareLines(b.g)    // writes each node's share of the downtime into it
	return b.g, nil
}

// visit returns the index of the graph node for a model node, adding it and all its dependencies if necessary. The
// model node must not be inline, which means an unnamed operator such as "and" or "else".
func (b *builder) visit(node int) int {
	node = b.System.Original(node) // a node has a copy for each priority of requests, but is drawn only once
	n := &b.System.Nodes[node]
	switch {
	case n.Kind == model.Leaf:
		return b.addPart(n.Part)
	case b.System.ReducedShare(node) != nil: // a standby group that serves only some requests after a failover
		return b.addReducedStandby(node)
	case n.Kind == model.Service:
		return b.addService(node)
	case isGroup(n) && b.System.Stacked(node): // its members are whole services or systems
		return b.addServiceStandby(node)
	case isGroup(n):
		return b.addGroup(node)
	}
	i, created := b.node(n.Name, System)
	if created {
		b.describeResult(i, node)
		b.linkChildren(i, n, Edge{})
	}
	return i
}

// linkTo adds an edge from a graph node to a model node, or to its children if the model node is inline. The edge
// takes its relation and label from e.
func (b *builder) linkTo(from, node int, e Edge) {
	node = b.System.Original(node)
	n := &b.System.Nodes[node]
	if isInline(n) {
		b.linkChildren(from, n, e)
		return
	}
	e.From = from
	e.To = b.visit(node)
	b.addEdge(e)
}

// linkChildren adds edges like e from a graph node to the children of n. If n communicates over a network, one edge to
// the network replaces the edges to the network's nodes.
func (b *builder) linkChildren(from int, n *model.Node, e Edge) {
	for i, c := range n.Children {
		if !b.viaNetwork(n, c) {
			b.linkTo(from, c, edgeToChild(n, i, e))
		}
	}
	if n.Over != nil { // the network over which n communicates
		e.From = from
		e.To = b.addNetwork(n.Over.Network)
		b.addEdge(e)
	}
}

// addEdge adds e to the graph, unless it is a duplicate or leads from a node to itself.
func (b *builder) addEdge(e Edge) {
	if !b.edges[e] && e.From != e.To {
		b.edges[e] = true
		b.g.Edges = append(b.g.Edges, e)
	}
}

// viaNetwork reports whether n is a connectivity requirement and child is a node of its network.
func (b *builder) viaNetwork(n *model.Node, child int) bool {
	return n.Kind == model.Connected && slices.Contains(b.System.Networks[n.Over.Network].Nodes, child)
}

// addService returns the index of the graph node for a service, adding it and its dependencies if necessary. The
// service's share of the downtime covers its own failures, its deploys and its replicas.
func (b *builder) addService(node int) int {
	n := &b.System.Nodes[node]
	i, created := b.node(n.Name, Service)
	if !created {
		return i
	}
	b.describeResult(i, node)
	var replicas []int // other parts that the service owns get their own nodes
	var ownParts []int // the replicas, and the part for the service's own failures
	for _, c := range n.Children {
		child := &b.System.Nodes[b.System.Original(c)]
		// An unnamed group of components that this service owns is its replicas. They get a line of text, not a node.
		if isGroup(child) && child.Name == "" {
			first := &b.System.Parts[b.System.Nodes[child.Children[0]].Part]
			if first.Owner == node {
				// K is the number of replicas that are needed.
				line := membersText(first.Template, child.K, len(child.Children)) + b.downText(child.Children)
				b.g.Nodes[i].Lines = append(b.g.Nodes[i].Lines, line)
				replicas = append(replicas, b.partsOf(child.Children)...)
				continue
			}
		}
		// The leaf for the service's own failures gets no node either.
		isItself := child.Kind == model.Leaf && b.System.Parts[child.Part].Kind == model.ServiceItself
		if isItself {
			ownParts = append(ownParts, child.Part)
		} else {
			b.linkTo(i, c, Edge{})
		}
	}
	ownParts = append(ownParts, replicas...)
	for _, c := range n.Uses { // the soft dependencies
		b.linkTo(i, c, Edge{Relation: Uses})
	}
	// Collect the causes of downtime that count toward this node's share.
	events := b.failureEvents(replicas)
	events = append(events, event{name: n.Name, cause: "deploys"})
	events = append(events, withDetection(n.Name, "itself")...)
	b.attribute(&b.g.Nodes[i], events...)
	b.linkStartNeeds(i, ownParts) // adds edges to what these parts need in order to start
	return i
}

// addServiceStandby returns the index of the graph node for a standby group whose members are whole services or
// systems. If necessary, it adds the node with an edge to each member.
func (b *builder) addServiceStandby(node int) int {
	n := &b.System.Nodes[node]
	i, created := b.node(n.Name, Group)
	if !created {
		return i
	}
	b.describeResult(i, node)
	// K is the number of active members, and 0 means 1.
	line := fmt.Sprintf("standby, %d of %d active", max(n.K, 1), len(n.Children))
	b.g.Nodes[i].Lines = append(b.g.Nodes[i].Lines, line)
	b.attribute(&b.g.Nodes[i], failoverEvents(n.Name)...)
	b.linkChildren(i, n, Edge{})
	b.linkFailoverNeeds(i, n)
	return i
}

// addGroup returns the index of the graph node for a redundant group of components, adding it if necessary. An unnamed
// group is named after its members.
func (b *builder) addGroup(node int) int {
	n := &b.System.Nodes[node]
	parts := b.partsOf(n.Children)
	text := groupNames[n.Kind]
	id, name := n.Name, n.Name
	if name == "" {
		name = b.describeMembers(parts)
		id = fmt.Sprintf("%s, %d", name, node) // two unnamed groups can have the same description
	} else {
		text += ", " + b.describeMembers(parts)
	}
	text += neededText(n.K, len(parts)) + healthText(n.Health) + b.downText(n.Children)
	i, created := b.node(id, Group)
	if !created {
		return i
	}
	b.g.Nodes[i].Name = name
	b.describeResult(i, node)
	lines := append(b.g.Nodes[i].Lines, text)
	b.g.Nodes[i].Lines = append(lines, b.maintenanceLines(parts[0])...)
	if n.Over != nil { // the members communicate over a network
		b.addEdge(Edge{From: i, To: b.addNetwork(n.Over.Network)})
	}
	g := &b.g.Nodes[i]
	if g.State == Up && b.countUp(parts) < len(parts) {
		g.State = Degraded
	}
	b.attribute(g, append(b.failureEvents(parts), failoverEvents(n.Name)...)...)
	b.linkStartNeeds(i, parts)
	b.linkFailoverNeeds(i, n)
	return i
}

// linkFailoverNeeds adds soft edges from graph node i to everything that the standby group n needs for a failover.
func (b *builder) linkFailoverNeeds(i int, n *model.Node) {
	if n.Waiting != nil { // the failover settings of a standby group
		for _, node := range n.Waiting.Needs {
			b.linkTo(i, node, Edge{Relation: Uses, Label: "for failover"})
		}
	}
}

// addPart returns the index of the graph node for a component or failure domain, adding it if necessary. Members of an
// array that have the same dependents share one node.
func (b *builder) addPart(part int) int {
	p := &b.System.Parts[part]
	kind := Part
	if p.Kind == model.Domain {
		kind = Domain
	}
	alike := b.alike[part]       // the parts that share this node
	array := model.Array(p.Name) // the name without its last index
	wholeArray := b.arrays[arrayKey{name: array, kind: p.Kind}]
	id := array
	name := ""
	if len(alike) < len(wholeArray) { // The name must say which members the node represents.
		const maxListed = 3
		id = b.System.Parts[alike[0]].Name
		name = model.JointName(b.partNames(alike)) // such as lb[1..3], or "" if the indexes have gaps
		if name == "" && len(alike) <= maxListed {
			name = strings.Join(b.partNames(alike), ", ")
		}
	}
	i, created := b.node(id, kind)
	if !created {
		return i
	}
	g := &b.g.Nodes[i]
	b.describeParts(g, alike)
	g.Lines = append(g.Lines, b.maintenanceLines(part)...)
	if n := len(alike); n > 1 {
		g.Name = cmp.Or(name, membersText(array, 0, n)) // such as "lb × 3"; 0 omits how many are needed
		if g.State != Up {
			g.Lines = append(g.Lines, fmt.Sprintf("%d of %d down", n-b.countUp(alike), n))
		}
	}
	b.linkStartNeeds(i, alike)
	return i
}
