package dsl

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/dsl/internal/lower"
	"nines/model"
)

// TestEveryShortcutHasAModel requires a model for each shortcut of the compiler, and checks that the model takes it.
// TestShortcutsHoldRightValues in cmd/internal/integration compares its results with right values.
func TestEveryShortcutHasAModel(t *testing.T) {
	for s := range lower.Shortcuts {
		name := "../testdata/shortcuts/" + string(s) + ".nines"
		text, err := os.ReadFile(name)
		if err != nil {
			t.Errorf("the shortcut %s needs a model: %v", s, err)
			continue
		}
		b := Parse(name, text).compiled(Options{}, lower.Assumptions{})
		if b.HasErrors() || !slices.ContainsFunc(b.Graph.Taken, func(taken lower.Taken) bool { return taken.Shortcut == s }) {
			t.Errorf("%s does not take its shortcut: %v", name, b.SortedDiagnostics())
		}
	}
}

// compiledWithS compiles a model, and returns it with its target s.
func compiledWithS(t *testing.T, text string) (*model.System, *model.Target) {
	t.Helper()
	sys, diagnostics := Load("model.nines", []byte(text), Options{})
	if sys == nil {
		t.Fatalf("%s: %v", text, diagnostics)
	}
	return sys, &sys.Targets[slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "s" })]
}

// TestFailoverWithCapacityNeedsFewCases counts the cases of a pool with a failover time, each of which takes a calculation.
func TestFailoverWithCapacityNeedsFewCases(t *testing.T) {
	const pool = `component pod { fails every 30d repair 10m  capacity 100 rps }
		pool web { pod x 12 }
		service s { demand 1000 rps  needs web detect 30s }
		`
	for other, want := range map[string]int{"": 0, "service other { demand 100 rps  needs web }": 1} {
		if sys, _ := compiledWithS(t, pool+other); len(sys.Cases) != want {
			t.Errorf("with %q: got %d cases, want %d", other, len(sys.Cases), want)
		}
	}
}

// TestHarmlessUnevenRoutes checks that the routes among many copies cast no doubt on results that they cannot change.
func TestHarmlessUnevenRoutes(t *testing.T) {
	const copies = `service east { runs cell x 12  up at 90% }
		service west { fails every 1y repair 1h }
		`
	for _, loss := range []string{"errors 0.01%", "deploys 1/w bad 2% detect 4m rollback 6m"} {
		for _, caller := range []string{"standby s { east, west  switch 5m }", "service s { needs west  optional east }"} {
			_, s := compiledWithS(t, "service cell { fails every 30d repair 1h  "+loss+" }\n"+copies+caller)
			if s.For(model.Degraded).Approximated {
				t.Errorf("`%s` above cells with `%s` is approximated", caller, loss)
			}
		}
	}
}

// TestReplicasShareTheirTrialCall counts the lossy calls, because a simulation weighs each as a cause in every state.
func TestReplicasShareTheirTrialCall(t *testing.T) {
	sys, _ := compiledWithS(t, `component pod { fails every 30d repair 2h }
		service s { demand 100 rps  runs pod x 30 eject for 10s }
		crew ops x 2 { repairs pod }`)
	calls := slices.DeleteFunc(sys.Nodes, func(n model.Node) bool { return n.Kind != model.Called })
	if len(calls) != 1 {
		t.Errorf("got %d lossy calls, want 1", len(calls))
	}
}

const unrepaired = "component a, b { availability 99% }  component own { fails every 9d repair 1h }  component d { fails to start 1% }\n"

// The times are the ends of the range, the steps down from the detection time D, and the peak at DS / (D + S).
func TestEqualRepairTimes(t *testing.T) {
	for text, want := range map[string]struct {
		count int
		time  float64
	}{
		"standby s { a x 2  switch 1m }":                    {2, model.LongestRepair},
		"standby s { a x 2  detect 432s switch 1m }":        {4, 360},
		"standby s { a x 2  detect fixed(40m) switch 40m }": {13, 1200},
	} {
		sys, _ := compiledWithS(t, unrepaired+text)
		isNear := func(c model.Case) bool { return math.Abs(c.Repair/want.time-1) < 0.03 }
		if len(sys.Cases) != want.count || !slices.ContainsFunc(sys.Cases, isNear) {
			t.Errorf("%s: got %v, want %+v", text, sys.Cases, want)
		}
	}
}

func TestAssumptionsAboutRepairs(t *testing.T) {
	for text, want := range map[string]model.Assumption{
		"standby s { a x 2  switch 1m }":                                        {Repairs: true, OnlyRepairs: true},
		"standby s { a, b  switch 1m }":                                         {Repairs: true, OnlyRepairs: true, SeveralRepairs: true},
		"pool p { own, d }  system s = p":                                       {},
		"standby g { a x 2  switch 1m }  pool p { own, d }  system s = g and p": {Repairs: true},
		"standby g { a x 2  switch 1m }  system s = any of (own and g, e)  component e { fails every 9d repair 1h }": {Repairs: true},
	} {
		_, s := compiledWithS(t, unrepaired+text)
		want.Why = s.Assumes.Why
		want.Help = s.Assumes.Help
		if s.Assumes != want || !s.HasCases() {
			t.Errorf("%s: got %+v, want %+v", text, s.Assumes, want)
		}
	}
}

// Two readings, five sets of repair times and three leans make 30 combinations, of which one is the model itself.
func TestCombinedCasesHaveDistinctKeys(t *testing.T) {
	sys, _ := compiledWithS(t, unrepaired+`component e { fails every 9d repair 1h }
		standby g { a x 2  switch 1m  needs b }  pool p { own, d }  system s = p and any of (g and e, own)`)
	keys := map[string]bool{}
	for _, c := range sys.Cases {
		keys[fmt.Sprint(c.Repair, c.Variant)] = true
	}
	if len(keys) != 29 || len(sys.Cases) != 29 {
		t.Errorf("got %d cases with the keys %v, want 29", len(sys.Cases), keys)
	}
}

// The flawless case of a shortcut is built for each of the five sets of repair times.
func TestFlawlessCasesKeepTheirVariant(t *testing.T) {
	sys, _ := compiledWithS(t, unrepaired+`component pod { fails silent every 98h detect 1h repair 1h  errors 90% }
		service api { runs pod x 2 }  standby g { a x 2  switch 1m  needs b }  service s { needs g, api retry 40 }`)
	keys := map[string]bool{}
	for _, c := range sys.Cases {
		if strings.HasSuffix(c.Variant, " flawless") {
			keys[fmt.Sprint(c.Repair, c.Variant)] = true
		}
	}
	if len(keys) != 5 {
		t.Errorf("got %v, want 5 keys", keys)
	}
}
