package montecarlo

import (
	"cmp"
	"slices"

	"nines/model"
)

// A graph is the structure of a system with its edges turned round, so that a
// change can be followed upwards.
type graph struct {
	st     *model.Structure
	nodes  []node
	places []place // of the parts
	loops  [][]int // of each component: its nodes; nil if it is no dependency cycle

	periods []period // of the week
	loaded  []int32  // nodes

	delivered []int32 // of each node: what it would be if no call were lost on its way, itself if none can be
}

// A node repeats what is used most of its rule.
type node struct {
	kind      model.NodeKind
	timed     bool // it has a state of its own
	selects   bool // it answers what its active members do
	loaded    bool // requests may be more than it carries
	component int32
	rank      int32 // its place in the order of the components
	deploys   int32 // of a service, or model.None
	parents   []edge
	targets   []int32    // indices of System.Targets
	through   model.Prob // of a call
	rule      *model.Node
}

// A place is where a part stands.
type place struct {
	in      int32 // the domain it is in, or model.None
	counted bool  // one group alone looks at it
	group   edge
	causes  []int32 // parts that take it down with them
	leaves  []int32 // nodes that stand for it
	inside  []int32 // parts that go down with it
}

// An edge leads from a node to one that depends on it.
type edge struct {
	node      int32
	component int32 // of the node
	link      link
}

type link uint8

const (
	hard   link = iota // its outcome and whether it is full count
	soft               // only whether it is full
	member             // of a group, which goes by the condition of the part
	front              // a cache whose answers decide on the load, or what decides on who is joined
)

func newGraph(sys *model.System) *graph {
	sys, delivered := withDelivered(sys)
	st := model.NewStructure(sys)
	g := &graph{st: st, nodes: make([]node, len(sys.Nodes)), loops: make([][]int, len(st.Components)), delivered: delivered, periods: newPeriods(st)}
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		g.nodes[i] = node{
			kind: n.Kind, timed: sys.Timed(i), selects: sys.Stacked(i), loaded: n.Loads != nil, component: int32(st.Component[i]),
			deploys: model.None, rule: n,
		}
		if n.Loads != nil {
			g.loaded = append(g.loaded, int32(i))
		}
		if n.Kind == model.Service {
			g.nodes[i].deploys = int32(n.Deploys)
		}
	}
	for i := range sys.Nodes {
		if call := sys.Nodes[i].Call; call != nil {
			g.nodes[i].through = sys.Through(call)
		}
		g.link(i)
	}
	for i := range sys.Parts {
		g.places = append(g.places, place{in: int32(sys.Parts[i].Place), causes: toInt32(sys.Parts[i].Causes), leaves: toInt32(st.Places[i]), inside: toInt32(st.Inside[i])})
	}
	for t, target := range sys.Targets {
		node, sent := &g.nodes[target.Node], &g.nodes[delivered[target.Node]]
		if node.targets = append(node.targets, int32(t)); sent != node {
			sent.targets = append(sent.targets, int32(t))
		}
	}
	for i := range g.places {
		at := &g.places[i]
		if len(at.leaves) != 1 || len(at.inside) > 0 {
			continue
		}
		leaf := &g.nodes[at.leaves[0]]
		if at.counted = len(leaf.parents) == 1 && leaf.parents[0].link == member && leaf.targets == nil; at.counted {
			at.group = leaf.parents[0]
		}
	}
	rank := int32(0)
	for c, nodes := range st.Components {
		for _, n := range nodes {
			g.nodes[n].rank, rank = rank, rank+1
		}
		if st.Cyclic(c) {
			g.loops[c] = nodes
		}
	}
	return g
}

