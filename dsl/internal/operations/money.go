package operations

import (
	"cmp"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// ReadCosts sets two costs in each reported service or system: the running cost of the whole model, and its own cost of
// downtime. It then checks the requirements on costs, unless the model has errors.
func (b *Builder) ReadCosts() {
	money, downtimeCosts := b.collectCosts()
	money.Currency = b.readCurrency()
	if !money.Priced && len(downtimeCosts) == 0 { // the model has no costs at all
		money = nil
	}
	for i := range b.Sys.Targets {
		t := &b.Sys.Targets[i]
		// A target that ignores short outages gets no costs, because its cost of downtime would be too low.
		if ignoresShortOutages := t.Over > 0; ignoresShortOutages {
			continue
		}
		t.Money = money
		// A system that only names another node, as in `system s = shop`, inherits that node's cost unless it has its
		// own.
		for node := range b.AliasChain(t.Node) {
			t.DowntimeCosts = cmp.Or(t.DowntimeCosts, downtimeCosts[node])
		}
	}
	if !b.HasErrors() { // otherwise a missing cost may be the result of an error
		b.checkMoney()
	}
}

// collectCosts evaluates the costs in all declarations. It returns the running costs of the whole model, without a
// currency, and the cost of one second of downtime by node.
func (b *Builder) collectCosts() (money *model.Money, downtimeCosts map[int]float64) {
	money = &model.Money{}
	downtimeCosts = map[int]float64{}
	partCounts := b.partsPerDeclaration()
	var unpriced []string // components without a cost
	for sym := range b.AllSymbols() {
		switch d := sym.Decl.(type) {
		case *syntax.Component:
			if costs := b.costsClause(d.Clauses); costs != nil {
				b.addRunningCost(money, costs.Rate, partCounts[sym.FullName])
			} else if sym.Kind == symbols.ComponentKind && partCounts[sym.FullName] > 0 {
				unpriced = append(unpriced, model.Unindexed(sym.FullName)) // without array indexes
			}
		case *syntax.Service:
			if costs := b.costsClause(d.Clauses); costs != nil {
				b.addRunningCost(money, costs.Rate, 1)
			}
			if c := inspect.LastOfType[*syntax.DowntimeCosts](d.Clauses); c != nil {
				downtimeCosts[sym.Node] = b.readPrice(c.Rate)
			}
		case *syntax.System:
			if d.Costs != nil { // a system has only a cost of downtime
				downtimeCosts[sym.Node] = b.readPrice(d.Costs)
			}
		case *syntax.Crew:
			if d.Costs != nil {
				b.addRunningCost(money, d.Costs, b.EvalWholeNumber(d.Size, "The crew size", 1, resolve.MaxParts))
			}
		}
	}
	if money.Priced { // missing costs matter only if something has a cost
		slices.Sort(unpriced)
		money.Unknown = slices.Compact(unpriced)
	}
	return money, downtimeCosts
}

// partsPerDeclaration returns how many components or domains each declaration creates, by its full name. That includes
// array members and replicas.
func (b *Builder) partsPerDeclaration() map[string]int {
	counts := map[string]int{}
	for i := range b.Sys.Parts {
		if p := &b.Sys.Parts[i]; p.Kind == model.Component || p.Kind == model.Domain {
			counts[p.Template]++ // Template is the name of the declaration
		}
	}
	return counts
}

// addRunningCost adds count items with the given price to the running cost per second in money.
func (b *Builder) addRunningCost(money *model.Money, price syntax.Quantity, count int) {
	money.Running += b.readPrice(price) * float64(count)
	money.Priced = true
}

// readPrice evaluates a cost such as `420/mo` in money per second. It returns 0 after an error.
func (b *Builder) readPrice(q syntax.Quantity) float64 {
	got := b.Eval(q)
	switch {
	case got.Invalid(): // invalid, and already reported
		return 0
	case got.Dim != units.RateDim:
		b.Report("E031", q.Extent(),
			"A cost must be an amount per unit of time, but `%s` is %s.", syntax.Written(q), got.Describe()).
			Help("Add the period, such as `420/mo`.")
		return 0
	case got.Value.Sign() == 0:
		return 0
	case got.Value.Sign() < 0:
		b.Report("E034", q.Extent(), "A cost cannot be negative, but this one is %s.", got).
			Help("Use an amount of zero or more, such as `420/mo`.")
		return 0
	}
	return b.ToFloat(got, q)
}

// costsClause returns the first `costs` clause, or nil if there is none. It reports any further one as a duplicate.
func (b *Builder) costsClause(clauses []syntax.Clause) (first *syntax.Costs) {
	for _, c := range syntax.OfType[*syntax.Costs](clauses) {
		first = cmp.Or(first, c)
		if c != first {
			b.Report("E055", c.Span, "`costs` is given more than once.").
				Related(b.Pos(first.Span), "the first one is here").
				Help("Add the amounts in one setting, such as `costs 40/mo + 15/mo`.")
		}
	}
	return first
}

// readCurrency returns the currency code that the model declares, or "" if there is none. It reports invalid and
// conflicting codes.
func (b *Builder) readCurrency() string {
	var first *syntax.Currency
	for _, s := range b.Statements {
		c, ok := s.Statement.(*syntax.Currency)
		if !ok {
			continue
		}
		switch {
		case first != nil && first.Code.Text != c.Code.Text:
			b.Report("E020", c.Span, "The model uses two currencies, %s and %s.", first.Code.Text, c.Code.Text).
				Related(b.Pos(first.Span), "the first one is here").
				Help("Convert all costs to one currency.")
		case !syntax.IsCurrency(c.Code.Text):
			b.Report("E031", c.Code.Span, "`%s` is not a currency code.", c.Code.Text).
				Help("Use three capital letters, such as `currency EUR`.")
		default:
			b.MarkUsed(c.Code)
			first = c
		}
	}
	if first == nil {
		return ""
	}
	return first.Code.Text
}

// checkMoney reports an error for each cost requirement that lacks the prices it needs. A running cost needs a `costs`
// clause somewhere in the model. A downtime cost needs `downtime costs` on the target. A total cost needs both.
func (b *Builder) checkMoney() {
	for i := range b.Sys.Requirements {
		q := &b.Sys.Requirements[i]
		t := &b.Sys.Targets[q.Target]
		needsRunningCost := q.Measure == model.RunningCost || q.Measure == model.TotalCost
		needsDowntimeCost := q.Measure == model.DowntimeCost || q.Measure == model.TotalCost
		switch {
		case needsRunningCost && (t.Money == nil || !t.Money.Priced):
			b.ReportAt("E062", q.Pos, "This requirement cannot be checked: nothing in the model has a running cost.").
				Help("Add costs to the components, such as `costs 40/mo`.")
		case needsDowntimeCost && t.DowntimeCosts == 0:
			b.ReportAt("E062", q.Pos, "This requirement cannot be checked: `%s` has no cost of downtime.", t.Name).
				Help("Add one to the service or system, such as `downtime costs 3000/h`.")
		}
	}
}
