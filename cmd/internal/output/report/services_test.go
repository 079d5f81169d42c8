package report

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report/reporttest"
	"nines/cmd/internal/summary"
	"nines/model"
)

// withStore returns a report on a shop and a store, whose reads are like the store itself, and whose writes are not.
func withStore(headline ...string) *Report {
	sys := &model.System{Nodes: []model.Node{{Kind: model.Series}}}
	var results []model.Result
	for i, name := range []string{"shop", "db", "db.read", "db.write"} {
		r := reporttest.Result(name, []float64{0.1, 0.01, 0.01, 0.02}[i], 1e6)
		if i > 0 {
			r.Target.Kind = model.StoreTarget
		}
		sys.Targets = append(sys.Targets, r.Target)
		results = append(results, r)
	}
	r := newReport("eval", "shop.nines", sys, results...)
	r.SetHeadline(headline)
	return r
}

func TestRowsOfStore(t *testing.T) {
	for _, c := range []struct {
		headline string
		terminal bool
		want     string
	}{
		{"shop", false, "shop db db.write"},
		{"shop", true, "shop db"},
		{"shop db.read", true, "shop db db.read"},
	} {
		o := overview{Report: withStore(strings.Fields(c.headline)...), terminal: c.terminal}
		o.lead.Target.Name = "shop"
		listed, _ := o.listedResults()
		var names []string
		for _, res := range listed.Results {
			names = append(names, res.Name)
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestViewsAreNotUnlisted(t *testing.T) {
	r := withStore("shop")
	if r.SetSummary(summary.Subjects{Lead: "shop", Displayed: []string{"shop"}}, nil); !slices.Equal(r.Summary.Unlisted, []string{"db"}) {
		t.Errorf("got %q, want only db", r.Summary.Unlisted)
	}
}

func TestShownInFull(t *testing.T) {
	for reason, change := range map[string]func(*Report){
		"":            func(*Report) {},
		"a system":    func(r *Report) { r.Results[1].Kind = model.SystemTarget },
		"selected":    func(r *Report) { r.Selected = true },
		"few results": func(r *Report) { r.Results = r.Results[:maxDetailed] },
		"the lead":    func(r *Report) { r.SetHeadline([]string{"db"}) },
	} {
		r := withStore("shop")
		if change(r); r.isShownInFull(&r.Results[1]) != (reason != "") {
			t.Errorf("%q: got %v", reason, reason == "")
		}
	}
}

func TestOnlyCausesOfServicesHaveOrigin(t *testing.T) {
	r := analytic()
	rows := []judge.Cause{{Cost: model.Cost{Name: "db", Cause: model.ComponentCause, Share: 1}}}
	for i, want := range []bool{false, true} { // a system and a service
		table := r.causeTable(&r.Results[i], rows, judge.Cause{}, summary.CauseTable{Amounts: []string{"1 h"}})
		if slices.Contains(table.Rows[0], "dependency") != want {
			t.Errorf("a %s has the row %q", r.Results[i].Kind, table.Rows[0])
		}
	}
}
