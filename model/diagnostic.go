package model

import (
	"fmt"
	"slices"
)

// A Pos is a range of text in a model file. The zero Pos means no position.
type Pos struct {
	File      string
	Line      int // from 1
	Column    int // from 1, in characters
	EndLine   int
	EndColumn int // the first column after the range
}

// String returns the start of the range as "file:line:column", or only the file if there is no line.
func (p Pos) String() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
}

// A Severity says how serious a Diagnostic is.
type Severity uint8

const (
	Error   Severity = iota // the model is not valid
	Warning                 // the model is probably not what its author meant
	Note                    // the reader of the results should know something
)

var severityNames = [...]string{"error", "warning", "note"}

// String returns "error", "warning" or "note".
func (s Severity) String() string { return severityNames[s] }

// SeverityOf returns the severity that the letter of a code stands for: W is a warning, N is a note, and E is an error.
func SeverityOf(code string) Severity {
	switch code[:min(1, len(code))] {
	case "W":
		return Warning
	case "N":
		return Note
	}
	return Error
}

// A Diagnostic is an error, warning or note about a model.
type Diagnostic struct {
	Severity Severity
	Code     string // such as "E021", "W103" or "N201"
	Summary  string // one sentence that states the problem
	Pos      Pos
	Second   Pos    // a related position, or the zero Pos
	Label    string // describes the related position, such as "declared here"
	Help     string // what the user can do about it, or ""
	Edit     Edit   // a fix for the model file; Edit.At is the zero Pos if there is no fix

	// Approximates marks a note on an approximation that matters only if the Note of a value names an [Approximation].
	Approximates bool

	// Minor marks a warning or note about something that the author probably intends. A brief output can leave it out.
	Minor bool
}

// IsError reports whether `nines check` refuses a model with d.
func (d Diagnostic) IsError() bool { return d.Severity == Error || d.SkipsRequirement() }

// SkipsRequirement reports whether d is an error in a requirement. Only `nines check` fails on it. Other commands get it
// as a warning with the code of an error, and skip the requirement.
func (d Diagnostic) SkipsRequirement() bool {
	return d.Severity == Warning && d.Code != "" && SeverityOf(d.Code) == Error
}

// An Edit replaces a range of a file with new text.
type Edit struct {
	At   Pos
	Text string

	// Setting is the change to the imported files that has the same effect on the model. It is zero for most edits.
	Setting Setting
}

// Problems collects the diagnostics of an imported file, up to a limit for each severity.
type Problems struct {
	Diagnostics []Diagnostic
	Failed      bool // one of them is an error

	kept [Note + 1]int // the number of Diagnostics of each Severity
}

const maxProblems = 100 // of each severity

// Report adds a diagnostic, unless it is a duplicate or the limit of its severity is reached. An error sets p.Failed
// even then. help says how to fix the problem, and format and args give the summary.
func (p *Problems) Report(severity Severity, code string, at Pos, help, format string, args ...any) {
	p.Failed = p.Failed || severity == Error
	d := Diagnostic{Severity: severity, Code: code, Pos: at, Summary: fmt.Sprintf(format, args...), Help: help}
	if p.kept[severity] < maxProblems && !slices.Contains(p.Diagnostics, d) {
		p.kept[severity]++
		p.Diagnostics = append(p.Diagnostics, d)
	}
}

// Full reports whether the limit of errors is reached, so that looking for more is pointless.
func (p *Problems) Full() bool { return p.kept[Error] == maxProblems }
