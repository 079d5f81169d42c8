package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// text writes the difference for people.
func (d *Diff) text(style Style) string {
	var b strings.Builder
	style.paragraph(&b, "", d.names(), style.title)
	text, worse, better := d.headline()
	colour := style.dim
	switch {
	case worse:
		colour = style.failure
	case better:
		colour = style.success
	}
	style.paragraph(&b, "", text, colour)
	d.writeChanges(&b, style)
	d.effect().text(&b, style)
	turned, failing := d.turned(), d.failing()
	if len(turned) > 0 || failing != "" {
		fmt.Fprintf(&b, "\n %s\n", style.title.Render("Requirements"))
		style.requirements(&b, margin, margin+"     ", turned)
	}
	if failing != "" {
		fmt.Fprintf(&b, "%s%s\n", margin, style.dim.Render(failing))
	}
	d.others().text(&b, style)
	d.cutSets().text(&b, style)
	for i, text := range d.Failed {
		if i == 0 {
			b.WriteString("\n")
		}
		fmt.Fprintln(&b, style.failure.Render("failed: "+chart.Clean(text)))
	}
	if d.Note != "" {
		b.WriteString("\n")
		style.hanging(&b, style.note.Render(" note: "), chart.Clean(d.Note))
	}
	return b.String()
}

// names says what is compared.
func (d *Diff) names() string {
	if d.Old.File == "" {
		return strings.Join(d.New.words(), ", ")
	}
	return strings.Join(Input{File: d.Old.File, Scenario: d.Old.Scenario}.words(), ", ") + " → " + strings.Join(d.New.words(), ", ")
}

// heading names a changed statement.
func (c Change) heading() string { return chart.Clean(strings.TrimSpace(c.Kind + " " + c.Name)) }

// writeChanges shows the statements that differ: of one that was added or
// removed what it says, of one that was changed the lines that differ.
func (d *Diff) writeChanges(b *strings.Builder, style Style) {
	if len(d.Changes) > 0 {
		b.WriteString("\n")
	}
	styles := map[string]lipgloss.Style{"+": style.success, "-": style.failure, "~": style.warning}
	put := func(margin, sign, text string) {
		for i, line := range wrap(chart.Clean(text), style.width-len(margin)-2) {
			lead := styles[sign].Render(sign) + " "
			if i > 0 {
				lead = "    "
			}
			fmt.Fprintf(b, "%s%s%s\n", margin, lead, line)
		}
	}
	for _, c := range d.Changes {
		margin := " "
		if c.How == "changed" {
			put(margin, "~", c.heading())
			margin = "     "
		}
		for _, line := range c.Lines {
			put(margin, line[:1], line[2:])
		}
	}
}

// effect shows the downtime of the targets that changed.
func (d *Diff) effect() table {
	p := table{align: "lrrrrr", head: []string{"", "BEFORE", "AFTER", "DOWN/YEAR", "CHANGE", "NINES"}}
	m := model.Availability
	if d.New.FaultTree {
		m = model.Unavailability
		p.head[3], p.head[4] = "", "FACTOR"
	}
	var same, slight, ranges []string
	large := d.largest(mostRows)
	for i := range d.Results {
		c := &d.Results[i]
		if !large[c] {
			continue
		}
		name := chart.Clean(c.Name)
		was, is := c.Before, c.After
		switch {
		case c.How == "removed":
			p.rows = append(p.rows, []string{"- " + name, was.text(m), "", "", "", ""})
			continue
		case c.How == "added":
			p.rows = append(p.rows, []string{"+ " + name, "", is.text(m), is.text(model.Downtime), "", ""})
			continue
		case c.How == "unknown" && was.text(m)+is.text(m) == "":
			continue
		case !Moved(was, is, m) && !Hides(was, is, m, len(d.Changes) > 0):
			same = append(same, name)
			continue
		case !c.notable():
			slight = append(slight, name)
			continue
		}
		row := []string{name, was.text(m), is.text(m), "", "", ""}
		if d.New.FaultTree && c.Downtime != nil {
			row[4] = quantity.Number(is[m].Value / was[m].Value)
		} else if c.Downtime != nil {
			row[3], row[4] = is.text(model.Downtime), signed(*c.Downtime, c.change(model.Downtime))
		}
		if c.Nines != nil && quantity.Nines(math.Abs(*c.Nines)) != quantity.Nines(0) {
			row[5] = signed(*c.Nines, c.change(model.Nines))
		}
		p.rows = append(p.rows, row)
		if c.Range != nil {
			ranges = append(ranges, fmt.Sprintf("%s: %s to %s, as far as the params are known", name, signed(c.Range.P5, quantity.Duration), signed(c.Range.P95, quantity.Duration)))
		}
	}
	p.after = ranges[:min(len(ranges), mostOther)]
	if len(p.rows)+len(slight) == 0 {
		return table{}
	}
	p.more(len(d.Results) - len(large))
	if len(slight) > 0 {
		p.after = append(p.after, "hardly changed: "+strings.Join(lists.Few(slight, mostNames), ", "))
	}
	if len(same) > 0 {
		p.after = append(p.after, "as before: "+strings.Join(lists.Few(same, mostNames), ", "))
	}
	p.caption = []string{"What it does"}
	return p.narrow()
}

