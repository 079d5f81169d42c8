package simtest

import (
	"fmt"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// gates has a sample node of each kind. The children are the nodes of GateMembers: the leaves 0 to 3, the pool 4 and
// the lossy call 5.
var gates = map[model.NodeKind]model.Node{
	model.Leaf:    {Part: 0},
	model.Series:  {Children: []int{0, 4, 5}},
	model.AtLeast: {Children: []int{1, 4, 5}, K: 2},
	model.Else:    {Children: []int{4, 5}, Covers: model.ProbOf(0.7)},
	model.Mix:     {Children: []int{4, 5}, Shares: []model.Prob{model.ProbOf(0.3), model.ProbOf(0.7)}},
	model.Not:     {Children: []int{5}},
	model.Pool:    {Children: []int{0, 1, 2}, K: 1, Retry: 1},
	model.Quorum:  {Children: []int{0, 1, 2}, K: 2},
	model.Vote:    {Children: []int{0, 1, 2}, K: 2},
	model.BFT:     {Children: []int{0, 1, 2, 3}},
	model.Standby: {Children: []int{0, 3}, Waiting: &model.Waiting{
		Rate:     1,
		Detect:   Exponential(Hour),
		Switch:   Exponential(Hour),
		Succeeds: model.ProbOf(1),
	}},
	model.Service:   {Children: []int{4, 5}, Uses: []int{3}, UpAt: 0.5},
	model.Cached:    {Children: []int{4, 5}, Hit: model.ProbOf(0.8)},
	model.Connected: {Children: []int{0, 1}, Over: &model.Over{At: []int{0, 1}}},
	model.Called:    {Children: []int{4}, Call: &model.Call{}},
}

// GateMembers returns a builder with the children for gates. Its parts spend much of their time down, undetected, wrong
// or stale.
func GateMembers() *Builder {
	b := NewBuilder()
	b.One(Silent(20*Hour, 3*Hour, 2*Hour), Restart(30*Hour, 2*Hour, 3*Hour))
	b.One(Byzantine(25*Hour, 3*Hour, 2*Hour))
	b.One(Restart(20*Hour, 2*Hour, 3*Hour), Byzantine(40*Hour, 4*Hour, 2*Hour))
	b.One(Silent(30*Hour, 2*Hour, 3*Hour))
	for i := range b.Sys.Parts {
		b.Sys.Parts[i].Capacity = 50
	}
	b.Group(model.Pool, 1, 0, []int{0, 1})
	b.Node(model.Node{Kind: model.Called, Children: []int{2}, Call: &model.Call{Retry: 1}})
	b.Sys.Networks = []model.Network{{
		Nodes: []int{0, 1},
		Links: []model.Link{{Leaf: 3, From: 0, To: 1}},
		Loss:  model.ProbOf(0.2),
	}}
	return b
}

// ForEachGate runs check in a subtest for each kind of node, with and without overload. The system has one target,
// whose node is of that kind.
func ForEachGate(t *testing.T, check func(*testing.T, *model.System)) {
	for kind := range model.Missing {
		gate, known := gates[kind]
		// The solver supports tolerances only in part. See TestEvaluatorIsReference and TestTimeByFormula.
		if kind == model.Tolerant {
			continue
		}
		if !known {
			t.Errorf("there is no system with a node of kind %d", kind)
			continue
		}
		for _, loaded := range []bool{false, true} {
			if loaded && !kind.IsGroup() && kind != model.Service {
				continue
			}
			t.Run(fmt.Sprintf("%d loaded %v", kind, loaded), func(t *testing.T) {
				b, n := GateMembers(), gate
				n.Kind = kind
				if loaded {
					n.Loads = []model.Load{{Demand: 40}, {Demand: 80, Fronts: []model.Front{{Cache: 4, Hit: model.ProbOf(0.6)}}}}
					if kind != model.Pool {
						n.Capacity = 60
					}
				}
				node := b.Node(n)
				if kind == model.Service {
					b.Deploys(node, 0.1/Hour, Exponential(Hour), dist.Fixed{}, 0.4)
				}
				sys := b.Target("gate", node)
				sys.Targets[0].UpAt = n.UpAt
				if err := sys.Validate(); err != nil {
					t.Fatal(err)
				}
				check(t, sys)
			})
		}
	}
}
