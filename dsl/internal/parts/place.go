package parts

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file places components in failure domains. A component is in the domain after its `in`, or else in the first
// domain that it `needs`. It also goes down with the other domains that it needs, which are kept in Symbol.ExtraPlaces,
// and with the domain that it is declared in.

// placeParts puts each part of sym into its failure domain, and makes it go down with any further domains that sym
// `needs`.
func (b *Builder) placeParts(sym *symbols.Symbol) {
	for i := range sym.Parts.Count {
		part := &b.Sys.Parts[sym.Parts.First+i]
		if sym.Place != nil {
			part.Place = sym.Place.At(i) // the domain of the i-th member
		} else {
			part.Place = sym.Space.HomeDomain() // the domain around the declaration, if any
		}
		addCauses(sym, part, i)
	}
}

// readPlace sets sym.Place from the `in` clause of a component, domain or used file, if it has one. It reports a single
// component that is placed in a whole array, and adds a note if an array of domains is spread unevenly.
func (b *Builder) readPlace(sym *symbols.Symbol) {
	var ref *syntax.Ref
	switch c := sym.Decl.(type) {
	case *syntax.Component:
		if c.Spread != nil { // more than one name after `in`, as in `in 3 zones` or `in (a, b)`
			sym.Place = b.resolveSpread(c.Spread)
			return
		}
		ref = c.Place
	case *syntax.Use:
		ref = c.Place
	}
	if ref == nil {
		return
	}
	p := b.resolvePlace(ref)
	if p == nil || b.reportIfArrayPlace(sym, p, ref, "in") {
		return
	}
	sym.Place = p
	isDomainInArray := sym.Kind == symbols.DomainKind && p.IsMultiple // as in `domain rack[5] in zone`
	if isDomainInArray && sym.Parts.Count%p.Count > 0 {
		b.noteUnevenSpread(sym, p)
	}
}

// removeInvalidNesting reports domains that are inside themselves or nested too deeply. It removes their places, so
// that later passes can follow the chain of enclosing domains safely.
func (b *Builder) removeInvalidNesting() {
	for sym := range b.AllSymbols() {
		path := domainChain(sym) // sym and its enclosing domains; it stops if it gets back to sym
		if len(path) > 1 && path[len(path)-1] == sym {
			b.Report("E045", sym.Name.Span,
				"Domain `%s` is inside itself: %s.", sym.Name.Text, symbols.JoinNames(path, " in ")).
				Help("Remove `in` from the outermost of these domains.")
			sym.Place = nil
		}
	}
	isReported := false // everything inside the first such domain is too deep as well
	for sym := range b.AllSymbols() {
		levels := len(domainChain(sym))
		if sym.Kind != symbols.DomainKind {
			levels-- // it is not a level itself
		}
		if levels <= maxNesting {
			continue
		}
		if !isReported {
			b.Report("E045", sym.Name.Span,
				"The %s `%s` is nested more than %d levels deep.", sym.Kind, sym.Name.Text, maxNesting).
				Help("Merge some of the domains around it.")
		}
		isReported = true
		sym.Place = nil
	}
}

// reportIfUnknownDomain reports an error and returns true if ref is a plain name that is not declared. The message
// suggests declaring an array of domains, and size is the text of that array's size.
func (b *Builder) reportIfUnknownDomain(ref *syntax.Ref, size string) bool {
	name := ref.Path[0].Text
	if len(ref.Path) > 1 || !b.IsUndeclared(name) {
		return false
	}
	b.hasPlacementError = true // tells later checks that the placement is unreliable
	d := b.Report("E021", ref.Span, "Failure domain `%s` is not declared.", name)
	if b.SuggestNested(d, name) {
		return true
	}
	var names []string
	for s := b.Here; s != nil; s = s.Parent {
		for _, sym := range s.Symbols {
			if sym.Kind == symbols.DomainKind {
				names = append(names, sym.Name.Text)
			}
		}
	}
	d.Help("Declare it, such as `domain %s[%s] { fails every 3y repair 2h }`.", strings.TrimSuffix(name, "s"), size)
	b.SuggestName(d, name, names)
	return true
}

