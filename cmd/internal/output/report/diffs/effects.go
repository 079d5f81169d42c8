package diffs

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file shows how the results of each service differ between two versions of a model. The services with the most
// important changes each get a "block": a table of their main measures before and after. Other services get a row in a
// shared table, or are only named in a footnote.

// Limits on the services that a diff shows without --all.
const (
	maxEffectBlocks = summary.DetailedChanges // groups of services that get a block with several measures
	maxEffectRows   = 8                       // further services, which get one row each
)

// A sharedEffect is a change of results that one or more services have in common.
type sharedEffect struct {
	services    []*resultChange
	rows        []measureRow
	likelyRange string // a sentence with the likely range of the change of downtime, or ""
}

// A measureRow compares the old and the new value of one measure, as text.
type measureRow struct {
	label, before, after string
	change               string // the size of the change, or "" if it is not shown
}

// newMeasureRow returns the row that compares the measure m in was and is, without the size of the change.
func (d *Diff) newMeasureRow(m model.Measure, was, is report.Measures) measureRow {
	return measureRow{label: measureLabel(m, was, is), before: d.cellText(was, m), after: d.cellText(is, m)}
}

// sortedEffects holds the services of a diff, classified by how their results change.
type sortedEffects struct {
	blocks []*sharedEffect
	rest   []*resultChange // changed, added or removed, but without a block

	// The names of the services that get neither a block nor a row.
	minor     []string // only measures that are not shown change
	slight    []string // the change is too small to show
	unknown   []string // the results are too imprecise to compare
	unchanged []string

	unmeasured []string // a simulation cannot tell the change from zero
	bound      float64  // the largest change that it cannot rule out, in seconds per year
}

// mainMeasures returns the measures that a block shows without --all. The headline measure comes first, and decides
// which others follow.
func (d *Diff) mainMeasures() []model.Measure {
	switch d.headlineMeasure() {
	case model.Unavailability:
		return []model.Measure{model.Unavailability}
	case model.Reliability:
		recovers := func(c resultChange) bool {
			return c.LifeBefore.Has(model.MeanOutage) || c.LifeAfter.Has(model.MeanOutage)
		}
		if slices.ContainsFunc(d.Results, recovers) {
			return []model.Measure{model.Reliability, model.MTTF, model.Outages, model.MeanOutage}
		}
		return []model.Measure{model.Reliability, model.MTTF}
	case model.Durability:
		return []model.Measure{model.Durability, model.MTTDL, model.RPO, model.Availability, model.MTTF}
	}
	return []model.Measure{
		model.Availability, model.MTTF, model.Downtime, model.Outages, model.MeanOutage, model.Durability, model.MTTDL,
		model.RPO,
	}
}

// effects decides how each service is shown, in the order of rankedResults.
//
// A service gets a block if a main measure changes visibly, and services with identical rows share a block. Without
// --all, there are at most maxEffectBlocks blocks, and further such services get a row. Added and removed services
// normally get a row too. The remaining services are only named.
func (d *Diff) effects() sortedEffects {
	var e sortedEffects
	byText := map[string]*sharedEffect{}
	for _, c := range d.rankedResults() {
		if c.ViewOf != "" && !d.Complete { // only --all shows views, such as the reads of a store
			continue
		}
		if !d.deservesBlock(c) {
			d.addWithoutBlock(&e, c)
			continue
		}
		effect := d.effectOn(c)
		key := fmt.Sprint(effect.rows, effect.likelyRange)
		hasRoom := d.Complete || len(e.blocks) < maxEffectBlocks
		switch same := byText[key]; {
		case same != nil:
			same.services = append(same.services, c)
		case len(effect.rows) > 0 && hasRoom:
			byText[key] = effect
			e.blocks = append(e.blocks, effect)
		default:
			e.rest = append(e.rest, c)
		}
	}
	return e
}

// deservesBlock reports whether a service should get a block, if there is room for one. That is the case if one of its
// main measures changes visibly. With --all, a change of any other measure is enough. A service that was added or
// removed gets no block, unless it is the new and only headline service.
func (d *Diff) deservesBlock(c *resultChange) bool {
	switch {
	case c.How == howAdded:
		return len(d.Headline) == 1 && d.inHeadline(c.Name)
	case c.How == howRemoved:
		return false
	case d.changesVisibly(c):
		return true
	case c.How == howUnchanged || c.How == howUnknown:
		return false
	}
	return d.Complete && len(d.otherRows(c)) > 0
}

