package integration

import (
	"fmt"
	"math"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// This file checks that a load balancer sees the failovers and the routes inside its members.

// TestBalancerSeesFailoverInsideMember has regions that are down for a day after each crash of their active cell, which is
// a tenth of the time. The cells themselves are hardly ever down.
func TestBalancerSeesFailoverInsideMember(t *testing.T) {
	const components = `component db { fails every 9d repair 1m }
		component ads { fails every 1y repair 1h }
		service cell { needs db  errors 0.0001% }
		standby pair { cell x 2  switch 1d }
		standby trio { 2 of cell x 3  switch 1d }`
	const switching = 0.1
	eitherSwitching := 1 - math.Pow(1-switching, 2)
	checkRoutes(t, components, model.Unavailability, []routeCase{
		{"service region { needs pair }\nservice s { runs region x 2 }", switching * switching},
		{"service region { needs pair  optional ads }\nservice s { runs region x 2 switch 1s }", switching * switching},
		{"service region { needs trio }\nservice s { runs region x 2 }", eitherSwitching * eitherSwitching},
	})
}

// TestBalancerFollowsEverySlowFailover tries each setting that can leave a standby down although it has a spare.
func TestBalancerFollowsEverySlowFailover(t *testing.T) {
	const text = `component db, dns { fails every 9d repair 1d }
		service cell { needs db  errors 0.001%% }
		standby pair { cell x 2  %s }
		service region { needs pair }
		service s { runs region x 2 }`
	for _, setting := range []string{"detect 1m", "switch 1m", "succeeds 90% else 1h", "needs dns"} {
		sys := dsltest.Load(t, fmt.Sprintf(text, setting), dsl.Options{})
		isWatched := false
		for node := range sys.Nodes {
			isWatched = isWatched || sys.Follows(node) != model.None
		}
		if !isWatched {
			t.Errorf("with %q, the load balancer does not watch the standby", setting)
		}
	}
}

// TestThresholdSeesRoutesInsideMember has cells that fail half of their requests half of the time. A region is below its
// threshold unless both are healthy, and then it loses a third on average.
func TestThresholdSeesRoutesInsideMember(t *testing.T) {
	const components = `component db { fails every 9d repair 9d }
		external auth { never fails  capacity 1000 rps }
		service region { runs cell x 2  up at 90% }
		service s { runs region x 2 switch 1s  demand 100 rps }`
	const want = 0.75 * 0.75 / 3
	checkRoutes(t, components, model.Unavailability, []routeCase{
		{"service cell { needs auth, db hits 50% }", want},
		{"service cell { needs db hits 50%  capacity 1000 rps }", want},
	})
}

// TestOverloadInsideMemberDoesNotLast has regions that fall below the threshold of their cells with the load of both. Each
// region is down a hundredth of the time, and the other then rejects 40% of the requests.
func TestOverloadInsideMemberDoesNotLast(t *testing.T) {
	const text = `component db { fails every 9d repair 1d }
		service cell { needs db  capacity 60 rps  up at 90% }
		service region { needs pair }
		service s { runs region x 2  demand 100 rps }`
	const down = 0.01
	checkRoutes(t, text, model.Unavailability, []routeCase{{"standby pair { cell x 2 }", 2*down*(1-down)*0.4 + down*down}})
	if d := firstWithCode(t, "N370", text+"\nstandby pair { cell x 2 }"); d != nil {
		t.Errorf("an instant failover has the note %q", d.Summary)
	}
	if firstWithCode(t, "N370", text+"\nstandby pair { cell x 2  switch 1m }") == nil {
		t.Error("no note says that the load balancer misses the failovers")
	}
}

// TestStandbyInsideMemberStaysExact has standbys whose failovers change no route, because they take no time or stop all
// members.
func TestStandbyInsideMemberStaysExact(t *testing.T) {
	const components = `component db, lb1, lb2 { fails every 9d repair 1d }
		service cell { needs db  errors 0.001% }
		`
	for _, text := range []string{
		"standby pair { cell x 2 }\nservice region { needs pair }\nservice s { runs region x 2 }",
		`standby pair { cell x 2  switch 1m }
		service eu { needs lb1, pair }
		service us { needs lb2, pair }
		service s { runs 1 of (eu, us) }`,
	} {
		opts := analytic.Options{Targets: []string{"s"}, Measures: []model.Measure{model.Unavailability}, LongRun: true}
		results, _, err := analytic.Evaluate(t.Context(), dsltest.Load(t, components+text, dsl.Options{}), opts)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if v, _ := results[0].Find(model.Unavailability); v.Method != model.Exact {
			t.Errorf("%s: the unavailability is %s, want an exact value", text, modeltest.Text(v))
		}
	}
}

// TestSoftDependencyKeepsSharesOfFailovers has cells whose failovers often overlap.
func TestSoftDependencyKeepsSharesOfFailovers(t *testing.T) {
	const text = `component db { fails every 9d repair 9d }
		component ads { fails every 1y repair 1h }
		service cell { needs db  %s }
		service s { runs cell x 3 switch 2d }`
	wantLow, wantHigh := modeltest.Ends(simulateRoutes(t, fmt.Sprintf(text, ""), model.Unavailability))
	got := simulateRoutes(t, fmt.Sprintf(text, "optional ads"), model.Unavailability)
	if low, high := modeltest.Ends(got); low > wantHigh || high < wantLow {
		t.Errorf("the unavailability is %s, want %g to %g", modeltest.Text(got), wantLow, wantHigh)
	}
}

// TestHarmlessClauseInNestedGroups adds a clause that costs almost no requests to the cells of a group inside another
// group. The unavailability must stay the same.
func TestHarmlessClauseInNestedGroups(t *testing.T) {
	const text = `component db { fails every 9d repair 2d }
		component shard { fails every 9d repair 2d }
		component ads { fails every 1y repair 1h }
		external auth { never fails  capacity 1000 rps }
		service cell { needs db  %s }
		%s
		service s { %s  demand 100 rps }`
	regions := []string{
		"standby pair { cell x 2  switch 1d }\nservice region { needs pair }",
		"standby pair { cell x 2  detect 1h  switch 6h  succeeds 50% else 2d  returns }\nservice region { needs pair }",
		"standby pair { cell x 2  switch 1d  serves 50% for 1d }\nservice region { needs pair  up at 90% }",
		"standby trio { 2 of cell x 3  switch 1d }\nservice region { needs trio }",
		"standby pair { cell x 2  switch 1d }\nservice region { needs pair, shard hits 20%  up at 90% }",
		"service region { needs 1 of cell x 2 switch 1d  up at 90% }",
		"service region { runs cell x 2 switch 1d  up at 90% }",
		"service site { needs cell, shard hits 50% }\nservice region { runs site x 2  up at 90% }",
	}
	balancers := []string{
		"runs region x 2 switch 1m",
		"runs region x 2",
		"runs 2 of region x 3 switch 1m",
		"runs region x 3 switch 1m retry 1",
	}
	clauses := []string{"capacity 1000 rps", "needs auth", "errors 0.0001%", "optional ads"}
	for _, region := range regions[:modeltest.Cases(1, len(regions))] {
		for _, balancer := range balancers[:modeltest.Cases(1, len(balancers))] {
			t.Run(region+"\n"+balancer, func(t *testing.T) {
				t.Parallel()
				want := simulateRoutes(t, fmt.Sprintf(text, "", region, balancer), model.Unavailability)
				wantLow, wantHigh := modeltest.Ends(want)
				for _, clause := range clauses {
					got := simulateRoutes(t, fmt.Sprintf(text, clause, region, balancer), model.Unavailability)
					if low, high := modeltest.Ends(got); low > wantHigh || high < wantLow {
						t.Errorf("with %q, the unavailability is %s, want %s", clause, modeltest.Text(got), modeltest.Text(want))
					}
				}
			})
		}
	}
}