// resolveSpread returns the domains that a clause such as `in 3 zones` or `in (a, b)` names, or nil after an error.
// With a number, only that many of the domains are used. It reports a number above the size of the array, and an array
// that is listed together with other domains.
func (b *Builder) resolveSpread(s *syntax.Spread) *symbols.Place {
	all := &symbols.Place{}
	for _, ref := range s.Places {
		ref = b.SingularRef(ref)
		if s.Size != nil && b.reportIfUnknownDomain(ref, syntax.Written(s.Size)) {
			return nil
		}
		p := b.resolvePlace(ref)
		if p == nil {
			return nil
		}
		if p.IsMultiple && len(s.Places) > 1 {
			b.hasPlacementError = true
			d := b.Report("E023", ref.Span,
				"`%s` is an array of %d domains, so it cannot be listed together with other domains after `in`.",
				inspect.RefText(ref), p.Count)
			d.Help("Write only `in %s`. If another domain takes down all replicas, "+
				"add it to the service with `needs`.", inspect.RefText(ref))
			return nil
		}
		for i := range p.Count {
			all.Domains = append(all.Domains, p.At(i))
		}
		if all.Symbol == nil {
			all.Symbol = p.Symbol
		}
	}
	all.Count = len(all.Domains)
	all.IsMultiple = true
	if s.Size == nil {
		return all
	}
	count := b.EvalWholeNumber(s.Size, "The number of domains", 1, resolve.MaxParts)
	if count > all.Count {
		b.hasPlacementError = true
		b.Report("E025", s.Span,
			"There are only %d of `%s`, but %d are requested here.", all.Count, inspect.RefText(s.Places[0]), count).
			Related(b.DeclaredAt(all.Symbol)).
			Help("Use at most %d, or declare more.", all.Count)
		return nil
	}
	all.Count = count
	return all
}

// applyComponentNeeds records the failure domains that each component `needs`. The first becomes the component's place,
// if it has none yet. The others go into its ExtraPlaces. It reports a need that is not a plain name or has options.
func (b *Builder) applyComponentNeeds() {
	for sym, d := range symbols.DeclaredAs[*syntax.Component](b.Scope) {
		for _, need := range inspect.NeedsOf(d) {
			ref, ok := need.X.(*syntax.Ref)
			if !ok || inspect.HasOptions(need) {
				b.Report("E046", need.Span,
					"A component's `needs` can only list components and domains by name, without options.").
					Help("Move this dependency to the service that uses `%s`.", sym.Name.Text)
				continue
			}
			p := b.resolvePlace(ref)
			if p == nil || b.reportIfArrayPlace(sym, p, ref, "needs") {
				continue
			}
			if sym.Place == nil {
				sym.Place = p
				sym.PlacedByNeeds = true
			} else {
				sym.ExtraPlaces = append(sym.ExtraPlaces, p)
			}
		}
	}
}

// addCauses makes part go down with the failure domains in sym.ExtraPlaces, by adding them to part.Causes. part is the
// i-th replica of sym. If sym needs an array of domains, its replicas are assigned to those domains round-robin.
func addCauses(sym *symbols.Symbol, part *model.Part, i int) {
	for _, p := range sym.ExtraPlaces {
		part.Causes = append(slices.Clip(part.Causes), p.At(i))
	}
}

// addReplicaCauses makes part, the i-th replica of a template, go down with each domain that the template needs.
// hasOwnPlace is true if the replicas have their own `in`, as in `pod x 3 in zone`.
func (b *Builder) addReplicaCauses(template *symbols.Symbol, part *model.Part, i int, hasOwnPlace bool) {
	if !hasOwnPlace || !template.PlacedByNeeds {
		addCauses(template, part, i)
		return
	}
	// The template got its place from `needs`, and the replica's `in` has replaced that place. The replica must still
	// go down with every needed domain, so add those that it is not already inside.
	for _, need := range template.NeededPlaces() {
		if !b.inPlace(part.Place, need) {
			part.Causes = append(slices.Clip(part.Causes), need.At(i))
		}
	}
}

