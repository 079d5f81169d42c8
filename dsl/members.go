package dsl

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
)

// This file turns what was written into members, for expressions, `runs` and every kind of group.

// anyMembers takes the place of a kind of group where the members do not have to be components.
const anyMembers kind = ""

// buildMembers returns a new list with the node of each member of m. Unless group is anyMembers, they must be components,
// and the nodes are leaves. The list is incomplete after an error.
//
//	pod x 3        the new replicas
//	disk, zone.vm  the elements of the array
//	raft           the members of the declared group
//	(a, b)         the members that each entry supplies
func (b *builder) buildMembers(m *syntax.Members, group kind) []int {
	switch {
	case m.List != nil && m.Word == "any":
		b.warnRepeatedAlternatives(m)
		return b.buildEntries(m.List, group)
	case m.List != nil:
		b.warnRepeated(m.List)
		return b.buildEntries(m.List, group)
	case b.createsReplicas[m]:
		return b.leavesOf(b.replicasOf(m), m)
	}
	r := b.resolve(m.Part)
	if r == nil || !b.checkMemberKind(r, m.Part, group) {
		return nil
	}
	mayBeSingle := (group == serviceKind || group == cacheKind) && !inspect.HasCount(m)
	if r.isMultiple || mayBeSingle {
		return slices.Clone(b.nodesOf(r, m.Part))
	}
	if declared := groupMembers(r.symbol.decl); declared != nil && b.namedAlone(m) != nil {
		defer b.enterNamespace(r.symbol.space)()
		return b.buildMembers(declared, r.symbol.kind)
	}
	b.reportNotArray(r, m)
	return nil
}

// buildEntries returns the members that the entries of a list supply; see buildMembers. An expression is one member.
// The parser decides where `pod x 3` is an expression that needs all three.
func (b *builder) buildEntries(list []syntax.Expr, group kind) []int {
	var nodes []int
	for _, entry := range list {
		m, _ := entry.(*syntax.Members)
		ref, isName := unparen(entry).(*syntax.Ref)
		_, isEnclosed := entry.(*syntax.ParenExpr)
		takesExpressions := group == anyMembers
		switch {
		case b.createsReplicas[m] && !(takesExpressions && inspect.HasCount(m)):
			nodes = append(nodes, b.buildMembers(m, group)...)
		case isName && !(takesExpressions && isEnclosed):
			if r := b.resolve(ref); r != nil && b.checkMemberKind(r, ref, group) {
				nodes = append(nodes, b.nodesOf(r, ref)...)
			}
		case takesExpressions:
			nodes = append(nodes, b.buildChild(entry))
			b.countListItems(1, entry)
		default:
			b.Report("E026", entry.Extent(), "This is an expression, but %s must be components.", group.memberPhrase()).
				Help("Move the expression to a service or system, such as `system NAME = 2 of (a, b, series(c, d))`.")
		}
	}
	return nodes
}

// buildComponents returns the leaves of m, the members of the group or service sym, and adds their parts to sym.members.
func (b *builder) buildComponents(sym *symbol, m *syntax.Members) []int {
	leaves := b.buildMembers(m, sym.kind)
	for _, leaf := range leaves {
		sym.members = append(sym.members, b.sys.Nodes[leaf].Part)
	}
	return leaves
}

// replicasOf returns the parts that m, such as `pod x 3`, has created. It returns nil after an error.
func (b *builder) replicasOf(m *syntax.Members) []int {
	replicas, made := b.replicaParts[replicaKey{members: m, in: b.here}]
	if !made { // the reason has been reported
		b.FailWithoutMessage()
		return nil
	}
	return b.listParts(&referent{partRanges: []partRange{replicas}}, m)
}

// isBareReplicas reports whether m creates replicas and does not say how many must be up, as in `pod x 3`.
func (b *builder) isBareReplicas(m *syntax.Members) bool {
	return b.createsReplicas[m] && !inspect.HasCount(m)
}

// nodesOf returns the nodes of r, the result of resolving ref. For parts, these are their leaves. A nil r gives nil.
func (b *builder) nodesOf(r *referent, ref *syntax.Ref) []int {
	switch {
	case r == nil:
		return nil
	case r.namesParts():
		return b.leavesOf(b.listParts(r, ref), ref)
	}
	b.checkNotCache(r, ref)
	if !b.countListItems(len(r.nodes), ref) { // the model has become too large
		return nil
	}
	return r.nodes
}

// passesThroughArray reports whether the path of ref leads through an array of domains without an index. For example,
// `region.db` then names one database in each region.
func (b *builder) passesThroughArray(ref *syntax.Ref) bool {
	for i, sym := range b.here.follow(ref.Path) {
		if i < len(ref.Path)-1 && sym.isArray && ref.Path[i].Index == nil {
			return true
		}
	}
	return false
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
func (b *builder) checkMemberKind(r *referent, ref *syntax.Ref, group kind) bool {
	if group == anyMembers || r.namesParts() && r.symbol.kind != domainKind {
		return true
	}
	d := b.Report("E026", ref.Span,
		"`%s` is a %s, but %s must be components.", inspect.RefText(ref), r.symbol.kind, group.memberPhrase()).
		Related(b.declaredAt(r.symbol))
	if r.symbol.kind == domainKind {
		d.Help("Place components in the domain instead, such as `pod x 3 in %s`.", r.symbol.name.Text)
	} else {
		d.Help("To require some of several services, write `2 of (%s, ...)` in a service or system. "+
			"For a failover between services, use a `standby`.", inspect.RefText(ref))
	}
	return false
}

// reportNotArray reports that m, which resolved to r, names a single thing where several members are needed.
func (b *builder) reportNotArray(r *referent, m *syntax.Members) {
	name := inspect.RefText(m.Part)
	d := b.Report("E024", m.Part.Span,
		"`%s` is a single %s, but a group of several members is needed here.", name, r.symbol.kind).
		Related(b.declaredAt(r.symbol))
	switch {
	case m.Part.Path[0].Index != nil:
		d.Help("To use the whole array, leave out the index: `%s`.", r.symbol.name.Text)
	case r.symbol.kind == componentKind:
		d.Help("Give the number of replicas, such as `%s x 3`.", name)
	default:
		d.Help("List the members in parentheses, such as `(%s, OTHER)`.", name)
	}
}

// markAlternatives records the entries of the list m that have members of their own, unless m needs all its entries.
func (b *builder) markAlternatives(m *syntax.Members) {
	for _, entry := range m.List {
		if inner, ok := entry.(*syntax.Members); ok && m.Word != "all" {
			b.alternativeIn[inner] = m
		}
	}
}

// noteAllRequired adds the note that x, a plain `pod x 3` with the given size, requires all its replicas.
func (b *builder) noteAllRequired(x *syntax.Members, size int) {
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
	case b.createsReplicas[x]:
		d.Help(intended+"To count each replica, declare `component %[1]s[%[2]d]` and list `%[1]s`.", name, size)
	default:
		d.Help(intended+"To count each replica, write the list after `runs` in a service.", name, size)
	}
}
