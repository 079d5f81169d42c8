package draft

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"sync"

	"nines/dsl/syntax"
)

// This file has the methods of update that look up declarations in the existing model and edit its source.

// A block is a declaration in an existing model.
type block struct {
	name         string
	keyword      string // such as "service"; "components" or "domains" for an array
	statement    syntax.Statement
	parent       *block          // the domain that it is declared in; nil if there is none
	words        map[string]bool // the words in the statement, outside of comments and strings
	commentWords map[string]bool // the words in its comments; see commentWordsOf
	aliasOf      string          // see aliasedBy
}

var (
	namePattern = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(nameSyntax) })
	// stringPattern matches a string in double quotes, which may contain backslash escapes.
	stringPattern = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`"(?:\\.|[^"\\\n])*"`) })
)

// wordsOf returns the set of words in text that have the form of a name.
func wordsOf(text []byte) map[string]bool {
	words := map[string]bool{}
	for _, w := range namePattern().FindAll(text, -1) {
		words[string(w)] = true
	}
	return words
}

// readBlocks adds the declarations among statements to u.blocks, and recurses into domains. The argument parent is the
// domain that contains the statements, or nil.
func (u *update) readBlocks(statements []syntax.Statement, parent *block) {
	for _, s := range statements {
		keyword, name := syntax.Declares(s)
		if name == nil {
			continue
		}
		at := s.Extent()
		if c, ok := s.(*syntax.Component); ok && c.Size != nil { // an array
			keyword += "s"
		}
		b := &block{
			name:         name.Text,
			keyword:      keyword,
			statement:    s,
			parent:       parent,
			words:        wordsOf(u.code[at.Pos.Offset:at.EndPos.Offset]),
			commentWords: u.commentWordsOf(s),
			aliasOf:      u.aliasedBy(s),
		}
		u.blocks[b.name] = append(u.blocks[b.name], b)
		if c, ok := s.(*syntax.Component); ok {
			u.readBlocks(c.Inside, b)
		}
	}
}

// commentWordsOf returns the words in the comments of s, including a comment at the end of its last line. It skips the
// comments in which an import has listed services (see countsAsMention).
func (u *update) commentWordsOf(s syntax.Statement) map[string]bool {
	at := s.Extent()
	var text []byte
	for _, c := range u.commentsIn(at.Pos.Offset, u.lineEnd(at.EndPos.Offset)) {
		if countsAsMention(c.Text) {
			text = append(text, c.Text+" "...)
		}
	}
	return wordsOf(text)
}

// find returns the top-level declaration with the given name, or else the only declaration with that name inside a
// domain. It returns nil if there is none or if the name is ambiguous.
func (u *update) find(name string) *block {
	all := u.blocks[name]
	if len(all) == 1 {
		return all[0]
	}
	for _, b := range all {
		if b.parent == nil {
			return b
		}
	}
	return nil
}

// canBeNeeded reports whether a declaration with the given keyword can be named after `needs`.
func canBeNeeded(keyword string) bool {
	switch keyword {
	case "component", "domain", "service", "system", "let", "pool", "quorum", "vote", "bft", "standby", "store":
		return true
	}
	return false
}

// isVisible reports whether a service in the domain from can write `needs name`. A nil domain means the top level.
// Services that this update adds are visible too.
func (u *update) isVisible(name string, from *block) bool {
	// Search from the innermost domain outward. The nearest declaration decides.
	for ; from != nil; from = from.parent {
		if b := u.declaredIn(from, name); b != nil {
			return canBeNeeded(b.keyword)
		}
	}
	if b := u.declaredIn(nil, name); b != nil {
		return canBeNeeded(b.keyword)
	}
	return u.added[name]
}

// declaredIn returns the declaration of name directly in domain, or nil if there is none. A nil domain means the top
// level.
func (u *update) declaredIn(domain *block, name string) *block {
	for _, b := range u.blocks[name] {
		if b.parent == domain {
			return b
		}
	}
	return nil
}

// mentions reports whether name appears in b. It also searches the groups, stores, systems and `let` declarations that
// b refers to, recursively. seen holds the blocks that were already searched.
func (u *update) mentions(b *block, name string, seen map[*block]bool) bool {
	if b.words[name] {
		return true
	}
	seen[b] = true
	for w := range b.words {
		for _, next := range u.blocks[w] {
			if next.isCombination() && !seen[next] && u.mentions(next, name, seen) {
				return true
			}
		}
	}
	return false
}

