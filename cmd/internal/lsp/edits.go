package lsp

import (
	"math"
	"slices"
	"strings"

	"nines/dsl"
	"nines/model"
)

// format returns the canonical form, as one change of all lines between the first and the last that differ.
func (s *server) format(d *document, _ *requestParams) (any, error) {
	text, _ := dsl.Format(d.path, []byte(d.text))
	if text == nil { // what is wrong has been said
		return nil, nil
	}
	was, now := d.lines(), strings.Split(string(text), "\n")
	first, last := commonLines(was, now)
	switch {
	case first == len(was) && first == len(now):
		return []edit{}, nil
	case last > 0:
		changed := slices.Clone(now[first : len(now)-last])
		return []edit{{span{position{first, 0}, position{len(was) - last, 0}}, strings.Join(append(changed, ""), "\n")}}, nil
	}
	first = min(first, len(was)-1)
	all := spanOf(was, model.Pos{Line: first + 1, Column: 1, EndLine: len(was), EndColumn: math.MaxInt})
	return []edit{{all, strings.Join(now[first:], "\n")}}, nil
}

// publish shows what is wrong with a document. What is wrong in a file that it uses stands where that is used.
func (s *server) publish(d *document, diagnostics []model.Diagnostic) {
	shown := []object{}
	for _, said := range diagnostics {
		message, at := said.Summary, said.Pos
		if at.File != d.path {
			message, at = said.Pos.String()+": "+message, d.index().Used(said.Pos.File)
		}
		if said.Help != "" {
			message += "\n" + said.Help
		}
		o := object{
			"range": spanOf(d.lines(), at), "severity": map[model.Severity]int{model.Error: 1, model.Warning: 2, model.Note: 3}[said.Severity],
			"source": "nines", "message": message,
		}
		if said.Code != "" {
			o["code"] = said.Code
		}
		if said.Second.Line > 0 {
			o["relatedInformation"] = []object{{"location": s.locations(d.index())(said.Second), "message": said.Label}}
		}
		shown = append(shown, o)
	}
	s.notify("textDocument/publishDiagnostics", object{"uri": d.uri, "version": d.version, "diagnostics": shown})
}

// actions offers the edits of what is said of the lines that are asked about.
func (s *server) actions(d *document, at *requestParams) (any, error) {
	offers := []object{}
	for _, said := range s.diagnostics[d.path] {
		where, change := spanOf(d.lines(), said.Pos), said.Edit
		if change.At.Line == 0 || change.At.File != d.path || where.End.Line < at.Range.Start.Line || where.Start.Line > at.Range.End.Line {
			continue
		}
		title := "Change to `" + change.Text + "`"
		if strings.TrimSpace(change.Text) == "" {
			title = "Remove this text"
		} else if first, _, more := strings.Cut(change.Text, "\n"); more {
			title = "Change to `" + first + " ...`"
		}
		offers = append(offers, object{
			"title": title, "kind": "quickfix", "isPreferred": said.Severity == model.Error,
			"edit": object{"changes": map[string][]edit{d.uri: {{spanOf(d.lines(), change.At), change.Text}}}},
		})
	}
	return offers, nil
}
