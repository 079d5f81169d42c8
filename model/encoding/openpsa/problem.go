package openpsa

import (
	"fmt"
	"strconv"

	"nines/model"
)

// maxProblems limits the number of diagnostics of each severity.
const maxProblems = 100

// problems collects the diagnostics of one call to Decode.
type problems struct {
	diagnostics []model.Diagnostic
	count       [model.Note + 1]int // by severity: the number of diagnostics, including those over the limit
	failed      bool                // an error has been reported
	discarded   model.Diagnostic    // the latest diagnostic over the limit, so that report can return a pointer to it
}

// report adds a diagnostic, unless maxProblems is exceeded. The last diagnostic within that limit is
// replaced by a notice that further problems are not shown. It returns a pointer through which the caller
// can set more fields, until the next call.
func (p *problems) report(d model.Diagnostic) *model.Diagnostic {
	p.failed = p.failed || d.Severity == model.Error
	p.count[d.Severity]++
	switch {
	case p.count[d.Severity] > maxProblems:
		p.discarded = d
		return &p.discarded
	case p.count[d.Severity] == maxProblems:
		d = model.Diagnostic{
			Severity: d.Severity,
			Code:     d.Code,
			Pos:      d.Pos,
			Summary:  "There is another problem here. Any further problems are not shown.",
		}
	}
	p.diagnostics = append(p.diagnostics, d)
	return &p.diagnostics[len(p.diagnostics)-1]
}

// full reports whether the limit on errors has been reached, so that further errors need no detailed help.
func (p *problems) full() bool { return p.count[model.Error] >= maxProblems }

// errorf reports an error with a formatted message, and returns it so that the caller can add help.
func (p *problems) errorf(code string, at model.Pos, format string, args ...any) *model.Diagnostic {
	summary := fmt.Sprintf(format, args...)
	return p.report(model.Diagnostic{Severity: model.Error, Code: code, Pos: at, Summary: summary})
}

// warnf reports a warning with a formatted message, and returns it so that the caller can add help.
func (p *problems) warnf(code string, at model.Pos, format string, args ...any) *model.Diagnostic {
	summary := fmt.Sprintf(format, args...)
	return p.report(model.Diagnostic{Severity: model.Warning, Code: code, Pos: at, Summary: summary})
}

// conflict reports an error that involves a second position, which the label describes.
func (p *problems) conflict(code string, at, second model.Pos, label, format string, args ...any) *model.Diagnostic {
	d := p.errorf(code, at, format, args...)
	d.Second = second
	d.Label = label
	return d
}

// quoted returns an untrusted name in quotes for a message, with special characters escaped. A name of more than 60
// characters is cut there, and gets "..." appended.
func quoted(name string) string {
	const maxRunes = 60
	if runes := []rune(name); len(runes) > maxRunes {
		name = string(runes[:maxRunes]) + "..."
	}
	return strconv.Quote(name)
}

// didYouMean returns a help text that suggests the candidate closest to name. It returns "" if none is close, or if
// the closest is name itself. To limit the work, it ignores very long names and the end of a very long list.
func didYouMean(name string, candidates []string) string {
	const (
		maxLength     = 40
		maxCandidates = 50_000
	)
	if len(name) > maxLength {
		return ""
	}
	candidates = candidates[:min(len(candidates), maxCandidates)]
	if near := model.Nearest(name, candidates); near != "" && near != name {
		return "Did you mean " + near + "?"
	}
	return ""
}
