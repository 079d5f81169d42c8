package dials

import (
	"slices"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// This file lets dials and the fixes of package edit be made together.

// WithParams returns a fix that lowers numbers, such as a canary, with edits that treat params as a dial does.
func (f *Finder) WithParams(fix model.Improvement) model.Improvement {
	s, lowers := map[model.Change]scale{model.Canary: shares, model.Automate: times}[fix.Change]
	if !lowers {
		return fix
	}
	var edits []model.Edit
	for _, e := range fix.Edits {
		name, at := f.index.At(e.At.File, e.At.Line, e.At.Column)
		sites := f.sitesOfParam(name)
		switch {
		case f.params[name] == nil || at != e.At:
			edits = append(edits, e)
		case sites == nil:
			edits = append(edits, model.Edit{At: at, Text: "min(" + name.Text + ", " + e.Text + ")"})
		default:
			edits = append(edits, s.edits(sites, literalValue(&syntax.Number{Text: e.Text})/sites[0].value)...)
		}
	}
	fix.Edits = edits
	return fix
}

// IsMovedBy reports whether some edits write the clause of d in another place, as when a new standby takes over a backup.
func (d *Dial) IsMovedBy(edits []model.Edit) bool {
	return d.clause != nil && slices.ContainsFunc(edits, d.clause.isWrittenBy)
}

// A clause is the text around a dial, which a fix may move.
type clause struct {
	at     syntax.Span
	source string
	file   string // the whole text
}

func (c *clause) isWrittenBy(e model.Edit) bool { return strings.Contains(e.Text, c.source) }

// contains reports whether an edit changes only a part of c.
func (c *clause) contains(e model.Edit) bool {
	at := c.at.ModelPos()
	startsInside := e.At.Line > at.Line || e.At.Line == at.Line && e.At.Column > at.Column
	endsInside := e.At.EndLine < at.EndLine || e.At.EndLine == at.EndLine && e.At.EndColumn <= at.EndColumn
	return e.At.File == at.File && startsInside && endsInside
}

// Follow returns replacements for some of the edits of a plan, with which d is turned where the others move its clause.
func (d *Dial) Follow(edits []model.Edit) map[model.Edit]model.Edit {
	if !d.IsMovedBy(edits) {
		return nil
	}
	c := d.clause
	inside := slices.DeleteFunc(slices.Clone(edits), func(e model.Edit) bool { return !c.contains(e) })
	turned := dsl.Apply([]byte(c.file), inside)
	turned = turned[c.at.Pos.Offset : c.at.EndPos.Offset+len(turned)-len(c.file)]
	mover := edits[slices.IndexFunc(edits, c.isWrittenBy)]
	both := mover
	both.Text = strings.Replace(mover.Text, c.source, string(turned), 1)
	replacements := map[model.Edit]model.Edit{mover: both}
	for _, e := range inside {
		replacements[e] = both
	}
	return replacements
}
