package report

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/output/chart"
	"nines/model"
)

// text returns the diff for a terminal: a headline that sums up the change, the edited statements, their effect, and
// the requirements.
func (d *Diff) text(style Style) string {
	var b strings.Builder
	style.paragraph(&b, "", d.versionsLine(), style.title)
	lines, overall := d.headline(style.width)
	color := map[trend]lipgloss.Style{neutral: style.dim, better: style.success, worse: style.failure}[overall]
	for _, line := range lines {
		style.paragraph(&b, "", line, color)
	}
	d.writeChanges(&b, style)
	blocks := append(d.effectBlocks(d.effects(), style.width), d.singlePointsBlock())
	if d.Complete || d.New.FaultTree { // Complete is set by --all
		blocks = append(blocks, d.combinationsTable())
	}
	requirements := d.requirementBlocks(style.width - len(margin))
	for _, t := range slices.Concat(blocks, requirements, []table{d.noteBlock(), d.nextStep()}) {
		t.blockText(&b, style)
	}
	if len(d.Failed) > 0 {
		b.WriteString("\n")
	}
	for _, condition := range d.Failed {
		style.paragraph(&b, "", failedText(condition), style.failure)
	}
	return b.String()
}

// versionsLine returns the line that says which versions are compared. For a new model, it names only that model.
func (d *Diff) versionsLine() string {
	after := strings.Join(d.New.inputPhrases(), ", ")
	if d.Old.File == "" {
		return after
	}
	before := Input{File: d.Old.File, Scenario: d.Old.Scenario} // the params are shown only for the new version
	return strings.Join(before.inputPhrases(), ", ") + " → " + after
}

// failedText returns the line that reports a true condition of --fail-if.
func failedText(condition string) string { return "Failed on --fail-if: " + chart.Clean(condition) }

// noteBlock returns a block with d.Note, or an empty block if there is no note. The note is about a saved result that
// comes from an earlier version of nines.
func (d *Diff) noteBlock() table {
	if d.Note == "" {
		return table{}
	}
	note := model.Diagnostic{
		Severity: model.Note,
		Code:     version1Code,
		Summary:  d.Note,
		Help:     "Run `nines diff` again to update the result.",
	}
	return notesBlock([]model.Diagnostic{note})
}

// nextStep suggests --fail-if when a requirement is newly missed, missed by more, or new and not met. It returns an
// empty block if there is no such requirement, or if --fail-if was already given.
func (d *Diff) nextStep() table {
	v := d.verdictChanges()
	switch {
	case len(d.Conditions) > 0 || len(d.Failed) > 0:
		return table{}
	case len(v.addedUnmet) > 0:
		return nextBlock("add --fail-if 'requirement fails' to make this fail in CI.")
	case len(v.missed) > 0:
		return nextBlock("add --fail-if 'requirement breaks' to make this fail in CI.")
	case len(v.missedByMore) > 0:
		return nextBlock("add --fail-if 'requirement worsens' to make this fail in CI.")
	}
	return table{}
}

// heading returns the keyword and name of a changed statement, such as "service shop".
func (c Change) heading() string { return chart.Clean(strings.TrimSpace(c.Kind + " " + c.Name)) }

// writeChanges shows the statements that were added or removed, and the lines that differ in those that were edited.
func (d *Diff) writeChanges(b *strings.Builder, style Style) {
	if len(d.Changes) > 0 {
		b.WriteString("\n")
	}
	for _, c := range d.Changes {
		indent := " "
		if c.How == howChanged {
			style.signedLine(b, indent, "~", c.heading())
			indent = "     "
		}
		for _, line := range c.Lines {
			sign, text := line[:1], line[2:] // each line starts with "+ " or "- "
			style.signedLine(b, indent, sign, text)
		}
	}
}

// signedLine writes one line of a diff to b: the indent, the sign ("+", "-" or "~") in its color, and the text.
// A long text continues on further lines.
func (s Style) signedLine(b *strings.Builder, indent, sign, text string) {
	const continuation = "    "
	lines := wrap(chart.Clean(text), s.width-len(indent)-len(sign)-1)
	if len(lines) > 1 { // wrap again, to leave room for the deeper indent of the later lines
		lines = wrap(chart.Clean(text), s.width-len(indent)-len(continuation))
	}
	colors := map[string]lipgloss.Style{"+": s.success, "-": s.failure, "~": s.warning}
	lead := colors[sign].Render(sign) + " "
	for _, line := range lines {
		fmt.Fprintf(b, "%s%s%s\n", indent, lead, line)
		lead = continuation
	}
}

// markdown returns the diff as a comment for a pull request. It has the same headline and main blocks as the output for
// a terminal. The edited statements, the other measures and the cut sets are in collapsed sections.
func (d *Diff) markdown() string {
	var b strings.Builder
	lines, overall := d.headline(math.MaxInt) // Markdown has no limit on the width
	icon := map[trend]string{neutral: "➖", better: "📈", worse: "📉"}[overall]
	fmt.Fprintf(&b, "### %s %s\n", icon, escape(lines[0]))
	for _, line := range lines[1:] {
		fmt.Fprintf(&b, "\n**%s**\n", escape(line))
	}
	fmt.Fprintf(&b, "\n%s\n", escape(d.versionsLine()))
	for _, condition := range d.Failed {
		fmt.Fprintf(&b, "\n**%s**\n", escape(failedText(condition)))
	}
	for _, condition := range d.Undecided {
		fmt.Fprintf(&b, "\n**%s**\n", escape("Cannot decide --fail-if: "+chart.Clean(condition)))
	}
	e := d.effects()
	blocks := append(d.effectBlocks(e, math.MaxInt), d.singlePointsBlock())
	for _, t := range slices.Concat(blocks, d.requirementBlocks(math.MaxInt), []table{d.noteBlock()}) {
		t.blockMarkdown(&b)
	}
	d.markdownChanges(&b)
	for _, t := range []table{d.otherMeasures(e), d.combinationsTable()} {
		if t.caption == nil {
			continue
		}
		fmt.Fprintf(&b, "\n<details><summary>%s</summary>\n", escape(strings.Join(t.caption, " ")))
		t.caption = nil
		t.markdown(&b)
		b.WriteString("\n</details>\n")
	}
	return b.String()
}

// markdownChanges writes the edited statements to b as a collapsed diff. It writes nothing if there are none.
func (d *Diff) markdownChanges(b *strings.Builder) {
	if len(d.Changes) == 0 {
		return
	}
	b.WriteString("\n<details><summary>Changes to the model</summary>\n\n```diff\n")
	for _, c := range d.Changes {
		if c.How == howChanged {
			fmt.Fprintf(b, "@@ %s @@\n", escapeFence(c.heading()))
		}
		for _, line := range c.Lines {
			fmt.Fprintln(b, escapeFence(line))
		}
	}
	b.WriteString("```\n\n</details>\n")
}
