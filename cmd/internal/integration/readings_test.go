package integration_test

import (
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"

	"nines/cmd"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/modeltest"
)

const readingParts = `
component sensor { fails every 50y inspected every 1y repair 8h }
component stripe { fails every 30d repair 1h }
component adyen  { fails every 5d repair 3h }
component san    { fails every 1y repair 6h }
component spare  { fails every 1y repair 6h }
component host   { fails every 60d repair 1h }
component other  { fails every 60d repair 1h }
`

// TestReadings checks the notes on ambiguous groups. A note must give the downtime of the model as written, the
// downtime of the other model, and the text that turns one into the other.
func TestReadings(t *testing.T) {
	tried := map[string]bool{}
	for _, c := range []struct{ code, text, other, help string }{
		{"N303", "service s { runs 2 of sensor x 3 }", "service s { needs 2 of sensor x 3 }", "`needs 2 of sensor x 3`"},
		{"N303", "component pt { fails silent at 1e-6/h detect every 1y repair 8h } service s { runs 2 of pt x 3 common cause 5% }",
			"component pt { fails silent at 1e-6/h detect every 1y repair 8h } service s { needs 2 of pt x 3 common cause 5% }", "`needs 2 of pt x 3`"},
		{"N303", "service s { runs sensor x 3 }", "service s { needs 1 of sensor x 3 }", "`needs 1 of sensor x 3`"},
		{"N303", "service s { runs sensor x 3 retry 1 }", "service s { needs 1 of sensor x 3 }", "`needs 1 of sensor x 3`"},
		{"N303", "service s { runs any of (sensor, host) }", "service s { needs any of (sensor, host) }", "`needs any of (sensor, host)`"},
		{"N304", "service a { needs host, san } service b { needs other, san } system s = any of (a, b)",
			"service a { needs host } service b { needs other } system s = any of (a, b)", "`san[1]` in the first"},
		{"N304", "system s = (host and san) or (other and san)", "system s = host or other", "shared by the members of this group."},
		{"N304", "component lun[1] { fails every 9d repair 9h } system s = (host and lun[1]) or (other and lun[1])",
			"system s = host or other", "replace `lun[1]` with"},
		{"N305", "standby p { stripe, adyen detect 10s switch 5m } system s = p", "standby p { stripe, adyen detect 10s switch 5m returns } system s = p", "`returns`"},
		{"N302", "service t { runs host needs san } service s { runs 1 of t x 2 }", "service t { runs host needs san } service s { runs 1 of t x 2 } service u { needs san }", "`external san { ... }`"},
		{"N302", "service d { needs san } service t { runs host needs d } service s { runs 1 of t x 2 }",
			"service d { needs san } service t { runs host needs d } service s { runs 1 of t x 2 } system shared = d", "`system shared = d`"},
		{"", "service s { runs 2 of host x 3 }", "", ""},
		{"", "service a { needs host, san } service b { needs other, spare } system s = any of (a, b)", "", ""},
		{"", "standby p { host x 2 detect 10s switch 5m } system s = p", "", ""},
	} {
		if tried[c.code] && !modeltest.Long() {
			continue
		}
		tried[c.code] = true
		down, notes := ambiguityNotes(t, "eval", c.text)
		if _, checked := ambiguityNotes(t, "check", c.text); !slices.Equal(notes, checked) {
			t.Errorf("%s: eval notes %v, check %v", c.text, notes, checked)
		}
		if c.code == "" {
			if len(notes) > 0 {
				t.Errorf("%s: %v", c.text, notes)
			}
			continue
		}
		other, _ := ambiguityNotes(t, "eval", c.other)
		if len(notes) != 1 || !strings.HasPrefix(notes[0], c.code) ||
			!strings.Contains(notes[0], other+" per year, not "+down+".") || !strings.Contains(notes[0], c.help) {
			t.Errorf("%s: %v, want %s with %s and %s", c.text, notes, c.code, down, other)
		}
	}
}

// ambiguityNotes runs a command on a fixed set of components (readingParts) followed by text, and fails the test
// unless it succeeds. It returns the formatted yearly downtime of the service named s, and the code, summary and help
// of each note whose code starts with N3.
func ambiguityNotes(t *testing.T, command, text string) (down string, notes []string) {
	t.Helper()
	var out strings.Builder
	code := cmd.Run([]string{command, "-", "--format", "json"}, strings.NewReader(readingParts+text), &out, io.Discard)
	if code != 0 {
		t.Fatalf("%s: exit %d", text, code)
	}
	var result struct {
		Results []struct {
			Name     string
			Measures map[model.Measure]struct{ Value float64 }
		}
		Diagnostics []struct{ Code, Summary, Help string }
	}
	if err := json.Unmarshal([]byte(out.String()), &result); err != nil {
		t.Fatal(err)
	}
	for _, r := range result.Results {
		if r.Name == "s" {
			down = quantity.Duration(r.Measures[model.Unavailability].Value * model.Year)
		}
	}
	for _, d := range result.Diagnostics {
		if strings.HasPrefix(d.Code, "N3") {
			notes = append(notes, d.Code+" "+d.Summary+" "+d.Help)
		}
	}
	return down, notes
}
