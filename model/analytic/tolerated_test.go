package analytic_test

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestToleratedFailoverWithReducedService checks that a period of reduced service after a failover does not change how
// many failovers outlast the tolerated time.
func TestToleratedFailoverWithReducedService(t *testing.T) {
	sys := parse(t, `component pod { fails restart every 5d repair 10m  capacity 400 rps }
		component pg { fails every 30d repair 2h }
		standby db { pg x 2  detect 30s  switch 2m  serves 30% for 20m }
		service shop {
			demand 1000 rps
			runs pod x 3 health check every 10s timeout 1s fall 3 rise 2
			needs db tolerates 1m
		}`)
	// The two stages of a failover are exponential, with means of 30 s and 120 s.
	outlasting := (120*math.Exp(-60.0/120) - 30*math.Exp(-60.0/30)) / 90
	want := 365.0 / 30 * outlasting
	shop := evaluate(t, sys, analytic.Options{LongRun: true})["shop"]
	got, _ := shop.Find(model.CompleteOutages)
	if !near(got.Value, want, 0.01) || !near(got.Low, want, 0.02) || !near(got.High, want, 0.02) {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
}

// TestToleratedHangs checks hangs of 30 s that a health check detects. Only overlapping hangs can last longer than
// 35 s, and three pods overlap for less than a second a year. The detection and the rest of a hang both have bounded
// lengths, so the probability that their sum exceeds a time falls to exactly 0.
func TestToleratedHangs(t *testing.T) {
	sys := parse(t, `component p { hangs every 30d for 30s }
		service s { runs p x 3 health check every 10s timeout 1s fall 3 }
		require s.downtime <= 1s/y counting outages over 35s`)
	long := evaluate(t, sys, analytic.Options{LongRun: true})["s over 35s"]
	got, known := long.Find(model.Downtime)
	if _, high := modeltest.Ends(got); !known || high > 1 {
		t.Errorf("got %s, want less than a second", modeltest.Text(got))
	}
}

// TestToleratedInStages checks both engines on rare outages that outlast the tolerated time only together with the
// failover after them. Both members are down for an exponential time with a mean of 5 minutes. The tail of the outages
// decays at that rate, whatever shorter stages follow, so the part after the first hour has the same mean.
func TestToleratedInStages(t *testing.T) {
	sys := parse(t, `component a { fails every 2d repair 10m }
		standby dep { a x 2 detect 30s switch 2m }
		service main { needs dep tolerates 1h }`)
	solved := evaluate(t, sys, analytic.Options{LongRun: true})["main"]
	simulated, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:    []string{"main"},
		Measures:   []model.Measure{model.MeanOutage},
		Events:     300_000,
		Confidence: 0.999,
		Seed:       1,
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range []model.Result{solved, simulated.Results[0]} {
		if got, _ := r.Find(model.MeanOutage); got.Low > 5*minute || got.High < 5*minute || got.High > 7*minute {
			t.Errorf("got %s, want 300", modeltest.Text(got))
		}
	}
}
