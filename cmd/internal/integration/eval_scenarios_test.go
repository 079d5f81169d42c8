package integration_test

import (
	"encoding/json"
	"strconv"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestSimulatedScenarios compares a small simulated change with its formula. The change must be known better than
// either downtime, which takes paired runs.
func TestSimulatedScenarios(t *testing.T) {
	file := reportModel(t, `param fix = 1h
component db { fails every 99d repair 1d }
component cache { fails every 200h repair fix }
component queue { fails every 999h repair 1h }
service shop { needs db, cache, queue  hours 08:00-20:00 }
slo shop 99.9%
scenario "quick" { fix = 54m }`)
	const want = 0.99 * 0.999 * (200/201.0 - 200/200.9) * model.Year / 2
	type estimate struct {
		Low, High float64
		Method    model.Method
	}
	seeds := modeltest.Sample(modeltest.Cases(2, 3), 10)
	misses := 0
	for seed := range seeds {
		_, stdout, stderr := run("eval", file, "--scenario", "all", "--max-nodes", "2", "--format", "json",
			"--seed", strconv.Itoa(seed+1))
		var got struct {
			Scenarios []struct {
				Measures struct{ Downtime estimate }
				Change   estimate `json:"downtime_change"`
				SLO      model.Status
			}
		}
		if err := json.Unmarshal([]byte(stdout), &got); err != nil || len(got.Scenarios) != 2 {
			t.Fatalf("%v\n%s%s", err, stdout, stderr)
		}
		quick := got.Scenarios[1]
		change, down := quick.Change, quick.Measures.Downtime
		isPaired := change.High < 0 && change.High-change.Low < (down.High-down.Low)/2
		if change.Method != model.Simulated || !isPaired || quick.SLO != model.Fail {
			t.Errorf("seed %d: got %+v", seed+1, quick)
		}
		if want < change.Low || want > change.High {
			misses++
		}
	}
	if misses > 1+seeds/10 {
		t.Errorf("%d of %d intervals miss the true change", misses, seeds)
	}
}
