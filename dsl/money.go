package dsl

import (
	"cmp"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// readCosts reads the running cost of each part and the cost of downtime.
func (b *builder) readCosts() {
	money := &model.Money{}
	copies := map[string]int{}
	for i := range b.sys.Parts {
		if p := &b.sys.Parts[i]; p.Kind == model.Component || p.Kind == model.Domain {
			copies[p.Template]++
		}
	}
	price := func(of syntax.Quantity, copies int) {
		money.Running, money.Priced = money.Running+b.price(of)*float64(copies), true
	}
	var unknown []string
	down := map[int]float64{} // of nodes
	for sym := range b.all() {

		switch d := sym.decl.(type) {
		case *syntax.Component:
			if costs := b.costs(d.Clauses); costs != nil {
				price(costs.Rate, copies[sym.full])
			} else if sym.kind == componentKind && copies[sym.full] > 0 {
				unknown = append(unknown, model.Unindexed(sym.full))
			}
		case *syntax.Service:
			if costs := b.costs(d.Clauses); costs != nil {
				price(costs.Rate, 1)
			}
			for _, c := range syntax.OfType[*syntax.DowntimeCosts](d.Clauses) {
				down[sym.node] = b.price(c.Rate)
			}
		case *syntax.System:
			if d.Costs != nil {
				down[sym.node] = b.price(d.Costs)
			}
		case *syntax.Crew:
			if d.Costs != nil {
				price(d.Costs, b.whole(d.Size, "The crew size", 1, maxParts))
			}
		}

	}
	if money.Priced {
		slices.Sort(unknown)
		money.Unknown = slices.Compact(unknown)
	}
	if money.Currency = b.currency(); !money.Priced && len(down) == 0 {
		money = nil
	}
	for i := range b.sys.Targets {
		t := &b.sys.Targets[i]
		if t.Over > 0 { // short outages cost too
			continue
		}
		t.Money = money
		for node := range b.namesFor(t.Node) {
			t.DowntimeCosts = cmp.Or(t.DowntimeCosts, down[node])
		}
	}
	if !b.failed() { // or a price may be what could not be read
		b.checkMoney()
	}
}

// price reads money over time, 0 for what is free.
func (b *builder) price(q syntax.Quantity) float64 {
	got := b.eval(q)
	switch {
	case got.value == nil:
		return 0
	case got.dim != rate:
		b.report("E031", q.Extent(),
			"A cost must be an amount per unit of time, but `%s` is %s.", syntax.Written(q), got.kind()).
			help("Add the period, such as `420/mo`.")
		return 0
	case got.value.Sign() == 0:
		return 0
	case got.value.Sign() < 0:
		b.report("E034", q.Extent(), "A cost cannot be negative, but this one is %s.", got).
			help("Use an amount of zero or more, such as `420/mo`.")
		return 0
	}
	return b.real(got, q)
}

// costs finds what a part costs among its clauses, nil for nothing.
func (b *builder) costs(clauses []syntax.Clause) (first *syntax.Costs) {
	for _, c := range syntax.OfType[*syntax.Costs](clauses) {
		if first = cmp.Or(first, c); c != first {
			b.report("E055", c.Span, "`costs` is given more than once.").
				related(b.pos(first.Span), "the first one is here").
				help("Add the amounts in one setting, such as `costs 40/mo + 15/mo`.")
		}
	}
	return first
}

// currency returns that of the file, "" for none.
func (b *builder) currency() string {
	var first *syntax.Currency
	for _, s := range b.statements {
		c, ok := s.Statement.(*syntax.Currency)
		switch {
		case !ok:
		case first != nil && first.Code.Text != c.Code.Text:
			b.report("E020", c.Span, "The model uses two currencies, %s and %s.", first.Code.Text, c.Code.Text).
				related(b.pos(first.Span), "the first one is here").
				help("Convert all costs to one currency.")
		case !syntax.IsCurrency(c.Code.Text):
			b.report("E031", c.Code.Span, "`%s` is not a currency code.", c.Code.Text).
				help("Use three capital letters, such as `currency EUR`.")
		default:
			first = c
		}
	}
	if first == nil {
		return ""
	}
	return first.Code.Text
}

// checkMoney reports requirements on costs in a model without prices.
func (b *builder) checkMoney() {
	for i := range b.sys.Requirements {
		q := &b.sys.Requirements[i]
		t := &b.sys.Targets[q.Target]
		switch {
		case q.Measure != model.RunningCost && q.Measure != model.DowntimeCost && q.Measure != model.TotalCost:
		case q.Measure != model.DowntimeCost && (t.Money == nil || !t.Money.Priced):
			b.reportAt("E062", q.Pos, "This requirement cannot be checked: nothing in the model has a running cost.").
				help("Add costs to the components, such as `costs 40/mo`.")
		case q.Measure != model.RunningCost && t.DowntimeCosts == 0:
			b.reportAt("E062", q.Pos, "This requirement cannot be checked: `%s` has no cost of downtime.", t.Name).
				help("Add one to the service or system, such as `downtime costs 3000/h`.")
		}
	}
}
