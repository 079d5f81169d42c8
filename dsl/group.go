package dsl

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// array lists the parts of `P x n`, or of an array. The members of a group are
// components; outside of one it is "".
func (b *builder) array(m *syntax.Members, group kind) []int {
	if b.copied[m] {
		copies, made := b.copies[copying{m, b.here}]
		if !made {
			b.errorCount++
			return nil
		}
		return b.parts(&referent{spans: []span{copies}}, m)
	}
	r := b.resolve(m.Part)
	if r == nil || group != "" && !b.isComponent(r, m.Part, group) {
		return nil
	}
	if r.many {
		return b.parts(r, m.Part)
	}
	b.refuseSingle(r, m)
	return nil
}

// refuseSingle refuses one thing where an array is wanted.
func (b *builder) refuseSingle(r *referent, m *syntax.Members) {
	name := refText(m.Part)
	d := b.report("E024", m.Part.Span,
		"`%s` is a single %s, but a group of several members is needed here.", name, r.symbol.kind).
		related(b.declared(r.symbol))
	switch {
	case m.Part.Path[0].Index != nil:
		d.help("To use the whole array, leave out the index: `%s`.", r.symbol.name.Text)
	case r.symbol.kind == componentKind:
		d.help("Give the number of replicas, such as `%s x 3`.", name)
	default:
		d.help("List the members in parentheses, such as `(%s, OTHER)`.", name)
	}
}

// counted lists the nodes of what `k of`, `any of` and `all of` count.
func (b *builder) counted(m *syntax.Members) []int {
	switch {
	case m.List != nil && m.Word == "any":
		b.warnRepeatedAlternatives(m)
		return b.items(m.List)
	case m.List != nil:
		b.warnRepeated(m.List)
		return b.items(m.List)
	case b.copied[m]:
		return b.leavesOf(b.array(m, ""), m)
	}
	r := b.resolve(m.Part)
	if r != nil && !r.many {
		if group := groupMembers(r.symbol.decl); group != nil && len(m.Part.Path) == 1 {
			defer b.within(r.symbol.space)()
			return b.leavesOf(b.members(group, r.symbol.kind), m)
		}
		b.refuseSingle(r, m)
		return nil
	}
	return b.nodesOf(r, m.Part)
}

// isComponent checks that a member of a group is one.
func (b *builder) isComponent(r *referent, ref *syntax.Ref, group kind) bool {
	if r.nodes == nil && r.symbol.kind != domainKind {
		return true
	}
	d := b.report("E026", ref.Span,
		"`%s` is a %s, but %s must be components.", refText(ref), r.symbol.kind, group.members()).
		related(b.declared(r.symbol))
	if r.symbol.kind == domainKind {
		d.help("Place components in the domain instead, such as `pod x 3 in %s`.", r.symbol.name.Text)
	} else {
		d.help("To require some of several services, write `2 of (%s, ...)` in a service or system. "+
			"For a failover between services, use a `standby`.", refText(ref))
	}
	return false
}

// members lists the parts of a group: copies, an array of components, or
// components in a list.
func (b *builder) members(m *syntax.Members, group kind) []int {
	if m.List == nil {
		return b.array(m, group)
	}
	b.warnRepeated(m.List)
	var parts []int
	for _, x := range m.List {
		if one, ok := x.(*syntax.Members); ok && b.copied[one] {
			parts = append(parts, b.array(one, group)...)
			continue
		}
		ref, named := unparen(x).(*syntax.Ref)
		if !named {
			b.report("E026", x.Extent(), "This is an expression, but %s must be components.", group.members()).
				help("Move the expression to a service or system, such as `system NAME = 2 of (a, b, series(c, d))`.")
			continue
		}
		if r := b.resolve(ref); r != nil && b.isComponent(r, ref, group) {
			parts = append(parts, b.parts(r, ref)...)
		}
	}
	return parts
}

