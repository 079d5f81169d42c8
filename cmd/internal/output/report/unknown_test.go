package report

import (
	"testing"

	"nines/model"
)

// TestCausesOfUnknownDowntime checks that the text gets no causes for a downtime with a useless range.
func TestCausesOfUnknownDowntime(t *testing.T) {
	const hour = 3600
	for low, want := range map[float64]int{2 * hour: 1, 0.01 * hour: 0} {
		down := model.Value{Measure: model.Downtime, Method: model.Simulated, Value: 3 * hour, Bounded: true, Low: low, High: 4 * hour}
		r := Result{Measures: Measures{model.Downtime: NewMeasureValue(down)}}
		r.Budget = append(r.Budget, newCost(model.Cost{Name: "db", Share: 1, Down: 3 * hour}))
		if got := r.ShownCauses(); len(got) != want || len(r.ToModel().Budget) != want {
			t.Errorf("from %g s: got %+v, want %d causes", low, got, want)
		}
	}
}
