package graph

import (
	"fmt"
	"slices"

	"nines/cmd/internal/lists"
	"nines/model"
)

// network adds a network: its links are a line of it, and it needs its nodes.
func (b *builder) network(index int) int {
	net := &b.System.Networks[index]
	i, fresh := b.node("network "+net.Name, Group)
	if fresh {
		b.describeNetwork(&b.g.Nodes[i], index)
		for _, leaf := range net.Nodes {
			b.need(i, leaf, Edge{})
		}
	}
	return i
}

// describeNetwork writes the links of a network and their share of the downtime into a node.
func (b *builder) describeNetwork(g *Node, index int) {
	net := &b.System.Networks[index]
	links := lists.Map(net.Links, func(l model.Link) int { return l.Leaf })
	g.Name = net.Name
	text := fmt.Sprintf("network, %d links", len(links))
	if len(links) == 1 {
		text = "network, 1 link"
	}
	missing := b.downCount(links)
	g.Lines, g.State = []string{text + missing}, state(true, missing == "")

	// Links of other networks may have the same names: what counts is the down
	// time of those targets that are over this one.
	for i := range b.Explanations {
		if x := &b.Explanations[i]; b.usesNetwork(x.Target.Node, index) {
			share := 0.0
			for _, c := range x.Budget {
				if isNetworkCause(c.Cause) {
					g.events = append(g.events, event{c.Name, c.Cause})
					share += c.Share
				}
			}
			g.Share = max(g.Share, share)
			g.Single = g.Single || slices.ContainsFunc(x.Singles, func(s model.Single) bool { return isNetworkCause(s.Cause) })
		}
	}
}

// isNetworkCause reports whether a cause of downtime is of a network.
func isNetworkCause(cause string) bool { return cause == "link" || cause == "partition" }

// usesNetwork reports whether a node of the structure, or what it needs, is over a network.
func (b *builder) usesNetwork(node, network int) bool {
	for i, below := range b.System.Below(node) {
		if n := &b.System.Nodes[i]; below && n.Over != nil && n.Over.Network == network {
			return true
		}
	}
	return false
}
