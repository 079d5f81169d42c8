package lsp

import (
	"math"
	"strings"

	"nines/cmd/internal/words/typed"
	"nines/dsl"
	"nines/model"
)

// format handles textDocument/formatting. It returns a single edit that covers all lines from the first changed one to
// the last. It returns no edits if the document is already formatted, and nil if it has syntax errors.
func (s *server) format(d *document, _ *requestParams) (any, error) {
	text, _ := dsl.Format(d.path, typed.Normalized([]byte(d.text)))
	if text == nil { // the diagnostics already show the syntax errors
		return nil, nil
	}
	lineEnd := typed.LineEnd(d.text)
	was := d.lines()
	now := strings.Split(string(text), "\n")
	samePrefix, sameSuffix := commonLines(was, now) // the numbers of unchanged lines at the start and at the end
	if samePrefix == len(was) && samePrefix == len(now) {
		return []edit{}, nil
	}
	if sameSuffix > 0 {
		// Replace whole lines, up to the unchanged ones at the end.
		var changed strings.Builder
		for _, line := range now[samePrefix : len(now)-sameSuffix] {
			changed.WriteString(line + lineEnd)
		}
		wholeLines := span{Start: position{Line: samePrefix}, End: position{Line: len(was) - sameSuffix}}
		return []edit{{Range: wholeLines, NewText: changed.String()}}, nil
	}
	// The change extends to the end of the file. If it only appends or removes lines, start at the last line that both
	// versions have.
	first := min(samePrefix, len(was)-1, len(now)-1)
	// The lines of a model.Pos count from 1.
	rest := spanOf(was, model.Pos{Line: first + 1, Column: 1, EndLine: len(was), EndColumn: math.MaxInt})
	return []edit{{Range: rest, NewText: strings.Join(now[first:], lineEnd)}}, nil
}

// severities holds the protocol's DiagnosticSeverity for each of ours.
var severities = map[model.Severity]int{model.Error: 1, model.Warning: 2, model.Note: 3}

// publish sends the diagnostics of a document to the editor. A diagnostic in an imported file appears at the `use`
// statement that imports the file.
func (s *server) publish(d *document, diagnostics []model.Diagnostic) {
	shown := []object{}
	for _, diag := range diagnostics {
		message := diag.Summary
		at := diag.Pos
		if at.File != d.path {
			message = diag.Pos.String() + ": " + message
			at = d.index().Used(diag.Pos.File) // the position of the `use` statement
		}
		if diag.Help != "" {
			message += "\n" + diag.Help
		}
		item := object{
			"range":    spanOf(d.lines(), at),
			"severity": severities[diag.Severity],
			"source":   "nines",
			"message":  message,
		}
		if diag.Code != "" {
			item["code"] = diag.Code
		}
		if diag.Second.Line > 0 { // Second is a related position, and Label describes it.
			locate := s.locator(d.index())
			item["relatedInformation"] = []object{{"location": locate(diag.Second), "message": diag.Label}}
		}
		shown = append(shown, item)
	}
	s.notify("textDocument/publishDiagnostics", object{"uri": d.uri, "version": d.version, "diagnostics": shown})
}

// codeActions handles textDocument/codeAction. It offers the suggested edit of each diagnostic on the requested lines
// as a quick fix.
func (s *server) codeActions(d *document, params *requestParams) (any, error) {
	fixes := []object{}
	for _, diag := range s.diagnostics[d.path] {
		change := diag.Edit
		where := spanOf(d.lines(), diag.Pos)
		editsThisFile := change.At.Line != 0 && change.At.File == d.path
		inRange := where.End.Line >= params.Range.Start.Line && where.Start.Line <= params.Range.End.Line
		if !editsThisFile || !inRange {
			continue
		}
		edits := []edit{{Range: spanOf(d.lines(), change.At), NewText: change.Text}}
		fixes = append(fixes, object{
			"title":       fixTitle(change.Text),
			"kind":        "quickfix",
			"isPreferred": diag.Severity == model.Error,
			"edit":        object{"changes": map[string][]edit{d.uri: edits}},
		})
	}
	return fixes, nil
}

// fixTitle returns the title of a quick fix that puts newText in the place of some text. It shows only the first line.
func fixTitle(newText string) string {
	if strings.TrimSpace(newText) == "" {
		return "Remove this text"
	}
	if firstLine, _, hasMore := strings.Cut(newText, "\n"); hasMore {
		return "Change to `" + firstLine + " ...`"
	}
	return "Change to `" + newText + "`"
}
