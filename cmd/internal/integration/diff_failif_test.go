package integration_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// The databases of the tests. A service that needs one of them has the availability in the comment.
const (
	goodDB = "component db { fails every 30d repair 10m }\n" // 99.977 %
	badDB  = "component db { fails every 3d repair 10m }\n"  // 99.769 %

	plainShop = "service shop { needs db }\n"
	shopSLO   = plainShop + "slo shop 99.9%\n"
	twoPods   = "component pod { fails every 30d repair 10m }\n"

	fastDB    = "component db { fails every 300d repair 1m answers in 50ms }\n"
	slowDB    = "component db { fails every 300d repair 1m answers in 500ms }\n"
	pricedDB  = "component db { fails every 30d repair 10m costs 5/mo }\n"
	postgres  = "component pg { fails every 90d repair 1h }\n"
	weeklyJob = "maintenance work { takes db every 1w for 2h }\n"

	breaks  = "requirement breaks"
	fails   = "requirement fails"
	worsens = "requirement worsens"
	single  = "single point appears"
)

// withFailover returns a model with an RTO of 30 minutes, and the given failover time.
func withFailover(time string) string {
	return "domain east, west { fails every 4y repair 4h }\ncomponent pg { fails every 1y repair 1h }\n" +
		"standby db { pg in east, pg in west switch fixed(" + time + ") }\n" + plainShop +
		"require shop survives east within 30m"
}

// withVendor returns a model with a dependency that has the given availability, but no repair time.
func withVendor(availability string) string {
	return goodDB + "component vendor { availability " + availability + " }\nservice shop { needs db, vendor }"
}

// withLoad returns a model with the given `capacity` clause, `demand` clause and number of pods.
func withLoad(capacity, demand string, pods int) string {
	return fmt.Sprintf("component pod { fails every 20d repair 1m %s }\nservice shop { %s\nruns pod x %d }\n"+
		"slo shop 99.99%%\n", capacity, demand, pods)
}

// withCells returns a model with two copies of a service, whose pods are in the given place.
func withCells(place, requirement string) string {
	return "domain zone[3] { fails every 1y repair 4h }\n" + twoPods +
		"service cell { runs pod x 3 in " + place + " }\nservice saas { runs cell x 2 }\n" + requirement
}

// withWindow returns a model with daily announced maintenance of the given length.
func withWindow(length string) string {
	return goodDB + "service shop { needs db maintenance every 1d for " + length + " announced }"
}

// withBackup returns a model whose database can lose its data, and has the given clause.
func withBackup(clause string) string {
	return "component db { fails every 5y repair 1h loses data " + clause + " }\n" + shopSLO
}

// withHours returns a model with office hours, and the given repair time.
func withHours(repair string) string {
	return "component db { fails every 90d repair " + repair + " }\nservice shop { hours mon-fri 08:00-18:00 needs db }"
}

// withSpares returns a model with two spares that have the given latencies. Its timeouts are approximated.
func withSpares(near, far string) string {
	const member = "component %s { fails every 30d repair 1h answers in %s }\n"
	return fmt.Sprintf(member+member+member, "main", "20ms", "near", near, "far", far) +
		"standby db { main, near, far switch 30s returns }\nservice shop { calls db timeout 500ms }\n"
}

// withMargin returns a model with 18 minutes of downtime per year and the given SLO. edits are pairs of old and new text.
func withMargin(slo string, edits ...string) string {
	return strings.NewReplacer(edits...).Replace(`domain zone[3] { fails every 2y repair 2h }
component pod { fails every 60d repair 2m }
component pg { fails every 120d repair 25m }
standby db { pg x 2 in zone detect 30s switch 1m }
service shop {
  runs pod x 3 in zone health check every 10s fall 3
  needs db
  deploys 1/w bad 2% detect 5m rollback 5m
}
slo shop ` + slo)
}

// inRegions returns a model with a service in each of two regions, of which the second has the given placement.
func inRegions(placement, slo string) string {
	return "domain east { fails every 2y repair 4h }\ndomain west { fails every 3y repair 4h }\n" +
		"component a in east { fails every 1y repair 1h }\ncomponent b[2] " + placement + " { fails every 1y repair 1h }\n" +
		"service shop { needs a or any of b }\nslo shop " + slo
}

// inEachRegion returns a model that declares its zones and its pods inside an array of regions.
func inEachRegion(placement string) string {
	return twoPods + "domain region[2] {\ndomain zone[2] { fails every 1y repair 4h }\n" +
		"service web { runs pod x 2 " + placement + " }\n}\nservice shop { needs all of region.web }\nslo shop 99%"
}

// withNightlyPause returns a simulated model whose reliability is a few percent at most.
func withNightlyPause(life, clauses string) string {
	db := "component db { fails every " + life + " repair 2h during 05:00-23:00 }\n"
	return twoPods + withShop(db, "runs pod x 2"+clauses) + "\nmission 30d\nrequire shop.reliability >= 60%"
}

