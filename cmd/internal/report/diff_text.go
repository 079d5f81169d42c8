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
	d.effectTable().text(&b, style)
	turned, failing := d.changedRequirements(), d.stillFailing()
	if len(turned) > 0 || failing != "" {
		fmt.Fprintf(&b, "\n %s\n", style.title.Render("Requirements"))
		style.requirements(&b, margin, margin+"     ", turned)
	}
	if failing != "" {
		fmt.Fprintf(&b, "%s%s\n", margin, style.dim.Render(failing))
	}
	d.otherMeasures().text(&b, style)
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

// effectTable shows the downtime of the targets that changed.
func (d *Diff) effectTable() table {
	p := table{align: "lrrrrr", head: []string{"", "BEFORE", "AFTER", "DOWN/YEAR", "CHANGE", "NINES"}}
	m := model.Availability
	if d.New.FaultTree {
		m = model.Unavailability
		p.head[3], p.head[4] = "", "FACTOR"
	}
	var same, slight, ranges []string
	large := d.largest(maxRows)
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
		case !Moved(was, is, m) && !MayHaveMoved(was, is, m, len(d.Changes) > 0):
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
			row[3], row[4] = is.text(model.Downtime), signed(*c.Downtime, c.changeWriter(model.Downtime))
		}
		if c.Nines != nil && quantity.Nines(math.Abs(*c.Nines)) != quantity.Nines(0) {
			row[5] = signed(*c.Nines, c.changeWriter(model.Nines))
		}
		p.rows = append(p.rows, row)
		if c.Range != nil {
			ranges = append(ranges, fmt.Sprintf("%s: %s to %s, as far as the params are known", name, signed(c.Range.P5, quantity.Duration), signed(c.Range.P95, quantity.Duration)))
		}
	}
	p.after = ranges[:min(len(ranges), maxOtherTargets)]
	if len(p.rows)+len(slight) == 0 {
		return table{}
	}
	p.noteOmitted(len(d.Results) - len(large))
	if len(slight) > 0 {
		p.after = append(p.after, "hardly changed: "+lists.Join(slight, maxNames))
	}
	if len(same) > 0 {
		p.after = append(p.after, "as before: "+lists.Join(same, maxNames))
	}
	p.caption = []string{"What it does"}
	return p.dropEmptyColumns()
}

// Most targets of a table.
const (
	maxRows         = 20
	maxOtherTargets = 4
)

