package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// singlePointTones is the legend of the charts of causes and importance.
var singlePointTones = map[chart.Tone]string{
	chart.Primary:   "single point of failure",
	chart.Secondary: "only until detection or failover, or with other failures",
}

// A causeChart holds what the versions of a chart of causes have in common.
type causeChart struct {
	designs []Design
	names   *summary.Names
	totals  section // without outcomes if the amounts are probabilities
}

// Causes returns a bar chart of the causes of downtime in the Explanation of each design. Several designs stand side by
// side. The causes for which there is no room share a last row.
func Causes(list []Design) *chart.Table {
	c := causeChart{designs: list, names: namesIn(list...)}
	c.totals.label = c.names.Label(list[0].Explanation.Target.Name)
	for _, d := range list {
		if !d.FaultTree && d.Explanation.At == 0 {
			c.totals.outcomes = append(c.totals.outcomes, d.outcomes()...)
		}
	}
	if len(c.totals.outcomes) < len(list) {
		c.totals.outcomes = nil
	}
	g := c.table(summary.MaxCauses + 1) // as many as the table of causes may have
	g.Narrower = keepBest(list, Causes)
	return g
}

// table returns the chart with limit rows for the largest causes.
func (c causeChart) table(limit int) *chart.Table {
	var explanations []*model.Explanation
	for _, d := range c.designs {
		explanations = append(explanations, d.Explanation)
	}
	rows := slices.DeleteFunc(c.names.CompareCauses(explanations, limit), func(r summary.CauseRow) bool {
		return r.Rest > 0 && !slices.ContainsFunc(r.Causes, func(c summary.Cause) bool { return c.Share >= minBarShare })
	})
	g := &chart.Table{Caption: c.caption()}
	g.Shorter = func(n int) *chart.Table { return c.table(max(1, n-1)) }
	if len(c.designs) == 1 {
		c.addRanking(g, rows)
	} else {
		c.addComparison(g, rows)
	}
	return g
}

func (c causeChart) caption() chart.Caption {
	x := c.designs[0].Explanation
	k := chart.Caption{Head: c.totals.label + ": causes of failure", Source: longRunSource(c.designs...)}
	switch mission := x.At; { // At is set only if nothing is repaired
	case c.totals.outcomes != nil:
		k.Head = c.totals.label + ": causes of downtime"
		k.Below = "Expected downtime per year"
	case mission > 0 && summary.HasPartialFailures(x):
		k.Below = "Probability that a request fails after " + quantity.Period(mission)
	case mission > 0:
		k.Below = "Probability of failure within " + quantity.Period(mission)
	default:
		k.Below = "Probability of failure"
	}
	k.Below += ", by cause."
	if len(c.designs) == 1 && !math.IsNaN(x.Down) {
		k = k.WithNote("The total is " + c.total(0) + ".")
	}
	if slos := lists.UniqueBy(c.totals.outcomes, func(o outcome) objective { return o.slo }); len(slos) == 1 && slos[0].slo.exists() {
		k = k.WithNote("The " + slos[0].slo.name() + " allows " + c.write(slos[0].slo.budget()) + ".")
	}
	if c.totals.outcomes != nil {
		k = k.WithNote(longRunNote(c.designs...))
	}
	return k
}

// write formats a downtime. A comparison has one unit throughout.
func (c causeChart) write(v model.Value) string {
	if len(c.designs) == 1 {
		return timeText(v)
	}
	return unitOf(c.totals).write(v)
}

// total writes the sum of the causes of design i.
func (c causeChart) total(i int) string {
	if c.totals.outcomes == nil {
		return quantity.Share(model.ProbOf(c.designs[i].Explanation.Down))
	}
	return c.write(c.totals.outcomes[i].downtime)
}

// bar returns the bar of a cause in design i, and the text of its share.
func (c causeChart) bar(i int, cause summary.Cause) (bar chart.Bar, share string) {
	bar = chart.Bar{Facet: i, Text: "none"}
	switch {
	case cause.Entries == nil:
		if c.designs[i].Explanation.Budget[0].Simulated() {
			bar.Text = "none seen"
		}
	case math.IsNaN(c.designs[i].Explanation.Down):
		bar.To = cause.Share
		bar.Text = "unknown"
		share = summary.Percent(cause.Share)
	case c.totals.outcomes == nil:
		bar.To = cause.Share * c.designs[i].Explanation.Down
		bar.Text = quantity.Share(model.ProbOf(bar.To))
		share = summary.Percent(cause.Share)
	default:
		total := c.totals.outcomes[i].downtime
		bar.To = cause.Share * total.Value
		amount := cause.Downtime(total)
		if math.IsNaN(amount.Value) {
			amount = roughTime(bar.To)
		}
		bar.Text = timeText(amount)
		if len(c.designs) > 1 {
			bar.Text = unitOf(c.totals).writePart(amount)
		}
		_, share = cause.Amounts(total)
	}
	return bar, share
}

