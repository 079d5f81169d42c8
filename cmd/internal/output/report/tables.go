package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A column is a measure and its heading in a table of results. The method model.Measure.Column says which table a
// measure belongs to, and what its heading is.
type column struct {
	head      string
	measure   model.Measure
	ofMission bool // it shows data loss over the mission, not over a year
}

// measuresOf returns the measures of res among which the column finds its value.
func (c column) measuresOf(res *Result) Measures {
	if c.ofMission {
		return res.missionMeasures()
	}
	return res.ShownMeasures().WithoutPartialCounts().WithLife(res.Life)
}

// WithoutPartialCounts returns m without the counts of outages, if these leave out the components that have no repair
// time. Outages then occur, but have no mean length.
func (m Measures) WithoutPartialCounts() Measures {
	count := m[model.Outages]
	if _, hasLength := m[model.MeanOutage]; hasLength || !(OrElse(count.Low, count.Value) > 0) {
		return m
	}
	whole := maps.Clone(m)
	delete(whole, model.Outages)
	delete(whole, model.CompleteOutages)
	return whole
}

// columnOf returns the table column for a measure.
func columnOf(m model.Measure) column {
	_, head := m.Column()
	return column{head: head, measure: m}
}

// measureHead returns the heading for a column of m, which need not belong in any table of a report.
func measureHead(m model.Measure) string {
	return cmp.Or(columnOf(m).head, verdict.MeasureName(m))
}

// kindHead returns the heading above the name of a result, such as SERVICE.
func (r *Report) kindHead(res *Result) string {
	if r.OnlyComponents || res.Component {
		return "COMPONENT"
	}
	return strings.ToUpper(res.Kind)
}

// columnsOf returns a column for each measure that belongs in the table wanted, in the order of model.Measures. The
// table of data loss starts with the durability over the mission.
func columnsOf(wanted model.Table) []column {
	var columns []column
	if wanted == model.Data {
		columns = []column{
			{head: "DURABILITY", measure: model.Durability, ofMission: true},
			{head: "NINES", measure: model.DataLoss, ofMission: true},
		}
	}
	for _, m := range model.Measures() {
		if table, _ := m.Column(); table == wanted {
			columns = append(columns, columnOf(m))
		}
	}
	return columns
}

// columnGroups returns the columns of each table that --all shows. If some component is never repaired, the tables
// about a mission (model.FromNew and model.Data) come before those about the steady state.
func (r *Report) columnGroups() [][]column {
	if r.FaultTree { // a fault tree gets a single table
		return [][]column{{
			{head: "UNAVAILABILITY", measure: model.Unavailability},
			{head: "NINES", measure: model.Nines},
		}}
	}
	order := []model.Table{model.LongRun, model.Requests, model.FromNew, model.Data, model.Costs}
	if r.Unrepaired {
		order = []model.Table{model.FromNew, model.Data, model.LongRun, model.Requests, model.Costs}
	}
	var groups [][]column
	for _, t := range order {
		groups = append(groups, columnsOf(t))
	}
	return groups
}

// valuesIn returns the values that a table with the given columns shows.
func (r *Report) valuesIn(columns []column) []summary.Shown {
	var shown []summary.Shown
	for i := range r.Results {
		for _, c := range columns {
			measures := c.measuresOf(&r.Results[i])
			v, known := measures.Find(c.measure)
			if known && quantity.Finite(v.Value) && !isNegligibleShare(v, measures) {
				shown = append(shown, summary.Shown{Service: r.Results[i].Name, Value: v, Detail: r.Detail()})
			}
		}
	}
	return shown
}

