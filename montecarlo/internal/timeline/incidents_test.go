package timeline

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// TestBlipsChangeNothing checks that skipping the failures that nobody notices gives the same statistics.
func TestBlipsChangeNothing(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	var saved int64
	for seed := range uint64(modeltest.Sample(6, 40)) {
		var sums [2]stats.Vector
		for i := range sums {
			p := compiled(t, simtest.Load(t, modeltest.Design(seed)))
			p.PlanSampling()
			line := New(sampling.NewSampler(p), seed, 10_000/p.EventRate(), 3_000/p.EventRate())
			if i == 1 {
				line.blips = nil
			}
			for number := range 3 {
				line.RunPeriod(number, func(window []stats.Vector) {
					for k := range window {
						sums[i].Add(&window[k], 1)
					}
				})
			}
			saved += line.Events * int64(2*i-1)
		}
		for stat, want := range sums[1] {
			if got := sums[0][stat]; math.Abs(got-want) > 1e-7*want {
				t.Errorf("design %d: statistic %d is %g, want %g", seed, stat, got, want)
			}
		}
	}
	if saved <= 0 {
		t.Error("no event was skipped")
	}
}

// compiled returns the keyed program for all targets of sys.
func compiled(t *testing.T, sys *model.System) *sampling.Plan {
	t.Helper()
	p, err := Compile(t.Context(), &engine.Subsystem{Sys: sys.Unannounced()})
	if err != nil {
		t.Fatal(err)
	}
	return p
}
