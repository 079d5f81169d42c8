package graph

import (
	"cmp"
	"slices"

	"nines/model"
)

// A Graph is the dependency structure of a system with its edges reversed. With it, the simulator can follow a change
// of a [model.Part] up to the targets that the change affects.
//
// In a graph, "component" means a strongly connected component of nodes.
type Graph struct {
	Structure *model.Structure
	Nodes     []node
	Places    []place // by part
	cycles    [][]int // by component: its nodes if it is a dependency cycle, else nil

	loopInputs [][]int // by loop; see findLoopInputs

	Periods       []period // the periods of the week with constant loads
	NodesWithLoad []int32  // the nodes that have loads

	// Lossless maps each node to its copy in which no call is lost, or to itself if it has no copy. See
	// withLosslessCopies.
	Lossless []int32
}

// A node holds the parents of a model.Node, and copies of its most used properties.
type node struct {
	kind            model.NodeKind
	hasOwnState     bool  // it is a standby or electing quorum, and has a state of its own
	AnswersAsActive bool  // it is a standby of whole services, and answers as its active members do
	hasLoad         bool  // its load may exceed its capacity
	takesFeedback   bool  // its load comes from settling its loop
	loop            int32 // an index of Structure.Loops, or model.None
	Component       int32
	rank            int32 // its position when nodes are sorted by component
	deploys         int32 // for a service: the index of its deploys, or model.None
	Parents         []edge
	views           []int       // for a standby: the nodes that have the same active members; see model.System.Follows
	Targets         []int32     // indexes of System.Targets
	GetsThrough     model.Prob  // for a call: the probability that it is not lost in transit
	Def             *model.Node // the node's definition in the system
}

// A place says how a part is connected to the rest of the graph.
type place struct {
	Domain      int32   // the failure domain that contains it, or model.None
	OnlyCounted bool    // nothing depends on it except one group, such as a pool, which only counts its members
	Group       edge    // the edge to that group
	Causes      []int32 // the parts that take it down with them
	Leaves      []int32 // the nodes that represent it
	Inside      []int32 // the parts that go down with it
}

// An edge leads from a node to a parent that depends on it.
type edge struct {
	Node      int32 // the parent
	component int32 // the parent's component
	link      link
}

// A link says which changes of a node matter to its parent.
type link uint8

const (
	hard      link = iota // a hard dependency: its outcome matters, and whether it is degraded
	soft                  // a soft dependency: only whether it is fully working matters
	member                // a member of a group, which counts the conditions of its parts
	anyChange             // any change matters, as for a cache that decides the load, or a link of a network
)

// New returns the graph of sys, in which each node lists its parents and targets, and each part its leaves and
// failure domain. If calls can be lost in transit, the graph has further nodes; see withLosslessCopies.
func New(sys *model.System) *Graph {
	sys, losslessCopy := withLosslessCopies(sys)
	st := model.NewStructure(sys)
	g := &Graph{
		Structure: st,
		Nodes:     make([]node, len(sys.Nodes)),
		cycles:    make([][]int, len(st.Components)),
		Periods:   newPeriods(st),
		Lossless:  losslessCopy,
	}
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		g.Nodes[i] = node{
			kind:            n.Kind,
			hasOwnState:     sys.Timed(i),
			AnswersAsActive: sys.Stacked(i),
			hasLoad:         n.Loads != nil,
			Component:       int32(st.Component[i]),
			loop:            int32(st.LoopOf(i)),
			deploys:         model.None,
			Def:             n,
		}
		if loop := st.LoopOf(i); loop != model.None {
			g.Nodes[i].takesFeedback = slices.Contains(st.Loops[loop].Loaded, i)
		}
		if n.Loads != nil {
			g.NodesWithLoad = append(g.NodesWithLoad, int32(i))
		}
		if n.Kind == model.Service {
			g.Nodes[i].deploys = int32(n.Deploys)
		}
	}
	for i := range sys.Nodes {
		if call := sys.Nodes[i].Call; call != nil {
			g.Nodes[i].GetsThrough = sys.Through(call)
		}
		if original := sys.Follows(i); original != model.None {
			g.Nodes[original].views = append(g.Nodes[original].views, i)
		}
		g.link(i)
	}
	for i := range sys.Parts {
		g.Places = append(g.Places, place{
			Domain: int32(sys.Parts[i].Place),
			Causes: ToInt32(sys.Parts[i].Causes),
			Leaves: ToInt32(st.Places[i]),
			Inside: ToInt32(st.Inside[i]),
		})
	}
	for t, target := range sys.Targets {
		node := &g.Nodes[target.Node]
		node.Targets = append(node.Targets, int32(t))
		// A change in the lossless copy of the node affects the target too.
		if lossless := &g.Nodes[losslessCopy[target.Node]]; lossless != node {
			lossless.Targets = append(lossless.Targets, int32(t))
		}
	}
	g.findCountedParts()
	g.rankNodes()
	g.findLoopInputs()
	return g
}

