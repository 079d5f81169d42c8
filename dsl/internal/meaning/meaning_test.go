package meaning_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/dsl/internal/meaning"
)

// A handCase is a model with results for `site` that were calculated by hand.
type handCase struct {
	name   string
	text   string
	states []handState
}

type handState struct {
	failures []meaning.Failure
	active   []int // of the standby group `regions`; nil means the first members
	want     float64
}

func failures(kind meaning.Kind, names ...string) []meaning.Failure {
	var all []meaning.Failure
	for _, name := range names {
		all = append(all, meaning.Failure{Name: name, Kind: kind})
	}
	return all
}

func down(names ...string) []meaning.Failure       { return failures(meaning.Down, names...) }
func undetected(names ...string) []meaning.Failure { return failures(meaning.Undetected, names...) }
func badDeploy(names ...string) []meaning.Failure  { return failures(meaning.BadDeploy, names...) }

// ruleCases has at least one model for each rule about loads that depend on each other, and gives another result
// without that rule.
var ruleCases = []handCase{
	{
		// There is a second stable state, in which each region gets about 770 rps and 30% of the requests fail.
		name: "loads start with nothing rejected",
		text: `
			component db1, db2, queue1, queue2 { fails every 100d repair 1h  capacity 520 rps }
			service a { needs db1, queue1 }
			service b { needs db2, queue2 }
			service site { demand 1000 rps  needs mix(50% a else b, 50% b else a) }`,
		states: []handState{{want: 1}, {failures: down("db1"), want: 0.52 * 0.52}},
	},
	{
		// eu could reject requests in another state. The database gets those that its bad deploy hits, and their fallback.
		name: "a capacity does not hide the load of a bad deploy",
		text: `
			component db { never fails  capacity 1000 rps }
			component front { fails every 100d repair 1h }
			service eu { capacity 700 rps  deploys 5/w bad 5% detect 10m rollback 10m  needs db }
			service us { needs db }
			service other { demand 300 rps  needs front else eu }
			service site { demand 600 rps  needs eu else us }`,
		states: []handState{{failures: badDeploy("eu"), want: 1000.0 / 1200}, {failures: down("front"), want: 1}},
	},
	{
		// Of 1,000 rps, the deploy hits 200, and the capacity admits 500 of the others. So the database gets 700.
		name: "the requests that a bad deploy hits use no capacity",
		text: `
			component db { never fails  capacity 560 rps }
			service api { capacity 500 rps  deploys 5/w bad 5% detect 10m rollback 10m hits 20%  needs db }
			service site { demand 1000 rps  needs api }`,
		states: []handState{{want: 0.5}, {failures: badDeploy("api"), want: 0.5 * 560 / 700}},
	},
	{
		name: "copies behind a load balancer share a draw",
		text: `
			external psp { fails every 10d repair 4h }
			service cell { needs psp hits 10% }
			service eu { runs cell x 3 }
			service us { runs cell x 2 }
			service site { needs eu or us }`,
		states: []handState{{failures: down("psp"), want: 0.9}},
	},
	{
		name: "copies in a standby share a draw",
		text: `
			external psp { fails every 10d repair 4h }
			service cell { needs psp hits 10% }
			standby regions { cell x 2  switch 1m }
			service spare { needs psp hits 10% }
			service site { needs regions or spare }`,
		states: []handState{{failures: down("psp"), want: 0.9}, {failures: down("psp"), active: []int{1}, want: 0.9}},
	},
	{
		// Only one of the two clauses is paired with that of spare.
		name: "different clauses in a mix stay independent",
		text: `
			external psp { fails every 10d repair 4h }
			service a { needs psp hits 10% }
			service b { needs psp hits 10% }
			service spare { needs psp hits 10% }
			service site { needs mix(50% a, 50% b) or spare }`,
		states: []handState{{failures: down("psp"), want: 1 - (0.1+0.1*0.1)/2}},
	},
	{
		// Both regions end up full, which takes many rounds.
		name: "loads are recalculated until they settle",
		text: `
			component east, west { fails every 100d repair 1h  capacity 495 rps }
			service a { runs east }
			service b { runs west }
			service site { demand 1000 rps  needs mix(50% a else b, 50% b else a) }`,
		states: []handState{{want: 0.99}, {failures: down("a.east[1]"), want: 0.495}},
	},
	{
		name: "regions fall back to each other",
		text: `
			component east, west { availability 99.9% repair 1h  capacity 700 rps }
			service a { runs east }
			service b { runs west }
			service site { demand 1000 rps  needs mix(50% a else b, 50% b else a)  up at 69% }`,
		states: []handState{
			{want: 1},
			{failures: down("a.east[1]"), want: 0.7},
			{failures: down("a.east[1]", "b.west[1]"), want: 0},
		},
	},
	{
		name: "a rejected request does not load that capacity again",
		text: `
			component db { fails every 100d repair 1h  capacity 990 rps }
			component east, west { fails every 100d repair 1h  capacity 2000 rps }
			service main { runs east  needs db }
			service dr { runs west  needs db }
			service site { demand 1000 rps  needs main else dr }`,
		states: []handState{{want: 0.99}, {failures: down("main.east[1]"), want: 0.99}},
	},
	{
		// Without its vendor, main still sends its queries, and dr sends them again.
		name: "a service that is down passes on nothing to a capacity of its fallback",
		text: `
			domain region { fails every 1y repair 1h }
			component db { fails every 100d repair 1h  capacity 1500 rps }
			component east, west, vendor { fails every 100d repair 1h }
			service main in region { fails every 1y repair 1h  runs east  needs db, vendor }
			service dr { runs west  needs db }
			service site { demand 1000 rps  needs main else dr }`,
		states: []handState{
			{want: 1},
			{failures: down("main"), want: 1},
			{failures: down("region"), want: 1},
			{failures: down("main.east[1]"), want: 1},
			{failures: down("vendor"), want: 0.75},
		},
	},
	{
		name: "a service that is down passes on nothing to a capacity of its retry",
		text: `
			external db { fails every 100d repair 1h  capacity 1200 rps }
			component node { fails silent every 1000h detect 1h repair 1s }
			service cell { runs node  needs db }
			service site { demand 1000 rps  runs cell x 2 retry 1 }`,
		states: []handState{{want: 1}, {failures: undetected("site.cell[1].node[1]"), want: 1}},
	},
	{
		name: "a service that is down passes on its load to other capacities",
		text: `
			component db { fails every 100d repair 1h  capacity 1500 rps }
			component east, west { fails every 100d repair 1h }
			service main { runs east  needs db }
			service dr { runs west }
			service shop { demand 1000 rps  needs main else dr }
			service site { demand 1000 rps  needs db }`,
		states: []handState{{want: 0.75}, {failures: down("main.east[1]"), want: 0.75}},
	},
	{
		name: "a retry between services adds load",
		text: `
			component node { fails silent every 1000h detect 1h repair 1s  capacity 600 rps }
			service cell { runs node }
			service site { demand 1000 rps  runs cell x 2 retry 1 }`,
		states: []handState{
			{want: 1},
			{failures: undetected("site.cell[1].node[1]"), want: 0.6},
			{failures: down("site.cell[1].node[1]"), want: 0.6},
		},
	},
	{
		name: "several active services divide the requests",
		text: `
			component pod { availability 99.9% repair 1h  capacity 300 rps }
			service a { runs pod x 2 }
			service b { runs pod x 2 }
			service c { runs pod x 2 }
			standby regions { 2 of (a, b, c) }
			service site { demand 1000 rps  needs regions  up at 79% }`,
		states: []handState{
			{want: 1},
			{failures: down("a.pod[1]"), want: 0.8},
			{failures: down("a.pod[1]"), active: []int{1, 2}, want: 1},
			{failures: down("a.pod[1]", "a.pod[2]"), want: 0},
		},
	},
	{
		name: "several active services share a vendor",
		text: `
			component vendor { availability 99.9% repair 1h }
			domain region[3] {
			  availability 99.99% repair 1h
			  service web { needs vendor hits 20% }
			}
			standby regions { 2 of region.web }
			service site { needs regions  up at 79% }`,
		states: []handState{{failures: down("vendor"), want: 0.8}},
	},
	{
		name: "an idle member sends nothing",
		text: `
			component db { availability 99.99% repair 30m  capacity 1500 rps }
			domain region[2] {
			  availability 99.9% repair 1h
			  service web { demand 1000 rps  needs db }
			}
			standby site { region.web }`,
		states: []handState{{want: 1}, {failures: down("region[2]"), want: 1}},
	},
	{
		name: "the only active member passes on what it admits",
		text: `
			domain zone[2] { availability 99.9% repair 1h }
			component pod, node { fails every 1000y repair 1m  capacity 500 rps }
			pool db { node x 2 in zone }
			service main { runs pod x 2 in zone  needs db }
			service dr { runs pod x 2 in zone  needs db }
			standby regions { main, dr }
			service site { demand 1000 rps  needs regions  up at 49% }`,
		states: []handState{{want: 1}, {failures: down("zone[1]"), want: 0.5}},
	},
	{
		name: "equal hits select the same requests in a retry",
		text: `
			external vendor { availability 99.9% repair 1h }
			component pod { availability 99.99% repair 10m }
			service cell { runs pod  needs vendor hits 10% }
			service site { runs cell x 2 retry 1  up at 95% }`,
		states: []handState{{failures: down("vendor"), want: 0.9}},
	},
	{
		name: "the smaller share of hits lies inside the larger",
		text: `
			component vendor, search { fails every 100d repair 1h }
			service a { needs vendor hits 10%, search hits 20% }
			service b { needs vendor hits 10%, search hits 30% }
			service site { needs a or b }`,
		states: []handState{{failures: down("vendor"), want: 0.9}, {failures: down("search"), want: 0.8}},
	},
	{
		// All 100 rps that fall back need the second database, and not just a tenth of them.
		name: "equal hits select the same requests for the load",
		text: `
			domain region[2] {
			  component db { fails every 100d repair 1h  capacity 120 rps }
			  service web { needs db hits 10% }
			}
			service batch { demand 50 rps  needs region[2].db }
			service site { demand 1000 rps  needs region[1].web else region[2].web }`,
		states: []handState{{want: 1}, {failures: down("region[1].db"), want: 0.9 + 0.1*120/150}},
	},
	{
		name: "a request that misses a cache misses it in the fallback too",
		text: `
			component db, redis { fails every 100d repair 1h }
			cache hot { redis  hit 45% before db }
			service main { needs db via hot }
			service dr { needs db via hot }
			service site { needs main else dr }`,
		states: []handState{{failures: down("db"), want: 0.45}},
	},
	{
		name: "regional caches before one backend miss for the same requests",
		text: `
			component db { fails every 100d repair 1h }
			component redis { fails every 100d repair 1h }
			domain region[2] {
			  cache hot { redis x 1  hit 90% before db }
			  service app { needs db via hot }
			}
			service site { runs region.app retry 1 }`,
		states: []handState{
			{failures: down("db"), want: 0.9},
			{failures: down("db", "region[1].hot.redis[1]"), want: 0.9},
			{failures: down("db", "region[2].hot.redis[1]"), want: 0.9},
		},
	},
	{
		name: "a cache is paired with itself before an equal cache",
		text: `
			component db, a, b { fails every 100d repair 1h }
			cache pages { a  hit 50% before db }
			cache users { b  hit 50% before db }
			service page { needs db via pages }
			service user { needs db via users }
			service main { needs mix(80% page, 20% user) }
			service dr { needs db via users }
			service site { needs main else dr }`,
		states: []handState{{failures: down("db"), want: 0.8*0.75 + 0.2*0.5}},
	},
	{
		name: "equal hits in series are independent",
		text: `
			component vendor { fails every 100d repair 1h }
			service a { needs vendor hits 10% }
			service b { needs vendor hits 10% }
			service site { needs a, b }`,
		states: []handState{{failures: down("vendor"), want: 0.9 * 0.9}},
	},
	{
		name: "a standby has the peak of its caller",
		text: `
			component vm { fails every 30d repair 1h  capacity 200 rps }
			component spare-vm { fails every 30d repair 1h }
			service main { runs vm x 4 }
			service spare { runs spare-vm x 2 }
			standby regions { main, spare  detect 15m  switch 20m  serves 40% for 15m  returns }
			service site { demand 700 rps mon-fri 08:00-18:00 else 80 rps  needs regions }`,
		states: []handState{
			{failures: down("main.vm[1]"), want: 6.0 / 7},
			{failures: failures(meaning.Reduced, "regions"), active: []int{1}, want: 0.4},
		},
	},
	{
		name: "a group without a capacity has the peak of its caller",
		text: `
			component pg { fails every 30d repair 1h during mon-fri 08:00-18:00 }
			standby regions { pg x 2  switch 1m }
			system database = regions
			service site { demand 700 rps mon-fri 08:00-18:00 else 80 rps  needs database }`,
		states: []handState{{failures: down("regions.pg[1]"), want: 0}, {failures: down("regions.pg[2]"), want: 1}},
	},
}

