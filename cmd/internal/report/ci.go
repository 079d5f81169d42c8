package report

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/model"
)

// A finding is one thing that is not as it should be: a requirement that does
// not hold or is not decided, a mistake or a warning.
type finding struct {
	rule     string // "requirement", "undecided", or the code of a diagnostic
	severity model.Severity
	pos      model.Pos
	text     string
}

// Rules of requirements, beside the codes of diagnostics.
var (
	unmetRule     = Rule{"requirement", "a requirement that does not hold", "The model does not keep what a `require` of it asks for."}
	undecidedRule = Rule{"undecided", "a requirement that is not decided", "There is no exact answer, and the simulation that was allowed cannot tell."}
)

// findings lists each finding once. With --strict a warning is an error.
func (c *Checks) findings() []finding {
	var list []finding
	for _, d := range c.diagnostics(model.Warning) {
		f := finding{d.Code, model.Error, d.Pos, sentenceOf(d)}
		if d.Severity == model.Warning && !c.strict() {
			f.severity = model.Warning
		}

		if f.pos.File == "" { // GitHub and GitLab need a file
			f.pos.File = lists.Find(c.Reports, func(r Check) bool { return slices.Contains(r.Diagnostics, d) }).File
		}
		list = append(list, f)
	}
	for k := range c.Reports {
		for n := range c.Reports[k].Requirements {
			switch r := &c.Reports[k].Requirements[n]; r.Status {
			case model.Fail:
				list = append(list, finding{unmetRule.ID, model.Error, model.Pos(r.position), r.sentence(c.Reports[k].Scenario)})
			case model.Undecided:
				list = append(list, finding{undecidedRule.ID, model.Warning, model.Pos(r.position), r.sentence(c.Reports[k].Scenario)})
			}
		}
	}
	for i := range list {
		list[i].pos.File = inRepository(list[i].pos.File)
	}
	return list
}

// inRepository returns the path of a file from the root of its git repository, with slashes, as GitHub and GitLab want
// it. A file that is missing or in no repository keeps its name.
func inRepository(file string) string {
	path, err := filepath.Abs(file)
	if info, gone := os.Stat(path); err != nil || gone != nil || info.IsDir() {
		return filepath.ToSlash(file)
	}
	for root := filepath.Dir(path); root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil {
			file = strings.TrimPrefix(path, root+string(filepath.Separator))
			break
		}
	}
	return filepath.ToSlash(file)
}

// github writes the workflow commands with which GitHub annotates a pull request, and a summary.
func (c *Checks) github() string {
	var b strings.Builder
	data := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	property := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
	titles := map[string]string{unmetRule.ID: "requirement does not hold", undecidedRule.ID: "requirement is undecided"}
	for _, f := range c.findings() {
		properties := []string{"title=" + property.Replace(cmp.Or(titles[f.rule], "nines "+f.rule))}
		if f.pos.Line > 0 && f.pos.File != "-" {
			properties = append(properties, "file="+property.Replace(chart.Clean(f.pos.File)), fmt.Sprintf("line=%d", f.pos.Line), fmt.Sprintf("col=%d", f.pos.Column))
			if f.pos.EndLine > 0 {
				properties = append(properties, fmt.Sprintf("endLine=%d", f.pos.EndLine))
			}
		}
		fmt.Fprintf(&b, "::%s %s::%s\n", f.severity, strings.Join(properties, ","), data.Replace(f.text))
	}
	return b.String() + c.summary() + "\n"
}

// gitlab writes a code quality report of GitLab.
func (c *Checks) gitlab() string {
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
	list := []issue{}
	for k, f := range findings {
		severity := map[model.Severity]string{model.Error: "major", model.Warning: "minor"}[f.severity]
		list = append(list, issue{f.text, f.rule, prints[k], severity, location{f.pos.File, lines{max(f.pos.Line, 1)}}})
	}
	return toJSON(list)
}

// fingerprints tell findings apart and stay the same when lines move.
func fingerprints(findings []finding) []string {
	seen := map[string]int{}
	prints := make([]string, len(findings))
	for k, f := range findings {
		subject, _, _ := strings.Cut(f.text, ": ")
		key := strings.Join([]string{f.rule, f.pos.File, subject}, "\x00")
		seen[key]++
		sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%d", key, seen[key]))
		prints[k] = hex.EncodeToString(sum[:16])
	}
	return prints
}
