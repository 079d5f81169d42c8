package integration_test

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

const shortcutFolder = repo + "/testdata/shortcuts"

// unboundedShortcuts lists the shortcuts that lack a best or a worst case. Their results have no range.
var unboundedShortcuts = []string{
	"long-list", "many-attempts", "many-copies", "rejected-by-percentage", "retried-rejections", "unapplied-check",
}

// A shortcutModel takes one shortcut of the compiler. Its first line gives a value that does not rest on that shortcut:
//
//	# Right: s.unavailability = 0.28
type shortcutModel struct {
	name, text string
	service    string
	measure    model.Measure
	right      float64
}

// A shortcutValue is a measure in the JSON of `eval`.
type shortcutValue struct {
	Value     float64
	Low, High *float64
	Method    string
	NoteCode  string `json:"note_code"`
}

// TestShortcutsHoldRightValues checks that no range and no verdict rests on a shortcut of the compiler.
// TestEveryShortcutHasAModel in package dsl checks that each shortcut has a model that takes it.
func TestShortcutsHoldRightValues(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(shortcutFolder, "*.nines"))
	files = slices.DeleteFunc(files, func(file string) bool { return strings.HasSuffix(file, ".twin.nines") })
	if len(files) == 0 {
		t.Fatal("there are no models")
	}
	for t, file := range modeltest.Rows(t, 3, files) {
		m := readShortcutModel(t, file)
		twin := filepath.Join(shortcutFolder, m.name+".twin.nines")
		if _, err := os.Stat(twin); err == nil {
			if v := m.eval(t, twin); v.Method == "approximate" || v.NoteCode != "" || !v.holds(m.right) {
				t.Errorf("%s: the twin has %v, want %g without an approximation", m.name, v, m.right)
			}
		}

		v := m.eval(t, file)
		switch {
		case isSameValue(v.Value, m.right):
			t.Fatalf("%s: the shortcut does not change the result, so the model tests nothing", m.name)
		case v.Method == "exact":
			t.Errorf("%s: got %v, but the right value is %g", m.name, v, m.right)
		case slices.Contains(unboundedShortcuts, m.name):
			if v.NoteCode != "N230" {
				t.Errorf("%s: got %v, want the mark N230 of a simplified model", m.name, v)
			}
		case v.NoteCode == "N230" || !v.holds(m.right):
			t.Errorf("%s: got %v, want a range that holds %g", m.name, v, m.right)
		}

		// The calculated value and the right value give opposite verdicts on each of these requirements.
		between := (v.Value + m.right) / 2
		for operator, isMet := range map[string]bool{"<=": m.right < between, ">=": m.right > between} {
			requirement := m.requirement(operator, between)
			if got := m.verdict(t, requirement); got != "undecided" && (got == "pass") != isMet {
				t.Errorf("%s: `%s` has the verdict %q, but the right value is %g", m.name, requirement, got, m.right)
			}
		}

		missed := "component unrelated { availability 10% repair 1h }\n" +
			"service caller { needs " + m.service + ", unrelated }\nrequire caller.availability >= 50%"
		if got := m.verdict(t, missed); got != "fail" {
			t.Errorf("%s: a requirement that an unrelated dependency breaks has the verdict %q", m.name, got)
		}
	}
}

// TestSoftCallersOfShortcuts checks that a shortcut without a range leaves open how long its soft callers are degraded,
// and nothing else about them.
func TestSoftCallersOfShortcuts(t *testing.T) {
	for t, name := range modeltest.Rows(t, 1, unboundedShortcuts) {
		m := readShortcutModel(t, filepath.Join(shortcutFolder, name+".nines"))
		m.text += "service caller { fails every 1y repair 1h  optional " + m.service + " }\n"
		if name == "many-copies" { // On any routes, the caller is degraded while a cell has failed undetected.
			m.service = "caller"
			m.measure = model.Degraded
			want := (1 - math.Pow(0.99, 11)) * model.Year / (model.Year + 3600)
			if v := m.eval(t, m.written(t, "")); v.Method != "exact" || math.Abs(v.Value/want-1) > 1e-6 {
				t.Errorf("%s: got %v, want exactly %g", name, v, want)
			}
			continue
		}
		for requirement, want := range map[string]string{"degraded <= 50%": "undecided", "availability >= 99.9%": "pass"} {
			if got := m.verdict(t, "require caller."+requirement); got != want {
				t.Errorf("%s: `%s` has the verdict %q, want %q", name, requirement, got, want)
			}
		}
		m.service = "caller"
		m.measure = model.Degraded
		if v := m.eval(t, m.written(t, "")); v.Method == "exact" || v.NoteCode != "N230" {
			t.Errorf("%s: got %v, want the mark N230 of a simplified model", name, v)
		}
	}
}

