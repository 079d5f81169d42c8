package summary

import (
	"strings"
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

// TestWhyNoFix checks that a large cause without a fix gets the reason that applies to it.
func TestWhyNoFix(t *testing.T) {
	sys := loadSystem(t, `component queue { availability 99% }
		component stripe { availability 99% }
		component disk { fails every 1y repair 1h }
		service mail { availability 99% }
		service shop { needs queue, stripe, mail, all of disk x 2 }`)
	aimed := []model.Improvement{{Change: model.HalfRepair, Subject: model.Event{Name: "db", Cause: model.ComponentCause}}}
	for _, c := range []struct {
		name, cause string
		x           model.Explanation
		want        string
	}{
		{name: "queue", cause: model.ComponentCause, want: "If you run it yourself"},
		{name: "stripe", cause: model.ComponentCause, want: "only its provider"},
		{name: "mail", cause: model.ItselfCause, want: "Describe what it runs"},
		{name: "shop.disk[1]", cause: model.ComponentCause, want: "`2 of disk x 3`"},
		{name: "db", cause: model.ComponentCause, x: model.Explanation{Open: aimed}, want: "could not be calculated"},
		{name: "db", cause: model.ComponentCause, x: model.Explanation{Improvements: aimed}, want: "barely reduce it"},
		{name: "db", cause: model.ComponentCause, x: model.Explanation{Untried: 0.01}, want: "none was tried"},
		{name: "db", cause: model.ComponentCause, x: model.Explanation{Untried: 0.009}, want: "knows no change"},
		{name: "zone", cause: model.DomainCause, want: "as given"},
		{name: "quake", cause: model.ShockCause, want: "several replicas at once"},
		{name: "pair", cause: model.TakeoverCause, want: "faster detector"},
		{name: "shop", cause: model.TimeoutCause, want: "longer timeout"},
		{name: "shop", cause: model.DemandCause, want: "more capacity"},
	} {
		c.x.Down = 0.001
		c.x.Budget = []model.Cost{{Name: c.name, Cause: c.cause, Share: 1}}
		if got := UnfixedCauses(sys, &c.x, nil, false)[0].Reason; !strings.Contains(got, c.want) {
			t.Errorf("%s (%s): got %q, want %q", c.name, c.cause, got, c.want)
		}
	}
}
