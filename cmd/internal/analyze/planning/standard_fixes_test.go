package planning

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

const oneZone = `domain az { fails every 2y repair 4h }
component web { fails every 30d repair 10m }
component db in az { fails every 180d repair 1h }
`

// TestSecondDomain expects one step for each way to write a service in one failure domain, and the model that a user would
// write by hand.
func TestSecondDomain(t *testing.T) {
	const pair = "standby db-pair { db x 2 in (az, other-az) hot switch 30s }"
	for _, c := range []struct {
		design, want string
		lines        []string
	}{{
		design: oneZone + "service shop { runs web x 3 in az  needs db }",
		want:   "spread shop over a second zone, with a spare for db",
		lines:  []string{"domain other-az { fails every 2y repair 4h }", pair, "runs web x 3 in (az, other-az)"},
	}, {
		design: oneZone + "service shop in az { runs web  needs db }",
		want:   "add spares for db and shop in a second zone",
		lines:  []string{pair, "service shop { runs web x 2 in (az, other-az)"},
	}, {
		design: oneZone + "service shop \"Shop\" in az { runs web x 2 }\ndomain other-az { fails every 1y repair 1h }",
		want:   "spread shop over a second zone",
		lines:  []string{`service shop "Shop" { runs web x 2 in (az, other-az2) }`},
	}, {
		design: "rack east { fails every 2y repair 4h }\ncomponent db in east { fails every 10y repair 1h }\nservice shop { needs db }",
		want:   "add a spare for db in a second rack",
		lines:  []string{"db x 2 in (east, other-east)"},
	}, {
		design: "domain paris, lyon { fails every 2y repair 4h }\ncomponent db in paris { fails every 1y repair 1h }\n" +
			"component a in paris { fails every 1y repair 1h }\ncomponent b in paris { fails every 1y repair 1h }\n" +
			"service shop { needs db, any of (a, b) }",
		want:  "spread b over a second failure domain like paris, lyon, with a spare for db",
		lines: []string{"component b in lyon", "db x 2 in (paris, lyon)"},
	}, {
		design: strings.Replace(oneZone, "web {", "web[2] in az {", 1) + "service shop { needs any of web, db }",
		want:   "spread web over a second zone, with a spare for db",
		lines:  []string{"component web in az {", "any of web x 2 in (az, other-az), db-pair"},
	}, {
		design: oneZone + "component a, b in az { fails every 1y repair 1h }\nstandby queue { a, b switch 30s }\n" +
			"service shop { runs web in az  needs queue }",
		want:  "spread b over a second zone, with a spare for shop",
		lines: []string{"component a in az {", "component b in other-az { fails every 1y repair 1h }"},
	}, {
		design: oneZone + "service shop { runs web in az  needs db }\nservice admin like shop",
		want:   "add spares for db, shop and admin in a second zone",
	}, {
		design: oneZone + "component a, b in az { fails every 1y repair 1h }\nservice shop { needs any of (b, a) }",
		want:   "spread a over a second zone",
		lines:  []string{"component b in az {", "component a in other-az {"},
	}, {
		design: strings.NewReplacer("domain az", "domain zone[3]", "in az", "in zone[1]").Replace(oneZone +
			"service shop { runs web x 3 in az  needs db }"),
		want:  "spread shop over every zone, with a spare for db",
		lines: []string{"runs web x 3 in zone ", "db x 2 in zone hot"},
	}} {
		found := planOf(t, c.design+"\nslo shop 99.995%\n", Options{Scope: Reachable})
		if got := actionsOf(found.Whole.Changes); got != c.want || found.Status != model.Pass {
			t.Errorf("got %q with the status %s, want %q", got, found.Status, c.want)
			continue
		}
		saved, _, _ := found.Save(load.Stdin, true /* isStream */)
		for _, line := range c.lines {
			if !strings.Contains(string(saved), line) {
				t.Errorf("%s: the plan lacks %q:\n%s", c.want, line, saved)
			}
		}
		if step := found.Whole.Changes[0]; (step.Takeover == 30) != strings.Contains(string(saved), "-pair") {
			t.Errorf("%s: got the failover time %v", c.want, step.Takeover)
		}
	}
}

func TestNoSecondDomain(t *testing.T) {
	array := strings.Replace(oneZone, "web {", "web[2] in az {", 1)
	for why, design := range map[string]string{
		"a majority of three goes down with one of two zones": oneZone + "quorum etcd { web x 3 in az }\nservice shop { needs db, etcd }",
		"the spare would take a second provider":              oneZone + "external pay in az { availability 99.9% }\nservice shop { needs db, pay }",
		"a component with only an availability is bought":     oneZone + "component pay in az { availability 99.9% repair 1h }\nservice shop { needs db, pay }",
		"each service would get its own array":                array + "service shop { needs any of web, db }\nservice admin like shop",
		"a comment would be lost": oneZone + "component a, # first\n b in az { fails every 1y repair 1h }\n" +
			"service shop { needs any of (a, b), db }",
	} {
		found := planOf(t, design+"\nslo shop 99.995%", Options{Scope: Reachable})
		if got := actionsOf(found.Whole.Changes); found.Status == model.Pass || strings.Contains(got, "second zone") {
			t.Errorf("%s, but got %q with the status %s", why, got, found.Status)
		}
	}
}

