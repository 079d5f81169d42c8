package sweeps

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file puts the value behind each verdict into the table of a sweep.

// A pointRequirement is the verdict on one requirement at one point of a sweep.
type pointRequirement struct {
	Text   string       `json:"text"`                   // the requirement as text
	Name   string       `json:"name"`                   // the name of the service or system that the requirement applies to
	Status model.Status `json:"status" schema:"status"` // the verdict of `nines eval`

	Kind      string   `json:"kind,omitempty" schema:"kind"`       // the kind of that service or system
	ViewOf    string   `json:"view_of,omitempty"`                  // if name describes the reads, writes or long outages of another service, the name of that service
	Objective string   `json:"objective,omitempty"`                // the time limit or the RPO for which value is a share, as in `within 1h`
	Window    float64  `json:"window,omitempty" schema:"positive"` // the seconds of a window, if value is a share of windows
	Limit     *float64 `json:"limit,omitempty" schema:"amount"`    // the seconds of downtime that such a window may have

	Measure  model.Measure        `json:"measure,omitempty"`   // the measure of value
	Value    *report.MeasureValue `json:"value,omitempty"`     // the value that decided the verdict; absent if it is unknown or infinite, and for `survives` without a time limit
	OverLife bool                 `json:"over_life,omitempty"` // value is an average over the life of a service that ends up down for good
	Head     string               `json:"heading,omitempty"`   // the heading of the column that shows the value
	Amount   string               `json:"amount,omitempty"`    // the value as that column shows it
	Close    bool                 `json:"close,omitempty"`     // the value is so near the limit that amount has more digits than usual, or its range
}

// newPointRequirements converts the verdicts of a story. Those on one quantity share its tightest value, if that lies
// within the bounds that decided them.
func newPointRequirements(story summary.Story) (list []pointRequirement) {
	for _, v := range story.Verdicts {
		list = append(list, newPointRequirement(&v, story.System))
	}
	for i, v := range story.Verdicts {
		for j, other := range story.Verdicts {
			if v.Status == model.Undecided || !list[i].hasQuantityOf(list[j]) {
				continue
			}
			own, tight := v.Value.Bounds(), other.Value.Bounds()
			if own.Low <= tight.Low && tight.High <= own.High && tight.High-tight.Low < own.High-own.Low {
				v.Value = other.Value
				list[i] = newPointRequirement(&v, story.System)
			}
		}
	}
	return list
}

// hasQuantityOf reports whether both verdicts have values, and those measure the same thing.
func (q pointRequirement) hasQuantityOf(other pointRequirement) bool {
	own, hasOwn := q.value()
	v, known := other.value()
	return hasOwn && known && own.At == v.At && q.Name == other.Name && q.Head == other.Head &&
		q.Objective == other.Objective && q.Window == other.Window && q.csvMeasure() == other.csvMeasure()
}

// width returns the width of the bounds of the value of q.
func (q pointRequirement) width() float64 {
	v, _ := q.value()
	return v.Bounds().High - v.Bounds().Low
}

func newPointRequirement(v *model.Verdict, sys *model.System) pointRequirement {
	q := v.Requirement
	w := verdict.NewWriter(v, sys)
	out := pointRequirement{
		Text:      q.Text,
		Name:      w.Service.Name,
		Status:    v.Status,
		Kind:      w.Service.Kind,
		ViewOf:    judge.ViewOf(sys, *w.Service),
		Objective: q.Objective,
		OverLife:  v.OverLife,
		Head:      w.Head(),
		Amount:    w.Cell(),
	}
	out.Close = w.WroteCloseValue || v.Status == model.Undecided
	if q.Confidence.P > 0 || q.Measure == model.WindowsMet {
		out.Window = q.Window
	}
	if q.Confidence.P > 0 {
		out.Limit = &q.Bound.P
	}
	if v.Value != nil {
		out.Measure = v.Value.Measure
		if value := report.NewMeasureValue(*v.Value); value.Finite() {
			out.Value = &value
		}
	}
	return out
}

func (q pointRequirement) value() (model.Value, bool) {
	if q.Value == nil {
		return model.Value{}, false
	}
	return report.Measures{q.Measure: *q.Value}.Find(q.Measure)
}

// hasValue reports whether v has decided the verdict.
func (q pointRequirement) hasValue(v model.Value) bool {
	own, known := q.value()
	return known && own.Measure == v.Measure && own.Value == v.Value && own.At == v.At
}

// isAbout reports whether the verdict counts in the row of a service.
func (q pointRequirement) isAbout(service string) bool {
	return q.Name == service || q.ViewOf == service
}

func (q pointRequirement) isSame(other pointRequirement) bool {
	return q.Name == other.Name && q.Text == other.Text
}

func (q pointRequirement) displayText() string { return summary.RequirementText(q.Text, q.Name) }

// A tableColumn has a cell for each result of each point.
type tableColumn struct {
	head  string
	cells []string

	measure model.Measure // for a measure of the sweep
	decides bool          // it has the value behind a verdict
}

