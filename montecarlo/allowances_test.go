package montecarlo

import (
	"testing"

	"nines/model"
	"nines/model/modeltest"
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

// TestSideLives checks that only an inner service gets less effort for its time to failure, and that lives which cannot
// end take hardly any.
func TestSideLives(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sys := simtest.Load(t, `component pod { fails every 10d repair 2h }
		component node { fails every weibull(shape 2, mean 1y) repair 1m }
		service inner { runs pod x 2 demand 9 rps 08:00-18:00 else 1 rps }
		service shop { needs inner tolerates 5m fails every 30d repair 1h demand 9 rps 08:00-18:00 else 1 rps }
		service vault { runs node x 3 }
		slo shop 99%`)
	estimate := func(sideEvents int64, targets ...string) *Report {
		opts := Options{Targets: targets, Until: 0.045, Events: 4_000_000, NoMission: true, SideLifeEvents: sideEvents}
		r, err := Estimate(t.Context(), sys, opts)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	full := estimate(0, "inner", "shop")
	limited := estimate(20_000, "inner", "shop")
	want, _ := full.Results[1].Find(model.MTTF)
	got, _ := limited.Results[1].Find(model.MTTF)
	if _, known := limited.Results[0].Find(model.MTTF); !known || got != want || limited.Events > full.Events-100_000 {
		t.Errorf("got %+v from %d events, and %+v from %d without a limit", got, limited.Events, want, full.Events)
	}
	rare := estimate(0, "vault")
	if _, known := rare.Results[0].Find(model.MTTF); !known || rare.Events > trialLives*trialEvents {
		t.Errorf("got %+v from %d events", rare.Results[0].Absent, rare.Events)
	}
}
