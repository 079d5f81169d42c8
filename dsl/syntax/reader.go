package syntax

import (
	"fmt"
	"slices"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// reader reads by hand what no participle grammar reads: names, references,
// structures and quantities.
type reader struct {
	*lexer.PeekingLexer
	depth    int  // open brackets; inside them every word is a name
	unitless bool // a number is a share, and no unit follows it
}

// is reports whether the next token is text.
func (r *reader) is(text string) bool { return r.Peek().Value == text }

// word returns the next token if it can be a name, else "".
func (r *reader) word() string {
	if t := r.Peek(); t.Type == nameToken && votePrefix(t.Value) == 0 {
		return t.Value
	}
	return ""
}

// after returns the n-th token after the next one.
func (r *reader) after(n int) lexer.Token {
	here := r.MakeCheckpoint()
	for range n {
		r.Next()
	}
	t := *r.Peek()
	r.LoadCheckpoint(here)
	return t
}

// span returns the range from a position to the end of the last token taken.
func (r *reader) span(from Position) Span { return Span{from, r.RawPeek().Pos} }

// take takes the next token if it is text.
func (r *reader) take(text string) bool {
	ok := r.is(text)
	if ok {
		r.Next()
	}
	return ok
}

// expect takes the token that must come next.
func (r *reader) expect(text string) error {
	if !r.take(text) {
		return r.mismatch(oneOf(text))
	}
	return nil
}

// mismatch reports that the next token is not what is wanted.
func (r *reader) mismatch(want expectation) *mismatch {
	return &mismatch{token: *r.Peek(), want: want}
}

// firstOnLine reports whether the next token is on another line than the one before it.
func (r *reader) firstOnLine() bool { return r.RawPeek().Pos.Line < r.Peek().Pos.Line }

// notKeyword returns an error if the next word is a keyword although a name could
// stand here, where want is expected. It is a keyword if what follows can only
// follow that.
func (r *reader) notKeyword(want expectation) error {
	if !r.keyword() {
		return nil
	}
	m := r.mismatch(want)
	if isClauseWord(r.word()) && !r.firstOnLine() {
		m.help = fmt.Sprintf("Add it before `%s`. If that is a name in your model, write `(%s)`.", r.word(), r.word())
	}
	return m
}

// keyword reports whether the next word is a keyword although a name could stand here.
func (r *reader) keyword() bool {
	word := r.word()
	if r.depth > 0 || !isStatement(word) && !isClauseWord(word) {
		return false
	}
	a := r.after(1)
	operand := a.Type == numberToken ||
		a.Type == nameToken && !isClauseWord(a.Value) && !operators[a.Value] && !startsStatement(a, r.after(2), r.after(3))
	switch {
	case startsStatement(*r.Peek(), a, r.after(2)):
		return true
	case isClauseWord(word):
		return operand || a.Value == "(" || a.Type == nameToken && !operators[a.Value] && (word == "up" || word == "never" || word == "no")
	}
	return operand && !isStatement(a.Value) && r.firstOnLine() && a.Pos.Line == r.Peek().Pos.Line
}

// commas reads items separated by commas.
func commas[T any](r *reader, item func() (T, error)) ([]T, error) {
	var items []T
	for {
		x, err := item()
		if err != nil {
			return items, err
		}
		items = append(items, x)
		if !r.take(",") {
			return items, nil
		}
	}
}

// bracketed reads what stands between an opening bracket, which is the next
// token, and its closing one.
func bracketed[T any](r *reader, close string, content func() (T, error)) (T, error) {
	r.Next()
	r.depth++
	x, err := content()
	r.depth--
	if err == nil {
		err = r.expect(close)
	}
	return x, err
}

// list reads items separated by commas in parentheses.
func list[T any](r *reader, item func() (T, error)) ([]T, error) {
	return bracketed(r, ")", func() ([]T, error) { return commas(r, item) })
}

// name reads a Name.
func (r *reader) name() (*Name, error) {
	t := *r.Peek()
	if r.word() == "" {
		return nil, r.mismatch(aName)
	}
	r.Next()
	return &Name{extent(t), t.Value}, nil
}

// ref reads a Ref.
func (r *reader) ref() (*Ref, error) {
	if err := r.notKeyword(aReference); err != nil {
		return nil, err
	}
	from := r.Peek().Pos
	ref := &Ref{}
	for {
		s, err := r.segment()
		if err != nil {
			return nil, err
		}
		ref.Path = append(ref.Path, s)
		if !r.take(".") {
			ref.Span = r.span(from)
			return ref, nil
		}
	}
}

// segment reads a Segment.
func (r *reader) segment() (Segment, error) {
	t := *r.Peek()
	if r.word() == "" {
		return Segment{}, r.mismatch(aReference)
	}
	r.Next()
	s := Segment{extent(t), t.Value, nil}
	if !r.is("[") {
		return s, nil
	}
	var err error
	s.Index, err = bracketed(r, "]", r.count)
	s.Span = r.span(t.Pos)
	return s, err
}

// Parse reads a name; it implements participle.Parseable.
func (n *Name) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	if r.firstOnLine() && clauseStarts[r.word()] {
		if err := r.notKeyword(aName); err != nil {
			return err
		}
	}
	return into(n, r.name)
}

