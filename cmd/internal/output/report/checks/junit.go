package checks

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// The elements of JUnit XML, as in version 10 of the schema of the Jenkins xUnit plugin. Each model is a suite, and
// each requirement is a test case. A missed requirement is a failure, and an undecided one is an error. Times and dates
// are left out, so the same result always gives the same bytes.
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

// JUnit returns the result of the check as a JUnit XML document.
func (c *Checks) JUnit() string {
	all := junitSuites{Name: "nines"}
	seen := map[[2]string]int{}
	for i := range c.Reports {
		s := c.Reports[i].junitSuite()
		s.numberRepeats(seen)
		all.Tests += s.Tests
		all.Failures += s.Failures
		all.Errors += s.Errors
		all.Suites = append(all.Suites, s)
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		panic(err) // these types can always be encoded
	}
	return xml.Header + strings.Map(xmlCharacter, string(text)) + "\n"
}

// xmlCharacter replaces a character that XML 1.0 forbids (section 2.2). Package xml does not do that in CDATA.
func xmlCharacter(r rune) rune {
	if r < ' ' && r != '\t' && r != '\n' && r != '\r' || r == 0xFFFE || r == 0xFFFF {
		return unicode.ReplacementChar
	}
	return r
}

// junitSuite returns the test suite for one model. It has a test case for each requirement, and one for each error in
// the model. With --strict, each warning is a failed test case. Otherwise the warnings go to the suite's system-err.
func (c *Check) junitSuite() junitSuite {
	s := junitSuite{Name: strings.Join(c.InputPhrases(), ", "), Out: strings.Join(c.headerPhrases(), " · ")}
	if c.File != "-" { // "-" is the standard input
		s.File = safe.Text(c.File)
	}
	uses := map[string]int{}
	for i := range c.Requirements {
		uses[c.Requirements[i].DisplayText()]++
	}
	for i := range c.Requirements {
		r := &c.Requirements[i]
		test := newJUnitCase(r, s.Name)
		if uses[test.Name] > 1 && r.SLO != "" {
			test.Name += " (" + safe.Text(r.SLO) + ")"
		}
		s.add(test)
	}
	var warnings []string
	for _, d := range c.Diagnostics {
		p := &junitProblem{Message: safe.Text(d.Summary), Type: d.Code, Text: safe.Text(d.Summary)}
		if d.Help != "" {
			p.Text += "\n" + safe.Text(d.Help)
		}
		p.Text += "\n" + safe.Text(d.Pos.String())
		switch {
		case d.Severity == model.Error:
			s.add(junitCase{Name: safe.Text(d.Summary), Class: s.Name, Error: p})
		case d.Severity == model.Warning && c.Strict:
			s.add(junitCase{Name: d.Code + " " + safe.Text(d.Summary), Class: s.Name, Failure: p})
		case d.Severity == model.Warning:
			warnings = append(warnings, safe.Text(d.Pos.String())+": "+d.Code+" "+safe.Text(d.Summary))
		}
	}
	s.Err = strings.Join(warnings, "\n")
	return s
}

// newJUnitCase returns the test case for a requirement in the given suite.
// A missed requirement is a failure, and an undecided one is an error. A met one passes, with its value as the output.
func newJUnitCase(r *report.Requirement, suite string) junitCase {
	test := junitCase{Name: r.DisplayText(), Class: suite}
	// The text has the statement, the measured value with its details, and the position in the model.
	lines := slices.Concat([]string{safe.Text(r.Text)}, valueAndDetails(r))
	lines = append(lines, safe.Text(model.Pos(r.Position).String()))
	problem := &junitProblem{Message: messageOf(r), Text: strings.Join(lines, "\n")}
	switch r.Status {
	case model.Fail:
		problem.Type = "requirement"
		test.Failure = problem
	case model.Undecided:
		problem.Type = "undecided"
		test.Error = problem
	default:
		test.Out = safe.Text(r.Measured)
	}
	return test
}

// numberRepeats adds a number to the name of each case that is already in seen, which counts the cases by class and
// name. Of the tests with one name, GitLab shows only the first.
func (s *junitSuite) numberRepeats(seen map[[2]string]int) {
	for i, c := range s.Cases {
		key := [2]string{c.Class, c.Name}
		seen[key]++
		if seen[key] > 1 {
			s.Cases[i].Name += fmt.Sprintf(" #%d", seen[key])
		}
	}
}

// add appends a test case to the suite and updates its counts.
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
