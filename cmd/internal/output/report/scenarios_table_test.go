package report

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/report/reporttest"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// assumedDowntime returns some hours of downtime that missing repair times widen to a range from 0.1 to 10 hours.
func assumedDowntime(hours float64) model.Value {
	usual := exactValue(model.Downtime, hours*3600)
	usual.Assumed = true
	return model.Value{
		Measure: model.Downtime, Method: model.Approximate, Value: usual.Value, Bounded: true, Low: 360, High: 36000,
		Note: model.AssumedRepair.Note(), Usual: &usual,
	}
}

func TestSizeOf(t *testing.T) {
	for d, want := range map[model.Estimate]model.Value{
		{Value: -2, Low: -2, High: -2}: {Method: model.Exact, Value: 2},
		{Value: -2, Low: -3, High: -1}: {Method: model.Approximate, Value: 2, Bounded: true, Low: 1, High: 3},
		{Value: 2, Low: 1, High: 4}:    {Method: model.Approximate, Value: 2, Bounded: true, Low: 1, High: 4},
	} {
		want.Measure, want.Assumed = model.Downtime, true
		if got := SizeOf(model.Downtime, d); got != want {
			t.Errorf("%+v: got %+v", d, got)
		}
	}
}

func TestTextOfChange(t *testing.T) {
	for want, c := range map[string]*scenarioChange{
		"none":           {Method: model.Exact},
		"1 h more":       {Method: model.Exact, Value: 3600},
		"not measurable": {Method: model.Approximate, Low: new(-1.0), High: new(1.0)},
	} {
		if got, _ := c.text(quantity.Brief); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestChangeBetweenPrintedValues(t *testing.T) {
	row := func(name string, hours float64) scenarioResult {
		return scenarioResult{Target: Target{Name: name}, Measures: Measures{model.Downtime: NewMeasureValue(assumedDowntime(hours))}}
	}
	for _, c := range []struct {
		compared    string // set if the rows are files, whose services may have other names
		hours, want float64
		footnote    string
	}{{"", 1, -2, summary.RangesOverlap}, {"mail", 1, -4, summary.RangesOverlap}, {"", 3, 0, "is not measurable"}} {
		r := Report{compared: c.compared, Scenarios: []scenarioResult{row("mail", 5), row("shop", 3), row("shop", c.hours)}}
		last := &r.Scenarios[2]
		last.Change = &scenarioChange{Method: model.Approximate, Low: new(-9e4), High: new(9e4)}
		if got := r.printedChange(last).Value; got != c.want*3600 {
			t.Errorf("%+v: got %v s", c, got)
		}
		reporttest.Contains(t, strings.Join(r.scenarioFootnotes(), " "), c.footnote)
	}
}
