package report

import (
	"fmt"
	"html"
	"strings"
)

// A markup is HTML being written. It avoids html/template, whose use of reflection makes the linker keep every method
// of the program: a fifth of its size.
type markup struct{ strings.Builder }

// A raw text is markup already.
type raw string

// put writes a format. Its strings are escaped, for the text of an element or an attribute in double quotes.
func (b *markup) put(format string, args ...any) {
	for i, arg := range args {
		if s, is := arg.(string); is {
			args[i] = html.EscapeString(s)
		}
	}
	fmt.Fprintf(b, format, args...)
}

// putIfSet writes a format with a text, unless the text is empty.
func (b *markup) putIfSet(format, text string) {
	if text != "" {
		b.put(format, text)
	}
}

// lineLink writes a link to a line of the model, if there is one.
func (b *markup) lineLink(format string, line int) {
	if line > 0 {
		b.put(format, line, line)
	}
}

func (b *markup) page(v *pageData) {
	b.put(`<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8"/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'"/>
<meta name="color-scheme" content="light dark"/>
<meta name="generator" content="nines %s"/>
<title>%s</title>
<style>
%s</style>
</head>
<body>
<header>
<h1>%s</h1>
<p class="muted">%s</p>
<ul class="cards" aria-label="the answer">
`, v.Version, v.Title, v.style(), v.Title, v.Headline)
	if v.Status != "" {
		b.put("<li class=\"%s\"><h2>requirements</h2>\n<p><strong>%s</strong></p>\n<p>%s</p></li>\n", string(v.Status), sign(v.Status), v.Summary)
	}
	for _, c := range v.Cards {
		b.put("<li><h2>%s", c.Name)
		b.putIfSet(" <small>%s</small>", c.Title)
		b.put("</h2>\n<p><strong>%s</strong> <span class=\"muted\">%s</span></p>\n", c.Figure, c.What)
		b.lines("<p>%s</p>\n", c.Lines)
		b.put("</li>\n")
	}
	b.put("</ul>\n<nav aria-label=\"sections\">\n<ul>\n")
	for _, s := range v.Sections {
		b.put("<li><a href=\"#%s\">%s</a></li>\n", s.ID, s.Title)
	}
	b.put("</ul>\n</nav>\n</header>\n<main>\n")
	for _, s := range v.Sections {
		b.put("<section id=\"%s\" aria-labelledby=\"%s-title\">\n<h2 id=\"%s-title\">%s</h2>\n", s.ID, s.ID, s.ID, s.Title)
		for i := range s.Blocks {
			b.block(&s.Blocks[i])
		}
		b.put("</section>\n")
	}
	b.put("</main>\n<footer>\n<p>Made by nines %s: <code>%s</code></p>\n</footer>\n</body>\n</html>\n", v.Version, v.Command)
}

func (b *markup) lines(format string, list []string) {
	for _, text := range list {
		b.put(format, text)
	}
}

func (b *markup) block(x *block) {
	b.putIfSet("<h3>%s</h3>\n", x.Head)
	b.lines("<p>%s</p>\n", x.Text)
	if x.Table != nil {
		b.table(x.Table)
	}
	if f := x.Figure; f != nil {
		figure, wide := "", ""
		if f.Scrolls {
			figure = ` class="scrolls" tabindex="0"`
		}
		if f.Narrow != "" {
			wide = ` class="wide"`
		}
		b.put("<figure%s>\n<div%s style=\"--width: %dpx\">%s</div>\n", raw(figure), raw(wide), f.Width, f.Wide)
		if f.Narrow != "" {
			b.put("<div class=\"narrow\">%s</div>\n", f.Narrow)
		}
		b.put("</figure>\n")
	}
	if len(x.Requirements) > 0 {
		b.requirements(x.Requirements)
	}
	if len(x.Comments) > 0 {
		b.put("<ul class=\"comments\">\n")
		for _, c := range x.Comments {
			b.put("<li class=\"%s\"><b>%s", c.Severity, c.Severity)
			b.putIfSet(" %s", c.Code)
			b.put("</b> %s", c.Text)
			b.lineLink(` <a href="#L%d">line %d</a>`, c.Line)
			b.put("</li>\n")
		}
		b.put("</ul>\n")
	}
	if len(x.Lines) > 0 {
		open := ` open=""`
		if x.Folded {
			open = ""
		}
		b.put("<details%s>\n<summary>%d lines</summary>\n<ol class=\"source\">\n", raw(open), len(x.Lines))
		for _, l := range x.Lines {
			b.put("<li id=\"L%d\"><code>%s</code></li>\n", l.Number, l.Text)
		}
		b.put("</ol>\n</details>\n")
	}
}

func (b *markup) requirements(list []requirementRow) {
	b.put(`<div class="table"><table>
<caption>What is required, and what was found</caption>
<thead><tr><th scope="col"><span class="unseen">verdict</span></th><th scope="col">REQUIRED</th><th scope="col">FOUND</th><th scope="col"><span class="unseen">where</span></th></tr></thead>
<tbody>
`)
	for _, r := range list {
		b.put(`<tr class="%s"><td class="mark">%s <span class="unseen">%s</span></td><th scope="row"><code>%s</code></th><td><strong>%s</strong>`,
			r.Status, r.Mark, r.Status, r.Text, r.Answer[0])
		b.lines(`<br/><span class="muted">%s</span>`, r.Answer[1:])
		b.put("</td><td>")
		b.lineLink(`<a href="#L%d">line %d</a>`, r.Line)
		b.put("</td></tr>\n")
	}
	b.put("</tbody>\n</table></div>\n")
}

func (b *markup) table(t *htmlTable) {
	stacks := ""
	if t.Stacks {
		stacks = " stacks"
	}
	b.put("<div class=\"table%s\"><table>\n", stacks)
	b.putIfSet("<caption>%s</caption>\n", t.Caption)
	if len(t.Head) > 0 {
		b.put("<thead><tr>")
		for _, c := range t.Head {
			b.put(`<th scope="col"`)
			b.putIfSet(` class="%s"`, c.Class)
			b.put(">%s</th>", c.Text)
		}
		b.put("</tr></thead>\n")
	}
	b.put("<tbody>\n")
	for _, row := range t.Rows {
		b.put("<tr>")
		for i := range row {
			b.cell(&row[i], i == 0)
		}
		b.put("</tr>\n")
	}
	b.put("</tbody>\n</table></div>\n")
	b.lines("<p class=\"muted\">%s</p>\n", t.After)
}

// cell writes one of a table; the first names its row.
func (b *markup) cell(c *cell, first bool) {
	switch {
	case c.Wide:
		b.put(`<th class="group" colspan="99" scope="rowgroup">%s</th>`, c.Text)
		return
	case c.Bar != 0:
		b.put(`<td class="bar"><span style="width: %v%%"></span></td>`, c.Bar)
		return
	}
	element := raw("td")
	if first {
		element = "th"
		b.put(`<th scope="row"`)
	} else {
		b.put("<td")
	}
	b.putIfSet(` class="%s"`, c.Class)
	if !first {
		b.putIfSet(` data-head="%s"`, c.Head)
	}
	b.put(">")
	switch {
	case c.Line > 0:
		b.put(`<a href="#L%d">%s</a>`, c.Line, c.Text)
	case c.Class == "code":
		b.put("<code>%s</code>", c.Text)
	default:
		b.put("%s", c.Text)
	}
	b.put("</%s>", element)
}
