package report

import (
	"cmp"
	"fmt"
	"strings"

	"nines/cmd/internal/chart"
)

// markdown writes a document fit for a pull request.
func (d *document) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n%s\n", escape(cmp.Or(d.title, d.file)), escape(strings.Join(d.about, " · ")))
	if d.caveat != "" {
		fmt.Fprintf(&b, "\n**%s**\n", escape(d.caveat))
	}
	for _, t := range d.tables {
		t.blockMarkdown(&b)
	}
	return b.String()
}

func (t table) markdown(b *strings.Builder) {
	if t.caption != nil {
		fmt.Fprintf(b, "\n**%s**\n", escape(strings.Join(t.caption, " ")))
	}
	if len(t.rows) > 0 {
		align := t.aligned()
		write := func(row []string) {
			for c := range align {
				cell := ""
				if c < len(row) {
					cell = row[c]
				}
				fmt.Fprintf(b, "| %s ", escape(cell))
			}
			b.WriteString("|\n")
		}
		b.WriteString("\n")
		write(t.head)
		b.WriteString(strings.NewReplacer("l", "|:--", "r", "|--:").Replace(align) + "|\n")
		for _, row := range t.rows {
			write(row)
		}
	}
	for _, line := range t.after {
		fmt.Fprintf(b, "\n%s\n", escape(line))
	}
}

// emoji are the signs of changes and requirements where there is no colour.
var emoji = strings.NewReplacer("✓", "✅", "✗", "❌", "?", "❔", "+", "➕", "-", "➖")

func markdownRequirements(b *strings.Builder, last string, list []requirementRow) {
	if len(list) > 0 {
		fmt.Fprintf(b, "\n|  | Requirement | %s |\n|:-:|:--|:--|\n", last)
	}
	for _, r := range list {
		text := "**" + escape(r.Answer[0]) + "**"
		for _, more := range r.Answer[1:] {
			text += "<br>" + escape(more)
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", emoji.Replace(r.Mark), code(r.Text), text)
	}
}

// markdownEscaper escapes the characters that mean something in Markdown or HTML. GitHub and GitLab look for @name and
// #1 after rendering, when backslashes are gone, so a zero-width space keeps them from notifying people.
var markdownEscaper = strings.NewReplacer(
	"&", "&amp;", "<", "&lt;", ">", `\>`, "@", "@&#8203;", "#", "#&#8203;",
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`, "~", `\~`,
)

// escape writes text as it is, on one line.
func escape(s string) string {
	return markdownEscaper.Replace(chart.Clean(strings.Join(strings.Fields(s), " ")))
}

// code writes text between backticks, as many as it takes, on one line; a bar would
// end the cell of a table.
func code(text string) string {
	ticks := "`"
	for strings.Contains(text, ticks) {
		ticks += "`"
	}
	if text = chart.Clean(strings.Join(strings.Fields(text), " ")); ticks != "`" {
		text = " " + text + " " // which Markdown takes away, or a backtick at an end would join them
	}
	return ticks + strings.ReplaceAll(text, "|", "\\|") + ticks
}

// fenced makes a line safe between fences of backticks.
func fenced(line string) string { return strings.ReplaceAll(chart.Clean(line), "```", "`\u200b``") }
