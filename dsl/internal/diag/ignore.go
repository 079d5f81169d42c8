package diag

import (
	"bytes"
	"regexp"
	"slices"
	"sync"

	"nines/dsl/syntax"
	"nines/model"
)

// directivePattern matches a comment that starts with `nines:`. Its submatch is the code after `ignore`, if that
// belongs to a warning or to a note on the meaning of the model.
var directivePattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^#\s*nines:\s*(?:ignore\s+(W\d{3}|N3\d{2})(?:\s|$))?`)
})

// An ignoreComment is a comment such as `# nines: ignore W103`, which suppresses a warning.
type ignoreComment struct {
	comment             *syntax.Comment
	code                string
	firstLine, lastLine int  // the lines that it applies to
	used                bool // it has suppressed a warning
}

// An IgnoreAlias is a second code that suppresses a warning, and the position at which a comment with that code may be.
// It keeps the comments of existing models valid when a more general warning replaces that code.
type IgnoreAlias struct {
	Code string
	At   model.Pos
}

// ApplyIgnoreComments runs applyIgnoreCommentsIn on every file, in the order in which the files were read.
func (r *Reporter) ApplyIgnoreComments() {
	for _, file := range r.FilesInReadOrder() {
		r.applyIgnoreCommentsIn(file)
	}
}

// applyIgnoreCommentsIn removes the warnings in src that comments such as `# nines: ignore W103` suppress. If the
// model has no errors, it adds a note for each such comment that suppresses nothing.
func (r *Reporter) applyIgnoreCommentsIn(src *File) {
	comments := r.readIgnoreComments(src)
	byLine := map[int][]*ignoreComment{}
	for _, c := range comments {
		for line := c.firstLine; line <= c.lastLine; line++ {
			byLine[line] = append(byLine[line], c)
		}
	}
	suppresses := func(code string, at model.Pos) bool {
		found := false
		for _, c := range byLine[at.Line] {
			if c.code == code && at.File == src.Name {
				c.used = true
				found = true
			}
		}
		return found
	}
	r.diagnostics = slices.DeleteFunc(r.diagnostics, func(d *Diagnostic) bool {
		byCode := suppresses(d.Code, d.Pos)
		byAlias := suppresses(d.alias.Code, d.alias.At) || suppresses(d.alias.Code, d.Pos)
		return byCode || byAlias
	})
	if r.HasErrors() {
		return
	}
	for _, c := range comments {
		if !c.used && model.SeverityOf(c.code) == model.Warning { // A note may come later, with the results.
			r.Report("N311", c.comment.Span,
				"The comment that ignores %s has no effect: line %d does not have that warning.", c.code, c.lastLine).
				Help("Delete the comment.")
		}
	}
}

// Ignores reports whether a comment suppresses a diagnostic with the given code and position.
func (r *Reporter) Ignores(code string, at model.Pos) bool {
	file := r.File(at.File)
	return file != nil && file.Ignores(model.Diagnostic{Code: code, Pos: at})
}

// Ignores reports whether a comment in src suppresses d, which is in that file.
func (src *File) Ignores(d model.Diagnostic) bool {
	return slices.ContainsFunc(NewReporter(src).readIgnoreComments(src), func(c *ignoreComment) bool {
		return c.code == d.Code && c.firstLine <= d.Pos.Line && d.Pos.Line <= c.lastLine
	})
}

// readIgnoreComments returns the `# nines: ignore` comments of src, and warns about malformed ones. A comment after
// code applies to that line, or to the whole statement that ends there. A comment on a line of its own applies to the
// next line that is not just a comment.
func (r *Reporter) readIgnoreComments(src *File) []*ignoreComment {
	file := src.Tree
	isDirective := func(c *syntax.Comment) bool { return directivePattern().MatchString(c.Text) }
	if !slices.ContainsFunc(file.Comments, isDirective) {
		return nil
	}
	commentOnly := src.commentOnlyLines()
	startLines := statementStartLines(file)
	var comments []*ignoreComment
	for _, c := range file.Comments {
		match := directivePattern().FindStringSubmatch(c.Text)
		if match == nil {
			continue
		}
		code := match[1]
		if code == "" {
			r.Report("W121", c.Span,
				"This comment has no effect: `nines:` must be followed by `ignore` and the code of a warning.").
				Help("Write it as `# nines: ignore W103 REASON`. Errors and notes below N300 cannot be ignored.")
			continue
		}
		lastLine := c.Pos.Line
		for commentOnly[lastLine] { // skip ahead to the line that the comment applies to
			lastLine++
		}
		firstLine := lastLine
		// A comment after the end of a statement covers all lines of that statement.
		followsCode := lastLine == c.Pos.Line
		if start, endsStatement := startLines[lastLine]; endsStatement && followsCode {
			firstLine = start
		}
		comments = append(comments, &ignoreComment{comment: c, code: code, firstLine: firstLine, lastLine: lastLine})
	}
	return comments
}

// commentOnlyLines reports by line number whether the line has a comment and nothing else.
func (src *File) commentOnlyLines() map[int]bool {
	commentOnly := map[int]bool{}
	for _, c := range src.Tree.Comments {
		before := src.Text[:c.Pos.Offset]
		lineStart := bytes.LastIndexByte(before, '\n') + 1
		commentOnly[c.Pos.Line] = len(bytes.TrimSpace(before[lineStart:])) == 0
	}
	return commentOnly
}

// statementStartLines maps the last line of each top-level statement to its first line. If several statements end on
// one line, the first of them counts.
func statementStartLines(file *syntax.File) map[int]int {
	startLines := map[int]int{}
	for _, s := range slices.Backward(file.Statements) { // backward, so that the first statement overwrites the others
		startLines[s.Extent().EndPos.Line] = s.Extent().Pos.Line
	}
	return startLines
}
