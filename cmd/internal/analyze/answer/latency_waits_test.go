package answer

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestLatencyOfWaits compares requests that wait for a failure, a hang or a repeated dependency with formulas.
func TestLatencyOfWaits(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const (
		fallback = `component canned { never fails  answers in fixed(10ms) }
			service shop { needs live else canned }
			`
		search = "component search { availability 90% repair 1h  answers in 100ms }\n"
		auth   = "component auth { availability 80% repair 1h  answers in fixed(100ms) }\n"
	)
	late := math.Exp(-2) // the share of answers from search that take over 200 ms
	for name, test := range map[string]struct {
		model string
		want  float64
	}{
		"a dependency that is listed twice": {
			model: search + `service shop { needs search, search recovers in 1ms  needs search hits 30% }
				require shop answers within 200ms`,
			want: 0.9 * (1 - late),
		},
		"a timeout before the fallback": {
			model: search + fallback + "service live { calls search timeout 200ms }\nrequire shop answers within 205ms",
			want:  0.1 + 0.9*(1-late),
		},
		"two timeouts that end in time": {
			model: search + fallback + "service live { calls search timeout 200ms retry 1 }\nrequire shop answers within 410ms",
			want:  1,
		},
		"two timeouts that do not": {
			model: search + fallback + "service live { calls search timeout 200ms retry 1 }\nrequire shop answers within 405ms",
			want:  1 - 0.9*late*late,
		},
		"the timeout of a pool before the fallback": {
			model: search + fallback + "service live { runs search x 2 timeout 200ms }\nrequire shop answers within 205ms",
			want:  0.01 + 0.99*(1-late),
		},
		"an answer before the failure": {
			model: search + auth + fallback + "service live { needs auth, search }\nrequire shop answers within 105ms",
			want:  0.2 + 0.8*0.9*exponentialCDF(100, 5),
		},
		"an error before the fallback": {
			model: fallback + `component live { availability 90% repair 1h  errors 20%  answers in 100ms }
				require shop answers within 200ms`,
			want: 0.1 + 0.9*(0.8*(1-late)+0.2*exponentialCDF(100, 190)),
		},
		"a pause": {
			model: `component pod { hangs every 10m for fixed(2s)  answers in fixed(50ms) }
				service shop { runs pod x 3 timeout 5s }
				require shop answers within 300ms`,
			want: 1 - 1.75/602,
		},
		"random pauses at a call": {
			model: `component db { hangs every 10m for 200ms  answers in fixed(50ms) }
				service shop { calls db timeout 5s }
				require shop answers within 250ms`,
			want: 1 - 0.2*math.Exp(-1)/600.2,
		},
	} {
		for _, simulated := range []bool{false, true} {
			if simulated && name != "an answer before the failure" {
				continue
			}
			t.Run(name, func(t *testing.T) {
				v := decideLatency(t, test.model, DecideOptions{SimulateAll: simulated})
				if !simulated && math.Abs(v.Value.Value-test.want) > 2e-5 {
					t.Errorf("got %g, want %g", v.Value.Value, test.want)
				}
				if simulated && (test.want < v.Value.Low || test.want > v.Value.High || v.Value.High-v.Value.Low > 0.05) {
					t.Errorf("got %g to %g, want narrow bounds around %g", v.Value.Low, v.Value.High, test.want)
				}
			})
		}
	}
}

// TestLatencyOfStalls checks the bounds for hangs whose delay is not calculated. In each model, all requests that meet
// a hang are late, except during its last 250 ms.
func TestLatencyOfStalls(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const pod = "component pod { hangs every 10m for fixed(2s)  answers in fixed(50ms) }\n"
	for _, text := range []string{
		pod + "service shop { runs pod x 3 retry 1 timeout 1s deadline 3s }",
		pod + "service shop { runs 2 of pod x 3 retry 1 timeout 1s }",
		strings.Replace(pod, "}", "capacity 50% }", 1) + "service shop { runs pod x 3 retry 1 timeout 1s }",
		strings.Replace(pod, "}", "capacity 50 rps }", 1) + "service shop { demand 90 rps  runs pod x 3 retry 1 timeout 1s }",
		pod + "service shop { runs pod x 3 timeout 5s health check every 1m fall 3 }",
		pod + "service api { runs pod x 3 }\nservice shop { calls api timeout 5s retry 1 }",
		pod + `component canned { never fails  answers in fixed(10ms) }
			service live { calls pod timeout 1s }
			service shop { needs live else canned }`,
		`domain zone[3] { hangs every 10m for fixed(2s) }
			component pod { never fails  answers in fixed(50ms) }
			service shop { runs pod x 3 in zone timeout 5s }`,
	} {
		const want = 1 - 1.75/602
		v := decideLatency(t, text+"\nrequire shop answers within 300ms with 99.9%", DecideOptions{})
		if got := v.Value; v.Status == model.Pass || got.Method == model.Exact || got.Low > want || got.Low < 0.98 {
			t.Errorf("%s\ngot the status %s for %+v, want bounds from just below %g", text, v.Status, got, want)
		}
	}
}

