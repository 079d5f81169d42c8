package dials

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/model"
)

// TestFix turns the first dial of a kind.
func TestFix(t *testing.T) {
	const source = `
component pod { fails "crash" every 30d repair 1h }
standby db { pod x 2 detect 30s switch 1h }
service web { runs pod x 2  needs db  errors 1% }
service job { runs pod x 1 }`
	type outcome struct {
		change                        model.Change
		subject, mode                 string
		added                         int
		isGoal, lowersRate, addsSpare bool
	}
	all, _ := dialsIn(t, source, nil)
	for _, c := range []struct {
		what string
		rung int
		want outcome
	}{
		{what: "repair", want: outcome{change: model.HalfRepair, subject: "pod", mode: "crash", isGoal: true}},
		{what: "time between", want: outcome{change: model.Moved, subject: "pod", mode: "crash", isGoal: true, lowersRate: true}},
		{what: "failover detection", want: outcome{change: model.HalfRepair, subject: "db"}},
		{what: "switch", rung: 1, want: outcome{change: model.Automate, subject: "db"}},
		{what: "share of failed requests", want: outcome{change: model.Moved, subject: "web", isGoal: true}},
		{what: "number", want: outcome{change: model.OneMore, subject: "web"}},
		{what: "number", rung: 2, want: outcome{change: model.TwoMore, subject: "web", added: 3}},
		{what: "number", want: outcome{change: model.OneMore, subject: "job", addsSpare: true}},
	} {
		i := slices.IndexFunc(all, func(d *Dial) bool { return strings.HasPrefix(d.What, c.what) && d.Owners[0] == c.want.subject })
		if i < 0 {
			t.Errorf("%s has no dial %q", c.want.subject, c.what)
			continue
		}
		fix := all[i].Fix(c.rung)
		got := outcome{
			change:     fix.Change,
			subject:    fix.Subject.Name,
			mode:       fix.Move.Mode,
			added:      fix.Added,
			isGoal:     fix.Move.IsGoal,
			lowersRate: fix.Move.LowersRate,
			addsSpare:  fix.AddsSpare,
		}
		if got != c.want {
			t.Errorf("%s at rung %d: got %+v, want %+v", c.what, c.rung, got, c.want)
		}
	}
}

