package plans

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
)

func TestFurtherCut(t *testing.T) {
	// The largest cause has 0.08 of the unavailability of 0.1.
	for allowed, want := range map[float64]string{0.06: "by about 50 % more.", 0.0999: "", 0.021: ""} {
		r := unreached()
		p := &r.Plans[0]
		p.Allowed = allowed
		p.Left = []model.Cost{{Name: "db", Cause: model.ComponentCause, Share: 0.8}, {Name: "web", Cause: model.ComponentCause, Share: 0.2}}
		if got := r.furtherCut(p); !strings.HasSuffix(got, want) || (got == "") != (want == "") {
			t.Errorf("with %v allowed: got %q, want %q", allowed, got, want)
		}
	}
}

func TestChartOfPlanStatesAssumption(t *testing.T) {
	for _, assumed := range []bool{false, true} {
		r := unreached()
		r.Plans[0].Before.Assumed = assumed
		if got := r.waterfall(&r.Plans[0], plots.PlanWords{}, nil, nil).Below; strings.Contains(got, summary.AssumesUsualOutages) != assumed {
			t.Errorf("assumed: %v: got %q", assumed, got)
		}
	}
}

func TestTakenBudget(t *testing.T) {
	sys, mistakes := dsl.Load("x.nines", []byte(`component cdn { availability 99% }  component dns { availability 99.9% }
service shop { needs cdn, dns }`), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	for allowed, want := range map[float64]string{
		0.0105: "",
		0.005:  "The availability of cdn alone uses the whole budget.",
		0.0005: "The availabilities of cdn and dns each use the whole budget.",
	} {
		r := unreached()
		r.System, r.Plans[0].Target, r.Plans[0].Allowed = sys, sys.Targets[0], allowed
		if got := r.takenBudget(&r.Plans[0]); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUnknownDowntimeIsNotDivided(t *testing.T) {
	for low, isDivided := range map[float64]bool{0.09: true, 0.0001: false} {
		r := unreached()
		p := &r.Plans[0]
		p.After = model.Value{Measure: model.Unavailability, Method: model.Simulated, Bounded: true, Value: 0.1, Low: low, High: 0.2 - low}
		p.Left = []model.Cost{{Name: "db", Cause: model.ComponentCause, Share: 1}}
		if got := strings.Join(r.whatRemains(p), " "); strings.Contains(got, "from db") != isDivided {
			t.Errorf("from %g: got %q", low, got)
		}
	}
}