// Most targets of a table.
const (
	mostRows  = 20
	mostOther = 4
)

// largest picks the targets that are added, removed or change most.
func (d *Diff) largest(n int) map[*resultChange]bool {
	var list []*resultChange
	for i := range d.Results {
		list = append(list, &d.Results[i])
	}
	size := func(c *resultChange) float64 {
		if c.Downtime == nil {
			return math.Inf(1)
		}
		return math.Abs(*c.Downtime)
	}
	slices.SortStableFunc(list, func(a, b *resultChange) int { return cmp.Compare(size(b), size(a)) })
	picked := map[*resultChange]bool{}
	for _, c := range list[:min(n, len(list))] {
		picked[c] = true
	}
	return picked
}

// more says how many targets a table leaves out.
func (p *table) more(n int) {
	if n > 0 {
		p.after = append(p.after, plural(n, "%d target more, with a smaller change; --format json has all", "%d targets more, with smaller changes; --format json has all"))
	}
}

// signed writes a change with its sign.
func signed(x float64, write func(float64) string) string {
	sign, text := "+", write(math.Abs(x))
	if x < 0 {
		sign = "-"
	}
	if rest, about := strings.CutPrefix(text, "≈ "); about {
		return "≈ " + sign + rest
	}
	return sign + text
}

// change writes how large the change of a measure is: of bounds the digits that are sure.
func (c *resultChange) change(m model.Measure) func(float64) string {
	if e := c.Interval; e != nil && m == model.Downtime {
		low, high := e.Low, e.High
		if high <= 0 {
			low, high = -high, -low
		}
		return func(float64) string { return quantity.Between(model.Value{Measure: m, Low: low, High: high}, 0) }
	}
	was, is := c.Before, c.After
	a, _ := was.Find(m)
	b, _ := is.Find(m)
	if !quantity.Bounded(a) && !quantity.Bounded(b) {
		return func(x float64) string { return quantity.Shown(model.Value{Measure: m, Value: x, Method: model.Exact}) }
	}
	a, b = Ends(a), Ends(b)
	if b.Value < a.Value {
		a, b = b, a
	}
	return func(float64) string {
		return quantity.Between(model.Value{Measure: m, Low: b.Low - a.High, High: b.High - a.Low}, 0)
	}
}

// others lists further measures that changed.
func (d *Diff) others() table {
	p := table{align: "llrr", head: []string{"", "", "BEFORE", "AFTER"}}
	large, left := d.largest(mostOther), 0
	for i := range d.Results {
		c := &d.Results[i]
		switch {
		case c.Before == nil || c.After == nil:
			continue
		case !large[c]:
			if c.How == "changed" {
				left++
			}
			continue
		}
		was, is := c.Before, c.After
		name := chart.Clean(c.Name)
		for _, m := range model.Measures() {
			before, after := was.text(m), is.text(m)
			if m == model.CompleteOutages && before == was.text(model.Outages) && after == is.text(model.Outages) {
				continue // there are no others
			}
			if m.Implied() || !Moved(was, is, m) || before == after {
				continue
			}
			p.rows = append(p.rows, []string{name, string(m), cmp.Or(before, "none"), cmp.Or(after, "none")})
			name = ""
		}
	}
	p.more(left)
	return p.under("Other measures")
}

