package dsl

import (
	"os"
	"slices"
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
