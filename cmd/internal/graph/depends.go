package graph

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// Depends shows who needs whom: the targets, and all that they need. The
// instances of a service are a line of it; members of an array are one node.
func Depends(s *Subject) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	for _, t := range s.Targets {
		b.visit(t.Node)
	}
	b.noteHidden(b.g)
	b.g.fold()
	b.addShareLines(b.g)
	return b.g, nil
}

// A builder makes the graph of a subject.
type builder struct {
	*Subject
	g       *Graph
	index   map[string]int    // nodes by ID
	before  *model.Evaluation // with nothing down
	after   *model.Evaluation // with the failed parts down, once detection, promotions and elections are over
	effects []model.Condition // of the parts then
	edges   map[Edge]bool

	results map[int][]int       // of Results: those of a node
	arrays  map[arrayOf][]int   // parts
	alike   [][]int             // for each part, the members of its array that the same things need
	crews   map[int]*model.Crew // of a part, the first
	shares  map[event][]float64 // of the downtime, by explanation
	singles map[event]bool      // single points of failure
}

// An arrayOf parts is known by their name without its number.
type arrayOf struct {
	name string
	kind model.PartKind
}

// An event is what downtime comes from, by the name and the cause of a model.Cost.
type event struct{ name, cause string }

func newBuilder(s *Subject) (*builder, error) {
	b := &builder{Subject: s, g: &Graph{Failed: len(s.Down) > 0}, index: map[string]int{}, edges: map[Edge]bool{}}
	b.buildIndexes()
	divided := func(x model.Explanation) bool { return len(x.Budget) > 0 }
	b.g.Heat = !b.g.Failed && slices.ContainsFunc(s.Explanations, divided)
	b.g.AtMissionEnd = slices.ContainsFunc(s.Explanations, func(x model.Explanation) bool { return x.At > 0 })

	own := make([]model.Condition, len(s.System.Parts))
	for _, p := range s.Down {
		own[p] = model.Down
	}
	b.effects = s.System.Effective(own, nil)
	st, live := model.NewStructure(s.System.Settled()), make([]int, len(s.System.Deploys))
	b.before = st.Evaluate(model.Snapshot{Conditions: make([]model.Condition, len(own)), Live: live})
	b.after = st.Evaluate(model.Snapshot{Conditions: own, Live: live})
	for i := range s.System.Nodes {
		if _, err := b.after.Shares(i); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// buildIndexes fills the lookup tables, which keep the time from growing with the square of the number of nodes.
func (b *builder) buildIndexes() {
	b.results = map[int][]int{}
	b.arrays = map[arrayOf][]int{}
	b.crews = map[int]*model.Crew{}
	b.shares, b.singles = map[event][]float64{}, map[event]bool{}
	for k := range b.Results {
		node := b.Results[k].Target.Node
		b.results[node] = append(b.results[node], k)
	}
	for i := range b.System.Parts {
		p := &b.System.Parts[i]
		alike := arrayOf{model.Array(p.Name), p.Kind}
		b.arrays[alike] = append(b.arrays[alike], i)
	}
	b.findAlike()
	for k := range b.System.Crews {
		for _, part := range b.System.Crews[k].Parts {
			if b.crews[part] == nil {
				b.crews[part] = &b.System.Crews[k]
			}
		}
	}
	for i := range b.Explanations {
		for _, c := range b.Explanations[i].Budget {
			e := event{c.Name, c.Cause}
			if b.shares[e] == nil {
				b.shares[e] = make([]float64, len(b.Explanations))
			}
			b.shares[e][i] += c.Share
		}
		for _, s := range b.Explanations[i].Singles {
			b.singles[event{s.Name, s.Cause}] = true
		}
	}
}

// names of parts.
func (b *builder) names(parts []int) []string {
	return lists.Map(parts, func(p int) string { return b.System.Parts[p].Name })
}

// parts of leaves.
func (b *builder) parts(leaves []int) []int {
	return lists.Map(leaves, func(leaf int) int { return b.System.Nodes[leaf].Part })
}

// up counts the parts that are up.
func (b *builder) up(parts []int) int {
	return len(lists.Filter(parts, func(p int) bool { return b.effects[p] == model.Up }))
}

func state(up, full bool) State {
	switch {
	case !up:
		return Down
	case !full:
		return Degraded
	}
	return Up
}

// node returns the node with an ID, made anew if there is none yet.
func (b *builder) node(id string, kind Kind) (index int, fresh bool) {
	if i, ok := b.index[id]; ok {
		return i, false
	}
	i := len(b.g.Nodes)
	b.index[id] = i
	b.g.Nodes = append(b.g.Nodes, Node{ID: id, Name: id, Kind: kind, Parent: -1})
	return i, true
}

// visit adds the graph node for a named node or a leaf of the structure, with all its dependencies, and returns its
// index.
func (b *builder) visit(node int) int {
	n := &b.System.Nodes[node]
	switch {
	case n.Kind == model.Leaf:
		return b.part(n.Part)
	case n.Kind == model.Service:
		return b.service(node)
	case groupNames[n.Kind] != "":
		return b.group(node)
	}
	i, fresh := b.node(n.Name, System)
	if fresh {
		b.result(i, node)
		b.children(i, n, Edge{})
	}
	return i
}

// need adds the edges from a graph node to a node of the structure; to its children if that has no name.
func (b *builder) need(from, node int, how Edge) {
	n := &b.System.Nodes[node]
	if n.Name == "" && n.Kind != model.Leaf && groupNames[n.Kind] == "" {
		b.children(from, n, how)
		return
	}
	how.From, how.To = from, b.visit(node)
	b.link(how)
}

// children adds edges to the children of n. Those that are nodes of its network are reached through the network's node.
func (b *builder) children(from int, n *model.Node, how Edge) {
	for i, c := range n.Children {
		if !b.viaNetwork(n, c) {
			b.need(from, c, edgeToChild(n, i, how))
		}
	}
	if n.Over != nil {
		how.From, how.To = from, b.network(n.Over.Network)
		b.link(how)
	}
}

// link adds an edge that is not there yet.
func (b *builder) link(e Edge) {
	if !b.edges[e] && e.From != e.To {
		b.edges[e] = true
		b.g.Edges = append(b.g.Edges, e)
	}
}

// viaNetwork reports whether a network leads to a child of n.
func (b *builder) viaNetwork(n *model.Node, child int) bool {
	return n.Kind == model.Connected && slices.Contains(b.System.Networks[n.Over.Network].Nodes, child)
}

// result writes into a graph node its state and, for a target, its availability and downtime; where nothing is
// repaired, its availability at the end of the mission.
func (b *builder) result(i, node int) {
	g := &b.g.Nodes[i]
	for _, k := range b.results[node] {
		r := &b.Results[k]
		ends := func(x model.Explanation) bool { return x.At > 0 && x.Target.Name == r.Target.Name }
		if k := slices.IndexFunc(b.Explanations, ends); k >= 0 {
			g.Lines = append(g.Lines, availability(b.Explanations[k].Down))
		} else if u, ok := r.Find(model.Unavailability); ok {
			g.down = u.Value
			lines := []string{availability(u.Value), quantity.ProseDuration(u.Value*r.Target.Year()) + " downtime per year"}
			if u.Method != model.Exact {
				lines = lists.Map(lines, quantity.Approx)
			}
			g.Lines = append(g.Lines, lines...)
		}
	}
	shares, _ := b.after.Shares(node) // checked by newBuilder
	most, _ := b.before.Shares(node)  // less than all where messages get lost
	full, _ := b.after.Full(node)
	g.State = state(shares.OK > 0, full && shares.OK >= most.OK)
}

// availability writes 1 - u, and counts the nines.
func availability(u float64) string {
	text := quantity.ShortShare(model.ProbOf(u).Not())
	if u > 0 && u < 1 {
		text += " · " + quantity.Nines(-math.Log10(u)) + " nines"
	}
	return text
}

// service adds a service. Its instances are a line of it; its share of the downtime
// is that of their failures, its own and its deploys.
func (b *builder) service(node int) int {
	n := &b.System.Nodes[node]
	i, fresh := b.node(n.Name, Service)
	if !fresh {
		return i
	}
	b.result(i, node)
	var replicas []int // other parts that the service owns are nodes of their own
	for _, c := range n.Children {
		child := &b.System.Nodes[c]
		if groupNames[child.Kind] != "" && child.Name == "" {
			if first := &b.System.Parts[b.System.Nodes[child.Children[0]].Part]; first.Owner == node {
				b.g.Nodes[i].Lines = append(b.g.Nodes[i].Lines, members(first.Template, child.K, len(child.Children))+b.downCount(child.Children))
				replicas = append(replicas, b.parts(child.Children)...)
				continue
			}
		}
		if child.Kind != model.Leaf || b.System.Parts[child.Part].Kind != model.ServiceItself {
			b.need(i, c, Edge{})
		}
	}
	for _, c := range n.Uses {
		b.need(i, c, Edge{Relation: Uses})
	}
	b.attribute(&b.g.Nodes[i], append(b.components(replicas), event{n.Name, "deploys"}, event{n.Name, "itself"})...)
	return i
}

// members describes n identical components, of which k are needed.
func members(name string, k, n int) string { return fmt.Sprintf("%s × %d", name, n) + needed(k, n) }

// needed says how many of n members are needed. It is empty if all of them are, or if k is 0.
func needed(k, n int) string {
	if k == 0 || k >= n {
		return ""
	}
	return fmt.Sprintf(", %d needed", k)
}

// membersOf counts the members of a group if they are identical, and lists their names otherwise.
func (b *builder) membersOf(parts []int) string {
	templates := lists.Unique(lists.Map(parts, func(p int) string { return b.System.Parts[p].Template }))
	if len(templates) == 1 {
		return members(templates[0], 0, len(parts))
	}
	return strings.Join(b.names(parts), ", ")
}

// downCount counts the leaves that are down.
func (b *builder) downCount(leaves []int) string {
	if down := len(leaves) - b.up(b.parts(leaves)); down > 0 {
		return fmt.Sprintf(", %d down", down)
	}
	return ""
}

// group adds a group. One without a name of its own takes that of its members.
func (b *builder) group(node int) int {
	n := &b.System.Nodes[node]
	if b.System.Stacked(node) {
		i, fresh := b.node(n.Name, Group)
		if fresh {
			b.result(i, node)
			b.g.Nodes[i].Lines = append(b.g.Nodes[i].Lines, fmt.Sprintf("standby, %d of %d active", max(n.K, 1), len(n.Children)))
			b.attribute(&b.g.Nodes[i], failovers(n.Name)...)
			b.children(i, n, Edge{})
			b.switches(i, n)
		}
		return i
	}
	parts := b.parts(n.Children)
	text := groupNames[n.Kind]
	id, name := n.Name, n.Name
	if name == "" {
		name = b.membersOf(parts)
		id = fmt.Sprintf("%s, %d", name, node)
	} else {
		text += ", " + b.membersOf(parts)
	}
	text += needed(n.K, len(parts)) + b.downCount(n.Children)
	i, fresh := b.node(id, Group)
	if !fresh {
		return i
	}
	b.g.Nodes[i].Name = name
	b.result(i, node)
	lines := append(b.g.Nodes[i].Lines, text)
	b.g.Nodes[i].Lines = append(lines, b.crew(parts[0])...)
	if n.Over != nil {
		b.link(Edge{From: i, To: b.network(n.Over.Network)})
	}
	g := &b.g.Nodes[i]
	if g.State == Up && b.up(parts) < len(parts) {
		g.State = Degraded
	}
	b.attribute(g, append(b.components(parts), failovers(n.Name)...)...)
	b.switches(i, n)
	return i
}

// failovers returns the causes of downtime that belong to the failovers of a group, including the time to detection.
func failovers(group string) []event {
	return []event{{name: group, cause: "takeover"}, {name: group + model.DetectionSuffix, cause: "takeover"}}
}

// switches draws edges from a standby to what its takeovers need.
func (b *builder) switches(i int, n *model.Node) {
	if n.Waiting != nil {
		for _, node := range n.Waiting.Needs {
			b.need(i, node, Edge{Relation: Uses, Label: "for failover"})
		}
	}
}

// part adds a part, or the array that it is a member of.
func (b *builder) part(part int) int {
	p := &b.System.Parts[part]
	kind := Part
	if p.Kind == model.Domain {
		kind = Domain
	}
	alike, id, name := b.alike[part], model.Array(p.Name), ""
	if n := len(alike); n < len(b.arrays[arrayOf{id, p.Kind}]) {
		id = b.System.Parts[alike[0]].Name
		name = model.JointName(b.names(alike))
		const few = 3 // members that are told by their names
		if name == "" && n <= few {
			name = strings.Join(b.names(alike), ", ")
		}
	}
	i, fresh := b.node(id, kind)
	if !fresh {
		return i
	}
	g := &b.g.Nodes[i]
	b.describe(g, alike)
	g.Lines = append(g.Lines, b.crew(part)...)
	if n := len(alike); n > 1 {
		g.Name = cmp.Or(name, members(model.Array(p.Name), 0, n))
		if g.State != Up {
			g.Lines = append(g.Lines, fmt.Sprintf("%d of %d down", n-b.up(alike), n))
		}
	}
	return i
}

// describe says what is known of the alike parts that a node stands for.
func (b *builder) describe(g *Node, parts []int) {
	first := &b.System.Parts[parts[0]]
	only := first.Kind == model.Domain && len(first.Modes) == 0 && first.Static == nil // that something is in
	if down, known := b.Own(parts[0]); known && !only && !first.Weekly() {
		g.Lines = append(g.Lines, availability(down))
	}
	up := b.up(parts)
	g.State = state(up > 0, up == len(parts))
	var events []event
	for _, part := range parts {
		p := &b.System.Parts[part]
		events = append(events, event{p.Name, p.Kind.Cause()})
	}
	b.attribute(g, events...)
}

// crew says who repairs a part together with others, and what takes it out by the calendar.
func (b *builder) crew(part int) (lines []string) {
	if c := b.crews[part]; c != nil {
		lines = append(lines, fmt.Sprintf("repair crew: %s × %d", c.Name, c.Size))
	}
	for _, m := range b.System.Maintenances {
		if !m.Inspects && slices.Contains(m.Takes, part) {
			lines = append(lines, "maintenance: "+m.Name)
		}
	}
	return lines
}

// components returns the events that parts fail.
func (b *builder) components(parts []int) []event {
	return lists.Map(parts, func(part int) event { return event{b.System.Parts[part].Name, "component"} })
}