// TestSoftCallerOfEstimatedShortcut checks that the range of a soft dependency carries over to the time degraded.
func TestSoftCallerOfEstimatedShortcut(t *testing.T) {
	m := readShortcutModel(t, filepath.Join(shortcutFolder, "unapplied-wait.nines"))
	m.text += "component vm { never fails }\nservice caller { needs vm  optional s }\n"
	m.service = "caller"
	m.measure = model.Degraded
	if v := m.eval(t, m.written(t, "")); v.NoteCode == "N230" || !v.holds(m.right) {
		t.Errorf("got %v, want a range that holds %g", v, m.right)
	}
	for limit, want := range map[float64]string{0.001: "fail", 0.005: "undecided", 0.02: "pass"} {
		if got := m.verdict(t, m.requirement("<=", limit)); got != want {
			t.Errorf("a limit of %g has the verdict %q, want %q", limit, got, want)
		}
	}
}

// TestSoftPoolWithShortcut has pools whose members have a second user with other settings.
// That user changes nothing for s, so the model without it gives the right time degraded.
func TestSoftPoolWithShortcut(t *testing.T) {
	for name, c := range map[string]struct{ parts, soft, other string }{
		"slowest-detector": {
			parts: `domain zone[2] { hangs every 1000h for fixed(10m) }
				component pod[2] in zone { never fails }
				pool fast { pod health check every 9s timeout 1s fall 2 }`,
			soft:  "fast",
			other: "pool slow { pod health check every 9s timeout 5s fall 2 }\nservice batch { needs slow }",
		},
		"unapplied-return": {
			parts: `domain zone[2] { fails every 9h repair 1h }
				component pod { never fails }
				pool checked { pod x 2 in zone health check every 5m fall 2 rise 2 }`,
			soft:  "checked",
			other: "service batch { runs pod x 2 in zone }",
		},
	} {
		m := shortcutModel{name: name, service: "s", measure: model.Degraded}
		m.text = c.parts + "\ncomponent vm { never fails }\nservice s { needs vm  optional " + c.soft + " }\n"
		right := m.eval(t, m.written(t, ""))
		v := m.eval(t, m.written(t, c.other))
		if right.Method != "exact" || isSameValue(v.Value, right.Value) {
			t.Errorf("%s: %v and %v test nothing", name, right, v)
		}
		if v.NoteCode == "N230" || !v.holds(right.Value) {
			t.Errorf("%s: got %v, want a range that holds %g", name, v, right.Value)
		}
	}
}

// TestSoftPoolIsLikeSoftService checks that a service around an optional pool changes nothing about the time degraded.
func TestSoftPoolIsLikeSoftService(t *testing.T) {
	for t, pool := range modeltest.Rows(t, 2, []string{
		`component pod { hangs every 1h for fixed(20s)  answers in 100ms }
		pool p { pod x 2 retry 1 timeout 1s deadline 1100ms }`,
		`component pod { never fails }
		pool p { pod x 3 }
		maintenance m { takes p every 1d for 1m rolling drops 5m }`,
		`component pod { fails restart every 10h repair fixed(1m) }
		pool p { pod x 2 health check every 30s fall 2 rise 3  common cause 10% }`,
	}) {
		m := shortcutModel{name: "pool", service: "s", measure: model.Degraded, text: pool + "\ncomponent vm { never fails }\n"}
		got := m.eval(t, m.written(t, "service s { needs vm  optional p }"))
		want := m.eval(t, m.written(t, "service around { needs p }\nservice s { needs vm  optional around }"))
		low, high := got.bounds()
		if want.High == nil || math.Abs(low / *want.Low - 1) > 0.001 || math.Abs(high / *want.High - 1) > 0.001 {
			t.Errorf("%s\ngot %v, want %v, which must have a range", pool, got, want)
		}
	}
}

