package syntax

import (
	"math"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"
)

const (
	width = 100 // columns of a line, as far as it can be broken
	tab   = "  "
)

// Print returns f in canonical form, with its comments. Printing the result again
// gives the same bytes. A tree that was not read from a source, with all
// positions zero, is printed as well.
func Print(f *File) []byte {
	p := &printer{comments: f.Comments}
	for _, s := range f.Statements {
		p.lead(first(s))
		p.gap(s)
		p.entry(s)
		p.trail(s.Extent().EndPos.Line, math.MaxInt)
		p.newline()
	}
	p.lead(math.MaxInt)
	return align(p.lines)
}

// Text returns a statement in canonical form, without its comments and the last line end.
func Text(s Statement) string {
	return strings.TrimSuffix(string(Print(&File{Statements: []Statement{s}})), "\n")
}

// printer lays out a file line by line.
type printer struct {
	comments []*Comment // those to come
	lines    []line
	line     line // the one being printed
	indent   int
	at       int    // line in the source of what was printed last, 0 at the start of a body
	word     string // first word of the last statement without a position
}

// line is a line of output.
type line struct {
	indent  int
	blank   bool   // a blank line stands before it
	text    string // with tabs between cells
	comment string
	kind    string // lines of a kind that follow each other have their first cells aligned
	inner   string // and where this is the same too, the other cells
}

func (p *printer) put(s string) {
	if p.line.text == "" {
		p.line.indent = p.indent
	}
	p.line.text += s
}

// newline ends the line, if there is something in it.
func (p *printer) newline() {
	p.line.text = strings.TrimRight(p.line.text, " ")
	if p.line.text != "" || p.line.comment != "" {
		p.lines = append(p.lines, p.line)
	}
	p.line = line{indent: p.indent}
}

// lead prints the comments before an offset on lines of their own.
func (p *printer) lead(offset int) {
	for p.before(offset) {
		c := p.comments[0]
		p.comments = p.comments[1:]
		p.gap(c)
		p.line.indent, p.line.comment = p.indent, c.Text
		p.newline()
		p.at = max(p.at, c.Pos.Line)
	}
}

// before reports whether a comment stands before an offset.
func (p *printer) before(offset int) bool {
	return len(p.comments) > 0 && p.comments[0].Pos.Offset < offset
}

// trail adds to the line the comment that stands on a line of the source before
// an offset.
func (p *printer) trail(at, offset int) {
	if p.at = at; p.before(offset) && p.comments[0].Pos.Line == at {
		p.line.comment = p.comments[0].Text
		p.comments = p.comments[1:]
	}
}

// wrap starts a new line for n after what ended on a line of the source.
func (p *printer) wrap(at int, n Node) {
	p.trail(at, first(n))
	p.newline()
	p.lead(first(n))
}

// gap keeps one blank line before n, if there is any in the source. Statements
// without a position are set apart where their first words differ.
func (p *printer) gap(n Node) {
	if at := n.Extent().Pos.Line; at > 0 {
		p.line.blank = p.at > 0 && at > p.at+1
		return
	}
	if s, ok := n.(Statement); ok && p.indent == 0 {
		word, _ := Declares(s)
		p.line.blank = p.word != "" && p.word != word
		p.word = word
	}
}

// first returns the offset before which comments stand in front of n. Those
// further on can be printed inside it.
func first(n Node) int {
	at := n.Extent()
	if open, _ := brackets(n); open != "" {
		return at.Pos.Offset
	}
	switch n := n.(type) {
	case *Else:
		return first(n.X)
	case *Branch:
		return first(n.X)
	case Expr, Quantity, *Arg, *String:
		return at.EndPos.Offset
	}
	l := layoutOf(n)
	switch {
	case l.body || len(l.parts) > 1 && !l.commas:
		return at.Pos.Offset
	case len(l.parts) > 0 && len(l.parts[0].nodes) > 0:
		return first(l.parts[0].nodes[0])
	}
	return at.EndPos.Offset
}

// flat returns n on one line if it fits into the line that is being printed and
// no comment stands in it.
func (p *printer) flat(n Node) (string, bool) {
	if p.before(n.Extent().EndPos.Offset) {
		return "", false
	}
	left := width - len(tab)*p.indent - utf8.RuneCountInString(p.line.text) - 1
	f := flat{limit: 4 * width}
	f.node(n)
	s := f.String()
	return s, utf8.RuneCountInString(s) <= left
}

