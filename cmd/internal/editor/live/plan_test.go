package live

import (
	"reflect"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/dsl"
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
		p := newWholePlan("", "", sys, &judge.WholePlan{Status: model.Pass, System: sys, IsStopped: isStopped})
		if strings.Contains(p.Outcome, "stopped early") != isStopped {
			t.Errorf("%v: got %q", isStopped, p.Outcome)
		}
	}
}

// A plan for missed requirements has what the page needs for every service, so that it searches only once.
func TestPlanServesAllServices(t *testing.T) {
	r := request(`component db { fails every 10d repair 1h }
service shop { needs db }
service jobs { fails every 100d repair 3h }
service wiki { fails every 1y repair 1h }
slo shop 99.9%
slo jobs 99.9%`)
	r.Service = "shop"
	others := PlanOf(t.Context(), r).Others
	for service, key := range map[string]string{"shop": "shop", "jobs": "jobs", "wiki": ""} {
		r.Service = service
		want := PlanOf(t.Context(), r)
		want.Others = nil
		if len(want.Steps) == 0 || (want.Marks == "") != (key == "") || !reflect.DeepEqual(others[key], want) {
			t.Errorf("%s: got %+v, want %+v", service, others[key], want)
		}
	}
}

// However small its error is, a simulated value in a plan has its margin.
func TestMarginsInPlan(t *testing.T) {
	simulated := func(m model.Measure, x float64) model.Value {
		return model.Value{
			Measure: m, Method: model.Simulated, Value: x, Bounded: true, Low: 0.99 * x, High: 1.01 * x, Confidence: 0.95,
		}
	}
	sys, _ := dsl.Load("m", []byte("service s { fails every 1y repair 1h }\nrequire s.mttf >= 2y"), dsl.Options{})
	after, mttf := simulated(model.Unavailability, 1e-4), simulated(model.MTTF, 3*model.Year)
	fix := model.Improvement{Unavailability: 1e-4, Saved: 3150, SavedLow: 3120, SavedHigh: 3180, Simulated: &after, Value: &mttf}
	p := model.Plan{Target: sys.Targets[0], Before: simulated(model.Unavailability, 2e-4), After: after}
	p.Steps = []model.Step{{Improvement: fix}}
	for goal, want := range map[*model.WindowGoal]string{
		nil: "downtime is 52.56\u00a0±\u00a00.53\u00a0min per year",
		{Requirement: &sys.Requirements[0], Before: simulated(model.MTTF, model.Year), After: mttf}: "Simulated to within ",
	} {
		p.Goal = goal
		shown := Plan{Steps: make([]Step, 1)}
		shown.addEffect(&p)
		if step := shown.Steps[0]; !step.IsSimulated || !strings.Contains(step.Saves+step.Effect, "±") {
			t.Errorf("got the step %+v", step)
		}
		if got := effectText(&p); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStepsHaveGroups(t *testing.T) {
	for want, text := range map[string]string{
		"":                            "component db { fails every 30d repair 1h }\nservice s { needs db }",
		"only with another provider:": "external psp { availability 99.9% repair 1h }\nservice s { needs psp }",
		"if you find a way:":          "service s { fails every 60d repair 15m }",
	} {
		r := request(text + "\nslo s 99.99%")
		r.Service = "s"
		if steps := PlanOf(t.Context(), r).Steps; len(steps) == 0 || steps[0].Group != want {
			t.Errorf("got %+v, want the group %q", steps, want)
		}
	}
}

func TestNoPlanBeyondFiveNines(t *testing.T) {
	r := request("service s { availability 99.9995% }")
	r.Service = "s"
	if p := PlanOf(t.Context(), r); p.Outcome != "No requirement is missed. "+summary.NoHigherTarget || len(p.Steps) > 0 {
		t.Errorf("got %+v", p)
	}
}

// While `nines check` fails for an error in a requirement, neither the head nor a plan may look like a pass.
func TestUncheckedRequirement(t *testing.T) {
	for slo, want := range map[string]string{"99%": "is not checked", "99.99%": "leaves out a requirement"} {
		r := request("component db { fails every 30d repair 1h }\nservice s { needs db }\nrequire s.availability >= 99.95\nslo s " + slo)
		r.Service = "s"
		if got := PlanOf(t.Context(), r).Outcome; !strings.Contains(got, want) || strings.Contains(got, "every requirement") {
			t.Errorf("%s: got %q, want %q", slo, got, want)
		}
		if got := Of(t.Context(), r).Unchecked; got != 1 {
			t.Errorf("%s: got %d unchecked requirements", slo, got)
		}
	}
}

func TestStepThatAddsDowntime(t *testing.T) {
	const hour = 3600
	after := model.Value{Method: model.Simulated}
	for want, fix := range map[string]model.Improvement{
		"adds 2 h of downtime per year":           {Unavailability: 2e-4, Saved: -2 * hour},
		"adds 2.00 ± 0.10 h of downtime per year": {Unavailability: 2e-4, Saved: -2 * hour, SavedLow: -2.1 * hour, SavedHigh: -1.9 * hour, Simulated: &after},
		"": {Unavailability: 1e-4, Saved: -1e-6},
	} {
		shown := Plan{Steps: make([]Step, 1)}
		shown.addEffect(&model.Plan{Before: model.Value{Value: 1e-4, Method: model.Exact}, Steps: []model.Step{{Improvement: fix}}})
		if step := shown.Steps[0]; step.Effect != want || step.Saves != "" {
			t.Errorf("got %+v, want %q", step, want)
		}
	}
}