// TestShortcutChangesLoadOfOthers has limits that the right value meets and the calculated one misses, or the reverse.
func TestShortcutChangesLoadOfOthers(t *testing.T) {
	// db is overloaded only while both cells are up, which is 81% of the time. It then rejects a fifth of the requests.
	const cells = `component db { never fails  capacity 80 rps }
		service cell { availability 90% repair 1h  capacity 60% }
		service o { demand 100 rps  runs cell x 2  needs db }
		`
	// o gets 0.81 * 0.36 + 0.18 * 0.6 = 40%. With perfect cells it would get only 36%.
	const twoDatabases = `component a { never fails  capacity 60 rps }
		component b { never fails  capacity 60 rps }
		service cell { availability 90% repair 1h  capacity 60% }
		service o { demand 100 rps  runs cell x 2  needs a, b }
		`
	// b is active for a tenth of the time, and then gets 120 rps.
	const standby = `component a { fails every 900h repair 1s  errors 1%  capacity 116 rps }
		component b { fails every 100h repair 1s  errors 20%  capacity 116 rps }
		standby p { a, b }
		`
	with := func(old, replacement string) string {
		return strings.Replace(cells, old, replacement, 1) + "service s { needs db }\n"
	}
	ownDemand := strings.Replace(with("  needs db", ""), "60%", "60%  needs db demand 50 rps", 1)
	for text, want := range map[string]string{
		with("needs db", "optional db") + "require s.availability >= 82%":                                     "undecided",
		with("60%", "100%") + "require s.availability >= 82%":                                                 "fail", // The cells reject nothing.
		with("needs db", "needs w }\nservice w { demand 100 rps  needs db") + "require s.availability >= 82%": "fail",
		ownDemand + "require s.availability >= 82%":                                                           "fail",
		with("needs db", "needs db demand 100 rps") + "require s.availability >= 82%":                         "fail",
		// o gets 75.6%. With perfect cells it would get 80%.
		with("", "") + "require o.availability >= 81%":                                  "fail",
		with("", "") + "require o.availability >= 79%":                                  "undecided",
		with("", "") + "system all = mix(1% o, 99% s)\nrequire all.availability >= 82%": "undecided",
		twoDatabases + "require o.availability >= 38%":                                  "undecided",
		// The excess load joins the outages of db, of which there are about 1,600.
		with("60%", "60%  needs db") + "require s.outages <= 200/y":                            "undecided",
		cells + "service s { needs db }\nrequire s.availability >= 82%":                        "undecided",
		cells + "service s { needs db }\nrequire s.availability >= 79%":                        "pass",
		cells + "service s { optional db }\nrequire s.degraded <= 90%":                         "undecided",
		cells + "require o.availability >= 90%":                                                "fail",
		standby + "service s { demand 100 rps  optional p retry 1 }\nrequire s.degraded <= 1%": "undecided",
	} {
		if got := (shortcutModel{name: "load"}).verdict(t, text); got != want {
			t.Errorf("%s\ngot the verdict %q, want %q", text, got, want)
		}
	}
}

// While a pg of mergingLoad is down, each cell that fails and returns starts an outage, but the shortcut counts only one.
const mergingLoad = `component pg { fails every 30d repair 1h  capacity 60 rps }
		pool db { pg x 2 }
		service cell { fails every 9h repair 1h  capacity 40%  needs db }
		service o { demand 100 rps  runs cell x 3 }
		service s { needs db }
		`

// TestOutagesThatALoadMerges compares the verdicts on outages with those of a twin in request rates.
func TestOutagesThatALoadMerges(t *testing.T) {
	const failover = "component a { fails every 1y repair 1h }\nstandby other { a x 2  failover 1m }\n"
	for t, c := range modeltest.Rows(t, 2, []struct{ more, requirement, right, want string }{
		{requirement: "outages <= 24.6/y", right: "fail", want: "undecided"},
		{requirement: "outages <= 120/y", right: "pass", want: "pass"},
		{requirement: "mean_up >= 14.8d", right: "fail", want: "undecided"},
		{requirement: "mean_up >= 2d", right: "pass", want: "pass"},
		{requirement: "mtbf >= 14.8d", right: "fail", want: "undecided"},
		{requirement: "mtbf >= 2d", right: "pass", want: "pass"},
		{requirement: "mttf >= 14d", right: "pass", want: "pass"},
		{requirement: "degraded <= 0.001%", right: "pass", want: "pass"},
		{more: failover, requirement: "outages <= 24.6/y", right: "fail", want: "undecided"},
		{more: failover, requirement: "outages <= 120/y", right: "pass", want: "pass"},
	}) {
		text := mergingLoad + c.more + "require s." + c.requirement
		for text, want := range map[string]string{text: c.want, strings.Replace(text, "40%", "40 rps", 1): c.right} {
			if got := (shortcutModel{name: "merged"}).verdict(t, text); got != want {
				t.Errorf("%s\ngot the verdict %q, want %q", text, got, want)
			}
		}
	}
}

