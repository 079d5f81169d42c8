package integration_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// This file tests --fail-if with generated models, and with edits whose direction is known without a calculation.

// A design is the text of a model with choices: <a|b> is one of its alternatives, and ~10 is a number from 10 to 15.
const (
	webDesign = `domain zone[3] { fails every ~20y repair 20m }
component pod { fails every ~90d repair 1m answers in ~20ms costs 10/mo }
component api { fails every ~30d repair ~20m answers in 1ms costs 100/mo }
component ads { fails every ~40d repair 1h answers in 1ms }
service shop {
  runs <2 of pod x 3|pod x 2|pod x 3> in zone
  needs api
  optional ads
  downtime costs 1000/h
  <|deploys 1/w bad 1% detect 2m rollback 2m>
}
`
	twoRegionDesign = `domain east, west { fails every ~4y repair 4h }
component pg { fails every ~1y repair 1h }
standby db { pg in east, pg in west  switch ~10m }
service shop { needs db }
`
	replicaDesign = `domain zone[3] { fails every ~4y repair 4h }
component pod { fails every ~30d repair 1m }
component lb { fails every ~900d repair 1m }
component dns[<1|8>] { fails every ~9y repair 1m }
service shop {
  runs pod x 3 in zone
  needs all of dns
  needs lb hits 20%
}
`
	backupDesign = `component pg { fails every ~1y repair 1h }
standby shop { pg x 2 switch 1m lag 5s backup every ~2h restore 1h fails together every ~2y repair 30m loses data }
`
	standbyDesign = `component pg { fails every ~1y repair 1h }
standby shop { pg x <2|3> switch 1m }
`
	storeDesign = `component disk { fails every ~1y repair ~8h loses data }
store shop { disk x 3 read <1|2> write 2 }
`
	probeDesign = `component radio { fails every ~20y }
service shop { runs radio x <1|2> }
`
	fixedRepairDesign = "component api { fails every ~30d repair fixed(~20m) answers in fixed(~20ms) }\n" + apiShop
	corruptDesign     = "component api { fails byzantine every ~30d detect 20m repair 1h }\n" + apiShop
	plannedDesign     = "component api { fails every ~30d repair 20m }\n" + apiShop +
		"maintenance work { takes api every 1mo for ~10m announced }\n"
	apiShop = "service shop { needs api }\n"
)

// fixedSwitchDesign has to be simulated, and either all of its drills are late or none is.
var fixedSwitchDesign = strings.Replace(twoRegionDesign, "~10m", "fixed(~10m)", 1)

// A harm is an edit that makes a design much worse. It replaces the matches of a regular expression.
type harm struct{ pattern, replacement string }

func (h harm) apply(text string) string {
	return regexp.MustCompile(h.pattern).ReplaceAllString(text, h.replacement)
}

var (
	failsOften    = harm{`(api . fails (byzantine )?every [\d.]+)d`, "${1}h"}
	slowRepair    = harm{`(api .* repair (fixed.)?[\d.]+)m`, "${1}h"}
	newDependency = harm{`service shop \{`, "component tax { fails every 1d repair 5h }\n$0 needs tax\n"}
	slowAnswers   = harm{`(\d)ms`, "${1}s"}
	slowFailover  = harm{`(switch \S+)m`, "${1}h"}
	noFailover    = harm{`pg in west`, "pg in east"}
	yearsToWeeks  = harm{`(\d)y`, "${1}w"}
	oneReplica    = harm{`pod x 3`, "pod x 1"}
	rareBackups   = harm{`(backup every [\d.]+)h`, "${1}d"}
	noBackups     = harm{`backup every \S+ restore 1h`, ""}
	expensive     = harm{`100/mo`, "9000/mo"}

	moreDowntime = []harm{failsOften, slowRepair, newDependency}
	moreOutages  = []harm{failsOften, newDependency}
	lessDurable  = []harm{yearsToWeeks, {`disk x 3`, "disk x 2"}}
)

// A requirementKind is a requirement on shop with a blank, and three ways to fill it in.
type requirementKind struct {
	text   string
	missed string // the design misses it
	met    string // the design meets it, but not after a harm; "" if there is no such limit
	loose  string // it demands less than both
	design string
	harms  []harm
}

