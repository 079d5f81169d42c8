package answer

import (
	"math"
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
		pod + "service shop { runs pod x 3 retry 1 timeout 1s }",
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
