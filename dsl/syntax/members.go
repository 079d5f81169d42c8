package syntax

import (
	"maps"
	"slices"

	"github.com/alecthomas/participle/v2/lexer"
)

// placement reads "in" and the failure domains after it, and sets m.Place or m.Spread. The forms are "in zone",
// "in zone x 3", "in 3 zones" and "in (east, west)".
func (r *reader) placement(m *Members) error {
	r.Next() // "in"
	s := &Spread{}
	from := r.Peek().Pos
	var err error
	switch t := *r.Peek(); {
	case t.Type == numberToken && r.peekAt(1).Type == nameToken: // "3 zones"
		s.First = true // the number is written before the name
		s.Size, err = r.count()
		if err == nil {
			s.Places, err = asList(r.ref())
		}
	case t.Value == "(": // "(east, west)"
		s.Places, err = parenList(r, r.ref)
	default: // "zone" or "zone x 3"
		s.Places, err = asList(r.ref())
		if err != nil {
			break
		}
		if r.accept("x") {
			s.Size, err = r.count()
		}
		if s.Size == nil { // a single domain needs no Spread
			m.Place = s.Places[0]
			return err
		}
		s.Form = Bare
	}
	s.Span = r.span(from)
	m.Spread = s
	return err
}

// placementOrList is like placement, but also accepts a list of domains without parentheses, as in "in east, west". The
// list ends at a comma that is followed by another member, such as "pod x 3".
func (r *reader) placementOrList(m *Members) error {
	err := r.placement(m)
	if err != nil || m.Place == nil { // only a single domain can be the start of a list
		return err
	}
	places := []*Ref{m.Place}
	for err == nil && r.atSeparator() && !r.atReplicas(1) {
		r.Next()
		var next *Ref
		next, err = r.ref()
		places = append(places, next)
	}
	if len(places) > 1 {
		m.Spread = &Spread{Span: r.span(m.Place.Pos), Places: places, Form: Bare}
		m.Place = nil
	}
	return err
}

// asList returns a slice that holds only x, and passes err through.
func asList[T any](x T, err error) ([]T, error) { return []T{x}, err }

// atReplicas reports whether, after skipping n tokens, a reference followed by "x" or "in" comes next,
// as in "pod x 3". It consumes no tokens.
func (r *reader) atReplicas(n int) bool {
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	r.skip(n)
	_, err := r.ref()
	return err == nil && (r.is("x") || r.isKeyword("in"))
}

// member reads one item in a group's list of members: an expression, or replicas such as "pod x 3 in zone".
func (r *reader) member() (Expr, error) {
	if !r.atReplicas(0) {
		return r.expr()
	}
	m := &Members{}
	from := r.Peek().Pos
	err := r.sizedRef(m)
	if err == nil && r.isKeyword("in") {
		err = r.placement(m)
	}
	m.Span = r.span(from)
	return m, err
}

// namedMember is like member, but accepts no expression other than a name.
func (r *reader) namedMember() (Expr, error) {
	if r.atReplicas(0) {
		return r.member()
	}
	return r.ref()
}

// countedList reads the expressions in parentheses after "parallel" or "k of". A lone "pod x 3" supplies three members,
// as it does in a group. Beside other entries, it is one member that needs all its replicas.
func (r *reader) countedList() ([]Expr, error) {
	list, err := parenList(r, r.expr)
	if err != nil || len(list) != 1 {
		return list, err
	}
	if m, ok := list[0].(*Members); ok && m.Form == Every {
		m.Word = ""
		m.Form = Boxed
	}
	return list, nil
}

// moreMembers reports whether the next word is another member, in a list that has one member per line and no commas.
// The word must start its line, must not be a keyword, and must not be followed by a number. If it looks like a
// misspelled keyword, it counts as a member only if a comma follows it.
func (r *reader) moreMembers() bool {
	word, next := r.peekWord(), r.peekAt(1)
	// A word before a number is an option with its value.
	if word == "" || !r.firstOnLine() || next.Type == numberToken {
		return false
	}
	if r.atBalancing() {
		return false
	}
	// A member cannot be any kind of keyword.
	if isClauseWord(word) || isStatement(word) || r.atSynonym() || operators[word] || reserved[word] {
		return false
	}
	// A word that is close to a keyword is more likely a misspelled option.
	near := nearestWord(word, slices.Collect(maps.Keys(clauseWords)))
	return near == "" || next.Value == ","
}

