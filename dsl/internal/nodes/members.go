package nodes

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// This file turns what was written into members, for expressions, `runs` and every kind of group.

// anyMembers takes the place of a kind of group where the members do not have to be components.
const anyMembers symbols.Kind = ""

// buildMembers returns a new list with the node of each member of m. Unless group is anyMembers, they must be components,
// and the nodes are leaves. The list is incomplete after an error.
//
//	pod x 3        the new replicas
//	disk, zone.vm  the elements of the array
//	raft           the members of the declared group
//	(a, b)         the members that each entry supplies
func (b *Builder) buildMembers(m *syntax.Members, group symbols.Kind) []int {
	switch {
	case m.List != nil && m.Word == "any":
		b.warnRepeatedAlternatives(m)
		return b.buildEntries(m.List, group)
	case m.List != nil:
		b.warnRepeated(m.List)
		return b.buildEntries(m.List, group)
	case b.CreatesReplicas[m]:
		return b.parts.LeavesOf(b.ReplicasOf(m), m)
	}
	r := b.Resolve(m.Part)
	if r == nil || !b.checkMemberKind(r, m.Part, group) {
		return nil
	}
	mayBeSingle := (group == symbols.ServiceKind || group == symbols.CacheKind) && !inspect.HasCount(m)
	if r.IsMultiple || mayBeSingle {
		return slices.Clone(b.nodesOf(r, m.Part))
	}
	if declared := groupMembers(r.Symbol.Decl); declared != nil && b.namedAlone(m) != nil {
		defer b.EnterNamespace(r.Symbol.Space)()
		return b.buildMembers(declared, r.Symbol.Kind)
	}
	b.reportNotArray(r, m)
	return nil
}

// buildEntries returns the members that the entries of a list supply; see buildMembers. An expression is one member.
// The parser decides where `pod x 3` is an expression that needs all three.
func (b *Builder) buildEntries(list []syntax.Expr, group symbols.Kind) []int {
	var nodes []int
	for _, entry := range list {
		m, _ := entry.(*syntax.Members)
		ref, isName := inspect.Unparen(entry).(*syntax.Ref)
		_, isEnclosed := entry.(*syntax.ParenExpr)
		takesExpressions := group == anyMembers
		switch {
		case b.CreatesReplicas[m] && !(takesExpressions && inspect.HasCount(m)):
			nodes = append(nodes, b.buildMembers(m, group)...)
		case isName && !(takesExpressions && isEnclosed):
			if r := b.Resolve(ref); r != nil && b.checkMemberKind(r, ref, group) {
				nodes = append(nodes, b.nodesOf(r, ref)...)
			}
		case takesExpressions:
			nodes = append(nodes, b.buildChild(entry))
			b.CountListItems(1, entry)
		default:
			b.Report("E026", entry.Extent(), "This is an expression, but %s must be components.", group.MemberPhrase()).
				Help("Move the expression to a service or system, such as `system NAME = 2 of (a, b, series(c, d))`.")
		}
	}
	return nodes
}

// buildComponents returns the leaves of m, the members of the group or service sym, and adds their parts to sym.Members.
func (b *Builder) buildComponents(sym *symbols.Symbol, m *syntax.Members) []int {
	leaves := b.buildMembers(m, sym.Kind)
	for _, leaf := range leaves {
		sym.Members = append(sym.Members, b.Sys.Nodes[leaf].Part)
	}
	return leaves
}

// ReplicasOf returns the parts that m, such as `pod x 3`, has created. It returns nil after an error.
func (b *Builder) ReplicasOf(m *syntax.Members) []int {
	replicas, made := b.parts.ReplicaParts[parts.ReplicaKey{Members: m, In: b.Here}]
	if !made { // the reason has been reported
		b.FailWithoutMessage()
		return nil
	}
	return b.ListParts(&resolve.Referent{PartRanges: []symbols.PartRange{replicas}}, m)
}

// isBareReplicas reports whether m creates replicas and does not say how many must be up, as in `pod x 3`.
func (b *Builder) isBareReplicas(m *syntax.Members) bool {
	return b.CreatesReplicas[m] && !inspect.HasCount(m)
}