// manualCases has results that the manual states.
var manualCases = []handCase{
	{
		name: "lost replicas overload the others",
		text: `
			component pod { fails every 30d repair 10m  capacity 100 rps }
			service site { demand 900 rps  runs pod x 10 }`,
		states: []handState{
			{failures: down("site.pod[1]"), want: 1},
			{failures: down("site.pod[1]", "site.pod[2]"), want: 8.0 / 9},
		},
	},
	{
		name: "a replica with an undetected failure gets its share",
		text: `
			component pod { fails silent every 30d detect 1m repair 10m  capacity 40 rps }
			service plain { demand 100 rps  runs pod x 3 }
			service retried { demand 100 rps  runs pod x 3 retry 1 }
			system site = plain and retried`,
		states: []handState{
			{failures: undetected("plain.pod[1]"), want: 2.0 / 3},
			{failures: undetected("retried.pod[1]"), want: 0.8},
		},
	},
	{
		name: "cache",
		text: `
			component db { fails every 90d repair 30m  capacity 400 rps }
			component redis { fails restart every 20d repair 30s }
			cache sessions { redis  hit 90%  before db }
			service site { demand 900 rps  needs db via sessions }`,
		states: []handState{{want: 1}, {failures: down("db"), want: 0.9}, {failures: down("redis"), want: 4.0 / 9}},
	},
	{
		name: "a dependency gets the admitted requests once",
		text: `
			component pod { fails every 30d repair 10m  capacity 80 rps }
			component db { fails every 90d repair 30m  capacity 60 rps }
			service site { demand 100 rps  runs pod  needs db, db  optional db }`,
		states: []handState{{want: 0.6}},
	},
	{
		name: "a demand after a dependency is its load",
		text: `
			component db { fails every 90d repair 30m  capacity 40 rps }
			service site { demand 1000 rps  needs db hits 30% demand 50 rps }`,
		states: []handState{{want: 0.7 + 0.3*40/50}},
	},
	{
		name: "partial fallbacks",
		text: `
			component a, b, c { fails every 90d repair 30m }
			service site { needs a else b covers 80%, c else 60% }`,
		states: []handState{{failures: down("a"), want: 0.8}, {failures: down("c"), want: 0.6}},
	},
	{
		name: "cells",
		text: `
			component db { fails silent every 120d detect 1m repair 25m }
			external auth { availability 99.99% repair 30m }
			service cell { needs db, auth  deploys 5/w bad 2% detect 4m rollback 6m hits 10% }
			service site { runs cell x 4 }`,
		states: []handState{
			{failures: down("site.cell[1].db"), want: 1},
			{failures: undetected("site.cell[1].db"), want: 0.75},
			{failures: badDeploy("site.cell[1]", "site.cell[1]"), want: 0.75 + 0.25*0.9*0.9},
			{failures: down("auth"), want: 0},
		},
	},
	{
		name: "the outermost failed domain counts",
		text: `
			domain zone[2] { fails every 2y repair 2h }
			component pod { fails silent every 30d detect 1m repair 10m }
			service site { runs pod x 4 in zone }`,
		states: []handState{
			{failures: append(down("zone[1]"), undetected("site.pod[3]")...), want: 1},
			{failures: append(down("zone[1]"), undetected("site.pod[2]")...), want: 0.5},
		},
	},
}

