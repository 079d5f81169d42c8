package analyze

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

// TestCompareDesigns compares the service shop, which is down for 1 hour in 100 in the first design.
func TestCompareDesigns(t *testing.T) {
	rows := []struct {
		text         string
		lead         string
		service      string
		down         float64
		slos, others []int // the lines of the requirements
	}{
		{text: "service shop { fails every 99h repair 1h }", lead: "shop", service: "shop", down: 0.01},
		{
			text: `service shop { fails every 49h repair 1h }
				service mail { fails every 9h repair 1h }
				slo shop 90%
				slo mail 99%
				require shop.outages <= 999/y
				require shop.downtime <= 1h/y counting outages over 5m`,
			lead: "mail", service: "shop", down: 0.02, slos: []int{3, 6}, others: []int{4, 5},
		},
		{text: "service store { fails every 199h repair 1h }\nslo store 99%", lead: "store", service: "store", down: 0.005, slos: []int{2}},
	}
	var designs []Design
	for _, row := range rows {
		d := Design{Analyzer: analyzerOf(t, load.Stdin, row.text), Evaluation: &Evaluation{}}
		d.Targets = []string{row.service} // The view of the long outages is not selected.
		d.Evaluation.Subjects.Lead = row.lead
		for _, q := range d.System.Requirements {
			d.Evaluation.Verdicts = append(d.Evaluation.Verdicts, model.Verdict{Requirement: &q})
		}
		designs = append(designs, d)
	}
	list, err := CompareDesigns(t.Context(), designs, "shop")
	if err != nil || len(list) != len(rows) {
		t.Fatalf("got %d rows and %v", len(list), err)
	}
	linesOf := func(verdicts []model.Verdict) (lines []int) {
		for _, v := range verdicts {
			lines = append(lines, v.Requirement.Pos.Line)
		}
		return lines
	}
	for i, want := range rows {
		got := list[i]
		slos, others := linesOf(got.Verdicts), linesOf(got.Others)
		if got.Result.Target.Name != want.service || !slices.Equal(slos, want.slos) || !slices.Equal(others, want.others) {
			t.Errorf("design %d: got %s with SLOs %v and others %v, want %+v", i, got.Result.Target.Name, slos, others, want)
		}
		change := (want.down - rows[0].down) * model.Year
		if (got.Change == nil) != (i == 0) || i > 0 && math.Abs(got.Change.Value/change-1) > 1e-9 {
			t.Errorf("design %d: got the change %+v, want %g", i, got.Change, change)
		}
	}

	designs[2].Evaluation.Subjects.Lead = ""
	if _, err := CompareDesigns(t.Context(), designs, "shop"); err == nil {
		t.Error("got no error for a design with neither the service nor a lead")
	}
}

// A service that ends up down for good has no yearly downtime to compare.
func TestNoChangeOfDesignsThatEndDown(t *testing.T) {
	design := func(repair string) Design {
		return Design{Analyzer: analyzerOf(t, load.Stdin, "service s { fails every 99h "+repair+" }"), Evaluation: &Evaluation{}}
	}
	repaired, unrepaired := design("repair 1h"), design("")
	for i, designs := range [][]Design{{repaired, repaired}, {repaired, unrepaired}, {unrepaired, repaired}} {
		rows, err := CompareDesigns(t.Context(), designs, "s")
		if err != nil || rows[0].Change != nil || (rows[1].Change != nil) != (i == 0) {
			t.Errorf("pair %d: got %+v and %v", i, rows, err)
		}
	}
}

func TestLeadWith(t *testing.T) {
	for service, want := range map[string]string{"db": "db", "missing": "shop"} {
		a := analyzerOf(t, load.Stdin, "service db { fails every 99h repair 1h }\nservice shop { needs db }")
		a.Tell(nil)
		if story := a.LeadWith(service); story.Lead != want || story.Services[0] != want {
			t.Errorf("%s: %s leads %q", service, story.Lead, story.Services)
		}
	}
}