// addWithoutBlock adds the service c, which gets no block, to the list of e that describes its change. An added or
// removed service goes to e.rest.
func (d *Diff) addWithoutBlock(e *sortedEffects, c *resultChange) {
	name := d.serviceLabel(c.Name)
	switch {
	case c.How == howAdded || c.How == howRemoved:
		e.rest = append(e.rest, c)
	case c.unmeasured() > 0:
		e.unmeasured = append(e.unmeasured, name)
		e.bound = max(e.bound, c.unmeasured())
	case c.How == howUnchanged:
		e.unchanged = append(e.unchanged, name)
	case c.How == howUnknown:
		e.unknown = append(e.unknown, name)
	case len(d.otherRows(c)) == 0: // no measure changes visibly
		e.slight = append(e.slight, name)
	default:
		e.minor = append(e.minor, name)
	}
}

// rankedResults returns the services that the summary is about, followed by the others. Both lists are sorted by their
// change of downtime, largest first. An unknown change counts as the largest.
func (d *Diff) rankedResults() []*resultChange {
	size := func(c *resultChange) float64 {
		if c.Downtime == nil {
			return math.Inf(1) // an unknown change may be the largest
		}
		if c.How == howUnchanged {
			return 0
		}
		return float64(float32(math.Abs(*c.Downtime))) // keep 7 digits, so that rounding errors do not change the order
	}
	main, others := d.splitByLead()
	largestFirst := func(a, b *resultChange) int { return cmp.Compare(size(b), size(a)) }
	slices.SortStableFunc(main, largestFirst)
	slices.SortStableFunc(others, largestFirst)
	isRequired := func(c *resultChange) bool { return d.inHeadline(c.Name) && d.hasRequirement(c) }
	for _, c := range others {
		if isRequired(c) {
			main = append(main, c)
		}
	}
	return append(main, slices.DeleteFunc(others, isRequired)...)
}

// shownMeasures returns the measures of both versions, with the simulated time to failure where there is one. The
// averages over a life replace those that look perfect only because the service ends up down.
func (c *resultChange) shownMeasures() (was, is report.Measures) {
	with := func(measures report.Measures, mttf *report.SimulatedValue) report.Measures {
		r := &model.Result{Values: measures.Values()}
		measures = maps.Clone(measures)
		maps.DeleteFunc(measures, func(m model.Measure, _ report.MeasureValue) bool { return judge.DescribesTheEnd(r, m) })
		if mttf != nil && measures != nil {
			measures[model.MTTF] = mttf.MeasureValue
		}
		return measures
	}
	was = with(c.Before, c.MTTFBefore).WithoutPartialCounts().WithLife(c.LifeBefore)
	is = with(c.After, c.MTTFAfter).WithoutPartialCounts().WithLife(c.LifeAfter)
	return was, is
}

// changesVisibly reports whether one of the main measures of a service changes, or may change, by enough to show.
func (d *Diff) changesVisibly(c *resultChange) bool {
	if d.worsening(c) != 0 { // the headline measure gets noticeably worse or better
		return true
	}
	was, is := c.shownMeasures()
	for _, m := range d.mainMeasures() {
		if hasMoved(was, is, m) && was.Text(m) != is.Text(m) {
			return true
		}
	}
	if c.Interval != nil && (d.headlineMeasure() == model.Availability || *c.Interval == changeInterval{}) {
		return false
	}
	return mayHaveMoved(was, is, d.headlineMeasure(), d.modelEdited()) // wide bounds could hide a change
}

