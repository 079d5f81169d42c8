package dsl

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
)

// A copier expands `T x n`, where T is a service, group or system, into an array of domains. Each domain holds a copy
// of T and of everything that is needed only through T, at any depth; what others need too stays shared. The array is
// declared next to the statement that makes the copies. A declaration that is only ever copied is removed from its
// original place.
type copier struct {
	*builder
	written int             // statements in copies so far
	making  []*declared     // of what copies are being made, from the outside in
	made    map[string]bool // names of the domains that hold copies
}

// level declares the names of some statements and of those in their domains.
func (p *copier) level(around *level, path []string, statements []syntax.Statement) *level {
	l := &level{around: around, path: path, statements: statements, names: map[string]*declared{}}
	for s, name := range syntax.Named(statements) {
		d := &declared{Statement: s, name: name.Text, in: l}
		if _, twice := l.names[d.name]; !twice {
			l.names[d.name] = d
		}
		if c, ok := s.(*syntax.Component); ok && c.Inside != nil {
			d.inner = p.level(l, append(slices.Clone(path), d.name), c.Inside)
		}
	}
	return l
}

// find returns what a name stands for at a level, nil for nothing.
func (l *level) find(name string) *declared {
	for ; l != nil; l = l.around {
		if d := l.names[name]; d != nil {
			return d
		}
	}
	return nil
}

// follow returns what a reference leads to, nil for nothing that is declared in the file.
func (l *level) follow(ref *syntax.Ref) *declared {
	d := l.find(ref.Path[0].Text)
	if d == nil { // "3 zones" of a zone
		d = l.find(strings.TrimSuffix(ref.Path[0].Text, "s"))
	}
	for _, next := range ref.Path[1:] {
		if d == nil || d.inner == nil || d.inner.names[next.Text] == nil {
			break
		}
		d = d.inner.names[next.Text]
	}
	return d
}

// link records the dependencies between the declarations of a level.
func (p *copier) link(l *level) {
	for s, name := range syntax.Named(l.statements) {
		d := l.names[name.Text]
		switch s.(type) {
		case *syntax.Crew, *syntax.Maintenance: // which mean all copies
			continue
		}
		syntax.Dependencies(s, func(ref *syntax.Ref, copied *syntax.Members) {
			to := l.follow(ref)
			if to == nil || to == d && copied == nil {
				return
			}
			d.needs = append(d.needs, to)
			if copied != nil && copyable(to.Statement) && !isComponent(to.Statement) {
				to.copied = true
			} else {
				to.by = append(to.by, d)
			}
		})
		if d.inner != nil {
			p.link(d.inner)
		}
	}
}

func isComponent(s syntax.Statement) bool {
	_, ok := s.(*syntax.Component)
	return ok
}

// copyable reports whether a declaration may be copied along with what needs it.
func copyable(s syntax.Statement) bool {
	switch s.(type) {
	case *syntax.Param, *syntax.Use, *syntax.Network, *syntax.Detector, *syntax.Crew, *syntax.Maintenance:
		return false
	}
	return syntax.Typed(s) != "external"
}

// at returns the declaration of level l that contains d or is d, nil if there is none.
func (d *declared) at(l *level) *declared {
	for d != nil && d.in != l {
		in := d.in
		if in.around == nil {
			return nil
		}
		d = in.around.names[in.path[len(in.path)-1]]
	}
	return d
}

// splitDependencies splits the dependencies of d into those needed only through d, in file order, and those shared with others.
func splitDependencies(d *declared) (list, shared []*declared) {
	l := d.in
	set := reachable([]*declared{d}, func(from *declared) (next []*declared) {
		for _, to := range from.dependencies() {
			if to = to.at(l); to != nil {
				next = append(next, to)
			}
		}
		return next
	})
	for again := true; again; {
		again = false
		for to := range set {
			outside := func(by *declared) bool { by = by.at(l); return by == nil || !set[by] }
			if to != d && (!copyable(to.Statement) || slices.ContainsFunc(to.users(), outside)) {
				delete(set, to)
				again = true
			}
		}
	}
	for s, name := range syntax.Named(l.statements) {
		if l.names[name.Text].Statement == s && set[l.names[name.Text]] {
			list = append(list, l.names[name.Text])
		}
	}
	for _, from := range list {
		for _, to := range from.dependencies() {
			if to = to.at(l); to != nil && !set[to] && !slices.Contains(shared, to) && to.exists() && (!to.isSingleComponent() || from.refersTo(to, false)) {
				shared = append(shared, to)
			}
		}
	}
	return list, shared
}

