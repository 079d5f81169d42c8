package analytic_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// harshTimedModel returns a model whose service app mixes starts and restores with schedules and tolerated outages.
// Its failures are frequent, so that any neglected interaction shows.
func harshTimedModel(r *rand.Rand) string {
	rarely := func(clause string) string { return oneOf(r, clause, "", "", "", "") }
	const onCall = "oncall 07:00-19:00"
	return fmt.Sprintf(`domain zone { fails every 4d repair 3h %s }
		component images %s { fails every 1d repair 4h %s capacity 50 rps }
		service registry { runs images x 1 %s }
		component pg %s { fails every 3d repair 2h  fails wipe every 4d repair 1h loses data %s }
		store db { pg x 1 read 1 write 1 backup every 1d restore 3h }
		component idp %s { fails every 2d repair 2h  fails stuck every 5d detect 1h repair 1h %s }
		component vm { fails every 1d repair 3h %s capacity 20 rps }
		service app {
			runs vm x %d %s
			needs db %s
			needs idp %s
			%s
			%s
			%s
		}`,
		rarely(onCall), rarely("in zone"), rarely(onCall), rarely("demand 60 rps 09:00-12:00 else 10 rps"),
		oneOf(r, "in zone", ""), rarely(onCall), rarely("in zone"), oneOf(r, onCall, ""), rarely(onCall),
		2+r.IntN(2), oneOf(r, "in zone", ""), rarely(oneOf(r, "tolerates 1h", "recovers in 1h")),
		oneOf(r, "", "hits 30%", "tolerates 1h", "recovers in 1h"),
		oneOf(r, "demand 10 rps", "demand 35 rps 09:00-19:00 else 15 rps", "demand 50 rps mon-fri 00:00-06:00 else 5 rps"),
		rarely("hours mon-fri 08:00-20:00"), oneOf(r, "", "needs registry to start"))
}

// TestTimedAgainstSimulation checks that the simulator confirms whatever the solver does not refuse.
func TestTimedAgainstSimulation(t *testing.T) {
	measures := []model.Measure{model.Unavailability, model.TimeUp, model.Outages, model.CompleteOutages}
	solved := 0
	cases := modeltest.Sample(modeltest.Cases(10, 25), 300)
	for seed := range cases {
		text := harshTimedModel(rand.New(rand.NewPCG(uint64(seed), 70)))
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			sys := parse(t, text)
			results := evaluateSmall(t, sys, analytic.Options{Targets: []string{"app"}, LongRun: true})
			if results == nil {
				return
			}
			solved++
			simulated, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
				Targets:    []string{"app"},
				Measures:   measures,
				Events:     300_000,
				Until:      1e-4,
				Confidence: 0.9999,
				Seed:       1,
			})
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range measures {
				got, known := results[0].Find(m)
				want, _ := simulated.Results[0].Find(m)
				low, high := modeltest.Ends(got)
				if wantLow, wantHigh := modeltest.Ends(want); known && (high < wantLow || low > wantHigh) {
					t.Errorf("%s: got %s, want %s", m, modeltest.Text(got), modeltest.Text(want))
				}
			}
		})
	}
	if solved < cases/5 {
		t.Errorf("only %d of %d models were solved", solved, cases)
	}
}
