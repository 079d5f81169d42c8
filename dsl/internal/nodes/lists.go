package nodes

import (
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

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

// A ListEntry is one element of a list of components, such as the list after `hits` in a shock. It is either a whole
// service, system or group, or a single component.
type ListEntry struct {
	Whole *symbols.Symbol // nil for a single component
	Part  int             // the single component
}

// ListEntries returns symbols as the entries of a list of components. A standby of services is replaced by its members,
// in their declared order, and so is such a standby among those members. For example, a standby of the services east and
// west becomes east and west.
//
// ref is the reference that names the listed symbols. The result is nil after an error, such as a member that has no
// name.
func (b *Builder) ListEntries(listed []*symbols.Symbol, ref *syntax.Ref) []ListEntry {
	var entries []ListEntry
	seen := map[*symbols.Symbol]bool{} // Standbys can share members, or form a dependency cycle.
	for _, sym := range listed {
		var ok bool
		if entries, ok = b.appendEntries(entries, sym, ref, seen); !ok {
			return nil
		}
	}
	if entries == nil { // The standbys contain only each other. CheckCycles reports that.
		b.FailWithoutMessage()
	}
	return entries
}

// appendEntries appends the entries for sym, unless sym is in seen; see ListEntries. It adds each symbol that it visits
// to seen. It returns false after reporting an error at ref.
func (b *Builder) appendEntries(
	entries []ListEntry, sym *symbols.Symbol, ref *syntax.Ref, seen map[*symbols.Symbol]bool,
) ([]ListEntry, bool) {
	if seen[sym] {
		return entries, true
	}
	seen[sym] = true
	if sym.StackedMembers == nil {
		return append(entries, ListEntry{Whole: sym}), true
	}
	for _, node := range sym.StackedMembers {
		if node == model.None { // an invalid member, which has been reported
			continue
		}
		if n := &b.Sys.Nodes[node]; n.Kind == model.Leaf {
			entries = append(entries, ListEntry{Part: n.Part})
			continue
		}
		member := b.symbolOfNode(node)
		if member == nil {
			b.Report("E022", ref.Span,
				"Standby `%s` has a member that is an expression, but components are needed here.", sym.FullName).
				Related(b.DeclaredAt(sym)).
				Help("List the components, domains or groups by name.")
			return nil, false
		}
		var ok bool
		if entries, ok = b.appendEntries(entries, member, ref, seen); !ok {
			return nil, false
		}
	}
	// A standby with a `fails` clause has one more component, which represents these failures.
	for _, part := range sym.Members {
		if b.Sys.Parts[part].Kind == model.ServiceItself {
			entries = append(entries, ListEntry{Part: part})
		}
	}
	return entries, true
}

// symbolOfNode returns the service, system or group that is represented by node, or nil if there is none.
func (b *Builder) symbolOfNode(node int) *symbols.Symbol {
	for _, sym := range b.Symbols {
		if sym.Node == node || sym.OuterNode == node {
			return sym
		}
	}
	return nil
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
