package latency

import (
	"slices"
	"testing"

	"nines/model"
	"nines/model/logic"
)

// The nodes of testSystem after its three leaves.
const (
	poolNode = 3 + iota
	mixNode
	viewOfMix
	otherViewOfMix
)

// testSystem returns the events of a target that needs the given nodes.
func testSystem(needs ...int) *eventSystem {
	sys := &model.System{}
	for part := range 3 {
		sys.Parts = append(sys.Parts, model.NewPart("pod"))
		leaf := model.NewNode(model.Leaf)
		leaf.Part = part
		sys.Nodes = append(sys.Nodes, leaf)
	}
	pool := model.NewNode(model.Pool, 0, 1, 2)
	pool.K = 1
	mix := model.NewNode(model.Mix, 0, 1, 2)
	mix.Shares = []model.Prob{model.ProbOf(0.5), model.ProbOf(0.3), model.ProbOf(0.2)}
	view := mix
	view.View = &model.View{Of: mixNode}
	sys.Nodes = append(sys.Nodes, pool, mix, view, view, model.NewNode(model.Series, needs...))
	sys.Targets = []model.Target{{Node: len(sys.Nodes) - 1}}
	return newEventSystem(sys, &model.Requirement{Latency: &model.Latency{}})
}

// TestPredicates checks the share of requests for which a predicate is true, while the first of three parts has failed
// unnoticed. Predicate i says that part i fails the request.
func TestPredicates(t *testing.T) {
	balancer := &model.Balancer{Choice: mixNode, Starts: []int{0, 1, 2}}
	for name, test := range map[string]struct {
		predicate model.Predicate
		want      float64
	}{
		"the mix fails":          {predicate: model.Predicate{Kind: model.FailsAt, Node: mixNode}, want: 0.5},
		"it draws the last part": {predicate: model.Predicate{Kind: model.Draws, Node: mixNode, N: 2}, want: 0.2},
		"one of two parts fails": {predicate: model.Predicate{Kind: model.AtLeastOf, N: 1, Of: []int{0, 1}}, want: 1},
		"both fail":              {predicate: model.Predicate{Kind: model.AtLeastOf, N: 2, Of: []int{0, 1}}},
		"always":                 {predicate: model.Predicate{Kind: model.AtLeastOf}, want: 1},
		"two members answer":     {predicate: model.Predicate{Kind: model.Answering, Node: poolNode, N: 2}, want: 1},
		"three members answer":   {predicate: model.Predicate{Kind: model.Answering, Node: poolNode, N: 3}},
		"a start at the first":   {predicate: model.Predicate{Kind: model.StartsAt, Balancer: balancer}, want: 0.5},
		"a start at the second":  {predicate: model.Predicate{Kind: model.StartsAt, Balancer: balancer, N: 1}, want: 0.3},
	} {
		s := testSystem(poolNode, mixNode)
		s.latency.Predicates = []model.Predicate{{Kind: model.FailsAt, Node: 0}, {Kind: model.FailsAt, Node: 1}, test.predicate}
		node := s.nodeFor(2)
		state := logic.Snapshot{Conditions: []model.Condition{model.Lost, model.Up, model.Up}}
		if got, err := logic.Evaluate(model.NewStructure(s.System), state).Shares(node); err != nil || !isNear(got.OK, test.want) {
			t.Errorf("%s: got %g (error: %v), want %g", name, got.OK, err, test.want)
		}
	}
}

func TestBranchNeedsOneCopy(t *testing.T) {
	for _, test := range []struct {
		needs       []int
		isAmbiguous bool
	}{
		{needs: []int{mixNode}},
		{needs: []int{otherViewOfMix}},
		{needs: []int{viewOfMix, otherViewOfMix}, isAmbiguous: true},
	} {
		s := testSystem(test.needs...)
		if got := s.branchAt(mixNode); !slices.Contains(test.needs, got) || s.isAmbiguous != test.isAmbiguous {
			t.Errorf("%+v: got the node %d, and isAmbiguous is %t", test, got, s.isAmbiguous)
		}
	}
}
