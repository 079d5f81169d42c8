package nodes

import (
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// NeedsRepairer reports whether p has a failure mode that a person must repair.
func NeedsRepairer(p *model.Part) bool {
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.NeedsRepairer() })
}

// PartsOf returns the parts that ref names. These can be the members of an array, group or service, or all replicas of
// a component. A standby of services represents the parts of those services. It returns nil after an error.
func (b *Builder) PartsOf(ref *syntax.Ref) []int {
	r := b.Resolve(ref)
	switch {
	case r == nil:
		return nil
	case r.NamesParts():
		return b.ListParts(r, ref)
	}
	var parts []int
	for _, entry := range b.ListEntries(r.All, ref) {
		sym := entry.Whole
		if sym == nil {
			b.CountListItems(1, ref)
			parts = append(parts, entry.Part)
			continue
		}
		members := sym.Members
		if sym.Kind == symbols.ServiceKind {
			_, members = b.runBy(sym)
		}
		if len(members) == 0 {
			b.ReportNoParts(ref, r.Symbol, sym)
			return nil
		}
		b.CountListItems(len(members), ref) // count the list toward the limit on the size of the model
		parts = append(parts, members...)
	}
	return parts
}

// ReportNoParts reports that ref cannot be used as a list of components. The argument named is the symbol that ref
// names, and empty is the symbol that has no components. They differ if empty is one instance of named, or if named is
// a standby and empty is one of its members.
func (b *Builder) ReportNoParts(ref *syntax.Ref, named, empty *symbols.Symbol) {
	isComposite := empty.Kind == symbols.SystemKind || empty.Kind == symbols.LetKind || empty.Kind == symbols.ServiceKind
	if !isComposite && b.HasErrors() { // A group is empty if its members have an error.
		b.FailWithoutMessage()
		return
	}
	subject := "`" + inspect.RefText(ref) + "`"
	if empty.Decl != named.Decl {
		subject = "`" + empty.FullName + "`, a member of " + subject + ","
	}
	b.Report("E022", ref.Span,
		"%s is a %s with no components of its own, but components are needed here.", subject, empty.Kind).
		Related(b.DeclaredAt(empty)).
		Help("List the components, domains or groups by name.")
}
