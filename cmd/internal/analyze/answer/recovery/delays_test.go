package recovery_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/answer/recovery"
	"nines/dsl"
	"nines/model"
	"nines/model/detection"
	"nines/model/modeltest"
)

const checked = "health check every 30s timeout 4s fall 2 rise 5"

func load(t *testing.T, text string) *model.System {
	t.Helper()
	sys, list := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	return sys
}

// decide returns the verdict on the only requirement of sys.
func decide(t *testing.T, effort answer.Effort, sys *model.System) model.Verdict {
	t.Helper()
	opts := answer.DecideOptions{Effort: effort, Confidence: 0.95}
	decision, err := answer.Engines{}.Decide(t.Context(), sys, answer.Requirements(sys, nil), opts)
	if err != nil {
		t.Fatal(err)
	}
	return decision.Verdicts[0]
}

// checkRecovered fails the test unless the share of outages of s that end within limit is want, give or take noise. A
// range must hold want, and be at most width wide.
func checkRecovered(t *testing.T, effort answer.Effort, text string, limit, want, noise, width float64) model.Value {
	t.Helper()
	text += fmt.Sprintf("\nrequire s recovers within %gs", limit)
	v := decide(t, effort, load(t, text))
	if v.Value == nil {
		t.Fatalf("%s\nno value: %s", text, v.Reason)
	}
	if got := v.Value.Bounds(); want < got.Low-noise || want > got.High+noise || got.High-got.Low > width {
		t.Errorf("%s\ngot %g to %g (%s), want %g", text, got.Low, got.High, v.Value.Method, want)
	}
	return *v.Value
}

// TestRecoveriesFollowRespond compares `recovers within` with faults that are drawn from detection.Respond. The outage is
// the undetected time of a replica, or the whole fault of a domain that holds all replicas.
func TestRecoveriesFollowRespond(t *testing.T) {
	const draws = 100_000
	cases := []struct{ fault, settings string }{
		{fault: "fails every 600d repair 1m", settings: checked},
		{fault: "hangs every 600d for 1m", settings: checked + " deadline 1m"},
		{fault: "fails every 600d repair fixed(45s)", settings: checked},
		{fault: "fails every 600d repair uniform(20s, 2m)", settings: checked},
		{fault: "fails every 600d repair lognormal(median 40s, p99 2m)", settings: checked},
		{fault: "fails silent every 600d detect 1m repair fixed(20s)", settings: checked},
		{fault: "hangs every 600d for 1m", settings: checked},
		{fault: "hangs every 600d for fixed(65s)", settings: checked + " deadline 10s"},
		{fault: "fails every 600d repair 1m", settings: "eject for 50s demand 1 rps"},
		{fault: "hangs every 600d for uniform(5s, 3m)", settings: "eject for 50s timeout 10s demand 1 rps"},
	}
	for t, c := range modeltest.Rows(t, 2, cases) {
		service := "\nservice s { runs pod x 3 " + c.settings + " }"
		for _, isWhole := range []bool{false, true} {
			text := "component pod { " + c.fault + " }" + service
			limits := []float64{41, 14.5, 170, 195}
			if isWhole {
				limits = []float64{170, 14.5, 41, 195}
				text = "domain node { " + c.fault + " }\ncomponent pod in node { never fails }" + service
			}
			p := &load(t, text).Parts[0]
			m := p.Declared[0]
			r := rand.New(rand.NewPCG(1, 2))
			var outages []float64
			for range draws {
				f := detection.MemberFault{Hang: m.Kind == model.FailHang, Silent: m.Kind == model.FailSilent}
				if m.Kind.Hidden() {
					f.Noticed = m.Detect.Sample(r)
				}
				f.Duration = f.Noticed + m.Repair.Sample(r)
				outage, down := detection.Respond(p.Health, f, r)
				if isWhole {
					outage += down
				}
				if outage > 0 {
					outages = append(outages, outage)
				}
			}
			for t, limit := range modeltest.Rows(t, 1, limits) {
				inTime := 0.0
				for _, outage := range outages {
					if outage <= limit {
						inTime++
					}
				}
				want := inTime / float64(len(outages))
				checkRecovered(t, answer.Quick, text, limit, want, 4*math.Sqrt(want*(1-want)/draws)+2.0/draws, 1e-3)
			}
		}
	}
}

