package montecarlo_test

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestRareInspectedFailures checks both engines on redundant components whose failures wait for an inspection.
func TestRareInspectedFailures(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const disk = "component disk { fails every 10y detect every 1w repair 1d loses data }\n"
	keyFails := -math.Expm1(-0.025) // in half a year
	twoKeysFail := 3*keyFails*keyFails - 2*math.Pow(keyFails, 3)
	for _, c := range []struct {
		name, text string
		measure    model.Measure
		want       float64
	}{
		// From a Markov chain over the numbers of hidden failures and of repairs, with a jump at each inspection.
		{"scrubbed store", disk + "store files { fragments 4 of disk x 6 }", model.DataLoss, 9.699201e-6},
		// The binomial tail of the periodic solution for one disk, averaged over a week.
		{"array", disk + "system array = 4 of disk x 6", model.Unavailability, 4.6248e-8},
		{"keys", `
component key { fails at 5%/y detect every 6mo repair 1m loses data }
store keys { fragments 2 of key x 3 }`, model.DataLoss, twoKeysFail * (2 - twoKeysFail)},
	} {
		t.Run(c.name, func(t *testing.T) {
			sys := loadPair(t, c.text)
			measures := []model.Measure{c.measure}
			solved, notes, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: measures})
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := solved[0].Find(c.measure); got.Method != model.Exact || math.Abs(got.Value/c.want-1) > 1e-4 {
				t.Errorf("the solver gives %s, want %g: %v", modeltest.Text(got), c.want, notes)
			}
			opts := montecarlo.Options{Until: 0.15, Events: 3e6, Confidence: 0.999, Seed: 1, Measures: measures}
			simulated, err := montecarlo.Simulate(t.Context(), sys, opts)
			if err != nil {
				t.Fatal(err)
			}
			got, _ := simulated.Results[0].Find(c.measure)
			if got.Low > c.want || got.High < c.want || got.High > 2*got.Low {
				t.Errorf("the simulator gives %s, want %g", modeltest.Text(got), c.want)
			}
		})
	}
}
