package integration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
)

// checkForms checks that the typed and the standard form in each pair give the same model, when they are put in place
// of the § in each of the contexts.
func checkForms(t *testing.T, contexts []string, pairs [][2]string) {
	t.Helper()
	for _, context := range contexts {
		for _, pair := range pairs {
			checkSameMeaning(t, strings.ReplaceAll(context, "§", pair[0]), strings.ReplaceAll(context, "§", pair[1]))
		}
	}
}

// TestFrequencies checks that failures, deploys and maintenance accept the same ways to say how often.
func TestFrequencies(t *testing.T) {
	checkForms(t, []string{
		"component v { fails § repair 1h } system s = v",
		"service s { needs a deploys § bad 2% detect 4m rollback 6m }",
		"service s { needs a maintenance § for 1h }",
		"service s { needs a } maintenance m { takes a § for 1h }",
	}, [][2]string{
		{"twice a month", "2/mo"},
		{"3 times per year", "3/y"},
		{"2 a week", "2/w"},
		{"once a week", "1/w"},
		{"quarterly", "4/y"},
	})
}

// TestTimes checks that durations and distributions are written the same way wherever a time is expected.
func TestTimes(t *testing.T) {
	checkForms(t, []string{
		"component v { mtbf § mttr 1m } system s = v",
		"component v { fails every 90y repair § } system s = v",
		"standby p { a x 2 switch § } service s { needs p }",
	}, [][2]string{
		{"10,000h", "10000h"},
		{"1_000_000 s", "1000000s"},
		{"1,250,500s", "1250500s"},
		{"8 h", "8h"},
		{"fixed 5h", "fixed(5h)"},
		{"lognormal median 20m, p99 4h", "lognormal(median 20m, p99 4h)"},
		{"weibull(scale 5,000h, shape 2)", "weibull(shape 2, scale 5000h)"},
	})
	checkForms(t, []string{"standby p { a x 2 § } service s { needs p }"}, [][2]string{
		{"detect within 5s failover in 1m", "detect 5s switch 1m"},
		{"succeeds 90 %", "fails 10%"},
	})
}

// TestCrewOfGroup checks that a `crew` clause in a group repairs its members.
func TestCrewOfGroup(t *testing.T) {
	sys := dsltest.Load(t, commonComponents+"standby p { a x 2 crew 1 } system s = p", dsl.Options{})
	if len(sys.Crews) != 1 || sys.Crews[0].Size != 1 || len(sys.Crews[0].Parts) != 2 {
		t.Errorf("got the crews %+v, want one repairer for two members", sys.Crews)
	}
}

// TestDeployDowntime checks that `downtime` takes down the whole service, however many replicas it has.
func TestDeployDowntime(t *testing.T) {
	sys := dsltest.Load(t, commonComponents+"service s { runs a x 3 retry 1 deploys daily downtime 20s }", dsl.Options{})
	if len(sys.Deploys) != 1 {
		t.Fatalf("got %d streams of deploys, want 1", len(sys.Deploys))
	}
	if d := sys.Deploys[0]; d.Rate != 1.0/86400 || d.Hits.P != 1 || d.Detect.Mean()+d.Rollback.Mean() != 20 {
		t.Errorf("got %+v, want all requests to fail for 20s a day", d)
	}
}

// TestCommaIsNotDigitGrouping checks the commas that must not be read as part of a number.
func TestCommaIsNotDigitGrouping(t *testing.T) {
	checkSameMeaning(t, "param n = min(2,500) system s = any of a x n", "param n = 2 system s = any of a x n")
	for _, clause := range []string{
		"availability 99,999%", "fails at 0,001/h", "mtbf 1,5h", "mtbf 9d mttr 1,200s", "mtbf 1000,000h",
	} {
		if sys, _ := dsl.Load("", []byte("component v { "+clause+" } system s = v"), dsl.Options{}); sys != nil {
			t.Errorf("`%s` is accepted", clause)
		}
	}
}

// TestFailureForms checks that the alternative ways to write a failure, such as `afr`, `lambda`, `mu` and `uptime`,
// give the same model as their standard forms.
func TestFailureForms(t *testing.T) {
	checkForms(t, []string{"component v { § } system s = v"}, [][2]string{
		{"afr 2% mttr 1d", "fails at 0.02/y repair 1d"},
		{"failure rate 0.001/h repair rate 0.5/h", "fails every 1000h repair 2h"},
		{"lambda 0.001/h mu 0.5/h", "fails every 1000h repair 2h"},
		{"fails at rate 0.001/h repair at 0.5/h", "fails every 1000h repair 2h"},
		{"fails 500 FIT repair 0.5/h", "fails at 500 FIT repair 2h"},
		{"fails weibull(shape 2, mean 3y) repair in 1h", "fails every weibull(shape 2, mean 3y) repair 1h"},
		{"fails every 1y for 4h", "fails every 1y repair 4h"},
		{"uptime 99.9% repair 2/h", "availability 99.9% repair 30m"},
	})
}