// maxDomainPaths limits the paths from a component to the outermost domains, because the engines follow each path.
const maxDomainPaths = 1000

// removeInvalidNeeds reports components and domains whose `needs` form a cycle or branch into more than maxDomainPaths
// paths. It removes those needs.
func (b *Builder) removeInvalidNeeds() {
	paths := map[*symbols.Symbol]int{}
	for sym := range b.AllSymbols() {
		if sym.ExtraPlaces != nil {
			b.countDomainPaths(sym, paths)
		}
	}
}

// beingCounted marks a symbol for which countDomainPaths has not returned yet. A finished count is at least 1.
const beingCounted = 0

// countDomainPaths stores in paths the number of paths that start at sym and follow `in` and `needs`. It searches
// depth-first. It reports and removes the `needs` of a symbol if they close a cycle or give too many paths.
//
// circular is true if sym, or a domain around sym, is already being counted. The cycle is then not reported yet. The
// nearest caller that followed a `needs` reports it, because removing that `needs` breaks the cycle.
func (b *Builder) countDomainPaths(sym *symbols.Symbol, paths map[*symbols.Symbol]int) (circular bool) {
	if n, seen := paths[sym]; seen {
		return n == beingCounted
	}
	paths[sym] = beingCounted
	n := 1
	if outer := sym.EnclosingDomain(); outer != nil {
		if b.countDomainPaths(outer, paths) {
			delete(paths, sym) // its count is unfinished
			return true
		}
		n += paths[outer]
	}
	for _, need := range sym.ExtraPlaces {
		if b.countDomainPaths(need.Symbol, paths) {
			b.Report("E045", sym.Name.Span,
				"Domain `%s` is inside itself, because it needs `%s`.", sym.Name.Text, need.Symbol.Name.Text).
				Help("Remove `needs %s` from `%s`.", need.Symbol.Name.Text, sym.Name.Text)
			sym.ExtraPlaces = nil
			break
		}
		n += paths[need.Symbol]
	}
	if n > maxDomainPaths && sym.ExtraPlaces != nil {
		b.Report("E045", sym.Name.Span,
			"`%s` depends on failure domains through more than %d chains of `in` and `needs`.",
			sym.Name.Text, maxDomainPaths).
			Help("Merge some of the domains that it needs.")
		sym.ExtraPlaces = nil
		n = 1
	}
	paths[sym] = n
	return false
}

// reportIfArrayPlace reports an error and returns true if sym is a single component or domain but its place p is a
// whole array. The argument ref is the reference to p, and keyword is the word before it: "in" or "needs".
func (b *Builder) reportIfArrayPlace(sym *symbols.Symbol, p *symbols.Place, ref *syntax.Ref, keyword string) bool {
	if !p.IsMultiple || sym.IsArray || sym.IsTemplate() {
		return false
	}
	name := sym.Name.Text
	d := b.Report("E047", ref.Span,
		"`%s` is a single %s, but `%s` is an array of %d domains.", name, sym.Kind, inspect.RefText(ref), p.Count).
		Related(b.DeclaredAt(p.Symbol))
	d.Help("For one `%s` in each of them, declare it as `%[1]s[%d]`. If there is only one, say where it is, such as `%s %s`.",
		name, p.Count, keyword, b.firstOf(ref))
	if keyword == "needs" {
		d.Help("If one of them is enough, move the dependency into the service, as `needs any of %s`. "+
			"For one `%s` on each of them, declare it as `%[2]s[%d]`.", inspect.RefText(ref), name, p.Count)
	}
	return true
}

