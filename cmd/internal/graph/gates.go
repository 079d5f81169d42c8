package graph

import (
	"fmt"
	"slices"

	"nines/cmd/internal/quantity"
	"nines/model"
)

// groupNames holds the display name of each kind of redundant group.
var groupNames = map[model.NodeKind]string{
	model.Pool:    "pool",
	model.Quorum:  "quorum",
	model.Vote:    "vote",
	model.BFT:     "BFT group",
	model.Standby: "standby",
}

// isGroup reports whether n is a redundant group, such as a pool or a quorum.
func isGroup(n *model.Node) bool { return groupNames[n.Kind] != "" }

// isInline reports whether n is an unnamed operator, such as "and" or "else". The dependency view has no box for such
// a node, and links to its children instead.
func isInline(n *model.Node) bool { return n.Name == "" && n.Kind != model.Leaf && !isGroup(n) }

// edgeToChild takes e, the edge that led to n, and returns the edge that continues to child i of n. Its label says how
// n uses the child, such as "fallback" or "2 of 3". Its relation, which sets the line style, becomes Fallback for a
// fallback and SomeOf for one of several alternatives. Where n has nothing to add, e keeps its label and relation.
func edgeToChild(n *model.Node, i int, e Edge) Edge {
	label := ""
	switch {
	case n.Kind == model.Else && i == 1: // child 0 is the first choice
		e.Relation = Fallback
		label = "fallback"
		if n.Covers.Q > 0 { // Q is the share of requests that the fallback does not cover
			label = "fallback for " + quantity.ShortShare(n.Covers)
		}
	case n.Kind == model.Cached && i == 0: // child 0 is the cache
		e.Relation = SomeOf
		label = quantity.ShortShare(n.Hit) + " hit rate"
	case n.HasTail(): // n stays down for a while after its child is back
		label = "recovers in " + quantity.ProseDuration(n.Recovers)
	case n.Kind == model.Tolerant:
		label = "tolerates " + quantity.ProseDuration(n.Tolerates)
		if e.recovers { // Keep the label "recovers in ..." that e has already.
			label += ", " + e.Label
		}
	case n.Kind == model.Called && n.Call.Errors.P > 0 && n.Call.Retry == 0: // P is the probability of an error
		label = quantity.ShortShare(n.Call.Errors) + " errors"
	case n.Kind == model.Called && n.Call.Retry == 1:
		label = "calls, 1 retry"
	case n.Kind == model.Called && n.Call.Retry > 1:
		label = fmt.Sprintf("calls, %d retries", n.Call.Retry)
	case n.Kind == model.Called:
		label = "calls"
	case n.Kind == model.Mix: // each child gets a share of the requests
		e.Relation = SomeOf
		label = quantity.ShortShare(n.Shares[i])
	case n.Kind == model.Not:
		label = "not"
	case n.Kind == model.AtLeast && n.K < len(n.Children): // K children are needed
		e.Relation = SomeOf
		label = fmt.Sprintf("%d of %d", n.K, len(n.Children))
	}
	if label != "" {
		e.Label = label
		e.Weighted = n.Kind == model.Mix
		e.recovers = n.HasTail()
	}
	return e
}

// expand adds the children of System.Nodes[node] to a reliability block diagram, in series or in parallel according to
// the node's kind. ends are the loose ends of the diagram so far, which are edges that have no destination yet. expand
// connects the children to them, and returns the new loose ends.
//
// A single component, or a redundant group of more than four members, becomes one block.
func (d *blockDiagram) expand(node int, ends []Edge) []Edge {
	const maxMembers = 4           // a larger group is drawn as one block
	node = d.System.Original(node) // a node has a copy for each priority of requests, but is drawn only once
	n := &d.System.Nodes[node]
	if d.System.ReducedShare(node) != nil { // a standby group that serves only some requests after a failover
		return d.attachReducedStandby(node, ends)
	}
	switch n.Kind {
	case model.Leaf:
		return d.collapsed(node, ends)
	case model.Series, model.Service:
		for _, c := range n.Children {
			ends = d.attach(c, ends)
		}
		// Bad deploys can take a service down too, so they get a block in series.
		if slices.ContainsFunc(d.System.Deploys, func(deploy model.Deploys) bool { return deploy.Service == node }) {
			deploys := Node{ID: "deploys of " + n.Name, Name: causeName(n.Name, "deploys"), Kind: Part, Parent: -1}
			d.attribute(&deploys, event{name: n.Name, cause: "deploys"})
			ends = d.block(deploys, ends)
		}
		return ends
	case model.Called, model.Tolerant: // these have one child, and appear only as a label on the edges to it
		for i := range ends {
			ends[i] = edgeToChild(n, 0, ends[i])
		}
		return d.attach(n.Children[0], ends)
	case model.Connected:
		for _, c := range n.Children {
			// The nodes of a large network are left out. The block for the network, added below, represents them.
			if len(n.Children) <= maxMembers || !d.viaNetwork(n, c) {
				ends = d.attach(c, ends)
			}
		}
	case model.Pool, model.Quorum, model.Vote, model.BFT, model.Standby:
		if len(n.Children) > maxMembers {
			ends = d.collapsed(node, ends)
		} else {
			ends = d.parallel(n, ends)
		}
	case model.AtLeast, model.Else, model.Mix, model.Not, model.Cached:
		ends = d.parallel(n, ends)
	default:
		panic(fmt.Sprintf("graph: node kind %d is not drawn", n.Kind))
	}
	if n.Over != nil { // the children communicate over a network, which is a block in series
		network := d.addNetwork(n.Over.Network)
		return d.block(d.g.Nodes[network], ends)
	}
	return ends
}

// parallel attaches the children of n as parallel branches between two junctions, and returns the loose end of the
// second junction. That junction is labeled "k of n" if more than one branch is needed.
func (d *blockDiagram) parallel(n *model.Node, ends []Edge) []Edge {
	// Start with a junction, unless the only loose end already comes from one.
	if len(ends) > 1 || d.out.Nodes[ends[0].From].Kind != Junction {
		ends = d.junction("", ends)
	}
	var branchEnds []Edge
	for i, c := range n.Children {
		branch := Edge{From: ends[0].From}
		if n.Kind != model.AtLeast { // its label goes on the second junction
			branch = edgeToChild(n, i, branch)
		}
		branchEnds = append(branchEnds, d.attach(c, []Edge{branch})...)
	}
	label := ""
	if n.K > 1 {
		label = fmt.Sprintf("%d of %d", n.K, len(n.Children))
	}
	return d.junction(label, branchEnds)
}
