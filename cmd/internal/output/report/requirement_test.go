package report

import (
	"slices"
	"testing"

	"nines/cmd/internal/summary"
	"nines/model"
)

// TestAnswerInWords checks that a verdict without a number counts as exact, unless the compiler has approximated it.
func TestAnswerInWords(t *testing.T) {
	for note, want := range map[string]model.Method{
		"":                              model.Exact,
		"another note":                  model.Exact,
		model.SimplifiedRequests.Note(): model.Approximate,
	} {
		q := Requirement{Status: model.Pass, Note: note}
		if got, hasAnswer := q.ShownValue(); !hasAnswer || got.Value.Method != want {
			t.Errorf("%q: got %s (has an answer: %v), want %s", note, got.Value.Method, hasAnswer, want)
		}
	}
}

func TestExtentOfMove(t *testing.T) {
	if got := NewExtent(model.Improvement{Move: &model.Move{From: "1h", To: "20m"}}); got.From != "1h" || got.To != "20m" {
		t.Errorf("got %+v, want a move from 1h to 20m", got)
	}
}

func TestOnlyDecidedRequirementsAssumeRepairs(t *testing.T) {
	for status, want := range map[model.Status]bool{model.Pass: true, model.Undecided: false} {
		r := Requirement{Status: status}
		if r.setValue(new(assumedDowntime(1))); (r.Assumed != nil) != want {
			t.Errorf("%s: got %+v", status, r.Assumed)
		}
	}
	for _, v := range []model.Value{exactValue(model.Downtime, 1), *assumedDowntime(1).Usual} {
		if got := newAssumedValue(v); got != nil {
			t.Errorf("%+v has no other form, but got %+v", v, got)
		}
	}
}

func TestAssumptionsOfFix(t *testing.T) {
	spare, fallback := model.Improvement{Change: model.OneMore, Parts: 1}, model.Improvement{Change: model.Fallback}
	for _, c := range []struct {
		changes                          []model.Improvement
		measure                          model.Measure
		fallback, isCondition, isAssumed bool
	}{
		{[]model.Improvement{spare}, model.Outages, false, true, false},
		{[]model.Improvement{fallback, spare}, model.Availability, true, false, true},
		{[]model.Improvement{{Change: model.HalfRepair}}, model.Outages, false, false, false},
	} {
		var f Fix
		for _, change := range c.changes {
			f.addAssumptions(change, c.measure)
		}
		isAssumed := slices.Contains(f.Assumes, summary.AssumesInstantFailover)
		if f.Fallback != c.fallback || f.InstantFailover != c.isCondition || isAssumed != c.isAssumed {
			t.Errorf("%s with %d changes: got %+v", c.measure, len(c.changes), f)
		}
	}
}

func TestShownShareOfWindows(t *testing.T) {
	note := model.AssumedRepair.Note()
	for name, c := range map[string]struct {
		r       Requirement
		measure model.Measure // the unavailability stands for an answer in words
		method  model.Method
	}{
		"exact":                  {Requirement{Method: model.Exact, Value: new(0.5)}, model.Met, model.Exact},
		"only bounds":            {Requirement{Method: model.Approximate, Value: new(0.5)}, model.Unavailability, model.Exact},
		"approximated":           {Requirement{Method: model.Approximate, Value: new(0.5), Note: note}, model.Met, model.Approximate},
		"approximated, in words": {Requirement{Note: note}, model.Unavailability, model.Approximate},
	} {
		c.r.Measure, c.r.Limit, c.r.Status = string(model.Met), new(60.0), model.Pass
		if got, _ := c.r.ShownValue(); got.Measure != c.measure || got.Method != c.method {
			t.Errorf("%s: got %s, which is %s", name, got.Measure, got.Method)
		}
	}
}
