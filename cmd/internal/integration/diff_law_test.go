package integration_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// This file tests a law of the gate: its outcome depends on what a change does to the design, and on nothing else.

// A form is one way to write a piece of a design: a clause of a service, and the declarations that it needs.
type form struct{ clause, declarations string }

// A twoForms holds the forms of a piece before and after an edit.
type twoForms struct {
	name     string
	old, new form
}

func inAPI(clauses, declarations string) form {
	return form{clause: "needs api", declarations: declarations + "\nservice api { " + clauses + " }"}
}

// harmfulEdits returns edits that add a single point of failure. By rate times duration, each old form has less than 130
// minutes of downtime per year, and each new one more than 330.
func harmfulEdits(r *rand.Rand) []twoForms {
	days, minutes := 20+r.IntN(11), 45+r.IntN(46)
	component := func(names string, repair int) string {
		return fmt.Sprintf("component %s { fails every %dd repair %dm }\n", names, days, repair)
	}
	vm, quick, box := component("vm", minutes), component("vm", 1), component("box", minutes)
	const (
		sound = "component vm { fails every 5y repair 5m }\n"
		shard = "component vm { fails every 73d repair 6m }\n"
		own   = "fails every 5y repair 5m"
	)
	rack := fmt.Sprintf("domain rack[3] { fails every %dd repair %dm }", days, minutes)
	standby := func(name, member, failover string) form {
		group := fmt.Sprintf("standby %s { %s x 3 switch %s }", name, member, failover)
		return form{clause: "needs " + name, declarations: component(member, 480) + group}
	}
	return []twoForms{
		{"only server swapped", inAPI("runs vm x 1", quick), inAPI("runs box x 1", box)},
		{"more servers needed", form{"needs all of vm x 2", shard}, form{"needs all of vm x 20", shard}},
		{"bad deploys", inAPI(own, ""), inAPI(own+" deploys 10/w bad 5% detect 10m rollback 10m", "")},
		{"maintenance", inAPI(own, ""), inAPI(own+" maintenance every 1mo for 1h", "")},
		{"dependency added", form{}, form{"needs vm", vm}},
		{"optional needed", form{"optional vm", vm}, form{"needs vm", vm}},
		{"one replica left", inAPI("runs vm x 3", vm), inAPI("runs vm x 1", vm)},
		{"one rack", inAPI("runs vm x 3 in rack", sound+rack), inAPI("runs vm x 3 in rack[1]", sound+rack)},
		{"more requests", form{"needs vm hits 5%", vm}, form{"needs vm", vm}},
		{"component swapped", form{"needs vm", quick}, form{"needs box", box}},
		{"swapped for three", form{"needs vm", quick}, inAPI("needs a, b, c", component("a, b, c", minutes))},
		{"standby swapped", standby("db", "vm", "30s"), standby("ledger", "box", fmt.Sprint(minutes, "m"))},
		{"standby dropped", standby("db", "vm", "30s"), form{"needs vm", component("vm", 480)}},
		{"tolerance lost", form{"needs vm tolerates 12h", vm}, form{"needs box", component("box", minutes-5)}},
		{"recovery gained", form{"needs vm", component("vm", 2)}, form{"needs box recovers in 1h", component("box", 1)}},
	}
}

// harmlessEdits returns other ways to write a design, and replicas that add no downtime.
func harmlessEdits(r *rand.Rand) []twoForms {
	failure := fmt.Sprintf(" { fails every %dd repair %dm }\n", 60+r.IntN(140), 2+r.IntN(8))
	vm, box := "component vm"+failure, "component box"+failure
	one := form{"needs vm", vm}
	const hall = "domain hall[3] { fails every 20y repair 1h }"
	return []twoForms{
		{"own service", one, inAPI("needs vm", vm)},
		{"only server", one, inAPI("runs box x 1", box)},
		{"title", one, form{"needs vm", `component vm "Server"` + failure}},
		{"equal hall", form{"needs vm in hall[1]", vm + hall}, form{"needs vm in hall[2]", vm + hall}},
		{"cells", one, form{"needs mix(vm x 4)", vm}},
		{"larger pool", inAPI("runs vm x 3"+podCheck, vm), inAPI(fmt.Sprint("runs vm x ", 4+r.IntN(5), podCheck), vm)},
	}
}

