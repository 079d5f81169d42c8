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
	return n.Name != "" && !isGroup(n) && !d.isInside(n.Name) && !slices.Contains(d.opened, model.Unindexed(n.Name))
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
		if slices.Equal(d.subjectsOf(eventOfCost(c)), []string{name}) {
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
		if e := eventOf(d.System.DeploysEvent(&d.System.Deploys[i])); e.name == name {
			declared = append(declared, e)
		}
	}
	if !isLarge && declared == nil && box.State == Up {
		return ends
	}
	box.Lines = kindsOf(slices.Concat(declared, events))
	return d.block(box, ends)
}

// blockToOpen returns the name of the block that causes most of the downtime, or "" if there is none. If the diagram
// shows failures, it returns a block that hides a failover between services.
func (d *blockDiagram) blockToOpen() string {
	best := ""
	largest := 0.501 // Rounding errors must not open one of two equal blocks.
	for _, node := range slices.Sorted(maps.Keys(d.blocksOfNode)) {
		n := &d.nodes[node]
		hasContents := slices.ContainsFunc(n.Children, func(child int) bool { return !d.isImplied(child, n) })
		if !hasContents || isGroup(n) || slices.Contains(d.opened, model.Unindexed(n.Name)) {
			continue
		}
		for standby := range d.promoted {
			if d.System.Stacked(standby) && slices.Contains(d.dependents[d.nodes[standby].Name], node) {
				return n.Name
			}
		}
		if share := d.behind[node]; share > largest {
			best = n.Name
			largest = share
		}
	}
	return best
}

// noteOpened adds a sentence that names the opened blocks.
func (d *blockDiagram) noteOpened() {
	var titles []string
	for _, name := range d.opened {
		titles = append(titles, d.labels.Label(name))
	}
	if titles != nil {
		d.out.addNote("The diagram shows the inside of " + lists.And(titles) + ".")
	}
}

func (d *blockDiagram) countBlocks() int {
	count := 0
	for i := range d.out.Nodes {
		if d.out.Nodes[i].Kind != Junction {
			count++
		}
	}
	return count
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
			line := strings.TrimSpace(g.Nodes[i].Name + " " + d.hits[i])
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
