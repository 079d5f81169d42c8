package analytic_test

import (
	"encoding/json"
	"os"
	"testing"

	"nines/model"
	"nines/model/analytic"
)

// TestExpected holds the engine against figures that were computed by brute
// force over every state. Those of repairable systems that need first passages
// are left out.
func TestExpected(t *testing.T) {
	var want struct {
		Expected map[string]map[string]map[model.Measure]float64
	}
	text, err := os.ReadFile("testdata/expected.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &want); err != nil {
		t.Fatal(err)
	}
	for file, targets := range want.Expected {
		results := evaluate(t, loadFile(t, file), analytic.Options{})
		for name, measures := range targets {
			r := results[name]
			for m, v := range measures {
				got, ok := r.Find(m)
				switch {
				case !ok && file != "09-mission.nines" && (m == model.MTTF || m == model.Reliability):
				case !ok:
					t.Errorf("%s: %s has no %s", file, name, m)
				case !near(got.Value, v, tolerance(file)):
					t.Errorf("%s: %s.%s: got %v, want %v", file, name, m, got.Value, v)
				}
			}
		}
	}
}

func tolerance(file string) float64 {
	if file == "10-extreme.nines" {
		return 1e-12
	}
	return 1e-9
}
