package dsl

import (
	"strconv"

	"nines/dsl/syntax"
	"nines/model"
)

// memberName is "disk[3]" for member 2 of an array, counted from 0.
func memberName(array string, i int) string { return array + "[" + strconv.Itoa(i+1) + "]" }

// addParts appends count parts that are like the given one, if there is room for
// them.
func (b *builder) addParts(part *model.Part, count int, at syntax.Node) span {
	first := len(b.sys.Parts)
	if count > maxParts-first {
		if !b.full {
			b.report("E048", at.Extent(),
				"The model is too large: it has more than %d components and domains.", maxParts).
				help("Model a smaller sample, or let one component represent many.")
		}
		b.full = true
		b.errorCount++
		return span{}
	}
	b.sys.Parts = withRoom(b.sys.Parts, count)
	for range count {
		b.sys.Parts = append(b.sys.Parts, *part)
	}
	return span{first, count}
}

// makeParts makes the parts of the components and domains of the file. One that
// is used only as `P x n` is a template and makes none.
func (b *builder) makeParts() {
	for sym := range b.all() {
		var part *model.Part
		var size syntax.Count
		switch c := sym.decl.(type) {
		case *syntax.Component:
			self := subject{sym.kind, c.Name.Text, c.Name.Span, c.Span}
			if c.Inside == nil || len(c.Clauses) > 0 {
				part = b.behaviour(self, c.Clauses)
			} else {
				part = new(model.NewPart(""))
			}
			part.Title, size = c.Title.Value(), c.Size
			part.Capacity = b.capacity(self, c.Clauses)
			b.answersIn(sym)
			b.readErrors(sym)
			sym.holds = sym.holds || c.Inside != nil
		case *syntax.Use: // an array of domains; one alone is only a name
			if size = c.Size; size == nil {
				continue
			}
			part = new(model.NewPart(""))
			sym.holds = true
		default:
			continue
		}
		part.Name, part.Template, part.Pos = sym.full, sym.full, b.pos(sym.name.Span)
		if sym.kind == domainKind {
			part.Kind = model.Domain
		}
		sym.part = part
		count := 1
		if sym.array {
			count = b.whole(size, "The array size", 1, maxParts)
		}
		for _, asked := range sym.sizes { // by those who lie in so many of them
			restore := b.within(asked.in)
			count = max(count, b.whole(asked.size, "The number of domains", 1, maxParts))
			restore()
			sym.array = true
		}
		if count > 0 && !sym.template() {
			sym.parts = b.addParts(part, count, sym.name)
			for i := range sym.parts.count {
				if sym.array {
					b.sys.Parts[sym.parts.first+i].Name = memberName(part.Name, i)
				}
			}
			count = sym.parts.count
		}
		sym.known = sym.known && count > 0
	}
	for sym := range b.all() {
		var at *syntax.Ref
		switch c := sym.decl.(type) {
		case *syntax.Component:
			at = c.Place
		case *syntax.Use:
			at = c.Place
		}
		if c, ok := sym.decl.(*syntax.Component); ok && c.Spread != nil {
			sym.place = b.spread(c.Spread)
			continue
		}
		if at == nil {
			continue
		}
		sym.place = b.place(at)
		if p := sym.place; p != nil && b.refuseArray(sym, p, at, "in") {
			sym.place = nil
		} else if p != nil && p.many && sym.kind == domainKind && sym.parts.count%p.count > 0 {
			b.noteUnevenSpread(sym, p)
		}
	}
	b.applyComponentNeeds()
	for sym := range b.all() {
		if path := domainsOf(sym); len(path) > 1 && path[len(path)-1] == sym {
			b.report("E045", sym.name.Span, "Domain `%s` is inside itself: %s.", sym.name.Text, namesOf(path, " in ")).
				help("Remove `in` from the outermost of these domains.")
			sym.place = nil
		}
	}
	for sym := range b.all() {
		if len(domainsOf(sym)) > maxNesting {
			b.report("E045", sym.name.Span,
				"Domain `%s` is nested more than %d levels deep.", sym.name.Text, maxNesting).
				help("Merge some of the domains around it.")
			sym.place = nil
		}
	}
	b.checkNeeds()
	for sym := range b.all() {
		for i := range sym.parts.count {
			if sym.place != nil {
				b.sys.Parts[sym.parts.first+i].Place = sym.place.at(i)
			} else {
				b.sys.Parts[sym.parts.first+i].Place = sym.space.home()
			}
			b.addCauses(sym, &b.sys.Parts[sym.parts.first+i], i)
		}
	}
	for sym := range b.all() {
		if sym.place != nil {
			b.checkPlace(sym.parts, sym.name.Span, sym.space)
		}
	}
}

