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

// This file tests that the gate compares like with like.

// expectCondition checks the exit code of diff for one condition. The test must be in a folder of its own.
func expectCondition(t *testing.T, old, changed, condition string, isTrue bool) {
	t.Helper()
	for file, text := range map[string]string{"old.nines": old, "new.nines": changed} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want := 0
	if isTrue {
		want = 1
	}
	if code, stdout, stderr := run("diff", "old.nines", "new.nines", "--fail-if", condition); code != want {
		t.Errorf("%s: exit code %d, want %d\nold:\n%s\nnew:\n%s\n%s%s", condition, code, want, old, changed, stdout, stderr)
	}
}

func pick(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

// TestNewHoursHideNothing checks that a worse design is rejected in any hours, and another only if its total rises.
func TestNewHoursHideNothing(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	weekdays := []string{office, "hours mon-fri 08:00-19:00", "hours tue 09:00-12:00"}
	hours := slices.Concat([]string{""}, weekdays, []string{"hours sat-sun 00:00-12:00"})
	perWeek := []int{168, 50, 55, 3, 24}
	r := rand.New(rand.NewPCG(3, 0))
	for i := range modeltest.Sample(6, 25) {
		order := r.Perm(len(hours))
		schedule := []string{"", sundays}[i%2]
		for schedule != "" && !slices.Contains(weekdays, hours[order[1]]) {
			order = r.Perm(len(hours))
		}
		design := func(days, hoursIndex int) string {
			db := fmt.Sprintf("component db { fails every %dd repair 1h costs 1/mo }\n", days)
			return withShop(db, "downtime costs 9/h\n"+schedule+"\n"+hours[order[hoursIndex]])
		}
		condition := pick(r, "availability drops", "downtime rises", "outages rises", "total_cost rises")
		hadMaintenance := schedule != "" && !slices.Contains(weekdays, hours[order[0]]) // which outweighs db
		for _, days := range []int{30, 90, 180} {
			totalRises := condition != "availability drops" && !hadMaintenance && perWeek[order[1]]*90 > perWeek[order[0]]*days
			expectCondition(t, design(90, 0), design(days, 1), condition, days < 90 || totalRises)
		}
	}
}

// TestNewHoursReachIntoMaintenance changes only the hours, so that they include 52 more outages of two hours each year.
func TestNewHoursReachIntoMaintenance(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const db = "component db { fails every 1y repair 1h costs 5000/mo }\n"
	const saturdays = "downtime costs 500/h maintenance sat 10:00 for 2h\n"
	avoiding := withShop(db, saturdays+office)
	conditions := []string{
		"total_cost rises 10%", "downtime rises 10%", "availability drops 10m/y", "outages rises", "mttf drops 10%",
		"mean_outage rises 10%",
	}
	for _, hours := range []string{"hours mon-sun 08:00-18:00", "hours sat 08:00-12:00", ""} {
		including := withShop(db, saturdays+hours)
		for _, condition := range conditions {
			expectCondition(t, avoiding, including, condition, true)
			expectCondition(t, including, avoiding, condition, false)
		}
	}
}

func TestNewHoursHideNoMaintenance(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	for hours, start := range map[string]string{"08:00-12:00": "14:00", "08:00-20:00": "19:00"} {
		changed := withShop(goodDB, "hours mon-fri "+hours+" maintenance tue "+start+" for 1h")
		expectCondition(t, withShop(goodDB, office), changed, "availability drops", true)
	}
}

func TestMaintenanceMayMoveWithHours(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	day := withShop(goodDB, "hours mon-fri 08:00-18:00 maintenance tue 20:00 for 1h")
	const evening = "hours mon-fri 12:00-22:00 maintenance tue 09:00 for 1h"
	expectCondition(t, day, withShop(goodDB, evening), "availability drops", false)
	expectCondition(t, day, withShop(badDB, evening), "availability drops", true)
}

// TestMovedSinglePoints places two dependencies at random. A zone that newly stops requests is a new single point of
// failure, unless no more zones do so than before.
func TestMovedSinglePoints(t *testing.T) {
	t.Chdir(t.TempDir())
	design := func(app, db int, share string) string {
		return fmt.Sprintf("domain zone[4] { fails every 2y repair 2h }\n"+
			"component app in zone[%d] { fails every 1y repair 5m }\n"+
			"component db in zone[%d] { fails every 2y repair 9m }\nservice shop { needs app, db %s }\n", app, db, share)
	}
	r := rand.New(rand.NewPCG(4, 0))
	for range modeltest.Cases(2, 12) {
		zones := r.Perm(4)
		a, b, c := zones[0]+1, zones[1]+1, zones[2]+1
		share := pick(r, "", "hits 80%", "hits 30%", "hits 5%")
		together := design(a, a, share)
		expectCondition(t, together, design(b, b, share), single, false)
		expectCondition(t, together, design(b, a, share), single, true)
		expectCondition(t, together, design(b, c, share), single, true)
		expectCondition(t, design(a, b, share), design(c, b, share), single, false)
	}
}

// TestPartitionsAsSinglePoints tries each change of the partitions of a network, of which only the first two zones matter.
func TestPartitionsAsSinglePoints(t *testing.T) {
	t.Chdir(t.TempDir())
	design := func(zones []int) (text string, stopping int) {
		for _, zone := range zones {
			text += fmt.Sprintf("partition zone[%d] from rest every 1y repair 10m\n", zone)
			if zone <= 2 {
				stopping++
			}
		}
		return "domain zone[3] { fails every 2y repair 2h }\n" +
			"component web in zone[1] { fails every 1y repair 9m }\ncomponent db in zone[2] { fails every 1y repair 9m }\n" +
			"network wan {\nnodes zone\n" + text + "}\nservice shop { needs web reaches db over wan }\n", stopping
	}
	sets := [][]int{{1}, {1, 2}, {2}, {3}, {1, 3}}
	for t, was := range modeltest.Rows(t, 3, sets) {
		for t, is := range modeltest.Rows(t, 3, sets) {
			if !slices.Equal(was, is) {
				old, before := design(was)
				changed, after := design(is)
				expectCondition(t, old, changed, single, after > before)
			}
		}
	}
}

// TestShorterPausesAreNotNew replaces a standby by groups of the same members, in which a failure affects fewer requests.
func TestShorterPausesAreNotNew(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const (
		members = "domain zone[3] { fails every 2y repair 2h }\n" + postgres + "component kv { fails every 9d repair 2h }\n"
		standby = "standby db { pg x 2 in zone detect 5m switch 15m }\n"
	)
	groups := []string{
		"runs pg x 2 in zone" + podCheck,
		"needs any of pg x 2 in zone detect 1m switch 1m",
		"needs any of pg x 3 in zone detect 1m switch 1m",
	}
	for _, group := range groups {
		old := members + standby + plainShop
		changed := members + "service shop { " + group + " }\n"
		expectCondition(t, old, changed, single, false)
		expectCondition(t, changed, old, single, true)
		expectCondition(t, strings.Replace(old, "detect 5m switch 15m", "switch 1s", 1), changed, single, true)
		expectCondition(t, old, members+"standby queue { pg x 2 switch 1s }\nservice shop { needs queue\n"+group+" }", single, true)
		expectCondition(t, old, strings.Replace(changed, "pg x", "kv x", 1), single, true)
		expectCondition(t, old, withShop(members+standby, "\n"+group), single, true)
	}
}

// TestSimulatedPauses replaces a failover by a health check that takes about 150 s.
func TestSimulatedPauses(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const worn = "component pg { fails every weibull(shape 2, mean 30d) repair fixed(1h) }\n"
	const pool = worn + "service shop { runs pg x 2 health check every 60s fall 3 }"
	for failover, isWorse := range map[string]bool{"1s": true, "20m": false} {
		expectCondition(t, worn+"standby db { pg x 2 switch "+failover+" }\n"+plainShop, pool, single, isWorse)
	}
}

// TestNeighborsDoNotWorsen adds and removes another user of a failure domain, with and without a change of the service.
func TestNeighborsDoNotWorsen(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	tests := []struct{ repair, check, neighbor, requirement string }{
		{"fixed(1h)", "every 10s fall 3 rise 2", "runs pod x 2 health check every 5s fall 1", "slo shop 99.9999%"},
		{"fixed(10m)", "every 30s fall 2 rise 5", "runs pod x 2", "require shop recovers within 5m"},
		{"fixed(10m)", "every 30s fall 2 rise 5", "runs pod x 2", "require shop recovers within 730s"},
		{"fixed(1h)", "every 1m fall 1 rise 3", "needs pod", "require shop recovers within 730s"},
	}
	for _, test := range tests {
		alone := fmt.Sprintf("domain node { fails every 60d repair %s }\ncomponent pod in node { never fails }\n"+
			"service shop { runs pod x 2 health check %s }\n%s\n", test.repair, test.check, test.requirement)
		shared := alone + "service wiki { " + test.neighbor + " }\n"
		expectCondition(t, shared, alone, worsens, false)
		expectCondition(t, alone, shared, worsens, false)
		expectCondition(t, alone, strings.Replace(shared, "60d", "90d", 1), worsens, false)
		expectCondition(t, alone, strings.Replace(shared, "fixed(", "fixed(2 * ", 1), worsens, true)
	}
}

// TestNeighborHidesNoLateRecoveries makes the late outages five times as frequent, from 0.16 % to 0.82 % of all.
func TestNeighborHidesNoLateRecoveries(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	t.Chdir(t.TempDir())
	const alone = `domain node { fails every 60d repair fixed(10m) }
component pod in node { never fails }
component db { fails every 100y repair fixed(20m) }
service shop { runs pod x 2 health check every 30s fall 2 rise 5 needs db }
require shop recovers within 15m with 99.9%
`
	expectCondition(t, alone, strings.Replace(alone, "100y", "20y", 1)+"service wiki { runs pod x 2 }", worsens, true)
}
