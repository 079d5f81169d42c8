package syntax

import (
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"
)

// A Synonym is an alternative wording. The field Typed is what the user writes, and the field Read is what the parser
// reads in its place. In both, "_" is a placeholder for a value, and "_/_" is a placeholder for a rate.
type Synonym struct {
	Typed, Read string
}

// Synonyms lists the alternative wordings. The parser tries them only where the source does not parse as written.
var Synonyms = []Synonym{
	{Typed: "optional", Read: "uses"},
	{Typed: "requires", Read: "needs"},
	{Typed: "depends on", Read: "needs"},
	{Typed: "sla", Read: "availability"},
	{Typed: "uptime", Read: "availability"},
	{Typed: "hidden", Read: "silent"},
	{Typed: "undetected", Read: "silent"},
	{Typed: "latent", Read: "silent"},
	{Typed: "test every", Read: "detect every"},
	{Typed: "tested every", Read: "detect every"},
	{Typed: "inspected every", Read: "detect every"},
	{Typed: "no repair"}, // read as nothing, because no repair is the default
	{Typed: "repair crew", Read: "crew"},
	{Typed: "up _ down _", Read: "fails every _ repair _"},
	{Typed: "mtbf _", Read: "fails every _"},
	{Typed: "mttf _", Read: "fails every _"},
	{Typed: "MTBF _", Read: "fails every _"},
	{Typed: "MTTF _", Read: "fails every _"},
	{Typed: "mttr", Read: "repair"},
	{Typed: "MTTR", Read: "repair"},
	{Typed: "fails _/_", Read: "fails at _/_"},
	{Typed: "once a", Read: "every"},
	{Typed: "deploys every _", Read: "deploys 1 / _"},
	{Typed: "restart _", Read: "repair _"},
	{Typed: "restarts in _", Read: "repair _"},
	{Typed: "recovers in _", Read: "repair _"},
	{Typed: "recovery _", Read: "repair _"},
	{Typed: "back after _", Read: "repair _"},
	{Typed: "repair _ travel _", Read: "repair _ + _"},
	{Typed: "mttr _ travel _", Read: "repair _ + _"},
	{Typed: "MTTR _ travel _", Read: "repair _ + _"},
	{Typed: "repair _ response _", Read: "repair _ + _"},
	{Typed: "mttr _ response _", Read: "repair _ + _"},
	{Typed: "beta _", Read: "common cause _"},
	{Typed: "cost _", Read: "costs _"},
	{Typed: "releases _", Read: "deploys _"},
	{Typed: "changes _", Read: "deploys _"},
	{Typed: "starts _", Read: "availability _"},
	{Typed: "works", Read: "succeeds"},
	{Typed: "success", Read: "succeeds"},
	{Typed: "coverage", Read: "succeeds"},
	{Typed: "otherwise", Read: "else"},
	{Typed: "failover", Read: "switch"},
	{Typed: "takeover", Read: "switch"},
	{Typed: "switchover", Read: "switch"},
	{Typed: "election", Read: "elect"},
	{Typed: "detection", Read: "detect"},
	{Typed: "mttd", Read: "detect"},
	{Typed: "MTTD", Read: "detect"},
	{Typed: "retries", Read: "retry"},
	{Typed: "failback", Read: "returns"},
	{Typed: "all _", Read: "all of _"},
	{Typed: "quorum of", Read: "needs quorum of"},
	{Typed: "majority of", Read: "needs majority of"},
	{Typed: "upgrade", Read: "maintenance"},
	{Typed: "drain", Read: "maintenance"},
	{Typed: "planned", Read: "announced"},
	{Typed: "one at a time", Read: "1 at a time"},
	{Typed: "hits", Read: "hit"},
	{Typed: "for _", Read: "hits _"},
	{Typed: "behind", Read: "via"},
	{Typed: "on", Read: "in"},
	{Typed: "across", Read: "in"},
	{Typed: "spread over", Read: "in"},
	{Typed: "spread across", Read: "in"},
	{Typed: "and", Read: ","},
	{Typed: "buffer _", Read: "tolerates _"},
	{Typed: "bridged _", Read: "tolerates _"},
	{Typed: "pfd", Read: "unavailability"},
	{Typed: ">", Read: ">="},
	{Typed: "<", Read: "<="},
}

