package summary_test

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

// load compiles the text of a model, and stops the test if it has errors.
func load(t *testing.T, text string) *model.System {
	t.Helper()
	sys, diagnostics := dsl.Load("test.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%s\n%v", text, diagnostics)
	}
	return sys
}

// TestChoose checks which services get the headline, and which one is shown where only one can be.
func TestChoose(t *testing.T) {
	const parts = "component x { fails every 30d repair 1h }\ncomponent y { fails every 9d repair 1h loses data }\n"
	for _, c := range []struct{ name, text, selected, want, first string }{
		{"the top service", "service a { needs x }\nservice b { needs a, y }", "", "b", "b"},
		{"declared first", "service b { needs a, y }\nservice a { needs x }", "", "b", "b"},
		{"a soft dependency", "service a { needs x }\nservice b { needs y uses a }", "", "b", "b"},
		{"systems before services", "service a { needs x }\nsystem s = series(a, y)\nrequire a.nines >= 2", "", "s", "s"},
		{"a service above a system", "system s = x\nservice a { needs s, y }\nslo s 9%", "", "a", "a"},
		{"a service beside a system", "system s = x\nservice a { needs y }", "", "s a", "s"},
		{"a limit below the top", "service a { needs x }\nservice b { needs a }\nrequire a.mttf >= 1d", "", "b", "b"},
		{"an SLO outside the systems", "service a { needs x }\nsystem s = any of y x 2\nrequire a.nines >= 2", "", "a", "a"},
		{"the one with an SLO", "service a { needs x }\nservice b { needs y }\nslo b 99%", "", "b", "b"},
		{"an SLO below the top", "service a { needs x }\nservice b { needs a, y }\nslo a 99%", "", "a", "a"},
		{"a comparison", "service a { needs x }\nservice b { needs y }", "", "a b", "a"},
		{"several SLOs", "service c { needs x }\nservice a { needs x }\nservice b { needs y }\nslo a 9%\nslo b 9%", "", "c a b", "a"},
		{"a cycle", "service a { needs x, b }\nservice b { needs y, a }", "", "a b", "a"},
		{"above a cycle", "service top { needs a }\nservice a { needs x, b }\nservice b { needs y, a }", "", "top", "top"},
		{"a store without its views", "store s { y x 3 read 2 write 2 }\nrequire s.read.availability >= 9%", "", "s", "s"},
		{"long outages", "service a { needs x }\nservice b { needs y }\nrequire b.downtime <= 1h/y counting outages over 5m", "", "b", "b"},
		{"selected", "service a { needs x }\nservice b { needs a, y }", "b a", "a b", "a"},
	} {
		sys := load(t, parts+c.text)
		selected := strings.Fields(c.selected)
		if got := strings.Join(judge.Choose(sys, selected), " "); got != c.want {
			t.Errorf("%s: Choose gives %q, want %q", c.name, got, c.want)
		}
		if got := summary.NewStory(sys, selected, nil, nil).Lead; got != c.first {
			t.Errorf("%s: First gives %q, want %q", c.name, got, c.first)
		}
	}
}

