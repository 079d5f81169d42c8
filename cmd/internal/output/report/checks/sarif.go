package checks

import (
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/cmd/internal/output/report"
	"nines/model"
)

// SARIF writes the findings for code scanners, in the Static Analysis Results Interchange Format 2.1.0 (OASIS 2020).
func (c *Checks) SARIF() string {
	findings := c.findings()
	// Describe only the rules that have findings.
	rules := []sarifRule{}
	for _, r := range slices.Concat(c.Rules, []Rule{unmetRule, undecidedRule}) {
		if slices.ContainsFunc(findings, func(f finding) bool { return f.rule == r.ID }) {
			rules = append(rules, sarifRule{
				ID:    r.ID,
				Short: sarifText{Text: sarifString(r.Title)},
				Full:  sarifText{Text: sarifDescription(r.Text)},
				Help:  sarifText{Text: sarifString(r.Text), Markdown: sarifString(r.Text)},
			})
		}
	}
	run := sarifRun{ColumnKind: "unicodeCodePoints", Results: []sarifResult{}}
	run.Tool.Driver.Name = "nines"
	run.Tool.Driver.Rules = rules
	prints := fingerprints(findings) // identifiers by which a scanner recognizes a finding after lines have moved
	for k, f := range findings {
		run.Results = append(run.Results, sarifResult{
			RuleID:    f.rule,
			RuleIndex: slices.IndexFunc(rules, func(r sarifRule) bool { return r.ID == f.rule }),
			Level:     f.severity.String(),
			Message:   sarifText{Text: sarifString(f.text)},
			Locations: sarifLocations(f.pos),
			Prints:    map[string]string{"issue/v1": prints[k], gitHubFingerprint: prints[k]},
		})
	}
	return report.ToJSON(sarifLog{
		Schema:  "https://json.schemastore.org/sarif-2.1.0.json",
		Version: "2.1.0",
		Runs:    []sarifRun{run},
	})
}

// gitHubFingerprint names the only fingerprint that GitHub code scanning reads.
const gitHubFingerprint = "primaryLocationLineHash"

// sarifString doubles the braces in a message, because SARIF uses single ones for placeholders (section 3.11.5).
func sarifString(text string) string {
	return strings.NewReplacer("{", "{{", "}", "}}").Replace(text)
}

// maxDescription is the number of characters that GitHub code scanning accepts in the description of a rule.
const maxDescription = 1024

// sarifDescription returns as many whole paragraphs of the text of a rule as GitHub accepts. The rule's help has them all.
func sarifDescription(text string) string {
	text = sarifString(text)
	for utf8.RuneCountInString(text) > maxDescription {
		end := strings.LastIndex(text, "\n\n")
		if end < 0 {
			end = max(strings.LastIndex(text, " "), 0)
		}
		text = text[:end]
	}
	return text
}

// sarifLocations returns a list with the SARIF location of pos, or nil if pos is not in a file.
func sarifLocations(pos model.Pos) []sarifLocation {
	if pos.File == "" || pos.File == "-" { // "-" is standard input
		return nil
	}
	var location sarifLocation
	location.Physical.Artifact.URI = (&url.URL{Path: pos.File}).String()
	if pos.Line > 0 {
		location.Physical.Region = &sarifRegion{
			StartLine:   pos.Line,
			StartColumn: pos.Column,
			EndLine:     pos.EndLine,
			EndColumn:   pos.EndColumn,
		}
	}
	return []sarifLocation{location}
}

// The subset of SARIF that is written.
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