// qualifiers maps a keyword to the adjectives that can stand before it, or before one of its synonyms, without changing
// its meaning. Examples are "business hours" and "manual failover".
var qualifiers = map[string]string{
	"hours":       "business service operating opening trading working office",
	"maintenance": "planned scheduled routine preventive",
	"switch":      "manual automatic auto",
	"detect":      "proof",
}

// qualifiedAt checks whether tokens start with an adjective from qualifiers and its keyword, as in "manual failover".
// If so, it returns a single Synonym that reads both words as the standard keyword, here "switch". Otherwise it returns
// nil.
func qualifiedAt(tokens []lexer.Token) []Synonym {
	i := skipSpaces(tokens, 1)
	if i >= len(tokens) {
		return nil
	}
	adjective, noun := tokens[0], tokens[i]
	if adjective.Type != nameToken || noun.Pos.Line != adjective.Pos.Line {
		return nil
	}
	keyword := qualifiedKeyword(noun.Value)
	if !slices.Contains(strings.Fields(qualifiers[keyword]), adjective.Value) {
		return nil
	}
	return []Synonym{{Typed: adjective.Value + " " + noun.Value, Read: keyword}}
}

// qualifiedKeyword returns the key under which to look up word in qualifiers, such as "switch" for "failover". It
// returns word itself if word is already a key or starts no synonym. If word starts several synonyms, the last one in
// Synonyms decides.
func qualifiedKeyword(word string) string {
	if qualifiers[word] != "" {
		return word
	}
	for _, syn := range slices.Backward(Synonyms) {
		if firstWord(syn.Typed) == word {
			return firstWord(syn.Read)
		}
	}
	return word
}

// firstWord returns text up to its first space.
func firstWord(text string) string {
	word, _, _ := strings.Cut(text, " ")
	return word
}

// statementSynonyms maps each alternative keyword of a statement to the standard keyword.
var statementSynonyms = map[string]string{
	"zone":       "domain",
	"region":     "domain",
	"rack":       "domain",
	"site":       "domain",
	"datacenter": "domain",
	"group":      "pool",
	"failover":   "standby",
	"template":   "service",
	"external":   "component",
}

// ReadAs returns the standard wording for a synonym, such as "availability" for "sla". It returns "" if
// word is not a synonym.
func ReadAs(word string) string {
	for _, syn := range Synonyms {
		if syn.Typed == word {
			return syn.Read
		}
	}
	return ""
}

// opensDomain reports whether word is "domain" or a synonym for it, such as "zone".
func opensDomain(word string) bool { return word == "domain" || statementSynonyms[word] == "domain" }

// atSynonym reports whether the next tokens look like the start of one of the Synonyms:
//
//   - A synonym of one word, such as "sla", must be the next token.
//   - For a synonym of several words, such as "depends on", the first two words must come next.
//   - If a value follows the first word, as in "for _", that word must come next and must be a clause keyword. The
//     value is not checked.
func (r *reader) atSynonym() bool {
	return slices.ContainsFunc(Synonyms, func(syn Synonym) bool {
		first, rest, hasSecond := strings.Cut(syn.Typed, " ")
		if !r.is(first) {
			return false
		}
		second := firstWord(rest)
		isKeywordWithValue := second == "_" && isClauseWord(first)
		return !hasSecond || isKeywordWithValue || second == r.peekAt(1).Value
	})
}

// opensBySynonym reports whether the three tokens begin a statement with one of the statementSynonyms, such as "zone".
// These forms do:
//
//	zone a {
//	zone a[
//	zone a x        (unless a is a keyword)
//	zone a in       (unless a is a keyword)
//	zone a "title"  (unless a is a keyword)
func opensBySynonym(word, name, next lexer.Token) bool {
	if _, ok := statementSynonyms[word.Value]; !ok || word.Type != nameToken || name.Type != nameToken {
		return false
	}
	if next.Value == "{" || next.Value == "[" {
		return true
	}
	continuesHead := next.Value == "x" || next.Value == "in" || next.Type == stringToken
	return continuesHead && !isStatement(name.Value) && !isClauseWord(name.Value)
}