// firstOf returns the text of ref with the index 1 on every array that has no index, such as "region[1].zone[1]".
func (b *Builder) firstOf(ref *syntax.Ref) string {
	first := &syntax.Ref{Path: slices.Clone(ref.Path)}
	for i, sym := range b.Here.Follow(b.SingularRef(ref).Path) {
		first.Path[i].Text = sym.Name.Text
		if sym.IsArray && first.Path[i].Index == nil {
			first.Path[i].Index = &syntax.Number{Text: "1"}
		}
	}
	return syntax.Written(first)
}

// maxNesting limits the depth to which domains can be nested.
const maxNesting = 15

// resolvePlace returns the domain or array of domains that a reference after `in` names, or nil after an error.
// It marks the domain as occupied. The domains of nested arrays are interleaved, so that consecutive replicas land in
// different outer domains.
func (b *Builder) resolvePlace(ref *syntax.Ref) *symbols.Place {
	const exampleSize = "3" // for the help text
	if b.reportIfUnknownDomain(ref, exampleSize) {
		return nil
	}
	r := b.Resolve(ref)
	if r == nil {
		b.hasPlacementError = true
		return nil
	}
	if r.Symbol.Kind != symbols.DomainKind {
		b.hasPlacementError = true
		b.Report("E046", ref.Span, "`%s` is a %s, but a failure domain is needed here.",
			inspect.RefText(ref), r.Symbol.Kind).
			Related(b.DeclaredAt(r.Symbol)).
			Help("Declare it as `domain %s { ... }`, or make it a dependency of a service with `needs`.",
				r.Symbol.Name.Text)
		return nil
	}
	r.Symbol.Occupied = true // so that it is not reported as unused
	p := &symbols.Place{Symbol: r.Symbol, First: r.FirstPart(), Count: r.Count(), IsMultiple: r.IsMultiple}
	if len(r.PartRanges) > 1 { // such as the zones of several regions
		p.Domains = interleave(r.PartRanges)
	}
	return p
}

// interleave returns the first part of each range, then the second part of each range that has one, and so on. No
// range may be empty.
func interleave(ranges []symbols.PartRange) []int {
	var parts []int
	left := slices.Clone(ranges)
	for len(left) > 0 {
		for i := range left {
			parts = append(parts, left[i].First)
			left[i].First++
			left[i].Count--
		}
		left = slices.DeleteFunc(left, func(r symbols.PartRange) bool { return r.Count == 0 })
	}
	return parts
}

// InDomain reports whether a part is the given domain or is inside it, at any depth.
func (b *Builder) InDomain(part, domain int) bool {
	return slices.Contains(b.Sys.WithEnclosing(part), domain)
}

// inPlace reports whether a part is one of the domains of p or is inside one of them, at any depth.
func (b *Builder) inPlace(part int, p *symbols.Place) bool {
	for _, outer := range b.Sys.WithEnclosing(part) {
		inRange := p.Domains == nil && p.First <= outer && outer < p.First+p.Count
		if inRange || slices.Contains(p.Domains, outer) {
			return true
		}
	}
	return false
}

// addHomeDomains makes parts go down with the domains that they are declared in, wherever `in` has placed them. That is
// how a cell spans zones. in is the namespace of their declaration. Errors are reported at the given span.
func (b *Builder) addHomeDomains(parts symbols.PartRange, at syntax.Span, in *symbols.Namespace) {
	for s := in; s != nil; s = s.Parent {
		if s.Owner != nil && s.Owner.CopiedName() != "" {
			return // a copy of a service keeps the places of the original
		}
	}
	for home := range in.HomeDomains() {
		for part := parts.First; part < parts.First+parts.Count; part++ {
			p := &b.Sys.Parts[part]
			switch {
			case p.Place == home || b.InDomain(part, home):
			case !b.checkSecondDomain(part, home, at):
				return
			case b.InDomain(home, p.Place):
				p.Place = home
			default:
				p.Causes = append(slices.Clip(p.Causes), home)
			}
		}
	}
}

