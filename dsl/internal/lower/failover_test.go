package lower

import (
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/logic"
)

// One member has failed, but still gets its share of the requests. Others have been removed before.
func TestSpreadOverRemaining(t *testing.T) {
	const many = maxSpreadMembers + 1
	for name, test := range map[string]struct {
		size, removed int
		isRough       bool
		lean          Lean
		lost          float64
	}{
		"a small group is exact":         {size: 5, removed: 3, lost: 1.0 / 2},
		"none removed":                   {size: many, lost: 1.0 / many},
		"one removed":                    {size: many, removed: 1, lost: 1.0 / (many - 1)},
		"two removed":                    {size: many, removed: 2, lost: 1.0 / (many - 2)},
		"the third is not followed":      {size: many, removed: 3, lost: 1.0 / (many - 2)},
		"the worst case of two is exact": {size: many, removed: 2, lean: Worst, lost: 1.0 / (many - 2)},
		"the worst case of three":        {size: many, removed: 3, lean: Worst, lost: 1},
		"a rough group follows one":      {size: 5, removed: 3, isRough: true, lost: 1.0 / 4},
		"and has no worst case":          {size: 5, removed: 3, isRough: true, lean: Worst, lost: 1.0 / 4},
	} {
		t.Run(name, func(t *testing.T) {
			g := newTestGraph()
			g.Assumed.Lean = test.lean
			f := &Failover{Routes: g.addLeaves(test.size, model.NewPart("route")), isRough: test.isRough}
			inRotation := g.addLeaves(test.size, model.NewPart("in rotation"))
			for _, leaf := range inRotation {
				f.removed = append(f.removed, g.add(model.NewNode(model.Not, leaf), model.Pos{}))
			}
			f.Mix = g.addMix(f.Routes...)
			g.Failovers = []*Failover{f}
			g.SpreadOverRemaining()
			g.checkServed(t, f.Mix, 1-test.lost, append(inRotation[:test.removed], f.Routes[test.size-1])...)
		})
	}
}

func TestMeanFailed(t *testing.T) {
	for name, test := range map[string]struct {
		part model.Part
		each float64
	}{
		"an availability": {part: model.NewStaticPart("a", model.ProbOf(0.75)), each: 0.25},
		"no repair":       {part: model.NewPart("a", permanent), each: 1},
		"two modes":       {part: model.NewPart("a", crash(1000, 10), hidden(model.FailSilent, 500, 3, 7)), each: 0.01 + 0.02},
		"only shocks":     {part: model.NewPart("a", model.Mode{Every: dist.Fixed{Time: model.PracticallyNever}})},
	} {
		g := newTestGraph()
		if got := g.meanFailed(g.addGroup(model.AtLeast, g.addLeaves(3, test.part)...)); !isNear(got, 3*test.each) {
			t.Errorf("%s: got %g, want %g", name, got, 3*test.each)
		}
	}
}

// A sharedPool has two members of 50 rps each, and a load of 200 rps.
type sharedPool struct {
	lean      Lean
	failovers int  // the callers that have a failover time
	hasOther  bool // a further caller has none
	isSilent  bool // the members can fail unnoticed
}

// served returns the share that the pool serves while its first member has failed, and still gets half of the requests
// of each failover.
func (p sharedPool) served(t *testing.T) float64 {
	t.Helper()
	g := newTestGraph()
	g.Assumed.Lean = p.lean
	member, condition := model.NewPart("pod", crash(1000, 10)), model.Down
	if p.isSilent {
		member, condition = model.NewPart("pod", hidden(model.FailSilent, 1000, 10, 10)), model.Lost
	}
	member.Capacity = 50
	members := g.addLeaves(2, member)
	routes := g.addLeaves(2, model.NewPart("route"))
	pool := g.addGroup(model.Pool, members...)
	g.sys.Nodes[pool].Name = "web"
	g.sys.Nodes[pool].Loads = []model.Load{{Demand: 200}}
	var failovers []int
	for range p.failovers {
		failovers = append(failovers, g.addCaller("s", pool, g.addMix(routes...)))
	}
	g.sys.Targets = []model.Target{{Node: failovers[0]}}
	if p.hasOther {
		g.sys.Targets = append(g.sys.Targets, model.Target{Node: g.addCaller("other", pool)})
	}
	g.removeMisroutedLoads(pool, failovers)

	state := everythingUp(g.sys)
	state.Conditions[members[0]] = condition
	state.Conditions[routes[0]] = model.Down
	shares, err := logic.Evaluate(model.NewStructure(g.sys), state).Shares(pool)
	if err != nil {
		t.Fatal(err)
	}
	return shares.OK
}

func TestMisroutedRequestsUseNoCapacity(t *testing.T) {
	for pool, want := range map[sharedPool]float64{
		{failovers: 1}:                              50.0 / 100,
		{failovers: 2}:                              50.0 / 200, // with several callers, the load stays
		{failovers: 1, hasOther: true}:              50.0 / 200,
		{failovers: 1, hasOther: true, lean: Worst}: 50.0 / 200,
		{failovers: 1, hasOther: true, lean: Best}:  50.0 / 100,
	} {
		if got := pool.served(t); !isNear(got, want) {
			t.Errorf("%+v: got %g, want %g", pool, got, want)
		}
	}
}

func TestCasesOfSharedPoolWithSilentMember(t *testing.T) {
	served := func(lean Lean) float64 { return sharedPool{failovers: 2, isSilent: true, lean: lean}.served(t) }
	if worst, usual, best := served(Worst), served(Usual), served(Best); worst >= usual || usual >= best {
		t.Errorf("the worst, usual and best case serve %g, %g and %g", worst, usual, best)
	}
}