// TestExtremesBetweenLoads has true values outside those of both cases. Its twins in request rates need no shortcut.
func TestExtremesBetweenLoads(t *testing.T) {
	for t, c := range modeltest.Rows(t, 2, []struct{ text, right string }{
		// While a pg is down, s is fully up in the best case, down in the worst, and often degraded in truth.
		{right: "fail", text: `component pg { fails every 9d repair 1d  capacity 60 rps }
			pool db { pg x 2 }
			service cell { fails every 9h repair 1h  capacity 40% }
			service o { demand 100 rps  runs cell x 3  needs db }
			service s { needs db  up at 75% }
			require s.degraded <= 1%`},
		// The true load merges outages of the best case.
		{right: "pass", text: `component big { fails every 90d repair 10d  capacity 160 rps }
			component small { fails every 9h repair 1h  capacity 10 rps }
			pool db { big, small }
			component f { fails every 9h repair 1h }
			service cell { availability 10% repair 30d  capacity 60% }
			service o { demand 100 rps  runs cell x 2  needs f else db }
			service s { demand 90 rps  needs db }
			require s.outages <= 20/y`},
	}) {
		twin := strings.NewReplacer("40%", "40 rps", "60%", "60 rps").Replace(c.text)
		for text, want := range map[string]string{c.text: "undecided", twin: c.right} {
			if got := (shortcutModel{name: "between"}).verdict(t, text); got != want {
				t.Errorf("%s\ngot the verdict %q, want %q", text, got, want)
			}
		}
	}
}

// TestClearLimitsOnMergingOutages checks that every command passes the limits that are far beyond the range of the outages.
func TestClearLimitsOnMergingOutages(t *testing.T) {
	text := mergingLoad
	for _, limit := range []string{"outages <= 1000/y", "mtbf >= 6h", "mean_up >= 6h"} {
		text += "require s." + limit + "\n"
	}
	file := func(old, replacement string) string {
		return shortcutModel{name: "clear"}.written(t, strings.Replace(text, old, replacement, 1))
	}
	for _, args := range [][]string{
		{"check", file("", "")},
		{"check", file("s { needs", "s { hours mon-fri 08:00-20:00  needs")},
		{"diff", file("", ""), file("30d", "29d"), "--fail-if", "requirement breaks"},
		{"simulate", file("", ""), "--system", "s", "--until", "10%"},
	} {
		if code, stdout, stderr := run(args...); code != 0 || strings.Contains(stdout, "undecided") {
			t.Errorf("%v: got the exit code %d:\n%s%s", args, code, stdout, stderr)
		}
	}
}

// TestThresholdAboveManyCopies has a failover that depends on the share of failed requests at each moment. With u cells
// up and l of them failing half of their requests, s loses at least the mean of l / 4u over l <= 0.3 u, which is 1.59%.
// Uneven routes give 1.3%. No part is left in the best case of east.
func TestThresholdAboveManyCopies(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	m := shortcutModel{name: "copies", text: `component psp { fails every 9h repair 1h }
		service cell { fails every 1h repair 1h  needs psp x 1 hits 50% }
		service east { runs cell x 11  up at 85% }
		service west { never fails }
		service s { runs 1 of (east, west) detect 1s }
		`}
	if got := m.verdict(t, "require s.unavailability <= 1.5%"); got != "undecided" {
		t.Errorf("got the verdict %q", got)
	}
}

