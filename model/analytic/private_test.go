package analytic

import (
	"math"
	"testing"

	"nines/model"
)

const (
	minute = 60.0
	hour   = 60 * minute
	day    = 24 * hour
)

// near compares with a relative tolerance.
func near(got, want, tolerance float64) bool {
	return got == want || math.Abs(got-want) <= tolerance*math.Abs(want)
}

func evaluate(t *testing.T, s *model.System, opts Options) map[string]model.Result {
	t.Helper()
	results, _, err := Evaluate(t.Context(), s, opts)
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]model.Result{}
	for _, r := range results {
		byName[r.Target.Name] = r
	}
	return byName
}

func explain(t *testing.T, s *model.System, opts ExplainOptions) map[string]model.Explanation {
	t.Helper()
	list, _, err := Explain(t.Context(), s, opts)
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]model.Explanation{}
	for _, x := range list {
		byName[x.Target.Name] = x
	}
	return byName
}
