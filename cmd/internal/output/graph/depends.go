package graph

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// In this file, a variable named node is an index into System.Nodes (a model node). A variable named i is usually an
// index into graph.Nodes (a graph node, which is drawn as a box).

// Depends returns the dependency graph of the services and systems in s.Targets. The replicas of a service appear as a
// line of text in its node. The members of an array, such as lb[1] and lb[2], become one node. It returns an error if
// the system cannot be evaluated with the failures in s.Down.
func Depends(s *Subject) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	for _, t := range s.Targets {
		b.addModelNode(t.Node)
	}
	g := b.graph
	b.addFrames()
	b.assignToHolders(g, slices.DeleteFunc(b.undrawnCauses(g), hasOwnDeclaration), b.boxesBehindResult())
	b.finish(func(box Node) bool {
		b.placeCause(&box)
		g.Nodes = append(g.Nodes, box)
		return true
	})
	b.attachCauses()
	b.nameDomainsInVictims()
	return g, nil
}

// addModelNode returns the index of the graph node for a model node, adding it and all its dependencies if necessary.
// All model nodes of one declaration share a graph node. The model node must not be an unnamed operator such as "and"
// or "else", which has no box (see isInline).
func (b *builder) addModelNode(node int) int {
	node = b.System.Original(node)
	n := &b.nodes[node]
	if n.Kind == model.Leaf {
		if p := &b.System.Parts[n.Part]; p.Kind == model.ServiceItself && p.Owner != model.None {
			return b.addModelNode(p.Owner)
		}
		return b.addPart(n.Part)
	}
	id, name := n.Name, n.Name
	nodes := b.declared[name]
	if name == "" { // an unnamed group is named after its members
		name = b.describeMembers(b.partsOf(n.Children))
		id = fmt.Sprintf("%s, %d", name, node) // two unnamed groups can have the same members
		nodes = []int{node}
	}
	i, created := b.findOrAddNode(id, System)
	if !created {
		return i
	}
	box := &b.graph.Nodes[i]
	box.Name = name
	if n.Name == "" {
		box.scope = b.sharedScope(b.partNames(b.partsOf(n.Children)))
	} else {
		b.setNames(box, name)
	}
	box.holds = []string{id}
	b.describeResults(box, nodes)
	b.describeState(box, nodes...)
	b.describeStore(box, nodes)
	for _, node := range nodes {
		b.addContents(i, node)
	}
	return i
}

// addContents adds the members and dependencies of a model node to graph node i, the box of its declaration.
func (b *builder) addContents(i, node int) {
	n := &b.nodes[node]
	box := &b.graph.Nodes[i]
	switch {
	case isGroup(n):
		box.Kind = Group
		for _, line := range b.groupLines(node) {
			box.addFinding(line)
		}
	case n.Kind == model.Service && box.Kind != Group:
		box.Kind = Service
	}
	if isGroup(n) && !b.System.Stacked(node) {
		b.addMembers(i, n)
	} else {
		b.linkChildren(i, node, Edge{Relation: Needs})
	}
	for _, c := range n.Uses {
		b.linkTo(i, c, Edge{Relation: Uses})
	}
	if n.Waiting != nil {
		for _, c := range n.Waiting.Needs {
			b.linkTo(i, c, Edge{Relation: Uses, Label: "for failover"})
		}
	}
}

// linkTo adds an edge from a graph node to a model node. If the model node is an unnamed operator, it adds edges to the
// operator's children instead. The edges take their relation and label from e. The replicas of a service get a line of
// text instead of an edge.
func (b *builder) linkTo(from, node int, e Edge) {
	node = b.System.Original(node)
	n := &b.nodes[node]
	box := &b.graph.Nodes[from]
	switch {
	case isInline(n):
		b.linkChildren(from, node, e)
		return
	case n.Kind == model.Leaf && e.isPlain() && b.System.Parts[n.Part].Name == box.scope:
		return // its frame shows that it needs its failure domain
	case isGroup(n) && n.Name == "" && b.firstMember(n).Group == box.ID:
		if up := b.countUp(b.partsOf(n.Children)); !b.graph.Failed || b.isWorse(b.withFailures, node) {
			box.Lines = append(box.Lines, b.replicasText(node))
		} else if up < len(n.Children) {
			box.Lines = append(box.Lines, fmt.Sprintf("%d of %d left", up, len(n.Children)))
			b.addReason(box)
		}
		b.addMembers(from, n)
		return
	}
	if operation := b.operations[node]; operation != "" {
		e.Label = strings.TrimSuffix(operation+"s, "+e.Label, ", ")
	}
	if e.Weighted && n.Kind == model.Leaf && len(b.alike[n.Part]) > 1 {
		e.Label += " each"
	}
	e.From = from
	e.To = b.addModelNode(node)
	b.addEdge(e)
	if n.Kind == model.Leaf && e.To == from && e.Relation == Needs { // the service's own failures
		b.linkStartNeeds(from, []int{n.Part})
	}
}

