package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file writes the sentence in which a chart states what its data shows.

func inQuotes(name string) string { return "“" + name + "”" }

// aboutTime writes a time with two significant digits, as in "about 24 min".
func aboutTime(seconds float64) string {
	return strings.Replace(quantity.RoughDuration(seconds), quantity.ApproxSign, "about", 1)
}

// extentOf returns the bounds of the interval of d, or its value twice if it has none.
func extentOf(d chart.Dot) (low, high float64) {
	if d.Low < d.High {
		return d.Low, d.High
	}
	return d.Value, d.Value
}

// ninesFinding returns the finding of an availability chart. It is about the service that uses the largest share of its
// error budget. Without SLOs, it is about the headline service, or else the least available one.
func ninesFinding(list []Variant, rows []chart.DotRow) string {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r chart.DotRow) bool { return cmp.Or(r.Texts...) == "" })
	if len(rows) == 0 {
		return ""
	}
	budgetUsed := func(r chart.DotRow) float64 {
		switch {
		case r.Required > 0:
			return r.Worst() / r.Required
		case r.Keep:
			return -1
		}
		return -2
	}
	lead := slices.MaxFunc(rows, func(a, b chart.DotRow) int {
		return cmp.Or(cmp.Compare(budgetUsed(a), budgetUsed(b)), cmp.Compare(a.Worst(), b.Worst()))
	})
	if len(list) > 1 {
		return comparedAvailability(list, lead)
	}
	available := lead.Name + " is " + lead.Texts[0] + " available" + ninesRemark(list[0].ResultOf(lead.Name))
	slo := chartSLOOf(list[0].System, lead.Name)
	switch status := list[0].SLOStatus[lead.Name]; {
	case status == model.Pass:
		return available + ", and meets its " + slo.name() + "."
	case status == model.Fail:
		return available + ", and misses its " + slo.name() + "."
	case slo.exists():
		return available + ", against an SLO of " + slo.percent() + "."
	case len(rows) > 1 && !lead.Keep:
		return "The lowest availability is " + lead.Texts[0] + ninesRemark(list[0].ResultOf(lead.Name)) + ", for " + lead.Name + "."
	}
	return available + "."
}

// ninesRemark returns a remark such as " (3.28 nines)" to follow an availability, or "" if r has no finite nines.
func ninesRemark(r *Result) string {
	nines, known := r.Measures.Find(model.Nines)
	if !known || !quantity.Finite(nines.Value) {
		return ""
	}
	return " (" + quantity.InProse(nines) + " nines)"
}

// budgetFinding returns the finding of a chart of causes. For a single service with a steady state, it starts with the
// availability.
func budgetFinding(list []Variant, b *chart.Bars) string {
	largest := rankingFinding(b, "largest cause")
	service := list[0].firstView()
	r := list[0].ResultOf(service.Target.Name)
	if len(list) > 1 || service.inProbabilities() || r == nil {
		return largest
	}
	available, known := r.Measures.Find(model.Availability)
	if !known {
		return largest
	}
	clause := r.Name + " is " + quantity.InProse(available) + " available" + ninesRemark(r)
	if largest == "" {
		return clause + "."
	}
	return clause + ", and " + strings.ToLower(largest[:1]) + largest[1:]
}

// comparedAvailability returns the finding on a row with a dot for each variant. Some dot must have a value.
func comparedAvailability(list []Variant, row chart.DotRow) string {
	if options := variantOptions(list, row.Name); len(options) > 1 && slices.ContainsFunc(options, designOption.hasSLO) {
		return optionsFinding(options, row.Name)
	}
	var all []reading
	for i, d := range row.Dots {
		if !math.IsNaN(d.Value) {
			all = append(all, reading{option: inQuotes(list[i].Name), value: -d.Value, text: row.Texts[i]})
		}
	}
	return rangeFinding("The availability of "+row.Name, all)
}

// A reading is the value that one option has in a comparison.
type reading struct {
	option string
	value  float64
	text   string
}

// rangeFinding names the lowest and the highest of some readings. subject begins the sentence.
func rangeFinding(subject string, all []reading) string {
	if len(all) == 0 {
		return ""
	}
	byValue := func(a, b reading) int { return cmp.Compare(a.value, b.value) }
	low, high := slices.MinFunc(all, byValue), slices.MaxFunc(all, byValue)
	switch {
	case len(all) == 1:
		return fmt.Sprintf("%s is %s for %s.", subject, low.text, low.option)
	case low.text == high.text:
		return fmt.Sprintf("%s is %s in every case.", subject, low.text)
	}
	return fmt.Sprintf("%s ranges from %s for %s to %s for %s.", subject, low.text, low.option, high.text, high.option)
}

