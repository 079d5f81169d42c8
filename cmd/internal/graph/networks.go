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
	i, created := b.node("network "+net.Name, Group)
	if created {
		b.describeNetwork(&b.g.Nodes[i], index)
		for _, leaf := range net.Nodes {
			b.linkTo(i, leaf, Edge{})
		}
	}
	return i
}

// describeNetwork fills g with the name, link count, state and share of the downtime of System.Networks[index]. The
// network is degraded if any link is down.
//
// Its causes of downtime are link failures and partitions. Each service or system that uses the network loses some
// share of its downtime to them, and g gets the largest such share. g is marked as a single point of failure if one of
// these causes is.
func (b *builder) describeNetwork(g *Node, index int) {
	net := &b.System.Networks[index]
	var links []int
	for _, l := range net.Links {
		links = append(links, l.Leaf) // the model node for the link's failures
	}
	g.Name = net.Name
	text := fmt.Sprintf("network, %d links", len(links))
	if len(links) == 1 {
		text = "network, 1 link"
	}
	g.Lines = []string{text + b.downText(links)}
	g.State = stateOf(true, b.countUp(b.partsOf(links)) == len(links)) // true: the network itself always counts as up

	// Links in different networks can have the same name, so count only the targets that use this network.
	for i := range b.Explanations {
		x := &b.Explanations[i]
		if !b.usesNetwork(x.Target.Node, index) {
			continue
		}
		share := 0.0
		for _, c := range x.Budget { // the causes of downtime
			if isNetworkCause(c.Cause) {
				g.events = append(g.events, event{name: c.Name, cause: c.Cause})
				share += c.Share
			}
		}
		g.Share = max(g.Share, share)
		// Singles are the single points of failure.
		if slices.ContainsFunc(x.Singles, func(s model.Single) bool { return isNetworkCause(s.Cause) }) {
			g.Single = true
		}
	}
}

// isNetworkCause reports whether a cause of downtime is a link failure or a partition.
func isNetworkCause(cause string) bool { return cause == "link" || cause == "partition" }

// usesNetwork reports whether a model node or any of its dependencies communicates over the given network.
func (b *builder) usesNetwork(node, network int) bool {
	// Below marks node and all its dependencies. Over is set for a node whose children communicate over a network.
	for i, below := range b.System.Below(node) {
		if n := &b.System.Nodes[i]; below && n.Over != nil && n.Over.Network == network {
			return true
		}
	}
	return false
}