// linkChildren adds edges like e from a graph node to the children of a model node. If they communicate over a
// network, one edge to the network replaces the edges to the network's nodes.
func (b *builder) linkChildren(from, node int, e Edge) {
	n := &b.nodes[node]
	if n.Kind == model.Series && len(n.Children) > 1 && e.isChoice() && !strings.Contains(e.Label, jointSeparator) {
		e.Label += jointSeparator + b.jointText(n.Children)
	}
	for i, c := range n.Children {
		if !b.viaNetwork(n, c) {
			toChild := b.edgeToChild(node, i, e)
			if b.graph.Failed && isInline(n) && !b.isWorse(b.withFailures, node) {
				toChild.Covered = e.Covered || n.Kind == model.AtLeast || n.Kind == model.Else
			}
			if first := n.Children[0]; isInline(n) && n.Kind == model.Else && toChild.Label == "fallback" && i > 0 && b.hasName(first) {
				name := b.System.NameOf(first) // The box may have other dependencies too.
				toChild.Label += " for " + b.labelWithin(name, b.graph.Nodes[from].scope)
			}
			b.linkTo(from, c, toChild)
		}
	}
	if n.Over != nil { // the network over which n communicates
		e.From = from
		e.To = b.addNetwork(n.Over.Network)
		b.addEdge(e)
	}
}

func (b *builder) hasName(node int) bool {
	return b.nodes[node].Kind == model.Leaf || b.nodes[node].Name != ""
}

// jointSeparator follows the choice in the label of an edge to a part of an alternative, as in "1 of 2: lb and web".
const jointSeparator = ": "

// jointText names the model nodes that make up one alternative. It is the same in every copy of a failure domain.
func (b *builder) jointText(nodes []int) string {
	const maxListed = 2
	var labels []string
	for _, node := range nodes {
		if !b.hasName(node) {
			return "with others"
		}
		name := b.System.NameOf(node)
		labels = append(labels, b.arrayLabel(name, b.declaredIn(name)))
	}
	labels = lists.Unique(labels)
	if len(labels) == 1 {
		return membersText(labels[0], len(nodes))
	}
	return lists.And(lists.Few(labels, maxListed))
}

// addEdge adds e to the graph, unless it is a duplicate or leads from a node to itself.
func (b *builder) addEdge(e Edge) {
	if !b.edges[e] && e.From != e.To {
		b.edges[e] = true
		b.graph.Edges = append(b.graph.Edges, e)
	}
}

// viaNetwork reports whether n is a connectivity requirement and child is a node of its network.
func (b *builder) viaNetwork(n *model.Node, child int) bool {
	return n.Kind == model.Connected && slices.Contains(b.System.Networks[n.Over.Network].Nodes, child)
}

// firstMember returns the first component of a redundant group.
func (b *builder) firstMember(group *model.Node) *model.Part {
	leaf := &b.System.Nodes[group.Children[0]]
	return &b.System.Parts[leaf.Part]
}

// replicasText describes a group of replicas, as in "vm × 3, 2 needed, 1 down".
func (b *builder) replicasText(group int) string {
	members := b.nodes[group].Children
	return b.describeMembers(b.partsOf(members)) + b.neededText(group) + b.downText(members)
}

// groupLines describes a redundant group, as in "pool, vm × 3, 2 needed, 1 down".
func (b *builder) groupLines(group int) []string {
	n := &b.nodes[group]
	text := groupNames[n.Kind]
	if n.Kind == model.Pool && b.isCache(group) {
		text = "cache"
	}
	switch {
	case b.operations[group] != "":
		return nil // see describeStore
	case b.System.Stacked(group): // its members are whole services or systems
		text += fmt.Sprintf(", %d of %d active", max(n.K, 1), len(n.Children))
	case n.Name == "":
		text += b.neededText(group) + b.downText(n.Children)
	default:
		text += ", " + b.replicasText(group)
	}
	lines := []string{text}
	var spares []string
	for _, name := range b.promotedNames(group) {
		scope := b.sharedScope([]string{name, n.Name})
		if strings.HasPrefix(name, n.Name+".") {
			scope = n.Name
		}
		spares = append(spares, b.labelWithin(name, scope))
	}
	if spares != nil {
		lines = append(lines, "fails over to "+model.JoinNames(spares))
	}
	return append(lines, b.reducedServiceLines(n.Name)...)
}

