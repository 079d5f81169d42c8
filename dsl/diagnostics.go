package dsl

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"nines/dsl/syntax"
	"nines/model"
)

// A Code is a kind of diagnostic.
type Code struct {
	ID    string // "E021", "N201", "W103"
	Title string // one line
	Text  string // what it means and what to do, as Markdown that fits 80 columns
}

// codesFile has one section for each code, headed "## ID Title". It is also the source of the manual's page of codes.
//
//go:embed codes.md
var codesFile string

var codes = sync.OnceValue(func() []Code {
	var list []Code
	for _, section := range strings.Split(codesFile, "\n## ")[1:] {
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

// Codes lists the kinds of diagnostics that Load and the engines give.
func Codes() []Code { return slices.Clone(codes()) }

// Explain returns the code of an ID, nil if there is none.
func Explain(id string) *Code {
	for _, c := range codes() {
		if c.ID == id {
			return &c
		}
	}
	return nil
}

// reporter collects the diagnostics of a file and those that it uses.
type reporter struct {
	files         map[string]*included
	list          []*diagnostic
	seen          map[diagnosticKey]bool
	errorCount    int  // so far, including those suppressed as consequences of others
	inRequirement bool // a requirement is being read; its errors do not invalidate the model
}

// included is a file that the reporter knows.
type included struct {
	*Source
	number  int   // in the order in which they are read
	invalid []int // offsets of syntax errors, ascending
}

// diagnosticKey identifies a diagnostic for the removal of duplicates.
type diagnosticKey struct {
	code, format string
	at           model.Pos
}

// diagnostic is a model.Diagnostic under construction.
type diagnostic struct {
	model.Diagnostic
	once bool // of the diagnostics with this code and flag only the first is kept
}

func newReporter(src *Source) *reporter {
	r := &reporter{files: map[string]*included{}, seen: map[diagnosticKey]bool{}}
	r.include(src)
	return r
}

// include registers a file, once, and adds its syntax errors to the diagnostics.
func (r *reporter) include(src *Source) {
	if r.files[src.name] != nil {
		return
	}
	file := &included{Source: src, number: len(r.files)}
	r.files[src.name] = file
	for _, err := range src.errs {
		d := r.reportAt(err.Code, r.pos(syntax.Span{Pos: err.Pos, EndPos: err.End}), "%s", err.Message)
		d.Help = err.Help
		if err.Edit.Pos.Line > 0 {
			d.edit(r.pos(err.Edit.Span), err.Edit.Text)
		}
		if err.Promise {
			d.Severity = model.Warning
		}
		if err.Other != nil {
			d.related(r.pos(syntax.Span{Pos: err.Other.Pos, EndPos: err.Other.End}), err.Other.Text)
		}
		file.invalid = append(file.invalid, err.Pos.Offset)
	}
	slices.Sort(file.invalid)
}

// report adds a diagnostic, unless a syntax error at the same place may be its
// cause. The first letter of the code is its severity.
func (r *reporter) report(code string, at syntax.Span, format string, args ...any) *diagnostic {
	if code[0] == 'E' {
		r.errorCount++
	}
	if r.hasSyntaxError(at) {
		return &diagnostic{}
	}
	return r.reportAt(code, r.pos(at), format, args...)
}

// reportAt is report for a position. It drops duplicates, which the copies of a domain would otherwise cause.
func (r *reporter) reportAt(code string, at model.Pos, format string, args ...any) *diagnostic {
	if r.seen[diagnosticKey{code, format, at}] {
		return &diagnostic{}
	}
	r.seen[diagnosticKey{code, format, at}] = true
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
	r.list = append(r.list, d)
	return d
}

// hasSyntaxError reports whether there is one within a span of the file.
func (r *reporter) hasSyntaxError(at syntax.Span) bool {
	file := r.files[at.Pos.Filename]
	if file == nil {
		return false
	}
	i, _ := slices.BinarySearch(file.invalid, at.Pos.Offset)
	return i < len(file.invalid) && file.invalid[i] < at.EndPos.Offset
}

// help adds a hint on how to fix the problem.
func (d *diagnostic) help(format string, args ...any) *diagnostic {
	d.Help = fmt.Sprintf(format, args...)
	return d
}

// edit adds a suggested fix.
func (d *diagnostic) edit(at model.Pos, text string) *diagnostic {
	d.Edit = model.Edit{At: at, Text: text}
	return d
}

// related adds a related position with a label.
func (d *diagnostic) related(at model.Pos, label string) *diagnostic {
	d.Second, d.Label = at, label
	return d
}

// pos returns the place of a span. A text from outside of the files, such as that of
// --set, has a name and no lines.
func (r *reporter) pos(at syntax.Span) model.Pos {
	if r.files[at.Pos.Filename] == nil {
		return model.Pos{File: at.Pos.Filename}
	}
	return at.ModelPos()
}

// failed reports whether there is an error among the diagnostics.
func (r *reporter) failed() bool {
	return slices.ContainsFunc(r.list, func(d *diagnostic) bool { return d.Severity == model.Error })
}

// sorted lists the diagnostics by file and position; what is nowhere in a file
// comes first.
func (r *reporter) sorted() []model.Diagnostic {
	number := func(d *diagnostic) int {
		if file := r.files[d.Pos.File]; file != nil {
			return file.number
		}
		return 0
	}
	slices.SortStableFunc(r.list, func(a, b *diagnostic) int {
		return cmp.Or(cmp.Compare(number(a), number(b)), cmp.Compare(a.Pos.Line, b.Pos.Line), cmp.Compare(a.Pos.Column, b.Pos.Column), cmp.Compare(a.Code, b.Code))
	})
	list, told := make([]model.Diagnostic, 0, len(r.list)), map[string]bool{}
	for _, d := range r.list {
		if !d.once || !told[d.Code] {
			if d.Code[0] == 'E' {
				r.decimalPoint(d)
			}
			list = append(list, d.Diagnostic)
		}
		told[d.Code] = told[d.Code] || d.once
	}
	return list
}

var withComma = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\b(\d+),(\d+)([a-z%]+)`) })

// decimalPoint suggests a decimal point if the diagnostic lies in a number written with a decimal comma.
func (r *reporter) decimalPoint(d *diagnostic) {
	file, at := r.files[d.Pos.File], d.Pos
	if file == nil || at.Line == 0 {
		return
	}
	from := offset(file.text, at.Line, 1)
	line, _, _ := bytes.Cut(file.text[from:], []byte("\n"))
	for _, n := range withComma().FindAllSubmatchIndex(line, -1) {
		first := 1 + utf8.RuneCount(line[:n[0]])
		if at.Column < first || at.Column >= first+n[1]-n[0] {
			continue
		}
		whole, part, unit := string(line[n[2]:n[3]]), string(line[n[4]:n[5]]), string(line[n[6]:n[7]])
		if len(part) == 3 && len(whole) < 4 && whole != "0" {
			d.help("Numbers cannot contain a comma. Write `%s%s%s` or `%s.%s%s`, whichever you mean.",
				whole, part, unit, whole, part, unit).Edit = model.Edit{}
			return
		}
		at.Column, at.EndLine, at.EndColumn = first, at.Line, first+n[1]-n[0]
		d.help("Use a decimal point instead of a comma: `%s.%s%s`.", whole, part, unit).edit(at, whole+"."+part+unit)
		return
	}
}

var directive = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^#\s*nines:\s*(?:ignore\s+(W\d{3})(?:\s|$))?`) })

