package dsl

import (
	"slices"
	"strings"
	"testing"

	"nines/model"
)

// checkCode checks the first diagnostic with a code in each model. Its summary and help must contain the wanted words, and
// there must be none if those are "". No model may have another error.
func checkCode(t *testing.T, code, common string, table map[string]string) {
	t.Helper()
	for text, want := range table {
		_, list := Load("model.nines", []byte(common+"\n"+text), Options{})
		got := ""
		if i := slices.IndexFunc(list, func(d model.Diagnostic) bool { return d.Code == code }); i >= 0 {
			got = list[i].Summary + " " + list[i].Help
		}
		isOther := func(d model.Diagnostic) bool { return d.IsError() && d.Code != code }
		if (got == "") != (want == "") || !strings.Contains(got, want) || slices.ContainsFunc(list, isOther) {
			t.Errorf("%s: got %v, want %s with %q", text, list, code, want)
		}
	}
}

func TestPartsThatAreNeverUp(t *testing.T) {
	const parts = "component a { fails every 9d repair 1h }  component gone, gone2 { unavailability 100% }  domain lost { availability 0% }"
	checkCode(t, "E066", parts, map[string]string{
		"standby s { gone, a }":       "To count failovers",
		"standby s { a, gone }":       "",
		"standby s { a x 2 in lost }": "`lost` is never up",
		"standby s { a, gone, gone2 }  common cause 10% among gone, gone2":             "For a `common cause` in a standby",
		"system s = a or gone or gone2  common cause 10% among gone, gone2":            "",
		"system s = a or gone  shock every 1y hits a, gone each 50% repair 5h":         "To add a `shock`",
		"system s = a or gone  maintenance m { takes a, gone every 1w for 1h }":        "Unless the maintenance has `anyway`",
		"system s = a or gone  maintenance m { takes a, gone every 1w for 1h anyway }": "",
	})
	checkCode(t, "E096", parts, map[string]string{
		"service s { runs a  needs gone to start }": "To calculate the wait for a start",
	})
	checkCode(t, "E021", parts, map[string]string{"service s { needs any of (nowhere, a) }": "`nowhere`"})
}

func TestMostlyDown(t *testing.T) {
	const aging = "fails every weibull(shape 3, mean 1d) repair 2d"
	checkCode(t, "W124", "system s = a or b  component b { fails every 9h repair 1h }", map[string]string{
		"component a { fails every 2h repair 119m }":                        "",
		"component a { fails every 2h repair 2h }":                          "fails after 2h on average and takes 2h to recover. Check",
		"component a { fails every 3h detect 1h repair 2h }":                "takes 3h to recover",
		"component a { fails every 3m repair 1h }":                          "write `3mo` for months",
		"component a { hangs every 2h for 119m }":                           "",
		"component a { hangs every 2h for 3h }":                             "hangs after 2h on average, and stays hung for 3h",
		"component a { " + aging + " }":                                     "is down at least half",
		"component a { " + aging + "  maintenance every 1h for 1m renews }": "",
		"component a { " + aging + "  maintenance every 9d for 1m renews }": "is down at least half",
	})
}

func TestRenewalOfWholes(t *testing.T) {
	const parts = "component a { fails every weibull(shape 3, mean 9d) repair 1h }  service x { needs a }  service y { needs a }"
	checkCode(t, "E043", parts, map[string]string{
		"service s { runs a x 2  maintenance every 1d for 5m rolling renews }":         "",
		"service s { runs a x 2  maintenance every 1d for 5m renews }":                 "Name the components",
		"service s { needs a  maintenance every 1d for 5m rolling renews }":            "Name the components",
		"service s { runs any of (x, y)  maintenance every 1d for 5m rolling renews }": "takes x, y every",
	})
}

// A failure to start has no rate, so it takes no part in the comparison.
func TestCommonCauseComparesRates(t *testing.T) {
	checkCode(t, "E083", "system s = a or b  common cause 10% among a, b  component a { fails to start 1%  fails every 9d repair 1h }",
		map[string]string{
			"component b { fails every 10d repair 1h }":   "",
			"component b { fails every 9000d repair 1h }": "`a`",
		})
}

func TestToleranceWithoutRepairTime(t *testing.T) {
	checkCode(t, "N313", "component a { fails every 9d repair 1h }  component b { unavailability 1% }", map[string]string{
		"service s { needs a tolerates 1m }":                           "",
		"service s { needs b tolerates 1m }":                           "`b` has no repair time",
		"standby g { a, b  cold }  service s { needs g tolerates 1m }": "",
	})
}

func TestNoteOfAssumedRepairs(t *testing.T) {
	checkCode(t, "N342", "component a, b { availability 99% }", map[string]string{
		"system s = a or b":              "",
		"standby s { a x 2  switch 1m }": "no repair time for s.a, so",
		"standby s { a, b  switch 1m }":  "no repair time for a and b, so",
	})
}

func TestIgnoreCommentWithoutEffect(t *testing.T) {
	checkCode(t, "N311", "system s = a", map[string]string{
		"component a { fails every 2h repair 2h } # nines: ignore W124": "",
		"component a { fails every 9d repair 2h } # nines: ignore W124": "ignores W124 has no effect",
		"component a { fails every 9d repair 2h } # nines: ignore N313": "",
	})
}

// The corrected keyword is followed by a warning about the unused component, which does not count against the edit.
func TestFixAcceptsWarnings(t *testing.T) {
	const rest = " a { never fails }\nservice s { fails every 9d repair 1h }\n"
	if got, edits := Fix("model.nines", []byte("componet"+rest), Options{}); string(got) != "component"+rest || len(edits) != 1 {
		t.Errorf("got %v and\n%s", edits, got)
	}
}

func TestInvalidRequirementIsOnlyAWarning(t *testing.T) {
	sys, list := Load("model.nines", []byte("service s { fails every 9d repair 1h }\nrequire nowhere.availability >= 99%"), Options{})
	if sys == nil || len(list) != 1 || !list[0].IsError() || list[0].Severity != model.Warning {
		t.Errorf("got %v, want a model and one error with the severity of a warning", list)
	}
}
