package parts

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file creates replicas. In `pod x 3`, the component pod is the template, and each of its three replicas becomes a
// [model.Part]. The syntax tree holds the expression as a [syntax.Members] with the Part pod and the Size 3. The
// comments below call such an expression a `P x n`.

// A ReplicaKey identifies a `P x n`. The syntax node alone is not enough, because the enclosing failure domain may be
// replicated itself, and each of its instances has its own namespace.
type ReplicaKey struct {
	Members *syntax.Members
	In      *symbols.Namespace
}

// MakeReplicas creates the parts for every `P x n` in the model, and places them round-robin in their failure domains.
func (b *Builder) MakeReplicas() {
	// b.Replications lists all entries of one owner together.
	var maker *replicaMaker
	for _, r := range b.Replications {
		if maker == nil || maker.owner != r.Owner {
			maker = &replicaMaker{
				builder: b,
				owner:   r.Owner,
				made:    map[*symbols.Symbol]int{},
				singles: map[int]*symbols.Symbol{},
			}
		}
		b.Here = r.Owner.Space // look up names where the owner is declared
		maker.addReplicas(r.Members)
	}
	b.Here = b.Root
}

// A replicaMaker creates the replicas of one owner.
type replicaMaker struct {
	builder *Builder
	owner   *symbols.Symbol
	made    map[*symbols.Symbol]int // by template: the number of replicas so far
	singles map[int]*symbols.Symbol // by failure domain: the first template that noteSharedFirstDomain recorded there
}

// addReplicas creates and places the parts for m, a `P x n` in the declaration of the owner. It records them in
// ReplicaParts, and in the symbols of the owner and the template.
func (r *replicaMaker) addReplicas(m *syntax.Members) {
	owner := r.owner
	errorsBefore := r.builder.ErrorCount()
	template, homes := r.builder.findTemplate(m.Part)
	count := r.builder.ReplicaCount(m)
	where := r.builder.replicaPlace(m, template)
	if r.builder.ErrorCount() == errorsBefore && homes != nil {
		r.builder.checkReplicatedPath(m, template, homes, where)
		if where == nil && r.builder.staysAtHome(m, homes) {
			where = homes
		}
	}
	r.builder.checkNeededPlace(template, where, count, m.Span)
	if r.builder.ErrorCount() > errorsBefore {
		if template != nil {
			// An empty set tells Resolve that the error has been reported.
			owner.ReplicaSets = append(owner.ReplicaSets, symbols.ReplicaSet{Template: template})
		}
		return
	}

	prototype := r.builder.replicaPrototype(template, owner, m)
	parts := r.builder.AddParts(&prototype, count, m)
	if parts.Count == 0 {
		return
	}
	hasOwnPlace := where != nil && where != template.Place // m has an `in` of its own
	for i := range parts.Count {
		p := &r.builder.Sys.Parts[parts.First+i]
		p.Name = resolve.MemberName(owner.FullName+"."+template.Name.Text, r.made[template]+i)
		if where != nil {
			p.Place = where.At(i)
		}
		r.builder.addReplicaCauses(template, p, i, hasOwnPlace)
	}
	r.builder.addHomeDomains(parts, m.Span, owner.Space)
	hasSeveralDomains := where != nil && where.IsMultiple && where.Count > 1
	if count == 1 && hasSeveralDomains {
		r.noteSharedFirstDomain(template, where.At(0), m)
	}

	r.builder.ReplicaParts[ReplicaKey{Members: m, In: owner.Space}] = parts
	owner.ReplicaSets = append(owner.ReplicaSets, symbols.ReplicaSet{Template: template, PartRange: parts})
	r.made[template] += count
	template.Replicas = append(template.Replicas, parts)
	if homes != nil {
		template.StandsFor = max(template.StandsFor, homes.Count)
	}
}

// noteSharedFirstDomain adds a note at m if two single replicas end up in the same failure domain. For example,
// round-robin placement puts both `a x 1 in zone` and `b x 1 in zone` in the first zone, which is easy to overlook. The
// only replica of template has just been placed in domain. If it is the first there, it is recorded in r.singles.
func (r *replicaMaker) noteSharedFirstDomain(template *symbols.Symbol, domain int, m *syntax.Members) {
	other := r.singles[domain]
	if other == nil {
		r.singles[domain] = template
	} else if other != template {
		name := r.builder.Sys.Parts[domain].Name
		r.builder.Report("N310", m.Span,
			"`%s` and `%s` are both placed in `%s`, so they go down together when it fails.",
			other.Name.Text, template.Name.Text, name).
			Help("If they run in different places, write `in %s[2]` for one of them.", model.Array(name))
	}
}

// replicaPrototype returns the part that is copied to make each replica of template. The argument m is the `P x n` in
// the declaration of owner.
func (b *Builder) replicaPrototype(template, owner *symbols.Symbol, m *syntax.Members) model.Part {
	prototype := *template.Prototype
	prototype.Group = owner.FullName
	prototype.Pos = b.Pos(m.Span)
	if owner.Kind == symbols.ServiceKind {
		prototype.Owner = owner.Node
	}
	// Without an `in`, the replicas are in the domain in which their owner is declared. If there is none, they are in
	// the domain in which their template is declared.
	prototype.Place = owner.Space.HomeDomain()
	if !owner.Space.IsInDomain() && template.Space.IsInDomain() {
		prototype.Place = template.Space.HomeDomain()
	}
	return prototype
}

