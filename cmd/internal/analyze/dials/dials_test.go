package dials

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
)

// dialsIn returns the dials of a model, which may use the file team.nines, and the text that applies their edits.
func dialsIn(t *testing.T, source string, set map[string]string) ([]*Dial, *edit.Text) {
	t.Helper()
	const team = "param gap = 1d\ncomponent db { fails every 2y repair 1h loses data backup every gap restore 1h }\n"
	open := func(_, name string) (dsl.File, error) { return dsl.File{Name: name, Text: []byte(team)}, nil }
	opts := dsl.Options{Set: set, Open: open}
	sys, diagnostics := dsl.Load("m.nines", []byte(source), opts)
	if sys == nil {
		t.Fatal(source, diagnostics)
	}
	text := edit.New("m.nines", []byte(source), opts)
	text.Load(nil)
	return NewFinder("m.nines", dsl.Parse("m.nines", []byte(source)).Index(open), text, sys, set).All(), text
}

// TestEdits turns a dial to its first rung. Every rung must give a valid model.
func TestEdits(t *testing.T) {
	const (
		needsA = "\nservice top { needs a }"
		pod    = "component pod { fails every 30d repair 5m }\n"
	)
	for _, c := range []struct {
		source, what string
		set          map[string]string
		want         string // in the edited main file, or "" if there is no such dial
	}{
		{source: "component a { fails every 9d repair 1h30m }" + needsA, what: "repair", want: "repair 1h }"},
		{source: "component a { fails every 9d repair 2 hours }" + needsA, what: "repair", want: "repair 90m }"},
		{source: "service a { fails every 9d repair 20m travel 20m }", what: "repair", want: "repair 15m travel 20m"},
		{source: "service a { fails every 9d repair rate 0.5/h }", what: "repair"},
		{source: "component a { fails every 9d repair 4h / 2 }" + needsA, what: "repair", want: "repair 90m }"},
		{
			source: "component a { fails every 9d repair lognormal(median 2h, sigma 1) }" + needsA,
			what:   "repair", want: "lognormal(median 90m, sigma 1)",
		},
		{
			source: "component a { fails every 9d repair lognormal(median 2h, p99 8h) }" + needsA,
			what:   "repair", want: "lognormal(median 90m, p99 6h)",
		},
		{source: "component a, b { fails every 9d }\nstandby top { a, b  cold }", what: "number of b", want: "{ a, b x 2  cold }"},
		{source: "component a, b { fails every 9d }\nstandby top { a, b  cold }", what: "number of a"},
		{source: "component a, b { fails every 9d }\ncomponent c[2] { fails every 9d }\nstandby top { 2 of (a, b, c)  cold }", what: "number of", want: "c[3]"},
		{source: "component c[2] { fails every 9d }\nstandby top { c  cold }", what: "number of", want: "c[3]"},
		{source: "component a { fails every 9d }\ncomponent c[2] { fails every 9d }\nstandby top { a, c[1]  cold }", what: "number of"},

		// A param changes in its declaration only if nothing else depends on it.
		{source: "param r = 2h\ncomponent a { fails every 9d repair r }" + needsA, what: "repair", want: "param r = 90m\n"},
		{source: "param r = 2h (1h to 8h)\ncomponent a { fails every 9d repair r }" + needsA, what: "repair", want: "90m (45m to 6h)"},
		{source: "param r = 2h\ncomponent a { fails every 90 * r repair r }" + needsA, what: "repair", want: "repair min(r, 90m)"},
		{
			source: "param r = 2h\nscenario \"slow\" { r = 3h }\ncomponent a { fails every 9d repair r }" + needsA,
			what:   "repair", want: "repair min(r, 90m)",
		},
		{
			source: "param r = 2h\ncomponent a { fails every 9d repair r }" + needsA, set: map[string]string{"r": "1h"},
			what: "repair", want: "repair min(r, 45m)",
		},
		{
			source: "domain z[2] { fails every 5y repair 1h\nparam r = 2h\ncomponent a { fails every 9d repair r } }\n" +
				"set z[2].r = 1h\nsystem top = any of z.a",
			what: "repair", want: "repair min(r, 90m)",
		},
		{source: "use \"team.nines\" as t { gap = 12h }\nservice top { needs t.db }", what: "backup", want: "{ gap = 8h }"},
		{source: "use \"team.nines\" as t\nservice top { needs t.db }", what: "backup", want: "set t.gap = 12h\nuse"},
		{source: "use \"team.nines\" as t\nset t.gap = 6h\nservice top { needs t.db }", what: "backup", want: "set t.gap = 4h"},
		{
			source: "use \"team.nines\" as t { gap = 12h }\nuse \"team.nines\" as u { gap = 2h }\nservice top { needs t.db, u.db }",
			what:   "backup", want: "as t { gap = 8h }\nuse \"team.nines\" as u { gap = 2h }",
		},

		// Shares and replicas.
		{source: pod + "standby a { pod x 2 switch 1m succeeds 90% else 1h }" + needsA, what: "share", want: "succeeds 95%"},
		{source: pod + "store a { pod x 2 read 1 write 2 }" + needsA, what: "number", want: "pod x 3 read 2 write 2"},
		{source: pod + "service a { runs pod x 1 }", what: "number", want: "pod x 2"},
		{source: pod + "service a { runs 2 of pod replicas 3 }", what: "number", want: "replicas 4"},
		{source: "component pod[3] { fails every 30d repair 5m }\nsystem a = 2 of pod", what: "number", want: "pod[4]"},
		{source: "component pod { fails every 30d repair 5m replicas 1 }\nservice a { runs pod }", what: "number", want: "replicas 2"},
		{source: "component pod { fails every 30d repair 5m replicas 3 }\nquorum a { pod }" + needsA, what: "number", want: "replicas 4"},
		{source: "component pod[3] { fails every 30d repair 5m }\nsystem a = all of pod", what: "number"},
		{source: pod + "store a { pod x 1 read 1 write 1 }" + needsA, what: "number"},
		{source: pod + "service a { needs all of pod x 2 }", what: "number"},

		// The numbers of domains and providers stay.
		{source: "domain a { fails every 9d repair 2h }" + needsA, what: "repair"},
		{source: "external a { availability 99% repair 1h answers in 90ms }" + needsA, what: "latency"},
		{source: "component cdn { fails every 9d repair 2h }\nservice top { needs cdn }", what: "repair"},
		{source: "param r = 2h  # [provider] a guess\ncomponent a { fails every 9d repair r }" + needsA, what: "repair"},
		{source: pod + "service a { runs pod  maintenance sun 02:00-04:00 }", what: "time between maintenance"},
		{source: pod + "service a { runs pod  maintenance sun 02:00-04:00 }", what: "maintenance time"},
	} {
		all, text := dialsIn(t, c.source, c.set)
		i := slices.IndexFunc(all, func(d *Dial) bool { return strings.HasPrefix(d.What, c.what) })
		if i < 0 || c.want == "" {
			if i >= 0 || c.want != "" {
				t.Errorf("%s\nhas the dial %q: %v", c.source, c.what, i >= 0)
			}
			continue
		}
		if got := string(text.Apply(all[i].Rungs[0].Edits)["m.nines"]); !strings.Contains(got, c.want) {
			t.Errorf("got\n%s\nwant %q", got, c.want)
		}
		for _, r := range all[i].Rungs {
			if text.Load(r.Edits) == nil {
				t.Errorf("%s\nis not valid with %s", c.source, r.To.Source)
			}
		}
	}
}

