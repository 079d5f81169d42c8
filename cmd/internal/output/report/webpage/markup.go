package webpage

import (
	"fmt"
	"html"
	"slices"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A markup builds an HTML page. It does not use html/template, because that package calls methods by reflection. The
// linker would then have to keep every method, which makes the program a fifth larger.
type markup struct {
	strings.Builder
	sourceLines int // the number of lines of the model that the page shows, and that links can point to

	placeText func(model.Pos) string // see report.Report.PlaceText
}

// A raw string is HTML that is not escaped again.
type raw string

// put appends formatted HTML, like fmt.Fprintf. It escapes arguments of type string, which makes them safe in text and
// in double-quoted attributes.
func (b *markup) put(format string, args ...any) {
	for i, arg := range args {
		if s, ok := arg.(string); ok {
			args[i] = html.EscapeString(s)
		}
	}
	fmt.Fprintf(b, format, args...)
}

// putIfSet calls put with text as the only argument, unless text is empty.
func (b *markup) putIfSet(format, text string) {
	if text != "" {
		b.put(format, text)
	}
}

// withCode escapes a message for HTML, and turns text in backticks into code elements.
func withCode(message string) raw {
	pieces := strings.Split(html.EscapeString(message), "`")
	if len(pieces)%2 == 0 { // a backtick has no partner
		return raw(strings.Join(pieces, "`"))
	}
	for i := 1; i < len(pieces); i += 2 { // the odd pieces were between backticks
		pieces[i] = "<code>" + pieces[i] + "</code>"
	}
	return raw(strings.Join(pieces, ""))
}

// lineLink links to a line of the model, if the page shows that line.
func (b *markup) lineLink(line int) {
	if 0 < line && line <= b.sourceLines {
		b.put(`<a href="#L%d">line %d</a>`, line, line)
	}
}

// page appends the whole HTML document: the head, the summary, the navigation, the sections and the footer.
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
`, v.Version, v.Title, v.style(), v.Title)
	b.put("<p class=\"muted\">%s</p>\n", v.Subtitle)
	b.firstScreen(&v.Summary)
	b.put("</header>\n<nav aria-label=\"Sections\">\n<ul>\n")
	for _, s := range v.Sections {
		b.put("<li><a href=\"#%s\">%s</a></li>\n", s.ID, s.Title)
	}
	b.put("</ul>\n</nav>\n<main>\n")
	for _, s := range v.Sections {
		b.put("<section id=\"%s\" aria-labelledby=\"%s-title\">\n", s.ID, s.ID)
		b.put("<h2 id=\"%s-title\">%s</h2>\n", s.ID, s.Title)
		b.placeText = s.placeText
		b.blocks(s.Blocks)
		b.put("</section>\n")
	}
	b.put("</main>\n<footer>\n<p>Created by nines %s with <code>%s</code></p>\n", v.Version, v.Command)
	b.put("</footer>\n</body>\n</html>\n")
}

// firstScreen appends the summary at the top of the page: the conclusion, tiles, warnings, facts, panels and a
// footnote.
func (b *markup) firstScreen(s *firstScreen) {
	if c := s.Conclusion; c != nil {
		b.put("<div class=\"conclusion %s\">\n<p><strong>%s</strong> %s</p>\n",
			c.Class, c.Verdict, keepPercent(c.Reason))
		b.putIfSet("<p>%s</p>\n", c.Others)
		if c.Action != "" {
			b.put("<p><b>%s</b> %s</p>\n", c.ActionLabel, withCode(keepPercent(c.Action)))
		}
		b.put("</div>\n")
	}
	if s.Comparison != nil {
		b.blocks(s.Comparison)
	} else {
		b.tiles(s.Tiles)
	}
	for _, d := range s.Caveat.Diagnostics {
		b.put("<p class=\"caution\"><b>%s.</b> %s</p>\n", summary.UpperFirst(s.Caveat.Label), withCode(safe.Text(d.Summary)))
	}
	var facts []fact
	for _, line := range s.Facts {
		facts = append(facts, newFact(line))
	}
	b.facts(facts)
	if len(s.Panels) > 0 {
		b.put("<div class=\"panels\">\n")
		for i := range s.Panels {
			b.put("<div>\n")
			b.block(&s.Panels[i])
			b.put("</div>\n")
		}
		b.put("</div>\n")
	}
	b.put("<p class=\"muted\">%s</p>\n", s.Footnote)
}

// tiles appends the list of key numbers.
func (b *markup) tiles(list []tile) {
	const longValue = 12 // letters that fit into a tile at the full size
	class := "tiles"
	if slices.ContainsFunc(list, func(t tile) bool { return layout.Width(t.Value) > longValue }) {
		class = "tiles long"
	}
	b.put("<ul class=\"%s\" aria-label=\"Key numbers\">\n", class)
	for _, t := range list {
		b.put("<li")
		b.putIfSet(` class="%s"`, t.Class)
		b.put("><strong>%s</strong> <span>%s</span>", t.Value, t.Label)
		b.putIfSet(" <small>%s</small>", safe.Text(t.Detail))
		b.put("</li>\n")
	}
	b.put("</ul>\n")
}

// blocks appends the HTML for each block in list.
func (b *markup) blocks(list []block) {
	for i := range list {
		b.block(&list[i])
	}
}

// block appends the HTML for every field of x that is set: its heading, paragraphs, facts, table, figure,
// requirements, notes, source lines and collapsed blocks.
func (b *markup) block(x *block) {
	b.putIfSet("<h3>%s</h3>\n", x.Head)
	for _, text := range x.Text {
		b.put("<p>%s</p>\n", withCode(text))
	}
	b.facts(x.Facts)
	if x.Table != nil {
		b.table(x.Table)
	}
	if x.Figure != nil {
		b.figure(x.Figure)
	}
	if len(x.Requirements) > 0 {
		b.requirements(x.Requirements)
	}
	if len(x.Notes) > 0 {
		b.notes(x.Notes)
	}
	if len(x.Source) > 0 {
		b.put("<ol class=\"source\">\n")
		for _, l := range x.Source {
			b.put("<li id=\"L%d\"><code>%s</code></li>\n", l.Number, l.Text)
		}
		b.put("</ol>\n")
	}
	if x.Fold != nil {
		b.put("<details>\n<summary>%s</summary>\n", x.Fold.Title)
		b.blocks(x.Fold.Blocks)
		b.put("</details>\n")
	}
}

// facts appends a definition list, or nothing if list is empty.
func (b *markup) facts(list []fact) {
	if len(list) == 0 {
		return
	}
	b.put("<dl>\n")
	for _, f := range list {
		b.put("<dt>%s</dt><dd>%s", f.Label, withCode(f.Text))
		b.putIfSet(` <span class="muted">%s</span>`, f.Definition)
		b.put("</dd>\n")
	}
	b.put("</dl>\n")
}

// figure appends a figure element with a picture, and with its versions for phones and for paper if it has them.
func (b *markup) figure(f *figureBlock) {
	var scrolls, wide, printed raw // optional attributes
	if f.Turned {
		printed = ` data-paper="landscape"`
	}
	if f.Scrolls {
		scrolls = ` class="scrolls" tabindex="0"`
	}
	if f.Narrow != "" {
		wide = ` class="wide"`
	}
	b.put("<figure%s%s>\n<div%s style=\"--width: %dpx\">%s</div>\n", scrolls, printed, wide, f.Width, f.Wide)
	switch {
	case f.NarrowFold != "":
		b.put("<details class=\"narrow\">\n<summary>%s</summary>\n%s</details>\n", f.NarrowFold, f.Narrow)
	case f.Narrow != "":
		b.put("<div class=\"narrow\">%s</div>\n", f.Narrow)
	}
	if f.Printed != "" {
		b.put("<div class=\"printed\">%s</div>\n", f.Printed)
	}
	b.put("</figure>\n")
}

// notes appends a list of warnings and notes, each with a link to its line of the model.
func (b *markup) notes(list []pageNote) {
	b.put("<ul class=\"notes\">\n")
	for _, n := range list {
		b.put("<li class=\"%s\"><b>%s", n.Severity, summary.UpperFirst(n.Severity))
		b.putIfSet(" %s", n.Code)
		b.put(":</b> %s ", withCode(n.Text))
		b.lineLink(n.Line)
		b.put("</li>\n")
	}
	b.put("</ul>\n")
}

// requirements appends a table of requirements with their verdicts, details and lines in the model.
func (b *markup) requirements(list []layout.RequirementRow) {
	b.put(`<div class="table verdicts"><table>
<thead><tr><th scope="col"><span class="unseen">Verdict</span></th><th scope="col">REQUIREMENT</th>` +
		`<th scope="col">RESULT</th><th scope="col"><span class="unseen">Line in the model</span></th></tr></thead>
<tbody>
`)
	for _, r := range list {
		word := verdict.StatusWord(model.Status(r.Status))
		if r.AtRisk {
			word = verdict.AtRiskWord
		}
		b.put(`<tr class="%s"><td class="mark">%s <span class="unseen">%s</span></td>`,
			statusClass(model.Status(r.Status), r.AtRisk), r.Mark, word)
		b.put(`<th scope="row"><code>%s</code></th><td><strong>%s</strong>`, r.Text, r.MeasuredValue())
		for _, detail := range r.Details() {
			b.put(`<br/><span class="muted">%s</span>`, withCode(detail))
		}
		b.put("</td><td>")
		place := b.placeText(model.Pos{File: r.File, Line: r.Line})
		b.cellContent(&cell{Text: place, Line: lineOfPlace(place)})
		b.put("</td></tr>\n")
	}
	b.put("</tbody>\n</table></div>\n")
}

// keepPercent keeps each percent sign in text on the line of its number.
func keepPercent(text string) string { return strings.ReplaceAll(text, " %", "\u00a0%") }

// statusClass returns the CSS class for a verdict.
func statusClass(s model.Status, atRisk bool) string {
	if atRisk && s == model.Pass {
		return "risk"
	}
	return string(s)
}

// table appends a table element, followed by its conclusion and footnotes.
func (b *markup) table(t *htmlTable) {
	b.put("<div class=\"%s\"><table>\n", strings.TrimSpace("table "+t.Class))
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
			isHeading := i == 0
			b.cell(&row[i], isHeading)
		}
		b.put("</tr>\n")
	}
	b.put("</tbody>\n</table></div>\n")
	b.putIfSet("<p><b>%s</b></p>\n", t.Conclusion)
	b.putIfSet("<p>%s</p>\n", t.Remark)
	b.putIfSet("<p><small>%s</small></p>\n", t.Note)
	for _, text := range t.After {
		b.put("<p class=\"muted\">%s</p>\n", withCode(text))
	}
}

// cell writes a cell of a table. isHeading is set for the first cell of a row. A cell of class "group" spans the whole
// row, and a cell of class "bar" shows a bar.
func (b *markup) cell(c *cell, isHeading bool) {
	switch {
	case c.Class == "group":
		// No table has 99 columns, so this spans the whole row.
		b.put(`<th class="group" colspan="99" scope="rowgroup">%s</th>`, c.Text)
	case c.Class == "bar":
		b.put(`<td class="bar"><div><span style="width: %v%%"></span></div></td>`, c.Bar)
	case isHeading:
		b.put(`<th scope="row"`)
		b.putIfSet(` class="%s"`, c.Class)
		b.put(">")
		b.cellContent(c)
		b.putIfSet(` <small class="muted">%s</small>`, c.Title)
		b.put("</th>")
	default:
		b.put("<td")
		b.putIfSet(` class="%s"`, c.Class)
		// On a phone, the style sheet shows the heading of the column beside the cell.
		b.putIfSet(` data-head="%s"`, c.Head)
		b.put(">")
		b.cellContent(c)
		b.put("</td>")
	}
}

// cellContent appends the text of a cell: as a link if it refers to a line that the page shows, as code, or as it is.
func (b *markup) cellContent(c *cell) {
	switch {
	case c.Line > 0 && c.Line <= b.sourceLines:
		b.put(`<a href="#L%d">%s</a>`, c.Line, c.Text)
	case c.Class == "code":
		b.put("<code>%s</code>", c.Text)
	default:
		b.put("%s", c.Text)
	}
}
