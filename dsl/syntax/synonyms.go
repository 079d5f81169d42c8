package syntax

import (
	"maps"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// A Synonym is an alternative wording. The field Typed is what the user writes, and the field Read is what the parser
// reads in its place. In both, "_" is a placeholder for a value, and "_/_" is a placeholder for a rate.
type Synonym struct {
	Typed, Read string
}

// Synonyms lists the alternative wordings. The parser reads them only where the standard keyword can come next.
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
//	external a,     (unless a is a keyword)
//	template a like
func opensBySynonym(word, name, next lexer.Token) bool {
	if _, ok := statementSynonyms[word.Value]; !ok || word.Type != nameToken || name.Type != nameToken {
		return false
	}
	if next.Value == "{" || next.Value == "[" {
		return true
	}
	if word.Value == "template" && next.Value == "like" {
		return true
	}
	continuesHead := next.Value == "x" || next.Value == "in" || next.Type == stringToken ||
		word.Value == "external" && next.Value == ","
	return continuesHead && !isStatement(name.Value) && !isClauseWord(name.Value)
}

// maxSynonymTokens is the length of the longest synonym that can be matched, in tokens.
const maxSynonymTokens = 32

// startsSynonym is the set of the words and signs with which a synonym or a qualified keyword can start.
var startsSynonym = func() map[string]bool {
	words := wordSet(strings.Join(slices.Collect(maps.Values(qualifiers)), " "))
	for _, syn := range Synonyms {
		words[firstWord(syn.Typed)] = true
	}
	return words
}()

// respell looks for a synonym that comes next and whose standard wording starts with one of the keywords. If there is
// one, respell overwrites its tokens with that wording and returns true. It consumes nothing.
//
// Call it only where one of the keywords can come next, and a name cannot. A synonym is then replaced before any rule
// has read it, so nothing is ever read twice.
func (r *reader) respell(keywords ...string) bool {
	if !startsSynonym[r.Peek().Value] {
		return false
	}
	// The word may begin a declaration instead, as in "failover db { ... }" or "recovery: fails every 1y".
	if opensBySynonym(*r.Peek(), r.peekAt(1), r.peekAt(2)) || isAnyOf(r.peekAt(1), ":", "=") {
		return false
	}
	tokens := r.upcoming(maxSynonymTokens)
	candidates := qualifiedAt(tokens) // in "planned maintenance", the first word is not the synonym of "announced"
	if candidates == nil {
		candidates = Synonyms
	}
	for _, syn := range candidates {
		if !slices.Contains(keywords, firstWord(syn.Read)) {
			continue
		}
		if length, values := syn.match(tokens); length > 0 && syn.overwrite(tokens[:length], values) {
			return true
		}
	}
	return false
}

// upcoming returns the next n tokens and the spaces between them. The result shares its memory with the lexer.
func (r *reader) upcoming(n int) []lexer.Token {
	here := r.MakeCheckpoint()
	r.skip(n)
	tokens := r.Range(here.RawCursor(), r.RawCursor())
	r.LoadCheckpoint(here)
	return tokens[skipSpaces(tokens, 0):]
}

// isKeyword reports whether the keyword comes next, or a synonym for it, which it respells.
func (r *reader) isKeyword(keyword string) bool { return r.is(keyword) || r.respell(keyword) }

// acceptKeyword is like isKeyword, but also consumes the keyword.
func (r *reader) acceptKeyword(keyword string) bool { return r.isKeyword(keyword) && r.accept(keyword) }

// acceptRepair consumes "repair", and reports whether it did. It respells a travel time after the repair time as a
// sum. It leaves "repair crew 2" alone, which is a clause of its own.
func (r *reader) acceptRepair() bool {
	if !r.is("repair") || (r.peekAt(1).Value == "crew" && r.valueAt(2)) {
		return false
	}
	for r.respell("repair") {
		// Each round adds one "travel" or "response".
	}
	return r.accept("repair")
}

// noRepair is the text of the single token that replaces the words "no repair".
const noRepair = "no repair"

// acceptNoRepair consumes "no repair", and reports whether it did. The two words become one token, so that
// checkOptions can tell them from the option "repair".
func (r *reader) acceptNoRepair() bool {
	if !r.is("no") || r.peekAt(1).Value != "repair" {
		return false
	}
	r.Next().Value = noRepair
	blank(r.Next())
	return true
}

// blank turns a token that has been consumed into a space.
func blank(t *lexer.Token) { *t = lexer.Token{Type: spaceToken, Value: " ", Pos: t.Pos} }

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
		if precedence(operator) == precProduct || operator == "per" {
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

// isRespelledSince reports whether any token that was consumed since the checkpoint start differs from the source.
func (p *parser) isRespelledSince(start lexer.Checkpoint) bool {
	tokens := p.tokensSince(start)
	return slices.ContainsFunc(tokens[skipSpaces(tokens, 0):], func(t lexer.Token) bool {
		rest := p.src[min(t.Pos.Offset, len(p.src)):]
		if t.Type == spaceToken {
			return strings.HasPrefix(rest, ",") || strings.HasPrefix(rest, "and")
		}
		if !strings.HasPrefix(rest, t.Value) {
			return true
		}
		_, length := scanToken(rest)
		return length != len(t.Value) // "detect" is only the start of "detection"
	})
}

// storeSourceTokens stores in the statement or clause n the tokens that the user typed within the span at, so that the
// printer can keep any synonyms. The parser's own tokens may have been overwritten, so it scans the source again.
func (p *parser) storeSourceTokens(n Node, at Span) {
	s := scanner{src: p.src[:at.EndPos.Offset], pos: at.Pos, report: ignoreError}
	var words []lexer.Token
	for t, _ := s.Next(); !t.EOF(); t, _ = s.Next() {
		if t.Type != spaceToken && t.Type != commentToken {
			words = append(words, t)
		}
	}
	if last := len(words) - 1; last > 0 && words[last].Value == "{" { // the printer writes the braces of a body
		words = words[:last]
	}
	n.(worded).original().sourceTokens = words
}

// Typed returns the first word of a statement as the user wrote it, which can be a synonym such as "zone".
func Typed(s Statement) string {
	if words := s.(worded).original().sourceTokens; words != nil {
		return words[0].Value
	}
	word, _ := Declares(s)
	return word
}
