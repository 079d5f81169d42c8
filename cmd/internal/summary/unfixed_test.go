package summary

import (
	"testing"

	"nines/model"
)

// TestHarmOfQuickerReactions checks which fixes can harm by reacting to short outages.
func TestHarmOfQuickerReactions(t *testing.T) {
	for _, c := range []struct {
		change model.Change
		cause  string
		reacts bool
	}{
		{model.HalfCheck, model.ComponentCause, true},
		{model.HalfDetect, model.ComponentCause, true},
		{model.Automate, model.TakeoverCause, true},
		{model.HalfRepair, model.TakeoverCause, true},
		{model.HalfRepair, model.ComponentCause, false},
		{model.HalfFailed, model.TakeoverCause, false},
	} {
		got := HarmReason(nil, model.Improvement{Change: c.change, Subject: model.Event{Cause: c.cause}})
		if (got != "") != c.reacts {
			t.Errorf("%v of a %s: got %q", c.change, c.cause, got)
		}
	}
}
