package timeline

import (
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// TestInjectionsLeaveNoTrace checks that a history goes through the same states with and without injected episodes.
func TestInjectionsLeaveNoTrace(t *testing.T) {
	compared := 0
	for _, write := range []func(uint64) string{simtest.SolvableDesign, modeltest.DesignOnCall, modeltest.RandomTimed} {
		for seed := range uint64(modeltest.Sample(6, 40)) {
			var states [2][]float64
			for i := range states {
				p := compiled(t, simtest.Load(t, write(seed)))
				if !p.AllRepairable() || p.TimesStaticOutages() {
					continue
				}
				if p.Weekly && p.StaticParts != nil { // Such static parts are down at other times.
					continue
				}
				p.PlanSampling()
				period := model.Week * math.Ceil(1000/p.EventRate()/model.Week)
				line := New(sampling.NewSampler(p), seed, period, period/100/math.Phi)
				if i == 1 && line.Sources != nil {
					line.BeginPilot(8000)
					compared++
				}
				line.RunPeriod(0, func([]stats.Vector) {
					states[i] = append(states[i], float64(line.KeyInTime()>>40), min(line.nextTimer(), 2*line.period))
					for _, l := range line.Answers.Ledgers {
						if !l.Was.Up {
							states[i] = append(states[i], l.Open[stats.UnservedTime])
						}
					}
				})
			}
			if !slices.EqualFunc(states[0], states[1], func(a, b float64) bool { return math.Abs(a-b) <= 1e-3+1e-9*a }) {
				t.Errorf("episodes change the history of\n%s", write(seed))
			}
		}
	}
	if compared < 10 {
		t.Errorf("compared only %d models", compared)
	}
}
