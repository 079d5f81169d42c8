package syntax

import (
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// isStandbyMode reports whether a word is the mode in front of "standby", as in "hot standby db { ... }".
func isStandbyMode(word, next lexer.Token) bool {
	return next.Value == "standby" && word.Pos.Line == next.Pos.Line && (word.Value == "hot" || word.Value == "cold")
}

// onLines is the kind of a component whose clauses end with its line, and the lines behind it that are indented.
const onLines = "component:"

// bareComponent reads a component without its keyword, "web: fails every 20d, repair 5m" or "cdn = 99.99%", on lines of its own; nil for
// something else.
func (p *parser) bareComponent() Statement {
	r := reader{PeekingLexer: p.lex}
	first, sign, next := *p.lex.Peek(), r.after(1), r.after(2)
	c := &Component{Kind: "component", Name: &Name{extent(first), first.Value}}
	switch {
	case r.word() == "" || p.last().Pos.Line == first.Pos.Line:
		return nil
	case sign.Value == "=" && next.Type == numberToken && strings.HasSuffix(next.Value, "%") && r.after(3).Pos.Line != next.Pos.Line:
		p.lex.Next()
		p.lex.Next()
		value := p.lex.Next()
		at := Span{next.Pos, extent(*value).EndPos}
		known := &Availability{Kind: "availability", Value: &Number{at, next.Value}}
		known.Span = at
		c.Clauses = []Clause{known}
	case sign.Value == ":" && continuesClause(next.Value):
		p.lex.Next()
		p.lex.Next()
		c.Clauses, _, _ = p.body(onLines, first.Pos)
	default:
		return nil
	}
	c.Span = r.span(first.Pos)
	return c
}

// leadingShare reads "10% needs login", which is "needs login hits 10%", and says if it is there.
func (p *parser) leadingShare(clauses *[]Clause) bool {
	r := reader{PeekingLexer: p.lex}
	share := *p.lex.Peek()
	if !strings.HasSuffix(share.Value, "%") || r.after(1).Value != "needs" {
		return false
	}
	p.lex.Next()
	c := p.clause(bodies["service"]["needs"])
	needs, ok := c.(*Needs)
	if !ok {
		return true
	}
	for _, need := range needs.Items {
		if need.Hits == nil {
			need.Hits, need.Pos = &Number{extent(share), share.Value}, share.Pos
		}
	}
	needs.Pos, needs.words = share.Pos, nil
	p.keepTyped(needs, share.Pos)
	*clauses = append(*clauses, needs)
	return true
}
