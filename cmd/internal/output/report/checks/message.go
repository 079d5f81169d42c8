package checks

import (
	"strings"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
)

// verdictSentence returns the requirement with its verdict and its message, as in "shop.mttf >= 1y is missed: ...". It
// names the scenario after the verdict, unless that is "".
func verdictSentence(r *report.Requirement, scenario string) string {
	text := r.DisplayText() + " is " + verdict.StatusWord(r.Status)
	if scenario != "" {
		text += " in scenario " + safe.Text(scenario)
	}
	return text + ": " + messageOf(r)
}

// messageOf joins the measured value, the details and the assumptions of the fix into sentences on one line, for
// formats that have a single message.
func messageOf(r *report.Requirement) string {
	lines := valueAndDetails(r)
	if assumptions := report.FixAssumptions(r); assumptions != "" {
		lines = append(lines, assumptions)
	}
	// Capitalize every sentence but the first, which may follow a colon.
	for i := 1; i < len(lines); i++ {
		lines[i] = summary.UpperFirst(lines[i])
	}
	for i := range lines {
		lines[i] = strings.TrimSuffix(lines[i], ".") + "."
	}
	return strings.Join(lines, " ")
}

// valueAndDetails returns the lines to print beside the requirement: its measured value, and then its details. The
// lines are safe to display.
func valueAndDetails(r *report.Requirement) []string {
	return append([]string{safe.Text(r.Measured)}, r.CleanDetails()...)
}