// findCountedParts finds the parts that matter only as a member of one group, which just counts its members. For each
// such part, it sets OnlyCounted in g.Places, and stores the edge to that group there.
func (g *Graph) findCountedParts() {
	for i := range g.Places {
		if e, isOnly := g.onlyEdgeOf(i); isOnly && e.link == member {
			g.Places[i].OnlyCounted = true
			g.Places[i].Group = e
		}
	}
}

// onlyEdgeOf returns the edge to the one node that depends on part. isOnly is false if anything else does.
func (g *Graph) onlyEdgeOf(part int) (e edge, isOnly bool) {
	at := &g.Places[part]
	if len(at.Leaves) != 1 || len(at.Inside) > 0 {
		return edge{}, false
	}
	leaf := &g.Nodes[at.Leaves[0]]
	if len(leaf.Parents) != 1 || leaf.Targets != nil {
		return edge{}, false
	}
	return leaf.Parents[0], true
}

// CounterOf returns the node that alone depends on part, if it treats all its children alike. Otherwise it returns
// model.None.
func (g *Graph) CounterOf(part int) int32 {
	e, isOnly := g.onlyEdgeOf(part)
	if isOnly && (e.link == member || e.link == hard && g.Nodes[e.Node].kind == model.AtLeast) {
		return e.Node
	}
	return model.None
}

// rankNodes sets the rank of each node to its position when the nodes are sorted by strongly connected component. It
// also records the nodes of each dependency cycle in g.cycles.
func (g *Graph) rankNodes() {
	rank := int32(0)
	for c, nodes := range g.Structure.Components {
		for _, n := range nodes {
			g.Nodes[n].rank = rank
			rank++
		}
		if g.Structure.Cyclic(c) {
			g.cycles[c] = nodes
		}
	}
}

// withLosslessCopies separates outages from calls that are lost in transit. If a network loses 1% of the calls from
// shop to db, then 1% of the requests to shop fail, but shop has no outage.
//
// So each node that depends on such a call is evaluated twice. The original gives the share of requests that succeed.
// A copy, in which no call is lost, decides whether a target is up or degraded. Both have the same load.
//
// withLosslessCopies returns a system with these copies after the nodes of sys. It also returns the index of each
// node's copy, or the node's own index if it has no copy.
func withLosslessCopies(sys *model.System) (*model.System, []int32) {
	lossless := make([]int32, len(sys.Nodes))
	var lossy []int
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		lossless[i] = int32(i)
		if n.Kind == model.Called {
			through := sys.Through(n.Call)
			if through.P > 0 && through.Q > 0 { // some calls get through, and some do not
				lossy = append(lossy, i)
			}
		}
	}
	if len(lossy) == 0 {
		return sys, lossless
	}
	extended := *sys
	extended.Nodes = slices.Clone(sys.Nodes)
	// Copy the lossy calls and every node that depends on them.
	dependents := directDependents(sys)
	for todo := slices.Clone(lossy); len(todo) > 0; {
		i := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if hasCopy := lossless[i] != int32(i); !hasCopy {
			lossless[i] = int32(len(extended.Nodes))
			extended.Nodes = append(extended.Nodes, sys.Nodes[i])
			todo = append(todo, dependents[i]...)
		}
	}
	// In the copies, a call becomes a series of one child, which loses nothing.
	for _, i := range lossy {
		call := &extended.Nodes[lossless[i]]
		call.Kind = model.Series
		call.Call = nil
	}
	copies := func(nodes []int) []int {
		nodes = slices.Clone(nodes)
		for k, child := range nodes {
			nodes[k] = int(lossless[child])
		}
		return nodes
	}
	// Make the copies depend on copies. Each copy is also its own lossless copy.
	for i := len(sys.Nodes); i < len(extended.Nodes); i++ {
		n := &extended.Nodes[i]
		n.Children = copies(n.Children)
		n.Uses = copies(n.Uses)
		lossless = append(lossless, int32(i))
	}
	// A Tolerant node hides short outages of its child. It finds these outages in the child's lossless copy, so it must
	// be evaluated again when that copy changes. Record the copy in Uses, from which Graph.link makes the edge. In any
	// other node, Uses lists the soft dependencies.
	for i := range sys.Nodes {
		if n := &extended.Nodes[i]; n.Kind == model.Tolerant && lossless[i] != int32(i) {
			n.Uses = copies(n.Children)
		}
	}
	return &extended, lossless
}

// directDependents returns, for each node of sys, the nodes that have it as a hard or soft dependency.
func directDependents(sys *model.System) [][]int {
	dependents := make([][]int, len(sys.Nodes))
	for i := range sys.Nodes {
		for _, child := range slices.Concat(sys.Nodes[i].Children, sys.Nodes[i].Uses) {
			dependents[child] = append(dependents[child], i)
		}
	}
	return dependents
}

// ToInt32 returns a copy of xs with its elements converted to int32.
func ToInt32(xs []int) []int32 {
	out := make([]int32, len(xs))
	for i, x := range xs {
		out[i] = int32(x)
	}
	return out
}

