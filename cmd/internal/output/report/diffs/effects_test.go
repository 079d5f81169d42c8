package diffs

import (
	"testing"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/model"
)

func TestSizeOfChangeOverCases(t *testing.T) {
	exact := model.Value{Measure: model.Downtime, Method: model.Exact, Value: 100}
	cases := model.Value{Measure: model.Downtime, Method: model.Approximate, Value: 30, Bounded: true, Low: 10, High: 50}
	cases.Note = model.AssumedRepair.Note()
	for name, c := range map[string]struct {
		was, is   model.Value
		interval  *changeInterval
		isBounded bool
	}{
		"the new version":         {exact, cases, nil, true},
		"the old version":         {cases, exact, nil, true},
		"only the old usual case": {cases, exact, &changeInterval{Low: 70, High: 70}, false},
	} {
		change := resultChange{
			Before:   report.Measures{model.Downtime: report.NewMeasureValue(c.was)},
			After:    report.Measures{model.Downtime: report.NewMeasureValue(c.is)},
			Interval: c.interval,
		}
		got := change.changeSize(model.Downtime, c.is.Value-c.was.Value)
		if got.Value != 70 || got.Note != cases.Note || got.Bounded != c.isBounded || got.Bounded && (got.Low != 50 || got.High != 90) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestHeaderStatesAccuracy(t *testing.T) {
	for name, v := range map[string]model.Value{
		"exact":       {Method: model.Exact},
		"assumed":     {Method: model.Exact, Assumed: true},
		"narrow":      {Method: model.Approximate, Bounded: true, Low: 3540, High: 3660},
		"approximate": {Method: model.Approximate},
	} {
		v.Measure, v.Value = model.Downtime, 3600
		if got := new(Diff).headerPhrases(sortedEffects{}, []summary.Shown{{Value: v}}); (len(got) == 1) != (name == "exact") {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