// copying is a `P x n` in one copy of where it stands.
type copying struct {
	members *syntax.Members
	in      *space
}

// templateUse is a `P x n` of a group, system or service.
type templateUse struct {
	owner   *symbol
	members *syntax.Members
}

// makeCopies makes the parts of all `P x n` of the file.
func (b *builder) makeCopies() {
	var owner *symbol
	made := map[*symbol]int{}  // by the owner, of each template
	alone := map[int]*symbol{} // by the owner, what lies by itself in the first of several places
	for _, use := range b.templates {
		if use.owner != owner {
			owner = use.owner
			clear(made)
			clear(alone)
		}
		b.here = owner.space
		m, mistakes := use.members, b.errorCount
		head := m.Part.Path[0]
		template := b.find(head.Text, head.Span, componentKind)
		if inside, rest := b.here.declaration(m.Part.Path); inside != nil {
			template, head = inside, rest[0]
		}
		switch {
		case template == nil:
		case template.kind != componentKind:
			b.report("E022", m.Part.Span, "`%s` is a %s, so it cannot be replicated here.", head.Text, template.kind).
				related(b.declared(template)).
				help("List existing members by name instead, such as `2 of (a, b, c)`.")
		case !template.known:
			b.errorCount++
		case template.array:
			b.report("E024", m.Part.Span,
				"`%s` is already an array, so it cannot be replicated with `x` or placed with `in` here.", head.Text).
				related(b.declared(template)).
				help("Use its name alone, such as `any of %s`.", head.Text)
		case head.Text != m.Part.Path[len(m.Part.Path)-1].Text || head.Index != nil:
			b.report("E022", m.Part.Span,
				"`%s` cannot be replicated: `x` needs the plain name of a component.", refText(m.Part)).
				help("Write the name without an index or a dot, such as `%s x 2`.", head.Text)
		}
		count := 1
		if m.Size != nil {
			count = b.whole(m.Size, "The number of replicas", 1, maxParts)
		}
		var where *place
		if m.Place != nil {
			where = b.place(m.Place)
		} else if m.Spread != nil {
			where = b.spread(m.Spread)
		} else if template != nil {
			where = template.place
		}
		b.checkNeededPlace(template, where, count, m.Span)
		home := owner.space.home()
		if home == model.None && template != nil {
			home = template.space.home()
		}
		if b.errorCount > mistakes {
			if template != nil {
				owner.made = append(owner.made, copies{template: template})
			}
			continue
		}
		part := *template.part
		part.Group, part.Pos = owner.full, b.pos(m.Span)
		if owner.kind == serviceKind {
			part.Owner = owner.node
		}
		parts := b.addParts(&part, count, m)
		if parts.count == 0 {
			continue
		}
		for i := range parts.count {
			p := &b.sys.Parts[parts.first+i]
			p.Name, p.Place = memberName(owner.full+"."+template.name.Text, made[template]+i), home
			if where != nil {
				p.Place = where.at(i)
			}
			b.addReplicaCauses(template, p, i, where != nil && where != template.place)
		}
		b.checkPlace(parts, m.Span, owner.space)
		if count == 1 && where != nil && where.many && where.count > 1 {
			if other := alone[where.at(0)]; other == nil {
				alone[where.at(0)] = template
			} else if other != template {
				in := b.sys.Parts[where.at(0)].Name
				b.report("N310", m.Span,
					"`%s` and `%s` are both placed in `%s`, so they go down together when it fails.",
					other.name.Text, template.name.Text, in).
					help("If they run in different places, write `in %s[2]` for one of them.", model.Array(in))
			}
		}
		b.copies[copying{m, owner.space}] = parts
		owner.made = append(owner.made, copies{template, parts})
		made[template] += count
		template.copies = append(template.copies, parts)
	}
	b.here = b.root
}
