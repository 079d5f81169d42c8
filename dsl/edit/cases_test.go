package edit_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

// crewed returns the share of the time in which fewer than two of n machines work, which fail once in 20 days each and are repaired in two by one
// person: the weights of birth and death, n choose k times k factorial by 10 to the k.
func crewed(n int) float64 {
	weight, down, total := 1.0, 0.0, 0.0
	for broken := 0; broken <= n; broken++ {
		if total += weight; n-broken < 2 {
			down += weight
		}
		weight *= float64(n-broken) / 10
	}
	return down / total
}

// TestCases holds changes against texts that were written by hand, and a closed formula.
func TestCases(t *testing.T) {
	for _, test := range []struct{ text, change, by, to string }{
		{ // who repairs the others repairs the new one too
			"component host { fails every 20d repair 2d }\ncrew hands x 1 { repairs host }\nservice s { runs 2 of host x 3 }",
			"add one more s.host (4 instead of 3)", "host x 3", "host x 4",
		},
		{
			"component host { fails every 20d repair 2d }\ncrew hands x 1 { repairs host }\nsystem s = host",
			"add a second host", "= host", "= hosts\nstandby hosts { host x 2 hot switch 30s }",
		},
		{ // what strikes both at once
			"domain zone[2] { fails every 1y repair 5h }\ncomponent disk in zone[1] { fails every 40d repair 9h }\ncomponent nic { fails every 80d repair 1h }\n" +
				"shock every 90d hits disk, nic each 40% repair 6h\nsystem s = series(disk, nic)",
			"add a second disk, in zone[2]", "series(disk, nic)", "series(disks, nic)\nstandby disks { disk x 2 in zone hot switch 30s }",
		},
		{ // what a switch needs
			"component app { fails every 50d repair 40m }\ncomponent dns { fails every 9d repair 1d }\nstandby pair { app x 2 switch 2m needs dns }\nsystem s = pair",
			"add a second dns", "needs dns", "needs any of dns x 2",
		},
		{ // a person is as slow as before
			"component app { fails every 50d repair 40m }\nstandby s { app x 2 detect 2m switch 4m succeeds 70% else 90m }\nrequire s.takeovers <= 9/y",
			"halve the failover time of s", "detect 2m switch 4m", "detect 1m switch 2m",
		},
		{ // of all copies
			"component db { fails every 90d repair 30m }\nservice cell { needs db deploys 5/w bad 2% detect 20m rollback 30m hits 30% }\nservice s { runs 1 of cell x 2 }",
			"halve the rollback time of s.cell x 2", "rollback 30m", "rollback 15m",
		},
		{ // by the calendar
			"component app { fails every 12d repair 20h }\nmaintenance patches { takes s every 1w for 9h }\nservice s { runs 2 of app x 3 }",
			"halve the duration of patches", "9h", "4h30m",
		},
		{
			"component app { fails every 12d repair 20h }\nmaintenance patches { takes s every 1w for 9h }\nservice s { runs 2 of app x 3 }",
			"run patches half as often", "every 1w", "every 2w",
		},
		{ // one component, several groups
			"component pod { fails every 5d repair 2h }\nservice a { runs pod x 2 }\nservice b { runs pod x 3 }\nsystem s = series(a, b)",
			"halve the repair time of pod x 5", "2h", "1h",
		},
		{
			"deploys 5/w bad 4% detect 20m rollback 10m\nservice a { }\nservice b { needs a }",
			"halve the rollback time of 2 services", "10m", "5m",
		},
		{
			"component disk { fails every 40d repair 9h }\nsystem s = all of disk x 1", "add a second s.disk", "all of disk x 1", "any of disk x 2",
		},
		{
			"component pod { fails every 30d repair 1h capacity 100 rps }\nservice s { demand 500 rps runs pod x 3 }", "give s enough capacity for its demand", "capacity 100 rps", "",
		},
		{ // a majority of four loses no more than one of three
			"component node { fails every 20d repair 5h }\nquorum q { node x 3 }\nsystem s = q", "add two more q.node (5 instead of 3)", "x 3", "x 5",
		},
		{
			"component node { fails every 20d repair 5h }\nsystem s = majority of node x 3", "add two more s.node (5 instead of 3)", "x 3", "x 5",
		},
		{ // said once
			"param bad = 4%\nservice a { deploys 5/w bad bad detect 20m rollback 10m }\nservice b { needs a deploys 1/w bad bad detect 9m rollback 9m }",
			"halve the number of bad deploys", "4%", "2%",
		},
		{ // a domain is repaired sooner only by a crew
			"domain rack { fails every 1y repair 8h }\ncrew hands x 1 { repairs rack }\ncomponent a in rack { never fails }\nsystem s = a",
			"halve the repair time of rack", "8h", "4h",
		},
		{ // what is late stays late
			"component db { fails every 9d repair 3h answers in 100ms }\nservice s { calls db timeout 200ms }",
			"add a second db", "service s { calls db", "standby dbs { db x 2 hot switch 30s }\nservice s { calls dbs",
		},
	} {
		w := &writing{T: t, text: test.text, tried: map[string]int{}, cache: new(analytic.Cache)}
		sys := load(t, test.text)
		w.target = sys.Targets[len(sys.Targets)-1].Name
		want, _ := evaluate(t, load(t, strings.Replace(test.text, test.by, test.to, 1)), w.target).Find(model.Unavailability)
		list, _, err := analytic.Explain(t.Context(), sys, analytic.ExplainOptions{
			Options: analytic.Options{Targets: []string{w.target}}, Advise: true, Text: edit.New(name, []byte(test.text), dsl.Options{}),
		})
		if err != nil {
			t.Fatal(err)
		}
		found := false
		for _, i := range list[0].Improvements {
			if i.String() == test.change {
				if found = true; math.Abs(i.Unavailability-want.Value) > 1e-9*want.Value {
					t.Errorf("%s: got %v, want %v", test.change, i.Unavailability, want.Value)
				}
			}
		}
		if !found {
			t.Errorf("%s is not proposed", test.change)
		}
	}
	u, _ := evaluate(t, load(t, "component host { fails every 20d repair 2d }\ncrew hands x 1 { repairs host }\nservice s { runs 2 of host x 4 }"), "s").Find(model.Unavailability)
	if math.Abs(u.Value-crewed(4)) > 1e-12 {
		t.Errorf("got %v, want %v", u.Value, crewed(4))
	}
}

