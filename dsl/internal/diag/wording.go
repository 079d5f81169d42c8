package diag

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"nines/dsl/syntax"
)

// QuotedList joins names for a sentence, as in "`a`, `b` and 3 more". It shows at most the given number of names.
func QuotedList(names []string, most int) string {
	var items []string
	for _, name := range names[:min(len(names), most)] {
		items = append(items, "`"+name+"`")
	}
	if more := len(names) - most; more > 0 {
		items = append(items, fmt.Sprintf("%d more", more))
	}
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + " and " + items[last]
}

// AllOf returns "both" if count is 2, and otherwise "all" followed by count, as in "all 3".
func AllOf(count int) string {
	if count == 2 {
		return "both"
	}
	return fmt.Sprintf("all %d", count)
}

// SourceOf returns a node as the user wrote it, on one line. Unlike syntax.Written, it does not show the names and
// keywords that were put into the tree when shorthand was rewritten.
func (r *Reporter) SourceOf(node syntax.Node) string {
	at := node.Extent()
	file := r.files[at.Pos.Filename]
	// Fall back to printing the node if it has no valid range in a file.
	if file == nil || at.Pos.Offset >= at.EndPos.Offset || at.EndPos.Offset > len(file.Text) {
		return syntax.Written(node)
	}
	var words []string
	for line := range strings.Lines(string(file.Text[at.Pos.Offset:at.EndPos.Offset])) {
		code, _, _ := strings.Cut(line, "#")
		words = append(words, strings.Fields(code)...)
	}
	return strings.Join(words, " ")
}

// TypedKeyword returns the synonym of keyword that the user wrote before value, such as "mttr" for "repair". It returns
// keyword if the user wrote no synonym.
func (r *Reporter) TypedKeyword(keyword string, value syntax.Node) string {
	word := r.WordBefore(value.Extent().Pos)
	for _, synonym := range syntax.Synonyms {
		// For example, the user may type "mtbf _", which is read as "fails every _". The "_" is the place of the value.
		typed := strings.TrimSuffix(synonym.Typed, " _")
		if typed == word && slices.Contains(strings.Fields(synonym.Read), keyword) {
			return word
		}
	}
	return keyword
}

// AsTyped returns the user's own word for subject, which is how a message refers to value. For example, if subject is
// "`repair`" and the user wrote `mttr 1h`, the result is "`mttr`". If the user wrote no synonym, the result is subject.
func (r *Reporter) AsTyped(subject string, value syntax.Node) string {
	keyword := strings.Trim(subject, "`")
	if typed := r.TypedKeyword(keyword, value); typed != keyword {
		return "`" + typed + "`"
	}
	return subject
}

// ClauseKeywordAt returns the standard keyword of the innermost clause around a position, or "" if there is none.
func (r *Reporter) ClauseKeywordAt(at syntax.Position) string {
	file := r.files[at.Filename]
	if file == nil {
		return ""
	}
	var keyword string
	for inner := syntax.OfType[syntax.Node](file.Tree.Statements); ; {
		i := slices.IndexFunc(inner, func(n syntax.Node) bool {
			return n.Extent().Pos.Offset <= at.Offset && at.Offset < n.Extent().EndPos.Offset
		})
		if i < 0 {
			return keyword
		}
		if _, isClause := inner[i].(syntax.Clause); isClause {
			keyword, _, _ = strings.Cut(syntax.Written(inner[i]), " ")
			if f, ok := inner[i].(*syntax.Fails); ok && f.Mode != syntax.Hang { // it may start with a word such as `mtbf`
				keyword = "fails"
			}
		}
		inner = settingsIn(inner[i])
	}
}

// WordBefore returns the word directly before a position on its line, or "" if there is none.
func (r *Reporter) WordBefore(at syntax.Position) string {
	file := r.files[at.Filename]
	if file == nil || at.Offset > len(file.Text) {
		return ""
	}
	before := bytes.TrimRight(file.Text[:at.Offset], " \t")
	return string(before[bytes.LastIndexAny(before, " \t\n{")+1:])
}

// JoinedByAnd reports whether the user wrote `and` instead of a comma between two neighbors in a list.
func (r *Reporter) JoinedByAnd(left, right syntax.Node) bool {
	between := syntax.Span{Pos: left.Extent().EndPos, EndPos: right.Extent().Pos}
	return between.Pos.Offset < between.EndPos.Offset && r.SourceOf(between) == "and"
}
