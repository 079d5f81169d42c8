package syntax

import (
	"fmt"
	"slices"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// A reader is a recursive descent parser for names, references, expressions of dependencies, quantities and options.
// The other constructs are parsed by the library participle. A reader is cheap to create, and shares its position
// with the lexer that it wraps.
type reader struct {
	*lexer.PeekingLexer
	openBrackets int  // the number of open brackets; inside brackets, no word is a statement or clause keyword
	inMixShare   bool // a percentage in "mix(70% day, 30% night)" is being read, so "day" is a name and not a unit

	// inDuration is set while a named argument that needs a unit is being read. A comma after plain digits then groups
	// the digits, as in "mean 100,000h", and does not end the argument.
	inDuration bool

	outsideBody bool // a statement that has no clauses is being read, so a word such as "deploys" cannot start one
	inList      bool // the options of an item in a list are being read, so a comma can lead to the next item
}

// is reports whether the next token is text.
func (r *reader) is(text string) bool { return r.Peek().Value == text }

// isAny reports whether the next token is one of the given texts.
func (r *reader) isAny(texts ...string) bool { return slices.Contains(texts, r.Peek().Value) }

// skip consumes the next n tokens. Spaces do not count.
func (r *reader) skip(n int) {
	for range n {
		r.Next()
	}
}

// peekWord returns the text of the next token if it has the form of a name, and "" otherwise. It does not
// consume the token.
func (r *reader) peekWord() string {
	// A word such as "2oo3" (two out of three) is scanned as a name, but is not one.
	if t := r.Peek(); t.Type == nameToken && !isVoteWord(t.Value) {
		return t.Value
	}
	return ""
}

// peekAt looks ahead: it returns the token that would be next after skipping n tokens. Spaces do not count.
func (r *reader) peekAt(n int) lexer.Token {
	here := r.MakeCheckpoint()
	r.skip(n)
	t := *r.Peek()
	r.LoadCheckpoint(here)
	return t
}

// span returns the source range from the given position to the end of the last token consumed.
// RawPeek does not skip spaces, so the token that it returns starts where the last token ended.
func (r *reader) span(from Position) Span { return Span{Pos: from, EndPos: r.RawPeek().Pos} }

// accept consumes the next token if it is text, and reports whether it did.
func (r *reader) accept(text string) bool {
	ok := r.is(text)
	if ok {
		r.Next()
	}
	return ok
}

// expect consumes the next token if it is text or a synonym for it, and returns an error otherwise. A comma can come
// before a keyword.
func (r *reader) expect(text string) error {
	isWord := nameLength(text) > 0
	if isWord && r.acceptOption(text) {
		return nil
	}
	if !r.acceptKeyword(text) {
		return r.mismatch(oneOf(text))
	}
	return nil
}

// mismatch returns the error that the next token is not what was expected.
func (r *reader) mismatch(want expectation) *mismatch {
	return &mismatch{token: *r.Peek(), want: want}
}

// firstOnLine reports whether the next token is on another line than the one before it. RawPeek returns the space
// between them, if there is any, and Peek skips that space.
func (r *reader) firstOnLine() bool { return r.RawPeek().Pos.Line < r.Peek().Pos.Line }

// rejectKeyword is called where a name could come next. It returns an error, saying that want was
// expected, if the next word is being used as a keyword instead.
func (r *reader) rejectKeyword(want expectation) error {
	if !r.atKeyword() {
		return nil
	}
	m := r.mismatch(want)
	if word := r.peekWord(); isClauseWord(word) && !r.firstOnLine() {
		m.help = fmt.Sprintf("Add it before `%s`. If that is a name in your model, write `(%s)`.", word, word)
	}
	return m
}

// atKeyword reports whether the next word is the keyword of a statement or clause, rather than a name. Keywords are
// not reserved, so the tokens after the word decide. For example, "capacity" is a keyword in "capacity 200 rps", but a
// name in "needs capacity, db". Inside brackets, atKeyword is always false.
func (r *reader) atKeyword() bool {
	word := r.peekWord()
	if r.openBrackets > 0 {
		return false
	}
	if !isStatement(word) && !isClauseWord(word) {
		return false
	}
	next := r.peekAt(1)
	if startsStatement(*r.Peek(), next, r.peekAt(2)) {
		return true
	}

	// An operand, which is a number or a name, can follow a keyword but cannot follow a name.
	nextIsWord := r.canFollowKeyword(next)
	nextIsName := nextIsWord && !isClauseWord(next.Value) && !startsStatement(next, r.peekAt(2), r.peekAt(3))
	nextIsOperand := next.Type == numberToken || nextIsName
	if isClauseWord(word) {
		// "up at", "never fails" and "no deploys" continue with another keyword.
		twoKeywords := nextIsWord && (word == "up" || word == "never" || word == "no")
		return nextIsOperand || next.Value == "(" || twoKeywords
	}
	// The keyword of a statement starts a line, and its operand follows on the same line.
	return nextIsOperand && !isStatement(next.Value) && r.firstOnLine() && next.Pos.Line == r.Peek().Pos.Line
}

// canFollowKeyword reports whether t is a word that could be the operand of a keyword. The possible keyword is
// r.Peek(), and t is the token after it. Two kinds of word do not count, because they usually follow a name:
//
//   - an operator, such as "else", "of" or "and"
//   - the start of a clause on a later line, such as a line "slo 99%" after the name in "needs link"
func (r *reader) canFollowKeyword(t lexer.Token) bool {
	if t.Type != nameToken || operators[t.Value] || isAnyOf(t, "or", "and", "tolerates") {
		return false
	}
	startsClause := t.Pos.Line > r.Peek().Pos.Line && (continuesClause(t.Value) || meansRequirement(t.Value))
	return !startsClause
}

// commaSeparated reads one or more items separated by commas, calling item for each.
func commaSeparated[T any](r *reader, item func() (T, error)) ([]T, error) {
	var items []T
	for {
		x, err := item()
		if err != nil {
			return items, err
		}
		items = append(items, x)
		if !r.acceptSeparator() {
			return items, nil
		}
	}
}

// bracketed consumes the opening bracket that comes next, and calls content. It then expects the closing bracket,
// whose text is close. It returns the result of content.
func bracketed[T any](r *reader, close string, content func() (T, error)) (T, error) {
	r.Next()
	r.openBrackets++
	x, err := content()
	r.openBrackets--
	if err == nil {
		err = r.expect(close)
	}
	return x, err
}

// parenList reads one or more items in parentheses, separated by commas. The "(" must be the next token.
func parenList[T any](r *reader, item func() (T, error)) ([]T, error) {
	return bracketed(r, ")", func() ([]T, error) { return commaSeparated(r, item) })
}

// name reads a single word as a name, even if the word is also a keyword.
func (r *reader) name() (*Name, error) {
	t := *r.Peek()
	if r.peekWord() == "" {
		return nil, r.mismatch(aName)
	}
	r.Next()
	return &Name{Span: spanOf(t), Text: t.Value}, nil
}

// ref reads a reference such as "db" or "web.pod[1]".
func (r *reader) ref() (*Ref, error) {
	if err := r.rejectKeyword(aReference); err != nil {
		return nil, err
	}
	from := r.Peek().Pos
	ref := &Ref{}
	for {
		s, err := r.segment()
		if err != nil {
			return nil, err
		}
		ref.Path = append(ref.Path, s)
		if !r.accept(".") {
			ref.Span = r.span(from)
			return ref, nil
		}
	}
}

// segment reads one element of a reference: a name with an optional index in square brackets.
func (r *reader) segment() (Segment, error) {
	t := *r.Peek()
	if r.peekWord() == "" {
		return Segment{}, r.mismatch(aReference)
	}
	r.Next()
	s := Segment{Span: spanOf(t), Text: t.Value}
	if !r.is("[") {
		return s, nil
	}
	var err error
	s.Index, err = bracketed(r, "]", r.count)
	s.Span = r.span(t.Pos)
	return s, err
}

// Parse reads a name. If the next word is first on its line and begins a clause, the user has left out the name, and
// Parse returns an error. It implements participle.Parseable.
func (n *Name) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	if r.firstOnLine() && clauseStarts[r.peekWord()] {
		if err := r.rejectKeyword(aName); err != nil {
			return err
		}
	}
	return readInto(n, r.name)
}

