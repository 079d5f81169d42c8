package judge

import (
	"strings"
	"testing"

	"nines/model"
)

func TestFallbacks(t *testing.T) {
	for _, c := range []struct {
		fix                       model.Improvement
		isOverkill, needsProvider bool
	}{
		{model.Improvement{Change: model.Fallback, Saved: 0.5}, true, true},
		{model.Improvement{Change: model.Fallback, Saved: 2}, false, true},
		{model.Improvement{Change: model.Fallback, Saved: 2, IsOwn: true}, false, false},
		{model.Improvement{Change: model.Fallback, Saved: 0.5, Value: new(exact(model.Outages, 1))}, false, true},
		{model.Improvement{Change: model.OneMore, Saved: 0.5}, false, false},
	} {
		if IsOverkill(&model.Explanation{}, c.fix) != c.isOverkill || NeedsProvider(c.fix) != c.needsProvider {
			t.Errorf("%+v", c)
		}
	}
}

func TestShareRow(t *testing.T) {
	for _, c := range []struct {
		other model.Improvement
		want  bool
	}{
		{model.Improvement{Saved: 100.05}, true},
		{model.Improvement{Saved: 101}, false},
		{model.Improvement{Saved: 100, IsOwn: true}, false},
		{model.Improvement{Saved: 100, AddsSpare: true}, false},
		{model.Improvement{Saved: 100, RaisesQuorum: true}, false},
	} {
		if got := ShareRow(model.Improvement{Saved: 100}, c.other); got != c.want {
			t.Errorf("%+v: got %v", c.other, got)
		}
	}
}

