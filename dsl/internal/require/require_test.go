package require_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// TestRequirements checks the target, measure and bound of each form of requirement, and the parts that `survives`
// covers.
func TestRequirements(t *testing.T) {
	sys := dsltest.Load(t, `
param budget = 4h/y
domain zone[3] { fails every 2y repair 2h }
component lb { fails every 30d repair 1h }
component disk[4] in zone { fails every 3y repair 1d }
system shop = series(lb, 2 of disk, any of lb x 2)
service other { needs lb }
require availability >= 99.95%
require   shop.availability>=3 nines
require shop.nines >= 3.5
require other.mttf >= 90d
require shop.downtime <= 4h/y
require shop.downtime <= 20m/mo
require shop.downtime <= 20m/mo with 95%   # in one month
require shop.downtime <= budget
require shop.outages <= 6/y
require shop.reliability(30d) >= 90%
require shop.reliability >= 10%
require shop survives any zone
require shop survives any 2 of disk
require shop survives any component except lb, disk[2]
require shop survives any domain
require shop survives zone[2]
require shop survives any 2 of disk except disk[1]`, dsl.Options{})
	const year = 365 * 86400.0
	want := []model.Requirement{
		{
			Text:    "require availability >= 99.95%",
			Measure: "availability",
			AtLeast: true,
			Bound:   model.Prob{P: 0.9995, Q: 0.0005},
		},
		{
			Text:    "require shop.availability >= 3 nines",
			Measure: "availability",
			AtLeast: true,
			Bound:   model.Prob{P: 0.999, Q: 0.001},
		},
		{Text: "require shop.nines >= 3.5", Measure: "nines", AtLeast: true, Bound: model.Prob{P: 3.5}},
		{
			Text:    "require other.mttf >= 90d",
			Target:  1,
			Measure: "mttf",
			AtLeast: true,
			Bound:   model.Prob{P: 90 * 86400},
		},
		{Text: "require shop.downtime <= 4h/y", Measure: "downtime", Bound: model.Prob{P: 14400}, Window: year},
		{Text: "require shop.downtime <= 20m/mo", Measure: "downtime", Bound: model.Prob{P: 1200}, Window: year / 12},
		{
			Text:       "require shop.downtime <= 20m/mo with 95%",
			Measure:    "downtime",
			Bound:      model.Prob{P: 1200},
			Window:     year / 12,
			Confidence: model.Prob{P: 0.95, Q: 0.05},
		},
		{Text: "require shop.downtime <= budget", Measure: "downtime", Bound: model.Prob{P: 14400}, Window: year},
		{Text: "require shop.outages <= 6/y", Measure: "outages", Bound: model.Prob{P: 6}},
		{
			Text:    "require shop.reliability(30d) >= 90%",
			Measure: "reliability",
			AtLeast: true,
			At:      30 * 86400,
			Bound:   model.Prob{P: 0.9, Q: 0.1},
		},
		{
			Text:    "require shop.reliability >= 10%",
			Measure: "reliability",
			AtLeast: true,
			Bound:   model.Prob{P: 0.1, Q: 0.9},
		},
	}
	for i, w := range want {
		got := sys.Requirements[i]
		got.Pos = model.Pos{}
		if got != w {
			t.Errorf("requirement %d:\n got %+v\nwant %+v", i, got, w)
		}
	}
	survivals := []string{
		"1 of zone[1] zone[2] zone[3]",
		"2 of disk[1] disk[2] disk[3] disk[4]",
		"1 of disk[1] disk[3] disk[4] shop.lb[1] shop.lb[2]",
		"1 of zone[1] zone[2] zone[3]",
		"1 of zone[2]",
		"2 of disk[2] disk[3] disk[4]",
	}
	for i, w := range survivals {
		s := sys.Requirements[len(want)+i].Survives
		names := []string{fmt.Sprint(s.Count), "of"}
		for _, part := range s.Parts {
			names = append(names, sys.Parts[part].Name)
		}
		if got := strings.Join(names, " "); got != w {
			t.Errorf("survival %d: got %s, want %s", i, got, w)
		}
	}
}
