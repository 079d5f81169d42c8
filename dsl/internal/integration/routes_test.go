package integration

import (
	"cmp"
	"math"
	"slices"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// This file checks that the routes which the compiler generates add nothing of their own to a result.

// A routeCase is a model, and the value of a measure of its service s by a formula.
type routeCase struct {
	text string
	want float64
}

// checkRoutes compares the cases with a simulation, because the solver declines most failover routes. The components
// fail often, so a short simulation tells the right value from the former wrong ones.
func checkRoutes(t *testing.T, components string, m model.Measure, cases []routeCase) {
	for _, c := range cases {
		t.Run(c.text, func(t *testing.T) {
			got := simulateRoutes(t, components+"\n"+c.text, m)
			low, high := modeltest.Ends(got)
			const formula, widest = 1e-3, 0.25 // The formulas leave out the seconds of failovers.
			if low > c.want*(1+formula) || high < c.want*(1-formula) || high-low > widest*c.want {
				t.Errorf("the %s is %s, want %.6g", m, modeltest.Text(got), c.want)
			}
		})
	}
}

func simulateRoutes(t *testing.T, text string, m model.Measure) model.Value {
	report, err := montecarlo.Simulate(t.Context(), dsltest.Load(t, text, dsl.Options{}), montecarlo.Options{
		Targets:    []string{"s"},
		Measures:   []model.Measure{m},
		Method:     montecarlo.Plain,
		Runs:       100,
		Horizon:    4 * model.Year,
		Confidence: 0.9999,
		Workers:    1,
	})
	if err != nil {
		t.Fatal(err)
	}
	v, known := report.Results[0].Find(m)
	if !known {
		t.Fatalf("s has no %s", m)
	}
	return v
}

// TestRoutesRevealNoSilentFailure has zones that fail often, but only for a moment. The valves stay lost a tenth of the time.
func TestRoutesRevealNoSilentFailure(t *testing.T) {
	const components = `domain zone[2] { fails every 5d repair 1s }
		component valve { fails silent every 45d detect 5d repair 1s }`
	checkRoutes(t, components, model.Unavailability, []routeCase{
		{"service cell { needs valve }\nservice s { runs cell x 2 in zone }", 0.1},
		{"service cell { needs valve }\nservice s { runs cell x 2 in zone switch 1s }", 0.1},
		{"service s { runs valve x 2 in zone switch 1s }", 0.1},
	})
}

// liars are wrong a tenth of the time, and hardly ever down.
const liars = "component pod { fails byzantine every 45d detect 5d repair 1s }"

func TestRoutesSpreadNoWrongAnswer(t *testing.T) {
	const cell = "service cell { needs pod }\n"
	const lenientCell = "service cell { runs pod x 3  up at 50% }\n"
	anyOfThree := 1 - math.Pow(0.9, 3)
	checkRoutes(t, liars, model.WrongShare, []routeCase{
		{"service s { runs pod x 3 switch 1s }", 0.1},
		{"service s { runs pod x 3 switch 1s retry 1 }", 0.1},
		{cell + "service s { runs cell x 2 switch 1s }", 0.1},
		{cell + "service s { runs cell x 3 switch 1s retry 1 }", 0.1},
		{cell + "service s { runs cell x 4  up at 70% }", 0.1},
		{"service cell { needs pod  capacity 50% }\nservice s { runs cell x 3 }", 0.1},
		{"service cell { runs pod x 3 }\nservice s { runs cell x 2 }", 0.1},
		{lenientCell + "service s { runs cell x 2 switch 1s }", 0.1},
		{lenientCell + "service s { runs cell x 3 switch 1s }", 0.1},

		// If a request needs several members, any of them can make its answer wrong.
		{cell + "service s { runs 2 of cell x 3 }", anyOfThree},
		{"service cell { runs pod x 2 }\nservice s { runs 2 of cell x 3 }", anyOfThree},
		{"service s { needs 1 of pod x 3 switch 1s }", anyOfThree},

		// A tenth of the requests meet the pod of one cell in each site.
		{"service cell { needs pod hits 10% }\nservice site { runs cell x 2 }\nservice s { needs 1 of site x 2 }", 0.1 * (1 - 0.9*0.9)},
	})
}

func TestRoutesKeepDegradedAtZero(t *testing.T) {
	for _, text := range []string{
		"service s { runs pod x 3 switch 1s }",
		"service s { runs pod x 3 switch 1s retry 1 }",
		"service cell { needs pod }\nservice s { runs cell x 2 switch 1s }",
		"service cell { needs pod }\nservice s { runs cell x 2 switch 1s retry 1 }",
		"service cell { runs pod x 3  up at 90% }\nservice s { runs cell x 3 switch 1s }",
		`network wan { delay lognormal(median 50ms, sigma 1)  loss 0.1% }
		detector probe { heartbeat 1s  timeout 4s  over wan }
		component pg { fails every 120d repair 25m }
		standby db { pg x 2 detect probe switch 20s }
		service cell { needs db }
		service s { runs cell x 3 retry 1 }`,
	} {
		if got := simulateRoutes(t, liars+"\n"+text, model.Degraded); got.Method != model.Exact || got.Value != 0 {
			t.Errorf("%s: degraded is %s, want exactly 0", text, modeltest.Text(got))
		}
	}
}

// TestThresholdStartsFailoverOfRoutedMember has cells that fall below their `up at` half of the time. They then still
// serve half of their requests, so s loses a half only while both are below it.
func TestThresholdStartsFailoverOfRoutedMember(t *testing.T) {
	const components = `component db { fails every 9d repair 9d }
		component ads { fails every 1y repair 1h }`
	checkRoutes(t, components, model.Unavailability, []routeCase{{
		text: "service cell { needs db hits 50%  optional ads  up at 90% }\nservice s { runs cell x 2 switch 1s }",
		want: 0.5 * 0.5 * 0.5,
	}})
}

// TestMemberBelowThresholdGetsNoRequests has a cell that is below its `up at` half of the time, and could then still serve
// half of its requests. Everything else is faulty a tenth of the time.
func TestMemberBelowThresholdGetsNoRequests(t *testing.T) {
	const components = liars + `
		component db { fails every 9d repair 9d }
		component ads { fails every 45d repair 5d }
		component valve { fails silent every 45d detect 5d repair 1s }
		service cell { needs db hits 50%  up at 90% }`
	const both = "\nservice s { runs 1 of (cell, other) switch 1s }"
	checkRoutes(t, components, model.Unavailability, []routeCase{
		{"service other { needs valve }" + both, 0.75 * 0.1},
		{"service other { needs valve x 2 }\nservice s { runs 1 of (cell, other) switch 1s retry 1 }", 0.5 * (1 - 0.9*0.9)},

		// Each failover takes a day, unless the cell recovers first. Its return takes no time.
		{"service other { }\nservice s { runs 1 of (cell, other) switch 1d }", 0.25 * 0.5 * -math.Expm1(-1.0/9)},

		// If both members have failed over, the requests get no free retry. Half of them fail, or all if no shard is up.
		{`component shard { fails every 9d repair 9d }
			service half { needs mix(shard x 2)  up at 90% }
			service s { runs half x 2 switch 1s }`, 0.5*0.5 + 1.0/16},

		// Two members below their threshold leave too few for the requests that they both fail.
		{"service s { runs 2 of cell x 3 switch 1s }", 0.5 * 0.5},

		// The errors of a member without a threshold cost only its own requests, even if two members are needed.
		{`service flaky { errors 30% }
			service s { runs 2 of (cell, flaky x 2) switch 1s }`, 0.5*0.2 + 0.5*0.3},

		// A capacity that is never reached changes nothing. One that is reached gets the load that has moved.
		{`component disk { fails every 9d repair 9d }
			service roomy { needs disk hits 50%  up at 90%  capacity 200 rps }
			service s { runs roomy x 2 switch 1s  demand 100 rps }`, 0.25 * 0.5},
		{`component disk { fails every 9d repair 9d }
			service tight { needs disk hits 50%  up at 90%  capacity 60 rps }
			service s { runs tight x 2 switch 1s  demand 100 rps }`, 0.25*0.5 + 0.5*0.4},

		// The threshold of a member that serves all or nothing changes nothing.
		{`service whole { needs db  up at 90% }
			service other { needs valve }
			service s { runs 1 of (whole, other x 2) switch 1s }`, 5.0 / 6 * 0.1},
	})
	checkRoutes(t, components, model.WrongShare, []routeCase{{"service other { needs pod }" + both, 0.75 * 0.1}})
	checkRoutes(t, components, model.Degraded, []routeCase{{"service other { optional ads }" + both, 0.1}})
}

// TestCutSetsPairFailoverWithItsOwnMember has three cut sets. Both databases are down, or one is down and its cell has not
// failed over yet. A database is down a tenth of the time, and a failover is four times as fast as a repair.
func TestCutSetsPairFailoverWithItsOwnMember(t *testing.T) {
	sys := dsltest.Load(t, `component db { fails every 36h repair 4h }
		service cell { needs db hits 30%  up at 90% }
		service s { runs cell x 2 switch exponential(mean 1h) }`, dsl.Options{})
	opts := analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"s"}}, Cuts: 10}
	outlines, err := analytic.Outline(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	explanations, _, err := analytic.Explain(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	outlined, cuts := outlines[0].Cuts.Listed, explanations[0].Cuts.Listed
	if len(outlined) != 3 || len(cuts) != 3 {
		t.Fatalf("want 3 cut sets, got %v in the outline and %v in the explanation", outlined, cuts)
	}
	slices.SortFunc(cuts, func(a, b model.Cut) int { return cmp.Compare(a.Probability, b.Probability) })
	for i, want := range []float64{0.1 * 0.1, 0.1 / 5, 0.1 / 5} {
		if math.Abs(cuts[i].Probability/want-1) > 1e-9 {
			t.Errorf("the cut set %v should have the probability %g", cuts[i], want)
		}
	}
}

func TestBalancerIsDegradedWithAnyMember(t *testing.T) {
	const components = `component ads { fails every 45d repair 5d }
		component pod { fails every 1y repair 1s }`
	const cell = "service cell { needs pod  optional ads }\n"
	anyOfThree := 1 - math.Pow(0.9, 3)
	checkRoutes(t, components, model.Degraded, []routeCase{
		{cell + "service s { runs cell x 3 }", anyOfThree},
		{cell + "service s { runs 2 of cell x 3 }", anyOfThree},
		{cell + "service s { runs cell x 3 switch 1s retry 1 }", anyOfThree},
		{"service cell { needs ads else pod }\nservice s { runs cell x 2 switch 1s }", 1 - 0.9*0.9},
		{"service cell { needs pod  optional ads  up at 90% }\nservice s { runs cell x 3 switch 1s }", anyOfThree},

		// A retry hides the failed requests of a member, but not that it is unhealthy.
		{"service cell { needs ads hits 50% }\nservice s { runs 1 of (cell, pod) switch 1s retry 1 }", 0.1},
	})
}

// TestRemovedMemberDoesNotDegrade has a cell that is down half of the time, and then gets no requests.
func TestRemovedMemberDoesNotDegrade(t *testing.T) {
	const components = `component ads { fails every 45d repair 5d }
		component pod { fails every 5d repair 5d }
		component sure { fails every 1y repair 1s }
		service cell { needs pod  optional ads }
		service spare { needs sure }`
	checkRoutes(t, components, model.Degraded, []routeCase{
		{"service s { runs 1 of (cell, spare) }", 0.5 * 0.1},
		{"service s { runs 1 of (cell, spare) switch 1d retry 1 }", 0.5 * 0.1},
	})
}

// TestDegradedMembersSimplifyNothing checks that the routes of a long list add no doubt if they only decide its health.
func TestDegradedMembersSimplifyNothing(t *testing.T) {
	const text = `component ads, pod { fails every 45d repair 5d }
		service cell { needs pod  optional ads }
		service s { runs cell x 12  up at 70% }`
	_, diagnostics := dsl.Load("", []byte(text), dsl.Options{})
	if slices.ContainsFunc(diagnostics, func(d model.Diagnostic) bool { return d.Code == "N370" }) {
		t.Errorf("got %v, want no N370", diagnostics)
	}
}

// TestBadDeployLoadsPercentageCapacities checks that a pool gets the requests that the bad deploy of its caller hits,
// whether or not the caller has a capacity. One of its two members then cannot serve them all.
func TestBadDeployLoadsPercentageCapacities(t *testing.T) {
	const components = `component pod { fails every 9d repair 1d  capacity 60% }
		component gate { fails every 1y repair 1s }
		service db { runs pod x 2 }`
	const deploys = "deploys 1/d bad 50% detect 1d rollback 1s hits 20%"
	const traffic = "\nservice peak { demand 100 rps  needs gate else api }\nservice s { demand 100 rps  needs api }"
	want := failingShare(t, components+"\nservice api { needs db  "+deploys+" }"+traffic)
	for _, capacity := range []string{"150", "1000000"} {
		got := failingShare(t, components+"\nservice api { needs db  capacity "+capacity+" rps  "+deploys+" }"+traffic)
		if !(math.Abs(got/want-1) < 1e-4) {
			t.Errorf("with a capacity of %s rps: got %g, want %g", capacity, got, want)
		}
	}
}

func failingShare(t *testing.T, text string) float64 {
	r := solve(t, dsltest.Load(t, text, dsl.Options{}))
	v, _ := r.Find(model.Unavailability)
	return v.Value
}

// TestDegradedMemberInCycle has a cell that needs its own load balancer. It is in rotation 90% of the time.
func TestDegradedMemberInCycle(t *testing.T) {
	const components = `component ads { fails every 45d repair 5d }
		component pod { fails every 45d repair 5d }
		component sure { fails every 1y repair 1s }
		service spare { needs sure }`
	checkRoutes(t, components, model.Degraded, []routeCase{
		{"service cell { needs pod, s  optional ads }\nservice s { runs 1 of (cell, spare) }", 0.9 * 0.1},
	})
}

// TestRightAnswersNeedNoGuards checks that only members that can answer wrongly get the gates that stop wrong answers. A
// fault tree cannot express a cache, and a fallback keeps a simulation from knowing that nothing is ever degraded.
func TestRightAnswersNeedNoGuards(t *testing.T) {
	sys := dsltest.Load(t, `component psp { fails every 10d repair 4h }
		service cell { needs psp hits 10% }
		service site { runs cell x 2 }
		service s { needs 1 of site x 2 }`, dsl.Options{})
	for node, n := range sys.Nodes {
		if n.Kind == model.Cached || n.Kind == model.Else {
			t.Errorf("node %d is a cache or a fallback", node)
		}
	}
}

// TestHitsOfAFailoverSpreadNoWrongAnswer checks that the `hits` of a failover change only the requests that it loses.
// Each valve is lost for a tenth of the time, and then fails the share that it hits.
func TestHitsOfAFailoverSpreadNoWrongAnswer(t *testing.T) {
	const cell = "service cell { needs pod }\n"
	checkRoutes(t, liars, model.WrongShare, []routeCase{
		{cell + "service s { runs cell x 3 switch 1s hits 20% }", 0.1},
		{cell + "service s { runs cell x 3 switch 1s hits 100% }", 0.1},
		{"service s { runs pod x 3 switch 1s hits 100% }", 0.1},
	})
	checkRoutes(t, `component pod { fails byzantine every 45d detect 1s repair 1s }
		component valve { fails silent every 45d detect 5d repair 1s }`, model.Unavailability, []routeCase{
		{"service cell { needs pod, valve }\nservice s { runs cell x 4 switch 1s hits 20% }", 0.08},
	})
}

// TestRouteOfAMemberThatCannotFail checks a member that has only a soft dependency. Half of the requests go to the other
// member, and fail while its failure is hidden.
func TestRouteOfAMemberThatCannotFail(t *testing.T) {
	const text = `component db { fails every 1y repair 1h }
		component valve { fails silent every 45d detect 5d repair 1s }
		service lenient { optional db }
		service cell { needs valve }
		service s { runs 1 of (lenient, cell) switch 1s }`
	checkRoutes(t, "", model.Unavailability, []routeCase{{text, 0.05}})
	sys := dsltest.Load(t, text, dsl.Options{})
	for node := range sys.Nodes {
		if sys.Timed(node) && len(sys.Hard().Inside(node)) == 0 {
			t.Errorf("the solver cannot find the state of %s, which has no parts", sys.NameOf(node))
		}
	}
}
