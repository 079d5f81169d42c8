package report

import (
	"cmp"
	"fmt"
	"slices"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/summary"
	"nines/model"
)

// On a terminal, a table with more than maxServiceRows rows keeps only the worstServices least available services.
const (
	maxServiceRows = 12
	worstServices  = 8
)

// serviceTables returns the table of services of the overview, preceded by that of stores if there are any.
func (o *overview) serviceTables() []table {
	listed := *o.Report
	listed.Results = o.listedResults()
	if o.terminal && len(listed.table([]column{columnOf(model.Availability)}).rows) < 2 && len(o.Headline) == 1 {
		return nil
	}
	leftOut := ""
	if o.terminal && len(o.Headline) == 1 {
		leftOut = o.keepWorst(&listed)
	}
	var tables []table
	for _, columns := range o.columnGroups(&listed) {
		t := listed.table(columns)
		if len(t.rows) == 0 {
			continue
		}
		o.values = append(o.values, listed.valuesIn(columns)...)
		if leftOut != "" && slices.Contains(columns, columnOf(model.Availability)) {
			t = t.withRemarkAfterFirstKind(leftOut)
		}
		tables = append(tables, t)
	}
	if last := len(tables) - 1; last > 0 && o.terminal && len(o.Headline) > 1 && len(tables[last].head) == 2 {
		tables[last] = listed.withTitles(tables[last], o.width)
	}
	return tables
}

// listedResults returns the results that get a row. A terminal leaves out the reads and writes of stores.
func (o *overview) listedResults() []Result {
	return lists.Filter(o.Results, func(res Result) bool {
		return !o.terminal || res.Kind != "store" || res.ViewOf == "" || o.inHeadline(res.Name)
	})
}

// columnGroups returns the columns of each table. A table that is too wide continues below, see table.text.
func (o *overview) columnGroups(listed *Report) [][]column {
	data := listed.informativeColumns(columnsOf(model.Data))
	mttf := listed.informativeColumns([]column{columnOf(model.MTTF)})
	steady := listed.informativeColumns(columnsOf(model.LongRun))
	if o.summary.Measure == model.Reliability {
		groups := [][]column{listed.informativeColumns(columnsOf(model.FromNew)), data}
		if !o.terminal {
			groups = append(groups, steady)
		}
		return groups
	}
	groups := [][]column{steady}
	together := slices.Concat(steady, mttf)
	fits := func(columns []column) bool { return lineWidth(listed.table(columns).widths()) <= o.width }
	switch {
	case fits(together) || !fits(steady):
		groups[0] = together
	case !o.terminal || len(o.Headline) > 1:
		groups = append(groups, mttf)
	}
	if o.summary.Measure == model.Durability {
		return slices.Insert(groups, 0, data)
	}
	return append(groups, data)
}

// keepWorst removes all but the least available services from a long list. Systems and the headline service stay. It
// returns a remark on the services that were removed, or "" if there are none.
func (o *overview) keepWorst(listed *Report) string {
	rows := listed.table([]column{columnOf(model.Availability)}).rows
	if len(lists.Filter(rows, func(row []string) bool { return len(row) > 1 })) <= maxServiceRows {
		return ""
	}
	var services, others []Result
	for _, res := range listed.Results {
		_, answered := res.Measures[model.Availability]
		if res.Kind == "service" && answered && !o.inHeadline(res.Name) {
			services = append(services, res)
		} else {
			others = append(others, res)
		}
	}
	if len(services) <= worstServices+1 {
		return ""
	}
	slices.SortStableFunc(services, func(a, b Result) int {
		return cmp.Compare(float32(b.Measures[model.Unavailability].Value), float32(a.Measures[model.Unavailability].Value))
	})
	removed := services[worstServices:]
	headline := lists.Filter(others, func(res Result) bool { return res.Kind == "service" })
	others = lists.Filter(others, func(res Result) bool { return res.Kind != "service" })
	listed.Results = slices.Concat(headline, services[:worstServices], others)

	var ends []string
	for _, res := range []Result{removed[0], removed[len(removed)-1]} {
		v, _ := res.Measures.Find(model.Availability)
		o.values = append(o.values, summary.Shown{Service: res.Name, Value: v})
		ends = append(ends, res.Measures.text(model.Availability))
	}
	if ends[0] == ends[1] {
		return fmt.Sprintf("(%d more services, each at %s)", len(removed), ends[0])
	}
	return fmt.Sprintf("(%d more services, from %s to %s)", len(removed), ends[0], ends[1])
}

// withRemarkAfterFirstKind adds a remark below the rows of the first kind of result.
func (t table) withRemarkAfterFirstKind(remark string) table {
	at := slices.IndexFunc(t.rows, func(row []string) bool { return len(row) == 1 })
	if at < 0 {
		at = len(t.rows)
	}
	t.remark = remark
	t.remarkBefore = at
	return t
}

// withTitles adds a column with the titles of the results to a table, if there are any and they fit.
func (r *Report) withTitles(t table, width int) table {
	titled := table{head: append(slices.Clone(t.head), "TITLE"), align: t.aligned() + "l"}
	hasTitles := false
	for _, row := range t.rows {
		if res := r.ResultOf(row[0]); res != nil && len(row) > 1 && res.Title != "" {
			row = append(slices.Clone(row), chart.Clean(res.Title))
			hasTitles = true
		}
		titled.rows = append(titled.rows, row)
	}
	if !hasTitles || lineWidth(titled.widths()) > width {
		return t
	}
	return titled
}
