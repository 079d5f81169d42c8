package syntax

import "github.com/alecthomas/participle/v2/lexer"

const (
	maxDepth     = 200     // nested brackets
	maxStatement = 1 << 19 // tokens in one statement
	batchSize    = 1 << 8  // tokens from which a batch ends at the next statement
)

// batcher groups the tokens of a source into batches of whole statements, so
// that memory does not grow with the source. A statement that is nested too
// deeply or too long is given up and left out up to the next one.
type batcher struct {
	*scanner
	comments []*Comment
	tokens   []lexer.Token   // scanned and not handed out
	ahead    [3]place        // the newest significant tokens; the first is looked at
	before   lexer.Token     // the significant token before them
	depth    int             // open brackets
	braces   int             // open braces among them
	blocks   int             // the outermost of them that are those of domains, which hold statements
	domain   bool            // the statement declares one, whose brace is to come
	start    int             // index in tokens where the statement starts
	copied   map[string]bool // names before "x" and "in"
	guessed  bool            // there may be a Guess
	broken   bool            // the statement is given up
}

// place is a token and its index in the tokens of a batcher.
type place struct {
	lexer.Token
	index int
}

// batch returns tokens that end where a statement starts, or where one is given
// up, or at the end of the source, and the token that follows: EOF for none.
func (b *batcher) batch() (batch *lexer.PeekingLexer, follow lexer.Token) {
	for {
		t, _ := b.Next()
		switch {
		case t.EOF():
			return b.cut(len(b.tokens), t), t
		case t.Type == commentToken || t.Type == spaceToken:
			if t.Type == commentToken {
				b.comments = append(b.comments, &Comment{extent(t), t.Value})
			}
			// The first of the tokens that separate others is where the last of them ends.
			if n := len(b.tokens); !b.broken && n > 0 && b.tokens[n-1].Type != spaceToken {
				t.Type = spaceToken
				b.tokens = append(b.tokens, t)
			}
			continue
		case !b.broken:
			b.tokens = append(b.tokens, t)
		}
		b.guessed = b.guessed || t.Value == "to" || t.Value == "." && b.ahead[2].Value == "."
		copied := ""
		if before := b.ahead[2]; copyWords[t.Value] && before.Type == nameToken {
			copied = before.Value
		} else if t.Type == nameToken && (before.Type == numberToken && b.ahead[1].Value == "of" || votePrefix(before.Value) > 0) {
			copied = t.Value
		}
		if copied != "" {
			if b.copied == nil {
				b.copied = map[string]bool{}
			}
			b.copied[copied] = true
		}
		b.before = b.ahead[0].Token
		b.ahead = [3]place{b.ahead[1], b.ahead[2], {t, len(b.tokens) - 1}}
		if w := b.ahead[0]; b.endsBefore(w) {
			batch = b.cut(w.index, w.Token)
			if b.broken {
				b.tokens = b.tokens[:0]
			}
			return batch, w.Token
		}
	}
}

// endsBefore considers the significant token w and says if the batch ends before it.
func (b *batcher) endsBefore(w place) bool {
	// Inside brackets, where a closing one is missing, only the first word of a line
	// that can be nothing else starts a statement.
	starts := startsStatement(w.Token, b.ahead[1].Token, b.ahead[2].Token) && !isStandbyMode(b.before, w.Token)
	if b.depth == b.blocks && !b.broken {
		starts = starts && (b.ahead[1].Type != stringToken || !isStatement(b.before.Value))
	} else {
		starts = starts && b.before.Pos.Line < w.Pos.Line && (statements[w.Value].next == "name" || statementSynonyms[w.Value] != "") && w.Value != "require"
	}
	if starts {
		if b.broken {
			// What was given up is dropped: the tokens now start with those ahead.
			b.broken = false
			b.tokens = b.tokens[:0]
			for i := range b.ahead {
				b.ahead[i].index = i
				b.tokens = append(b.tokens, b.ahead[i].Token)
			}
		}
		b.depth, b.braces, b.start, b.domain = b.blocks, b.blocks, b.ahead[0].index, opensDomain(w.Value)
		if b.blocks == 0 && w.Value != "up" { // which may go on with a system
			return b.start >= batchSize
		}
	}
	switch w.Value {
	case "{":
		if b.domain && b.depth == b.blocks {
			b.blocks++
		}
		b.domain = false
		b.braces++
		b.depth++
	case "(", "[":
		b.depth++
	case "}":
		b.braces = max(b.braces-1, 0)
		b.depth = b.braces
		b.blocks = min(b.blocks, b.braces)
	case ")", "]":
		b.depth = max(b.depth-1, b.braces)
	}
	switch {
	case b.broken:
		return false
	case b.depth > maxDepth:
		e := problem(extent(w.Token), codeDepth, "Brackets are nested more than %d levels deep.", maxDepth)
		e.Help = "Name the inner expressions with `let`, and refer to them by name."
		b.report(*e)
	case w.index-b.start > maxStatement:
		e := problem(extent(w.Token), codeLength, "This statement is too long: it has more than %d tokens.", maxStatement)
		e.Help = "Split it into several statements with `let`, or use an array."
		b.report(*e)
	default:
		return false
	}
	b.broken = true
	return true
}

// cut returns the first n tokens and an end at the token follow.
func (b *batcher) cut(n int, follow lexer.Token) *lexer.PeekingLexer {
	out := &slice{b.tokens[:n], lexer.EOFToken(follow.Pos)}
	batch, _ := lexer.Upgrade(out, spaceToken)
	b.tokens = append(b.tokens[:0], b.tokens[n:]...)
	b.start = 0
	for i := range b.ahead {
		b.ahead[i].index -= n
	}
	return batch
}

// slice is a lexer of tokens that are there already.
type slice struct {
	tokens []lexer.Token
	eof    lexer.Token
}

// Next returns the next token.
func (s *slice) Next() (lexer.Token, error) {
	if len(s.tokens) == 0 {
		return s.eof, nil
	}
	t := s.tokens[0]
	s.tokens = s.tokens[1:]
	return t, nil
}

// copyWords lists the words that can follow the name of what is copied.
var copyWords = set("x in on across spread")