// Parse reads the name of a way to fail, if there is one; it implements
// participle.Parseable.
func (m *ModeName) Parse(lex *lexer.PeekingLexer) error {
	if !slices.Contains(model.ModeNames(), lex.Peek().Value) {
		return participle.NextMatch
	}
	*m = ModeName(lex.Next().Value)
	return nil
}

// Parse reads the name of one of several failures or streams, if there is one; it implements
// participle.Parseable.
func (l *Label) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	word, next := r.word(), r.after(1)
	if word == "" || clauseWords[word] || isMode(word) || r.atSynonym() {
		return participle.NextMatch
	}
	before := lex.Range(0, lex.RawCursor())
	for len(before) > 0 && before[len(before)-1].Type == spaceToken {
		before = before[:len(before)-1]
	}
	if before[len(before)-1].Value == "fails" {
		if !(next.Value == "every" || next.Value == "at" || isMode(next.Value)) || nearMode(word) {
			return participle.NextMatch
		}
	} else if next.Type != numberToken && (next.Type != nameToken || clauseWords[next.Value] || level(next.Value) > 0) {
		return participle.NextMatch
	}
	t := *lex.Next()
	*l = Label{extent(t), t.Value}
	return nil
}

func isMode(word string) bool { return slices.Contains(model.ModeNames(), word) }

// nearMode reports whether a word is a mode with one letter wrong.
func nearMode(word string) bool {
	return slices.ContainsFunc(model.ModeNames(), func(mode string) bool { return oneOff(word, mode) })
}

// oneOff reports whether one letter more, less or other, or two swapped, make one word of another.
func oneOff(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	swapped := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	return a != b && (len(a) <= 1 && len(b) <= 1 || swapped)
}

// Parse reads "optional" where it ends a need; it implements participle.Parseable. Before a name it starts a clause.
func (o *Optional) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	next := r.after(1)
	clause := next.Value == "hours" && r.isHours(2) || next.Value == "errors" && r.after(2).Type == numberToken
	if !r.is("optional") || next.Value == "(" || next.Type == numberToken || next.Type == nameToken && !clauseStarts[next.Value] && !clause {
		return participle.NextMatch
	}
	o.Span = extent(*lex.Next())
	return nil
}

// Parse reads how a group fails; it implements participle.Parseable.
func (f *GroupClause) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	if !r.is("fails") && !r.is("common") && !r.is("maintenance") {
		return participle.NextMatch
	}
	from, next := r.Peek().Pos, r.after(1)
	if next.Type != numberToken && next.Value != "(" {
		var err error
		f.Clause, err = bodies["service"][r.word()](lex)
		f.Span = r.span(from)
		return err
	}
	r.Next()
	var err error
	if f.Share, err = r.binary(1, "a percentage such as `5%`"); err == nil && r.take("repair") {
		f.Repair, err = r.time()
	}
	f.Span = r.span(from)
	return err
}

// Parse reads how many parts are out at a time, if that is said here; it implements
// participle.Parseable.
func (t *Together) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	if next := r.Peek(); next.Type != numberToken && next.Type != nameToken && next.Value != "(" {
		return participle.NextMatch
	}
	return into(t, func() (*Together, error) {
		from, all := r.Peek().Pos, &Together{}
		if !r.take("all") {
			var err error
			if all.Count, err = r.count(); err != nil {
				return nil, err
			}
		}
		for _, word := range []string{"at", "a", "time"} {
			if err := r.expect(word); err != nil {
				return nil, err
			}
		}
		all.Span = r.span(from)
		return all, nil
	})
}

// Parse reads a reference; it implements participle.Parseable.
func (f *Ref) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	return into(f, r.ref)
}

// Parse reads the members of a group; it implements participle.Parseable.
func (m *Members) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	return into(m, func() (*Members, error) { return r.members(true) })
}

// into reads a node into n.
func into[T any](n *T, read func() (*T, error)) error {
	x, err := read()
	if err == nil {
		*n = *x
	}
	return err
}
