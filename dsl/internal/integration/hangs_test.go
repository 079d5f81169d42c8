package integration

import (
	"math"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestCallOutwaitsHang compares a call to a component that hangs with the share of time in which too much of a hang is
// left. The formulas leave out terms of the relative size of a hang's share of the time.
func TestCallOutwaitsHang(t *testing.T) {
	const call = "\nservice s { calls db timeout 4s }"
	for text, want := range map[string]float64{
		"component db { hangs every 1d for fixed(5s)  answers in fixed(500ms) }" + call:                1.5 / inDays,
		"component db { hangs every 1d for fixed(3s)  answers in fixed(500ms) }" + call:                0,
		"component db { hangs every 1d for 5s  answers in fixed(1s) }" + call:                          5 * math.Exp(-0.6) / inDays,
		"component db { hangs every 1d for fixed(5s)  answers in uniform(0s, 1s) }" + call:             1.5 / inDays,
		"component db { hangs every 1d for fixed(3500ms)  answers in uniform(0s, 1s) }" + call:         0.125 / inDays,
		"component c { hangs every 1d for fixed(5s)  answers in fixed(1s) }\npool db { c x 3 }" + call: 2 / inDays,
		"domain z { hangs every 1d for fixed(5s) }\n" +
			"component db in z { never fails  answers in fixed(1s) }" + call: 2 / inDays,
		"component db { hangs every 1d for fixed(5s) }\nnetwork wan { delay fixed(250ms) }\n" +
			"service s { calls db timeout 4s over wan }": 1.5 / inDays,
		"component pod { hangs every 1d for fixed(5s)  answers in fixed(1s) }\n" +
			"service s { runs pod x 3 timeout 4s }": 2 / inDays,
	} {
		checkUnavailability(t, text, want, 1e-3)
		if got := approximatedTargets(t, text); got != "" {
			t.Errorf("%s\nthe results of %s are approximated", text, got)
		}
	}
}

// approximatedTargets lists the approximated targets of a model. A "?" follows each that could hide a miss.
func approximatedTargets(t *testing.T, text string) string {
	t.Helper()
	var names []string
	for _, target := range dsltest.Load(t, text, dsl.Options{}).Targets {
		switch {
		case target.Pessimistic:
			names = append(names, target.Name)
		case target.Approximated:
			names = append(names, target.Name+"?")
		}
	}
	return strings.Join(names, " ")
}

// TestApproximatedHangs checks that exactly the targets that see a failure differently than written are marked.
func TestApproximatedHangs(t *testing.T) {
	const common = `component pod { hangs every 1d for 30s  answers in 20ms }
		component vm { fails every 30d repair 1h }
		domain hung[3] { hangs every 180d for 1h }
		domain zone[3] { fails every 1y repair 1h }
		service unrelated { runs vm x 2 }
		`
	const check = " health check every 5s fall 2 }\n"
	for text, want := range map[string]string{
		"service a { calls pod timeout 1s }\nservice b { calls pod timeout 1s retry 1 }":                                              "",
		"service a { calls pod timeout 1s }\nservice b { needs pod }\nservice c { needs a }":                                          "a c",
		"service a { runs pod x 3 }\nservice b { calls a timeout 1s }":                                                                "b",
		"service a { runs pod x 3 timeout 1s }\nservice b { calls a timeout 2s }":                                                     "",
		"service a { runs pod x 3 timeout 2s }\nservice b { calls a timeout 1s }":                                                     "b?",
		"standby db { pod x 2 detect 5s }\nservice a { calls db timeout 1s }":                                                         "a",
		"pool p { pod x 3 timeout 1s }\nservice a { needs p }":                                                                        "",
		"pool p { pod x 3 timeout 1s }\nservice a { needs p detect 1m }":                                                              "a",
		"service c { runs vm x 2 }\nservice a { runs c x 3 in hung }\nservice b { runs vm x 3 in hung detect 1m }":                    "a?",
		"service a { runs pod x 3 retry 1 timeout 1s deadline 2s }":                                                                   "",
		"service a { runs pod x 3 retry 1 timeout 1s deadline 1500ms }":                                                               "a?",
		"service a { runs pod x 3 retry 1 timeout 1s deadline 1s }":                                                                   "",
		"service a { runs pod x 3 retry 1 timeout 1s }\nservice b { calls a timeout 1500ms }":                                         "b?",
		"service a { runs pod x 3 retry 1 }\nservice b { calls a timeout 1s }":                                                        "b?",
		"service a { runs vm x 3 in hung" + check + "service b { runs vm x 3 in hung" + check:                                         "",
		"service a { runs vm x 3 in hung" + check + "service b { runs vm x 3 in hung }":                                               "",
		"service a { runs vm x 3 in zone" + check + "service b { runs vm x 3 in zone }":                                               "",
		"service a { runs vm x 3 in hung detect 1m }\nservice b { runs vm x 3 in hung }":                                              "",
		"service a { runs vm x 3 in hung timeout 1s }\nservice b { runs vm x 3 in hung }":                                             "a",
		"service c { runs vm x 2 }\nservice a { runs c x 3 in hung detect 1m }":                                                       "",
		"service a { runs vm x 3 in zone" + check + "standby d { vm x 2 in zone }\nservice b { needs d }\n":                           "",
		"service a { runs vm x 3 in zone" + check + "quorum d { vm x 3 in zone elect 5s }\nsystem b = d":                              "",
		"service a { runs vm x 3 in zone" + check + "service c { runs vm x 1 }\nstandby b { c x 2 in zone }":                          "",
		"service c { runs vm x 1 }\nstandby a { c x 2 in hung detect 1m }\nstandby b { c x 2 in hung }":                               "a",
		"service a { runs vm x 3 in zone health check every 5m fall 2 }\nservice b { needs zone[1] }\nservice c { needs a, b }":       "",
		"service a { runs vm x 3 in hung" + check + "service b { runs vm x 3 in hung }\nmaintenance m { takes hung every 1w for 1h }": "a",
		"service a { runs pod x 3 retry 2 timeout 1s deadline 2s }":                                                                   "a?",
		"pool p { vm x 3 in hung retry 1 deadline 1s }\nservice a { needs p detect 1m }":                                              "a?",
	} {
		if got := approximatedTargets(t, common+text); got != want {
			t.Errorf("%s\ngot the approximated targets %q, want %q", text, got, want)
		}
	}
}

// TestFailoverTimes compares simulated failovers with the mean time for which each failure loses requests.
func TestFailoverTimes(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const (
		hangs   = "domain zone[2] { hangs every 1y for fixed(2h) }\ncomponent pod { never fails }\n"
		crashes = "component a, b { fails every 1y repair 10m }\n"
	)
	// outlasted returns the mean of the minimum of a repair of 10 minutes and a time with this Laplace transform.
	outlasted := func(transform float64) float64 { return 10 * inMinutes * (1 - transform) }
	for text, want := range map[string]float64{
		hangs + "service cell { runs pod x 2 }\nservice s { runs cell x 2 in zone detect 4m switch 4m }":     8 * inMinutes,
		hangs + "service s { runs pod x 2 in zone detect 4m switch 4m }":                                     8 * inMinutes,
		hangs + "service s { runs pod x 2 in zone switch 4m }":                                               120 * inMinutes,
		"component a, b { hangs every 1y for fixed(2h) }\nservice s { needs 1 of (a, b) detect 8m }":         8 * inMinutes,
		crashes + "service s { needs 1 of (a, b) switch 10m }":                                               outlasted(math.Exp(-1)),
		crashes + "service s { needs 1 of (a, b) switch exponential(mean 10m) }":                             outlasted(0.5),
		crashes + "service s { needs 1 of (a, b) detect 5m switch exponential(mean 10m) }":                   outlasted(math.Exp(-0.5) / 2),
		crashes + "service s { needs 1 of (a, b) detect exponential(mean 5m) switch exponential(mean 10m) }": outlasted(1 / 1.5 / 2),
		"component a, b { fails silent every 1y detect fixed(20m) repair fixed(1h) }\n" +
			"service s { needs 1 of (a, b) detect 1m }": 21 * inMinutes,

		// The standby does not wait for the pool's check. Half of the failures hit its active member.
		"domain zone[2] { fails every 1y repair fixed(1h) }\ncomponent pod { never fails }\n" +
			"service web { runs pod x 2 in zone health check every 10s fall 3 }\n" +
			"standby db { pod x 2 in zone detect fixed(5m) }\nsystem s = db": 5 * inMinutes,
	} {
		opts := montecarlo.Options{Targets: []string{"s"}, Measures: []model.Measure{model.Unavailability}, Runs: 300, Seed: 1}
		found, err := montecarlo.Simulate(t.Context(), dsltest.Load(t, text, dsl.Options{}), opts)
		if err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		got, _ := found.Results[0].Find(model.Unavailability)
		margin := (got.High - got.Low) * model.Year
		if lost := got.Value * model.Year; margin > 0.15*want || math.Abs(lost-want) > margin+0.005*want {
			t.Errorf("%s\ngot %g ± %g s for each failure, want %g", text, lost, margin/2, want)
		}
	}
}

// TestServiceHasLatencyOfReplicas compares calls to a service with formulas, and with calls to an explicit pool.
func TestServiceHasLatencyOfReplicas(t *testing.T) {
	const (
		pod  = "component pod { fails every 100y repair 1s  answers in 100ms }\n"
		call = "\nservice s { calls api timeout 400ms }"
	)
	for _, api := range []string{
		"service api { runs pod x 3 }",
		"service cell { runs pod x 2 }\nservice api { runs cell x 2 }",
		"pool p { pod x 3 }\nservice api { runs p }",
		"standby p { pod x 2 }\nservice api { runs p }",
		"service a { runs pod x 2 }\nservice b { runs pod x 2 }\nstandby api { a, b }",
		"service api { runs pod x 3 timeout 1s }",
	} {
		checkUnavailability(t, pod+api+call, math.Exp(-4), 1e-4)
	}
	checkUnavailability(t, pod+"service api { runs pod x 3  answers in 200ms }"+call, math.Exp(-2), 1e-4)

	const members = "component pod { fails every 9d repair 1d  answers in 100ms  errors 1% }\n" +
		"component slow { fails every 9d repair 1d  answers in 300ms  errors 1% }\n"
	for _, pool := range []string{"pod x 3 retry 1", "pod x 3 retry 2 timeout 150ms", "1 of (pod, slow)"} {
		for _, retry := range []string{"", " retry 1"} {
			caller := "\nservice s { calls api timeout 400ms" + retry + " }"
			want := unavailabilityOf(t, members+"pool api { "+pool+" }"+caller).Value
			checkUnavailability(t, members+"service api { runs "+pool+" }"+caller, want, 1e-9)
		}
	}
}
