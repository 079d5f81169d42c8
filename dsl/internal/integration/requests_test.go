package integration

import (
	"math"
	"testing"

	"nines/model"
)

// meanOverCount returns the mean of f over the number of n independent events that occur, each with the probability p.
func meanOverCount(n int, p float64, f func(count float64) float64) float64 {
	mean := 0.0
	ways := 1.0
	for k := range n + 1 {
		mean += ways * math.Pow(p, float64(k)) * math.Pow(1-p, float64(n-k)) * f(float64(k))
		ways *= float64(n-k) / float64(k+1)
	}
	return mean
}

// TestTiersRejectExcessOnce checks chains of services whose capacities are rates, percentages or their own.
func TestTiersRejectExcessOnce(t *testing.T) {
	const zones = "domain zone[3] { " + crashes + " }\n"
	const rate = "component p { never fails  capacity 40 rps }\n"
	const share = "component q { never fails  capacity 40% }\n"
	want := meanOverCount(3, crashDown, func(down float64) float64 { return max(0, 1-0.4*(3-down)) })
	for _, text := range []string{
		rate + "service t { runs p x 3 in zone }\nservice s { demand 100 rps  runs p x 3 in zone  needs t }",
		share + "service t { runs q x 3 in zone }\nservice s { runs q x 3 in zone  needs t }",
		rate + share + "service t { runs q x 3 in zone }\nservice s { demand 100 rps  runs p x 3 in zone  needs t }",
		rate + share + "service t { runs p x 3 in zone }\nservice s { demand 100 rps  runs q x 3 in zone  needs t }",
		rate + "service u { runs p x 3 in zone }\nservice t { needs u }\n" +
			"service s { demand 100 rps  runs p x 3 in zone  needs t }",
		rate + "pool g { p x 3 in zone }\nservice t { runs g }\nservice s { demand 50 rps  runs g  needs t }",
	} {
		checkExactly(t, zones+text, want)
	}
	checkExactly(t, zones+rate+"service s { demand 100 rps  runs p x 3 in zone  runs p x 3 in zone }", want)
	checkExactly(t, zones+rate+"service s { demand 200 rps  capacity 100 rps  runs p x 3 in zone }", 0.5+want/2)
}

// TestCallerRetriesPickAnotherReplica checks retried calls to replicas with undetected failures.
func TestCallerRetriesPickAnotherReplica(t *testing.T) {
	const pods = "component p { " + silentFaults + " }\n"
	want := meanOverCount(3, crashDown, func(down float64) float64 {
		if down == 3 {
			return 1
		}
		return meanOverCount(3-int(down), silentHidden/(1-crashDown), func(lost float64) float64 {
			return math.Pow(lost/(3-down), 3)
		})
	})
	for _, text := range []string{
		"service t { runs p x 3 }\nservice s { needs t retry 2 }",
		"service t { runs p x 3 }\nservice s { calls t retry 2 }",
		"pool g { p x 3 }\nservice s { needs g retry 2 }",
	} {
		checkExactly(t, pods+text, want)
		sys, _ := compile(pods + text)
		sys.Targets = sys.Targets[len(sys.Targets)-1:]
		checkSimulated(t, sys, want)
	}
	// A retry adds no risk to a request that needs the service anyway.
	plain, _ := compile(pods + "service s { runs p x 3 }")
	alone := solve(t, plain)
	once, _ := alone.Find(model.Unavailability)
	checkExactly(t, pods+"service t { runs p x 3 }\nservice u { needs t retry 2 }\nservice s { needs t, u }", once.Value)

	// The dependencies and the bad deploys of the callee are not retried.
	checkExactly(t, pods+`component db { never fails  errors 1% }
		service t { runs p x 3  needs db  deploys 1/h bad 10% detect 1m rollback 0s hits 50% }
		service s { needs t retry 2 }`, 1-(1-want)*0.99*math.Exp(-0.5*0.1/60))
}