// firstInBraces reports whether t, which has already been read, directly follows an opening brace.
func (r *reader) firstInBraces(t lexer.Token) bool {
	return r.tokenBefore(t.Pos).Value == "{"
}

// bareList reads the rest of a list of members that has no parentheses. On entry m describes the first
// member, and on return it describes the whole list. If lines is set, a line break can separate two members in place
// of a comma.
func (r *reader) bareList(m *Members, lines bool) error {
	// Move the first member out of m. A plain name stays a reference, and anything more becomes a nested Members.
	first := Expr(m.Part)
	if m.Size != nil || m.Place != nil || m.Spread != nil {
		first = &Members{
			Span:   r.span(m.Part.Pos),
			Part:   m.Part,
			Size:   m.Size,
			Place:  m.Place,
			Spread: m.Spread,
		}
	}
	m.List = []Expr{first}
	m.Form = Bare
	m.Part = nil
	m.Size = nil
	m.Place = nil
	m.Spread = nil

	for {
		hasNext := r.acceptSeparator() || (lines && r.moreMembers())
		if !hasNext {
			return nil
		}
		next, err := r.member()
		if err != nil {
			return err
		}
		m.List = append(m.List, next)
	}
}

// sizedRef reads a reference with an optional size, such as "pod" or "pod x 3", into m.Part and m.Size.
func (r *reader) sizedRef(m *Members) (err error) {
	m.Part, err = r.ref()
	if err == nil && r.accept("x") {
		m.Size, err = r.count()
	}
	return err
}

// These words give the role of a member of a standby.
var (
	activeRoles = wordSet("primary active main duty")
	spareRoles  = wordSet("standby backup secondary passive spare replica")
)

// isRole reports whether word gives the role of a member of a standby, such as "primary" or "backup".
func isRole(word string) bool { return activeRoles[word] || spareRoles[word] }

// atRole reports whether a role and the name of a member come next on one line, as in "primary db".
func (r *reader) atRole() bool {
	if !isRole(r.Peek().Value) {
		return false
	}
	name := r.peekAt(1)
	// In "primary failover 30s", the first word is itself the member.
	return name.Pos.Line == r.Peek().Pos.Line && IsName(name.Value) && !continuesClause(name.Value)
}

// inStandby reports whether the last tokens are the head of a standby, up to its opening brace.
func (r *reader) inStandby() bool {
	const headLength = 3 // the keyword, the name and the brace
	seen := 0
	for _, t := range slices.Backward(r.Range(0, r.RawCursor())) {
		if t.Type == spaceToken || t.Type == stringToken { // the title is optional
			continue
		}
		seen++
		if seen == headLength {
			return t.Value == "standby"
		}
	}
	return false
}

// membersWithRoles reads the members of a standby that each follow their role, as in "primary a backup b". It returns
// an error unless the first member is the only active one.
func (r *reader) membersWithRoles() (*Members, error) {
	m := &Members{Form: Bare, HasRoles: true}
	from := r.Peek().Pos
	for r.atRole() {
		role := *r.Next()
		member, err := r.member()
		if err != nil {
			return nil, err
		}
		isFirst := m.List == nil
		isActive := activeRoles[role.Value]
		replicas, _ := member.(*Members)
		severalActive := isFirst && replicas != nil && replicas.Size != nil // "primary db x 2"
		wrongRole := isActive != isFirst
		if wrongRole || severalActive {
			e := errorAt(spanOf(role), codeUnexpected,
				"A standby with roles lists one active member, and then its spares.")
			e.Help = "Put the active member first. For several active members, write `2 of pump x 3` instead."
			return nil, e
		}
		m.List = append(m.List, member)
		m.Span = r.span(from)
		if r.is(",") && r.peekAt(1).Value == "and" && isRole(r.peekAt(2).Value) { // "primary a, and backup b"
			r.Next()
		}
		if isRole(r.peekAt(1).Value) && r.isKeyword(",") {
			r.Next()
		}
	}
	return m, nil
}
