package graph

import (
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file keeps a block diagram true where blocks are not plainly in series.

// attachAside is like attach for a model node that not every request needs at all times.
func (d *blockDiagram) attachAside(node int, ends []Edge) []Edge {
	outer := maps.Clone(d.inSeries)
	ends = d.attach(node, ends)
	d.inSeries = outer
	return ends
}

// attachOnTerms attaches the dependency of a node that only sets a condition, such as `hits`, `tolerates` or `retry`.
// Each of its blocks states the condition.
func (d *blockDiagram) attachOnTerms(node int, ends []Edge) []Edge {
	child := d.nodes[node].Children[0]
	if d.branches > 0 && d.inSeries[child] {
		return ends
	}
	first := len(d.out.Nodes)
	ends = d.attachAside(child, ends)
	d.addTerm(first, d.termOf(node))
	return ends
}

const ofRequests = " of requests"

// termOf returns the condition that a node sets on its dependency, or "" if it is not worth stating.
func (d *blockDiagram) termOf(node int) string {
	n := &d.nodes[node]
	label := d.edgeToChild(node, 0, Edge{}).Label
	switch {
	case n.Kind == model.Mix:
		return "for " + label + ofRequests
	case n.Tolerates > 0:
		return "outage tolerated for " + quantity.Period(n.Tolerates)
	}
	return strings.TrimPrefix(strings.TrimPrefix(label, "calls"), ", ")
}

// addTerm states a condition in the blocks from the index first on.
func (d *blockDiagram) addTerm(first int, term string) {
	isShare := func(term string) bool { return strings.HasPrefix(term, "for ") && strings.HasSuffix(term, ofRequests) }
	for i := first; i < len(d.out.Nodes) && term != ""; i++ {
		switch inner := slices.IndexFunc(d.terms[i], isShare); {
		case d.out.Nodes[i].Kind == Junction:
		case isShare(term) && inner >= 0:
			d.terms[i][inner] = strings.TrimSuffix(d.terms[i][inner], "requests") + strings.TrimPrefix(term, "for ")
		default:
			d.terms[i] = append(d.terms[i], term)
		}
	}
}

// writeTerms writes the conditions into their blocks, or into the note if all of many blocks have the same.
func (d *blockDiagram) writeTerms() {
	const many = 4
	var texts []string
	for _, terms := range d.terms {
		texts = append(texts, strings.Join(terms, ", "))
	}
	if len(texts) == d.blockCount && len(texts) >= many && len(lists.Unique(texts)) == 1 {
		d.out.addNote("All blocks: " + texts[0] + ".")
		clear(d.terms)
	}
	for i, terms := range d.terms {
		for _, term := range terms {
			d.out.Nodes[i].addFinding(term)
		}
	}
}

// attachUncovered adds in series what the redundancy of a gate does not cover: the dependencies that all its branches
// need, and the bad deploys in a standby, which cause no failover. onTerms has those dependencies that are needed only on
// some condition. They count as in series only until the end of the gate.
func (d *blockDiagram) attachUncovered(gate int, ends []Edge) (newEnds []Edge, onTerms []int) {
	for shared := d.sharedNeeds(gate); len(shared) > 0; shared = d.sharedNeeds(gate) {
		next := slices.MinFunc(shared, byTerms)
		if len(next.terms) == 0 {
			ends = d.attach(next.node, ends)
		} else {
			first := len(d.out.Nodes)
			ends = d.attachAside(next.node, ends)
			for _, term := range next.terms {
				d.addTerm(first, term)
			}
			onTerms = append(onTerms, next.node)
		}
		d.inSeries[next.node] = true
	}
	if d.nodes[gate].Kind == model.Standby {
		ends = d.attachDeploys(gate, ends)
	}
	return ends, onTerms
}

// attachDeploys adds a block for the bad deploys in the members of a standby, unless redundancy within a member hides
// them.
func (d *blockDiagram) attachDeploys(standby int, ends []Edge) []Edge {
	passesFailures := func(node int) bool {
		n := &d.nodes[node]
		return !d.inSeries[node] && n.Kind != model.Else && (n.Kind != model.AtLeast || n.K == len(n.Children))
	}
	isExposed := map[string]bool{}
	for _, node := range d.reachable(standby, passesFailures) {
		isExposed[d.nodes[node].Name] = !d.inSeries[node]
	}
	isPlain := func(node int) bool {
		return slices.Contains([]model.NodeKind{model.Standby, model.Service, model.Series, model.Called}, d.nodes[node].Kind)
	}
	isAlwaysNeeded := map[string]bool{}
	for _, node := range d.reachable(standby, isPlain) {
		isAlwaysNeeded[d.nodes[node].Name] = true
	}
	lines := []string{"not covered by failover"}
	var candidates, events []event
	for i := range d.System.Deploys {
		candidates = append(candidates, eventOf(d.System.DeploysEvent(&d.System.Deploys[i])))
	}
	for _, c := range d.causes {
		candidates = append(candidates, eventOfCost(c))
	}
	var services []string
	for _, e := range candidates {
		if service := d.subjectsOf(e)[0]; e.cause == model.DeploysCause && isExposed[service] && !d.uncovered[e] {
			d.uncovered[e] = true
			if !isAlwaysNeeded[service] {
				lines = append(lines, "some have a limited effect")
			}
			events = append(events, e)
			services = append(services, d.arrayLabel(service, d.declaredIn(service)))
		}
	}
	if events == nil {
		return ends
	}
	const maxListed = 2
	name := lists.Join(lists.Unique(services), maxListed)
	box := Node{ID: "deploys in " + d.nodes[standby].Name, Name: name, Kind: Part, Parent: noParent}
	for _, line := range append(kindsOf(events), lists.Unique(lines)...) {
		box.addFinding(line)
	}
	d.assignCauses(&box, events...)
	return d.block(box, ends)
}

// reachable lists root and the model nodes below it, each before its children. It enters only the nodes that pass.
func (b *builder) reachable(root int, passes func(node int) bool) []int {
	nodes := []int{root}
	seen := map[int]bool{root: true}
	for k := 0; k < len(nodes); k++ {
		if !passes(nodes[k]) {
			continue
		}
		for _, child := range b.nodes[nodes[k]].Children {
			if !seen[child] {
				seen[child] = true
				nodes = append(nodes, child)
			}
		}
	}
	return nodes
}