// TestPoolRetriesUseCapacity checks that an overloaded pool serves as many tries as it can, of which 80 % succeed.
func TestPoolRetriesUseCapacity(t *testing.T) {
	const pods = "component p { " + crashes + "  capacity 50 rps  errors 20% }\n"
	want := meanOverCount(3, crashDown, func(down float64) float64 { return 1 - 0.8*50*(3-down)/145 })
	checkExactly(t, pods+"service s { demand 145 rps  runs p x 3 retry 2 }", want)
	checkExactly(t, pods+"service t { runs p x 3 retry 1 }\nservice s { demand 145 rps  calls t retry 1 }", want)
}

// TestStoppingReplicaUsesTry combines `drops` with the retries of the pool and of a caller.
func TestStoppingReplicaUsesTry(t *testing.T) {
	const e = 0.1
	const pods = "component p { never fails  errors 10% }\n"
	const drops = "  deploys 10/d drops 10s }\n"
	stopping := -math.Expm1(-3 * 10 * 10 / 86400.0) // the probability that some replica is stopping
	during := 2.0/3*e + e*e/3
	checkExactly(t, pods+"service s { runs p x 3 retry 1"+drops, e*e+stopping*(during-e*e))
	checkExactly(t, pods+"service t { runs p x 3 retry 1"+drops+"service s { calls t retry 1 }",
		math.Pow(e, 4)+stopping*(during*during-math.Pow(e, 4)))

	// A third of the first attempts are refused, and a ninth of the retries after them too.
	refused := -math.Expm1(-10 * 10 / 86400.0)
	checkExactly(t, "component p { never fails }\nservice t { runs p x 3"+drops+"service s { needs t retry 2 }", refused/9)
}

// TestTimeoutOfSlowSpare checks that a call's timeout applies to the active member of a standby.
func TestTimeoutOfSlowSpare(t *testing.T) {
	const db = "component main { " + crashes + "  answers in fixed(20ms) }\n" +
		"component spare { never fails  answers in 500ms }\nstandby db { main, spare  returns }\n"
	checkExactly(t, db+"service s { calls db timeout 500ms }", crashDown*math.Exp(-1))
	checkExactly(t, db+"service s { calls db timeout 500ms retry 1 }", crashDown*math.Exp(-2))
}

// TestCellsShareRequestsEvenly checks that the requests of a failed cell go to all others, whatever their order.
func TestCellsShareRequestsEvenly(t *testing.T) {
	const cells = "service a { " + crashes + "  capacity 200 rps }\nservice d { " + crashes + "  capacity 200 rps }\n" +
		"service b { never fails  capacity 100 rps }\nservice c { never fails  capacity 400 rps }\n"
	// With one cell down, each gets 120 rps. With two down, each gets 180 rps.
	want := meanOverCount(2, crashDown, func(down float64) float64 { return []float64{0, 20, 80}[int(down)] / 360 })
	for _, order := range []string{"a, b, c, d", "a, d, c, b", "b, a, c, d"} {
		checkExactly(t, cells+"service s { demand 360 rps  runs 1 of ("+order+") }", want)
	}
}

// TestCellsWithSwitchDivideLoad checks that two cells carry the load of three, so that only the switch time counts.
func TestCellsWithSwitchDivideLoad(t *testing.T) {
	sys, err := compile("component p { fails every 1000h repair fixed(1h)  capacity 100 rps }\n" +
		"service cell { runs p x 1 }\nservice s { demand 150 rps  runs cell x 3 switch 6m }")
	if err != nil {
		t.Fatal(err)
	}
	// A cell is failed but included for 0.1 h of each cycle, and removed for 0.9 h.
	const lost, removed = 0.1 / 1001, 0.9 / 1001
	want := meanOverCount(3, removed, func(out float64) float64 {
		if out == 3 {
			return 1
		}
		return 1 - (1-lost/(1-removed))*min(1, 100*(3-out)/150)
	})
	sys.Targets = sys.Targets[len(sys.Targets)-1:]
	checkSimulated(t, sys, want)

	checkExactly(t, "component p { "+crashes+"  capacity 50 rps }\nservice cell { runs p }\n"+
		"service s { demand 100 rps  runs cell x 2 switch 0s }", crashDown)
}