// reducedServiceLines returns a line such as "serves 60 % after a failover" if the named declaration has that setting.
func (b *builder) reducedServiceLines(name string) []string {
	for _, node := range b.declared[name] {
		if share := b.System.ReducedShare(node); share != nil {
			return []string{"serves " + quantity.ShortShare(share.Covers) + " after a failover"}
		}
	}
	return nil
}

// describeStore adds the members and quorums of a store to its box. It does nothing for other declarations.
func (b *builder) describeStore(box *Node, nodes []int) {
	var members []int
	var quorums, working []string
	for _, node := range nodes {
		n := &b.nodes[node]
		operation := b.operations[node]
		if operation == "" || !isGroup(n) {
			continue
		}
		members = n.Children
		quorums = append(quorums, fmt.Sprintf("%d to %s", n.K, operation))
		if state, _ := b.stateAfterFailures(node); state != Down && box.State == Down {
			working = append(working, operation+"s still work")
		}
	}
	if members == nil {
		return
	}
	box.Lines = append(box.Lines, "store, "+b.describeMembers(b.partsOf(members))+b.downText(members))
	if len(members) > 1 {
		box.Lines = append(box.Lines, "needs "+strings.Join(quorums, ", "))
	}
	box.Lines = append(box.Lines, working...)
}

// addMembers makes graph node i represent the components of a group, and adds edges to their dependencies.
func (b *builder) addMembers(i int, group *model.Node) {
	parts := b.partsOf(group.Children)
	box := &b.graph.Nodes[i]
	box.holds = append(box.holds, b.partNames(parts)...)
	if b.countUp(parts) < len(parts) {
		box.State = max(box.State, Degraded)
	}
	var lost []string
	for _, part := range parts {
		if slices.Contains(b.Down, part) {
			lost = append(lost, b.labelWithin(b.System.Parts[part].Name, b.System.Parts[part].Group))
		}
	}
	if lost != nil && len(lost) < len(parts) && box.Loss == "" {
		const maxListed = 2
		box.Loss = "lost " + lists.Join(lost, maxListed)
		box.addFinding(box.Loss)
	}
	if group.Over != nil { // the members communicate over a network
		b.addEdge(Edge{From: i, To: b.addNetwork(group.Over.Network)})
	}
	b.linkStartNeeds(i, parts)
}

// linkStartNeeds adds an edge from graph node i to each dependency that the given parts need `to start`.
func (b *builder) linkStartNeeds(i int, parts []int) {
	var needs []int
	for _, part := range parts {
		needs = append(needs, b.System.Parts[part].StartNeeds...)
	}
	for _, node := range lists.Unique(needs) {
		b.linkTo(i, node, Edge{Relation: Starts, Label: "to start"})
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
	// Suppose that part is lb[2] of the array lb. If all members of lb have the same dependents, they share the node
	// "lb". Otherwise lb[2] shares a node with the members that are alike, and the first of them gives the ID.
	alike := b.alike[part]
	array := model.Array(p.Name)
	allMembers := b.arrays[arrayKey{name: array, kind: p.Kind}]
	isWholeArray := len(alike) == len(allMembers)
	id := array
	if !isWholeArray {
		id = b.System.Parts[alike[0]].Name
	}
	i, created := b.findOrAddNode(id, kind)
	if !created {
		return i
	}
	box := &b.graph.Nodes[i]
	b.describeParts(box, alike)
	if pool, isLimited := b.limitedBy[part]; isLimited && len(alike) == 1 {
		b.describeState(box, pool)
	}
	if n := len(alike); n > 1 && box.State != Up {
		box.Lines = append(box.Lines, fmt.Sprintf("%d of %d down", n-b.countUp(alike), n))
	}
	b.linkStartNeeds(i, alike)
	return i
}

// subsetName names some members of an array. It writes consecutive members as "lb[1..3]", up to three others as
// "lb[1], lb[3]", and any other set as "lb × 4".
func subsetName(array string, names []string) string {
	const maxListed = 3
	if joint := model.JointName(names); joint != "" {
		return joint
	}
	if len(names) <= maxListed {
		return strings.Join(names, ", ")
	}
	return membersText(array, len(names))
}
