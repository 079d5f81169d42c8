package summary

import (
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestWordsOfFocus(t *testing.T) {
	long := judge.Focus{Measure: model.Outages, Over: 300}
	mttf := judge.Focus{Measure: model.MTTF}
	mission := judge.Focus{Measure: model.Reliability, At: model.Year}
	for _, c := range [][2]string{
		{LossNoun(long), "outages over 5 min"},
		{LossNoun(mission), "failure within 1 y"},
		{DividedLoss(long), "outages over 5 min"},
		{DividedLoss(mttf), "first outages"},
		{AfterHead(long), "OUTAGES/YEAR AFTER"},
		{AmountName(long), "how often outages occur"},
		{AmountName(mttf), "the failure rate (1 / MTTF)"},
		{AmountName(mission), "the chance of failure within 1 y"},
		{MeasureChange(mttf, true), "shorter MTTF"},
		{MeasureChange(mttf, false), "longer MTTF"},
		{CausesHeading(&judge.Focused{Focus: mttf}, ""), "Causes of the first outage"},
		{CausesHeading(&judge.Focused{Focus: mttf, Unsplit: 0.5}, " of shop"), "Causes of the first outage of shop, by last failure"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

// TestOutageMiss checks that a missed limit on outages counts, unless it is an average and the service ends up down.
func TestOutageMiss(t *testing.T) {
	for _, c := range []struct {
		requirement  string
		availability float64
		want         bool
	}{
		{"outages <= 1/y", 0.9, true},
		{"outages <= 1/y", 0, false},
		{"mttf >= 1y", 0, true},
		{"cost <= 1/mo", 0.9, false},
	} {
		sys := loadSystem(t, "component db { fails every 9d costs 5/mo }\nservice s { needs db }\nrequire s."+c.requirement)
		r := model.Result{Target: sys.Targets[0], Values: []model.Value{model.Share(model.Availability, model.ProbOf(c.availability))}}
		s := NewStory(sys, nil, []model.Result{r}, []model.Verdict{{Requirement: &sys.Requirements[0], Status: model.Fail}})
		if got := s.OutageMiss(); (got != nil) != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
