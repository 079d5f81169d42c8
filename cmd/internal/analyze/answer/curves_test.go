package answer

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
)

// TestCurveEnds halves a year until the curve of one component would end before 98 % of its fall. That takes ln 50 times the
// mean life for the reliability, and about as many repair times for the availability.
func TestCurveEnds(t *testing.T) {
	for _, c := range []struct {
		measure    model.Measure
		life, time float64 // in hours
	}{
		{measure: model.Reliability, life: 100, time: 100},
		{measure: model.Reliability, life: 5000, time: 5000},
		{measure: model.PointAvailability, life: 5000, time: 1},
	} {
		sys := load(t, fmt.Sprintf("service s { fails every %gh repair 1h }", c.life))
		want := float64(model.Year)
		for want/2 > math.Log(50)*c.time*3600 {
			want /= 2
		}
		q := CurveQuestion{Targets: []string{"s"}, Measure: c.measure, allowance: &Allowance{steps: 1e9}}
		if got, err := usual.For(curve).settlingTime(t.Context(), sys, q); err != nil || got != want {
			t.Errorf("%+v: got %g and %v, want %g", c, got, err, want)
		}
		if hasHalved := q.allowance.steps < 1e9; hasHalved != (want < model.Year) {
			t.Errorf("%+v: the search took %d steps", c, 1e9-q.allowance.steps)
		}
	}
}

// TestRenewalEquationsAreLimitedOnlyForSideValues checks which questions may get an approximate point availability.
func TestRenewalEquationsAreLimitedOnlyForSideValues(t *testing.T) {
	sys := load(t, "service s { fails every 100h repair 1h }")
	point := Question{Measures: []model.Measure{model.PointAvailability}}
	for _, c := range []struct {
		task      Task
		q         Question
		isLimited bool
	}{
		{task: Results, isLimited: true},
		{task: Results, q: Question{Thorough: true}},
		{task: Results, q: Question{WatchesPeriod: true}},
		{task: Results, q: point},
		{task: curve, q: point},
		{task: curveEnd, q: point, isLimited: true},
	} {
		if work := usual.For(c.task).solver(sys, c.q).RenewalWork; work > 0 != c.isLimited {
			t.Errorf("%+v: got a limit of %d steps", c, work)
		}
	}
}