// addRanking adds the rows and the finding for a single design.
func (c causeChart) addRanking(g *chart.Table, rows []summary.CauseRow) {
	var ranked []reading
	for _, r := range rows {
		cause := r.Causes[0]
		bar, share := c.bar(0, cause)
		bar.Tone = chart.Secondary
		bar.Text += " (" + share + ")"
		switch singles, _ := summary.CountSinglePoints(c.designs[0].Explanation, cause.Entries...); {
		case r.Rest > 0:
			bar.Tone = chart.Neutral
		case singles > 0:
			bar.Tone = chart.Primary
			g.Tones = singlePointTones
			if all := len(cause.Entries); singles < all {
				g.Caption = g.WithNote(fmt.Sprintf("Single points of failure in %s: %d of %d.", inQuotes(r.Label), singles, all))
			}
		}
		if r.Rest == 0 {
			ranked = append(ranked, reading{Option: r.Phrase, Value: bar.To, Text: bar.Text})
		}
		g.Rows = append(g.Rows, chart.Row{Name: r.Label, Bars: []chart.Bar{bar}})
	}
	g.Finding = rankingFinding("largest cause", ranked)
	if c.totals.outcomes != nil && ranked != nil {
		g.Finding = c.totals.label + " " + c.totals.outcomes[0].available() + ", and t" + g.Finding[1:]
	}
}

// addComparison adds the facets, the rows and the finding for several designs. It highlights the bars that differ.
func (c causeChart) addComparison(g *chart.Table, rows []summary.CauseRow) {
	var totals []reading
	mixesTimes := len(lists.UniqueBy(c.designs, func(d Design) float64 { return d.Explanation.At })) > 1
	for i, d := range c.designs {
		facet := chart.Facet{Name: d.Name, Lines: []string{c.total(i) + " in total"}}
		if c.totals.outcomes != nil {
			o := c.totals.outcomes[i]
			facet.Lines = append(facet.Lines, o.nines()+" nines")
			if verdictColumn(c.totals.outcomes) != nil {
				facet.Lines = append(facet.Lines, cmp.Or(o.verdict(), "no SLO"))
			}
			facet.Missed = o.status == model.Fail
		}
		if mission := d.Explanation.At; mixesTimes && mission > 0 {
			facet.Lines = append(facet.Lines, "after "+quantity.Period(mission))
		} else if mixesTimes {
			facet.Lines = append(facet.Lines, "in the long run")
		}
		g.Facets = append(g.Facets, facet)
		totals = append(totals, reading{Option: inQuotes(d.Name), Value: d.Explanation.Down, Text: c.total(i)})
	}
	g.Tones = map[chart.Tone]string{chart.Primary: "clearly differs from " + totals[0].Option}
	longest := 0.0 // of the bars in the first design
	for _, r := range rows {
		bar, _ := c.bar(0, r.Causes[0])
		longest = max(longest, bar.To)
	}
	var largest reading // difference in one cause
	for _, r := range rows {
		row := chart.Row{Name: r.Label}
		for i, cause := range r.Causes {
			bar, _ := c.bar(i, cause)
			bar.Tone = chart.Neutral
			row.Bars = append(row.Bars, bar)
			first := row.Bars[0]
			size := math.Abs(bar.To - first.To)
			if size < minBarShare*longest || overlap(likelyRange(first, r.Causes[0]), likelyRange(bar, cause)) {
				continue
			}
			row.Bars[i].Tone = chart.Primary
			row.Bars[i].Bold = true
			if size > largest.Value && r.Rest == 0 {
				largest.Value = size
				largest.Text = fmt.Sprintf("The totals are too close to rank, and differ most in %s: %s for %s and %s for %s.",
					r.Phrase, first.Text, totals[0].Option, bar.Text, totals[i].Option)
			}
		}
		g.Rows = append(g.Rows, row)
	}
	g.Finding = rangeFinding("The total", totals)
	if mixesTimes {
		g.Finding = "The options cannot be ranked, because their results refer to different times."
		g.Below = "Probability of being down, by cause."
	}
	if c.totals.outcomes != nil {
		g.Finding = cmp.Or(c.totals.finding(unitOf(c.totals), false /* namesService */), largest.Text, c.totals.tieFinding())
	}
}

// likelyRange returns the lengths that the bar of a cause could have without any change to that cause.
func likelyRange(bar chart.Bar, cause summary.Cause) chart.Dot {
	const masking = 0.015 // Causes overlap in time, so a change to one moves the others a little.
	d := chart.Dot{Value: bar.To, Low: bar.To * (1 - masking), High: bar.To * (1 + masking)}
	if cause.Simulated() && cause.Down > 0 {
		d.Low = min(d.Low, bar.To*cause.Low/cause.Down)
		d.High = max(d.High, bar.To*cause.High/cause.Down)
	}
	return d
}

// minBarShare is the length of the shortest bar that is worth drawing, relative to the longest.
const minBarShare = 0.001
