package plots

import (
	"testing"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// TestBudgetBars checks that members of an array get separate bars if their shares of the downtime differ.
func TestBudgetBars(t *testing.T) {
	budget := []model.Cost{
		{Name: "site[1]", Cause: "domain", Share: 0.4}, {Name: "site[2]", Cause: "domain", Share: 0.4},
		{Name: "site[3]", Cause: "domain", Share: 0.1}, {Name: "site[4]", Cause: "domain", Share: 0.1},
	}
	x := model.Explanation{Down: 0.01, Result: model.Result{Budget: budget}, Singles: []model.Single{
		{Event: model.Event{Name: "site[1]", Cause: "domain"}}, {Event: model.Event{Name: "site[2]", Cause: "domain"}},
	}}
	b := Causes(Design{System: &model.System{}, Explanation: &x})
	if len(b.Rows) != 2 {
		t.Fatalf("got %+v", b.Rows)
	}
	large, small := b.Rows[0], b.Rows[1]
	if large.Bars[0].To != 0.008 || small.Bars[0].To != 0.002 || large.Bars[0].Tone != chart.Primary || small.Bars[0].Tone != chart.Secondary {
		t.Errorf("got %+v", b.Rows)
	}
}

// TestDetectionIsNoSinglePoint checks that a chart does not highlight the detection time of a zone whose loss also causes
// an overload.
func TestDetectionIsNoSinglePoint(t *testing.T) {
	zone := model.Single{Event: model.Event{Name: "zone", Cause: "domain"}, Failing: 0.1}
	x := &model.Explanation{Singles: []model.Single{zone}}
	for name, want := range map[string]int{"zone": 1, "zone" + model.DetectionSuffix: 0} {
		if got, _ := summary.CountSinglePoints(x, model.Cost{Name: name, Cause: "domain"}); got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
}
