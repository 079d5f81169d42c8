package dsl

import (
	"slices"
	"strconv"

	"nines/dsl/syntax"
	"nines/model"
)

// maxNesting is how many domains can lie within each other.
const maxNesting = 15

// place is where parts are: in the domains, in turn.
type place struct {
	symbol  *symbol
	first   int   // the domains are this one and those behind it,
	domains []int // or these, where they are several arrays
	count   int
	many    bool // an array, named as a whole
}

// at is the domain of the i-th part of several, from 0.
func (p *place) at(i int) int {
	if p.domains != nil {
		return p.domains[i%p.count]
	}
	return p.first + i%p.count
}

// place resolves what stands after `in`: a domain, a member of one, or an array
// of domains.
func (b *builder) place(ref *syntax.Ref) *place {
	if b.noPlace(ref, "3") {
		return nil
	}
	r := b.resolve(ref)
	if r == nil {
		b.misplaced = true
		return nil
	}
	if r.symbol.kind != domainKind {
		b.misplaced = true
		b.report("E046", ref.Span, "a place is a domain, got the %s `%s`", r.symbol.kind, refText(ref)).
			second(b.declared(r.symbol)).help("declare `domain %s { ... }` instead: it can fail like a component", r.symbol.name.Text)
		return nil
	}
	r.symbol.holds = true
	p := &place{symbol: r.symbol, first: r.spans[0].first, count: r.count(), many: r.many}
	if len(r.spans) == 1 {
		return p
	}
	// Of arrays in the members of another, each in turn gives its first, then each its
	// second.
	left := slices.Clone(r.spans)
	for len(left) > 0 {
		for i := range left {
			p.domains = append(p.domains, left[i].first)
			left[i].first++
			left[i].count--
		}
		left = slices.DeleteFunc(left, func(s span) bool { return s.count == 0 })
	}
	return p
}

// inDomain says whether a part is in a domain, itself or by what it is in.
func (b *builder) inDomain(part, domain int) bool {
	for ; part != model.None; part = b.sys.Parts[part].Place {
		if part == domain {
			return true
		}
	}
	return false
}

// checkPlace refuses parts that are declared in one domain and placed in another.
func (b *builder) checkPlace(parts span, at syntax.Span, in *space) {
	for s := in; s != nil; s = s.around {
		if s.of != nil && s.of.holdsCopies() != "" {
			return // what is copied may lie where it did
		}
	}
	home := in.home()
	for i := range parts.count {
		p := &b.sys.Parts[parts.first+i]
		if home == model.None || b.inDomain(p.Place, home) {
			continue
		}
		other := "none"
		if p.Place != model.None {
			other = "`" + b.sys.Parts[p.Place].Name + "`"
		}
		b.report("E087", at, "`%s` is declared in `%s` and placed in %s", p.Name, b.sys.Parts[home].Name, other).
			second(b.sys.Parts[home].Pos, "what is declared in it is in it").help("name a domain that is in `%s`, or declare it outside", b.sys.Parts[home].Name)
		return
	}
}

// memberName is "disk[3]" for member 2 of an array, counted from 0.
func memberName(array string, i int) string { return array + "[" + strconv.Itoa(i+1) + "]" }

// addParts appends count parts that are like the given one, if there is room for
// them.
func (b *builder) addParts(part *model.Part, count int, at syntax.Node) span {
	first := len(b.sys.Parts)
	if count > maxParts-first {
		if !b.full {
			b.report("E048", at.Extent(), "more than %d parts in all", maxParts).help("model a sample, or a part that stands for many")
		}
		b.full = true
		b.mistakes++
		return span{}
	}
	b.sys.Parts = withRoom(b.sys.Parts, count)
	for range count {
		b.sys.Parts = append(b.sys.Parts, *part)
	}
	return span{first, count}
}

