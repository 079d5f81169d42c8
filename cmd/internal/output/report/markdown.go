package report

import (
	"cmp"
	"fmt"
	"strings"

	"nines/cmd/internal/output/chart"
)

// markdown returns the document as Markdown, suitable for a pull request comment.
func (d *document) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n%s\n", escape(cmp.Or(d.title, d.file)), escape(strings.Join(d.header, " · ")))
	if d.caveat != "" {
		fmt.Fprintf(&b, "\n**%s**\n", escape(d.caveat))
	}
	for _, t := range d.blocks {
		t.blockMarkdown(&b)
	}
	return b.String()
}

// markdown writes the table to b as Markdown, with its caption above and its footnotes below.
func (t table) markdown(b *strings.Builder) {
	if t.caption != nil {
		fmt.Fprintf(b, "\n**%s**\n", escape(strings.Join(t.caption, " ")))
	}
	if len(t.rows) > 0 {
		align := t.alignment() // a letter for each column, such as l for left or r for right
		b.WriteString("\n")
		markdownRow(b, t.head, len(align))
		// The line below the headings sets the alignment, so "lr" becomes "|:--|--:|".
		b.WriteString(strings.NewReplacer("l", "|:--", "r", "|--:").Replace(align) + "|\n")
		for _, row := range t.rows {
			markdownRow(b, row, len(align))
		}
	}
	t.markdownFootnotes(b)
}

// markdownRow writes one line of a table with the given number of columns to b. Missing cells are left empty.
func markdownRow(b *strings.Builder, row []string, columns int) {
	for c := range columns {
		cell := ""
		if c < len(row) {
			cell = row[c]
		}
		fmt.Fprintf(b, "| %s ", escape(cell))
	}
	b.WriteString("|\n")
}

// markdownFootnotes writes each footnote of the table to b as a paragraph.
func (t table) markdownFootnotes(b *strings.Builder) {
	for _, line := range t.footnotes {
		fmt.Fprintf(b, "\n%s\n", escape(line))
	}
}

// emoji replaces the symbols of verdicts and changes with emoji, because Markdown has no colors.
var emoji = strings.NewReplacer("✓", "✅", "✗", "❌", "?", "❔", "+", "➕", "-", "➖")

// markdownRequirements writes a Markdown table of requirements to b. It writes nothing for an empty list.
func markdownRequirements(b *strings.Builder, list []requirementRow) {
	if len(list) > 0 {
		b.WriteString("\n|  | Requirement | Result |\n|:-:|:--|:--|\n")
	}
	for _, r := range list {
		text := "**" + escape(r.measuredValue()) + "**"
		for _, detail := range r.details() {
			text += "<br>" + escape(detail)
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", emoji.Replace(r.Mark), codeSpan(r.Text), text)
	}
}

// markdownEscaper escapes the characters that mean something in Markdown or HTML. It also puts a zero-width space after
// "@" and "#", so that "@name" and "#1" notify nobody. A backslash would not help there, because GitHub and GitLab look
// for these references after rendering.
var markdownEscaper = strings.NewReplacer(
	"&", "&amp;", "<", "&lt;", ">", `\>`, "@", "@&#8203;", "#", "#&#8203;",
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`, "~", `\~`,
)

// escape returns s on one line, escaped so that Markdown shows it literally.
func escape(s string) string {
	return markdownEscaper.Replace(chart.Clean(strings.Join(strings.Fields(s), " ")))
}

// codeSpan returns text as a Markdown code span on one line. It uses enough backticks to enclose any in the text, and
// escapes "|" so that the span can appear in a table.
func codeSpan(text string) string {
	ticks := "`"
	for strings.Contains(text, ticks) {
		ticks += "`"
	}
	text = chart.Clean(strings.Join(strings.Fields(text), " "))
	if ticks != "`" {
		text = " " + text + " " // keeps a backtick in the text apart from the delimiter; Markdown strips the spaces
	}
	return ticks + strings.ReplaceAll(text, "|", "\\|") + ticks
}

// escapeFence makes a line safe inside a fenced code block. It breaks up triple backticks with a zero-width space.
func escapeFence(line string) string {
	return strings.ReplaceAll(chart.Clean(line), "```", "`\u200b``")
}
