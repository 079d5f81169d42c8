package montecarlo_test

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// This file checks the meaning of combined features against formulas. Times are in hours unless they have a unit.

// solved returns the solver's value of m for the first target of the model in text.
func solved(t *testing.T, text string, m model.Measure) model.Value {
	t.Helper()
	opts := analytic.Options{Measures: []model.Measure{m}}
	results, _, err := analytic.Evaluate(t.Context(), simtest.Load(t, text), opts)
	if err != nil {
		t.Fatal(err, text)
	}
	v, _ := results[0].Find(m)
	return v
}

// wantSolved checks that the solver's value of m is want, within a relative tolerance.
func wantSolved(t *testing.T, text string, m model.Measure, want, tolerance float64) {
	t.Helper()
	if v := solved(t, text, m); !(math.Abs(v.Value-want) <= tolerance*want) {
		t.Errorf("%s is %s, want %.9g:\n%s", m, modeltest.Text(v), want, text)
	}
}

// TestRestartBeginsAgain checks that a restart needs its start dependency for its whole length.
//
// The pod crashes at a random moment, at which the registry is down with nearly its steady-state probability. From
// a moment at which it is up, the mean time until it has been up for r without a break is (exp(r/up) - 1)(up + repair).
func TestRestartBeginsAgain(t *testing.T) {
	const up, repair = 2.0, 1.0 // of the registry
	const parts = `component registry { fails every 2h repair 1h }
		component pod { fails restart every 10000h repair %s  needs registry to start }
		service s { runs pod x 1 %s }`
	const check = "health check every 2s fall 3 rise 900"
	const readmission = 0.5
	firstWait := repair / (up + repair) * repair
	fixed := firstWait + math.Expm1(2/up)*(up+repair)
	wantWithin(t, fmt.Sprintf(parts, "fixed(2h)", ""), 100, model.MeanOutage, fixed*3600)
	wantWithin(t, fmt.Sprintf(parts, "fixed(2h)", check), 100, model.MeanOutage, (fixed+readmission)*3600)

	// Both stages of an Erlang time end before the registry fails with the probability 4/9. The solver is exact for it.
	erlang := firstWait + (9.0/4-1)*(up+repair)
	wantSolved(t, fmt.Sprintf(parts, "erlang(2, mean 2h)", ""), model.MeanOutage, erlang*3600, 1e-3)
}

// TestStartsThatAreNotBlocked checks that neither the end of a hang nor an instant failover counts against a start.
func TestStartsThatAreNotBlocked(t *testing.T) {
	wantSolved(t, `component registry { fails every 2h repair 1h }
		component pod { hangs every 1000h for fixed(1h)  needs registry to start }
		service s { runs pod x 1 health check every 2s fall 3 }`, model.MeanOutage, 3601, 1e-6)
	wantWithin(t, `component server { fails every 1h repair 1s }
		standby registry { server x 3 }
		component pod { fails restart every 100h repair uniform(1h, 3h)  needs registry to start }
		system s = pod`, 40, model.MeanOutage, 2*3600)
}

// TestBadDeploysBlockStarts checks the wait for a rollback, and that the registry keeps the downtime of its deploys.
func TestBadDeploysBlockStarts(t *testing.T) {
	const pod = "service s { fails every 1000h repair 1s  needs registry to start }\n"
	const registry = "service registry { deploys %g/h bad 100%% detect 1h rollback 2h }\n"
	const mean, meanSquare = 3.0, 14.0 // of the length of a bad deploy
	wait := 0.001 * meanSquare / 2
	wantSolved(t, pod+fmt.Sprintf(registry, 0.001), model.MeanOutage, wait*3600+1, 0.005)
	wantSolved(t, fmt.Sprintf(registry, 0.1)+pod, model.Unavailability, -math.Expm1(-0.1*mean), 1e-9)
	wantSolved(t, fmt.Sprintf(registry, 0.1)+pod, model.Outages, 0.1*8760*math.Exp(-0.1*mean), 1e-9)
}

// TestFailoversSeeMembersAsCallersDo checks the features inside a member of a standby or of an active-active group.
// Failures are so rare that they hardly overlap.
func TestFailoversSeeMembersAsCallersDo(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const rate = 1e-5
	const parts = `
		component db { fails every 100000h repair 1h }
		component disk { fails every 100000h repair fixed(1h) }
		component pg { fails every 100000h repair 1m }
		standby warming { pg x 2  serves 30% for fixed(2h) }
		component idle { availability 100% }
		service b { needs idle }
		`
	for _, c := range []struct {
		group, member string
		lost          float64 // the hours of downtime for each failure
	}{
		{"standby s { a, b switch fixed(6m) returns }", "needs db tolerates 1h", math.Exp(-1) * 0.1},
		{"standby s { a, b detect 3h returns }", "needs disk recovers in 4h", 3},
		{"standby s { a, b switch fixed(6m) returns }", "needs disk recovers in 4h", 0.1}, // no failback into the tail
		{"service s { needs 1 of (a, b) switch 15m hits 50% }", "needs db tolerates 1h",
			math.Exp(-1) * -math.Expm1(-0.25) / 2},
		{"service s { needs 1 of (a, b) switch 2h hits 50% }", "needs disk recovers in 4h", 1},
		{"standby s { a, b detect 30m returns }", "needs warming", 0.7 * 2},
		{"standby s { a, b detect 30m returns }", "needs warming  up at 90%", 0.7 * 0.5},
	} {
		text := "system top = s\n" + c.group + parts + "service a { " + c.member + " }"
		wantWithin(t, text, 100, model.Unavailability, rate*c.lost)
	}
}

