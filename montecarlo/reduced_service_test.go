package montecarlo_test

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestReducedServiceRestarts checks that each failover starts a full new period of reduced service, even if the failover
// takes no time. Repairs are so short that a spare is always ready, so failovers are a Poisson process. The service is
// reduced whenever the last one was less than the period ago.
func TestReducedServiceRestarts(t *testing.T) {
	wantWithin(t, `component pg { fails every 10h repair 0.01s }
		standby db { pg x 2  serves 40% for fixed(8h) }
		system s = db`, 100, model.Unavailability, 0.6*(1-math.Exp(-0.8)))
}

// TestPlannedSwitchHasFullService checks that a failback or a switch for maintenance starts no reduced service, and that
// it ends a period that is under way.
func TestPlannedSwitchHasFullService(t *testing.T) {
	// The period would last for a month, but the failback ends it as soon as the first member is repaired.
	wantWithin(t, `component a { fails every 9d repair 1d }
		component b { never fails }
		standby db { a, b  serves 40% for fixed(30d)  returns }
		system s = db`, 100, model.Unavailability, 0.6*0.1)
	// Only the other component causes downtime.
	wantWithin(t, `component pg { never fails }
		component other { fails every 99d repair 1d }
		standby db { pg x 2  serves 0% for 1d }
		maintenance patch { takes db.pg every 2d for fixed(1h) }
		system s = series(db, other)`, 200, model.Unavailability, 0.01)
}

// TestSolvedReducedService checks the solver against a formula, for two identical standbys in series beside an unrelated
// service. It also checks that the downtime is charged to the reduced service, and not to the member under repair.
func TestSolvedReducedService(t *testing.T) {
	sys := simtest.Load(t, `service unrelated { fails every 1y repair 1h }
		component a[2] { fails every 90h repair 10h }
		component b[2] { never fails }
		standby left { a[1], b[1]  serves 40% for 5h  returns }
		standby right { a[2], b[2]  serves 40% for 5h  returns }
		system s = series(left, right)`)
	// In each cycle of 100 hours, the period lasts until its own end or until the repair and failback.
	lost := 0.6 * 1 / (1.0/5 + 1.0/10) / 100
	want := 1 - (1-lost)*(1-lost)
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, Budget: true})
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := results[0].Find(model.Unavailability); math.Abs(got.Value/want-1) > 1e-9 {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
	charged := 0.0
	for _, cost := range results[0].Budget {
		if cost.Cause == model.ReducedServiceCause {
			charged += cost.Share
		}
	}
	if math.Abs(charged-1) > 1e-9 {
		t.Errorf("the reduced service causes a share of %g, want 1: %v", charged, results[0].Budget)
	}
}

// TestReducedServiceInSpecialStandbys compares the solver with the reference interpreter for the kinds of standby that
// modeltest.Cascades does not generate. It also checks the bounds of a chain that is too small for all states.
func TestReducedServiceInSpecialStandbys(t *testing.T) {
	const parts = `component a, b, c { fails every 9d repair 3h }
		component diesel { unavailability 10% }
		component n[2] { never fails }
		network wan { nodes n  delay lognormal(median 200ms, sigma 1)  loss 1%  timing asynchronous }
		detector hb { heartbeat 1s timeout 3s over wan }
		system s = db
	`
	for _, standby := range []string{
		"standby db { a, b, c  warm 50%  detect 10m  switch 20m  serves 30% for 2h  returns }",
		"standby db { a, diesel  switch 20m  serves 30% for 2h }",
		"standby db { a, c  switch 5m  serves 30% for 2h }  standby other { b, c  serves 60% for 1h }  system o = other",
		"standby db { a, b  detect hb  switch 1m  serves 30% for 2h }",
		"standby db { a, b  detect hb  switch 1m  serves 30% for 2h  fenced }",
	} {
		sys := simtest.Load(t, parts+standby)
		for _, n := range sys.Nodes {
			if n.Waiting != nil && n.Waiting.By != "" { // the interpreter needs an exponential detection time
				n.Waiting.Detect = dist.Exponential{MeanTime: n.Waiting.Detect.Mean()}
			}
		}
		in := interpreterFor(t, sys)
		for _, maxStates := range []int{0, 40} {
			solved, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{MaxStates: maxStates, LongRun: true})
			if err != nil {
				t.Fatal(standby, err)
			}
			if compareSolved(t, solved, in) == 0 || t.Failed() {
				t.Fatalf("no agreement with at most %d states: %s", maxStates, standby)
			}
		}
	}
}

// TestStartDependencyWithPriorities checks that a start dependency is judged by all its requests, whatever the priority
// of the service that waits for it. With one of its two nodes down, the registry still serves all requests of high
// priority, but misses its `up at`. So it blocks restarts exactly like a registry that needs both nodes.
func TestStartDependencyWithPriorities(t *testing.T) {
	const shared = `component node { fails every 10d repair 1d  capacity 100 rps }
		service pod { fails restart every 2d repair 1h  demand 1 rps  priority high  needs registry to start }
		service pulls { demand 70 rps  priority high  needs registry }
		service scans { demand 80 rps  needs registry }
	`
	var down []float64
	for _, registry := range []string{"runs node x 2  up at 90%", "runs all of node x 2", "runs node x 2"} {
		sys := simtest.Load(t, shared+"service registry { "+registry+" }")
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"pod"}})
		if err != nil {
			t.Fatal(err)
		}
		v, _ := results[0].Find(model.Unavailability)
		down = append(down, v.Value)
	}
	if math.Abs(down[0]/down[1]-1) > 1e-9 || down[2] > down[0]/2 {
		t.Errorf("got the unavailabilities %v, want two equal ones and a much smaller one", down)
	}
}
