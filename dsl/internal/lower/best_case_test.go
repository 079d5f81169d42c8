package lower

import (
	"slices"
	"testing"

	"nines/model"
	"nines/model/logic"
)

// A service needs three things: db, which serves 80% of its load, queue, which serves 50%, and a call with 10% errors.
// A shortcut at db has the best case that the table of shortcuts gives it.
func TestBestCase(t *testing.T) {
	for _, test := range []struct {
		shortcut Shortcut
		isDown   bool // db
		want     float64
	}{
		{shortcut: rejectedByCallers, want: 0.5 * 0.9},
		{shortcut: rejectedByCallers, isDown: true, want: 0},
		{shortcut: overloadedStandby, isDown: true, want: 0.5 * 0.9},
		{shortcut: averagedErrors, want: 0.5},
		{shortcut: averagedTimeouts, want: 0.5},
		{shortcut: averagedErrors, isDown: true, want: 0},
	} {
		g := newTestGraph()
		addLoaded := func(capacity float64) int {
			p := model.NewPart("pod")
			p.Capacity = capacity
			pool := g.addGroup(model.Pool, g.addLeaf(p))
			g.sys.Nodes[pool].Loads = []model.Load{{Demand: 100}}
			return pool
		}
		db, queue := addLoaded(80), addLoaded(50)
		call := model.NewNode(model.Called, g.addCaller("api"))
		call.Call = &model.Call{Network: model.None, Errors: model.ProbOf(0.1)}
		service := g.addCaller("s", db, queue, g.add(call, model.Pos{}))

		best := g.bestCase([]Taken{{Shortcut: test.shortcut, Node: db}})
		state := everythingUp(best)
		if test.isDown {
			state.Conditions[0] = model.Down
		}
		if got, err := logic.Evaluate(model.NewStructure(best), state).Shares(service); err != nil || !isNear(got.OK, test.want) {
			t.Errorf("%+v: got %g (error: %v)", test, got.OK, err)
		}
		g.checkServed(t, service, 0.8*0.5*0.9) // the usual case stays as it is
	}
}

func TestBestCasesAreForUnknownErrors(t *testing.T) {
	g := newTestGraph()
	db := g.addLeaf(model.NewPart("db"))
	g.sys.Targets = []model.Target{
		{Node: db},
		{Node: db, Approximated: true, Error: model.ApproximationError{Known: true}},
		{Node: db, Approximated: true},
	}
	g.Taken = []Taken{{Shortcut: idleSenders, Node: db}, {Shortcut: longList, Node: model.None}}
	if got := g.BestCases(); got != nil {
		t.Errorf("got %+v, although one shortcut is recompiled and the other has no node", got)
	}
	g.Taken = []Taken{{Shortcut: longList, Node: db}}
	if got := g.BestCases(); len(got) != 1 || !slices.Equal(got[0].Targets, []int{2}) {
		t.Errorf("got %+v, want one case for the last target", got)
	}
}

// Without parts, a route is as good as its member, and another standby as its best member.
func TestRemoveEmptyStandbys(t *testing.T) {
	g := newTestGraph()
	leaf := g.addLeaf(model.NewPart("a"))
	up := g.addCaller("up")
	down := g.add(model.NewNode(model.Not, up), model.Pos{})
	route := g.add(FailoverRoute("down", down, up, 1), model.Pos{})
	empty := g.addGroup(model.Standby, down, up)
	withPart := g.addGroup(model.Standby, leaf, up)
	g.sys.Nodes[empty].Waiting = InstantFailover()
	g.sys.Nodes[withPart].Waiting = InstantFailover()
	removeEmptyStandbys(g.sys)
	g.checkServed(t, route, 0)
	g.checkServed(t, empty, 1)
	if g.sys.Nodes[withPart].Kind != model.Standby {
		t.Error("a standby with a part is gone")
	}
}