// TestRecoveriesWithLateReturns checks the routes from a pool to a service. After a fault of 600 s, the members return
// 120 to 150 s later.
func TestRecoveriesWithLateReturns(t *testing.T) {
	const pool = `domain node { fails every 600d repair fixed(10m) }
		component pod in node { never fails }
		service api { runs pod x 2 ` + checked + " }\n"
	cases := []struct {
		rest               string
		limit, want, width float64 // a width of 0 means exact
	}{
		{rest: "service s { needs api }", limit: 700, want: 0},
		{rest: "service s { needs api }", limit: 730, want: 1.0 / 3},
		{rest: "service s { needs api }", limit: 755, want: 1},
		{rest: "service s { needs api tolerates 1m }", limit: 670, want: 1.0 / 3, width: 1e-3},
		{rest: "service s { needs api recovers in 1m }", limit: 790, want: 1.0 / 3, width: 0.05},
		{ // A day has 36,000 s of service, which cut some outages short. The late ones last 740 s on average.
			rest:  "service s { needs api hours mon-fri 08:00-18:00 }",
			limit: 730, want: 1 - 2.0/3*(36000+740-2*730)/(36000+735), width: 0.05,
		}, {
			rest:  "component db { fails every 600d repair fixed(1h) }\nservice s { needs api, db }",
			limit: 730, want: 1.0 / 6, width: 1e-3,
		}, {
			rest:  "service web { runs pod x 2 health check every 10s fall 2 rise 2 }\nservice s { needs api, web }",
			limit: 730, want: 1.0 / 3, width: 0.02,
		}, {
			rest:  "service web { runs pod x 2 health check every 20s fall 1 rise 4 }\nservice s { needs api else web }",
			limit: 665, want: 1.0 / 4, width: 0.02,
		},
	}
	for t, c := range modeltest.Rows(t, 4, cases) {
		got := checkRecovered(t, answer.Limited, pool+c.rest, c.limit, c.want, 1e-9, c.width)
		if c.width == 0 && got.Method != model.Exact {
			t.Errorf("%s\nthe share within %g s is %s", c.rest, c.limit, got.Method)
		}
	}
}

// TestRecoveriesOfOverlaps checks a pool that is down only while both members are. Each is away for a time X that is
// uniform from 720 to 750 s, so the overlap exceeds t with the probability P(X > t) E[max(0, X - t)] / E[X].
func TestRecoveriesOfOverlaps(t *testing.T) {
	const text = `component pod { fails every 600d repair fixed(10m) }
		service s { runs pod x 2 retry 1 ` + checked + " }"
	for _, limit := range []float64{50, 715, 735, 755} {
		longer := min(1, max(0, 750-limit)/30)
		beyond := max(0, 720-limit) + longer*longer*15
		checkRecovered(t, answer.Quick, text, limit, 1-longer*beyond/735, 1e-9, 0.01)
	}
}

// TestRecoveriesOfEjectedReplicas checks a pool that is down only while all n members are. Each is away for a geometric
// number of ejection times, so the overlap exceeds a multiple t of them with the probability exp(-n t / repair).
func TestRecoveriesOfEjectedReplicas(t *testing.T) {
	for _, n := range []int{2, 3} {
		text := fmt.Sprintf(`component pod { fails every 30d repair 1m }
			service s { runs pod x %d retry %d eject for 30s }`, n, n-1)
		for _, limit := range []float64{60, 120} {
			late := math.Exp(-float64(n) * limit / 60)
			checkRecovered(t, answer.Quick, text, limit, 1-late, 0, 0.06*late)
		}
	}
}

// TestRecoveriesOfOneReplica has outages of 720 to 750 s, and surroundings that must not blur their share.
func TestRecoveriesOfOneReplica(t *testing.T) {
	const pool = `component pod { fails every 30d repair fixed(10m) capacity 1000 rps }
		service api { runs pod x 1 ` + checked + " }\n"
	for _, c := range []struct {
		rest        string
		want, width float64
	}{
		{rest: "component w { fails every 1d repair 1d }\nservice s { needs api optional w }", want: 1.0 / 3},
		{rest: "component w { fails every 10d repair 1d }\nservice s { needs api, 1 of w x 10 }", want: 1.0 / 3, width: 0.04},
		{rest: "service s { needs api demand 900 rps mon-fri 08:00-20:00 else 100 rps }", want: 1.0 / 3, width: 0.06},
		{rest: "service s { needs api }\nshock every 300d hits api.pod each 100% repair fixed(1m)", want: (10.0/3 + 1) / 11},
	} {
		checkRecovered(t, answer.Limited, pool+c.rest, 730, c.want, 1e-6, c.width)
	}
}

