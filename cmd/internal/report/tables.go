package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A document is what a result says, for each format to lay out.
type document struct {
	title, file string   // of the model
	about       []string // what was read, and how it was answered
	caveat      string   // why it is not all there could be
	tables      []table
	notes       []string
}

// A table has rows below a caption, bars beside them and lines below.
type table struct {
	caption []string   // pieces that stay whole as far as they fit
	head    []string   // nil for none
	plain   bool       // lines go without the head
	align   string     // of each column: l, r, or c for code; "" is l for the first and r for all others
	rows    [][]string // one of a single cell heads those below it
	bars    []float64  // where there is room, nil for none
	after   []string
}

// under puts a table under its caption. Without rows there is nothing to tell.
func (t table) under(caption ...string) table {
	if len(t.rows) == 0 {
		return table{}
	}
	t.caption = caption
	return t.narrow()
}

// narrow takes away columns without content.
func (t table) narrow() table {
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

// aligned gives the alignment of every column.
func (t table) aligned() string {
	return cmp.Or(t.align, "l"+strings.Repeat("r", max(len(t.head), 1)-1))
}

// A column of a table of results: a head and a measure. The row of the measure in
// model/measure.go says which it has.
type column struct {
	head    string
	measure model.Measure
}

// results are the tables of what is known, without what no result has. They are
// laid side by side as far as they fit.
func (r *Report) results(width int) []table {
	if len(r.Results) == 0 {
		return nil
	}
	groups := make([][]column, 5)
	order := []model.Table{model.LongRun, model.Requests, model.FromNew, model.Data, model.Costs}
	if r.Unrepaired {
		order = []model.Table{model.FromNew, model.Data, model.LongRun, model.Requests, model.Costs}
	}
	for _, m := range model.Measures() {
		if table, head := m.Column(); table != model.Untold {
			at := slices.Index(order, table)
			groups[at] = append(groups[at], column{head, m})
		}
	}
	if r.FaultTree {
		groups = [][]column{{{"UNAVAILABILITY", model.Unavailability}, {"NINES", model.Nines}}}
	}
	var tables []table
	var last []column // of the last table
	for i, group := range groups {
		columns := r.present(group)
		if len(columns) == 0 {
			continue
		}
		longRun := r.Unrepaired && !r.FaultTree && i >= 2
		if both := r.table(slices.Concat(last, columns)); last != nil && !(longRun && i == 2) && total(both.widths()) <= width {
			tables, columns = tables[:len(tables)-1], slices.Concat(last, columns)
		}
		t := r.table(columns)
		if longRun {
			t.caption = []string{"in the long run"}
		}
		tables, last = append(tables, t), columns
	}
	return tables
}

// cell writes a figure as its column has it: the loss of data as nines.
func (c column) cell(r Measures) string {
	v, ok := r.Find(c.measure)
	switch {
	case ok && hidden(v, r):
		return "0 %"
	case !ok || c.measure != model.DataLoss:
		return r.text(c.measure)
	case v.Value == 0 && !v.Bounded:
		return "" // without end
	}
	return quantity.Shown(quantity.InNines(v.Not()))
}

// present keeps the columns that tell something of some result. Those that
// depend on a time get it into their head.
func (r *Report) present(columns []column) []column {
	var kept []column
	for _, c := range columns {
		i := slices.IndexFunc(r.Results, func(res Result) bool { return r.telling(res.Measures, c.measure) })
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

// telling says whether m is known and tells more than the availability does.
func (r *Report) telling(res Measures, m model.Measure) bool {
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
		return !hidden(v, res) && (v.Value != 0 || quantity.Bounded(v))
	}
	return true
}

// hidden says whether a share is 0 as far as anybody can tell from the figures beside it: only what
// was left out may hold some of it, and that is less than shows in any digit of the unavailability.
func hidden(v model.Value, res Measures) bool {
	const unseen = 1e-6
	down, _ := res.Find(model.Unavailability)
	return (v.Measure == model.WrongShare || v.Measure == model.Degraded) && quantity.Bounded(v) && v.Low == 0 && v.High <= unseen*down.Value
}

// differs says whether the share v is another than that of m, as far as their
// complements and their intervals tell.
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
		row := append([]string{chart.Clean(res.Name)}, lists.Map(columns, func(c column) string { return c.cell(res.Measures) })...)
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

// Copies of the same thing, as each region has its own shop, are told once where the
// same is to be said of them: region[1..2].shop.

// fold tells once what is the same for copies: of a list those become one that differ
// in the indexes of their names.
func fold[T any](list []T, parts func(*T) (name *string, rest string)) []T {
	alike := map[string][]int{}
	for i := range list {
		name, rest := parts(&list[i])
		if key := model.Unindexed(*name); key != *name {
			alike[key+"\n"+rest] = append(alike[key+"\n"+rest], i)
		}
	}
	told := make([]bool, len(list))
	for _, group := range alike {
		var names []string
		for _, i := range group {
			name, _ := parts(&list[i])
			names = append(names, *name)
		}
		if all := model.JointName(names); all != "" {
			name, _ := parts(&list[group[0]])
			*name = all
			for _, i := range group[1:] {
				told[i] = true
			}
		}
	}
	i := -1
	return slices.DeleteFunc(list, func(T) bool { i++; return told[i] })
}

// foldRows folds the rows of a table, whose first cells name what they are about.
func foldRows(rows [][]string) [][]string {
	return fold(rows, func(row *[]string) (*string, string) { return &(*row)[0], strings.Join((*row)[1:], "\n") })
}

func foldRequirements(list []requirementRow) []requirementRow {
	return fold(list, func(r *requirementRow) (*string, string) {
		return &r.Text, fmt.Sprint(r.Mark, r.Line, strings.Join(r.Answer, "\n"))
	})
}

// once leaves out what is explained of copies: the title of the first names those of
// which the same is to be said.
func (r *Explained) once() *Explained {
	once, first, others := *r, map[string]int{}, map[int][]string{}
	once.Explanations = nil
	for i := range r.Explanations {
		x := &r.Explanations[i]
		if name := x.Target.Name; model.Unindexed(name) != name {
			said := model.Unindexed(fmt.Sprint(r.tables(x)))
			if k, known := first[said]; known {
				others[k] = append(others[k], name)
				continue
			}
			first[said] = len(once.Explanations)
		}
		once.Explanations = append(once.Explanations, *x)
	}
	for k, names := range others {
		all := cmp.Or(model.JointName(names), strings.Join(lists.Few(names, mostNames), ", "))
		t := &once.Explanations[k].Target
		t.Title = strings.TrimPrefix(t.Title+"; same for "+all, "; ")
	}
	return &once
}
