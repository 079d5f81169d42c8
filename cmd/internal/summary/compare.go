package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A CauseRow holds the same causes of downtime for each of several designs.
type CauseRow struct {
	Label  string        // see Names.Cause
	Phrase string        // see Names.CausePhrase
	Rest   int           // the number of causes, if this is the row for the rest
	Causes []judge.Cause // by design; the zero Cause if the design has none of the causes
}

// CompareCauses returns the causes of downtime of one service in one or more designs, by their weight. Every cause is
// in exactly one row, which is the same for all designs. After limit rows, a last row adds up the rest. Outside services
// that no design has measured share a further row before it.
func (n *Names) CompareCauses(designs []*model.Explanation, limit int) []CauseRow {
	var ranked, unranked []joinedCause
	if len(designs) == 1 {
		ranked, unranked = rowsOfOne(designs[0].Budget)
	} else {
		ranked, unranked = n.rowsOfSeveral(designs, limit)
	}
	listed := max(countListable(ranked), min(len(ranked), 1))
	if listed > limit && len(ranked) > limit+1 { // A single row takes no more room than the rest would.
		listed = limit
	}
	shown := slices.Clone(ranked[:listed])
	if len(unranked) > 0 {
		standIns := sumJoined(unranked)
		standIns.all.IsUnranked = true
		shown = append(shown, standIns)
	}
	var rows []CauseRow
	for _, c := range shown {
		row := CauseRow{Label: n.Cause(c.all), Phrase: n.CausePhrase(c.all), Causes: c.byDesign}
		if c.label != "" {
			row.Label = c.label
			row.Phrase = row.Label
		}
		rows = append(rows, row)
	}
	if listed < len(ranked) {
		rest := sumJoined(ranked[listed:])
		count := len(ranked) - listed
		rows = append(rows, CauseRow{Label: Others(count), Phrase: Others(count), Rest: count, Causes: rest.byDesign})
	}
	return rows
}

// A joinedCause is a row of a comparison that has no label yet.
type joinedCause struct {
	all      judge.Cause // has an entry for each cause in any design, and gives the label
	byDesign []judge.Cause
	sizes    []float64 // by design: the downtime, as a share of the downtime of the worst design

	label string // set if the causes differ too much to give the label
}

func (c joinedCause) size() float64 { return slices.Max(c.sizes) }

// weight ranks a row by its size and by how much the designs differ in it. It has single precision, so that rounding
// errors do not reorder equal rows.
func (c joinedCause) weight() float32 { return float32(2*c.size() - slices.Min(c.sizes)) }

// countListable returns the number of rows that are large enough to list.
func countListable(rows []joinedCause) int {
	return len(lists.Filter(rows, func(c joinedCause) bool { return c.size() >= judge.MinShare }))
}

// rowsOfOne returns the same rows as the tables of a single design have, before they are cut.
func rowsOfOne(causes []model.Cost) (ranked, unranked []joinedCause) {
	alone := func(c judge.Cause) joinedCause {
		return joinedCause{all: c, byDesign: []judge.Cause{c}, sizes: []float64{c.Share}}
	}
	design, standIns := judge.SplitStandIns(causes)
	for _, c := range judge.GroupedCauses(design, false /* listAll */) {
		ranked = append(ranked, alone(c))
	}
	if standIns != nil {
		unranked = append(unranked, alone(judge.Subtotal(standIns)))
	}
	return ranked, unranked
}

// rowsOfSeveral joins the causes of the designs, and then groups them by kind if there are too many for limit.
func (n *Names) rowsOfSeveral(designs []*model.Explanation, limit int) (ranked, unranked []joinedCause) {
	isMeasured := func(c model.Cost) bool { return !c.StandIn.IsSet() }
	for _, c := range n.joinRedesigned(joinCauses(designs)) {
		if slices.ContainsFunc(judge.Sum(c.byDesign).Entries, isMeasured) {
			ranked = append(ranked, c)
		} else {
			unranked = append(unranked, c)
		}
	}
	if countListable(ranked) > limit+1 {
		if byKind := groupByKind(n.joinReplicas(ranked)); countListable(byKind) > 1 { // one row would say too little
			ranked = byKind
		}
	}
	slices.SortStableFunc(ranked, func(a, b joinedCause) int { return cmp.Compare(b.weight(), a.weight()) })
	if i := mostChanged(ranked); i >= limit && limit > 1 { // It explains the difference, so it must not hide in the rest.
		row := ranked[i]
		ranked = slices.Insert(slices.Delete(ranked, i, i+1), limit-1, row)
	}
	return ranked, unranked
}

// mostChanged returns the index of the row in which the designs differ most, or -1 if none differs clearly.
func mostChanged(rows []joinedCause) int {
	const clearly = 0.25 // of its size; less may be the noise of a simulation
	found := -1
	largest := float32(judge.MinShare)
	for i, c := range rows {
		if change := c.size() - slices.Min(c.sizes); float32(change) > largest && change >= clearly*c.size() {
			found = i
			largest = float32(change)
		}
	}
	return found
}