// withDelivered adds to a system a second copy of each node that depends on a
// call which may be lost on its way, in which none is: it says whether a target
// is up and full, the first one what its requests get. Loads are those with
// losses in both.
func withDelivered(sys *model.System) (*model.System, []int32) {
	delivered := make([]int32, len(sys.Nodes))
	users := make([][]int, len(sys.Nodes))
	var lossy []int
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		delivered[i] = int32(i)
		if n.Kind == model.Called {
			if through := sys.Through(n.Call); through.P > 0 && through.Q > 0 {
				lossy = append(lossy, i)
			}
		}
	}
	if len(lossy) == 0 {
		return sys, delivered
	}
	for i := range sys.Nodes {
		for _, child := range slices.Concat(sys.Nodes[i].Children, sys.Nodes[i].Uses) {
			users[child] = append(users[child], i)
		}
	}
	whole := *sys
	whole.Nodes = slices.Clone(sys.Nodes)
	for todo := slices.Clone(lossy); len(todo) > 0; {
		i := todo[len(todo)-1]
		if todo = todo[:len(todo)-1]; delivered[i] == int32(i) {
			delivered[i] = int32(len(whole.Nodes))
			whole.Nodes = append(whole.Nodes, sys.Nodes[i])
			todo = append(todo, users[i]...)
		}
	}
	for _, i := range lossy {
		whole.Nodes[delivered[i]].Kind, whole.Nodes[delivered[i]].Call = model.Series, nil
	}
	copies := func(nodes []int) []int {
		nodes = slices.Clone(nodes)
		for k, child := range nodes {
			nodes[k] = int(delivered[child])
		}
		return nodes
	}
	for i := len(sys.Nodes); i < len(whole.Nodes); i++ {
		n := &whole.Nodes[i]
		n.Children, n.Uses = copies(n.Children), copies(n.Uses)
		delivered = append(delivered, int32(i))
	}
	for i := range sys.Nodes {
		if n := &whole.Nodes[i]; n.Kind == model.Tolerant && delivered[i] != int32(i) { // which goes by what is not lost
			n.Uses = copies(n.Children)
		}
	}
	return &whole, delivered
}

func toInt32(xs []int) []int32 {
	out := make([]int32, len(xs))
	for i, x := range xs {
		out[i] = int32(x)
	}
	return out
}

// link adds node i to the parents of its children. What a node with a state of
// its own answers is told by its module, or which of them are active.
func (g *graph) link(i int) {
	n := g.nodes[i].rule
	for _, cache := range n.Caches() {
		g.nodes[cache].parents = append(g.nodes[cache].parents, edge{int32(i), g.nodes[i].component, front})
	}
	if g.nodes[i].timed && !g.nodes[i].selects {
		return
	}
	kind := hard
	if n.Over != nil {
		kind = front
		for _, leaf := range g.st.System.Networks[n.Over.Network].Leaves() {
			g.nodes[leaf].parents = append(g.nodes[leaf].parents, edge{int32(i), g.nodes[i].component, front})
		}
	}
	if n.Kind.IsGroup() && n.Over == nil && !g.nodes[i].selects {
		kind = member
	}
	for _, child := range n.Children {
		g.nodes[child].parents = append(g.nodes[child].parents, edge{int32(i), g.nodes[i].component, kind})
	}
	if kind = soft; n.Kind == model.Tolerant {
		kind = front
	}
	for _, child := range n.Uses {
		g.nodes[child].parents = append(g.nodes[child].parents, edge{int32(i), g.nodes[i].component, kind})
	}
}

// cone is what the shares of a node can depend on.
type cone struct {
	nodes, parts, deploys []int // the parts with the domains around them
}

func (g *graph) cone(from int) *cone {
	sys, c := g.st.System, &cone{nodes: []int{from}}
	seen := map[int]bool{from: true}
	for i := 0; i < len(c.nodes); i++ {
		n := &sys.Nodes[c.nodes[i]]
		if n.Kind == model.Leaf {
			c.parts = append(c.parts, sys.WithEnclosing(n.Part)...)
		}
		if n.Kind == model.Service && n.Deploys != model.None {
			c.deploys = append(c.deploys, n.Deploys)
		}
		for k, child := range sys.Dependencies(c.nodes[i]) {
			if used := k - len(n.Children); !seen[child] && (used < 0 || used >= len(n.Uses)) {
				seen[child], c.nodes = true, append(c.nodes, child)
			}
		}
	}
	c.parts = distinct(c.parts)
	return c
}

// degrades says whether a node may not be full though all requests get ok: it has a fallback, a cache, a soft
// dependency, or a choice or bad deploys that concern no request.
func (g *graph) degrades(n int) bool {
	switch rule := g.nodes[n].rule; rule.Kind {
	case model.Else, model.Cached, model.Not:
		return true
	case model.Mix:
		return slices.ContainsFunc(rule.Shares, func(share model.Prob) bool { return share.P == 0 })
	case model.Service:
		return len(rule.Uses) > 0 || rule.Deploys != model.None && g.st.System.Deploys[rule.Deploys].Hits.P == 0
	}
	return false
}

func distinct[N cmp.Ordered](set []N) []N {
	slices.Sort(set)
	return slices.Compact(set)
}
