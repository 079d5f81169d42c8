package live

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestEffectNamesErrorBudget(t *testing.T) {
	for allowed, want := range map[float64]string{
		1e-3: "per year. The error budget is 8.76\u00a0h.",
		1:    "per year.", // It has no limit on the downtime.
	} {
		p := &model.Plan{Steps: make([]model.Step, 1), Allowed: allowed, After: model.Value{Value: 1e-4, Method: model.Exact}}
		if got := effectText(p); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want it to end with %q", got, want)
		}
	}
}

func TestStoppedPlanSaysSo(t *testing.T) {
	sys := &model.System{Targets: make([]model.Target, 1)}
	for _, isStopped := range []bool{false, true} {
		p := newWholePlan(Request{}, sys, &judge.WholePlan{Status: model.Pass, System: sys, IsStopped: isStopped})
		if strings.Contains(p.Outcome, "stopped early") != isStopped {
			t.Errorf("%v: got %q", isStopped, p.Outcome)
		}
	}
}
