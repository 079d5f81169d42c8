package plots

import (
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

func TestCostsAddUp(t *testing.T) {
	measures := []model.Measure{model.RunningCost, model.DowntimeCost, model.TotalCost}
	for lost := 300.0; lost < 1e5; lost *= 1.07 {
		near := func(m model.Measure, x float64) model.Value {
			return model.Value{Measure: m, Method: model.Approximate, Bounded: true, Value: x, Low: x - lost/90, High: x + lost/90}
		}
		running := model.Value{Measure: model.RunningCost, Method: model.Exact, Value: 4540}
		r := model.Result{Values: []model.Value{running, near(model.DowntimeCost, lost), near(model.TotalCost, 4540+lost)}}
		texts := costRow(Design{}, summary.Option{Result: r, WrittenCost: writtenTotal(&r, nil)}, measures, false).Texts
		var amounts []int
		for _, text := range texts {
			amount, err := strconv.Atoi(strings.ReplaceAll(text, ",", ""))
			if err != nil {
				t.Fatal(err)
			}
			amounts = append(amounts, amount)
		}
		if amounts[0]+amounts[1] != amounts[2] {
			t.Errorf("%q does not add up", texts)
		}
	}
}

func TestCostLimitCountsMetDesigns(t *testing.T) {
	var list []Design
	var limits []limit
	for _, status := range []model.Status{model.Pass, judge.AtRisk, model.Fail, model.Undecided} {
		d := withVerdict(designWith("a", "a", "shop"), 0, status)
		q := d.Story.Verdicts[0].Requirement
		q.Measure, q.Bound.P = model.RunningCost, 100
		list = append(list, d)
		limits = append(limits, limit{bound: model.Value{Measure: q.Measure, Method: model.Exact, Value: 100}})
	}
	if got := costLimitName(limits, list); !strings.HasSuffix(got, ": met by 2 of 4") {
		t.Errorf("got %q", got)
	}
}
