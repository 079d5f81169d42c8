package summary

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// A shortened list would read as a range, although the values are in the order of the options.
func TestValuesOfOptionsAreWholeOrLeftOut(t *testing.T) {
	for want, values := range map[string][]string{
		"slo (1, 3, 2)": {"1", "3", "2"},
		"slo (1)":       {"1", "1", "1", "1"},
		"slo":           {"1", "9", "3", "2"},
	} {
		if got := withValues("slo", values); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestCheapestOption chooses between a dear option and a cheap one.
func TestCheapestOption(t *testing.T) {
	const none, dear, cheap = -1, 0, 1
	costing := func(cost float64, status model.Status) Option {
		return Option{Status: status, Result: model.Result{Values: []model.Value{{Measure: model.RunningCost, Method: model.Exact, Value: cost}}}}
	}
	for _, c := range []struct {
		dear, cheap  model.Status
		missesOthers bool // the cheap option does
		want         int
	}{
		{dear: model.Pass, cheap: model.Pass, want: cheap},
		{dear: model.Pass, cheap: judge.AtRisk, want: cheap},
		{dear: model.Pass, cheap: model.Undecided, want: dear},
		{dear: model.Pass, cheap: model.Fail, want: dear},
		{dear: model.Pass, cheap: model.Pass, missesOthers: true, want: dear},
		{dear: model.Fail, cheap: model.Fail, want: none},
		{want: cheap}, // The service has no requirement.
	} {
		options := []Option{dear: costing(200, c.dear), cheap: costing(100, c.cheap)}
		if c.missesOthers {
			options[cheap].AddVerdict("slo other 99%", model.Fail)
		}
		got := CheapestOption(options)
		if got != c.want {
			t.Errorf("%+v: got %d", c, got)
		} else if got != none {
			finding := CheapestFinding(options, got, "shop", "USD")
			if !strings.HasPrefix(finding, "The cheapest") || strings.Contains(finding, "at risk") != (c.cheap == judge.AtRisk) {
				t.Errorf("%+v: got %q", c, finding)
			}
		}
	}
}
