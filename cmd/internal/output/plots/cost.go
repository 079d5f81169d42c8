package plots

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// Cost returns a chart with a bar for the monthly running cost and cost of downtime of each design. It marks the design
// that summary.CheapestOption chooses. Each design must have prices, and exactly one result.
func Cost(list []Design) *chart.Table {
	names := namesIn(list...)
	title := names.Label(list[0].Results[0].Target.Name)
	service := names.Phrase(list[0].Results[0].Target.Name)
	currency := list[0].System.Targets[0].Money.Currency
	g := chart.Table{Columns: []string{"cost"}}
	g.Head = title + ": monthly cost"
	g.Below = "Expected cost per month."
	if currency != "" {
		g.Below = "Expected cost in " + currency + " per month."
	}
	g.Source = longRunSource(list...)

	measures := []model.Measure{model.RunningCost}
	var options []summary.Option
	var outcomes []outcome
	var unpriced []string
	for _, d := range list {
		outcomes = append(outcomes, d.outcomes()...)
		options = append(options, d.option())
		if _, known := d.Results[0].Find(model.DowntimeCost); known {
			measures = []model.Measure{model.RunningCost, model.DowntimeCost, model.TotalCost}
			g.Columns = []string{"running", "downtime", "total"}
			g.Tones = map[chart.Tone]string{chart.Primary: "running cost", chart.Secondary: "cost of downtime"}
		}
		for _, name := range d.System.Targets[0].Money.Unknown {
			unpriced = append(unpriced, names.Label(name))
		}
	}
	hasNines := slices.ContainsFunc(list, func(d Design) bool { return !summary.EndsDown(d.System, d.Results[0]) })
	if hasNines {
		g.Columns = append(g.Columns, "nines")
	}
	if len(measures) > 1 {
		g.Caption = g.WithNote(longRunNote(list...))
	}
	if slices.ContainsFunc(options, summary.Option.MissesOthers) || tallyOf(list[0].Story) != "" {
		g.Columns = append(g.Columns, "requirements")
	} else {
		g.Columns = append(g.Columns, verdictColumn(outcomes)...)
	}
	if unpriced != nil {
		g.Caption = g.WithNote("There is no price for " + lists.Or(lists.Few(lists.Unique(unpriced), maxNames)) + ".")
	}
	var drawn []limit
	var limited []Design
	for i, d := range list {
		g.Rows = append(g.Rows, costRow(d, options[i], measures, hasNines))
		var nearest limit
		mostUsed := 1.0 / farLimit // of a limit
		for _, m := range []model.Measure{model.RunningCost, model.TotalCost} {
			for _, l := range limitsOn(d.System, d.Results[0].Target.Name, m) {
				if used := options[i].Amount(m) / l.bound.Value; used > mostUsed {
					mostUsed = used
					g.Rows[i].Limit = l.bound.Value
					nearest = l
				}
			}
		}
		if g.Rows[i].Limit > 0 {
			drawn = append(drawn, nearest)
			limited = append(limited, d)
		}
	}
	if drawn != nil {
		g.Limit = costLimitName(drawn, limited)
	}

	switch best := summary.CheapestOption(options); {
	case len(options) == 1:
		g.Finding = service + " costs " + options[0].CostText(currency)
		if options[0].HasGoal() {
			g.Finding += ", and " + summary.StatusVerb(options[0].Status) + " the " + options[0].Goal
		}
		g.Finding += "."
	case best < 0:
		total := measures[len(measures)-1]
		cheapest := slices.MinFunc(options, func(a, b summary.Option) int { return cmp.Compare(a.Amount(total), b.Amount(total)) })
		meets := "meets"
		if slices.ContainsFunc(options, func(o summary.Option) bool { return !o.Misses() }) {
			meets = "is known to meet"
		}
		g.Finding = "The cheapest option is " + cheapest.Name + ", at " + cheapest.CostText(currency) +
			", but none " + meets + " all requirements."
		g.Caption = g.WithNote(sameCostNote(cheapest, options))
	default:
		finding, ties := cheapestFinding(options, best, service, currency)
		g.Finding = finding
		g.Caption = g.WithNote(ties)
		g.Rows[best].Bold = true
	}
	g.Shorter = func(n int) *chart.Table {
		sorted := g
		sorted.Rows = slices.Clone(g.Rows)
		slices.SortStableFunc(sorted.Rows, func(a, b chart.Row) int { return trueFirst(a.Bold, b.Bold) })
		return keepFirst(sorted, "option", 0).Shorter(n)
	}
	return &g
}

