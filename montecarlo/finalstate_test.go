package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestFinalState checks which long-run values are exact if something is never repaired.
func TestFinalState(t *testing.T) {
	const parts = `
component a { fails every 9000h }
component b { fails every 6000h }
`
	cases := []struct {
		name, text   string
		availability float64
		exactShares  bool
		atRest       bool
	}{
		{name: "down", text: "service s { needs 3 of a x 4\n needs b }", exactShares: true, atRest: true},
		{name: "up", text: "component c { never fails }\nsystem s = a or c", availability: 1, exactShares: true, atRest: true},
		{name: "standby", text: "standby g { primary a\n backup b cold }\nservice s { needs g }", atRest: true},
		{
			name:         "static",
			text:         "component c { availability 70% }\nsystem s = (a and b) or c",
			availability: 0.7,
			atRest:       true,
		},
		{
			name:         "repaired",
			text:         "component c { fails every 9h repair 1h }\nsystem s = (a and b) or c",
			availability: 0.9,
		},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			sys := simtest.Load(t, parts+c.text)
			r := simulate(t, sys, Options{Runs: 100, Seed: 1, Confidence: 0.999, Targets: []string{"s"}})
			modeltest.Sound(t, sys, sys.Mission, r.Results)
			v, _ := r.Results[0].Find(model.Availability)
			right := v.Method == model.Simulated && v.Low <= c.availability && c.availability <= v.High
			if c.exactShares {
				right = v.Method == model.Exact && v.Value == c.availability && v.Complement.Value == 1-c.availability
			}
			if !right {
				t.Errorf("got %+v, want %g", v, c.availability)
			}
			v, _ = r.Results[0].Find(model.Outages)
			if isZero := v.Method == model.Exact && v.Value == 0; isZero != c.atRest {
				t.Errorf("got %+v; the system comes to rest: %v", v, c.atRest)
			}
		})
	}
}

// TestMissionWithoutSteadyState checks that warm-ups do not use up the events of a short simulation of missions. A
// valve with inspections and a permanent failure mode first fails at the sum of the rates of its modes.
func TestMissionWithoutSteadyState(t *testing.T) {
	sys := simtest.Load(t, `mission 15y
component valve {
  fails monthly silent at 880 FIT detect every 1mo repair 8h
  fails yearly silent at 308 FIT detect every 1y repair 8h
  fails unseen at 792 FIT
}
system trip = 2 of valve x 2`)
	const rate = 2 * 1980e-9 / hour
	want := map[model.Measure]float64{model.Reliability: math.Exp(-rate * sys.Mission), model.MTTF: 1 / rate}
	for m, truth := range want {
		r := simulate(t, sys, Options{Events: 300_000, Seed: 1, Confidence: 0.999, Measures: []model.Measure{m}})
		v, _ := r.Results[0].Find(m)
		if v.Low > truth || v.High < truth || v.High > 2*v.Low || r.Methods != nil {
			t.Errorf("got %+v and the methods %v, want %g and no steady state", v, r.Methods, truth)
		}
	}
}