// joinCauses returns a row for each declaration and kind of failure. It adds up the copies of a declaration, because
// the designs may have different numbers of them.
func joinCauses(designs []*model.Explanation) []joinedCause {
	type entry struct {
		model.Cost
		design int
	}
	var entries []entry
	worst := 0.0
	for i, x := range designs {
		worst = max(worst, x.Down)
		for _, c := range model.SplitModes(x.Budget) {
			entries = append(entries, entry{Cost: c, design: i})
		}
	}
	var rows []joinedCause
	for _, same := range lists.Group(entries, func(e entry) judge.RowKey { return judge.CauseKey(e.Cost) }) {
		costs := make([][]model.Cost, len(designs))
		for _, e := range same {
			costs[e.design] = append(costs[e.design], e.Cost)
		}
		row := joinedCause{all: judge.CauseOf(lists.UniqueBy(slices.Concat(costs...), judge.CauseName))}
		for i, x := range designs {
			c := judge.Subtotal(costs[i])
			size := c.Share
			if worst > 0 {
				size *= x.Down / worst
			}
			row.byDesign = append(row.byDesign, c)
			row.sizes = append(row.sizes, size)
			if c.Entries != nil && len(c.Entries) != len(row.all.Entries) {
				row.all.IsUncounted = true
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// joinRedesigned adds up the rows of a declaration that fails in different ways in the designs. For example, the failures
// of a single database are compared with the failovers and the double failures of the pair that replaces it.
func (n *Names) joinRedesigned(rows []joinedCause) (joined []joinedCause) {
	isMissingSomewhere := func(c joinedCause) bool { return slices.Min(c.sizes) == 0 }
	declaration := func(c joinedCause) string {
		switch c.all.Cause {
		case model.ComponentCause, model.DomainCause, model.ItselfCause, model.TakeoverCause, model.RestoreCause,
			model.ColdStartCause, model.ReducedServiceCause:
			name := model.Unindexed(model.ParseName(judge.CauseName(c.all.Cost)).Declared)
			switch owner := n.groupOf[name]; {
			case owner == "":
				return name
			case n.isGroup[owner]:
				return owner
			case isMissingSomewhere(c): // A service may have replicas of several components, so match it by component.
				return strings.TrimPrefix(name, owner+".")
			}
		}
		return ""
	}
	for _, same := range lists.Group(rows, declaration) {
		name := declaration(same[0])
		if name == "" || len(same) == 1 || !slices.ContainsFunc(same, isMissingSomewhere) {
			joined = append(joined, same...)
			continue
		}
		sum := sumJoined(same)
		sum.label = n.Label(name)
		joined = append(joined, sum)
	}
	return joined
}

// joinReplicas adds up the small rows for the replicas of many services, which one param often changes together.
func (n *Names) joinReplicas(rows []joinedCause) []joinedCause {
	service := func(c joinedCause) string { return n.groupOf[model.Unindexed(judge.CauseName(c.all.Cost))] }
	isSmall := func(c joinedCause) bool {
		return c.label == "" && c.all.Cause == model.ComponentCause && n.isService[service(c)] && c.size() < judge.LargeShare
	}
	small := lists.Filter(rows, isSmall)
	services := len(lists.UniqueBy(small, service))
	if services < judge.MinGrouped {
		return rows
	}
	sum := sumJoined(small)
	sum.label = fmt.Sprintf("Replicas of %d services", services)
	return append(slices.DeleteFunc(slices.Clone(rows), isSmall), sum)
}

// groupByKind adds up the rows that judge.Grouping.KindRow puts together. Each counts with its largest size in any design.
func groupByKind(rows []joinedCause) []joinedCause {
	representative := func(c joinedCause) model.Cost {
		cost := c.all.Cost
		if c.label != "" {
			cost = model.Cost{Name: c.label}
		}
		cost.Share = c.size()
		return cost
	}
	var costs []model.Cost
	for _, c := range rows {
		costs = append(costs, representative(c))
	}
	g := judge.NewGrouping(costs)
	var grouped []joinedCause
	for _, same := range lists.Group(rows, func(c joinedCause) judge.RowKey { return g.KindRow(representative(c)) }) {
		grouped = append(grouped, sumJoined(same))
	}
	return grouped
}

// sumJoined adds up one or more rows.
func sumJoined(rows []joinedCause) joinedCause {
	if len(rows) == 1 {
		return rows[0]
	}
	var all []judge.Cause
	for _, row := range rows {
		all = append(all, row.all)
	}
	sum := joinedCause{all: judge.Sum(all)}
	for design := range rows[0].byDesign {
		var causes []judge.Cause
		size := 0.0
		for _, row := range rows {
			causes = append(causes, row.byDesign[design])
			size += row.sizes[design]
		}
		sum.byDesign = append(sum.byDesign, judge.Sum(causes))
		sum.sizes = append(sum.sizes, size)
	}
	return sum
}
