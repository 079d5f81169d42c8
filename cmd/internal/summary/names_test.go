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