// isCombination reports whether b declares a group, a store, a system or a `let`.
func (b *block) isCombination() bool {
	if _, isComponent := b.statement.(*syntax.Component); isComponent {
		return false
	}
	return canBeNeeded(b.keyword) && b.keyword != "service"
}

// commentsIn returns the comments that start at or after the byte offset from, and before the offset to.
func (u *update) commentsIn(from, to int) []*syntax.Comment {
	// first returns the index of the first comment that starts at or after offset.
	first := func(offset int) int {
		i, _ := slices.BinarySearchFunc(u.file.Comments, offset, func(c *syntax.Comment, offset int) int {
			return cmp.Compare(c.Pos.Offset, offset)
		})
		return i
	}
	return u.file.Comments[first(from):first(to)]
}

// commentsAfter returns the comments from the byte offset to the end of its line. There is at most one.
func (u *update) commentsAfter(offset int) []*syntax.Comment {
	return u.commentsIn(offset, u.lineEnd(offset))
}

// isBlank reports whether text has only white space.
func isBlank(text []byte) bool { return len(bytes.TrimSpace(text)) == 0 }

// lineStart returns the offset of the start of the line that contains offset.
func (u *update) lineStart(offset int) int {
	return bytes.LastIndexByte(u.text[:offset], '\n') + 1
}

// lineEnd returns the offset of the newline that ends the line containing offset, or the length of the text.
func (u *update) lineEnd(offset int) int {
	if n := bytes.IndexByte(u.text[offset:], '\n'); n >= 0 {
		return offset + n
	}
	return len(u.text)
}

// nextLineStart returns the offset of the line after the one that contains offset, or the length of the text.
func (u *update) nextLineStart(offset int) int { return min(u.lineEnd(offset)+1, len(u.text)) }

// offsetAfter returns the offset at which to insert text after a statement. That is the end of its last line, unless
// more code follows on that line.
func (u *update) offsetAfter(s syntax.Statement) int {
	end := s.Extent().EndPos.Offset
	if lineEnd := u.lineEnd(end); isBlank(u.code[end:lineEnd]) {
		return lineEnd
	}
	return end
}

// sourceOf returns the original text of a syntax node.
func (u *update) sourceOf(n syntax.Node) string {
	return string(u.text[n.Extent().Pos.Offset:n.Extent().EndPos.Offset])
}

// replace adds an edit that replaces a syntax node with text.
func (u *update) replace(n syntax.Node, text string) {
	u.edits = append(u.edits, edit{from: n.Extent().Pos.Offset, to: n.Extent().EndPos.Offset, text: text})
}

// insert adds an edit that inserts text at a byte offset.
func (u *update) insert(at int, text string) {
	u.edits = append(u.edits, edit{from: at, to: at, text: text})
}

// deleteBytes adds an edit that deletes u.text[from:to].
func (u *update) deleteBytes(from, to int) {
	u.edits = append(u.edits, edit{from: from, to: to})
}

// removeComment adds an edit that deletes a comment, or its whole line if there is nothing else on it. Removing a
// comment a second time has no effect.
func (u *update) removeComment(c *syntax.Comment) {
	if u.removedComments[c] {
		return
	}
	u.removedComments[c] = true
	start := c.Pos.Offset
	if lineStart := u.lineStart(start); isBlank(u.text[lineStart:start]) {
		u.deleteBytes(lineStart, u.nextLineStart(start))
	} else {
		u.deleteBytes(start, c.EndPos.Offset)
	}
}

// wordCounts returns how often each word appears in the model, outside of comments and strings. An alias is no
// use of its service.
func (u *update) wordCounts() map[string]int {
	count := map[string]int{}
	for _, w := range namePattern().FindAll(u.code, -1) {
		count[string(w)]++
	}
	for _, a := range u.aliases() {
		count[a.service]--
	}
	return count
}

// clausesNaming returns the clauses of a service in which a name appears.
func (u *update) clausesNaming(service, name string) []syntax.Clause {
	b := u.find(service)
	if b == nil {
		return nil
	}
	clauses, _ := clausesOf(b)
	return slices.DeleteFunc(slices.Clone(clauses), func(c syntax.Clause) bool { return !wordsOf([]byte(u.codeOf(c)))[name] })
}
