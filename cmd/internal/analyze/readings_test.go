package analyze

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/gate"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/derive"
	"nines/model/modeltest"
)

// openParts are down for 24.3 h and 4.05 h a year.
const openParts = `component a, b { fails every 15d repair 1h }
component db { fails every 90d repair 1h }
`

// TestDecidingPatterns gives each pattern limits on the downtime that both, one and neither of its meanings meet.
func TestDecidingPatterns(t *testing.T) {
	type row struct{ code, design, met, open, missed string }
	for t, c := range modeltest.Rows(t, 6, []row{
		// 24.3 h, or 28.3 h with db.
		{"N302", "service s { runs a  uses db }", "29h", "26h", "24h"},
		// Three quarters of the requests need db, or all of them.
		{"N302", "service r { needs db } service w { needs db } service s { needs r hits 50%, w hits 50% }", "5h", "3.5h", "2h"},
		// The restarts cost 18 min, and a disk that keeps its age 6 h.
		{"N302", "component c { fails every weibull(shape 3, mean 4y) repair 1d  fails every 60d repair 3m } service s { needs c }",
			"7h", "1h", "10m"},
		// The errors cost 4.05 h, and the expiry 3 h.
		{"N302", "service s { fails every fixed(1y) repair 3h  fails every 90d repair 1h }", "8h", "5h", "4h"},
		// The failovers cost 41 s. Without failback, each is followed by a second one when g fails.
		{"N305", "component g { fails to start 0.001% repair 1h  fails every 1d repair 1s } service dr { needs g } " +
			"service main { needs db } standby s { main, dr  switch 10s }", "2m", "1m", "30s"},
		// 79 % of the requests need db, or all of them.
		{"N302", "param p = 30% service r { needs db } service s { needs r hits p, db hits 100% - p }", "5h", "3.5h", "2h"},
		// A third of the requests fail in each turn that falls in the peak.
		{"N333", "component pod { fails every 90d repair 5m  capacity 100 rps } " +
			"service s { demand 300 rps 08:00-20:00 else 100 rps  runs pod x 3  maintenance every 1w for fixed(20m) rolling }",
			"40h", "1h", ""},
	}) {
		for limit, want := range map[string]model.Status{c.met: model.Pass, c.open: model.Undecided, c.missed: model.Fail} {
			if limit == "" {
				continue
			}
			requirement := "\nrequire s.downtime <= " + limit + "/y"
			v := checkOf(t, openParts+c.design+requirement, CheckOptions{})[0]
			if v.Status != want || strings.Contains(v.Reason, "(line 3)") != (want == model.Undecided) {
				t.Errorf("%s%s: got %s (%s), want %s", c.design, requirement, v.Status, v.Reason, want)
			}
			if want != model.Undecided {
				continue
			}
			if v := checkOf(t, openParts+c.design+" # nines: ignore "+c.code+requirement, CheckOptions{})[0]; v.Status != model.Pass {
				t.Errorf("%s%s: got %s (%s) after confirming it", c.design, requirement, v.Status, v.Reason)
			}
		}
	}
}

// TestPatternsWithoutDoubt has models that would miss their requirement in another reading.
func TestPatternsWithoutDoubt(t *testing.T) {
	const wear = "component c { fails every weibull(shape 3, mean 4y) repair 1d  fails every 60d repair 3m } service s { needs c }\n"
	for _, text := range []string{
		"service s { needs a  uses db } require s.downtime <= 26h/y",
		"service base { needs a } service mid like base { } service s like mid { uses db } require s.downtime <= 26h/y",
		"service s { runs a  optional db } require s.downtime <= 26h/y",
		"service s { needs db hits 50% # [measured: 50%]\nneeds r hits 50% } service r { needs db } require s.downtime <= 3.5h/y",
		"service cell { runs a  needs db } service s { runs cell x 2 } require s.downtime <= 1h/y",
		wear + "require s.mttf >= 59d",
		// The primary needs no start when it takes over again.
		`component grid { fails every 60d repair 3h }
		component diesel { fails to start 2% repair 8h  fails every 1000h while running repair 24h }
		service utility { needs grid } service genset { needs diesel }
		standby s { utility, genset  switch 10s } require s.downtime <= 45m/y`,
	} {
		if v := checkOf(t, openParts+text, CheckOptions{})[0]; v.Status != model.Pass {
			t.Errorf("%s: got %s (%s)", text, v.Status, v.Reason)
		}
	}
}

