package live

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/dsl"
	"nines/model"
)

// A Plan lists the changes that together make a service meet its SLO or a limit on outages. If the model misses no requirement, the goal is
// the next nine. A Plan takes longer to compute than an Answer, so the page asks for it separately. A Plan without a
// Title is not shown.
type Plan struct {
	Title   string  `json:"title"` // "Plan to reach 99.99 %"
	Outcome string  `json:"outcome"`
	Allowed float64 `json:"allowed"` // the error budget, as a share of the current downtime
	Marks   string  `json:"marks"`   // says what the bars and the line mean
	Steps   []Step  `json:"steps"`
	Edits   []Edit  `json:"edits"` // of all steps
}

// A Step is one change of a Plan.
type Step struct {
	Fix
	Price    string  `json:"price"`    // "420 EUR more per month"; "" if the model has no prices
	Required bool    `json:"required"` // no mix of the other changes reaches the goal
	Leaves   float64 `json:"leaves"`   // the downtime that this step leaves behind, as a share of the current downtime
}

// PlanOf returns the plan for request.Service. The plan is empty if the model has errors or no such service, or if the
// search of `nines improve` finds no steps.
func PlanOf(ctx context.Context, request Request) (shown Plan) {
	shown.Steps = []Step{}
	var fault error
	defer model.Catch(&fault) // ignore a panic: the plan is optional, so the page just leaves it out
	const typing, quick = false, false
	a := request.analysis(ctx, dsl.Parse(request.File, request.Text), typing)
	if a.System == nil || !slices.Contains(compiled.TargetNames(a.System.Targets), request.Service) {
		return shown
	}
	p, err := a.NextPlan(ctx, request.Service, quick)
	if err != nil || p == nil || len(p.Steps) == 0 {
		return shown
	}
	return newPlan(request.File, summary.NamesIn(a.System), p)
}

// newPlan converts a plan for the page. file is the name of the model that is being edited.
func newPlan(file string, names *summary.Names, p *model.Plan) Plan {
	// p.Allowed is the highest unavailability that meets the goal, and p.Before is the current unavailability.
	goal := model.ProbOf(p.Allowed).Not()
	shown := Plan{
		Title:   "Plan to reach " + quantity.ShortShare(goal),
		Outcome: planOutcome(p),
		Allowed: p.Allowed / p.Before.Value,
		Marks:   "Each bar is the downtime that a change removes. The red line is the error budget.",
		Edits:   editsIn(file, p.Edits()),
	}
	if w := cmp.Or(p.Windows, p.Goal); w != nil {
		shown.Title = "Plan to meet " + summary.RequirementText(w.Requirement.Text, p.Target.Name)
		shown.Allowed = 0
	}
	var focus summary.Focus
	if g := p.Goal; g != nil {
		focus = summary.FocusOfPlan(p)
		shown.Allowed = focus.AmountOf(model.Share(focus.Measure, g.Requirement.Bound)) / focus.AmountOf(g.Before)
		shown.Marks = "Each bar is what a change removes from " + focus.AmountName() + ". The red line is the requirement."
	}
	for _, s := range p.Steps {
		step := Step{
			Fix:      newFix(file, names.Fix(s.Improvement), p.Before).about(focus, s.Improvement),
			Required: s.Needed && len(p.Steps) > 1,
			Leaves:   s.Unavailability / p.Before.Value,
		}
		if p.Goal != nil {
			step.Leaves = focus.AmountOf(*s.Value) / focus.AmountOf(p.Goal.Before)
		}
		if p.Priced {
			step.Price = priceText(p, s)
		}
		shown.Steps = append(shown.Steps, step)
	}
	return shown
}

// priceText returns the price of a step for the page: its monthly cost or, if it has none, the reason.
func priceText(p *model.Plan, s model.Step) string {
	switch {
	case summary.HasPrice(s):
		return monthlyCostText(p, s.Cost)
	case summary.IsPurchase(s.Change):
		return "price unknown"
	}
	return "engineering work"
}

// planOutcome describes the result of a plan in words: the yearly downtime, the error budget, and any change in monthly
// cost. If the plan breaks requirements, the text names the first. Otherwise, it warns if the plan misses its goal.
func planOutcome(p *model.Plan) string {
	changes := fmt.Sprintf("these %d changes", len(p.Steps))
	if len(p.Steps) == 1 {
		changes = "this change"
	}
	year := p.Target.Year()
	downtime := derivedTime(p.After.Value*year, p.After) // marked as approximate if p.After is
	errorBudget := quantity.Duration(p.Allowed * year)
	text := fmt.Sprintf("With %s, downtime falls to %s per year. The error budget is %s.",
		changes, withNoBreakSpaces(downtime), withNoBreakSpaces(errorBudget))
	if w := p.Windows; w != nil {
		text = fmt.Sprintf("With %s, the share of good windows rises to %s.", changes, withNoBreakSpaces(quantity.InProse(w.After)))
	}
	if p.Goal != nil {
		text = summary.GoalChange(p)
	}
	if p.Priced && p.Cost != 0 {
		text += " The system then costs " + monthlyCostText(p, p.Cost) + " to run."
	}
	switch {
	case p.Breaks != nil: // the requirements that are met now, but not after the plan
		return text + " However, `" + p.Breaks[0] + "` is then missed."
	case p.Undecided != "":
		return text + " " + p.Help
	case !p.Reached:
		return "None of the plans tried reaches this goal. " + text
	}
	return text
}

// withNoBreakSpaces keeps a value such as "45.4 min" on one line.
func withNoBreakSpaces(value string) string { return strings.ReplaceAll(value, " ", "\u00a0") }

// monthlyCostText writes a change in cost, as in "420 EUR more per month".
func monthlyCostText(p *model.Plan, cost float64) string {
	amount := quantity.Money(math.Abs(cost))
	if currency := p.Target.Money.Currency; currency != "" {
		amount += " " + currency
	}
	if cost < 0 {
		return amount + " less per month"
	}
	return amount + " more per month"
}
