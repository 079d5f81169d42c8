package report

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// pageWidth is how many letters the tables of results may be wide.
const pageWidth = 100

// requirements lists the verdicts in the order of the file.
func (v *pageData) requirements() []block {
	var list []requirementRow
	for i := range v.Required.Reports {
		list = append(list, v.Required.Reports[i].rows()...)
	}
	if list == nil {
		return nil
	}
	blocks := []block{{Requirements: list}}
	if how := v.Required.Reports[0].methods(); how != nil {
		blocks = append(blocks, block{Text: []string{"Decided by: " + strings.Join(how, " · ")}})
	}
	return blocks
}

func tableBlock(t table) block {
	align := t.aligned()
	g := &htmlTable{Caption: strings.Join(t.caption, " "), After: t.after, Stacks: len(align) > 2}
	cells := func(texts []string) []cell {
		var list []cell
		for i, text := range texts {
			c := cell{Text: strings.ReplaceAll(text, "● ", "●\u00a0"), Class: map[byte]string{'r': "right", 'c': "code"}[align[i]]}
			if i < len(t.head) {
				c.Head = t.head[i]
			}
			if line, is := strings.CutPrefix(text, "line "); is {
				c.Line, _ = strconv.Atoi(line)
			}
			list = append(list, c)
		}
		return list
	}
	if strings.Join(t.head, "") != "" {
		g.Head = cells(t.head)
		if t.bars != nil {
			g.Head = append(g.Head, cell{})
		}
	}
	for i, row := range t.rows {
		list := cells(row)
		list[0].Wide = len(row) == 1 && len(align) > 1
		if t.bars != nil {
			list = append(list, cell{Bar: math.Round(1000*t.bars[i]) / 10})
		}
		g.Rows = append(g.Rows, list)
	}
	return block{Table: g}
}

// explain tells all that is known of why one target is down.
func (v *pageData) explain(i int) {
	one := *v.Explained
	one.Explanations = one.Explanations[i : i+1]
	x := &one.Explanations[0]
	tables := one.tables(x)
	blocks := []block{{Text: append([]string{strings.Join(tables[0].caption, " ") + "."}, tables[0].after...)}}
	for _, t := range tables[1:] {
		if len(t.rows) == 0 {
			blocks = append(blocks, block{Head: strings.Join(t.caption, " "), Text: t.after})
		} else {
			blocks = append(blocks, tableBlock(t))
		}
	}
	blocks = slices.Concat(blocks, v.planBlocks(x.Target.Name), v.simulated(x.Target.Name))
	v.add("target-"+strconv.Itoa(i+1), titled(x.Target), blocks)
}

// planBlocks shows the changes that together reach what is required of a target, or the next nine.
func (v *pageData) planBlocks(name string) []block {
	if v.Improved == nil {
		return nil
	}
	p := lists.Find(v.Improved.Plans, func(p model.Plan) bool { return p.Target.Name == name })
	if p == nil || len(p.Steps) == 0 {
		return nil
	}
	summary := v.Improved.summary(p)
	blocks := []block{{
		Head: "The way to " + quantity.ShortShare(model.ProbOf(p.Allowed).Not()),
		Text: append([]string{strings.Join(summary.caption, " ")}, nonEmpty(summary.after)...),
	}, tableBlock(v.Improved.steps(p))}
	return append(blocks, v.figures([]chart.Picture{v.Improved.Chart(p)})...)
}

// simulated shows how the figures of a target are spread, as far as that was
// simulated.
func (v *pageData) simulated(name string) []block {
	if v.Simulated == nil {
		return nil
	}
	r := v.Simulated.ResultOf(name)
	if r == nil || r.Spread == nil {
		return nil
	}
	one := *v.Simulated
	one.Selected, one.Results = true, []Result{*r}
	as := Variant{Explained: &Explained{Report: one}}
	var charts []*chart.Distribution
	if len(r.Spread.Windows) > 0 {
		charts = append(charts, DowntimeChart(as, r))
	}
	if r.Spread.Outage != nil {
		charts = append(charts, OutageChart(as, r))
	}
	if r.Spread.FirstFailure != nil {
		charts = append(charts, SimulatedLifetimeChart(as, r))
	}
	var blocks []block
	for _, g := range charts {
		if len(g.Above) > 1 {
			blocks = append(blocks, v.figures([]chart.Picture{g})...)
		}
	}
	tables, _ := one.spreads()
	return append(blocks, lists.Map(tables, tableBlock)...)
}

