package summary_test

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/summary"
	"nines/model"
)

// TestAccuracyStartsWithDowntime checks that less certain values do not hide the accuracy of the answer, and that more
// certain ones do not flatter it.
func TestAccuracyStartsWithDowntime(t *testing.T) {
	shown := func(service string, m model.Measure, relativeError float64) summary.Shown {
		const x = 8.4 * 3600
		v := model.Value{Measure: m, Method: model.Exact, Value: x}
		if relativeError > 0 {
			v.Method = model.Simulated
			v.Bounded = true
			v.Low, v.High = x/(1+relativeError), x*(1+relativeError)
		}
		return summary.Shown{Service: service, Value: v}
	}
	precise := shown("a", model.Downtime, 0.005)
	mttf := shown("a", model.MTTF, 0.045)
	missing := summary.Shown{Service: "a", Value: model.Value{Measure: model.Availability, Value: math.NaN()}}
	for want, values := range map[string][]summary.Shown{
		"downtime exact, other values within 6 %":                           {shown("a", model.Downtime, 0), mttf},
		"downtime simulated to within 1 %, other values 6 %":                {precise, mttf},
		"simulated to within 1 % unless marked":                             {precise, shown("a", model.MTTF, 0.1)},
		"downtime of a simulated to within 1 %, other values 7 %":           {precise, shown("b", model.Downtime, 0.045)},
		"downtime of a unknown, other values exact":                         {missing, shown("b", model.Downtime, 0)},
		"downtime simulated to within 15 %, other values 6 % unless marked": {shown("a", model.Downtime, 0.15), mttf},
	} {
		if got := summary.AccuracyOf(values).Phrase(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestAccuracyWithAssumedRepairs has an undecided row, whose range does not count for the accuracy of the answer.
func TestAccuracyWithAssumedRepairs(t *testing.T) {
	exact := summary.Shown{Service: "a", Value: model.Value{Measure: model.Downtime, Method: model.Exact, Value: 3600}}
	target := model.Target{Assumes: model.Assumption{Why: model.AssumedRepair, Repairs: true, OnlyRepairs: true}}
	assumed := exact
	assumed.Value = target.Span(exact.Value, []model.Value{{Measure: model.Downtime, Method: model.Exact, Value: 5 * 3600}})
	undecided := assumed
	undecided.Usual = nil
	for want, shown := range map[string][]summary.Shown{
		"exact for these inputs":                                 {exact},
		"exact for the assumed outages":                          {assumed},
		"exact for the assumed outages unless marked":            {assumed, undecided},
		"downtime approximate, other values exact unless marked": {exact, undecided},
	} {
		a := summary.AccuracyOf(shown)
		if a.Phrase() != want || strings.Contains(a.Sentences(), summary.AssumesUsualOutages) != (shown[0].Usual != nil) {
			t.Errorf("got %q, want %q", a.Sentences(), want)
		}
	}
}
