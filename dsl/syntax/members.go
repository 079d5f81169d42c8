package syntax

import (
	"maps"
	"slices"

	"github.com/alecthomas/participle/v2/lexer"
)

// A Members node describes the members of a group. In "pod x 3 in zone", its Part is pod, its Size is 3 and its Place
// is zone. A Spread replaces the Place if more than a single name follows "in". Listed members, such as "a, b", are in
// List instead. The Form Bare means that a list has no parentheses.

// placement reads "in" and the failure domains after it, and sets m.Place or m.Spread. A list of domains
// needs parentheses unless allowBare is set, because a comma could also start the next member.
func (r *reader) placement(m *Members, allowBare bool) error {
	r.Next()
	s := &Spread{}
	from := r.Peek().Pos
	var err error
	switch t := *r.Peek(); {
	case t.Type == numberToken && r.after(1).Type == nameToken: // "3 zones"
		s.First = true // the number is written before the name
		s.Size, err = r.count()
		if err == nil {
			s.Places, err = asList(r.ref())
		}
	case t.Value == "(": // "(east, west)"
		s.Places, err = list(r, r.ref)
	default: // "zone", "zone x 3" or "east, west"
		s.Places, err = asList(r.ref())
		if err != nil {
			break
		}
		if r.take("x") {
			s.Size, err = r.count()
		}
		s.Form = Bare
		// Read more domains, until a comma is followed by another member such as "pod x 3".
		for err == nil && allowBare && s.Size == nil && r.is(",") && !r.atReplicas(1) {
			r.Next()
			var next *Ref
			next, err = r.ref()
			s.Places = append(s.Places, next)
		}
		if len(s.Places) == 1 && s.Size == nil { // a single domain needs no Spread
			m.Place = s.Places[0]
			return err
		}
	}
	s.Span = r.span(from)
	m.Spread = s
	return err
}

// asList returns a slice that holds only x, and passes err through.
func asList[T any](x T, err error) ([]T, error) { return []T{x}, err }

// atReplicas reports whether, after skipping n tokens, a reference followed by "x" or "in" comes next,
// as in "pod x 3". It consumes no tokens.
func (r *reader) atReplicas(n int) bool {
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	for range n {
		r.Next()
	}
	_, err := r.ref()
	return err == nil && (r.is("x") || r.is("in"))
}

// member reads one item in a group's list of members: an expression, or replicas such as "pod x 3 in zone".
func (r *reader) member() (Expr, error) {
	if !r.atReplicas(0) {
		return r.expr()
	}
	m := &Members{}
	from := r.Peek().Pos
	err := r.sizedRef(m)
	if err == nil && r.is("in") {
		err = r.placement(m, false /* allowBare */)
	}
	m.Span = r.span(from)
	return m, err
}

// moreMembers reports whether the next word is another member in a list that has one member per line and no commas.
// The word must start its line, must not be a keyword, and must not be followed by a number. A word that is close to a
// keyword counts only if a comma follows it.
func (r *reader) moreMembers() bool {
	word, next := r.word(), r.after(1)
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
	near := suggest(word, slices.Collect(maps.Keys(clauseWords)))
	return near == "" || next.Value == ","
}

// firstInBraces reports whether t, which has already been read, directly follows an opening brace.
func (r *reader) firstInBraces(t lexer.Token) bool {
	return r.before(t.Pos).Value == "{"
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
		// A comma can also come before an option, as in "a, b, failover 10s". The list ends there.
		beforeOption := continuesClause(r.after(1).Value) && r.after(2).Type == numberToken
		tookComma := !beforeOption && r.take(",")
		hasNext := tookComma || (lines && r.moreMembers())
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
	if err == nil && r.take("x") {
		m.Size, err = r.count()
	}
	return err
}

// These words give the role of a member of a standby.
const (
	activeRoles = "primary active main duty"
	spareRoles  = "standby backup secondary passive spare replica"
)

// atRole reports whether a role and the name of a member come next on one line, as in "primary db".
func (r *reader) atRole() bool {
	if !matches(*r.Peek(), activeRoles+" "+spareRoles) {
		return false
	}
	name := r.after(1)
	// In "primary failover 30s", the first word is itself the member.
	return name.Pos.Line == r.Peek().Pos.Line && IsName(name.Value) && !continuesClause(name.Value)
}

// inStandby reports whether the last tokens are the head of a standby, up to its opening brace.
func (r *reader) inStandby() bool {
	n := 0
	for _, t := range slices.Backward(r.Range(0, r.RawCursor())) {
		if t.Type == spaceToken {
			continue
		}
		n++
		if n == 3 { // the brace, the name and the keyword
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
		isActive := matches(role, activeRoles)
		replicas, _ := member.(*Members)
		severalActive := isFirst && replicas != nil && replicas.Size != nil
		if isActive != isFirst || severalActive {
			e := errorAt(extent(role), codeUnexpected, "A standby with roles lists one active member, and then its spares.")
			e.Help = "Put the active member first. For several active members, write `2 of pump x 3` instead."
			return nil, e
		}
		m.List = append(m.List, member)
		m.Span = r.span(from)
		if r.is(",") && matches(r.after(1), activeRoles+" "+spareRoles) {
			r.Next()
		}
	}
	return m, nil
}
