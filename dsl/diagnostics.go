package dsl

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"nines/dsl/syntax"
	"nines/model"
)

// A Code documents one kind of diagnostic.
type Code struct {
	ID    string // "E021", "N201", "W103"
	Title string // one line
	Text  string // what it means and what to do, as Markdown that fits 80 columns
}

// codesFile has one section for each code, headed "## ID Title". It is also the source of the manual's page of codes.
//
//go:embed codes.md
var codesFile string

// codes returns the parsed sections of codesFile.
var codes = sync.OnceValue(func() []Code {
	var list []Code
	for _, section := range strings.Split(codesFile, "\n## ")[1:] { // [1:] skips the text before the first section
		head, text, _ := strings.Cut(section, "\n")
		id, title, _ := strings.Cut(head, " ")
		list = append(list, Code{ID: id, Title: title, Text: indentCodeBlocks(strings.TrimSpace(text))})
	}
	return list
})

// indentCodeBlocks turns fenced code blocks into indented ones, which read well both in a terminal and as Markdown.
func indentCodeBlocks(markdown string) string {
	var lines []string
	inBlock := false
	for line := range strings.SplitSeq(markdown, "\n") {
		switch {
		case strings.HasPrefix(line, "```"):
			inBlock = !inBlock
		case inBlock && line != "":
			lines = append(lines, "    "+line)
		default:
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// Codes returns the documentation of every diagnostic code that Load and the engines can report.
func Codes() []Code { return slices.Clone(codes()) }

// Explain returns the documentation of the diagnostic code id, such as "E021", or nil if there is no such code.
func Explain(id string) *Code {
	for _, c := range codes() {
		if c.ID == id {
			return &c
		}
	}
	return nil
}

// A reporter collects the diagnostics of a model file and of the files that it uses.
type reporter struct {
	files         map[string]*includedFile // by file name
	diagnostics   []*diagnostic
	seen          map[diagnosticKey]bool
	inRequirement bool // a requirement, such as an SLO, is being read; its errors do not invalidate the model

	// errorCount counts the errors so far. Callers compare it before and after a step to see whether the step failed.
	// See also failWithoutMessage.
	errorCount int
}

// An includedFile is a file in which a reporter can report diagnostics.
type includedFile struct {
	*Source
	readOrder    int   // its position in the order in which the files were read
	errorOffsets []int // offsets of syntax errors, ascending
}

// diagnosticKey identifies a diagnostic for the removal of duplicates.
type diagnosticKey struct {
	code, format string
	at           model.Pos
}

// diagnostic is a model.Diagnostic under construction.
type diagnostic struct {
	model.Diagnostic
	firstOnly bool // if several diagnostics with the same code have this set, only the first is kept
	alias     ignoreAlias
}

// newReporter returns a reporter, which collects the diagnostics of a model file and the files that it uses. It
// already holds the syntax errors of src.
func newReporter(src *Source) *reporter {
	r := &reporter{files: map[string]*includedFile{}, seen: map[diagnosticKey]bool{}}
	r.include(src)
	return r
}

// include registers a file, once, and adds its syntax errors to the diagnostics.
func (r *reporter) include(src *Source) {
	if r.files[src.name] != nil {
		return
	}
	file := &includedFile{Source: src, readOrder: len(r.files)}
	r.files[src.name] = file
	for _, err := range src.errs {
		d := r.reportAt(err.Code, r.pos(syntax.Span{Pos: err.Pos, EndPos: err.End}), "%s", err.Message)
		d.Help = err.Help
		if err.Edit.Pos.Line > 0 { // the parser suggests a correction
			d.edit(r.pos(err.Edit.Span), err.Edit.Text)
		}
		if inRequirement := err.Promise; inRequirement { // such an error does not invalidate the rest of the model
			d.Severity = model.Warning
		}
		if err.Other != nil { // a related position
			d.related(r.pos(syntax.Span{Pos: err.Other.Pos, EndPos: err.Other.End}), err.Other.Text)
		}
		file.errorOffsets = append(file.errorOffsets, err.Pos.Offset)
	}
	slices.Sort(file.errorOffsets)
}

// isErrorCode reports whether a diagnostic code, such as "E021", is the code of an error.
func isErrorCode(code string) bool { return code[0] == 'E' }

// failWithoutMessage makes the current step count as failed, but adds no diagnostic. Use it if the cause is an error
// that is reported elsewhere.
func (r *reporter) failWithoutMessage() { r.errorCount++ }

// report adds a diagnostic and returns it, so that the caller can add help. The first letter of the code gives the
// severity: E, W or N. If the span contains a syntax error, which may be the cause, the diagnostic is discarded. A code
// that starts with E increments errorCount in either case.
func (r *reporter) report(code string, at syntax.Span, format string, args ...any) *diagnostic {
	if isErrorCode(code) {
		r.errorCount++
	}
	if r.hasSyntaxError(at) {
		return &diagnostic{} // a dummy, on which the caller can still call help
	}
	return r.reportAt(code, r.pos(at), format, args...)
}

// reportAt adds a diagnostic at a position and returns it. An error inside a requirement gets the severity of a
// warning. Unlike report, reportAt does not look for syntax errors and does not increment errorCount.
//
// Duplicates are discarded. Otherwise a mistake inside `domain zone[3] { ... }` would be reported three times.
func (r *reporter) reportAt(code string, at model.Pos, format string, args ...any) *diagnostic {
	key := diagnosticKey{code: code, format: format, at: at}
	if r.seen[key] {
		return &diagnostic{}
	}
	r.seen[key] = true
	d := &diagnostic{Diagnostic: model.Diagnostic{Code: code, Summary: fmt.Sprintf(format, args...), Pos: at}}
	switch code[0] {
	case 'W':
		d.Severity = model.Warning
	case 'N':
		d.Severity = model.Note
	default:
		if r.inRequirement {
			d.Severity = model.Warning
		}
	}
	r.diagnostics = append(r.diagnostics, d)
	return d
}

// hasSyntaxError reports whether a syntax error starts within the span.
func (r *reporter) hasSyntaxError(at syntax.Span) bool {
	file := r.files[at.Pos.Filename]
	if file == nil {
		return false
	}
	// Find the first error at or after the start of the span.
	i, _ := slices.BinarySearch(file.errorOffsets, at.Pos.Offset)
	return i < len(file.errorOffsets) && file.errorOffsets[i] < at.EndPos.Offset
}

// help sets the hint on how to fix the problem, replacing any earlier hint. It returns d.
func (d *diagnostic) help(format string, args ...any) *diagnostic {
	d.Help = fmt.Sprintf(format, args...)
	return d
}

// edit sets the suggested fix, which replaces the source at the given position with text. It returns d.
func (d *diagnostic) edit(at model.Pos, text string) *diagnostic {
	d.Edit = model.Edit{At: at, Text: text}
	return d
}

// related sets a second position to show with the diagnostic, and its label. It returns d.
func (d *diagnostic) related(at model.Pos, label string) *diagnostic {
	d.Second = at
	d.Label = label
	return d
}

// pos converts a span to a model.Pos. For text that is not in a file, such as the value of --set, the result has a
// name but no line.
func (r *reporter) pos(at syntax.Span) model.Pos {
	if r.files[at.Pos.Filename] == nil {
		return model.Pos{File: at.Pos.Filename}
	}
	return at.ModelPos()
}

// hasErrors reports whether there is an error among the diagnostics.
func (r *reporter) hasErrors() bool {
	return slices.ContainsFunc(r.diagnostics, func(d *diagnostic) bool { return d.Severity == model.Error })
}

// sortedDiagnostics returns the final list of diagnostics, sorted by file, position and code. Diagnostics without a
// position come first. Of the diagnostics whose field firstOnly is set, it keeps only the first with each code. It
// adds help to errors caused by a decimal comma.
func (r *reporter) sortedDiagnostics() []model.Diagnostic {
	fileOrder := func(d *diagnostic) int {
		if file := r.files[d.Pos.File]; file != nil {
			return file.readOrder
		}
		return 0
	}
	slices.SortStableFunc(r.diagnostics, func(a, b *diagnostic) int {
		return cmp.Or(
			cmp.Compare(fileOrder(a), fileOrder(b)),
			cmp.Compare(a.Pos.Line, b.Pos.Line),
			cmp.Compare(a.Pos.Column, b.Pos.Column),
			cmp.Compare(a.Code, b.Code),
		)
	})
	list := make([]model.Diagnostic, 0, len(r.diagnostics))
	shown := map[string]bool{} // the codes of the firstOnly diagnostics so far
	for _, d := range r.diagnostics {
		if d.firstOnly {
			if shown[d.Code] {
				continue
			}
			shown[d.Code] = true
		}
		if isErrorCode(d.Code) {
			r.suggestDecimalPoint(d)
		}
		list = append(list, d.Diagnostic)
	}
	return list
}

// decimalCommaPattern matches a number such as "99,9%". The submatches are the two groups of digits and the unit.
var decimalCommaPattern = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\b(\d+),(\d+)([a-z%]+)`) })

// A commaNumber is a number such as "99,9%" in a line of text.
type commaNumber struct {
	whole, fraction, unit  string // "99", "9" and "%"
	startColumn, endColumn int    // counted in runes from 1; endColumn is just after the number
}

// commaNumberAt returns the number with a comma that covers the given column of line, if there is one.
func commaNumberAt(line []byte, column int) (n commaNumber, ok bool) {
	for _, match := range decimalCommaPattern().FindAllIndex(line, -1) {
		from, to := match[0], match[1]
		n.startColumn = 1 + utf8.RuneCount(line[:from])
		n.endColumn = n.startColumn + to - from // the number is ASCII, so each byte is one column
		if n.startColumn <= column && column < n.endColumn {
			groups := decimalCommaPattern().FindStringSubmatch(string(line[from:to]))
			n.whole, n.fraction, n.unit = groups[1], groups[2], groups[3]
			return n, true
		}
	}
	return commaNumber{}, false
}

// suggestDecimalPoint replaces the help and edit of d if d starts in a number with a comma, such as `99,9%`. The edit
// changes the comma to a point. If the comma may separate thousands, the help offers both readings, with no edit.
func (r *reporter) suggestDecimalPoint(d *diagnostic) {
	file := r.files[d.Pos.File]
	at := d.Pos
	if file == nil || at.Line == 0 {
		return
	}
	lineStart := byteOffset(file.text, at.Line, 1)
	line, _, _ := bytes.Cut(file.text[lineStart:], []byte("\n"))
	n, ok := commaNumberAt(line, at.Column)
	if !ok {
		return
	}
	withPoint := n.whole + "." + n.fraction + n.unit
	maySeparateThousands := len(n.fraction) == 3 && len(n.whole) <= 3 && n.whole != "0"
	if maySeparateThousands { // there is no safe edit
		withoutComma := n.whole + n.fraction + n.unit
		d.help("Numbers cannot contain a comma. Write `%s` or `%s`, whichever you mean.", withoutComma, withPoint)
		d.Edit = model.Edit{}
		return
	}
	at.Column, at.EndColumn = n.startColumn, n.endColumn
	at.EndLine = at.Line
	d.help("Use a decimal point instead of a comma: `%s`.", withPoint).edit(at, withPoint)
}

// hasDiagnostic reports whether a diagnostic with the given code has been reported at the position.
func (r *reporter) hasDiagnostic(code string, at model.Pos) bool {
	return slices.ContainsFunc(r.diagnostics, func(d *diagnostic) bool { return d.Code == code && d.Pos == at })
}