// turned lists the requirements that break or hold again, and those that are
// added or removed.
func (d *Diff) turned() []requirementRow {
	var list []requirementRow
	for _, c := range d.Requirements {
		r := requirementRow{Text: required(c.Text, c.Name)}
		switch {
		case c.How == "unchanged":
			continue
		case c.How == "removed":
			r.Mark, r.Answer = "-", []string{"is no longer required", "it was: " + chart.Clean(c.Before.Measured)}
		case c.How == "added" && c.After.Status == model.Pass:
			r.Mark, r.Answer = "+", []string{"is new and holds", chart.Clean(c.After.Measured)}
		case c.How == "added":
			r.Mark, r.Answer = sign(c.After.Status), append([]string{"IS NEW AND DOES NOT HOLD"}, c.After.answer()...)
		default:
			r.Mark = sign(c.After.Status)
			r.Answer = append([]string{map[string]string{"breaks": "BREAKS", "repaired": "holds now"}[c.How]}, c.After.answer()...)
			r.Answer[1] = chart.Clean(c.Before.Measured) + " → " + r.Answer[1]
		}
		list = append(list, r)
	}
	return foldRequirements(list)
}

// failing counts the requirements that fail as before.
func (d *Diff) failing() string {
	n := len(lists.Filter(d.Requirements, func(c requirementChange) bool { return c.How == "unchanged" && c.After.Status == model.Fail }))
	if n == 0 {
		return ""
	}
	return plural(n, "%d requirement fails as before", "%d requirements fail as before")
}

// mostCutChanges is how many cut sets that come or go are told of a target.
const mostCutChanges = 6

// unavailability is the larger one of a target in both versions, 0 if it is not known.
func (d *Diff) unavailability(name string) float64 {
	c := lists.Find(d.Results, func(c resultChange) bool { return c.Name == name })
	if c == nil {
		return 0
	}
	return max(c.Before[model.Unavailability].Value, c.After[model.Unavailability].Value)
}

// cutSets lists those that appear, vanish or change, the worst first, single points
// of failure before all others.
func (d *Diff) cutSets() table {
	p := table{align: "llrr", head: []string{"", "", "PROBABILITY", "DOWN/YEAR"}}
	list := slices.SortedStableFunc(slices.Values(d.Cuts), func(a, b cutChange) int {
		return cmp.Or(cmp.Compare(min(len(a.Events), 2), min(len(b.Events), 2)), cmp.Compare(orElse(b.Probability, -1), orElse(a.Probability, -1)))
	})
	if !d.New.FaultTree { // without those that hardly matter
		list = slices.DeleteFunc(list, func(c cutChange) bool {
			return c.Probability != nil && *c.Probability*c.Failing < leastShare*d.unavailability(c.Name)
		})
	}
	shown, title := map[string]int{}, "Cut sets that appear (+) or vanish (-)"
	for _, c := range list {
		sign := map[string]string{"appears": "+", "vanishes": "-", "worsens": "~", "improves": "~"}[c.How]
		if shown[c.Name+sign]++; shown[c.Name+sign] > mostCutChanges {
			continue
		}
		text := chart.Clean(strings.Join(c.Events, " + "))
		switch len(c.Events) {
		case 0:
			text = "with everything up"
		case 1:
			text += ", by itself"
		}
		if c.Before != nil {
			text += fmt.Sprintf(": %s → %s of the requests", quantity.ShortShare(model.ProbOf(*c.Before)), quantity.ShortShare(model.ProbOf(c.Failing)))
			title = "Cut sets that appear (+), vanish (-) or cost more or fewer requests (~)"
		}
		row := []string{chart.Clean(c.Name), sign + " " + text, "", ""}
		if c.Probability != nil {
			row[2] = quantity.Significant(*c.Probability, 2)
			if !d.New.FaultTree {
				row[3] = quantity.Duration(*c.Probability * c.Failing * model.Year)
			}
		}
		p.rows = append(p.rows, row)
	}
	if more := len(list) - len(p.rows); more > 0 {
		p.after = append(p.after, fmt.Sprintf("and %d more", more))
	}
	return p.under(title)
}