// TestWatched checks that only the numbers of a call, or of a failover between instances, watch what their clause names.
func TestWatched(t *testing.T) {
	const source = `
component pod { fails every 30d repair 1h }
service api { runs pod x 2 detect 20s  answers in 100ms }
service db { fails every 90d repair 1h }
service web { needs db recovers in 1m  calls api timeout 1s }`
	all, _ := dialsIn(t, source, nil)
	var got []string
	for _, d := range all {
		if d.Watched != nil {
			got = append(got, fmt.Sprint(d.What, " ", d.Owners, ": ", d.Watched))
		}
	}
	want := []string{"failover detection time of [api]: [pod]", "recovery time of [web]: [db]", "timeout for api in [web]: [api]"}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestIsNear(t *testing.T) {
	db := []string{"db"}
	for name, c := range map[string]struct {
		dial  Dial
		cause model.Cost
		want  bool
	}{
		"the owner":              {dial: Dial{Owners: db}, cause: model.Cost{Name: "db"}, want: true},
		"a part of it":           {dial: Dial{Owners: db}, cause: model.Cost{Name: "db[2].disk"}, want: true},
		"its detection":          {dial: Dial{Owners: db}, cause: model.Cost{Name: "db" + model.DetectionSuffix}, want: true},
		"another copy":           {dial: Dial{Owners: []string{"db[1]"}}, cause: model.Cost{Name: "db[2]"}, want: true},
		"a longer name":          {dial: Dial{Owners: db}, cause: model.Cost{Name: "db2"}},
		"what it is part of":     {dial: Dial{Owners: []string{"db.disk"}}, cause: model.Cost{Name: "db"}},
		"a user":                 {dial: Dial{Owners: []string{"pg"}, Users: db}, cause: model.Cost{Name: "db"}, want: true},
		"what it watches":        {dial: Dial{Owners: []string{"web"}, Watched: db}, cause: model.Cost{Name: "db"}, want: true},
		"the deploys of all":     {cause: model.Cost{Name: "web", Cause: model.DeploysCause}, want: true},
		"no deploys":             {cause: model.Cost{Name: "web", Cause: model.ItselfCause}},
		"the deploys of another": {dial: Dial{Owners: db}, cause: model.Cost{Name: "web", Cause: model.DeploysCause}},
	} {
		if got := c.dial.IsNear(c.cause); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// dialOf returns a dial of web with a rung for each factor.
func dialOf(k Kind, factors ...float64) *Dial {
	d := &Dial{Kind: k, Owners: []string{"web"}}
	for _, factor := range factors {
		d.Rungs = append(d.Rungs, Rung{To: Value{Source: fmt.Sprintf("%.2g", factor)}, Factor: factor, Edits: make([]model.Edit, 1)})
	}
	return d
}

func TestCausesThatGetAFix(t *testing.T) {
	shorter := timeout
	shorter.CutsTail = true
	for name, c := range map[string]struct {
		kind           Kind
		watches        bool // the dial watches db
		subject, cause string
		want           bool
	}{
		"its cause":                 {kind: switchTime, subject: "web", cause: model.TakeoverCause, want: true},
		"another cause":             {kind: switchTime, subject: "web", cause: model.ErrorsCause},
		"another service":           {kind: switchTime, subject: "db", cause: model.TakeoverCause},
		"the wait for a component":  {kind: detection, watches: true, subject: "db", cause: model.ComponentCause, want: true},
		"no wait":                   {kind: detection, subject: "web", cause: model.ComponentCause},
		"no wait for deploys":       {kind: detection, watches: true, subject: "db", cause: model.DeploysCause},
		"no timeout for a failure":  {kind: timeout, watches: true, subject: "db", cause: model.ComponentCause},
		"a longer timeout":          {kind: timeout, watches: true, subject: "db", cause: model.TimeoutCause, want: true},
		"a shorter timeout":         {kind: shorter, watches: true, subject: "db", cause: model.TimeoutCause},
		"other fixes have the edit": {kind: repair, subject: "web", cause: model.ComponentCause},
	} {
		d := dialOf(c.kind, 2)
		if c.watches {
			d.Watched = []string{"db"}
		}
		if got := FixesFor([]*Dial{d}, []model.Cost{{Name: c.subject, Cause: c.cause}}); (got != nil) != c.want {
			t.Errorf("%s: got %d fixes", name, len(got))
		}
	}
}

// TestFixesFor expects the first rung that is twice as good, or else the last, and a setting before the goals.
func TestFixesFor(t *testing.T) {
	automated := detection
	automated.change = model.Automate
	all := []*Dial{dialOf(switchTime, 1.5, 3, 6), dialOf(failedRequests, 1.2, 1.5), dialOf(automated, 1.5, 2-1e-15, 3)}
	causes := []model.Cost{{Name: "web", Cause: model.TakeoverCause}, {Name: "web", Cause: model.ErrorsCause}}
	var got []string
	for _, fix := range FixesFor(all, causes) {
		if fix.Change != model.Moved || len(fix.Affects) != 1 {
			t.Fatalf("got %+v, want a moved number that affects one cause", fix)
		}
		got = append(got, fmt.Sprintf("%s: %s %s", fix.Affects[0].Cause, fix.Move.What, fix.Move.To))
	}
	want := []string{"takeover: failover detection time of 2", "takeover: switch time of 3", "errors: share of failed requests of 1.5"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestLabelsDiffer checks that a label names its clause, but only if its statement has another with the same number.
func TestLabelsDiffer(t *testing.T) {
	const parts = "component a, b, c { never fails }\n"
	const ring = parts + "system top = all of ring connected\nnetwork ring { nodes a, b, c\n"
	const fails = " fails every 9d repair 1h\n"
	for source, want := range map[string][]string{
		ring + "link a - b" + fails + "link b - c" + fails + "}": {"repair time of ring (link a - b)", "repair time of ring (link b - c)"},
		ring + "link a - b" + fails + "link b - c never fails }": {"repair time of ring"},
		ring + "partition a from rest every 1y repair 1h\npartition b from rest every 1y repair 1h }": {
			"time to repair a partition of ring (a)", "time to repair a partition of ring (b)",
		},
		ring + "link a - b" + fails + fails + "}":                                      {"repair time of ring (link a - b)", "repair time of ring (link a - b: 2)"},
		"component db {" + fails + "fails crash every 9d repair 1h }\nsystem top = db": {"repair time of db", "repair time of db (crash)"},
		parts + "service top { needs a recovers in 5m, b recovers in 9m }":             {"recovery time of top (a)", "recovery time of top (b)"},
	} {
		all, _ := dialsIn(t, source, nil)
		var got []string
		for _, d := range all {
			if noun := strings.TrimPrefix(d.Fix(0).Move.Noun(), "the "); strings.HasPrefix(want[0], d.What) {
				got = append(got, noun)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}
