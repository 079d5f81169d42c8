package engine

import (
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestSeriesUsesItsAllowedLength has a repair that is slow enough to limit the series. The permanent failure has the rate
// 1e-5 per hour, so the average mission may begin after 100 hours, and the series may last 200.
func TestSeriesUsesItsAllowedLength(t *testing.T) {
	const text = `component pump {
			fails every 100000h no repair
			fails every 1000000h repair 500h
		}
		service s { needs pump }`
	for mission, want := range map[float64]float64{3: 66, 30: 6, 90: 2, 150: 1, 300: 1} {
		p := &Program{Subsystem: &Subsystem{Sys: simtest.Load(t, text), Effort: math.Inf(1), InMission: true}}
		if err := p.Build(t.Context()); err != nil {
			t.Fatal(err)
		}
		x := NewProcess(p)
		p.BuildPools(x)
		x.Stream.Start(1, 0, 0)
		rules := x.WithSeries(LifeRules{FinalOutage: p.FinalOutage(), Mission: mission * simtest.Hour}, 1<<20)
		if got := 1 + rules.further; got != want {
			t.Errorf("a series has %g missions of %g h, want %g", got, mission, want)
		}
	}
}
