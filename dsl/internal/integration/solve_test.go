package integration

import (
	"fmt"
	"slices"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// compile returns the system of a model, or its first error.
func compile(text string) (*model.System, error) {
	sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
	for _, d := range diagnostics {
		if d.Severity == model.Error {
			return nil, fmt.Errorf("%s at line %d: %s", d.Code, d.Pos.Line, d.Summary)
		}
	}
	return sys, sys.Validate()
}

// solve returns the steady-state results of s, which may be declared in the domain w. It simulates the system if the
// solver cannot finish quickly.
func solve(t *testing.T, sys *model.System) model.Result {
	t.Helper()
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "s" || t.Name == "w.s" })
	if i < 0 {
		t.Fatalf("s is not among the %d targets", len(sys.Targets))
	}
	targets := []string{sys.Targets[i].Name}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{
		Targets:   targets,
		Measures:  []model.Measure{model.Outages},
		LongRun:   true,
		MaxStates: 2000,
		Work:      10e6,
	})
	if err == nil && len(results) > 0 {
		if _, known := results[0].Find(model.Unavailability); known {
			return results[0]
		}
	}
	report, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:    targets,
		Measures:   []model.Measure{model.Unavailability, model.Outages},
		Runs:       modeltest.Sample(30, 100),
		Horizon:    model.Year,
		Confidence: 0.9999,
		Workers:    1,
	})
	if err != nil {
		t.Fatal(err)
	}
	return report.Results[0]
}