// readWithSynonyms parses a statement or clause with the rule read. The lexer of p must be at the checkpoint start.
// After an error, it replaces a synonym at the error and parses again, for as long as each attempt gets further. It
// returns the node and the error of the attempt that got furthest.
func readWithSynonyms[N Node](p *parser, start lexer.Checkpoint, read rule[N]) (N, error) {
	const maxSubstitutions = 20
	node, err := read(p.lex)
	for n := 0; err != nil && n < maxSubstitutions; n++ {
		stoppedAt := p.errorToken(err)
		undo := p.substitute(start, stoppedAt)
		if undo == nil {
			break
		}
		node, err = read(p.lex)
		if err != nil && p.errorToken(err).Pos.Offset <= stoppedAt.Pos.Offset {
			// That did not help. Restore the tokens, and parse them again to restore the node.
			undo()
			p.lex.LoadCheckpoint(start)
			return read(p.lex)
		}
	}
	return node, err
}

// errorToken returns the token at which an error stopped the parser.
func (p *parser) errorToken(err error) lexer.Token {
	if m, ok := errors.AsType[*mismatch](err); ok {
		return m.token
	}
	if unexpected, ok := errors.AsType[*participle.UnexpectedTokenError](err); ok {
		return unexpected.Unexpected
	}
	return *p.lex.Peek()
}

// maxSynonymTokens is the length of the longest synonym that can be matched, in tokens.
const maxSynonymTokens = 16

// substitute looks for a synonym that includes the unexpected token, and overwrites it with its standard wording. It
// also turns a needless comma at the token into a space. After either change, it rewinds the lexer to start, and
// returns a function that restores the tokens. Otherwise it changes nothing and returns nil.
func (p *parser) substitute(start lexer.Checkpoint, unexpected lexer.Token) (undo func()) {
	here := p.lex.MakeCheckpoint()
	// Collect the tokens from start to a little past the error, because a synonym can extend beyond it.
	for n := 0; n < maxSynonymTokens && !p.lex.Peek().EOF(); n++ {
		p.lex.Next()
	}
	tokens := p.tokensSince(start) // shares its memory with the lexer
	p.lex.LoadCheckpoint(start)

	changedAt, original := rewriteAround(tokens, unexpected)
	if original == nil {
		p.lex.LoadCheckpoint(here)
		return nil
	}
	// Record the source offset of the change, so that the parser later stores the typed words for the printer.
	previous := p.lastSynonym
	p.lastSynonym = max(previous, original[0].Pos.Offset)
	return func() {
		copy(tokens[changedAt:], original)
		p.lastSynonym = previous
	}
}

// rewriteAround overwrites a needless comma or a synonym at the unexpected token, which is one of tokens. It returns
// the index of the first token that it changed, and a copy of the tokens that were there. That copy is nil if it found
// nothing to change.
func rewriteAround(tokens []lexer.Token, unexpected lexer.Token) (changedAt int, original []lexer.Token) {
	at, _ := slices.BinarySearchFunc(tokens, unexpected.Pos.Offset, func(t lexer.Token, offset int) int {
		return t.Pos.Offset - offset
	})
	at = skipSpaces(tokens, at)
	if at == len(tokens) || tokens[at].Pos.Offset != unexpected.Pos.Offset {
		return 0, nil
	}

	if i := commaBeforeKeyword(tokens, at); i > 0 {
		comma := tokens[i]
		tokens[i] = lexer.Token{Type: spaceToken, Value: " ", Pos: comma.Pos}
		return i, []lexer.Token{comma}
	}

	// Try the synonyms that start at the unexpected token, then those that start earlier and reach it.
	for i := at; i >= 0 && at-i < maxSynonymTokens; i-- {
		for _, synonym := range slices.Concat(qualifiedAt(tokens[i:]), Synonyms) {
			length, values := synonym.match(tokens[i:])
			end := i + length
			// A synonym with no standard wording, such as "no repair", must not erase the start of the clause.
			deletesKeyword := synonym.Read == "" && i == 0
			includesUnexpected := end > at // false if the synonym does not match, because length is then 0
			if !includesUnexpected || deletesKeyword {
				continue
			}
			typed := slices.Clone(tokens[i:end])
			if synonym.overwrite(tokens[i:end], values) {
				return i, typed
			}
		}
	}
	return 0, nil
}

