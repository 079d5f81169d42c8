package syntax

import (
	"cmp"
	"errors"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// since returns the tokens read since a place in the batch.
func (p *parser) since(start lexer.Checkpoint) []lexer.Token {
	return p.lex.Range(start.RawCursor(), p.lex.RawCursor())
}

// last returns the last token read.
func (p *parser) last() lexer.Token {
	for _, t := range slices.Backward(p.since(lexer.Checkpoint{})) {
		if t.Type != spaceToken {
			return t
		}
	}
	return lexer.Token{}
}

// advance reads up to an offset in the source.
func (p *parser) advance(offset int) {
	for t := p.lex.Peek(); !t.EOF() && t.Pos.Offset < offset; t = p.lex.Peek() {
		p.lex.Next()
	}
}

// atStatement reports whether the next token starts a statement and can be nothing else,
// as "deploys" may.
func (p *parser) atStatement() bool {
	r := reader{PeekingLexer: p.lex}
	return isStatement(r.word()) && !clauseStarts[r.word()] && startsStatement(*p.lex.Peek(), r.after(1), r.after(2))
}

// nextStatement goes from the start of the statement to the next place at or
// after an offset where one may start: after a closing brace, or at the word
// that starts one.
func (p *parser) nextStatement(offset int) {
	p.lex.LoadCheckpoint(p.start)
	line, depth := p.lex.Peek().Pos.Line, 0
	for n := 0; ; n++ {
		t := p.lex.Peek()
		late := n > 0 && t.Pos.Offset >= offset
		first := t.Pos.Line > line
		switch {
		case t.EOF(), t.Value == "}" && depth == 0 && p.inside > 0:
			return
		case !late || !isStatement(t.Value) || clauseStarts[t.Value]:
		case depth == 0 && first, (depth == 0 || first) && p.atStatement():
			return
		}
		line = t.Pos.Line
		p.lex.Next()
		switch t.Value {
		case "(", "[", "{":
			depth++
		case ")", "]":
			depth = max(0, depth-1)
		case "}":
			if depth = 0; late {
				return
			}
		}
	}
}

// nextClause goes to the next place where a clause may start or the body ends.
func (p *parser) nextClause(rules map[string]rule[Clause]) {
	line, depth := p.last().Pos.Line, 0
	for {
		t := p.lex.Peek()
		_, ok := rules[t.Value]
		first := t.Pos.Line > line
		if t.EOF() || t.Value == "}" || ok && depth == 0 || first && (ok || clauseStarts[t.Value] || p.atStatement()) {
			return
		}
		switch t.Value {
		case "(", "[":
			depth++
		case ")", "]":
			depth = max(0, depth-1)
		}
		line = t.Pos.Line
		p.lex.Next()
	}
}

// mismatch is an unexpected token.
type mismatch struct {
	token lexer.Token
	code  string // "": codeUnexpected
	want  string
	words []string // what may have been meant
	help  string
}

// Error says what is wanted.
func (m *mismatch) Error() string { return "expected " + m.want }

var (
	expected = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\(expected (.*)\)$`) })
	leading  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^\(?("[^"]+"( \| )?)+`) })
	literal  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`"([^"]+)"`) })
	keyword  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`'([a-z]+)'`) })
)

// explain reports why a statement or clause cannot be read, of which n has been
// read, and returns the offset of the place.
func (p *parser) explain(err error, n Node) int {
	if done, is := errors.AsType[*Error](err); is {
		p.fail(*done)
		return done.Pos.Offset
	}
	m := &mismatch{token: *p.lex.Peek(), want: "something else"}
	var unexpected *participle.UnexpectedTokenError
	if !errors.As(err, &m) && errors.As(err, &unexpected) {
		// What participle expected first: for a person, and the words.
		m.token = unexpected.Unexpected
		if production := expected().FindStringSubmatch(unexpected.Message()); production == nil {
		} else if strings.HasPrefix(production[1], "String") {
			m.want = "a text in quotes"
		} else {
			quoted := literal().FindAllString(leading().FindString(production[1]), -1)
			m.want = either(quoted)
			for _, q := range quoted {
				m.words = append(m.words, strings.Trim(q, `"`))
			}
		}
	}
	p.advance(m.token.Pos.Offset)
	got, t := quote(m.token.Value), m.token
	if t.EOF() {
		t, got = p.follow, quote(p.follow.Value)
	}
	at, last := extent(t), p.last()
	if t.EOF() {
		if at = extent(last); at.EndPos.Offset > t.Pos.Offset { // another word was read in its place
			at.EndPos = t.Pos
		}
		at.Pos, got = at.EndPos, "end of file"
	}
	e := problem(at, cmp.Or(m.code, codeUnexpected), "unexpected %s, expected %s", got, m.want)
	// The innermost bracket that is open there may be the mistake.
	var open []lexer.Token
	for _, k := range p.since(p.start) {
		if k.Pos.Offset >= m.token.Pos.Offset {
			break
		}
		switch k.Value {
		case "(", "[", "{":
			open = append(open, k)
		case ")", "]", "}":
			open = open[:max(0, len(open)-1)]
		}
	}
	if len(open) > 0 {
		bracket := open[len(open)-1]
		closes := !m.token.EOF() && strings.Index(")]}", m.token.Value) == strings.Index("([{", bracket.Value)
		if !closes && (strings.Contains(")]}", m.token.Value) || p.atStatement() || m.want == `")"` || m.want == `"]"`) {
			at := extent(bracket)
			e.Code, e.Other = codeUnclosed, &Place{at.Pos, at.EndPos, quote(bracket.Value) + " opened here"}
		}
	}
	words, help := m.words, m.help
	if n != nil {
		words = slices.Concat(words, options(n))
	}
	if s, ok := n.(Statement); ok && help == "" && e.Code != codeUnclosed && strings.HasPrefix(m.want, `"`) {
		if _, text := example(s); text != "" {
			help = "for example: " + text
		}
	}
	if t.Type != nameToken {
		words = nil
	}
	var other string
	e.Edit, other = correction(last, t, p.behind(t))
	e.Help = cmp.Or(hint(last, t, m.want), other, didYouMean(suggest(t.Value, words)), help)
	p.fail(*e)
	return e.Pos.Offset
}

// behind returns the token after another one that has been read or comes next.
func (p *parser) behind(t lexer.Token) lexer.Token {
	for _, next := range p.since(p.start) {
		if next.Pos.Offset > t.Pos.Offset && next.Type != spaceToken {
			return next
		}
	}
	if next := *p.lex.Peek(); next.Pos.Offset > t.Pos.Offset {
		return next
	}
	r := reader{PeekingLexer: p.lex}
	return r.after(1)
}

// options returns the keywords in the grammar of n.
func options(n Node) []string {
	var words []string
	if _, ok := n.(*Fails); ok {
		words = model.ModeNames()
	}
	for field := range reflect.TypeOf(n).Elem().Fields() {
		words = append(words, keywordsOf(field)...)
	}
	return words
}

// keywordsOf returns the keywords in the grammar of a field.
func keywordsOf(field reflect.StructField) (words []string) {
	for _, w := range keyword().FindAllStringSubmatch(field.Tag.Get("parser"), -1) {
		words = append(words, w[1])
	}
	return words
}
