package answer

import (
	"math"
	"slices"
	"testing"

	"nines/model/modeltest"
)

// TestLatencyOfHangsWithRetries compares the share of late requests with formulas.
func TestLatencyOfHangsWithRetries(t *testing.T) {
	const (
		every  = 360000.0
		random = "component db { hangs every 100h for 20s  answers in fixed(20ms) }\n"
		fixed  = "component db { hangs every 100h for fixed(2s)  answers in fixed(50ms) }\n"
		varied = "component db { hangs every 100h for fixed(2s)  answers in uniform(0s, 400ms) }\n"
		faulty = "component db { hangs every 100h for fixed(2s)  errors 10%  answers in fixed(50ms) }\n"
	)
	// These return the share of tries that find more than the given seconds left of a hang.
	randomOver := func(left float64) float64 { return 20 / (every + 20) * math.Exp(-left/20) }
	fixedOver := func(left float64) float64 { return (2 - left) / (every + 2) }

	tests := []struct {
		db, call, limit string
		late            float64 // because of hangs
		failed          float64 // without hangs
	}{
		{db: random, call: "calls db timeout 30s retry 1", limit: "1s", late: randomOver(0.98)},
		{db: random, call: "runs db x 3 timeout 30s retry 1", limit: "1s", late: randomOver(0.98)},
		// The requests that cannot outwait the hang fail, because their retries see the same state.
		{db: random, call: "calls db timeout 30s retry 1", limit: "45s", late: randomOver(29.98)},
		// The hang is over when a lost message is sent again.
		{db: fixed, call: "calls db timeout 1s retry 2 over wan", limit: "2.1s", late: fixedOver(0.95), failed: math.Pow(0.0199, 3)},

		{db: fixed, call: "calls db timeout 1s retry 2", limit: "300ms", late: fixedOver(0.25)},
		{db: fixed, call: "runs db x 2 timeout 5s retry 1", limit: "300ms", late: fixedOver(0.25)},
		{db: varied, call: "calls db timeout 1s retry 1", limit: "900ms", late: fixedOver(0.7)},
		{db: varied, call: "calls db timeout 1s", limit: "900ms", late: fixedOver(0.7)},
		// An error takes as long as an answer at a call, and no time at a pool, where both members may hang.
		{db: faulty, call: "calls db timeout 5s retry 1", limit: "300ms", late: 0.9*fixedOver(0.25) + 0.09*fixedOver(0.2), failed: 0.01},
		{db: faulty, call: "runs db x 3 timeout 5s retry 1", limit: "300ms", late: (0.9 + 2*0.09) * fixedOver(0.25), failed: 0.01},
	}
	for i, test := range tests {
		t.Run(test.call, func(t *testing.T) {
			if i > 3 {
				modeltest.SkipUnlessLong(t)
			}
			text := test.db + "network wan { loss 1% }\nservice shop { " + test.call + " }\nrequire shop answers within " + test.limit
			got := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Value.Not().Bounds()
			room := 1e-3 * test.late
			if want := test.failed + test.late; math.Abs(got.Value-want) > room || got.Low > want+room || got.High < want-room {
				t.Errorf("%s\ngot %+v late, want %g", text, got, want)
			}
			if got.High-got.Low > 0.01*randomOver(0) {
				t.Errorf("%s\ngot %+v late, want narrow bounds", text, got)
			}
		})
	}
}

// TestLatencyOfRetriesThatHang has a limit above the timeout, so a request is late only if its retry meets a hang too.
func TestLatencyOfRetriesThatHang(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for length, want := range map[string]float64{
		"fixed(2s)": 1.05 / 602 * 1.75 / 602,
		"2s":        2 * math.Exp(-0.95/2) / 602 * 2 * math.Exp(-0.25/2) / 602,
	} {
		text := "component db { hangs every 10m for " + length + `  answers in fixed(50ms) }
			service shop { runs db x 3 timeout 1s retry 1 }
			require shop answers within 1.3s`
		got := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Value.Not().Bounds()
		if math.Abs(got.Value-want) > 0.005*want || got.Low > want || got.High < want || got.High > 4*want {
			t.Errorf("%s: got %+v late, want %g", length, got, want)
		}
	}
}

// TestHangIsOutwaitedOnce has two calls to one component, whose hang is over when the second call starts.
func TestHangIsOutwaitedOnce(t *testing.T) {
	const text = `component db { hangs every 10m for fixed(2s)  answers in fixed(50ms) }
		service cart { calls db timeout 5s retry 1 }
		service user { calls db timeout 5s }
		service shop { needs cart, user }
		require shop answers within 350ms`
	const want = 1.75 / 602
	got := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Value.Not().Bounds()
	if got.Low > want || got.Low < 0.8*want || got.High < want || got.High > 2.1*want {
		t.Errorf("got %+v late, want bounds around %g", got, want)
	}
}