// A setting is the design around a piece.
type setting struct{ lb, lbRepair, clauses, declarations string }

// simulatedSetting has dependencies that the solver cannot explain.
var simulatedSetting = setting{
	lb:           "lb",
	lbRepair:     "10m",
	clauses:      "needs tape recovers in 2m, log tolerates 1m recovers in 1m",
	declarations: "component tape, log { fails every 2y repair 4m }",
}

func (s setting) around(piece form, slo string) string {
	return strings.Join([]string{
		"domain zone[3] { fails every 6y repair 1h }",
		"component pod { fails every 30d repair 2m }",
		"component " + s.lb + " { fails every 1y repair " + s.lbRepair + " }",
		s.declarations, piece.declarations,
		"service shop { runs pod x 3 in zone needs " + s.lb, s.clauses, piece.clause, "}",
		slo,
	}, "\n")
}

// distractions returns the settings of both versions, with an edit that must not change the outcome of a condition.
func distractions(condition string) [][2]setting {
	plain := setting{lb: "lb", lbRepair: "10m"}
	with := func(clauses, declarations string) setting {
		return setting{lb: "lb", lbRepair: "10m", clauses: clauses, declarations: declarations}
	}
	all := [][2]setting{
		{plain, plain},
		{plain, with("", "service batch { runs pod x 2 in zone health check every 60s fall 5 }")},
		{plain, {lb: "edge", lbRepair: "10m"}},
		{with("hours mon-fri 08:00-18:00", ""), with("hours mon-fri 09:00-17:00", "")},
	}
	if condition == single {
		slow := setting{lb: "lb", lbRepair: "3d"}
		all = append(all, [][2]setting{{plain, slow}, {slow, plain}, {simulatedSetting, simulatedSetting}}...)
	}
	return all
}

// gateCode returns the exit code of diff for one condition. The test must be in a folder of its own.
func gateCode(t *testing.T, old, changed, condition string) int {
	t.Helper()
	for file, text := range map[string]string{"old.nines": old, "new.nines": changed} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	code, _, _ := run("diff", "old.nines", "new.nines", "--fail-if", condition)
	return code
}

// TestGateJudgesOnlyTheDesign rejects each harmful edit, and passes its reversal and each harmless one.
func TestGateJudgesOnlyTheDesign(t *testing.T) {
	t.Chdir(t.TempDir())
	slos := map[string]string{breaks: "slo shop 99.96%", worsens: "slo shop 99.9999%"} // 210 minutes; out of reach
	for seed := range modeltest.Sample(1, 3) {
		r := rand.New(rand.NewPCG(uint64(seed), 7))
		expect := func(t *testing.T, name string, old, changed form, codes ...int) {
			conditions := []string{single, pick(r, "availability drops 10m/y", breaks, worsens)}
			for t, condition := range modeltest.Rows(t, 1, conditions) {
				choices := distractions(condition)
				settings := choices[r.IntN(modeltest.Cases(2, len(choices)))]
				was, is := settings[0].around(old, slos[condition]), settings[1].around(changed, slos[condition])
				if code := gateCode(t, was, is, condition); !slices.Contains(codes, code) {
					t.Errorf("%s, %s: exit code %d, want %v\nold:\n%s\nnew:\n%s", name, condition, code, codes, was, is)
				}
			}
		}
		harmful, harmless := harmfulEdits(r), harmlessEdits(r)
		for t, e := range modeltest.Rows(t, 1, harmful) {
			expect(t, e.name, e.old, e.new, 1, 3)
			expect(t, e.name+", undone", e.new, e.old, 0)
		}
		for t, e := range modeltest.Rows(t, 1, harmless) {
			expect(t, e.name, e.old, e.new, 0)
		}
	}
}