// withShop returns a model with the given database, and a service with further clauses.
func withShop(db, clauses string) string { return db + "service shop { needs db " + clauses + " }" }

const (
	weakerDB = "component db { fails every 15d repair 10m }\n"
	regions  = "domain region[2] { service app { fails every 90d repair 1h } }\n"
	office   = " hours mon-fri 08:00-18:00"
	costly   = "costs 1/mo downtime costs 9/h"
	monthly  = "require availability >= 99.9% in 30d with 90%"
	sundays  = "maintenance every sunday 02:00 for 1h"
)

const (
	podCheck     = " health check every 10s fall 3"
	standbyDB    = postgres + "standby db { pg x 2 switch 1m }\n"
	backup       = "backup every 1d restore 4h"
	capacity     = "capacity 250 rps"
	demand       = "demand 900 rps"
	checkedPods  = twoPods + "service shop { runs pod x 3 health check every 10s fall 3 }"
	survivesZone = "require saas survives any zone"
)

// A gateTest is a change to a model, with the exit code of diff for a condition.
type gateTest struct {
	name      string
	quick     bool // it also runs without LONG=1
	old, new  string
	condition string
	flags     string
	code      int
	want      string // a part of the output
}

var gateTests = []gateTest{
	// A regression, together with an edit that hides it.
	{name: "moved", quick: true, old: goodDB + shopSLO, new: badDB + "service shop { needs db slo 99.9% }",
		condition: breaks, code: 1},
	{name: "renamed", old: goodDB + shopSLO, new: badDB + "service store1 { needs db }\nslo store1 99.9%",
		condition: breaks, code: 1},
	{name: "renamed and edited", old: goodDB + shopSLO, new: badDB + "service store1 { runs db x 1 }\nslo store1 99.9%",
		condition: breaks, code: 3, want: "no longer in the model"},
	{name: "mistyped", old: goodDB + shopSLO, new: badDB + plainShop + "slo shpo 99.9%", condition: breaks, code: 2},
	{name: "mistyped before", old: goodDB + plainShop + "slo shpo 99.9%", new: badDB + shopSLO, condition: breaks, code: 2},
	{name: "respelled", old: goodDB + shopSLO, new: badDB + plainShop + "require shop.nines >= 3",
		condition: breaks, code: 1, want: "(shop.nines >= 3)"},
	{name: "deleted", old: goodDB + shopSLO, new: badDB + plainShop,
		condition: breaks, code: 1, want: "as the old version required"},
	{name: "loosened", old: goodDB + shopSLO, new: badDB + plainShop + "slo shop 99%", condition: fails, code: 1},
	{name: "reversed", old: goodDB + shopSLO, new: badDB + plainShop + "require shop.availability <= 99.9%",
		condition: fails, code: 1},
	{name: "on another service", old: goodDB + shopSLO,
		new: badDB + plainShop + twoPods + "service web { needs pod }\nslo web 99.9%", condition: fails, code: 1},
	{name: "param", old: goodDB + plainShop + "param goal = 99.9%\nrequire shop.availability >= goal",
		new: badDB + plainShop + "param goal = 99%\nrequire shop.availability >= goal", condition: fails, code: 1},
	{name: "scenario",
		old:       "param t = 30d\ncomponent db { fails every t repair 10m }\nscenario peak { t = 20d }\n" + shopSLO,
		new:       "param t = 30d\ncomponent db { fails every t repair 10m }\nscenario peak { t = 3d }\n" + plainShop,
		condition: fails, flags: "--scenario peak", code: 1},
	{name: "scenario deleted",
		old: "param t = 30d\ncomponent db { fails every t repair 10m }\nscenario peak { t = 20d }\n" + shopSLO,
		new: badDB + shopSLO, condition: fails, flags: "--scenario peak", code: 2},
	{name: "window", old: goodDB + plainShop + "require shop.downtime <= 43m in 30d with 80%",
		new: badDB + plainShop + "require shop.downtime <= 43m in 1d with 80%", condition: fails, code: 1},
	{name: "share of windows", old: goodDB + plainShop + "require shop.downtime <= 43m in 30d with 80%",
		new: badDB + plainShop + "require shop.downtime <= 43m in 30d with 1%", condition: fails, code: 1},
	{name: "short outages ignored", old: goodDB + shopSLO,
		new: badDB + plainShop + "require shop.availability >= 99.9% counting outages over 1h", condition: fails, code: 1},
	{name: "long outages deleted", old: goodDB + plainShop + "require shop.downtime <= 4h/y counting outages over 5m",
		new: badDB + plainShop, condition: fails, flags: "--system shop", code: 1},
	{name: "mission", old: goodDB + plainShop + "mission 3d\nrequire shop.reliability >= 90%",
		new: badDB + plainShop + "mission 1h\nrequire shop.reliability >= 90%", condition: fails, code: 1},
	{name: "hours", old: goodDB + plainShop + "require shop.downtime <= 8h/y",
		new:       badDB + "service shop { needs db hours mon-fri 09:00-17:00 }\nrequire shop.downtime <= 8h/y",
		condition: fails, code: 1},
	{name: "up at", old: goodDB + twoPods + "service shop { needs db else pod }\nrequire shop.outages <= 1/y",
		new:       goodDB + twoPods + "service shop { needs db else pod covers 60% up at 50% }\nrequire shop.outages <= 1/y",
		condition: fails, code: 1},
	{name: "new exception", old: twoPods + "service shop { runs pod x 2 }\nrequire shop survives any component",
		new:       goodDB + twoPods + "service shop { runs pod x 2 needs db }\nrequire shop survives any component except db",
		condition: fails, code: 1},
	{name: "fewer failures", old: twoPods + "service shop { runs pod x 3 }\nrequire shop survives any 2 of pod",
		new: twoPods + "service shop { runs pod x 2 }\nrequire shop survives any pod", condition: fails, code: 1},
	{name: "component renamed", old: twoPods + "service shop { runs pod x 2 }\nrequire shop survives any pod",
		new: goodDB + plainShop, condition: fails, code: 1},
	{name: "component replaced", old: twoPods + "service shop { runs pod x 2 }\nrequire shop survives any pod",
		new: badDB + plainShop, condition: fails, code: 3},
	{name: "service deleted", old: goodDB + shopSLO, new: badDB + "service web { runs db x 1 }",
		condition: "availability drops", code: 3},
	{name: "headline renamed", old: goodDB + plainShop, new: badDB + "service web { runs db x 1 }",
		condition: "availability drops", code: 3},
	{name: "never failed", old: "component db { never fails }\n" + plainShop, new: goodDB + plainShop,
		condition: "mttf drops 10%", code: 1},
	{name: "repair time removed", old: goodDB + plainShop, new: "component db { availability 99% }\n" + plainShop,
		condition: "outages rises 10%", code: 3},
	{name: "measure for another mission", old: goodDB + plainShop + "mission 3d", new: badDB + plainShop + "mission 1h",
		condition: "reliability drops 1%", code: 3, want: "changed what is measured"},
	{name: "measure for another up at", old: goodDB + "service shop { needs db hits 10% }",
		new: badDB + "service shop { needs db hits 10% up at 80% }", condition: "outages rises 10%", code: 3},
	{name: "measure for other hours", old: goodDB + plainShop,
		new: badDB + "service shop { needs db hours mon 09:00-17:00 }", condition: "downtime rises 10%", code: 1},
	{name: "new system", old: twoPods + "service shop { runs pod x 2 }",
		new: goodDB + twoPods + "service shop { runs pod x 2 needs db }\nsystem site = shop", condition: single, code: 1},
	{name: "outside the system", old: goodDB + twoPods + "system site = db\nservice job { runs pod x 2 slo 99% }",
		new:       goodDB + twoPods + "system site = db\nservice job { runs pod x 2 needs db slo 99% }",
		condition: single, code: 1},
	{name: "latency loosened", old: fastDB + plainShop + "require shop answers within 300ms with 99%",
		new: slowDB + plainShop + "require shop answers within 5s with 99%", condition: fails, code: 1,
		want: "No change in availability"},
	{name: "latency deleted", old: fastDB + plainShop + "require shop answers within 300ms with 99%",
		new: slowDB + plainShop, condition: fails, code: 1},
	{name: "rpo removed", old: postgres + "standby db { pg x 2 switch 1m lag 5s }\nrequire db.rpo <= 1h",
		new: postgres + "standby db { pg x 2 switch 1m }", condition: fails, code: 3, want: "neither `lag` nor `backup`"},
	{name: "prices removed", old: goodDB + "service shop { needs db costs 5/mo slo 99.9% }\nrequire shop.cost <= 9/mo",
		new: badDB + plainShop, condition: fails, code: 1},
	{name: "maintenance excluded", old: goodDB + shopSLO,
		new:       goodDB + plainShop + weeklyJob + "require shop.availability >= 99.9% excluding maintenance",
		condition: fails, code: 1},
	{name: "implied subject", old: goodDB + plainShop + "require availability >= 99.9%",
		new: badDB + plainShop + twoPods + "system site = pod", condition: fails, code: 1},
	{name: "inside a domain", old: "domain site[2] {\nparam goal = 99.9%\n" + goodDB + plainShop +
		"require shop.availability >= goal\n}", new: "domain site[2] {\n" + badDB + plainShop + "}", condition: fails, code: 1},
	{name: "never repaired", old: "component db { fails every 5y }\n" + plainShop,
		new: "component db { fails every 1y }\n" + plainShop, condition: "availability drops", code: 3, want: "fails sooner"},

	// A limit could hide the change.
	{name: "cut sets beyond the limit", old: twoPods + "service shop { runs pod x 2 tolerates 5m }",
		new: twoPods + "service shop { runs 2 of pod x 2 tolerates 5m }", condition: single, flags: "--max-nodes 2", code: 3},

	// A missing input could hide the change.
	{name: "vendor gets worse", quick: true, old: withVendor("99.9%"), new: withVendor("99%"),
		condition: "outages rises 10%", code: 3, want: "Give vendor a mean outage length"},
	{name: "vendor fails sooner", old: withVendor("99.9%"), new: withVendor("99%"), condition: "mttf drops 10%", code: 3},
	{name: "vendor added", old: goodDB + plainShop, new: withVendor("99%"), condition: "outages rises 10%", code: 3},
	{name: "vendor gets better", old: withVendor("99%"), new: withVendor("99.9%"), condition: "outages rises 10%"},
	{name: "unpriced dependency", old: pricedDB + plainShop, new: pricedDB + twoPods + "service shop { needs db, pod }",
		condition: "cost rises", code: 3, want: "Give pod a price"},
	{name: "no prices, and more replicas", old: twoPods + "service shop { runs pod x 2 }",
		new: twoPods + "service shop { runs pod x 3 }", condition: "cost rises", code: 3, want: "Give each component a price"},
	{name: "no prices", old: goodDB + plainShop, new: badDB + plainShop,
		condition: "cost rises", want: "neither version has the measure: cost rises"},
	{name: "no cost of downtime", old: pricedDB + plainShop, new: pricedDB + shopSLO,
		condition: "downtime_cost rises", want: "neither version has the measure: downtime_cost rises"},
	{name: "no store", old: goodDB + plainShop, new: badDB + plainShop,
		condition: "data_loss rises", want: "neither version has the measure: data_loss rises"},
	{name: "no store, and approximate results", old: twoPods + "service shop { runs pod x 2 tolerates 5m }",
		new:       badDB + "service shop { runs db x 2 tolerates 5m }",
		condition: "data_loss rises", want: "neither version has the measure: data_loss rises"},
	{name: "failures not calculated", old: goodDB + plainShop, new: badDB + plainShop, condition: "failures rises", code: 3},
	{name: "failures calculated", old: goodDB + plainShop + "require shop.failures <= 999",
		new: badDB + plainShop + "require shop.failures <= 999", condition: "failures rises", code: 1},
	{name: "failovers not calculated", old: goodDB + "standby pair { db x 2 switch 1m }\nservice shop { needs pair }",
		new: badDB + "standby pair { db x 2 switch 1m }\nservice shop { needs pair }", condition: "takeovers rises", code: 3},

	// A capacity that is no longer checked.
	{name: "capacity deleted", quick: true, old: withLoad(capacity, demand, 6), new: withLoad("", demand, 2),
		condition: fails, code: 3, want: "Give pod a `capacity`"},
	{name: "demand deleted", old: withLoad(capacity, demand, 6), new: withLoad(capacity, "", 2), condition: worsens, code: 3},
	{name: "demand deleted, for a measure", old: withLoad(capacity, demand, 6), new: withLoad(capacity, "", 2),
		condition: "availability drops 1m/y", code: 3},
	{name: "capacity and demand deleted", old: withLoad(capacity, demand, 6), new: withLoad("", "", 2),
		condition: single, code: 3},
	{name: "capacity of a service deleted", old: withLoad("", demand+" capacity 1000 rps", 2),
		new: withLoad("", "demand 5000 rps", 2), condition: fails, code: 3, want: "Give shop a `capacity`"},
	{name: "capacity lost with its component", old: withLoad(capacity, demand, 6),
		new: strings.ReplaceAll(withLoad("", demand, 2), "pod", "vm"), condition: fails, code: 3, want: "Give vm a `capacity`"},
	{name: "more capacity", old: withLoad(capacity, demand, 6), new: withLoad("capacity 9000 rps", demand, 6), condition: fails},
	{name: "loaded dependency removed",
		old: "component db { fails every 30d repair 10m capacity 999 rps }\n" + withLoad("", demand+" needs db", 2),
		new: withLoad("", "", 2), condition: "availability drops"},

	// Further replicas.
	{name: "further replica", quick: true, old: checkedPods, new: strings.Replace(checkedPods, "x 3", "x 4", 1),
		condition: single, want: "each of shop.pod[1..3] (failed undetected) (affects 33.3 % → 25 % of requests)"},
	{name: "fewer replicas", old: checkedPods, new: strings.Replace(checkedPods, "x 3", "x 2", 1),
		condition: single, code: 1, want: "(failed undetected) of"},
	{name: "further replica with more impact", old: checkedPods, new: twoPods + "service shop { runs 4 of pod x 4 }",
		condition: single, code: 1, want: "shop.pod[4]"},
	{name: "another existing zone",
		old:       "domain zone[3] { fails every 1y repair 4h }\n" + twoPods + "service shop { runs 2 of pod x 2 in zone[1] }",
		new:       "domain zone[3] { fails every 1y repair 4h }\n" + twoPods + "service shop { runs 2 of pod x 2 in zone }",
		condition: single, code: 1, want: "zone[2]"},

	// A single point of failure that takes the place of another.
	{name: "standby added", quick: true, old: goodDB + plainShop, new: standbyDB + plainShop, condition: single},
	{name: "standby removed", old: standbyDB + plainShop, new: goodDB + plainShop, condition: single, code: 1},
	{name: "better database", old: badDB + plainShop, new: postgres + "service shop { needs pg }", condition: single,
		want: "pg (in place of db, affects 100 % of requests)"},
	{name: "worse database", old: goodDB + plainShop, new: postgres + "service shop { needs pg }", condition: single, code: 1},
	{name: "two better databases", old: badDB + plainShop, new: postgres + twoPods + "service shop { needs pg, pod }",
		condition: single, code: 1},
	{name: "better database without a standby", old: standbyDB + plainShop,
		new: "component sql { fails every 99y repair 1m }\nservice shop { needs sql }", condition: single, code: 1},
	{name: "second replica", old: strings.Replace(checkedPods, "x 3", "x 1", 1), new: checkedPods, condition: single},
	{name: "last replica beside deploys", old: twoPods + "service shop { runs pod x 2 fails every 1y repair 1h }",
		new: twoPods + "service shop { runs pod x 1 fails every 1y repair 1h }", condition: single, code: 1},
	{name: "backup added", old: withBackup(""), new: withBackup(backup), condition: single},
	{name: "smaller impact", old: `service shop { fails "config" every 1y repair 1h }`,
		new: `service shop { fails "config" every 1y repair 1h hits 20% }`, condition: single},

	// The new version describes less, or has a second reading.
	{name: "backup deleted", quick: true, old: withBackup(backup), new: withBackup(""),
		condition: fails, code: 3, want: "may be too good: lost data of db is no longer restored"},
	{name: "no backup before either", old: withBackup(""), new: strings.Replace(withBackup(""), "1h", "9m", 1), condition: fails},
	{name: "backup of another service deleted", old: withBackup(backup) + twoPods + "service web { needs pod slo 99% }",
		new:       withBackup("") + twoPods + "service web { needs pod hits 50% slo 99% }",
		condition: fails, flags: "--system web"},
	{name: "vendor copied", old: twoPods + "service cell { runs pod x 3 }\nservice shop { runs cell x 2 slo 99.99% }",
		new:       twoPods + badDB + "service cell { runs pod x 3 needs db }\nservice shop { runs cell x 2 slo 99.99% }",
		condition: fails, code: 3, want: "`external"},
	{name: "other currency", old: "currency JPY\n" + pricedDB + plainShop, new: "currency EUR\n" + pricedDB + plainShop,
		condition: "cost rises", code: 3, want: "changed what is measured"},

	// A deleted setting matters only if its least favorable reading does. Without the check, each pod loses its third of
	// the requests for 12 minutes a year, and each zone for 1 hour, which makes 1.5 hours in all. 99.98% allows 1.75 hours.
	{name: "check deleted", old: withMargin("99.98%"), new: withMargin("99.98%", podCheck, ""),
		condition: fails, want: "may be too good: failures of shop.pod now count as noticed at once"},
	{name: "check deleted without a margin", old: withMargin("99.985%"), new: withMargin("99.985%", podCheck, ""),
		condition: fails, code: 3, want: "If the failed replicas of shop keep their share of requests, the condition is true"},
	{name: "check deleted, for a measure", old: withMargin("99%"), new: withMargin("99%", podCheck, ""),
		condition: "availability drops 1h/y", code: 3},
	{name: "check deleted from a missed slo", old: withMargin("99.999%"), new: withMargin("99.999%", podCheck, ""),
		condition: worsens, code: 3},
	{name: "check and placement deleted", old: withMargin("99.9%"), new: withMargin("99.9%", " in zone"+podCheck, ""),
		condition: fails},
	{name: "check and backup deleted", old: withMargin("99%", "25m", "25m loses data", "switch 1m", "switch 1m "+backup),
		new: withMargin("99%", "25m", "25m loses data", podCheck, ""), condition: fails, code: 3, want: "a `backup` again"},
	{name: "placement deleted", old: withMargin("99.98%"), new: withMargin("99.98%", " in zone", ""), condition: fails},
	{name: "placement deleted without a margin", old: withMargin("99.99%"), new: withMargin("99.99%", "3 in zone", "3"),
		condition: fails, code: 3, want: "If all of pod is in zone[1]"},
	{name: "placement deleted, for single points", old: withMargin("99%", podCheck, ""),
		new: withMargin("99%", " in zone"+podCheck, ""), condition: single, code: 3},
	{name: "region deleted", old: inRegions("in west", "99.9%"), new: inRegions("", "99.9%"), condition: fails},
	{name: "region deleted, and may be shared", old: inRegions("in west", "99.99%"), new: inRegions("", "99.99%"),
		condition: fails, code: 3, want: "If all of b is in east"},
	{name: "inner placement deleted", old: inEachRegion("in zone"), new: inEachRegion(""), condition: fails},
	{name: "time deleted", old: withMargin("99.99%"), new: withMargin("99.99%", "detect 30s", ""),
		condition: "availability drops"},
	{name: "time deleted with its param", old: withMargin("99.99%\nparam t = 1m", "switch 1m", "switch fixed(t)"),
		new: withMargin("99.99%", "switch 1m", "switch 0s"), condition: "availability drops"},
	{name: "check of a standby deleted", old: withMargin("99.99%", "detect 30s", podCheck),
		new: withMargin("99.99%", "detect 30s", ""), condition: fails},
	{name: "election deleted", old: twoPods + "quorum db { pod x 3 elect 5s }\n" + shopSLO,
		new: twoPods + "quorum db { pod x 3 }\n" + shopSLO, condition: fails},
	{name: "deleted time hides a regression", old: withMargin("99.99%", "detect 30s", "detect 5m"),
		new:       withMargin("99.99%", "detect 30s", "", "every 120d", "every 30d"),
		condition: fails, code: 3, want: "If db keeps its old `detect` time"},

	// The doubts of a verdict apply to the measures too.
	{name: "backlog added", quick: true, old: withVendor("99.9%"),
		new:       strings.Replace(withVendor("99.9%"), "vendor }", "vendor recovers in 8h }", 1),
		condition: "availability drops 10d/y", code: 3, want: "Give vendor a mean outage length"},
	{name: "approximated spares", old: withSpares("3s", "4s"), new: withSpares("30s", "40s"),
		condition: "availability drops 1m/y", code: 3},
	{name: "beside approximated spares", old: withSpares("3s", "4s"),
		new: "# A comment.\n" + withSpares("3s", "4s") + twoPods + "service job { needs pod }", condition: "availability drops"},

	// In 50 of 168 hours, 1.20 h more downtime.
	{name: "hours below the limit", quick: true, old: withHours("2h"), new: withHours("3h"),
		condition: "availability drops 73m/y", want: "1.20 h more"},
	{name: "hours above the limit", old: withHours("2h"), new: withHours("3h"), condition: "availability drops 72m/y", code: 1},

	// Planned downtime.
	{name: "first window", quick: true, old: goodDB + plainShop, new: withWindow("8h"),
		condition: "planned rises 5%", code: 1, want: "more planned downtime per year"},
	{name: "window above the limit", old: goodDB + plainShop, new: withWindow("1m"), condition: "planned rises 6h/y", code: 1},
	{name: "window below the limit", old: goodDB + plainShop, new: withWindow("1m"), condition: "planned rises 7h/y"},
	{name: "window removed", old: withWindow("8h"), new: goodDB + plainShop,
		condition: "planned rises", want: "less planned downtime per year"},

	// Failure domains that are copied with a service.
	{name: "one copied zone", quick: true, old: withCells("zone", "slo saas 99.99%"),
		new:       withCells("zone[1]", "slo saas 99.99%"),
		condition: fails, code: 3, want: "`external"},
	{name: "one copied zone, and requirement deleted", old: withCells("zone", survivesZone), new: withCells("zone[1]", ""),
		condition: breaks, code: 3, want: "`external"},
	{name: "one copied zone is enough", old: withCells("zone", "slo saas 99%"), new: withCells("zone[1]", "slo saas 99%"),
		condition: fails, want: "note[N302]"},
	{name: "relied on copied zones before", old: withCells("zone[1]", survivesZone),
		new: strings.Replace(withCells("zone[1]", survivesZone), "4h", "5h", 1), condition: fails},

	// A requirement that was already missed.
	{name: "rto grows", old: withFailover("40m"), new: withFailover("8h"),
		condition: worsens, code: 1, want: "takes longer"},
	{name: "rto grows a little",
		old: withFailover("40m"), new: withFailover("43m"), condition: worsens, code: 1},
	{name: "worse single point", old: twoPods + "service shop { needs pod }\nrequire shop survives any component",
		new: badDB + plainShop + "require shop survives any component", condition: worsens, code: 1},
	{name: "missed by more", quick: true, old: goodDB + plainShop + "slo shop 99.99%", new: badDB + plainShop + "slo shop 99.99%",
		condition: worsens, code: 1, want: "now missed by more"},
	{name: "does not break", old: goodDB + plainShop + "slo shop 99.99%", new: badDB + plainShop + "slo shop 99.99%",
		condition: fails},
	{name: "missed by less", old: badDB + plainShop + "slo shop 99.99%",
		new: goodDB + plainShop + "require shop.downtime <= 52.56m/y", condition: worsens},
	{name: "missed and deleted", old: goodDB + plainShop + "require shop.mttf >= 1y", new: badDB + plainShop,
		condition: worsens, code: 1},
	{name: "missed and respelled", old: badDB + plainShop + "require shop.nines >= 3",
		new: badDB + plainShop + "require shop.downtime <= 43.2m/30d", condition: worsens},
	{name: "every window missed", old: goodDB + plainShop + "require shop.downtime <= 1m in 1y with 95%",
		new: badDB + plainShop + "require shop.downtime <= 1m in 1y with 95%", condition: worsens, code: 1},
	{name: "more single points", old: goodDB + plainShop + "require shop survives any component",
		new:       goodDB + twoPods + "service shop { needs db, pod }\nrequire shop survives any component",
		condition: worsens, code: 1},
	{name: "tiny chance shrinks", old: goodDB + plainShop + "require shop.reliability(3y) >= 50%",
		new: badDB + plainShop + "require shop.reliability(3y) >= 50%", condition: worsens, code: 1},
	{name: "tiny chance grows", old: badDB + plainShop + "require shop.reliability(3y) >= 50%",
		new: goodDB + plainShop + "require shop.reliability(3y) >= 50%", condition: worsens},
	{name: "missed and tightened", old: badDB + shopSLO, new: badDB + plainShop + "slo shop 99.99%",
		condition: fails, code: 1},
	{name: "missed and loosened", old: badDB + shopSLO, new: badDB + plainShop + "slo shop 99.8%", condition: fails},
	{name: "loosened and missed by more", old: goodDB + plainShop + "slo shop 99.99%", new: badDB + shopSLO,
		condition: worsens, code: 1},
	{name: "missed twice", old: badDB + shopSLO, new: badDB + shopSLO + "slo shop 99.8%", condition: fails, code: 1},
	{name: "missed in new hours", old: badDB + shopSLO,
		new: badDB + "service shop { needs db hours mon-fri 09:00-17:00 }\nslo shop 99.9%", condition: fails},

	// New hours hide nothing.
	{name: "new hours, cost of downtime", quick: true, old: withShop(goodDB, costly), new: withShop(weakerDB, costly+office),
		condition: "total_cost rises 10%", code: 1, want: "shop: lower availability"},
	{name: "longer hours, better database", old: withShop(weakerDB, office),
		new: withShop(goodDB, "hours mon-fri 08:00-19:00"), condition: "downtime rises"},
	{name: "longer hours alone", old: withShop(goodDB, office), new: withShop(goodDB, ""),
		condition: "downtime rises", code: 1},
	{name: "new hours and up at", old: withShop(goodDB, ""), new: withShop(goodDB, "up at 50% "+office),
		condition: "outages rises", code: 3, want: "changed what is measured"},
	{name: "new hours, running cost", old: withShop(pricedDB, ""), new: withShop(pricedDB, office),
		condition: "cost rises"},
	{name: "new hours avoid maintenance", old: withShop(goodDB, sundays), new: withShop(weakerDB, sundays+office),
		condition: "availability drops", code: 1, want: "(shop in its old hours)"},
	{name: "new hours, window met", old: withShop(goodDB, monthly), new: withShop(goodDB, monthly+office), condition: breaks},
	{name: "new hours, window missed", old: withShop(badDB, monthly), new: withShop(badDB, monthly+office), condition: fails},
	{name: "new hours, simulated reliability", old: withNightlyPause("8d", ""), new: withNightlyPause("4d", office),
		condition: worsens, code: 1},
	{name: "only new hours", old: withShop(goodDB, sundays), new: withShop(goodDB, sundays+office),
		condition: "availability drops"},
	{name: "new hours, reliability of 0", old: withShop(goodDB, "require reliability(900y) >= 50%"),
		new: withShop(weakerDB, "require reliability(900y) >= 50%"+office), condition: worsens, code: 1},

	// Lost writes.
	{name: "rpo rises", quick: true, old: withBackup(backup), new: withBackup("backup every 2d restore 4h"),
		condition: "rpo rises 10%", code: 1},
	{name: "rpo falls", old: withBackup(backup), new: withBackup("backup every 1h restore 4h"), condition: "rpo worsens"},
	{name: "rpo gone", old: withBackup(backup), new: withBackup(""), condition: "rpo worsens", code: 3},
	{name: "first rpo", old: withBackup(""), new: withBackup(backup), condition: "rpo worsens"},
	{name: "first lag", old: standbyDB + plainShop, new: postgres + "standby db { pg x 2 switch 1m lag 1h }\n" + plainShop,
		condition: "rpo rises 10%", code: 1},
	{name: "lag gone", old: postgres + "standby db { pg x 2 switch 1m lag 1h }\n" + plainShop, new: standbyDB + plainShop,
		condition: "rpo worsens", code: 3},
	{name: "no rpo", old: goodDB + plainShop, new: badDB + plainShop, condition: "mean_loss rises", want: "neither version"},

	// Harmless changes.
	{name: "standby becomes active-active",
		old: regions + "standby active { region.app detect 3m switch 10m }\nservice shop { needs active slo 99.9% }",
		new: regions + "service shop { needs any of region.app detect 1m switch 1m slo 99.9% }", condition: breaks},
	{name: "undecided and loosened", quick: true, old: "component db { availability 99% }\n" + plainShop + "require shop.outages <= 1/y",
		new: "component db { availability 99% }\n" + plainShop + "require shop.outages <= 9/y", condition: fails},
	{name: "never repaired, but lasts longer", old: "component db { fails every 1y }\n" + plainShop,
		new: "component db { fails every 5y }\n" + plainShop, condition: "availability drops"},
	{name: "exception removed",
		old: goodDB + twoPods + "service shop { runs pod x 2 needs db }\nrequire shop survives any component except db",
		new: twoPods + "service shop { runs pod x 2 }\nrequire shop survives any component", condition: fails},
	{name: "dependency copied",
		old:       twoPods + "service web { runs pod x 2 }\nservice shop { needs web }\nrequire shop survives any pod",
		new:       twoPods + "service web { runs pod x 2 }\nservice shop { needs any of web x 2 }",
		condition: fails},
	{name: "slo of a standby deleted", old: postgres + "standby db { pg x 2 switch 1m }\n" + plainShop + "slo db 99%",
		new: postgres + "standby db { pg x 2 switch 1m }\n" + plainShop, condition: fails},
	{name: "only up at", old: goodDB + plainShop, new: goodDB + "service shop { needs db up at 80% }",
		condition: "availability drops"},
	{name: "only respelled", old: badDB + shopSLO, new: badDB + "service shop { needs db require unavailability <= 0.1% }",
		condition: fails},
	{name: "only loosened", old: goodDB + shopSLO, new: goodDB + plainShop + "slo shop 99%", condition: fails},
	{name: "only deleted", old: badDB + shopSLO, new: badDB + plainShop, condition: worsens},
	{name: "more replicas", old: twoPods + "service shop { runs 2 of pod x 2 }\nrequire shop survives pod",
		new: twoPods + "service shop { runs 2 of pod x 3 }\nrequire shop survives pod", condition: fails},
	{name: "fewer copies", old: goodDB + "service shop { needs db slo 99.9% }\nsystem site = any of shop x 3",
		new: goodDB + "service shop { needs db slo 99.9% }\nsystem site = any of shop x 2", condition: fails},
	{name: "helper removed", old: goodDB + "service data { needs db }\nservice shop { needs data }\nslo shop 99.9%",
		new: goodDB + shopSLO, condition: "availability drops"},
}

