package integration

import (
	"math"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

// TestServiceCapacityShare checks `capacity 60%` on the replicas of a service against a formula, with the service
// declared before and after the service that runs it. It also checks a list of two services with that capacity.
func TestServiceCapacityShare(t *testing.T) {
	const (
		train  = "component mill { availability 90% }\nservice train { needs mill  capacity 60% }\n"
		plant  = "service plant { runs train x 2 }\n"
		listed = "component m1, m2 { availability 90% }\nservice plant { runs 1 of (a, b) }\n" +
			"service a { needs m1  capacity 60% }\nservice b { needs m2  capacity 60% }"
		want = 0.1*0.1 + 2*0.1*0.9*0.4 // both are down, or one is down and 40% of the requests are lost
	)
	for _, text := range []string{train + plant, plant + train, listed} {
		sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatalf("%s: %v", text, diagnostics)
		}
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"plant"}})
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := results[0].Find(model.Unavailability); math.Abs(got.Value-want) > 1e-12 {
			t.Errorf("%s: got %v, want %v", text, got.Value, want)
		}
	}
}

// TestCapacityShareScope checks that a percentage capacity does not apply to a component of the same name in another
// domain.
func TestCapacityShareScope(t *testing.T) {
	const text = `
		domain eu { never fails
			component w { availability 90%  capacity 60% }
			service s { runs w x 2 }
		}
		domain us { never fails
			component w { availability 90% }
			service s { runs w x 2 }
		}`
	sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	for name, want := range map[string]float64{"eu.s": 0.1*0.1 + 2*0.1*0.9*0.4, "us.s": 0.1 * 0.1} {
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{name}})
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := results[0].Find(model.Unavailability); math.Abs(got.Value-want) > 1e-12 {
			t.Errorf("%s: got %v, want %v", name, got.Value, want)
		}
	}
}