// dependencies lists the dependencies of a declaration and of those nested in it.
func (d *declared) dependencies() []*declared {
	list := d.needs
	if d.inner != nil {
		for _, inner := range d.inner.names {
			list = append(list[:len(list):len(list)], inner.dependencies()...)
		}
	}
	return list
}

// users lists the declarations that need d or something nested in it.
func (d *declared) users() []*declared {
	list := d.by
	if d.inner != nil {
		for _, inner := range d.inner.names {
			list = append(list[:len(list):len(list)], inner.users()...)
		}
	}
	return list
}

// exists reports whether the declaration remains in the model itself, and not only as copies.
func (d *declared) exists() bool {
	if d.isSingleComponent() {
		return slices.ContainsFunc(d.by, func(by *declared) bool { return by.refersTo(d, false) })
	}
	return copyable(d.Statement) && (!d.copied || len(d.by) > 0) || syntax.Typed(d.Statement) == "external"
}

// isSingleComponent reports whether d declares a single component, which others can instantiate.
func (d *declared) isSingleComponent() bool {
	c, ok := d.Statement.(*syntax.Component)
	return ok && c.Size == nil && d.inner == nil
}

// refersTo reports whether d, or a declaration nested in it, refers to other without copying it. A `runs` clause counts
// only if running is true.
func (d *declared) refersTo(other *declared, running bool) bool {
	found := false
	run := map[*syntax.Ref]bool{}
	if s, ok := d.Statement.(*syntax.Service); ok && !running {
		for _, c := range syntax.OfType[*syntax.Runs](s.Clauses) {
			run[c.Members.Part] = true
		}
	}
	syntax.Dependencies(d.Statement, func(ref *syntax.Ref, copied *syntax.Members) {
		found = found || copied == nil && !run[ref] && d.in.follow(ref) == other
	})
	if d.inner != nil {
		for _, inner := range d.inner.names {
			found = found || inner.refersTo(other, running)
		}
	}
	return found
}

// expand returns the statements of a level with its copies expanded. The declaration root, for which the level was
// made, is always kept.
func (p *copier) expand(l *level, root *declared) []syntax.Statement {
	gone := map[*declared]bool{}
	for s, name := range syntax.Named(l.statements) {
		if d := l.names[name.Text]; d.copied && len(d.by) == 0 && d != root {
			list, _ := splitDependencies(d)
			for _, of := range list {
				gone[of] = true
			}
		} else if syntax.Typed(s) == "template" && len(d.by) == 0 {
			gone[d] = true
		}
	}
	var plain []syntax.Statement
	for _, s := range l.statements {
		_, name := syntax.Declares(s)
		if name == nil {
			plain = append(plain, s)
			continue
		}
		d := l.names[name.Text]
		if gone[d] {
			continue
		}
		made, s := p.copies(d, s)
		plain = append(plain, made...)
		if c, ok := s.(*syntax.Component); ok && d.inner != nil {
			own := *c
			own.Inside = p.expand(d.inner, nil)
			s = &own
		}
		d.places = append(d.places, append(slices.Clone(l.path), d.name))
		plain = append(plain, s)
	}
	return plain
}

// copies returns the domains for the copies that a statement makes, and the statement rewritten to refer to them.
func (p *copier) copies(d *declared, s syntax.Statement) ([]syntax.Statement, syntax.Statement) {
	var made []syntax.Statement
	count := map[*declared]int{}
	placed := map[*declared][]*syntax.Ref{} // of copies that have one place each
	syntax.Dependencies(s, func(ref *syntax.Ref, m *syntax.Members) {
		if m != nil && m.Size == nil && m.Place != nil {
			of := d.in.follow(ref)
			placed[of] = append(placed[of], m.Place)
		}
	})
	s = syntax.Replace(s, func(n syntax.Node) syntax.Node {
		if c, ok := n.(syntax.Statement); ok && c != s {
			if _, clause := n.(syntax.Clause); !clause {
				return n // in a domain, with copies of its own
			}
		}
		m, ok := n.(*syntax.Members)
		if !ok || m.Part == nil || m.Size == nil && m.Place == nil && m.Spread == nil {
			return n
		}
		of := d.in.follow(m.Part)
		if of == nil || isComponent(of.Statement) || !copyable(of.Statement) {
			return n
		}
		name := d.name + "." + of.name
		part := &syntax.Ref{Span: m.Part.Span, Path: []syntax.Segment{{Span: m.Part.Span, Text: name}, {Span: m.Part.Span, Text: of.name}}}
		members := &syntax.Members{Span: m.Span, Word: m.Word, K: m.K, Part: part}
		list := placed[of]
		single := m.Size == nil && m.Place != nil && len(list) > 1
		if count[of]++; single { // they are one array
			part.Path[0].Index = &syntax.Number{Span: m.Part.Span, Text: fmt.Sprint(1 + slices.Index(list, m.Place))}
			if count[of] > 1 {
				return members
			}
			m = &syntax.Members{Span: m.Span, Part: m.Part, Size: &syntax.Number{Span: m.Span, Text: fmt.Sprint(len(list))}, Spread: &syntax.Spread{Span: m.Span, Places: list}}
		} else if count[of] > 1 {
			part.Path[0].Text += fmt.Sprintf("-%d", count[of])
		}
		domain := p.domain(d, m, of, part.Path[0].Text)
		if domain == nil {
			return n
		}
		made = append(made, domain)
		return members
	})
	return made, s
}