// TestReduces checks that a fix must save a tenth of its cause. Against the loss of a zone, a replica must save
// three tenths, beyond the downtime of its own group.
func TestReduces(t *testing.T) {
	var (
		zone      = model.Event{Name: "zone[1]", Cause: model.DomainCause}
		rack      = model.Event{Name: "rack", Cause: model.DomainCause}
		db        = model.Event{Name: "db", Cause: model.ComponentCause}
		web       = model.Event{Name: "web", Cause: model.ComponentCause}
		app       = model.Event{Name: "app", Cause: model.StartCause}
		coldStart = model.Event{Name: "site", Cause: model.ColdStartCause}
	)
	x := &model.Explanation{Down: 0.001}
	x.Losses = []model.Loss{{Domain: zone, Alone: []string{"db"}}, {Domain: rack, Answered: 0.5}}
	causes := map[model.Event]Cause{}
	for _, e := range []model.Event{zone, rack, db, web, app} {
		cost := model.Cost{Name: e.Name, Cause: e.Cause, Share: 0.2}
		x.Budget = append(x.Budget, cost)
		causes[e] = CauseOf([]model.Cost{cost})
	}
	fixOf := func(change model.Change, subject model.Event, affects ...model.Event) model.Improvement {
		return model.Improvement{Change: change, Subject: subject, Affects: affects}
	}
	elsewhere := fixOf(model.OneMore, db, db)
	elsewhere.Where = "zone[2]"

	for _, c := range []struct {
		name  string
		fix   model.Improvement
		saves float64 // the share of all downtime
		cause model.Event
		want  bool
	}{
		{"enough", fixOf(model.HalfRepair, db), 0.021, db, true},
		{"too little", fixOf(model.HalfRepair, db), 0.019, db, false},
		{"another cause", fixOf(model.HalfRepair, db), 0.1, web, false},
		{"nobody can make it", fixOf(model.Perfect, db), 0.2, db, false},
		{"a replica", fixOf(model.OneMore, db, db), 0.021, db, true},
		{"a replica in another zone", elsewhere, 0.2 + 0.061, zone, true},
		{"a replica that saves mostly its own failures", elsewhere, 0.2 + 0.059, zone, false},
		{"a replica beside another single point", fixOf(model.OneMore, web, web, zone), 0.4, zone, false},
		{"a faster repair of the zone", fixOf(model.HalfRepair, zone), 0.021, zone, true},
		{"capacity for what is left", fixOf(model.Capacity, web, rack), 0.1, rack, true},
		{"capacity when nothing is left", fixOf(model.Capacity, web, zone), 0.1, zone, false},
		{"components wait for a cold start", fixOf(model.HalfRepair, coldStart), 0.1, app, true},
		{"a cold start is no other cause", fixOf(model.HalfRepair, coldStart), 0.1, db, false},
		{"only a cold start is waited for", fixOf(model.HalfRepair, db), 0.1, app, false},
	} {
		c.fix.Saved = c.saves * x.Down * model.Year
		if got := Reduces(x, c.fix, causes[c.cause]); got != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}

// TestLacksFix checks that only the causes of the user's design with a tenth of the downtime need a fix.
func TestLacksFix(t *testing.T) {
	for _, c := range []struct {
		other model.Cost
		want  bool
	}{
		{model.Cost{Name: "web", Share: 0.11}, true},
		{model.Cost{Name: "web", Share: 0.09}, false},
		{model.Cost{Name: "psp", Share: 0.4, StandIn: model.StandIn{Least: 0.1, Most: 10}}, false},
	} {
		x := &model.Explanation{Down: 0.001}
		x.Budget = []model.Cost{{Name: "db", Share: 1 - c.other.Share}, c.other}
		x.Improvements = []model.Improvement{{Change: model.HalfRepair, Subject: model.Event{Name: "db"}, Saved: 0.25 * x.Down * model.Year}}
		if got := LacksFix(x); got != c.want {
			t.Errorf("%+v: got %v", c.other, got)
		}
	}
}

// TestAspectOfRetry checks that a retry changes the balancing only if it goes to another member of a pool.
func TestAspectOfRetry(t *testing.T) {
	for cause, want := range map[string]Aspect{model.ComponentCause: balancing, model.ErrorsCause: ""} {
		if got := AspectOf(model.Improvement{Change: model.Retry, Subject: model.Event{Cause: cause}}); got != want {
			t.Errorf("%s: got %q, want %q", cause, got, want)
		}
	}
}

// TestReplicaOfCulprit checks that any useful replica counts against the loss of a zone, if it moves the only culprit.
func TestReplicaOfCulprit(t *testing.T) {
	zone := model.Event{Name: "zone[1]", Cause: model.DomainCause}
	db := model.Event{Name: "db", Cause: model.ComponentCause}
	for _, c := range []struct {
		where, culprits string
		affectsZone     bool
		saves           float64
		want            bool
	}{
		{"zone[2]", "db", true, 0.02, true},
		{"zone[1]", "db", true, 0.02, false},
		{"zone[2]", "db", false, 0.02, false},
		{"zone[2]", "db web", true, 0.02, false},
		{"zone[2]", "db web", true, 0.31, true},
	} {
		x := &model.Explanation{Down: 0.001}
		x.Budget = []model.Cost{{Name: zone.Name, Cause: zone.Cause, Share: 1}}
		x.Losses = []model.Loss{{Domain: zone, Alone: strings.Fields(c.culprits)}}
		x.Losses[0].Short = make([]model.Shortage, len(x.Losses[0].Alone))
		fix := model.Improvement{Change: model.OneMore, Subject: db, Affects: []model.Event{db}, Where: c.where}
		if c.affectsZone {
			fix.Affects = append(fix.Affects, zone)
		}
		fix.Saved = c.saves * x.Down * model.Year
		if got := Reduces(x, fix, CauseOf(x.Budget)); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestWishActsOnItsFailureMode(t *testing.T) {
	cause := Subtotal([]model.Cost{{Name: "api", Cause: model.ItselfCause, Modes: &[]model.ModeShare{{Name: "crash", Share: 1}}}})
	for mode, want := range map[string]bool{"crash": true, "hang": false} {
		subject := model.Event{Name: "api", Cause: model.ItselfCause, Detail: mode}
		fix := model.Improvement{Change: model.HalfRepair, Subject: subject, Edits: []model.Edit{{}}}
		if got := ActsOn(&model.Explanation{}, fix, cause); got != want {
			t.Errorf("%s: got %v", mode, got)
		}
	}
}

func TestGroupOf(t *testing.T) {
	outside := model.Event{StandIn: model.StandIn{Least: 0.1, Most: 10}}
	for want, fix := range map[FixGroup]model.Improvement{
		Actions:             {Change: model.OneMore},
		LargerReplicas:      {Change: model.Capacity, Enlarges: true},
		Wishes:              {Change: model.HalfRepair},
		Unmeasured:          {Change: model.Optional, Subject: outside},
		Instances:           {Change: model.Fallback, IsOwn: true},
		Providers:           {Change: model.Fallback},
		UnmeasuredProviders: {Change: model.Fallback, Subject: outside},
	} {
		if got := GroupOf(fix); got != want {
			t.Errorf("%s: got the group %d, want %d", fix, got, want)
		}
	}
}
