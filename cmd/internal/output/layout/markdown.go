package layout

import (
	"cmp"
	"fmt"
	"strings"

	"nines/cmd/internal/words/safe"
)

// Markdown returns the document as Markdown, suitable for a pull request comment.
func (d *Document) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n%s\n", EscapeMarkdown(cmp.Or(d.Title, d.File)), EscapeMarkdown(strings.Join(d.Header, " · ")))
	if d.Caveat != "" {
		fmt.Fprintf(&b, "\n**%s**\n", EscapeMarkdown(d.Caveat))
	}
	for _, t := range d.Blocks {
		t.WriteMarkdown(&b)
	}
	return b.String()
}

// WriteMarkdown writes a block of any kind as Markdown. It leaves out the next step.
func (t Block) WriteMarkdown(b *strings.Builder) {
	switch t.Kind {
	case ListKind:
		fmt.Fprintf(b, "\n**%s**\n", EscapeMarkdown(strings.Join(t.Caption, " ")))
		for _, row := range t.Rows {
			label, phrases := row[0], row[1:]
			if label != "" { // a row without a label continues the item above
				fmt.Fprintf(b, "\n- %s:", EscapeMarkdown(label))
			}
			fmt.Fprintf(b, " %s", EscapeMarkdown(strings.Join(phrases, " ")))
		}
		b.WriteString("\n")
		for _, text := range t.Footnotes {
			fmt.Fprintf(b, "\n%s\n", EscapeMarkdown(text))
		}
	case VerdictsKind:
		fmt.Fprintf(b, "\n**%s**\n", EscapeMarkdown(strings.Join(t.Caption, " ")))
		WriteMarkdownRequirements(b, t.Verdicts)
		t.markdownFootnotes(b)
	case NotesKind:
		b.WriteString("\n")
		for _, note := range t.Notes {
			fmt.Fprintf(b, "- %s\n", EscapeMarkdown(noteLead(note)+" "+note.Summary+" "+note.Help))
		}
		t.markdownFootnotes(b)
	case NextKind: // a reader of Markdown is not at a command line
	case CommandKind:
		fmt.Fprintf(b, "\nNext: %s\n", CodeSpan(t.Command))
	default:
		t.markdown(b)
	}
}

// markdown writes the table to b as Markdown, with its caption above and its footnotes below.
func (t Block) markdown(b *strings.Builder) {
	if t.Caption != nil {
		fmt.Fprintf(b, "\n**%s**\n", EscapeMarkdown(strings.Join(t.Caption, " ")))
	}
	if len(t.Rows) > 0 {
		align := t.Alignment() // a letter for each column, such as l for left or r for right
		b.WriteString("\n")
		markdownRow(b, t.Head, len(align))
		// The line below the headings sets the alignment, so "lr" becomes "|:--|--:|".
		b.WriteString(strings.NewReplacer("l", "|:--", "r", "|--:").Replace(align) + "|\n")
		for _, row := range t.Rows {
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
		fmt.Fprintf(b, "| %s ", EscapeMarkdown(cell))
	}
	b.WriteString("|\n")
}

// markdownFootnotes writes each footnote of the table to b as a paragraph.
func (t Block) markdownFootnotes(b *strings.Builder) {
	for _, line := range t.Footnotes {
		fmt.Fprintf(b, "\n%s\n", EscapeMarkdown(line))
	}
}

// Emoji returns the emoji for the symbol before a requirement, because Markdown has no colors.
func Emoji(sign string, atRisk bool) string {
	if atRisk && sign == "✓" {
		return "⚠️"
	}
	return map[string]string{"✓": "✅", "✗": "❌", "?": "❔", "+": "➕", "-": "➖"}[sign]
}

// WriteMarkdownRequirements writes a Markdown table of requirements to b. It writes nothing for an empty list.
func WriteMarkdownRequirements(b *strings.Builder, list []RequirementRow) {
	if len(list) > 0 {
		b.WriteString("\n|  | Requirement | Result |\n|:-:|:--|:--|\n")
	}
	for _, r := range list {
		text := "**" + EscapeMarkdown(r.MeasuredValue()) + "**"
		for _, detail := range r.Details() {
			text += "<br>" + EscapeMarkdown(detail)
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", Emoji(r.Mark, r.AtRisk), CodeSpan(r.Text), text)
	}
}

// markdownEscaper escapes the characters that mean something in Markdown or HTML. It also puts a zero-width space after
// "@" and "#", so that "@name" and "#1" notify nobody. A backslash would not help there, because GitHub and GitLab look
// for these references after rendering.
var markdownEscaper = strings.NewReplacer(
	"&", "&amp;", "<", "&lt;", ">", `\>`, "@", "@&#8203;", "#", "#&#8203;",
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`, "~", `\~`,
)

// EscapeMarkdown returns s on one line, escaped so that Markdown shows it literally.
func EscapeMarkdown(s string) string {
	return markdownEscaper.Replace(safe.Text(strings.Join(strings.Fields(s), " ")))
}

// CodeSpan returns text as a Markdown code span on one line. It uses enough backticks to enclose any in the text, and
// escapes "|" so that the span can appear in a table.
func CodeSpan(text string) string {
	ticks := "`"
	for strings.Contains(text, ticks) {
		ticks += "`"
	}
	text = safe.Text(strings.Join(strings.Fields(text), " "))
	if ticks != "`" {
		text = " " + text + " " // keeps a backtick in the text apart from the delimiter; Markdown strips the spaces
	}
	return ticks + strings.ReplaceAll(text, "|", "\\|") + ticks
}

// EscapeFence makes a line safe inside a fenced code block. It breaks up triple backticks with a zero-width space.
func EscapeFence(line string) string {
	return strings.ReplaceAll(safe.Text(line), "```", "`\u200b``")
}
