package syntax

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/alecthomas/participle/v2/lexer"
)

// maxErrors is the number of errors after which reading stops.
const maxErrors = 200

// parser reads a file statement by statement.
type parser struct {
	*batcher
	lex    *lexer.PeekingLexer // the batch
	follow lexer.Token         // what comes after the batch
	start  lexer.Checkpoint    // where the statement starts in the batch
	inside int                 // domains that are being read
	open   bool                // one of them has no end
	indent bool                // a statement that is not indented is in none
	errs   []Error
	places map[int]bool // offsets that have an error

	inRequirement bool // a requirement is read
	lastSynonym   int  // offset of the last words that were read as others, -1 for none

	interruptedUntil Position // the end of the last body that held a misplaced statement
}

// Parse reads a source; name stands in positions. The file holds what could be
// read. The errors are in the order of their positions; after two hundred of
// them reading stops, and the last one says so.
func Parse(name string, src []byte) (*File, []Error) {
	file, errs, open := parse(name, src, false)
	if open {
		// The indentation tells where the brace is missing.
		file, errs, _ = parse(name, src, true)
	}
	return file, errs
}

// parse is Parse, once; open says that a domain has no end.
func parse(name string, src []byte, indent bool) (file *File, errs []Error, open bool) {
	p := &parser{places: map[int]bool{}, indent: indent, lastSynonym: -1}
	p.batcher = &batcher{scanner: newScanner(name, string(src), p.fail)}
	file = &File{Span: Span{Pos: p.pos}}
	for !p.follow.EOF() || p.lex == nil {
		p.lex, p.follow = p.batch()
		for !p.lex.Peek().EOF() && !p.stopped {
			if s := p.statement(); s != nil {
				file.Statements = append(file.Statements, s)
			}
		}
	}
	file.EndPos, file.Comments, file.Guessed = p.pos, p.comments, p.guessed
	file.Copied = p.copied
	read := p.errs[:min(len(p.errs), maxErrors)]
	slices.SortStableFunc(read, func(a, b Error) int { return cmp.Compare(a.Pos.Offset, b.Pos.Offset) })
	return file, p.errs, p.open
}

// fail records an error. What stands at a place that has one follows from it
// and is left out.
func (p *parser) fail(e Error) {
	if p.stopped || p.places[e.Pos.Offset] {
		return
	}
	if len(p.errs) == maxErrors {
		e = Error{
			Pos:     e.Pos,
			End:     e.End,
			Code:    codeTooMany,
			Message: fmt.Sprintf("The rest of the file was not read, because it has more than %d errors.", maxErrors),
			Help:    "Check that this is a model file, and fix the first errors.",
		}
		p.stopped = true
		p.tokens = p.tokens[:0]
	}
	p.places[e.Pos.Offset] = true
	e.Promise = p.inRequirement
	p.errs = append(p.errs, e)
}