// effectOn returns the rows that compare the old and new measures of one service, with the likely range of its change
// in downtime if that is known. Each main measure with a value gets a row. With --all, so do other changed measures.
func (d *Diff) effectOn(c *resultChange) *sharedEffect {
	e := &sharedEffect{services: []*resultChange{c}}
	was, is := c.shownMeasures()
	for _, m := range d.mainMeasures() {
		if was.Text(m) != "" || is.Text(m) != "" {
			row := d.newMeasureRow(m, was, is)
			row.label += c.lifeSuffix(m)
			row.change = d.changeCell(c, m)
			e.rows = append(e.rows, row)
		}
	}
	for _, view := range d.limitedViews(c) {
		before := report.Measures{view.Measure: report.NewMeasureValue(view.was)}
		after := report.Measures{view.Measure: report.NewMeasureValue(view.is)}
		row := d.newMeasureRow(view.Measure, before, after)
		row.label += " (" + d.serviceLabel(view.name) + ")"
		e.rows = append(e.rows, row)
	}
	if d.Complete {
		e.rows = append(e.rows, d.otherRows(c)...)
	}
	if r := c.Range; r != nil && !c.isRedefined(model.Downtime) {
		low := signOf(r.P5) + quantity.Duration(math.Abs(r.P5))
		high := signOf(r.P95) + quantity.Duration(math.Abs(r.P95))
		e.likelyRange = fmt.Sprintf("Likely change in downtime, given the ranges of the params: %s to %s", low, high)
	}
	return e
}

