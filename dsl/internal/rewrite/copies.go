package rewrite

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/walk"
	"nines/dsl/syntax"
)

// MaxCopiedStatements limits the number of statements in all copies of domains and files.
const MaxCopiedStatements = 300_000

// A copier expands `T x n`, where T is a service, group or system, into an array of domains. For example, `web x 2` in
// the service shop becomes `domain shop.web[2] { ... }`, declared next to shop.
//
// Each domain holds a copy of web and of its private dependencies: the direct or indirect dependencies that nothing
// else uses. The copies share all other dependencies. If nothing depends on the original web, it is removed.
//
// The copier works on the syntax tree, in four steps: newLevel indexes the declarations, link finds the dependencies
// between them, expand makes the copies, and redirectLists updates the statements that name the originals. In that
// tree, `T x n` is a [syntax.Members], and a domain is a [syntax.Component] with statements in Inside.
type copier struct {
	*diag.Reporter
	copiedStatements int             // the number of statements in all copies so far
	inProgress       []*definition   // the definitions that are being copied, outermost first
	copyDomains      map[string]bool // the names of the domains that hold copies
}

// A level is the statements of a file or of one domain, as written, with the names that they declare.
type level struct {
	parent     *level   // nil for a file
	path       []string // the names of the enclosing domains, outermost first
	inDomain   bool     // it is in a domain that the model declares, and not only in one that holds copies
	statements []syntax.Statement
	names      map[string]*definition
}

// A runsPolicy says whether a name in a `runs` clause counts as a reference.
type runsPolicy bool

const (
	includingRuns runsPolicy = true
	exceptRuns    runsPolicy = false
)

// A definition is a named statement in the dependency graph of the copier.
type definition struct {
	syntax.Statement
	name     string
	level    *level
	contents *level        // the contents of a domain; nil for other statements
	needs    []*definition // the definitions that it depends on or copies
	neededBy []*definition // the definitions that depend on it directly; making copies of it does not count
	copied   bool          // some statement makes copies of it
	paths    [][]string    // the full paths of the original, if it remains, and of all copies; set by expand
}

// newLevel returns the level for the statements of a file or domain, and creates the levels of the domains inside it.
// parent is the enclosing level, and path names the enclosing domains.
func (p *copier) newLevel(parent *level, path []string, statements []syntax.Statement) *level {
	l := &level{parent: parent, path: path, inDomain: parent != nil, statements: statements, names: map[string]*definition{}}
	for s, name := range syntax.Named(statements) {
		d := &definition{Statement: s, name: name.Text, level: l}
		if _, twice := l.names[d.name]; !twice { // the first declaration of a name counts
			l.names[d.name] = d
		}
		if c, ok := s.(*syntax.Component); ok && c.Inside != nil {
			d.contents = p.newLevel(l, append(slices.Clone(path), d.name), c.Inside)
		}
	}
	return l
}

// find looks up a name in l and then in the enclosing levels. It returns nil if the name is not declared.
func (l *level) find(name string) *definition {
	for ; l != nil; l = l.parent {
		if d := l.names[name]; d != nil {
			return d
		}
	}
	return nil
}

// follow returns the definition that ref names, or nil if its first name is not declared. If only the start of the
// path is declared, as in `web.pod`, it returns the last definition that it reached.
func (l *level) follow(ref *syntax.Ref) *definition {
	d := l.find(ref.Path[0].Text)
	if d == nil { // a plural, as in `in 3 zones`
		d = l.find(strings.TrimSuffix(ref.Path[0].Text, "s"))
	}
	for _, next := range ref.Path[1:] {
		if d == nil || d.contents == nil || d.contents.names[next.Text] == nil {
			break
		}
		d = d.contents.names[next.Text]
	}
	return d
}

