package montecarlo

import (
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestCausesOfSmallSpare compares the causes of downtime of a standby with a small spare with a formula. Without a
// failback, the spare is active half of the time, and then fails 30 of 80 requests.
func TestCausesOfSmallSpare(t *testing.T) {
	const common = `
		component big { fails every 1000h repair 10h  capacity 100 rps }
		component small { fails every 1000h repair 1s  capacity 50 rps }
		service site { demand 80 rps  needs db }
		`
	// The times are the hours in one round of two failovers.
	const shed, onSpare, failover = 30.0 / 80, 1000.0, 0.1
	// The primary is down when the spare takes over, and its chance of being down then decays to the steady state.
	const steady, decayRate = 10.0 / 1010, 1/10.0 + 1/1000.0
	const bigDown = steady*onSpare + (1-steady)/(decayRate+1/onSpare)
	for _, c := range []struct {
		name, source string
		hours        map[string]float64
	}{
		{"components", "standby db { big, small  switch 6m }", map[string]float64{
			"db (failover time)": 2 * failover,
			"big":                shed * bigDown,
			"db (overload)":      shed * (onSpare - bigDown),
		}},
		{"services", `service east { needs big }
			service west { needs small }
			standby db { east, west  switch 6m }`, map[string]float64{
			"big":              failover,
			"small":            failover,
			"small (overload)": shed * onSpare,
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			total := 0.0
			for _, hours := range c.hours {
				total += hours
			}
			want := map[string]float64{}
			for label, hours := range c.hours {
				want[label] = hours / total
			}
			sys := simtest.Load(t, common+c.source)
			compareShares(t, "solver", sharesByLabel(solveCauses(t, sys)), want, 0.001)
			simulated := simulateCauses(t, sys, "site", Options{Seed: 1, Runs: 4})
			compareShares(t, "simulator", sharesByLabel(simulated), want, 0.005)
		})
	}
}
