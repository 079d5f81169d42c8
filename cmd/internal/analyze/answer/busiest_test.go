package answer

import (
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestBusiestKind checks kinds that just have enough of the failures, and kinds whose harm may not show in averages.
func TestBusiestKind(t *testing.T) {
	const others = "domain zone { fails every 10d repair 1h }\ncomponent db in zone { never fails }\n"
	for pod, want := range map[string]string{
		"fails every 46d repair 1m":                                "pod",
		"fails every 47d repair 1m":                                "",
		"fails a every 92d repair 1m  fails b every 92d repair 1m": "pod",
		"fails every weibull(shape 2, mean 1d) repair 1m":          "",
	} {
		text := others + "component pod { " + pod + " }\nservice s { runs pod x 2  needs db }"
		sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(mistakes)
		}
		if got := busiestKind(sys); got != want {
			t.Errorf("%s: got %q, want %q", pod, got, want)
		}
		if again := busiestKind(withoutFailuresOf(sys, "pod")); again != "" {
			t.Errorf("%s: %q is the busiest without the failures of the pods", pod, again)
		}
	}
}

// TestHasSameValues checks that an availability is compared by its complement.
func TestHasSameValues(t *testing.T) {
	down := func(share float64) []model.Result {
		v := model.Value{Measure: model.Availability, Method: model.Exact, Value: 1 - share}
		v.Complement.Value = share
		return []model.Result{{Values: []model.Value{v}}}
	}
	for share, want := range map[float64]bool{0.98e-6: false, 0.995e-6: true, 1.005e-6: true, 1.02e-6: false} {
		if got := hasSameValues(down(1e-6), down(share), 0.01); got != want {
			t.Errorf("%g beside 1e-6: got %v", share, got)
		}
	}
	if hasSameValues(down(1e-6), []model.Result{{}}, 0.01) || hasSameValues(down(1e-6), nil, 0.01) {
		t.Error("a missing value counts as the same")
	}
}