// link builds the dependency graph of the declarations in l, a file or domain, and in the domains inside it. For each
// declaration, it records what it depends on (needs), what depends on it (neededBy), and whether a `T x n` makes
// copies of it (copied). It ignores the references of crews and maintenance.
func (p *copier) link(l *level) {
	for s, name := range syntax.Named(l.statements) {
		d := l.names[name.Text]
		switch s.(type) {
		case *syntax.Crew, *syntax.Maintenance: // they apply to all copies, so they do not make anything shared
			continue
		}
		// If ref is the T of a `T x n`, replicas is that whole expression. For a plain reference, replicas is nil.
		syntax.Dependencies(s, func(ref *syntax.Ref, replicas *syntax.Members) {
			to := l.follow(ref)
			// Skip undeclared names, and a plain reference from a definition to itself.
			if to == nil || (to == d && replicas == nil) {
				return
			}
			d.needs = append(d.needs, to)
			// The copier does not expand `pod x 3` if pod is a component, because package parts does that later. So
			// such replicas count as a plain dependency here.
			if replicas != nil && copyable(to.Statement) && !inspect.IsComponent(to.Statement) {
				to.copied = true
			} else {
				to.neededBy = append(to.neededBy, d)
			}
		})
		if d.contents != nil {
			p.link(d.contents)
		}
	}
}

// copyable reports whether a declaration may be copied along with a service that depends on it. Params, `use`
// statements, networks, detectors, crews, maintenance and `external` declarations may not, so all copies share them.
func copyable(s syntax.Statement) bool {
	switch s.(type) {
	case *syntax.Param, *syntax.Use, *syntax.Network, *syntax.Detector, *syntax.Crew, *syntax.Maintenance:
		return false
	}
	return !isExternal(s)
}

// isExternal reports whether s is declared with the keyword `external`, which makes all copies of a service share it.
func isExternal(s syntax.Statement) bool { return syntax.Typed(s) == "external" }

// ancestorIn returns d if it is declared directly in l, a file or domain. Otherwise it returns the domain declared in
// l that contains d at any depth, or nil if there is none.
func (d *definition) ancestorIn(l *level) *definition {
	for d != nil && d.level != l {
		d = d.level.domain()
	}
	return d
}

// domain returns the definition of the domain whose contents are l, or nil if l is a file.
func (l *level) domain() *definition {
	if l.parent == nil {
		return nil
	}
	name := l.path[len(l.path)-1]
	return l.parent.names[name]
}

// splitDependencies decides what is copied along with d. private holds d and the dependencies that are needed only
// through d, in file order. shared holds the dependencies that all copies of d share. Both lists leave out definitions
// from other levels.
func splitDependencies(d *definition) (private, shared []*definition) {
	l := d.level
	isPrivate := privateDefinitions(d)
	for s, name := range syntax.Named(l.statements) {
		// Comparing the statements skips the second declaration of a name.
		if def := l.names[name.Text]; def.Statement == s && isPrivate[def] {
			private = append(private, def)
		}
	}
	for _, user := range private {
		for _, to := range user.dependenciesIn(l) {
			if isPrivate[to] || slices.Contains(shared, to) || !to.remains() {
				continue
			}
			// With `runs pod` or `pod x 3`, each copy gets its own replicas of pod. With `needs pod`, they share it.
			hasOwnReplicas := to.isSingleComponent() && !user.refersTo(to, exceptRuns)
			if !hasOwnReplicas {
				shared = append(shared, to)
			}
		}
	}
	return private, shared
}

// privateDefinitions returns the set of d and of the copyable definitions in its level that are needed only through d.
func privateDefinitions(d *definition) map[*definition]bool {
	l := d.level
	// Start with everything that d depends on. Then remove each definition that is also needed from outside this set.
	isPrivate := walk.Reachable([]*definition{d}, func(from *definition) []*definition { return from.dependenciesIn(l) })
	isOutsider := func(user *definition) bool {
		user = user.ancestorIn(l)
		return user == nil || !isPrivate[user]
	}
	// Removing a definition makes it an outsider for its own dependencies, so repeat until nothing changes.
	for changed := true; changed; {
		changed = false
		for dependency := range isPrivate {
			if dependency == d {
				continue
			}
			if !copyable(dependency.Statement) || slices.ContainsFunc(dependency.users(), isOutsider) {
				delete(isPrivate, dependency)
				changed = true
			}
		}
	}
	return isPrivate
}

