package report

import (
	"cmp"
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// maxServiceRows is the number of services above which the table keeps only the least available top-level services.
const maxServiceRows = 13

// serviceTable returns the overview's table of services, and adds its values to o.shownValues. A footnote counts the
// services without a row. There is no table if it would only repeat the summary.
func (o *overview) serviceTable() layout.Block {
	if o.tight && o.verification() != nil {
		return layout.Block{} // The table of the cross-check lists the services.
	}
	listed, leftOut := o.listedResults()
	columns := o.fittingColumns(listed)
	t := listed.resultTable(columns)
	t.Align = t.Alignment() // so that long names wrap, and the table is not split
	if len(t.Rows) == 0 || len(t.Rows) == 1 && !o.choice().Compares {
		t = layout.Block{}
	} else {
		o.shownValues = append(o.shownValues, listed.valuesIn(columns)...)
	}
	if leftOut > 0 {
		footnote := quantity.Plural(leftOut, "1 more service", "%d more services") + o.seeAll()
		t.Footnotes = append(t.Footnotes, footnote)
	}
	return t
}

// isUnlisted reports whether res belongs to a service that the overview only counts.
func (o *overview) isUnlisted(res *Result) bool {
	return slices.Contains(o.choice().Unlisted, cmp.Or(res.ViewOf, res.Name))
}

func (r *Report) hasRequirement(name string) bool {
	return slices.ContainsFunc(r.verdicts(), func(q Requirement) bool { return q.Name == name })
}

// hasSLO reports whether a requirement limits the average downtime of the named service.
func (o *overview) hasSLO(name string) bool {
	return slices.ContainsFunc(o.verdicts(), func(q Requirement) bool {
		_, isSLO := o.errorBudget(&q)
		return isSLO && q.Name == name
	})
}

// listedResults returns a report with the results that get a row, and the number of services that get none. The rows
// keep the order of the file, unless there are too many.
func (o *overview) listedResults() (listed *Report, leftOut int) {
	const lead, required, other = 0, 1, 2
	rank := func(res Result) int {
		switch {
		case model.Unindexed(res.Name) == model.Unindexed(o.lead.Target.Name):
			return lead
		case o.hasRequirement(res.Name):
			return required
		}
		return other
	}
	listed = o.withStoresFolded()
	leftOut = len(o.choice().Unlisted)
	listed.Results = slices.DeleteFunc(listed.Results, func(res Result) bool {
		isMinorView := res.Kind == model.StoreTarget && res.ViewOf != "" && !o.InHeadline(res.Name) && rank(res) == other
		return o.isUnlisted(&res) || isMinorView && (o.terminal || leftOut > 0)
	})
	if o.tight && !o.Selected {
		all := len(listed.Results)
		listed.Results = lists.Filter(listed.Results, func(res Result) bool {
			return rank(res) == lead || o.InHeadline(res.Name) || o.hasSLO(res.Name)
		})
		leftOut += all - len(listed.Results)
	}
	copies := lists.Group(listed.Results, func(res Result) string { return model.Unindexed(cmp.Or(res.ViewOf, res.Name)) })
	if len(copies) > maxServiceRows && !o.Selected {
		// Compare in single precision, so that rounding errors do not reorder equal services.
		down := func(res Result) float32 { return float32(res.Measures[model.Unavailability].Value) }
		slices.SortStableFunc(copies, func(a, b []Result) int {
			return cmp.Or(rank(a[0])-rank(b[0]), cmp.Compare(down(b[0]), down(a[0])))
		})
		listed.Results = slices.Concat(copies[:summary.FewServices]...)
		leftOut += len(slices.Concat(copies[summary.FewServices:]...))
	}
	return listed, leftOut
}

// withStoresFolded returns a copy of r without the reads and writes of a store whose rows would only repeat the row of
// the store.
func (r *Report) withStoresFolded() *Report {
	folded := *r
	folded.Results = slices.DeleteFunc(slices.Clone(r.Results), func(res Result) bool {
		if res.Kind != model.StoreTarget || res.ViewOf == "" || r.InHeadline(res.Name) {
			return false
		}
		store := r.ResultOf(res.ViewOf)
		return store != nil && !slices.ContainsFunc(model.Measures(), func(m model.Measure) bool {
			return res.Measures.Text(m) != "" && res.Measures.Text(m) != store.Measures.Text(m)
		})
	})
	return &folded
}

// fittingColumns returns the columns of the table of services, starting with those of the main measure. It leaves out
// the least important columns until the table fits.
func (o *overview) fittingColumns(listed *Report) []column {
	steady := append(columnsOf(model.LongRun), columnOf(model.MTTF))
	if o.IsAboutPeriod() {
		steady = append(steady, columnOf(model.Reliability), columnOf(model.IntervalAvailability))
	}
	var columns []column
	var expendable []model.Measure
	switch data := columnsOf(model.Data); o.measure {
	case model.Reliability:
		columns = slices.Concat(columnsOf(model.FromNew), data)
		expendable = []model.Measure{
			model.PointAvailability, model.Failures, model.MTTDL, model.DataLoss, model.IntervalAvailability, model.Durability,
		}
	case model.Durability:
		columns = slices.Concat(data, steady)
		expendable = []model.Measure{
			model.MeanOutage, model.Outages, model.IntervalAvailability, model.Nines, model.Planned, model.MTTF,
			model.Downtime, model.Reliability, model.MTTDL, model.Availability,
		}
	default:
		columns = slices.Concat(steady, data)
		expendable = []model.Measure{
			model.MeanOutage, model.MTTDL, model.DataLoss, model.Outages, model.IntervalAvailability, model.Nines,
			model.MTTF, model.Planned, model.Durability, model.Reliability,
		}
	}
	columns = listed.informativeColumns(columns)
	for _, m := range expendable {
		widths := listed.resultTable(columns).Widths()
		widths[0] = min(widths[0], o.width/2) // a longer name wraps
		if layout.LineWidth(widths) <= o.width {
			break
		}
		columns = slices.DeleteFunc(columns, func(c column) bool { return c.measure == m })
	}
	return columns
}
