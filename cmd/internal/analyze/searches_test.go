package analyze

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/reach"
	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

// TestRequiring checks that the goal of `--to` acts as an `slo` line, but only in the new analyzer.
func TestRequiring(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `service web { fails every 99h repair 1h }
		service api { fails every 99h repair 1h }
		slo web 90%`)
	for allowed, percent := range map[float64]string{0.001: "99.9%", 0.0007: "99.93%", 1e-9: "99.9999999%"} {
		with, added := a.Requiring([]string{"api", "web"}, allowed)
		if len(a.System.Requirements) != 1 || len(with.System.Requirements) != 3 || len(added) != 2 || added[0].Pos == added[1].Pos {
			t.Fatalf("%s: got %+v, and %+v in the original", percent, with.System.Requirements, a.System.Requirements)
		}
		for i, name := range []string{"api", "web"} {
			q := added[i]
			target := &with.System.Targets[q.Target]
			if want := "slo " + name + " " + percent; q.Text != want || target.Name != name || !q.AtLeast || q.Bound.Q != allowed {
				t.Errorf("got %+v, want %s", q, want)
			}
		}
	}
}

// TestOfferedScenarios checks that a plan cannot meet a requirement by shortening the mission.
func TestOfferedScenarios(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `param life = 2y
		param mtbf = 9y
		mission life
		service probe { fails every mtbf }
		scenario "short" { life = 1y }
		scenario "sturdy" { mtbf = 99y }`)
	if got := a.ReachOptions(t.Context()).Offered; len(got) != 1 || got[0].Subject.Name != "sturdy" {
		t.Errorf("got %v, want only the scenario sturdy", got)
	}
}

// TestPlanForReplicas plans for replicas that are each down with a probability of 0.01.
func TestPlanForReplicas(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `component vm { fails every 99h repair 1h  costs 40/mo }
		service web { runs vm x 2 }
		slo web 99.9998%`)
	plan, err := a.PlanFor(t.Context(), &a.System.Requirements[0], reach.Quick)
	if err != nil || !plan.Reached || len(plan.Steps) != 1 || !plan.Priced || plan.Cost != 40 || plan.Left != nil {
		t.Fatalf("got %+v and %v, want one more replica for 40 a month", plan, err)
	}
	got := []float64{plan.Allowed, plan.Before.Value, plan.After.Value, plan.Steps[0].Saved}
	want := []float64{2e-6, 1e-4, 1e-6, (1e-4 - 1e-6) * model.Year}
	if !slices.EqualFunc(got, want, func(x, y float64) bool { return math.Abs(x/y-1) < 1e-6 }) {
		t.Errorf("got %g as the goal, before, after and saved, want %g", got, want)
	}
}

// TestOwnFallback checks that a fallback needs another provider only for a component that the team does not run.
func TestOwnFallback(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `component ledger { availability 99% }
		component stripe { availability 99% }
		external geo { availability 99% }
		service shop { needs ledger, stripe, geo }`)
	rater := a.rater(a.Editable(t.Context()))
	for _, c := range []struct {
		name   string
		change model.Change
		want   bool
	}{
		{"ledger", model.Fallback, true},
		{"ledger", model.OneMore, false},
		{"stripe", model.Fallback, false},
		{"geo", model.Fallback, false},
	} {
		part := a.System.Parts[slices.IndexFunc(a.System.Parts, func(p model.Part) bool { return p.Name == c.name })]
		fix := model.Improvement{Change: c.change, Subject: model.Event{Name: part.Name, Pos: part.Pos}}
		if got := isOwnFallback(rater, fix); got != c.want {
			t.Errorf("%s of %s: got %v, want %v", c.change, c.name, got, c.want)
		}
	}
}

// TestVerdictsBeforePlan checks that a target, which is decided apart, keeps its place among the model's own requirements.
func TestVerdictsBeforePlan(t *testing.T) {
	a := analyzerOf(t, load.Stdin, "service web { fails every 99h repair 1h }  slo web 90%\nrequire web.outages <= 1/y")
	with, _ := a.Requiring([]string{"web"}, 0.001)
	_, verdicts, err := with.ReachOptions(t.Context()).Check(t.Context(), nil)
	var got []string
	for _, v := range verdicts {
		got = append(got, v.Requirement.Text+": "+string(v.Status))
	}
	want := []string{"slo web 90%: pass", "slo web 99.9%: fail", "require web.outages <= 1/y: fail"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

// TestOnlyTargetIsDecidedBriefly has a limit at the true downtime, and compares the intervals of the verdicts.
func TestOnlyTargetIsDecidedBriefly(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	a := analyzerOf(t, load.Stdin, "service web { fails every 99h repair 1h }\nslo web 99%")
	with, _ := a.Requiring([]string{"web"}, 0.01)
	_, verdicts, err := with.ReachOptions(t.Context()).Check(answer.WithoutSolver(t.Context()), nil)
	if err != nil {
		t.Fatal(err)
	}
	width := func(v model.Verdict) float64 { return v.Value.High - v.Value.Low }
	if target, own := verdicts[0], verdicts[1]; target.Status != model.Undecided || !(width(own) < 0.7*width(target)) {
		t.Errorf("got %+v for the target, and %+v for the model's own SLO", target.Value, own.Value)
	}
}
