package integration

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// TestAssumedRepairs checks which parts get a repair time, and that the model then has a best and a worst case.
func TestAssumedRepairs(t *testing.T) {
	const members = `
		component eu, us { fails every 90d repair 1h }
		component dns, other { availability 99% }
		service s { needs any of (a, b) detect 1m }
	`
	for text, want := range map[string][]string{
		members + "service a { needs eu, dns }  service b { needs us, dns }":                                 {"dns"},
		members + "service a { needs eu  optional dns }  service b { needs us }":                             nil,
		members + "service a { needs eu, dns }  service b { needs us }  common cause 10% among dns, other":   {"dns", "other"},
		members + "service a { needs eu, gone }  service b { needs us }  component gone { availability 0% }": nil,
		members + "service a { needs g }  service b { needs us }  standby g { eu, dns  switch 1m  cold }":    nil,
		`domain hall { availability 99% }  component grid { fails every 60d repair 3h }
		component diesel in hall { fails to start 2% repair 8h }  service s { needs grid else diesel }`: {"hall"},
	} {
		sys, err := compile(text)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range sys.Parts {
			if p.AssumedRepair {
				got = append(got, p.Name)
			}
		}
		isUnknown := func(c model.Case) bool { return c.System == nil }
		if !slices.Equal(got, want) || (sys.Cases != nil) != (want != nil) || slices.ContainsFunc(sys.Cases, isUnknown) {
			t.Errorf("got %q with the cases %v, want %q in\n%s", got, sys.Cases, want, text)
		}
	}
}

// TestEnginesRefuseUndrawnParts builds a failover over a part without a repair time, as the compiler never does.
func TestEnginesRefuseUndrawnParts(t *testing.T) {
	for _, members := range []string{"a, us", "eu, us"} {
		sys, err := compile("component eu, us { fails every 90d repair 1h }  service a { needs eu }\n" +
			"standby s { " + members + "  switch 1m }")
		if err != nil {
			t.Fatal(err)
		}
		eu := slices.IndexFunc(sys.Parts, func(p model.Part) bool { return p.Name == "eu" })
		sys.Parts[eu] = model.NewStaticPart("eu", model.ProbOf(0.99))
		_, _, solverErr := analytic.Evaluate(t.Context(), sys, analytic.Options{})
		_, simulatorErr := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Runs: 10})
		for _, err := range []error{solverErr, simulatorErr} {
			if err == nil || !strings.Contains(err.Error(), `"eu": it needs a repair time`) {
				t.Errorf("%s: got %v, want an error that names eu", members, err)
			}
		}
	}
}