// ResultTables returns the tables of all measures, without empty columns. It merges adjacent tables as long as they fit
// into a line of width characters.
func (r *Report) ResultTables(width int) []layout.Block {
	if len(r.Results) == 0 {
		return nil
	}
	r = r.withStoresFolded()
	// If some component is never repaired, the tables about a mission come first. The steady-state tables after them
	// get a caption, and the first of them starts a new table.
	steadyStateLast := r.Unrepaired && !r.FaultTree
	const firstSteadyState = 2 // in that order, the index of model.LongRun in the result of columnGroups
	var tables []layout.Block
	var previous []column // the columns of the last table
	for i, group := range r.columnGroups() {
		columns := r.informativeColumns(group)
		if len(columns) == 0 {
			continue
		}
		needsCaption := steadyStateLast && i >= firstSteadyState
		startsSteadyState := steadyStateLast && i == firstSteadyState
		if previous != nil && !startsSteadyState {
			merged := slices.Concat(previous, columns)
			if layout.LineWidth(r.resultTable(merged).Widths()) <= width {
				tables = tables[:len(tables)-1] // the merged table replaces the last one
				columns = merged
			}
		}
		t := r.resultTable(columns)
		if needsCaption {
			t.Caption = []string{"in the steady state (the long-run average)"}
		}
		tables = append(tables, t)
		previous = columns
	}
	return tables
}

// valueOf returns the value that the column shows for res. It is NaN if there is none. Data loss is shown as nines of
// durability, and a negligible share as an exact 0.
func (c column) valueOf(res *Result) model.Value {
	measures := c.measuresOf(res)
	v, known := measures.Find(c.measure)
	switch {
	case !known:
		return model.Value{Value: math.NaN()}
	case isNegligibleShare(v, measures):
		return model.Value{Measure: c.measure, Method: model.Exact}
	case c.measure == model.DataLoss:
		nines := quantity.InNines(v.Not())
		if v.Value == 0 && v.Bounded { // no loss was seen, so only the lower bound is known
			nines.Value = nines.Low
		}
		return nines
	}
	return v
}

// cells formats the column for each of the report's results. A result without a value gets "".
func (r *Report) cells(c column) []string {
	var values []model.Value
	for i := range r.Results {
		values = append(values, c.valueOf(&r.Results[i]))
	}
	return r.Detail().Column(values)
}

// informativeColumns returns the columns in which at least one result of r has a value that does not just repeat
// another measure. The heading of a measure at a given time includes that time.
func (r *Report) informativeColumns(columns []column) []column {
	var kept []column
	for _, c := range columns {
		i := slices.IndexFunc(r.Results, func(res Result) bool { return r.informative(c.measuresOf(&res), c.measure) })
		if i < 0 {
			continue
		}
		if c.measure.TakesTime() || c.ofMission && c.measure == model.Durability {
			v, _ := c.measuresOf(&r.Results[i]).Find(c.measure)
			c.head += " " + quantity.Period(v.At)
		}
		kept = append(kept, c)
	}
	return kept
}

// informative reports whether measure m is worth a column. It must have a value in res, and that value must not just
// repeat the availability or the reliability. A share of wrong or degraded answers must not be zero.
//
// The availability at a time, or over a period, often equals the steady-state availability. That does not count as a
// repetition if the user asked about a time (r.Timed). The average over a period is also shown if the model has a
// mission.
func (r *Report) informative(res Measures, m model.Measure) bool {
	if res.Text(m) == "" {
		return false
	}
	v, _ := res.Find(m)
	switch m {
	case model.TimeUp:
		return differsVisibly(v, res, model.Availability)
	case model.PointAvailability:
		return differsVisibly(v, res, model.Reliability) && (r.Timed || differsVisibly(v, res, model.Availability))
	case model.IntervalAvailability:
		return r.IsAboutPeriod() || differsVisibly(v, res, model.Availability)
	case model.WrongShare, model.Degraded:
		return !isNegligibleShare(v, res) && (v.Value != 0 || quantity.Bounded(v))
	}
	return true
}

// isNegligibleShare reports whether v is a share of wrong or degraded responses that can be shown as 0. Its lower bound
// must be 0, and its upper bound must be at most a millionth of the unavailability in res.
func isNegligibleShare(v model.Value, res Measures) bool {
	const maxError = 1e-6 // relative to the unavailability
	if v.Measure != model.WrongShare && v.Measure != model.Degraded {
		return false
	}
	down, _ := res.Find(model.Unavailability)
	return quantity.Bounded(v) && v.Low == 0 && v.High <= maxError*down.Value
}

