package judge

import (
	"testing"

	"nines/model"
)

func TestDifferenceInCases(t *testing.T) {
	for _, c := range []struct {
		name    string
		changes []float64 // the first is as compiled
		want    Trend
	}{
		{"worse in all", []float64{2, 1, 5}, Worse},
		{"better in all", []float64{-2, -5, -1}, Better},
		{"the same in all", []float64{0, 0, 0}, Same},
		{"worse in one", []float64{0, 0, 5}, Unclear},
		{"better and worse", []float64{2, -1, 5}, Unclear},
	} {
		var cases []CaseEffect
		for i, change := range c.changes {
			before := 10 * float64(i+1)
			cases = append(cases, CaseEffect{
				Before: model.Result{Values: []model.Value{exact(model.Outages, before)}},
				After:  model.Result{Values: []model.Value{exact(model.Outages, before+change)}},
				Paired: func(model.Measure) *Difference { return nil },
			})
		}
		values := CompareCases(cases, model.Outages)
		got := Compare(values[0].Before, values[0].After, DifferenceInCases(values))
		if want := (model.Estimate{Value: c.changes[0], Low: c.changes[1], High: c.changes[2]}); got.Estimate != want || got.Trend != c.want {
			t.Errorf("%s: got %+v, want %+v with the trend %d", c.name, got, want, c.want)
		}
		if cases[2].After.Values = nil; CompareCases(cases, model.Outages) != nil {
			t.Errorf("%s: the cases are compared, although one has no value", c.name)
		}
	}
}

// TestComparedCasesKeepTheirError has a new version that may omit the failures of 0.5 % of the requests.
func TestComparedCasesKeepTheirError(t *testing.T) {
	values := []model.Value{exact(model.Unavailability, 0.01), exact(model.RunningCost, 5)}
	c := CaseEffect{
		Before: model.Result{Values: values},
		After:  model.Result{Target: twoReadings, Values: values},
		Paired: func(model.Measure) *Difference { return nil },
	}
	c.After.Target.Error.Omitted.Requests = 0.005
	for m, want := range map[model.Measure][2]span{
		model.Unavailability: {{0.01, 0.01}, {0.01, 0.015}},
		model.RunningCost:    {{5, 5}, {5, 5}},
	} {
		if got := CompareCases([]CaseEffect{c}, m)[0]; !want[0].isRangeOf(got.Before) || !want[1].isRangeOf(got.After) {
			t.Errorf("%s: got %+v, want the ranges %v", m, got, want)
		}
	}
}

// TestCasesWithoutComparison has a version that lacks the value, or that ends up down for good.
func TestCasesWithoutComparison(t *testing.T) {
	alive := model.Result{Values: []model.Value{exact(model.Outages, 4), exact(SignOfLife(model.Outages), 0.9)}}
	ended := model.Result{Values: []model.Value{exact(model.Outages, 0), exact(SignOfLife(model.Outages), 0)}}
	for i, c := range []CaseEffect{{After: alive}, {Before: ended, After: alive}, {Before: alive, After: ended}} {
		c.Paired = func(model.Measure) *Difference { return nil }
		if got := CompareCases([]CaseEffect{c}, model.Outages); got != nil {
			t.Errorf("row %d: got %+v", i, got)
		}
	}
}