// TestAssumedRepairIsAnHour compares each model with itself after `repair 1h` has been written in place of each `?`.
func TestAssumedRepairIsAnHour(t *testing.T) {
	const common = `component own { fails every 30d repair 2h }  component own2 { fails every 40d repair 2h }
		network wan { delay 10ms loss 1% timing asynchronous }  detector hb { heartbeat 1s timeout 3s over wan }
		`
	for _, text := range []string{
		"component a, b { availability 99%? }  standby s { a, b  switch 10m }",
		"component b { availability 99%? }  standby s { own, b  switch 10m  hot }",
		"component a { availability 100%? }  standby s { a, own  switch 10m }",
		"component a { availability 100%? }  standby s { own, a  switch 10m }",
		"component a { unavailability 1%? }  component b { unavailability 2% }  standby s { a, b  switch 10m }",
		"component b { availability 99% }  standby s { own, b  switch 10m  warm 50% }",
		"component b { unavailability 1%? }  standby s { 2 of (own, own2, b)  switch 10m }",
		"component b { unavailability 1%? }  standby s { own, b  detect hb }",
		"component b { unavailability 1%? }  standby g { own, b  switch 10m }  system s = g and (b or own2)",
		"component b { availability 99%? }  standby s { own, own2  switch 10m  needs b }",
		"domain z[2] { availability 99%? }  standby s { own x 2 in z  switch 10m }",
		"component a { availability 99%? }  quorum s { a x 3  elect 1m }",
		"component a { availability 99%? }  service s { runs a x 2 health check every 30s fall 2 }",
		"component a { availability 99%? }  service s { fails every 9d repair 1m  needs a to start }",
		"component a[2] { availability 99%? }  system s = any of a  maintenance m { takes a every 1w for 1h }",
		"component a { availability 99%? }  system s = a or own  shock every 1y hits a, own each 50% repair 5h",
		"component a { availability 100%? }  system s = a or own  shock every 1y hits a, own each 50% repair 5h",
		"component a { availability 99%? }  component b { fails every 9d repair 1h loses data }\n" +
			"store st { fragments 2 of (a, b) backup every 1d restore 4h }  system s = st",
		"component a, b { unavailability 1%? }  standby s { a, b  switch 1m }  common cause 10% among a, b",
		"component a, b { unavailability 1%? }  standby s { own, a, b  switch 1m }  common cause 10% among a, b",
		"component a, b, c { availability 99%? }  system s = a or b or c\n" +
			"common cause 10% among b, c  common cause 10% among a, b  shock every 1y hits a each 50% repair 5h",
	} {
		sys, err := compile(common + strings.ReplaceAll(text, "?", ""))
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		got, _ := new(solve(t, sys)).Find(model.Unavailability)
		want, _ := new(solveText(t, common+strings.ReplaceAll(text, "?", " repair 1h"))).Find(model.Unavailability)
		if math.Abs(got.Value-want.Value) > 1e-9*want.Value || slices.ContainsFunc(sys.Cases, func(c model.Case) bool { return c.System == nil }) {
			t.Errorf("%s: got %g with the cases %v, want %g", text, got.Value, sys.Cases, want.Value)
		}
		if isAssumed := strings.Contains(text, "9%?") || strings.Contains(text, "1%?"); (sys.Cases != nil) != isAssumed {
			t.Errorf("%s: got the cases %v", text, sys.Cases)
		}
	}
}

// A hot spare stays active until it fails, so each cycle of 100,000 h + 999 h has two failovers.
func TestSpareWithAvailabilityRuns(t *testing.T) {
	result := solveText(t, "component a { fails every 100000h repair 1s }  component b { availability 99.9% }\n"+
		"standby s { a, b  switch 6s }")
	got, _ := result.Find(model.Outages)
	if want := 2 * model.Year / 3600 / (1e5 + 999); math.Abs(got.Value/want-1) > 0.01 {
		t.Errorf("got %g outages a year, want %g", got.Value, want)
	}
}

