package replay

import (
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestFaultsOfSpares replays a fault of a member that begins as a spare. It must cause a failover only if the model says
// that spares cannot fail like that, and a note if spares merely fail less often.
func TestFaultsOfSpares(t *testing.T) {
	const plain = "component a, b, c { fails every 9d repair 1h }\n"
	const running = "component a, b { fails every 9d while running repair 1h  hangs every 9d for 1m }\n"
	const failover = " switch fixed(30s) }\n"
	for _, c := range []struct {
		name, source, row string
		downtime          float64
		noted             bool
	}{
		{"hot", plain + "standby db { a, b" + failover, "b,100,900", 0, false},
		{"warm", plain + "standby db { a, b warm 30%" + failover, "b,100,900", 0, true},
		{"cold", plain + "standby db { a, b cold" + failover, "b,100,900", 30, false},
		{"two active", plain + "standby db { 2 of a, b, c cold" + failover, "c,100,900", 30, false},
		{"failback", plain + "standby db { a, b cold returns" + failover, "b,100,900", 0, false},
		{"maintenance", plain + "standby db { a, b cold" + failover, "b,100,900,maintenance", 0, false},
		{"shared cause", plain + "common cause 5% among a, b\nstandby db { a, b cold" + failover, "b,100,900", 30, false},
		{"outside cause", plain + "common cause 5% among b, c\nstandby db { a, b cold" + failover, "b,100,900", 0, true},
		{"while running", running + "standby db { a, b" + failover, "b,100,900,crash", 30, false},
		{"other mode", running + "standby db { a, b" + failover, "b,100,900,hang", 0, false},
		{"either mode", running + "standby db { a, b" + failover, "b,100,900", 0, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := mustReplay(t, c.source+"service s { needs db }", c.row, Options{Runs: 5})
			noted := slices.ContainsFunc(r.Notes, func(d model.Diagnostic) bool { return d.Code == "N284" })
			if math.Abs(r.Predicted.Downtime-c.downtime) > 1e-6 || noted != c.noted {
				t.Errorf("got %g s and note %v, want %g s and note %v", r.Predicted.Downtime, noted, c.downtime, c.noted)
			}
		})
	}
}

// TestColdSparesAreUnbiased replays logs that the simulator wrote for standbys whose spares cannot fail. Chance decides
// whether a fault leads to a failover, so the runs soon differ from the simulation in their active member. The predicted
// downtime must still be close to the simulated one. Runs that ignore what a fault proves predict about half of it.
func TestColdSparesAreUnbiased(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const brief = "component p { fails every 10d repair 1m }\n"
	for _, source := range []string{
		brief + "standby db { p x 4 cold detect 1m switch fixed(10m) }",
		brief + "standby db { 2 of p x 4 cold detect 1m switch fixed(10m) }",
		"component p { fails every 10d while running repair 1m }\nstandby db { p x 3 detect 1m switch fixed(10m) }",
		"component p { fails every 10d repair 1m  fails to start 30% repair 1m }\n" +
			"standby db { p x 3 cold switch fixed(10m) }",
	} {
		sys, target := load(t, source+"\nservice s { needs db }")
		var predicted, observed float64
		for seed := range uint64(5) {
			o := simulatedLog(t, sys, target, seed)
			o.Runs = 4
			r, err := Run(t.Context(), sys, target, o)
			if err != nil {
				t.Fatal(err)
			}
			predicted += r.Predicted.Downtime
			observed += r.Observed.Downtime
		}
		// The logs have at least 375 faults, and half of them cause a failover. So the standard error is at most 6%.
		if math.Abs(predicted/observed-1) > 0.15 {
			t.Errorf("got %g s, want about %g s\n%s", predicted, observed, source)
		}
	}
}

// TestFaultProvesStart checks that a fault of a running generator causes a second failover, even in the runs in which
// that generator has failed to start.
func TestFaultProvesStart(t *testing.T) {
	const source = `
		component grid { fails every 9d repair 1h }
		component diesel { fails to start 50%  fails every 9d while running repair 1h }
		component reserve { fails to start 0%  fails every 9d while running repair 1h }
		standby supply { grid, diesel, reserve switch fixed(30s) }
		service s { needs supply }`
	const rows = "grid,1000,9000;diesel,5000,6000"
	r := mustReplay(t, source, rows, Options{Runs: 40})
	if len(r.Certain) != 2 || math.Abs(r.Certain[1].Downtime-30) > 1e-6 {
		t.Errorf("got %+v, want two outages in every run, and 30 s for the second", r.Certain)
	}
}

// TestInstantFailover checks that a failover that takes no time is no outage, so that no recovery time follows it.
func TestInstantFailover(t *testing.T) {
	const source = "component a, b { fails every 9d repair 1h }\n" +
		"standby db { a, b }\nservice s { needs db recovers in 3h }"
	for rows, want := range map[string]float64{"a,100,900": 0, "a,100,900;b,500,600": 100 + 3*3600} {
		if got := mustReplay(t, source, rows, Options{Runs: 1}).Predicted.Downtime; math.Abs(got-want) > 1e-6 {
			t.Errorf("%s: got %g s, want %g s", rows, got, want)
		}
	}
}
