package graph

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file puts the boxes of a dependency graph into frames. A frame is a failure domain with declarations inside it
// or services placed in it, or a copy of a service with dependencies of its own. No edge ends at a frame.

// declaredIn returns the name of the innermost failure domain in which a name is declared, or "".
func (b *builder) declaredIn(name string) string {
	for end := len(name) - 1; end > 0; end-- {
		if name[end] != '.' {
			continue
		}
		if _, found := b.domains[name[:end]]; found {
			return name[:end]
		}
	}
	return ""
}

// sharedScope returns the failure domain in which all the names are declared, or "".
func (b *builder) sharedScope(names []string) string {
	if len(lists.UniqueBy(names, b.declaredIn)) != 1 {
		return ""
	}
	return b.declaredIn(names[0])
}

// framePrefix precedes the name of a failure domain in the ID of its frame.
const framePrefix = "frame "

// addFrames puts each box into the frame of the failure domain in which it is declared.
func (b *builder) addFrames() {
	g := b.graph
	holders := holdersIn(g)
	boxes := len(g.Nodes)
	for i := range boxes {
		frame := b.addFrame(g.Nodes[i].scope, holders)
		g.Nodes[i].Parent = frame
	}
	for i := range boxes {
		if frame, found := b.nodeByID[framePrefix+g.Nodes[i].ID]; found {
			g.Nodes[i].Parent = frame
		}
	}
	b.frameServices()
	b.frameComponents(holders)
	b.nameDomains(holders)
}

// nameDomains makes a box outside the frames list the failure domains of its parts, if one of those has a frame.
func (b *builder) nameDomains(boxes holders) {
	hasFrame := func(domain string) bool {
		_, found := b.nodeByID[framePrefix+domain]
		return found
	}
	places := map[int][]string{} // by box
	for part := range b.System.Parts {
		domains := b.partNames(b.System.Enclosing(part))
		if domains == nil {
			continue
		}
		place := domains[max(0, slices.IndexFunc(domains, hasFrame))]
		for _, i := range boxes[b.System.Parts[part].Name] {
			places[i] = append(places[i], place)
		}
	}
	for i, domains := range places {
		if box := &b.graph.Nodes[i]; box.Parent == noParent && slices.ContainsFunc(domains, hasFrame) {
			box.alsoIn = domains
		}
	}
}

// frameServices turns the box of a failure domain into a frame around its callers, if they are all placed in it, as
// with `service shop in east`. The frame replaces their edges.
func (b *builder) frameServices() {
	g := b.graph
	isPlacement := func(e Edge) bool {
		service, domain := &g.Nodes[e.From], &g.Nodes[e.To]
		homes := b.partNames(b.ownParts(service.ID, model.Domain))
		return e.isPlain() && service.Kind == Service && service.Parent == noParent &&
			len(homes) == 1 && slices.Equal(homes, domain.names)
	}
	for i := range g.Nodes {
		domain := &g.Nodes[i]
		if domain.Kind != Domain || domain.Parent != noParent {
			continue
		}
		touches := func(e Edge) bool { return e.From == i || e.To == i }
		edges := lists.Filter(g.Edges, touches)
		if len(edges) == 0 || len(lists.Filter(edges, isPlacement)) < len(edges) {
			continue
		}
		for _, e := range edges {
			g.Nodes[e.From].Parent = i
		}
		g.Edges = slices.DeleteFunc(g.Edges, touches)
		b.nodeByID[framePrefix+domain.names[0]] = i
		if domain.State == Down {
			domain.Lines = nil // It would read "99.9 % down".
			domain.values = nil
			domain.addFinding("down")
		}
	}
}

// frameComponents moves a box without a frame into the innermost frame of frameServices that has all its parts.
func (b *builder) frameComponents(boxes holders) {
	g := b.graph
	around := map[int][]int{} // by box: the failure domains around all its parts, the innermost first
	for part := range b.System.Parts {
		if b.System.Parts[part].Kind == model.ServiceItself {
			continue
		}
		for _, i := range boxes[b.System.Parts[part].Name] {
			domains := b.System.Enclosing(part)
			if earlier, found := around[i]; found {
				domains = lists.Filter(domains, func(domain int) bool { return slices.Contains(earlier, domain) })
			}
			around[i] = domains
		}
	}
	for i, domains := range around {
		for _, name := range b.partNames(domains) {
			frame, found := b.nodeByID[framePrefix+name]
			if found && slices.Contains(boxes[name], frame) && g.Nodes[i].Parent == noParent {
				g.Nodes[i].Parent = frame
			}
		}
	}
}

// addFrame returns the frame of the named failure domain, adding it if necessary, or noParent for "". The frame shows
// the failures of the domain, unless one of the boxes does.
func (b *builder) addFrame(domain string, boxes holders) int {
	if domain == "" {
		return noParent
	}
	parent := b.addFrame(b.declaredIn(domain), boxes)
	i, created := b.findOrAddNode(framePrefix+domain, Domain)
	if created {
		frame := &b.graph.Nodes[i]
		b.setNames(frame, domain)
		frame.Parent = parent
		frame.State = stateOf(b.conditions[b.domains[domain]] == model.Up, true)
		if frame.State == Down {
			frame.addFinding("down")
		}
		if boxes[domain] == nil {
			frame.holds = []string{domain}
		}
	}
	return i
}

// placeCause moves the box of a cause into a frame, if each copy of that frame declares the cause. It reports whether
// it did.
func (b *builder) placeCause(box *Node) bool {
	byScope := lists.Group(box.inAllCopies, b.declaredIn)
	children := b.graph.Inside()
	for i, frame := range b.graph.Nodes {
		differs := func(names []string) bool {
			return len(names) != len(byScope[0]) || !slices.Contains(frame.inAllCopies, b.declaredIn(names[0]))
		}
		if children[i] != nil && len(frame.inAllCopies) == len(byScope) && !slices.ContainsFunc(byScope, differs) {
			box.Parent = i
			box.Name = b.labelOfAll(byScope[0], b.declaredIn(byScope[0][0]))
			return true
		}
	}
	return false
}

// scopeOf returns the name of the innermost frame around node i that is a part of its name, or "".
func (g *Graph) scopeOf(i int) string {
	n := &g.Nodes[i]
	for outer := n.Parent; outer != noParent && n.names != nil; outer = g.Nodes[outer].Parent {
		if names := g.Nodes[outer].names; names != nil && strings.HasPrefix(n.names[0]+".", names[0]+".") {
			return names[0]
		}
	}
	return ""
}

// localName returns the name of node i without the part that its frames show.
func (g *Graph) localName(i int) string {
	n := &g.Nodes[i]
	if n.names == nil {
		return n.Name
	}
	return nameWithin(n.names[0], g.scopeOf(i))
}

// nameWithin returns a name as it is written inside the failure domain scope. The copy site.web[1] of a service is
// "web" inside its own domain.
func nameWithin(name, scope string) string {
	if name == scope {
		return model.Array(name[strings.LastIndexByte(name, '.')+1:])
	}
	return strings.TrimPrefix(name, scope+".")
}

// isInside reports whether a node lies in a frame, directly or not.
func (g *Graph) isInside(node, frame int) bool {
	parent := g.Nodes[node].Parent
	return parent == frame || parent != noParent && g.isInside(parent, frame)
}

// outermostCopy returns the outermost of a frame and those around it that represents several copies, or noParent.
func (g *Graph) outermostCopy(frame int) int {
	outermost := noParent
	for ; frame != noParent; frame = g.Nodes[frame].Parent {
		if len(g.Nodes[frame].names) > 1 {
			outermost = frame
		}
	}
	return outermost
}
