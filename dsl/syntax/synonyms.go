package syntax

import (
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"
)

// Synonym is an alternative wording: what the user types, and the words that the parser reads in its place. "_" matches
// the tokens between two words, "_/_" a rate.
type Synonym struct {
	Typed, Read string
}

// Synonyms lists the alternative wordings. One is tried only where the text does not parse without it.
var Synonyms = []Synonym{
	{Typed: "optional", Read: "uses"},
	{Typed: "requires", Read: "needs"}, {Typed: "depends on", Read: "needs"},
	{Typed: "sla", Read: "availability"},
	{Typed: "hidden", Read: "silent"}, {Typed: "undetected", Read: "silent"}, {Typed: "latent", Read: "silent"},
	{Typed: "test every", Read: "detect every"}, {Typed: "tested every", Read: "detect every"}, {Typed: "inspected every", Read: "detect every"},
	{Typed: "no repair"}, {Typed: "repair crew", Read: "crew"},
	{Typed: "up _ down _", Read: "fails every _ repair _"},
	{Typed: "mtbf _", Read: "fails every _"}, {Typed: "mttf _", Read: "fails every _"}, {Typed: "MTBF _", Read: "fails every _"}, {Typed: "MTTF _", Read: "fails every _"},
	{Typed: "mttr", Read: "repair"}, {Typed: "MTTR", Read: "repair"},
	{Typed: "fails _/_", Read: "fails at _/_"}, {Typed: "fails _ times a _", Read: "fails at _ / _"}, {Typed: "once a", Read: "every"},
	{Typed: "weibull shape _ scale _", Read: "weibull ( shape _ , scale _ )"}, {Typed: "weibull shape _ mean _", Read: "weibull ( shape _ , mean _ )"},
	{Typed: "fails twice a _", Read: "fails at 2 / _"},
	{Typed: "deploys every _", Read: "deploys 1 / _"},
	{Typed: "restart _", Read: "repair _"}, {Typed: "restarts in _", Read: "repair _"}, {Typed: "recovers in _", Read: "repair _"},
	{Typed: "recovery _", Read: "repair _"}, {Typed: "back after _", Read: "repair _"},
	{Typed: "repair _ travel _", Read: "repair _ + _"}, {Typed: "mttr _ travel _", Read: "repair _ + _"}, {Typed: "MTTR _ travel _", Read: "repair _ + _"},
	{Typed: "starts _", Read: "availability _"},
	{Typed: "works", Read: "succeeds"}, {Typed: "success", Read: "succeeds"}, {Typed: "coverage", Read: "succeeds"}, {Typed: "otherwise", Read: "else"},
	{Typed: "failover", Read: "switch"}, {Typed: "takeover", Read: "switch"}, {Typed: "switchover", Read: "switch"},
	{Typed: "all _", Read: "all of _"}, {Typed: "quorum of", Read: "needs quorum of"}, {Typed: "majority of", Read: "needs majority of"},
	{Typed: "upgrade", Read: "maintenance"},
	{Typed: "drain", Read: "maintenance"}, {Typed: "planned", Read: "announced"}, {Typed: "one at a time", Read: "1 at a time"},
	{Typed: "hits", Read: "hit"}, {Typed: "for _", Read: "hits _"}, {Typed: "behind", Read: "via"},
	{Typed: "on", Read: "in"}, {Typed: "across", Read: "in"}, {Typed: "spread over", Read: "in"}, {Typed: "spread across", Read: "in"},
	{Typed: "and", Read: ","},
	{Typed: "buffer _", Read: "tolerates _"}, {Typed: "bridged _", Read: "tolerates _"},
	{Typed: "pfd", Read: "unavailability"},
	{Typed: ">", Read: ">="}, {Typed: "<", Read: "<="},
}

// statementSynonyms lists the alternative keywords of statements.
var statementSynonyms = map[string]string{
	"zone": "domain", "region": "domain", "rack": "domain", "site": "domain", "datacenter": "domain",
	"group": "pool", "template": "service", "external": "component",
}

// ReadAs returns the word that is read in place of another, "" for none.
func ReadAs(word string) string {
	for _, o := range Synonyms {
		if o.Typed == word {
			return o.Read
		}
	}
	return ""
}

func opensDomain(word string) bool { return word == "domain" || statementSynonyms[word] == "domain" }

