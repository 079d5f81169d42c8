package reading

import (
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// typed returns n as the user wrote it.
func (f *finder) typed(n syntax.Node) string {
	at := n.Extent()
	return string(f.texts[at.Pos.Filename][at.Pos.Offset:max(at.Pos.Offset, at.EndPos.Offset)])
}

// says reports whether the text of n has a word.
func (f *finder) says(n syntax.Node, word string) bool {
	return slices.Contains(strings.Fields(f.typed(n)), word)
}

// between returns the text after a and before b.
func between(a, b syntax.Node) syntax.Span {
	return syntax.Span{Pos: a.Extent().EndPos, EndPos: b.Extent().Pos}
}

// keywordOf returns the text of n up to its child first.
func keywordOf(n, first syntax.Node) syntax.Span {
	return syntax.Span{Pos: n.Extent().Pos, EndPos: first.Extent().Pos}
}

// restOf returns the text of n after its child last.
func restOf(n, last syntax.Node) syntax.Span {
	return syntax.Span{Pos: last.Extent().EndPos, EndPos: n.Extent().EndPos}
}

func replace(n syntax.Node, text string) model.Edit { return model.Edit{At: posOf(n), Text: text} }

func before(n syntax.Node, text string) model.Edit { return replace(keywordOf(n, n), text) }

func after(n syntax.Node, text string) model.Edit { return replace(restOf(n, n), text) }

// isLaw reports whether t names its distribution.
func isLaw(t syntax.Time) bool {
	_, ok := t.(*syntax.Law)
	return ok
}

// asFixed returns the edit that makes a plain time exact.
func asFixed(t syntax.Time) model.Edit { return replace(t, "fixed("+syntax.Written(t)+")") }

// extend returns an edit that adds words at the end of a clause, or of the body of a statement.
func (f *finder) extend(n syntax.Node, words string) model.Edit {
	e := after(n, " "+words+" ")
	if strings.HasSuffix(f.typed(n), "}") {
		e.At.Column--
		e.At.EndColumn--
	} else if s, ok := n.(*syntax.Service); ok && s.Clauses == nil {
		e.Text = " {" + e.Text + "}"
	}
	return e
}

// redeclare returns an edit that replaces the keyword and one name of c by head. Its other names keep their meaning.
func (f *finder) redeclare(c *syntax.Component, name, head string) model.Edit {
	names := namesOf(c)
	last := names[len(names)-1]
	text := ""
	for _, other := range names {
		if other.Text != name {
			text += f.typed(keywordOf(c, c.Name)) + other.Text + f.typed(restOf(c, last)) + "\n"
		}
	}
	return replace(syntax.Span{Pos: c.Pos, EndPos: last.EndPos}, text+head)
}