// Parse reads the name of a failure mode, such as "silent", if one comes next. It implements
// participle.Parseable.
func (m *ModeName) Parse(lex *lexer.PeekingLexer) error {
	if !slices.Contains(model.ModeNames(), lex.Peek().Value) {
		return participle.NextMatch // tells participle that the optional node is absent
	}
	*m = ModeName(lex.Next().Value)
	return nil
}

// Parse reads the optional label after "fails" or "deploys", such as "preemption" in "fails preemption every 30d". A
// frequency must follow the label. After "fails", a failure mode may follow instead. Options, failure modes and
// their synonyms are never labels.
//
// If there is no label, Parse reads nothing and returns participle.NextMatch. It implements participle.Parseable.
func (l *Label) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	word, next := r.peekWord(), r.peekAt(1)
	// A word that already has a meaning here is not a label.
	if word == "" || clauseWords[word] || isMode(word) || (r.atSynonym() && !r.atSynonymAsLabel()) {
		return participle.NextMatch
	}
	var isLabel bool
	if r.previous().Value == "fails" {
		isLabel = r.atFailureLabel()
	} else {
		// After "deploys", the word is a label only if a rate follows. Otherwise it is the rate, given as a param.
		isLabel = next.Type == numberToken || (next.Type == nameToken && !clauseWords[next.Value])
	}
	if !isLabel {
		return participle.NextMatch
	}
	t := *lex.Next()
	*l = Label{Span: spanOf(t), Text: t.Value}
	return nil
}

