package model

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Pos is a stretch of a model file. The zero Pos is nowhere.
type Pos struct {
	File      string
	Line      int // from 1
	Column    int // from 1, in characters
	EndLine   int
	EndColumn int // first column after the stretch
}

func (p Pos) String() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
}

// Severity of a Diagnostic.
type Severity uint8

const (
	Error   Severity = iota // the model is wrong
	Warning                 // it is probably not what was meant
	Note                    // something the reader of the result should know
)

var severityNames = [...]string{"error", "warning", "note"}

func (s Severity) String() string { return severityNames[s] }

// A Diagnostic tells the author of a model about one thing.
type Diagnostic struct {
	Severity Severity
	Code     string // "E021", "W103", "N201"
	Summary  string // one lower-case sentence that says what was expected and what came instead
	Pos      Pos
	Second   Pos    // a second place that belongs to it, or the zero Pos
	Label    string // what the second place is: "declared here"
	Help     string // a way out, or ""
	Edit     Edit   // the way out as a change of the file; its place is the zero Pos where there is none
}

// An Edit replaces a stretch of a file by a text.
type Edit struct {
	At   Pos
	Text string
}

// Problems collects the diagnostics of an imported file, up to a limit for each severity.
type Problems struct {
	Diagnostics []Diagnostic
	Failed      bool // one of them is an error

	kept [Note + 1]int // by severity
}

const maxProblems = 100 // of each severity

// Report adds a diagnostic, unless it is a duplicate or the limit of its severity is reached.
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

// A Fault is a recovered panic: a bug in nines, not a mistake in the model.
type Fault struct {
	What  any
	Where string // the file and line of nines in which it happened
}

func (f *Fault) Error() string { return fmt.Sprintf("%v (%s)", f.What, f.Where) }

// Catch turns a panic into an error, so that none ends the program from within
// a goroutine. Write `defer model.Catch(&err)`.
func Catch(err *error) {
	what := recover()
	if what == nil {
		return
	}
	fault := &Fault{What: what}
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if strings.HasPrefix(frame.Function, "nines/") {
			fault.Where = fmt.Sprintf("%s/%s:%d", filepath.Base(filepath.Dir(frame.File)), filepath.Base(frame.File), frame.Line)
			break
		}
	}
	*err = fault
}

// Nearest is the name that was probably meant: the one with the least edit
// distance, if that is small for its length; the first of several, "" if there
// is none.
func Nearest(name string, among []string) string {
	best, bound := "", (len(name)+1)/3
	for _, candidate := range among {
		if d := editDistance(strings.ToLower(name), strings.ToLower(candidate), bound); d <= bound {
			best, bound = candidate, d-1
		}
	}
	return best
}

// editDistance returns the number of insertions, deletions, replacements and transpositions that turn a into b
// (restricted Damerau-Levenshtein distance), or any number above bound if it exceeds that.
func editDistance(a, b string, bound int) int {
	if len(a)-len(b) > bound || len(b)-len(a) > bound {
		return bound + 1
	}
	var before []int
	last := make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := range len(a) {
		row := make([]int, len(b)+1)
		row[0] = i + 1
		least := row[0]
		for j := range len(b) {
			row[j+1] = min(last[j+1]+1, row[j]+1, last[j]+1)
			if a[i] == b[j] {
				row[j+1] = min(row[j+1], last[j])
			}
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
			least = min(least, row[j+1])
		}
		if least > bound {
			return bound + 1
		}
		before, last = last, row
	}
	return last[len(b)]
}
