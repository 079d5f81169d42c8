package graph

import (
	"fmt"
	"slices"

	"nines/cmd/internal/quantity"
	"nines/model"
)

// Groups of members, as a reader knows them.
var groupNames = map[model.NodeKind]string{
	model.Pool: "pool", model.Quorum: "quorum", model.Vote: "vote", model.BFT: "BFT group", model.Standby: "standby",
}

// edgeToChild returns the edge to child i of n, with its label and relation; how is the edge that led to n.
func edgeToChild(n *model.Node, i int, how Edge) Edge {
	inherited := how.Label
	how.Label = ""
	switch {
	case n.Kind == model.Else && i == 1:
		how.Relation, how.Label = Fallback, "fallback"
		if n.Covers.Q > 0 {
			how.Label = "fallback for " + quantity.ShortShare(n.Covers)
		}
	case n.Kind == model.Cached && i == 0:
		how.Relation, how.Label = SomeOf, quantity.ShortShare(n.Hit)+" hit rate"
	case n.Kind == model.Tolerant:
		how.Label = "tolerates " + quantity.ProseDuration(n.Tolerates)
	case n.Kind == model.Called && n.Call.Errors.P > 0 && n.Call.Retry == 0:
		how.Label = quantity.ShortShare(n.Call.Errors) + " errors"
	case n.Kind == model.Called && n.Call.Retry == 1:
		how.Label = "calls, 1 retry"
	case n.Kind == model.Called && n.Call.Retry > 1:
		how.Label = fmt.Sprintf("calls, %d retries", n.Call.Retry)
	case n.Kind == model.Called:
		how.Label = "calls"
	case n.Kind == model.Mix:
		how.Relation, how.Label = SomeOf, quantity.ShortShare(n.Shares[i])
	case n.Kind == model.Not:
		how.Label = "not"
	case n.Kind == model.AtLeast && n.K < len(n.Children):
		how.Relation, how.Label = SomeOf, fmt.Sprintf("%d of %d", n.K, len(n.Children))
	}
	if how.Label == "" {
		how.Label = inherited
	} else {
		how.Weighted = n.Kind == model.Mix
	}
	return how
}

// open draws a node of the structure with what is in it.
func (d *diagram) open(node int, ways []Edge) []Edge {
	const most = 4 // members of a group that are drawn one by one
	n := &d.System.Nodes[node]
	switch n.Kind {
	case model.Leaf:
		return d.single(node, ways)
	case model.Series, model.Service:
		for _, c := range n.Children {
			ways = d.draw(c, ways)
		}
		if slices.ContainsFunc(d.System.Deploys, func(deploy model.Deploys) bool { return deploy.Service == node }) {
			deploys := Node{ID: "deploys of " + n.Name, Name: causeName(n.Name, "deploys"), Kind: Part, Parent: -1}
			d.attribute(&deploys, event{n.Name, "deploys"})
			ways = d.block(deploys, ways)
		}
		return ways
	case model.Called, model.Tolerant:
		for i := range ways {
			ways[i] = edgeToChild(n, 0, ways[i])
		}
		return d.draw(n.Children[0], ways)
	case model.Connected:
		for _, c := range n.Children {
			if len(n.Children) <= most || !d.viaNetwork(n, c) {
				ways = d.draw(c, ways)
			}
		}
	case model.Pool, model.Quorum, model.Vote, model.BFT, model.Standby:
		if len(n.Children) > most {
			ways = d.single(node, ways)
		} else {
			ways = d.parallel(n, ways)
		}
	case model.AtLeast, model.Else, model.Mix, model.Not, model.Cached:
		ways = d.parallel(n, ways)
	default:
		panic(fmt.Sprintf("graph: node kind %d is not drawn", n.Kind))
	}
	if n.Over != nil {
		return d.block(d.g.Nodes[d.network(n.Over.Network)], ways)
	}
	return ways
}

// parallel draws the children of n beside each other, and where they meet again.
func (d *diagram) parallel(n *model.Node, ways []Edge) []Edge {
	if len(ways) > 1 || d.out.Nodes[ways[0].From].Kind != Junction {
		ways = d.junction("", ways)
	}
	var ends []Edge
	for i, c := range n.Children {
		way := Edge{From: ways[0].From}
		if n.Kind != model.AtLeast { // that says so where they meet
			way = edgeToChild(n, i, way)
		}
		ends = append(ends, d.draw(c, []Edge{way})...)
	}
	needed := ""
	if n.K > 1 {
		needed = fmt.Sprintf("%d of %d", n.K, len(n.Children))
	}
	return d.junction(needed, ends)
}
