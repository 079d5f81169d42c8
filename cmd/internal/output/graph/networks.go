package graph

import (
	"fmt"
	"slices"

	"nines/model"
)

// addNetwork returns the index of the diagram's box for System.Networks[index]. If necessary, it adds that box, with an
// edge to each component that the network connects. The links between those components appear only as a count.
func (b *builder) addNetwork(index int) int {
	net := &b.System.Networks[index]
	i, created := b.findOrAddNode("network "+net.Name, Group)
	if created {
		b.describeNetwork(&b.graph.Nodes[i], index)
		for _, leaf := range net.Nodes {
			if !b.isHub(leaf) {
				b.linkTo(i, leaf, Edge{Relation: SomeOf, Label: "connects"})
			}
		}
	}
	return i
}

// isHub reports whether a node of a network is the hub that the compiler adds to a network without links.
func (b *builder) isHub(leaf int) bool {
	return b.System.Parts[b.System.Nodes[leaf].Part].Kind == model.NetworkLink
}

// describeNetwork fills box with the name, link count, state and share of the downtime of System.Networks[index]. The
// network is degraded if any link is down, but never down itself.
func (b *builder) describeNetwork(box *Node, index int) {
	net := &b.System.Networks[index]
	var links []int
	for _, l := range net.Links {
		links = append(links, l.Leaf) // the model node for the link's failures
	}
	b.setNames(box, net.Name)
	text := fmt.Sprintf("network, %d links", len(links))
	if slices.ContainsFunc(net.Nodes, b.isHub) {
		text = "network, fully connected"
	} else if len(links) == 1 {
		text = "network, 1 link"
	}
	box.Lines = []string{text + b.downText(links)}
	box.State = Up
	if b.countUp(b.partsOf(links)) < len(links) {
		box.State = Degraded
	}

	// An explanation does not say which network a link belongs to.
	if b.causes == nil || !b.usesNetwork(b.Explanations[0].Target.Node, index) {
		return
	}
	var events []event
	for _, c := range b.causes {
		if isNetworkCause(c.Cause) || c.Cause == model.MessagesCause && c.Name == net.Name {
			events = append(events, eventOfCost(c))
		}
	}
	b.assignCauses(box, events...)
}

// isNetworkCause reports whether a cause of downtime is a link failure or a partition.
func isNetworkCause(cause string) bool {
	return cause == model.LinkCause || cause == model.PartitionCause
}

// usesNetwork reports whether a model node or any of its dependencies communicates over the given network.
func (b *builder) usesNetwork(node, network int) bool {
	for i, isDependency := range b.System.Below(node) { // includes node itself
		over := b.System.Nodes[i].Over // nil unless the node's children communicate over a network
		if isDependency && over != nil && over.Network == network {
			return true
		}
	}
	return false
}
