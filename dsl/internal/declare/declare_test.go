package declare

import (
	"maps"
	"testing"

	"nines/dsl/internal/eval"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// newDeclarer returns a Declarer for a model that uses no other files.
func newDeclarer(text string) *Declarer {
	scope := symbols.NewScope(symbols.ParseFile("test.nines", []byte(text)))
	return New(resolve.New(eval.New(scope, nil, nil, nil), &model.System{}, nil))
}

// TestOverridesOfCopies checks that each copy of a domain has its own params, and which override each of them gets.
func TestOverridesOfCopies(t *testing.T) {
	dc := newDeclarer(`
domain zone[3] { param pods = 1 }
set zone.pods = 2
scenario "large" { zone[2].pods = 3  zone[3].pods = 3 }`)
	dc.DeclareModel("large", map[string]string{"zone[3].pods": "4"})
	dc.SetParams()
	got := map[string]float64{}
	for _, p := range dc.Sys.Params {
		got[p.Name] = p.Value
	}
	want := map[string]float64{"zone[1].pods": 2, "zone[2].pods": 3, "zone[3].pods": 4}
	if dc.HasErrors() || !maps.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, dc.SortedDiagnostics(), want)
	}
}

// TestClassifyComponents checks that the use of a component decides whether it is a template or a failure domain.
func TestClassifyComponents(t *testing.T) {
	dc := newDeclarer(`
component rack { availability 99% }
component pod { availability 99% }
component db { availability 99% }
service shop { runs pod x 2 in rack  needs db, 1 of db x 2 }`)
	dc.DeclareModel("", nil)
	dc.ClassifyComponents()
	for _, name := range []string{"rack", "pod", "db"} {
		sym := dc.Root.Lookup(name)
		if sym.IsTemplate() != (name == "pod") || (sym.Kind == symbols.DomainKind) != (name == "rack") {
			t.Errorf("%s is a %s, and IsTemplate is %v", name, sym.Kind, sym.IsTemplate())
		}
	}
}

// The limits on copied statements and on references are decided from both sides without the work that they prevent.
func TestCountedLimits(t *testing.T) {
	for name, test := range map[string]struct {
		limit int
		count func(dc *Declarer, n int) bool
	}{
		"statements": {300_000, func(dc *Declarer, n int) bool {
			return dc.countCopiedStatements(&symbols.Symbol{Name: &syntax.Name{}}, n, 0)
		}},
		"references": {10_000_000, func(dc *Declarer, n int) bool { return dc.CountListItems(n, &syntax.String{}) }},
	} {
		dc := newDeclarer("")
		if !test.count(dc, test.limit) || dc.HasErrors() || test.count(dc, 1) || !dc.HasErrors() {
			t.Errorf("the limit on %s is not %d", name, test.limit)
		}
	}
}
