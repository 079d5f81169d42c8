package graph

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file decides how much detail a block diagram has.

// isClosed reports whether a model node is drawn as one block, instead of being replaced by its contents.
func (d *blockDiagram) isClosed(node int) bool {
	n := &d.nodes[node]
	if n.Kind == model.Leaf || slices.Contains(d.path, node) { // the latter closes a dependency cycle
		return true
	}
	if n.Name == "" || isGroup(n) || d.isInside(n.Name) {
		return false
	}
	getsBlock := func(child int) bool { return d.isContent(child, n) && !d.isInOwnBlock(child, n) }
	return !slices.Contains(d.opened, model.Unindexed(n.Name)) || !slices.ContainsFunc(n.Children, getsBlock)
}

// isContent reports whether a child of n is worth opening n for.
func (d *blockDiagram) isContent(child int, n *model.Node) bool {
	c := &d.nodes[child]
	return !d.isImplied(child, n) && (c.Kind != model.Leaf || d.System.Parts[c.Part].Kind != model.Domain)
}

// isInOwnBlock reports whether a child of n is its replicas, and these are only a line in the block for n itself.
func (d *blockDiagram) isInOwnBlock(child int, n *model.Node) bool {
	c := &d.nodes[child]
	isOpened := n.Kind == model.Service && slices.Contains(d.opened, model.Unindexed(n.Name))
	return isOpened && !d.showsReplicas && isGroup(c) && c.Name == "" && c.Over == nil && d.firstMember(c).Group == n.Name
}

// isInside reports whether the contents of the named declaration are being added.
func (d *blockDiagram) isInside(name string) bool {
	return len(d.path) > 0 && d.nodes[d.path[len(d.path)-1]].Name == name
}

// open adds the contents of a model node, and returns the new loose ends. A declaration that causes downtime of its own,
// as with bad deploys or failovers, gets a block for that after its contents.
func (d *blockDiagram) open(node int, ends []Edge) []Edge {
	name := d.nodes[node].Name
	if name == "" || d.nodes[node].Kind == model.Leaf {
		return d.expand(node, ends)
	}
	isOutermost := !d.isInside(name)
	d.path = append(d.path, node)
	ends = d.expand(node, ends)
	d.path = d.path[:len(d.path)-1]
	if !isOutermost || d.blocksByID[name] != nil { // a large group is a single block anyway
		return ends
	}

	var events []event
	for _, c := range d.causes {
		if slices.Equal(d.subjectsOf(eventOfCost(c)), []string{name}) && !d.uncovered[eventOfCost(c)] {
			events = append(events, eventOfCost(c))
		}
	}
	isLarge := d.shareOf(events) >= minShare
	var declared []event
	box := Node{ID: name + ownSuffix, Name: name, Kind: Part, Parent: noParent, holds: []string{name}}
	d.setNames(&box, name)
	for _, part := range d.ownParts(name, model.ServiceItself) {
		box.State = stateOf(d.conditions[part] == model.Up, true)
		if p := &d.System.Parts[part]; p.Modes != nil || p.Static != nil {
			declared = append(declared, eventOf(d.System.PartEvent(part)))
		}
	}
	for i := range d.System.Deploys {
		if e := eventOf(d.System.DeploysEvent(&d.System.Deploys[i])); e.name == name && !d.uncovered[e] {
			declared = append(declared, e)
		}
	}
	for _, c := range d.causes { // Copies have the same failover, even if only one of them is usually in use.
		e := eventOfCost(c)
		if c.Cause == model.TakeoverCause && model.Unindexed(c.Subject()) == model.Unindexed(name) && d.shares[e] >= minShare && !d.uncovered[e] {
			declared = append(declared, e)
		}
	}
	d.addOwnReplicas(&box, name)
	if !isLarge && declared == nil && box.State == Up && box.Lines == nil {
		return ends
	}
	box.Lines = append(box.Lines, kindsOf(slices.Concat(declared, events))...)
	return d.block(box, ends)
}

