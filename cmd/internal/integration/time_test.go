package integration_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/write"
	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// loadTimed compiles a model, or fails the test.
func loadTimed(t *testing.T, text string) *model.System {
	t.Helper()
	sys, diagnostics := dsl.Load("time.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%v in\n%s", diagnostics, text)
	}
	return sys
}

// TestTimeByFormula compares both engines with closed formulas, on features that depend on time: tolerated outages,
// service hours, repair hours and failures on demand. Times in the formulas are in hours.
func TestTimeByFormula(t *testing.T) {
	const (
		year      = 8760.0
		idp       = "component idp { fails every 30d repair 12m }\n"
		pods      = "component pod { never fails }\n"
		weekly    = "component a { never fails }\nservice s { hours mon-fri 08:00-18:00  needs a  maintenance %s every 1w }"
		exact     = 1e-8
		simulated = -1 // only the simulator is tested
	)
	// byDay is the unavailability of a component that fails at the rate l, and is repaired at the rate m only from 8:00
	// to 22:00.
	byDay := func(l, m float64) float64 {
		night := math.Exp(-10 * l)
		day := math.Exp(-14 * (l + m))
		level := m / (l + m)
		evening := level * (1 - day) / (1 - night*day) // the chance to be up at 22:00
		return 1 - (evening*(1-night)/l+14*level+(evening*night-level)*(1-day)/(l+m))/24
	}
	// missed is the MTTF of a service with the hours 8:00 to 18:00 and a component that fails for good at the rate l,
	// starting at midnight. A failure outside those hours counts at the next 8:00.
	missed := func(l float64) float64 {
		night := math.Exp(-14 * l)
		day := math.Exp(-10 * l)
		return 8 + math.Exp(-8*l)*((1-day)/l+14*day)/(1-night*day)
	}
	slow := []string{
		"tokens", "found late", "one within another", "demands", "drawn once", "drops of deploys", "replaced",
		"rare: a threshold",
	}
	for _, c := range []struct {
		name, text, target string
		measure            model.Measure
		want, within       float64
	}{
		{"battery", "component grid { fails every 30d repair 3h }\nservice s { needs grid tolerates 8h }",
			"s", model.Downtime, 3600 * year / 723 * 3 * math.Exp(-8.0/3), exact},
		{"battery, outages", "component grid { fails every 60d repair 3h }\nservice s { needs grid bridged 8h }",
			"s", model.Outages, year / 1443 * math.Exp(-8.0/3), exact},
		{"tokens", idp + "service s { needs idp tolerates 10m }",
			"s", model.Unavailability, 0.2 / 720.2 * math.Exp(-10.0/12), exact},
		{"a fixed repair", "component a { fails every 30d repair fixed(15m) }\nservice s { needs a buffer 10m }",
			"s", model.Unavailability, 5.0 / 60 / 720.25, exact},
		{"just as long", "component a { fails every 30d repair fixed(8m) }\nservice s { needs a buffer 8m }",
			"s", model.Unavailability, 0, 0},
		{"found late", "component a { fails every 100h detect fixed(1h) repair 2h }\nservice s { needs a tolerates 3h }",
			"s", model.Unavailability, 2 * math.Exp(-1) / 103, exact},
		{"one within another", idp + "service a { needs idp tolerates 4m }\nservice s { needs a tolerates 6m }",
			"s", model.Unavailability, 0.2 / 720.2 * math.Exp(-10.0/12), exact},
		{"needed anyway", idp + "service a { needs idp }\nservice s { needs idp, a tolerates 6m }",
			"s", model.Unavailability, 0.2 / 720.2, exact},
		{"a share", idp + "service s { needs idp hits 30% tolerates 10m }",
			"s", model.Unavailability, 0.3 * 0.2 / 720.2 * math.Exp(-10.0/12), exact},
		{"no length", "component a { unavailability 1% }\nservice s { needs a tolerates 1h }",
			"s", model.Unavailability, 0.01, exact},
		{"contract", idp + "system s = idp\nrequire s.downtime <= 1h/y counting outages over 6m",
			"s over 6m", model.Unavailability, (0.2 + 0.1) / 720.2 * math.Exp(-0.5), exact},
		{"contract, outages", idp + "system s = idp\nrequire s.outages <= 1/y counting outages over 6m",
			"s over 6m", model.Outages, year / 720.2 * math.Exp(-0.5), exact},
		{"demands", "mission 10y\ncomponent demand { fails every 6mo repair 1m }\ncomponent valve { fails to start 1% }\nsystem s = any of (demand, valve)",
			"s", model.Reliability, math.Exp(-0.2), 1e-5},
		{"drawn once", "mission 10y\ncomponent demand { fails every 6mo repair 1m }\ncomponent valve { unavailability 1% }\nsystem s = any of (demand, valve)",
			"s", model.Reliability, 0.99, 1e-5},
		{"starts once", "mission 24h\ncomponent g { fails to start 1%  fails at 2e-3/h }\nsystem s = g",
			"s", model.Reliability, 0.99 * math.Exp(-0.048), exact},
		{"diesel", "component grid { fails every 60d repair 3h }\ncomponent diesel { fails to start 2%  fails every 1000h while running repair 24h }\nstandby g { grid, diesel switch 10s }\nsystem s = g",
			"s", model.Downtime, 25.7 * 60, 3e-3},
		{"a takeover that fails", "component a, b { fails every 1000h repair 1h }\nservice x { needs a }\nservice y { needs b }\nstandby s { x, y fails 10% }",
			"s", model.Unavailability, 0.1*1e-3 + 1e-6, 3e-3},
		{"errors", "component api { never fails  errors 1% }\nservice s { calls api retry 2 }",
			"s", model.Unavailability, 1e-6, exact},
		{"errors of what is run", "component pod { never fails  errors 10% }\nservice a { runs pod x 3 retry 1  errors 2% }\nservice s { calls a retry 1 }",
			"s", model.Unavailability, math.Pow(1-0.99*0.98, 2), exact},
		{"drops", pods + "service s { runs 6 of pod x 8 }\nmaintenance releases { takes s every 4h12m for 20s drops 3s }",
			"s", model.Unavailability, 3 / (4.2 * 3600), 2e-3},
		{"drops of deploys", pods + "service s { runs 6 of pod x 8  deploys 40/w drops 3s }",
			"s", model.Unavailability, 3 / (4.2 * 3600), 2e-3},
		{"drops, retried", pods + "service s { runs 6 of pod x 8 retry 1  deploys 40/w drops 3s }",
			"s", model.Unavailability, 0, 0},
		{"replaced", "mission 300h\ncomponent widget { fails every weibull(shape 2.7948, scale 164.925h) repair 1s }\nsystem s = widget",
			"s", model.Failures, 1.614, 5e-4},
		{"failures", "mission 30h\ncomponent a { fails every 10h repair 5h }\nsystem s = a\nrequire s.failures <= 3",
			"s", model.Failures, 0.1 * (30*2.0/3 + (1-math.Exp(-9))/0.9), exact},
		{"by day", "component a { fails every 100h repair 2h during 8:00-22:00 }\nsystem s = a",
			"s", model.Unavailability, byDay(0.01, 0.5), exact},
		{"on call", "component a { fails every 1e6h repair 2h oncall 8:00-22:00 }\nsystem s = a",
			"s", model.Unavailability, (2 + 10.0/24*5) / 1e6, 1e-4},
		{"hours", "component a { fails every 100h repair 2h }\nservice s { hours mon-fri 08:00-18:00  needs a  maintenance sat 20:00 for 4h every 4w }",
			"s", model.Downtime, 3600 * year * 50 / 168 * 2 / 102, exact},
		{"hours, outages", "component a { fails every 1000h repair 2h }\nservice s { hours 08:00-18:00  needs a }",
			"s", model.Outages, 365 * (10 + 2*(1-math.Exp(-7))) / 1002, 3e-3},
		{"rare: a large battery", "component grid { fails every 30d repair 3h }\nservice s { needs grid tolerates 60h }",
			"s", model.Unavailability, 3.0 / 723 * math.Exp(-20), simulated},
		{"rare: a threshold", "component a, b { fails every 30d repair 20s }\nservice x { needs a }\nservice y { needs b }\nstandby s { x, y detect 5m switch 1m }",
			"s", model.Takeovers, year / 720 * math.Exp(-15), simulated},
		{"two shares", "component a, b { fails every 4h repair fixed(2h) }\nsystem both = mix(50% a, 50% b)\nservice s { needs both tolerates 1000h }",
			"s", model.Unavailability, 0, simulated},
		{"lost calls", idp + "network n { loss 1% }\nservice a { calls idp over n }\nservice s { needs a tolerates 10m }",
			"s", model.Outages, year / 720.2 * math.Exp(-10.0/12), simulated},
		{"announced", "component a { never fails  maintenance every 1w for 3h announced }\nservice s { needs a tolerates 1h }",
			"s", model.Planned, 3600 * year / 168 * 2, simulated},
		{"the first outage", "component a { fails every 100h repair 2h }\nservice s { needs a tolerates 2h }",
			"s", model.MTTF, 3600 * (102*math.E - 2), simulated},
		{"after hours", fmt.Sprintf(weekly, "tue 18:00 for 14h"), "s", model.Outages, 0, simulated},
		{"over night", fmt.Sprintf(weekly, "tue 17:00 for 16h"), "s", model.MeanOutage, 2 * 3600, simulated},
		{"hours, the first outage", "component a { fails every 20h }\nservice s { hours 08:00-18:00  needs a }",
			"s", model.MTTF, 3600 * missed(1.0/20), simulated},
		{"as the demand falls", "component a { never fails  capacity 500 rps  maintenance tue 20:00 for 6h every 1w }\nservice s { runs a x 2  demand 900 rps 8:00-20:00 else 100 rps }",
			"s", model.Outages, 0, simulated},
		{"demand by hours", "component a { fails every 100h repair 2h  capacity 500 rps }\nservice s { runs a x 2  demand 900 rps 8:00-20:00 else 100 rps }",
			"s", model.Unavailability, 1.0/51/51 + 0.9*2*50/51/51*4/9, exact},
	} {
		t.Run(c.name, func(t *testing.T) {
			if slices.Contains(slow, c.name) {
				modeltest.SkipUnlessLong(t)
			}
			sys := loadTimed(t, c.text)
			if c.name != "errors" { // millions of runs would only show that nothing fails
				simulateByFormula(t, sys, montecarlo.Auto, c.target, c.measure, c.want, c.within)
			}
			if strings.Contains(c.text, "tolerates") && !strings.HasPrefix(c.name, "rare") {
				simulateByFormula(t, sys, montecarlo.Plain, c.target, c.measure, c.want, c.within)
			}
			if c.within == simulated {
				return
			}
			results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{c.target}})
			if err != nil {
				t.Fatal(err)
			}
			v, known := results[0].Find(c.measure)
			if !known || math.Abs(v.Value-c.want) > c.within*c.want || c.within <= exact && v.Method != model.Exact {
				t.Errorf("got %+v, want %g", v, c.want)
			}
			// If the model can be written back as text, that text must give the same value.
			var written bytes.Buffer
			if write.System(&written, sys) != nil || sys.Targets[len(sys.Targets)-1].Over > 0 || c.measure == model.Failures {
				return
			}
			again, _, err := analytic.Evaluate(t.Context(), loadTimed(t, written.String()), analytic.Options{Targets: []string{c.target}})
			if err != nil {
				t.Fatal(err)
			}
			if w, _ := again[0].Find(c.measure); math.Abs(w.Value-v.Value) > exact*v.Value {
				t.Errorf("got %g, and %g as it is written:\n%s", v.Value, w.Value, &written)
			}
		})
	}
}

