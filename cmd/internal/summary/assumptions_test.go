package summary

import (
	"strings"
	"testing"

	"nines/model"
	"nines/model/dist"
)

func TestManualStepIsThatOfTheModel(t *testing.T) {
	w := model.Waiting{Detect: dist.Fixed{Time: manualStep}, Switch: dist.Fixed{Time: manualStep - 1}, Rate: 1}
	if detects, switches := w.ManualSteps(); !detects || switches {
		t.Errorf("got %v at the limit and %v below it", detects, switches)
	}
}

// TestPremise checks that a fix states what it assumes, unless its instruction already does.
func TestPremise(t *testing.T) {
	for _, c := range []struct {
		fix  model.Improvement
		want string // a part of the premise, or "" if there is none
	}{
		{model.Improvement{Change: model.Fallback}, AssumesSecondProvider},
		{model.Improvement{Change: model.Fallback, IsOwn: true}, "second instance"},
		{model.Improvement{Change: model.Retry, Subject: model.Event{Cause: model.ComponentCause}}, "sent twice"},
		{model.Improvement{Change: model.Retry, Subject: model.Event{Cause: model.ErrorsCause}}, ""},
		{model.Improvement{Change: model.OneMore, AddsSpare: true, Parts: 2, Subject: model.Event{Name: "db"}}, "any replica of db"},
		{model.Improvement{Change: model.OneMore, AddsSpare: true, Parts: 1}, ""},
		{model.Improvement{Change: model.OneMore, Parts: 2}, ""},
		{model.Improvement{Change: model.Unpin}, "room for the pods"},
		{model.Improvement{Change: model.ShareVolume}, "storage class"},
		{model.Improvement{Change: model.Automate}, "each failover step"},
		{model.Improvement{Change: model.Automate, StepTime: 120}, ""},
	} {
		if got := Premise(c.fix); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", c.fix, got, c.want)
		}
	}
}