// findTemplate returns the symbol for ref, the P of a `P x n`, and the homesOf its path. It returns nil if there is no
// such symbol. If the symbol is not a single component, it reports an error but still returns the symbol.
func (b *Builder) findTemplate(ref *syntax.Ref) (template *symbols.Symbol, homes *symbols.Place) {
	w := b.WalkPath(ref)
	if w == nil {
		return nil, nil
	}
	template = w.Found[0]
	head := w.Rest[0] // pod, in a path such as `region.pod`
	switch {
	case template.Kind != symbols.ComponentKind:
		b.Report("E022", ref.Span, "`%s` is a %s, so it cannot be replicated here.", head.Text, template.Kind).
			Related(b.DeclaredAt(template)).
			Help("List existing members by name instead, such as `2 of (a, b, c)`.")
	case !template.Valid: // already reported
		b.FailWithoutMessage()
	case template.IsArray:
		b.Report("E024", ref.Span,
			"`%s` is already an array, so it cannot be replicated with `x` or placed with `in` here.", head.Text).
			Related(b.DeclaredAt(template)).
			Help("Use its name alone, such as `any of %s`.", head.Text)
	case head.Text != inspect.LastName(ref) || head.Index != nil: // as in `pod.disk x 2` or `pod[1] x 2`
		b.Report("E022", ref.Span,
			"`%s` cannot be replicated: `x` needs the plain name of a component.", inspect.RefText(ref)).
			Help("Write the name without an index or a dot, such as `%s x 2`.", head.Text)
	case slices.ContainsFunc(w.Found[1:], template.BehavesUnlike):
		b.Report("E024", ref.Span,
			"`%s` has other settings in each domain, so it is unclear which of them to replicate.", syntax.Written(ref)).
			Related(b.DeclaredAt(template)).
			Help("Declare the replicas in the domain, as in `component %s[2]`, and use the path without `x`.", head.Text)
	}
	return template, b.homesOf(ref, w.Found)
}

// homesOf returns the domains that declare the templates of a path such as `zone.vm` or `zone[2].vm`. It returns nil if
// the path leads through no array of domains.
func (b *Builder) homesOf(ref *syntax.Ref, templates []*symbols.Symbol) *symbols.Place {
	path := b.Here.Follow(ref.Path)
	array := slices.IndexFunc(path, (*symbols.Symbol).IsDomainArray)
	if array < 0 {
		return nil
	}
	var domains []int
	for _, template := range templates {
		domains = append(domains, template.Space.HomeDomain())
	}
	domains = resolve.WithoutRepeats(domains)
	if slices.Contains(domains, model.None) {
		return nil
	}
	return &symbols.Place{Symbol: path[array], Domains: domains, Count: len(domains), IsMultiple: len(domains) > 1}
}

// staysAtHome reports whether the replicas of m, if nothing places them, are in the homesOf their path. Inside a domain,
// `x` creates them in that domain instead, and so does a path into the array that the domain is part of.
func (b *Builder) staysAtHome(m *syntax.Members, homes *symbols.Place) bool {
	array := &symbols.Place{First: homes.Symbol.Parts.First, Count: homes.Symbol.Parts.Count}
	return !b.Here.IsInDomain() || m.Size == nil && !b.inPlace(b.Here.HomeDomain(), array)
}

// checkReplicatedPath reports an error if m replicates an array such as `zone.vm`, and leaves open how many replicas a
// failure of one domain takes down. where is the result of replicaPlace.
func (b *Builder) checkReplicatedPath(m *syntax.Members, template *symbols.Symbol, homes, where *symbols.Place) {
	if !homes.IsMultiple {
		return
	}
	failsSeparately := func(domain int) bool {
		p := &b.Sys.Parts[domain]
		return (len(p.Modes) > 0 || lower.LacksRepairTime(p)) && !b.InDomain(homes.At(homes.Count-1), domain)
	}
	unclear := func(what string) *diag.Diagnostic {
		return b.Report("E024", m.Part.Span, "`%s` is already an array of %d, so the %s of these replicas is unclear.",
			syntax.Written(m.Part), homes.Count, what).
			Related(b.DeclaredAt(template))
	}
	switch {
	case where != nil && where.Count > 1 && m.Size == nil:
		unclear("number").Help("For one in each domain, leave out `in`. To spread new replicas, add `x %d`.", where.Count)
	case where == nil && b.staysAtHome(m, homes) &&
		slices.ContainsFunc(b.Sys.WithEnclosing(homes.At(0)), failsSeparately):
		domains := &syntax.Ref{Path: m.Part.Path[:len(m.Part.Path)-1]}
		unclear("place").
			Help("For one in each domain, leave out the number. To spread new replicas, add `in %s`.", syntax.Written(domains))
	}
}

// replicaPlace returns the domains for the replicas that m creates: those after its `in`, or else those of the
// template. It returns nil if there are none, or after an error. The template may be nil.
func (b *Builder) replicaPlace(m *syntax.Members, template *symbols.Symbol) *symbols.Place {
	switch {
	case m.Place != nil:
		return b.resolvePlace(m.Place)
	case m.Spread != nil:
		return b.resolveSpread(m.Spread)
	case template != nil:
		return template.Place
	}
	return nil
}
