package diffs

import (
	"fmt"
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
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A trend says whether a change is for the better or for the worse. When trends are combined, the largest one counts.
type trend int

const (
	neutral trend = iota
	better
	worse
)

// headline returns the first lines of a diff between two versions of a model. They describe the changes in the main
// service, in the cost and in the requirements. A service's line is split in two if it is wider than width.
//
// overall is worse if any service or requirement in these lines gets worse. Otherwise it is better if any improves.
func (d *Diff) headline(width int) (lines []string, overall trend) {
	lines, overall = d.serviceHeadlines(width)
	if cost := d.costChange(); cost != "" {
		lines = append(lines, cost)
	}
	lossLines, lossTrend := d.lossHeadlines()
	verdictLines, verdictTrend := d.verdictChanges().headlines()
	return slices.Concat(d.caveats(), lines, lossLines, verdictLines), max(overall, lossTrend, verdictTrend)
}

// caveats returns the reasons why the new version may look better than it is.
func (d *Diff) caveats() (lines []string) {
	if len(d.Omitted) > 0 {
		lines = append(lines, "The new results may be too good: "+safe.Text(lists.And(lists.Few(d.Omitted, 2))))
	}
	if len(d.Untracked) > 0 {
		lines = append(lines, "Both versions use the present content of "+
			safe.Text(lists.And(lists.Few(d.Untracked, 2)))+", which git does not track")
	}
	return append(lines, d.redefinitionHeadlines()...)
}

// headlines returns a line for each way in which verdicts change, and the direction of the change.
func (v verdictChanges) headlines() (lines []string, overall trend) {
	if n := len(v.missed); n > 0 {
		lines = append(lines, quantity.Plural(n,
			"1 requirement was met and is now missed", "%d requirements were met and are now missed"))
		overall = worse
	}
	if n := len(v.undecided); n > 0 {
		lines = append(lines, quantity.Plural(n,
			"1 requirement was met and is now undecided", "%d requirements were met and are now undecided"))
		overall = worse
	}
	if n := len(v.missedByMore); n > 0 {
		lines = append(lines, quantity.Plural(n,
			"1 requirement was not met and is now missed by more",
			"%d requirements were not met and are now missed by more"))
		overall = worse
	}
	if n := len(v.addedUnmet); n > 0 {
		lines = append(lines, quantity.Plural(n, "1 new requirement is not met", "%d new requirements are not met"))
		overall = worse
	}
	if n := len(v.met); n > 0 {
		lines = append(lines, quantity.Plural(n, "1 more requirement is now met", "%d more requirements are now met"))
		overall = max(overall, better) // worse takes precedence
	}
	return lines, overall
}

// headlineMeasure returns the measure that the headline compares. That is the unavailability for a fault tree, the
// durability or reliability if d.HeadlineMeasure names one of them, and otherwise the availability.
func (d *Diff) headlineMeasure() model.Measure {
	switch m := model.Measure(d.HeadlineMeasure); {
	case d.New.FaultTree:
		return model.Unavailability
	case m == model.Durability || m == model.Reliability:
		return m
	}
	return model.Availability
}

// inHeadline reports whether the named service is one of the main services, which the summary describes. A result that
// was saved by an earlier version of nines does not list them, so all its services count.
func (d *Diff) inHeadline(name string) bool {
	return d.Headline == nil || slices.Contains(d.Headline, name)
}

// hasRequirement reports whether either version has a requirement on the service of c.
func (d *Diff) hasRequirement(c *resultChange) bool {
	return slices.ContainsFunc(d.Requirements, func(q requirementChange) bool { return q.Name == c.Name })
}

// chooseLead returns the first of the story's services that has a requirement and clearly gets worse, or else the first
// that gets better, or else the first with a requirement. It returns "" if no service has one.
func (d *Diff) chooseLead(services []string) string {
	names := map[trend][]string{}
	for i := range d.Results {
		c := &d.Results[i]
		if c.ViewOf != "" || c.How == howRemoved || !d.hasRequirement(c) {
			continue
		}
		_, direction := d.largestChange([]*resultChange{c})
		if c.isNoisy() {
			direction = neutral
		}
		names[direction] = append(names[direction], c.Name)
	}
	for _, direction := range []trend{worse, better, neutral} {
		eligible := names[direction]
		if eligible == nil {
			continue
		}
		if i := slices.IndexFunc(services, func(name string) bool { return slices.Contains(eligible, name) }); i >= 0 {
			return services[i]
		}
		return eligible[0]
	}
	return ""
}

// splitByLead returns the lead or, without one, the headline services, and then the others.
func (d *Diff) splitByLead() (main, others []*resultChange) {
	for i := range d.Results {
		if c := &d.Results[i]; c.Name == d.Lead || d.Lead == "" && d.inHeadline(c.Name) {
			main = append(main, c)
		} else {
			others = append(others, c)
		}
	}
	return main, others
}

// isNoisy reports whether the confidence interval of the change in downtime is wider than the change.
func (c *resultChange) isNoisy() bool {
	return c.Interval != nil && c.Downtime != nil && c.Interval.High-c.Interval.Low > math.Abs(*c.Downtime)
}

// isMinor reports whether the change of a service that does not lead stays out of the headline. That applies to a view,
// such as the reads of a store. It also applies to a simulated change that is barely above the noise, unless the service
// has a requirement. Among many services, some show such a change by chance.
func (d *Diff) isMinor(c *resultChange) bool {
	return c.ViewOf != "" || c.isNoisy() && !d.hasRequirement(c) && !d.inHeadline(c.Name)
}

// serviceHeadlines returns the lines of a diff's headline that describe services, and the direction of the change. The
// first is about the main service. A second service is described in two cases:
//
//   - It gets worse, and the main service does not.
//   - It gets better, and the main service does not change.
//
// The direction is worse if either service gets worse. For a new model, or if nothing changes noticeably, the result
// is one line that says so. A large change in planned downtime adds a line.
func (d *Diff) serviceHeadlines(width int) ([]string, trend) {
	main, others := d.splitByLead()
	others = slices.DeleteFunc(others, d.isMinor)
	if d.Old.File == "" { // there is no earlier version
		return []string{d.newModelText(main)}, neutral
	}
	mainChange, mainTrend := d.largestChange(main)
	if mainChange != nil && mainChange.isNoisy() { // A clear change comes first.
		if c, t := d.largestChange(slices.DeleteFunc(slices.Clone(main), (*resultChange).isNoisy)); c != nil {
			others = append(others, mainChange)
			mainChange, mainTrend = c, t
		}
	}
	otherChange, otherTrend := d.largestChange(others)
	planned, plannedTrend := d.plannedHeadline(width, main, others)
	if mainChange == nil && otherChange == nil {
		return append(planned, d.noChangeText()), plannedTrend
	}
	var lines []string
	switch {
	case mainChange != nil:
		lines = append(lines, d.changeText(mainChange, mainTrend, width)...)
	case len(main) == 0, len(d.Untracked) > 0: // An untracked file may have changed the main service.
	case main[0].How == howUnchanged:
		lines = append(lines, d.serviceLabel(main[0].Name)+": no change")
	case main[0].unmeasured() > 0:
		lines = append(lines, d.serviceLabel(main[0].Name)+": no measurable change "+boundText(main[0].unmeasured()))
	}
	// Trends are ordered neutral < better < worse, so this covers both cases in which a second service is described.
	if otherTrend > mainTrend {
		lines = append(lines, d.changeText(otherChange, otherTrend, width)...)
	}
	return append(lines, planned...), max(mainTrend, otherTrend)
}

// newModelText returns the headline for a model that has no earlier version. It includes the availability if main has
// exactly one service.
func (d *Diff) newModelText(main []*resultChange) string {
	if len(main) != 1 || d.headlineMeasure() != model.Availability {
		return "New model"
	}
	if main[0].After.Text(model.Availability) == "" {
		return "New model"
	}
	availability := d.cellText(main[0].After, model.Availability)
	return fmt.Sprintf("New model: %s is %s available", d.serviceLabel(main[0].Name), availability)
}

// worsening returns how much worse a service gets: the added seconds of downtime per year, or the added probability of
// failure if the headline is about durability or reliability. It is negative for a gain, and 0 if the change is unknown
// or too small to show. A missed limit on outages takes precedence; see focusChangeOf.
func (d *Diff) worsening(c *resultChange) float64 {
	if d.losesRepair(c) {
		return model.Year
	}
	if focused := d.focusChangeOf(c); focused != nil {
		return focused.worsening()
	}
	if c.How != howChanged || c.isRedefined(d.headlineMeasure()) {
		return 0
	}
	if m := d.headlineMeasure(); m == model.Durability || m == model.Reliability {
		return c.addedRisk(m)
	}
	if c.isRedefined(model.Downtime) {
		return c.addedRisk(model.Availability) * report.CountedYear(c.After)
	}
	if c.Downtime == nil || !c.isNotable() {
		return 0
	}
	return c.clearChange()
}

// addedRisk returns the rise in the probability of failure, 1 - m, where m is a measure near 1. It returns 0
// if the change is unknown, within the error of the values, or too small to show.
func (c *resultChange) addedRisk(m model.Measure) float64 {
	was, knownBefore := c.Before.Find(m)
	is, knownAfter := c.After.Find(m)
	if !knownBefore || !knownAfter {
		return 0
	}
	withinError := !hasMoved(c.Before, c.After, m)
	looksTheSame := quantity.Full.Shown(was) == quantity.Full.Shown(is)
	if withinError || looksTheSame {
		return 0
	}
	return is.Complement.Value - was.Complement.Value
}

// largestChange returns the service with the largest loss or, if none gets worse, the largest gain. Among nearly equal
// changes it prefers the first. It returns nil if nothing changes noticeably.
func (d *Diff) largestChange(list []*resultChange) (*resultChange, trend) {
	if c := firstOfLargest(list, d.worsening); c != nil {
		return c, worse
	}
	gain := func(c *resultChange) float64 { return -d.worsening(c) }
	if c := firstOfLargest(list, gain); c != nil {
		return c, better
	}
	return nil, neutral
}

// firstOfLargest returns the first change whose size is within 1 % of the largest, or nil if no size is positive.
func firstOfLargest(list []*resultChange, size func(*resultChange) float64) *resultChange {
	const nearlyEqual = 0.99
	largest := 0.0
	for _, c := range list {
		largest = max(largest, size(c))
	}
	for _, c := range list {
		if largest > 0 && size(c) >= nearlyEqual*largest {
			return c
		}
	}
	return nil
}

// isNotable reports whether the change of the downtime is large enough to show in three significant digits. An unknown
// change counts as notable.
func (c *resultChange) isNotable() bool {
	if c.Before == nil || c.After == nil || c.Downtime == nil {
		return true
	}
	was := c.Before[model.Downtime].Value
	is := c.After[model.Downtime].Value
	return math.Abs(*c.Downtime) >= 0.0005*max(was, is) // half of 0.1 %, the finest step of three digits
}

// changeText describes the change of one service in the headline measure, as in "shop: 5 min more downtime per year
// (old → new)". t gives the direction. The two values move to a second line if the text is wider than width.
func (d *Diff) changeText(c *resultChange, t trend, width int) []string {
	pick := func(ifWorse, ifBetter string) string {
		if t == worse {
			return ifWorse
		}
		return ifBetter
	}
	m := d.headlineMeasure()
	was, is := d.cellText(c.Before, m), d.cellText(c.After, m)
	name := c.Name
	var change string
	switch focused := d.focusChangeOf(c); {
	case d.losesRepair(c):
		change = "now ends up down for good"
		was, is = d.cellText(c.Before, model.Availability), d.cellText(c.After, model.Availability)
	case focused != nil:
		name = focused.name
		change = summary.MeasureChange(focused.Focus, t == worse)
		was, is = report.DetailOf(d.Complete).InProse(focused.was), report.DetailOf(d.Complete).InProse(focused.is)
	case m == model.Unavailability:
		change = pick("more", "less") + " likely to fail"
	case m == model.Reliability:
		change = summary.MeasureChange(judge.Focus{Measure: m}, t == worse)
	case m == model.Durability || c.isRedefined(model.Downtime):
		change = pick("lower ", "higher ") + string(m)
	default:
		amount := report.DetailOf(d.Complete).InProse(c.changeSize(model.Downtime, *c.Downtime))
		change = amount + pick(" more", " less") + " downtime per year"
	}
	values := fmt.Sprintf("(%s → %s)", was, is)
	return layout.FillLines([]string{d.serviceLabel(name) + ": " + change, values}, " ", width)
}

// noChangeText returns the headline of a diff in which no service has a change of known and noticeable size. The text
// distinguishes a change of unknown size, a slight change, added or removed services, a change in other measures only,
// results that are too imprecise to compare, and no change at all. The first of these that applies is reported.
func (d *Diff) noChangeText() string {
	m := d.headlineMeasure()
	seen := map[string]bool{}     // the kinds of change that occur
	hasUnknownChange := false     // a service changes, but its change in downtime is unknown
	hasSlightChange := false      // m changes, but by too little to show
	unmeasured := &resultChange{} // a service whose change is within the noise; see leadsUnmeasured
	for i := range d.Results {
		c := &d.Results[i]
		isView := c.ViewOf != "" // such as the long outages of a service, which come and go with a requirement
		if isView && (c.How == howAdded || c.How == howRemoved) {
			continue
		}
		seen[c.How] = true
		if c.Before == nil || c.After == nil || c.How == howUnchanged {
			continue
		}
		if c.isRedefined(m) && !isView {
			return fmt.Sprintf("%s: the effect on %s is unknown", d.serviceLabel(c.Name), m)
		}
		moved := hasMoved(c.Before, c.After, m)
		if c.Downtime != nil {
			hasSlightChange = hasSlightChange || moved || m == model.Availability && c.clearChange() != 0
			continue
		}
		if c.unmeasured() > 0 && m == model.Availability {
			if d.leadsUnmeasured(c, unmeasured) {
				unmeasured = c
			}
			continue
		}
		// The change of downtime is unknown, but the values may still show that m changes.
		was := c.Before.Text(m)
		is := c.After.Text(m)
		if was != "" && is != "" && moved {
			return fmt.Sprintf("%s: %s changes (%s → %s)", d.serviceLabel(c.Name), m, was, is)
		}
		hasUnknownChange = hasUnknownChange || !isView
	}
	switch {
	case len(d.Untracked) > 0:
		return fmt.Sprintf("The effect on %s is unknown: the old content of a used file is missing", m)
	case hasUnknownChange:
		return fmt.Sprintf("The effect on %s is unknown: the results are missing or too imprecise", m)
	case unmeasured.unmeasured() > 0:
		return d.serviceLabel(unmeasured.Name) + ": no measurable change " + boundText(unmeasured.unmeasured())
	case hasSlightChange:
		return fmt.Sprintf("Almost no change in %s", m)
	case seen[howAdded] || seen[howRemoved]:
		return fmt.Sprintf("Services were added or removed, with no change in %s for the others", m)
	case seen[howChanged] || slices.ContainsFunc(d.Requirements, requirementChange.hasNewResult):
		return fmt.Sprintf("No change in %s", m)
	case seen[howUnknown]:
		return "No change was found, but some results are too imprecise to rule one out"
	}
	return "No results change"
}

// losesRepair reports whether the service was available in the long run, and no longer is.
func (d *Diff) losesRepair(c *resultChange) bool {
	was, _ := c.Before.Find(model.Availability)
	is, known := c.After.Find(model.Availability)
	return d.headlineMeasure() == model.Reliability && known && is.Value == 0 && was.Bounds().Low > 0
}

// leadsUnmeasured reports whether the headline should name c instead of other, if neither has a measurable change. It
// prefers a main service, and then the service whose downtime can change most.
func (d *Diff) leadsUnmeasured(c, other *resultChange) bool {
	if other.unmeasured() > 0 && d.inHeadline(c.Name) != d.inHeadline(other.Name) {
		return d.inHeadline(c.Name)
	}
	return c.unmeasured() > other.unmeasured()
}

// costChange says how the monthly running cost changes, and when a higher cost pays off. It is "" if the cost stays
// the same.
func (d *Diff) costChange() string {
	var extra float64 // added cost per month
	var saved float64 // seconds of downtime per year, for the main service that gains the most
	main, _ := d.splitByLead()
	for i := range d.Results {
		c := &d.Results[i]
		before, wasPriced := c.Before.Find(model.RunningCost)
		after, isPriced := c.After.Find(model.RunningCost)
		if !wasPriced || !isPriced || c.isRedefined(model.RunningCost) {
			continue
		}
		extra = after.Value - before.Value // the running cost is that of the whole model, so it is not added up
		if c.isNotable() && (main == nil || slices.Contains(main, c)) {
			saved = max(saved, -c.clearChange())
		}
	}
	money := func(x float64) string {
		return strings.TrimSpace(quantity.Money(x) + " " + safe.Text(d.New.Currency))
	}
	switch {
	case quantity.Money(math.Abs(extra)) == quantity.Money(0): // the change rounds to 0
		return ""
	case extra < 0:
		return "Costs " + money(-extra) + " less per month"
	case saved > 0:
		extraPerYear := extra * model.Year / model.Month
		hoursSaved := saved / 3600
		breakEven := quantity.ThreeDigits(extraPerYear / hoursSaved)
		return fmt.Sprintf("Costs %s more per month, which pays off if downtime costs over %s per hour",
			money(extra), money(breakEven))
	}
	return "Costs " + money(extra) + " more per month"
}

// boundText returns the bound of a change that is too small to measure, in parentheses.
func boundText(seconds float64) string {
	return "(at most " + quantity.Duration(seconds) + " of downtime per year)"
}

// lossHeadlines returns a line for each standby or store whose RPO changes, and the direction of the changes.
func (d *Diff) lossHeadlines() (lines []string, overall trend) {
	rpoOf := func(m report.Measures) (seconds float64, known bool) {
		if v, finite := m[model.RPO]; finite {
			return v.Value, true
		}
		_, losesWrites := m[model.LossEvents]
		return math.Inf(1), losesWrites
	}
	for i := range d.Results {
		c := &d.Results[i]
		was, knownBefore := rpoOf(c.Before)
		is, knownAfter := rpoOf(c.After)
		if !knownBefore || !knownAfter || was == is {
			continue
		}
		change, direction := "less", better
		if is > was {
			change, direction = "more", worse
		}
		lines = append(lines,
			fmt.Sprintf("%s: can lose %s data (%s → %s)",
				d.serviceLabel(c.Name), change, verdict.LostText(was), verdict.LostText(is)))
		overall = max(overall, direction)
	}
	return lines, overall
}
