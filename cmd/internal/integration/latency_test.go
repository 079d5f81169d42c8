package integration_test

import (
	"math"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/dsl"
)

// TestLatencyOfEachKindOfFailedTry compares the share of requests that fail or take over 250 ms with formulas.
func TestLatencyOfEachKindOfFailedTry(t *testing.T) {
	const (
		uneven   = "component pod { never fails  answers in uniform(0s, 400ms) }\n"
		faulty   = "component pod { never fails  errors 10%  answers in fixed(245ms) }\n"
		depleted = `component pod { availability 80%  errors 50%  answers in fixed(245ms) }
			service live { runs pod x 3 retry 2 }`
		fallback = `
			component canned { never fails  answers in fixed(10ms) }
			service shop { needs live else canned }`
	)
	for _, test := range []struct {
		name, model string
		want        float64
	}{
		{"an error before a retry", faulty + "service shop { calls pod retry 1 }", 0.1},
		{"an error in a pool before a fallback", faulty + "service live { runs pod x 2 timeout 1s }" + fallback, 0.1},
		{"a timeout in a pool before a fallback", uneven + "service live { runs pod x 2 timeout 300ms }" + fallback, 150.0 / 400},
		// Half of the first tries time out, which leaves 50 ms for the second.
		{"a timeout in a pool before a caller's retry", uneven + `service api { runs pod x 2 timeout 200ms }
			service shop { needs api retry 1 }`, 0.5 * 350 / 400},
		// Of the first tries, 40 % succeed, 20 % are rejected at once, and 40 % time out.
		{"both before the retry of a pool", `component pod { never fails  errors 20%  answers in uniform(0s, 400ms) }
			service shop { runs pod x 2 timeout 200ms retry 1 }`, 1 - (0.4 + 0.2*0.4 + 0.4*0.8*50/400)},
		// The pool fails a request if each of its pods is down or gives an error. A second attempt comes too late.
		{"a caller's retry with pods down", depleted + "\nservice shop { needs live retry 1 }", math.Pow(0.2+0.8*0.5, 3)},
		// So does the fallback, unless all pods are down, which takes no time.
		{"a fallback with pods down", depleted + fallback, math.Pow(0.2+0.8*0.5, 3) - math.Pow(0.2, 3)},
	} {
		t.Run(test.name, func(t *testing.T) {
			sys, diagnostics := dsl.Load("m.nines", []byte(test.model+"\nrequire shop answers within 250ms"), dsl.Options{})
			if sys == nil {
				t.Fatal(diagnostics)
			}
			opts := answer.DecideOptions{Effort: answer.SolverOnly}
			found, err := answer.Engines{}.Decide(t.Context(), sys, answer.Requirements(sys, nil), opts)
			if err != nil {
				t.Fatal(err)
			}
			if found.Verdicts[0].Value == nil {
				t.Fatalf("no value in %+v", found.Verdicts[0])
			}
			inTime := found.Verdicts[0].Value.Bounds()
			if low, high := 1-inTime.High, 1-inTime.Low; math.Abs(low-test.want) > 1e-4 || math.Abs(high-test.want) > 1e-4 {
				t.Errorf("%g to %g are late, want %g", low, high, test.want)
			}
		})
	}
}