var requirementKinds = []requirementKind{
	{".availability >= _", "99.999%", "99.9%", "50%", webDesign, moreDowntime},
	{".unavailability <= _", "0.001%", "0.1%", "50%", webDesign, moreDowntime},
	{".nines >= _", "5", "3", "0.1", webDesign, moreDowntime},
	{".downtime <= _/y", "5m", "9h", "200d", webDesign, moreDowntime},
	{".downtime <= _/y counting outages over 5m", "5m", "9h", "200d", webDesign, moreDowntime},
	{".availability >= _ in 30d with 80%", "99.999%", "99.7%", "50%", webDesign, moreOutages},
	{".time_up >= _", "99.999%", "99.9%", "50%", webDesign, moreDowntime},
	{".degraded <= _", "0.001%", "0.3%", "50%", webDesign, []harm{{`repair 1h`, "repair 3d"}}},
	{".outages <= _/y", "1", "20", "9000", webDesign, moreOutages},
	{".complete_outages <= _/y", "1", "20", "9000", webDesign, moreOutages},
	{".mean_outage <= _", "1m", "40m", "9d", webDesign, []harm{slowRepair, newDependency}},
	{".mean_up >= _", "1y", "20d", "1h", webDesign, moreOutages},
	{".mtbf >= _", "1y", "20d", "1h", webDesign, moreOutages},
	{".mttf >= _", "1y", "20d", "1h", webDesign, moreOutages},
	{".reliability(1d) >= _", "99.9%", "90%", "1%", webDesign, moreOutages},
	{".reliability(200y) >= _", "90%", "", "1%", webDesign, moreOutages},
	{".failures(1y) <= _", "1", "20", "9000", webDesign, moreOutages},
	{".interval_availability(30d) >= _", "99.999%", "99.9%", "50%", webDesign, moreDowntime},
	{".point_availability(30d) >= _", "99.999%", "99.9%", "50%", webDesign, moreDowntime},
	{".cost <= _/mo", "50", "200", "90000", webDesign, []harm{expensive}},
	{".downtime_cost <= _/mo", "50", "900", "900000", webDesign, moreDowntime},
	{".total_cost <= _/mo", "50", "1100", "900000", webDesign, []harm{expensive, failsOften}},
	{".wrong <= _", "0.001%", "0.1%", "50%", corruptDesign, []harm{failsOften}},
	{".planned <= _/y", "1h", "4h", "90d", plannedDesign, []harm{{`m announced`, "h announced"}}},
	{".takeovers <= _/y", "0.1", "3", "900", standbyDesign, []harm{yearsToWeeks}},
	{".durability >= _", "99.9999999%", "99.99%", "1%", storeDesign, lessDurable},
	{".data_loss(10y) <= _", "0.000001%", "0.1%", "99%", storeDesign, lessDurable},
	{".mttdl >= _", "90000000y", "10000y", "1d", storeDesign, lessDurable},
	{".rpo <= _", "1m", "4h", "30d", backupDesign, []harm{rareBackups, noBackups}},
	{".rpo <= _ in 1y with 95%", "1m", "4h", "30d", backupDesign, []harm{rareBackups, noBackups}},
	{".availability >= _", "99%", "", "1%", probeDesign, []harm{yearsToWeeks}},
	{".downtime <= _/y", "1h", "", "90d", probeDesign, []harm{yearsToWeeks}},
	{".reliability >= _", "99.999%", "90%", "1%", probeDesign, []harm{yearsToWeeks}},
	{" answers within _ with 99%", "10ms", "300ms", "1h", webDesign, []harm{slowAnswers, slowRepair}},
	{" answers within _ with 99%", "10ms", "300ms", "1h", fixedRepairDesign, []harm{slowAnswers}},
	{" recovers within _", "5m", "3h", "30d", webDesign, []harm{slowRepair, newDependency}},
	{" recovers within _", "5m", "3h", "30d", fixedRepairDesign, []harm{slowRepair}},
	{" survives east within _", "5m", "1h", "30d", fixedSwitchDesign, []harm{slowFailover, noFailover}},
	{" survives any domain within _", "5m", "1h", "30d", twoRegionDesign, []harm{slowFailover, noFailover}},
	{" survives any _ of zone", "3", "2", "1", replicaDesign, []harm{oneReplica, {`pod x 3`, "2 of pod x 3"}}},
	{" survives any component except _", "dns", "dns, lb", "dns, lb, shop.pod[1]", replicaDesign, []harm{newDependency}},
	{" survives any component _", " ", "", "except lb", replicaDesign, []harm{
		oneReplica,
		{`(?s)lb \{ fails every \S+(.*)needs lb`, "proxy { fails every 1d${1}needs proxy"},
	}},
	{" survives any component except _", "dns", "", "dns, lb", replicaDesign, []harm{{` hits 20%`, ""}}},
}

// randomDesign makes the choices of a design.
func randomDesign(r *rand.Rand, design string) string {
	design = regexp.MustCompile(`<.*?>`).ReplaceAllStringFunc(design, func(choice string) string {
		alternatives := strings.Split(strings.Trim(choice, "<>"), "|")
		return alternatives[r.IntN(len(alternatives))]
	})
	return regexp.MustCompile(`~\d+`).ReplaceAllStringFunc(design, func(number string) string {
		var least float64
		fmt.Sscan(number[1:], &least)
		return fmt.Sprintf("%.1f", least*(1+r.Float64()/2))
	})
}