// TestMisroutedRequestsUseNoCapacity has a member that is down for a tenth of the time. The other one then serves half
// of the requests, both before and after the failover.
func TestMisroutedRequestsUseNoCapacity(t *testing.T) {
	var texts []string
	for _, failure := range []string{"every 9h repair fixed(1h)", "silent every 9h detect fixed(59m) repair fixed(1m)"} {
		for _, c := range [][2]string{{"50 rps", "needs web"}, {"50%", "needs web"}, {"50 rps", "runs 1 of (a, b)"}} {
			texts = append(texts, fmt.Sprintf(`component a { fails %s  capacity %s }
				component b { never fails  capacity %[2]s }
				pool web { a, b }
				service s { demand 100 rps  %s detect 30m }`, failure, c[0], c[1]))
		}
	}
	for t, text := range modeltest.Rows(t, 1, texts) {
		m := shortcutModel{name: "pool", text: text, service: "s", measure: model.Unavailability}
		if v := m.eval(t, m.written(t, "")); v.Method == "approximate" || math.Abs(v.Value/0.05-1) > 0.02 {
			t.Errorf("%s\ngot %v, want 0.05", text, v)
		}
	}
}

func readShortcutModel(t *testing.T, file string) shortcutModel {
	t.Helper()
	m := shortcutModel{name: strings.TrimSuffix(filepath.Base(file), ".nines"), text: read(t, file)}
	var subject string
	if _, err := fmt.Sscanf(m.text, "# Right: %s = %g\n# From:", &subject, &m.right); err != nil {
		t.Fatalf("%s must begin with `# Right: SERVICE.MEASURE = VALUE` and `# From: ...`: %v", file, err)
	}
	service, measure, _ := strings.Cut(subject, ".")
	m.service = service
	m.measure = model.Measure(measure)
	return m
}

// eval returns the measure of m in a file, which holds m or its twin.
func (m shortcutModel) eval(t *testing.T, file string) shortcutValue {
	t.Helper()
	code, stdout, stderr := run("eval", file, "--system", m.service, "--format", "json")
	var answer struct {
		Results []struct {
			Name     string
			Measures map[model.Measure]shortcutValue
		}
	}
	if err := json.Unmarshal([]byte(stdout), &answer); err != nil || code != 0 {
		t.Fatalf("%s: exit status %d, JSON error %v:\n%s", file, code, err, stderr)
	}
	for _, r := range answer.Results {
		if v, ok := r.Measures[m.measure]; ok && r.Name == m.service {
			return v
		}
	}
	t.Fatalf("%s has no result for %s.%s", file, m.service, m.measure)
	return shortcutValue{}
}

// requirement returns a statement that limits the measure of m, which is a probability or the outages per year.
func (m shortcutModel) requirement(operator string, limit float64) string {
	amount := fmt.Sprintf("%.12f%%", 100*limit)
	if m.measure == model.Outages {
		amount = fmt.Sprintf("%f/y", limit)
	} else if m.measure == model.MTTF {
		amount = fmt.Sprintf("%fs", limit)
	}
	return fmt.Sprintf("require %s.%s %s %s", m.service, m.measure, operator, amount)
}

// written returns a file that holds m and some further statements.
func (m shortcutModel) written(t *testing.T, statements string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), m.name+".nines")
	writeTestFile(t, file, m.text+statements+"\n")
	return file
}

// verdict adds statements with one requirement to m, and returns the status that `check` gives it.
func (m shortcutModel) verdict(t *testing.T, statements string) string {
	t.Helper()
	_, stdout, stderr := run("check", m.written(t, statements), "--format", "json")
	var answer struct{ Requirements []struct{ Status string } }
	if err := json.Unmarshal([]byte(stdout), &answer); err != nil || len(answer.Requirements) != 1 {
		t.Fatalf("%s with `%s`: want one verdict, got JSON error %v:\n%s%s", m.name, statements, err, stdout, stderr)
	}
	return answer.Requirements[0].Status
}

// bounds returns the range of v. Without a range, both bounds are its value.
func (v shortcutValue) bounds() (low, high float64) {
	if v.Low == nil || v.High == nil {
		return v.Value, v.Value
	}
	return *v.Low, *v.High
}

func (v shortcutValue) holds(right float64) bool {
	low, high := v.bounds()
	return isSameValue(min(max(right, low), high), right)
}

func (v shortcutValue) String() string {
	low, high := v.bounds()
	return strings.TrimSpace(fmt.Sprintf("%g (%g to %g), %s %s", v.Value, low, high, v.Method, v.NoteCode))
}

// isSameValue reports whether got equals a right value that was rounded to nine digits.
func isSameValue(got, right float64) bool { return math.Abs(got-right) <= 1e-8*right }