// TestRemedies: what helps the measure that is required, and nothing where nothing does.
func TestRemedies(t *testing.T) {
	for _, test := range []struct {
		text, remedy string
		enough       bool
	}{
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 1y repair 3h  fails byzantine every 90d detect 4h repair 1h }\nservice s { needs a, b }\n" +
			"require s.wrong <= 0.1%", "halve the detection time of b", true}, // a second a is up more often while b is wrong
		{"component pg { fails every 50d repair 2h  fails silent every 1y detect 10m repair 1h }\nstandby db { pg x 2 detect 10s switch 20s }\n" +
			"require db.takeovers <= 3/y", "", false}, // one for each failure, however soon it is noticed
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 1y repair 3h }\nmaintenance patches { takes b every 1mo for 1h announced }\nservice s { needs a, b }\n" +
			"require s.planned <= 1h/y", "add a second b", true}, // a second a lets more of it count
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 90d repair 3h }\nservice s { needs a, b }\nrequire s.outages <= 5/y", "add a second a", true},
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 90d repair 9h }\nservice s { needs a, b }\nrequire s.mean_outage <= 3h", "halve the repair time of a", true},
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 90d repair 3h }\nservice s { needs a, b }\nrequire s.availability >= 99.8%", "add a second a", true},
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 90d repair 3h }\nservice s { runs a x 2 needs b }\nrequire s survives any component", "add a second b", true},
		{"component a { fails every 20d repair 3h }\ncomponent b { fails every 90d repair 3h }\nservice s { needs a, b }\nrequire s survives any component", "add a second a", false},
		{"domain zone[2] { fails every 1y repair 2h }\ncomponent a { fails every 20d repair 3h }\nstandby s { 2 of a x 3 in zone detect 10s switch 20s }\nrequire s survives any zone",
			"add one more s.a (4 instead of 3), in zone[2]", true},
	} {
		sys := load(t, test.text)
		w := &writing{T: t, text: test.text, target: sys.Targets[sys.Requirements[0].Target].Name, cache: new(analytic.Cache)}
		v := w.verdict(sys)
		if v.Status != model.Fail {
			t.Fatalf("%s\n%s", test.text, v.Status)
		}
		text := edit.New(name, []byte(test.text), dsl.Options{})
		text.Takeover = ""
		analytic.Advise(t.Context(), sys, []*model.Verdict{&v}, analytic.ExplainOptions{Text: text})
		got := ""
		if v.Remedy != nil {
			got = v.Remedy.String()
		}
		if got != test.remedy || v.Enough != test.enough {
			t.Errorf("%s\ngot %q, enough: %t; want %q, %t", test.text, got, v.Enough, test.remedy, test.enough)
		}
	}
}