// domain returns the array of domains that holds the copies, nil after an error.
func (p *copier) domain(by *declared, m *syntax.Members, of *declared, name string) syntax.Statement {
	declares := func(d *declared) syntax.Span { // the same of what is copied and of its copies
		_, name := syntax.Declares(d.Statement)
		return name.Span
	}
	if slices.ContainsFunc(p.making, func(d *declared) bool { return declares(d) == declares(of) }) || declares(by) == declares(of) {
		p.report("E053", m.Part.Span, "`%s` contains copies of itself, so the model would be infinite.", of.name).
			help("Make copies of `%s` only in services or systems that it does not depend on.", of.name)
		return nil
	}
	list, shared := splitDependencies(of)
	for _, inner := range list {
		syntax.Dependencies(inner.Statement, func(ref *syntax.Ref, _ *syntax.Members) {
			meant := of.in.find(ref.Path[0].Text)
			if other := by.in.find(ref.Path[0].Text); meant != nil && other != meant && !slices.Contains(list, meant) {
				p.report("E020", m.Part.Span,
					"`%s` cannot be copied here: it depends on `%s`, "+
						"and that name means something else in this domain.", of.name, meant.name).
					help("Rename one of the two declarations of `%s`.", meant.name)
			}
		})
	}
	if p.written += len(list); p.written > maxCopied {
		p.report("E048", m.Part.Span, "The model is too large: its copies contain more than %d statements.", maxCopied).
			help("Model fewer copies of `%s`.", of.name)
		return nil
	}
	var statements []syntax.Statement
	var names, both []string
	for _, d := range list {
		again := syntax.CopyMembers(d.Statement)
		if c, ok := again.(*syntax.Component); ok && c.Place != nil && m.Place != nil && of.in.follow(c.Place) == by.in.follow(m.Place) {
			c.Place = nil // each copy lies in one of these, with all that is its own
		}
		statements = append(statements, again)
		if d != of && (d.exists() || slices.ContainsFunc(d.by, func(by *declared) bool { return by.refersTo(d, true) })) {
			names = append(names, d.name)
		}
	}
	for _, d := range shared {
		if m.Place == nil || by.in.follow(m.Place) != d { // of which each copy has one
			both = append(both, d.name)
		}
	}
	p.noteCopies(m, of.name, names, both)
	p.made[name] = true
	p.making = append(p.making, of)
	defer func() { p.making = p.making[:len(p.making)-1] }()
	inside := p.level(by.in, append(slices.Clone(by.in.path), name), statements)
	p.link(inside)
	domain := &syntax.Component{
		Kind: "domain", Name: &syntax.Name{Span: m.Part.Span, Text: name}, Size: m.Size, Place: m.Place, Spread: m.Spread, Copies: of.name,
	}
	domain.Span = m.Span
	domain.Inside = p.expand(inside, inside.names[of.name])
	for _, d := range list {
		d.places = append(d.places, inside.names[d.name].places...)
	}
	return domain
}

// Copies is the code of the note on what was copied.
const Copies = "N302"

// noteCopies adds a note that lists what was copied and what is shared.
func (p *copier) noteCopies(m *syntax.Members, of string, own, shared []string) {
	if m.Size == nil && len(shared) == 0 {
		return
	}
	const most = 8 // names in a list
	var text string
	switch {
	case m.Size == nil && len(own) > 0:
		text = fmt.Sprintf("This copy of `%s` has its own %s.", of, quotedList(own, most))
	case m.Size == nil:
		text = fmt.Sprintf("Placing `%s` in a domain creates a copy of it.", of)
	case len(own) > 0:
		text = fmt.Sprintf("Each of the %s copies of `%s` has its own %s.", syntax.Written(m.Size), of, quotedList(own, most))
	default:
		text = fmt.Sprintf("`%s x %s` creates separate copies of `%[1]s`, each with its own instances and failures.",
			of, syntax.Written(m.Size))
	}
	var help string
	switch {
	case len(shared) > 0:
		text += fmt.Sprintf(" All copies share %s.", quotedList(shared, most))
		help = fmt.Sprintf("If each copy has its own `%s`, declare a separate one that only `%s` needs.", shared[0], of)
	case len(own) > 0:
		help = "If the copies actually share a component, declare it as `external NAME { ... }`."
	}
	p.report(Copies, m.Span, "%s", text).help("%s", help)
}

