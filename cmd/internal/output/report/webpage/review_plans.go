package webpage

import (
	"slices"
	"strconv"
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

// This file builds the table at the top of a review with a target: each design today, and with its plan.

func (r *Review) hasTarget() bool {
	return slices.ContainsFunc(r.Designs, func(d Design) bool { return d.Target != nil })
}

// meetsToday returns the verb for a sentence such as "no design meets the target today".
func (r *Review) meetsToday() string {
	if slices.ContainsFunc(r.Designs, func(d Design) bool { return d.Target != nil && d.Target[0].Status == model.Undecided }) {
		return "is known to meet"
	}
	return "meets"
}

// targetAdvice names the --to for a review without plans: the highest SLO that is missed, or else the next nine of the
// worst design. It is "" if there is none, or if a design has no yearly downtime.
func (r *Review) targetAdvice(tables []*report.Report) string {
	worst, strictest := 0.0, 1.0 // unavailabilities
	for _, table := range tables {
		for _, row := range table.Scenarios {
			down, known := row.Measures.Find(model.Downtime)
			if !known {
				return ""
			}
			worst = max(worst, down.Value/model.Year)
			for _, q := range row.SLOs {
				if allowed, _ := q.AllowedDowntime(model.Year); q.Status == model.Fail && q.LimitsAverage() && allowed > 0 {
					strictest = min(strictest, allowed/model.Year)
				}
			}
		}
	}
	target := summary.NextNine(worst)
	if strictest < 1 {
		const digits = 12 // few enough to hide rounding errors
		target = strconv.FormatFloat(100*(1-strictest), 'g', digits, 64) + "%"
	}
	if target == "" {
		return ""
	}
	return "add `--to " + target + "` to the command."
}

// planBlocks returns the table and its accuracy. A row is about the service that is furthest from the target.
func (r *Review) planBlocks() []block {
	t := layout.Block{Head: []string{"DESIGN", "DOWN/YEAR TODAY", "WITH ITS PLAN", "COST/MONTH", "PLAN"}, Align: "lrrrl"}
	designs := lists.Filter(r.Designs, func(d Design) bool { return d.Target != nil })
	for _, d := range designs {
		q := &d.Target[0]
		name := d.file()
		if len(d.Target) > 1 || q.Name != r.Table.Rows[0].Compared {
			name += " (" + safe.Text(q.Name) + ")"
		}
		measures := d.Answer.ResultOf(q.Name).Measures
		down, _ := measures.Find(model.Downtime)
		t.Shown = append(t.Shown, summary.Shown{Service: q.Name, Value: down})
		planned := ""
		if d.hasWholePlan() {
			planned = d.plannedText(d.Improved.DowntimeAfter(q.Name))
			t.Shown = append(t.Shown, d.Improved.ShownValues()...)
		}
		today := withVerdict(quantity.Shown(down), d.statusOf(q))
		t.Rows = append(t.Rows, []string{name, today, planned, d.costText(measures), d.planText()})
	}
	table := newHTMLTable(t.DropEmptyColumns())
	table.Class += " plans"
	for i, d := range designs {
		table.Rows[i][0].Title = safe.Text(d.Answer.Model)
	}
	return append([]block{{Table: table}}, accuracyBlocks(t.Shown)...)
}

// plannedText writes the downtime with the plan of d, and what that means for the target.
func (d Design) plannedText(downtime string) string {
	switch status := d.statusWithPlan(); {
	case d.needsLowerRates():
		return strings.TrimSpace(downtime + " if rates fall")
	case status == model.Pass && summary.UncertainParams(d.Story.System) > 0: // Plans ignore the ranges.
		return withVerdict(downtime, status) + " with the best guesses"
	default:
		return withVerdict(downtime, status)
	}
}

// needsLowerRates reports whether the plan of d reaches the target, but lowers or halves a failure rate to get there.
func (d Design) needsLowerRates() bool {
	whole := d.Improved.Whole
	halvesRate := func(c judge.PlannedChange) bool { return c.Change == model.HalfRate }
	return d.Improved.NeedsLowerRates() || whole.Status == model.Pass && slices.ContainsFunc(whole.Changes, halvesRate)
}

// withVerdict writes a downtime and the verdict on the target, as in "3.25 h ✗ missed". downtime may be "".
func withVerdict(downtime string, status model.Status) string {
	word := verdict.StatusWord(status)
	if status == judge.AtRisk {
		status, word = model.Pass, verdict.AtRiskWord
	}
	return strings.TrimSpace(downtime + " " + layout.StatusSymbol(status) + " " + word)
}

// statusWithPlan returns the verdict on the target with the plan of d, or "" if it has none. A plan that lowers a failure
// rate does not meet the target.
func (d Design) statusWithPlan() model.Status {
	switch {
	case !d.hasWholePlan():
		return ""
	case d.Improved.IsUnfinished():
		return model.Undecided
	case d.needsLowerRates():
		return model.Fail
	}
	return d.Improved.Whole.Status
}

// planText lists the first changes of the plan, or says why there are none.
func (d Design) planText() string {
	const maxListed = 2
	q := &d.Target[0]
	switch {
	case !d.hasWholePlan() && q.Status == model.Pass:
		return "none" + d.chanceIfAtRisk(q)
	case !d.hasWholePlan() && q.Status == model.Undecided:
		return "none; the target may already be met"
	case !d.hasWholePlan():
		return "no plan was found"
	case d.needsLowerRates():
		return "needs lower failure rates: " + d.firstActions(maxListed)
	case d.statusWithPlan() == model.Fail:
		return "not enough: " + d.firstActions(maxListed)
	}
	return d.firstActions(maxListed)
}

// costText writes the running cost before and after the plan, as in "505 → 805 EUR". It is "" for a model without prices.
func (d Design) costText(measures report.Measures) string {
	cost, known := measures.Find(model.RunningCost)
	if !known {
		return ""
	}
	lead := ""
	if cost.Note != "" { // Some components have no price.
		lead = "over "
	}
	text := lead + quantity.Money(cost.Value)
	if d.hasWholePlan() {
		isUnpriced := func(c judge.PlannedChange) bool { return c.IsPurchase() && !summary.HasPrice(c.Step) }
		if slices.ContainsFunc(d.Improved.Whole.Changes, isUnpriced) {
			lead = "over "
		}
		text += " → " + lead + quantity.Money(cost.Value+d.Improved.AddedCost())
	}
	return strings.TrimSpace(text + " " + safe.Text(d.Answer.Currency()))
}