// dependenciesIn returns the dependencies of d that are declared in l. A dependency inside a domain of l is replaced by
// that domain.
func (d *definition) dependenciesIn(l *level) []*definition {
	var list []*definition
	for _, to := range d.dependencies() {
		if ancestor := to.ancestorIn(l); ancestor != nil {
			list = append(list, ancestor)
		}
	}
	return list
}

// dependencies returns the direct dependencies of d and of the definitions nested in it.
func (d *definition) dependencies() []*definition {
	list := d.needs
	if d.contents != nil {
		for _, inner := range d.contents.names {
			list = append(slices.Clip(list), inner.dependencies()...) // Clip keeps append from writing into d.needs
		}
	}
	return list
}

// users returns the definitions that depend directly on d or on a definition nested in it.
func (d *definition) users() []*definition {
	list := d.neededBy
	if d.contents != nil {
		for _, inner := range d.contents.names {
			list = append(slices.Clip(list), inner.users()...)
		}
	}
	return list
}

// remains reports whether d itself is part of the model, or only serves as a pattern for copies and replicas. For
// example, the component pod remains if a service says `needs pod`, but not if all just say `runs pod` or `pod x 3`.
// The service web does not remain if `web x 2` is its only use.
//
// An `external` declaration remains, unless it is a single component that only serves as a pattern. Params, networks
// and the other declarations that are not copyable do not count as remaining.
func (d *definition) remains() bool {
	if d.isSingleComponent() {
		return slices.ContainsFunc(d.neededBy, func(by *definition) bool { return by.refersTo(d, exceptRuns) })
	}
	if isExternal(d.Statement) {
		return true
	}
	return copyable(d.Statement) && !d.onlyCopied()
}

// onlyCopied reports whether some statement makes copies of d, and nothing depends on d itself.
func (d *definition) onlyCopied() bool { return d.copied && len(d.neededBy) == 0 }

// isSingleComponent reports whether d declares a component that is not an array and contains no declarations.
func (d *definition) isSingleComponent() bool {
	c, ok := d.Statement.(*syntax.Component)
	return ok && c.Size == nil && d.contents == nil
}

// refersTo reports whether d, or a declaration nested in it, refers to other without copying it. The argument runs says
// whether `runs` clauses count.
func (d *definition) refersTo(other *definition, runs runsPolicy) bool {
	found := false
	ignored := map[*syntax.Ref]bool{}
	if s, ok := d.Statement.(*syntax.Service); ok && runs == exceptRuns {
		for _, c := range syntax.OfType[*syntax.Runs](s.Clauses) {
			ignored[c.Members.Part] = true
		}
	}
	syntax.Dependencies(d.Statement, func(ref *syntax.Ref, copied *syntax.Members) {
		if copied == nil && !ignored[ref] && d.level.follow(ref) == other {
			found = true
		}
	})
	if d.contents != nil {
		for _, inner := range d.contents.names {
			found = found || inner.refersTo(other, runs)
		}
	}
	return found
}

// droppedDefinitions returns the definitions of l that are not part of the model themselves: each definition that
// is only copied, with its private dependencies. See expand for root.
func (l *level) droppedDefinitions(root *definition) map[*definition]bool {
	dropped := map[*definition]bool{}
	for _, name := range syntax.Named(l.statements) {
		d := l.names[name.Text]
		if d.onlyCopied() && d != root {
			private, _ := splitDependencies(d)
			for _, def := range private {
				dropped[def] = true
			}
		}
	}
	return dropped
}

// expand returns the statements of l with each `T x n` replaced by a reference to a new array of domains. It leaves out
// the droppedDefinitions. For each remaining definition d, it appends the full path of d to d.paths.
//
// When l is the inside of a new domain for `T x n`, root is the copy of T, and is always kept. Otherwise root is nil.
func (p *copier) expand(l *level, root *definition) []syntax.Statement {
	dropped := l.droppedDefinitions(root)
	var expanded []syntax.Statement
	for _, s := range l.statements {
		_, name := syntax.Declares(s)
		if name == nil {
			expanded = append(expanded, s)
			continue
		}
		d := l.names[name.Text]
		if dropped[d] {
			continue
		}
		// The statements inside a domain make their copies at their own level. Remove them while expandCopies runs,
		// then put them back in expanded form.
		hasContents := d.contents != nil
		if hasContents {
			s = WithInside(s, nil)
		}
		newDomains, rewritten := p.expandCopies(d, s)
		if hasContents && inspect.IsComponent(rewritten) {
			rewritten = WithInside(rewritten, p.expand(d.contents, nil))
		}
		d.paths = append(d.paths, append(slices.Clone(l.path), d.name))
		expanded = append(expanded, newDomains...)
		expanded = append(expanded, rewritten)
	}
	return expanded
}

