package summary

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// CauseGroups are the causes of a loss as every summary divides them.
type CauseGroups struct {
	Loss    *judge.Focused
	Design  CauseGroup // the largest first
	Outside CauseGroup // the outside services that were not measured, in alphabetical order
}

// A CauseGroup has the rows for some causes.
type CauseGroup struct {
	Rows []judge.Cause
	Rest judge.Cause // adds up the causes without a row; it may be the zero Cause
	All  judge.Cause // the subtotal
}

// GroupCauses divides the causes of x. The design gets about limit rows, unless listAll is set; see [judge.MainCauses]. Only
// the downtime has a group for outside services. For any other loss, they share the last row of the design.
func (n *Names) GroupCauses(x *judge.Focused, limit int, listAll bool) CauseGroups {
	g := CauseGroups{Loss: x}
	design := x.Budget
	if !x.Focus.IsSet() {
		var standIns []model.Cost
		design, standIns = judge.SplitStandIns(design)
		g.Outside = n.StandIns(standIns, listAll)
	}
	g.Design.All = judge.Subtotal(design)
	switch {
	case len(design) == 0:
	case listAll:
		g.Design.Rows, g.Design.Rest = judge.Causes(design, listAll)
	default:
		g.Design.Rows, g.Design.Rest = judge.MainCauses(design, limit)
	}
	return g
}

// A CauseLine is a row of causes as text.
type CauseLine struct {
	Label   string  // "api (bad deploys)"
	Amount  string  // such as the downtime per year; "" if it is known too roughly
	Percent string  // Share as text
	Share   float64 // of the loss
}

// namedShare is the share of the downtime from which an outside service has a line of its own in a single list.
const namedShare = 0.05

// CauseLines returns both groups as a single list, for a page that has no room for two tables. shown has the values
// behind the texts.
func (n *Names) CauseLines(g CauseGroups) (lines []CauseLine, shown []Shown) {
	var rows []judge.Cause
	add := func(label string, c judge.Cause) {
		rows = append(rows, c)
		lines = append(lines, CauseLine{Label: label, Share: c.Share})
	}
	for _, c := range g.Design.Rows {
		add(n.Cause(c), c)
	}
	if rest := g.Design.Rest; rest.Entries != nil {
		add(Others(rest.Rows), rest)
	}
	isNamed := func(c judge.Cause) bool { return c.Share >= namedShare }
	for _, c := range lists.Filter(g.Outside.Rows, isNamed) {
		l := n.causeLabel(c)
		l.kind = commaList(l.kind, judge.NotMeasured)
		add(l.String(), c)
	}
	if small := judge.Sum(append(slices.DeleteFunc(slices.Clone(g.Outside.Rows), isNamed), g.Outside.Rest)); small.Share >= judge.MinShare {
		small.IsUnranked = true
		add(n.Cause(small), small)
	}
	if rows == nil {
		return nil, nil
	}
	table := TabulateLoss(g.Loss, rows)
	for i := range lines {
		lines[i].Amount = table.Amounts[i]
		lines[i].Percent = table.Shares[i]
	}
	return lines, table.Shown
}
