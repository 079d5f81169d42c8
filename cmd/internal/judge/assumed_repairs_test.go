package judge

import (
	"testing"

	"nines/model"
)

func TestAssumedParts(t *testing.T) {
	sys := load(t, db+`component vm { availability 99% }
		standby pair { vm x 2 switch 1m }
		service shop { needs pair, db }
		service blog { needs db }`)
	targets := TargetsNamed(sys, []string{"shop", "blog"})
	parts := AssumedParts(sys, targets[0])
	if len(parts) != 1 || parts[0].Name != "pair.vm" || !parts[0].HasReplicas || !isNear(parts[0].OutagesPerYear(3600), 87.6) {
		t.Errorf("got %+v, want the replicas of vm, with 87.6 outages of an hour", parts)
	}
	if parts := AssumedParts(sys, targets[1]); parts != nil {
		t.Errorf("with all repair times: got %+v", parts)
	}
}

func TestShortOutagesCostFailovers(t *testing.T) {
	const standby = "standby pair { db x 2 switch 1m }"
	falling := [3]float64{0.03, 0.02, 0.01}
	for _, c := range []struct {
		design string
		down   [3]float64 // with the shortest, the usual and the longest repair time
		cases  int        // that have a result
		want   bool
	}{
		{standby, falling, 2, true},
		{standby, falling, 1, false},
		{standby, [3]float64{0.02, 0.02, 0.01}, 2, false},
		{standby, [3]float64{0.03, 0.02, 0.02}, 2, false},
		{"quorum q { db x 3 elect 10s }", falling, 2, true},
		{"pool web { db x 2 health check every 10s fall 3 }\nservice shop { needs web }", falling, 2, true},
		{shop, falling, 2, false},
	} {
		sys := load(t, db+c.design)
		sys.Cases = []model.Case{{Repair: model.ShortestRepair, Targets: []int{0}}, {Repair: model.LongestRepair, Targets: []int{0}}}
		r := inCases{model.Unavailability: c.down}.basis(assumedRepair).Result
		r.Target = sys.Targets[0]
		r.Cases = r.Cases[:c.cases]
		if got := ShortOutagesCostFailovers(sys, r); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
