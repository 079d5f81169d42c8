package diffs

import (
	"testing"

	"nines/model"
)

// TestEditInWords checks the reason of a pull request comment for each kind of edit. The user's text stays inside code
// spans.
func TestEditInWords(t *testing.T) {
	for want, lines := range map[string][]string{
		"`api` now needs `fraud`":                               {"-   optional fraud", "+   needs fraud"},
		"`api` now needs `b`":                                   {"-   needs a", "+   needs a, b"},
		"`api` now needs `r[1].db`":                             {"- needs a, b hits 5%", "+ needs r[1].db, a, b hits 5%"},
		"`api` no longer needs `a` and `c`":                     {"- service api { needs a, b, c }", "+ service api { needs b }"},
		"`api` now has `needs c` instead of `needs a`":          {"- needs a, b", "+ needs c, b"},
		"`api` now has `needs 2 of a` instead of `needs a`":     {"- needs a", "+ needs 2 of a"},
		"`api` now has `optional b, a` instead of `optional a`": {"- optional a", "+ optional b, a"},
		"`api` now has `needs a`":                               {"+   needs a", "+ "},
		"`api` no longer has `needs a`":                         {"-   needs a"},
		"`api` is edited":                                       {"- needs a", "- needs b", "+ needs c"},
		"`api` now has `pod x 4` instead of `pod x 3`":          {"- runs pod x 3 in zone", "+ runs pod x 4 in zone"},
		"`api` now has `rollback 6m hits 10%` instead of `rollback 6m`": {
			"- deploys 1/w bad 2% rollback 6m",
			"+ deploys 1/w bad 2% rollback 6m hits 10%",
		},
		"`api` no longer has `in zone[1]`": {
			`- component api "Public API" in zone[1] { fails every 30d repair 1h }`,
			`+ component api "Public API" { fails every 30d repair 1h }`,
		},
		"`api` now has `repair 2h` instead of `repair 1h`": {
			"- component api { fails every 30d repair 1h }",
			"+ component api { fails every 30d repair 2h }",
		},
		"`api` now has `repair 3h` instead of `repair 1h`": {
			`- component api "Public API (eu)" { fails "bad disk" every 30d repair 1h }`,
			`+ component api "The API (eu)" { fails "full disk" every 30d repair 3h }`,
		},
		"`api` is now `3` instead of `2`":       {"- param api = 2", "+ param api = 3"},
		"`api` now has `` use \"`<b>@all|\" ``": {"+ use \"`<b>@all|\""},
	} {
		if got := (Change{Kind: "service", Name: "api", How: howChanged, Lines: lines}).sentence(); got != want {
			t.Errorf("%q: got %q, want %q", lines, got, want)
		}
	}
}

func TestShiftsOfUnknownDowntime(t *testing.T) {
	const hour = 3600
	from := func(low float64) *model.Explanation {
		down := model.Value{Measure: model.Downtime, Method: model.Simulated, Value: 3 * hour, Bounded: true, Low: low, High: 4 * hour}
		return &model.Explanation{Result: model.Result{Values: []model.Value{down}}}
	}
	known, unknown := from(2*hour), from(0.01*hour)
	if singlePointShifts(known, known) == nil || singlePointShifts(known, unknown) != nil || singlePointShifts(unknown, known) != nil {
		t.Error("the shifts must be known only if both downtimes are")
	}
}
