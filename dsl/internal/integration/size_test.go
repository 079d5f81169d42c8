package integration

import (
	"fmt"
	"strings"
	"testing"

	"nines/dsl/internal/dsltest"
)

// nestedDomains returns a model with a component inside the given number of nested domains.
func nestedDomains(levels int) string {
	var text strings.Builder
	for i := range levels {
		fmt.Fprintf(&text, "domain d%d { fails every 1y repair 1h\n", i)
	}
	text.WriteString("component c { fails every 30d repair 1h }\nservice s { needs c }\n")
	return text.String() + strings.Repeat("}\n", levels)
}

// TestLimits checks that a model at a limit loads, and that a model just past it gets exactly one error.
func TestLimits(t *testing.T) {
	const parts = "component a { fails every 30d repair 1h }\n"
	for _, c := range []struct {
		name, code string
		limit      int
		model      func(n int) string
	}{
		{name: "domains", code: "E045", limit: 15, model: nestedDomains},
		{name: "brackets", code: "E005", limit: 200, model: func(n int) string {
			return parts + "system s = " + strings.Repeat("series(", n) + "a" + strings.Repeat(")", n)
		}},
		{name: "brackets in a domain", code: "E005", limit: 199, model: func(n int) string {
			nested := strings.Repeat("series(", n) + "a" + strings.Repeat(")", n)
			return parts + "domain d {\nsystem s = " + nested + "\nsystem u = a\n}\nsystem v = a"
		}},
		{name: "fallbacks", code: "E013", limit: 200, model: func(n int) string {
			return parts + "system s = a" + strings.Repeat(" else a", n)
		}},
		{name: "bytes in a name", code: "E004", limit: 256, model: func(n int) string {
			return "service " + strings.Repeat("s", n) + " { fails every 1y repair 1h }"
		}},
		{name: "bytes in a number", code: "E004", limit: 256, model: func(n int) string {
			return parts + "system s = a\nparam p = 1." + strings.Repeat("0", n-2)
		}},
		{name: "bytes in a text", code: "E004", limit: 16384, model: func(n int) string {
			return parts + "system s = a\nmodel \"" + strings.Repeat("t", n-2) + `"`
		}},
		{name: "live bad deploys", code: "E048", limit: 1000, model: func(n int) string {
			return fmt.Sprintf("service s { deploys %d/s bad 100%% detect 0.5s rollback 0.5s }", n)
		}},
	} {
		for n, want := range map[int]string{c.limit: "", c.limit + 1: c.code} {
			if got := dsltest.ErrorCodes(c.model(n)); got != want {
				t.Errorf("%d %s: got the errors %q, want %q", n, c.name, got, want)
			}
		}
	}
	for levels, want := range map[int]string{199: "E045", 201: "E045 E005", 1000: "E045 E005"} {
		if got := dsltest.ErrorCodes(nestedDomains(levels)); got != want {
			t.Errorf("%d domains: got the errors %q, want %q", levels, got, want)
		}
	}
}
