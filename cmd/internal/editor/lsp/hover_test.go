package lsp

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
)

func TestRootTargets(t *testing.T) {
	const services = "service db { availability 99% }\nservice web { needs db }\nservice jobs { needs db }\n"
	for system, want := range map[string][]string{"": {"web", "jobs"}, "system shop = web": {"shop"}} {
		sys, _ := dsl.Load("m", []byte(services+system), dsl.Options{})
		if got := rootTargets(sys); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", system, got, want)
		}
	}
}

// The hover text states an error only if there is one, and any assumption after it.
func TestAccuracyInHover(t *testing.T) {
	for want, downtime := range map[string]model.Value{
		"per year.":                                {Method: model.Exact},
		"per year (simulated to within ":           {Method: model.Simulated, Bounded: true, Low: 3570, High: 3630, Confidence: 0.95},
		"per year. " + summary.AssumesUsualOutages: {Method: model.Exact, Assumed: true},
	} {
		downtime.Measure, downtime.Value = model.Downtime, 3600
		result := &model.Result{Values: []model.Value{model.Share(model.Availability, model.ProbOf(1./8760).Not()), downtime}}
		if got := describeAvailability(result, ""); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
