package summary

import (
	"testing"

	"nines/model"
)

// TestFailoverExplainsTriggers checks that the downtime of the triggers counts as that of the failover within a tenth.
func TestFailoverExplainsTriggers(t *testing.T) {
	for _, c := range []struct {
		triggers, inner, waiting float64 // shares of the downtime
		explained, outlasted     bool
	}{
		{triggers: 0.5, waiting: 0.46, explained: true},
		{triggers: 0.5, waiting: 0.54, explained: true},
		{triggers: 0.5, waiting: 0.44, outlasted: true},
		{triggers: 0.5, waiting: 0.56},
		{triggers: 0.5, inner: 0.2, waiting: 0.7, explained: true},
		{triggers: 0.0005, waiting: 0.0005}, // too small to list
		{triggers: 0.0005},
	} {
		f := Failover{Standby: model.Cost{Share: c.waiting}, share: c.triggers, inner: []model.Cost{{Share: c.inner}}}
		if f.isExplained() != c.explained || f.isOutlasted() != c.outlasted {
			t.Errorf("%+v: got %v and %v", c, f.isExplained(), f.isOutlasted())
		}
	}
}

// TestNestedFailoverNote checks that only a large failover within some, but not all, members of a standby gets the note.
func TestNestedFailoverNote(t *testing.T) {
	sys := loadSystem(t, `component db { fails every 90d repair 1h }
		standby own { db x 2 switch 1m }
		standby shared { db x 2 switch 1m }
		standby unused { db x 2 switch 1m }
		service east { needs own, shared }
		service west { needs db, shared }
		standby site { east, west switch 5m }`)
	for cause, want := range map[model.Cost]string{
		{Name: "own", Cause: model.TakeoverCause, Share: 0.1}:    "If a failover of own triggers one of site, both count for the first.",
		{Name: "own", Cause: model.TakeoverCause, Share: 0.09}:   "",
		{Name: "own", Cause: model.ItselfCause, Share: 0.5}:      "",
		{Name: "shared", Cause: model.TakeoverCause, Share: 0.5}: "",
		{Name: "unused", Cause: model.TakeoverCause, Share: 0.5}: "",
	} {
		r := model.Result{Budget: []model.Cost{cause}, Waits: []model.Cost{{Name: "site"}}}
		if got := NestedFailoverNote(sys, r); got != want {
			t.Errorf("%+v: got %q, want %q", cause, got, want)
		}
	}
}

// TestJoinFailovers checks that bad deploys are no triggers, and that a second trigger is named from 80 % of the first.
func TestJoinFailovers(t *testing.T) {
	f := Failover{Standby: model.Cost{Name: "site"}, Triggers: []string{"db", "api"}}
	for second, want := range map[float64]string{0.41: "largest causes: db, api", 0.39: "largest cause: db"} {
		got := JoinFailovers([]model.Cost{
			{Name: "db", Cause: model.ComponentCause, Share: 0.5},
			{Name: "api", Cause: model.ItselfCause, Share: second},
			{Name: "api", Cause: model.DeploysCause, Share: 0.05},
			{Name: "dns", Cause: model.ComponentCause, Share: 0.04},
		}, []Failover{f})
		if len(got) != 3 || got[0].Share != 0.5+second || TopTrigger(got[0]) != want {
			t.Errorf("%g: got %+v with %q, want %q", second, got, TopTrigger(got[0]), want)
		}
	}
}