// slowCell is a service that fails a tenth of its requests after 300 ms, and answers the others after 100 ms.
const slowCell = `network wan { loss 5.131670194948623% }
component db { fails every 1000y repair 1m  answers in fixed(100ms) }
service cell { calls db timeout 300ms over wan }
`

const cannedFallback = `
component canned { never fails  answers in fixed(10ms) }
service shop { needs live else canned }`

// TestLatencyOfFailedTries compares the share of requests that are later than 250 ms with formulas.
func TestLatencyOfFailedTries(t *testing.T) {
	const silent = "component pod { fails silent every 7h detect 2h repair 1h  answers in fixed(100ms) }\n"
	tests := []struct {
		name, model string
		want        float64
	}{
		{"a retry at another service", slowCell + "service shop { runs cell x 2 retry 1 }", 0.1},
		{"a fallback behind a standby", slowCell + "standby live { cell x 2 switch 1m }" + cannedFallback, 0.1},
		{"a silent cell", silent + "service cell { runs pod x 1 timeout 1s }\nservice shop { runs cell x 2 retry 1 }", 0.01 + 0.99*2/9},
		{"a caller's retry with a pod down", `component pod { fails every 9h repair 1h  errors 10%  answers in fixed(200ms) }
			service api { runs pod x 2 retry 1 }
			service shop { needs api retry 1 }`, 0.81*0.01 + 0.18*0.1 + 0.01},
		{"a fallback behind a load balancer", slowCell + "service live { runs cell x 3 }" + cannedFallback, 0.1},
		{"many cells", slowCell + "service shop { runs cell x 20 retry 1 }", 0.1},
		{"cells behind a standby", slowCell + "service region { runs cell x 2 retry 1 }\nstandby shop { region x 2 }", 0.1},
		{"a silent dependency", silent + "service live { calls pod timeout 150ms retry 1 }" + cannedFallback, 0.2},
		{"a pool that gives up before its caller", `component pod { never fails  answers in uniform(0s, 400ms) }
			service api { runs pod x 2 timeout 200ms }
			service live { calls api timeout 1s }` + cannedFallback, 0},
		{"errors beside the timeouts of a pool", `component pod { never fails  answers in uniform(0s, 400ms) }
			service live { runs pod x 2 timeout 300ms  errors 20% }` + cannedFallback, 0.25 + 0.8*50/400 + 0.2*60/400},
	}
	for i, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if i > 3 {
				modeltest.SkipUnlessLong(t)
			}
			got := decideLatency(t, test.model+"\nrequire shop answers within 250ms", DecideOptions{Effort: SolverOnly}).Value
			if late := got.Bounds(); math.Abs(1-late.Low-test.want) > 1e-4 || math.Abs(1-late.High-test.want) > 1e-4 {
				t.Errorf("%g to %g are late, want %g", 1-late.High, 1-late.Low, test.want)
			}
		})
	}
}

// TestLatencyOfFailoverWithHits checks that no time is unknown if such a failover has no retries.
func TestLatencyOfFailoverWithHits(t *testing.T) {
	const text = slowCell + "service shop { runs cell x 2 switch 1m hits 50% }\nrequire shop answers within 250ms"
	steps := decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Requirement.Latency.Steps
	if slices.ContainsFunc(steps, func(s model.LatencyStep) bool { return s.Unknown != "" }) {
		t.Errorf("got the steps %+v", steps)
	}
}