// tableColumns returns the columns of the measures, and then those of the requirements that they do not decide.
// Requirements share a column if they have the same heading.
func (s *Sweep) tableColumns() (columns []tableColumn) {
	results := s.pooled().Results
	for _, m := range s.Measures {
		head, cells := measureColumn(m, results)
		columns = append(columns, tableColumn{head: head, cells: cells, measure: m})
	}
	heads := s.requirementHeads()
	row := 0
	for _, p := range s.Points {
		for _, r := range p.Results {
			for _, q := range p.Requirements {
				isOwnRow := func(own report.Result) bool { return own.Name == q.Name }
				if !q.isAbout(r.Name) || q.Amount == "" || !isOwnRow(r) && slices.ContainsFunc(p.Results, isOwnRow) {
					continue
				}
				head := heads[[2]string{q.Name, q.Text}]
				if view := strings.TrimLeft(strings.TrimPrefix(q.Name, r.Name), ". "); view != "" && head == q.Head {
					head += " (" + view + ")"
				}
				head = safe.Text(head)
				i := slices.IndexFunc(columns, func(c tableColumn) bool { return c.head == head })
				isShown := s.showsAsMeasure(q, r)
				if i < 0 && isShown {
					continue
				}
				if i < 0 {
					i = len(columns)
					columns = append(columns, tableColumn{head: head, cells: make([]string, len(results))})
				}
				columns[i].decides = true
				if !isShown || q.Close || columns[i].cells[row] == "" {
					columns[i].cells[row] = safe.Text(q.Amount)
				}
			}
			row++
		}
	}
	return columns
}

// requirementTables returns a table for each service that has cells in some columns.
func (s *Sweep) requirementTables(columns []tableColumn) (tables []layout.Block) {
	all := s.pooled()
	var points []int // by result
	for i, p := range s.Points {
		points = append(points, slices.Repeat([]int{i}, len(p.Results))...)
	}
	for _, rows := range lists.Group(lists.Indexes(len(points)), func(row int) string { return all.Results[row].Name }) {
		own := lists.Filter(columns, func(c tableColumn) bool {
			return slices.ContainsFunc(rows, func(row int) bool { return c.cells[row] != "" })
		})
		if own == nil {
			continue
		}
		caption := "Requirements of " + all.ServiceLabel(all.Results[rows[0]].Name)
		t := layout.Block{Caption: []string{caption}, Head: s.paramHeads(), Keys: len(s.Varied)}
		for _, c := range own {
			t.Head = append(t.Head, c.head)
		}
		for _, row := range rows {
			cells := s.paramCells(points[row])
			for _, c := range own {
				cells = append(cells, c.cells[row])
			}
			t.Rows = append(t.Rows, cells)
		}
		tables = append(tables, t)
	}
	return tables
}

// showsAsMeasure reports whether a measure of the sweep has the value of q in the row of r.
func (s *Sweep) showsAsMeasure(q pointRequirement, r report.Result) bool {
	v, _ := r.Measures.Find(q.Measure)
	isPerWindow := q.Measure.Unit() == verdict.SecondsPerYearUnit && q.Head != verdict.MeasureHead(q.Measure, 0)
	return s.Requests(q.Measure) && q.hasValue(v) && !isPerWindow
}

// requirementHeads returns the heading for each requirement, by its name and text. That is the text itself if the usual
// heading changes with the params, or if it would stand for two values of one service.
func (s *Sweep) requirementHeads() map[[2]string]string {
	heads := map[[2]string]string{}
	for _, p := range s.Points {
		for _, q := range p.Requirements {
			clashes := func(other pointRequirement) bool {
				if other.Name != q.Name || other.Head != q.Head || other.isSame(q) {
					return false
				}
				v, _ := other.value()
				return q.Measure == "" || other.Amount != q.Amount && !q.hasValue(v)
			}
			key := [2]string{q.Name, q.Text}
			heads[key] = cmp.Or(heads[key], q.Head)
			if heads[key] != q.Head || slices.ContainsFunc(p.Requirements, clashes) {
				heads[key] = q.displayText()
			}
		}
	}
	return heads
}

// decidingValues returns the values behind the verdicts in the table.
func (s *Sweep) decidingValues() (shown []summary.Shown) {
	for _, p := range s.Points {
		for _, q := range p.Requirements {
			isListed := slices.ContainsFunc(p.Results, func(r report.Result) bool { return q.isAbout(r.Name) })
			if v, known := q.value(); known && isListed {
				shown = append(shown, summary.Shown{Service: q.Name, Value: v, Detail: verdict.DetailOf(q.Status, v)})
			}
		}
	}
	return shown
}

// tabulatedMeasures returns the measures of the sweep, and those of its decidingValues.
func (s *Sweep) tabulatedMeasures() []model.Measure {
	measures := slices.Clone(s.Measures)
	for _, v := range s.decidingValues() {
		measures = append(measures, v.Measure)
	}
	return lists.Unique(measures)
}

// lifeNote is report.LifeNote for the results of all points.
func (s *Sweep) lifeNote(measures ...model.Measure) string {
	return report.LifeNote(s.pooled().Results, measures)
}
