package integration

import (
	"math"
	"slices"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// This file checks what follows from a shortcut whose error is unknown.

// TestShortcutInOptionalPool checks that only the time degraded is in doubt. A pool is no target, so the doubt has to come
// from the shortcut itself.
func TestShortcutInOptionalPool(t *testing.T) {
	for name, text := range map[string]string{
		"no estimate of the best case": `component pod { availability 90% repair 1h  capacity 40% }
			pool p { pod x 3 }
			service other { runs pod x 3  optional p }
			service s { runs pod x 3  optional p }`,
		"no worst case": `domain rack { fails every 100h repair fixed(1h)  hangs every 100h for fixed(1m) }
			component a in rack { never fails }
			component b { never fails }
			pool p { 1 of a, b  eject for 1m }
			service s { demand 0.1 rps  optional p }`,
	} {
		targets := dsltest.Load(t, text, dsl.Options{}).Targets
		s := targets[slices.IndexFunc(targets, func(t model.Target) bool { return t.Name == "s" })]
		if degraded := s.For(model.Degraded); !degraded.Approximated || degraded.Error.Known {
			t.Errorf("%s: the time degraded must have an unknown error", name)
		}
		if s.For(model.Unavailability).Approximated {
			t.Errorf("%s: the unavailability is approximated", name)
		}
	}
}

// TestBestCaseDropsTouchedCapacities has a call with more retries than the compiler follows. In the best case, neither it
// nor a capacity that it can affect fails a request. That leaves the disk, which rejects 10 of 100 rps.
func TestBestCaseDropsTouchedCapacities(t *testing.T) {
	const components = `component pod { fails silent every 98h detect 1h repair 1h  errors 90% }
		component db { never fails  capacity 80 rps }
		component disk { never fails  capacity 90 rps }
		`
	for name, text := range map[string]string{
		"below the call": `service api { runs pod x 2  needs db }
			service s { demand 100 rps  needs api retry 40  needs db, disk }`,
		"above the call": `service api { runs pod x 2 }
			service s { demand 100 rps  capacity 50 rps  needs api retry 40  needs disk }`,
		"its fallback": `service api { runs pod x 2 }
			service caller { needs api retry 40 }
			service s { demand 100 rps  needs caller else db  needs db, disk }`,
	} {
		t.Run(name, func(t *testing.T) {
			cases := dsltest.Load(t, components+text, dsl.Options{}).Cases
			if len(cases) != 1 || cases[0].System == nil {
				t.Fatalf("got the cases %v, want only a best case", cases)
			}
			best := solve(t, cases[0].System)
			if got, _ := best.Find(model.Unavailability); math.Abs(got.Value-0.1) > 1e-12 {
				t.Errorf("the best case has the unavailability %g, want 0.1", got.Value)
			}
		})
	}
}