// largest picks the targets that are added, removed or change most.
func (d *Diff) largest(n int) map[*resultChange]bool {
	list := lists.Map(lists.Indexes(len(d.Results)), func(i int) *resultChange { return &d.Results[i] })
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

// noteOmitted says how many targets a table leaves out.
func (p *table) noteOmitted(n int) {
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

// changeWriter returns the function that writes the size of a change, with only the digits that the bounds support.
func (c *resultChange) changeWriter(m model.Measure) func(float64) string {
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
	a, b = WithBounds(a), WithBounds(b)
	if b.Value < a.Value {
		a, b = b, a
	}
	return func(float64) string {
		return quantity.Between(model.Value{Measure: m, Low: b.Low - a.High, High: b.High - a.Low}, 0)
	}
}

// otherMeasures lists further measures that changed.
func (d *Diff) otherMeasures() table {
	p := table{align: "llrr", head: []string{"", "", "BEFORE", "AFTER"}}
	large, left := d.largest(maxOtherTargets), 0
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
	p.noteOmitted(left)
	return p.withCaption("Other measures")
}

// changedRequirements lists the requirements that break or hold again, and those that are
// added or removed.
func (d *Diff) changedRequirements() []requirementRow {
	var list []requirementRow
	for _, c := range d.Requirements {
		r := requirementRow{Text: requirementText(c.Text, c.Name)}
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

// stillFailing counts the requirements that fail as before.
func (d *Diff) stillFailing() string {
	n := len(lists.Filter(d.Requirements, func(c requirementChange) bool { return c.How == "unchanged" && c.After.Status == model.Fail }))
	if n == 0 {
		return ""
	}
	return plural(n, "%d requirement fails as before", "%d requirements fail as before")
}

// maxCutChanges is how many cut sets that come or go are told of a target.
const maxCutChanges = 6

// unavailability returns the larger one of a target in both versions, 0 if it is not known.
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
			return c.Probability != nil && *c.Probability*c.Failing < minShare*d.unavailability(c.Name)
		})
	}
	shown, title := map[string]int{}, "Cut sets that appear (+) or vanish (-)"
	for _, c := range list {
		sign := map[string]string{"appears": "+", "vanishes": "-", "worsens": "~", "improves": "~"}[c.How]
		if shown[c.Name+sign]++; shown[c.Name+sign] > maxCutChanges {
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
	return p.withCaption(title)
}

// headline sums up the largest loss, or else the largest gain, the change of cost, and the requirements that break or
// hold again.
func (d *Diff) headline() (text string, worse, better bool) {
	var parts []string
	if d.Old.File == "" {
		parts = append(parts, "a new model")
	} else if c := d.largestChange(1); c != nil {
		worse = c.notable()
		parts = append(parts, d.changeText(c, "loses"))
	} else if c := d.largestChange(-1); c != nil {
		better = c.notable()
		parts = append(parts, d.changeText(c, "gains"))
	} else {
		parts = append(parts, d.noChangeText())
	}
	if price := d.costChange(); price != "" {
		parts = append(parts, price)
	}
	counts := map[string]int{}
	for _, c := range d.Requirements {
		if c.How == "added" && c.After.Status != model.Pass {
			counts["new"]++
		}
		counts[c.How]++
	}
	if n := counts["breaks"]; n > 0 {
		worse = true
		parts = append(parts, plural(n, "%d requirement breaks", "%d requirements break"))
	}
	if n := counts["new"]; n > 0 {
		worse = true
		parts = append(parts, plural(n, "%d new requirement does not hold", "%d new requirements do not hold"))
	}
	if n := counts["repaired"]; n > 0 {
		better = true
		parts = append(parts, plural(n, "%d requirement holds now", "%d requirements hold now"))
	}
	return strings.Join(parts, ", "), worse, better
}

// costChange says how the monthly cost changes, and from which cost of an hour of downtime that pays off; "" if it does
// not change.
func (d *Diff) costChange() string {
	best, more := 0.0, 0.0 // downtime that it saves where it saves most
	money := func(x float64) string { return strings.TrimSpace(quantity.Money(x) + " " + d.New.Currency) }
	for i := range d.Results {
		c := &d.Results[i]
		was, is := c.Before, c.After
		before, priced := was.Find(model.RunningCost)
		after, still := is.Find(model.RunningCost)
		if !priced || !still {
			continue
		}
		if more = after.Value - before.Value; c.Downtime != nil {
			best = max(best, -*c.Downtime)
		}
	}
	switch {
	case quantity.Money(math.Abs(more)) == "0":
		return ""
	case more < 0:
		return "for " + money(-more) + " less a month"
	case best > 0:
		return fmt.Sprintf("for %s more a month: pays from %s an hour", money(more), money(threeDigits(more*model.Year/model.Month/(best/3600))))
	}
	return "for " + money(more) + " more a month"
}

// noChangeText returns the headline when no downtime changes by a known amount.
func (d *Diff) noChangeText() string {
	ways := map[string]bool{}
	hidden := false
	for i := range d.Results {
		c := &d.Results[i]
		ways[c.How] = true
		if c.Before == nil || c.After == nil || c.Downtime != nil || c.How == "unchanged" {
			continue
		}
		if was, is := c.Before, c.After; was.text(model.Availability) != "" && is.text(model.Availability) != "" && Moved(was, is, model.Availability) {
			return fmt.Sprintf("availability of %s changes (%s → %s)", chart.Clean(c.Name), was.text(model.Availability), is.text(model.Availability))
		}
		hidden = true
	}
	switch {
	case hidden:
		return "whether availability changes is not known"
	case ways["changed"] || ways["added"] || ways["removed"]:
		return "no availability changes"
	case ways["unknown"]:
		return "no measure is known to change"
	}
	return "no measure changes"
}

// nearlyMost is the fraction of the largest change from which a change counts as equally large.
const nearlyMost = 0.99

// largestChange returns the first target with about the largest change of its downtime of
// that sign, nil if there is none.
func (d *Diff) largestChange(sign float64) *resultChange {
	most := 0.0
	for _, c := range d.Results {
		if c.How == "changed" && c.Downtime != nil {
			most = max(most, *c.Downtime*sign)
		}
	}
	return lists.Find(d.Results, func(c resultChange) bool {
		return most > 0 && c.How == "changed" && c.Downtime != nil && *c.Downtime*sign >= nearlyMost*most
	})
}

// notable reports whether a change of the downtime shows in three digits.
func (c *resultChange) notable() bool {
	if c.Before == nil || c.After == nil || c.Downtime == nil {
		return true
	}
	u, v := c.Before[model.Unavailability].Value, c.After[model.Unavailability].Value
	return math.Abs(u-v) >= 0.0005*max(u, v)
}

// changeText describes the change of one target.
func (d *Diff) changeText(c *resultChange, verb string) string {
	was, is := c.Before, c.After
	if !c.notable() {
		return "hardly any change"
	}
	if d.New.FaultTree {
		return fmt.Sprintf("%s %s (%s → %s)", chart.Clean(c.Name), map[string]string{"loses": "becomes likelier", "gains": "becomes less likely"}[verb],
			was.text(model.Unavailability), is.text(model.Unavailability))
	}
	return fmt.Sprintf("%s: %s %s downtime a year (%s → %s)", chart.Clean(c.Name), c.changeWriter(model.Downtime)(math.Abs(*c.Downtime)), map[string]string{"loses": "more", "gains": "less"}[verb],
		was.text(model.Availability), is.text(model.Availability))
}

// markdown writes a comment for a pull request: the headline, what it does, and
// all else folded away.
func (d *Diff) markdown() string {
	var b strings.Builder
	text, worse, better := d.headline()
	sign := "➖"
	switch {
	case worse:
		sign = "📉"
	case better:
		sign = "📈"
	}
	fmt.Fprintf(&b, "### %s %s\n\n%s\n", sign, escape(text), escape(d.names()))
	for _, text := range d.Failed {
		fmt.Fprintf(&b, "\n**failed: %s**\n", escape(text))
	}
	if d.Note != "" {
		fmt.Fprintf(&b, "\n%s\n", escape(d.Note))
	}
	d.effectTable().markdown(&b)
	markdownRequirements(&b, "", d.changedRequirements())
	if text := d.stillFailing(); text != "" {
		fmt.Fprintf(&b, "\n%s\n", escape(text))
	}
	if len(d.Changes) > 0 {
		b.WriteString("\n<details><summary>What changed</summary>\n\n```diff\n")
		for _, c := range d.Changes {
			if c.How == "changed" {
				fmt.Fprintf(&b, "@@ %s @@\n", fenced(c.heading()))
			}
			for _, line := range c.Lines {
				fmt.Fprintln(&b, fenced(line))
			}
		}
		b.WriteString("```\n\n</details>\n")
	}
	for _, p := range []table{d.otherMeasures(), d.cutSets()} {
		if p.caption == nil {
			continue
		}
		fmt.Fprintf(&b, "\n<details><summary>%s</summary>\n", escape(strings.Join(p.caption, " ")))
		p.caption = nil
		p.markdown(&b)
		b.WriteString("\n</details>\n")
	}
	return b.String()
}
