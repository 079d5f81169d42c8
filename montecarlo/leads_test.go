package montecarlo

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// anywayPair takes one of two nodes for 10 s, even if the other is down. Its argument is the repair time in seconds.
const anywayPair = `component node[2] { fails every 900d repair %gs }
	maintenance patch { takes node[1] every 4w for fixed(10s) anyway }
	`

// TestFailureBeforeMaintenance checks that branches see a short failure that is still under way when maintenance starts.
// With the life L, the repair R, the work W and the period P, outages begin (R + W)/(L P) + 2 R/L² times a second.
func TestFailureBeforeMaintenance(t *testing.T) {
	const life, work, period = 900 * day, 10, 28 * day
	for _, repair := range []float64{3, 40, 600} {
		sys := simtest.Load(t, fmt.Sprintf(anywayPair+"service s { needs any of node }", repair))
		want := ((repair+work)/(life*period) + 2*repair/(life*life)) * model.Year
		for seed := range uint64(modeltest.Sample(1, 20)) {
			opts := Options{Runs: 100, Seed: seed, Confidence: 0.9999, Measures: []model.Measure{model.Outages}}
			got, _ := simulate(t, sys, opts).Results[0].Find(model.Outages)
			if !contains(got.Bounds(), want) || got.High > 1.5*got.Low {
				t.Errorf("repair in %g s, seed %d: got %+v, want %g", repair, seed, got.Bounds(), want)
			}
		}
	}
}

// TestFailureBeforeMaintenanceInMission is TestFailureBeforeMaintenance for a mission with three rounds of maintenance.
// The wear-out of the spare, which is negligible, keeps the steady state from standing in for the mission.
func TestFailureBeforeMaintenanceInMission(t *testing.T) {
	const life, repair, work, mission = 900 * day, 40.0, 10, 98 * day
	sys := simtest.Load(t, fmt.Sprintf(anywayPair, repair)+`
		component spare { fails every weibull(shape 4, mean 1000y) repair 1h }
		service s { needs spare, any of node }`)
	want := -math.Expm1(-3*(repair+work)/life - 2*repair/(life*life)*mission)
	for seed := range uint64(modeltest.Sample(1, 20)) {
		opts := Options{Runs: 250, At: mission, Seed: seed, Confidence: 0.9999, Measures: []model.Measure{model.Reliability}}
		got, _ := simulate(t, sys, opts).Results[0].Find(model.Reliability)
		if e := got.Complement; !contains(e, want) || e.High > 3*e.Low {
			t.Errorf("seed %d: got %+v, want %g", seed, e, want)
		}
	}
}