// WithInside returns a copy of the domain s that contains the given statements. It returns any other statement as it
// is.
func WithInside(s syntax.Statement, inside []syntax.Statement) syntax.Statement {
	domain, ok := s.(*syntax.Component)
	if !ok {
		return s
	}
	clone := *domain
	clone.Inside = inside
	return &clone
}

// expandCopies handles each `T x n` or `T in D` in the statement s, whose definition is d. It returns the new domains
// that hold the copies, and s rewritten to refer to them.
func (p *copier) expandCopies(d *definition, s syntax.Statement) ([]syntax.Statement, syntax.Statement) {
	e := &expansion{copier: p, user: d, placed: map[*definition][]*syntax.Ref{}, seen: map[*definition]int{}}
	syntax.Dependencies(s, func(ref *syntax.Ref, m *syntax.Members) {
		if m != nil && isSinglePlacedCopy(m) {
			original := d.level.follow(ref)
			e.placed[original] = append(e.placed[original], m.Place)
		}
	})
	rewritten := syntax.Replace(s, func(n syntax.Node) syntax.Node {
		if m, ok := n.(*syntax.Members); ok && m.Part != nil && inspect.HasSizeOrPlace(m) {
			return e.replace(m)
		}
		return n
	})
	return e.domains, rewritten
}

// isSinglePlacedCopy reports whether m has the form `T in D`, without a size.
func isSinglePlacedCopy(m *syntax.Members) bool { return m.Size == nil && m.Place != nil }

// An expansion makes the copies that one statement asks for.
type expansion struct {
	*copier
	user    *definition                   // the definition of the statement
	placed  map[*definition][]*syntax.Ref // by T: the D of each `T in D` without a size
	seen    map[*definition]int           // by T: how often the statement has copied it so far
	domains []syntax.Statement            // the domains that hold the copies made so far
}

// replace adds a domain for m, which is `T x n` or `T in D`, to e.domains. It returns a member list that refers to the
// copies of T in that domain. It returns m itself if T is a component or cannot be copied, and after an error.
//
// If one statement copies T several times, each `T x n` gets a domain of its own. But `T in a, T in b` becomes a single
// array of domains, as if the statement said `T x 2 in (a, b)`.
func (e *expansion) replace(m *syntax.Members) *syntax.Members {
	original := e.user.level.follow(m.Part)
	if original == nil || inspect.IsComponent(original.Statement) || !copyable(original.Statement) {
		return m
	}
	e.seen[original]++
	isRepeat := e.seen[original] > 1

	at := m.Part.Span
	// If shop copies web, the new domain has the name "shop.web", as one segment.
	domainSegment := syntax.Segment{Span: at, Text: e.user.name + "." + original.name}
	request := m // gives the size and place of the domain
	places := e.placed[original]
	sharesArray := isSinglePlacedCopy(m) && len(places) > 1
	if sharesArray {
		// Refer to this copy's element of the array, and request an array with one element in each of places.
		memberNumber := 1 + slices.Index(places, m.Place) // indexes in a model start at 1
		domainSegment.Index = &syntax.Number{Span: at, Text: fmt.Sprint(memberNumber)}
		request = &syntax.Members{
			Span:   m.Span,
			Part:   m.Part,
			Size:   &syntax.Number{Span: m.Span, Text: fmt.Sprint(len(places))},
			Spread: &syntax.Spread{Span: m.Span, Places: places},
		}
	} else if isRepeat {
		// Each further `T x n` in the statement gets its own domain, such as "shop.web-2".
		domainSegment.Text += fmt.Sprintf("-%d", e.seen[original])
	}

	// The replacement keeps any `k of`, `any of` or `all of` (K and Word). The size and place move to the domain.
	ref := &syntax.Ref{Span: at, Path: []syntax.Segment{domainSegment, {Span: at, Text: original.name}}}
	replacement := &syntax.Members{Span: m.Span, Word: m.Word, K: m.K, Part: ref}
	if m.Form == syntax.Every { // its `all of` is only implied
		replacement.Form = m.Form
	}
	if sharesArray && isRepeat { // the first `T in D` has created the array
		return replacement
	}
	domain := e.copyDomain(e.user, request, original, domainSegment.Text)
	if domain == nil {
		return m
	}
	e.domains = append(e.domains, domain)
	return replacement
}

