package improve

import (
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// setPrices says what the search goes by: the number of changes, or the least work, then the least money, and then the fewest.
func (p *planner) setPrices() {
	p.prices = slices.Repeat([]float64{1}, len(p.list))
	if money := p.target.Money; money == nil || !money.Priced || p.opts.Fewest || p.opts.Most > 0 {
		return
	}
	p.costs = append([]float64{}, lists.Map(p.list, p.cost)...)
	money := 1.0
	for _, i := range p.bought().members() {
		money += max(p.costs[i], 0)
	}
	for i, cost := range p.costs {
		if math.IsNaN(cost) {
			cost = 1e3 * money
		}
		p.prices[i] = max(cost, 0) + 1e-7*money
	}
	p.surcharge = func(of set) float64 { // a second region doubles the second database too
		more := p.with(p.edits(of)).cost
		for _, i := range (of & p.bought()).members() {
			more -= p.costs[i]
		}
		if more < 1e-9*money {
			return 0
		}
		return more
	}
}

// bought are the candidates that have a price.
func (p *planner) bought() (of set) {
	for i, cost := range p.costs {
		if !math.IsNaN(cost) {
			of |= 1 << i
		}
	}
	return of
}

// dearer is how much more a changed system costs a month.
func (p *planner) dearer(changed *model.System) float64 {
	if p.target.Money == nil {
		return 0
	}
	const cents = 1e6 // what is left of rounding is no price
	return math.Round((changed.Targets[0].Money.Running-p.target.Money.Running)*model.Month*cents) / cents
}

// cost is what a change costs more a month, NaN where it is work, or nobody says what the new things cost.
func (p *planner) cost(i model.Improvement) float64 {
	more := p.dearer(p.opts.Text.Load(i.Edits))
	unknown := slices.ContainsFunc(p.target.Money.Unknown, func(name string) bool { return p.isOf(i.Subject.Name, name) })
	if more != 0 || i.Change.Adds() && !unknown {
		return more
	}
	return math.NaN()
}

// isOf says whether a part, or the members of a group, are some of what is declared by a name.
func (p *planner) isOf(part, name string) bool {
	return slices.ContainsFunc(p.sys.Parts, func(of model.Part) bool {
		return model.Unindexed(of.Template) == name && (of.Name == part || strings.HasPrefix(of.Name, part+"."))
	})
}
