package analytic_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// TestSameStandby checks that pairs of equivalent models have the same unavailability and failover rate.
func TestSameStandby(t *testing.T) {
	const hidden = `component p { fails silent every 9d detect 8h repair 8h }
component c { fails every 9d repair 1d }
`
	const silentZone = `domain z { fails silent every 20h detect 1h repair 3h }
component a in z { never fails }
component b in z { never fails }
`
	const planned = `component a { fails every 90d repair 3h }
component b { fails every 90d repair 3h }
maintenance m { takes a, b every 1d for fixed(1h) }
`
	inner := func(place string) string {
		return `domain z { fails silent every 20h detect 5h repair 2h }
domain y in z { never fails }
component a in z { fails every 8h repair 3h }
component b in z { fails every 8h repair 3h }
component c in ` + place + ` { fails every 8h repair 3h }
standby g { 2 of (a, b, c) warm 30% detect 3h }`
	}
	const detector = "network lan { delay 10ms loss 20% }\ndetector hb { heartbeat 1m timeout 2m over lan }\n"
	// If placed is true, one component is in another failure domain, which keeps it from being lumped with the others.
	parts := func(placed bool) string {
		text := "domain x { never fails }\ndomain y { never fails }\n"
		for i, name := range []string{"a", "b", "c", "d"} {
			place := "x"
			if i == 0 && placed {
				place = "y"
			}
			text += fmt.Sprintf("component %s in %s { fails every 9d repair 5h }\n", name, place)
		}
		return text
	}
	alike := func(standby string) [2]string { return [2]string{parts(false) + standby, parts(true) + standby} }
	reordered := func(lines ...string) [2]string {
		backwards := slices.Clone(lines)
		slices.Reverse(backwards)
		return [2]string{strings.Join(lines, "\n"), strings.Join(backwards, "\n")}
	}
	for name, texts := range map[string][2]string{
		"a quorum inside, before and after": reordered(
			"component a { fails every 9d repair 1d }",
			"component c { fails every 9d repair 1d }",
			"quorum inner { a x 3 elect 3h }",
			"let site = inner",
			"let other = c",
			"standby g { (site, other) switch 2h }",
		),
		"a standby inside, before and after": reordered(
			"component a { fails every 9d repair 1d }",
			"component b { fails every 5d repair 1d }",
			"component c { fails every 9d repair 1d }",
			"standby inner { (a, b) switch 3h }",
			"let site = inner",
			"let other = c",
			"standby g { (site, other) switch 2h }",
		),
		"a standby of one inside, hidden failures": {
			hidden + "standby inner { (p) }\nlet site = inner\nlet other = c\nstandby g { (site, other) switch 2h }",
			hidden + "let site = p\nlet other = c\nstandby g { (site, other) switch 2h }",
		},
		"a hidden failure with nobody left": {
			silentZone + "standby g { (a, b) switch 10h returns }",
			silentZone + "service sa { needs a }\nservice sb { needs b }\nstandby g { (sa, sb) switch 10h returns }",
		},
		"planned work, and a switch back": {
			planned + "standby g { (a, b) switch 30m returns }",
			planned + "service sa { needs a }\nservice sb { needs b }\nstandby g { (sa, sb) switch 30m returns }",
		},
		"alike, in a domain that fails unnoticed": {inner("z"), inner("y")},

		"alike, two active of three":     alike("standby g { 2 of (a, b, c) detect 3h switch 4h }"),
		"alike, two active of four":      alike("standby g { 2 of (a, b, c, d) switch 4h }"),
		"alike, three active of four":    alike("standby g { 3 of (a, b, c, d) switch 4h }"),
		"alike, false positives":         alike(detector + "standby g { 2 of (a, b, c) detect hb switch 20m }"),
		"alike, false positives, fenced": alike(detector + "standby g { 2 of (a, b, c) detect hb switch 20m fenced }"),
	} {
		t.Run(name, func(t *testing.T) {
			if strings.HasSuffix(name, "of four") || strings.HasSuffix(name, "fenced") || strings.HasPrefix(name, "a quorum") {
				modeltest.SkipUnlessLong(t)
			}
			var unavailability, takeovers [2]float64
			for i, text := range texts {
				unavailability[i], takeovers[i] = standbyG(t, text)
			}
			if !near(unavailability[0], unavailability[1], 1e-9) || !near(takeovers[0], takeovers[1], 1e-9) {
				t.Errorf("got unavailability %v, takeovers %v", unavailability, takeovers)
			}
		})
	}
}

