package improve

import (
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// setPrices sets what the search minimizes. Without prices that is the number of changes; with prices, first the number
// of unpriced changes, then the money, then the number of changes.
func (p *planner) setPrices() {
	p.prices = slices.Repeat([]float64{1}, len(p.list))
	if money := p.target.Money; money == nil || !money.Priced || p.opts.Fewest || p.opts.Most > 0 {
		return
	}
	p.costs = append([]float64{}, lists.Map(p.list, p.cost)...)
	money := 1.0
	for _, i := range p.priced().members() {
		money += max(p.costs[i], 0)
	}
	for i, cost := range p.costs {
		if math.IsNaN(cost) {
			cost = 1e3 * money
		}
		p.prices[i] = max(cost, 0) + 1e-7*money
	}
	p.surcharge = func(of set) float64 { // a second region doubles the second database too
		more := p.outcomeOf(p.edits(of)).cost
		for _, i := range (of & p.priced()).members() {
			more -= p.costs[i]
		}
		if more < 1e-9*money {
			return 0
		}
		return more
	}
}

// priced returns the candidates that have a price.
func (p *planner) priced() (of set) {
	for i, cost := range p.costs {
		if !math.IsNaN(cost) {
			of |= 1 << i
		}
	}
	return of
}

// extraCost returns how much more a changed system costs a month.
func (p *planner) extraCost(changed *model.System) float64 {
	if p.target.Money == nil {
		return 0
	}
	const cents = 1e6 // rounds off floating-point noise
	return math.Round((changed.Targets[0].Money.Running-p.target.Money.Running)*model.Month*cents) / cents
}

// cost returns the extra monthly cost of a change, NaN if it is work or the new parts have no price.
func (p *planner) cost(i model.Improvement) float64 {
	more := p.outcomeOf(i.Edits).cost
	unknown := slices.ContainsFunc(p.target.Money.Unknown, func(name string) bool { return p.declaredBy(i.Subject.Name, name) })
	if more != 0 || i.Change.Adds() && !unknown {
		return more
	}
	return math.NaN()
}

// declaredBy reports whether a part, or a member of a group, comes from the declaration of a name.
func (p *planner) declaredBy(part, name string) bool {
	return slices.ContainsFunc(p.sys.Parts, func(of model.Part) bool {
		return model.Unindexed(of.Template) == name && (of.Name == part || strings.HasPrefix(of.Name, part+"."))
	})
}