// TestLines evaluates small models and checks that their summaries have the expected headline and lines. The numbers
// follow from closed formulas: a component that is up for 99 h and down for 1 h is 99 % available, and one that is
// never repaired survives the time t with the probability exp(-t/MTTF).
func TestLines(t *testing.T) {
	for _, c := range []struct {
		text string
		want []string
	}{
		{"component a { fails every 99h repair 1h }\nservice s { needs a }", []string{
			"s: 99.00 % available, 2.00 nines",
			"Time to failure: 4.12 d on average (MTTF)",
			"Downtime: 3.65 d per year",
			"Outages: 87.6 per year, 1 h each on average",
		}},
		{"component a { fails every 2e7y repair 20m }\nservice s { needs a }", []string{
			"s: 99.999999999809 % available, 11.72 nines",
			"Time to failure: 20.0 million y on average (MTTF)",
			"Outages: one every 20.0 million y, 20 min each on average",
		}},
		{"mission 100h\ncomponent a { fails every 1000h }\nservice s { needs a }", []string{
			"s: 90.48 % chance of surviving the 100 h mission",
			"Downtime: no yearly value, because nothing is repaired",
		}},
		{"component a { fails every 10y }\ncomponent b { fails every 99h repair 1h }\nsystem s = parallel(a, b)", []string{
			"s: 99.00 % available, 2.00 nines",
			": (yearly values assume that unrepaired components are dead)",
		}},
		{"component a { availability 99% }\ncomponent b { fails every 99h repair 1h }\nservice s { needs a, b }", []string{
			"Time to failure: unknown (add a `repair` time to a)",
			"Outages: at least 86.7 per year (not counting a)",
		}},
		{"component a { availability 100% }\nservice s { needs a }", []string{
			"s: 100 % available",
			"Time to failure: never, because nothing in the model can take it down",
		}},
		{"component a { fails every 99h repair 1h errors 1% }\nservice s { needs a }", []string{
			": (random errors add downtime but are not outages)",
		}},
	} {
		sys := load(t, c.text)
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{})
		if err != nil {
			t.Fatal(err)
		}
		s := summary.Of(summary.Describe(sys, results[0]), summary.Options{})
		got := []string{s.Headline()}
		for _, line := range s.Lines {
			got = append(got, line.Label+": "+strings.Join(line.Text, " "))
			for _, definition := range line.Definitions {
				got = append(got, ": "+definition)
			}
		}
		for _, line := range c.want {
			if !slices.Contains(got, line) {
				t.Errorf("%s\nlacks the line %q in\n%s", c.text, line, strings.Join(got, "\n"))
			}
		}
	}
}

// TestErrorBudget checks the wording of the error budget for exact, approximate and simulated downtime.
func TestErrorBudget(t *testing.T) {
	downtime := func(method model.Method, low, value, high float64) model.Value {
		return model.Value{Measure: model.Downtime, Method: method, Bounded: low < high, Low: low, Value: value, High: high}
	}
	for _, c := range []struct {
		value model.Value
		want  string
	}{
		{downtime(model.Exact, 500, 500, 500), "uses 50 % of budget"},
		{downtime(model.Exact, 998, 998, 998), "uses over 99 % of budget"},
		{downtime(model.Exact, 1000, 1000, 1000), "uses 100 % of budget"},
		{downtime(model.Exact, 1120, 1120, 1120), "2 min a year over budget"},
		{downtime(model.Approximate, 490, 500, 510), "uses 50 % of budget"},
		{downtime(model.Approximate, 200, 500, 800), "uses 20 – 80 % of budget"},
		{downtime(model.Simulated, 485, 500, 515), "uses 50 % of budget"},
		{downtime(model.Simulated, 460, 500, 540), "uses 50 ± 4 % of budget"},
		{downtime(model.Simulated, 900, 990, 1080), ""},
	} {
		if got, _ := summary.ErrorBudget(c.value, 1000); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.value, got, c.want)
		}
	}
}

// Notes are grouped and ranked by their codes and by the kind of their values, whatever their wording is.
func TestNotes(t *testing.T) {
	shown := func(service string, v model.Value) summary.Shown {
		v.Measure = model.MTTF
		v.Method = model.Approximate
		v.Value = 150
		v.Note = "any words"
		return summary.Shown{Service: service, Value: v}
	}
	notes := summary.ValueNotes([]summary.Shown{
		shown("a", model.Value{Bounded: true, Low: 100, High: 200}),
		shown("b", model.Value{Bounded: true, Low: 100, High: 200}),
		shown("c", model.Value{Bounded: true, Low: 100, High: 200, Estimated: true}),
		shown("d", model.Value{Bounded: true, Low: 100, High: 200, Simplified: true}),
		shown("certain", model.Value{Bounded: true, Low: 149.9999, High: 150.0001}),
	})
	notes = append(notes,
		model.Diagnostic{Code: "N201"},
		model.Diagnostic{Code: "N302", Summary: "first"},
		model.Diagnostic{Code: "N302", Summary: "second"},
		model.Diagnostic{Code: "N232"},
	)
	var codes []string
	for _, note := range summary.Ranked(notes) {
		codes = append(codes, note.Code)
	}
	if got, want := strings.Join(codes, " "), "N232 N302 N201 N228 N229 N230 N302"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if text := notes[0].Summary; !strings.Contains(text, "of a and b") || strings.Contains(text, "certain") {
		t.Errorf("got the note %q", text)
	}
}
