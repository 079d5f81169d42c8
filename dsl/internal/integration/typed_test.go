package integration

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/write"
	"nines/model"
)

// commonComponents is put before each model in TestTyped.
const commonComponents = `
component a { fails every 30d repair 1h }
component b { fails every 40d repair 2h }
component db { fails every 50d repair 3h }
component pod { fails every 20d repair 30m }
`

// TestTyped checks that the two models of each pair mean the same, also after formatting the first. The first group has
// texts from before the alternative spellings were added, which must keep their meaning. The second group has those
// spellings.
func TestTyped(t *testing.T) {
	for _, c := range [][2]string{
		{"component web[3] { fails every 9d repair 1h } service s { needs 2 of web, db }",
			"component web[3] { fails every 9d repair 1h } service s { needs 2 of web needs db }"},
		{"domain zone[3] { fails every 1y repair 1h } service s { needs 2 of pod x 3 in zone, db }",
			"domain zone[3] { fails every 1y repair 1h } service s { needs 2 of pod x 3 in zone needs db }"},
		{"component rack { fails every 1y repair 1h }\nsystem s = rack\nscenario \"small\" { p = 1 }\nparam p = 2",
			"component rack { fails every 1y repair 1h }\nsystem s = (rack)\nparam p = 2"},
		{"component rack { fails every 1y repair 1h }\nsystem s = rack\nservice x { needs a }",
			"component rack { fails every 1y repair 1h }\nsystem s = (rack)\nservice x { needs a }"},
		{"component rack { fails every 1y repair 1h } param x = 30d\nmaintenance m { takes\n" +
			"rack every x for 10m }\nsystem s = any of (rack, a)",
			"component rack { fails every 1y repair 1h } param x = 30d maintenance m { takes rack every 30d " +
				"for 10m } system s = any of (rack, a)"},
		{"component optional { fails every 1y repair 1h } service s {\nneeds a,\noptional\nup at 50%\n}",
			"component optional { fails every 1y repair 1h } service s { needs a, (optional) up at 50% }"},
		{
			"param week = 7 param n = 21/week service s { needs all of a x n }",
			"param week = 7 param n = 3 service s { needs all of a x n }",
		},
		{"component days { never fails } component nights { fails every 9d repair 1h } " +
			"system s = mix(0.5 days, 0.5 nights)",
			"component days { never fails } component nights { fails every 9d repair 1h } " +
				"system s = mix(50% days, 50% nights)"},
		{
			"param often = 5/w service s { deploys often bad 2% detect 4m rollback 6m }",
			"param often = 5/w service s { deploys 5/w bad 2% detect 4m rollback 6m }",
		},
		{"param test = 1h component v { fails silent repair test every 30d detect every 1y } system s = v",
			"param test = 1h component v { fails silent repair 1h every 30d detect every 1y } system s = v"},

		{"service s { needs a optional b }", "service s { needs a uses b }"},
		{"service s { needs a, b optional }", "service s { needs a uses b }"},
		{"service s { needs a or b, db }", "service s { needs any of (a, b) needs db }"},
		{"service s { needs a and b }", "service s { needs a, b }"},
		{"service s { needs 2 of a, b, db }", "service s { needs 2 of (a, b, db) }"},
		{"group g { pod x 3 } service s { needs 2 of g }", "pool g { pod x 3 } service s { needs 2 of g.pod }"},
		{
			"zone z[2] { fails every 1y repair 1h } service s { runs pod x 2 across z }",
			"domain z[2] { fails every 1y repair 1h } service s { runs pod x 2 in z }",
		},
		{
			"component z { fails every 1y repair 1h } service s { runs pod x 4 across 2 z }",
			"domain z[2] { fails every 1y repair 1h } service s { runs pod x 4 in z }",
		},
		{
			"component z { fails every 1y repair 1h } service s { runs pod x 4 across z x 2 }",
			"domain z[2] { fails every 1y repair 1h } service s { runs pod x 4 in z }",
		},
		{"component v { up 20d down 5h } system s = v", "component v { fails every 20d repair 5h } system s = v"},
		{
			"component v { fails hidden every 9y test every 1y no repair } system s = v",
			"component v { fails silent every 9y detect every 1y } system s = v",
		},
		{
			"component v { fails every weibull shape 2.5 scale 3y repair 1h } system s = v",
			"component v { fails every weibull(shape 2.5, scale 3y) repair 1h } system s = v",
		},
		{
			"component v { fails every 2 weeks repair 90 minutes } system s = v",
			"component v { fails every 2w repair 90m } system s = v",
		},
		{
			"component v { fails every 30d detect 5m repair 1h } system s = v",
			"component v { fails silent every 30d detect 5m repair 1h } system s = v",
		},
		{
			"component v { fails every month repair 2 hours } system s = v",
			"component v { fails every 1mo repair 2h } system s = v",
		},
		{
			"param week = 5d component v { fails every week repair 2h } system s = v",
			"component v { fails every 5d repair 2h } system s = v",
		},
		{
			"component v { fails every 9d repair 2h maintenance monthly for 1h } system s = v",
			"component v { fails every 9d repair 2h maintenance every 1mo for 1h } system s = v",
		},
		{
			"component v { mtbf 8000h mttr 24h } system s = v",
			"component v { fails every 8000h repair 24h } system s = v",
		},
		{
			"component v { mtbf 2 years, mttr 4 hours } system s = v",
			"component v { fails every 2y repair 4h } system s = v",
		},
		{"component v { fails mtbf every 9d repair 1h } " +
			"service s { deploys mttf 2/w bad 2% detect 4m rollback 6m needs v }",
			"component v { fails mtbf every 9d repair 1h } " +
				"service s { deploys mttf 2/w bad 2% detect 4m rollback 6m needs v }"},
		{
			"component v { fails every 6 months, repair 3 hours, crew ops } crew ops x 1 system s = v",
			"component v { fails every 6mo repair 3h crew ops } crew ops x 1 system s = v",
		},
		{
			"component v { fails 1.5%/y repair 24h } system s = v",
			"component v { fails at 1.5%/y repair 24h } system s = v",
		},
		{
			"component v { fails twice a year repair 2h } system s = v",
			"component v { fails at 2/y repair 2h } system s = v",
		},
		{
			"component v { fails every 9d restart 2h } system s = v",
			"component v { fails every 9d repair 2h } system s = v",
		},
		{
			"component v { mtbf 9d mttr 2h travel 1h } system s = v",
			"component v { fails every 9d repair 3h } system s = v",
		},
		{"component v, w { fails every 9d repair 2h } system s = any of (v, w)",
			"component v { fails every 9d repair 2h } component w { fails every 9d repair 2h } " +
				"system s = any of (v, w)"},
		{
			"v: fails every 9d, repair 2h\nw = 99%\nservice s { needs v, w }",
			"component v { fails every 9d repair 2h } component w { availability 99% } service s { needs v, w }",
		},
		{"service s { needs 2 of 3 pods }", "service s { needs 2 of pod x 3 }"},
		{
			"component disk[3] { fails every 1y repair 1h } service s { needs 2 of 3 disks }",
			"component disk[3] { fails every 1y repair 1h } service s { needs 2 of disk }",
		},
		{"service s { needs 2oo3 pod }", "service s { needs 2 of pod x 3 }"},
		{"service s { quorum of pod x 4 }", "service s { needs 3 of pod x 4 }"},
		{"param quorum = 2 service s { needs quorum of pod x 4 }", "param quorum = 2 service s { needs 2 of pod x 4 }"},
		{"service s { needs all pod x 3 }", "service s { needs all of pod x 3 }"},
		{
			"hot standby t { pod x 2, failover 10s, success 98% else 20m } service s { needs t }",
			"standby t { pod x 2 hot switch 10s succeeds 98% else 20m } service s { needs t }",
		},
		{"cold standby t { pod x 2 } service s { needs t }", "standby t { pod x 2 cold } service s { needs t }"},
		{"service s { needs a upgrade every 4 months for 5m }", "service s { needs a maintenance every 4mo for 5m }"},
		{"service s { needs a } slo s 99.9%", "service s { needs a } require s.availability >= 99.9%"},
		{"service s { needs a } require s >= 99.9%", "service s { needs a } require s.availability >= 99.9%"},
		{
			"service s { runs 3 of a x 4 repair crew 1 }",
			"service s { runs 3 of a x 4 } crew crew-of-s x 1 { repairs s.a }",
		},
		{
			"service s { runs a needs b or db, 2 of pod x 3 crew 1 }",
			"service s { runs a x 1 needs b or db, 2 of pod x 3 } crew crew-of-s x 1 { repairs s.a, s.pod, b, db }",
		},
		{
			"service s { runs a needs 2 of b x 3 crew ops } crew ops x 2 service t { runs a }",
			"service s { runs a x 1 needs 2 of b x 3 } crew ops x 2 { repairs s.a, s.b } service t { runs a x 1 }",
		},
		{"service s { requires a, b, runs pod x 2, deploys daily, bad 2%, detect 5m, rollback 3m, depends on db }",
			"service s { needs a, b runs pod x 2 deploys 1/d bad 2% detect 5m rollback 3m needs db }"},
		{
			"component v { fails 3 times a year repair 2 hours } system s = v",
			"component v { fails at 3/y repair 2h } system s = v",
		},
		{
			"component v { fails once a month repair 2h maintenance every sunday for 1h } system s = v",
			"component v { fails every 1mo repair 2h maintenance sun 00:00 for 1h } system s = v",
		},
		{"component v { MTBF 30d MTTR 2h } system s = v", "component v { fails every 30d repair 2h } system s = v"},
		{
			"service s { runs a x 2, b x 3 } service t { runs a, b retry 1 }",
			"service s { runs a x 2 runs b x 3 } service t { runs a retry 1 runs b retry 1 }",
		},
		{"service s { runs 3 of a x 4, 2 of b x 3, db }", "service s { runs 3 of a x 4 runs 2 of b x 3 runs db }"},
		{"service s { runs 1 of a, b, 2 of pod x 3 }", "service s { runs 1 of (a, b) runs 2 of pod x 3 }"},
		{
			"service s { needs a, b, maintenance every 30d for 1h, crew 1, runs pod x 2 }",
			"service s { needs a, b maintenance every 30d for 1h crew 1 runs pod x 2 }",
		},
		{
			"component crew { fails every 9d repair 1h } service s { needs a, crew needs b }",
			"component crew { fails every 9d repair 1h } service s { needs a, (crew), b }",
		},
		{
			"component v { fails every 100 hours, mttr 2h } system s = v",
			"component v { fails every 100h repair 2h } system s = v",
		},
		{"component v { fails weekly, repair 1h } system s = v", "component v { fails at 1/w repair 1h } system s = v"},
		{"component v { sla 99.9% } system s = v", "component v { availability 99.9% } system s = v"},
		{
			"standby s { a, b detect 1m works 95% else 1h } service t { needs s }",
			"standby s { (a, b) detect 1m succeeds 95% else 1h } service t { needs s }",
		},
		{
			"standby s {\na\nb\ndetect 1m fails 5% repair 1h } service t { needs s }",
			"standby s { (a, b) detect 1m succeeds 95% else 1h } service t { needs s }",
		},
		{"service s { needs a } require s.downtime < 1h", "service s { needs a } require s.downtime <= 1h/y"},
		{
			"service s { needs a } require s.downtime <= 43m per 30 days",
			"service s { needs a } require s.downtime <= 43m/30d",
		},
		{"service s { needs a } require s.pfd <= 1%", "service s { needs a } require s.unavailability <= 1%"},
		{"service s { runs pod needs a }", "service s { runs pod x 1 needs a }"},
		{
			"template t { runs pod x 2 needs db up at 90% } service s like t { needs a up at 80% }",
			"service s { runs pod x 2 needs db needs a up at 80% }",
		},
		{"component v { fails every 30d repair 1h crew ops } " +
			"component w { fails every 9d repair 2h repaired by ops } crew ops x 1 system s = any of (v, w)",
			"component v { fails every 30d repair 1h } component w { fails every 9d repair 2h } " +
				"crew ops x 1 { repairs v, w } system s = any of (v, w)"},
		{
			"component v[2] { fails every 30d repair 1h common cause 5% } system s = any of v",
			"component v[2] { fails every 30d repair 1h } common cause 5% among v system s = any of v",
		},
		{"domain region[2] { fails every 5y repair 4h } " +
			"domain zone[3] in region { fails every 3y repair 2h } " +
			"service t { runs 2 of pod x 3 in zone needs db } service s { runs 1 of t x 2 in region }",
			"domain region[2] { fails every 5y repair 4h } domain zone[3] { fails every 3y repair 2h } " +
				"service t { runs 2 of pod x 3 in zone needs db } service s { runs 1 of t x 2 in region }"},
	} {
		checkSameMeaning(t, c[0], c[1])
	}
}

