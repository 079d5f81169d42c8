package integration

import (
	"slices"
	"testing"

	"nines/dsl/internal/dsltest"
	"nines/model/modeltest"
)

// TestStartReachesInstances checks that `to start` and `cold start` apply to the instances of everything that a service
// runs. Each text must give the same result as running the two pods directly.
func TestStartReachesInstances(t *testing.T) {
	const common = `
component p { fails every 5d repair 30m }
component r { fails every 10d repair 6h }
`
	for _, start := range []string{" needs r to start }", " needs r to start cold start 1h }"} {
		want := unavailabilityOf(t, common+"service s { fails every 10y repair 1s runs p x 2"+start).Value
		for _, text := range []string{
			"service c { runs p x 1 }\nservice s { fails every 10y repair 1s runs c x 2",
			"service a { runs p }\nservice b { runs p }\nservice s { fails every 10y repair 1s runs 1 of (a, b)",
			"service c { runs p }\nservice d { runs c x 2 }\nservice s { fails every 10y repair 1s runs d",
			"pool g { p x 2 }\nservice s { fails every 10y repair 1s runs g",
			"system g = 1 of p x 2\nservice s { fails every 10y repair 1s runs g",
		} {
			checkUnavailability(t, common+text+start, want, 1e-6)
		}
	}
	// The value is the steady state of the Markov chain of the two pods and r.
	checkUnavailability(t, common+"service c { runs p x 1 }\nservice s { runs c x 2 needs r to start }", 1.315e-4, 1e-3)
}

// TestColdStartOfCells checks that a cycle of hard dependencies makes the instances of cells wait, as it does for
// instances that the service runs directly.
func TestColdStartOfCells(t *testing.T) {
	const common = `
component p { fails every 5d repair 30m }
service secrets { runs p needs s }
system shared = secrets
`
	want := unavailabilityOf(t, common+"service s { runs p x 2 needs secrets cold start 3h }").Value
	checkUnavailability(t, common+"service c { runs p }\nservice s { runs c x 2 needs secrets cold start 3h }", want, 1e-6)
	checkUnavailability(t, common+"service c { runs p needs secrets }\nservice s { runs c x 2 cold start 3h }", want, 1e-6)
}

// TestShockReachesInstances checks that a shock on a service hits the instances of its cells.
func TestShockReachesInstances(t *testing.T) {
	sys := dsltest.LoadWithComponent(t, `
service c { runs a x 2 }
service s { fails every 1y repair 1h runs c x 2 }
shock every 1y hits s each 50% repair 1h`)
	if got := len(sys.Shocks[0].Parts); got != 5 {
		t.Errorf("the shock hits %d parts, want the four instances and the service itself", got)
	}
}

// TestServicesInTurn checks what a maintenance takes out of a service or standby that runs services and groups.
func TestServicesInTurn(t *testing.T) {
	const (
		services = "service e { runs a x 2 }\nservice w { runs a x 2 }\n"
		rolling  = " maintenance every 1w for 20m rolling }\n"
	)
	whole := []string{"e", "w"}
	instances := []string{"e.a[1]", "e.a[2]", "w.a[1]", "w.a[2]"}
	for text, want := range map[string][]string{
		"standby q { e, w" + rolling:                                             whole,
		"standby q { e, w maintenance every 1w for 20m 1 at a time }":            whole,
		"standby q { w, a, e" + rolling:                                          {"w", "a", "e"},
		"standby q { e, w }\nmaintenance m { takes q every 1w for 20m rolling }": whole,
		"standby q { e, w }\nmaintenance m { takes q every 1w for 20m }":         instances,
		"standby g { e, w }\nservice q { runs g" + rolling:                       whole,
		"service q { runs 1 of (e, w)" + rolling:                                 whole,
		"service x { needs a }\nservice q { runs 2 of (e, w, x)" + rolling:       {"e", "w", "x"},
		"service q { runs e, w" + rolling:                                        instances,
		"service q { runs e" + rolling:                                           instances[:2],
		"service q { runs e x 2 }\nmaintenance m { takes q every 1w for 20m }":   {"q.e[1]", "q.e[2]"},
		"quorum g { a x 3 }\nservice q { runs g" + rolling:                       {"g.a[1]", "g.a[2]", "g.a[3]"},
		"pool g { a x 2 }\nservice q { runs 1 of g x 2" + rolling:                {"q.g[1].a[1]", "q.g[1].a[2]", "q.g[2].a[1]", "q.g[2].a[2]"},
	} {
		sys := dsltest.LoadWithComponent(t, services+text)
		var got []string
		for _, part := range sys.Maintenances[0].Takes {
			got = append(got, sys.Parts[part].Name)
		}
		if err := sys.Validate(); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s\ntakes %v (%v), want %v", text, got, err, want)
		}
	}
}

// TestRollingStandbyOfServices checks that rolling maintenance costs a standby next to nothing, because the standby
// switches before each turn. What remains are the failovers after both pods of the active service have failed.
func TestRollingStandbyOfServices(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const (
		rate     = 1 / (30 * inDays)
		bothFail = 2 * rate * rate * 10 * inMinutes // per second
	)
	checkUnavailability(t, `
component pod { fails every 30d repair 10m }
service east { runs pod x 2 }
service west { runs pod x 2 }
standby site { east, west  switch 5m  maintenance every 1w for 10m rolling }
service s { needs site }`, bothFail*5*inMinutes, 0.02)
}

// TestRollingServicesPause checks that a round of whole services waits while another member is down. A turn then causes
// an outage only if the other member fails during it.
func TestRollingServicesPause(t *testing.T) {
	const (
		pod     = "component p { fails every 50d repair 2h }\n"
		rolling = " maintenance every 1d for exponential(mean 1h) rolling }\n"
		repair  = 120 * inMinutes
		work    = 60 * inMinutes
	)
	// formula leaves out terms of a higher order. down is the probability that one member is down.
	formula := func(down float64) float64 {
		lostPerTurn := down * (work - 1/(1/work+1/repair))
		return down*down + 2*lostPerTurn/inDays
	}
	q := repair / (50*inDays + repair)
	replicas := unavailabilityOf(t, pod+"service s { runs p x 2"+rolling).Value
	checkUnavailability(t, pod+"service c { runs p x 1 }\nservice s { runs c x 2"+rolling, replicas, 1e-3)
	const copies = "service e { needs p x 1 }\nservice w { needs p x 1 }\n"
	for text, want := range map[string]float64{
		"service c { runs 2 of p x 2 }\nservice s { runs c x 2" + rolling:                                      formula(2 * q),
		copies + "service s { runs 1 of (e, w)" + rolling:                                                      formula(q),
		copies + "standby g { e, w" + rolling + "service s { needs g }":                                        formula(q),
		copies + "service s { runs 1 of (e, w) maintenance every 1d for exponential(mean 1h) rolling anyway }": q*q + 2*q*work/inDays,
	} {
		checkUnavailability(t, pod+text, want, 0.02)
	}
}
