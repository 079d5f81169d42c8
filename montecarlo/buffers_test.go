package montecarlo

import (
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

var steadyMeasures = []model.Measure{model.Unavailability, model.Outages}

// TestToleratedUntilInspection simulates a failure that lasts until the next weekly inspection and the repair, and
// that is tolerated for three days. The intervals of the unavailability and the outage rate must contain the values
// of a separate renewal simulation of three million cycles.
func TestToleratedUntilInspection(t *testing.T) {
	sys := simtest.Load(t, `
component pump { fails silent every 1y detect every 1w repair 8h }
service s { needs pump tolerates 3d }`)
	for _, method := range []Method{Plain, Rare} {
		r := simulate(t, sys, Options{Runs: 30, Seed: 1, Confidence: 0.999, Measures: steadyMeasures, Method: method})
		holds(t, &r.Results[0], map[model.Measure]float64{model.Unavailability: 0.003672, model.Outages: 0.6145})
	}
}

// TestInspectionBesideBuffer checks that rare-event simulation returns no error for a service with one inspected
// dependency and a different, tolerated one.
func TestInspectionBesideBuffer(t *testing.T) {
	sys := simtest.Load(t, `
component pump { fails silent every 1y detect every 1w repair 8h }
component grid { fails every 1y repair 1d }
service s { needs pump  needs grid tolerates 1d }`)
	simulate(t, sys, Options{Runs: 1, Method: Rare, Measures: steadyMeasures})
}

// TestUnseenInspectedFailure checks that the interval allows for a failure that is too rare for any plain run to meet.
// The valve is down for half a year in 50 million years.
func TestUnseenInspectedFailure(t *testing.T) {
	sys := simtest.Load(t, `
component valve { fails silent every 50000000y detect every 1y repair 1h }
component blip { fails every 1y repair fixed(0.01s) }
service s { needs valve tolerates 1h  needs blip }`)
	r := simulate(t, sys, Options{Runs: 30, Seed: 1, Measures: steadyMeasures, Method: Plain})
	holds(t, &r.Results[0], map[model.Measure]float64{model.Unavailability: 1e-8 + 0.01/model.Year})
}
