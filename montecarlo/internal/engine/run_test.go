package engine

import (
	"context"
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// componentsByLoop has a repairable component for each of the event loops.
var componentsByLoop = map[string]string{
	"memoryless": "component a { fails every 1000h repair 1h }\n",
	"aging":      "component a { fails every weibull(shape 2, mean 1000h) repair 1h }\n",
	"general":    "component a { fails every 1000h repair fixed(1h) }\n",
}

// TestUntilFailure compares the mean time to failure of each target with a formula.
func TestUntilFailure(t *testing.T) {
	const pairs = "\nsystem both = 2 of a x 2\nsystem either = 1 of a x 2"
	const wearing = "component a { fails every weibull(shape 2, mean 10h) no repair }"
	for text, hours := range map[string][]float64{
		"component a { fails every 10h repair 2h }" + pairs: {5, 15 + 100.0/4},
		"component a { fails every 10h no repair }" + pairs: {5, 15},
		// Each repair ends in an outage with the probability 1 - e^-0.2.
		"component a { fails every 10h repair fixed(2h) }" + pairs: {5, 10 + 5/(1-math.Exp(-0.2))},

		wearing + pairs: {10 / math.Sqrt2, 20 - 10/math.Sqrt2},
		// Repairs and exponential failures in the loop for components that age.
		wearing + "\ncomponent b { fails every 10h repair 2h }\nsystem old = a\nsystem pair = 1 of b x 2": {10, 40},
	} {
		x := compiled(t, simtest.Load(t, text))
		lives := make([]stats.Moments, len(hours))
		for range 20_000 {
			x.BeginRun(FromNewSystem)
			x.UntilFailure(1 << 20)
			for target := range lives {
				lives[target].Add(&x.Sums[target])
			}
		}
		time := stats.UnitVector(stats.TimeToOutage)
		for target, want := range hours {
			got := lives[target].Mean[stats.TimeToOutage] / simtest.Hour
			deviation := math.Sqrt(lives[target].Variance(&time)) / simtest.Hour
			if !(math.Abs(got-want) <= 4*deviation) {
				t.Errorf("%s\ntarget %d: got %g ± %g h, want %g", text, target, got, deviation, want)
			}
		}
	}
}

// TestUntilFailureStops checks that a life ends at the outage, at the limit on events and on an interrupt.
func TestUntilFailureStops(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for loop, component := range componentsByLoop {
		for _, c := range []struct {
			system  string
			ctx     context.Context
			limit   int64
			events  int64
			outages float64
		}{
			{system: "a", ctx: t.Context(), limit: 100, events: 1, outages: 1},
			{system: "1 of a x 6", ctx: t.Context(), limit: 100, events: 100},
			{system: "1 of a x 6", ctx: interrupted, limit: 1 << 20, events: eventsPerCheck},
		} {
			x := compiled(t, simtest.Load(t, component+"system s = "+c.system))
			x.BeginRun(FromNewSystem)
			x.MayContinue()
			x.Ctx = c.ctx // an interrupt comes just after a check
			x.UntilFailure(c.limit)
			want := stats.Vector{stats.TimeToOutage: x.Elapsed, stats.FirstOutageCount: c.outages}
			isOnTime := x.Events == c.events || x.Stopped && x.Events < c.events // new states bring a check forward
			if !isOnTime || x.Sums[0] != want {
				t.Errorf("%s, %s: got %v after %d events, want %v after %d",
					loop, c.system, x.Sums[0], x.Events, want, c.events)
			}
		}
	}
}

// TestUntilFailureAtRest checks that a life ends at the last event if the system stops changing without an outage.
func TestUntilFailureAtRest(t *testing.T) {
	for _, life := range []string{"1h", "weibull(shape 2, mean 1h)", "fixed(1h)"} {
		x := compiled(t, simtest.Load(t, `
			component a { fails every `+life+` no repair }
			component b { availability 100% }
			system s = parallel(a, b)`))
		x.BeginRun(FromNewSystem)
		x.UntilFailure(100)
		want := stats.Vector{stats.TimeToOutage: x.Elapsed, stats.NeverFails: 1}
		if x.Events != 1 || !(x.Elapsed < simtest.Day) || x.Sums[0] != want {
			t.Errorf("%s: got %v after %d events, want %v after 1", life, x.Sums[0], x.Events, want)
		}
	}
}

// TestStationaryWeibullStart checks that the unavailability is MTTR/(MTTF + MTTR) from the first hours of a run of the
// steady state. Wrong remaining times would make it swing.
func TestStationaryWeibullStart(t *testing.T) {
	const runs, want = 20_000, 0.3
	x := compiled(t, simtest.Load(t, `
		component a { fails every weibull(shape 5, mean 7h) repair weibull(shape 3, mean 3h) }
		system s = a`))
	var down [8]float64 // by hour
	for range runs {
		x.BeginRun(FromSteadyState)
		for hour := range down {
			x.RunFor(simtest.Hour)
			down[hour] += float64(x.NumRecovering) / runs
		}
	}
	for hour, got := range down {
		if math.Abs(got-want) > 4*math.Sqrt(want*(1-want)/runs) {
			t.Errorf("after %d h: got %g, want %g", hour+1, got, want)
		}
	}
}