// TestDelayErrorCountsOnlyExposedTime checks the share of the correction that service hours and domains leave.
func TestDelayErrorCountsOnlyExposedTime(t *testing.T) {
	lacking := func(zone, hours string) float64 {
		sys := load(t, "domain z { "+zone+` }
			component pod in z { fails every 30d repair fixed(10m) }
			service s { runs pod x 1 `+checked+" "+hours+` }
			require s recovers within 730s`)
		all := sys.Targets[sys.Requirements[0].Target]
		long := all
		long.Over = 730
		sys.Targets = []model.Target{all, long}
		const counted = 100.0
		return recovery.DelayErrors(sys)[1].Corrected(model.Value{Value: counted}, 2*counted).Value - counted
	}
	whole := lacking("never fails", "")
	for _, c := range []struct {
		zone, hours string
		want        float64
	}{
		{zone: "never fails", hours: "hours mon-fri 08:00-08:10", want: 0},
		{zone: "never fails", hours: "hours mon-fri 08:00-08:20", want: 5 * (1200 - 730.0) / model.Week},
		{zone: "never fails", hours: "hours sun 23:50-00:10", want: (1200 - 730.0) / model.Week}, // It spans two weeks.
		{zone: "fails every 10d repair fixed(5d)", want: 2.0 / 3},
		{zone: "fails every 10d repair fixed(5d)  fails restart every 20d repair fixed(2d) resync fixed(3d)", want: 1 / (1 + 0.5 + 0.25)},
	} {
		if got := lacking(c.zone, c.hours) / whole; !(math.Abs(got-c.want) <= 1e-3*c.want) {
			t.Errorf("%+v: got %g", c, got)
		}
	}
}

// TestDoubtOfDelaysIsFinal checks that a verdict asks for no simulation if the engines' rates are precise.
func TestDoubtOfDelaysIsFinal(t *testing.T) {
	sys := load(t, `component pod { fails every 30d repair 1m }
		service s { runs pod x 2 retry 1 eject for 30s }
		require s recovers within 1m with 86.466%`)
	v := decide(t, answer.Quick, sys)
	if v.Status != model.Undecided || v.Open || v.Help == "" {
		t.Errorf("got %+v", v)
	}
}

// TestToleratedReturn has faults of at most 60 + 20 seconds, all of which the caller rides out.
func TestToleratedReturn(t *testing.T) {
	for _, limit := range []string{"5s", "5m"} {
		sys := load(t, `component pod { fails every 30d repair fixed(1m) }
			service api { runs pod x 1 health check every 10s fall 3 rise 2 }
			service s { needs api tolerates 80s }
			require s recovers within `+limit)
		v := decide(t, answer.Quick, sys)
		if v.Status != model.Pass {
			t.Errorf("within %s: got %s %q", limit, v.Status, v.Reason)
		}
	}
}

// TestUndetectedTimeInOverlap has outages only while db is down. Each is then the undetected time of a pod, which exceeds
// 45 s if both the detection (30 to 60 s) and the fault do.
func TestUndetectedTimeInOverlap(t *testing.T) {
	const text = `component pod { fails every 30d repair 1m }
		component db { fails every 100d repair 100d }
		service api { runs pod x 2 health check every 30s fall 2 rise 10 }
		service s { needs api or db }`
	checkRecovered(t, answer.Limited, text, 45, 1-0.5*math.Exp(-45.0/60), 1e-4, 0.05)
}

// Renewals make the faults of a pod 35 times as rare as its mean life suggests, and so the correction of their lengths. An
// outage is the repair and the readmission, which are uniform from 240 to 360 s and from 120 to 150 s.
func TestRecoveriesOfRenewedMembers(t *testing.T) {
	const text = `
		component pod {
			fails every weibull(shape 3, mean 5d) repair uniform(4m, 6m)
			maintenance every 1d for 1s announced renews
		}
		service s { runs pod x 1 ` + checked + ` }`
	checkRecovered(t, answer.Limited, text, 380, 20.0*20/2/(120*30), 0, 0.2)
	checkRecovered(t, answer.Limited, text, 500, 1-10.0*10/2/(120*30), 0, 0.2)
}

// TestRecoveriesWithResync has outages of 720 to 750 s. The resync does not prolong them, because it ends before the
// health check readmits the pod.
func TestRecoveriesWithResync(t *testing.T) {
	const text = `component pod { fails restart every 30d repair fixed(10m) resync fixed(1m) }
		service s { runs pod x 1 ` + checked + " }"
	checkRecovered(t, answer.Quick, text, 730, 1.0/3, 1e-4, 1e-3)
}
