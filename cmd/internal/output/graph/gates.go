package graph

import (
	"fmt"
	"slices"

	"nines/cmd/internal/words/quantity"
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

// isCache reports whether some dependency is reached via the model node.
func (b *builder) isCache(node int) bool {
	return slices.ContainsFunc(b.nodes, func(n model.Node) bool {
		return n.Kind == model.Cached && b.System.Original(n.Children[0]) == node
	})
}

// isInline reports whether n is an unnamed operator, such as "and" or "else". The dependency view has no box for such
// a node, and links to its children instead.
func isInline(n *model.Node) bool { return n.Name == "" && n.Kind != model.Leaf && !isGroup(n) }

// edgeToChild takes e, an edge that leads to a model node, and returns it restyled as an edge to its child i.
//
// The new label says how the child is used, such as "fallback" or "2 of 3", followed by the label of e. The relation,
// which sets the line style, can only get weaker: the alternatives within a soft dependency are soft too.
func (b *builder) edgeToChild(node, i int, e Edge) Edge {
	n := &b.nodes[node]
	const cacheChild, fallbackChild = 0, 1 // the cache of a Cached node, and the second choice of an Else node
	label := ""
	switch {
	case n.Kind == model.Else && i == fallbackChild:
		e.Relation = max(e.Relation, Fallback)
		label = "fallback"
		if coversOnlySomeRequests := n.Covers.Q > 0; coversOnlySomeRequests {
			label = "fallback for " + quantity.ShortShare(n.Covers)
		}
	case n.Kind == model.Standby && i >= max(n.K, 1):
		e.Relation = max(e.Relation, Fallback)
		label = standbyLabel(n.Waiting)
		if slices.Contains(b.promoted[node], n.Children[i]) {
			label = "now active"
		}
	case n.Kind == model.Cached && i == cacheChild:
		e.Relation = max(e.Relation, Uses)
		e.ToCache = true
		label = quantity.ShortShare(n.Hit) + " hit rate"
	case n.Kind == model.Cached:
		label = "cache misses"
	case n.HasTail(): // n stays down for a while after its child is back
		label = "recovers in " + quantity.Duration(n.Recovers)
	case n.Kind == model.Tolerant:
		label = "tolerates " + quantity.Duration(n.Tolerates)
	case n.Kind == model.Called:
		label = callLabel(n)
	case n.Kind == model.Mix: // each child gets a share of the requests
		e.Relation = max(e.Relation, SomeOf)
		label = quantity.ShortShare(n.Shares[i])
	case n.Kind == model.Not:
		label = "not"
	case n.Kind == model.AtLeast && n.K < len(n.Children): // K children are needed
		e.Relation = max(e.Relation, SomeOf)
		label = b.countLabel(node)
	}
	switch {
	case label == "":
		return e
	case e.Weighted && n.Kind == model.Mix:
		label += " of " + e.Label
	case e.Weighted:
		label += ", for " + e.Label
	case e.Label != "" && e.Label != label:
		label += ", " + e.Label
	}
	e.Label = label
	e.Weighted = n.Kind == model.Mix
	return e
}

// standbyLabel returns the label for the spare of a standby. It has what the values of the members do not tell.
func standbyLabel(w *model.Waiting) string {
	label := "standby"
	switch {
	case w.Rate == 0:
		label = "cold standby"
	case w.Rate < 1:
		label = "warm standby"
	}
	if w.Succeeds.Q > 0 && w.Else == nil {
		label += ", succeeds " + quantity.ShortShare(w.Succeeds)
	}
	return label
}

// callLabel returns the label for a node of the kind Called: its number of retries, or else its share of errors.
func callLabel(n *model.Node) string {
	switch retries := n.Call.Retry; {
	case retries == 1:
		return "calls, 1 retry"
	case retries > 1:
		return fmt.Sprintf("calls, %d retries", retries)
	case retries == 0 && n.Call.Errors.P > 0:
		return quantity.ShortShare(n.Call.Errors) + " errors"
	}
	return "calls"
}

// maxBranches is the most equal replicas that a block diagram draws one by one.
const maxBranches = 4

// expand adds the children of System.Nodes[node] to a reliability block diagram, in series or in parallel according to
// the node's kind. It connects them to the loose ends of the diagram so far, which are edges that have no destination
// yet. It returns the new loose ends.
//
// A single component, or a redundant group of more than four members, becomes one block.
func (d *blockDiagram) expand(node int, ends []Edge) []Edge {
	n := &d.nodes[node]
	switch n.Kind {
	case model.Leaf:
		return d.singleBlock(node, ends)
	case model.Series, model.Service:
		for _, c := range n.Children {
			if !d.isImplied(c, n) && !d.inSeries[c] && !d.isInOwnBlock(c, n) { // needing it twice changes nothing
				ends = d.attach(c, ends)
				d.inSeries[c] = true
			}
		}
	case model.Called, model.Tolerant:
		return d.attachOnTerms(node, ends)
	case model.Connected:
		for _, c := range n.Children {
			// The nodes of a large network are left out. The block for the network, added below, represents them.
			if len(n.Children) <= maxBranches || !d.viaNetwork(n, c) {
				ends = d.attach(c, ends)
			}
		}
	case model.Pool, model.Quorum, model.Vote, model.BFT, model.Standby:
		isDetail := d.opened != nil && d.branches > 0 && !d.showsReplicas && !d.System.Stacked(node)
		if len(n.Children) > maxBranches || isDetail {
			ends = d.singleBlock(node, ends)
		} else {
			ends = d.parallel(node, ends)
		}
	case model.AtLeast, model.Else, model.Mix, model.Not, model.Cached:
		ends = d.parallel(node, ends)
	default:
		panic(fmt.Sprintf("graph: node kind %d is not drawn", n.Kind))
	}
	if n.Over != nil { // the children communicate over a network, which is a block in series
		network := d.addNetwork(n.Over.Network)
		return d.block(d.graph.Nodes[network], ends)
	}
	return ends
}

// isImplied reports whether a child of n needs no blocks. The own failures of a service are in the block of the service.
// A store has the same members for reads and writes, so only the larger quorum is drawn.
func (d *blockDiagram) isImplied(child int, n *model.Node) bool {
	c := &d.nodes[child]
	if c.Kind == model.Leaf {
		return d.System.Parts[c.Part].Kind == model.ServiceItself && d.System.Parts[c.Part].Name == n.Name
	}
	return d.operations[child] != "" && c.Name == n.Name && slices.ContainsFunc(n.Children, func(other int) bool {
		k := d.nodes[other].K
		return k > c.K || k == c.K && other < child
	})
}

// hasHits reports whether n is a dependency with `hits`, which only some requests need.
func (b *builder) hasHits(n *model.Node) bool {
	return n.Kind == model.Mix && len(n.Children) == 2 && isAlwaysUp(&b.nodes[n.Children[1]])
}

// parallel attaches the children of a node as parallel branches between two junctions, and returns the loose end of
// the second junction. That junction is labeled "k of n" if more than one branch is needed.
func (d *blockDiagram) parallel(node int, ends []Edge) []Edge {
	n := &d.nodes[node]
	if len(n.Children) == 0 {
		return ends
	}
	fewest, most := d.needed(node)
	needsAll := n.Kind == model.Pool && n.K == len(n.Children) && n.Loads == nil && !d.sharesLoad[node]
	if needsAll || len(n.Children) == 1 && isGroup(n) && fewest <= 1 { // Branches would look like redundancy.
		for _, child := range n.Children {
			ends = d.attach(child, ends)
		}
		return ends
	}
	if d.hasHits(n) {
		return d.attachOnTerms(node, ends)
	}
	ends, onTerms := d.attachUncovered(node, ends)
	d.branches++
	defer func() { d.branches-- }()
	// Start with a junction, unless the only loose end already comes from a plain one on the main line.
	if len(ends) > 1 || d.branches > 1 || d.out.Nodes[ends[0].From].Name != noLabel {
		ends = d.junction(noLabel, ends)
	}
	split := ends[0].From
	var branchEnds []Edge
	groups := d.equalBranches(node)
	for _, group := range groups {
		branch := Edge{From: split}
		if n.Kind != model.AtLeast { // An AtLeast node has its label, such as "2 of 3", on the second junction.
			branch = d.edgeToChild(node, group[0], branch)
		}
		if branch.Weighted && len(group) > 1 {
			branch.Label += " of requests each"
		}
		branchEnds = append(branchEnds, d.attachAside(n.Children[group[0]], []Edge{branch})...)
		for _, i := range group[1:] {
			d.addCopy(n.Children[i])
			d.folded = append(d.folded, n.Children[group[0]], n.Children[i])
		}
	}
	for _, shared := range onTerms {
		delete(d.inSeries, shared)
	}
	label := noLabel
	if most > 1 || n.Kind == model.AtLeast && len(groups) < len(n.Children) {
		label = d.countLabel(node)
	}
	return d.junction(label, branchEnds)
}