// differsVisibly reports whether the probability v differs visibly from measure m in res. It is true if m has no value.
// If both values have intervals, they differ if the intervals do not overlap. Otherwise they differ if their
// complements are more than 0.1 % apart. For example, 99.9 % and 99.91 % differ, because 0.1 % and 0.09 % do.
func differsVisibly(v model.Value, res Measures, m model.Measure) bool {
	w, ok := res.Find(m)
	if !ok {
		return true
	}
	v, w = v.Not(), w.Not() // near 1, the complements have the useful digits
	if quantity.Bounded(v) && quantity.Bounded(w) {
		return v.Low > w.High || w.Low > v.High
	}
	return math.Abs(v.Value-w.Value) > 0.001*max(v.Value, w.Value)
}

// resultTable returns a table with the given columns and a row for each result that has a value in them. The first
// heading is the kind of the first result, such as SERVICE. A subheading marks each change of kind.
func (r *Report) resultTable(columns []column) (t layout.Block) {
	if i := slices.Index(columns, columnOf(model.RunningCost)); i >= 0 && len(r.Results) > 1 {
		t = r.resultTable(slices.Delete(slices.Clone(columns), i, i+1))
		t.Footnotes = append(t.Footnotes, r.runningCostNote(slices.Contains(columns, columnOf(model.TotalCost))))
		return t
	}
	var cells [][]string // by column and result
	for _, c := range columns {
		cells = append(cells, r.cells(c))
	}
	previousKind := ""
	var withHours []string // the rows that count only service hours
	for _, i := range r.indexesByKind() {
		res := &r.Results[i]
		row := []string{r.ServiceLabel(res.Name)}
		for _, column := range cells {
			row = append(row, column[i])
		}
		if strings.Join(row[1:], "") == "" { // the result has no value in any column
			continue
		}
		kind := r.kindHead(res)
		if kind != previousKind {
			previousKind = kind
			if t.Head == nil {
				t.Head = []string{kind}
			} else {
				t.Rows = append(t.Rows, []string{kind})
			}
		}
		t.Rows = append(t.Rows, row)
		if hasServiceHours(res.Measures) {
			withHours = append(withHours, row[0])
		}
	}
	if withHours != nil && slices.ContainsFunc(columns, func(c column) bool { return c.measure == model.Downtime }) {
		t.Footnotes = []string{"The downtime of " + model.JoinNames(withHours) + " counts only service hours."}
	}
	t.Rows = MergeCopyRows(t.Rows) // merges the equal rows of replicas, such as web[1] and web[2]
	var measures []model.Measure
	for _, c := range columns {
		t.Head = append(t.Head, c.head)
		measures = append(measures, c.measure)
	}
	t.Footnotes = append(t.Footnotes, lists.WithoutEmpty(LifeNote(r.Results, measures))...)
	return t
}

// runningCostNote states the running cost, which is the same in every result.
func (r *Report) runningCostNote(hasTotals bool) string {
	amount := cmp.Or(r.cells(columnOf(model.RunningCost))...)
	if len(r.Headline) > 0 {
		amount = strings.TrimSpace(amount + " " + safe.Text(r.Headline[0].Currency))
	}
	note := "The whole model costs " + amount + " per month to run."
	if hasTotals {
		note += " Each total includes all of that."
	}
	return note
}

// hasServiceHours reports whether the yearly downtime among measures counts only a part of the year.
func hasServiceHours(measures Measures) bool {
	const nearlyAll = 0.999 // allows for rounding errors
	return measures[model.Downtime].Value > 0 && CountedYear(measures) < nearlyAll*model.Year
}

// indexesByKind returns the indexes of r.Results, with the results of each kind together.
func (r *Report) indexesByKind() []int {
	indexes := make([]int, len(r.Results))
	for i := range indexes {
		indexes[i] = i
	}
	return slices.Concat(lists.Group(indexes, func(i int) string { return r.Results[i].Kind })...)
}
