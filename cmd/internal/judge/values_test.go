package judge

import (
	"math"
	"testing"

	"nines/model"
)

func exact(m model.Measure, x float64) model.Value {
	return model.Value{Measure: m, Method: model.Exact, Value: x, Complement: model.Estimate{Value: 1 - x}}
}

func between(m model.Measure, low, high float64) model.Value {
	v := exact(m, (low+high)/2)
	v.Method = model.Simulated
	v.Bounded = true
	v.Low, v.High = low, high
	v.Complement.Low, v.Complement.High = 1-high, 1-low
	return v
}

func TestCompare(t *testing.T) {
	const down = model.Downtime
	up := func(q float64) model.Value { return model.Share(model.Availability, model.ProbOf(q).Not()) }
	never := exact(model.MTTF, math.Inf(1))
	for name, test := range map[string]struct {
		before, after model.Value
		trend         Trend
		low, high     float64
	}{
		"rises":          {exact(down, 10), exact(down, 12), Worse, 2, 2},
		"falls":          {exact(down, 10), exact(down, 7), Better, -3, -3},
		"rounding":       {exact(down, 10), exact(down, 10+1e-12), Same, 0, 0},
		"narrow overlap": {between(down, 100, 104), between(down, 103, 107), Same, -1, 7},
		"old is wide":    {between(down, 50, 150), exact(down, 120), Unclear, -30, 70},
		"new is wide":    {exact(down, 120), between(down, 50, 150), Unclear, -70, 30},
		"many nines":     {up(1e-20), up(3e-20), Worse, -2e-20, -2e-20},
		"wide near one":  {between(model.Availability, 0.98, 0.99), up(0.015), Unclear, -0.005, 0.005},
		"wide nines":     {between(model.Nines, 5, 5.25), exact(model.Nines, 5), Unclear, -0.25, 0},
		"tiny chance":    {exact(model.Reliability, 1e-30), exact(model.Reliability, 3e-30), Better, 2e-30, 2e-30},
		"never fails":    {never, never, Same, 0, 0},
		"starts to fail": {never, exact(model.MTTF, 5), Worse, math.Inf(-1), math.Inf(-1)},
	} {
		got := Compare(test.before, test.after, nil)
		if got.Trend != test.trend || !NearlyEqual(got.Low, test.low) || !NearlyEqual(got.High, test.high) {
			t.Errorf("%s: got %+v", name, got)
		}
		if got.Trend.Moved() != (test.low*test.high > 0) {
			t.Errorf("%s: the trend %d contradicts the bounds", name, got.Trend)
		}
	}
}

func TestMayHide(t *testing.T) {
	for _, test := range []struct {
		measure          model.Measure
		low, value, high float64
		edited, want     bool
	}{
		{model.Outages, 1, 2, 3, false, false},
		{model.Outages, 1, 2, 3, true, true},
		{model.MTTF, 1, 2, 3, true, false},
		{model.Failures, 1, 2, 3, true, false},
		{model.MTTF, 0, 2, 3, false, true},
		{model.MTTF, 1, 3, 3, false, true},
		{model.MTTF, 1, 2, 4, false, true},
	} {
		after := between(test.measure, test.low, test.high)
		after.Value = test.value
		if Compare(between(test.measure, 1, 3), after, nil).MayHide(test.measure, test.edited) != test.want {
			t.Errorf("%+v", test)
		}
	}
}

func TestOverlapHidesNoLaterRecovery(t *testing.T) {
	around := func(late float64) model.Value {
		v := exact(model.Recovered, 1-late)
		v.Method = model.Approximate
		v.Bounded = true
		v.Low = v.Value - 0.01
		v.High = v.Value + 0.01
		v.Complement = model.Estimate{Value: late, Low: late - 0.01, High: late + 0.01}
		return v
	}
	for late, want := range map[float64]Trend{0.39: Same, 0.4: Same, 0.43: Worse} {
		if got := Compare(around(0.4), around(late), nil).Trend; got != want {
			t.Errorf("from 0.4 to %g: got %v, want %v", late, got, want)
		}
	}
	verdict := func(late, longOutages float64) *model.Verdict {
		return &model.Verdict{Value: new(around(late)), LongOutages: new(exact(model.Outages, longOutages))}
	}
	for after, want := range map[*model.Verdict]bool{verdict(0.41, 4.1): true, verdict(0.41, 4): false, verdict(0.39, 4.1): false} {
		if got := SeemsToRecoverLater(verdict(0.4, 4), after); got != want {
			t.Errorf("%g in time, with %g long outages: got %v", after.Value.Value, after.LongOutages.Value, got)
		}
	}
}
