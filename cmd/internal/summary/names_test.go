package summary

import (
	"testing"

	"nines/model"
)

// TestFixWithTitles checks that a fix names its subject and its failure domain by their titles, and stays unambiguous.
func TestFixWithTitles(t *testing.T) {
	names := NamesIn(&model.System{
		Parts: []model.Part{
			{Kind: model.Domain, Name: "zone[2]", Title: "Availability zone"},
			{Kind: model.Component, Name: "pg", Title: "Postgres"},
			{Kind: model.Component, Name: "orders", Title: "RDS"},
			{Kind: model.Component, Name: "users", Title: "RDS"},
			{Kind: model.Component, Name: "web.pod[1]", Title: "Pod", Template: "pod"},
		},
		Nodes: []model.Node{{Name: "web", Title: "Storefront"}, {Name: "api"}},
	})
	for _, c := range []struct {
		subject string
		fix     model.Improvement
		want    string
	}{
		{"pg", model.Improvement{Change: model.OneMore, Parts: 1, Where: "zone[2]"}, "add a second Postgres, in Availability zone 2"},
		{"users", model.Improvement{Change: model.OneMore, Parts: 1}, "add a second RDS (users)"},
		{"web.pod[1]", model.Improvement{Change: model.OneMore, Parts: 3}, "add one more Pod in Storefront (4 instead of 3)"},
		{"web and api", model.Improvement{Change: model.HalfBad, Parts: 1}, "halve the number of bad deploys of Storefront and api"},
		{"pg", model.Improvement{Change: model.Adopt, Parts: 1}, `adopt scenario "pg"`},
	} {
		c.fix.Subject.Name = c.subject
		if got := names.Fix(c.fix).String(); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// A replica has a number exactly if some design has more than one.
func TestOnlyReplicaHasNoNumber(t *testing.T) {
	first := model.Part{Kind: model.Component, Name: "pay.app[1]", Group: "pay"}
	second := model.Part{Kind: model.Component, Name: "pay.app[2]", Group: "pay"}
	one := &model.System{Parts: []model.Part{first}}
	two := &model.System{Parts: []model.Part{first, second}}
	for i, c := range []struct {
		names *Names
		want  string
	}{
		{NamesIn(one), "pay.app"},
		{NamesIn(one, nil, one), "pay.app"},
		{NamesIn(two), "pay.app[1]"},
		{NamesIn(two, one), "pay.app[1]"},
	} {
		if got := c.names.Label(first.Name); got != c.want {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}

func TestSubjectOfFix(t *testing.T) {
	names := NamesIn(&model.System{Nodes: []model.Node{
		{Name: "sure", Title: "Site failover", Waiting: &model.Waiting{Succeeds: model.ProbOf(1)}},
		{Name: "shaky", Title: "Database", Waiting: &model.Waiting{Succeeds: model.ProbOf(0.9)}},
		{Name: "web", Title: "Shop"},
	}})
	for _, c := range []struct {
		change       model.Change
		subject      model.Event
		name, detail string
	}{
		{model.HalfRepair, model.Event{Name: "shaky", Cause: model.TakeoverCause}, "Database", "when it works"},
		{model.HalfFailed, model.Event{Name: "shaky", Cause: model.TakeoverCause}, "Database", ""},
		{model.HalfRepair, model.Event{Name: "shaky", Cause: model.ItselfCause}, "Database", ""},
		{model.HalfRepair, model.Event{Name: "sure", Cause: model.TakeoverCause}, "sure", ""}, // The fix has the word "failover".
		{model.HalfRepair, model.Event{Name: "sure", Cause: model.ItselfCause}, "Site failover", ""},
		{model.HalfBad, model.Event{Name: "web", Title: "Shop: config", Cause: model.DeploysCause}, "Shop: config", ""},
		{model.HalfBad, model.Event{Name: "web", Cause: model.DeploysCause}, "Shop", ""},
		{model.HalfRepair, model.Event{Name: "web", Title: "Shop: crash", Cause: model.ItselfCause}, "Shop", ""},
	} {
		if got := names.Fix(model.Improvement{Change: c.change, Subject: c.subject}).Subject; got.Name != c.name || got.Detail != c.detail {
			t.Errorf("%s of %s: got %q and %q, want %q and %q", c.change, c.subject.Name, got.Name, got.Detail, c.name, c.detail)
		}
	}
}

// TestRarerMaintenanceKeepsAges has two services whose pods wear out. One of them also has a maintenance that renews.
func TestRarerMaintenanceKeepsAges(t *testing.T) {
	names := NamesIn(loadSystem(t, `component pod { fails every weibull(shape 3, mean 9d) repair 5m }
		service ages { runs pod x 2  maintenance every 7d for 1m rolling }
		service renewed { runs pod x 2  maintenance every 7d for 1m rolling  maintenance every 1d for 1m rolling renews }`))
	for _, c := range []struct {
		change model.Change
		owner  string
		want   bool
	}{
		{model.HalfOften, "ages", true},
		{model.HalfOften, "renewed", false},
		{model.HalfRepair, "ages", false},
	} {
		fix := model.Improvement{Change: c.change, Move: &model.Move{Owners: []string{c.owner}}}
		if got := names.Fix(fix).KeepsAges; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
