package dsl

import (
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// requestedSize is the size that a reference such as `in 3 zones` requests for an array of domains.
type requestedSize struct {
	size syntax.Count
	in   *space
}

// findUses records which components are used as templates, as parts, and as domains.
func (b *builder) findUses() {
	for owner := range b.all() {
		b.findPlaces(owner)
		runs := syntax.OfType[*syntax.Runs](owner.clauses())
		syntax.Structures(owner.decl, func(x syntax.Expr) {
			ref, _ := x.(*syntax.Ref)
			m, group := x.(*syntax.Members)
			if group {
				ref = m.Part
				b.findPlace(m.Place, nil)
				b.findSpread(m.Spread)
			}
			copied := group && (m.Size != nil || m.Place != nil || m.Spread != nil || slices.ContainsFunc(runs, func(r *syntax.Runs) bool { return r.Members == m }) && b.isSingle(m.Part))
			if copied {
				b.copied[m] = true
				b.templates = append(b.templates, templateUse{owner, m})
			}
			if ref == nil {
				return
			}
			if sym, rest := b.here.declaration(ref.Path); sym != nil && len(rest) == 1 {
				sym.copied, sym.single = sym.copied || copied, sym.single || !copied
			}
		})
	}
	for sym := range b.all() {
		if sym.surrounds {
			sym.kind = domainKind
		}
	}
}

// isSingle reports whether a reference names one component.
func (b *builder) isSingle(ref *syntax.Ref) bool {
	if ref == nil {
		return false
	}
	sym, rest := b.here.declaration(ref.Path)
	return sym != nil && len(rest) == 1 && rest[0].Index == nil && sym.kind == componentKind && !sym.array
}

// findPlaces marks the component that a declaration lies in as a domain.
func (b *builder) findPlaces(owner *symbol) {
	switch d := owner.decl.(type) {
	case *syntax.Use:
		b.findPlace(d.Place, nil)
	case *syntax.Component:
		b.findPlace(d.Place, nil)
		b.findSpread(d.Spread)
		for _, need := range needsOf(d) {
			if ref, ok := need.X.(*syntax.Ref); ok {
				b.findPlace(ref, nil)
			}
		}
	}
}

// needsOf lists what a component says that it needs.
func needsOf(d *syntax.Component) (list []*syntax.Need) {
	for _, needs := range syntax.OfType[*syntax.Needs](d.Clauses) {
		list = append(list, needs.Items...)
	}
	return list
}

func (b *builder) findSpread(s *syntax.Spread) {
	if s == nil {
		return
	}
	for _, ref := range s.Places {
		b.findPlace(ref, s.Size)
	}
}

// findPlace marks the component that ref names as a domain, and records the size requested for it, if any.
func (b *builder) findPlace(ref *syntax.Ref, size syntax.Count) {
	if ref == nil {
		return
	}
	sym, rest := b.here.declaration(b.singular(ref).Path)
	if sym == nil || len(rest) != 1 || sym.kind != componentKind && sym.kind != domainKind {
		return
	}
	sym.surrounds = true
	if size != nil && sym.decl.(*syntax.Component).Size == nil {
		sym.sizes = append(sym.sizes, requestedSize{size, b.here})
	}
}

// singular resolves a plural such as "3 zones" to the declared name "zone".
func (b *builder) singular(ref *syntax.Ref) *syntax.Ref {
	name := ref.Path[0].Text
	one := strings.TrimSuffix(name, "s")
	if len(ref.Path) > 1 || one == name || b.here.lookup(name) != nil || b.here.lookup(one) == nil {
		return ref
	}
	return &syntax.Ref{Span: ref.Span, Path: []syntax.Segment{{Span: ref.Path[0].Span, Text: one}}}
}

// refuseUnknownDomain reports an undeclared domain, with a hint on how to declare it.
func (b *builder) refuseUnknownDomain(ref *syntax.Ref, size string) bool {
	name := ref.Path[0].Text
	if len(ref.Path) > 1 || b.here.lookup(name) != nil || b.broken[name] {
		return false
	}
	b.misplaced = true
	d := b.report("E021", ref.Span, "Failure domain `%s` is not declared.", name)
	var names []string
	for s := b.here; s != nil; s = s.around {
		for _, sym := range s.list {
			if sym.kind == domainKind {
				names = append(names, sym.name.Text)
			}
		}
	}
	d.help("Declare it, such as `domain %s[%s] { fails every 3y repair 2h }`.", strings.TrimSuffix(name, "s"), size)
	b.suggestName(d, name, names)
	return true
}

// spread resolves a list of domains, or a number of one kind. Parts are placed in them round-robin.
func (b *builder) spread(s *syntax.Spread) *place {
	all := &place{}
	for _, ref := range s.Places {
		ref = b.singular(ref)
		if s.Size != nil && b.refuseUnknownDomain(ref, syntax.Written(s.Size)) {
			return nil
		}
		p := b.place(ref)
		if p == nil {
			return nil
		}
		if p.many && len(s.Places) > 1 {
			b.misplaced = true
			d := b.report("E023", ref.Span,
				"`%s` is an array of %d domains, so it cannot be listed together with other domains after `in`.",
				refText(ref), p.count)
			d.help("Write only `in %s`. If another domain takes down all replicas, "+
				"add it to the service with `needs`.", refText(ref))
			return nil
		}
		for i := range p.count {
			all.domains = append(all.domains, p.at(i))
		}
		if all.symbol == nil {
			all.symbol = p.symbol
		}
	}
	all.count, all.many = len(all.domains), true
	if s.Size == nil {
		return all
	}
	count := b.whole(s.Size, "The number of domains", 1, maxParts)
	if count > all.count {
		b.misplaced = true
		b.report("E025", s.Span,
			"There are only %d of `%s`, but %d are requested here.", all.count, refText(s.Places[0]), count).
			related(b.declared(all.symbol)).
			help("Use at most %d, or declare more.", all.count)
		return nil
	}
	all.count = count
	return all
}

// applyComponentNeeds applies the `needs` of components. The first need becomes the place of a component that has
// none. The others become its causes, which the engines treat like further places.
func (b *builder) applyComponentNeeds() {
	for sym, d := range declaredAs[*syntax.Component](b) {
		for _, need := range needsOf(d) {
			ref, ok := need.X.(*syntax.Ref)
			if !ok || need.Said() {
				b.report("E046", need.Span,
					"A component's `needs` can only list components and domains by name, without options.").
					help("Move this dependency to the service that uses `%s`.", sym.name.Text)
				continue
			}
			p := b.place(ref)
			switch {
			case p == nil || b.refuseArray(sym, p, ref, "needs"):
			case sym.place == nil:
				sym.place, sym.needed = p, true
			default:
				sym.causes = append(sym.causes, p)
			}
		}
	}
}

// addCauses makes the i-th part of a symbol go down with each of its needs other than its domain.
func (b *builder) addCauses(sym *symbol, part *model.Part, i int) {
	for _, p := range sym.causes {
		part.Causes = append(part.Causes[:len(part.Causes):len(part.Causes)], p.at(i))
	}
}

// addReplicaCauses is addCauses for the i-th replica of a template. If the replica was placed explicitly, that place
// stands for each need of the template that it is in, and the other needs become causes.
func (b *builder) addReplicaCauses(template *symbol, part *model.Part, i int, placed bool) {
	if !placed || !template.needed {
		b.addCauses(template, part, i)
		return
	}
	for _, need := range template.neededPlaces() {
		if !b.inPlace(part.Place, need) {
			part.Causes = append(slices.Clip(part.Causes), need.at(i))
		}
	}
}

// neededPlaces lists the place of a symbol and its other needs.
func (s *symbol) neededPlaces() []*place {
	if s.place == nil {
		return s.causes
	}
	return append([]*place{s.place}, s.causes...)
}

// maxWaysOut limits the paths from a component to the outermost domains, because the engines follow each path.
const maxWaysOut = 1000

// checkNeeds reports domains that need each other, and needs that branch into too many paths. It removes these needs.
func (b *builder) checkNeeds() {
	ways := map[*symbol]int{} // 0 while the symbol is being visited
	var visit func(sym *symbol) (circular bool)
	visit = func(sym *symbol) bool {
		if n, seen := ways[sym]; seen {
			return n == 0
		}
		ways[sym] = 0
		n := 1
		if around := sym.around(); around != nil {
			if visit(around) {
				delete(ways, sym) // the need that closes the cycle is further down the stack
				return true
			}
			n += ways[around]
		}
		for _, need := range sym.causes {
			if visit(need.symbol) {
				b.report("E045", sym.name.Span,
					"Domain `%s` is inside itself, because it needs `%s`.", sym.name.Text, need.symbol.name.Text).
					help("Remove `needs %s` from `%s`.", need.symbol.name.Text, sym.name.Text)
				sym.causes = nil
				break
			}
			n += ways[need.symbol]
		}
		if n > maxWaysOut && sym.causes != nil {
			b.report("E045", sym.name.Span,
				"`%s` depends on failure domains through more than %d chains of `in` and `needs`.",
				sym.name.Text, maxWaysOut).
				help("Merge some of the domains that it needs.")
			sym.causes = nil
			n = 1
		}
		ways[sym] = n
		return false
	}
	for sym := range b.all() {
		if sym.causes != nil {
			visit(sym)
		}
	}
}

// refuseArray reports an array of domains as the place of a single thing, and returns whether it has. Keyword is the
// word before the reference.
func (b *builder) refuseArray(sym *symbol, p *place, ref *syntax.Ref, keyword string) bool {
	if !p.many || sym.array || sym.template() {
		return false
	}
	b.report("E047", ref.Span,
		"`%s` is a single %s, but `%s` is an array of %d domains.", sym.name.Text, sym.kind, refText(ref), p.count).
		related(b.declared(p.symbol)).
		help("Choose one of them, such as `%s %s[1]`.", keyword, p.symbol.name.Text)
	return true
}

// maxNesting is how many domains can lie within each other.
const maxNesting = 15

// place is a list of domains in which parts are placed round-robin.
type place struct {
	symbol  *symbol
	first   int   // the domains are this one and those behind it,
	domains []int // or these, where they are several arrays
	count   int
	many    bool // an array, named as a whole
}

// at returns the domain of the i-th part of several, from 0.
func (p *place) at(i int) int {
	if p.domains != nil {
		return p.domains[i%p.count]
	}
	return p.first + i%p.count
}

// place resolves what stands after `in`: a domain, a member of one, or an array
// of domains.
func (b *builder) place(ref *syntax.Ref) *place {
	if b.refuseUnknownDomain(ref, "3") {
		return nil
	}
	r := b.resolve(ref)
	if r == nil {
		b.misplaced = true
		return nil
	}
	if r.symbol.kind != domainKind {
		b.misplaced = true
		b.report("E046", ref.Span, "`%s` is a %s, but a failure domain is needed here.", refText(ref), r.symbol.kind).
			related(b.declared(r.symbol)).
			help("Declare it as `domain %s { ... }`, or make it a dependency of a service with `needs`.",
				r.symbol.name.Text)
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

// inDomain reports whether a part is in a domain, itself or by what it is in.
func (b *builder) inDomain(part, domain int) bool {
	return slices.Contains(b.sys.WithEnclosing(part), domain)
}

// inPlace reports whether a part is in one of the domains of a place, or is one of them.
func (b *builder) inPlace(part int, p *place) bool {
	for _, around := range b.sys.WithEnclosing(part) {
		if slices.Contains(p.domains, around) || p.domains == nil && p.first <= around && around < p.first+p.count {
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
		if home == model.None || p.Place != model.None && b.inDomain(parts.first+i, home) {
			continue
		}
		other := "no domain"
		if p.Place != model.None {
			other = "`" + b.sys.Parts[p.Place].Name + "`"
		}
		b.report("E087", at,
			"`%s` cannot be in two unrelated domains: it is declared in `%s` but placed in %s.",
			p.Name, b.sys.Parts[home].Name, other).
			related(b.sys.Parts[home].Pos, "the domain that it is declared in").
			help("Place it in a domain inside `%s`, or move the declaration out of that domain.",
				b.sys.Parts[home].Name)
		return
	}
}

// checkNeededPlace refuses copies that are put outside of all the domains that their template needs.
func (b *builder) checkNeededPlace(template *symbol, where *place, copies int, at syntax.Span) {
	if template == nil || !template.needed || template.place == nil || where == nil || b.misplaced {
		return
	}
	needed := template.place
	name := needed.symbol.name.Text
	if !needed.many {
		name = b.sys.Parts[needed.at(0)].Name
	}
	for i := range min(copies, where.count) {
		holdsReplica := func(need *place) bool { return b.inPlace(where.at(i), need) }
		if !slices.ContainsFunc(template.neededPlaces(), holdsReplica) {
			b.report("E046", at,
				"A replica of `%s` is placed in `%s`, which is outside `%s`, the domain that it needs.",
				template.name.Text, b.sys.Parts[where.at(i)].Name, name).
				help("Move `needs %s` from the component to the service, or place the replicas inside `%[1]s`.", name)
			return
		}
	}
}

// noteUnevenSpread adds a note if an array of domains cannot be spread evenly over the domains around it.
func (b *builder) noteUnevenSpread(sym *symbol, p *place) {
	name, around, count := sym.name.Text, p.symbol.name.Text, sym.parts.count
	b.report("N306", sym.name.Span,
		"`%s[%d]` means %[2]d in total, not %[2]d per `%s`. They are spread unevenly, with %d in `%s`.",
		name, count, around, (count+p.count-1)/p.count, b.sys.Parts[p.at(0)].Name).
		help("For %d per `%s`, nest them as `domain %[2]s[%d] { ... domain %s[%[1]d] { ... } }` and write "+
			"`in %[2]s.%[4]s`.", count, around, p.count, name)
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

// around returns the domain that a symbol lies in, nil for none.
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

// noteAbandonedPlace notes a template whose copies were all put elsewhere, if the place that it names is left without any effect.
func (b *builder) noteAbandonedPlace(template *symbol) {
	if !template.template() || template.place == nil || template.place.symbol.single || len(template.copies) == 0 {
		return
	}
	domains := template.place.symbol.parts
	isOne := func(part int) bool { return domains.first <= part && part < domains.first+domains.count }
	for i := range b.sys.Parts {
		if p := &b.sys.Parts[i]; isOne(p.Place) || slices.ContainsFunc(p.Causes, isOne) {
			return
		}
	}
	name, domain := template.name.Text, template.place.symbol.name.Text
	b.report("N316", template.name.Span,
		"Failures of `%s` do not affect `%s`: the `in` of the group that uses `%[2]s` overrides `in %[1]s`.", domain, name).
		help("If `%s` takes them down wherever they run, add `needs %[1]s` to the service.", domain)
}