func TestResultsByHand(t *testing.T) {
	for _, c := range append(manualCases, ruleCases...) {
		t.Run(c.name, func(t *testing.T) {
			m, err := meaning.Read(c.text)
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range c.states {
				for _, f := range s.failures {
					if !slices.Contains(m.Failures, f) {
						t.Fatalf("the model has no failure %v, only %v", f, m.Failures)
					}
				}
				const mondayNoon = 12 * 3600
				state := meaning.State{Failures: s.failures, At: mondayNoon}
				if s.active != nil {
					state.Active = map[string][]int{"regions": s.active}
				}
				flow, err := m.Flow(state)
				if err != nil {
					t.Fatal(err)
				}
				if got, _ := flow.Success("site"); !(math.Abs(got-s.want) <= 1e-9) {
					t.Errorf("with failures %v and active members %v: got %.12g, want %.12g",
						s.failures, s.active, got, s.want)
				}
			}
		})
	}
}

func TestWeightIsTheRateOfRequests(t *testing.T) {
	m, err := meaning.Read(`
		component pg { fails every 30d repair 1h }
		standby db { pg x 2 }
		service shop { demand 700 rps mon-fri 08:00-18:00 else 80 rps  needs db hits 50% }
		service batch { demand 10 rps  needs db }`)
	if err != nil {
		t.Fatal(err)
	}
	for at, want := range map[float64]float64{0: 50, 12 * 3600: 360} {
		if got, err := m.Weight("db", at); got != want || err != nil {
			t.Errorf("at %g s: got %g and error %v, want %g", at, got, err, want)
		}
	}
}

