package plans

import (
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// unreached returns the output for a service that is 90 % available, and has no steps toward its goal of 99.9 %.
func unreached() *Improved {
	before := model.Value{Measure: model.Unavailability, Method: model.Exact, Value: 0.1}
	shop := model.Target{Name: "shop", Kind: "system"}
	return &Improved{
		Report: report.New("improve", report.Input{File: "shop.nines"}, &model.System{Targets: []model.Target{shop}}),
		Plans:  []model.Plan{{Target: shop, Allowed: 0.001, Before: before, After: before}},
	}
}

func textOf(r *Improved) string { return r.Document(79).Text(layout.NewStyle(80, false)) }

// TestChangesNotCalculated checks that an incomplete search is not reported as a search that found nothing.
func TestChangesNotCalculated(t *testing.T) {
	r := unreached()
	reporttest.Contains(t, textOf(r), "Some changes were not calculated")
	r.Plans[0].Proven = true
	reporttest.Contains(t, textOf(r), "none of the changes tried")
}

// TestWorstPlanFirst checks that the text starts with the service that exceeds its error budget by most.
func TestWorstPlanFirst(t *testing.T) {
	r := unreached()
	stricter := r.Plans[0]
	stricter.Target.Name = "pay"
	stricter.Allowed = 0.0001
	r.Plans = append(r.Plans, stricter)
	reporttest.Contains(t, textOf(r), "pay:", "the budget is 52.6 min", "shop:", "the budget is 8.76 h")
}
