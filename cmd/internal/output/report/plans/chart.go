package plans

import (
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// Chart shows how the downtime falls with each step of a plan.
func (r *Improved) Chart(p *model.Plan) *chart.Table {
	words := plots.PlanWords{Outcome: r.outcome(p)}
	if p.SkippedVendors != nil && !summary.PlanNeedsProvider(p) { // One would shorten the plan.
		words.Outcome += " without another provider"
	}
	var changes []model.Improvement
	for _, s := range p.Steps {
		changes = append(changes, s.Improvement)
		words.Actions = append(words.Actions, explained.Action(&r.Report, s.Improvement))
		if p.Priced {
			words.Prices = append(words.Prices, r.priceLabel(p, &s))
		}
	}
	words.Assumed = explained.AdviceAssumptions(changes, explained.NoFlagHint)
	if p.Reached && p.Priced { // The chart has a column for the prices.
		words.Assumed = append(words.Assumed, priceCaveats(p)...)
	} else if p.Reached {
		words.Assumed = append(words.Assumed, r.searchRemarks(p)...)
	}
	var others []string
	for _, other := range r.Plans {
		if other.Target.Name != p.Target.Name && (other.Steps != nil || !other.Reached) {
			others = append(others, r.Names().Phrase(other.Target.Name))
		}
	}
	if others != nil {
		words.Assumed = append(words.Assumed, "Also short of a goal today, and not shown: "+model.JoinNames(others)+".")
	}
	g := plots.Plan(plots.Design{Source: r.Phrases(), System: r.System}, p, words)
	if p.StillMissed != nil {
		lead := "Missed with this plan: "
		if len(p.Steps) == 0 {
			lead = "Missed: "
		}
		g.Alert = lead + strings.Join(p.StillMissed, "; ") + "."
	}
	if p.MayStillMiss != nil {
		g.Doubt = "Undecided with this plan: " + strings.Join(p.MayStillMiss, "; ") + "."
	}
	return g
}

// priceLabel returns the cost of a step in the chart of a plan that uses prices. A step without
// a price has an unknown price if it is a purchase, and otherwise costs engineering effort.
func (r *Improved) priceLabel(p *model.Plan, s *model.Step) string {
	switch {
	case summary.HasPrice(*s):
		cost, _ := stepPrice(p, s)
		return strings.TrimSpace(cost+" "+r.Currency()) + "/mo"
	case summary.IsPurchase(s.Change):
		return "price unknown"
	}
	return "engineering effort"
}