func TestHangsOrRetriesAsMainCause(t *testing.T) {
	for errors, want := range map[string]string{"0.01%": "hangs of db", "5%": "retries of requests to db"} {
		text := "component db { hangs every 10m for fixed(2s)  answers in fixed(50ms)  errors " + errors + ` }
			service shop { calls db timeout 5s retry 2 }
			require shop answers within 80ms with 99.9%`
		if got := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Remarks; !slices.Contains(got, "main cause: "+want) {
			t.Errorf("errors %s: got %q, want the cause %q", errors, got, want)
		}
	}
}

// TestHangsOfDomainAndComponentAddUp has a call that outwaits both kinds of hang. It is late if it finds more than 50 ms
// left of either.
func TestHangsOfDomainAndComponentAddUp(t *testing.T) {
	const text = `domain host { hangs every 10h for fixed(3s) }
		component db in host { hangs every 10h for fixed(2s)  answers in fixed(50ms) }
		service shop { calls db timeout 5s }
		require shop answers within 100ms`
	const want = 2.95/36003 + 1.95/36002
	got := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Value.Not().Bounds()
	if got.Low > want || got.High < want || got.High > 1.1*want {
		t.Errorf("got %+v late, want bounds that end just above %g", got, want)
	}
}

// TestHangsAsPausesOrStalls checks which hangs are calculated, and the bound on the share of requests that the others delay.
func TestHangsAsPausesOrStalls(t *testing.T) {
	const (
		hangs   = "hangs every 100s for fixed(2s) "
		silent  = "fails silent every 1000s detect 10s repair 1s "
		renewed = "maintenance every 1d for 1s announced renews"
		long    = (2 - 0.95) / 102 // the share of tries that a hang fails, with a timeout of 1 s
		errors  = 0.1 * (1 - long)
	)
	for _, test := range []struct {
		pod, service string
		hasPauses    bool
		stalls       float64
	}{
		{pod: hangs, service: "runs pod x 3 timeout 5s", hasPauses: true},
		{pod: hangs, service: "runs 2 of pod x 3 timeout 5s", hasPauses: true},
		{pod: hangs, service: "runs pod x 3 timeout 5s retry 1", hasPauses: true},
		{pod: hangs + silent, service: "runs pod x 3 timeout 5s retry 1", hasPauses: true, stalls: 2 * 0.01},
		{pod: hangs + "errors 10%", service: "runs pod x 3 timeout 1s retry 1", hasPauses: true, stalls: 2 * 0.02 * errors * (errors + long)},
		{pod: hangs + "errors 10%", service: "calls pod timeout 5s retry 1", hasPauses: true, stalls: 0.02 * 0.1 * 0.1},
		{pod: silent, service: "runs pod x 3 timeout 5s"},
		{pod: silent, service: "runs pod x 3 timeout 5s retry 1", stalls: 2 * 0.01},

		// A hang does more than cost one try.
		{pod: hangs, service: "runs 2 of pod x 3 timeout 5s retry 1", stalls: 2 * 0.02},
		{pod: hangs + silent, service: "runs 2 of pod x 3 timeout 5s retry 2", stalls: 3 * (0.02 + 0.01)},
		{pod: hangs, service: "runs pod x 3 timeout 5s retry 1 deadline 8s", stalls: 2 * 0.02},
		{pod: hangs + "capacity 10 rps", service: "demand 15 rps  runs pod x 3 timeout 5s retry 1", stalls: 2 * 0.02},
		{pod: hangs, service: "runs pod x 3 timeout 5s health check every 10s fall 3", stalls: 0.02},

		// A renewal changes the rate of these hangs, so they get only a bound.
		{pod: "hangs every weibull(shape 2, mean 100s) for fixed(2s) " + renewed, service: "calls pod timeout 5s", stalls: 2 * 0.02},

		// No renewal changes the rate of these hangs.
		{pod: "hangs every weibull(shape 2, mean 100s) for fixed(2s)", service: "calls pod timeout 5s", hasPauses: true},
		{pod: hangs + "fails every weibull(shape 2, mean 9d) repair 1m " + renewed, service: "calls pod timeout 5s", hasPauses: true},
	} {
		text := "component pod { answers in fixed(50ms) " + test.pod + " }\nservice shop { " + test.service + " }"
		hasPauses, stalls := false, 0.0
		for _, step := range load(t, text+"\nrequire shop answers within 1s").Requirements[0].Latency.Steps {
			hasPauses = hasPauses || step.Tries != nil && step.Tries.Pauses != nil
			stalls = max(stalls, step.Stalls)
		}
		if hasPauses != test.hasPauses || !(math.Abs(stalls-test.stalls) <= 1e-6*test.stalls) {
			t.Errorf("%+v: got %t and %g", test, hasPauses, stalls)
		}
	}
}
