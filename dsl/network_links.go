package dsl

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
)

// This file decides which nodes of a network are connected while nothing has failed.

// connectWithoutLinks connects all nodes of net if it has no links. It is called for each path or quorum over net,
// because other uses of a network need no links.
//
// It adds a hub as the last network node, and a link from each other node to the hub. Neither fails, and a partition
// cuts the link of its node. That behaves like a link between every two nodes, for which the solver's work would grow
// exponentially. The hub is the only network node whose part has the kind model.NetworkLink.
func (b *builder) connectWithoutLinks(net *network, at syntax.Node) {
	n := &b.sys.Networks[net.index]
	if len(n.Links) > 0 || len(net.leaves) < 2 || !net.nodesValid {
		return
	}
	perfect := model.NewPart(n.Name)
	perfect.Kind = model.NetworkLink
	perfect.Pos = n.Pos
	added := b.addParts(&perfect, len(net.leaves)+1, at)
	if added.count == 0 {
		return
	}
	hub := len(net.leaves)
	n.Nodes = append(net.leaves[:hub:hub], b.leaf(added.first+hub, at))
	for node, leaf := range net.leaves {
		link := added.first + node
		b.sys.Parts[link].Name = b.sys.Parts[b.sys.Nodes[leaf].Part].Name + " - " + n.Name
		n.Links = append(n.Links, model.Link{Leaf: b.leaf(link, at), From: node, To: hub})
	}
	for _, cut := range n.Partitions {
		link := &b.sys.Parts[added.first+cut.Node]
		link.Causes = append(link.Causes, cut.Part)
	}
}

// warnDisconnectedNetworks warns about each network whose links do not connect the ends of a path, or the members of a
// quorum. Nodes that never have to reach each other may be apart.
func (b *builder) warnDisconnectedNetworks() {
	for sym := range b.allSymbols() {
		net := b.networks[sym]
		if net == nil || len(b.sys.Networks[net.index].Links) == 0 {
			continue
		}
		connected, apart := b.separatedEnds(net)
		if apart == nil {
			continue
		}
		const most = 4 // names in the message
		b.Report("W145", sym.name.Span,
			"Network `%s` is disconnected even while everything works: no links lead from `%s` to %s.",
			sym.name.Text, connected[0], diag.QuotedList(apart, most)).
			Help("Add the missing links, such as `link %s - %s never fails`.", connected[0], apart[0])
	}
}

// separatedEnds finds the first path or quorum over net that its links do not connect. It returns the names of its
// network nodes in the largest connected piece, and of the others. Both are nil if there is no such path or quorum.
func (b *builder) separatedEnds(net *network) (connected, apart []string) {
	pieces := b.sys.Networks[net.index].Pieces(func(int) bool { return true })
	for i := range b.sys.Nodes {
		over := b.sys.Nodes[i].Over
		if over == nil || over.Network != net.index {
			continue
		}
		ends := slices.Compact(slices.Sorted(slices.Values(over.At)))
		sizes := map[int]int{} // by piece
		largest := model.None
		for _, end := range ends {
			sizes[pieces[end]]++
			if sizes[pieces[end]] > sizes[largest] {
				largest = pieces[end]
			}
		}
		if len(sizes) < 2 {
			continue
		}
		for _, end := range ends {
			if name := b.sys.NameOf(net.leaves[end]); pieces[end] == largest {
				connected = append(connected, name)
			} else {
				apart = append(apart, name)
			}
		}
		return connected, apart
	}
	return nil, nil
}