// commaBeforeKeyword looks for a needless comma near tokens[at], the token at which the parser stopped. A comma is
// needless if the keyword of a clause or option follows it. The function returns the index of the comma, or -1.
//
// The parser may have stopped at the comma, at the keyword, or at the word after the keyword.
func commaBeforeKeyword(tokens []lexer.Token, at int) int {
	// Guess the indexes of the comma and the keyword, and check the guess at the end.
	comma, keyword := indexBefore(tokens, at), at
	if tokens[at].Value == "," {
		comma, keyword = at, skipSpaces(tokens, at+1)
	}
	// In ", maintenance every", the parser reads the keyword "maintenance" as a name, and stops only at "every". The
	// comma and the keyword are then one token further back.
	if comma >= 0 && bodiesWith(tokens[comma].Value) != nil { // the word starts a clause in some kind of body
		comma, keyword = indexBefore(tokens, comma), comma
	}
	if comma < 0 || keyword == len(tokens) {
		return -1
	}
	if tokens[comma].Value != "," || !continuesClause(tokens[keyword].Value) {
		return -1
	}
	return comma
}

// indexBefore returns the index of the last token before tokens[i] that is not a space. The result is 0 if there are
// only spaces before it, and -1 if i is 0.
func indexBefore(tokens []lexer.Token, i int) int {
	i--
	for i > 0 && tokens[i].Type == spaceToken {
		i--
	}
	return i
}

// continuesClause reports whether a word starts or continues a clause, or is the first word of a synonym.
func continuesClause(word string) bool {
	if isClauseWord(word) || bodiesWith(word) != nil {
		return true
	}
	isWord := nameLength(word) > 0 // and not a sign such as ">"
	return isWord && slices.ContainsFunc(Synonyms, func(syn Synonym) bool { return firstWord(syn.Typed) == word })
}

// match compares the start of tokens with syn.Typed. It returns the number of tokens that match, or 0 if
// they do not, and the tokens that each placeholder matched.
func (syn *Synonym) match(tokens []lexer.Token) (end int, values [][]lexer.Token) {
	for word := range strings.FieldsSeq(syn.Typed) {
		i := skipSpaces(tokens, end)
		if values != nil && i < len(tokens) && tokens[i].Value == "," { // a comma may follow a value: "up 30d, down 1h"
			i = skipSpaces(tokens, i+1)
		}
		switch {
		case i == len(tokens):
			return 0, nil
		case word[0] == '_':
			length, isRate := matchValue(tokens[i:])
			if length == 0 || (word == "_/_" && !isRate) {
				return 0, nil
			}
			end = i + length
			values = append(values, tokens[i:end])
		case tokens[i].Value == word:
			end = i + 1
		default:
			return 0, nil
		}
	}
	return end, values
}

// matchValue matches a placeholder: numbers or names joined by arithmetic operators or "per". It returns
// how many tokens at the start of the non-empty slice match, or 0 if they do not. It also reports
// whether the value can be a rate, because it has a product, a quotient or a word such as "monthly".
func matchValue(tokens []lexer.Token) (end int, isRate bool) {
	_, isRate = Period(tokens[0].Value) // true for a word such as "monthly"
	// Each iteration reads one operand, any unit after it, and an operator.
	for i := 0; i < len(tokens); i = skipSpaces(tokens, i+1) {
		operand := tokens[i]
		if operand.Type != numberToken && operand.Type != nameToken {
			return 0, false
		}
		end = i + 1
		i = skipSpaces(tokens, end)
		if i < len(tokens) && isPlainDecimal(operand.Value) && isUnitWord(tokens[i].Value) { // "2 years"
			end = i + 1
			i = skipSpaces(tokens, end)
		}
		if i == len(tokens) {
			break
		}
		operator := tokens[i].Value
		if precedence(operator) == precNone && operator != "per" {
			break
		}
		if precedence(operator) != precSum { // "*", "/" or "per"
			isRate = true
		}
	}
	return end, isRate
}

