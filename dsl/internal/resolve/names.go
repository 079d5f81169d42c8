package resolve

import (
	"strconv"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// SymbolNamedBy returns the symbol that the whole path of ref names. It returns nil if ref is nil, or if any segment of
// the path is not a declared name.
func (r *Resolver) SymbolNamedBy(ref *syntax.Ref) *symbols.Symbol {
	if ref == nil {
		return nil
	}
	return r.Here.LookupExact(ref.Path)
}

// IsSingleComponent reports whether ref, which may be nil, names a component that is not an array or a member of one.
// A path such as `zone.vm` is an array.
func (r *Resolver) IsSingleComponent(ref *syntax.Ref) bool {
	if ref == nil {
		return false
	}
	sym := r.Here.LookupExact(ref.Path)
	return sym != nil && sym.Kind == symbols.ComponentKind && !sym.IsArray &&
		!inspect.EndsWithIndex(ref) && !r.PassesThroughArray(ref)
}

// PassesThroughArray reports whether the path of ref leads through an array of domains without an index. For example,
// `region.db` then names one database in each region.
func (r *Resolver) PassesThroughArray(ref *syntax.Ref) bool {
	for i, sym := range r.Here.Follow(ref.Path) {
		if i < len(ref.Path)-1 && sym.IsArray && ref.Path[i].Index == nil {
			return true
		}
	}
	return false
}

// SingularRef returns a reference to "zone" if ref is "zones" and only the singular is declared. Otherwise it returns
// ref.
func (r *Resolver) SingularRef(ref *syntax.Ref) *syntax.Ref {
	name := ref.Path[0].Text
	singular, endsInS := strings.CutSuffix(name, "s")
	if len(ref.Path) > 1 || !endsInS {
		return ref
	}
	onlySingularDeclared := r.Here.Lookup(name) == nil && r.Here.Lookup(singular) != nil
	if !onlySingularDeclared {
		return ref
	}
	return &syntax.Ref{Span: ref.Span, Path: []syntax.Segment{{Span: ref.Path[0].Span, Text: singular}}}
}

// MemberName returns the name of the array member with the zero-based index i: MemberName("disk", 2) is "disk[3]".
func MemberName(array string, i int) string { return array + "[" + strconv.Itoa(i+1) + "]" }
