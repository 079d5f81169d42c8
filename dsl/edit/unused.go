package edit

import (
	"bytes"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// IsUnused reports whether d warns that a declaration has no effect.
func IsUnused(d model.Diagnostic) bool { return d.Code == "W101" || d.Code == "W122" }

// WithoutLeftovers returns a changed version of the main file without the declarations that the change has left unused,
// as when a setting gives a service another kind of pod.
func (t *Text) WithoutLeftovers(changed []byte) []byte {
	before := t.unusedDeclarations()
	for {
		version := New(t.name, changed, t.opts)
		var edits []model.Edit
		for name, at := range version.unusedDeclarations() {
			if _, wasUnused := before[name]; !wasUnused {
				edits = append(edits, remove(at)...)
			}
		}
		if edits == nil {
			return changed
		}
		changed = version.Apply(edits)[t.name]
	}
}

// unusedDeclarations returns the top-level declarations of the main file that have no effect, by name. Each span includes
// the comment that follows on its last line.
func (t *Text) unusedDeclarations() map[string]syntax.Span {
	t.parseFiles()
	diagnostics := t.Diagnostics(nil)
	unused := map[string]syntax.Span{}
	for _, s := range t.main.Statements {
		_, name := syntax.Declares(s)
		isAbout := func(d model.Diagnostic) bool { return IsUnused(d) && d.Pos == name.Span.ModelPos() }
		if c, ok := s.(*syntax.Component); name == nil || ok && c.More != nil || !slices.ContainsFunc(diagnostics, isAbout) {
			continue
		}
		at := s.Extent()
		for _, c := range t.main.Comments {
			if c.Pos.Line == at.EndPos.Line && len(bytes.TrimSpace(t.files[t.name][at.EndPos.Offset:c.Pos.Offset])) == 0 {
				at.EndPos = c.EndPos
			}
		}
		unused[name.Text] = at
	}
	return unused
}