// TestUndecidedLatency checks that a verdict between two bounds says why, and that the bounds hold the late requests.
func TestUndecidedLatency(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const pod = "component pod { fails silent every 17h detect 2h repair 1h  answers in fixed(100ms) }\n"
	for _, test := range []struct {
		model, reason, help string
		late                float64
	}{
		{pod + "service live { needs pod }" + cannedFallback, "failed request to `pod`", "Add the `timeout`", 0.1},
		{strings.Replace(slowCell, "timeout 300ms", "", 1) + "service live { needs cell }" + cannedFallback,
			"failed request to `db`", "Add the `timeout`", 0.1},
		{slowCell + "service live { needs cell  answers in fixed(100ms) }" + cannedFallback,
			"failed request to `live`", "`answers in`", 0.1},
		{slowCell + "service shop { runs cell x 2 retry 1 switch 1m hits 50% }", "failed request to `shop.cell", "`answers in`", 0.1},
		{pod + "service cell { runs pod x 1 }\nservice api { runs cell x 2 retry 1 }\nservice shop { calls api timeout 1s }",
			"a hang or a silent failure|failed request to `api`", "`answers in`", 0.1},
		{pod + "service shop { runs pod x 9 retry 1 }", "a hang or a silent failure", "`answers in`", 0.105},
		{`component pod { fails every 1h repair 1h  errors 10%  answers in fixed(100ms) }
			service shop { runs pod x 6 retry 5 timeout 1s }`, "while replicas are down", "`answers in`", math.Pow(0.55, 6)},
	} {
		v := decideLatency(t, test.model+"\nrequire shop answers within 250ms with 95%", DecideOptions{})
		if v.Status != model.Undecided || v.Open || !regexp.MustCompile(test.reason).MatchString(v.Reason) || !strings.Contains(v.Help, test.help) {
			t.Errorf("%s\ngot the status %s with the reason %q and the help %q", test.model, v.Status, v.Reason, v.Help)
		}
		if late := v.Value.Complement; late.Low > test.late || late.High < test.late-1e-9 {
			t.Errorf("%s\n%g to %g are late, want bounds around %g", test.model, late.Low, late.High, test.late)
		}
	}
}

// TestLatencyOfHiddenTimeouts checks that a service with its own latency fails after an answer and all timeouts at most.
func TestLatencyOfHiddenTimeouts(t *testing.T) {
	const text = `network wan { loss 10% }
		component db { never fails  answers in fixed(20ms) }
		service live { calls db timeout 100ms retry 1 over wan  answers in fixed(50ms) }` + cannedFallback
	for limit, want := range map[string]float64{"255ms": 0.19 * 0.19, "265ms": 0} {
		got := decideLatency(t, text+"\nrequire shop answers within "+limit, DecideOptions{Effort: SolverOnly}).Value
		if late := 1 - got.Bounds().Low; math.Abs(late-want) > 1e-9 {
			t.Errorf("%s: at most %g are late, want %g", limit, late, want)
		}
	}
}

// TestLatencyOfRetriesAtSilentReplicas checks the steps of failed requests that may meet a silent replica again.
func TestLatencyOfRetriesAtSilentReplicas(t *testing.T) {
	stepsOf := func(services string) []model.LatencyStep {
		const pod = "component pod { fails silent every 17h detect 2h repair 1h  answers in 100ms }\n"
		text := pod + services + cannedFallback + "\nrequire shop answers within 1s"
		return decideLatency(t, text, DecideOptions{Effort: SolverOnly}).Requirement.Latency.Steps
	}
	steps := stepsOf("service api { runs pod x 3 }\nservice live { calls api timeout 200ms retry 1 }")
	isUnknown := func(s model.LatencyStep) bool { return s.Unknown != "" && s.Name == "api" }
	if i := slices.IndexFunc(steps, isUnknown); i < 0 || steps[i].Steps == nil {
		t.Errorf("the timeout does not limit the retry in %+v", steps)
	}
	steps = stepsOf("service live { runs pod x 3 timeout 200ms retry 1 }")
	givesUp := func(s model.LatencyStep) bool { return s.Tries != nil && s.Tries.Exhausted && s.Tries.Needed == 3 }
	if !slices.ContainsFunc(steps, givesUp) {
		t.Errorf("the failed tries of the pool do not depend on its members in %+v", steps)
	}
}
