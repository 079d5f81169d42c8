package integration

import (
	"math"
	"testing"

	"nines/model"
	"nines/montecarlo"
)

// TestToleratedCallSeesCallee checks that `tolerates` hides neither the errors nor the latency of the callee from a call.
func TestToleratedCallSeesCallee(t *testing.T) {
	const up = 1 - crashDown // a second hardly changes outages of ten hours
	const c = "component c { " + crashes + "  errors 10%  answers in 1s }\nnetwork n { loss 1%  delay fixed(0.5s) }\n"
	onTime := 1 - math.Exp(-1)
	retried := func(succeeds float64) float64 { return up * (1 - (1-succeeds)*(1-succeeds)) }
	for call, want := range map[string]float64{
		"c retry 1":                   retried(0.9),
		"c retry 1 over n":            retried(0.9 * 0.99 * 0.99),
		"c retry 1 timeout 2s over n": retried(0.9 * 0.99 * 0.99 * onTime),
		"c x 2 retry 1 timeout 1s":    math.Pow(retried(0.9*onTime), 2),
	} {
		sys, err := compile(c + "service s { calls " + call + " tolerates 1s }")
		if err != nil {
			t.Errorf("%s: %v", call, err)
			continue
		}
		report, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
			Measures:   []model.Measure{model.Unavailability},
			Method:     montecarlo.Plain,
			Runs:       100,
			Horizon:    model.Year,
			Confidence: 0.9999,
			Workers:    1,
		})
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := report.Results[0].Find(model.Unavailability); !(got.Low <= 1-want && 1-want <= got.High) {
			t.Errorf("%s: the unavailability is %+v, want %g", call, got, 1-want)
		}
	}
}

// TestToleratedCallIsSolved checks that lost messages alone do not require a simulation.
func TestToleratedCallIsSolved(t *testing.T) {
	checkExactly(t, "component c { "+crashes+" }\nnetwork n { loss 1% }\nservice s { calls c over n tolerates 10h }",
		1-(1-crashDown*math.Exp(-1))*0.99*0.99)
}
