package lower

import (
	"testing"

	"nines/model"
)

// The errors along a request add up, and any other way to fail a try counts as certain.
func TestMostRetried(t *testing.T) {
	g := newTestGraph()
	leaf := func(name string, errors float64) int {
		p := model.NewPart(name, crash(1000, 10))
		p.Template = name
		g.ErrorRates[name] = model.ProbOf(errors)
		return g.addLeaf(p)
	}
	call := func(callee int, c model.Call) int {
		n := model.NewNode(model.Called, callee)
		n.Call = &c
		return g.add(n, model.Pos{})
	}
	low, high, half := leaf("low", 0.01), leaf("high", 0.02), leaf("half", 0.6)
	silent := g.addLeaf(model.NewPart("silent", hidden(model.FailSilent, 1000, 10, 10)))
	checked := g.addGroup(model.Pool, low)
	g.sys.Nodes[checked].Health = &model.Health{}
	g.ErrorRates["own"] = model.ProbOf(0.04)
	own := g.addCaller("own", low, high)
	outer := g.addCaller("own", own)
	g.innerOf = map[int]int{outer: own}
	for name, test := range map[string]struct {
		members, routes []int
		want            float64
	}{
		"the worst member":    {members: []int{low, high, low}, want: 0.02},
		"a service":           {members: []int{own}, want: 0.07},
		"a wrapped service":   {members: []int{outer}, want: 0.07},
		"two calls":           {members: []int{g.addCaller("twice", high, high)}, want: 0.04},
		"more than all":       {members: []int{g.addCaller("all", half, half)}, want: 1},
		"a plain call":        {members: []int{call(low, model.Call{Network: model.None})}, want: 0.01},
		"a timeout":           {members: []int{call(low, model.Call{Network: model.None, Timeout: 1})}, want: 1},
		"a silent failure":    {members: []int{silent}, want: 1},
		"a health check":      {members: []int{checked}, want: 1},
		"routes of failovers": {members: []int{low}, routes: []int{low}, want: 1},
	} {
		group := &BalancedGroup{Counting: g.addGroup(model.AtLeast, test.members...), Routes: test.routes}
		if got := g.mostRetried(group); !isNear(got, test.want) {
			t.Errorf("%s: got %g, want %g", name, got, test.want)
		}
	}
}

// In the worst case, each of the 2% of requests whose first try fails uses all retries, one for each other member at most.
func TestUnfollowedTries(t *testing.T) {
	const members = maxRetriedPlainMembers + 1
	for _, test := range []struct {
		lean  Lean
		retry int
		want  float64
	}{
		{Usual, 3, 1},
		{Worst, 3, 1.06},
		{Worst, 2 * members, 1 + 0.02*(members-1)},
	} {
		g := newTestGraph()
		g.Assumed.Lean = test.lean
		p := model.NewPart("pod", crash(1000, 10))
		p.Template = "pod"
		g.ErrorRates["pod"] = model.ProbOf(0.02)
		var services []int
		for _, pod := range g.addLeaves(members, p) {
			call := model.NewNode(model.Called, pod)
			call.Call = &model.Call{Network: model.None, Errors: model.ProbOf(0.02)}
			services = append(services, g.addCaller("member", g.add(call, model.Pos{})))
		}
		node := g.addGroup(model.AtLeast, services...)
		group := &BalancedGroup{Counting: node, Node: node, Retry: test.retry, Rotation: &Rotation{}}
		g.BalancedGroups = append(g.BalancedGroups, group)
		g.traffic.Rotations = map[int]*Rotation{node: group.Rotation}
		if got := g.unfollowedTries(node); !isNear(got, test.want) {
			t.Errorf("%+v: got %g", test, got)
		}
	}
}
