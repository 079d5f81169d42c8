package answer

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/montecarlo"
)

// regionsWithPods returns a model of two regions, each with the given replicas of a pod that restarts daily.
func regionsWithPods(replicas string) string {
	return `component pod { fails restart every 1d repair 30s }
domain region[2] {
  component db { fails every 2y repair 4h }
  service app { runs ` + replicas + `  needs db }
}
standby s { region.app  detect 5m  switch 10m }`
}

// misestimated returns the solver's results for the standby s of sys, with its downtime and outages 15 % too high.
func misestimated(t *testing.T, sys *model.System) []model.Result {
	results, _, err := usual.Solve(t.Context(), sys, Question{Targets: []string{"s"}, LongRun: true, Causes: true})
	if err != nil {
		t.Fatal(err)
	}
	for i := range results[0].Values {
		if v := &results[0].Values[i]; v.Measure == model.Unavailability || v.Measure == model.Outages {
			v.Value, v.Low, v.High = 1.15*v.Value, 1.15*v.Low, 1.15*v.High
		}
	}
	return results
}

// TestCrossCheckBesidePods checks that the cross-check finds an error of 15 %, although pods cause 99.99 % of the events.
func TestCrossCheckBesidePods(t *testing.T) {
	sys := load(t, regionsWithPods("pod x 12"))
	names, _, err := findContradicted(t.Context(), sys, misestimated(t, sys), montecarlo.Options{Events: 40_000})
	if err != nil || !slices.Equal(names, []string{"s"}) {
		t.Errorf("contradicted are %v, %v; want s", names, err)
	}
}

// TestOnlyHarmlessFailuresAreRemoved checks which pods keep their failures in a simulation.
func TestOnlyHarmlessFailuresAreRemoved(t *testing.T) {
	for replicas, isHarmless := range map[string]bool{
		"pod x 12":                               true,
		"pod x 2":                                false,
		"2 of pod x 3":                           false,
		"pod x 12 health check every 10s fall 2": false, // a crashed pod gets requests until it is removed
	} {
		sys := load(t, regionsWithPods(replicas))
		if isRemoved := forFailovers(t.Context(), sys, []string{"s"}) != sys; isRemoved != isHarmless {
			t.Errorf("%s: the failures are removed: %t, want %t", replicas, isRemoved, isHarmless)
		}
	}
}

// TestAgingPodsAreKept checks that pods with fixed lives keep their failures. They are harmless in the long run, but all
// fail at the end of the first day.
func TestAgingPodsAreKept(t *testing.T) {
	sys := load(t, strings.Replace(regionsWithPods("pod x 12"), "every 1d", "every fixed(1d)", 1))
	if forFailovers(t.Context(), sys, []string{"s"}) != sys {
		t.Error("the failures are removed")
	}
}

// TestRejectedEstimateIsNotUsed checks that neither a result nor its explanation keeps a value of a rejected estimate.
func TestRejectedEstimateIsNotUsed(t *testing.T) {
	sys := load(t, `component db { fails every 40d repair 1h }
service a { needs db x 1 }
service b { needs db x 1 }
standby s { a, b  detect 5m  switch 10m }`)
	evaluated := &Answer{Results: misestimated(t, sys)}
	opts := montecarlo.Options{Until: defaultUntil, Events: 100_000, NoMission: true}
	if err := evaluated.simulateDoubtful(t.Context(), sys, opts, true); err != nil {
		t.Fatal(err)
	}
	q := ExplainQuestion{Question: Question{Targets: []string{"s"}}}
	found, err := usual.Explain(t.Context(), sys, q, func(context.Context, []string) (*Answer, error) { return evaluated, nil })
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range slices.Concat(evaluated.Results[0].Values, found.List[0].Values) {
		if v.Method == model.Approximate {
			t.Errorf("%s is still the solver's estimate", v.Measure)
		}
	}
	if found.List[0].Importance != nil {
		t.Error("the importance measures are still the solver's")
	}
}

// TestHarmlessFailuresInSmallDiagrams has a model whose diagram takes a gigabyte once its pods never fail.
func TestHarmlessFailuresInSmallDiagrams(t *testing.T) {
	sys := load(t, `component pod { fails every 5d repair 1h capacity 100 rps }
		service a { demand 1500 rps  runs pod x 20 detect 30s }`)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := solveWithMembers(t.Context(), withoutFailuresOf(sys.Cases[0].System, busiestKind(sys)), []string{"a"})
	runtime.ReadMemStats(&after)
	if megabytes := (after.TotalAlloc - before.TotalAlloc) >> 20; megabytes > 200 {
		t.Errorf("got %d results from %d MB", len(got), megabytes)
	}
}

// The steady state says nothing about a mission, so it cannot show that failures are harmless.
func TestNoHarmlessFailuresWithoutRepair(t *testing.T) {
	for repair, isRemoved := range map[string]bool{"repair 1h": true, "": false} {
		sys := load(t, `component pod { fails every 1d repair 1m }
			component db { fails every 1y repair 1h }
			component probe { fails every 1y `+repair+` }
			service s { runs pod x 6  needs db }
			service other { needs probe }`)
		if got := withoutHarmlessFailures(t.Context(), sys, []string{"s"}, 0.01) != sys; got != isRemoved {
			t.Errorf("%q: failures are removed: %t", repair, got)
		}
	}
}
