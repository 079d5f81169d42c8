package plots

import (
	"slices"
	"testing"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/model"
)

// Every point misses some requirement, but only the one beyond the SLO is red.
func TestSweepMarksOnlyItsOwnMisses(t *testing.T) {
	sys := &model.System{
		Targets:      []model.Target{{Name: "shop"}},
		Requirements: []model.Requirement{{Measure: model.Availability, AtLeast: true, Bound: model.ProbOf(0.01).Not()}},
	}
	service := SweptService{Name: "shop", Cheapest: -1}
	for _, down := range []float64{0.02, 0.005} {
		r := model.Result{Values: []model.Value{{Measure: model.Unavailability, Method: model.Exact, Value: down}}}
		service.Options = append(service.Options, summary.Option{Status: model.Fail, Goal: "requirements", Result: r})
	}
	s := Sweep{
		Design:   Design{System: sys},
		Measure:  model.Unavailability,
		Params:   []SweptParam{{Name: "n", Written: []string{"1", "2"}, Places: []float64{1, 2}}},
		Services: []SweptService{service},
	}
	if got := s.Chart().Lines[0].Missed; !slices.Equal(got, []chart.Point{{X: 1, Y: 0.02}}) {
		t.Errorf("the red points are %v", got)
	}
}

// A plan for a reliability writes the amounts that it draws, and calls its line a maximum.
func TestPlanWritesWhatItDraws(t *testing.T) {
	reliability := func(p float64) model.Value {
		v := model.Share(model.Reliability, model.ProbOf(p))
		v.At = model.Year
		return v
	}
	p := &model.Plan{Steps: make([]model.Step, 1)}
	p.Goal = &model.WindowGoal{
		Requirement: &model.Requirement{Measure: model.Reliability, AtLeast: true, Bound: model.ProbOf(0.85)},
		Before:      reliability(0.75),
		After:       reliability(0.875),
	}
	p.Steps[0].Value = &p.Goal.After
	g := Plan(Design{}, p, PlanWords{Actions: []string{"a"}})
	if g.Limit != "at most 15 % allowed" || g.Rows[0].Texts[0] != "25.0 %" || g.Rows[2].Texts[0] != "12.5 %" {
		t.Errorf("the line is %q, and the rows are %+v", g.Limit, g.Rows)
	}
}