// calendarsOf formats and loads a model, and describes its service hours, repair hours and maintenance windows.
func calendarsOf(t *testing.T, source string) string {
	t.Helper()
	text, _ := dsl.Format("", []byte(commonComponents+source))
	sys := dsltest.Load(t, string(text), dsl.Options{})
	description := fmt.Sprintln(sys.Targets[0].Hours)
	for _, m := range sys.Maintenances {
		description += fmt.Sprintln(m.Every, m.First, sys.Parts[m.Slots[0]].Modes[0].Repair)
	}
	for _, part := range sys.Parts {
		for _, mode := range part.Modes {
			if mode.Shift != nil {
				description += fmt.Sprintln(mode.Shift.Hours, mode.Shift.OnCall)
			}
		}
	}
	return description
}

// checkCalendars is like checkForms, but compares only the calendars of the models.
func checkCalendars(t *testing.T, contexts []string, pairs [][2]string) {
	t.Helper()
	for _, context := range contexts {
		for _, pair := range pairs {
			typed := strings.ReplaceAll(context, "§", pair[0])
			got := calendarsOf(t, typed)
			if want := calendarsOf(t, strings.ReplaceAll(context, "§", pair[1])); got != want {
				t.Errorf("%s: got %s, want %s", typed, got, want)
			}
		}
	}
}

// TestCalendars checks that days and times are written the same way in every calendar.
func TestCalendars(t *testing.T) {
	checkCalendars(t, []string{
		"service s { needs a hours § }",
		"component v { fails every 1y repair 4h during § } system s = v",
		"component v { fails every 1y repair 4h oncall § } system s = v",
	}, [][2]string{
		{"weekdays 08:00 to 18:00", "mon-fri 08:00-18:00"},
		{"on monday to friday from 08:00 to 18:00, weekends 10-12", "mon-fri 08:00-18:00, sat-sun 10:00-12:00"},
		{"daily 06:00-22:00", "06:00-22:00"},
		{"every sat", "sat"},
		{"weekly on sundays", "sun"},
		{"24/7", "mon-sun"},
	})
	checkCalendars(t, []string{
		"service s { needs a maintenance § }",
		"service s { needs a } maintenance m { takes a § }",
	}, [][2]string{
		{"every sat 08:00 for 4h", "every 1w sat 08:00 for 4h"},
		{"weekly on sun at 02:00 for 1h", "every 1w sun 02:00 for 1h"},
		{"daily at 03:00 for 5m", "every 1d 03:00 for 5m"},
		{"sundays 23:00-01:30", "every 1w sun 23:00 for fixed(150m)"},
	})
}

// TestOperators checks that expressions with `and`, `or` and chains of `else` give the same model as their forms with
// `series` and explicit parentheses.
func TestOperators(t *testing.T) {
	checkForms(t, []string{"system s = §", "service s { needs § }"}, [][2]string{
		{"(a and b) or (db and pod)", "series(a, b) or series(db, pod)"},
		{"a else b else db covers 50%", "a else (b else db covers 50%)"},
		{"a else b else db else pod", "a else (b else (db else pod))"},
		{"a or b else db", "(a or b) else db"},
		{"a else b or db", "a else (b or db)"},
	})
	checkSameMeaning(t, "system s = a and (b or db) and pod", "system s = series(a, b or db, pod)")
}