// TestSwapsArePricedInEveryModel swaps a dependency for a worse one and back, where the solver has no probabilities.
func TestSwapsArePricedInEveryModel(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const worn = "{ fails every weibull(shape 2, scale 120d) repair lognormal(median 30m, p99 4h) }\n"
	edits := append(harmfulEdits(rand.New(rand.NewPCG(1, 1)))[9:], []twoForms{
		{
			"aging standby",
			form{"needs db", "component pg " + worn + "standby db { pg x 2 cold switch 30s }"},
			form{"needs ledger", "component my " + worn + "standby ledger { my x 2 cold switch 1h }"},
		},
		{
			"office hours",
			form{"needs vm", "component vm { fails every 30d repair 10m }"},
			form{"needs box", "component box { fails every 40d repair 10m during mon-fri 09:00-17:00 }"},
		},
		{
			"no repair",
			form{"needs vm", "component vm { fails every 100y }"},
			form{"needs box", "component box { fails every 1y }"},
		},
	}...)
	for _, e := range edits {
		better, worse := simulatedSetting.around(e.old, ""), simulatedSetting.around(e.new, "")
		expectCondition(t, better, worse, single, true)
		expectCondition(t, worse, better, single, false)
	}
}

// TestSwapsCountHiddenCauses swaps a dependency for one that fails less, but has more downtime for another reason.
func TestSwapsCountHiddenCauses(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const box = "component box { fails every 40d repair 5m %s }\n"
	plain := fmt.Sprintf(box, "")
	vm := form{"needs vm", "component vm { fails every 30d repair 10m }"}
	const job = "component job { fails every 3d repair 1d }\nservice batch { needs job }\n"
	solved, slow := setting{lb: "lb", lbRepair: "10m"}, setting{lb: "lb", lbRepair: "3d"}
	for _, declarations := range []string{
		fmt.Sprintf(box, "errors 1%"),
		fmt.Sprintf(box, "needs reg to start") + "component reg { fails every 10d repair 2d }",
		plain + "maintenance patches { takes box every 1w for 1h }",
		plain + "crew ops x 1 { repairs box, job }",
	} {
		for _, s := range [][2]setting{{solved, solved}, {solved, slow}, {simulatedSetting, simulatedSetting}} {
			better, worse := s[0].around(vm, job), s[1].around(form{"needs box", declarations}, job)
			expectCondition(t, better, worse, single, true)
			expectCondition(t, worse, better, single, false)
		}
	}
}

// TestSwapsAreNotPaidByOthers swaps a dependency with a small hidden cause for a worse one, beside a faster repair.
func TestSwapsAreNotPaidByOthers(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const box = "component box { fails every 1y repair 5m %s }\n"
	worse := setting{lb: "lb", lbRepair: "10m"}.around(form{"needs vm", "component vm { fails every 30d repair 1h }"}, "")
	for _, declarations := range []string{
		fmt.Sprintf(box, "errors 0.001%"),
		fmt.Sprintf(box, "needs reg to start") + "component reg { fails every 1y repair 1h }",
		fmt.Sprintf(box, "") + "maintenance patches { takes box every 1w for 1h announced }",
	} {
		expectCondition(t, setting{lb: "lb", lbRepair: "3d"}.around(form{"needs box", declarations}, ""), worse, single, true)
	}
}

// TestSwapsWithErrorsAreJudgedAlone swaps a server for a worse one, while something unrelated improves far more.
func TestSwapsWithErrorsAreJudgedAlone(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const vm, box = "component vm { fails every 30d repair %s }\n", "component box { fails every 30d repair %s }\n"
	for _, other := range []struct{ needs, bad, good string }{
		{"dns", "component dns { fails every 30d repair 1m errors 3% }", "component dns { fails every 30d repair 1m }"},
		{"any of web x 2", "component web { fails every 10d repair 2d }", "component web { fails every 10d repair 1h }"},
	} {
		for _, server := range [][2]string{{"1h errors 0.001%", "10h"}, {"1h", "10m errors 1%"}} {
			for _, use := range []string{"runs %s x 1", "needs %s"} {
				shop := "\nservice shop { " + use + " needs " + other.needs + " }"
				better := fmt.Sprintf(vm, server[0]) + other.bad + fmt.Sprintf(shop, "vm")
				worse := fmt.Sprintf(box, server[1]) + other.good + fmt.Sprintf(shop, "box")
				expectCondition(t, better, worse, single, true)
				expectCondition(t, worse, better, single, false)
			}
		}
	}

	// Errors count only as far as they get past retries.
	const retried = "service shop { calls %s retry 2 }"
	slow := fmt.Sprintf(vm, "1h errors 0.001%") + fmt.Sprintf(retried, "vm")
	expectCondition(t, slow, fmt.Sprintf(box, "10m errors 1%")+fmt.Sprintf(retried, "box"), single, false)

	// Errors that move to redundant replicas of the new dependency are not saved.
	lossy := fmt.Sprintf(vm, "1h errors 1%")
	moved := lossy + fmt.Sprintf(box, "10h") + "service api { runs vm x 2 needs box }\nservice shop { needs api }"
	expectCondition(t, lossy+"service shop { needs vm }", moved, single, true)
}

