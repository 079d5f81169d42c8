package judge

import (
	"math"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/derive"
)

// This file describes the parts for which the compiler has assumed a repair time.

// An AssumedPart is a declaration for which the compiler has assumed a repair time.
type AssumedPart struct {
	Name        string  // without indexes
	Down        float64 // its unavailability
	HasReplicas bool
}

// OutagesPerYear returns how often p fails if its outages last the given seconds.
func (p AssumedPart) OutagesPerYear(seconds float64) float64 { return p.Down * model.Year / seconds }

// AssumedParts lists the declarations with an assumed repair time that t needs.
func AssumedParts(sys *model.System, t model.Target) (parts []AssumedPart) {
	if !t.Assumes.Repairs {
		return nil
	}
	for _, i := range derive.RelevantParts(sys.Hard(), []model.Target{t}) {
		if p := &sys.Parts[i]; p.AssumedRepair && p.Kind != model.CommonCause {
			name := model.Unindexed(p.Name)
			parts = append(parts, AssumedPart{Name: name, Down: p.StatedDown, HasReplicas: name != p.Name})
		}
	}
	return lists.Unique(parts)
}

// ShortOutagesCostFailovers reports whether the downtime of r falls from the shortest to the longest assumed repair time,
// and a failover or a health check can be the reason.
func ShortOutagesCostFailovers(sys *model.System, r model.Result) bool {
	cases := sys.CasesOf(slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == r.Target.Name }))
	downtimeWith := func(seconds float64) float64 {
		k := slices.IndexFunc(cases, func(c model.Case) bool { return c.Repair == seconds })
		if k < 0 || len(cases) != len(r.Cases) {
			return math.NaN()
		}
		v, _ := r.Cases[k].Find(model.Unavailability)
		return v.Value
	}
	failsOver := func(node int) bool {
		n := &sys.Nodes[node]
		return n.Waiting != nil || n.Elect != nil || n.Health != nil
	}
	usual, _ := r.Find(model.Unavailability)
	return downtimeWith(model.ShortestRepair) > usual.Value && usual.Value > downtimeWith(model.LongestRepair) &&
		slices.ContainsFunc(sys.HardBelow(r.Target.Node), failsOver)
}
