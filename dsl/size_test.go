package dsl

import (
	"fmt"
	"strings"
	"testing"

	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model/modeltest"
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
			if got := errorCodes(c.model(n)); got != want {
				t.Errorf("%d %s: got the errors %q, want %q", n, c.name, got, want)
			}
		}
	}
	for levels, want := range map[int]string{199: "E045", 201: "E045 E005", 1000: "E045 E005"} {
		if got := errorCodes(nestedDomains(levels)); got != want {
			t.Errorf("%d domains: got the errors %q, want %q", levels, got, want)
		}
	}
}

// errorCodes returns the codes of the errors of a model, separated by spaces.
func errorCodes(text string) string {
	_, diagnostics := Load("model", []byte(text), Options{})
	var codes []string
	for _, d := range diagnostics {
		if d.Code[0] == 'E' {
			codes = append(codes, d.Code)
		}
	}
	return strings.Join(codes, " ")
}

// The limit on parts is decided from both sides without creating any.
func TestPartsAreCountedFirst(t *testing.T) {
	const cells = "component c { fails every 30d repair 1h }\nservice shop { runs cell x 10 }\n"
	for text, isRefused := range map[string]bool{
		cells + "service cell { runs c x 99999 }":                     false, // each copy of cell is a domain too
		cells + "service cell { runs c x 100000 }":                    true,
		"domain d[10] { component c[99999] { availability 99% } }":    false,
		"domain d[10] { component c[100000] { availability 99% } }":   true,
		"domain d[9999] { component c[999999] { availability 99% } }": true,
	} {
		src := Parse("model", []byte(text))
		b := newBuilder(src, Options{})
		b.declare.DeclareAll(b.Root, b.declare.Desugar(src.main.File, ""), nil)
		b.declare.ClassifyComponents()
		b.declare.CheckSize()
		if b.declare.Refused != isRefused {
			t.Errorf("%s: refused is %v", text, b.declare.Refused)
		}
		if b = newBuilder(src, Options{}); isRefused && (!b.compile(Options{}) || len(b.Sys.Parts) > 0 || !b.HasErrors()) {
			t.Errorf("%s: %d parts were created, and errors are %v", text, len(b.Sys.Parts), b.HasErrors())
		}
	}
}

// The limits on copied statements and on references are decided from both sides without the work that they prevent.
func TestCountedLimits(t *testing.T) {
	for name, test := range map[string]struct {
		limit int
		count func(b *builder, n int) bool
	}{
		"statements": {300_000, func(b *builder, n int) bool {
			return b.declare.CountCopiedStatements(&symbols.Symbol{Name: &syntax.Name{}}, n, 0)
		}},
		"references": {10_000_000, func(b *builder, n int) bool { return b.CountListItems(n, &syntax.String{}) }},
	} {
		b := newBuilder(Parse("model", nil), Options{})
		if !test.count(b, test.limit) || b.HasErrors() || test.count(b, 1) || !b.HasErrors() {
			t.Errorf("the limit on %s is not %d", name, test.limit)
		}
	}
}

func TestLimitOnSamples(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `service s { fails every 1y repair empirical("repairs.txt") }`
	for samples, wantError := range map[int]bool{1_000_000: false, 1_000_001: true} {
		open := func(_, name string) (File, error) {
			return File{Name: name, Text: []byte(strings.Repeat("1h\n", samples))}, nil
		}
		sys, diagnostics := Load("model", []byte(text), Options{Open: open})
		if (sys == nil) != wantError || strings.Contains(fmt.Sprint(diagnostics), "more than 1000000 values") != wantError {
			t.Errorf("%d samples: %v", samples, diagnostics)
		}
	}
}