// TestMaskedErrorsPayNothing swaps a dependency whose errors reach few requests for one with far more downtime.
func TestMaskedErrorsPayNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	const parts = "component pg { fails every 100d repair 1h }\ncomponent c { fails every 100d repair 1m errors 2% }\n"
	const worse = "component my { fails every 100d repair 20h }\nservice shop { needs my }"
	uses := []string{"runs c x 3 retry 2", "needs c else pg", "needs c hits 1%", "needs mix(1% c, 99% pg)", "needs any of c x 2"}
	for t, use := range modeltest.Rows(t, 1, uses) {
		better := parts + "service data { needs pg " + use + " }\nservice shop { needs data }"
		expectCondition(t, better, worse, single, true)
		expectCondition(t, worse, better, single, false)
	}
}

// TestUnlikeMembersCountInFull swaps a service for a standby whose worse member is nearly always active.
func TestUnlikeMembersCountInFull(t *testing.T) {
	t.Chdir(t.TempDir())
	const parts = `
		component p { fails every 100d repair 6h }
		component q { fails every 100d repair 10h }
		component flaky { fails every 10d repair 1m }
		component solid { fails every 10y repair 1m }`
	const plain = parts + `
		service o { needs solid needs p hits 10% up at 50% }
		service shop { needs o }`
	const standby = parts + `
		service a { needs flaky up at 50% }
		service b { needs solid needs q hits 10% up at 50% }
		standby site { a, b switch 1s }
		service shop { needs site }`
	expectCondition(t, plain, standby, single, true)
}

// TestSwapsArePaidByMaintenance swaps a server for one with slower repairs, whose maintenance ends with it.
func TestSwapsArePaidByMaintenance(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const box = "component box { fails every 30d repair 2h }\nservice shop { runs box x 1 }"
	for _, design := range []string{
		"component vm { fails every 30d repair 1h maintenance %s }\nservice shop { runs vm x 1 }",
		"component vm { fails every 30d repair 1h }\nservice shop { runs vm x 1 maintenance %s }",
		"component vm { fails every 30d repair 1h }\nservice shop { runs vm x 1 }\nmaintenance patches { takes shop %s }",
	} {
		expectCondition(t, fmt.Sprintf(design, "every 1w for 2h"), box, single, false)
		expectCondition(t, fmt.Sprintf(design, "every 1w for 1m"), box, single, true)
		expectCondition(t, fmt.Sprintf(design, "every 1w for 2h announced"), box, single, true)
	}
}

// TestRearrangedSinglePoints moves and divides a database, while a health check makes each zone a brief single point.
func TestRearrangedSinglePoints(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	design := func(db string) string {
		return "domain zone[3] { fails every 5y repair 2h }\n" + twoPods + postgres + "crew ops x 1 { repairs pg }\n" +
			"service shop { runs pod x 2 in zone health check every 30s fall 3 needs " + db + " }"
	}
	old := design("pg in zone[1]")
	for _, db := range []string{"pg in zone[2]", "pg in zone[3]", "mix(pg x 3 in zone)"} {
		expectCondition(t, old, design(db), single, false)
	}
	expectCondition(t, design("pg"), design("mix(pg x 4)"), single, false)
	expectCondition(t, old, strings.Replace(design("pg in zone[3]"), "every 5y", "every 4y", 1), single, false)
	expectCondition(t, old, design("all of pg x 2 in zone"), single, true)
}

// TestSwapsBetweenFilesArePriced swaps a component for a worse one with the same name in another file.
func TestSwapsBetweenFilesArePriced(t *testing.T) {
	t.Chdir(t.TempDir())
	for team, repair := range map[string]string{"good": "5m", "bad": "5h"} {
		if err := os.WriteFile(team+".nines", []byte("component db { fails every 30d repair "+repair+" }"), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	design := func(team string) string {
		return "use \"good.nines\" as good\nuse \"bad.nines\" as bad\nservice shop { needs " + team + ".db }"
	}
	expectCondition(t, design("good"), design("bad"), single, true)
	expectCondition(t, design("bad"), design("good"), single, false)
}

// TestFailoverMayReplaceOutage allows one failover in place of a whole outage, however slow it is.
func TestFailoverMayReplaceOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		alone = postgres + "service shop { needs pg }"
		slow  = postgres + "standby db { pg x 2 switch 3h }\n"
	)
	expectCondition(t, alone, slow+plainShop, single, false)
	expectCondition(t, alone, slow+"standby queue { pg x 2 switch 3h }\nservice shop { needs db, queue }", single, true)
}

