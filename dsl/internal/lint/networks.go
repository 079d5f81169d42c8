package lint

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/parts"
	"nines/model"
)

// warnDisconnectedNetworks warns about each network whose links do not connect the ends of a path, or the members of a
// quorum. Nodes that never have to reach each other may be apart.
func (ck *Checker) warnDisconnectedNetworks() {
	for sym := range ck.AllSymbols() {
		net := ck.parts.Networks[sym]
		if net == nil || len(ck.Sys.Networks[net.Index].Links) == 0 {
			continue
		}
		connected, apart := ck.separatedEnds(net)
		if apart == nil {
			continue
		}
		const most = 4 // names in the message
		ck.Report("W145", sym.Name.Span,
			"Network `%s` is disconnected even while everything works: no links lead from `%s` to %s.",
			sym.Name.Text, connected[0], diag.QuotedList(apart, most)).
			Help("Add the missing links, such as `link %s - %s never fails`.", connected[0], apart[0])
	}
}

// separatedEnds finds the first path or quorum over net that its links do not connect. It returns the names of its
// network nodes in the largest connected piece, and of the others. Both are nil if there is no such path or quorum.
func (ck *Checker) separatedEnds(net *parts.Network) (connected, apart []string) {
	pieces := ck.Sys.Networks[net.Index].Pieces(func(int) bool { return true })
	for i := range ck.Sys.Nodes {
		over := ck.Sys.Nodes[i].Over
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
			if name := ck.Sys.NameOf(net.Leaves[end]); pieces[end] == largest {
				connected = append(connected, name)
			} else {
				apart = append(apart, name)
			}
		}
		return connected, apart
	}
	return nil, nil
}
