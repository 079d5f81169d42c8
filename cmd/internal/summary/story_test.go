package summary

import (
	"strings"
	"testing"

	"nines/model"
)

const twoServices = `component db { fails every 30d repair 1h  costs 5/mo }
	service a { needs db }
	service b { needs db }
	`

func TestRequirementsOfStory(t *testing.T) {
	for _, c := range []struct {
		requirement string
		status      model.Status
		unmetSLO    string
		lacksTables bool
	}{
		{"slo a 99%", model.Pass, "", false},
		{"slo a 99%", model.Undecided, "a", false},
		{"require b.downtime <= 1h/y", model.Fail, "b", false},
		{"require a.outages <= 1/y", model.Fail, "", false},
		{"require a survives db", model.Fail, "", false},
		{"require a.cost <= 1/mo", model.Fail, "", true},
	} {
		sys := loadSystem(t, twoServices+c.requirement)
		q := &sys.Requirements[0]
		s := Story{System: sys, Verdicts: []model.Verdict{{Requirement: q, Status: c.status}}}
		if s.UnmetSLO() != c.unmetSLO || s.LacksTables(q) != c.lacksTables {
			t.Errorf("%+v: got %q and %v", c, s.UnmetSLO(), s.LacksTables(q))
		}
	}
}

// TestContenders checks that only the selected services with an SLO compete for the lead.
func TestContenders(t *testing.T) {
	const slos = "service c { needs db }\nslo a 99%\nslo c 99%\n"
	for _, c := range []struct{ more, selected, want string }{
		{more: "", want: ""},
		{more: slos + "require b.outages <= 1/y", want: "a c"},
		{more: slos, selected: "a b", want: "a"},
		{more: slos, selected: "b", want: ""},
	} {
		got := Contenders(loadSystem(t, twoServices+c.more), strings.Fields(c.selected))
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
