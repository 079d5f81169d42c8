package montecarlo

import (
	"context"
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// solveCauses returns the solver's result for the target "site", with its causes.
func solveCauses(t *testing.T, sys *model.System) model.Result {
	t.Helper()
	opts := analytic.Options{Targets: []string{"site"}, Budget: true, LongRun: true}
	solved, _, err := analytic.Evaluate(context.Background(), sys, opts)
	if err != nil || solved[0].Budget == nil {
		t.Fatalf("no causes: %v", err)
	}
	return solved[0]
}

// sharesByLabel returns the share of each cause of r. The label "waiting" has the total of r.Waits.
func sharesByLabel(r model.Result) map[string]float64 {
	shares := map[string]float64{}
	for _, c := range r.Budget {
		shares[model.Event{Name: c.Name, Cause: c.Cause}.Label()] += c.Share
	}
	for _, w := range r.Waits {
		shares["waiting"] += w.Share
	}
	return shares
}

// compareShares checks that got has the shares in want and no others, within the absolute tolerance.
func compareShares(t *testing.T, engine string, got, want map[string]float64, tolerance float64) {
	t.Helper()
	for _, shares := range []map[string]float64{got, want} {
		for label := range shares {
			if !(math.Abs(got[label]-want[label]) <= tolerance) {
				t.Errorf("%s: %s has the share %.4f, want %.4f", engine, label, got[label], want[label])
			}
		}
	}
}

// TestRootCauses compares the causes of downtime behind a standby of services with formulas. A failure with a mean
// repair time r costs the time until it is repaired or detected, and then a whole failover if it was detected. Most
// failures of `quick` are over long before their failover is.
func TestRootCauses(t *testing.T) {
	const minute, day = 60.0, 86400.0
	const failover = 60 * minute
	detections := map[string]func(r float64) (wait, detected float64){
		"0s":  func(float64) (float64, float64) { return 0, 1 },
		"20m": func(r float64) (float64, float64) { return -r * math.Expm1(-20*minute/r), math.Exp(-20 * minute / r) },
		"exponential(mean 20m)": func(r float64) (float64, float64) {
			detected := r / (r + 20*minute)
			return 20 * minute * detected, detected
		},
	}
	for _, deploys := range []string{"", "deploys 1/w bad 2% detect 10m rollback 10m"} {
		for detect, cost := range detections {
			t.Run(detect+" "+deploys, func(t *testing.T) {
				sys := simtest.Load(t, fmt.Sprintf(`
					domain east { fails every 1000d repair 4h }
					component quick in east { fails every 200d repair 10m }
					component spare { fails every 100y repair 1m }
					service main { needs quick  %s }
					service dr { needs spare }
					standby region { main, dr  detect %s  switch 1h  returns }
					service site { needs region }`, deploys, detect))
				perFailure := func(r float64) float64 {
					wait, detected := cost(r)
					return wait + detected*failover
				}
				want := map[string]float64{
					"east":  perFailure(240*minute) / (1000 * day),
					"quick": perFailure(10*minute) / (200 * day),
				}
				want["waiting"] = want["east"] + want["quick"]
				total := want["waiting"]
				if deploys != "" {
					want["main (bad deploys)"] = 0.02 / (7 * day) * 20 * minute
					total += want["main (bad deploys)"]
				}
				for label := range want {
					want[label] /= total
				}
				compareShares(t, "solver", sharesByLabel(solveCauses(t, sys)), want, 0.005)
				simulated := simulateCauses(t, sys, "site", Options{Seed: 1, Runs: 4})
				compareShares(t, "simulator", sharesByLabel(simulated), want, 0.04)
			})
		}
	}
}

// TestRootCausesOfDesigns compares the two engines on standbys of services with more inside them. The solver derives
// the causes from the lengths of outages, and the simulator remembers the trigger of each failover.
func TestRootCausesOfDesigns(t *testing.T) {
	const parts = `
		domain zone[2] { fails every 2y repair 3h }
		component vm { fails every 10d repair 4h }
		component pg { fails every 60d repair 2h }
		component lb { fails every 100d repair 15m }
		component pay { fails every 200d repair 30m }
		service dr { availability 99.9% repair 30m  needs pay }
		service site { needs region }
`
	designs := map[string]string{
		"inner failover": `
			standby db { pg x 2 in zone  detect 1m  switch 4m  succeeds 80% else 40m }
			service main { runs vm x 2 in zone  needs db, lb, pay }
			standby region { main, dr  detect 10m  switch 30m  returns }`,
		"no failback": `
			service main { runs vm x 2  needs lb, pay  deploys 1/w bad 5% detect 10m rollback 10m }
			standby region { main, dr  detect 5m  switch 20m  succeeds 80% else 2h }`,
		"failover dependency": `
			component dns { fails every 20d repair 8h }
			service main { needs lb, pg }
			standby region { main, dr  detect exponential(mean 5m)  switch 20m  needs dns  returns }`,
		"nested": `
			service blue { needs lb }
			service green { needs pg }
			standby main { blue, green  switch 30m  returns }
			standby region { main, dr  detect exponential(mean 15m)  switch 1h  returns }`,
		"partial outages": `
			cache hot { vm x 1  hit 70%  before pg }
			service main { needs pg via hot, lb }
			standby region { main, dr  detect 5m  switch 20m  returns }`,
		"identical regions": `
			domain area[2] {
				fails every 3y repair 4h
				component disk { fails every 100d repair 20m }
				service shop { needs disk  deploys 1/w bad 2% detect 5m rollback 10m }
			}
			standby region { area.shop  detect 10m  switch 30m }`,
	}
	for name, design := range designs {
		t.Run(name, func(t *testing.T) {
			if name != "inner failover" && name != "no failback" {
				modeltest.SkipUnlessLong(t)
			}
			sys := simtest.Load(t, parts+design)
			solved := sharesByLabel(solveCauses(t, sys))
			simulated := sharesByLabel(simulateCauses(t, sys, "site", Options{Seed: 1, Runs: 24}))
			compareShares(t, "solver", solved, simulated, 0.02)
			if share := solved["region (failover time)"] + solved["region (detection time)"]; share > 0 {
				t.Errorf("the standby itself has the share %g", share)
			}
		})
	}
}

// TestBlockedFailoverCause checks that the zone that blocks a failover is blamed for the wait. The primary is in that
// zone, so each of its outages of 2 hours is an outage of the service. Detection goes on during the first 30 minutes.
func TestBlockedFailoverCause(t *testing.T) {
	for detect, blocked := range map[string]float64{"0s": 1, "exponential(mean 30m)": 120.0 / (120 + 30)} {
		sys := simtest.Load(t, fmt.Sprintf(`
			domain east { fails every 1y repair 2h }
			component primary in east { never fails }
			component replica { fails every 100d repair 1m }
			component control in east { never fails }
			standby db { primary, replica detect %s switch 1s returns needs control }
			service site { needs db }`, detect))
		simulated := simulate(t, sys, Options{
			Targets:  []string{"site"},
			Causes:   []string{"site"},
			Measures: steadyMeasures,
			Runs:     100,
			Seed:     1,
		})
		want := map[string]float64{"east": blocked, "db (failover time)": 1 - blocked}
		compareShares(t, "solver", sharesByLabel(solveCauses(t, sys)), want, 0.002)
		compareShares(t, "simulator", sharesByLabel(simulated.Results[0]), want, 0.02)
	}
}
