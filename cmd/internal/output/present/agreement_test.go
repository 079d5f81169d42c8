package present

import (
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/report/listings"
	"nines/dsl"
	"nines/model"
)

// TestAgreementTolerance checks when a model that is down 1 % of the time gets a warning and a comment.
func TestAgreementTolerance(t *testing.T) {
	const file = "shop.nines"
	const text = "service shop { fails every 99h repair 1h }\n"
	compile := func(text []byte) *compiled.Model {
		m := compiled.Model{Paths: []string{file}, Texts: map[string][]byte{file: text}, Source: dsl.Parse(file, text)}
		return m.Compile(t.Context(), compiled.Variant{})
	}
	for observed, differs := range map[float64]bool{0.0083: true, 0.0084: false, 0.0124: false, 0.0126: true} {
		var a Agreement
		a.Rows = []listings.MeasuredRow{{Name: "shop", Decisive: true, Watched: model.Year, Observed: &observed}}
		checked := string(a.Check(t.Context(), []byte(text), compile, analyze.Options{}))
		hasWarning := len(a.Diagnostics) > 0
		hasComment := strings.Contains(checked, "shop was down for")
		if hasWarning != differs || hasComment != differs {
			t.Errorf("observed %g: got %v and\n%s", observed, a.Diagnostics, checked)
		}
	}
}