// TestCopyOfEachShard compares the plan with the formula for independent pairs that need no failover.
func TestCopyOfEachShard(t *testing.T) {
	for _, clause := range []string{"needs", "runs"} {
		text := "component shard { availability 99.9% }\nservice search { " + clause + " all of shard x 20 }\nslo search 99.99%"
		found := planOf(t, text, Options{Scope: Reachable, Effects: true})
		got := actionsOf(found.Whole.Changes)
		want := -math.Expm1(20 * math.Log1p(-1e-6))
		if got != "give each search.shard its own copy (40 instead of 20)" || math.Abs(found.Whole.Effects[0].After.Value/want-1) > 1e-9 {
			t.Errorf("%s: got %q with the unavailability %g, want %g", clause, got, found.Whole.Effects[0].After.Value, want)
		}
	}
}

// The copies of shards stay in the zones of the model, and get no dependency of their own.
func TestCopiesShareWhatShardsShare(t *testing.T) {
	const zones = "domain zone[3] { availability 99.99% }\ncomponent shard in zone { availability 99% }\n"
	found := planOf(t, zones+"service search { needs all of shard x 6 }\nservice admin like search\nslo search 99.9%",
		Options{Scope: Reachable, Effects: true})
	want := 1 - math.Pow(0.9999, 3)*math.Pow(1-1e-4, 6)
	got := actionsOf(found.Whole.Changes)
	if down := found.Whole.Effects[0].After.Value; !strings.HasSuffix(got, "(24 instead of 12)") || math.Abs(down/want-1) > 1e-9 {
		t.Errorf("got %q with the unavailability %g, want %g", got, down, want)
	}
	found = planOf(t, "component san { availability 99.999% }\ncomponent shard { needs san  fails every 60d repair 1h }\n"+
		"service search { needs all of shard x 4 }\nslo search 99.99%", Options{Scope: Reachable})
	if got := actionsOf(found.Whole.Changes); strings.Contains(got, "own copy") {
		t.Errorf("got %q, which would copy san too", got)
	}
}

func TestPlanNamesEachSpareOnce(t *testing.T) {
	found := planOf(t, oneZone+"service shop { runs web x 2 in az  needs db }\nservice jobs { runs web in az  needs db }\n"+
		"slo shop 99.99%\nslo jobs 99.99%", Options{Scope: Reachable})
	if got := actionsOf(found.Whole.Changes); found.Status != model.Pass || strings.Count(got, "db") != 1 {
		t.Errorf("got %q with the status %s", got, found.Status)
	}
}

// If a vendor uses the whole budget, no number of replicas beside it is a plan, however little they are down.
func TestNoPlanByRounding(t *testing.T) {
	for _, repair := range []string{"10h", "10m", "1s"} {
		text := fmt.Sprintf("component app { fails every 30d repair %s }\ncomponent gateway { availability 99.99%% repair 20m }\n"+
			"service shop { runs app  needs gateway }\nslo shop 99.99%%", repair)
		found := planOf(t, text, Options{Scope: Reachable})
		if got := actionsOf(found.Whole.Changes); found.Status != model.Pass || !strings.Contains(got, "instance of gateway") {
			t.Errorf("repair %s: got %q with the status %s", repair, got, found.Status)
		}
		if kept := planOf(t, text, Options{Scope: Reachable, Keep: []string{"gateway"}}); kept.Status != model.Fail {
			t.Errorf("repair %s: %q meets the SLO without a change of the gateway", repair, actionsOf(kept.Whole.Changes))
		}
	}
}

func TestExactEqualityIsEnough(t *testing.T) {
	const gateway = "component gateway { availability 99.99% repair 20m }\n"
	for _, c := range []struct {
		text, want string
		soften     []Softening
	}{
		{text: "component app { availability 99% }\nservice shop { runs app }", want: "add a second shop.app"},
		{
			text:   gateway + "component ads { availability 99% repair 1h }\nservice shop { needs gateway, ads }",
			soften: []Softening{{Name: "ads"}},
			want:   "make ads optional",
		},
		{ // The first SLO passes by the tolerance of `check`, before and after the plan.
			text: gateway + "component app { fails every 30d repair 10m }\nservice shop { runs app x 6  needs gateway }\n" +
				"service admin { runs app }\nslo admin 99.99%",
			want: "add a second admin.app",
		},
	} {
		found := planOf(t, c.text+"\nslo shop 99.99%", Options{Scope: All, Soften: c.soften})
		if got := actionsOf(found.Whole.Changes); got != c.want || found.Status != model.Pass {
			t.Errorf("got %q with the status %s, want %q", got, found.Status, c.want)
		}
	}
}

func TestStepNamesHeirs(t *testing.T) {
	found := planOf(t, `template base { deploys 1/d bad 5% detect 20m rollback 0s hits 10% }
		service cart like base
		service orders like cart
		service legacy like base { no deploys  availability 99.9999% }
		slo cart 99.995%`, Options{Scope: Reachable})
	if got := actionsOf(found.Whole.Changes); !strings.Contains(got, " of cart and orders from ") {
		t.Errorf("got %q", got)
	}
}