func TestRefusesWhatItDoesNotInterpret(t *testing.T) {
	const components = "external a { fails every 1y repair 1h  capacity 10 rps }\nexternal b { never fails }\n"
	for text, want := range map[string]string{
		"service s { needs a tolerates 5m }":                              "Tolerates",
		"service s { needs a retry 1 }":                                   "Retry",
		"service s { runs a x 2 timeout 1s }":                             "Timeout",
		"service s { calls a }":                                           "this clause",
		"service s { demand 5 rps  priority high  needs a }":              "this clause",
		"service s { capacity 40%  needs a }":                             `unit "rps"`,
		"service s { fails byzantine every 1y detect 1h repair 1h }":      "failure mode",
		"service s { needs not(a) }":                                      "this expression",
		"service s { needs s }":                                           "cycle",
		"service s { needs c }":                                           "unknown name",
		"param n = 2":                                                     "this statement",
		"quorum q { a x 3 }":                                              "this statement",
		"pool p { a, b }\nservice s { needs p, a }":                       "shares with other callers",
		"service s { needs a  up at 90% }\nservice t { runs s x 2 }":      "`up at`",
		"service s { needs a }\nservice t { runs 2 of s x 3 }":            "`K of` services",
		"service s { needs a else b covers 80% else 50% }":                "`covers`",
		"service s { needs a }\nservice t { runs s x 2  optional s }":     "both replicas and callers",
		"service s { needs a }\nstandby g { s, b  succeeds 90% else 1h }": "Succeeds",
	} {
		if _, err := meaning.Read(components + text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want one with %q", text, err, want)
		}
	}
}
