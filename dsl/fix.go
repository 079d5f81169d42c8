package dsl

import (
	"cmp"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/symbols"
	"nines/model"
)

// Apply returns text with the edits applied. If edits overlap, only the first is applied. It sorts edits by position.
func Apply(text []byte, edits []model.Edit) []byte {
	slices.SortStableFunc(edits, func(a, b model.Edit) int { return symbols.ComparePos(a.At, b.At) })
	var out []byte
	done := 0 // the offset up to which text has been copied or replaced
	for _, e := range edits {
		from := diag.ByteOffset(text, e.At.Line, e.At.Column)
		to := diag.ByteOffset(text, e.At.EndLine, e.At.EndColumn)
		if from < done {
			continue
		}
		out = append(out, text[done:from]...)
		out = append(out, e.Text...)
		done = to
	}
	return append(out, text[done:]...)
}

// Each suggested edit is verified by loading the model again. These constants limit that work.
const (
	maxEdits         = 50      // the number of verified edits
	maxVerifiedBytes = 1 << 20 // the total size of the text that is loaded for them
	minVerifiedEdits = 4       // this many edits are verified even if that exceeds maxVerifiedBytes
)

// hasEdit reports whether d suggests an edit.
func hasEdit(d model.Diagnostic) bool { return d.Edit.At.Line > 0 }

// verifyEdits removes the suggested edits in list that do not work, and returns list. It tries each edit by loading
// the model with only that edit applied. The edit works if no error remains at or right after its position.
//
// It also removes the edits that it cannot try: those in other files, and those beyond the limits above. It does
// nothing when it is called from one of its own trial loads.
func (src *Source) verifyEdits(list []model.Diagnostic, opts Options) []model.Diagnostic {
	if opts.verifying {
		return list
	}
	opts.verifying = true
	edits := 0
	bytesLoaded := 0
	for i := range list {
		edit := &list[i].Edit
		if !hasEdit(list[i]) {
			continue
		}
		edits++
		bytesLoaded += len(src.main.Text)
		overLimit := edits > maxEdits || bytesLoaded > max(maxVerifiedBytes, minVerifiedEdits*len(src.main.Text))
		if edit.At.File != src.main.Name || overLimit || !src.editWorks(*edit, opts) {
			*edit = model.Edit{}
		}
	}
	return list
}

// editWorks loads the source with an edit applied, and reports whether no error starts in or right after the new text.
func (src *Source) editWorks(edit model.Edit, opts Options) bool {
	changed := Apply(src.main.Text, []model.Edit{edit})
	from := diag.ByteOffset(src.main.Text, edit.At.Line, edit.At.Column)
	to := from + len(edit.Text)
	// Extend the range to the start of the next word.
	for to < len(changed) && changed[to] == ' ' {
		to++
	}
	_, remaining := Load(src.main.Name, changed, opts)
	return !slices.ContainsFunc(remaining, func(d model.Diagnostic) bool {
		// Only errors with a position in this file count.
		if !d.IsError() || d.Pos.File != src.main.Name || d.Pos.Line == 0 {
			return false
		}
		at := diag.ByteOffset(changed, d.Pos.Line, d.Pos.Column)
		return from <= at && at <= to
	})
}

// Fix applies the edits that the errors in text suggest, and repeats that until none are left, for at most 50 rounds.
// It returns the new text and the edits, sorted by line. The position of each edit refers to the text as it was when
// that edit was applied.
func Fix(name string, text []byte, opts Options) ([]byte, []model.Edit) {
	const rounds = 50 // one mistake may hide another
	var all []model.Edit
	for range rounds {
		_, list := Load(name, text, opts)
		var edits []model.Edit
		for _, d := range list {
			if d.IsError() && hasEdit(d) && !slices.Contains(edits, d.Edit) {
				edits = append(edits, d.Edit)
			}
		}
		next := Apply(text, edits)
		if string(next) == string(text) {
			break
		}
		text = next
		all = append(all, edits...)
	}
	slices.SortStableFunc(all, func(a, b model.Edit) int { return cmp.Compare(a.At.Line, b.At.Line) })
	return text, all
}