// assumptions lists what the figures rest on: warnings, notes, omissions, params, failure data, and the method of each
// figure.
func (v *pageData) assumptions() []block {
	var comments []comment
	for _, d := range v.Answer.Diagnostics {
		if d.Severity < model.Note {
			comments = append(comments, comment{d.Severity.String(), d.Code, sentenceOf(d), d.Pos.Line})
		}
	}
	for _, text := range append(v.Answer.notes(func(model.Measure) bool { return true }), v.Omitted...) {
		comments = append(comments, comment{Severity: "note", Text: text})
	}
	var blocks []block
	if comments != nil {
		blocks = append(blocks, block{Comments: comments})
	}
	for _, t := range []table{v.params(), v.statements(), v.events(), v.methods()} {
		if len(t.rows) > 0 {
			blocks = append(blocks, tableBlock(t))
		}
	}
	return blocks
}

// params returns those of the file, and what they are set to.
func (v *pageData) params() table {
	t := table{caption: []string{"Params"}, head: []string{"PARAM", "VALUE", "WHY", ""}, align: "ccll"}
	for _, d := range v.Declared {
		if d.Kind != "param" {
			continue
		}
		_, value, _ := strings.Cut(d.Text, "=")
		value = strings.TrimSpace(value)
		if set := lists.Find(v.Answer.Set, func(s setting) bool { return s.Name == d.Name }); set != nil {
			value = fmt.Sprintf("%s (on the command line; %s in the file)", set.Value, value)
		}
		t.rows = append(t.rows, []string{d.Name, chart.Clean(value), chart.Clean(d.Said), v.Answer.place(d.Pos)})
	}
	return t
}

// structuralKinds lists the statements that carry no failure data.
var structuralKinds = []string{"model", "param", "let", "require", "system"}

// statements returns what the file says of parts, services and what joins them.
func (v *pageData) statements() table {
	t := table{caption: []string{"What is assumed, as the model says it"}, head: []string{"WHAT", "ASSUMED", "UP BY ITSELF", "WHY", ""}, align: "ccrll"}
	for _, d := range v.Declared {
		if slices.Contains(structuralKinds, d.Kind) {
			continue
		}
		head, body, _ := strings.Cut(cleanLines(d.Text), "{")
		var lines []string
		for _, l := range strings.Split(strings.TrimSuffix(body, "}"), "\n") {
			if l = strings.Join(strings.Fields(l), " "); l != "" {
				lines = append(lines, l)
			}
		}
		t.rows = append(t.rows, []string{strings.TrimSpace(head), strings.Join(lines, "\n"), d.Alone, chart.Clean(d.Said), v.Answer.place(d.Pos)})
	}
	return t
}

// cleanLines is clean for a text of several lines.
func cleanLines(text string) string {
	return strings.Join(lists.Map(strings.Split(text, "\n"), func(l string) string {
		return chart.Clean(strings.ReplaceAll(strings.TrimSuffix(l, "\r"), "\t", "  "))
	}), "\n")
}

// events returns those of a fault tree.
func (v *pageData) events() table {
	const mostEvents = 200
	t := table{caption: []string{"Basic events"}, head: []string{"EVENT", "PROBABILITY", ""}, align: "lrl"}
	parts := v.Answer.System.Parts
	for i := range parts {
		if i == mostEvents {
			t.after = []string{fmt.Sprintf("%d more", len(parts)-i)}
			break
		}
		if p := &parts[i]; p.Static != nil && v.Answer.FaultTree {
			t.rows = append(t.rows, []string{chart.Clean(p.Name), quantity.Number(p.Static.Q), chart.Clean(p.Title)})
		}
	}
	return t
}

// methods lists the method of each figure of the explained targets.
func (v *pageData) methods() table {
	t := table{caption: []string{"How each figure was come by"}, head: []string{"MEASURE", "VALUE", "METHOD", "RESTS ON"}, align: "lrll"}
	for i := range v.Explained.Explanations {
		r := v.answer(&v.Explained.Explanations[i])
		t.rows = append(t.rows, []string{r.label()})
		for _, value := range r.Measures.values() {
			if text := r.Measures.text(value.Measure); text != "" {
				name := value.Measure.Called()
				if value.Measure.TakesTime() {
					name += " " + quantity.Period(value.At)
				}
				t.rows = append(t.rows, []string{name, text, string(value.Method), chart.Clean(value.Note)})
			}
		}
	}
	return t
}
