package ingest

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
)

// TestTargetsOutside lists the services that top does not need, or has alternatives to. b always needs a.
func TestTargetsOutside(t *testing.T) {
	const services = "service a { never fails }\nservice b { needs a }\nservice c { never fails }\n"
	for top, want := range map[string]string{
		"service top { needs b }":       "c",
		"service top { needs a, b, c }": "",
		"system top = all of (a, c)":    "b",
		"system top = any of (a, c)":    "a b c",
		"system top = 2 of (a, c)":      "b",
		"system top = 2 of (a, b, c)":   "a b c",
	} {
		sys, problems := dsl.Load("m", []byte(services+top), dsl.Options{})
		if sys == nil {
			t.Fatal(problems)
		}
		if got := slices.Sorted(slices.Values(targetsOutside(sys, "top"))); strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", top, got, want)
		}
	}
}