// requiredMembers returns how many of n members must answer, which must lie between least and n.
func (b *builder) requiredMembers(m *syntax.Members, n, least int) int {
	k := 0
	if name, ok := m.K.(*syntax.Name); ok && (name.Text == "quorum" || name.Text == "majority") && b.here.lookup(name.Text) == nil {
		k = majority(n)
	} else {
		k = b.whole(m.K, "The number before `of`", 1, maxParts)
	}
	switch {
	case k == 0:
	case k > n:
		d := b.report("E050", m.K.Extent(),
			"This group can never be up: it requires %d members but has only %d.", k, n).
			help("Add members, or require at most %d.", n)
		if m.Size != nil {
			d.related(b.pos(m.Size.Extent()), fmt.Sprintf("the group has %d", n))
		} else if m.Part != nil {
			if sym, _ := b.here.declaration(m.Part.Path); sym != nil {
				d.related(b.declared(sym))
			}
		}
	case k < least:
		b.report("E051", m.K.Extent(), "A vote needs a majority, but %d of %d is not one.", k, n).
			help("Require at least %d of the %d members.", least, n)
	default:
		return k
	}
	return 0
}

// refuseK reports `k of` in a group that computes k itself.
func (b *builder) refuseK(m *syntax.Members, reason, help string) {
	if m.K != nil {
		b.report("E058", m.K.Extent(), "`%s of` is not allowed here: %s.", syntax.Written(m.K), reason).help("%s", help)
	}
}

// majority returns the least number that is more than half of n.
func majority(n int) int { return n/2 + 1 }

// group builds the node of a group: its members and, where some may be missing,
// how many must answer.
func (b *builder) group(sym *symbol, kind model.NodeKind, m *syntax.Members) model.Node {
	mistakes := b.errorCount
	members := b.members(m, sym.kind)
	sym.members = append(sym.members, members...) // a service may have several pools
	n := model.NewNode(kind, b.leavesOf(members, m)...)
	size := len(n.Children)
	switch {
	case b.errorCount > mistakes || kind == model.BFT || kind == model.Standby:
	case kind == model.Vote && m.K != nil:
		n.K = b.requiredMembers(m, size, majority(size))
	case m.K != nil:
		n.K = b.requiredMembers(m, size, 1)
	case kind == model.Pool:
		n.K = 1
	default:
		n.K = majority(size)
	}
	return n
}

// pool builds a pool, that of a service too.
func (b *builder) pool(sym *symbol, m *syntax.Members, retry syntax.Count) model.Node {
	mistakes := b.errorCount
	n := b.group(sym, model.Pool, m)
	if retry != nil {
		n.Retry = b.whole(retry, "`retry`", 0, maxParts)
		if size := len(n.Children); b.errorCount == mistakes && n.Retry >= size {
			b.report("W112", retry.Extent(),
				"`retry %d` is more than this group can use: "+
					"each retry goes to another member, and there are only %d in total.", n.Retry, size).
				help("Write `retry %d`.", size-1)
		}
	}
	return n
}

// quorum builds a quorum. One over a network counts only the members that the
// network joins; a minority could be in two pieces at once.
func (b *builder) quorum(sym *symbol, q *syntax.Quorum) model.Node {
	mistakes := b.errorCount
	n := b.group(sym, model.Quorum, q.Members)
	least := majority(len(n.Children))
	if b.errorCount == mistakes && n.K < least {
		b.report("W113", q.Members.K.Extent(),
			"A quorum of %d of %d risks split brain: two separate sets of members can both reach it.",
			n.K, len(n.Children)).
			help("Require a majority: %d of %d.", least, len(n.Children))
	}
	n.Elect = b.time(q.Elect, "`elect`", zeroAllowed)
	if q.Over == nil || b.errorCount > mistakes {
		return n
	}
	sym, net := b.network(q.Over)
	if net == nil {
		return n
	}
	if n.K < least {
		b.report("E085", q.Over.Span,
			"A quorum over a network must be a majority. With %d of %d, both sides of a partition could reach it.",
			n.K, len(n.Children)).
			help("Require a majority: %d of %d.", least, len(n.Children))
		return n
	}
	n.Over = &model.Over{Network: net.index}
	for _, child := range n.Children {
		part := b.sys.Nodes[child].Part
		at := net.nodeOf(b.sys, part)
		if at == model.None && net.known {
			b.report("E081", q.Over.Span,
				"`%s` is not placed in any node of network `%s`.", b.sys.Parts[part].Name, sym.name.Text).
				related(b.declared(sym)).
				help("Place the members in the domains that the network lists under `nodes`, " +
					"such as `etcd x 3 in zone`.")
			n.Over = nil
			break
		}
		n.Over.At = append(n.Over.At, at)
	}
	if !net.known {
		b.errorCount++
	}
	return n
}

