package plans

import (
	"cmp"
	"fmt"
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file writes the table of the steps of a plan.

// Steps lists the changes of a plan, each with what it saves on top of those above it. It is empty if there are none.
// A row also has the remaining downtime, the price if the plan uses prices, and a mark if the goal needs that change.
// Footnotes explain the marks and the assumptions.
func (r *Improved) Steps(p *model.Plan) layout.Block {
	if len(p.Steps) == 0 {
		return layout.Block{}
	}
	downtimeHead := "DOWNTIME AFTER"
	if p.Goal != nil {
		downtimeHead = summary.FocusOfPlan(p).AfterHead()
	} else if p.Priced {
		downtimeHead = "AFTER" // to make room for the prices
	}
	costHead := cmp.Or(r.Currency(), "COST") + "/MONTH"
	t := layout.Block{Align: "lrrrrl", Head: []string{"", "SAVES/YEAR", downtimeHead, costHead, "BREAK-EVEN", ""}}
	anyBreakEven := false
	for _, s := range p.Steps {
		mark := "  "
		if s.Needed && marksSteps(p) {
			mark = requiredMark + " "
		}
		cost, breakEven := stepPrice(p, &s)
		anyBreakEven = anyBreakEven || breakEven != ""
		saved, after := planDuration(p, s.Saved), yearlyDowntime(p, s.Unavailability)
		if p.Goal != nil {
			saved = ""
			after = summary.AfterText(*s.Value)
		}
		t.Rows = append(t.Rows, []string{
			mark + explained.Action(&r.Report, s.Improvement),
			saved,
			after,
			cost,
			breakEven,
			r.PlaceText(s.Subject.Pos),
		})
	}
	t.Footnotes = r.stepFootnotes(p, anyBreakEven)
	return t.DropEmptyColumns()
}

// marksSteps reports whether a plan has several steps, and its goal needs some of them.
func marksSteps(p *model.Plan) bool {
	return len(p.Steps) > 1 && slices.ContainsFunc(p.Steps, func(s model.Step) bool { return s.Needed })
}

// stepFootnotes returns the lines below the steps of a plan. anyBreakEven says that some step has a BREAK-EVEN price.
func (r *Improved) stepFootnotes(p *model.Plan, anyBreakEven bool) []string {
	var lines []string
	if marksSteps(p) {
		legend := requiredMark + " Required: without it, no mix of the other changes tried reaches " + r.goalText(p) + "."
		lines = append(lines, legend)
	}
	if anyBreakEven {
		lines = append(lines, "A change pays off if an hour of downtime costs you more than its BREAK-EVEN.")
	}
	// For a long plan, also say how far its first half gets.
	if p.Reached && len(p.Steps) > 4 && p.Goal == nil {
		half := len(p.Steps) / 2
		reached := planAvailability(p, p.Steps[half-1].Unavailability)
		lines = append(lines, fmt.Sprintf("The first %d changes alone reach %s.", half, reached))
	}
	changes := changesOf(p)
	return slices.Concat(lines, explained.Risks(&r.Report, changes), r.assumptions(changes))
}

// Warnings returns the warnings that the changes of all plans bring.
func (r *Improved) Warnings() []string {
	var changes []model.Improvement
	if r.Whole != nil {
		changes = r.wholeFixes()
	}
	for i := range r.Plans {
		changes = append(changes, changesOf(&r.Plans[i])...)
	}
	return explained.WarningsOf(changes)
}

func changesOf(p *model.Plan) (changes []model.Improvement) {
	for _, s := range p.Steps {
		changes = append(changes, s.Improvement)
	}
	return changes
}

// assumptions returns the sentence on what some changes assume. Other commands show plans too, but only improve has a
// flag for the failover time.
func (r *Improved) assumptions(changes []model.Improvement) []string {
	if r.Command != "improve" {
		return explained.AdviceAssumptions(changes, explained.NoFlagHint)
	}
	return explained.AdviceAssumptions(changes, " (set it with --takeover)")
}

// stepPrice writes the monthly cost of a step, and the cost of an hour of downtime above which the step pays off.
// A step without a price costs "unknown" if it is a purchase, and otherwise "effort".
// breakEven is set only for a step that saves downtime and has a price of 0 or more.
// Both results are "" if the plan does not use prices.
func stepPrice(p *model.Plan, s *model.Step) (cost, breakEven string) {
	hasPrice := summary.HasPrice(*s)
	switch {
	case !p.Priced:
		return "", ""
	case !hasPrice && summary.IsPurchase(s.Change):
		return "unknown", ""
	case !hasPrice:
		return "effort", ""
	case s.Cost < 0:
		return "-" + quantity.Money(-s.Cost), ""
	}
	if s.Saved > 0 && p.Goal == nil {
		breakEven = markFor(p, quantity.Money(quantity.ThreeDigits(s.PaysFrom()))+"/h")
	}
	return "+" + quantity.Money(s.Cost), breakEven
}
