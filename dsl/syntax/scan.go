package syntax

import (
	"cmp"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"
)

const (
	nameToken lexer.TokenType = iota + 1
	numberToken
	stringToken
	punctToken
	commentToken // elided
	spaceToken   // elided; it keeps the end of a node before the space
)

const (
	maxName   = 256     // bytes in a name or number
	maxString = 1 << 14 // bytes in a text
)

// definition is the lexer of the language, for participle.
type definition struct{}

// Symbols names the token types for the grammar.
func (definition) Symbols() map[string]lexer.TokenType {
	return map[string]lexer.TokenType{
		"EOF": lexer.EOF, "Name": nameToken, "Number": numberToken, "String": stringToken,
		"Punct": punctToken, "Comment": commentToken, "Space": spaceToken,
	}
}

// Lex reads all of r.
func (definition) Lex(file string, r io.Reader) (lexer.Lexer, error) {
	src, err := io.ReadAll(r)
	return newScanner(file, string(src), func(Error) {}), err
}

// scanner cuts a source into tokens. What is no token is reported and left out.
type scanner struct {
	src    string
	pos    Position
	report func(Error)
	// stopped makes the rest of the source count for nothing.
	stopped bool
}

func newScanner(file, src string, report func(Error)) *scanner {
	s := &scanner{src: src, pos: Position{Filename: file, Line: 1, Column: 1}, report: report}
	s.pos.Offset = len(src) - len(strings.TrimPrefix(src, "\ufeff"))
	return s
}

// Next returns the next token; at the end of the source, EOF.
func (s *scanner) Next() (lexer.Token, error) {
	for s.pos.Offset < len(s.src) && !s.stopped {
		start, rest := s.pos, s.src[s.pos.Offset:]
		kind, n := token(rest)
		if kind != lexer.EOF {
			s.advance(rest[:n])
			t := lexer.Token{Type: kind, Value: rest[:n], Pos: start}
			if e := check(t, Span{start, s.pos}); e != nil {
				s.report(*e)
			}
			return t, nil
		}
		// A run of characters that begin no token.
		_, n = utf8.DecodeRuneInString(rest)
		for n < len(rest) && rest[n] != '\n' {
			if kind, _ := token(rest[n:]); kind != lexer.EOF {
				break
			}
			_, w := utf8.DecodeRuneInString(rest[n:])
			n += w
		}
		s.advance(rest[:n])
		s.report(*characterError(rest[:n], Span{Pos: start, EndPos: s.pos}))
	}
	return lexer.EOFToken(s.pos), nil
}

// advance moves over text.
func (s *scanner) advance(text string) {
	s.pos.Offset += len(text)
	if i := strings.LastIndexByte(text, '\n'); i >= 0 {
		s.pos.Line += strings.Count(text, "\n")
		s.pos.Column = 1
		text = text[i+1:]
	}
	s.pos.Column += utf8.RuneCountInString(text)
}

// token returns the type and length of the token that s starts with, EOF for
// none.
func token(s string) (lexer.TokenType, int) {
	n := 1
	switch c := s[0]; {
	case isSpace(c):
		for n < len(s) && isSpace(s[n]) {
			n++
		}
		return spaceToken, n
	case c == '#' || strings.HasPrefix(s, "//"):
		return commentToken, lineLength(s)
	case c == '"':
		// Up to the closing quote or the end of the line.
		for ; n < len(s); n++ {
			switch {
			case s[n] == '"':
				return stringToken, n + 1
			case s[n] == '\n':
				return stringToken, lineLength(s)
			case s[n] == '\\' && n+1 < len(s) && s[n+1] != '\n':
				n++
			}
		}
		return stringToken, n
	case isDigit(c):
		// Digits and the units that touch them.
		for n = 0; n < len(s) && isDigit(s[n]); {
			n += digits(s[n:])
			if n < len(s) && s[n] == '%' {
				return numberToken, n + 1
			}
			for n < len(s) && !isDigit(s[n]) {
				r, w := utf8.DecodeRuneInString(s[n:])
				if r != '_' && !unicode.IsLetter(r) {
					break
				}
				n += w
			}
		}
		if votePrefix(s[:n]) > 0 {
			return nameToken, n
		}
		return numberToken, n
	case (c == '<' || c == '>' || c == '=') && len(s) > 1 && s[1] == '=':
		return punctToken, 2
	case strings.IndexByte("{}()[],.=+-*/:<>%", c) >= 0:
		return punctToken, 1
	}
	if n := nameLength(s); n > 0 {
		return nameToken, n
	}
	return lexer.EOF, 0
}

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\n' || c == '\r' }

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// lineLength returns the length of the first line of s, without the line end.
func lineLength(s string) int {
	if i := strings.IndexByte(s, '\n'); i >= 0 {
		s = s[:i]
	}
	return len(strings.TrimRight(s, " \t\r"))
}

// digits returns the length of the decimal number that s starts with: digits
// with an optional fraction and an optional exponent.
func digits(s string) int {
	n := run(s)
	if n < len(s) && s[n] == '.' && run(s[n+1:]) > 0 {
		n += 1 + run(s[n+1:])
	}
	if n == 0 || n == len(s) || s[n]|0x20 != 'e' {
		return n
	}
	e := n + 1
	if e < len(s) && (s[e] == '+' || s[e] == '-') {
		e++
	}
	if k := run(s[e:]); k > 0 {
		return e + k
	}
	return n
}

// run returns the number of digits that s starts with.
func run(s string) int { return len(s) - len(strings.TrimLeft(s, "0123456789")) }

// nameLength returns the length of the name that s starts with, 0 for none.
// A "-" belongs to it between two characters of a name.
func nameLength(s string) int {
	n, dash := 0, 0
	for n < len(s) {
		r, w := utf8.DecodeRuneInString(s[n:])
		switch {
		case r == '_' || unicode.IsLetter(r):
		case n > 0 && (unicode.IsDigit(r) || unicode.IsMark(r)):
		case n > 0 && r == '-' && dash == 0:
			dash = 1
			n++
			continue
		default:
			return n - dash
		}
		dash = 0
		n += w
	}
	return n - dash
}

// Terms splits the number into its parts: 1h30m into {1 h} {30 m}, 3.5 nines
// into {3.5 nines}, 4 into {4 ""}.
func (n *Number) Terms() []Term {
	var terms []Term
	for rest := n.Text; rest != ""; {
		d := digits(rest)
		u := d
		for u < len(rest) && !isDigit(rest[u]) {
			u++
		}
		unit := strings.TrimSpace(rest[d:u])
		terms = append(terms, Term{rest[:d], cmp.Or(writtenOut(unit), unit)})
		rest = rest[u:]
	}
	return terms
}

// Value returns the text without its quotes, escapes replaced; "" where there is none.
func (s *String) Value() string {
	if s == nil {
		return ""
	}
	text := strings.TrimSuffix(strings.TrimPrefix(s.Text, `"`), `"`)
	return strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(text)
}