// store builds the nodes of a store: reading, writing, and both. Members that are
// stale do not count, so each half is a quorum.
func (b *builder) store(sym *symbol, s *syntax.Store) model.Node {
	mistakes := b.errorCount
	sym.members = b.members(s.Members, storeKind)
	children, size := b.leavesOf(sym.members, s.Members), len(sym.members)
	left := 0 // fragments that hold the data
	switch {
	case !s.Fragments:
		b.refuseK(s.Members, "a replicated store uses `read` and `write` to say how many copies it needs",
			"Remove it. For an erasure code, put `fragments` before it, such as `fragments 4 of disk x 6`.")
	case s.Members.K == nil:
		b.report("E056", s.Members.Span, "`fragments` does not say how many fragments are needed to rebuild the data.").
			help("Add that number before the members, such as `fragments 4 of disk x 6`.")
	case b.errorCount == mistakes:
		left = b.requiredMembers(s.Members, size, 1)
	}
	var k [2]int
	for i, half := range []struct {
		word  string
		count syntax.Count
	}{{"read", s.Read}, {"write", s.Write}} {
		if k[i] = left; half.count != nil {
			k[i] = b.whole(half.count, "`"+half.word+"`", 1, maxParts)
		}
		switch {
		case k[i] == 0:
			b.errorCount++
		case size > 0 && k[i] > size:
			b.report("E050", half.count.Extent(),
				"`%s %d` can never succeed: the store has only %d copies.", half.word, k[i], size).
				help("Add copies, or write at most `%s %d`.", half.word, size)
		}
		n := &b.sys.Nodes[sym.halves[half.word]]
		n.Kind, n.Name, n.Pos = model.Quorum, sym.full+"."+half.word, b.pos(sym.name.Span)
		n.Children, n.K = children, k[i]
	}
	switch read, write := k[0], k[1]; {
	case b.errorCount > mistakes:
	case min(read, write) < left:
		b.report("W116", s.Name.Span,
			"`read %d` and `write %d` are not both enough: it takes %d fragments to rebuild the data.",
			read, write, left).
			help("Set both `read` and `write` to at least %d.", left)
	case !s.Fragments && read+write <= size:
		b.report("W116", s.Name.Span,
			"A read can miss the latest write: `read %d` and `write %d` do not have to overlap among %d copies.",
			read, write, size).
			help("Raise `read` or `write` until their sum is more than %d.", size)
	}
	b.sys.Stores = append(b.sys.Stores, model.Store{Node: sym.node, Parts: sym.members, K: max(left, 1)})
	return model.NewNode(model.Series, sym.halves["read"], sym.halves["write"])
}

// clausesOf returns the clauses that apply to a group as a whole.
func clausesOf(s syntax.Statement) (list []syntax.Clause) {
	_, trouble := syntax.Group(s)
	for _, t := range trouble {
		if t.Clause != nil {
			list = append(list, t.Clause)
		}
	}
	return list
}

// groupMembers returns the members of a group that `k of` can count, nil for other statements.
func groupMembers(decl syntax.Statement) *syntax.Members {
	if _, one := decl.(*syntax.Standby); one {
		return nil
	}
	members, _ := syntax.Group(decl)
	return members
}

// addGroupFailures adds the failures of a group as a whole.
func (b *builder) addGroupFailures(sym *symbol) {

	clauses := slices.DeleteFunc(clausesOf(sym.decl), func(c syntax.Clause) bool { _, fails := c.(*syntax.Fails); return !fails })
	if len(clauses) == 0 {
		return
	}
	part := b.behaviour(subject{sym.kind, sym.name.Text, sym.name.Span, sym.decl.Extent()}, clauses)
	part.Name, part.Template, part.Kind, part.Owner, part.Place, part.Pos = sym.full, sym.full, model.ServiceItself, sym.whole, sym.space.home(), b.pos(sym.name.Span)
	if parts := b.addParts(part, 1, sym.name); parts.count > 0 {
		leaf := b.leaf(parts.first, sym.name)
		whole := &b.sys.Nodes[sym.whole]
		whole.Children = append(whole.Children, leaf)
	}
}