// atSynonymAsLabel reports whether the next word follows "fails" on the same line, and is a synonym for a keyword that
// means nothing there. An example is the "upgrade" of "fails upgrade every 30d".
func (r *reader) atSynonymAsLabel() bool {
	keyword := ReadAs(r.peekWord())
	isElsewhere := keyword != "" && !clauseWords[keyword] && !isMode(keyword)
	return isElsewhere && r.previous().Value == "fails" && !r.firstOnLine() && r.peekAt(1).Type == nameToken
}

// atFailureLabel reports whether the next word, which follows "fails", is a label. It is one if "every", "at", a
// failure mode, a title or a rate follows it, unless it looks like a misspelled keyword.
func (r *reader) atFailureLabel() bool {
	word, next := r.peekWord(), r.peekAt(1)
	if nearMode(word) {
		return false
	}
	// As a label, the word of "fails fail-silent every 1y" would leave the failure in the default mode.
	if mode := modeNamedBy(word); mode != "" && mode != "stop" && !r.atMode(1) {
		return false
	}
	if next.Value == "every" || next.Value == "at" || next.Type == stringToken || r.atMode(1) {
		return true
	}
	// A rate without "at" can follow too, as in "fails preemption 5%/d".
	beforeRate := next.Type == numberToken && isAnyOf(r.peekAt(2), "/", "per", "times", "FIT")
	if !beforeRate || !IsName(word) {
		return false
	}
	// The word may still be a mistake, as in "fails att 2/y" or "fails evrey 2/y".
	mayMeanAt := len(word) <= 3 || word == "rate"
	resemblesOption := nearestWord(word, failsOptions) != ""
	return !mayMeanAt && !resemblesOption
}

// isMode reports whether word is the name of a failure mode, such as "silent".
func isMode(word string) bool { return slices.Contains(model.ModeNames(), word) }

// atMode reports whether, after skipping n tokens, a failure mode comes next. Before a duration, as in
// "fails weekly restart 5m", the word "restart" is not a mode but a synonym for "repair".
func (r *reader) atMode(n int) bool {
	word, value := r.peekAt(n).Value, r.peekAt(n+1)
	beforeDuration := isDurationToken(value) || (isBareNumber(value) && isUnitWord(r.peekAt(n+2).Value))
	return isMode(word) && !(word == "restart" && beforeDuration)
}

// nearMode reports whether word is one typo away from the name of a failure mode.
func nearMode(word string) bool {
	return slices.ContainsFunc(model.ModeNames(), func(mode string) bool { return oneTypoApart(word, mode) })
}

// oneTypoApart reports whether a and b differ by exactly one inserted, deleted or replaced byte, or by a
// swap of two adjacent bytes.
func oneTypoApart(a, b string) bool {
	// Remove the common prefix and suffix, and look at what is left.
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	swapped := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	oneByteDiffers := len(a) <= 1 && len(b) <= 1
	return a != b && (oneByteDiffers || swapped)
}

// Parse reads "optional" at the end of a dependency. It does not match in "optional cache", where the
// word is a synonym for "uses". It implements participle.Parseable.
func (o *Optional) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	next := r.peekAt(1)
	nextIsName := next.Type == nameToken && !r.serviceClauseFollows()
	nextIsOperand := next.Value == "(" || next.Type == numberToken || nextIsName
	if !r.is("optional") || nextIsOperand {
		return participle.NextMatch
	}
	o.Span = spanOf(*lex.Next())
	return nil
}