// statement reads one statement, or reports why it cannot, gives nil and goes to
// the next place where one may start.
func (p *parser) statement() Statement {
	if p.skipInterrupted() {
		return nil
	}
	defer func(outer lexer.Checkpoint) { p.start = outer }(p.start)
	p.start = p.lex.MakeCheckpoint()
	first := *p.lex.Peek()
	if r := (reader{PeekingLexer: p.lex}); opensBySynonym(first, r.after(1), r.after(2)) {
		p.lex.Peek().Value, p.lastSynonym = statementSynonyms[first.Value], first.Pos.Offset
	}
	r := reader{PeekingLexer: p.lex}
	if next := r.after(1); meansRequirement(first.Value) && next.Type == nameToken && (r.after(2).Type == numberToken || fits(r.after(2), ". >= >")) {
		p.lex.Peek().Value, p.lastSynonym = "require", first.Pos.Offset
	} else if isStandbyMode(first, next) {
		p.lex.Next()
		p.start, p.lastSynonym = p.lex.MakeCheckpoint(), first.Pos.Offset
	}
	p.inRequirement = p.lex.Peek().Value == "require"
	defer func() { p.inRequirement = false }()
	keyword := p.lex.Peek().Value
	rule, ok := statements[keyword]
	if !ok {
		if c := p.bareComponent(); c != nil {
			return c
		}
		p.explain(p.unknownStatement(), "", nil)
		p.nextStatement(p.lex.Peek().Pos.Offset + 1)
		return nil
	}
	s, err := rule.read(p.lex)
	if err != nil {
		err = p.retryWithSynonyms(p.start, err, func() (err error) { s, err = rule.read(p.lex); return err })
	}
	if err != nil {
		p.nextStatement(p.explain(err, keyword, s))
		return nil
	}
	if p.lastSynonym >= first.Pos.Offset {
		p.keepTyped(s, first.Pos)
	}
	p.checkOptions(s, p.start)
	switch s := s.(type) {
	case *Component:
		s.Clauses, s.Inside, s.EndPos = p.body(s.Kind, s.Pos)
	case *Service:
		if r := (reader{PeekingLexer: p.lex}); r.take("{") {
			s.Clauses, _, s.EndPos = p.body("service", s.Pos)
		} else if s.Like == nil {
			p.nextStatement(p.explain(r.mismatch(oneOf("{")), keyword, s))
			return nil
		}
	case *Network:
		s.Clauses, _, s.EndPos = p.body("network", s.Pos)
	case *Use:
		if p.lex.Peek().Value == "{" {
			p.lex.Next()
			s.Settings, s.EndPos = p.settings()
		}
	case *Scenario:
		s.Settings, s.EndPos = p.settings()
	case *Standby:
		if s.Waiting == nil && first.Value == "cold" {
			s.Waiting = &Waiting{Span: extent(first), Mode: first.Value}
		}
	case *Param:
		if guess, ok := s.Value.(*Guess); ok && guess.X != nil {
			s.Value, s.Range = guess.X, guess.Range
		}
	case *Let:
		if t := *p.lex.Peek(); t.Value == "up" {
			e := problem(extent(t), codeStatement, "A `let` cannot have `up at`, because it has no results of its own.")
			e.Help = "Change `let` to `system`. If `up at` is meant for the whole file, move it above the `let`."
			p.fail(*e)
		}
	}
	return s
}

// body reads clauses, in a domain statements too, up to the closing brace; the
// opening one is the last token read, of a statement that starts at opened. It
// returns where the body ends. That of a component onLines has no braces.
func (p *parser) body(kind string, opened Position) (clauses []Clause, inside []Statement, end Position) {
	lines := kind == onLines
	if lines {
		kind = "component"
	}
	rules := bodies[kind]
	var began lexer.Checkpoint // the last clause
	for {
		if kind == "domain" && p.skipInterrupted() {
			continue
		}
		t := *p.lex.Peek()
		read, ok := rules[t.Value]
		if r := (reader{PeekingLexer: p.lex}); ok && (kind == "domain" || t.Value == "crew") && !clauseStarts[t.Value] && startsStatement(t, r.after(1), r.after(2)) {
			ok = false
		}
		outside := p.indent && opened.Line < t.Pos.Line && t.Pos.Column <= opened.Column
		p.open = p.open || kind == "domain" && t.EOF()
		switch {
		case lines && (t.EOF() || opened.Line < t.Pos.Line && t.Pos.Column <= opened.Column):
			return clauses, nil, p.lex.RawPeek().Pos
		case t.Value == "}":
			p.lex.Next()
			return clauses, inside, p.lex.RawPeek().Pos
		case kind == "domain" && !ok && !p.stopped && isStatement(t.Value) && !outside:
			if slices.Contains(outermost, t.Value) {
				e := problem(extent(t), codeStatement, "%s is not allowed inside a domain, because it applies to the whole file.", quote(t.Value))
				e.Help = "Move it to the top level of the file."
				if t.Value == "deploys" || t.Value == "up" {
					e.Help = "Move it into each service that it applies to, or to the top level of the file."
				}
				p.fail(*e)
			}
			p.inside++
			if s := p.statement(); s != nil {
				inside = append(inside, s)
			}
			p.inside--
			continue
		case p.stopped || t.EOF() || !ok && p.atStatement():
			p.explain(&mismatch{token: t, want: oneOf("}")}, "", nil)
			return clauses, inside, p.bodyEnd(t)
		case !ok && kind == "service" && t.Value == "in" && (opened.Line < t.Pos.Line && p.last().Pos.Line < t.Pos.Line || clauses == nil):
			p.lex.Peek().Value, p.lastSynonym = "needs", t.Pos.Offset // a place that takes all of it down
			continue
		case !ok && kind == "service" && t.Type == numberToken && p.leadingShare(&clauses):
			continue
		case !ok && p.substituteClause(rules):
			continue
		case !ok && len(clauses) > 0 && (p.ownDemand(began, rules, clauses) || p.extendClause(began, rules, clauses)):
			continue
		case !ok:
			p.unknownClause(kind, clauses)
			p.lex.Next()
			p.nextClause(rules)
			continue
		}
		began = p.lex.MakeCheckpoint()
		c := p.clause(read)
		if c == nil {
			p.nextClause(rules)
			continue
		}
		if l, ok := c.(*Link); ok {
			for read := bodies["link"][p.lex.Peek().Value]; read != nil; read = bodies["link"][p.lex.Peek().Value] {
				c := p.clause(read)
				if c == nil {
					break
				}
				l.Clauses = append(l.Clauses, c)
				l.EndPos = c.Extent().EndPos
			}
		}
		clauses = append(clauses, c)
	}
}

