package graph

import (
	"testing"

	"nines/model"
)

// TestDetectionTime checks that a component's share of the downtime includes the time to detect its failures.
func TestDetectionTime(t *testing.T) {
	var b model.Builder
	b.Report("shop", b.Static("db", model.ProbOf(0.99)))
	sys, err := b.System()
	if err != nil {
		t.Fatal(err)
	}
	causes := []model.Cost{
		{Name: "db", Cause: "component", Share: 0.75},
		{Name: "db" + model.DetectionSuffix, Cause: "component", Share: 0.25},
	}
	g, err := Depends(&Subject{
		System:       sys,
		Targets:      sys.Targets,
		Explanations: []model.Explanation{{Result: model.Result{Budget: causes}}},
		Own:          func(int) (float64, bool) { return 0, false },
	})
	if err != nil {
		t.Fatal(err)
	}
	db := g.Nodes[len(g.Nodes)-1]
	if db.Name != "db" || db.Share != 1 || g.Note != "" {
		t.Errorf("%s causes %g of the downtime with the note %q, want db to cause all of it", db.Name, db.Share, g.Note)
	}
}

// Replicas whose confidence intervals overlap get the same share.
func TestLevelShares(t *testing.T) {
	var x model.Explanation
	x.Budget = []model.Cost{
		{Name: "pump[1]", Cause: "component", Share: 0.5625, Down: 9, Low: 7, High: 11},
		{Name: "pump[2]", Cause: "component", Share: 0.4375, Down: 7, Low: 5, High: 9},
	}
	b := &builder{Subject: &Subject{Explanations: []model.Explanation{x}}, graph: &Graph{}}
	b.indexCauses()
	for _, c := range x.Budget {
		if got := b.shares[eventOfCost(c)]; got != 0.5 {
			t.Errorf("%s has the share %g, want 0.5", c.Name, got)
		}
	}
}

func TestMaintenanceKeepsItsShares(t *testing.T) {
	b := builderOf(t, subjectOf(t, "component a, b { fails every 30d repair 1h }  service s { needs a, b }",
		model.Cost{Name: "patch of a", Cause: model.MaintenanceCause, Share: 0.75, Down: 6, Low: 5, High: 7},
		model.Cost{Name: "patch of b", Cause: model.MaintenanceCause, Share: 0.25, Down: 2, Low: 1, High: 3}))
	if got := b.shares[event{"patch of a", model.MaintenanceCause}]; got != 0.75 {
		t.Errorf("got %v, want 0.75", got)
	}
}

func TestKindsOfCauses(t *testing.T) {
	for e, want := range map[event]struct{ isDeclared, isBadDeploy bool }{
		{"patch of db", model.MaintenanceCause}:          {isDeclared: true},
		{"maintenance of db", model.MaintenanceCause}:    {},
		{"db.maintenance of db", model.MaintenanceCause}: {},
		{"team", model.CrewCause}:                        {isDeclared: true},
		{"wan", model.MessagesCause}:                     {isDeclared: true},
		{"db", model.ComponentCause}:                     {},
		{"api", model.DeploysCause}:                      {isBadDeploy: true},
		{"api" + model.DropsSuffix, model.DeploysCause}:  {},
	} {
		if hasOwnDeclaration(cost(e.name, e.cause, 1)) != want.isDeclared || isBadDeploy(e) != want.isBadDeploy {
			t.Errorf("%v: want %+v", e, want)
		}
	}
}

func TestZonesShareBox(t *testing.T) {
	b := builderOf(t, subjectOf(t, `domain zone[2] { fails every 9y repair 1h }  component pod { fails every 30d repair 1h }
service s { runs pod x 2 in zone }`,
		cost("zone[1]", model.DomainCause, 0.5), cost("zone[2]", model.DomainCause, 0.2),
		cost("web[1]", model.ComponentCause, 0.2), cost("web[2]", model.ComponentCause, 0.1)))
	boxes := b.boxesFor(b.causes)
	if len(boxes) != 3 || boxes[0].Share != 0.7 || boxes[0].Kind != Domain || boxes[1].Kind != Part {
		t.Errorf("got %+v, want one box for the zones, and one for each component", boxes)
	}
}

func TestMainKind(t *testing.T) {
	deploys, itself := event{"s", model.DeploysCause}, event{"s", model.ItselfCause}
	for share, want := range map[float64]string{0.3: "bad deploys", 0.1: ""} {
		b := &builder{shares: map[event]float64{deploys: share, itself: 0.4 - share}}
		if got := b.mainKind(&Node{Share: 0.4, events: []event{itself, deploys}}); got != want {
			t.Errorf("with %v of 0.4: got %q, want %q", share, got, want)
		}
	}
}

func TestLargeCauseWithoutBox(t *testing.T) {
	for _, c := range []struct {
		share, largestBox float64
		finding, want     string
	}{
		{0.3, 0.2, "", "team causes 30 % of downtime, which is more than any box."},
		{0.3, 0.3, "", ""},
		{0.09, 0.05, "", ""},
		{0.3, 0.2, "Earlier.", "Earlier."},
	} {
		team := event{"team", model.CrewCause}
		g := &Graph{Caused: "downtime", Finding: c.finding, Nodes: []Node{{Share: c.largestBox}}}
		b := &builder{graph: g, shares: map[event]float64{team: c.share}}
		if b.noteCauses(g, withoutBox, []Node{{Name: "team", Share: c.share, events: []event{team}}}); g.Finding != c.want {
			t.Errorf("%+v: got %q", c, g.Finding)
		}
	}
}
