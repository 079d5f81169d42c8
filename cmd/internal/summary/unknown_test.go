package summary

import (
	"testing"

	"nines/model"
)

// TestWithoutUnknownShares checks that only the causes of a yearly downtime with a useless range are left out.
func TestWithoutUnknownShares(t *testing.T) {
	const hour = 3600
	for _, c := range []struct {
		low, at   float64
		hasCauses bool
	}{
		{low: 2 * hour, hasCauses: true},
		{low: 0.01 * hour},
		{low: 0.01 * hour, at: model.Year, hasCauses: true},
	} {
		down := model.Value{Measure: model.Downtime, Method: model.Simulated, Value: 3 * hour, Bounded: true, Low: c.low, High: 4 * hour}
		x := &model.Explanation{Result: model.Result{Values: []model.Value{down}, Budget: []model.Cost{{Share: 1}}}, At: c.at}
		if got := WithoutUnknownShares(x).Budget; (got != nil) != c.hasCauses || x.Budget == nil {
			t.Errorf("%+v: got the causes %v, and %v in the original", c, got, x.Budget)
		}
	}
}

func TestComparedCausesOfUnknownDowntime(t *testing.T) {
	const hour = 3600
	var results []model.Result
	for _, low := range []float64{2 * hour, 0.01 * hour} {
		down := model.Value{Measure: model.Downtime, Method: model.Simulated, Value: 3 * hour, Bounded: true, Low: low, High: 4 * hour}
		results = append(results, model.Result{Values: []model.Value{down}, Budget: []model.Cost{{Share: 1}}})
	}
	if got := ComparedCauses([]*model.System{nil, nil}, results); len(got[0]) != 1 || got[1] != nil {
		t.Errorf("got %v, want causes only for the first", got)
	}
}
