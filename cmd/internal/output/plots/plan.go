package plots

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// PlanWords holds the texts that the chart of a plan shares with its table.
type PlanWords struct {
	Outcome string   // such as "reaching 99.9 % takes 2 changes"
	Actions []string // by step
	Prices  []string // by step; nil unless the plan uses prices
}

// Plan returns a waterfall chart of the downtime that each step of p saves.
func Plan(d Design, p *model.Plan, words PlanWords) *chart.Table {
	year := p.Target.Year()
	// Even an inexact amount has three digits, so that the steps add up, and can be compared with the error budget.
	threeDigits := func(down float64) string {
		unit := unitFor(down * year)
		return quantity.Number(down*year/unit.seconds) + " " + unit.name
	}
	write := func(down float64) string {
		if isRough(p.Before) || isRough(p.After) {
			return quantity.Approx(threeDigits(down))
		}
		return threeDigits(down)
	}
	g := chart.Table{Columns: []string{"saves", "down/year"}}
	g.Head = namesIn(d).Label(p.Target.Name) + ": " + words.Outcome
	g.Below = "Downtime per year."
	if len(p.Steps) > 1 {
		g.Below += " Each change is applied on top of the ones above it."
	}
	g.Caption = g.WithNote(hoursNote(d, p.Target))
	g.Source = sourceNote(accuracyOf([]summary.Shown{{Value: p.Before}, {Value: p.After}}), d)
	if words.Prices != nil {
		g.Columns = append(g.Columns, "cost")
	}
	limit := 0.0
	if p.Allowed < 1 { // Otherwise the goal is only a share of good windows.
		limit = p.Allowed
		goal := objective{Allowed: limit}.level()
		g.Limit = goal + " allows " + threeDigits(limit)
		if slo := averageSLO(d.System, p.Target.Name); !slo.isPercentage() && quantity.Same(slo.Allowed, limit) {
			g.Head = strings.Replace(g.Head, goal, "the "+slo.name(), 1)
			g.Limit = slo.allowance()
		}
	}
	total := func(name string, down float64) chart.Row {
		bars := []chart.Bar{{To: down, Tone: chart.Neutral}}
		return chart.Row{Name: name, Bars: bars, Limit: limit, Texts: []string{"", write(down)}, Bold: true}
	}
	g.Rows = []chart.Row{total("current", p.Before.Value)}
	if len(p.Steps) == 0 {
		g.Columns[0] = ""
		return &g
	}
	g.Finding = "The downtime goes from " + write(p.Before.Value) + " to " + write(p.After.Value) + " per year."
	if slices.ContainsFunc(p.Steps, func(s model.Step) bool { return s.Needed }) {
		g.Tones = map[chart.Tone]string{chart.Primary: "required change", chart.Secondary: "has alternatives"}
	}

	const totalRows = 2
	g.Shorter = func(n int) *chart.Table {
		short := g
		short.Rows = slices.Clone(g.Rows)
		steps := max(1, n-totalRows)
		before := p.Before.Value
		for i, s := range p.Steps[:steps] {
			name, after := words.Actions[i], s.Unavailability
			tone := chart.Primary
			if g.Tones != nil && !s.Needed {
				tone = chart.Secondary
			}
			price := ""
			if left := len(p.Steps) - i; i == steps-1 && left > 1 {
				name = fmt.Sprintf("%d more changes", left)
				after = p.After.Value
				tone = chart.Neutral
			} else if words.Prices != nil {
				price = words.Prices[i]
			}
			short.Rows = append(short.Rows, chart.Row{
				Name:  name,
				Bars:  []chart.Bar{{From: min(before, after), To: max(before, after), Tone: tone}},
				Limit: limit,
				Texts: []string{write(before - after), write(after), price},
			})
			before = after
		}
		short.Rows = append(short.Rows, total("with all changes", p.After.Value))
		return &short
	}
	return g.Shorter(len(p.Steps) + totalRows)
}
