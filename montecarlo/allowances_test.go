package montecarlo

import (
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// TestMissionEvents checks that the measures over the mission time leave the steady state as it is without them.
func TestMissionEvents(t *testing.T) {
	b := simtest.NewBuilder()
	b.Target("pair", b.Fallback(b.One(simtest.Stop(100*hour, 10*hour)), b.One(simtest.Stop(100*hour, 10*hour)), 1))
	opts := Options{Events: 100_000, MissionEvents: 25_000, Seed: 1}
	with := simulate(t, &b.Sys, opts).Results[0]
	opts.NoMission = true
	without := simulate(t, &b.Sys, opts).Results[0]
	if _, known := with.Find(model.Reliability); !known {
		t.Error("the reliability is missing")
	}
	for _, m := range []model.Measure{model.Unavailability, model.Outages, model.MTTF} {
		got, known := with.Find(m)
		if want, _ := without.Find(m); !known || got.Value != want.Value {
			t.Errorf("%s is %v with missions, and %v without", m, got.Value, want.Value)
		}
	}
}

// TestAliasesShareRuns checks that a system which only renames a service gets the same value as that service.
func TestAliasesShareRuns(t *testing.T) {
	b := simtest.NewBuilder()
	pair := b.Fallback(b.One(simtest.Stop(100*hour, 10*hour)), b.One(simtest.Stop(100*hour, 10*hour)), 1)
	b.Target("pair", pair)
	b.Target("alias", b.Series(pair))
	results := simulate(t, &b.Sys, Options{Events: 100_000, Seed: 1}).Results
	service, known := results[0].Find(model.Unavailability)
	if alias, _ := results[1].Find(model.Unavailability); !known || service.Value != alias.Value {
		t.Errorf("the service has the unavailability %v, but its alias %v", service.Value, alias.Value)
	}
}