// addOwnReplicas makes box, which will be the next block, represent those replicas of a service that have no blocks.
func (d *blockDiagram) addOwnReplicas(box *Node, service string) {
	for _, node := range d.declared[service] {
		for _, group := range d.nodes[node].Children {
			if d.isInOwnBlock(group, &d.nodes[node]) {
				d.blocksOfNode[group] = append(d.blocksOfNode[group], len(d.out.Nodes))
				box.holds = append(box.holds, d.partNames(d.partsOf(d.nodes[group].Children))...)
				box.addFinding(d.replicasText(group))
				if box.State != Down {
					d.describeState(box, group)
				}
			}
		}
	}
}

// blockToOpen returns the declaration to open next, apart from those in tried, or "" if there is none. A block that hides
// a failure comes first, and otherwise the one that causes the most downtime.
func (d *blockDiagram) blockToOpen(tried []string) string {
	copies := map[string]int{}
	for node := range d.blocksOfNode {
		copies[model.Unindexed(d.nodes[node].Name)]++
	}
	best := ""
	largest := float32(-1) // Rounding errors must not decide between equal blocks.
	for _, node := range slices.Sorted(maps.Keys(d.blocksOfNode)) {
		n := &d.nodes[node]
		name := model.Unindexed(n.Name) // all copies or none
		hasContents := slices.ContainsFunc(n.Children, func(child int) bool { return d.isContent(child, n) })
		if !hasContents || copies[name] > maxBranches || isGroup(n) || name == "" || slices.Contains(tried, name) {
			continue
		}
		weight := float32(d.behind[node])
		if d.out.Failed {
			state, _ := d.stateAfterFailures(node)
			weight = float32(state)
		}
		if weight > largest {
			best = name
			largest = weight
		}
	}
	return best
}

// joinSmallBlocks shortens long chains of blocks. The blocks of a chain that cause little downtime become one block,
// which lists them. In a very long chain, only the marked blocks stay apart. The order of blocks in series has no
// meaning, so they need not be neighbors.
func (d *blockDiagram) joinSmallBlocks() {
	const minJoined, maxListed, veryLong = 4, 10, 8
	g := &d.out
	into := make([]int, len(g.Nodes)) // by block: the only edge that leads to it
	for k, e := range g.Edges {
		into[e.To] = k
	}
	chain := lists.Indexes(len(g.Nodes)) // by block: the first block of its chain
	kept := map[int]bool{}
	length := map[int]int{} // by the first block of a chain
	for i, n := range g.Nodes {
		kept[i] = true
		if n.Kind == Junction {
			continue
		}
		e := g.Edges[into[i]]
		if g.Nodes[e.From].Kind != Junction {
			chain[i] = chain[e.From]
		}
		length[chain[i]]++
	}
	var small []int
	for i, n := range g.Nodes {
		isSmall := n.Share < minMarked || !n.Marked && length[chain[i]] >= veryLong
		if n.Kind != Junction && isSmall && n.State == Up && !n.Promoted && g.Edges[into[i]].Label == "" {
			small = append(small, i)
		}
	}
	for _, blocks := range lists.Group(small, func(i int) int { return chain[i] }) {
		if len(blocks) < minJoined {
			continue
		}
		// A shortened list must keep the large shares.
		listedShare := func(i int) float64 { return max(g.Nodes[i].Share, minMarked) }
		slices.SortStableFunc(blocks, func(i, j int) int { return cmp.Compare(listedShare(j), listedShare(i)) })
		var names, lines []string
		var events []event
		for _, i := range blocks {
			names = append(names, g.Nodes[i].Name)
			line := strings.TrimSpace(g.Nodes[i].Name + " " + strings.Join(d.terms[i], ", "))
			if share := g.Nodes[i].Share; share >= minMarked {
				line += ": " + d.shareText(share)
			}
			lines = append(lines, line)
			events = append(events, g.Nodes[i].events...)
			kept[i] = i == blocks[0]
		}
		joined := &g.Nodes[blocks[0]]
		joined.Name = lists.And(lists.Few(names, 1))
		joined.Kind = Part
		joined.findings = nil
		joined.values = nil
		joined.Lines = lists.Few(lines, maxListed)
		d.assignCauses(joined, events...)
		if joined.Share >= minMarked {
			joined.Lines = append(joined.Lines, "together "+d.shareText(joined.Share))
		}
	}
	for k := range g.Edges {
		for e := &g.Edges[k]; !kept[e.From]; {
			e.From = g.Edges[into[e.From]].From
		}
	}
	d.out = *g.subgraph(kept)
}
