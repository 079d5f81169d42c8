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
