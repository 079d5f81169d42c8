package webpage

import (
	"testing"

	"nines/cmd/internal/output/report"
	"nines/model"
)

// TestOverrides checks the order of precedence: --set, the chosen scenario, the outer `use` statement, the inner one.
func TestOverrides(t *testing.T) {
	main, used := model.Pos{File: "shop.nines"}, model.Pos{File: "pay.nines"}
	declared := []Declared{
		{Kind: "use", Name: "pay", Text: `use "pay.nines" as pay { db.pods = 2 }`, Pos: main},
		{Kind: "scenario", Text: `scenario "big" { pay.db.pods = 3 }`, Pos: main},
		{Kind: "scenario", Text: `scenario "other" { pods = 4 }`, Pos: main},
		{Kind: "use", Name: "pay.db", Text: `use "db.nines" as db { pods = 5 }`, Pos: used},
		{Kind: "scenario", Text: `scenario "big" { pay.db.pods = 6 }`, Pos: used},
	}
	for _, c := range []struct {
		scenario string
		set      []report.Setting
		want     override
	}{
		{"", nil, override{value: "2", source: "the use statement"}},
		{"other", nil, override{value: "2", source: "the use statement"}},
		{"big", nil, override{value: "3", source: "the scenario"}},
		{"big", []report.Setting{{Name: "pay.db.pods", Value: "7"}}, override{value: "7", source: "--set"}},
	} {
		r := &report.Report{Input: report.Input{File: main.File, Scenario: c.scenario, Set: c.set}}
		v := &pageData{Page: &Page{Answer: r, Declared: declared}}
		if got := v.overrides()["pay.db.pods"]; got != c.want {
			t.Errorf("scenario %q with %v: got %v, want %v", c.scenario, c.set, got, c.want)
		}
	}
}