// redirectLists redirects statements about a list of parts, such as shocks, to the copies of those parts whose originals were
// removed.
func (p *copier) redirectLists(l *level, statements []syntax.Statement) []syntax.Statement {
	var places func(ref *syntax.Ref) []*syntax.Ref
	places = func(ref *syntax.Ref) (list []*syntax.Ref) {
		if path := ref.Path; len(path) > 1 && p.made[path[0].Text+"."+path[1].Text] { // as the copies are called
			copies := path[1]
			copies.Text = path[0].Text + "." + path[1].Text
			to := &syntax.Ref{Span: ref.Span, Path: append([]syntax.Segment{copies}, path[2:]...)}
			if len(path) == 2 {
				to.Path = append(to.Path, syntax.Segment{Span: path[1].Span, Text: path[1].Text})
			}
			return []*syntax.Ref{to}
		}
		d := l.follow(ref)
		if last := len(ref.Path) - 1; last > 0 && d != nil && d.inner == nil && d == l.follow(&syntax.Ref{Path: ref.Path[:last]}) { // the instances of a service
			for _, to := range places(&syntax.Ref{Span: ref.Span, Path: ref.Path[:last]}) {
				list = append(list, &syntax.Ref{Span: ref.Span, Path: slices.Concat(to.Path, ref.Path[last:])})
			}
			return list
		}
		if d == nil || len(d.places) == 0 || len(d.places) == 1 && len(d.places[0]) <= len(ref.Path)+len(l.path) {
			return []*syntax.Ref{ref}
		}
		for _, path := range d.places {
			if len(path) > len(l.path) && slices.Equal(path[:len(l.path)], l.path) {
				path = path[len(l.path):]
			}
			to := &syntax.Ref{Span: ref.Span}
			for i, name := range path {
				segment := syntax.Segment{Span: ref.Span, Text: name}
				if i == len(path)-1 {
					segment.Index = ref.Path[len(ref.Path)-1].Index
				}
				to.Path = append(to.Path, segment)
			}
			list = append(list, to)
		}
		return list
	}
	all := func(refs []*syntax.Ref) (list []*syntax.Ref) {
		for _, ref := range refs {
			list = append(list, places(ref)...)
		}
		return list
	}
	var plain []syntax.Statement
	for _, s := range statements {
		switch s := s.(type) {
		case *syntax.Require:
			subjects := []*syntax.Ref{nil}
			if s.Subject != nil {
				subjects = places(s.Subject)
			}
			for _, subject := range subjects {
				own := *s
				if own.Subject = subject; s.Survives != nil {
					survives := *s.Survives
					survives.Except = all(survives.Except)
					if survives.What != nil {
						survives.What = places(survives.What)[0]
					}
					own.Survives = &survives
				}
				plain = append(plain, &own)
			}
			continue
		case *syntax.Component:
			if d := l.names[s.Name.Text]; d != nil && d.inner != nil {
				own := *s
				own.Inside = p.redirectLists(d.inner, s.Inside)
				plain = append(plain, &own)
				continue
			}
		}
		if own, parts := partList(s); own != nil {
			*parts = all(*parts)
			s = own
		}
		plain = append(plain, s)
	}
	return plain
}

// partList returns a copy of a statement about a list of parts, and a pointer to that list; nil for other statements.
func partList(s syntax.Statement) (syntax.Statement, *[]*syntax.Ref) {
	switch s := s.(type) {
	case *syntax.CommonCause:
		own := *s
		return &own, &own.Among
	case *syntax.Shock:
		own := *s
		return &own, &own.Hits
	case *syntax.Crew:
		own := *s
		return &own, &own.Repairs
	case *syntax.Maintenance:
		own := *s
		return &own, &own.Takes
	}
	return nil, nil
}

// A level is a list of statements as it was written, with the names that they declare: a file, or the inside of a domain.
type level struct {
	around     *level
	path       []string // of the domains that lead to it
	statements []syntax.Statement
	names      map[string]*declared
}

// declared is a named statement in the dependency graph of the copier.
type declared struct {
	syntax.Statement
	name   string
	in     *level
	inner  *level      // of a domain
	needs  []*declared // what it needs, and what it makes copies of
	by     []*declared // what needs it, but for those who make copies of it
	copied bool        // something makes copies of it
	places [][]string  // paths of the copies, from the outermost level on; nil: it is where it was written
}
