package simtest

import (
	"math/rand/v2"

	"nines/model"
	"nines/model/dist"
)

// A sketch builds random structures: parts in nested domains, groups of all kinds, fallbacks, mixes, and services that
// have deploys and may need each other.
type sketch struct {
	*Builder
	r      *rand.Rand
	simple []int // nodes that need no service
	nodes  []int // nodes that may be needed
}

// pick draws n elements of from, with replacement.
func (s *sketch) pick(from []int, n int) []int {
	var out []int
	for range n {
		out = append(out, from[s.r.IntN(len(from))])
	}
	return out
}

// RandomSystem returns a random structure in which most nodes are targets.
func RandomSystem(r *rand.Rand) *model.System {
	s := &sketch{Builder: NewBuilder(), r: r}
	for i := range 3 + r.IntN(8) {
		place := model.None
		if i > 0 && r.IntN(2) == 0 {
			place = r.IntN(i)
		}
		s.simple = append(s.simple, s.Leaf(s.Part(place, Stop(Day, Hour))))
	}
	for range r.IntN(4) {
		kind := []model.NodeKind{model.Pool, model.Quorum, model.Vote, model.BFT}[r.IntN(4)]
		n := 1 + r.IntN(4)
		leaves := s.pick(s.simple[:3], n)
		s.simple = append(s.simple, s.Group(kind, 1+r.IntN(n), r.IntN(3), leaves))
	}
	s.simple = append(s.simple, s.Standby(&model.Waiting{}, s.pick(s.simple[:3], 2)))
	s.simple = append(s.simple, s.Node(model.Node{
		Kind:     model.Quorum,
		K:        1,
		Elect:    dist.Fixed{},
		Children: s.pick(s.simple[:3], 2),
	}))
	s.simple = append(s.simple, s.Node(model.Node{Kind: model.Not, Children: s.pick(s.simple, 1)}))
	s.simple = append(s.simple, s.Node(model.Node{Kind: model.Tolerant, Tolerates: Hour, Children: s.pick(s.simple, 1)}))
	s.nodes = s.simple
	services := make([]int, 1+r.IntN(4))
	for i := range services {
		services[i] = s.Service(nil)
	}
	s.nodes = append(s.nodes, services...)
	for range 2 + r.IntN(6) {
		s.nodes = append(s.nodes, s.inner())
	}
	for _, n := range services {
		s.Sys.Nodes[n].Children = s.pick(s.nodes, 1+r.IntN(3))
		s.Sys.Nodes[n].Uses = s.pick(s.nodes, r.IntN(3))
		s.Sys.Nodes[n].UpAt = []float64{0, 0.5, 0.95}[r.IntN(3)]
		if r.IntN(3) == 0 {
			s.Deploys(n, 1/Day, dist.Fixed{Time: Hour}, dist.Fixed{Time: Hour}, []float64{0.1, 0.5, 1}[r.IntN(3)])
		}
	}
	s.load(services)
	s.wire(services[0])
	s.feedBack()
	buffered := s.Node(model.Node{Kind: model.Tolerant, Tolerates: Hour, Children: s.pick(s.nodes, 1)})
	s.nodes = append(s.nodes, buffered, s.Series(buffered, s.pick(s.nodes, 1)[0]))
	for i, n := range s.nodes {
		s.Target("", n)
		s.Sys.Targets[i].UpAt = []float64{0, 0, 0.3, 0.9}[r.IntN(4)]
	}
	return &s.Sys
}

