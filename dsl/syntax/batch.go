package syntax

import "github.com/alecthomas/participle/v2/lexer"

const (
	maxDepth     = 200     // nested brackets
	maxStatement = 1 << 19 // tokens in one statement

	defaultBatchSize = 1 << 8 // tokens
)

// A batcher groups the tokens of a source into batches of whole statements, so that only one batch is in
// memory at a time. If a statement is too long or too deeply nested, the batcher reports an error and
// drops the rest of that statement, and of the domains around it.
type batcher struct {
	*scanner
	comments []*Comment    // all comments so far
	tokens   []lexer.Token // tokens that have been scanned but not yet returned in a batch
	window   tokenWindow

	batchSize int // a batch ends at the first top-level statement after this many tokens

	// These fields describe the position of window.current.
	depth           int  // number of open brackets of any kind
	braces          int  // number of open braces
	statementBodies int  // number of open bodies that can hold statements: those of domains and services
	awaitsBody      bool // the current statement declares a domain or service whose "{" has not been seen yet
	statementStart  int  // index in tokens of the start of the current statement
	dropping        bool // the rest of the current statement is being dropped

	// These fields describe the source so far.
	copied       map[string]bool // names that may be replicated, such as the "pod" of "pod x 3"; becomes File.Copied
	mayHaveRange bool            // the source may contain a range of uncertainty; becomes File.Guessed
	currencySign lexer.Token     // the first currency sign in the source, if any
	currencyCode lexer.Token     // the first currency code after an amount, if any
	timeZone     lexer.Token     // the first time zone in the source, if any
}

// A tokenWindow holds the last four tokens, not counting spaces and comments. It takes three tokens to recognize the
// start of a statement, so the scanner runs two tokens ahead of current, the token that the batcher examines.
type tokenWindow struct {
	previous              lexer.Token
	current, next, newest indexedToken
}

// push adds t as the newest token, and moves each of the others back by one place.
func (w *tokenWindow) push(t indexedToken) {
	w.previous = w.current.Token
	w.current = w.next
	w.next = w.newest
	w.newest = t
}

// An indexedToken is a token with its index in batcher.tokens.
type indexedToken struct {
	lexer.Token
	index int
}

// nextBatch returns the next batch of tokens, and the token that follows the batch. It moves comments to b.comments.
//
// A batch usually ends before the first top-level statement after b.batchSize tokens. It also ends at a token that
// exceeds a size limit, and at the end of the source, where follow is EOF.
func (b *batcher) nextBatch() (batch *lexer.PeekingLexer, follow lexer.Token) {
	for {
		t, _ := b.Next()
		switch {
		case t.EOF():
			return b.cut(len(b.tokens), t), t
		case t.Type == commentToken:
			b.comments = append(b.comments, &Comment{Span: spanOf(t), Text: t.Value})
			b.addSpace(t)
			continue
		case t.Type == spaceToken:
			b.addSpace(t)
			continue
		}
		if !b.dropping {
			b.tokens = append(b.tokens, t)
		}
		b.noteFeatures(t)
		b.window.push(indexedToken{Token: t, index: len(b.tokens) - 1})
		if b.endsBefore(b.window.current) {
			current := b.window.current // endsBefore may have renumbered it
			batch = b.cut(current.index, current.Token)
			if b.dropping {
				b.tokens = b.tokens[:0]
			}
			return batch, current.Token
		}
	}
}

// addSpace appends t, a space or a comment, to the pending tokens as a space. Of consecutive spaces it keeps only the
// first, because its position shows where the previous token ends.
func (b *batcher) addSpace(t lexer.Token) {
	if n := len(b.tokens); !b.dropping && n > 0 && b.tokens[n-1].Type != spaceToken {
		t.Type = spaceToken
		b.tokens = append(b.tokens, t)
	}
}

// noteFeatures updates b.mayHaveRange and b.copied for t, the token that was just scanned. It also calls
// checkOneNotation. It must be called before t is added to b.window.
func (b *batcher) noteFeatures(t lexer.Token) {
	// t is not in the window yet, so the window's two newest tokens are the ones before t.
	beforePrevious, previous := b.window.next, b.window.newest
	b.checkOneNotation(previous.Token, t)
	// A range is written "(1h to 4h)" or "1h..4h".
	if t.Value == "to" || (t.Value == "." && previous.Value == ".") {
		b.mayHaveRange = true
	}

	var copied string
	afterCount := beforePrevious.Value == "of" && previous.Type == numberToken // t follows "of 3"
	switch {
	case copyWords[t.Value] && previous.Type == nameToken: // "pod x 3"
		copied = previous.Value
	case t.Type == nameToken && (afterCount || isVoteWord(previous.Value)): // "2 of 3 pod" or "2oo3 pod"
		copied = t.Value
	default:
		return
	}
	if b.copied == nil {
		b.copied = map[string]bool{}
	}
	b.copied[copied] = true
}