// leadingRows returns the names of the rows with the longest bar of b, joined for a sentence, and the text of that bar.
// The names are "" if there are no such rows.
func leadingRows(b *chart.Bars) (names, amount string, isTie bool) {
	const maxNames = 2
	var longest chart.Bar
	var leaders []string
	for _, row := range b.Rows {
		bar := slices.MaxFunc(row.Bars, func(x, y chart.Bar) int { return cmp.Compare(x.Length, y.Length) })
		switch {
		case row.Rest:
		case bar.Text == longest.Text:
			leaders = append(leaders, row.Name)
		case bar.Length > longest.Length:
			longest = bar
			leaders = []string{row.Name}
		}
	}
	if leaders == nil {
		return "", "", false
	}
	return lists.And(lists.Few(leaders, maxNames)), longest.Text, len(leaders) > 1
}

// rankingFinding names the longest bar of b. noun says what its row is, such as "largest cause".
func rankingFinding(b *chart.Bars, noun string) string {
	names, amount, isTie := leadingRows(b)
	if len(b.Groups) > 1 {
		amount = "up to " + amount
	}
	switch {
	case names == "":
		return ""
	case isTie:
		return fmt.Sprintf("The %ss are %s, at %s each.", noun, names, amount)
	}
	return fmt.Sprintf("The %s is %s, at %s.", noun, names, amount)
}

// rangesFinding returns the finding of a chart of uncertain inputs, whose row for all params together is all.
func rangesFinding(r *model.Result, all chart.DotRow, slo chartSLO) string {
	var text string
	switch d := all.Dots[0]; {
	case !slo.exists():
		text = "The likely downtime of " + r.Target.Name + " is " + all.Texts[0] + " per year"
	case d.High <= slo.allowed:
		text = r.Target.Name + " is above its " + slo.name() + " throughout the likely range"
	case d.Low > slo.allowed:
		text = r.Target.Name + " is below its " + slo.name() + " throughout the likely range"
	default:
		text = "The uncertain inputs decide whether " + r.Target.Name + " reaches its " + slo.name()
	}
	if len(r.Sensitivity) > 1 {
		text += ", and " + r.Sensitivity[0].Param.Declared + " matters most"
	}
	return text + "."
}

// medianLife returns the time at which a reliability curve crosses 50 %. It assumes a constant failure rate between two
// points. It returns false if the curve does not cross, or is too coarse or too uncertain there.
func medianLife(values []model.Value) (seconds float64, known bool) {
	const maxWidth = 0.15 // of the interval of the reliability
	i := slices.IndexFunc(values, func(v model.Value) bool { return v.Value <= 0.5 })
	if i < 2 {
		return 0, false
	}
	before, after := values[i-1], values[i]
	low, high := extentOf(dotOf(after))
	share := math.Log(before.Value/0.5) / math.Log(before.Value/after.Value)
	return before.At + share*(after.At-before.At), high-low <= maxWidth
}

func medianLifeFinding(subject, median string) string {
	return subject + " has a 50 % chance of an outage within " + median + "."
}

// reliabilityFinding gives the median time to failure, or else one point of the curve.
func reliabilityFinding(subject string, values []model.Value) string {
	if median, known := medianLife(values); known {
		return medianLifeFinding(subject, aboutTime(median))
	}
	v := values[len(values)-1]
	if i := slices.IndexFunc(values, func(v model.Value) bool { return v.Value <= 0.5 }); i >= 0 {
		v = values[i]
	}
	return fmt.Sprintf("The chance that %s has no outage within %s is %s.", subject, curveTime(v.At), curveText(v))
}

// notCountingUntimed adds to a finding on the reliability the components that have only an availability. They count only
// if they are down from the start.
func notCountingUntimed(finding string, list []Variant, courses []Course) string {
	const maxNames = 3
	var names []string
	for _, c := range courses {
		names = append(names, list[c.Variant].System.WithoutRepairTime(c.Target)...)
	}
	if names == nil {
		return finding
	}
	return fmt.Sprintf("%s, not counting new outages of %s (no repair time).",
		strings.TrimSuffix(finding, "."), lists.And(lists.Few(lists.Unique(names), maxNames)))
}

// curveTime writes the time of a point on a curve, which is seldom a round number.
func curveTime(seconds float64) string {
	const day = 86400
	if math.Mod(seconds, day) == 0 {
		return quantity.Period(seconds)
	}
	return quantity.Duration(seconds)
}

// curveText writes a value on a curve over time. If no run has failed, or every run, it writes the confidence bound.
func curveText(v model.Value) string {
	switch {
	case v.Method == model.Simulated && v.Complement.Value == 0:
		return "at least " + quantity.AtLeast(model.ProbOf(v.Complement.High).Not())
	case v.Method == model.Simulated && v.Value == 0:
		return "at most " + quantity.AtMost(model.ProbOf(v.High))
	}
	return quantity.InProse(v)
}

