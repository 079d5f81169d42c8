package analytic_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// wantExact evaluates the steady state of the model in text. It checks that measure m of the first target is marked as
// exact, and is within a relative 1e-9 of want.
func wantExact(t *testing.T, text string, m model.Measure, want float64) {
	t.Helper()
	got, _ := evaluateAll(t, parse(t, text), analytic.Options{LongRun: true})[0].Find(m)
	if got.Method != model.Exact || !near(got.Value, want, 1e-9) {
		t.Errorf("%s is %v (%s), want %v", m, got.Value, got.Method, want)
	}
}

// TestSecondNeed checks components in two domains against closed forms, with their needs in both orders.
func TestSecondNeed(t *testing.T) {
	const rack, a = 8760. / 8761, 2400. / 2401 // availabilities
	for _, needs := range []string{"needs rack needs feed", "needs feed needs rack", "needs rack, feed"} {
		text := "domain rack { fails every 1y repair 1h }\n" +
			"component a { " + needs + " fails every 100d repair 1h }\n"

		// Half of the requests go to a while the feed is lost.
		const cycle = 720 + 1 + 1./6
		const lost, down = 1 / cycle, 1 - 1/cycle - 720/cycle*rack*a
		wantExact(t, text+`domain feed { fails silent every 30d detect 1h repair 10m }
			component b { fails every 100d repair 1h }
			pool p { (a, b) }
			system s = p`, model.Unavailability, lost*(a/2+1-a)+down*(1-a))

		wantExact(t, text+`domain site { fails every 100d repair 2h }
			domain feed in site { fails every 1y repair 1h }
			system s = a`, model.Unavailability, 1-rack*rack*2400/2402*a)

		wantExact(t, text+`domain feed { fails every 1y repair 1h }
			maintenance m { takes feed every 1w for fixed(1h) }
			system s = a`, model.Unavailability, 1-rack*rack*a*167/168)
	}
}

// severalDomains returns the source of a random model whose components and domains are in several domains. If reversed
// is set, all needs are written in the opposite order.
func severalDomains(seed uint64, reversed bool) string {
	r := rand.New(rand.NewPCG(seed, 5))
	var text strings.Builder
	declare := func(kind, name string, domains ...string) {
		var needs string
		for _, domain := range domains {
			switch {
			case r.IntN(5) < 2: // leave this domain out
			case reversed:
				needs = "needs " + domain + " " + needs
			default:
				needs += "needs " + domain + " "
			}
		}
		fails := fmt.Sprintf("every %dh repair %dh", 20+r.IntN(50), 1+r.IntN(4))
		if kind == "domain" && r.IntN(2) == 0 {
			fails = "silent " + fails + " detect 2h"
		}
		loses := oneOf(r, "", "loses data", "loses 30% data")
		fmt.Fprintf(&text, "%s %s { %sfails %s %s }\n", kind, name, needs, fails, loses)
	}
	declare("domain", "site")
	declare("domain", "rack", "site")
	declare("domain", "feed", "site", "rack")
	declare("component", "a", "rack", "feed", "site")
	declare("component", "b", "feed", "rack")
	text.WriteString(oneOf(r, "pool g { (a, b) }", "pool g { (a, b) }", "standby g { a, b detect 1h switch 10m }",
		"quorum g { (a, b) elect 10m }", "store g { (a, b) read 1 write 2 }"))
	text.WriteString(oneOf(r, "", "\ncrew c x 1 { repairs a, b }", "\ncrew c x 1 { repairs a, rack }",
		"\ncrew c x 1 { repairs feed, rack }"))
	return text.String() + "\nsystem s = g\nsystem t = parallel(a, b)\n"
}

// TestRandomSystemsInSeveralDomains compares random models with the reference interpreter, and checks that the order of
// needs does not matter.
func TestRandomSystemsInSeveralDomains(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	eachSeed(t, 4, 100, func(t *testing.T, seed uint64) {
		sys := parse(t, severalDomains(seed, false))
		checkLongRun(t, sys)
		results := evaluateAll(t, sys, analytic.Options{})
		reversed := evaluateAll(t, parse(t, severalDomains(seed, true)), analytic.Options{})
		for i, r := range results {
			measures := []model.Measure{model.Unavailability, model.Outages, model.MTTF, model.MTTDL}
			newOracle(t, sys).checkKnown(r, 1e-8, measures...)
			for _, m := range measures {
				want, _ := r.Find(m)
				if got, _ := reversed[i].Find(m); !near(got.Value, want.Value, 1e-8) {
					t.Errorf("%s.%s is %v, but %v with the needs reversed", r.Target.Name, m, want.Value, got.Value)
				}
			}
		}
	})
}

// TestSharedSecondNeeds compares three models whose components need two failure domains with the reference
// interpreter. They are chosen so that the solver exploits symmetry, or solves groups separately.
func TestSharedSecondNeeds(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const domains = `domain site[2] { fails every 90d repair 3h }
		domain feed[2] in site { fails silent every 30d detect 2h repair 1h }
		`
	for _, text := range []string{
		`component pod[4] { needs site[1]  needs feed  fails every 20d repair 2h }
			pool p { 2 of pod }
			system s = p`,
		`component pod[2] in site { fails every 20d repair 2h }
			component db { needs feed[2]  needs feed[1]  fails every 20d repair 2h }
			crew c x 1 { repairs site, pod }
			system s = series(any of pod, db)`,
		`component db { needs site[1]  needs feed[2]  fails every 20d repair 2h }
			component spare { fails every 20d repair 2h }
			standby x1 { db x 1, spare x 1 switch 5m }
			standby x2 { db x 1, spare x 1 switch 5m }
			system s = series(x1, x2)`,
	} {
		sys := parse(t, domains+text)
		o := newOracle(t, sys)
		o.check(evaluateAll(t, sys, analytic.Options{LongRun: true}, "cells")[0], 1e-9, longRunMeasures...)
		if strings.Contains(text, "standby") { // each is a submodel, given the domains
			o.checkKnown(evaluateAll(t, sys, analytic.Options{LongRun: true}, "joint")[0], 1e-9, longRunMeasures...)
		}
	}
}
