package engine

import (
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// meanOfLives returns the mean statistics of some lives of the service s, with the mission in hours.
func meanOfLives(t *testing.T, text string, mission float64, lives int) stats.Vector {
	t.Helper()
	p := &Program{Subsystem: &Subsystem{Sys: simtest.Load(t, text), Effort: math.Inf(1), InMission: mission > 0}}
	if err := p.Build(t.Context()); err != nil {
		t.Fatal(err)
	}
	x := NewProcess(p)
	p.BuildPools(x)
	x.Stream.Start(1, 0, 0)
	rules := LifeRules{FinalOutage: x.P.FinalOutage(), Mission: mission * simtest.Hour}
	rules = x.WithSeries(rules, 0)
	var mean stats.Vector
	for range lives {
		if hasEnded, isCut := x.RunWholeLife(rules, 1<<20); !hasEnded || isCut {
			t.Fatalf("a life has not ended in\n%s", text)
		}
		mean.Add(&x.Sums[0], 1/float64(lives))
	}
	return mean
}

// TestWholeLifeOfClockwork counts a life with fixed times by hand. The pump stops at 8, 18 and 28 hours.
func TestWholeLifeOfClockwork(t *testing.T) {
	got := meanOfLives(t, `component pump { fails every fixed(8h) repair fixed(2h) }
		component housing { fails every fixed(35h) no repair }
		service s { needs pump, housing }`, 0, 1)
	for stat, want := range map[int]float64{
		stats.SimulatedTime:    35 * simtest.Hour,
		stats.DownTime:         6 * simtest.Hour,
		stats.OutageCount:      4,
		stats.EndedOutageCount: 3,
		stats.EndedOutageTime:  6 * simtest.Hour,
	} {
		if math.Abs(got[stat]-want) > 1e-9*want {
			t.Errorf("statistic %d: got %g, want %g", stat, got[stat], want)
		}
	}
}

// TestMissionKeepsWholeOutages checks that a mission of any length sees the rate of the steady state, and that each
// outage that begins in it counts with its whole length.
func TestMissionKeepsWholeOutages(t *testing.T) {
	const text = `component pump { fails every 6h repair fixed(4h) }
		component housing { fails every fixed(1000h) no repair }
		service s { needs pump, housing }`
	for _, mission := range []float64{3, 25} {
		got := meanOfLives(t, text, mission, 4000)
		life := got[stats.SimulatedTime] / simtest.Hour
		meanOutage := got[stats.EndedOutageTime] / got[stats.EndedOutageCount] / simtest.Hour
		if math.Abs(life/mission-1) > 1e-9 || math.Abs(meanOutage/4-1) > 1e-9 {
			t.Errorf("in %g h: got a life of %g h, and outages of %g h, want 4 h", mission, life, meanOutage)
		}
		rate, down := got[stats.OutageCount]/life, got[stats.DownTime]/got[stats.SimulatedTime]
		if math.Abs(rate/0.1-1) > 0.1 || math.Abs(down/0.4-1) > 0.1 {
			t.Errorf("in %g h: got %g outages per hour and the unavailability %g, want 0.1 and 0.4", mission, rate, down)
		}
	}
}

// TestLifeEndsBeforeTheMission checks that the time after a permanent failure is no part of the life.
func TestLifeEndsBeforeTheMission(t *testing.T) {
	const text = "component housing { fails every fixed(35h) no repair }\nservice s { needs housing }"
	for mission, outages := range map[float64]float64{30: 0, 40: 1, 1e5: 1} {
		got := meanOfLives(t, text, mission, 1)
		life := got[stats.SimulatedTime] / simtest.Hour
		if math.Abs(life-min(35, mission)) > 1e-9 || got[stats.OutageCount] != outages {
			t.Errorf("in %g h: got a life of %g h with %g outages", mission, life, got[stats.OutageCount])
		}
		if got[stats.DownTime] > 1e-6 || got[stats.EndedOutageCount] != 0 {
			t.Errorf("in %g h: got %g s of downtime in %g outages that end", mission, got[stats.DownTime], got[stats.EndedOutageCount])
		}
	}
}
