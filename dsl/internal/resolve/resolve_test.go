package resolve_test

import (
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
)

const declarations = `
param n = 2
component pod { availability 99% }
service web { runs pod x 2 }
domain zone[2] { component disk[2] { availability 99% } }
`

// TestResolve checks which parts each form of reference names.
func TestResolve(t *testing.T) {
	for ref, want := range map[string]string{
		"zone[n]":         "series(zone[2])",
		"zone[2].disk[1]": "series(zone[2].disk[1])",
		"zone[2].disk":    "series(zone[2].disk[1] zone[2].disk[2])",
		"zone.disk":       "series(zone[1].disk[1] zone[1].disk[2] zone[2].disk[1] zone[2].disk[2])",
		"web.pod":         "series(web.pod[1] web.pod[2])",
		"web.pod[2]":      "series(web.pod[2])",
	} {
		sys := dsltest.Load(t, "system s = series("+ref+")"+declarations, dsl.Options{})
		if got := dsltest.DescribeNode(sys, sys.Targets[0].Node); got != want {
			t.Errorf("%s: got %s, want %s", ref, got, want)
		}
	}
}

// TestInvalidReferences checks that a reference that names no part or node gets exactly one error.
func TestInvalidReferences(t *testing.T) {
	for ref, want := range map[string]string{
		"zone[1].pod":  "E021",
		"web.disk":     "E021",
		"n":            "E022",
		"web[1]":       "E024",
		"zone.disk[1]": "E024",
		"zone[3]":      "E025",
	} {
		if got := dsltest.ErrorCodes("system s = series(" + ref + ")" + declarations); got != want {
			t.Errorf("%s: got the errors %q, want %s", ref, got, want)
		}
	}
}
