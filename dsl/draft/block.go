package draft

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/dsl/syntax"
)

// A block is a statement that declares something.
type block struct {
	name, keyword string // of an array of components or domains "components" or "domains"
	statement     syntax.Statement
	around        *block          // the domain that it is declared in; nil if there is none
	words         map[string]bool // in it, without its comments and titles
	remarks       map[string]bool // words of its comments
}

var (
	word   = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(aName) })
	quotes = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`"(?:\\.|[^"\\\n])*"`) })
)

func wordsOf(text []byte) map[string]bool {
	words := map[string]bool{}
	for _, w := range word().FindAll(text, -1) {
		words[string(w)] = true
	}
	return words
}

// readBlocks lists what is declared, also in domains.
func (u *update) readBlocks(statements []syntax.Statement, around *block) {
	for _, s := range statements {
		keyword, name := syntax.Declares(s)
		if name == nil {
			continue
		}
		at := s.Extent()
		if c, ok := s.(*syntax.Component); ok && c.Size != nil {
			keyword += "s"
		}
		b := &block{name: name.Text, keyword: keyword, statement: s, around: around, words: wordsOf(u.code[at.Pos.Offset:at.EndPos.Offset])}
		var remarks []byte
		for _, c := range u.commentsIn(at.Pos.Offset, u.lineEnd(at.EndPos.Offset)) { // also one behind it
			if countsAsMention(c.Text) {
				remarks = append(append(remarks, c.Text...), ' ')
			}
		}
		b.remarks = wordsOf(remarks)
		u.blocks[b.name] = append(u.blocks[b.name], b)
		if c, ok := s.(*syntax.Component); ok {
			u.readBlocks(c.Inside, b)
		}
	}
}

// find returns what has a name: outside of all domains, or the only one; nil for none, and for several.
func (u *update) find(name string) *block {
	all := u.blocks[name]
	for _, b := range all {
		if b.around == nil || len(all) == 1 {
			return b
		}
	}
	return nil
}

// answers reports whether requests may be sent to what a keyword declares.
func answers(keyword string) bool {
	return slices.Contains(strings.Fields("component domain service system let pool quorum vote bft standby store"), keyword)
}

// reachable reports whether a service that is declared in a domain, or nil, can need something by its name alone.
func (u *update) reachable(name string, from *block) bool {
	for ; ; from = from.around {
		for _, b := range u.blocks[name] {
			if b.around == from {
				return answers(b.keyword)
			}
		}
		if from == nil {
			return u.added[name]
		}
	}
}

// mentions reports whether a block has a name in it, or a group or expression that it names.
func (u *update) mentions(b *block, name string, seen map[*block]bool) bool {
	if b.words[name] {
		return true
	}
	seen[b] = true
	for w := range b.words {
		for _, next := range u.blocks[w] {
			if _, part := next.statement.(*syntax.Component); !part && answers(next.keyword) && next.keyword != "service" && !seen[next] && u.mentions(next, name, seen) {
				return true
			}
		}
	}
	return false
}

// commentsIn returns those that begin between two offsets.
func (u *update) commentsIn(from, to int) []*syntax.Comment {
	first := func(offset int) int {
		i, _ := slices.BinarySearchFunc(u.file.Comments, offset, func(c *syntax.Comment, offset int) int { return cmp.Compare(c.Pos.Offset, offset) })
		return i
	}
	return u.file.Comments[first(from):first(to)]
}

func (u *update) lineStart(offset int) int { return bytes.LastIndexByte(u.text[:offset], '\n') + 1 }

// lineEnd is the offset of the end of a line.
func (u *update) lineEnd(offset int) int {
	if n := bytes.IndexByte(u.text[offset:], '\n'); n >= 0 {
		return offset + n
	}
	return len(u.text)
}

// behind returns where something new can stand behind a statement: after the comments on its line, unless more follows there.
func (u *update) behind(s syntax.Statement) int {
	end := s.Extent().EndPos.Offset
	if line := u.lineEnd(end); len(bytes.TrimSpace(u.code[end:line])) == 0 {
		return line
	}
	return end
}

func (u *update) cut(n syntax.Node) string {
	return string(u.text[n.Extent().Pos.Offset:n.Extent().EndPos.Offset])
}

func (u *update) replace(n syntax.Node, text string) {
	u.edits = append(u.edits, edit{n.Extent().Pos.Offset, n.Extent().EndPos.Offset, text})
}

// remove takes a comment out, with its line where nothing else stands in it.
func (u *update) remove(c *syntax.Comment) {
	if u.removed[c] {
		return
	}
	u.removed[c] = true
	e := edit{c.Pos.Offset, c.EndPos.Offset, ""}
	if begin := u.lineStart(e.from); len(bytes.TrimSpace(u.text[begin:e.from])) == 0 {
		e.from, e.to = begin, min(u.lineEnd(e.from)+1, len(u.text))
	}
	u.edits = append(u.edits, e)
}

// uses counts how often each word stands in the model, outside of comments and titles.
func (u *update) uses() map[string]int {
	count := map[string]int{}
	for _, w := range word().FindAll(u.code, -1) {
		count[string(w)]++
	}
	return count
}
