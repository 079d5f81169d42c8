package symbols

import (
	"strings"
	"testing"

	"nines/dsl/syntax"
)

// declare adds a symbol with a namespace of its own to in, and returns that namespace.
func declare(in *Namespace, kind Kind, name string) *Namespace {
	sym := &Symbol{Kind: kind, Name: &syntax.Name{Text: name}, Space: in, Usage: &Usage{}}
	sym.Contents = []*Namespace{{Parent: in, Owner: sym}}
	if in.Names == nil {
		in.Names = map[string]int{}
	}
	in.Names[name] = len(in.Symbols)
	in.Symbols = append(in.Symbols, sym)
	return sym.Contents[0]
}

// TestLookup checks that a domain sees the names around it unless it hides them, and that a used file does not.
func TestLookup(t *testing.T) {
	top := NewScope(ParseFile("main.nines", nil)).Here
	dns := declare(top, ComponentKind, "dns").Owner
	outerDB := declare(top, ComponentKind, "db").Owner
	zone := declare(top, DomainKind, "zone")
	innerDB := declare(zone, ComponentKind, "db").Owner
	used := declare(top, UseKind, "pay")
	used.Source = ParseFile("pay.nines", nil)

	if zone.Lookup("dns") != dns {
		t.Error("the domain does not see an outer name")
	}
	if zone.Lookup("db") != innerDB || top.Lookup("db") != outerDB {
		t.Error("db does not mean the innermost declaration")
	}
	if used.Lookup("dns") != nil {
		t.Error("the used file sees a name of the main file")
	}
}

// TestHelpForUndeclaredNames checks what Find suggests in place of a name that is not visible.
func TestHelpForUndeclaredNames(t *testing.T) {
	for _, c := range []struct {
		name   string
		wanted Kind
		help   string
	}{
		{name: "db", wanted: ComponentKind, help: "`region.db`"},
		{name: "regoin", wanted: DomainKind, help: "the domain `region`"},
		{name: "pods-1", wanted: ParamKind, help: "`pods - 1`"},
		{name: "three", wanted: ParamKind, help: "`3`"},
	} {
		s := NewScope(ParseFile("main.nines", nil))
		declare(s.Here, ParamKind, "pods")
		declare(declare(s.Here, DomainKind, "region"), ComponentKind, "db")
		found := s.Find(c.name, syntax.Span{}, c.wanted)
		list := s.SortedDiagnostics()
		if found != nil || len(list) != 1 || !strings.Contains(list[0].Help, c.help) {
			t.Errorf("%s: got %+v, want one error that suggests %s", c.name, list, c.help)
		}
	}
}
