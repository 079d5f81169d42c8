package montecarlo_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

func load(t *testing.T, text string) *model.System {
	t.Helper()
	sys, mistakes := dsl.Load("time.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%v in\n%s", mistakes, text)
	}
	return sys
}

// TestTimeByFormula holds what goes by the length of outages or by the week against what is worked out by hand, by each method that
// applies. Times are hours.
func TestTimeByFormula(t *testing.T) {
	const (
		year, hour = 8760.0, 3600.0
		idp        = "component idp { fails every 30d repair 12m }\n"
		office     = "hours mon-fri 08:00-18:00"
		weekly     = "component a { never fails }\nservice s { " + office + "  needs a  maintenance %s every 1w }"
	)
	// Nobody works at night: from 22:00 to 8:00 the part fails at the rate l and waits, by day it is repaired at the rate m too.
	byDay := func(l, m float64) float64 {
		night, day, level := math.Exp(-10*l), math.Exp(-14*(l+m)), m/(l+m)
		evening := level * (1 - day) / (1 - night*day) // up
		return 1 - (evening*(1-night)/l+14*level+(evening*night-level)*(1-day)/(l+m))/24
	}
	// What is never repaired is missed at once from 8:00 to 18:00, and else at 8:00: from midnight on at the rate l.
	missed := func(l float64) float64 {
		night, day := math.Exp(-14*l), math.Exp(-10*l)
		return 8 + math.Exp(-8*l)*((1-day)/l+14*day)/(1-night*day)
	}
	for _, c := range []struct {
		name, text, target string
		measure            model.Measure
		want               float64
	}{
		{"battery", "component grid { fails every 30d repair 3h }\nservice s { needs grid tolerates 8h }", "s", model.Downtime, hour * year / 723 * 3 * math.Exp(-8.0/3)},
		{"battery, outages", "component grid { fails every 60d repair 3h }\nservice s { needs grid tolerates 8h }", "s", model.Outages, year / 1443 * math.Exp(-8.0/3)},
		{"rare: a large battery", "component grid { fails every 30d repair 3h }\nservice s { needs grid tolerates 60h }", "s", model.Unavailability, 3.0 / 723 * math.Exp(-20)},
		{"rare: a threshold", "component a, b { fails every 30d repair 20s }\nservice x { needs a }\nservice y { needs b }\nstandby s { x, y detect 5m switch 1m }", "s", model.Takeovers, year / 720 * math.Exp(-15)},
		{"a fixed repair", "component a { fails every 30d repair fixed(15m) }\nservice s { needs a tolerates 10m }", "s", model.Unavailability, 5.0 / 60 / 720.25},
		{"just as long", "component a { fails every 30d repair fixed(8m) }\nservice s { needs a tolerates 8m }", "s", model.Outages, 0},
		{"one within another", idp + "service a { needs idp tolerates 4m }\nservice s { needs a tolerates 6m }", "s", model.Unavailability, 0.2 / 720.2 * math.Exp(-10.0/12)},
		{"needed anyway", idp + "service a { needs idp }\nservice s { needs idp, a tolerates 6m }", "s", model.Unavailability, 0.2 / 720.2},
		{"a share", idp + "service s { needs idp hits 30% tolerates 10m }", "s", model.Unavailability, 0.3 * 0.2 / 720.2 * math.Exp(-10.0/12)},
		{"two shares", "component a, b { fails every 4h repair fixed(2h) }\nsystem both = mix(50% a, 50% b)\nservice s { needs both tolerates 1000h }", "s", model.Unavailability, 0},
		{"lost calls", idp + "network n { loss 1% }\nservice a { calls idp over n }\nservice s { needs a tolerates 10m }", "s", model.Outages, year / 720.2 * math.Exp(-10.0/12)},
		{"announced", "component a { never fails  maintenance every 1w for 3h announced }\nservice s { needs a tolerates 1h }", "s", model.Planned, hour * year / 168 * 2},
		{"the first outage", "component a { fails every 100h repair 2h }\nservice s { needs a tolerates 2h }", "s", model.MTTF, hour * (102*math.E - 2)},
		{"contract", idp + "system s = idp\nrequire s.downtime <= 1h/y counting outages over 6m", "s over 6m", model.Unavailability, (0.2 + 0.1) / 720.2 * math.Exp(-0.5)},
		{"contract, outages", idp + "system s = idp\nrequire s.outages <= 1/y counting outages over 6m", "s over 6m", model.Outages, year / 720.2 * math.Exp(-0.5)},
		{"replaced", "mission 300h\ncomponent widget { fails every weibull(shape 2.7948, scale 164.925h) repair 1s }\nsystem s = widget", "s", model.Failures, 1.614},
		{"failures", "mission 30h\ncomponent a { fails every 10h repair 5h }\nsystem s = a", "s", model.Failures, 0.1 * (30*2.0/3 + (1-math.Exp(-9))/0.9)},
		{"by day", "component a { fails every 100h repair 2h during 8:00-22:00 }\nsystem s = a", "s", model.Unavailability, byDay(0.01, 0.5)},
		{"on call", "component a { fails every 1e5h repair 2h oncall 8:00-22:00 }\nsystem s = a", "s", model.Unavailability, (2 + 10.0/24*5) / 1e5},
		{"hours", "component a { fails every 100h repair 2h }\nservice s { " + office + "  needs a  maintenance sat 20:00 for 4h every 4w }", "s", model.Downtime, hour * year * 50 / 168 * 2 / 102},
		{"after hours", fmt.Sprintf(weekly, "tue 18:00 for 14h"), "s", model.Outages, 0},
		{"over night", fmt.Sprintf(weekly, "tue 17:00 for 16h"), "s", model.MeanOutage, 2 * hour},
		{"hours, the first outage", "component a { fails every 20h }\nservice s { hours 08:00-18:00  needs a }", "s", model.MTTF, hour * missed(1.0/20)},
		{"demand by hours", "component a { fails every 100h repair 2h  capacity 500 rps }\nservice s { runs a x 2  demand 900 rps 8:00-20:00 else 100 rps }",
			"s", model.Unavailability, 1.0/51/51 + 0.9*2*50/51/51*4/9},
		{"as the demand falls", "component a { never fails  capacity 500 rps  maintenance tue 20:00 for 6h every 1w }\nservice s { runs a x 2  demand 900 rps 8:00-20:00 else 100 rps }", "s", model.Outages, 0},
	} {
		for _, method := range []montecarlo.Method{montecarlo.Auto, montecarlo.Plain} {
			sys := load(t, c.text)
			if method == montecarlo.Plain && (strings.HasPrefix(c.name, "rare") || !strings.Contains(c.text, "tolerates")) {
				continue
			}
			t.Run(c.name+"/"+string(method), func(t *testing.T) {
				goal, events := 0.1/float64(modeltest.Cases(1, 10)), int64(1e8)
				if c.want == 0 {
					events = 5e4
				}
				r, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
					Targets: []string{c.target}, Measures: []model.Measure{c.measure}, Method: method, Until: goal, Events: events, Confidence: 0.999, Seed: 1,
				})
				if err != nil {
					t.Fatal(err)
				}
				if v, known := r.Results[0].Find(c.measure); !known || v.Low > c.want*(1+1e-9) || v.High < c.want*(1-1e-9) || c.want > 0 && v.High > c.want*(1+3*goal) {
					t.Errorf("got %s, want %g", modeltest.Text(v), c.want)
				}
			})
		}
	}
}