// TestReplicaMayEnterAnotherZone adds replicas in other zones, while a database keeps the first zone a single point.
func TestReplicaMayEnterAnotherZone(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	design := func(pods int) string {
		return "domain zone[3] { fails every 5y repair 3h }\n" + twoPods + goodDB +
			fmt.Sprintf("service shop { runs pod x %d in zone %s needs db in zone[1] }", pods, podCheck)
	}
	expectCondition(t, design(1), design(2), single, false)
	expectCondition(t, design(2), design(3), single, false)
}

// TestIdleSitesCostNothing adds sites to a standby. Bad deploys are a single point in each, but only one is active.
func TestIdleSitesCostNothing(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const app = "service app { fails every 90d repair 1h deploys 1/w bad 5% detect 5m rollback 5m }\n"
	sites := func(n int, failover string) string {
		return app + fmt.Sprintf("standby db { app x %d switch %s }\n", n, failover) + plainShop
	}
	const alone = app + "service shop { needs app }"
	expectCondition(t, alone, sites(2, "1m"), single, false)
	expectCondition(t, alone, sites(2, "3h"), single, false)
	expectCondition(t, sites(2, "1m"), sites(3, "1m"), single, false)
	expectCondition(t, alone, app+"service shop { needs all of app x 2 }", single, true)
}

// TestRoughProbabilitiesStayHidden checks that a single point of a simulated model has no probability in any output.
func TestRoughProbabilitiesStayHidden(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	swap := harmfulEdits(rand.New(rand.NewPCG(1, 1)))[9]
	gateCode(t, simulatedSetting.around(swap.old, ""), simulatedSetting.around(swap.new, ""), single)
	for format, hidden := range map[string]string{"text": "unavailable for", "json": `"probability": 0`} {
		_, stdout, _ := run("diff", "old.nines", "new.nines", "--format", format)
		if !strings.Contains(stdout, "box") || strings.Contains(stdout, hidden) {
			t.Errorf("got:\n%s", stdout)
		}
	}
}

// TestNeighborTripsNoCondition adds a service that shares only zones with the shop, and then one that shares its crew.
func TestNeighborTripsNoCondition(t *testing.T) {
	t.Chdir(t.TempDir())
	const alone = "domain zone[3] { fails every 1y repair 1h }\n" +
		"component pod { fails every 30d repair 2m costs 0/mo }\n" +
		"service shop { runs pod x 3 in zone health check every 10s fall 2 downtime costs 9/h }\n"
	conditions := []string{"outages rises", "availability drops", "mttf drops", "mean_outage worsens", "total_cost rises", single}
	for t, check := range modeltest.Rows(t, 1, []string{"", "health check every 60s fall 5"}) {
		batch := "service batch { runs pod x 2 in zone " + check + " }"
		for t, condition := range modeltest.Rows(t, 1, conditions) {
			expectCondition(t, alone, alone+batch, condition, false)
		}
		if modeltest.Long() {
			expectCondition(t, alone, strings.Replace(alone+batch, "30d", "29.9d", 1), "outages rises", true)
		}
	}
	if modeltest.Long() {
		const limit = "require shop.outages <= 39.493269/y\n"
		expectCondition(t, alone+limit, alone+limit+"service batch { runs pod x 2 in zone }", breaks, false)
		const lone = "domain zone { fails every 1y repair 1h }\ncrew ops { size 1 }\n" +
			"component db { fails every 30d repair 1h crew ops }\n" +
			"component pod in zone { never fails }\nservice shop { runs pod x 2" + podCheck + " needs db }\n"
		const busy = "component job { fails every 30d repair 1h crew ops }\nservice batch { runs pod x 2 needs job }"
		expectCondition(t, lone, lone+busy, "availability drops", true)
	}
}