// ignore removes the warnings that comments such as `# nines: ignore W103` suppress, and notes comments that suppress
// nothing. A comment applies to its own line, or to the whole statement that ends there. A comment on a line of its own
// applies to the next line of text.
func (r *reporter) ignore() {
	for _, file := range slices.SortedFunc(maps.Values(r.files), func(a, b *included) int { return cmp.Compare(a.number, b.number) }) {
		r.ignoreIn(file.Source)
	}
}

func (r *reporter) ignoreIn(src *Source) {
	file, source := src.file, src.text
	if !slices.ContainsFunc(file.Comments, func(c *syntax.Comment) bool { return directive().MatchString(c.Text) }) {
		return
	}
	alone := map[int]bool{} // lines that are only a comment
	for _, c := range file.Comments {
		before := source[:c.Pos.Offset]
		alone[c.Pos.Line] = len(bytes.TrimSpace(before[bytes.LastIndexByte(before, '\n')+1:])) == 0
	}
	begins := map[int]int{} // the first line of the first statement that ends on a line
	for _, s := range slices.Backward(file.Statements) {
		begins[s.Extent().EndPos.Line] = s.Extent().Pos.Line
	}
	type exception struct {
		comment *syntax.Comment
		code    string
		line    int // that it is about, the last if several
		used    bool
	}
	var exceptions []*exception
	at := map[int][]*exception{} // by line
	for _, c := range file.Comments {
		words := directive().FindStringSubmatch(c.Text)
		if words == nil {
			continue
		}
		if words[1] == "" {
			r.report("W121", c.Span,
				"This comment has no effect: `nines:` must be followed by `ignore` and the code of a warning.").
				help("Write it as `# nines: ignore W103 REASON`. Errors and notes cannot be ignored.")
			continue
		}
		e := &exception{comment: c, code: words[1], line: c.Pos.Line}
		for alone[e.line] {
			e.line++
		}
		first := e.line
		if begin, ends := begins[e.line]; ends && e.line == c.Pos.Line {
			first = begin
		}
		for line := first; line <= e.line; line++ {
			at[line] = append(at[line], e)
		}
		exceptions = append(exceptions, e)
	}
	r.list = slices.DeleteFunc(r.list, func(d *diagnostic) bool {
		ignored := false
		for _, e := range at[d.Pos.Line] {
			if e.code == d.Code && d.Pos.File == src.name {
				e.used, ignored = true, true
			}
		}
		return ignored
	})
	if r.failed() {
		return
	}
	for _, e := range exceptions {
		if !e.used {
			r.report("N311", e.comment.Span,
				"The comment that ignores %s has no effect: line %d does not have that warning.", e.code, e.line).
				help("Delete the comment.")
		}
	}
}
