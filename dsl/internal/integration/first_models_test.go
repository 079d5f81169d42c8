package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

// measureOf loads a model and returns a measure of the named target, from the solver.
func measureOf(t *testing.T, text, target string, measure model.Measure) float64 {
	t.Helper()
	sys, list := dsl.Load("first.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%s\n%+v", text, list)
	}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: []model.Measure{measure}})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range results {
		if v, found := r.Find(measure); found && r.Target.Name == target {
			return v.Value
		}
	}
	t.Fatalf("%s\nhas no %s of %s", text, measure, target)
	return 0
}

// diagnosticCodes returns the codes of the errors and warnings of a model.
func diagnosticCodes(text string) string {
	_, list := dsl.Load("first.nines", []byte(text), dsl.Options{})
	var codes []string
	for _, d := range list {
		if d.Code[0] != 'N' {
			codes = append(codes, d.Code)
		}
	}
	return strings.Join(codes, " ")
}

// TestFirstForms checks forms that new users write against formulas, before and after formatting.
func TestFirstForms(t *testing.T) {
	const (
		abc   = "component a { availability 90% } component b { availability 80% } component c { availability 70% }\n"
		flaky = "component g { availability 90% errors 50% }\n"
		retry = 1 - 0.9*(1-0.5*0.5*0.5)
	)
	for _, c := range []struct {
		model string
		want  float64 // the unavailability of s
	}{
		{flaky + "service s { needs g retry 2 }", retry},
		{flaky + "service s { needs g retry 2 hits 40% }", 0.4 * retry},
		{flaky + "service s { needs g retry 0 }", 1 - 0.9*0.5},
		{flaky + "component r { never fails } cache k { r x 1 hit 75% before g } service s { needs g via k retry 2 }",
			0.25 * retry},
		{"service g { availability 90% errors 50% } service s { needs g retry 2 }", retry},
		{abc + "service s { needs a retry 2 }", 0.1},
		{abc + "service s { needs a covers 60% else b }", 0.6*0.1*0.2 + 0.4*0.2},
		{abc + "system s = a covers 60% else b else c", (0.6*0.1 + 0.4) * 0.2 * 0.3},
		{abc + "system s = (a or c) covers 60% else b", (0.6*0.1*0.3 + 0.4) * 0.2},
		{abc + "system s = a else b covers 60% else c", 0.1 * (0.6*0.2 + 0.4) * 0.3},
		{abc + "system s = mix(3 a, 1 b)", 0.75*0.1 + 0.25*0.2},
		{abc + "system s = mix(70 a, 20 b, 10 c)", 0.7*0.1 + 0.2*0.2 + 0.1*0.3},
		{abc + "system s = mix(1 a, 0.5 b)", (0.1 + 0.5*0.2) / 1.5},
		{abc + "quorum s { a x 3 }", 3*0.01*0.9 + 0.001},
		{abc + "quorum s { a x 3 } service other { needs b }", 3*0.01*0.9 + 0.001},
		{"component p { fails every 9h repair 1h } standby s { p x 2 }", 0.01},
		{"component p { fails every 9h repair 1h } standby s { p x 2 } crew ops x 2 { repairs s }", 0.01},
		{abc + "template base { runs a x 2 common cause 50% } service s like base { common cause 0% }", 0.01},
	} {
		formatted, _ := dsl.Format("first.nines", []byte(c.model))
		for _, text := range []string{c.model, string(formatted)} {
			if got := measureOf(t, text, "s", model.Unavailability); !(got > c.want*(1-1e-9) && got < c.want*(1+1e-9)) {
				t.Errorf("%s\ngot %g, want %g", text, got, c.want)
			}
		}
	}
}

// TestFirstFormsReported checks which errors and warnings the edge cases of those forms get.
func TestFirstFormsReported(t *testing.T) {
	const ab = "component a, b { fails every 30d repair 1h }\n"
	for text, want := range map[string]string{
		"service s { needs a retry 2, b }":                                                   "W141",
		"service s { needs a covers 50% else b }":                                            "",
		"service s { needs a covers 50% else b covers 50% }":                                 "E013",
		"service s { needs a or b covers 50% else b }":                                       "E013",
		"system s = mix(0.7 a, 0.2 b)":                                                       "E052",
		"system s = mix(70% a, 20% b)":                                                       "E052",
		"standby s { a, b } require availability >= 99%":                                     "",
		"quorum s { a x 3 } service t { needs s, b } slo s 99%":                              "",
		"standby s { a x 2 } service t { needs b }":                                          "W122",
		"service s { needs a, b } slo pfd 0.1%":                                              "",
		"service s { needs a, b } system all = any of s x 2\nslo s 99%":                      "",
		"component cache { never fails } system s = a and b and cache\nscenario \"Peak\" {}": "",
	} {
		if got := diagnosticCodes(ab + text); got != want {
			t.Errorf("%s\ngot %q, want %q", text, got, want)
		}
	}
}

// TestTitles checks that every declaration can have a title, which formatting keeps and groups pass on to their nodes.
func TestTitles(t *testing.T) {
	const text = `param n "T1" = 3
domain zone "T2" [2] { fails every 1y repair 1h }
component c "T3" { fails every 30d repair 1h loses data }
component east, west { fails every 30d repair 1h }
pool p "T4" { c x n }
quorum q "T5" { c x 3 }
vote v "T6" { c x 3 }
bft f "T7" { c x 4 }
cold standby b "T8" { c x 2 }
standby roles "T9" { primary east backup west }
store d "T10" { c x 3 read 1 write 2 }
cache k "T11" { c x 1 hit 90% before p }
network wan "T12" { nodes zone  link zone[1] - zone[2] never fails  delay 1ms }
detector hb "T13" { heartbeat 1s timeout 5s over wan }
crew ops "T14" x 1 { repairs b }
maintenance m "T15" { takes p every 30d for 1h }
use "other.nines" as other "T16"
service s "T17" {
  pool inner "T18" { c x 2 }
  needs p via k, q, v, f, b, roles, inner
}
`
	open := func(_, name string) (dsl.File, error) { return dsl.File{Name: name}, nil }
	formatted, list := dsl.Format("titles.nines", []byte(text))
	sys, _ := dsl.Load("titles.nines", formatted, dsl.Options{Open: open})
	if sys == nil || formatted == nil {
		t.Fatalf("%s\n%+v", formatted, list)
	}
	for i := 1; i <= 18; i++ {
		title := fmt.Sprint("T", i)
		if !strings.Contains(string(formatted), `"`+title+`"`) {
			t.Errorf("formatting loses %s", title)
		}
		hasTitle := func(n model.Node) bool { return n.Title == title }
		if isGroup := 4 <= i && i <= 11; isGroup && !slices.ContainsFunc(sys.Nodes, hasTitle) {
			t.Errorf("no node has the title %s", title)
		}
	}
}

// TestSlotNames checks that the maintenance inside a declaration names that declaration only once.
func TestSlotNames(t *testing.T) {
	const text = `component pod { fails every 30d repair 1h }
component db[2] { fails every 30d repair 1h maintenance every 30d for 1h }
service shop { runs pod x 2 needs any of db maintenance every 30d for 1h }`
	sys, _ := dsl.Load("slots.nines", []byte(text), dsl.Options{})
	var got []string
	for _, p := range sys.Parts {
		if p.Kind == model.PlannedWork {
			got = append(got, p.Name)
		}
	}
	if want := []string{"maintenance of db[1]", "maintenance of db[2]", "maintenance of shop"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