// link adds node i to the parents of all nodes that it depends on. A standby or electing quorum gets no edges from its
// members, because the simulation sets its outcome directly. The exception is a standby of whole services, whose
// outcome follows that of its active members.
func (g *Graph) link(i int) {
	n := g.Nodes[i].Def
	addEdges := func(children []int, kind link) {
		for _, child := range children {
			e := edge{Node: int32(i), component: g.Nodes[i].Component, link: kind}
			g.Nodes[child].Parents = append(g.Nodes[child].Parents, e)
		}
	}
	feedsBack := func(front int) bool { return g.Structure.FeedsBack(i, front) }
	addEdges(slices.DeleteFunc(n.Caches(), feedsBack), anyChange)
	if g.Nodes[i].hasOwnState && !g.Nodes[i].AnswersAsActive {
		return
	}
	switch {
	case n.Over != nil: // the members communicate over a network
		addEdges(g.Structure.System.Networks[n.Over.Network].Leaves(), anyChange)
		addEdges(n.Children, anyChange)
	case n.Kind.IsGroup() && !g.Nodes[i].AnswersAsActive:
		addEdges(n.Children, member)
	default:
		addEdges(n.Children, hard)
	}
	if n.Kind == model.Tolerant { // withLosslessCopies has put the lossless copy of its child into Uses
		addEdges(n.Uses, anyChange)
	} else {
		addEdges(n.Uses, soft)
	}
}

// A dependencySet holds the indexes of everything that can affect the share of requests to a node that succeed.
type dependencySet struct {
	Nodes, Parts, Deploys []int // parts includes the enclosing failure domains
}

// HardDependencies returns the node with the index from, and all nodes that it depends on, directly or not. It does not
// follow soft dependencies. The result also lists the parts of these nodes, the failure domains around them, and the
// deploys of the services.
func (g *Graph) HardDependencies(from int) *dependencySet {
	sys := g.Structure.System
	c := &dependencySet{Nodes: []int{from}}
	seen := map[int]bool{from: true}
	for i := 0; i < len(c.Nodes); i++ {
		n := &sys.Nodes[c.Nodes[i]]
		if n.Kind == model.Leaf {
			c.Parts = append(c.Parts, sys.WithEnclosing(n.Part)...)
		}
		if n.Kind == model.Service && n.Deploys != model.None {
			c.Deploys = append(c.Deploys, n.Deploys)
		}
		// Dependencies lists the children, then the soft dependencies, then all others.
		for k, child := range sys.Dependencies(c.Nodes[i]) {
			isSoft := len(n.Children) <= k && k < len(n.Children)+len(n.Uses)
			if !seen[child] && !isSoft {
				seen[child] = true
				c.Nodes = append(c.Nodes, child)
			}
		}
	}
	c.Parts = Distinct(c.Parts)
	return c
}

// CanDegrade reports whether a node can be degraded although all its requests succeed.
//
// A negation is fully working whenever it is up, so it hides the health of the nodes below it. But if it splits the
// requests, as in `a or not(a)`, the alternatives may serve all of them although none is fully working.
func (g *Graph) CanDegrade(node int) bool {
	sys := g.Structure.System
	isNegation := func(n int) bool { return sys.Nodes[n].Kind == model.Not }
	splits := func(n int) bool { return isNegation(n) && !g.watchesRoute(n) && !sys.HasSingleOutcome(n) }
	seen := map[int]bool{node: true}
	for queue := []int{node}; len(queue) > 0; queue = queue[1:] {
		if g.degrades(queue[0]) || splits(queue[0]) {
			return true
		}
		for _, child := range sys.Nodes[queue[0]].Children {
			if !seen[child] && !isNegation(queue[0]) {
				seen[child] = true
				queue = append(queue, child)
			}
		}
	}
	return false
}

// watchesRoute reports whether the negation n is a condition of a load balancer, which is the same for all requests. Its
// first children lead to a route. A negation in the model's text can reach one only through a service.
func (g *Graph) watchesRoute(n int) bool {
	def := g.Nodes[n].Def
	for !def.IsRoute() && def.Kind != model.Service && len(def.Children) > 0 {
		def = g.Nodes[def.Children[0]].Def
	}
	return def.IsRoute()
}

// degrades reports whether node n can be degraded by its own rule although all its requests succeed. That is possible for:
//   - a fallback or a cache
//   - a mix with a branch that gets no requests
//   - a service that has a soft dependency, or whose bad deploys hit no requests
func (g *Graph) degrades(n int) bool {
	switch def := g.Nodes[n].Def; def.Kind {
	case model.Else, model.Cached:
		return true
	case model.Mix:
		return slices.ContainsFunc(def.Shares, func(share model.Prob) bool { return share.P == 0 })
	case model.Service:
		if len(def.Uses) > 0 {
			return true
		}
		return def.Deploys != model.None && g.Structure.System.Deploys[def.Deploys].Hits.P == 0
	}
	return false
}

// Distinct sorts set in place and returns it without duplicates.
func Distinct[N cmp.Ordered](set []N) []N {
	slices.Sort(set)
	return slices.Compact(set)
}
