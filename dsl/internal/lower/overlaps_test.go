package lower

import (
	"testing"

	"nines/model"
	"nines/model/dist"
)

// Each fault of the other two members lasts 30 seconds, and they return after half of the ejection time on average.
func TestOverlapAddsUpOtherMembers(t *testing.T) {
	g := newTestGraph()
	first := g.addLeaf(model.NewPart("a", crash(500, 30)))
	pool := g.addGroup(model.Pool, first, g.addLeaf(model.NewPart("b", crash(1000, 30))), g.addLeaf(model.NewPart("c", crash(4000, 30))))
	g.sys.Nodes[pool].K = 1
	got := g.overlapNeeded(watcher{node: pool, health: &model.Health{Eject: 20}}, watchedPart{part: first})
	const rate = 1.0/1000 + 1.0/4000
	if !isNear(got.rate, rate) || !isNear(got.down, (30+10)*rate) || got.failures != 2 {
		t.Errorf("got %+v, want two failures at the rate %g that last 40s", got, rate)
	}
}

// A part cannot fail while it is down, so each further second of a fault removes the share 1/MTTF of the faults.
func TestLongerFaultsAreRarer(t *testing.T) {
	g := newTestGraph()
	p := model.NewPart("a", crash(5000, 30))
	p.IsComponent = true
	part := g.addLeaf(p)
	w := watcher{node: g.addGroup(model.Pool, part), health: &model.Health{Eject: 20}}
	all := g.returnDeviations(watchedPart{part: part}, w)
	if len(all) != 2 {
		t.Fatalf("got %d deviations, want 2", len(all))
	}
	if _, got := all[1].outage(0); !isNear(got, all[0].seconds/5000) {
		t.Errorf("got %g, want %g", got, all[0].seconds/5000)
	}
}

// Each fault lasts just as long as it is tolerated, so the blurred end decides whether it is an outage.
func TestHarmOfStepsFollowsFailureRate(t *testing.T) {
	g := newTestGraph()
	m := crash(5000, 600)
	m.Repair = dist.Fixed{Time: 600}
	p := model.NewPart("a", m)
	p.Declared = p.Modes
	pool := g.addGroup(model.Pool, g.addLeaf(p))
	g.sys.Nodes[pool].Health = &model.Health{}
	g.sys.Nodes[pool].Health.Check.Every = 10
	if got := g.harmOfSteps(g.sys, pool, exposure{requests: 1, chance: 1, tolerated: 600}).Outages; !isNear(got, 1.0/5000) {
		t.Errorf("got %g outages per second, want one for each fault", got)
	}
}