// TestServiceForms checks that the alternative ways to write SLOs, replica counts and canaries in a service give the
// same model as their standard forms.
func TestServiceForms(t *testing.T) {
	checkForms(t, []string{"service s { §"}, [][2]string{
		{"needs a slo 99.9% }", "needs a } require s.availability >= 99.9%"},
		{"slo 3 nines in 30d with 95% needs a }", "needs a } require s.availability >= 3 nines in 30d with 95%"},
		{"needs a\n require downtime <= 4h/y }", "needs a } require s.downtime <= 4h/y"},
		{"needs a slo s 99% }", "needs a } require s.availability >= 99%"},
		{"needs a } slo 99.9%", "needs a } require s.availability >= 99.9%"},
		{"runs any of pod x 3 }", "runs 1 of pod x 3 }"},
		{"runs at least 2 of pod x 3 needs 1 out of 2 a }", "runs 2 of pod x 3 needs 1 of a x 2 }"},
		{"runs pod x 3 } require s survives any 2 pods", "runs pod x 3 } require s survives any 2 of pod"},
		{"runs 2 of pod replicas 3 }", "runs 2 of pod x 3 }"},
		{"replicas 2 runs t } service t { needs a }", "runs t x 2 } service t { needs a }"},
		{"needs 2 of v } component v { replicas 3 mtbf 9d }", "needs 2 of v } component v[3] { mtbf 9d }"},
		{
			"needs a deploys 5/w bad 2% canary 5% detect 4m rollback 6m }",
			"needs a deploys 5/w bad 2% detect 4m rollback 6m hits 5% }",
		},
	})
}

// TestRunsTolerates checks that `tolerates` applies to the replicas of a service.
func TestRunsTolerates(t *testing.T) {
	sys := dsltest.Load(t, commonComponents+"service s { runs pod x 2 tolerates 30s }", dsl.Options{})
	service := sys.Nodes[sys.Targets[0].Node]
	if got := sys.Nodes[service.Children[0]].Tolerates; got != 30 {
		t.Errorf("the replicas may be down for %vs, want 30s", got)
	}
}

// TestIdeas checks that the help for an invalid word shows the right form with the user's names, and that Fix applies
// it if it is the only reading.
func TestIdeas(t *testing.T) {
	for _, c := range []struct{ typed, help, fixed string }{
		{typed: "service s { needs a, b soft }", help: "`optional b`"},
		{typed: "service s { needs db timeout 1s }", help: "`calls db timeout 500ms retry 2`"},
		{typed: "service s { needs a or b covers 50% }", help: "`needs a else b covers 50%`"},
		{typed: "service s { needs a weight 40% }", help: "`needs a hits 40%`"},
		{typed: "service s { needs a else b switch 30s }", help: "`standby pair { a, b switch 30s }`"},
		{typed: "service s { runs a x 2 else b }", help: "`needs 1 of a x 2 else b`"},
		{typed: "service s { runs 3 a }", help: "`runs 1 of a x 3`"},
		{typed: "service s { runs a crew 1 during mon-fri }", help: "where the crew is declared"},
		{typed: "service s { deploys 5/w bad 1% rollback 9m }", help: "`deploys 5/w bad 1% rollback 9m detect 5m`"},
		{typed: "service s { deploys 5/w canary 5% for 9m }", help: "`detect 9m`"},
		{typed: "component v { fails every 9d repair 1h to 4h }", help: "`uniform(1h, 4h)`"},
		{typed: "quorum q { a x 3 detect 9s } system s = q", help: "`elect 9s`"},
		{typed: "service s = a or b", help: "`system`", fixed: "system s = a or b"},
		{typed: "service s { shock every 2y }", help: "`fails`", fixed: "service s { fails every 2y }"},
		{typed: "component v { mtbf 1y rebuild 1d }", help: "`repair 1d`", fixed: "component v { mtbf 1y repair 1d }"},
		{
			typed: "standby p { a, b succeeds 90% repair 5m }",
			help:  "`else 5m`",
			fixed: "standby p { a, b succeeds 90% else 5m }",
		},
	} {
		source := []byte(commonComponents + c.typed)
		sys, list := dsl.Load("", source, dsl.Options{})
		first := slices.IndexFunc(list, isFatal)
		if sys != nil || !strings.Contains(list[first].Help, c.help) {
			t.Errorf("%s: got %+v, want an error with %s", c.typed, list, c.help)
		}
		fixed, _ := dsl.Fix("", source, dsl.Options{})
		if got := strings.TrimPrefix(string(fixed), commonComponents); got != cmp.Or(c.fixed, c.typed) {
			t.Errorf("%s: is fixed as %s", c.typed, got)
		}
	}
}

// TestDowntimeInWindow checks that `downtime <= 20m in 30d` sets the same limit and window as `downtime <= 20m/30d`.
func TestDowntimeInWindow(t *testing.T) {
	const text = "service s { fails every 90d repair 1h }\nrequire s.downtime <= 20m in 30d with 95%"
	sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	if q := sys.Requirements[0]; q.Bound.P != 20*60 || q.Window != 30*24*3600 || q.Confidence.P != 0.95 {
		t.Errorf("got %+v", q)
	}
}
