package graph

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file finds the dependencies that all branches of a gate share.

// A need is a model node that a branch of a block diagram has no way around.
type need struct {
	node  int
	terms []string // the conditions on which it is needed, the innermost first
}

func byTerms(a, b need) int { return len(a.terms) - len(b.terms) }

// A needSearch looks through the open blocks that are not in series yet.
type needSearch struct {
	*blockDiagram
	known map[int][]need // the results of below
}

// sharedNeeds returns what every branch of a gate needs.
func (d *blockDiagram) sharedNeeds(gate int) []need {
	n := &d.nodes[gate]
	if len(n.Children) < 2 {
		return nil
	}
	s := needSearch{blockDiagram: d, known: map[int][]need{}}
	return s.common(n.Children)
}

// common returns the needs below all of the branches.
func (s needSearch) common(branches []int) (shared []need) {
	const inSome = " in some branches"
	var all []need
	for _, branch := range branches {
		all = append(all, s.below(branch)...)
	}
	for _, same := range lists.Group(all, func(n need) int { return n.node }) {
		if len(same) < len(branches) {
			continue
		}
		var terms []string
		for _, own := range same {
			for _, term := range own.terms {
				if slices.ContainsFunc(same, func(other need) bool { return !slices.Contains(other.terms, term) }) {
					term = strings.TrimSuffix(term, inSome) + inSome
				}
				terms = append(terms, term)
			}
		}
		joint := same[0]
		if slices.ContainsFunc(same, func(other need) bool { return !slices.Equal(other.terms, joint.terms) }) {
			joint.terms = lists.Unique(terms)
		}
		shared = append(shared, joint)
	}
	return shared
}

// below returns the needs of a model node, each once.
func (s needSearch) below(node int) []need {
	if list, found := s.known[node]; found || s.inSeries[node] || s.isClosed(node) {
		return list
	}
	s.known[node] = nil // ends a dependency cycle
	var all []need
	switch n := &s.nodes[node]; {
	case n.Kind == model.Series || n.Kind == model.Service:
		for _, child := range n.Children {
			if !s.isImplied(child, n) {
				all = append(all, s.from(child)...)
			}
		}
	case n.Kind == model.Called || n.Kind == model.Tolerant || s.hasHits(n): // `hits` selects the same requests in all branches
		all = s.from(n.Children[0])
		if term := s.termOf(node); term != "" {
			for i := range all {
				all[i].terms = append(slices.Clip(all[i].terms), term)
			}
		}
	case n.Kind == model.Standby || n.Kind == model.Mix || n.Kind == model.Else || n.Kind == model.AtLeast && n.K > 0:
		all = s.common(n.Children)
	}
	for _, same := range lists.Group(all, func(n need) int { return n.node }) {
		s.known[node] = append(s.known[node], byAllPaths(same))
	}
	return s.known[node]
}

// byAllPaths joins the needs for one node that a branch reaches by several paths.
func byAllPaths(paths []need) need {
	text := func(n need) string { return strings.Join(n.terms, ", ") }
	paths = lists.UniqueBy(paths, text)
	if plainest := slices.MinFunc(paths, byTerms); len(paths) == 1 || len(plainest.terms) == 0 {
		return plainest
	}
	joint := need{node: paths[0].node}
	for i, path := range paths {
		joint.terms = append(joint.terms, fmt.Sprintf("path %d: %s", i+1, text(path)))
	}
	return joint
}

// from is like below, and starts with the node itself.
func (s needSearch) from(node int) []need {
	if s.inSeries[node] {
		return nil
	}
	return append([]need{{node: node}}, s.below(node)...)
}
