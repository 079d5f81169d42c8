package analyze

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

func TestHelpersAreNeededAndNotRequired(t *testing.T) {
	names, helpers := analyzerOf(t, load.Stdin, `service db { fails every 9d repair 1h }
		service auth { fails every 9d repair 1h }
		service shop { needs db, auth }
		slo shop 99%
		require auth.outages <= 99/y`).ExplainedTargets()
	if slices.Sort(names); !slices.Equal(names, []string{"auth", "shop"}) || !slices.Equal(helpers, []string{"db"}) {
		t.Errorf("got %q, and the helpers %q", names, helpers)
	}
}

func TestReliabilityOnlyIfAPeriodMatters(t *testing.T) {
	for _, test := range []struct {
		rest     string
		at, want float64
	}{
		{rest: "repair 1h }"},
		{rest: "}", want: math.Exp(-0.1)},
		{rest: "repair 1h }\nmission 2y", want: math.Exp(-0.2)},
		{rest: "repair 1h }", at: 3 * model.Year, want: math.Exp(-0.3)},
	} {
		a := analyzerOf(t, load.Stdin, "service s { fails every 10y "+test.rest)
		a.At = test.at
		r := &model.Result{Target: a.System.Targets[0]}
		_, err := a.AddTimes(t.Context(), r)
		if got, _ := r.Find(model.Reliability); err != nil || !(math.Abs(got.Value-test.want) < 1e-6) {
			t.Errorf("%+v: got %g and %v", test, got.Value, err)
		}
	}
}