// entry prints a statement, a clause or another node with a layout.
func (p *printer) entry(n Node) {
	l := layoutOf(n)
	if s, ok := p.flat(n); ok && (!l.clauses || len(l.parts) < 2) && !l.holds {
		if p.line.text == "" {
			p.line.kind, p.line.inner = l.kinds()
		}
		p.put(s)
		return
	}
	if l.words != nil {
		p.words(l.words)
		return
	}
	if l.head != "" {
		p.put(strings.ReplaceAll(l.head, "\t", " ") + " ")
	}
	switch {
	case l.body:
		p.body(n, l)
	case l.commas:
		var nodes []Node
		for _, q := range l.parts {
			nodes = append(nodes, q.nodes...)
		}
		p.fill(nodes)
	case len(l.parts) == 1:
		p.part(l.parts[0])
	default:
		// Each part has a line of its own unless it is the first thing to print.
		line, indent := n.Extent().Pos.Line, p.indent
		for i, q := range l.parts {
			if i > 0 || l.head != "" {
				p.indent = indent + 1
				p.wrap(line, q.nodes[0])
			}
			p.part(q)
			line = q.end().Line
		}
		p.indent = indent
	}
}

// words prints what was written in words of its own on the lines that it had.
func (p *printer) words(words []lexer.Token) {
	indent, depth := p.indent, 0
	for i := 0; i < len(words); {
		k := i + 1
		for k < len(words) && words[k].Pos.Line == words[i].Pos.Line {
			k++
		}
		if i > 0 {
			p.trail(words[i-1].Pos.Line, words[i].Pos.Offset)
			p.newline()
			p.lead(words[i].Pos.Offset)
		}
		if words[i].Value == "}" {
			depth--
		}
		p.indent = indent + max(depth, min(i, 1)-map[bool]int{true: 1}[words[i].Value == "}"])
		p.put(written(words[i:k], nil))
		for _, t := range words[i:k] {
			switch t.Value {
			case "{":
				depth++
			case "}":
				depth = max(depth-1, 0)
			}
		}
		i = k
	}
	p.indent = indent
}

// body prints the parts of n in braces, one a line.
func (p *printer) body(n Node, l layout) {
	p.put("{")
	// next is where the i-th part starts, or the body ends.
	at := n.Extent()
	next := func(i int) int {
		if i < len(l.parts) {
			return l.parts[i].nodes[0].Extent().Pos.Offset
		}
		return at.EndPos.Offset
	}
	if l.name != nil {
		p.trail(l.name.EndPos.Line, next(0))
	}
	p.newline()
	p.indent++
	p.at = 0
	for i, q := range l.parts {
		p.lead(first(q.nodes[0]))
		p.gap(q.nodes[0])
		if l.clauses {
			p.entry(q.nodes[0])
		} else {
			p.part(q)
		}
		p.trail(q.end().Line, next(i+1))
		p.newline()
	}
	p.lead(at.EndPos.Offset)
	p.indent--
	p.put("}")
}

// part prints an option, an item or a clause.
func (p *printer) part(q part) {
	if q.word != "" {
		p.put(q.word + " ")
	}
	p.fill(q.nodes)
}

// fill prints nodes separated by commas, as many on a line as fit, or one on a
// line if there are comments between them.
func (p *printer) fill(nodes []Node) {
	if len(nodes) == 1 {
		p.node(nodes[0])
		return
	}
	p.indent++
	split := p.before(nodes[len(nodes)-1].Extent().EndPos.Offset)
	for i, n := range nodes {
		if i > 0 {
			p.put(",")
			if _, ok := p.flat(n); split || !ok {
				p.wrap(nodes[i-1].Extent().EndPos.Line, n)
			} else {
				p.put(" ")
			}
		}
		p.node(n)
	}
	p.indent--
}

// node prints a node, on several lines if it must and can be.
func (p *printer) node(n Node) {
	if s, ok := p.flat(n); ok {
		p.put(strings.ReplaceAll(s, "\t", " "))
		return
	}
	if open, items := brackets(n); open != "" {
		// One item a line.
		p.put(open)
		p.indent++
		at := n.Extent()
		line := at.Pos.Line
		for i, x := range items {
			p.wrap(line, x)
			p.node(x)
			if i < len(items)-1 {
				p.put(",")
			}
			line = x.Extent().EndPos.Line
		}
		p.trail(line, at.EndPos.Offset)
		p.newline()
		p.lead(at.EndPos.Offset)
		p.indent--
		p.put(")")
		if c, ok := n.(*Connected); ok {
			p.put(" over " + c.Over.Text)
		}
		return
	}
	switch x := n.(type) {
	case *Branch:
		if x.Share != nil {
			p.put(text(x.Share) + " ")
		}
		p.node(x.X)
	case *Else:
		// The fallback has a line of its own.
		p.node(side(x.X))
		p.indent++
		p.wrap(x.X.Extent().EndPos.Line, x.Y)
		p.put("else ")
		p.node(side(x.Y))
		if x.Covers != nil {
			if p.before(first(x.Covers)) {
				p.wrap(x.Y.Extent().EndPos.Line, x.Covers)
			} else {
				p.put(" ")
			}
			p.put("covers " + text(x.Covers))
		}
		p.indent--
	case Expr, Quantity, *Arg, *String:
		p.put(text(n))
	default:
		p.entry(n)
	}
}
