package integration

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestHealthCheckOfServices compares the health check of `runs` with a formula, in both engines. Each of three regions
// fails a third of the requests until it is removed or has recovered.
func TestHealthCheckOfServices(t *testing.T) {
	const every, length = 100 * 86400.0, 3600.0
	for _, c := range []struct {
		failure, option string
		extra           float64 // seconds after the 20 to 30 s of the checks
	}{
		{failure: "fails every 100d repair 1h"},
		{failure: "fails every 100d repair 1h", option: "switch 1m", extra: 60},
		{failure: "hangs every 100d for 1h", extra: 3 * 5},
		{failure: "fails silent every 100d detect 1h repair 1s", extra: 3 * 5},
	} {
		text := lines("domain region[3] {", block("component db", c.failure), "service app { needs db } }",
			block("service s", "runs region.app health check every 10s timeout 5s fall 3", c.option))
		outlasts := length / 10 * (math.Exp(-(20+c.extra)/length) - math.Exp(-(30+c.extra)/length))
		want := length * (1 - outlasts) / (every + length)

		sys := loadWithFiles(t, text)
		result := solve(t, sys)
		solved, _ := result.Find(model.Unavailability)
		for _, got := range []model.Value{solved, simulatedValue(t, sys, model.Unavailability)} {
			const overlaps = 0.002 // the formula leaves out failures of two regions at once
			if low, high := modeltest.Ends(got); high < want*(1-overlaps) || low > want*(1+overlaps) {
				t.Errorf("%s\ngot %s, want %g", text, modeltest.Text(got), want)
			}
		}
	}
}