// availabilityFinding gives the outcome of a curve of the availability, or its worst dip if it recovers from that.
func availabilityFinding(subject string, c Course, slo chartSLO) string {
	values := c.Values
	const dipRatio = 1.5 // between the confidence bounds, so that noise does not count as a dip
	const similarDepth = 0.8
	worst := slices.MaxFunc(values, func(a, b model.Value) int {
		return cmp.Compare(a.Complement.Value, b.Complement.Value)
	})
	depth, _ := extentOf(dotOf(worst.Not()))
	// A curve may end in a dip that repeats, such as a maintenance. An earlier dip then shows that it recovers.
	firstDip := worst.At
	for _, v := range values {
		if low, _ := extentOf(dotOf(v.Not())); low >= similarDepth*depth {
			firstDip = min(firstDip, v.At)
		}
	}
	recovers := slices.ContainsFunc(values[len(values)/2:], func(v model.Value) bool {
		_, high := extentOf(dotOf(v.Not()))
		return v.At > firstDip && dipRatio*high < depth
	})
	v := c.outcome()
	text := fmt.Sprintf("After %s, %s is %s available", curveTime(v.At), subject, curveText(v))
	if c.LongRun != nil {
		text = fmt.Sprintf("In the long run, %s is %s available", subject, curveText(v))
	}
	if recovers {
		v = worst
		text = fmt.Sprintf("The availability of %s dips to %s", subject, curveText(v))
		if v.Method == model.Simulated { // A shorter dip, such as a maintenance, is deeper than it looks.
			text += " (averaged over " + aboutTime(values[1].At) + ")"
		}
	}
	switch low, high := extentOf(dotOf(v.Not())); {
	case !slo.exists():
		return text + "."
	case low > slo.allowed:
		return text + ", below its " + slo.name() + "."
	case high < slo.allowed:
		return text + ", above its " + slo.name() + "."
	}
	return text + ", against an SLO of " + slo.percent() + "."
}

// courseFinding returns the finding of a chart over time. It compares the median times to failure if all are known, and
// otherwise describes the worst line. lines has the name and the SLO of each course.
func courseFinding(m model.Measure, courses []Course, lines []lineSLO) string {
	worst := slices.MaxFunc(lists.Indexes(len(courses)), func(i, j int) int {
		return cmp.Compare(courses[i].outcome().Complement.Value, courses[j].outcome().Complement.Value)
	})
	subject := func(i int) string {
		if lines[i].line == courses[i].Target.Name {
			return lines[i].line
		}
		return inQuotes(lines[i].line)
	}
	if m != model.Reliability {
		// A line that ends below its SLO matters more than a lower line that does not.
		mostUsed := 1.0 // of the error budget
		for i, c := range courses {
			down := c.outcome().Complement.Value
			if lines[i].exists() && down/lines[i].allowed > mostUsed {
				worst = i
				mostUsed = down / lines[i].allowed
			}
		}
		return availabilityFinding(subject(worst), courses[worst], lines[worst].chartSLO)
	}
	var medians []reading
	for i, c := range courses {
		if median, known := medianLife(c.Values); known {
			medians = append(medians, reading{option: subject(i), value: median, text: aboutTime(median)})
		}
	}
	if len(courses) > 1 && len(medians) == len(courses) {
		return rangeFinding("The median time to failure", medians)
	}
	return reliabilityFinding(subject(worst), courses[worst].Values)
}

// howManyOf writes an estimated share before a plural noun, as in "about 4 of 10". It gives the bounds if they are too
// far apart for that.
func howManyOf(e model.Estimate) string {
	switch {
	case e.Low == 0 || e.High > 2*e.Low && e.High < 0.02:
		return fmt.Sprintf("at most %g %% of", math.Ceil(1000*e.High-1e-9)/10) // rounded up
	case e.High > 2*e.Low || e.High-e.Low > 0.15:
		return summary.PercentRange(e.Low, e.High) + " of"
	case e.Value >= 0.95:
		return "almost all"
	case e.Value >= 0.25:
		return fmt.Sprintf("about %.0f of 10", 10*e.Value)
	}
	return "about 1 of " + quantity.Short(math.Round(1/e.Value))
}

// quantileText writes a simulated time for a sentence, with its bounds if they are far apart.
func quantileText(q estimate) string {
	const maxRatio = 1.5
	e := q.toModel()
	if e.High > 0 && e.High <= maxRatio*e.Low {
		return aboutTime(e.Value)
	}
	return cmp.Or(timeEstimate(e), "an unknown time")
}
