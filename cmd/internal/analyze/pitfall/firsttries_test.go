package pitfall

import (
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/analytic"
)

// A step follows one message. The message with the code must quote the text help. Then old is replaced by text.
type step struct{ code, help, old, text string }

// messagesOf returns the system of a model, which may be nil, and the messages of the loader and of this package
// that are shown by default, or with --all.
func messagesOf(t *testing.T, text string, all bool) (*model.System, []model.Diagnostic) {
	m, notes := allNotes(t, text)
	if m.System == nil {
		return nil, m.Diagnostics
	}
	subject := Subject{System: m.System, Source: m.Source, Texts: m.Texts}
	list := slices.Concat(m.Diagnostics, SharedComponents(t.Context(), subject), notes)
	if all {
		return m.System, list
	}
	return m.System, summary.WorthActingOn(list, nil)
}

// TestFirstTries follows the messages for models that were written as a new user would, and checks that this leads to
// the value that the author meant. The values were calculated without nines.
func TestFirstTries(t *testing.T) {
	const mixture = "repair hyperexponential(70%: 2m, 30%: 1h)"
	for _, c := range []struct {
		file, target string
		measure      model.Measure // "" means the unavailability
		want         float64       // 0 if the value is not checked
		steps        []step
		needsAll     bool // the model is only too pessimistic, so its note is minor
	}{
		{file: "single-vps", target: "app", want: 0.0009323088122},
		{file: "rds-multi-az", target: "db", want: 5.916041248e-06},
		{file: "cache-fallback", target: "app", want: 0.0007006996},
		{file: "flaky-retry", target: "app", want: 0.0009643850429, steps: []step{
			{"E009", "`unavailability 4h/y`", "downtime 4h/y", "unavailability 4h/y"},
		}},
		{file: "night-pager", target: "app", want: 0.0004427262811, steps: []step{
			{"E009", mixture, "repair 2m 70% else 1h", mixture},
		}},
		{file: "capacity-n2", target: "web", want: 2.175474923e-09},
		{file: "rack-power", target: "cluster", want: 3.421134846e-06, steps: []step{
			{"E040", "add `never fails`", "{ needs tor", "{ never fails needs tor"},
			{"N352", "`tor[3]`", "component tor", "component tor[3]"},
		}},
		{file: "maintenance", target: "edge", want: 3.473142866e-07},
		{file: "slo-breach", target: "api", want: 0.0005134348793, steps: []step{
			{"E009", "`repair 10m + 30m`", "respond 10m repair 30m", "repair 10m + 30m"},
		}},
		{file: "microservices", target: "request", want: 0.003145349282, needsAll: true, steps: []step{
			{"N302", "`external config", "component config", "external config"},
		}},
		{file: "kafka-isr", target: "kafka", want: 3.248979028e-06},
		{file: "gpu-spares", target: "training", want: 0.2016163211},
		{file: "cassandra", target: "cassandra", want: 7.475e-05, steps: []step{
			{"E006", "`node x 3`", "node x 6  replicas 3", "node x 3"},
		}},
		{file: "raid6", target: "raid", measure: model.MTTDL, want: 1.429171616e+16},
		{file: "weibull-bearing", target: "motor", measure: model.MTTF, want: 89564076.84},
		{file: "base-station", target: "site", want: 7.499825389e-05},
		{file: "series", target: "S", want: 0.15355, steps: []step{
			{"E009", "`availability 0.9`", "reliability 0.9 ", "availability 0.9 "},
			{"E009", "`availability 0.95`", "reliability 0.95", "availability 0.95"},
			{"E009", "`availability 0.99`", "reliability 0.99", "availability 0.99"},
		}},
		{file: "bridge", target: "bridge", want: 0.02152},
		{file: "markov", steps: []step{{code: "E009", help: "Markov chain of states and transitions cannot be modeled"}}},
		{file: "cold-standby", target: "sys", measure: model.MTTF, want: 5.4e6, steps: []step{
			{"E021", "replace `repair never` with `no repair`", "repair never", "no repair"},
		}},

		{file: "zones-in-regions", target: "site", want: 1.08151e-8, steps: []step{
			{"N351", "`zone[4]`", "zone[2]", "zone[4]"},
		}},
		{file: "one-switch-for-all-racks", steps: []step{{"N352", "`external tor", "component tor", "external tor"}}},
		{file: "shock-ends-for-all", steps: []step{{"N353", "`repair fixed(30m)`", "repair 30m", "repair fixed(30m)"}}},
		{file: "one-gateway-for-both-paths", steps: []step{{code: "N304", help: "`component gateway[2]`"}}},
	} {
		t.Run(c.file, func(t *testing.T) {
			source, err := os.ReadFile("../../../../testdata/first/" + c.file + ".nines")
			if err != nil {
				t.Fatal(err)
			}
			text := string(source)
			sys, list := messagesOf(t, text, c.needsAll)
			for _, s := range c.steps {
				isMessage := func(d model.Diagnostic) bool { return d.Code == s.code && strings.Contains(d.Help, s.help) }
				if !slices.ContainsFunc(list, isMessage) {
					t.Fatalf("%s\nhas no %s with %s: %+v", text, s.code, s.help, list)
				}
				if s.old == "" {
					continue
				}
				text = strings.Replace(text, s.old, s.text, 1)
				if sys, list = messagesOf(t, text, c.needsAll); slices.ContainsFunc(list, isMessage) {
					t.Errorf("%s\nstill has %s", text, s.code)
				}
			}
			if c.want == 0 {
				return
			}
			if sys == nil {
				t.Fatalf("%s\n%+v", text, list)
			}
			measure := model.Unavailability
			if c.measure != "" {
				measure = c.measure
			}
			options := analytic.Options{Targets: []string{c.target}, Measures: []model.Measure{measure}, LongRun: c.measure == ""}
			results, _, err := analytic.Evaluate(t.Context(), sys, options)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := results[0].Find(measure); !(math.Abs(got.Value/c.want-1) < 0.002) {
				t.Errorf("got %g, want %g", got.Value, c.want)
			}
		})
	}
}

