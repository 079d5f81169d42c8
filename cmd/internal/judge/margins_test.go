package judge

import (
	"testing"

	"nines/model"
)

func TestAtRisk(t *testing.T) {
	upTo := func(high float64) *model.Value {
		return &model.Value{Value: 50, Range: &model.Range{Low: 10, High: high}}
	}
	for _, test := range []struct {
		name   string
		margin Margin
		want   bool
	}{
		{"no ranges", Margin{Status: model.Pass, Downtime: &model.Value{Value: 99}, Budget: 100}, false},
		{"range within the budget", Margin{Status: model.Pass, Downtime: upTo(90), Budget: 100}, false},
		{"range beyond the budget", Margin{Status: model.Pass, Downtime: upTo(110), Budget: 100}, true},
		{"coin flip", Margin{Status: model.Pass, Chance: new(0.5)}, true},
		{"the chance comes first", Margin{Status: model.Pass, Chance: new(0.96), Downtime: upTo(110), Budget: 100}, false},
		{"as sure as wanted", Margin{Status: model.Pass, Chance: new(0.85), Wanted: 0.8}, false},
		{"missed", Margin{Status: model.Fail, Chance: new(0.4)}, false},
	} {
		if got := test.margin.AtRisk(); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

func TestFixIsEnough(t *testing.T) {
	for _, test := range []struct {
		name    string
		verdict model.Verdict
		want    bool
	}{
		{"one change", model.Verdict{Enough: true}, true},
		{"a plan", model.Verdict{Together: &model.Plan{Reached: true}}, true},
		{"a plan in doubt", model.Verdict{Together: &model.Plan{Undecided: "no repair time"}}, false},
		{"the chance decides", model.Verdict{Enough: true, Wanted: 0.9}, false},
	} {
		if got := FixIsEnough(&test.verdict); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}