// simulateByFormula checks that a simulation gives a narrow confidence interval that contains want. off is the relative
// error of want itself.
func simulateByFormula(t *testing.T, sys *model.System, method montecarlo.Method, target string, m model.Measure, want, off float64) {
	t.Helper()
	goal := 0.1 / float64(modeltest.Cases(1, 10))
	events := int64(1e8)
	off = max(off, 1e-9)
	if want == 0 {
		events = 5e4
	}
	r, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:    []string{target},
		Measures:   []model.Measure{m},
		Method:     method,
		Until:      goal,
		Events:     events,
		Confidence: 0.999,
		Seed:       1,
	})
	if err != nil {
		t.Fatal(err)
	}
	v, known := r.Results[0].Find(m)
	if !known || v.Low > want*(1+off) || v.High < want*(1-off) || want > 0 && v.High > want*(1+3*goal) {
		t.Errorf("%s: got %s, want %g", method, modeltest.Text(v), want)
	}
}

// TestBudgetOverWeek checks the causes of downtime when two replicas wait for the same on-call hours. They are down
// together more often than their averages suggest, and that extra downtime must be attributed to them alone.
func TestBudgetOverWeek(t *testing.T) {
	sys := loadTimed(t, `component a { fails every 30d repair 1h oncall 22:00-06:00 }
component b { availability 99.99% repair 1h }
service pair { runs 1 of a x 2 }
service s { needs pair, b }`)
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Budget: true})
	if err != nil {
		t.Fatal(err)
	}
	pair, _ := results[0].Find(model.Unavailability)
	const b = 1e-4
	// The Shapley values of b + pair - b*pair, where the last term takes all three.
	third := pair.Value * b / 3
	want := map[string]float64{"b": b - third, "pair.a[1]": pair.Value/2 - third, "pair.a[2]": pair.Value/2 - third}
	if len(results[1].Budget) != len(want) {
		t.Fatalf("got %+v", results[1].Budget)
	}
	for _, c := range results[1].Budget {
		if got, exact := c.Down/model.Year, want[c.Name]; math.Abs(got-exact) > 1e-8*exact {
			t.Errorf("%s: got %g, want %g", c.Name, got, exact)
		}
	}
}

