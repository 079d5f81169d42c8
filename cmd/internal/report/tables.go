package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A document is what a result says, for each format to lay out.
type document struct {
	title, file string   // of the model
	about       []string // what was read, and how it was answered
	caveat      string   // why it is not all there could be
	tables      []table
}

// A table is one block of a document. It has rows below a caption, bars beside them and lines below. See blockKind for
// the blocks that are laid out differently.
type table struct {
	kind    blockKind
	caption []string   // pieces between which lines may break
	head    []string   // nil for none
	plain   bool       // the text format omits the head
	align   string     // of each column: l, r, or c for code; "" is l for the first and r for all others
	rows    [][]string // one of a single cell heads those below it
	bars    []float64  // where there is room, nil for none
	after   []string

	remark       string // a line among the rows that spans all columns
	remarkBefore int    // the index of the row that it precedes

	verdicts []requirementRow   // of a block of verdictsKind
	notes    []model.Diagnostic // of a block of notesKind
}

// withCaption sets the caption and drops empty columns. A table without rows becomes empty.
func (t table) withCaption(caption ...string) table {
	if len(t.rows) == 0 {
		return table{}
	}
	t.caption = caption
	return t.dropEmptyColumns()
}

// dropEmptyColumns takes away columns without content.
func (t table) dropEmptyColumns() table {
	for c := len(t.align) - 1; c >= 0; c-- {
		if slices.ContainsFunc(t.rows, func(row []string) bool { return row[c] != "" }) {
			continue
		}
		t.align = t.align[:c] + t.align[c+1:]
		if t.head != nil {
			t.head = slices.Delete(t.head, c, c+1)
		}
		for i := range t.rows {
			t.rows[i] = slices.Delete(t.rows[i], c, c+1)
		}
	}
	return t
}

// aligned returns the alignment of every column.
func (t table) aligned() string {
	return cmp.Or(t.align, "l"+strings.Repeat("r", max(len(t.head), 1)-1))
}

// A column of a table of results: a head and a measure. The row of the measure in
// model/measure.go says which it has.
type column struct {
	head    string
	measure model.Measure
}

func columnOf(m model.Measure) column {
	_, head := m.Column()
	return column{head: head, measure: m}
}

// columnsOf returns the columns of one of the tables of measures.
func columnsOf(wanted model.Table) []column {
	var columns []column
	for _, m := range model.Measures() {
		if table, _ := m.Column(); table == wanted {
			columns = append(columns, columnOf(m))
		}
	}
	return columns
}

// columnGroups returns the columns of each of the complete tables.
func (r *Report) columnGroups() [][]column {
	order := []model.Table{model.LongRun, model.Requests, model.FromNew, model.Data, model.Costs}
	switch {
	case r.FaultTree:
		return [][]column{{{"UNAVAILABILITY", model.Unavailability}, {"NINES", model.Nines}}}
	case r.Unrepaired:
		order = []model.Table{model.FromNew, model.Data, model.LongRun, model.Requests, model.Costs}
	}
	return lists.Map(order, columnsOf)
}

// valuesIn returns the values that a table with the given columns shows.
func (r *Report) valuesIn(columns []column) []summary.Shown {
	var shown []summary.Shown
	for i := range r.Results {
		measures := r.Results[i].shownMeasures()
		for _, c := range columns {
			if v, known := measures.Find(c.measure); known && quantity.Finite(v.Value) && !negligible(v, measures) {
				shown = append(shown, summary.Shown{Service: r.Results[i].Name, Value: v})
			}
		}
	}
	return shown
}

