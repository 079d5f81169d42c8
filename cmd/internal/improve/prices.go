package improve

import (
	"math"
	"slices"
	"strings"

	"nines/model"
)

// setPrices fills p.prices with a weight for each candidate change. The search minimizes the total weight of a plan.
//
// If the model has no prices, or the options ask for few changes, every weight is 1. Otherwise the weights favor the
// plan with the fewest unpriced changes. Among such plans, the lowest monthly cost wins, and then the fewest changes.
func (p *planner) setPrices() {
	p.prices = slices.Repeat([]float64{1}, len(p.changes))
	modelHasPrices := p.target.Money != nil && p.target.Money.Priced
	wantsFewChanges := p.opts.Fewest || p.limitsChanges()
	if !modelHasPrices || wantsFewChanges {
		return
	}
	p.costs = make([]float64, len(p.changes))
	for i, change := range p.changes {
		p.costs[i] = p.monthlyCost(change)
	}
	total := 1.0 // more than all priced changes cost together
	for _, i := range p.pricedChanges().members() {
		total += max(p.costs[i], 0)
	}
	// These weights are multiples of total.
	const (
		unpricedWeight = 1e3  // large, so that one unpriced change outweighs all money
		countWeight    = 1e-7 // small, so that the number of changes only breaks ties
	)
	for i, cost := range p.costs {
		if math.IsNaN(cost) {
			cost = unpricedWeight * total
		}
		p.prices[i] = max(cost, 0) + countWeight*total
	}
	// Changes can cost more together than apart. For example, a second region also doubles an added database.
	p.surcharge = func(chosen set) float64 {
		extra := p.outcomeWith(chosen).cost
		chosenWithPrice := chosen & p.pricedChanges()
		for _, i := range chosenWithPrice.members() {
			extra -= p.costs[i]
		}
		if extra < 1e-9*total { // a discount or a rounding error
			return 0
		}
		return extra
	}
}

// pricedChanges returns the bit set of the candidates that have a price.
func (p *planner) pricedChanges() (chosen set) {
	for i, cost := range p.costs {
		if !math.IsNaN(cost) {
			chosen = chosen.with(i)
		}
	}
	return chosen
}

// extraCost returns how much more the changed model costs per month than the original, or 0 if the original has no
// costs.
func (p *planner) extraCost(changed *model.System) float64 {
	if p.target.Money == nil {
		return 0
	}
	const precision = 1e6 // rounding to six decimals removes floating-point noise
	// Every target holds the running cost of the whole model, per second.
	extra := (changed.Targets[0].Money.Running - p.target.Money.Running) * model.Month
	return math.Round(extra*precision) / precision
}

// monthlyCost returns the added cost per month of one change, or NaN if the change has no price. If the model's cost
// stays the same, the change normally has no price: for example, it may take only engineering effort. The exception is
// a change that adds components with a declared price. That change is free.
func (p *planner) monthlyCost(change model.Improvement) float64 {
	extra := p.outcomeOf(change.Edits).cost
	// Money.Unknown lists the declarations that have no price.
	unpriced := slices.ContainsFunc(p.target.Money.Unknown, func(name string) bool {
		return p.declaredBy(change.Subject.Name, name)
	})
	addsPricedComponents := change.Change.Adds() && !unpriced
	if extra != 0 || addsPricedComponents {
		return extra
	}
	return math.NaN()
}

// declaredBy reports whether the component or group named subject contains a part that comes from the named
// declaration, such as "vm". A component contains itself.
func (p *planner) declaredBy(subject, declaration string) bool {
	return slices.ContainsFunc(p.sys.Parts, func(part model.Part) bool {
		inSubject := part.Name == subject || strings.HasPrefix(part.Name, subject+".")
		return inSubject && model.Unindexed(part.Template) == declaration
	})
}
