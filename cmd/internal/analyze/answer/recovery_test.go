package answer

import (
	"math"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// checkShare fails the test unless the value of v is exactly want, or has narrow bounds that contain want. One of its
// remarks must contain remark.
func checkShare(t *testing.T, v model.Verdict, want float64, remark string) {
	t.Helper()
	got := v.Value
	switch {
	case got == nil:
		t.Fatalf("no value: %s", v.Reason)
	case got.Method == model.Exact && math.Abs(got.Value-want) > 1e-6*want:
		t.Errorf("got exactly %g, want %g", got.Value, want)
	case got.Method != model.Exact && (want < got.Low || want > got.High || got.High-got.Low > 0.05):
		t.Errorf("got %g to %g, want narrow bounds around %g", got.Low, got.High, want)
	}
	if isMet := want >= v.Requirement.Bound.P; v.Status == model.Undecided || isMet != (v.Status == model.Pass) {
		t.Errorf("got the status %s for a share of %g", v.Status, want)
	}
	if !strings.Contains(strings.Join(v.Remarks, "\n"), remark) {
		t.Errorf("got the remarks %q, want %q", v.Remarks, remark)
	}
}

// TestRecoversWithin compares the share of outages that end in time with formulas.
func TestRecoversWithin(t *testing.T) {
	for _, test := range []struct {
		name, model, remark string
		want                float64
	}{
		{
			name: "one component",
			model: `component db { fails every 60d repair 30m }
				require shop recovers within 1h with 90%`,
			want:   1 - math.Exp(-2),
			remark: "main cause of their downtime: db",
		}, {
			name: "the mean passes", // only a repair before the detection ends in time
			model: `component east, west { fails every 2y repair 4h }
				standby db { east, west  detect fixed(1h)  switch fixed(1m) }
				require shop recovers within 1h`,
			want:   1 - math.Exp(-0.25),
			remark: "db (failover time)",
		}, {
			name: "short outages hide long ones", // from the Markov chain of the three states in which it is down
			model: `component app { fails every 7d repair 1m }
				component pg { fails every 1y repair 4h }
				service db { needs app, pg }
				require shop recovers within 1h with 95%`,
			want:   0.9853437,
			remark: "0.778 outages per year last longer",
		}, {
			name: "equal to the limit",
			model: `component db { fails every 1y repair fixed(1h) }
				require shop recovers within 1h`,
			want: 1,
		}, {
			name: "never repaired",
			model: `component db { fails every 1y }
				require shop recovers within 1h`,
			remark: "never ends",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.name == "the mean passes" {
				modeltest.SkipUnlessLong(t)
			}
			sys := load(t, "service shop { needs db }\n"+test.model)
			checkShare(t, decideOne(t, sys, DecideOptions{}), test.want, test.remark)
		})
	}
}

