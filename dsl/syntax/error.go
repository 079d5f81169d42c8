package syntax

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"
)

// Error is a syntax error in a source file. Its texts are full sentences, with model text in backticks.
type Error struct {
	Pos, End Position // the text that is wrong
	Code     string   // "E001" to "E016"
	Message  string   // what is wrong
	Help     string   // what to do about it, or "" if that is obvious
	Other    *Place   // a related position, or nil
	Edit     Edit     // a correction, or the zero Edit if the text could have more than one meaning
	Promise  bool     // the error is inside a requirement, and does not affect the rest of the model

	awaited expectationKind // if the source ends too early: what the parser expected next

	// typoAt is set if an option is missing, and the word at this source offset may be that option with a typo.
	typoAt int

	isParserFault bool // the error reveals a bug in the parser; see accountedFor
}

// givesWayTo reports whether the later error explains e, so that only the later error needs to be shown.
func (e Error) givesWayTo(later Error) bool { return e.typoAt > 0 && e.typoAt == later.Pos.Offset }

// Edit replaces a span of the source with a text.
type Edit struct {
	Span
	Text string
}

// Place is a second position that explains an Error.
type Place struct {
	Pos, End Position
	Text     string // a label, such as "opened here"
}

// placeOf returns the source range of the token t as a Place, whose Text is label.
func placeOf(t lexer.Token, label string) *Place {
	return &Place{Pos: t.Pos, End: spanOf(t).EndPos, Text: label}
}

// Error returns "file:line:col: message".
func (e Error) Error() string {
	return fmt.Sprintf("%s: %s", e.Pos, e.Message)
}

// These are the codes of syntax errors.
const (
	codeCharacter  = "E001" // a character that cannot start a token, or invalid UTF-8
	codeString     = "E002" // a string without its closing quote, or with an invalid escape
	codeNumber     = "E003" // an unknown unit, or a number out of range
	codeLength     = "E004" // a name, string, quantity or statement that is too long
	codeDepth      = "E005" // brackets nested too deeply
	codeUnexpected = "E006" // an unexpected token
	codeUnclosed   = "E007" // a missing closing bracket
	codeStatement  = "E008" // an unknown statement
	codeClause     = "E009" // an unknown clause
	codeRepeated   = "E010" // an option given twice
	codeMissing    = "E011" // a missing option
	codeUnit       = "E012" // a number without its unit
	codeChain      = "E013" // a combination of "else", "covers", "or" and "and" that needs parentheses
	codeShare      = "E014" // a branch of mix without its share
	codeForm       = "E015" // an unknown function, distribution or way to combine components
	codeTooMany    = "E016" // too many errors to continue
)

// errorAt returns an Error with the given span and code, and a message formatted as by fmt.Sprintf.
func errorAt(at Span, code, format string, args ...any) *Error {
	return &Error{Pos: at.Pos, End: at.EndPos, Code: code, Message: fmt.Sprintf(format, args...)}
}

// spanOf returns the span of a token.
func spanOf(t lexer.Token) Span {
	end := t.Pos
	end.Offset += len(t.Value)
	end.Column += utf8.RuneCountInString(t.Value)
	return Span{Pos: t.Pos, EndPos: end}
}

// quote returns text in backticks for use in a message. Long text is shortened.
func quote(text string) string { return "`" + shorten(text) + "`" }

// quoteAll quotes each of the words.
func quoteAll(words []string) []string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = quote(word)
	}
	return quoted
}

// shorten makes source text safe to show in a message. It replaces the middle of a text longer than 40
// runes with "...", and replaces unprintable characters, which could control a terminal, with U+FFFD.
func shorten(text string) string {
	const (
		maxRunes = 40
		head     = 30 // runes kept at the start
		tail     = 7  // runes kept at the end
	)
	// The first test avoids counting the runes of a very long text.
	if len(text) <= utf8.UTFMax*maxRunes && utf8.RuneCountInString(text) <= maxRunes {
		return replaceUnprintable(text)
	}
	headEnd := 0
	for range head {
		_, size := utf8.DecodeRuneInString(text[headEnd:])
		headEnd += size
	}
	tailStart := len(text)
	for range tail {
		_, size := utf8.DecodeLastRuneInString(text[:tailStart])
		tailStart -= size
	}
	tailStart = max(headEnd, tailStart) // keep the two pieces from overlapping
	return replaceUnprintable(text[:headEnd]) + "..." + replaceUnprintable(text[tailStart:])
}

// replaceUnprintable returns text with U+FFFD in place of each unprintable character.
func replaceUnprintable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return utf8.RuneError
	}, text)
}
