package syntax

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"
)

// Error is a mistake in a source file.
type Error struct {
	Pos, End Position // what is wrong
	Code     string   // "E001".."E0xx"
	Message  string   // one lower-case sentence that says what was expected and what came instead
	Help     string   // one line, "" for none
	Other    *Place   // a second place, nil for none
	Edit     Edit     // the way out as a change; from the zero Position on where there is none
	Promise  bool     // it is in a requirement, without which the rest means the same
}

// Edit is what is to stand in a span.
type Edit struct {
	Span
	Text string
}

// Place is a second position that explains an Error.
type Place struct {
	Pos, End Position
	Text     string // what is there, such as "opened here"
}

// Error returns "file:line:col: message".
func (e Error) Error() string {
	return fmt.Sprintf("%s: %s", e.Pos, e.Message)
}

// The codes of syntax errors.
const (
	codeCharacter  = "E001" // a character that begins no token, or bad UTF-8
	codeString     = "E002" // a text without its closing quote, or a bad escape
	codeNumber     = "E003" // an unknown unit, or a number out of range
	codeLength     = "E004" // a name, text, quantity or statement that is too long
	codeDepth      = "E005" // brackets nested too deeply
	codeUnexpected = "E006" // a token that does not fit
	codeUnclosed   = "E007" // a bracket without its closing one
	codeStatement  = "E008" // an unknown statement
	codeClause     = "E009" // an unknown clause
	codeRepeated   = "E010" // an option given twice
	codeMissing    = "E011" // an option left out
	codeUnit       = "E012" // a number without its unit
	codeChain      = "E013" // "else" after "else"
	codeShare      = "E014" // a branch of mix without its share
	codeForm       = "E015" // an unknown function or structure
	codeTooMany    = "E016" // reading stopped
)

// problem returns an error about a span.
func problem(at Span, code, format string, args ...any) *Error {
	return &Error{Pos: at.Pos, End: at.EndPos, Code: code, Message: fmt.Sprintf(format, args...)}
}

// extent returns the span of a token.
func extent(t lexer.Token) Span {
	end := t.Pos
	end.Offset += len(t.Value)
	end.Column += utf8.RuneCountInString(t.Value)
	return Span{t.Pos, end}
}

// quote returns text in quotes, shortened.
func quote(text string) string {
	if strings.HasPrefix(text, `"`) {
		return shorten(text)
	}
	return `"` + shorten(text) + `"`
}

// shorten returns text for a message: with its middle left out if it is long,
// and without characters that a terminal would obey.
func shorten(text string) string {
	const most, head, tail = 40, 30, 7
	clean := func(s string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsPrint(r) {
				return r
			}
			return utf8.RuneError
		}, s)
	}
	if len(text) <= 4*most && utf8.RuneCountInString(text) <= most {
		return clean(text)
	}
	from, to := 0, len(text)
	for range head {
		_, w := utf8.DecodeRuneInString(text[from:])
		from += w
	}
	for range tail {
		_, w := utf8.DecodeLastRuneInString(text[:to])
		to -= w
	}
	return clean(text[:from]) + "..." + clean(text[max(from, to):])
}
