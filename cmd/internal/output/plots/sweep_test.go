package plots

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/model"
)

// sweepOf draws a service whose unavailability is down[i] thousandths with n = i+1, give or take a relative error. Its SLO
// allows one hundredth. The values of n are listed backward.
func sweepOf(relativeError float64, down ...float64) *chart.Curves {
	const allowed = 0.01
	sys := &model.System{
		Targets:      []model.Target{{Name: "shop"}},
		Requirements: []model.Requirement{{Measure: model.Availability, AtLeast: true, Bound: model.ProbOf(allowed).Not()}},
	}
	param := SweptParam{Name: "n", Axis: chart.Axis{Whole: true}}
	service := SweptService{Name: "shop", Cheapest: -1}
	for i, thousandths := range slices.Backward(down) {
		v := model.Value{Measure: model.Unavailability, Method: model.Exact, Value: thousandths / 1000}
		if relativeError > 0 {
			v.Method = model.Simulated
			v.Bounded = true
			v.Low, v.High = v.Value*(1-relativeError), v.Value*(1+relativeError)
		}
		option := summary.Option{Status: model.Pass, Goal: summary.SLOGoal, Result: model.Result{Values: []model.Value{v}}}
		if v.Value > allowed {
			option.Status = model.Fail
		}
		if v.Low < allowed && allowed < v.High {
			option.Status = model.Undecided
		}
		service.Options = append(service.Options, option)
		param.Written = append(param.Written, fmt.Sprint(i+1))
		param.Places = append(param.Places, float64(i+1))
	}
	s := Sweep{
		Design:   Design{System: sys},
		Measure:  model.Unavailability,
		Params:   []SweptParam{param},
		Services: []SweptService{service},
	}
	return s.Chart()
}

func TestUnmetPointsAreMarked(t *testing.T) {
	var othersMiss sweepStep
	othersMiss.Status = model.Pass
	othersMiss.AddVerdict("db.rpo <= 1m", model.Fail)
	l := series{steps: []sweepStep{othersMiss}}
	for _, status := range []model.Status{model.Pass, model.Undecided, model.Fail} {
		l.steps = append(l.steps, sweepStep{Option: summary.Option{Status: status}})
	}
	if got := l.line(true /* isSubject */); len(got.Unmet) != 2 || len(got.Undecided) != 1 {
		t.Errorf("got %+v, want two unmet points and an undecided one", got)
	}
}

func TestSweepMarks(t *testing.T) {
	for i, c := range []struct {
		chart *chart.Curves
		want  string
	}{
		{sweepOf(0, 50, 9, 5.1, 5, 5), "SLO met from 2; little gain above 3"},
		{sweepOf(0, 5, 5, 9, 20), "SLO met up to 3; little gain below 2"},
		{sweepOf(0, 20, 8, 4, 8, 20), "SLO met from 2; SLO met up to 4; best near 3"},
		{sweepOf(0, 50, 10.1, 9.9, 9.9), "SLO met from 3; little gain above 3"}, // reaching the SLO is no little gain
		{sweepOf(0, 9, 0.09, 0.0009, 0.000009), ""},                             // every step gains two nines
		{sweepOf(0, 5.03, 5.02, 5.01, 5), ""},
		{sweepOf(0, 5, 5, 5), ""},
		{sweepOf(0, 4, 8, math.NaN(), 20), "SLO met at 2, missed at 4"},
		{sweepOf(0.05, 5.2, 5, 5.2), ""}, // noise
		{sweepOf(0.5, 6, 1, 1, 1), ""},
	} {
		var names []string
		for _, m := range c.chart.XMarks {
			names = append(names, m.Name)
		}
		if got := strings.Join(names, "; "); got != c.want {
			t.Errorf("case %d is marked %q, want %q", i, got, c.want)
		}
	}
}

func TestSweepIsScaledToItsLines(t *testing.T) {
	if near := sweepOf(0, 8, 4); len(near.Marks) != 1 {
		t.Errorf("a near SLO has the lines %v", near.Marks)
	}
	far := sweepOf(0, 1.1, 1)
	if len(far.Marks) != 0 || !strings.Contains(far.Below, "Above the chart: SLO 99 %") {
		t.Errorf("a far SLO has the lines %v, and the subtitle %q", far.Marks, far.Below)
	}
}

func TestSweepShowsUndecidedPoints(t *testing.T) {
	g := sweepOf(0.05, 5, 10, 20)
	if len(g.Lines[0].Undecided) != 1 || !strings.Contains(g.Finding, "is known to meet") {
		t.Errorf("got %+v and %q", g.Lines, g.Finding)
	}
}
