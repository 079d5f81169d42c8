package syntax

import (
	"cmp"
	"fmt"

	"github.com/alecthomas/participle/v2/lexer"
)

// misplacedStatement returns an error if t starts a statement where only clauses are allowed, as with a `component`
// inside the braces of a service. bracket is the innermost bracket that is open at t. The result is nil if t starts no
// statement, or if the user more likely forgot a closing brace.
//
// With an error, it also sets p.interruptedUntil to the end of those braces. The parser then reads the misplaced
// statement, so that its name is known, and skips the remaining clauses of the interrupted body.
func (p *parser) misplacedStatement(t, bracket lexer.Token) *Error {
	keyword := p.statementKeyword() // of the statement that the braces belong to
	if bracket.Value != "{" || keyword.Value == "domain" || !isStatement(keyword.Value) {
		return nil
	}
	rest := p.restOfBody(t)
	if len(rest) < 3 || !startsStatement(rest[0], rest[1], rest[2]) { // it takes three tokens to recognize a statement
		return nil
	}
	// rest ends with a closing brace. If t is indented, assume that this brace closes the body around t. If it is not,
	// the user may have forgotten a brace before t. That is likely if the brace could close an enclosing domain
	// instead, or if further statements come before it.
	indented := t.Pos.Line == keyword.Pos.Line || t.Pos.Column > keyword.Pos.Column
	braceWasForgotten := !indented && (p.domainDepth > 0 || holdsStatement(rest[1:]))
	if braceWasForgotten {
		return nil
	}
	closer := rest[len(rest)-1]
	p.interruptedUntil = spanOf(closer).EndPos
	kind := cmp.Or(statementNouns[keyword.Value], "a "+keyword.Value)
	name := shorten(p.following(keyword).Value)
	e := errorAt(spanOf(t), codeUnclosed, "%s is not allowed inside %s.", quote(t.Value), kind)
	e.Help = fmt.Sprintf("Move it below the closing `}` of %s.", name)
	if t.Value == "shock" && keyword.Value == "service" {
		e.suggestFailsForShock(rest)
	}
	e.Other = placeOf(closer, name+" ends here")
	return e
}

// statementKeyword returns the first token of the current statement, which must have been consumed.
func (p *parser) statementKeyword() lexer.Token {
	tokens := p.tokensSince(p.start)
	return tokens[skipSpaces(tokens, 0)]
}

// statementNouns names the statements whose keyword does not read well as a noun.
var statementNouns = map[string]string{
	"bft":         "a `bft` group",
	"use":         "a `use` statement",
	"maintenance": "a `maintenance` statement",
}

// restOfBody returns the tokens from t up to and including the brace that closes the body around t. It returns nil if
// there is no such brace nearby. It scans the source itself, because the parser holds only some of the tokens at a
// time.
func (p *parser) restOfBody(t lexer.Token) []lexer.Token {
	const maxBytes = 1 << 13 // longer than a handwritten body, and keeps the cost of an error constant
	end := min(len(p.src), t.Pos.Offset+maxBytes)
	s := scanner{src: p.src[:end], pos: t.Pos, report: ignoreError}
	// t is inside the body, so one brace is already open.
	var tokens []lexer.Token
	for depth := 1; depth > 0; {
		next, _ := s.Next()
		switch {
		case next.EOF():
			return nil
		case next.Type == spaceToken || next.Type == commentToken:
			continue
		case next.Value == "{":
			depth++
		case next.Value == "}":
			depth--
		}
		tokens = append(tokens, next)
	}
	return tokens
}

// holdsStatement reports whether tokens contain the start of a statement that cannot also be a clause.
func holdsStatement(tokens []lexer.Token) bool {
	for i := 0; i+2 < len(tokens); i++ {
		if !clauseStarts[tokens[i].Value] && startsStatement(tokens[i], tokens[i+1], tokens[i+2]) {
			return true
		}
	}
	return false
}

// skipInterrupted skips the next token, and reports true, if it belongs to a body that a misplaced statement
// interrupted. It does not skip the start of a statement.
func (p *parser) skipInterrupted() bool {
	t := p.lex.Peek()
	if t.EOF() || t.Pos.Offset >= p.interruptedUntil.Offset {
		return false
	}
	r := reader{PeekingLexer: p.lex}
	if !clauseStarts[t.Value] && startsStatement(*t, r.peekAt(1), r.peekAt(2)) {
		return false
	}
	p.lex.Next()
	return true
}

// bodyEnd returns the end position of a body that the parser abandons at t, before any closing brace.
// That is the position of t, unless a misplaced statement interrupted the body and its closing brace
// comes later.
func (p *parser) bodyEnd(t lexer.Token) Position {
	if p.interruptedUntil.Offset > t.Pos.Offset {
		return p.interruptedUntil
	}
	return t.Pos
}