// TestTimeBothWays compares the solver with the simulator on random models with features that depend on time. Only a few
// of the 99.9 % confidence intervals may miss the calculated value.
func TestTimeBothWays(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	models := modeltest.Sample(1, 20) * modeltest.TimedConstructs
	events := int64(modeltest.Sample(30_000, 400_000))
	compared := 0
	var missed []string
	for seed := range uint64(models) {
		text := modeltest.RandomTimed(seed)
		sys := loadTimed(t, text)
		exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{At: 30 * 86400, Work: 1e9})
		if errors.Is(err, markov.ErrSize) {
			continue
		}
		simulated, failed := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
			At:         30 * 86400,
			Until:      1e-3,
			Events:     events,
			Confidence: 0.999,
			Seed:       seed,
		})
		if err = errors.Join(err, failed); err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		for i, r := range exact {
			for _, v := range r.Values {
				w, known := simulated.Results[i].Find(v.Measure)
				if !known || !w.Bounded || v.Measure.Implied() && !v.Measure.Verified() || v.Method != model.Exact && !v.Bounded {
					continue
				}
				if !v.Bounded {
					v.Low, v.High = v.Value, v.Value
				}
				compared++
				if v.High*(1+1e-9) < w.Low || v.Low*(1-1e-9) > w.High {
					missed = append(missed, fmt.Sprintf("seed %d, %s of %s: [%g, %g], simulated [%g, %g]\n",
						seed, v.Measure, r.Target.Name, v.Low, v.High, w.Low, w.High))
				}
			}
		}
	}
	t.Logf("%d values, outside their intervals: %v", compared, missed)
	if compared < 8*models || len(missed) > 1+compared/300 {
		t.Fail()
	}
}
