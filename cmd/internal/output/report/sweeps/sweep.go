// Package sweeps holds the output of `nines sweep`: the results at each combination of the values of one or two params,
// as a table, a chart, CSV or JSON.
//
// Sweep.table chooses the columns of the text and of Markdown.
package sweeps

import (
	"math"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Sweep is the output of the command `nines sweep`: measures at each combination of the values of one or two params.
type Sweep struct {
	report.Header
	report.Input
	Measures    []model.Measure    `json:"measures" schema:"measure"` // the measures that you requested
	Varied      []Varied           `json:"varied"`                    // the params that vary, with their values
	Points      []Point            `json:"points"`                    // the results for each combination of values; the last param in varied changes fastest
	Diagnostics report.Diagnostics `json:"diagnostics"`               // the errors, warnings and notes
	Lead        string             `json:"lead,omitempty"`            // the service that the sweep is mainly about; absent if the model has only one, or with --system

	Columns []column `json:"shown_measures,omitempty"` // the measures of the table, if the requirements or a mission have changed the default ones; the chart shows the first

	HasDefaults bool `json:"default_measures,omitempty"` // true if you named no measure, so that the CSV also has those of the table

	Boundaries []Boundary `json:"boundaries,omitempty"` // where the verdict on a service flips between two points; absent if two params vary

	Subjects summary.Subjects `json:"-"`
	System   *model.System    `json:"-"` // as written; nil in a sweep that was read from JSON
	Complete bool             `json:"-"` // --all or --system: the table and the chart keep every service
	Skipped  int              `json:"-"` // the number of further services that a complete sweep would have

	variesThreshold  bool // some requirement has another threshold than in System at some point
	missesOtherLimit bool // at some point, a requirement on another measure than data loss is missed
}

// A Varied is a param of a sweep, with its values.
type Varied struct {
	Name    string    `json:"name"`    // the name of the param
	Values  []float64 `json:"values"`  // the values of the param in base units (such as seconds)
	Written []string  `json:"written"` // the same values as text, as they were written

	Axis   chart.Axis `json:"-"`
	Places []float64  `json:"-"` // the position of each value on Axis
}

// A Point holds the results for one combination of values.
type Point struct {
	Params  report.Params   `json:"params"`                 // the values of the varied params at this point, in base units (such as seconds)
	Results []report.Result `json:"results"`                // the results for these values
	SLOs    []pointVerdict  `json:"slo_verdicts,omitempty"` // a verdict for each result that has an availability SLO

	Verdicts     []pointVerdict     `json:"verdicts,omitempty"`     // a verdict for each result that has a requirement of any kind
	Requirements []pointRequirement `json:"requirements,omitempty"` // the verdict on each requirement, the missed ones first

	Further      []report.Result `json:"further_results,omitempty"` // the values of those shown_measures that were not requested
	Durabilities []report.Result `json:"durabilities,omitempty"`    // the durability of each store, if the table leads with that
}

// Size returns the number of points of the complete sweep, which is the number of combinations of the varied values.
func (s *Sweep) Size() int {
	n := 1
	for _, v := range s.Varied {
		n *= len(v.Written)
	}
	return n
}

// Requests reports whether m is one of the measures of the sweep.
func (s *Sweep) Requests(m model.Measure) bool { return slices.Contains(s.Measures, m) }

// Choice returns, for each varied param, the index of its value at the point with the given index.
func (s *Sweep) Choice(point int) []int {
	at := make([]int, len(s.Varied))
	// The index of a point is a mixed-radix number with one digit for each param. The last digit changes fastest.
	for k, v := range slices.Backward(s.Varied) {
		at[k] = point % len(v.Written)
		point /= len(v.Written)
	}
	return at
}

// Add appends the next point of the sweep. It also copies the values of the varied params, in base units, into s.Varied.
func (s *Sweep) Add(story summary.Story, results []model.Result) {
	sys := story.System
	point := Point{Results: report.NewResults(results)}
	point.setVerdicts(story)
	for _, v := range story.Missed() {
		s.missesOtherLimit = s.missesOtherLimit || !v.Requirement.Measure.OfData() && v.Requirement.Survives == nil
	}
	sameThreshold := func(a, b model.Requirement) bool { return a.Bound == b.Bound }
	s.variesThreshold = s.variesThreshold || !slices.EqualFunc(sys.Requirements, s.System.Requirements, sameThreshold)
	for param, valueIndex := range s.Choice(len(s.Points)) {
		varied := &s.Varied[param]
		i := slices.IndexFunc(sys.Params, func(p model.Param) bool { return p.Name == varied.Name })
		varied.Values[valueIndex] = sys.Params[i].Value
		point.Params = append(point.Params, sys.Params[i])
	}
	s.Points = append(s.Points, point)
}

// JSONForm returns the value to encode as JSON: the sweep with only the requested measures. The unavailability is
// included with the availability.
func (s *Sweep) JSONForm() any {
	requested := slices.Clone(s.Measures)
	if slices.Contains(requested, model.Availability) {
		requested = append(requested, model.Unavailability)
	}
	out := *s
	out.Points = nil
	for _, p := range s.Points {
		results := []report.Result{}
		for _, r := range p.Results {
			kept := report.Measures{}
			for _, m := range requested {
				if v, ok := r.Measures[m]; ok {
					kept[m] = v
				}
			}
			results = append(results, report.Result{Target: r.Target, Measures: kept, Life: r.Life})
		}
		p.Results = results
		out.Points = append(out.Points, p)
	}
	return out
}

// pooled returns one report with the results of all points.
func (s *Sweep) pooled() *report.Report {
	r := &report.Report{Input: s.Input, Diagnostics: s.Diagnostics, System: s.System}
	for _, p := range s.Points {
		r.Results = append(r.Results, p.Results...)
	}
	return r
}

// table returns the results of the sweep. Each point has one row per service, with the values of the params and the
// cells of the columns. It marks the cheapest row without a miss, or else the rows with the lowest total cost.
// If severalTargets is set, a column names the service. cheapestMark follows the cheapest row.
func (s *Sweep) table(columns []tableColumn, severalTargets bool, cheapestMark string) layout.Block {
	all := s.pooled()
	var t layout.Block
	if severalTargets {
		t.Head = append(t.Head, "SERVICE")
	}
	t.Head = append(t.Head, s.paramHeads()...)
	t.Keys = len(t.Head)
	for _, c := range columns {
		t.Head = append(t.Head, c.head)
	}
	lowest := s.lowestCosts()
	verdicts := s.Points[0].verdicts()
	if slices.ContainsFunc(verdicts, func(v pointVerdict) bool { return v.goal() != summary.SLOGoal }) {
		t.Head = append(t.Head, "MET")
	} else if len(verdicts) > 0 {
		t.Head = append(t.Head, summary.SLOGoal)
	}
	for _, v := range verdicts {
		if s.cheapestPoint(v.Name) >= 0 {
			delete(lowest, v.Name)
			t.Footnotes = []string{"← marks the cheapest row without a miss, including any downtime cost."}
		}
	}
	if len(lowest) > 0 || t.Footnotes != nil {
		t.Head = append(t.Head, "") // the column for the mark
	}
	for i, p := range s.Points {
		for _, r := range p.Results {
			var row []string
			if severalTargets {
				row = append(row, all.ServiceLabel(r.Name))
			}
			row = append(row, s.paramCells(i)...)
			for _, c := range columns {
				row = append(row, c.cells[len(t.Rows)])
			}
			verdict := p.verdictOn(r.Name)
			if len(verdicts) > 0 {
				row = append(row, layout.StatusSymbol(verdict.Status))
			}
			if verdict.Cheapest {
				row = append(row, cheapestMark)
			}
			if least, known := lowest[r.Name]; known && totalCost(r.Measures) == least {
				row = append(row, "← lowest")
			}
			t.Rows = append(t.Rows, row)
		}
	}
	if severalTargets { // Keep the rows of a service together, so that its trend shows.
		t.Rows = slices.Concat(lists.Group(t.Rows, func(row []string) string { return row[0] })...)
	}
	return t
}

func (s *Sweep) paramHeads() (heads []string) {
	for _, v := range s.Varied {
		heads = append(heads, safe.Text(v.Name))
	}
	return heads
}

func (s *Sweep) paramCells(point int) (cells []string) {
	for param, valueIndex := range s.Choice(point) {
		cells = append(cells, safe.Text(s.Varied[param].Written[valueIndex]))
	}
	return cells
}

// tables returns the table of the sweep. If the values behind the verdicts make that too wide, they replace the default
// measures that only restate the availability. If that is not enough, each service gets a further table of them.
func (s *Sweep) tables(namesServices bool, width int) []layout.Block {
	fits := func(t layout.Block) bool { return layout.LineWidth(t.Widths()) <= width }
	tableOf := func(columns []tableColumn) layout.Block {
		if t := s.table(columns, namesServices, "← cheapest"); fits(t) {
			return t
		}
		return s.table(columns, namesServices, "←") // a footnote explains it
	}
	columns := s.tableColumns()
	own, further := columns[:len(s.Measures)], columns[len(s.Measures):]
	for _, restating := range []model.Measure{"", model.Nines, model.Downtime} {
		if s.HasDefaults && len(further) > 0 {
			columns = lists.Filter(columns, func(c tableColumn) bool { return c.measure != restating || c.decides })
		}
		if whole := tableOf(columns); fits(whole) {
			return []layout.Block{whole}
		}
	}
	return append([]layout.Block{tableOf(own)}, s.requirementTables(further)...)
}

// measureColumn returns the heading of the column for m, and a cell for each result. Both name any period of m.
func measureColumn(m model.Measure, results []report.Result) (head string, cells []string) {
	head = verdict.MeasureHead(m, 0)
	var values []model.Value
	var periods []float64
	for _, r := range results {
		v, known := r.Measures.Find(m)
		if !known {
			v.Value = math.NaN()
		} else if m.TakesTime() || m.OfData() && v.At > 0 {
			periods = append(periods, v.At)
		}
		values = append(values, v)
	}
	periods = lists.Unique(periods)
	if len(periods) == 1 {
		head = verdict.MeasureHead(m, periods[0])
	} else if len(periods) > 1 {
		head = verdict.MeasureName(m)
	}
	cells = quantity.Brief.Column(values)
	for i, v := range values {
		if isUnlimitedLoss(v) {
			cells[i] = verdict.LostText(v.Value)
		} else if len(periods) > 1 && v.At > 0 {
			cells[i] += " over " + quantity.Duration(v.At)
		}
	}
	return head, cells
}

// Document returns the sweep's table with its header and notes.
func (s *Sweep) Document(width int) *layout.Document {
	s = s.asShown().withDurability()
	services, unaffected := s.shownServices(s.changesValuesOf, s.Measures...)
	evaluated := len(lists.UniqueBy(s.pooled().Results, func(r report.Result) string { return r.Name }))
	namesServices := evaluated > 1 || s.Lead != ""
	listed := s.withOnly(services)
	tables := listed.tables(namesServices, width)
	table := &tables[0]
	table.Footnotes = append(table.Footnotes, lists.WithoutEmpty(s.unaffectedNote(unaffected))...)
	for _, m := range s.Measures {
		table.Footnotes = append(table.Footnotes, lists.WithoutEmpty(s.countingNote(m))...)
	}
	if more := evaluated + s.Skipped - len(services) - len(unaffected); more > 0 {
		footnote := quantity.Plural(more, "1 more service: see --all", "%d more services: see --all")
		table.Footnotes = append(table.Footnotes, footnote)
	}
	table.Footnotes = append(table.Footnotes, lists.WithoutEmpty(listed.lifeNote(listed.tabulatedMeasures()...))...)
	all := listed.pooled()
	var shown []summary.Shown
	for _, r := range all.Results {
		for _, v := range s.requestedValues(r) {
			shown = append(shown, summary.Shown{Service: r.Name, Value: v})
		}
		if rpo, _ := r.Measures.Find(model.RPO); s.Requests(model.RPO) && isUnlimitedLoss(rpo) {
			shown = append(shown, summary.Shown{Service: r.Name, Value: model.Value{Measure: model.RPO, Method: model.Exact}})
		}
	}
	shown = append(shown, listed.decidingValues()...)
	const hasOtherApproximations = false
	header, legend := all.Heading(shown, hasOtherApproximations)
	simulated := func(v summary.Shown) bool { return v.Form() == quantity.Simulated }
	if i := slices.IndexFunc(shown, simulated); i >= 0 {
		// The usual legend gives the number of runs, but that differs from point to point.
		legend = report.IntervalLegend(shown[i].Confidence)
	}
	if a := summary.AccuracyOf(shown); a.Calculated && len(a.Simulated) > 0 && len(a.Intervals) == 0 {
		// The usual phrase gives the seed, which a sweep does not record.
		header[len(header)-1] = "partly simulated (" + report.ConfidenceText(a.Simulated[0].Confidence) + " confidence)"
	}
	// A missing value gets a note only if the user requested its measure.
	isRequested := func(_ string, m model.Measure) bool { return s.Requests(m) }
	notes := all.NotesAbout(shown, isRequested)
	misses := layout.Paragraphs(append(lists.WithoutEmpty(s.pointsWith(model.Fail, nil)), s.boundaryLines()...)...)
	blocks := append([]layout.Block{misses}, tables...)
	blocks = append(blocks, layout.Notes(all.WithPlaces(notes)))
	return &layout.Document{
		Title:  s.Model,
		File:   s.File,
		Header: header,
		Blocks: report.WithLegend(legend, blocks...),
	}
}

// totalCost returns the total cost per month in m, or NaN if it is unknown.
func totalCost(m report.Measures) float64 {
	if v, known := m[model.TotalCost]; known {
		return v.Value
	}
	return math.NaN()
}

// lowestCosts returns the lowest total cost over all points, by target name. The map is empty unless the sweep shows
// the total cost for several points.
func (s *Sweep) lowestCosts() map[string]float64 {
	lowest := map[string]float64{}
	if !slices.Contains(s.Measures, model.TotalCost) || len(s.Points) < 2 {
		return lowest
	}
	for _, r := range s.pooled().Results {
		total := totalCost(r.Measures)
		if math.IsNaN(total) {
			continue
		}
		if best, known := lowest[r.Name]; !known || total < best {
			lowest[r.Name] = total
		}
	}
	return lowest
}

// requestedValues returns the finite values in r of the measures that the sweep was asked for.
func (s *Sweep) requestedValues(r report.Result) []model.Value {
	var list []model.Value
	for _, m := range s.Measures {
		if v, ok := r.Measures.Find(m); ok && quantity.Finite(v.Value) {
			list = append(list, v)
		}
	}
	return list
}

// isUnlimitedLoss reports whether v is the RPO of a group that can lose all its data.
func isUnlimitedLoss(v model.Value) bool { return v.Measure == model.RPO && math.IsInf(v.Value, 1) }
