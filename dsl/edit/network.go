package edit

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// This file connects an added failure domain to the networks of the main file.

// joinNetworks returns the edits that give the domain name a place beside the domain like in each network of a quorum, and
// in each that lists its whole array. It gets the same links and partitions. Its link to like is a copy of the link between
// like and another of the sites.
func (t *Text) joinNetworks(name, like string, sites []string) (edits []model.Edit) {
	is := func(text string) func(*syntax.Ref) bool {
		return func(ref *syntax.Ref) bool { return syntax.Written(ref) == text }
	}
	for _, network := range syntax.OfType[*syntax.Network](t.main.Statements) {
		var nodes []*syntax.Ref
		var added []string
		var linkToLike string
		for _, c := range network.Clauses {
			switch c := c.(type) {
			case *syntax.Nodes:
				nodes = append(nodes, c.Items...)
			case *syntax.Partition:
				if is(like)(c.Node) {
					added = append(added, t.sourceWith(c, c.Node, name))
				}
			case *syntax.Link:
				ends := []*syntax.Ref{c.From, c.To}
				if i := slices.IndexFunc(ends, is(like)); i >= 0 {
					added = append(added, t.sourceWith(c, ends[i], name))
					if slices.Contains(sites, syntax.Written(ends[1-i])) {
						linkToLike = t.sourceWith(c, ends[1-i], name)
					}
				}
			}
		}
		isOver := func(q *syntax.Quorum) bool { return q.Over != nil && q.Over.Text == network.Name.Text }
		hasQuorum := slices.ContainsFunc(syntax.OfType[*syntax.Quorum](t.main.Statements), isOver)
		hasArray := slices.ContainsFunc(nodes, is(model.Array(name)))
		if !hasQuorum && !hasArray || slices.ContainsFunc(nodes, is(name)) {
			continue
		}
		if slices.ContainsFunc(nodes, is(like)) {
			edits = append(edits, insert(nodes[len(nodes)-1].EndPos, ", "+name)...)
		}
		if linkToLike != "" {
			added = append(added, linkToLike)
		}
		if added != nil {
			edits = append(edits, t.appendClauses(network, added)...)
		}
	}
	return edits
}

// sitesBeside returns the domains that have voters of a quorum together with the domain like.
func (t *Text) sitesBeside(like string) (all []string) {
	sys := t.original()
	for node := range sys.Nodes {
		if sys.Nodes[node].Kind != model.Quorum {
			continue
		}
		var sites []string
		for _, part := range sys.Inside(node) {
			for place := sys.Parts[part].Place; place != model.None; place = sys.Parts[place].Place {
				sites = append(sites, sys.Parts[place].Name)
			}
		}
		if slices.Contains(sites, like) {
			all = append(all, sites...)
		}
	}
	return all
}

// joinNextOfArray is joinNetworks for one more member of the array of domains that is declared at place.
func (t *Text) joinNextOfArray(place model.Pos) []model.Edit {
	var last string
	var sites []string
	for _, p := range t.original().Parts {
		if p.Kind == model.Domain && startOf(p.Pos) == startOf(place) {
			last = p.Name
			sites = append(sites, p.Name)
		}
	}
	return t.joinNetworks(fmt.Sprintf("%s[%d]", model.Array(last), len(sites)+1), last, sites)
}

// sourceWith returns the source of a clause with name in place of ref.
func (t *Text) sourceWith(c syntax.Clause, ref *syntax.Ref, name string) string {
	source, start := t.sourceOf(c), c.Extent().Pos.Offset
	return source[:ref.Pos.Offset-start] + name + source[ref.EndPos.Offset-start:]
}

// appendClauses returns the edit that adds clauses to a network that has some. Each gets its own line if the closing brace has.
func (t *Text) appendClauses(network *syntax.Network, clauses []string) []model.Edit {
	last := network.Clauses[len(network.Clauses)-1].Extent()
	brace := network.EndPos
	brace.Column--
	if brace.Line == last.EndPos.Line {
		return insert(brace, " "+strings.Join(clauses, "  ")+" ")
	}
	all := insert(brace, "")
	for _, c := range clauses {
		all[0].Text += t.insertLineAbove(brace, "  "+c)[0].Text
	}
	return all
}
