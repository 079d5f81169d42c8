package answer

import (
	"math"
	"testing"

	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestOutagesHaveOneStarter checks that the solver's shares of the outages add up, and that the simulator agrees with each.
func TestOutagesHaveOneStarter(t *testing.T) {
	const office = "hours mon-fri 09:00-17:00"
	designs := []string{
		`component a { fails every 40d repair 6h during mon-fri 09:00-17:00 }
		component b { fails every 20d repair 5m }
		service s { ` + office + ` needs a, b }`,

		`component utility { fails every 200d repair 3h }
		component diesel { fails to start 3% repair 6h  fails every 800h while running repair 24h }
		standby s { utility, diesel }`,

		`component utility { fails every 20d repair 3h }
		component diesel { fails to start 10% repair 6h }
		component pump { fails every 1y repair 1h }
		standby power { utility, diesel }
		system s = power and pump`,

		`component a { fails every 30d repair 2h  fails every 2y repair 14d }
		component b { fails every 10d repair 1d }
		component c { fails every 50d repair 2d }
		component d { fails every 60d repair 10m }
		component e { fails every 60d repair 20h }
		crew k x 1 { repairs d, e }
		service s { ` + office + ` needs a, d, e, b or c }`,

		`component pod { fails every 30d repair 5h  capacity 200 rps }
		component db { fails every 60d repair 1h }
		service s { demand 900 rps 19:00-21:00 else 300 rps  runs pod x 5  needs db }`,
	}
	for t, text := range modeltest.Rows(t, 2, designs) {
		sys := load(t, text)
		found, _, err := usual.solveExplanations(t.Context(), sys, ExplainQuestion{Question: Question{Targets: []string{"s"}}})
		if err != nil {
			t.Fatal(err)
		}
		opts := montecarlo.Options{Seed: 1, Events: int64(modeltest.Cases(100_000, 1_000_000))}
		simulated, err := montecarlo.Importance(t.Context(), sys, "s", opts)
		if err != nil || simulated == nil {
			t.Fatal(simulated, err)
		}
		total := 0.0
		for _, solved := range found[0].Importance {
			if !solved.Mode {
				total += solved.Outages
			}
			for _, other := range simulated {
				const tolerance = 0.01
				isSame := other.Name == solved.Name && other.Mode == solved.Mode && other.Pos == solved.Pos
				if isSame && (solved.Outages < other.Low.Outages-tolerance || solved.Outages > other.High.Outages+tolerance) {
					t.Errorf("%s\n%s starts %.3f if solved, and %.3f if simulated", text, solved.Event, solved.Outages, other.Outages)
				}
			}
		}
		if !(math.Abs(total-1) < 1e-6) {
			t.Errorf("%s\nthe shares add up to %g", text, total)
		}
	}
}