// TestFewStates explains groups in common domains where so few states are followed that some failures of these are not among them.
func TestFewStates(t *testing.T) {
	text := "domain zone[2] { fails every 300d repair 3h }\ncomponent app { fails every 20d repair 2h }\ncomponent db in zone { fails silent every 60d detect 9m repair 2h }\n" +
		"standby g { 2 of db x 2 in zone detect 9s switch 30s }\nstandby h { 2 of db x 2 detect 9s switch 30s }\nsystem s = g else mix(60% h, 40% app)"
	exact, _ := evaluate(t, load(t, text), "s").Find(model.Unavailability)
	list, _, err := analytic.Explain(t.Context(), load(t, text), analytic.ExplainOptions{
		Options: analytic.Options{Targets: []string{"s"}, MaxStates: 200}, Advise: true, Text: edit.New(name, []byte(text), dsl.Options{}),
	})
	if err != nil {
		t.Fatal(err)
	}
	if u, _ := list[0].Find(model.Unavailability); u.Low > exact.High || u.High < exact.Low {
		t.Errorf("got %v to %v, want %v", u.Low, u.High, exact.Value)
	}
	for _, i := range list[0].Improvements {
		if i.Change == model.Perfect && i.Saved < 0 {
			t.Errorf("%s: saves %v", i, i.Saved)
		}
	}
}

func load(t *testing.T, text string) *model.System {
	t.Helper()
	sys, mistakes := dsl.Load(name, []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%s\n%v", text, mistakes)
	}
	return sys
}

func evaluate(t *testing.T, sys *model.System, target string) *model.Result {
	t.Helper()
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{target}})
	if err != nil {
		t.Fatal(err)
	}
	return &results[0]
}

// TestEditsLoad wants the edits of a change to leave a model, or to be none.
func TestEditsLoad(t *testing.T) {
	const part = "component a { fails every 20d repair 3h\n%s\n}\nsystem s = a"
	for written, every := range map[string]float64{
		"maintenance 1/month 5m": 2 * model.Month, "maintenance 3/y 5m": 2 * model.Year / 3, "maintenance weekly for 5m": 2 * model.Week,
		"maintenance sun 02:00 for 5m": 2 * model.Week, "maintenance every 10d for 5m": 20 * 86400,
	} {
		source := fmt.Sprintf(part, written)
		text := edit.New(name, []byte(source), dsl.Options{})
		edits := text.Edits(model.HalfOften, []model.Pos{load(t, source).Maintenances[0].Pos})
		if sys := text.Load(edits); sys == nil || math.Abs(sys.Maintenances[0].Every/every-1) > 1e-12 {
			t.Errorf("%s: half as often is not every %g s with %v", written, every, edits)
		}
	}
	const network = "component a { fails every 20d repair 3h }\ncomponent b { fails silent every 20d detect hb repair 3h }\n" +
		"network n { nodes a, b  delay 5ms  link a - b fails every 1y repair 1h }\ndetector hb { heartbeat 1s timeout 5s over n }\nsystem s = a reaches b over n"
	text, parts := edit.New(name, []byte(network), dsl.Options{}), load(t, network).Parts
	if edits := text.Edits(model.OneMore, []model.Pos{parts[0].Pos}); edits != nil {
		t.Errorf("a node of a network is doubled by %v", edits)
	}
	if edits := text.Edits(model.HalfDetect, []model.Pos{parts[1].Modes[0].Pos}); edits != nil {
		t.Errorf("a detector is halved by %v", edits)
	}
}