// atSynonym reports whether an alternative wording starts at the next word, which then is not a name.
func (r *reader) atSynonym() bool {
	return slices.ContainsFunc(Synonyms, func(o Synonym) bool {
		first, rest, more := strings.Cut(o.Typed, " ")
		second, _, _ := strings.Cut(rest, " ")
		return r.is(first) && (!more || second == "_" && isClauseWord(first) || second == r.after(1).Value)
	})
}

// opensBySynonym reports whether a word is an alternative keyword that starts a statement. It does before a name and a bracket,
// or before a name that is no keyword followed by "x", "in" or a title.
func opensBySynonym(word, a, c lexer.Token) bool {
	if _, ok := statementSynonyms[word.Value]; !ok || word.Type != nameToken || a.Type != nameToken {
		return false
	}
	return c.Value == "{" || c.Value == "[" || (c.Value == "x" || c.Value == "in" || c.Type == stringToken) && !isStatement(a.Value) && !isClauseWord(a.Value)
}

// retryWithSynonyms retries a statement or clause that failed to parse, substituting synonyms for as long as that gets further. It
// returns the remaining error.
func (p *parser) retryWithSynonyms(start lexer.Checkpoint, err error, read func() error) error {
	for n := 0; err != nil && n < 20; n++ {
		at := p.errorToken(err)
		undo := p.substitute(start, at)
		if undo == nil {
			return err
		}
		next := read()
		if next != nil && p.errorToken(next).Pos.Offset <= at.Pos.Offset {
			undo()
			p.lex.LoadCheckpoint(start)
			return read()
		}
		err = next
	}
	return err
}

// errorToken returns the token at which an error stopped the parser.
func (p *parser) errorToken(err error) lexer.Token {
	if m, is := errors.AsType[*mismatch](err); is {
		return m.token
	}
	if unexpected, is := errors.AsType[*participle.UnexpectedTokenError](err); is {
		return unexpected.Unexpected
	}
	return *p.lex.Peek()
}

// substitute substitutes a synonym around an unexpected token and rewinds to start. It returns a function that undoes this,
// nil if no synonym matches.
func (p *parser) substitute(start lexer.Checkpoint, unexpected lexer.Token) (undo func()) {
	const ahead = 16 // tokens that a way to say something may go on for
	here := p.lex.MakeCheckpoint()
	defer func() {
		if undo == nil {
			p.lex.LoadCheckpoint(here)
		}
	}()
	for n := 0; n < ahead && !p.lex.Peek().EOF(); n++ {
		p.lex.Next()
	}
	tokens := p.lex.Range(start.RawCursor(), p.lex.RawCursor())
	p.lex.LoadCheckpoint(start)
	at, _ := slices.BinarySearchFunc(tokens, unexpected.Pos.Offset, func(t lexer.Token, offset int) int { return t.Pos.Offset - offset })
	for at < len(tokens) && tokens[at].Type == spaceToken {
		at++
	}
	if at == len(tokens) || tokens[at].Pos.Offset != unexpected.Pos.Offset {
		return nil
	}
	if i := separator(tokens, at); i > 0 {
		comma, was := tokens[i], p.lastSynonym
		tokens[i].Type, tokens[i].Value, p.lastSynonym = spaceToken, " ", max(was, comma.Pos.Offset)
		return func() { tokens[i], p.lastSynonym = comma, was }
	}
	for i := at; i >= 0 && at-i < ahead; i-- {
		for _, row := range Synonyms {
			end, held := row.match(tokens[i:])
			if end += i; end <= at || row.Read == "" && i == 0 {
				continue
			}
			old := slices.Clone(tokens[i:end])
			if !row.write(tokens[i:end], held) {
				continue
			}
			was := p.lastSynonym
			p.lastSynonym = max(was, old[0].Pos.Offset)
			return func() {
				copy(tokens[i:], old)
				p.lastSynonym = was
			}
		}
	}
	return nil
}

// separator returns the index of a comma, at a token or right before it, behind which a clause starts or goes on, -1 for none.
func separator(tokens []lexer.Token, at int) int {
	skip := func(i, step int) int { // to the next token that is no space
		for i += step; i > 0 && i < len(tokens) && tokens[i].Type == spaceToken; {
			i += step
		}
		return i
	}
	comma, next := skip(at, -1), at
	if tokens[at].Value == "," {
		comma, next = at, skip(at, 1)
	}
	if comma >= 0 && bodiesWith(tokens[comma].Value) != nil { // "maintenance every", of which the first could be a name
		comma, next = skip(comma, -1), comma
	}
	if comma < 0 || next == len(tokens) || tokens[comma].Value != "," || !continuesClause(tokens[next].Value) {
		return -1
	}
	return comma
}