// TestKindsTogether has statements that only miss a requirement together, some of them beside one that would make up for it.
func TestKindsTogether(t *testing.T) {
	const (
		zones = "domain zone[3] { fails every 2y repair 2h }\n"
		// It is down for 4.27 h or 7.05 h.
		expiry = "service inner { fails every fixed(1y) repair 3h  fails every 90d repair 1h }\n"
		// It is down for 4.05 h, or hardly ever.
		either = "component x, y { never fails } service either { needs db and x or y }\n"
	)
	for _, c := range []struct {
		text, reason string
		want         model.Status
	}{
		{zones + "service s { runs a x 3 in zone  uses db } require s survives any zone", "`uses`", model.Undecided},
		{zones + "service s { runs a x 3 in zone  needs db } require s survives any zone", "without a place", model.Undecided},
		{zones + "service s { runs a x 3 in zone  needs b } require s survives any zone", "without a place", model.Undecided},
		{zones + "service s { runs a x 3 in zone  optional db } require s survives any zone", "", model.Pass},
		{expiry + "service s { runs a  uses inner } require s.downtime <= 30h/y", "`uses`", model.Undecided},
		{expiry + "service s { runs a  uses inner } require s.downtime <= 32h/y", "", model.Pass},
		// The sum is 32.5 h as written, and 39.3 h at most. It is 35.3 h with all three.
		{expiry + either + "component db2 { fails every 90d repair 1h } service soft { runs a  uses db2 }\n" +
			"service s { needs soft, inner, either } require s.downtime <= 38h/y", "`uses`", model.Undecided},
		// The kind that comes first concerns only another service.
		{expiry + "service other { runs b  uses db } service r { needs db }\n" +
			"service s { needs inner, r hits 50%, db hits 50% } require s.downtime <= 10.5h/y", "`hits`", model.Undecided},
		// The other reading of one statement is no valid model.
		{"component c { fails every 1y repair 1h } service t { runs c  uses t2 } service t2 { needs t tolerates 1m }\n" +
			"service s { runs a  uses db } require s.downtime <= 26h/y", "`uses`", model.Undecided},
	} {
		if v := checkOf(t, openParts+c.text, CheckOptions{})[0]; v.Status != c.want || !strings.Contains(v.Reason, c.reason) {
			t.Errorf("%s: got %s (%s), want %s (%s)", c.text, v.Status, v.Reason, c.want, c.reason)
		}
	}
}

// TestDoubtNamesItsOwnLine has two services with the same kind of statement.
func TestDoubtNamesItsOwnLine(t *testing.T) {
	text := openParts + "service x { runs a  uses db }\nservice y { runs b  uses db }\nservice top { needs y }\n" +
		"require x.downtime <= 26h/y\nrequire top.downtime <= 26h/y"
	for i, v := range checkOf(t, text, CheckOptions{}) {
		if want := fmt.Sprintf("(line %d)", 3+i); !strings.Contains(v.Reason, want) {
			t.Errorf("got %q, want %s", v.Reason, want)
		}
	}
}

// TestReadingWithOtherTargets has a reading in which a service gets a further result, which comes before that of s.
func TestReadingWithOtherTargets(t *testing.T) {
	text := openParts + "service inner { needs db } service cell { runs a  uses inner } service pair { runs cell x 2 }\n" +
		"service s { runs b  uses db }\nrequire s.downtime <= 29h/y\nrequire s.downtime <= 26h/y"
	if got := statusesOf(checkOf(t, text, CheckOptions{})); !slices.Equal(got, []model.Status{model.Pass, model.Undecided}) {
		t.Errorf("got %v", got)
	}
}

