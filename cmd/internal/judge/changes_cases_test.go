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