// wire connects the first three parts by a network, and adds a quorum, a connectivity node and a call that use it. The
// given service then needs the quorum and the call.
func (s *sketch) wire(service int) {
	net := model.Network{Nodes: s.simple[:3]}
	for range 2 + s.r.IntN(2) {
		from := s.r.IntN(3)
		net.Links = append(net.Links, model.Link{Leaf: s.simple[s.r.IntN(3)], From: from, To: (from + 1) % 3})
	}
	net.Loss = model.ProbOf([]float64{0, 0.3, 1}[s.r.IntN(3)])
	s.Sys.Networks = []model.Network{net}
	call := s.Node(model.Node{Kind: model.Called, Children: s.pick(s.nodes, 1), Call: &model.Call{Retry: s.r.IntN(3)}})
	s.nodes = append(s.nodes, call)
	q := s.Node(model.Node{Kind: model.Quorum, K: 2, Children: s.simple[:3], Over: &model.Over{At: []int{0, 1, 2}}})
	c := s.Node(model.Node{Kind: model.Connected, Children: s.simple[1:3], Over: &model.Over{At: []int{1, 2}}})
	s.nodes = append(s.nodes, q, c)
	s.Sys.Nodes[service].Children = append(s.Sys.Nodes[service].Children, q, call)
}

// load adds a cache, gives random groups and services a demand behind that cache, and may give one part a common cause.
func (s *sketch) load(services []int) {
	cache := s.Group(model.Pool, 1, 0, s.pick(s.simple[:3], 2))
	s.nodes = append(s.nodes, cache)
	s.Sys.Parts[0].Capacity = 100
	s.Sys.Parts[1].Capacity = 30
	for i := range s.Sys.Nodes {
		n := &s.Sys.Nodes[i]
		group := n.Kind == model.Pool || n.Kind == model.Quorum || n.Kind == model.Standby || n.Kind == model.Vote
		if i == cache || !group && n.Kind != model.Service || s.r.IntN(2) == 0 {
			continue
		}
		n.Loads = []model.Load{{Demand: 40}, {Demand: 80, Fronts: []model.Front{{Cache: cache, Hit: model.ProbOf(s.r.Float64())}}}}
		if n.Kind != model.Pool {
			n.Capacity = 150 * s.r.Float64()
		}
	}
	for range 2 {
		hit := []float64{0, 0.7, 1}[s.r.IntN(3)]
		cached := s.Node(model.Node{
			Kind:     model.Cached,
			Children: []int{cache, s.pick(s.nodes, 1)[0]},
			Hit:      model.ProbOf(hit),
		})
		s.nodes = append(s.nodes, cached)
		n := s.pick(services, 1)[0]
		s.Sys.Nodes[n].Children = append(s.Sys.Nodes[n].Children, cached)
	}
	if last := len(s.Sys.Parts) - 1; s.r.IntN(2) == 0 && s.Sys.Parts[0].Place == model.None {
		s.Sys.Parts[last].Causes = []int{0}
	}
}

// inner adds a random series, fallback, mix or k-out-of-n node over the existing nodes.
func (s *sketch) inner() int {
	switch s.r.IntN(5) {
	case 0:
		return s.Series(s.pick(s.nodes, 1+s.r.IntN(3))...)
	case 1:
		two := s.pick(s.nodes, 2)
		return s.Fallback(two[0], two[1], []float64{0, 0.3, 1}[s.r.IntN(3)])
	case 2:
		p := s.r.Float64()
		return s.Node(model.Node{
			Kind:     model.Mix,
			Children: s.pick(s.nodes, 2),
			Shares:   []model.Prob{model.ProbOf(p), model.ProbOf(1 - p)},
		})
	}
	n := 1 + s.r.IntN(4)
	return s.AtLeast(1+s.r.IntN(n), s.pick(s.nodes, n)...)
}

// feedBack may add two services with a capacity that fall back to each other, so that their loads form a loop.
func (s *sketch) feedBack() {
	if s.r.IntN(2) == 0 {
		return
	}
	pair := []int{s.Service(s.pick(s.simple, 1)), s.Service(s.pick(s.simple, 1))}
	for i, node := range pair {
		other := pair[1-i]
		n := &s.Sys.Nodes[node]
		n.Capacity = 30 + 80*s.r.Float64()
		n.Loads = []model.Load{{Demand: 50}, {Demand: 50, Fronts: []model.Front{{Cache: other, Overflow: true}}}}
		s.nodes = append(s.nodes, node, s.Fallback(node, other, 1))
	}
}
