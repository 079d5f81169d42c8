package analytic_test

import (
	"errors"
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// inTwoRegions returns a model in which the standby s fails over between two regions with the given declarations.
func inTwoRegions(declarations, failover string) string {
	return "domain region[2] {\n" + declarations + "\n}\nstandby s { region.app " + failover + " }\n"
}

// valueOfS returns a value of the target s. A probability near 1 is given by its complement.
func valueOfS(t *testing.T, text string, m model.Measure) model.Value {
	t.Helper()
	result := evaluate(t, parse(t, text), analytic.Options{Targets: []string{"s"}})["s"]
	v, known := result.Find(m)
	if !known {
		t.Fatalf("no %s", m)
	}
	if m.NearOne() {
		return v.Not()
	}
	return v
}

// TestFailoverFormulas checks that the range of each estimate for a standby of services contains a closed form.
func TestFailoverFormulas(t *testing.T) {
	const db = "component db { fails every 40d repair 1h }\nservice app { needs db }"
	const cycle = 40*day + hour
	for name, c := range map[string]struct {
		text    string
		measure model.Measure
		want    float64
	}{
		"every failure is an outage without a switch time": {inTwoRegions(db, "detect 5m"), model.Outages, model.Year / cycle},
		"and only one, even if the switch fails": {
			inTwoRegions(db, "detect 5m succeeds 50% else 10m"), model.Outages, model.Year / cycle,
		},
		// A region is down while both are, and that ends when either is repaired.
		"a shared dependency with a local fallback": {
			"component psp { availability 99.9% repair 1h }\n" +
				inTwoRegions("component queue { fails every 30d repair 4h }\nservice app { needs psp else queue }", "detect 5m switch 10m"),
			model.Outages, 0.001 * (4 / 724.) * (1/hour + 1/(4*hour)) * model.Year,
		},
		"a silent component waits only for its own detection": {`component box { fails silent every 30d detect 5m repair 4h }
component vm { fails every 9000d repair 1h }
service dr { needs vm }
standby s { box, dr  detect 5m  switch 10s  returns }`, model.Unavailability, 310 / (30*day + 5*minute + 4*hour)},
		"disks that wear out but hardly fail together": {
			inTwoRegions(`component disk { fails every weibull(shape 2, mean 5y) repair 4h }
component db { fails every 40d repair 1h }
service app { needs db, any of disk x 2 }`, "detect 5m"), model.Outages, model.Year / cycle,
		},
		"a mission has the detection time of outages that all outlast it": {
			inTwoRegions("component db { fails every 40d repair fixed(1h) }\nservice app { needs db }", "detect 5m switch 1m"),
			model.IntervalAvailability, 6*minute/cycle + math.Pow(55*minute/cycle, 2),
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := valueOfS(t, c.text, c.measure)
			if !got.Bounded || got.Low > c.want || got.High < c.want || got.High > 1.1*got.Low {
				t.Errorf("got %s, want %g", modeltest.Text(got), c.want)
			}
		})
	}
}

// TestDoubtfulFailovers checks that a standby which misses a tolerable assumption keeps a value, but gets no range.
func TestDoubtfulFailovers(t *testing.T) {
	for name, declarations := range map[string]string{
		"wear-out": "component db { fails every weibull(shape 2, mean 2y) repair 4h }\nservice app { needs db }",
		"bursts": `component fiber { fails every 1y repair 14d }
component radio { fails every 7d repair 20m }
service app { needs fiber or radio }`,
		"bursts of mostly short outages": `component fiber { fails every 30d repair 3d }
component radio { fails every 1h repair 40s }
component db { fails every 10d repair 1h }
service app { needs fiber or radio, db }`,
		"bursts inside a group": `component fiber { fails every 1y repair 14d }
component radio { fails every 7d repair 20m }
standby link { fiber, radio  switch 1s  returns }
service app { needs link }`,
		"failovers in pairs": `component good { fails every 100d repair 1h }
component bad { fails every 2d repair 1h }
standby db { good, bad  switch 20m }
service app { needs db }`,
		"a fixed time inside": `component pg { fails every 60d repair 1h }
standby db { pg x 2  switch fixed(2m) }
service app { needs db }`,
		"no repair": `component psu { fails every 30d repair 1h }
component battery { fails every 20y no repair }
service app { needs psu or battery }`,
	} {
		t.Run(name, func(t *testing.T) {
			got := valueOfS(t, inTwoRegions(declarations, "detect 3m switch 10m"), model.Unavailability)
			if got.Method != model.Approximate || got.Bounded || got.Value == 0 {
				t.Errorf("got %s, want a value of unknown error", modeltest.Text(got))
			}
		})
	}
}