// TestTimeAgrees holds random models with buffers, contracts, starts and hours against what the exact engine knows of them.
func TestTimeAgrees(t *testing.T) {
	compared, missed := 0, 0
	for seed := range uint64(modeltest.Cases(modeltest.TimedConstructs, 128)) {
		text := modeltest.RandomTimed(seed)
		sys := load(t, text)
		exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{At: 30 * 86400, LongRun: !modeltest.Long(), Work: 2e8})
		if err != nil {
			continue
		}
		r, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{At: 30 * 86400, Runs: modeltest.Cases(40, 300), Confidence: 0.999, Seed: seed})
		if err != nil {
			t.Fatal(err, text)
		}
		for i := range r.Results {
			off := 0
			for _, v := range r.Results[i].Values {
				want, known := exact[i].Find(v.Measure)
				if !known || !v.Bounded || want.Method != model.Exact && !want.Bounded {
					continue
				}
				if low, high := modeltest.Ends(want); high < v.Low*(1-1e-9) || low > v.High*(1+1e-9) {
					off = 1
					t.Logf("seed %d, %s.%s: %s, want %s", seed, r.Results[i].Target.Name, v.Measure, modeltest.Text(v), modeltest.Text(want))
				}
				compared++
			}
			missed += off
		}
	}
	if t.Logf("of %d values some of %d targets lie outside of their 99.9 %% intervals", compared, missed); compared < 100 || missed > 1+compared/1000 {
		t.Fail()
	}
}

// TestMonthlyContract decides how many months have no outage that counts: such outages come as a Poisson stream, nearly.
func TestMonthlyContract(t *testing.T) {
	clean := math.Exp(-3 * math.Exp(-1))
	for share, want := range map[float64]model.Status{0.9 * clean: model.Pass, 1.1 * clean: model.Fail} {
		sys := load(t, fmt.Sprintf("component a { fails every 10d repair 5m }\nservice s { needs a }\nrequire s.downtime <= 1m per 30d with %.1f%% counting outages over 5m", 100*share))
		verdicts, _, err := montecarlo.Decide(t.Context(), sys, []*model.Requirement{&sys.Requirements[0]}, montecarlo.Options{Confidence: 0.99, Seed: 1})
		if err != nil || verdicts[0].Status != want {
			t.Errorf("with %g: got %+v, %v; want %s", share, verdicts, err, want)
		}
	}
}