// costLimitName returns the legend of the lines for the limits, one for each design, with their value and their verdict.
func costLimitName(limits []limit, list []Design) string {
	var names, amounts []string
	var statuses []model.Status
	for i, l := range limits {
		names = append(names, measureWords[l.bound.Measure].name)
		amounts = append(amounts, quantity.InProse(l.bound))
		for _, v := range list[i].Story.About(list[i].Results[0].Target.Name).Verdicts {
			if v.Requirement.Measure == l.bound.Measure && v.Requirement.Bound.P == l.bound.Value {
				statuses = append(statuses, v.Status)
				break
			}
		}
	}
	text := "limit on the " + lists.Or(lists.Unique(names)) + " (" + lists.Or(lists.Few(lists.Unique(amounts), maxNames)) + ")"
	if len(lists.Unique(statuses)) == 1 {
		return text + ": " + verdict.StatusWord(statuses[0])
	}
	met := lists.Filter(statuses, func(s model.Status) bool { return s == model.Pass || s == judge.AtRisk })
	return fmt.Sprintf("%s: met by %d of %d", text, len(met), len(statuses))
}

// option returns the only result of d as an option.
func (d Design) option() summary.Option {
	r := d.Results[0]
	o := d.Story.Option(inQuotes(d.Name), r.Target.Name)
	o.Result = r
	o.WrittenCost = writtenTotal(&r, limitsOn(d.System, r.Target.Name, model.TotalCost))
	return o
}

// writtenTotal returns the sum of the running cost and the cost of downtime as they are written, so that a row adds up.
// It returns "" if one is no single number, or if the sum would be on the other side of a limit than the total.
func writtenTotal(r *model.Result, limits []limit) string {
	sum := 0.0
	isRough := false
	for _, m := range []model.Measure{model.RunningCost, model.DowntimeCost} {
		text, hasSign := strings.CutPrefix(quantity.Of(r, m), quantity.Approx(""))
		amount, err := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
		if err != nil {
			return ""
		}
		sum += amount
		isRough = isRough || hasSign
	}
	total, _ := r.Find(model.TotalCost)
	written := model.Value{Measure: model.TotalCost, Value: sum}
	if slices.ContainsFunc(limits, func(l limit) bool { return l.isMissedBy(written) != l.isMissedBy(total) }) {
		return ""
	}
	if isRough {
		return quantity.Approx(quantity.Money(sum))
	}
	return quantity.Money(sum)
}

func costRow(d Design, option summary.Option, measures []model.Measure, hasNines bool) chart.Row {
	running, _ := option.Result.Find(model.RunningCost)
	lost, _ := option.Result.Find(model.DowntimeCost)
	row := chart.Row{
		Name:   d.Name,
		Bars:   []chart.Bar{{To: running.Value}, {From: running.Value, To: running.Value + lost.Value, Tone: chart.Secondary}},
		Missed: option.Misses(),
	}
	for _, m := range measures {
		text := quantity.Of(&option.Result, m)
		if m == model.TotalCost {
			text = cmp.Or(option.WrittenCost, text)
		}
		row.Texts = append(row.Texts, text)
	}
	for _, o := range d.outcomes() {
		verdict := o.verdict()
		if option.MissesOthers() {
			verdict = "missed"
		}
		verdict = cmp.Or(o.tally, verdict)
		if hasNines {
			row.Texts = append(row.Texts, o.nines())
		}
		row.Texts = append(row.Texts, verdict)
	}
	return row
}

// cheapestFinding returns one sentence on the cheapest option, and a note on those that are as good and cost the same.
func cheapestFinding(options []summary.Option, best int, service, currency string) (finding, ties string) {
	chosen := options[best]
	isTied := func(o summary.Option) bool {
		return o.Status == chosen.Status && !o.MissesOthers() && chosen.SameCost([]summary.Option{o}) != ""
	}
	untied := slices.DeleteFunc(slices.Clone(options), isTied)
	best -= len(lists.Filter(options[:best], isTied))
	return summary.CheapestFinding(untied, best, service, currency), sameCostNote(chosen, lists.Filter(options, isTied))
}

// sameCostNote returns a footnote on the other options that cost as much as chosen, or "" if there are none.
func sameCostNote(chosen summary.Option, options []summary.Option) string {
	same := lists.Filter(options, func(o summary.Option) bool { return chosen.SameCost([]summary.Option{o}) != "" })
	switch len(same) {
	case 0:
		return ""
	case 1:
		return "The cost with " + same[0].Name + " is the same as with " + chosen.Name + "."
	}
	return fmt.Sprintf("%d other options cost the same as %s.", len(same), chosen.Name)
}