// copyDomain declares the domain for m, a `T x n` in the definition user. The domain has the given name, and the size
// and place of m. It holds a copy of original, which is T, and of T's private dependencies.
//
// copyDomain adds a note that lists the private and shared dependencies. It reports an error and returns nil if
// original contains copies of itself, or if the model gets too large.
func (p *copier) copyDomain(user *definition, m *syntax.Members, original *definition, name string) syntax.Statement {
	isOriginal := func(d *definition) bool { return sameDeclaration(d, original) }
	if slices.ContainsFunc(p.inProgress, isOriginal) || isOriginal(user) {
		p.Report("E053", m.Part.Span, "`%s` contains copies of itself, so the model would be infinite.", original.name).
			Help("Make copies of `%s` only in services or systems that it does not depend on.", original.name)
		return nil
	}
	private, shared := splitDependencies(original)
	p.checkShadowing(user, m, original, private)
	p.copiedStatements += len(private)
	if p.copiedStatements > MaxCopiedStatements {
		p.Report("E048", m.Part.Span,
			"The model is too large: its copies contain more than %d statements.", MaxCopiedStatements).
			Help("Model fewer copies of `%s`.", original.name)
		return nil
	}

	var target *definition // the domain D in `T x n in D`, if any
	if m.Place != nil {
		target = user.level.follow(m.Place)
	}
	var statements []syntax.Statement
	for _, d := range private {
		statement := syntax.CopyMembers(d.Statement) // a copy that creates its own replicas
		// In `T x n in zone`, a component of T may itself be declared `in zone`. Drop that place, so that the component
		// is in the zone of its own copy.
		if c, ok := statement.(*syntax.Component); ok && c.Place != nil && m.Place != nil {
			if original.level.follow(c.Place) == target {
				p.MarkUsed(c.Place)
				c.Place = nil
			}
		}
		statements = append(statements, statement)
	}
	p.noteCopies(m, original.name, privateNames(private, original), namesExcept(shared, target))

	p.copyDomains[name] = true
	p.inProgress = append(p.inProgress, original)
	defer func() { p.inProgress = p.inProgress[:len(p.inProgress)-1] }()
	inside := p.newLevel(user.level, append(slices.Clone(user.level.path), name), statements)
	place := placeOfCopies(user, m, original)
	inside.inDomain = user.level.inDomain || place != nil || m.Spread != nil
	p.link(inside)
	domain := &syntax.Component{
		Kind:   "domain",
		Name:   &syntax.Name{Span: m.Part.Span, Text: name},
		Size:   m.Size,
		Place:  place,
		Spread: m.Spread,
		Copies: original.name,
	}
	domain.Span = m.Span
	domain.Inside = p.expand(inside, inside.names[original.name])
	// Tell each original where its copies are, for redirectLists.
	for _, d := range private {
		d.paths = append(d.paths, inside.names[d.name].paths...)
	}
	return domain
}

// placeOfCopies returns the domains for the copies that m makes of original in the definition user, or nil. Like the
// replicas of a component, those of `region.web x 2` stay in region unless they have an `in` or user is in a domain.
func placeOfCopies(user *definition, m *syntax.Members, original *definition) *syntax.Ref {
	path := m.Part.Path
	if m.Place != nil || m.Spread != nil || user.level.inDomain || !original.level.inDomain || len(path) == 1 {
		return m.Place
	}
	return &syntax.Ref{Span: m.Part.Span, Path: path[:len(path)-1]}
}

