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
				price(d.Costs, b.whole(d.Size, "a crew", 1, maxParts))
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
		b.report("E031", q.Extent(), "a price is money over time, got %s", got.kind()).help("as in `420/mo`; `currency EUR` stands once in the file")
		return 0
	case got.value.Sign() == 0:
		return 0
	case got.value.Sign() < 0:
		b.report("E034", q.Extent(), "a price is never negative, got %s", got)
		return 0
	}
	return b.real(got, q)
}

// costs finds what a part costs among its clauses, nil for nothing.
func (b *builder) costs(clauses []syntax.Clause) (first *syntax.Costs) {
	for _, c := range syntax.OfType[*syntax.Costs](clauses) {
		if first = cmp.Or(first, c); c != first {
			b.report("E055", c.Span, "a second `costs`").related(b.pos(first.Span), "the first").help("add them up, as in `costs 40/mo + 15/mo`")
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
			b.report("E020", c.Span, "a second `currency`").related(b.pos(first.Span), "the first").help("write all prices in one")
		case !syntax.IsCurrency(c.Code.Text):
			b.report("E031", c.Code.Span, "a currency is a code of three capital letters, got `%s`", c.Code.Text).help("as in `currency EUR`")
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
			b.reportAt("E062", q.Pos, "nothing says what anything costs").help("as in `component pod { costs 40/mo }`")
		case q.Measure != model.RunningCost && t.DowntimeCosts == 0:
			b.reportAt("E062", q.Pos, "nothing says what it costs while %s is down", t.Name).help("as in `downtime costs 3000/h`, in a service or after a system")
		}
	}
}
