package analytic_test

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
)

// TestOutagesAtOpeningByCause checks the outages that each single failure starts in a service with opening hours. To
// first order, a failure counts if it comes in those hours, or begins in the night and outlasts it.
func TestOutagesAtOpeningByCause(t *testing.T) {
	sys := parse(t, `component db { fails crash every 1e5h repair 1h  fails disk every 4e5h repair 30h }
		component lb { fails every 2e5h repair 8h }
		service s { needs db, lb  hours 09:00-17:00 }`)
	perYear := func(life, repair float64) float64 {
		return (8 - repair*math.Expm1(-16/repair)) / life * model.Year / day
	}
	want := map[string]float64{"db": perYear(1e5, 1) + perYear(4e5, 30), "lb": perYear(2e5, 8)}
	got := map[string]float64{}
	for _, single := range explain(t, sys, analytic.ExplainOptions{})["s"].Singles {
		got[single.Name] += single.Outages
	}
	for name := range want {
		if !near(got[name], want[name], 1e-3) {
			t.Errorf("%s starts %g outages per year, want %g", name, got[name], want[name])
		}
	}
}
