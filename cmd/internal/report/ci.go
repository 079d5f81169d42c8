package report

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"net/url"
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

// findings lists all there are, each once; what fails only by --strict is an error.
func (c *Checks) findings() []finding {
	var list []finding
	for _, d := range c.diagnostics(model.Warning) {
		f := finding{d.Code, model.Error, d.Pos, sentenceOf(d)}
		if d.Severity == model.Warning && !c.strict() {
			f.severity = model.Warning
		}

		if f.pos.File == "" { // forges take nothing that has no place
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

// inRepository is the path of a file from the root of its git repository, as forges want it, with slashes. What is in none, or is not
// there, keeps its name.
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

// The elements of JUnit's XML as its viewers read them, and as the schema of
// the xUnit plugin of Jenkins (version 10) has them: a suite a model, a case a
// requirement. A requirement that fails is a failure, one that is undecided
// an error. There are no times and no dates, so that the same outcome is the
// same bytes.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Name     string       `xml:"name,attr"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Skipped  int         `xml:"skipped,attr"`
		File     string      `xml:"file,attr,omitempty"`
		Cases    []junitCase `xml:"testcase"`
		Out      string      `xml:"system-out,omitempty"`
		Err      string      `xml:"system-err,omitempty"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		Failure *junitProblem `xml:"failure"`
		Error   *junitProblem `xml:"error"`
		Out     string        `xml:"system-out,omitempty"`
	}
	junitProblem struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"`
		Text    string `xml:",cdata"`
	}
)

func (c *Checks) junit() string {
	all := junitSuites{Name: "nines"}
	for i := range c.Reports {
		s := c.Reports[i].junit()
		all.Tests, all.Failures, all.Errors = all.Tests+s.Tests, all.Failures+s.Failures, all.Errors+s.Errors
		all.Suites = append(all.Suites, s)
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		panic(err) // everything here can be written
	}
	return xml.Header + string(text) + "\n"
}

func (c *Check) junit() junitSuite {
	s := junitSuite{Name: strings.Join(c.words(), ", "), Out: strings.Join(c.headline(), " · ")}
	if c.File != "-" {
		s.File = chart.Clean(c.File)
	}
	for i := range c.Requirements {
		r := &c.Requirements[i]
		one, lines := junitCase{Name: r.required(), Class: s.Name}, r.answer()
		p := &junitProblem{
			Message: strings.Join(lines, "; "),
			Text:    fmt.Sprintf("%s\n%s\n%s", chart.Clean(r.Text), strings.Join(lines, "\n"), chart.Clean(model.Pos(r.position).String())),
		}
		switch r.Status {
		case model.Fail:
			p.Type, one.Failure = "requirement", p
		case model.Undecided:
			p.Type, one.Error = "undecided", p
		default:
			one.Out = chart.Clean(r.Measured)
		}
		s.add(one)
	}
	var warnings []string
	for _, d := range c.Diagnostics {
		p := &junitProblem{Message: chart.Clean(d.Summary), Type: d.Code, Text: chart.Clean(d.Summary)}
		if d.Help != "" {
			p.Text += "\n" + chart.Clean(d.Help)
		}
		p.Text += "\n" + chart.Clean(d.Pos.String())
		switch {
		case d.Severity == model.Error:
			s.add(junitCase{Name: chart.Clean(d.Summary), Class: s.Name, Error: p})
		case d.Severity == model.Warning && c.Strict:
			s.add(junitCase{Name: d.Code + " " + chart.Clean(d.Summary), Class: s.Name, Failure: p})
		case d.Severity == model.Warning:
			warnings = append(warnings, chart.Clean(d.Pos.String())+": "+d.Code+" "+chart.Clean(d.Summary))
		}
	}
	s.Err = strings.Join(warnings, "\n")
	return s
}

func (s *junitSuite) add(c junitCase) {
	s.Cases = append(s.Cases, c)
	s.Tests++
	if c.Failure != nil {
		s.Failures++
	}
	if c.Error != nil {
		s.Errors++
	}
}

// sarif writes what code scanners show of the Static Analysis Results Interchange
// Format 2.1.0 (OASIS 2020).
func (c *Checks) sarif() string {
	findings := c.findings()
	used := slices.DeleteFunc(append(slices.Clone(c.kinds), unmetRule, undecidedRule), func(r Rule) bool {
		return !slices.ContainsFunc(findings, func(f finding) bool { return f.rule == r.ID })
	})
	log := sarifLog{Schema: "https://json.schemastore.org/sarif-2.1.0.json", Version: "2.1.0", Runs: make([]sarifRun, 1)}
	run := &log.Runs[0]
	run.Tool.Driver.Name, run.Tool.Driver.Rules, run.ColumnKind, run.Results = "nines", []sarifRule{}, "unicodeCodePoints", []sarifResult{}
	for _, r := range used {
		run.Tool.Driver.Rules = append(run.Tool.Driver.Rules, sarifRule{r.ID, sarifText{Text: r.Title}, sarifText{Text: r.Text}, sarifText{r.Text, r.Text}})
	}
	prints := fingerprints(findings)
	for k, f := range findings {
		result := sarifResult{
			RuleID: f.rule, RuleIndex: slices.IndexFunc(used, func(r Rule) bool { return r.ID == f.rule }),
			Level: f.severity.String(), Message: sarifText{Text: f.text}, Prints: map[string]string{"issue/v1": prints[k]},
		}
		if f.pos.File != "" && f.pos.File != "-" {
			result.Locations = make([]sarifLocation, 1)
			place := &result.Locations[0].Physical
			place.Artifact.URI = (&url.URL{Path: f.pos.File}).String()
			if f.pos.Line > 0 {
				place.Region = &sarifRegion{f.pos.Line, f.pos.Column, f.pos.EndLine, f.pos.EndColumn}
			}
		}
		run.Results = append(run.Results, result)
	}
	return toJSON(log)
}

// As much of SARIF as we write.
type (
	sarifLog struct {
		Schema  string     `json:"$schema"`
		Version string     `json:"version"`
		Runs    []sarifRun `json:"runs"`
	}
	sarifRun struct {
		Tool struct {
			Driver struct {
				Name  string      `json:"name"`
				Rules []sarifRule `json:"rules"`
			} `json:"driver"`
		} `json:"tool"`
		ColumnKind string        `json:"columnKind"`
		Results    []sarifResult `json:"results"`
	}
	sarifRule struct {
		ID    string    `json:"id"`
		Short sarifText `json:"shortDescription"`
		Full  sarifText `json:"fullDescription"`
		Help  sarifText `json:"help"`
	}
	sarifText struct {
		Text     string `json:"text"`
		Markdown string `json:"markdown,omitempty"`
	}
	sarifResult struct {
		RuleID    string            `json:"ruleId"`
		RuleIndex int               `json:"ruleIndex"`
		Level     string            `json:"level"`
		Message   sarifText         `json:"message"`
		Locations []sarifLocation   `json:"locations,omitempty"`
		Prints    map[string]string `json:"partialFingerprints"`
	}
	sarifLocation struct {
		Physical struct {
			Artifact struct {
				URI string `json:"uri"`
			} `json:"artifactLocation"`
			Region *sarifRegion `json:"region,omitempty"`
		} `json:"physicalLocation"`
	}
	sarifRegion struct {
		StartLine   int `json:"startLine"`
		StartColumn int `json:"startColumn,omitempty"`
		EndLine     int `json:"endLine,omitempty"`
		EndColumn   int `json:"endColumn,omitempty"`
	}
)

// github writes the workflow commands by which GitHub marks lines of a pull
// request, and what all of it comes to.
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