// uneven notes that an array of domains does not lie in others as it seems to: so many in each.
func (b *builder) uneven(sym *symbol, p *place) {
	name, around, count := sym.name.Text, p.symbol.name.Text, sym.parts.count
	b.report("N306", sym.name.Span, "`%s` are %d in all, in turn in one `%s` after the other: %d in `%s`", name, count, around, (count+p.count-1)/p.count, b.sys.Parts[p.at(0)].Name).
		help("for %d in each write `domain %s[%d] { ... domain %s[%[1]d] { ... } }`, and `in %[2]s.%[4]s`", count, around, p.count, name)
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
				perfect := model.NewPart("")
				part = &perfect
			}
			part.Title, size = c.Title.Value(), c.Size
			part.Capacity = b.capacity(self, c.Clauses)
			b.answersIn(sym, self, c.Clauses)
			b.readErrors(sym, c.Clauses)
			sym.holds = sym.holds || c.Inside != nil
		case *syntax.Use: // an array of domains; one alone is only a name
			if size = c.Size; size == nil {
				continue
			}
			perfect := model.NewPart("")
			part = &perfect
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
			count = b.whole(size, "an array", 1, maxParts)
		}
		for _, asked := range sym.sizes { // by those who lie in so many of them
			restore := b.within(asked.in)
			count = max(count, b.whole(asked.size, "the number of places", 1, maxParts))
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
		if p := sym.place; p != nil && p.many && !sym.array && !sym.template() {
			b.report("E047", at.Span, "`%s` is one %s, got `%s`, an array of %d domains", sym.name.Text, sym.kind, refText(at), p.count).
				second(b.declared(p.symbol)).help("name one of them, as in `in %s[1]`", p.symbol.name.Text)
			sym.place = nil
		} else if p != nil && p.many && sym.kind == domainKind && sym.parts.count%p.count > 0 {
			b.uneven(sym, p)
		}
	}
	b.supports()
	for sym := range b.all() {
		if path := domainsOf(sym); len(path) > 1 && path[len(path)-1] == sym {
			b.report("E045", sym.name.Span, "domain `%s` lies in itself: %s", sym.name.Text, namesOf(path, " in ")).
				help("one of them must lie outside of the others")
			sym.place = nil
		}
	}
	for sym := range b.all() {
		if len(domainsOf(sym)) > maxNesting {
			b.report("E045", sym.name.Span, "domain `%s` lies more than %d domains deep", sym.name.Text, maxNesting)
			sym.place = nil
		}
	}
	for sym := range b.all() {
		for i := range sym.parts.count {
			if sym.place != nil {
				b.sys.Parts[sym.parts.first+i].Place = sym.place.at(i)
			} else {
				b.sys.Parts[sym.parts.first+i].Place = sym.space.home()
			}
			b.cause(sym, &b.sys.Parts[sym.parts.first+i], i)
		}
	}
	for sym := range b.all() {
		if sym.place != nil {
			b.checkPlace(sym.parts, sym.name.Span, sym.space)
		}
	}
}

// domainsOf lists a symbol and the domains that it lies in, from the inside out;
// if it lies in itself, up to itself.
func domainsOf(sym *symbol) []*symbol {
	path := []*symbol{sym}
	for at := sym.around(); at != nil && len(path) <= maxNesting; at = at.around() {
		path = append(path, at)
		if at == sym {
			break
		}
	}
	return path
}

// around is the domain that a symbol lies in, nil for none.
func (s *symbol) around() *symbol {
	if s.place != nil {
		return s.place.symbol
	}
	for in := s.space; in.of != nil; in = in.around {
		switch {
		case in.of.kind == domainKind:
			return in.of
		case in.of.place != nil:
			return in.of.place.symbol
		}
	}
	return nil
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
		m, mistakes := use.members, b.mistakes
		head := m.Part.Path[0]
		template := b.find(head.Text, head.Span, componentKind)
		if inside, rest := b.here.declaration(m.Part.Path); inside != nil {
			template, head = inside, rest[0]
		}
		switch {
		case template == nil:
		case template.kind != componentKind:
			b.report("E022", m.Part.Span, "only a component can be copied, got the %s `%s`", template.kind, head.Text).second(b.declared(template)).
				help("write a list of what exists, as in `2 of (a, b, c)`")
		case !template.known:
			b.mistakes++
		case template.array:
			b.report("E024", m.Part.Span, "`%s` is an array and has its members already", head.Text).second(b.declared(template)).
				help("leave `x` and the number out: `k of %s`", head.Text)
		case head.Text != m.Part.Path[len(m.Part.Path)-1].Text || head.Index != nil:
			b.report("E022", m.Part.Span, "expected the name of a component to copy, got `%s`", refText(m.Part))
		}
		count := 1
		if m.Size != nil {
			count = b.whole(m.Size, "the number of copies", 1, maxParts)
		}
		var where *place
		if m.Place != nil {
			where = b.place(m.Place)
		} else if m.Spread != nil {
			where = b.spread(m.Spread)
		} else if template != nil {
			where = template.place
		}
		home := owner.space.home()
		if home == model.None && template != nil {
			home = template.space.home()
		}
		if b.mistakes > mistakes {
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
			b.cause(template, p, i)
		}
		b.checkPlace(parts, m.Span, owner.space)
		if count == 1 && where != nil && where.many && where.count > 1 {
			if other := alone[where.at(0)]; other == nil {
				alone[where.at(0)] = template
			} else if other != template {
				in := b.sys.Parts[where.at(0)].Name
				b.report("N310", m.Span, "`%s` and `%s` both lie in `%s`", other.name.Text, template.name.Text, in).
					help("if they are apart, write `in %s[2]` for one of them", model.Array(in))
			}
		}
		b.copies[copying{m, owner.space}] = parts
		owner.made = append(owner.made, copies{template, parts})
		made[template] += count
		template.copies = append(template.copies, parts)
	}
	b.here = b.root
}