// TestStandbys compares a model for each rule of standbys and elections with the reference interpreter.
func TestStandbys(t *testing.T) {
	parts := func(lives ...int) (text string) {
		for i, life := range lives {
			text += fmt.Sprintf("component %c { fails every %dh repair 5h }\n", 'a'+i, life)
		}
		return text
	}
	const hidden = `domain z { fails silent every 50h detect 1h repair 3h }
component a in z { fails every 9h repair 5h }
component b { fails silent every 20h detect 2h repair 4h  fails restart every 30h repair 1h resync 2h }
component c { fails byzantine every 30h detect 2h repair 4h }
`
	for name, text := range map[string]string{
		"two of three alike": parts(9, 9, 9) + "standby g { 2 of (a, b, c) detect 3h switch 4h }",
		"two of three":       parts(9, 20, 30) + "standby g { 2 of (a, b, c) detect 3h switch 4h }",
		"two of two pairs":   parts(9, 9, 30, 30) + "standby g { 2 of (a, b, c, d) detect 3h switch 4h }",
		"two of four":        parts(9, 20, 30, 40) + "standby g { 2 of (a, b, c, d) detect 3h switch 4h }",
		"a person helps": parts(9, 20, 30) +
			"standby g { (a, b, c) warm 30% detect 1h switch 2h succeeds 80% else 6h }",
		"needs":   parts(9, 20, 30) + "standby g { (a, b) detect 1h switch 2h needs c }",
		"returns": parts(9, 20, 30) + "standby g { (a, b, c) detect 1h switch 2h returns }",
		"a shared spare": parts(9, 20, 30) + `standby g { (a, c) cold switch 2h }
standby h { (b, c) warm 30% switch 1h }
system both = series(g, h)`,
		"all come back at once": `domain z { fails every 30h repair 5h }
component a in z { fails every 9h repair 2h }
component b in z { fails every 20h repair 2h }
standby g { (a, b) detect 1h switch 2h }`,
		"hidden failures":  hidden + "standby g { (a, b, c) detect 1h switch 2h }",
		"a switch at once": hidden + "standby g { (a, b, c) detect 1h }",
		"an election": hidden + `quorum q { (a, b, c) elect 1h }
system led = q
component d { fails every 9h repair 5h }
standby g { d x 2 }`,
		// While g runs on its diesel, it leaves the van to h, which may need it.
		"a shared spare stays free": `component grid { fails every 10d repair 4d }
component other { fails every 8d repair 3d }
component van { never fails }
component diesel { unavailability 30% }
standby g { (grid, van, diesel) }
standby h { (other, van) }
require h.takeovers <= 1/y`,
	} {
		t.Run(name, func(t *testing.T) {
			if name == "two of four" || name == "two of two pairs" {
				modeltest.SkipUnlessLong(t)
			}
			sys := parse(t, text+"\nrequire g.takeovers <= 1/y")
			o := newOracle(t, sys)
			measures := []model.Measure{model.Unavailability, model.Outages, model.WrongShare, model.MTTF}
			for _, r := range evaluateAll(t, sys, analytic.Options{Measures: append(measures, model.Takeovers)}) {
				o.check(r, 1e-9, measures...)
				if r.Target.Kind == "standby" {
					o.check(r, 1e-9, model.Takeovers)
				}
			}
		})
	}
}

// TestSurvivors checks which losses of components a standby survives once all failovers are over.
func TestSurvivors(t *testing.T) {
	const parts = `component a { fails every 20h repair 3h }
component b { fails every 20h repair 3h }
component c { fails every 20h repair 3h }
`
	const shared = parts + "standby other { (a, b) }\nstandby g { (c, b) }\n"
	const partly = parts + `service site { needs a else b covers 60% }
service spare { needs c }
standby g { (site, spare) }
`
	for _, c := range []struct {
		text, without string
		holds         bool
	}{
		{shared, "a", true},
		{shared, "any 2 of component except c", true},  // c is up, so g needs no spare
		{shared, "any 2 of component except b", false}, // both standbys need the one spare
		{partly, "c", true},
		{partly, "a", false}, // the standby stays with a site that answers 60 %
		{partly, "any 2 of component except c", true},
	} {
		sys := parse(t, c.text+"require g survives "+c.without+"\n")
		v, err := analytic.Survives(t.Context(), sys, &sys.Requirements[0], analytic.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if holds := v.Status == model.Pass; holds != c.holds {
			t.Errorf("survives %s: got %v, want %v\n%s", c.without, holds, c.holds, c.text)
		}
	}
}

// standbyG returns the unavailability and the failover rate of the standby g in a model. Both must be without bounds.
func standbyG(t *testing.T, text string) (unavailability, takeovers float64) {
	sys := parse(t, text+"\nrequire g.takeovers <= 1/y\n")
	r := evaluate(t, sys, analytic.Options{Measures: []model.Measure{model.Unavailability, model.Takeovers}})["g"]
	u, _ := r.Find(model.Unavailability)
	n, found := r.Find(model.Takeovers)
	if !found || u.Bounded || n.Bounded {
		t.Fatalf("got %v\n%s", r.Values, text)
	}
	return u.Value, n.Value
}

// TestStarting compares the outage rate, unavailability and MTTF of a standby whose spares may fail to start with
// closed forms. When the grid fails, both generators are tried, and there is an outage if neither starts.
func TestStarting(t *testing.T) {
	const text = `
component grid  { fails every 60d repair 3h }
component first { unavailability 2% }
component other { unavailability 30% }
standby supply { (grid, first, other) }
system house = supply`
	sys := parse(t, text)
	const neither, cycle = 0.02 * 0.3, 60*day + 3*hour
	r := evaluate(t, sys, analytic.Options{})["house"]
	measure(t, r, model.Outages, neither*model.Year/cycle, 1e-12)
	measure(t, r, model.Unavailability, neither*3*hour/cycle, 1e-12)
	measure(t, r, model.MTTF, cycle/neither-3*hour, 1e-12)
}

// TestOthersNotBlamed checks that a standby's spare is not a cause of downtime for a target that needs only the
// standby's first member.
func TestOthersNotBlamed(t *testing.T) {
	sys := parse(t, `component a { fails every 60d repair 3h }
component b { fails every 6d repair 3h }
component c { fails every 9d repair 3h }
standby g { (a, b) }
system other = g
system alone = any of (a, c)`)
	for _, c := range evaluate(t, sys, analytic.Options{Budget: true})["alone"].Budget {
		if !near(c.Share, 0.5, 1e-9) {
			t.Errorf("%s has the share %g of the downtime, want a and c with 0.5 each", c.Name, c.Share)
		}
	}
}
