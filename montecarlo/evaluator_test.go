package montecarlo

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/graph"
)

// A sketch builds random structures: parts in nested domains, groups of all kinds, fallbacks, mixes, and services that
// have deploys and may need each other.
type sketch struct {
	*builder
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

// randomSystem returns a random structure in which most nodes are targets.
func randomSystem(r *rand.Rand) *model.System {
	s := &sketch{builder: newBuilder(), r: r}
	for i := range 3 + r.IntN(8) {
		place := model.None
		if i > 0 && r.IntN(2) == 0 {
			place = r.IntN(i)
		}
		s.simple = append(s.simple, s.leaf(s.part(place, stop(day, hour))))
	}
	for range r.IntN(4) {
		kind := []model.NodeKind{model.Pool, model.Quorum, model.Vote, model.BFT}[r.IntN(4)]
		n := 1 + r.IntN(4)
		leaves := s.pick(s.simple[:3], n)
		s.simple = append(s.simple, s.group(kind, 1+r.IntN(n), r.IntN(3), leaves))
	}
	s.simple = append(s.simple, s.standby(&model.Waiting{}, s.pick(s.simple[:3], 2)))
	s.simple = append(s.simple, s.node(model.Node{
		Kind:     model.Quorum,
		K:        1,
		Elect:    dist.Fixed{},
		Children: s.pick(s.simple[:3], 2),
	}))
	s.simple = append(s.simple, s.node(model.Node{Kind: model.Not, Children: s.pick(s.simple, 1)}))
	s.simple = append(s.simple, s.node(model.Node{Kind: model.Tolerant, Tolerates: hour, Children: s.pick(s.simple, 1)}))
	s.nodes = s.simple
	services := make([]int, 1+r.IntN(4))
	for i := range services {
		services[i] = s.service(nil)
	}
	s.nodes = append(s.nodes, services...)
	for range 2 + r.IntN(6) {
		s.nodes = append(s.nodes, s.inner())
	}
	for _, n := range services {
		s.sys.Nodes[n].Children = s.pick(s.nodes, 1+r.IntN(3))
		s.sys.Nodes[n].Uses = s.pick(s.nodes, r.IntN(3))
		s.sys.Nodes[n].UpAt = []float64{0, 0.5, 0.95}[r.IntN(3)]
		if r.IntN(3) == 0 {
			s.deploys(n, 1/day, dist.Fixed{Time: hour}, dist.Fixed{Time: hour}, []float64{0.1, 0.5, 1}[r.IntN(3)])
		}
	}
	s.load(services)
	s.wire(services[0])
	buffered := s.node(model.Node{Kind: model.Tolerant, Tolerates: hour, Children: s.pick(s.nodes, 1)})
	s.nodes = append(s.nodes, buffered, s.series(buffered, s.pick(s.nodes, 1)[0]))
	for i, n := range s.nodes {
		s.target("", n)
		s.sys.Targets[i].UpAt = []float64{0, 0, 0.3, 0.9}[r.IntN(4)]
	}
	return &s.sys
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
	s.sys.Networks = []model.Network{net}
	call := s.node(model.Node{Kind: model.Called, Children: s.pick(s.nodes, 1), Call: &model.Call{Retry: s.r.IntN(3)}})
	s.nodes = append(s.nodes, call)
	q := s.node(model.Node{Kind: model.Quorum, K: 2, Children: s.simple[:3], Over: &model.Over{At: []int{0, 1, 2}}})
	c := s.node(model.Node{Kind: model.Connected, Children: s.simple[1:3], Over: &model.Over{At: []int{1, 2}}})
	s.nodes = append(s.nodes, q, c)
	s.sys.Nodes[service].Children = append(s.sys.Nodes[service].Children, q, call)
}

// load adds a cache, gives random groups and services a demand behind that cache, and may give one part a common cause.
func (s *sketch) load(services []int) {
	cache := s.group(model.Pool, 1, 0, s.pick(s.simple[:3], 2))
	s.nodes = append(s.nodes, cache)
	s.sys.Parts[0].Capacity = 100
	s.sys.Parts[1].Capacity = 30
	for i := range s.sys.Nodes {
		n := &s.sys.Nodes[i]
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
		cached := s.node(model.Node{
			Kind:     model.Cached,
			Children: []int{cache, s.pick(s.nodes, 1)[0]},
			Hit:      model.ProbOf(hit),
		})
		s.nodes = append(s.nodes, cached)
		n := s.pick(services, 1)[0]
		s.sys.Nodes[n].Children = append(s.sys.Nodes[n].Children, cached)
	}
	if last := len(s.sys.Parts) - 1; s.r.IntN(2) == 0 && s.sys.Parts[0].Place == model.None {
		s.sys.Parts[last].Causes = []int{0}
	}
}

// inner adds a random series, fallback, mix or k-out-of-n node over the existing nodes.
func (s *sketch) inner() int {
	switch s.r.IntN(5) {
	case 0:
		return s.series(s.pick(s.nodes, 1+s.r.IntN(3))...)
	case 1:
		two := s.pick(s.nodes, 2)
		return s.fallback(two[0], two[1], []float64{0, 0.3, 1}[s.r.IntN(3)])
	case 2:
		p := s.r.Float64()
		return s.node(model.Node{
			Kind:     model.Mix,
			Children: s.pick(s.nodes, 2),
			Shares:   []model.Prob{model.ProbOf(p), model.ProbOf(1 - p)},
		})
	}
	n := 1 + s.r.IntN(4)
	return s.atLeast(1+s.r.IntN(n), s.pick(s.nodes, n)...)
}

// TestEvaluatorIsReference applies random changes to random structures. After each change, the incremental evaluator
// must agree with model.Structure on every node.
func TestEvaluatorIsReference(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var mixedSeen, loops, unsettled int
	systems := modeltest.Sample(50, 1000)
	for range systems {
		sys := randomSystem(r)
		g := graph.New(sys)
		for _, l := range g.Cycles {
			if l != nil {
				loops++
			}
		}
		ev := graph.NewEvaluator(g)
		for range 25 {
			for range 1 + r.IntN(2) {
				alter(ev, r)
			}
			ev.Propagate()
			seen, settled := compare(t, ev)
			mixedSeen += seen
			if !settled {
				unsettled++
				break
			}
		}
	}
	t.Logf("%d mixed values, %d cycles, %d unsettled", mixedSeen, loops, unsettled)
	if mixedSeen < systems || loops < systems/10 || unsettled > systems/10 {
		t.Errorf("seen %d mixed values, %d cycles, %d unsettled: the test is too weak", mixedSeen, loops, unsettled)
	}
}

// alter makes one random change to an input of the evaluator: the outcome of a stateful group, the share that has
// outlasted a tolerance, the number of live bad deploys, or the condition of a part.
func alter(ev *graph.Evaluator, r *rand.Rand) {
	if n := r.IntN(len(ev.Nodes)); ev.G.Nodes[n].HasOwnState {
		ev.SetGroup(n, model.Outcome(r.IntN(3)))
		return
	}
	if n := int32(r.IntN(len(ev.Nodes))); r.IntN(3) == 0 {
		for ; n >= 0; n-- { // find an original node, not its copy
			if ev.G.Nodes[n].Kind == model.Tolerant && !slices.Contains(ev.G.Lossless[:n], n) {
				ev.SetPassedShare(n, []float64{0, 0.2, 1}[r.IntN(3)])
				return
			}
		}
	}
	if n := len(ev.LiveDeploys); n > 0 && r.IntN(4) == 0 {
		d := r.IntN(n)
		delta := 1
		if ev.LiveDeploys[d] > 0 && r.IntN(2) == 0 {
			delta = -1
		}
		ev.SetLiveDeploys(d, ev.LiveDeploys[d]+delta)
		return
	}
	ev.SetPart(r.IntN(len(ev.OwnCondition)), []model.Condition{model.Up, model.Up, model.Stale, model.Lost, model.Wrong, model.Down}[r.IntN(6)])
}

// compare checks every node of the evaluator against model.Structure. It returns the number of nodes with a mixed
// outcome, and whether the reference reached a fixed point. If it did not, the evaluator must have failed too.
func compare(t *testing.T, ev *graph.Evaluator) (int, bool) {
	t.Helper()
	reference := ev.G.Structure.Evaluate(model.Snapshot{
		Conditions: ev.OwnCondition, Live: ev.LiveDeploys, Groups: ev.GroupOutcomes, Lasted: ev.PassedShares,
	})
	seen := 0
	for n := range ev.Nodes {
		sent := &ev.Nodes[ev.G.Lossless[n]]
		if sent.Value.Up(0) && !sent.Full && !slices.ContainsFunc(ev.G.HardDependencies(n).Nodes, ev.G.Degrades) {
			t.Fatalf("node %d %+v: plain, and up but not full", n, *ev.G.Nodes[n].Def)
		}
		want, err := reference.Shares(n)
		if err != nil {
			if !errors.Is(ev.Err, model.ErrUnsettled) {
				t.Fatalf("got %v, want %v", ev.Err, err)
			}
			return seen, false
		}
		full, err := reference.Full(n)
		got := ev.Nodes[n]
		if err != nil { // there is a fixed point only when losses are included
			return seen, false
		}
		if got.Value.Common == graph.Mixed {
			seen++
		}
		if distance(got.Value.Shares, want) > 1e-14 || sent.Full != full {
			t.Fatalf("node %d %+v: got %+v full %v, want %+v full %v\nparts %v live %v",
				n, *ev.G.Nodes[n].Def, got.Value, sent.Full, want, full, ev.OwnCondition, ev.LiveDeploys)
		}
	}
	for _, w := range (&engine.Program{Subsystem: &engine.Subsystem{Sys: ev.G.Structure.System}, Graph: ev.G}).NewObservers() {
		w.Read([]*graph.Evaluator{ev})
		if up, _ := reference.Up(model.Target{Node: int(w.Node), UpAt: w.UpAt}); w.Up != up {
			t.Fatalf("node %d %+v: got up %v, want %v at %g", w.Node, *ev.G.Nodes[w.Node].Def, w.Up, up, w.UpAt)
		}
	}
	if ev.Err != nil {
		t.Fatalf("got %v, want none", ev.Err)
	}
	return seen, true
}

// distance returns the sum of the absolute differences between two sets of shares.
func distance(a, b model.Shares) float64 {
	return math.Abs(a.OK-b.OK) + math.Abs(a.Wrong-b.Wrong) + math.Abs(a.None-b.None)
}
