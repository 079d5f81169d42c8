package draft

import (
	"slices"

	"nines/dsl/syntax"
)

// This file keeps the params that an update leaves unused, because a script or a scenario may set them.

// unusedParamComment is the line above such a param. It is read again, so it must never change.
const unusedParamComment = "# nines: ignore W122 unused since an update, but kept for scripts that set it"

// withUnusedParams returns the updated text of u after markUnusedParams.
func (u *update) withUnusedParams(text []byte) []byte {
	next := newUpdate(text)
	next.markUnusedParams(u)
	u.changes = append(u.changes, next.changes...)
	return applyEdits(next.file, text, next.edits)
}

// markUnusedParams adds the unusedParamComment to the params that were in use before the update and no longer are. It
// removes that comment from those that are in use again.
func (u *update) markUnusedParams(before *update) {
	uses, formerUses := u.paramUses(), before.paramUses()
	for _, p := range syntax.OfType[*syntax.Param](u.file.Statements) {
		switch name, mark := p.Name.Text, u.unusedMark(p); {
		case mark != nil && uses[name] > 0:
			u.removeComment(mark)
		case mark == nil && uses[name] == 0 && formerUses[name] > 0:
			u.insert(u.lineStart(p.Pos.Offset), unusedParamComment+"\n")
			if slices.Contains(u.setByScenarios(), name) {
				u.report("A scenario sets %s, which no longer has an effect. Correct that scenario by hand.", name)
			}
		}
	}
}

// paramUses counts how often the model reads each param.
func (u *update) paramUses() map[string]int {
	uses := u.wordCounts()
	for _, p := range syntax.OfType[*syntax.Param](u.file.Statements) {
		uses[p.Name.Text]--
	}
	for _, name := range u.setByScenarios() {
		uses[name]--
	}
	return uses
}

// setByScenarios returns the name of the param in each setting of a scenario.
func (u *update) setByScenarios() (names []string) {
	for _, s := range syntax.OfType[*syntax.Scenario](u.file.Statements) {
		for _, setting := range s.Settings {
			names = append(names, u.codeOf(setting.Param))
		}
	}
	return names
}

// unusedMark returns the unusedParamComment of p, or nil.
func (u *update) unusedMark(p *syntax.Param) *syntax.Comment {
	start := u.lineStart(p.Pos.Offset)
	for _, c := range u.commentsIn(u.lineStart(max(start-1, 0)), start) {
		if c.Text == unusedParamComment {
			return c
		}
	}
	return nil
}

// withoutUnusedParams deletes the marked params from a new model, which no script knows yet.
func withoutUnusedParams(text []byte) []byte {
	u := newUpdate(text)
	for _, p := range syntax.OfType[*syntax.Param](u.file.Statements) {
		if mark := u.unusedMark(p); mark != nil {
			u.deleteBytes(mark.Pos.Offset, u.nextLineStart(p.EndPos.Offset))
		}
	}
	return applyEdits(u.file, text, u.edits)
}
