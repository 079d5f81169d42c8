package engine

import (
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// The life has the mean wearMean. With a renewal every 100 h, it has one failure in renewedMean. Both are in hours.
const wearLife = "fails every weibull(shape 2, scale 1000h) "

var (
	wearMean    = 500 * math.Sqrt(math.Pi)
	renewedMean = wearMean * math.Erf(0.1) / -math.Expm1(-0.1*0.1)
)

// TestRelaxationWithRenewals checks the longest memory, plus the queue of all repairs and turns.
func TestRelaxationWithRenewals(t *testing.T) {
	const rounds = "\nmaintenance m { takes n every 100h for fixed(1h) "
	for _, c := range []struct {
		text string
		want float64
	}{
		{"component n { " + wearLife + "repair 2h }" + rounds + "renews }\nsystem s = n", 100 + 3},
		{"component n[2] { " + wearLife + "repair 2h }" + rounds + "renews }\nstandby s { n  switch 1m }", wearMean + 2 + 6},
		{"component n { " + wearLife + "}" + rounds + "renews }\nsystem s = n", absorptionFactor*renewedMean + 1},
		{"component n { fails every weibull(shape 0.5, mean 1000h) }" + rounds + "renews }\nsystem s = n", absorptionFactor*1000 + 1},
	} {
		p := compiled(t, simtest.Load(t, c.text)).P
		if got := p.relaxationTime(p.Sets[0]) / simtest.Hour; !(math.Abs(got/c.want-1) < 1e-6) {
			t.Errorf("%s\ngot %g h, want %g h", c.text, got, c.want)
		}
	}
}

// TestRatesWithRenewals checks the failure rates that the first state of a set is planned with. Only n is renewed.
func TestRatesWithRenewals(t *testing.T) {
	x := compiled(t, simtest.Load(t, `component n, other { `+wearLife+` repair 2h }
		maintenance m { takes n every 100h for fixed(1h) renews }
		crew ops x 1 { repairs n, other }
		system s = n and other`))
	m := &x.Modules[0]
	r := x.P.Rules[m.Rule]
	for i, want := range []float64{renewedMean, wearMean} {
		c := r.Set.AppendPartClocks(nil, r.Start(), i)[0]
		rate := x.Transitions[x.FailureByClock(m.Rule, m.Initial, int32(c.Clock))].Rate
		if got := 1 / rate / simtest.Hour; !(math.Abs(got/want-1) < 1e-6) {
			t.Errorf("part %d: got one failure in %g h, want %g h", i, got, want)
		}
	}
}

// TestMissionOfRenewedMortal checks that a run is one mission of a new system only if a renewed part can fail for good.
func TestMissionOfRenewedMortal(t *testing.T) {
	const mission = 150 * simtest.Hour
	for _, c := range []struct {
		repair, manner string
		startsNew      bool
	}{
		{"", "renews", true},
		{"", "", false},
		{"repair 1h", "renews", false},
	} {
		sys := simtest.Load(t, `component n { fails every uniform(9000h, 9001h) `+c.repair+` }
			maintenance m { takes n every 100h for fixed(1h) `+c.manner+` }
			system s = n`)
		p := &Program{Subsystem: &Subsystem{Sys: sys, Effort: math.Inf(1), InMission: true}}
		if err := p.Build(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := p.renewsMortal(); got != c.startsNew {
			t.Errorf("%+v: got %t", c, got)
		}
		if !c.startsNew {
			continue
		}
		x := NewProcess(p)
		p.BuildPools(x)
		x.Stream.Start(1, 0, 0)
		rules := x.WithSeries(LifeRules{FinalOutage: p.FinalOutage(), Mission: mission}, 1000)
		if x.Events != 0 {
			t.Errorf("trial runs took %d events", x.Events)
		}
		for range 10 { // Each has exactly the first round.
			x.RunWholeLife(rules, 1000)
			if sums := x.Sums[0]; sums[stats.SimulatedTime] != mission || sums[stats.DownTime] != simtest.Hour {
				t.Errorf("got %g s with %g s down", sums[stats.SimulatedTime], sums[stats.DownTime])
			}
		}
	}
}

// TestStartAgesFollowSchedule checks that no life at the start of a warm-up is older than the last round, and that a
// limit on events does not end the warm-up before the next round is over.
func TestStartAgesFollowSchedule(t *testing.T) {
	sys := simtest.Load(t, `component n[2] { fails every fixed(101h) no repair }
		maintenance m { takes n every 100h for fixed(0.25h) renews }
		system s = all of n`)
	x := compiled(t, sys)
	for seed := range uint64(20) {
		x.Reset()
		x.Stream.Start(seed, 0, 0)
		x.StartSet(0)
		timers := x.Modules[0].Timers // the two lives, and then the calendar
		if end, due := min(timers[0].expiry, timers[1].expiry), timers[2].expiry; end < due+simtest.Hour-1 {
			t.Errorf("a life ends after %g s, want at least an hour after the round that is due in %g s", end, due)
		}
	}
	p := &Program{Subsystem: &Subsystem{Sys: sys, Effort: 1}}
	if err := p.Build(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := p.WarmUps[0].Time / simtest.Hour; math.Abs(got-100.5) > 1e-6 {
		t.Errorf("got a warm-up of %g h, want 100.5 h", got)
	}
}