// TestRepairMixes lists the cases of s with unequal repair times, each as the minutes of its declarations.
func TestRepairMixes(t *testing.T) {
	const parts = "component a, b, c, d, e, f { availability 99% }  component own { fails every 9d repair 1h }\n"
	const two = "standby g { a, b  switch 1m }  standby h { c x 2  switch 1m }  "
	many := "service s { needs a tolerates 1m, b tolerates 1m, c tolerates 1m, d tolerates 1m, e tolerates 1m, f tolerates 1m }\n" +
		"shock every 1y hits a, b, c, d, e, f each 1% repair 1h"
	for text, want := range map[string]string{
		two + "service s { needs g, h }":                                  "",
		two + "service s { needs g, h }  require s.mean_outage <= 1h":     "[5 5 1440][1440 1440 5]",
		two + "service s { needs g, h tolerates 1m }":                     "[5 5 1440][1440 1440 5]",
		two + "service s { needs g }  service t { needs h tolerates 1m }": "",
		"standby s { a, b  switch 1m }  require s.mean_outage <= 1h":      "",
		"standby s { 2 of a x 3  switch 1m  cold }":                       "",
		"standby s { 2 of (own, a, b)  cold }":                            "[5 1440][1440 5]",
		"standby s { a x 2  switch 1m  needs b }":                         "[1440 5][5 1440]",
		"service s { runs a  needs b to start }":                          "[1440 5][5 1440]",
		many:                                                              "unknown",

		// With a fixed detection D and a switch S, the cost peaks at DS / (D + S).
		"standby g { a x 2  switch 1m }  standby h { b x 2  detect fixed(1h) switch 1h }  service s { needs g, h }": "[5 30]",
		"standby s { a, b  detect fixed(1h) switch 1h }":                                                            "[5 30][30 5][5 1440][1440 5][30 1440][1440 30]",
		"standby g { a x 2  switch 1m }  service t { needs any of b x 2 }  standby h { t x 2  detect 1h switch 1h }\n" +
			"service s { needs g, h }": "[5 60]",

		// A tolerance T inside a member makes it peak at T. Above a detection D without a switch, (D - T) / ln(D / T) does.
		"standby g { a x 2  switch 1m }  service t { needs b tolerates 20m }  standby h { t x 2  switch 1h }\n" +
			"service s { needs g, h }": "[5 20][5 1440][1440 5][1440 20]",
		"standby g { a x 2  switch 1m }  service t { needs any of b x 2 detect fixed(30m) }\n" +
			"service s { needs g, t tolerates 10m }": "[5 18][5 1440][1440 5][1440 18]",
		"standby g { a x 2  switch 1m }  standby h { b x 2  detect 1h switch 1h }  service s { needs g, h }": "",
	} {
		sys, err := compile(parts + text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		var got []string
		for _, c := range sys.CasesOf(slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "s" })) {
			if c.System == nil {
				got = append(got, "unknown")
				continue
			}
			minutes := map[string]float64{}
			for _, p := range c.System.Parts {
				if p.AssumedRepair {
					minutes[model.Unindexed(p.Name)] = math.Round(p.DeclaredModes()[0].Repair.Mean() / 60)
				}
			}
			var all []float64
			for _, name := range slices.Sorted(maps.Keys(minutes)) {
				all = append(all, minutes[name])
			}
			if c.Variant != "" {
				got = append(got, fmt.Sprint(all))
			}
		}
		if wanted := strings.SplitAfter(want, "]"); strings.Join(slices.Sorted(slices.Values(got)), "") != strings.Join(slices.Sorted(slices.Values(wanted)), "") {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestInstantFailovers(t *testing.T) {
	const parts = `component a, b, c { fails every 9d repair 1h }  domain region[2] { fails every 1y repair 1h }
		service eu { needs a }  service us { needs b }
		`
	for text, want := range map[string]string{
		"service s { needs a else b }":                           "a else b",
		"service s { needs any of (eu, us) }":                    "any of (eu, us)",
		"service s { needs any of region }":                      "any of region",
		"service s { runs eu x 2 }":                              "eu x 2",
		"standby s { a, b }":                                     "s",
		"standby s { eu, us }":                                   "s",
		"standby s { eu, us  switch 1m }":                        "",
		"standby s { a, b  detect 1m }":                          "",
		"standby s { a, b  health check every 9s fall 2 }":       "",
		"standby s { a x 2 }":                                    "",
		"service s { needs any of (eu, us) detect 1m }":          "",
		"service s { runs eu x 2 health check every 9s fall 2 }": "",
		"service s { needs 2 of (eu, us) }":                      "",
		"service s { needs any of (a, b) }":                      "",
		"service s { runs a x 2 }":                               "",
		"service s { needs eu or us }":                           "",
		"service s { needs parallel(eu, us) }":                   "",
		"service s { needs a else b covers 50% }":                "",
		"service s { needs a else 50% }":                         "",
		"service s { needs c  optional a else b }":               "",
	} {
		sys, err := compile(parts + text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		got := ""
		for _, node := range sys.HardBelow(targetS(sys).Node) {
			got += sys.Nodes[node].InstantFailover
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// Both copies of the service share both providers, so they are up together.
func TestSeveralExternals(t *testing.T) {
	checkExactly(t, `external stripe, adyen { availability 90% }
		service shop { needs stripe, adyen }
		system s = any of shop x 2`, 1-0.9*0.9)
	for _, text := range []string{"site a, b { availability 90% }", "external a b { availability 90% }"} {
		if _, list := dsl.Load("m.nines", []byte(text), dsl.Options{}); len(list) == 0 || !strings.Contains(list[0].Summary, "cannot start with") {
			t.Errorf("%s: got %v, want no statement", text, list)
		}
	}
}