// TestDrills compares the share of drills that end in time with formulas. All times in them are in minutes.
func TestDrills(t *testing.T) {
	const parts = `domain east, west { fails every 4y repair 4h }
		domain zone[3] { fails every 2y repair 2h }
		component app { fails every 40d repair 20m }
		component flaky { fails every 30d repair 1m  fails silent every 1y detect 20m repair 1m }
		`
	within := func(limit, mean float64) float64 { return 1 - math.Exp(-limit/mean) }
	bothWithin := func(limit, a, b float64) float64 { return (a*within(limit, a) - b*within(limit, b)) / (a - b) }
	for _, test := range []struct {
		name, model, remark string
		want                float64
	}{
		{
			name: "region",
			model: `service main in east { runs app x 2 }
				service dr in west { runs app x 2 }
				standby site { main, dr  detect 5m  switch 20m  succeeds 90% else 1h }
				service shop { needs site }
				require shop survives east within 1h`,
			want:   0.9*within(55, 20) + 0.1*bothWithin(55, 20, 60),
			remark: "the switch time of site",
		}, {
			name: "manual failover",
			model: `standby db { app x 2 in zone  switch fixed(1m)  succeeds 80% else 1h }
				require db survives any zone within 31m`,
			want:   0.8 + 0.2*within(30, 60),
			remark: "the loss of zone[1]\nmain cause: the manual failover of db",
		}, {
			name: "no member left",
			model: `standby db { app x 2  switch fixed(1m) }
				require db survives app within 1y`,
			remark: "db does not recover",
		}, {
			name: "equal to the limit",
			model: `standby db { app x 2  detect fixed(10s)  switch fixed(50s) }
				service shop { needs db recovers in 2m }
				require shop survives any app within 3m with 99.9999%`,
			want: 1,
		}, {
			name: "recovery after the failover",
			model: `standby db { app x 2  detect fixed(10s)  switch fixed(50s) }
				service shop { needs db recovers in 2m }
				require shop survives any app within 179s`,
			remark: "the recovery time after db, about 2 min",
		}, {
			name: "reduced service",
			model: `standby db { app x 2  switch fixed(1m)  serves 30% for exponential(mean 20m) }
				service shop { needs db }
				require shop survives any app within 21m`,
			want:   within(20, 20),
			remark: "the reduced service of db",
		}, {
			name: "worst failure mode",
			model: `service shop { runs flaky x 3 }
				require shop survives any component within 5m`,
			want:   within(5, 20),
			remark: "the detection time of shop.flaky",
		}, {
			name: "health check", // the third probe after a failure comes 2 to 3 periods later
			model: `service shop { runs app x 3 health check every 1m fall 3 }
				require shop survives any app within 150s`,
			want: 0.5,
		}, {
			name: "election", // one of the three members is the leader
			model: `quorum etcd { app x 3 in zone  elect exponential(mean 1m) }
				require etcd survives zone[2] within 1m`,
			want:   2.0/3 + within(1, 1)/3,
			remark: "the leader election of etcd",
		}, {
			name: "tolerated failover",
			model: `standby db { app x 2  switch 5m }
				service shop { needs db tolerates 10m }
				require shop survives any app within 1s with 80%`,
			want: within(10, 5),
		}, {
			name: "down after the limit",
			model: `service shop { needs app tolerates 30d }
				require shop survives app within 1h`,
			remark: "shop does not recover",
		}, {
			name: "two failures",
			model: `standby db { app x 3  switch 10m }
				require db survives any 2 of app within 20m`,
			want: within(20, 10),
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			checkShare(t, decideOne(t, load(t, parts+test.model), DecideOptions{}), test.want, test.remark)
		})
	}
}

// TestDrillsEndAsTheSolverSays fails each component of random models in turn. Given enough time, some drills must
// recover if the solver finds that the service survives, and none otherwise.
func TestDrillsEndAsTheSolverSays(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.TimedConstructs, 200)) {
		text := modeltest.RandomTimed(seed)
		sys := load(t, text)
		drill := sys.Requirements[len(sys.Requirements)-1]
		drill.Within = 30 * 24 * 3600
		drill.Bound = model.ProbOf(0.01)
		for _, part := range sys.Requirements[len(sys.Requirements)-1].Survives.Parts {
			drill.Survives = &model.Survival{Count: 1, Parts: []int{part}}
			settled := &model.Requirement{Target: drill.Target, Survives: drill.Survives}
			engines := Engines{ceiling: limit{events: int64(modeltest.Sample(3000, 30_000))}}
			found, err := engines.Decide(t.Context(), sys, []*model.Requirement{&drill, settled}, DecideOptions{})
			if err != nil {
				t.Fatal(err)
			}
			drilled, solved := found.Verdicts[0], found.Verdicts[1]
			if drilled.Value == nil || (drilled.Status == model.Pass) != (solved.Status == model.Pass) {
				t.Errorf("without %s, the drills give %s (%s) and the solver %s in\n%s",
					sys.Parts[part].Name, drilled.Status, drilled.Reason, solved.Status, text)
			}
		}
	}
}

func TestCloseCausesOfLongOutages(t *testing.T) {
	for every, isClose := range map[string]bool{"110d": true, "200d": false} {
		sys := load(t, "component a { fails every 100d repair 1h }\ncomponent b { fails every "+every+" repair 1h }\n"+
			"service s { needs a, b }\nrequire s recovers within 10m")
		got := strings.Join(decideOne(t, sys, DecideOptions{}).Remarks, "\n")
		if !strings.Contains(got, "downtime: a") || strings.Contains(got, "closely followed by b") != isClose {
			t.Errorf("b fails every %s: got %q", every, got)
		}
	}
}
