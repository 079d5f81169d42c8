package answer_test

import (
	"testing"

	"nines/cmd/internal/answer"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// TestEveryTarget lets the exact engine do next to nothing: each target of each random model has an answer all the same.
// What is simulated agrees with the exact answer.
func TestEveryTarget(t *testing.T) {
	const few = 2_000_000 // events
	simulated := 0
	for seed := range modeltest.Cases(12, 500) {
		text := modeltest.Random(uint64(seed), modeltest.Telling{})
		sys, list := dsl.Load("random.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(list)
		}
		exact, err := answer.Evaluate(t.Context(), sys, answer.Options{Events: few, Options: analytic.Options{LongRun: true}})
		if err != nil {
			t.Fatal(err)
		}
		quick, err := answer.Evaluate(t.Context(), sys, answer.Options{Events: few, Seed: 7, Options: analytic.Options{LongRun: true, Work: 1}})
		if err != nil {
			t.Fatal(err)
		}
		for i := range quick.Results {
			r := &quick.Results[i]
			v, known := r.Find(model.Unavailability)
			if !known {
				if _, known = r.Find(model.Reliability); !known {
					t.Errorf("no answer for %s\n%s", r.Target.Name, text)
				}
				continue
			}
			w, _ := exact.Results[i].Find(model.Unavailability)
			if v.Method != model.Simulated || w.Method == model.Simulated {
				continue
			}
			simulated++
			low, high := modeltest.Ends(w)
			if half := (v.High - v.Low) / 2; v.Value-5*half > high || v.Value+5*half < low {
				t.Errorf("%s is down %s of the time, and %s simulated\n%s", r.Target.Name, modeltest.Text(w), modeltest.Text(v), text)
			}
		}
	}
	if simulated == 0 {
		t.Error("nothing was simulated")
	}
}