// TestMissionsOfFailovers checks that the interval availability has no range if the mission differs from the steady state.
func TestMissionsOfFailovers(t *testing.T) {
	for name, text := range map[string]string{
		"disks wear out together": inTwoRegions(`component disk { fails every fixed(300d) repair 1h }
component db { fails every 20d repair 1h }
service app { needs db, any of disk x 2 }`, "detect 5m switch 10m"),
		"only the start has a failover": `component db { fails every 30d repair 1h }
component good { never fails }
service main { needs db }
service dr { needs good }
standby s { main, dr  detect 10m  switch 1m }`,
	} {
		result := evaluate(t, parse(t, text), analytic.Options{Targets: []string{"s"}})["s"]
		if v, known := result.Find(model.IntervalAvailability); known && (v.Bounded || v.Method == model.Exact) {
			t.Errorf("%s: got %s, want no range", name, modeltest.Text(v))
		}
	}
}

// TestMemberDownForGood checks that a standby whose first member is never repaired ends up as available as the second.
func TestMemberDownForGood(t *testing.T) {
	got := valueOfS(t, `component old { fails every 5y no repair }
component db { fails every 60d repair 4h }
service main { needs old }
service dr { needs db }
standby s { main, dr  detect 5m  switch 10m }`, model.Unavailability)
	if want := 4 / 1444.; !near(got.Value, want, 1e-6) {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
}

// TestEstimatedZero checks that an estimate is not marked as exact even if it is 0. The first region is always up.
func TestEstimatedZero(t *testing.T) {
	got := valueOfS(t, `component good { never fails }
component db, cache { fails every 60d repair 4h }
service main { needs good or cache }
service dr { needs db }
standby s { main, dr  detect 5m  switch 10m }`, model.Unavailability)
	if got.Value != 0 || got.Method == model.Exact {
		t.Errorf("got %s, want an approximate 0", modeltest.Text(got))
	}
}

// TestActiveMemberThatCannotFail checks that only such a member gives a standby an exact downtime of 0.
func TestActiveMemberThatCannotFail(t *testing.T) {
	for main, cannotFail := range map[string]bool{
		"service main { needs good }":                                              true,
		"service main { runs good x 3 }":                                           true,
		"service main { needs good  deploys 1/d bad 1% detect 5m rollback 5m }":    false,
		"service main { needs good }\nshock every 1y hits good each 50% repair 1h": false,
		"domain z { fails every 1y repair 1h }\nservice main { runs good in z }":   false,
	} {
		got := valueOfS(t, `component good { never fails }
component db { fails every 60d repair 4h }
service dr { needs db }
standby s { main, dr  detect 5m  switch 10m }
`+main, model.Unavailability)
		if (got.Value == 0) != cannotFail || (got.Method == model.Exact) != cannotFail {
			t.Errorf("%s: got %s", main, modeltest.Text(got))
		}
	}
}

// TestMissionBesideSoftDependency checks that one without a repair does not cost a standby its interval availability.
func TestMissionBesideSoftDependency(t *testing.T) {
	const parts = "component db { fails every 60d repair 4h }\ncomponent log { fails every 5y no repair }\n"
	const failover = "detect 5m switch 10m"
	want := valueOfS(t, inTwoRegions(parts+"service app { needs db }", failover), model.IntervalAvailability)
	got := valueOfS(t, inTwoRegions(parts+"service app { needs db  uses log }", failover), model.IntervalAvailability)
	if !near(got.Value, want.Value, 1e-9) {
		t.Errorf("got %s, want %s", modeltest.Text(got), modeltest.Text(want))
	}
}

// TestDoubtfulMaintenance checks the maintenance that work at random times represents badly. Its result must have no range,
// but must be within a factor of two of a plain simulation.
func TestDoubtfulMaintenance(t *testing.T) {
	for name, text := range map[string]string{
		"unlike members": `component a, c { fails every 2d repair 5h }
component b { fails every 12d repair 5h }
standby main { a, b, c  switch 7m }
maintenance m { takes a, b every 3d for 3m }`,
		"a pair in reverse order": `component a { fails every 2d repair 1h }
component b { fails every 16h repair 20m }
standby main { a, b  switch 3m }
maintenance m { takes b, a every 1w for 8m }`,
		"a leader behind a partition": `component c[3] { fails every 11d repair 3h }
network n { nodes c  partition c[1] from rest every 4d repair 1h }
quorum main { c over n elect 9m }
maintenance m { takes c every 1w for 4m }`,
		"a failback occupies the spare": `component c { fails every 5d repair 10m }
standby main { 2 of c x 3  detect 10m  returns  maintenance every 1w for 8m rolling }`,
		"wear-out": `component c { fails every weibull(shape 3, mean 20d) repair 1h }
system main = c
maintenance m { takes c every 3d for 1m }`,
	} {
		t.Run(name, func(t *testing.T) {
			sys := parse(t, text)
			got, _ := evaluateAll(t, sys, mainOptions(), "joint", "truncated")[0].Find(model.Unavailability)
			simulated, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
				Targets:  []string{"main"},
				Measures: []model.Measure{model.Unavailability},
				Method:   montecarlo.Plain,
				Events:   20_000,
			})
			if err != nil {
				t.Fatal(err)
			}
			want, _ := simulated.Results[0].Find(model.Unavailability)
			if got.Bounded || got.Value < want.Value/2 || got.Value > 2*want.Value {
				t.Errorf("got %s, want about %g without a range", modeltest.Text(got), want.Value)
			}
		})
	}
}

