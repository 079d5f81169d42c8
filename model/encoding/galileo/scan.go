package galileo

import (
	"strings"
	"unicode/utf8"

	"nines/model"
)

// Files are data of strangers, so their size is bounded.
const (
	maxTokens = 500_000
	maxName   = 1000
	maxDepth  = 10_000 // gates above each other
)

func (r *decoder) errorf(code string, at model.Pos, help, format string, args ...any) {
	r.Report(model.Error, code, at, help, format, args...)
}

// A token is a word, a name in quotes, or one of the signs ; and =.
type token struct {
	text   string
	quoted bool
	first  bool // on its line
	at     model.Pos
}

func (t token) is(word string) bool { return !t.quoted && strings.EqualFold(t.text, word) }

// scan divides a text into tokens, without its comments.
func (r *decoder) scan(file, text string) []token {
	var list []token
	var comment model.Pos // where the one that is open begins
	number := 0
	for line := range strings.Lines(text) {
		number++
		column, first := 1, true
		for rest := line; rest != ""; {
			at, length, found := model.Pos{File: file, Line: number, Column: column}, 1, false
			switch {
			case comment.Line > 0:
				if length = strings.Index(rest, "*/") + 2; length < 2 {
					length = len(rest)
				} else {
					comment = model.Pos{}
				}
			case strings.HasPrefix(rest, "//"):
				length = len(rest)
			case strings.HasPrefix(rest, "/*"):
				comment, length = at, 2
			case strings.ContainsRune(" \t\r\n\f", rune(rest[0])):
			case rest[0] == ';' || rest[0] == '=':
				found = true
			case rest[0] == '"':
				if length = strings.IndexByte(rest[1:], '"') + 2; length < 2 {
					r.errorf("E121", at, "", "This name has no closing quotation mark.")
					return nil
				}
				found = true
			default:
				if length = strings.IndexAny(rest, " \t\r\n\f;=\""); length < 0 {
					length = len(rest)
				}
				for _, opening := range []string{"//", "/*"} {
					if i := strings.Index(rest[:length], opening); i > 0 {
						length = i
					}
				}
				found = true
			}
			column += utf8.RuneCountInString(rest[:length])
			if found {
				t := token{text: rest[:length], quoted: rest[0] == '"', first: first, at: at}
				t.text = strings.Trim(t.text, `"`)
				t.at.EndLine, t.at.EndColumn, first = number, column, false
				list = append(list, t)
			}
			rest = rest[length:]
			switch {
			case len(list) > maxTokens:
				r.errorf("E121", at, "Split the tree into smaller files.", "The file is too large: it has more than %d words.", maxTokens)
				return nil
			case found && len(list[len(list)-1].text) > maxName:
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

// statements divides tokens at semicolons. One that is missing at the end of a line
// is taken to be there if a new statement begins on the next.
func statements(list []token) [][]token {
	var all [][]token
	begin := 0
	end := func(i int) {
		if i > begin {
			all = append(all, list[begin:i])
		}
		begin = i
	}
	for i, t := range list {
		switch {
		case t.is(";"):
			end(i)
			begin++
		case t.first && begins(list[i:]):
			end(i)
		}
	}
	end(len(list))
	return all
}

// begins says whether the tokens that start a line start a statement, and do not go on
// with the one before.
func begins(list []token) bool {
	if list[0].is("toplevel") || len(list) < 2 || list[1].quoted {
		return list[0].is("toplevel")
	}
	_, gate := gateOf(list[1].text)
	return gate || len(list) > 2 && list[2].is("=") && !list[1].is("=")
}