// TestGate checks that a regression cannot pass --fail-if by way of another edit, and that harmless edits pass.
func TestGate(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, test := range gateTests {
		t.Run(test.name, func(t *testing.T) {
			if !test.quick {
				modeltest.SkipUnlessLong(t)
			}
			for file, text := range map[string]string{"old.nines": test.old, "new.nines": test.new} {
				if err := os.WriteFile(file, fmt.Appendln(nil, text), 0o666); err != nil {
					t.Fatal(err)
				}
			}
			args := []string{"diff", "old.nines", "new.nines", "--fail-if", test.condition, "-o", "json:saved.json"}
			code, stdout, stderr := run(append(args, strings.Fields(test.flags)...)...)
			words := strings.Join(strings.Fields(stdout+stderr), " ")
			if code != test.code || !strings.Contains(words, test.want) {
				t.Fatalf("exit code %d, want %d and %q\n%s%s", code, test.code, test.want, stdout, stderr)
			}
			if strings.Contains(words, "Not checked") && !strings.Contains(test.want, "neither version") {
				t.Errorf("the condition was not checked:\n%s", stdout)
			}
			if code == 2 {
				return
			}
			if _, rendered, stderr := run("render", "saved.json"); rendered != stdout {
				t.Errorf("the saved result looks different:\n%s%s%s", stdout, rendered, stderr)
			}
		})
	}
}
