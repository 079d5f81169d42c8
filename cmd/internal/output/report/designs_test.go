package report

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report/reporttest"
	"nines/dsl"
	"nines/model"
)

// systemOf returns a model with only the service of r.
func systemOf(r model.Result) *model.System {
	sys, _ := dsl.Load("a.nines", []byte("service "+r.Target.Name+" { fails every 1y repair 1h }"), dsl.Options{})
	return sys
}

// twoDesigns compares the service shop in two files. The second file has only the service store.
func twoDesigns() *Designs {
	shop, store := reporttest.Result("shop", 1e-3, 1e6), reporttest.Result("store", 1e-4, 1e6)
	d := NewDesigns([]Report{
		*newReport("eval", "a.nines", systemOf(shop), shop),
		*newReport("eval", "b.nines", systemOf(store), store),
	})
	change := exactValue(model.Downtime, (1e-4-1e-3)*model.Year)
	d.AddRow("shop", &d.Reports[0], Scenario{System: d.Reports[0].System, Result: shop})
	d.AddRow("shop", &d.Reports[1], Scenario{System: d.Reports[1].System, Result: store, Change: &change})
	return d
}

func TestDesignsNameTheirFiles(t *testing.T) {
	d := twoDesigns()
	d.Reports[1].Diagnostics = Diagnostics{{Severity: model.Warning, Summary: "warned"}, {Severity: model.Note, Summary: "noted"}}
	text := d.Document(120).Text(layout.NewStyle(120, false))
	for _, want := range []string{"2 files", "shop in each file", "FILE", "b.nines (store)", "with the first file"} {
		reporttest.Contains(t, text, want)
	}
	if strings.Contains(text, "(shop)") {
		t.Errorf("a file that has the compared service names it:\n%s", text)
	}
	if notes := d.CSVNotes(); len(notes) != 1 || notes[0].Summary != "b.nines: noted" {
		t.Errorf("got the notes %+v, want only the note of b.nines", notes)
	}
}

func TestValidateDesigns(t *testing.T) {
	whole := twoDesigns()
	if err := whole.Validate(); err != nil {
		t.Error(err)
	}
	for lacking, d := range map[string]Designs{"rows": {Reports: whole.Reports}, "reports": {Rows: whole.Rows}} {
		if d.Validate() == nil {
			t.Errorf("got no error without %s", lacking)
		}
	}
}

// TestDesignsAtRisk checks that a met requirement is at risk if the ranges give it a chance below 95 %.
func TestDesignsAtRisk(t *testing.T) {
	requirement := func(text string, status model.Status, chance float64) Requirement {
		return Requirement{Text: text, Status: status, Cases: &chance}
	}
	safe, risky := requirement("safe", model.Pass, 0.96), requirement("risky", model.Pass, 0.94)
	missed := requirement("missed", model.Fail, 0.1)
	d := twoDesigns()
	for _, c := range []struct {
		slo                model.Status
		slos, others       []Requirement
		wantSLO, wantOther string
		notes              []string
	}{
		{model.Pass, []Requirement{safe}, []Requirement{risky}, "✓ met", "✓ at risk", []string{"meets risky, but"}},
		{model.Pass, []Requirement{safe, risky}, []Requirement{missed}, "✓ at risk", "✗ missed", []string{"meets risky, but"}},
		{model.Fail, []Requirement{missed, risky}, nil, "✗ missed", "", []string{"meets risky, but"}},
		{model.Fail, []Requirement{missed, safe}, nil, "✗ missed", "", []string{"does meet safe"}},
	} {
		row := d.Rows[0]
		row.SLO = c.slo
		row.SLOs = c.slos
		row.Others = c.others
		row.atRisk = d.atRisk(row)
		if slo, other := row.verdictText(), row.othersText(); slo != c.wantSLO || other != c.wantOther {
			t.Errorf("got %q and %q, want %q and %q", slo, other, c.wantSLO, c.wantOther)
		}
		notes := (&Report{Scenarios: []scenarioResult{row.scenarioResult}}).scenarioFootnotes()
		notes = slices.DeleteFunc(notes, func(note string) bool { return !strings.Contains(note, " meet") })
		if !slices.EqualFunc(notes, c.notes, strings.Contains) {
			t.Errorf("got the notes %q, want %q", notes, c.notes)
		}
	}
}

// TestCurrencyOfCosts checks that the currency is in the heading only if all rows share it.
func TestCurrencyOfCosts(t *testing.T) {
	for _, c := range []struct {
		currencies []string
		head       string
		cells      []string
	}{
		{[]string{"EUR", "EUR"}, "EUR/MONTH", []string{"40", "40"}},
		{[]string{"EUR", "USD"}, measureHead(model.RunningCost), []string{"40 EUR", "40 USD"}},
		{[]string{"EUR", ""}, measureHead(model.RunningCost), []string{"40 EUR", "40"}},
		{[]string{"", ""}, measureHead(model.RunningCost), []string{"40", "40"}},
	} {
		r := &Report{}
		for _, currency := range c.currencies {
			r.Scenarios = append(r.Scenarios, scenarioResult{Currency: currency, Measures: newMeasures([]model.Value{exactValue(model.RunningCost, 40)})})
		}
		if head, cells, _ := r.scenarioColumn(model.RunningCost); head != c.head || !slices.Equal(cells, c.cells) {
			t.Errorf("%q: got %q and %q, want %q and %q", c.currencies, head, cells, c.head, c.cells)
		}
	}
}

// TestScenarioSeed checks that a table of scenarios names a seed only if it has a simulated value.
func TestScenarioSeed(t *testing.T) {
	for method, want := range map[model.Method]bool{model.Exact: false, model.Simulated: true} {
		result := reporttest.Result("shop", 1e-3, 1e6)
		for i := range result.Values {
			result.Values[i].Method = method
		}
		var r Report
		r.AddScenario(Scenario{System: systemOf(result), Result: result, Seed: 7})
		if got := r.Seed != nil && *r.Seed == 7; got != want {
			t.Errorf("%s: got the seed %v", method, r.Seed)
		}
	}
}