// TestPatternsInUsedFiles uses each file twice, and only the second use can miss its requirement.
func TestPatternsInUsedFiles(t *testing.T) {
	const main = `use "lib.nines" as a { p = %s }
		use "lib.nines" as b { p = %s }
		domain zone[2] { fails every 2y repair 2h }
		component pod { never fails }
		service s { runs pod x 2 in zone  needs a.s or b.s }
		require a.s.downtime <= 3.5h/y
		require %s`
	const db = "component db { fails every 90d repair 1h }\n"
	for _, c := range []struct {
		lib, first, second, requirement string
		ofFirst                         model.Status // One edit of the shares serves both uses.
	}{
		{"param p = 1y component c { fails every weibull(shape 3, scale p) repair 1d  fails every 60d repair 3m } service s { needs c }",
			"40y", "4y", "b.s.downtime <= 3.5h/y", model.Pass},
		{db + "param p = 1% service r { needs db } service s { needs r hits p, db hits 50% }", "1%", "50%", "b.s.downtime <= 3.5h/y", model.Undecided},
		{"param p = 1h component db { fails every 1y repair p } service s { needs db }", "1h", "1h", "s survives any zone", model.Pass},
	} {
		folder := t.TempDir()
		for name, text := range map[string]string{"lib.nines": c.lib, "main.nines": fmt.Sprintf(main, c.first, c.second, c.requirement)} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		checked, err := analyzerOf(t, filepath.Join(folder, "main.nines"), "").Check(t.Context(), CheckOptions{})
		if err != nil || checked.Verdicts[0].Status != c.ofFirst || checked.Verdicts[1].Status != model.Undecided {
			t.Errorf("%s: got %+v and %v", c.lib, checked, err)
		}
	}
}

// TestHangsOfAgingComponents checks that wear-out changes neither the drills of a hang nor the single points of failure.
func TestHangsOfAgingComponents(t *testing.T) {
	const text = "component pod { fails every %s repair 4h  hangs every 1d for fixed(20s) }\n" +
		"service s { runs pod x 3 }\nrequire s survives any pod within 1s\nrequire s survives any pod within 21s"
	plain, aging := fmt.Sprintf(text, "3y"), fmt.Sprintf(text, "weibull(shape 2, mean 3y)")
	if got := statusesOf(checkOf(t, aging, CheckOptions{})); !slices.Equal(got, []model.Status{model.Fail, model.Pass}) {
		t.Errorf("got %v", got)
	}
	x := adviceOf(t, analyzerOf(t, load.Stdin, aging), true)
	for _, cut := range x.Cuts.Listed {
		if len(cut.Events) == 1 && cut.Events[0].How != model.Lost.String() {
			t.Errorf("got the single point of failure %v", cut.Events[0])
		}
	}
	isShorterHang := func(fix model.Improvement) bool { return fix.Subject.Name == "s.pod" && fix.Subject.Detail == "hang" }
	if !slices.ContainsFunc(listedFixes(x), isShorterHang) {
		t.Errorf("got the fixes %s", describeFixes(x))
	}
	replicas := lists.Filter(analyzerOf(t, load.Stdin, aging).System.Parts, func(p model.Part) bool { return p.Template == "pod" })
	if len(replicas) != 3 {
		t.Errorf("got %d replicas", len(replicas))
	}
	drawn := lists.Filter(derive.WithWholeMembers(analyzerOf(t, load.Stdin, aging).System).Parts, func(p model.Part) bool {
		return p.Kind == model.Component || p.Kind == model.Domain
	})
	if len(drawn) != 3 || len(drawn[0].Causes) > 0 {
		t.Errorf("a diagram gets the parts %+v", drawn)
	}
	want, _ := adviceOf(t, analyzerOf(t, load.Stdin, plain), true).Find(model.Unavailability)
	if got, _ := x.Find(model.Unavailability); math.Abs(got.Value/want.Value-1) > 1e-3 {
		t.Errorf("got %g, want %g", got.Value, want.Value)
	}
}