// results returns the tables of measures, without empty columns. Neighbouring tables are merged as far as they fit the
// width.
func (r *Report) results(width int) []table {
	if len(r.Results) == 0 {
		return nil
	}
	var tables []table
	var last []column // of the last table
	for i, group := range r.columnGroups() {
		columns := r.informativeColumns(group)
		if len(columns) == 0 {
			continue
		}
		longRun := r.Unrepaired && !r.FaultTree && i >= 2
		if both := r.table(slices.Concat(last, columns)); last != nil && !(longRun && i == 2) && lineWidth(both.widths()) <= width {
			tables, columns = tables[:len(tables)-1], slices.Concat(last, columns)
		}
		t := r.table(columns)
		if longRun {
			t.caption = []string{"in the steady state (the long-run average)"}
		}
		tables, last = append(tables, t), columns
	}
	return tables
}

// cell writes a figure as its column has it: the loss of data as nines.
func (c column) cell(r Measures) string {
	v, ok := r.Find(c.measure)
	switch {
	case ok && negligible(v, r):
		return "0 %"
	case !ok || c.measure != model.DataLoss:
		return r.text(c.measure)
	case v.Value == 0 && !v.Bounded:
		return "" // without end
	}
	return quantity.Shown(quantity.InNines(v.Not()))
}

// informativeColumns keeps the columns that are informative for some result. Measures at a time get that time in their
// head.
func (r *Report) informativeColumns(columns []column) []column {
	var kept []column
	for _, c := range columns {
		i := slices.IndexFunc(r.Results, func(res Result) bool { return r.informative(res.shownMeasures(), c.measure) })
		if i < 0 {
			continue
		}
		if v, _ := r.Results[i].Measures.Find(c.measure); c.measure.TakesTime() {
			c.head += " " + quantity.Period(v.At)
		}
		kept = append(kept, c)
	}
	return kept
}

// informative reports whether m is known and adds something to the availability.
func (r *Report) informative(res Measures, m model.Measure) bool {
	if res.text(m) == "" {
		return false
	}
	v, _ := res.Find(m)
	switch m {
	case model.TimeUp:
		return differs(v, res, model.Availability)
	case model.PointAvailability:
		return differs(v, res, model.Reliability) && (r.Timed || differs(v, res, model.Availability))
	case model.IntervalAvailability:
		return r.Timed || differs(v, res, model.Availability)
	case model.WrongShare, model.Degraded:
		return !negligible(v, res) && (v.Value != 0 || quantity.Bounded(v))
	}
	return true
}

// negligible reports whether a share of wrong or degraded answers is 0 but for a truncation error too small to show in
// the unavailability.
func negligible(v model.Value, res Measures) bool {
	const unseen = 1e-6
	down, _ := res.Find(model.Unavailability)
	return (v.Measure == model.WrongShare || v.Measure == model.Degraded) && quantity.Bounded(v) && v.Low == 0 && v.High <= unseen*down.Value
}

// differs reports whether the probability v differs from measure m, judged by complements and intervals.
func differs(v model.Value, res Measures, m model.Measure) bool {
	w, ok := res.Find(m)
	if !ok {
		return true
	}
	v, w = v.Not(), w.Not()
	if quantity.Bounded(v) && quantity.Bounded(w) {
		return v.Low > w.High || w.Low > v.High
	}
	return math.Abs(v.Value-w.Value) > 0.001*max(v.Value, w.Value)
}

// table lists the results that have any of the columns, each with a first cell
// for its name. The head starts with the kind of the results; where that
// changes a row of one cell says so.
func (r *Report) table(columns []column) (t table) {
	kind := ""
	for i := range r.Results {
		res := &r.Results[i]
		row := append([]string{chart.Clean(res.Name)}, lists.Map(columns, func(c column) string { return c.cell(res.shownMeasures()) })...)
		if strings.Join(row[1:], "") == "" {
			continue
		}
		if k := strings.ToUpper(res.Kind); k != kind {
			if kind = k; t.head == nil {
				t.head = []string{kind}
			} else {
				t.rows = append(t.rows, []string{kind})
			}
		}
		t.rows = append(t.rows, row)
	}
	t.rows = foldRows(t.rows)
	t.head = append(t.head, lists.Map(columns, func(c column) string { return c.head })...)
	return t
}
