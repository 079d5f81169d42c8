package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestUnseenRecoveryTail checks that the interval allows for the `recovers in` of a failure that no run has seen, but
// only as far as it reaches the service.
func TestUnseenRecoveryTail(t *testing.T) {
	const parts = `component db { fails every 10000y repair 1h }
		component link { fails every 1h repair 0.36ms }
		component flaky { fails every 10h repair 1s }
		component slow { fails every 10000y repair fixed(10d) }
		component brief { fails every 1y repair fixed(10h) }
		component a { fails every 100y repair 1h }
		component b { fails every 100y repair 1h }
		service index { needs db recovers in 10d }
		service left { needs a recovers in 30d }
		service right { needs b recovers in 30d }
		`
	const hour = 3600 / (10000 * model.Year) // the unavailability from one hour per failure of db
	const side = 721 * 3600 / (100 * model.Year)
	runs := modeltest.Cases(10, 100)
	for clauses, rare := range map[string]float64{
		"needs db":                                           hour,
		"needs db uses index":                                hour,
		"needs db, (index or a)":                             hour,
		"needs index recovers in 20d":                        721 * hour,
		"needs index tolerates 11d":                          0,
		"needs index tolerates 9d":                           25 * hour,
		"needs db tolerates 20h recovers in 30d":             0,
		"needs db tolerates 2h recovers in 30d":              721 * hour * math.Exp(-2),
		"needs (slow or flaky) recovers in 30d":              (720 + 240 - 20) * hour,
		"needs flaky tolerates 16s recovers in 100h":         10 * math.Exp(-16),
		"needs (brief or slow) tolerates 11h recovers in 1y": 0,
		"needs left or right":                                side * side,
	} {
		sys := simtest.Load(t, parts+"service s { needs link "+clauses+" }")
		found, err := Simulate(t.Context(), sys, Options{Runs: runs, Confidence: 0.999, Targets: []string{"s"}})
		if err != nil {
			t.Fatal(err)
		}
		want := 1e-7 + rare
		if got, _ := found.Results[0].Find(model.Unavailability); !contains(got.Bounds(), want) || got.High > 2*want {
			t.Errorf("%s: got %+v, want %g", clauses, got.Bounds(), want)
		}
	}
}
