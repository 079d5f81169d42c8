package checks

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A finding is one problem to report to a CI system. It is an error, a warning, or a requirement that is missed or
// undecided.
type finding struct {
	rule     string // "requirement", "undecided", or the code of a diagnostic
	severity model.Severity
	pos      model.Pos
	text     string

	// These fields identify the finding within its rule and file.
	scenario    string // the first scenario that has the finding, or "" for the model as written
	requirement string // the model file, the service, the text and any name of the SLO; "" for a diagnostic
	summary     string // of a diagnostic
	source      string // the name under which the file of pos was read
}

// The rules for requirements. Diagnostics have a rule for each code.
var (
	unmetRule = Rule{
		ID:    "requirement",
		Title: "Requirement missed",
		Text: "The predicted result does not meet a `require` or `slo` statement of the model. " +
			"Run `nines explain` to see the causes and possible fixes.",
	}
	undecidedRule = Rule{
		ID:    "undecided",
		Title: "Requirement undecided",
		Text: "nines could not tell whether the requirement is met. " +
			"The model may lack an input, or the result may be too close to the threshold. The message says what to do.",
	}
)

// findings returns the errors, the warnings, and the missed and undecided requirements of all models, each once. With
// --strict, a warning becomes an error. File names are relative to the root of their git repository.
func (c *Checks) findings() []finding {
	var list []finding
	for _, d := range c.diagnostics(model.Warning) {
		check := &c.Reports[slices.IndexFunc(c.Reports, func(r Check) bool { return slices.Contains(r.Diagnostics, d) })]
		f := finding{
			rule:     d.Code,
			severity: model.Error,
			pos:      d.Pos,
			text:     summary.SentenceOf(d),
			scenario: check.Scenario,
			summary:  d.Summary,
			source:   d.Pos.File,
		}
		if d.Severity == model.Warning && !c.strict() {
			f.severity = model.Warning
		}
		f.pos.File = check.inRepository(cmp.Or(d.Pos.File, check.File)) // GitHub and GitLab need a file
		list = append(list, f)
	}
	for _, check := range c.Reports {
		for _, r := range check.Requirements {
			if r.Status != model.Pass {
				list = append(list, check.findingOf(&r))
			}
		}
	}
	return list
}

// findingOf returns an error finding for a missed requirement, or a warning for an undecided one.
func (c *Check) findingOf(r *report.Requirement) finding {
	f := finding{
		rule:        unmetRule.ID,
		severity:    model.Error,
		pos:         model.Pos(r.Position),
		text:        verdictSentence(r, c.Scenario),
		scenario:    c.Scenario,
		requirement: fmt.Sprintf("%q %q %q", c.inRepository(c.File), r.Name, r.Text),
	}
	if r.SLO != "" {
		f.requirement += fmt.Sprintf(" %q", r.SLO)
	}
	f.pos.File = c.inRepository(f.pos.File)
	if r.Status == model.Undecided {
		f.rule = undecidedRule.ID
		f.severity = model.Warning
	}
	return f
}

// inRepository returns the path of a file as GitHub and GitLab expect it: with forward slashes, and relative to the
// repository that is checked. That is the first to contain the file, among the repositories of the current folder, of
// the model and of the file. So a submodule keeps its folder. A file that is missing or in no repository keeps its name.
func (c *Check) inRepository(file string) string {
	path, _ := filepath.Abs(file)
	if info, err := os.Stat(path); err != nil || info.IsDir() {
		return filepath.ToSlash(file)
	}
	for _, folder := range []string{".", filepath.Dir(c.File), filepath.Dir(file)} {
		if relative, err := filepath.Rel(repositoryOf(folder), path); err == nil && filepath.IsLocal(relative) {
			return filepath.ToSlash(relative)
		}
	}
	return filepath.ToSlash(file)
}

// repositoryOf returns the absolute path of the nearest folder, at or above the given one, that has a .git entry, or "".
func repositoryOf(folder string) string {
	// The root of the file system is its own parent.
	for root, _ := filepath.Abs(folder); root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil {
			return root
		}
	}
	return ""
}

// GitHub writes the workflow commands with which GitHub annotates a pull request, and a summary.
func (c *Checks) GitHub() string {
	var b strings.Builder
	// A command has the form "::error key=value,key=value::message". Its two parts are escaped differently.
	data := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	property := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
	titles := map[string]string{unmetRule.ID: unmetRule.Title, undecidedRule.ID: undecidedRule.Title}
	for _, f := range c.findings() {
		properties := []string{"title=" + property.Replace(cmp.Or(titles[f.rule], "nines "+f.rule))}
		if f.pos.Line > 0 && f.pos.File != "-" { // "-" is the standard input
			properties = append(properties,
				"file="+property.Replace(safe.Text(f.pos.File)),
				fmt.Sprintf("line=%d", f.pos.Line),
				fmt.Sprintf("col=%d", f.pos.Column))
			if f.pos.EndLine > 0 {
				properties = append(properties, fmt.Sprintf("endLine=%d", f.pos.EndLine))
			}
		}
		fmt.Fprintf(&b, "::%s %s::%s\n", f.severity, strings.Join(properties, ","), data.Replace(f.text))
	}
	return b.String() + c.summary() + "\n"
}

// GitLab writes a GitLab Code Quality report.
func (c *Checks) GitLab() string {
	findings := c.findings()
	prints := fingerprints(findings)
	type (
		lines struct {
			Begin int `json:"begin"`
		}
		location struct {
			Path  string `json:"path"`
			Lines lines  `json:"lines"`
		}
		issue struct {
			Description string   `json:"description"`
			CheckName   string   `json:"check_name"`
			Fingerprint string   `json:"fingerprint"`
			Severity    string   `json:"severity"`
			Location    location `json:"location"`
		}
	)
	severities := map[model.Severity]string{model.Error: "major", model.Warning: "minor"}
	list := []issue{}
	for k, f := range findings {
		list = append(list, issue{
			Description: f.text,
			CheckName:   f.rule,
			Fingerprint: prints[k],
			Severity:    severities[f.severity],
			Location:    location{Path: f.pos.File, Lines: lines{Begin: max(f.pos.Line, 1)}},
		})
	}
	return report.ToJSON(list)
}
