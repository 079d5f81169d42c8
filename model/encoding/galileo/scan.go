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
	text       string // without quotes
	quoted     bool
	startsLine bool // it is the first token on its line
	at         model.Pos
}

// is reports whether t is the given keyword or punctuation, unquoted and in any case.
func (t token) is(word string) bool { return !t.quoted && strings.EqualFold(t.text, word) }

// scan splits text into tokens, and drops the comments. If a quote is not closed or a size limit is
// exceeded, it reports an error and returns nil. If a comment is not closed, it reports an error and
// returns the tokens before the comment.
func (r *decoder) scan(file, text string) []token {
	var list []token
	inComment := false         // a block comment is open
	var commentStart model.Pos // where that comment starts
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		column := 1
		first := true // this line has had no token yet
		for rest := line; rest != ""; {
			at := model.Pos{File: file, Line: lineNumber, Column: column}
			length := 1 // the number of bytes to consume
			isToken := false
			switch {
			case inComment:
				length = len(rest)
				if end := strings.Index(rest, "*/"); end >= 0 {
					length = end + len("*/")
					inComment = false
				}
			case strings.HasPrefix(rest, "//"):
				length = len(rest)
			case strings.HasPrefix(rest, "/*"):
				inComment = true
				commentStart = at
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
			written := rest[:length]
			rest = rest[length:]
			if !isToken {
				continue
			}
			t := token{text: strings.Trim(written, `"`), quoted: written[0] == '"', startsLine: first, at: at}
			t.at.EndLine = lineNumber
			t.at.EndColumn = column
			list = append(list, t)
			first = false
			if !r.checkTokenLimits(len(list), t.text, at) {
				return nil
			}
		}
	}
	if inComment {
		r.errorf("E121", commentStart, "Close it with `*/`.", "This comment is never closed.")
	}
	return list
}

// checkTokenLimits reports whether the number of tokens so far and the text of the latest token are within the size
// limits. If not, it reports an error at the given position.
func (r *decoder) checkTokenLimits(count int, text string, at model.Pos) bool {
	if count > maxTokens {
		r.errorf("E121", at, "Split the tree into smaller files.",
			"The file is too large: it has more than %d words.", maxTokens)
		return false
	}
	if len(text) > maxName {
		r.errorf("E121", at, "", "This name is longer than the limit of %d characters.", maxName)
		return false
	}
	return true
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
		if t.startsLine && startsStatement(list[i:]) {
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