// TestRenewingHangBoundsOnlyLongRun has an expiry after 90 d, which ends nearly every mission of 100 d. With a constant rate, a
// third of them would succeed. It also spoils a third of all months, and not 28 %.
func TestRenewingHangBoundsOnlyLongRun(t *testing.T) {
	const text = `component cert { fails every fixed(90d) repair 4h  hangs every fixed(7d) for fixed(2s) }
		service s { needs cert tolerates 5m }
		require s.reliability(100d) >= 25%
		require s.availability >= 99.9% in 30d with 70%
		require s.availability >= 99%`
	want := []model.Status{model.Undecided, model.Undecided, model.Pass}
	if got := statusesOf(checkOf(t, text, CheckOptions{})); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

// TestRenewingHangBoundsNoLife has two disks that wear out after about two years, which is 0.5 outages a year.
func TestRenewingHangBoundsNoLife(t *testing.T) {
	const text = `mission 3y
		component disk { fails every weibull(shape 4, mean 1y) no repair  hangs every 100d for 2s }
		standby pair { disk x 2 cold }
		service s { needs pair tolerates 5m }
		require s.outages <= 0.45/y`
	if v := checkOf(t, text, CheckOptions{})[0]; v.Status != model.Undecided {
		t.Errorf("got %s", v.Status)
	}
}

// TestUnplacedBesideEachZone checks that the verdict does not depend on the numbers of the zones.
func TestUnplacedBesideEachZone(t *testing.T) {
	for zone := 1; zone <= 3; zone++ {
		text := fmt.Sprintf(`domain zone[3] { fails every 2y repair 2h }
			component primary in zone[%d] { fails every 90d repair 1h }
			service s { needs primary else db }
			require s survives any zone`, zone)
		if v := checkOf(t, openParts+text, CheckOptions{})[0]; v.Status != model.Undecided {
			t.Errorf("zone %d: got %s", zone, v.Status)
		}
	}
}

// TestHangStaysSinglePoint checks that a comparison calls no hang cured if only the wear-out beside it changes.
func TestHangStaysSinglePoint(t *testing.T) {
	const text = "component p { fails every %s repair 30m  hangs every 7d for 20s }\nservice s { needs p }"
	comparison, _ := compareBriefly(t, fmt.Sprintf(text, "weibull(shape 2, mean 60d)"), fmt.Sprintf(text, "60d"))
	if len(comparison.Cuts) != 1 || !comparison.Cuts[0].Remains {
		t.Errorf("got %+v", comparison.Cuts)
	}
}

// TestGateShowsRealMiss changes an open model so that it misses a requirement as it is written, even if only just.
func TestGateShowsRealMiss(t *testing.T) {
	const zones = "domain zone[3] { fails every 2y repair 2h }\n"
	for _, c := range []struct{ text, before, after string }{
		{"component c { fails every 365d repair %s } service s { runs c  uses db } require s.downtime <= 1h/y", "59.99m", "60.01m"},
		{"component c { fails every 365d repair %s } service s { runs c  uses db } require s.downtime <= 1h/y", "30m", "2h"},
		{zones + "service s { runs a x 3 in %s  needs db } require s survives any zone", "zone", "zone[1]"},
		{zones + "service s { runs a x 3 in %s  uses db } require s survives any zone", "zone", "zone[1]"},
		{"service s { runs a  %s db } require s.downtime <= 26h/y", "uses", "needs"},
	} {
		before, after := openParts+fmt.Sprintf(c.text, c.before), openParts+fmt.Sprintf(c.text, c.after)
		if v := checkOf(t, after, CheckOptions{})[0]; v.Status != model.Fail {
			t.Fatalf("%s: got %s", after, v.Status)
		}
		comparison, _ := compareBriefly(t, before, after)
		for _, text := range []string{gate.RequirementBreaks, gate.RequirementFails} {
			if f := (gate.Condition{Text: text}).Check(&comparison.Changes, nil); f.Reason == gate.False {
				t.Errorf("%s: %s is false", after, text)
			}
		}
	}
}

// TestSettledModelHasNoReadings checks that the words which settle each pattern leave nothing to calculate.
func TestSettledModelHasNoReadings(t *testing.T) {
	text := openParts + `domain zone[3] { fails every 2y repair 2h }
		external cdn { fails every 1y repair 1h }
		service s { runs a x 3 in zone  needs mix(50% cdn, 50% cdn)  optional cdn } require s survives any zone`
	if readings := analyzerOf(t, load.Stdin, text).System.Readings; readings != nil {
		t.Errorf("got a reading because %s", readings[0].Reason)
	}
}