// TestOddStandbysOfServices evaluates standbys whose members have a calendar, or no component that they need. The solver
// may refuse them.
func TestOddStandbysOfServices(t *testing.T) {
	for _, text := range []string{
		`component c { fails every 9d repair 1h }
domain region[2] { service app { runs c x 1 } }
standby s { region.app  detect 7m  maintenance every 3d for 2m rolling }`,
		`component ads { fails every 9d repair 1h }
service a { optional ads  deploys 4/w bad 10% detect 20m rollback 40m }
service b { optional ads }
standby s { a, b  switch 40m }`,
	} {
		_, _, err := analytic.Evaluate(t.Context(), parse(t, text), analytic.Options{LongRun: true, Work: 2e7})
		if err != nil && !errors.Is(err, markov.ErrSize) && !errors.Is(err, markov.ErrWork) {
			t.Error(err)
		}
	}
}

// TestWorkLimitDuringTheWeek checks that the limit on work is reported as such for a service with business hours, and not
// as an interruption.
func TestWorkLimitDuringTheWeek(t *testing.T) {
	sys := parse(t, `component c { fails every 9d repair 1h  common cause 5% }
service s { hours 8:00-22:00  runs c x 3 }`)
	if _, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Work: 1}); !errors.Is(err, markov.ErrWork) {
		t.Errorf("got the error %v, want %v", err, markov.ErrWork)
	}
}
