package integration_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// savedPlan runs improve on a model, and returns the saved text. That must pass check.
func savedPlan(t *testing.T, text string, flags ...string) string {
	t.Helper()
	better := t.TempDir() + "/better.nines"
	if code, out, errors := run(append([]string{"improve", saveModel(t, text), "--write", better}, flags...)...); code != 0 {
		t.Fatalf("%s\nimprove exits with %d:\n%s%s", text, code, out, errors)
	}
	saved, _ := os.ReadFile(better)
	if code, out, _ := run("check", better); code != 0 {
		t.Fatalf("%s\ncheck exits with %d:\n%s", saved, code, out)
	}
	return string(saved)
}

// TestSeveralWeakPoints puts up to four weak points into one zone, beside a sound service that must stay as it is.
func TestSeveralWeakPoints(t *testing.T) {
	weakPoints := []string{
		"component NAME in zone[1] { fails every {60-200}d repair 25m }",
		"component NAME in zone[1] { availability 99.99% repair 15m }",
		"service NAME { runs pod x 1 in zone }",
		"service NAME { runs pod in zone[1] }",
		"service NAME { runs pod x 1 in zone[1] }",
		"service NAME { runs 3 of pod x 4 in zone }",
		"service NAME { runs pod x {2-4} in zone[1] }",
		"standby NAME { pod x 2 in zone[1] switch 1m }",
		"quorum NAME { pod x 3 in zone[1] }",
	}
	r := rand.New(rand.NewPCG(1, 16))
	for range modeltest.Cases(2, 60) {
		text := "domain zone[3] { fails every 2y repair 2h }\ncomponent pod { fails every 20d repair 1m }\n"
		if r.IntN(2) == 0 { // With prices, each service has fixes of its own.
			text = strings.Replace(text, "1m", "1m costs 10/mo", 1)
		}
		names := []string{"w1", "w2", "w3", "w4"}[:2+r.IntN(3)]
		for _, name := range names {
			text += withRandomNumbers(r, strings.ReplaceAll(weakPoints[r.IntN(len(weakPoints))], "NAME", name))
		}
		text += "service top { runs pod x 6 in zone needs " + strings.Join(names, ", ") + " }\nrequire top survives any zone\n"
		if saved := savedPlan(t, text); !strings.Contains(saved, "zone[3] {") || !strings.Contains(saved, "pod x 6 in zone") {
			t.Errorf("%s\nthe plan changes too much:\n%s", text, saved)
		}
	}
}

// TestShortOutagesAreNoFix has designs that pass with a third VM, only because each failure of a VM is a short outage.
func TestShortOutagesAreNoFix(t *testing.T) {
	const design = "component cdn { availability 99.95%% repair 2h }\n%s\n" +
		"service shop { runs vm x 2 health check every 10s fall 3  needs cdn }\nrequire %s"
	machines := []string{
		"component vm { fails every {28-31}d repair 5m }",
		"component vm { fails every weibull(shape 1.5, scale 32d) repair lognormal(median 4m, p99 9m) }\ncrew ops x 1 { repairs vm }",
	}
	r := rand.New(rand.NewPCG(2, 16))
	for _, vm := range machines[:modeltest.Sample(1, 2)] {
		for t, requirement := range modeltest.Rows(t, 1, []string{"shop.mean_outage <= 8m", "shop recovers within 30m"}) {
			text := withRandomNumbers(r, fmt.Sprintf(design, vm, requirement))
			if code, out, _ := run("check", saveModel(t, strings.Replace(text, "x 2", "x 3", 1))); code != 0 {
				t.Fatalf("%s\nshould pass with a third VM:\n%s", text, out)
			}
			path := saveModel(t, text)
			for command, want := range map[string]int{"check": 1, "improve": 0, "improve --keep cdn": 1} {
				code, out, _ := run(append(strings.Fields(command), path)...)
				if strings.Contains(out, "more shop.vm") || strings.Contains(out, "vm replicas") || code != want {
					t.Errorf("%s\n%s exits with %d:\n%s", text, command, code, out)
				}
			}
		}
	}
}

// TestPlanBuysOnlyWhatItNeeds offers a canary only together with replicas, which help a little. The spare database
// costs 300, and is all that has to be bought.
func TestPlanBuysOnlyWhatItNeeds(t *testing.T) {
	const design = `param pods = 2
		param workers = 2
		param share = 100%
		scenario "all" { share = 5%  pods = {4-8}  workers = {3-5} }
		component pod { fails every {8-12}d repair 10m  costs {100-200}/mo }
		component db { fails every {80-100}d repair 1h  costs 300/mo }
		service jobs { runs pod x workers }
		service api { runs pod x pods  needs db, jobs  deploys 10/w bad 3% canary share detect 5m rollback 10m }
		`
	goals := []string{"slo api 99.99%", "slo api 99.99%\nrequire api.cost <= 1700/mo", "require api.availability >= 99.98% in 30d with 95%"}
	r := rand.New(rand.NewPCG(3, 16))
	for t, goal := range modeltest.Rows(t, 1, goals) {
		text := withRandomNumbers(r, design+goal)
		var found struct {
			Plans []struct{ Cost float64 }
			Whole struct{ Cost float64 } `json:"whole_plan"`
		}
		code, out, errors := run("improve", saveModel(t, text), "--meet-all", "--format", "json")
		if err := json.Unmarshal([]byte(out), &found); err != nil || code != 0 {
			t.Fatal(text, code, errors)
		}
		if found.Plans[0].Cost != 300 || float32(found.Whole.Cost) != 300 {
			t.Errorf("%s\ngot the costs %+v, want 300", text, found)
		}
	}
}