// TestPrioritiesFailOverTogether checks that a failover affects all priorities at once, and an overload only the lowest.
func TestPrioritiesFailOverTogether(t *testing.T) {
	const design = `
		component pod { fails every 200000h repair 2h  capacity 100 rps }
		service a { runs pod x 2  fails every 100000h repair 10h }
		service b { capacity 1000 rps }
		standby site { a, b switch fixed(3h) returns }
		service paid { demand 100 rps  priority high  needs site }
		service free { demand 100 rps  needs site }`
	runs := modeltest.Cases(10, 60)
	const failover, overload = 3e-5, 2e-5
	wantWithin(t, "system s = paid"+design, runs, model.Unavailability, failover)
	wantWithin(t, "system s = free"+design, runs, model.Unavailability, failover+overload)
	wantWithin(t, "system s = series(paid, free)"+design, runs, model.Unavailability, failover+overload)
}

// TestRetryOnConnectFailure follows a request through every state of three members.
func TestRetryOnConnectFailure(t *testing.T) {
	const text = `component pod { fails restart every 80s repair fixed(20s)  hangs every 80s for fixed(3s) }
		service s { runs pod x 3 health check every 2s fall 2 retry 1 on connect-failure }`
	const up, refusing, hung, removed = 0, 1, 2, 3
	// The seconds of one cycle. A crash is noticed after 3 s, and is followed by 1 s until readmission.
	seconds := []float64{up: 40, refusing: 1.5, hung: 1.5, removed: 9}
	var succeeds func(count [4]float64, retries int) float64
	succeeds = func(count [4]float64, retries int) float64 {
		if count[up] == 0 {
			return 0
		}
		members := count[up] + count[refusing] + count[hung]
		p := count[up] / members
		if retries > 0 && count[refusing] > 0 {
			refused := count[refusing] / members
			count[refusing]--
			p += refused * succeeds(count, retries-1)
		}
		return p
	}
	want := 0.0
	for states := range 4 * 4 * 4 {
		var count [4]float64
		p := 1.0
		for _, state := range []int{states % 4, states / 4 % 4, states / 16} {
			count[state]++
			p *= seconds[state] / 52
		}
		want += p * (1 - succeeds(count, 1))
	}
	wantSolved(t, text, model.Unavailability, want, 1e-6)
	wantWithin(t, text, 40, model.Unavailability, want)

	// If nothing hangs, all failures are retried, including those of a failure domain.
	const crashes = `domain host[3] { fails every 200s repair 30s }
		component pod { fails restart every 80s repair 20s }
		service s { runs pod x 3 in host health check every 2s fall 3 retry 1`
	want = solved(t, crashes+" }", model.Unavailability).Value
	wantSolved(t, crashes+" on connect-failure }", model.Unavailability, want, 1e-9)
	wantWithin(t, crashes+" on connect-failure }", 160, model.Unavailability, want)
}

// TestFailoverIgnoresChecksOfPools checks that groups, and a standby above them, react to the crash of a zone in their
// own time. The pool's check must not change the result.
func TestFailoverIgnoresChecksOfPools(t *testing.T) {
	const (
		common = `domain zone[3] { fails every 2d repair 1h }
			component vm { fails every 30d repair 1h }
			`
		pool = "\nservice web { runs vm x 3 in zone health check every 1m fall 3 }"
	)
	designs := []string{
		"standby db { vm x 2 in zone detect 2m switch 1m }\nsystem s = db",
		"quorum db { vm x 3 in zone elect 1m }\nsystem s = db",
		`standby db { vm x 2 in zone detect 2m switch 1m }
		service a { needs db }
		service b { runs vm x 1 }
		standby ab { a, b detect 20s switch 10s }
		system s = ab`,
	}
	for t, design := range modeltest.Rows(t, 1, designs) {
		want := solved(t, common+design, model.Unavailability).Value
		wantSolved(t, common+design+pool, model.Unavailability, want, 0.01)
		wantWithin(t, common+design+pool, modeltest.Cases(15, 40), model.Unavailability, want)
	}
}

// TestPercentageCapacityWithHealthCheck compares a percentage with the same capacity as a request rate.
func TestPercentageCapacityWithHealthCheck(t *testing.T) {
	const design = `component pod { fails every 10h repair 20m  hangs every 20h for 5m  capacity %s }
		service s { %s runs pod x 3 health check every 1m fall 3 rise 2 retry 1 }`
	want := solved(t, fmt.Sprintf(design, "400 rps", "demand 1000 rps"), model.Unavailability)
	wantSolved(t, fmt.Sprintf(design, "40%", ""), model.Unavailability, want.Value, 1e-9)
}

// TestCacheOnOneServerOrGroup checks that a request fails if the backend is down, unless the cache answers it.
func TestCacheOnOneServerOrGroup(t *testing.T) {
	const design = `service s { needs db via hot }
		component db { fails every 9h repair 1h }
		component redis { fails every 4h repair 1h }
		standby pair { redis x 2 }
		cache hot { %s  hit 90%%  before db }`
	wantSolved(t, fmt.Sprintf(design, "redis"), model.Unavailability, 0.1*(1-0.9*0.8), 1e-9)
	wantSolved(t, fmt.Sprintf(design, "pair"), model.Unavailability, 0.1*(1-0.9*0.96), 1e-9)
}

// TestTravelBeforeFixedRepair checks that the travel time of a crew adds to a fixed repair time.
func TestTravelBeforeFixedRepair(t *testing.T) {
	wantSolved(t, `component a { fails every 97h repair fixed(1h) }
		crew ops x 1 { repairs a  travel 2h }
		system s = a`, model.Unavailability, 0.03, 1e-9)
}
