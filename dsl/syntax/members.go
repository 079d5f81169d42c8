package syntax

import (
	"maps"
	"slices"

	"github.com/alecthomas/participle/v2/lexer"
)

// place reads the Place of members after "in". A list of places has brackets where a comma could go on
// with something else.
func (r *reader) place(m *Members, bare bool) error {
	r.Next()
	s, from := &Spread{}, r.Peek().Pos
	var err error
	switch t := *r.Peek(); {
	case t.Type == numberToken && r.after(1).Type == nameToken:
		s.First = true
		if s.Size, err = r.count(); err == nil {
			s.Places, err = one(r.ref())
		}
	case t.Value == "(":
		s.Places, err = list(r, r.ref)
	default:
		if s.Places, err = one(r.ref()); err != nil {
			break
		}
		if r.take("x") {
			s.Size, err = r.count()
		}
		for s.Form = Bare; err == nil && bare && s.Size == nil && r.is(",") && !r.copies(1); {
			r.Next()
			var next *Ref
			next, err = r.ref()
			s.Places = append(s.Places, next)
		}
		if len(s.Places) == 1 && s.Size == nil {
			m.Place = s.Places[0]
			return err
		}
	}
	s.Span, m.Spread = r.span(from), s
	return err
}

// one returns a list of one thing.
func one[T any](x T, err error) ([]T, error) { return []T{x}, err }

// copies reports whether a reference with "x" or "in" behind it stands after the next n tokens.
func (r *reader) copies(n int) bool {
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	for range n {
		r.Next()
	}
	_, err := r.ref()
	return err == nil && (r.is("x") || r.is("in"))
}

// member reads one of the listed members of a group.
func (r *reader) member() (Expr, error) {
	if !r.copies(0) {
		return r.expr()
	}
	m, from := &Members{}, r.Peek().Pos
	err := r.sizedRef(m)
	if err == nil && r.is("in") {
		err = r.place(m, false)
	}
	m.Span = r.span(from)
	return m, err
}

// moreMembers reports whether the next word is one more member of a list in which line ends separate.
func (r *reader) moreMembers() bool {
	word, next := r.word(), r.after(1)
	if word == "" || !r.firstOnLine() || isClauseWord(word) || isStatement(word) || r.atSynonym() || operators[word] || reserved[word] || next.Type == numberToken {
		return false
	}
	near := suggest(word, slices.Collect(maps.Keys(clauseWords)))
	return near == "" || next.Value == ","
}

// firstInBraces reports whether a token directly follows an opening brace.
func (r *reader) firstInBraces(t lexer.Token) bool {
	for _, before := range slices.Backward(r.Range(0, r.RawCursor())) {
		if before.Pos.Offset < t.Pos.Offset && before.Type != spaceToken {
			return before.Value == "{"
		}
	}
	return false
}

// bareList goes on with a list without brackets, of which one member has been read. Where lines separate
// the comma may be left out at their ends.
func (r *reader) bareList(m *Members, lines bool) error {
	first := Expr(m.Part)
	if m.Size != nil || m.Place != nil || m.Spread != nil {
		first = &Members{Span: r.span(m.Part.Pos), Part: m.Part, Size: m.Size, Place: m.Place, Spread: m.Spread}
	}
	m.List, m.Form = []Expr{first}, Bare
	m.Part, m.Size, m.Place, m.Spread = nil, nil, nil, nil
	option := func() bool { return continuesClause(r.after(1).Value) && r.after(2).Type == numberToken } // ", failover 10s"
	for !option() && r.take(",") || lines && r.moreMembers() {
		next, err := r.member()
		if err != nil {
			return err
		}
		m.List = append(m.List, next)
	}
	return nil
}

// sizedRef reads `P` or `P x n` into m.
func (r *reader) sizedRef(m *Members) (err error) {
	if m.Part, err = r.ref(); err == nil && r.take("x") {
		m.Size, err = r.count()
	}
	return err
}
