package syntax

import (
	"slices"

	"github.com/alecthomas/participle/v2/lexer"
)

// since returns the tokens read since a place in the batch.
func (p *parser) since(start lexer.Checkpoint) []lexer.Token {
	return p.lex.Range(start.RawCursor(), p.lex.RawCursor())
}

// last returns the last token read.
func (p *parser) last() lexer.Token {
	for _, t := range slices.Backward(p.since(lexer.Checkpoint{})) {
		if t.Type != spaceToken {
			return t
		}
	}
	return lexer.Token{}
}

// advance reads up to an offset in the source.
func (p *parser) advance(offset int) {
	for t := p.lex.Peek(); !t.EOF() && t.Pos.Offset < offset; t = p.lex.Peek() {
		p.lex.Next()
	}
}

// atStatement reports whether the next token starts a statement and can be nothing else,
// as "deploys" may.
func (p *parser) atStatement() bool {
	r := reader{PeekingLexer: p.lex}
	return isStatement(r.word()) && !clauseStarts[r.word()] && startsStatement(*p.lex.Peek(), r.after(1), r.after(2))
}

// nextStatement goes from the start of the statement to the next place at or
// after an offset where one may start: after a closing brace, or at the word
// that starts one.
func (p *parser) nextStatement(offset int) {
	p.lex.LoadCheckpoint(p.start)
	line, depth := p.lex.Peek().Pos.Line, 0
	for n := 0; ; n++ {
		t := p.lex.Peek()
		late := n > 0 && t.Pos.Offset >= offset
		first := t.Pos.Line > line
		switch {
		case t.EOF(), t.Value == "}" && depth == 0 && p.inside > 0:
			return
		case !late || !isStatement(t.Value) || clauseStarts[t.Value]:
		case depth == 0 && first, (depth == 0 || first) && p.atStatement():
			return
		}
		line = t.Pos.Line
		p.lex.Next()
		switch t.Value {
		case "(", "[", "{":
			depth++
		case ")", "]":
			depth = max(0, depth-1)
		case "}":
			if depth = 0; late {
				return
			}
		}
	}
}

// nextClause goes to the next place where a clause may start or the body ends.
func (p *parser) nextClause(rules map[string]rule[Clause]) {
	line, depth := p.last().Pos.Line, 0
	for {
		t := p.lex.Peek()
		_, ok := rules[t.Value]
		first := t.Pos.Line > line
		if t.EOF() || t.Value == "}" || ok && depth == 0 || first && (ok || clauseStarts[t.Value] || p.atStatement()) {
			return
		}
		switch t.Value {
		case "(", "[":
			depth++
		case ")", "]":
			depth = max(0, depth-1)
		}
		line = t.Pos.Line
		p.lex.Next()
	}
}
