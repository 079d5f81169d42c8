package checks

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A finding is one problem to report to a CI system. It is an error, a warning, or a requirement that is missed or
// undecided.
type finding struct {
	rule     string // "requirement", "undecided", or the code of a diagnostic
	severity model.Severity
	pos      model.Pos
	text     string
	subject  string // identifies the finding within its rule and file, whatever its wording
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
		f := finding{rule: d.Code, severity: model.Error, pos: d.Pos, text: summary.SentenceOf(d)}
		if d.Severity == model.Warning && !c.strict() {
			f.severity = model.Warning
		}
		if f.pos.File == "" { // GitHub and GitLab need a file, so use the model that raised the diagnostic
			i := slices.IndexFunc(c.Reports, func(r Check) bool { return slices.Contains(r.Diagnostics, d) })
			f.pos.File = c.Reports[i].File
		}
		list = append(list, f)
	}
	for _, check := range c.Reports {
		for _, r := range check.Requirements {
			if r.Status != model.Pass {
				list = append(list, findingOf(&r, check.Scenario))
			}
		}
	}
	for i := range list {
		list[i].pos.File = inRepository(list[i].pos.File)
	}
	return list
}

// findingOf returns an error finding for a missed requirement, or a warning for an undecided one. scenario names the
// scenario that was checked, or is "".
func findingOf(r *report.Requirement, scenario string) finding {
	f := finding{
		rule:     unmetRule.ID,
		severity: model.Error,
		pos:      model.Pos(r.Position),
		text:     verdictSentence(r, scenario),
		subject:  findingSubject(r, scenario),
	}
	if r.Status == model.Undecided {
		f.rule = undecidedRule.ID
		f.severity = model.Warning
	}
	return f
}

// findingSubject returns the text that identifies the finding for a requirement: "in scenario NAME" if scenario is set,
// and otherwise the requirement itself. Either text is cut at its first ": ".
//
// Code scanners have stored hashes of these texts (see fingerprints), so the texts must not change.
func findingSubject(r *report.Requirement, scenario string) string {
	text := r.DisplayText()
	if scenario != "" {
		text = "in scenario " + safe.Text(scenario)
	}
	subject, _, _ := strings.Cut(text, ": ")
	return subject
}

// inRepository returns the path of a file relative to the root of its git repository, with forward slashes, as GitHub
// and GitLab expect. A file that is missing or outside any repository keeps its name.
func inRepository(file string) string {
	path, err := filepath.Abs(file)
	if err != nil {
		return filepath.ToSlash(file)
	}
	if info, err := os.Stat(path); err != nil || info.IsDir() {
		return filepath.ToSlash(file)
	}
	// Walk up to the first directory with a .git entry. The root of the file system is its own parent.
	for root := filepath.Dir(path); root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil {
			file = strings.TrimPrefix(path, root+string(filepath.Separator))
			break
		}
	}
	return filepath.ToSlash(file)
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

// fingerprints returns an identifier for each finding: a hash of its rule, file and subject, and of its position among
// the findings that share all three. It stays the same when lines move or messages are reworded.
func fingerprints(findings []finding) []string {
	seen := map[string]int{}
	prints := make([]string, len(findings))
	for k, f := range findings {
		key := strings.Join([]string{f.rule, f.pos.File, f.subject}, "\x00")
		seen[key]++ // findings with the same key are told apart by their order
		sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%d", key, seen[key]))
		prints[k] = hex.EncodeToString(sum[:16]) // the first 128 bits
	}
	return prints
}