// otherRows returns the rows for the measures that change and are not among the main ones. It returns nil for a service
// that was added or removed. It leaves out changes that are too small to show, and measures that only repeat another.
func (d *Diff) otherRows(c *resultChange) []measureRow {
	if c.Before == nil || c.After == nil {
		return nil
	}
	var rows []measureRow
	was, is := c.shownMeasures()
	main := d.mainMeasures()
	for _, m := range model.ResultMeasures() {
		repeatsOutages := m == model.CompleteOutages &&
			was.Text(m) == was.Text(model.Outages) && is.Text(m) == is.Text(model.Outages)
		// An Implied measure is derived from the downtime or from another measure, so its change shows there.
		redundant := slices.Contains(main, m) || m.Implied() || repeatsOutages
		visiblyChanged := hasMoved(was, is, m) && was.Text(m) != is.Text(m)
		if visiblyChanged && !redundant {
			row := d.newMeasureRow(m, was, is)
			row.label += c.lifeSuffix(m)
			if c.isRedefined(m) {
				row.label += " (" + notComparable + ")"
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// lifeSuffix returns the words that follow the label of m if either version has an average over a life, or else "".
func (c *resultChange) lifeSuffix(m model.Measure) string {
	for _, life := range []*report.Life{c.LifeAfter, c.LifeBefore} {
		if life.Has(m) {
			return " " + verdict.LifeSpan(life.Mission)
		}
	}
	return ""
}

// measureLabel returns the name of a measure at the start of a row, such as "Outages per year". For reliability it is
// "No outage in" followed by the period, which comes from is, or else from was.
func measureLabel(m model.Measure, was, is report.Measures) string {
	switch m {
	case model.Outages:
		return "Outages per year"
	case model.CompleteOutages:
		return "Complete outages per year"
	case model.Takeovers:
		return "Failovers per year"
	case model.MeanOutage:
		return "Mean outage"
	case model.LossEvents:
		return "Data losses per year"
	}
	at := cmp.Or(is[m].At, was[m].At) // the time that the measure refers to, as in reliability(30d)
	if m == model.Reliability && at > 0 {
		return "No outage in " + quantity.Period(at)
	}
	return strings.ToUpper(m.Called()[:1]) + m.Called()[1:] // Called is the name of m in a sentence
}

// cellText writes a measure of one version, or "no value". It is "" if the service does not exist in that version.
func (d *Diff) cellText(measures report.Measures, m model.Measure) string {
	v, known := measures.Find(m)
	switch {
	case measures == nil:
		return ""
	case m == model.RPO && !known && measures.Text(model.LossEvents) != "":
		return "unlimited"
	case !known || !quantity.Finite(v.Value):
		return "no value"
	case m == model.Durability && v.Complement.Value > 0: // the probability of data loss is not 0
		return report.DetailOf(d.Complete).Shown(quantity.InNines(v)) + " nines"
	}
	return report.DetailOf(d.Complete).InProse(v)
}

// changeCell formats the size of the change in downtime, unavailability or availability. It returns "" for any other
// measure, and if the change is unknown or too small to show.
func (d *Diff) changeCell(c *resultChange, m model.Measure) string {
	const minNines = 0.005 // the smallest change that shows in two decimals
	if c.isRedefined(m) {
		return notComparable
	}
	if c.clearChange() == 0 || !c.isNotable() {
		return ""
	}
	switch {
	case m == model.Downtime && *c.Downtime < 0:
		return report.DetailOf(d.Complete).InProse(c.changeSize(m, *c.Downtime)) + " less"
	case m == model.Downtime:
		return report.DetailOf(d.Complete).InProse(c.changeSize(m, *c.Downtime)) + " more"
	case m == model.Unavailability && c.Before[m].Value > 0:
		return quantity.Number(c.After[m].Value/c.Before[m].Value) + " times"
	case m == model.Availability && c.Nines != nil && math.Abs(*c.Nines) >= minNines:
		if size := c.changeSize(model.Nines, *c.Nines); quantity.FormOf(size) == quantity.Plain {
			return signOf(*c.Nines) + quantity.Shown(size) + " nines"
		}
	}
	return ""
}

// changeSize returns the absolute value of change as a value of the measure m. Its bounds come from the confidence
// interval of the difference if there is one, and otherwise from the bounds of the old and new values. Without either,
// it is exact only if both values are.
func (c *resultChange) changeSize(m model.Measure, change float64) model.Value {
	size := model.Value{Measure: m, Value: math.Abs(change), Method: model.Exact}
	was, _ := c.Before.Find(m)
	is, _ := c.After.Find(m)
	if usual := judge.Compare(was.AsPrinted(), is.AsPrinted(), nil); cmp.Or(was.Usual, is.Usual) != nil && usual.Trend.Moved() {
		return report.SizeOf(m, usual.Estimate)
	}
	var low, high float64
	switch {
	case c.Interval != nil && m == model.Downtime:
		low = c.Interval.Low
		high = c.Interval.High
	case quantity.Bounded(was) || quantity.Bounded(is):
		difference := judge.Compare(was, is, nil)
		low, high = difference.Low, difference.High
	case was.Method == model.Approximate || is.Method == model.Approximate:
		size.Method = model.Approximate
		return size
	default:
		return size
	}
	if change < 0 {
		low, high = -high, -low // the bounds of the absolute value
	}
	size.Method = model.Approximate
	size.Bounded = true
	size.Simplified = report.HasUnknownError(was) || report.HasUnknownError(is)
	switch {
	case was.SpansCases() || is.SpansCases():
		size.Note = cmp.Or(is.Note, was.Note)
		size.Bounded = is.SpansCases() || low < high // Otherwise it holds for the old version's usual case alone.
	case c.Interval != nil && m == model.Downtime && !size.Simplified && max(was.Confidence, is.Confidence) > 0:
		size.Method = model.Simulated
		size.Confidence = max(was.Confidence, is.Confidence)
	}
	size.Low = low
	size.High = high
	return size
}

// signOf returns "-" if x is negative, and otherwise "+".
func signOf(x float64) string {
	if x < 0 {
		return "-"
	}
	return "+"
}

// labelsOf labels the services that share an effect. Replicas of one service get a single joint label.
func (d *Diff) labelsOf(e *sharedEffect) []string {
	var names, labels []string
	for _, c := range e.services {
		names = append(names, c.Name)
		labels = append(labels, d.serviceLabel(c.Name))
	}
	areCopies := len(lists.UniqueBy(names, model.Unindexed)) == 1
	if len(names) > 1 && areCopies && model.JointName(names) != "" {
		return []string{d.serviceLabel(model.JointName(names))}
	}
	return labels
}

// effectBlocks returns the tables that compare the results of the services, for lines of up to width columns. There is
// one table for each of e.blocks, and one for all of e.rest. Footnotes name the remaining services. If there is no
// table, the footnotes leave out the services that are unchanged or almost unchanged.
func (d *Diff) effectBlocks(e sortedEffects, width int) []layout.Block {
	limit := report.MaxNames
	if d.Complete {
		limit = len(d.Results)
	}
	var blocks []layout.Block
	for _, effect := range e.blocks {
		blocks = append(blocks, effect.block(d.labelsOf(effect), limit, width))
	}
	if len(e.rest) > 0 {
		blocks = append(blocks, d.restBlock(e.rest))
	}
	footnote := func(label string, names []string) string {
		if len(names) == 0 {
			return ""
		}
		return label + ": " + lists.Join(names, limit)
	}
	minor := footnote("Only other measures change (see --all)", e.minor)
	unknown := footnote("Too imprecise to compare", e.unknown)
	skipped := footnote("Not compared (see --all)", d.Skipped)
	if blocks == nil {
		return []layout.Block{layout.Paragraphs(lists.WithoutEmpty(minor, unknown, skipped)...)}
	}
	unmeasured := footnote("No measurable change "+boundText(e.bound), e.unmeasured)
	slight := footnote("Almost unchanged", e.slight)
	unchanged := footnote("Unchanged", e.unchanged)
	last := &blocks[len(blocks)-1]
	last.Footnotes = append(last.Footnotes, lists.WithoutEmpty(minor, unknown, unmeasured, slight, unchanged, skipped)...)
	return blocks
}

// block returns the table "Effect on NAME", with the measures before and after for the services in e. If their names do
// not fit into the caption, it names the first, and a footnote lists up to limit of the others. It leaves out the sizes
// of the changes if the table would be wider than width columns.
func (e *sharedEffect) block(names []string, limit, width int) layout.Block {
	const (
		mostNames   = 3  // in the caption
		widestNames = 24 // columns
	)
	t := layout.Block{Kind: layout.InlineKind, Head: []string{"", "BEFORE", "AFTER", ""}, Align: "lrrr"}
	for _, row := range e.rows {
		t.Rows = append(t.Rows, []string{row.label, row.before, row.after, row.change})
	}
	subject := model.JoinNames(names)
	// Many or long names do not fit into the caption, so all but the first go below the table.
	tooWide := len(names) > 1 && layout.Width(subject) > widestNames
	if len(names) > mostNames || tooWide {
		subject = names[0]
		t.Footnotes = append(t.Footnotes, "The same for: "+lists.Join(names[1:], limit))
	}
	if e.likelyRange != "" {
		t.Footnotes = append(t.Footnotes, e.likelyRange)
	}
	caption := "Effect on " + subject
	widths := t.Widths()
	// The caption shares the first column with the indented labels.
	widths[0] = max(widths[0]+len(layout.Margin), layout.Width(caption)+1)
	if layout.LineWidth(widths) > width {
		const changeColumn = 3
		for _, row := range t.Rows {
			row[changeColumn] = "" // WithCaption drops the empty column
		}
	}
	return t.WithCaption(caption)
}

// restBlock returns a table with one row for each service in list. A row has the headline measure, such as
// availability, before and after the change. Without --all, it has at most maxEffectRows rows.
func (d *Diff) restBlock(list []*resultChange) layout.Block {
	m := d.headlineMeasure()
	t := layout.Block{Kind: layout.InlineKind, Head: []string{"", "BEFORE", "AFTER", "DOWNTIME/YEAR"}, Align: "lrrr"}
	more := len(list) - maxEffectRows
	if more > 0 && !d.Complete {
		t.Footnotes = []string{quantity.Plural(more, "1 more service: see --all", "%d more services: see --all")}
		list = list[:maxEffectRows]
	}
	for _, c := range list {
		name := d.serviceLabel(c.Name)
		downtimeChange := ""
		if c.How == howAdded || c.How == howRemoved {
			name += " (" + c.How + ")"
		} else if m == model.Availability {
			downtimeChange = d.changeCell(c, model.Downtime)
		}
		t.Rows = append(t.Rows, []string{name, d.cellText(c.Before, m), d.cellText(c.After, m), downtimeChange})
	}
	return t.WithCaption(measureLabel(m, list[0].Before, list[0].After))
}

// otherMeasures returns a table of the changes in measures other than the main ones. It covers the first service of
// each table in e.blocks, and a few services in which only such measures change. It is empty with --all, because the
// blocks then show everything.
func (d *Diff) otherMeasures(e sortedEffects) layout.Block {
	if d.Complete {
		return layout.Block{}
	}
	t := layout.Block{Align: "llrr", Head: []string{"SERVICE", "MEASURE", "BEFORE", "AFTER"}}
	var shown []string // the first service of each block, and a few in which only other measures change
	for _, effect := range e.blocks {
		shown = append(shown, d.serviceLabel(effect.services[0].Name))
	}
	shown = append(shown, e.minor[:min(len(e.minor), maxEffectBlocks)]...)
	for _, c := range d.rankedResults() {
		name := d.serviceLabel(c.Name)
		if !slices.Contains(shown, name) {
			continue
		}
		for _, row := range d.otherRows(c) {
			t.Rows = append(t.Rows, []string{name, row.label, row.before, row.after})
		}
	}
	return t.WithCaption("Other measures")
}