// checkSecondDomain reports whether a part can be in the domain home as well as in its place. If not, it reports an error.
func (b *Builder) checkSecondDomain(part, home int, at syntax.Span) bool {
	p := &b.Sys.Parts[part]
	declaredIn := b.Sys.WithEnclosing(home)
	if slices.Contains(declaredIn, part) {
		b.Report("E045", at,
			"Domain `%s` is inside itself, because it is declared in `%s`.", p.Name, b.Sys.Parts[home].Name).
			Help("Move its declaration out of that domain.")
		return false
	}
	if len(declaredIn) > maxNesting {
		b.Report("E045", at, "`%s` is nested in more than %d domains.", p.Name, maxNesting).
			Help("Merge some of the domains around it.")
		return false
	}
	for _, placed := range b.Sys.WithEnclosing(p.Place) {
		other := &b.Sys.Parts[placed]
		i := slices.IndexFunc(declaredIn, func(domain int) bool { return b.Sys.Parts[domain].Template == other.Template })
		if i < 0 || slices.Contains(declaredIn, placed) {
			continue
		}
		own := &b.Sys.Parts[declaredIn[i]]
		b.Report("E087", at,
			"`%s` cannot be in two domains of one array: it is declared in `%s` but placed in `%s`.",
			p.Name, own.Name, other.Name).
			Related(own.Pos, "the domain that it is declared in").
			Help("Place it in a domain inside `%s`, or move the declaration out of that domain.", own.Name)
		return false
	}
	return true
}

// checkNeededPlace reports an error if a replica of template is placed outside all the domains that the template needs.
// copies is the number of replicas, which are spread over the domains in where. The check applies only if the template
// got its place from `needs`.
func (b *Builder) checkNeededPlace(template *symbols.Symbol, where *symbols.Place, copies int, at syntax.Span) {
	if template == nil || where == nil || b.hasPlacementError {
		return
	}
	if !template.PlacedByNeeds || template.Place == nil {
		return
	}
	needed := template.Place
	name := needed.Symbol.Name.Text
	if !needed.IsMultiple {
		name = b.Sys.Parts[needed.At(0)].Name
	}
	for i := range min(copies, where.Count) {
		holdsReplica := func(need *symbols.Place) bool { return b.inPlace(where.At(i), need) }
		if !slices.ContainsFunc(template.NeededPlaces(), holdsReplica) {
			b.Report("E046", at,
				"A replica of `%s` is placed in `%s`, which is outside `%s`, the domain that it needs.",
				template.Name.Text, b.Sys.Parts[where.At(i)].Name, name).
				Help("Move `needs %s` from the component to the service, or place the replicas inside `%[1]s`.", name)
			return
		}
	}
}

// noteUnevenSpread adds the note that the array of domains sym is not spread evenly over the domains of p. The caller
// must have found the spread to be uneven.
func (b *Builder) noteUnevenSpread(sym *symbols.Symbol, p *symbols.Place) {
	name := sym.Name.Text
	outer := p.Symbol.Name.Text
	count := sym.Parts.Count
	mostPerDomain := (count + p.Count - 1) / p.Count // rounded up; the first domain of p gets this many
	nested := fmt.Sprintf("domain %s[%d] { ... domain %s[%d] { ... } }", outer, p.Count, name, count)
	b.Report("N306", sym.Name.Span,
		"`%s[%d]` means %d in total, not %d per `%s`. They are spread unevenly, with %d in `%s`.",
		name, count, count, count, outer, mostPerDomain, b.Sys.Parts[p.At(0)].Name).
		Help("For %d per `%s`, nest them as `%s` and write `in %s.%s`.", count, outer, nested, outer, name)
}

// domainChain returns sym followed by its enclosing domains, from the inside out. It stops when it reaches sym again,
// or when it has more than maxNesting domains around sym.
func domainChain(sym *symbols.Symbol) []*symbols.Symbol {
	path := []*symbols.Symbol{sym}
	for at := sym.EnclosingDomain(); at != nil && len(path) <= maxNesting+1; at = at.EnclosingDomain() {
		path = append(path, at)
		if at == sym {
			break
		}
	}
	return path
}