// nodesOf returns the nodes of r, the result of resolving ref. For parts, these are their leaves. A nil r gives nil.
func (b *Builder) nodesOf(r *resolve.Referent, ref *syntax.Ref) []int {
	switch {
	case r == nil:
		return nil
	case r.NamesParts():
		return b.parts.LeavesOf(b.ListParts(r, ref), ref)
	}
	b.parts.CheckNotCache(r, ref)
	if !b.CountListItems(len(r.Nodes), ref) { // the model has become too large
		return nil
	}
	return r.Nodes
}

// memberExpressions returns the names and expressions that supply the members of m. For `pod x 3`, that is `pod`.
func memberExpressions(m *syntax.Members) []syntax.Expr {
	if m.Part != nil {
		return []syntax.Expr{m.Part}
	}
	list := slices.Clone(m.List)
	for i, entry := range list {
		if replicas, ok := entry.(*syntax.Members); ok && replicas.Part != nil && !inspect.HasCount(replicas) {
			list[i] = replicas.Part
		}
	}
	return list
}

// checkMemberKind reports whether ref, which resolved to r, can supply members to the given kind of group. If not, it
// reports an error.
func (b *Builder) checkMemberKind(r *resolve.Referent, ref *syntax.Ref, group symbols.Kind) bool {
	if group == anyMembers || r.NamesParts() && r.Symbol.Kind != symbols.DomainKind {
		return true
	}
	d := b.Report("E026", ref.Span,
		"`%s` is a %s, but %s must be components.", inspect.RefText(ref), r.Symbol.Kind, group.MemberPhrase()).
		Related(b.DeclaredAt(r.Symbol))
	if r.Symbol.Kind == symbols.DomainKind {
		d.Help("Place components in the domain instead, such as `pod x 3 in %s`.", r.Symbol.Name.Text)
	} else {
		d.Help("To require some of several services, write `2 of (%s, ...)` in a service or system. "+
			"For a failover between services, use a `standby`.", inspect.RefText(ref))
	}
	return false
}

// reportNotArray reports that m, which resolved to r, names a single thing where several members are needed.
func (b *Builder) reportNotArray(r *resolve.Referent, m *syntax.Members) {
	name := inspect.RefText(m.Part)
	d := b.Report("E024", m.Part.Span,
		"`%s` is a single %s, but a group of several members is needed here.", name, r.Symbol.Kind).
		Related(b.DeclaredAt(r.Symbol))
	switch {
	case m.Part.Path[0].Index != nil:
		d.Help("To use the whole array, leave out the index: `%s`.", r.Symbol.Name.Text)
	case r.Symbol.Kind == symbols.ComponentKind:
		d.Help("Give the number of replicas, such as `%s x 3`.", name)
	default:
		d.Help("List the members in parentheses, such as `(%s, OTHER)`.", name)
	}
}

// markAlternatives records the entries of the list m that have members of their own, unless m needs all its entries.
func (b *Builder) markAlternatives(m *syntax.Members) {
	for _, entry := range m.List {
		if inner, ok := entry.(*syntax.Members); ok && m.Word != "all" {
			b.alternativeIn[inner] = m
		}
	}
}

// noteAllRequired adds the note that x, a plain `pod x 3` with the given size, requires all its replicas.
func (b *Builder) noteAllRequired(x *syntax.Members, size int) {
	name := b.SourceOf(x.Part)
	list := b.alternativeIn[x]
	if list == nil {
		b.Report("N307", x.Span, "No redundancy: `%s x %d` requires %s replicas to be up.", name, size, diag.AllOf(size)).
			Help("If fewer are enough, say how many, such as `%d of %s x %d`.", size-1, name, size)
		return
	}
	d := b.Report("N307", x.Span,
		"`%s x %d` counts as one member of this list, which requires %s replicas to be up.", name, size, diag.AllOf(size))
	const intended = "If that is intended, write `all of %s x %d`. "
	switch {
	case list.K == nil || syntax.Written(list.K) == "1":
		d.Help(intended+"If one replica is enough, write `any of %[1]s x %[2]d`.", name, size)
	case b.CreatesReplicas[x]:
		d.Help(intended+"To count each replica, declare `component %[1]s[%[2]d]` and list `%[1]s`.", name, size)
	default:
		d.Help(intended+"To count each replica, write the list after `runs` in a service.", name, size)
	}
}
