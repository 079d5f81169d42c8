package plans

import (
	"math"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestSavingText(t *testing.T) {
	p := &unreached().Plans[0]
	for saved, want := range map[float64]string{7200: "2 h", -120: "adds 2 min", 0: "", 1: "", -1: ""} {
		step := model.Step{Improvement: model.Improvement{Saved: saved, Unavailability: 0.001}} // 8.76 h remain.
		if got := savingText(p, step); got != want {
			t.Errorf("for %g s, got %q, want %q", saved, got, want)
		}
	}
}

func TestStepPrice(t *testing.T) {
	unpriced := func(kind model.Change) model.Step {
		return model.Step{Improvement: model.Improvement{Change: kind}, Cost: math.NaN()}
	}
	for want, c := range map[string]judge.PlannedChange{
		"effort":  {Step: unpriced(model.Moved)},
		"unknown": {Step: unpriced(model.OneMore)},
		"+400":    {Step: model.Step{Cost: 400}},
		"-50":     {Step: model.Step{Cost: -50}},
	} {
		if got := stepPrice(c); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// 100 a month for 12 h a year is 100 an hour.
func TestBreakEven(t *testing.T) {
	p := &unreached().Plans[0]
	for _, c := range []struct {
		cost, saved float64
		want        string
	}{{100, 12 * 3600, "100/h"}, {-100, 12 * 3600, ""}, {math.NaN(), 12 * 3600, ""}, {100, -3600, ""}, {100, 1, ""}} {
		step := model.Step{Improvement: model.Improvement{Saved: c.saved, Unavailability: 0.001}, Cost: c.cost}
		if got := breakEven(p, step); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestCostInHeadline(t *testing.T) {
	for cost, want := range map[float64]string{400: " and 400 more per month", -50: " and saves 50 per month", 0: ""} {
		if got := unreached().andCost(cost); got != want {
			t.Errorf("for %g, got %q, want %q", cost, got, want)
		}
	}
}