// checkSameMeaning checks that the model sources typed and standard have the same canonical text. It puts
// commonComponents, the source text of a few component declarations, before both. It also checks that formatting typed
// keeps its meaning, and that formatting it a second time changes nothing.
func checkSameMeaning(t *testing.T, typed, standard string) {
	t.Helper()
	got, want := canonicalText(t, commonComponents+typed), canonicalText(t, commonComponents+standard)
	if got != want {
		t.Errorf("%s\nis read as\n%s\nand\n%s\nas\n%s", typed, got, standard, want)
	}
	text, _ := dsl.Format("typed.nines", []byte(commonComponents+typed))
	again, _ := dsl.Format("typed.nines", text)
	if string(again) != string(text) || canonicalText(t, string(text)) != want {
		t.Errorf("%s\nis laid out as\n%s\nand then as\n%s", typed, text, again)
	}
}

// TestFirstTries checks that the models in testdata/typed load. They were written after reading only the first page of
// the documentation.
func TestFirstTries(t *testing.T) {
	files, err := filepath.Glob("../../../testdata/typed/*.nines")
	if err != nil || len(files) < 20 {
		t.Fatalf("%d files: %v", len(files), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sys, diagnostics := dsl.Load(file, text, dsl.Options{})
		if sys == nil || slices.ContainsFunc(diagnostics, hasErrorCode) {
			t.Errorf("%s: %+v", file, diagnostics)
		}
	}
}

// canonicalText loads a model and writes the system as text again, so that equivalent models give the same text.
func canonicalText(t *testing.T, source string) string {
	t.Helper()
	sys, diagnostics := dsl.Load("typed.nines", []byte(source), dsl.Options{})
	if sys == nil {
		errors := slices.DeleteFunc(diagnostics, func(d model.Diagnostic) bool { return !isFatal(d) })
		t.Errorf("%s\n%+v", source, errors)
		return ""
	}
	var text strings.Builder
	if err := write.System(&text, sys); err != nil {
		t.Errorf("%s\n%v", source, err)
	}
	return text.String()
}