// serviceClauseFollows reports whether a clause of a service starts after the next token. "hours", "errors" and "slo"
// are common names, so they start a clause only if their value follows.
func (r *reader) serviceClauseFollows() bool {
	t := r.peekAt(1)
	switch {
	case clauseStarts[t.Value] && bodyRules["service"][t.Value] != nil:
		return true
	case t.Value == "hours":
		return r.atHours(2)
	case t.Value == "errors", t.Value == "slo":
		return r.peekAt(2).Type == numberToken
	case continuesClause(t.Value): // such as "sla 99%"
		return r.valueAt(2) && r.peekAt(2).Type == numberToken
	}
	return false
}

// Parse reads a "fails", "common cause", "crew" or "maintenance" clause in the body of a group. It returns
// participle.NextMatch if no such clause comes next. It implements participle.Parseable.
//
// The forms "fails 5%" and "fails to start 5%" give the probability that a failover fails. For these, Parse sets
// f.Share, and also f.Repair if a time follows. Any other clause is stored in f.Clause.
func (f *GroupClause) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	isCrewStatement := r.is("crew") && r.peekAt(2).Value == "x" // "crew ops x 1"
	if !r.isAny(groupClauseKeywords...) || isCrewStatement {
		return participle.NextMatch
	}
	from, next := r.Peek().Pos, r.peekAt(1)
	if r.is("fails") && next.Value == "to" && r.peekAt(2).Value == "start" {
		return f.parseFailedStart(&r)
	}
	// Unless a value directly follows "fails", the clause has the same form as in a service.
	givesShare := r.is("fails") && (next.Type == numberToken || next.Value == "(")
	if !givesShare {
		read := bodyRules["service"][r.peekWord()]
		var err error
		f.Clause, err = read(lex)
		f.Span = r.span(from)
		return err
	}

	// In "fails 5%", the number is the probability that a failover fails.
	r.Next()
	var err error
	f.Share, err = r.arithmetic("a percentage such as `5%`")
	if err == nil {
		err = f.manualFailover(&r, "repair")
	}
	f.Span = r.span(from)
	return err
}

// parseFailedStart reads "fails to start 2%", which in a group is the probability that a failover fails. The time of a
// manual failover can follow after "else" or "repair".
func (f *GroupClause) parseFailedStart(r *reader) (err error) {
	from := r.Next().Pos
	r.Next() // "to"
	r.Next() // "start"
	f.ToStart = true
	f.Share, err = r.arithmetic("a percentage such as `5%`")
	if err == nil {
		err = f.manualFailover(r, "else", "repair")
	}
	f.Span = r.span(from)
	return err
}

// manualFailover reads the time of a manual failover into f, if one of the keywords comes next.
func (f *GroupClause) manualFailover(r *reader, keywords ...string) error {
	return r.options(keywords, func() (found bool, err error) {
		if f.Repair != nil || !r.isAny(keywords...) {
			return false, nil
		}
		if found = r.acceptRepair() || r.accept("else"); found {
			f.Repair, err = r.time()
		}
		return found, err
	})
}

// Parse reads "2 at a time" or "all at a time" in a maintenance schedule. It implements participle.Parseable.
func (t *Together) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	// A count or "all" must come next.
	if next := r.Peek(); next.Type != numberToken && next.Type != nameToken && next.Value != "(" {
		return participle.NextMatch
	}
	return readInto(t, r.batchSize)
}

// batchSize reads "2 at a time" or "all at a time".
func (r *reader) batchSize() (*Together, error) {
	from := r.Peek().Pos
	together := &Together{}
	if !r.accept("all") {
		var err error
		together.Count, err = r.count()
		if err != nil {
			return nil, err
		}
	}
	for _, word := range []string{"at", "a", "time"} {
		if err := r.expect(word); err != nil {
			return nil, err
		}
	}
	together.Span = r.span(from)
	return together, nil
}

// Parse reads a reference; it implements participle.Parseable.
func (f *Ref) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	return readInto(f, r.ref)
}

// Parse reads the members of a group; it implements participle.Parseable.
func (m *Members) Parse(lex *lexer.PeekingLexer) error {
	r := reader{PeekingLexer: lex}
	// A group allows short forms, such as a list without parentheses.
	return readInto(m, func() (*Members, error) { return r.members(inGroup) })
}

// readInto calls read and, if it succeeds, copies the result to *n. It returns the error of read.
func readInto[T any](n *T, read func() (*T, error)) error {
	x, err := read()
	if err == nil {
		*n = *x
	}
	return err
}