// TestPlanGoesOnlyAsFarAsNeeded compares the numbers that plans write with formulas.
func TestPlanGoesOnlyAsFarAsNeeded(t *testing.T) {
	const (
		pods = "param n = 1\nscenario \"more\" { n = 9 }\ncomponent pod { fails every 9d repair 1d costs 200/mo }\n" +
			"service s { runs pod x n }\n" // n pods give n nines
		manual = "component pg { fails every 1y repair 1d }\nstandby s { pg x 3 detect 20m switch 3h }\n" // fails over once a year
	)
	cases := []struct{ text, flags, want string }{
		{text: pods + "slo s 99.98%", want: "param n = 4"},
		{text: pods + "slo s 99.9998%", flags: "--meet-all", want: "param n = 6"},
		{text: pods, flags: "--to 99.8%", want: "param n = 3"},
		{text: manual + "require s.downtime <= 150m/y", want: "detect 20m switch 2h"},
		{text: manual + "require s.downtime <= 25m/y", want: "detect 20m switch 5m"},
		{text: manual + "require s.downtime <= 25m/y", flags: "--to 99.99525%", want: "detect 20m switch 5m"},
		{text: manual + "require s.downtime <= 3m/y", want: "detect 1m switch 1m"},
		{text: manual + "require s.downtime <= 3m/y", flags: "--to 99.99943%", want: "detect 1m switch 1m"},
		{text: manual + "require s.downtime <= 150m/y\nrequire s.mean_outage <= 25m", want: "detect 20m switch 5m"},
	}
	for t, c := range modeltest.Rows(t, 4, cases) {
		if saved := savedPlan(t, c.text, strings.Fields(c.flags)...); !strings.Contains(saved, c.want) {
			t.Errorf("got\n%s\nwant %q", saved, c.want)
		}
	}
}

// TestEngineersChoice checks what the plan for all requirements writes, where a less sensible plan would pass too.
// A timeout of 300 ms and a switch of 2 h are such plans, because they leave too little of the budget.
func TestEngineersChoice(t *testing.T) {
	const (
		search = "component search { fails every 90d repair 10m answers in lognormal(median 40ms, p99 600ms) }\n" +
			"require api answers within 400ms with 99%\n"
		cached = "component redis { fails every 30d repair 15m }\ncomponent pg { fails every 2y repair 10m capacity 300 rps }\n" +
			"cache rows { redis hit 90% before pg }\nservice feed { demand 1500 rps  needs pg via rows }\n"
		valve  = "component valve { fails silent every 60y detect every 1y repair 8h }\n"
		manual = "component pg { fails every 1y repair 1d }\nstandby db { pg x 3 switch fixed(3h) }\n"
	)
	quick := []string{"first timeout", "only instance", "cache server", "valve", "many replicas"}
	for _, c := range []struct{ name, text, want string }{
		{name: "shorter timeout", text: search + "service api { calls search timeout 2s }", want: "timeout 200ms"},
		{name: "earlier retry", text: search + "service api { calls search timeout 2s retry 1 }", want: "timeout 200ms retry 1"},
		{name: "first timeout", text: search + "service api { needs search }", want: "calls search timeout 200ms retry 1"},
		{name: "only instance", text: "component vm { fails every 9d repair 1d }\nservice s { runs vm }\nslo s 99.998%", want: "vm x 5"},
		{
			name: "valve that also trips", want: "any of valve x 2",
			text: strings.Replace(valve, "}", "fails every 5y repair 8h }", 1) + "system sif = valve\nslo sif 99.9%",
		},
		{name: "cache server", text: cached + "slo feed 99.99%", want: "redis x 2"},
		{name: "active cache server", text: cached + "require feed.outages <= 1/y", want: "any of redis x 2"},
		{name: "valve", text: valve + "system sif = valve\nrequire sif.unavailability <= 0.001", want: "any of valve x 2"},
		{name: "required valve", text: valve + "require valve.unavailability <= 0.001", want: "any of valve-node x 2"},
		{name: "some automation", text: manual + "require db.downtime <= 130m/y", want: "switch fixed(90m)"},
		{name: "much automation", text: manual + "require db.downtime <= 150s/y", want: "switch fixed(2m)"},
		{ // 0.25^6 is 0.00024, and 0.25^7 is 0.00006.
			name: "many replicas", want: "unit x 7",
			text: "component unit { availability 75% }\nsystem bank = any of unit x 2\nrequire bank.availability >= 99.99%",
		},
		{
			name: "fewer pods pay for a spare", want: "db x 2",
			text: "component pod { fails every 20d repair 1m capacity 200 rps costs 100/mo }\n" +
				"component db { fails every 100d repair 1h costs 500/mo }\n" +
				"service shop { demand 900 rps  runs pod x 12  needs db }\nslo shop 99.98%\nrequire shop.cost <= 1650/mo",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !slices.Contains(quick, c.name) {
				modeltest.SkipUnlessLong(t)
			}
			if saved := savedPlan(t, c.text, "--meet-all"); !strings.Contains(saved, c.want) {
				t.Errorf("got\n%s\nwant %q", saved, c.want)
			}
		})
	}
}
