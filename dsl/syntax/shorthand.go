package syntax

import (
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// isStandbyMode reports whether a word is the mode in front of "standby", as in "hot standby db { ... }".
func isStandbyMode(word, next lexer.Token) bool {
	return next.Value == "standby" && word.Pos.Line == next.Pos.Line && (word.Value == "hot" || word.Value == "cold")
}

// indentedComponent is the kind argument of parser.body for a component that is declared as "name: clauses". Such a
// body has no braces, and continues over any indented lines.
const indentedComponent = "component:"

// bareComponent reads a component that is declared without a keyword at the start of a line, such as
// "web: fails every 20d, repair 5m" or "cdn = 99.99%". It reads nothing and returns nil if something
// else comes next.
func (p *parser) bareComponent() Statement {
	r := reader{PeekingLexer: p.lex}
	first, sign, next := *p.lex.Peek(), r.peekAt(1), r.peekAt(2)
	c := &Component{Kind: "component", Name: &Name{Span: spanOf(first), Text: first.Value}}
	isPercentage := next.Type == numberToken && strings.HasSuffix(next.Value, "%")
	nextEndsLine := r.peekAt(3).Pos.Line != next.Pos.Line
	switch {
	case r.peekWord() == "" || p.lastConsumed().Pos.Line == first.Pos.Line: // not a name, or not first on its line
		return nil
	case sign.Value == "=" && isPercentage && nextEndsLine:
		p.lex.Next() // the name
		p.lex.Next() // the "="
		value := p.lex.Next()
		at := Span{Pos: next.Pos, EndPos: spanOf(*value).EndPos}
		availability := &Availability{Kind: "availability", Value: &Number{Span: at, Text: next.Value}}
		availability.Span = at
		c.Clauses = []Clause{availability}
	case sign.Value == ":" && continuesClause(next.Value): // a keyword of a clause follows the colon
		p.lex.Next() // the name
		p.lex.Next() // the ":"
		c.Clauses, _, _ = p.body(indentedComponent, first.Pos)
	default:
		return nil
	}
	c.Span = r.span(first.Pos)
	return c
}

// leadingShare reads a clause such as "10% needs login", which means "needs login hits 10%", and appends
// it to clauses. It reads nothing and returns false unless a percentage and "needs" come next. If the clause is
// invalid, it records an error, appends nothing and returns true.
func (p *parser) leadingShare(clauses *[]Clause) bool {
	r := reader{PeekingLexer: p.lex}
	share := *p.lex.Peek()
	if !strings.HasSuffix(share.Value, "%") || r.peekAt(1).Value != "needs" {
		return false
	}
	p.lex.Next()
	c := p.clause(bodyRules["service"]["needs"])
	needs, ok := c.(*Needs)
	if !ok {
		return true
	}
	// Give the percentage to each dependency that has no "hits" of its own.
	for _, need := range needs.Items {
		if need.Hits == nil {
			need.Hits = &Number{Span: spanOf(share), Text: share.Value}
			need.Pos = share.Pos
		}
	}
	needs.Pos = share.Pos
	// The printer must keep this notation. Replace any stored tokens with tokens that include the percentage.
	needs.sourceTokens = nil
	p.storeSourceTokens(needs, share.Pos)
	*clauses = append(*clauses, needs)
	return true
}

// splitOffDemand corrects the parse of "needs db demand 900 rps mon-fri ...". The parser first takes "demand 900 rps"
// for an option of the dependency. Only "mon-fri" shows that "demand" starts a new clause of the service.
//
// splitOffDemand parses the last element of clauses again, this time stopping before "demand", and replaces that
// element. began is the checkpoint at the start of that clause. rules holds the parsers for the clauses of this body,
// by keyword. If this case does not apply, splitOffDemand changes nothing and returns false.
func (p *parser) splitOffDemand(began lexer.Checkpoint, rules map[string]rule[Clause], clauses []Clause) bool {
	r := reader{PeekingLexer: p.lex}
	// Days or times must come next, and the body must allow a "demand" clause.
	if !r.atHours(0) || rules["demand"] == nil {
		return false
	}
	// Find the last "demand" in the previous clause, not counting the keyword of that clause.
	tokens := p.tokensSince(began)
	i := len(tokens) - 1
	for i > 0 && tokens[i].Value != "demand" {
		i--
	}
	if i <= 0 {
		return false
	}
	// tokens shares its memory with the lexer. So writing to *demand changes what the parser reads, and Peek returns
	// this same pointer when the parser reaches the word.
	demand := &tokens[i]

	here := p.lex.MakeCheckpoint()
	p.lex.LoadCheckpoint(began)
	if read := rules[p.lex.Peek().Value]; read != nil && p.lex.Peek() != demand {
		// Disguise the word as a closing brace, so that the clause ends there.
		original := *demand
		*demand = lexer.Token{Type: punctToken, Value: "}", Pos: original.Pos}
		c, err := read(p.lex)
		*demand = original
		if err == nil && p.lex.Peek() == demand {
			if p.hasSynonymSince(c.Extent().Pos) { // the printer must keep the synonym
				p.storeSourceTokens(c, c.Extent().Pos)
			}
			clauses[len(clauses)-1] = c
			return true
		}
	}
	p.lex.LoadCheckpoint(here)
	return false
}
