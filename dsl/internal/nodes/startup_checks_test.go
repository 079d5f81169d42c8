package nodes_test

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestInheritedWaits checks that a model loads with a warning if a start dependency cannot apply to the replicas of a
// service that is run. The replicas to which it can apply must still wait.
func TestInheritedWaits(t *testing.T) {
	const common = `component own { fails restart every 2d repair 30s }
		component disk { fails every 30d repair 1h }
		`
	for _, c := range []struct{ name, source, reason string }{
		{"never up", `component pod { availability 0% }
			service cell { runs pod x 2 }
			service s { runs own x 2  runs cell x 2  needs disk to start }`, "how long an outage"},
		{"deadlock", `component pod { fails every 9d repair 1h }
			service cell { runs pod x 2  needs disk }
			service s { runs own x 2  runs cell  needs cell to start }`, "could last forever"},
	} {
		t.Run(c.name, func(t *testing.T) {
			sys, diagnostics := dsl.Load("m", []byte(common+c.source), dsl.Options{})
			diagnostics = slices.DeleteFunc(diagnostics, func(d model.Diagnostic) bool { return d.Severity == model.Note })
			if sys == nil || len(diagnostics) != 1 {
				t.Fatalf("got %v, want one warning", diagnostics)
			}
			if d := diagnostics[0]; d.Code != "W141" || !strings.Contains(d.Summary, c.reason) {
				t.Errorf("got %v, want W141 with %q", d, c.reason)
			}
			var waiting []string
			for _, p := range sys.Parts {
				if p.StartNeeds != nil {
					waiting = append(waiting, p.Template)
				}
			}
			if !slices.Equal(waiting, []string{"own", "own"}) {
				t.Errorf("%v wait to start, want both replicas of own", waiting)
			}
		})
	}
}
