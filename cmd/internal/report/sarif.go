package report

import (
	"net/url"
	"slices"
)

// sarif writes the findings for code scanners, in the Static Analysis Results Interchange Format 2.1.0 (OASIS 2020).
func (c *Checks) sarif() string {
	findings := c.findings()
	used := slices.DeleteFunc(append(slices.Clone(c.rules), unmetRule, undecidedRule), func(r Rule) bool {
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