// skipSpaces returns the index of the first token at or after i that is not a space, or len(tokens) if
// there is none.
func skipSpaces(tokens []lexer.Token, i int) int {
	for i < len(tokens) && tokens[i].Type == spaceToken {
		i++
	}
	return i
}

// overwrite replaces tokens, which matched syn.Typed, with syn.Read, filling its placeholders from values.
// Unused tokens become spaces. It changes nothing and returns false if syn.Read needs more tokens than
// there are, counting spaces.
func (syn *Synonym) overwrite(tokens []lexer.Token, values [][]lexer.Token) bool {
	replacement := syn.standardTokens(tokens, values)
	if len(replacement) > len(tokens) {
		return false
	}

	end := spanOf(tokens[len(tokens)-1]).EndPos
	copy(tokens, replacement)
	for i := len(replacement); i < len(tokens); i++ {
		tokens[i] = lexer.Token{Type: spaceToken, Value: " ", Pos: end}
	}
	return true
}

// standardTokens returns the tokens of syn.Read, with its placeholders filled from values. typed holds the tokens that
// matched syn.Typed.
//
// The new words need source positions, so that errors can point at them. When "test every" becomes "detect every",
// each new word takes the position of the corresponding typed word. When "mtbf _" becomes "fails every _", both take
// the position of "mtbf". A word that follows a placeholder takes the position at which that value ends.
func (syn *Synonym) standardTokens(typed []lexer.Token, values [][]lexer.Token) []lexer.Token {
	beforePlaceholder, _, _ := strings.Cut(syn.Typed, "_")
	leadingWords := len(strings.Fields(beforePlaceholder))
	var positions []lexer.Position
	for _, t := range typed {
		if t.Type != spaceToken && len(positions) < leadingWords {
			positions = append(positions, t.Pos)
		}
	}

	var tokens []lexer.Token
	at := typed[0].Pos // the position for the next new word
	for word := range strings.FieldsSeq(syn.Read) {
		if word[0] == '_' {
			value := values[0]
			values = values[1:]
			tokens = append(tokens, value...)
			at = spanOf(value[len(value)-1]).EndPos
			positions = nil
			continue
		}
		if len(positions) > 0 {
			at = positions[0]
			positions = positions[1:]
		}
		tokens = append(tokens, lexer.Token{Type: tokenTypeOf(word), Value: word, Pos: at})
	}
	return tokens
}

// tokenTypeOf returns the type of token for a word in the standard wording of a synonym.
func tokenTypeOf(word string) lexer.TokenType {
	switch {
	case isDigit(word[0]):
		return numberToken
	case nameLength(word) > 0:
		return nameToken
	}
	return punctToken
}

// storeSourceTokens stores in the statement or clause n the tokens that the user typed, so that the printer can keep
// any synonyms. It does nothing for any other kind of node. The parser's own tokens may have been overwritten, so it
// scans the source again, from the given position up to the next token.
func (p *parser) storeSourceTokens(n any, from Position) {
	node, ok := n.(worded)
	if !ok {
		return
	}
	end := p.lex.Peek().Pos.Offset
	// The lexer holds only one batch of tokens. At its end, the next token in the source is p.afterBatch.
	if p.lex.Peek().EOF() {
		end = p.afterBatch.Pos.Offset
	}
	s := scanner{src: p.src[:end], pos: from, report: ignoreError}
	words := node.original().sourceTokens // any tokens that were stored earlier
	for t, _ := s.Next(); !t.EOF(); t, _ = s.Next() {
		if t.Type != spaceToken && t.Type != commentToken {
			words = append(words, t)
		}
	}
	// A final brace or comma belongs to what comes next.
	if last := len(words) - 1; last > 0 && (words[last].Value == "{" || words[last].Value == ",") {
		words = words[:last]
	}
	node.original().sourceTokens = words
}

// Typed returns the first word of a statement as the user wrote it, which can be a synonym such as "zone".
func Typed(s Statement) string {
	if words := s.(worded).original().sourceTokens; words != nil {
		return words[0].Value
	}
	word, _ := Declares(s)
	return word
}