// TestOneSpareStays checks the fewest replicas that each kind of group may be left with.
func TestOneSpareStays(t *testing.T) {
	for group, want := range map[string]string{
		"service a { runs pod x 7 }":         "2",
		"service a { runs 4 of pod x 7 }":    "5",
		"quorum a { pod x 7 }":               "3",
		"store a { pod x 7 read 4 write 4 }": "",
	} {
		all, _ := dialsIn(t, "component pod { fails every 30d repair 5m }\n"+group, nil)
		got := ""
		for _, d := range all {
			if d.Removes {
				got = d.Rungs[len(d.Rungs)-1].To.Source
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", group, got, want)
		}
	}
}

// TestTimesAreShortened checks that no dial lengthens a time for which requests fail.
func TestTimesAreShortened(t *testing.T) {
	all, _ := dialsIn(t, `component pg { fails silent every 90d detect 1h repair 4h }
		component etcd { fails every 90d repair 1h }
		standby db { pg x 2  detect 5m  switch 10m  succeeds 90% else 2h  serves 50% for 1h }
		quorum config { etcd x 3  elect 1m }
		service shop { needs db recovers in 20m  needs config  deploys 1/d bad 5% detect 20m rollback 30m }`, nil)
	for _, k := range []Kind{
		failureDetection, repair, detection, switchTime, manualFailover, reducedService, election, recovery, deployDetection, rollback,
	} {
		i := slices.IndexFunc(all, func(d *Dial) bool { return d.What == k.What })
		if i < 0 || len(all[i].Rungs) == 0 || slices.ContainsFunc(all[i].Rungs, func(r Rung) bool { return r.Raises }) {
			t.Errorf("no dial lowers the %s its owner", k.What)
		}
	}
}

// TestOwnersOfInheritedClause checks that a dial belongs to the services that have its clause, and not to their template.
func TestOwnersOfInheritedClause(t *testing.T) {
	const (
		deploys = "deploys 1/d bad 5% detect 20m rollback 30m"
		heirs   = "\nservice a like base\nservice b like a\nservice c like base { no deploys }\nservice d like c"
	)
	for source, want := range map[string]string{
		"template base { availability 99%  " + deploys + " }" + heirs:                             "a b",
		"template base {\n  availability 99.99999999999% repair 1h\n" + deploys + "\n}" + heirs:   "a b",
		"service base { " + deploys + "  availability 99% }" + heirs:                              "base a b",
		"template base { " + deploys + "  availability 99% }\nservice c like base { no deploys }": "base",
	} {
		all, _ := dialsIn(t, source, nil)
		i := slices.IndexFunc(all, func(d *Dial) bool { return d.What == rollback.What })
		if i < 0 {
			t.Errorf("%s\nhas no dial", source)
		} else if got := strings.Join(all[i].Owners, " "); got != want {
			t.Errorf("%s\ngot %q, want %q", source, got, want)
		}
	}
}

// TestImportedReplicaGrowsBySetting has a single replica whose second one would change more than the count.
func TestImportedReplicaGrowsBySetting(t *testing.T) {
	const source = "component pod { fails every 30d repair 5m }\nservice a { runs pod x 1 }\n"
	const advice = "# [advice: a] replicas: 2; ; one_more; a: runs pod x 1 -> runs pod x 2\n"
	for comment, want := range map[string]bool{"": true, advice: false} {
		all, _ := dialsIn(t, source+comment, nil)
		if got := slices.ContainsFunc(all, func(d *Dial) bool { return d.Stride > 0 }); got != want {
			t.Errorf("%q: got %v", comment, got)
		}
	}
}

// TestReachOfDials checks the last rung of times and shares that are far above their floors.
func TestReachOfDials(t *testing.T) {
	all, _ := dialsIn(t, `component pg { fails every 90d repair 4h }
		standby db { pg x 2  detect 30m  switch 30m  succeeds 90% else 8h }
		service api { errors 1%  answers in 500ms }
		service shop { needs db  calls api timeout 1s }`, nil)
	for _, c := range []struct {
		kind Kind
		want string
	}{{detection, "1m"}, {switchTime, "1m"}, {manualFailover, "1h"}, {failedRequests, "0.1%"}, {latency, "100ms"}} {
		i := slices.IndexFunc(all, func(d *Dial) bool { return d.What == c.kind.What && d.cause == c.kind.cause })
		if i < 0 {
			t.Errorf("there is no %s anything", c.kind.What)
		} else if got := all[i].Rungs[len(all[i].Rungs)-1].To.Source; got != c.want {
			t.Errorf("%s: got %s, want %s", c.kind.What, got, c.want)
		}
	}
}