// TestArrayReadings checks that a note on an array gives the downtime of the model that its help leads to, and that
// arrays with only one natural reading get no note.
func TestArrayReadings(t *testing.T) {
	const (
		regions = "domain region[2] { availability 99.99% }\ncomponent vm { availability 99.9% }\n"
		tor     = "component tor { availability 99.9% }\ncomponent vm { availability 99.99% }\n"
		site    = "\nservice s { runs vm x 6 in zone }"
	)
	for _, c := range []struct{ text, old, meant string }{
		{regions + "domain zone[3] in region { availability 99% }" + site, "zone[3]", "zone[6]"},
		{tor + "domain zone[2] { availability 99.99% needs tor }" + site, "component tor", "component tor[2]"},
		{text: regions + "domain zone[4] in region { availability 99% }" + site},
		{text: regions + "domain zone[2] in region { availability 99% }\nservice s { runs vm x 2 in zone }"},
		{text: tor + "domain zone[2] in tor { availability 99.99% }" + site},
		{text: tor + "domain zone[2] { availability 99.99% needs tor }" + site + "\nservice other { needs tor }"},
	} {
		_, notes := misreadings(t, c.text)
		note := notes["N351"] + notes["N352"]
		if c.old == "" {
			if note != "" {
				t.Errorf("%s\ngets %s", c.text, note)
			}
			continue
		}
		sys, _ := messagesOf(t, strings.Replace(c.text, c.old, c.meant, 1), false)
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{})
		if err != nil {
			t.Fatal(err)
		}
		meant, _ := results[0].Find(model.Unavailability)
		if want := " is " + downtimeText(meant, sys.Targets[0]) + " per year"; !strings.Contains(note, want) {
			t.Errorf("%s\ngets %q, want %q", c.text, note, want)
		}
	}
}
