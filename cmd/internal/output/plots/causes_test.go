package plots

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/model"
)

// TestBudgetBars checks that members of an array get separate bars if their shares of the downtime differ.
func TestBudgetBars(t *testing.T) {
	budget := []model.Cost{
		{Name: "site[1]", Cause: "domain", Share: 0.4}, {Name: "site[2]", Cause: "domain", Share: 0.4},
		{Name: "site[3]", Cause: "domain", Share: 0.1}, {Name: "site[4]", Cause: "domain", Share: 0.1},
	}
	x := model.Explanation{Down: 0.01, Result: model.Result{Budget: budget}, Singles: []model.Single{
		{Event: model.Event{Name: "site[1]", Cause: "domain", Probability: 0.004}},
		{Event: model.Event{Name: "site[2]", Cause: "domain", Probability: 0.004}},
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
	zone := model.Single{Event: model.Event{Name: "zone", Cause: "domain", Probability: 0.004}, Failing: 0.1}
	x := &model.Explanation{Singles: []model.Single{zone}}
	for name, want := range map[string]int{"zone": 1, "zone" + model.DetectionSuffix: 0} {
		if got, _ := summary.CountSinglePoints(x, model.Cost{Name: name, Cause: "domain"}); got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
}

// If one bar has only shares, all bars show shares, and the caption says so.
func TestComparisonNamesItsLabels(t *testing.T) {
	for _, m := range []model.Measure{model.Reliability, model.Outages, model.MTTF} {
		var list []Design
		for _, shareError := range []float64{0, 0.01} {
			v := model.Share(m, model.ProbOf(0.8))
			v.At = model.Year
			x := judge.NewFocused(model.Result{Values: []model.Value{v}}, judge.Focus{Measure: m})
			x.Budget = []model.Cost{{Name: "db", Cause: "component", Share: 1}}
			x.Error = shareError
			list = append(list, Design{System: &model.System{}, Focused: x})
		}
		g := FailureComparison(list)
		if !strings.Contains(g.Below, "share of a cause") || !strings.HasPrefix(g.Bars[0].Segments[0].Text, "100") {
			t.Errorf("%s: got %q and %+v", m, g.Below, g.Bars)
		}
	}
}

func TestAsInAlert(t *testing.T) {
	at := func(seconds, value float64) model.Value {
		return model.Value{Measure: model.Reliability, Method: model.Simulated, At: seconds, Value: value}
	}
	var story summary.Story
	story.System = &model.System{Targets: []model.Target{{Name: "s"}}}
	story.Verdicts = []model.Verdict{{Requirement: &model.Requirement{}, Status: model.Fail, Value: new(at(2, 0.76))}}
	if got := AsInAlert(story, "s", []model.Value{at(1, 0.9), at(2, 0.765)}); got[0].Value != 0.9 || got[1].Value != 0.76 {
		t.Errorf("got %+v", got)
	}
}

func TestSplitCopiesNote(t *testing.T) {
	for _, c := range []struct {
		db, first, second float64
		want              string
	}{{0.4, 0.35, 0.25, "60 %"}, {0.6, 0.25, 0.15, ""}, {0.08, 0.07, 0.02, ""}} {
		x := model.Explanation{}
		var rows []summary.CauseRow
		for i, share := range []float64{c.db, c.first, c.second} {
			cost := model.Cost{Name: []string{"db", "web[1]", "web[2]"}[i], Cause: model.ComponentCause, Share: share}
			x.Budget = append(x.Budget, cost)
			rows = append(rows, summary.CauseRow{Causes: []judge.Cause{judge.Subtotal([]model.Cost{cost})}})
		}
		if got := splitCopiesNote(&x, rows, summary.NamesIn()); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
