// Package diag collects the diagnostics of a model file and of the files that it uses. It also records which settings
// the compiler has used, and warns about the others. All stages of the compiler share one [Reporter].
package diag

import (
	"cmp"
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// A Reporter collects the diagnostics of a model file and of the files that it uses.
type Reporter struct {
	settingLedger
	files         map[string]*includedFile // by file name
	diagnostics   []*Diagnostic
	seen          map[diagnosticKey]bool
	InRequirement bool // a requirement, such as an SLO, is being read; its errors do not invalidate the model
	errorCount    int
}

// A File is a parsed model file.
type File struct {
	Name   string // as it appears in positions
	Text   []byte
	Tree   *syntax.File
	Errors []syntax.Error
}

// An includedFile is a file in which a reporter can report diagnostics.
type includedFile struct {
	*File
	readOrder    int   // its position in the order in which the files were read
	errorOffsets []int // offsets of syntax errors, ascending
}

// diagnosticKey identifies a diagnostic for the removal of duplicates.
type diagnosticKey struct {
	code, format string
	at           model.Pos
}

// A Diagnostic is a model.Diagnostic under construction. Its methods Help and Edit set the fields with those names.
type Diagnostic struct {
	model.Diagnostic
	FirstOnly bool // if several diagnostics with the same code have this set, only the first is kept
	alias     IgnoreAlias

	// Set for a warning about a spelling with two meanings.
	Spelling Spelling
	Reread   []model.Edit // they state the other meaning
}

// A Spelling is a way to write something that has two plausible meanings.
type Spelling int

const (
	DaysBeforeTimes Spelling = iota + 1 // `sat, sun 10:00-16:00`
	AndBesideOr                         // `needs a and b or c`
	SLAOfService                        // `sla 99.9%` in a service with dependencies
)

// MayMean records that d is about a spelling, whose other meaning the edits state.
func (d *Diagnostic) MayMean(s Spelling, edits ...model.Edit) {
	d.Spelling = s
	d.Reread = edits
}

// NewReporter returns a reporter, which collects the diagnostics of a model file and the files that it uses. It
// already holds the syntax errors of src.
func NewReporter(src *File) *Reporter {
	r := &Reporter{
		settingLedger: newSettingLedger(),
		files:         map[string]*includedFile{},
		seen:          map[diagnosticKey]bool{},
	}
	r.Include(src)
	return r
}

// Include registers a file, once, and adds its syntax errors to the diagnostics.
func (r *Reporter) Include(src *File) {
	if r.files[src.Name] != nil {
		return
	}
	file := &includedFile{File: src, readOrder: len(r.files)}
	r.files[src.Name] = file
	for _, err := range src.Errors {
		d := r.ReportAt(err.Code, r.Pos(syntax.Span{Pos: err.Pos, EndPos: err.End}), "%s", err.Message)
		d.Diagnostic.Help = err.Help
		if err.Edit.Pos.Line > 0 { // the parser suggests a correction
			d.Edit(r.Pos(err.Edit.Span), err.Edit.Text)
		}
		if inRequirement := err.Promise; inRequirement { // such an error does not invalidate the rest of the model
			d.Severity = model.Warning
		}
		if err.Other != nil { // a related position
			d.Related(r.Pos(syntax.Span{Pos: err.Other.Pos, EndPos: err.Other.End}), err.Other.Text)
		}
		file.errorOffsets = append(file.errorOffsets, err.Pos.Offset)
	}
	slices.Sort(file.errorOffsets)
}

// File returns the included file with the given name, or nil if there is none.
func (r *Reporter) File(name string) *File {
	if file := r.files[name]; file != nil {
		return file.File
	}
	return nil
}

// FilesInReadOrder returns the included files. The main file comes first.
func (r *Reporter) FilesInReadOrder() []*File {
	files := make([]*File, len(r.files))
	for _, file := range r.files {
		files[file.readOrder] = file.File
	}
	return files
}

// Diagnostics returns the diagnostics so far. The caller must not modify the list.
func (r *Reporter) Diagnostics() []*Diagnostic { return r.diagnostics }

// ErrorCount returns the number of errors so far. Callers compare it before and after a step to see whether the step
// failed. See also FailWithoutMessage.
func (r *Reporter) ErrorCount() int { return r.errorCount }

// Capture runs step, and returns its diagnostics instead of reporting them. They can still be reported later.
func (r *Reporter) Capture(step func()) []*Diagnostic {
	saved := *r
	r.diagnostics = nil
	r.seen = map[diagnosticKey]bool{}
	step()
	captured := r.diagnostics
	*r = saved
	return captured
}

// Succeeds runs step, and reports whether it had no errors. Its diagnostics are discarded, as are later duplicates.
func (r *Reporter) Succeeds(step func()) bool {
	errorsBefore := r.errorCount
	diagnosticsBefore := r.diagnostics
	step()
	succeeded := r.errorCount == errorsBefore
	r.errorCount = errorsBefore
	r.diagnostics = diagnosticsBefore
	return succeeded
}

// FailWithoutMessage makes the current step count as failed, but adds no diagnostic. Use it if the cause is an error
// that is reported elsewhere.
func (r *Reporter) FailWithoutMessage() { r.errorCount++ }

// Report adds a diagnostic and returns it, so that the caller can add help. The first letter of the code gives the
// severity: E, W or N. If the span contains a syntax error, which may be the cause, the diagnostic is discarded. A code
// that starts with E increments errorCount in either case.
func (r *Reporter) Report(code string, at syntax.Span, format string, args ...any) *Diagnostic {
	if model.SeverityOf(code) == model.Error {
		r.errorCount++
	}
	if r.HasSyntaxError(at) {
		return &Diagnostic{} // a dummy, on which the caller can still call Help
	}
	return r.ReportAt(code, r.Pos(at), format, args...)
}

// ReportAt adds a diagnostic at a position and returns it. An error inside a requirement gets the severity of a
// warning. Unlike Report, ReportAt does not look for syntax errors and does not increment errorCount.
//
// Duplicates are discarded. Otherwise a mistake inside `domain zone[3] { ... }` would be reported three times.
func (r *Reporter) ReportAt(code string, at model.Pos, format string, args ...any) *Diagnostic {
	key := diagnosticKey{code: code, format: format, at: at}
	if r.seen[key] {
		return &Diagnostic{}
	}
	r.seen[key] = true
	d := &Diagnostic{Diagnostic: model.Diagnostic{Code: code, Summary: fmt.Sprintf(format, args...), Pos: at}}
	d.Severity = model.SeverityOf(code)
	if d.Severity == model.Error && r.InRequirement {
		d.Severity = model.Warning
	}
	r.diagnostics = append(r.diagnostics, d)
	return d
}

// HasSyntaxError reports whether a syntax error starts within the span.
func (r *Reporter) HasSyntaxError(at syntax.Span) bool {
	file := r.files[at.Pos.Filename]
	if file == nil {
		return false
	}
	// Find the first error at or after the start of the span.
	i, _ := slices.BinarySearch(file.errorOffsets, at.Pos.Offset)
	return i < len(file.errorOffsets) && file.errorOffsets[i] < at.EndPos.Offset
}

// Help sets the hint on how to fix the problem, replacing any earlier hint. It returns d.
func (d *Diagnostic) Help(format string, args ...any) *Diagnostic {
	d.Diagnostic.Help = fmt.Sprintf(format, args...)
	return d
}

// Edit sets the suggested fix, which replaces the source at the given position with text. It returns d.
func (d *Diagnostic) Edit(at model.Pos, text string) *Diagnostic {
	d.Diagnostic.Edit = model.Edit{At: at, Text: text}
	return d
}

// Related sets a second position to show with the diagnostic, and its label. It returns d.
func (d *Diagnostic) Related(at model.Pos, label string) *Diagnostic {
	d.Second = at
	d.Label = label
	return d
}

// Pos converts a span to a model.Pos. For text that is not in a file, such as the value of --set, the result has a
// name but no line.
func (r *Reporter) Pos(at syntax.Span) model.Pos {
	if r.files[at.Pos.Filename] == nil {
		return model.Pos{File: at.Pos.Filename}
	}
	return at.ModelPos()
}

// HasErrors reports whether there is an error among the diagnostics.
func (r *Reporter) HasErrors() bool {
	return slices.ContainsFunc(r.diagnostics, func(d *Diagnostic) bool { return d.Severity == model.Error })
}

// SortedDiagnostics returns the final list of diagnostics, sorted by file, position and code. Diagnostics without a
// position come first. Of the diagnostics whose field FirstOnly is set, it keeps only the first with each code. It
// adds help to errors caused by a decimal comma.
func (r *Reporter) SortedDiagnostics() []model.Diagnostic {
	fileOrder := func(d *Diagnostic) int {
		if file := r.files[d.Pos.File]; file != nil {
			return file.readOrder
		}
		return 0
	}
	slices.SortStableFunc(r.diagnostics, func(a, b *Diagnostic) int {
		return cmp.Or(
			cmp.Compare(fileOrder(a), fileOrder(b)),
			cmp.Compare(a.Pos.Line, b.Pos.Line),
			cmp.Compare(a.Pos.Column, b.Pos.Column),
			cmp.Compare(a.Code, b.Code),
		)
	})
	list := make([]model.Diagnostic, 0, len(r.diagnostics))
	shown := map[string]int{} // by code: the position of the FirstOnly diagnostic in list
	for _, d := range r.diagnostics {
		if d.FirstOnly {
			if first, isShown := shown[d.Code]; isShown {
				list[first].Minor = list[first].Minor && d.Minor // it stands for the others too
				continue
			}
			shown[d.Code] = len(list)
		}
		if d.IsError() {
			r.suggestDecimalPoint(d)
		}
		list = append(list, d.Diagnostic)
	}
	return list
}

// HasDiagnostic reports whether a diagnostic with the given code has been reported at the position.
func (r *Reporter) HasDiagnostic(code string, at model.Pos) bool {
	return slices.ContainsFunc(r.diagnostics, func(d *Diagnostic) bool { return d.Code == code && d.Pos == at })
}