// startsNewStatement reports whether the current token of the window is the first word of a statement. Inside brackets,
// or while tokens are being dropped, only a declaration at the start of a line counts.
func (b *batcher) startsNewStatement() bool {
	previous, word, next := b.window.previous, b.window.current.Token, b.window.next.Token
	if b.dropping && b.statementBodies > 0 { // the batch with the start of these bodies has ended
		return false
	}
	if !startsStatement(word, next, b.window.newest.Token) {
		return false
	}
	if isStandbyMode(previous, word) { // in "cold standby db", the statement starts at "cold"
		return false
	}
	if b.allowsStatement() && !b.dropping {
		// In `service model "Title"`, the word "model" is a name.
		isTitledName := next.Type == stringToken && isStatement(previous.Value)
		return !isTitledName
	}
	// Inside brackets, a new statement means that a closing bracket is missing. Assume that only on strong evidence.
	startsLine := previous.Pos.Line < word.Pos.Line
	return startsLine && declaresName(word.Value)
}

// declaresName reports whether keyword starts a statement that goes on with a name, as in "component db". That includes
// synonyms such as "zone". It excludes "require", which only refers to the name.
func declaresName(keyword string) bool {
	takesName := statements[keyword].second == "name" || statementSynonyms[keyword] != ""
	return takesName && keyword != "require"
}

// allowsStatement reports whether every open bracket is the body of a domain or service.
func (b *batcher) allowsStatement() bool { return b.depth == b.statementBodies }

// endsBefore advances the batcher over w, which is b.window.current. It keeps track of the current statement and its
// open brackets. It reports whether the batch should end before w, which is so in two cases:
//
//   - w starts a top-level statement, and the batch is full.
//   - The statement exceeds a size limit at w. endsBefore then also reports an error, and starts to drop tokens.
func (b *batcher) endsBefore(w indexedToken) bool {
	if b.startsNewStatement() {
		if b.dropping {
			b.stopDropping()
		}
		// Forget any brackets that the previous statement left open.
		b.depth = b.statementBodies
		b.braces = b.statementBodies
		b.statementStart = b.window.current.index // not w.index, because stopDropping renumbers the tokens
		b.awaitsBody = opensDomain(w.Value) || w.Value == "service"
		if b.statementBodies == 0 && w.Value != "up" { // "up at" may continue a system statement
			batchIsFull := b.statementStart >= b.batchSize
			return batchIsFull
		}
	}
	b.trackBracket(w.Value)
	if b.dropping {
		return false
	}
	e := b.limitError(w)
	if e == nil {
		return false
	}
	b.report(*e)
	b.dropping = true
	return true
}

// stopDropping ends the mode in which the batcher discards the rest of a statement that exceeds a size limit. It resets
// the pending tokens, b.tokens, to the three that have been read ahead.
func (b *batcher) stopDropping() {
	b.dropping = false
	w := &b.window
	b.tokens = append(b.tokens[:0], w.current.Token, w.next.Token, w.newest.Token)
	w.current.index = 0
	w.next.index = 1
	w.newest.index = 2
}

// trackBracket updates the numbers of open brackets, braces and bodies if token is a bracket.
func (b *batcher) trackBracket(token string) {
	switch token {
	case "{":
		if b.awaitsBody && b.allowsStatement() {
			b.statementBodies++
		}
		b.awaitsBody = false
		b.braces++
		b.depth++
	case "(", "[":
		b.depth++
	case "}": // also closes any "(" or "[" that is still open
		b.braces = max(b.braces-1, 0)
		b.depth = b.braces
		b.statementBodies = min(b.statementBodies, b.braces)
	case ")", "]": // never closes a brace
		b.depth = max(b.depth-1, b.braces)
	}
}

// limitError returns an error if the current statement is too deeply nested or too long at w, and nil otherwise.
func (b *batcher) limitError(w indexedToken) *Error {
	switch {
	case b.depth > maxDepth:
		e := errorAt(spanOf(w.Token), codeDepth, "Brackets are nested more than %d levels deep.", maxDepth)
		e.Help = "Name the inner expressions with `let`, and refer to them by name."
		if b.allowsStatement() {
			e.Help = "Merge some of the domains around this one."
		}
		return e
	case w.index-b.statementStart > maxStatement:
		e := errorAt(spanOf(w.Token), codeLength,
			"This statement is too long: it has more than %d tokens.", maxStatement)
		e.Help = "Split it into several statements with `let`, or use an array."
		return e
	}
	return nil
}

// cut removes the first n pending tokens and returns them as a batch. The argument follow is the token after the batch,
// and gives the position of the batch's EOF.
func (b *batcher) cut(n int, follow lexer.Token) *lexer.PeekingLexer {
	out := &sliceLexer{tokens: b.tokens[:n], eof: lexer.EOFToken(follow.Pos)}
	batch, _ := lexer.Upgrade(out, spaceToken) // a copy of the tokens, which skips spaces when it is read
	b.tokens = append(b.tokens[:0], b.tokens[n:]...)
	b.statementStart = 0
	b.window.current.index -= n
	b.window.next.index -= n
	b.window.newest.index -= n
	return batch
}

// A sliceLexer is a lexer.Lexer that returns the tokens of a slice, and then eof.
type sliceLexer struct {
	tokens []lexer.Token
	eof    lexer.Token
}

// Next removes and returns the first token, or returns s.eof if none is left. The error is always nil.
func (s *sliceLexer) Next() (lexer.Token, error) {
	if len(s.tokens) == 0 {
		return s.eof, nil
	}
	t := s.tokens[0]
	s.tokens = s.tokens[1:]
	return t, nil
}

// copyWords lists the words that can follow the name of a replicated component, as in "pod x 3".
var copyWords = wordSet("x in on across spread")