// state returns a design with the requirement in one of the ways to write it. For the limit "", it adds nothing.
func (k requirementKind) state(r *rand.Rand, design, limit string) string {
	if limit == "" {
		return design
	}
	if isNumber := '0' <= limit[0] && limit[0] <= '9'; isNumber && r.IntN(3) == 0 {
		design += "param goal = " + limit + "\n"
		limit = "goal"
	}
	text := strings.Replace(k.text, " _", " "+limit, 1)
	const start = "service shop {"
	if strings.Contains(design, start) && r.IntN(3) == 0 {
		return strings.Replace(design, start, start+"\n  require "+text[1:]+"\n", 1)
	}
	return design + "require shop" + text + "\n"
}

// neutralEdits do not change how shop behaves.
var neutralEdits = []func(string) string{
	func(text string) string { return "# A comment.\n" + text },
	func(text string) string {
		return "component cron { fails every 1d repair 1h }\nservice job { needs cron }\n" + text
	},
	strings.NewReplacer("api", "backend", "pg", "postgres", "disk", "drive", "radio", "antenna").Replace,
}

// expectGate runs diff with the recommended conditions, and checks that the exit code is one of codes.
func expectGate(t *testing.T, what, old, changed string, codes ...int) {
	t.Helper()
	for file, text := range map[string]string{"old.nines": old, "new.nines": changed} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	code, stdout, stderr := run("diff", "old.nines", "new.nines", "--fail-if", fails, "--fail-if", worsens)
	if !slices.Contains(codes, code) {
		t.Errorf("%s: exit code %d, want one of %v\nold:\n%s\nnew:\n%s\n%s%s", what, code, codes, old, changed, stdout, stderr)
	}
}

// TestGateOnGeneratedChanges checks that a harmful edit never passes and a harmless edit always does, whether the
// requirement is kept, loosened or deleted.
func TestGateOnGeneratedChanges(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	for i, k := range requirementKinds {
		t.Run(k.text, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, uint64(i)))
			limits := []string{k.missed, cmp.Or(k.met, k.missed)}
			first := r.IntN(6) // Six steps in a row would try each old limit with each new one.
			for step := first; step < first+modeltest.Sample(1, 3); step++ {
				limit := limits[step%2]
				newLimits := []string{limit, k.loose, ""}
				k.testChange(t, r, limit, newLimits[step%3])
			}
		})
	}
}

// testChange tries a harm, its reversal and a neutral edit on a random design, while the limit changes to newLimit.
func (k requirementKind) testChange(t *testing.T, r *rand.Rand, limit, newLimit string) {
	good := randomDesign(r, k.design)
	bad := k.harms[r.IntN(len(k.harms))].apply(good)
	old, changed := k.state(r, good, limit), k.state(r, good, newLimit)
	expectGate(t, "harm", old, k.state(r, bad, newLimit), 1)
	expectGate(t, "improvement", k.state(r, bad, limit), changed, 0)
	expectGate(t, "neutral edit", old, neutralEdits[r.IntN(len(neutralEdits))](changed), 0)
}

// TestGateOnRemovedSettings removes a requirement together with a setting that it may need. The direction of such an
// edit is not known, but diff must not crash.
func TestGateOnRemovedSettings(t *testing.T) {
	t.Chdir(t.TempDir())
	settings := []string{
		`lag 5s backup every \S+ restore 1h`, `lag .* loses data`, `answers in \S+`, `(downtime )?costs \S+`,
		`maintenance .*`, `announced`, `domain zone.*| in zone`, `.* lb .*`, `(?s)service shop.*`,
	}
	tried := map[string]bool{}
	for i, k := range requirementKinds {
		r := rand.New(rand.NewPCG(2, uint64(i)))
		design := randomDesign(r, k.design)
		for _, setting := range settings {
			if tried[setting] && !modeltest.Long() {
				continue
			}
			changed := harm{pattern: setting}.apply(design)
			if changed != design && (k.design != webDesign || modeltest.Long() && r.IntN(4) == 0) {
				expectGate(t, "removal", k.state(r, design, k.loose), changed, 0, 1, 3)
				tried[setting] = true
			}
		}
	}
}

func TestGateCoversEveryMeasure(t *testing.T) {
	for _, m := range model.Measures() {
		pattern := regexp.MustCompile(`^\.` + string(m) + `\b`)
		if !slices.ContainsFunc(requirementKinds, func(k requirementKind) bool { return pattern.MatchString(k.text) }) {
			t.Errorf("requirementKinds lacks %s", m)
		}
	}
}