// continuesClause reports whether a word, or the one that it is a synonym of, starts or continues a clause.
func continuesClause(word string) bool {
	return isClauseWord(word) || bodiesWith(word) != nil || slices.ContainsFunc(Synonyms, func(o Synonym) bool {
		first, _, _ := strings.Cut(o.Typed, " ")
		return first == word && nameLength(word) > 0
	})
}

// match matches the synonym at the start of tokens. It returns the end of the match, 0 for none, and the tokens that
// its placeholders matched.
func (o *Synonym) match(tokens []lexer.Token) (end int, held [][]lexer.Token) {
	i := 0
	space := func() {
		for i < len(tokens) && tokens[i].Type == spaceToken {
			i++
		}
	}
	for word := range strings.FieldsSeq(o.Typed) {
		space()
		if held != nil && i < len(tokens) && tokens[i].Value == "," {
			i++
			space()
		}
		switch from := i; {
		case i == len(tokens) || word[0] != '_' && tokens[i].Value != word:
			return 0, nil
		case word[0] == '_':
			_, rate := Period(tokens[i].Value)
			for joined := false; i < len(tokens); {
				t := tokens[i]
				if t.Type != numberToken && t.Type != nameToken {
					return 0, nil
				}
				i++
				end = i
				space()
				if i < len(tokens) && digits(t.Value) == len(t.Value) && writtenOut(tokens[i].Value) != "" { // 2 years
					i++
					end = i
					space()
				}
				if joined = i < len(tokens) && (level(tokens[i].Value) > 0 || tokens[i].Value == "per"); !joined {
					break
				}
				rate = rate || level(tokens[i].Value) != level("+")
				i++
				space()
			}
			if word == "_/_" && !rate {
				return 0, nil
			}
			i = end
			held = append(held, tokens[from:end])
		default:
			i++
			end = i
		}
	}
	return end, held
}

// write overwrites the matched tokens with the standard words, if they fit; spaces count as tokens.
func (o *Synonym) write(tokens []lexer.Token, held [][]lexer.Token) bool {
	last := extent(tokens[len(tokens)-1]).EndPos
	at := tokens[0].Pos
	var read []lexer.Token
	var places []lexer.Position // of the words up to what is between them
	typed, _, _ := strings.Cut(o.Typed, "_")
	for _, t := range tokens {
		if t.Type != spaceToken && len(places) < len(strings.Fields(typed)) {
			places = append(places, t.Pos)
		}
	}
	for word := range strings.FieldsSeq(o.Read) {
		if word[0] == '_' {
			read = append(read, held[0]...)
			at = extent(held[0][len(held[0])-1]).EndPos
			held, places = held[1:], nil
			continue
		}
		if len(places) > 0 {
			at, places = places[0], places[1:]
		}
		kind := punctToken
		if isDigit(word[0]) {
			kind = numberToken
		} else if nameLength(word) > 0 {
			kind = nameToken
		}
		read = append(read, lexer.Token{Type: kind, Value: word, Pos: at})
	}
	if len(read) > len(tokens) {
		return false
	}
	copy(tokens, read)
	for i := len(read); i < len(tokens); i++ {
		tokens[i] = lexer.Token{Type: spaceToken, Value: " ", Pos: last}
	}
	return true
}

// keepTyped stores in a node the tokens as they were typed, if a synonym was substituted since from.
func (p *parser) keepTyped(n any, from Position) {
	t, ok := n.(interface{ typing() *typed })
	if !ok {
		return
	}
	end := p.lex.Peek().Pos.Offset
	if p.lex.Peek().EOF() {
		end = p.follow.Pos.Offset
	}
	s := scanner{src: p.src[:end], pos: from, report: func(Error) {}}
	for {
		next, _ := s.Next()
		if next.EOF() {
			if last := len(t.typing().words) - 1; last > 0 && (t.typing().words[last].Value == "{" || t.typing().words[last].Value == ",") {
				t.typing().words = t.typing().words[:last]
			}
			return
		}
		if next.Type != spaceToken && next.Type != commentToken {
			t.typing().words = append(t.typing().words, next)
		}
	}
}

// Typed returns the first word of a statement as it was written.
func Typed(s Statement) string {
	if t := s.(interface{ typing() *typed }).typing(); t.words != nil {
		return t.words[0].Value
	}
	word, _ := Declares(s)
	return word
}
