package dsl

import (
	"slices"

	"nines/dsl/syntax"
)

// `T x n` makes n copies of a service or group T, in a generated array of domains. This file updates the references
// that still name the original. A reference is a dotted path, and each name in it is a segment.

// redirectLists updates the statements of level l, a file or domain, after `T x n` has been expanded into copies of T.
// In requirements, shocks, common causes, crews and maintenance, it makes each reference cover all copies of what it
// names. A requirement is repeated for each copy of its subject.
func (p *copier) redirectLists(l *level, statements []syntax.Statement) []syntax.Statement {
	var result []syntax.Statement
	for _, s := range statements {
		switch s := s.(type) {
		case *syntax.Require:
			result = append(result, p.redirectRequirement(l, s)...)
			continue
		case *syntax.Component:
			if d := l.names[s.Name.Text]; d != nil && d.inner != nil { // a domain with statements inside
				clone := *s
				clone.Inside = p.redirectLists(d.inner, s.Inside)
				result = append(result, &clone)
				continue
			}
		}
		if clone, parts := partList(s); clone != nil {
			*parts = p.redirectAll(l, *parts)
			s = clone
		}
		result = append(result, s)
	}
	return result
}

// redirectRequirement returns one requirement for each copy of the subject of r, which is written in level l. A
// requirement without a subject is returned once. The references after `survives` and `except` are redirected too.
func (p *copier) redirectRequirement(l *level, r *syntax.Require) []syntax.Statement {
	subjects := []*syntax.Ref{nil}
	if r.Subject != nil {
		subjects = p.redirect(l, r.Subject)
	}
	var result []syntax.Statement
	for _, subject := range subjects {
		clone := *r
		clone.Subject = subject
		if r.Survives != nil {
			survives := *r.Survives
			survives.Except = p.redirectAll(l, survives.Except)
			if survives.What != nil {
				copies := p.redirect(l, survives.What)
				survives.What = copies[0]
				survives.Copies = copies[1:]
			}
			clone.Survives = &survives
		}
		result = append(result, &clone)
	}
	return result
}

// redirectAll calls redirect for each reference and concatenates the results.
func (p *copier) redirectAll(l *level, refs []*syntax.Ref) []*syntax.Ref {
	var list []*syntax.Ref
	for _, ref := range refs {
		list = append(list, p.redirect(l, ref)...)
	}
	return list
}

// redirect returns references to every place where the declaration that ref names exists after copying. Level l is the
// file or domain in which ref is written. If the declaration was not copied, the result is just ref.
func (p *copier) redirect(l *level, ref *syntax.Ref) []*syntax.Ref {
	// The user writes `shop.web` for the copies of web that shop makes. Their domain is named "shop.web", dot included,
	// so join the two segments into one.
	if path := ref.Path; len(path) > 1 && p.copyDomains[path[0].Text+"."+path[1].Text] {
		domain := path[1]
		domain.Text = path[0].Text + "." + path[1].Text
		to := &syntax.Ref{Span: ref.Span, Path: append([]syntax.Segment{domain}, path[2:]...)}
		// A bare `shop.web` means the service web inside that domain.
		if len(path) == 2 {
			to.Path = append(to.Path, syntax.Segment{Span: path[1].Span, Text: path[1].Text})
		}
		return []*syntax.Ref{to}
	}

	// For the instances of a service, such as `web.pod`, redirect the service and keep the last segment.
	var list []*syntax.Ref
	d := l.follow(ref) // the last declaration on the path
	last := len(ref.Path) - 1
	owner := &syntax.Ref{Span: ref.Span, Path: ref.Path[:last]}
	// If the path leads to d even without its last segment, that segment is not a declaration, so it names instances.
	namesInstances := last > 0 && d != nil && d.inner == nil && d == l.follow(owner)
	if namesInstances {
		for _, to := range p.redirect(l, owner) {
			list = append(list, &syntax.Ref{Span: ref.Span, Path: slices.Concat(to.Path, ref.Path[last:])})
		}
		return list
	}

	// places holds the full paths of the original, if it remains, and of its copies.
	if d == nil || len(d.places) == 0 {
		return []*syntax.Ref{ref}
	}
	// The path of a copy is longer than the path of the original, because it includes the domain of the copy.
	onlyOriginal := len(d.places) == 1 && len(d.places[0]) <= len(l.path)+len(ref.Path)
	if onlyOriginal {
		return []*syntax.Ref{ref}
	}
	for _, path := range d.places {
		if len(path) > len(l.path) && slices.Equal(path[:len(l.path)], l.path) {
			path = path[len(l.path):] // make it relative to l
		}
		to := &syntax.Ref{Span: ref.Span}
		for i, name := range path {
			segment := syntax.Segment{Span: ref.Span, Text: name}
			if i == len(path)-1 { // keep an index, as in `disk[2]`
				segment.Index = ref.Path[last].Index
			}
			to.Path = append(to.Path, segment)
		}
		list = append(list, to)
	}
	return list
}

// partList returns a shallow copy of a common cause, shock, crew or maintenance, and a pointer to the list of
// components in that copy. It returns nil, nil for other statements.
func partList(s syntax.Statement) (syntax.Statement, *[]*syntax.Ref) {
	switch s := s.(type) {
	case *syntax.CommonCause:
		clone := *s
		return &clone, &clone.Among
	case *syntax.Shock:
		clone := *s
		return &clone, &clone.Hits
	case *syntax.Crew:
		clone := *s
		return &clone, &clone.Repairs
	case *syntax.Maintenance:
		clone := *s
		return &clone, &clone.Takes
	}
	return nil, nil
}
