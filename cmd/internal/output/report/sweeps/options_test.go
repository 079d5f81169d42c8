package sweeps

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
)

func TestVerdictsOfPoint(t *testing.T) {
	sys, mistakes := dsl.Load("x.nines", []byte(`component db { fails every 30d repair 1h }  service shop { needs db }
require shop.outages <= 1/y
require shop.availability >= 99%`), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	p := Point{Results: []report.Result{report.NewResult(shopResult)}}
	p.setVerdicts(summary.Story{System: sys, Verdicts: []model.Verdict{
		{Requirement: &sys.Requirements[0], Status: model.Fail}, {Requirement: &sys.Requirements[1], Status: model.Pass},
	}})
	if len(p.SLOs) != 1 || p.SLOs[0].Status != model.Pass || p.Verdicts[0].Status != model.Fail {
		t.Errorf("got %+v on the SLO, and %+v on all requirements", p.SLOs, p.Verdicts)
	}
}

func TestFurtherValuesReplaceOutages(t *testing.T) {
	got := Point{}.withFurther(report.Result{Measures: report.Measures{model.Outages: {Value: 1}, model.RunningCost: {Value: 2}}})
	if len(got) != 1 || got[model.RunningCost].Value != 2 {
		t.Errorf("got %+v, want only the cost", got)
	}
}

func TestChartStatesAssumption(t *testing.T) {
	for _, assumed := range []bool{false, true} {
		s := grid()
		for _, p := range s.Points {
			for _, r := range p.Results {
				for m, v := range r.Measures {
					if assumed {
						usual := model.Value{Measure: m, Method: model.Exact, Value: v.Value, Assumed: true}
						r.Measures[m] = report.NewMeasureValue(model.Value{
							Measure: m, Method: model.Approximate, Value: v.Value, Bounded: true, Low: v.Value / 2, High: v.Value, Usual: &usual,
						})
					}
				}
			}
		}
		if got := s.Chart().Doubt; strings.Contains(got, summary.AssumesUsualOutages) != assumed {
			t.Errorf("assumed: %v: got %q", assumed, got)
		}
	}
}
