package dsl

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"nines/dsl/internal/nodes"
	"nines/dsl/internal/operations"
	"nines/dsl/internal/rewrite"
)

// A Code documents one kind of diagnostic.
type Code struct {
	ID    string // "E021", "N201", "W103"
	Title string // one line
	Text  string // what it means and what to do, as Markdown that fits 80 columns
}

// codesFile has one section for each code, headed "## ID Title". It is also the source of the manual's index of codes.
//
//go:embed codes.md
var codesFile string

// codes returns the parsed sections of codesFile.
var codes = sync.OnceValue(func() []Code {
	var list []Code
	for _, section := range strings.Split(codesFile, "\n## ")[1:] { // [1:] skips the text before the first section
		head, text, _ := strings.Cut(section, "\n")
		id, title, _ := strings.Cut(head, " ")
		list = append(list, Code{ID: id, Title: title, Text: indentCodeBlocks(strings.TrimSpace(text))})
	}
	return list
})

// indentCodeBlocks turns fenced code blocks into indented ones, which read well both in a terminal and as Markdown.
func indentCodeBlocks(markdown string) string {
	var lines []string
	inBlock := false
	for line := range strings.SplitSeq(markdown, "\n") {
		switch {
		case strings.HasPrefix(line, "```"):
			inBlock = !inBlock
		case inBlock && line != "":
			lines = append(lines, "    "+line)
		default:
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// The explanations of retiredCodes.
const (
	nowW141     = "nines now reports this as warning W141. An `ignore` comment with the old code\nstill works."
	nowQuestion = "Only earlier versions print this warning. The import now asks a question."
)

// retiredCodes are no longer reported or listed, but users can still find them in their models and saved results.
var retiredCodes = []Code{
	{ID: "N238", Title: "A plan does not aim for a share of good windows", Text: "Without `--to`, a plan covers all requirements."},
	{ID: "N331", Title: "Monthly maintenance is rounded to whole weeks", Text: "It now happens twelve times in 52 weeks."},
	{ID: "N341", Title: "Other callers see a pool's view of its members", Text: "They no longer do, unless note N342 says so."},
	{ID: "N344", Title: "Trial requests during a wait for repair are not counted", Text: "nines now counts them."},
	{ID: "W128", Title: "`capacity` without `demand`", Text: nowW141},
	{ID: "W129", Title: "`demand` without `capacity`", Text: nowW141},
	{ID: "W139", Title: "Latency has no effect without a timeout", Text: nowW141},
	{ID: "W153", Title: "Open-PSA: unit is ignored", Text: "nines now converts the unit, or reports error E103."},
	{ID: "W163", Title: "Import: unknown custom resource", Text: nowQuestion},
	{ID: "W164", Title: "Import: manifests may not show all dependencies", Text: nowQuestion},
	{ID: "W165", Title: "Import: Compose variables or files are missing", Text: nowQuestion},
	{ID: "W166", Title: "Import: services have no known calls", Text: nowQuestion},
	{ID: "W171", Title: "`priority` has no effect", Text: nowW141},
	{ID: "W191", Title: "Import: the Terraform files leave something open", Text: nowQuestion},
	{ID: "W193", Title: "Import: no service calls a database", Text: nowQuestion},
	{ID: "W198", Title: "The ends of the request counts are ignored", Text: "nines now uses the ends."},
}

// Codes returns the documentation of every diagnostic code that Load and the engines can report.
func Codes() []Code { return slices.Clone(codes()) }

// Explain returns the documentation of the diagnostic code id, such as "E021", or nil if there is no such code.
// It also knows the codes that only earlier versions report.
func Explain(id string) *Code {
	for _, c := range slices.Concat(codes(), retiredCodes) {
		if c.ID == id {
			return &c
		}
	}
	return nil
}

// Copies is the diagnostic code of the note that lists which dependencies were copied and which are shared.
const Copies = rewrite.CopiesCode

// SeparateRepairs is the code of a note. It tells the user that after a common cause, each replica is repaired
// separately.
const SeparateRepairs = operations.SeparateRepairsCode

// RetryStorm is the code of the note on a capacity that fits its usual load, but not the retries of callers that time
// out. To learn whether a change would bring that risk, load the changed model and look for this code.
const RetryStorm = nodes.RetryStormCode