// sameDeclaration reports whether a and b come from the same declaration in the source. A copy keeps the source
// position of its original.
func sameDeclaration(a, b *definition) bool {
	_, nameOfA := syntax.Declares(a.Statement)
	_, nameOfB := syntax.Declares(b.Statement)
	return nameOfA.Span == nameOfB.Span
}

// privateNames returns the names of the private dependencies of original, for a note to the user. It lists those that
// are part of the model themselves, and those that a service runs. It leaves out the ones that only serve as the T of
// a `T x n`.
func privateNames(private []*definition, original *definition) []string {
	var names []string
	for _, d := range private {
		needsOrRunsIt := func(other *definition) bool { return other.refersTo(d, includingRuns) }
		if d != original && (d.remains() || slices.ContainsFunc(d.neededBy, needsOrRunsIt)) {
			names = append(names, d.name)
		}
	}
	return names
}

// namesExcept returns the names of the definitions other than omitted, which may be nil.
func namesExcept(definitions []*definition, omitted *definition) []string {
	var names []string
	for _, d := range definitions {
		if d != omitted {
			names = append(names, d.name)
		}
	}
	return names
}

// checkShadowing reports an error at m if a name would change its meaning when the definitions in private are copied
// next to user. For example, web needs the shared `db`, and is copied into a domain that declares another `db`. The
// copies would then depend on the wrong one.
func (p *copier) checkShadowing(user *definition, m *syntax.Members, original *definition, private []*definition) {
	for _, d := range private {
		syntax.Dependencies(d.Statement, func(ref *syntax.Ref, _ *syntax.Members) {
			meant := original.level.find(ref.Path[0].Text)
			foundByCopy := user.level.find(ref.Path[0].Text)
			isShared := meant != nil && !slices.Contains(private, meant)
			if isShared && foundByCopy != meant {
				p.Report("E020", m.Part.Span,
					"`%s` cannot be copied here: it depends on `%s`, "+
						"and that name means something else in this domain.", original.name, meant.name).
					Help("Rename one of the two declarations of `%s`.", meant.name)
			}
		})
	}
}

// CopiesCode is the diagnostic code of the note that lists which dependencies were copied and which are shared.
const CopiesCode = "N302"

// noteCopies adds a note at m about the copies of the named service or group. The note lists the dependencies that each
// copy has for itself, and those that all copies share. A `T in D` without a size gets no note unless it shares a
// dependency.
func (p *copier) noteCopies(m *syntax.Members, name string, private, shared []string) {
	if m.Size == nil && len(shared) == 0 {
		return
	}
	const most = 8                         // names in a list
	_, isNumber := m.Size.(*syntax.Number) // params have no values yet
	var text string
	switch {
	case m.Size == nil && len(private) > 0:
		text = fmt.Sprintf("This copy of `%s` has its own %s.", name, diag.QuotedList(private, most))
	case m.Size == nil:
		text = fmt.Sprintf("Placing `%s` in a domain creates a copy of it.", name)
	case len(private) > 0 && !isNumber:
		text = fmt.Sprintf("Each copy of `%s` has its own %s.", name, diag.QuotedList(private, most))
	case len(private) > 0:
		text = fmt.Sprintf("Each of the %s copies of `%s` has its own %s.",
			syntax.Written(m.Size), name, diag.QuotedList(private, most))
	default:
		text = fmt.Sprintf("`%s x %s` creates separate copies of `%[1]s`, each with its own instances and failures.",
			name, syntax.Written(m.Size))
	}
	var help string
	switch {
	case len(shared) > 0:
		text += fmt.Sprintf(" All copies share %s.", diag.QuotedList(shared, most))
		help = fmt.Sprintf("If each copy has its own `%s`, declare a separate one that only `%s` needs.",
			shared[0], name)
	case len(private) > 0:
		help = "If the copies actually share a component, declare it as `external NAME { ... }`."
	}
	p.Report(CopiesCode, m.Span, "%s", text).Help("%s", help).Minor = true
}
