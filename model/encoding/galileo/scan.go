package galileo

import (
	"strings"
	"unicode/utf8"

	"nines/model"
)

// Input files are untrusted, so their size is limited.
const (
	maxTokens = 500_000
	maxName   = 1000   // bytes
	maxDepth  = 10_000 // nested gates
)

// whitespace lists the characters that separate tokens.
const whitespace = " \t\r\n\f"

// errorf reports an error with a diagnostic code, a help text and a formatted message.
func (r *decoder) errorf(code string, at model.Pos, help, format string, args ...any) {
	r.Report(model.Error, code, at, help, format, args...)
}

// A token is a word, a quoted name, ";" or "=".
type token struct {
	text   string // without quotes
	quoted bool
	first  bool // it is the first token on its line
	at     model.Pos
}

// is reports whether t is the given keyword or punctuation, unquoted and in any case.
func (t token) is(word string) bool { return !t.quoted && strings.EqualFold(t.text, word) }

// scan splits text into tokens, and drops the comments. If a quote is not closed or a size limit is
// exceeded, it reports an error and returns nil. If a comment is not closed, it reports an error and
// returns the tokens before the comment.
func (r *decoder) scan(file, text string) []token {
	var list []token
	var comment model.Pos // the start of the open block comment, or zero
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		column := 1
		first := true
		for rest := line; rest != ""; {
			at := model.Pos{File: file, Line: lineNumber, Column: column}
			length := 1 // the number of bytes to consume
			isToken := false
			switch {
			case comment.Line > 0: // inside a block comment
				length = len(rest)
				if end := strings.Index(rest, "*/"); end >= 0 {
					length = end + len("*/")
					comment = model.Pos{}
				}
			case strings.HasPrefix(rest, "//"):
				length = len(rest)
			case strings.HasPrefix(rest, "/*"):
				comment = at
				length = len("/*")
			case strings.ContainsRune(whitespace, rune(rest[0])):
				// Skip this one byte.
			case rest[0] == ';' || rest[0] == '=':
				isToken = true
			case rest[0] == '"':
				nameLength := strings.IndexByte(rest[1:], '"')
				if nameLength < 0 {
					r.errorf("E121", at, "", "This name has no closing quotation mark.")
					return nil
				}
				length = nameLength + len(`""`)
				isToken = true
			default:
				length = wordLength(rest)
				isToken = true
			}
			column += utf8.RuneCountInString(rest[:length])
			if isToken {
				t := token{text: strings.Trim(rest[:length], `"`), quoted: rest[0] == '"', first: first, at: at}
				t.at.EndLine = lineNumber
				t.at.EndColumn = column
				list = append(list, t)
				first = false
			}
			rest = rest[length:]
			switch {
			case len(list) > maxTokens:
				r.errorf("E121", at, "Split the tree into smaller files.",
					"The file is too large: it has more than %d words.", maxTokens)
				return nil
			case isToken && len(list[len(list)-1].text) > maxName:
				r.errorf("E121", at, "", "This name is longer than the limit of %d characters.", maxName)
				return nil
			}
		}
	}
	if comment.Line > 0 {
		r.errorf("E121", comment, "Close it with `*/`.", "This comment is never closed.")
	}
	return list
}

// wordLength returns the length in bytes of the unquoted word at the start of s. A word ends at white
// space, punctuation or a comment.
func wordLength(s string) int {
	length := strings.IndexAny(s, whitespace+`;="`)
	if length < 0 {
		length = len(s)
	}
	for _, opening := range []string{"//", "/*"} {
		if i := strings.Index(s[:length], opening); i > 0 {
			length = i
		}
	}
	return length
}

// splitStatements splits the tokens at semicolons, and omits empty statements. It tolerates a missing
// semicolon if the next line clearly starts a new statement.
func splitStatements(list []token) [][]token {
	var all [][]token
	var current []token // the statement so far
	finish := func() {
		if len(current) > 0 {
			all = append(all, current)
		}
		current = nil
	}
	for i, t := range list {
		if t.is(";") {
			finish()
			continue
		}
		if t.first && startsStatement(list[i:]) {
			finish()
		}
		current = append(current, t)
	}
	finish()
	return all
}

// startsStatement reports whether the tokens start with "toplevel", or with a name that is followed by a
// gate type or an attribute.
func startsStatement(list []token) bool {
	if list[0].is("toplevel") {
		return true
	}
	if len(list) < 2 || list[1].quoted {
		return false
	}
	_, isGate := gateKind(list[1].text)
	isAttribute := len(list) > 2 && list[2].is("=") && !list[1].is("=")
	return isGate || isAttribute
}