// clause reads one clause, nil if it cannot.
func (p *parser) clause(read rule[Clause]) Clause {
	start, from := p.lex.MakeCheckpoint(), p.lex.Peek().Pos
	keyword := p.lex.Peek().Value
	c, err := read(p.lex)
	if err != nil {
		err = p.retryWithSynonyms(start, err, func() (err error) { c, err = read(p.lex); return err })
	}
	if err != nil {
		p.advance(p.explain(err, clauseExample(keyword), c))
		return nil
	}
	if p.lastSynonym >= from.Offset || asWritten(c) {
		p.keepTyped(c, from)
	}
	p.checkOptions(c, start)
	return c
}

// substituteClause substitutes a clause keyword for the next word, if that is a synonym of one.
func (p *parser) substituteClause(rules map[string]rule[Clause]) bool {
	here := p.lex.MakeCheckpoint()
	undo := p.substitute(here, *p.lex.Peek())
	if undo == nil {
		return false
	}
	if _, ok := rules[p.lex.Peek().Value]; !ok {
		undo()
		p.lex.LoadCheckpoint(here)
		return false
	}
	return true
}

// extendClause parses the last clause again with synonyms substituted for the next words, and reports whether that gets
// further.
func (p *parser) extendClause(began lexer.Checkpoint, rules map[string]rule[Clause], clauses []Clause) bool {
	here, at := p.lex.MakeCheckpoint(), *p.lex.Peek()
	undo := p.substitute(began, at)
	if undo == nil {
		return false
	}
	from := p.lex.Peek().Pos
	if read, ok := rules[p.lex.Peek().Value]; ok {
		c, err := read(p.lex)
		next := p.lex.Peek()
		if err == nil && (next.Pos.Offset > at.Pos.Offset || next.EOF() || rules[next.Value] != nil) {
			p.keepTyped(c, from)
			p.checkOptions(c, began)
			clauses[len(clauses)-1] = c
			return true
		}
	}
	undo()
	p.lex.LoadCheckpoint(here)
	return false
}

// settings reads the body of a scenario as body does for clauses.
func (p *parser) settings() (read []*Setting, end Position) {
	r := &reader{PeekingLexer: p.lex}
	for {
		t := *p.lex.Peek()
		switch {
		case r.take("}"):
			return read, p.lex.RawPeek().Pos
		case p.stopped || t.EOF() || p.atStatement() && r.after(1).Value != "=":
			p.explain(&mismatch{token: t, want: oneOf("}")}, "", nil)
			return read, p.bodyEnd(t)
		}
		s, err := setting(p.lex)
		if err == nil {
			read = append(read, s)
			r.take(",")
			continue
		}
		p.advance(p.explain(err, "scenario", nil))
		for t := p.lex.Peek(); !t.EOF() && t.Value != "}" && (t.Type != nameToken || !fits(r.after(1), "= [ .")) && !p.atStatement(); t = p.lex.Peek() {
			p.lex.Next()
		}
	}
}
