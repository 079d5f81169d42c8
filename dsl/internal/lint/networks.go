package lint

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/parts"
	"nines/model"
)

// This file decides which nodes of a network are connected while nothing has failed.

// warnDisconnectedNetworks warns about each network whose links do not connect the ends of a path, or the members of a
// quorum. Nodes that never have to reach each other may be apart.
func (b *Checker) warnDisconnectedNetworks() {
	for sym := range b.AllSymbols() {
		net := b.Networks[sym]
		if net == nil || len(b.Sys.Networks[net.Index].Links) == 0 {
			continue
		}
		connected, apart := b.separatedEnds(net)
		if apart == nil {
			continue
		}
		const most = 4 // names in the message
		b.Report("W145", sym.Name.Span,
			"Network `%s` is disconnected even while everything works: no links lead from `%s` to %s.",
			sym.Name.Text, connected[0], diag.QuotedList(apart, most)).
			Help("Add the missing links, such as `link %s - %s never fails`.", connected[0], apart[0])
	}
}

// separatedEnds finds the first path or quorum over net that its links do not connect. It returns the names of its
// network nodes in the largest connected piece, and of the others. Both are nil if there is no such path or quorum.
func (b *Checker) separatedEnds(net *parts.Network) (connected, apart []string) {
	pieces := b.Sys.Networks[net.Index].Pieces(func(int) bool { return true })
	for i := range b.Sys.Nodes {
		over := b.Sys.Nodes[i].Over
		if over == nil || over.Network != net.Index {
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
			if name := b.Sys.NameOf(net.Leaves[end]); pieces[end] == largest {
				connected = append(connected, name)
			} else {
				apart = append(apart, name)
			}
		}
		return connected, apart
	}
	return nil, nil
}
