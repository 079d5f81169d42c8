package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A Sweep is the output of sweep: measures at each combination of the values of one or two params.
type Sweep struct {
	Header
	Input
	Measures    []model.Measure `json:"measures" schema:"measure"` // those that were asked for
	Varied      []Varied        `json:"varied"`
	Points      []Point         `json:"points"` // the last of the varied params changes fastest
	Diagnostics diagnostics     `json:"diagnostics"`

	System *model.System `json:"-"` // as written; nil in a sweep that was read from JSON
}

// A Varied is a param of a sweep, with its values.
type Varied struct {
	Name    string    `json:"name"`
	Values  []float64 `json:"values"`  // in base units
	Written []string  `json:"written"` // the same as written

	Axis   chart.Axis `json:"-"`
	Places []float64  `json:"-"` // of the values on Axis
}

// A Point holds the results for one combination of values.
type Point struct {
	Params  params   `json:"params"` // the varied ones, in base units
	Results []Result `json:"results"`
}

// Size returns the number of points.
func (s *Sweep) Size() int {
	n := 1
	for _, v := range s.Varied {
		n *= len(v.Written)
	}
	return n
}

// Choice returns for each varied param the index of its value at a point.
func (s *Sweep) Choice(point int) []int {
	at := make([]int, len(s.Varied))
	for k, v := range slices.Backward(s.Varied) {
		at[k], point = point%len(v.Written), point/len(v.Written)
	}
	return at
}

// Add appends the next point: the system with its values, and the results of that.
func (s *Sweep) Add(sys *model.System, results []model.Result) {
	point := Point{Results: nonNil(lists.Map(results, newResult))}
	for k, i := range s.Choice(len(s.Points)) {
		param := lists.Find(sys.Params, func(p model.Param) bool { return p.Name == s.Varied[k].Name })
		s.Varied[k].Values[i], point.Params = param.Value, append(point.Params, *param)
	}
	s.Points = append(s.Points, point)
}

// json leaves out the measures that were not asked for, but for the unavailability beside the availability.
func (s *Sweep) json() string {
	out := *s
	out.Points = lists.Map(s.Points, func(p Point) Point {
		p.Results = nonNil(lists.Map(p.Results, func(r Result) Result {
			kept := maps.Clone(r.Measures)
			maps.DeleteFunc(kept, func(m model.Measure, _ value) bool {
				return !slices.Contains(s.Measures, m) && (m != model.Unavailability || !slices.Contains(s.Measures, model.Availability))
			})
			return Result{target: r.target, Measures: kept}
		}))
		return p
	})
	return toJSON(out)
}

// pooled returns one report with the results of all points.
func (s *Sweep) pooled() *Report {
	results := slices.Concat(lists.Map(s.Points, func(p Point) []Result { return p.Results })...)
	return &Report{Input: s.Input, Results: results, Diagnostics: s.Diagnostics, System: s.System}
}

// document returns a table with a row for each point and target.
func (s *Sweep) document(int) *document {
	t := table{head: lists.Map(s.names(), chart.Clean)}
	many := len(s.Points[0].Results) > 1
	if many {
		t.head = append(t.head, "SERVICE")
	}
	short := map[model.Measure]string{model.Downtime: "DOWN/YEAR", model.Outages: "OUTAGES/YEAR"}
	for _, m := range s.Measures {
		t.head = append(t.head, cmp.Or(short[m], strings.ToUpper(strings.ReplaceAll(string(m), "_", " "))))
	}
	lowest := s.lowest()
	if len(lowest) > 0 {
		t.head = append(t.head, "")
	}
	for i, p := range s.Points {
		for _, r := range p.Results {
			var row []string
			for k, at := range s.Choice(i) {
				row = append(row, chart.Clean(s.Varied[k].Written[at]))
			}
			if many {
				row = append(row, r.Name)
			}
			row = append(row, lists.Map(s.Measures, r.Measures.text)...)
			if len(lowest) > 0 && totalCost(r.Measures) == lowest[r.Name] {
				row = append(row, "← lowest")
			}
			t.rows = append(t.rows, row)
		}
	}
	all := s.pooled()
	var shown []summary.Shown
	for _, r := range all.Results {
		for _, v := range s.wanted(r) {
			shown = append(shown, summary.Shown{Service: r.Name, Value: v})
		}
	}
	about, legend := all.heading(shown, false)
	simulated := func(v summary.Shown) bool { return quantity.FormOf(v.Value) == quantity.Simulated }
	if i := slices.IndexFunc(shown, simulated); i >= 0 {
		legend = intervalLegend(shown[i].Confidence) // without the number of runs, which differs from point to point
	}
	notes := all.notesAbout(shown, func(_ string, m model.Measure) bool { return slices.Contains(s.Measures, m) })
	return &document{
		title:  s.Model,
		file:   s.File,
		about:  about,
		tables: []table{legendBlock(legend), t, notesBlock(notes, 0)},
	}
}

// totalCost is NaN where it is not known.
func totalCost(m Measures) float64 {
	if v, known := m[model.TotalCost]; known {
		return v.Value
	}
	return math.NaN()
}

// lowest returns the least total cost of each target, if that measure is shown for several points.
func (s *Sweep) lowest() map[string]float64 {
	least := map[string]float64{}
	if !slices.Contains(s.Measures, model.TotalCost) || len(s.Points) < 2 {
		return least
	}
	for _, r := range s.pooled().Results {
		if before, known := least[r.Name]; !math.IsNaN(totalCost(r.Measures)) && (!known || totalCost(r.Measures) < before) {
			least[r.Name] = totalCost(r.Measures)
		}
	}
	return least
}

// csv writes one row a point, target and measure, in base units.
func (s *Sweep) csv() string {
	rows := [][]string{append(s.names(), "name", "kind", "measure", "value", "unit", "method", "low", "high", "at", "complement", "complement_low", "complement_high", "bound")}
	for i, p := range s.Points {
		var values []string
		for k, at := range s.Choice(i) {
			values = append(values, number(s.Varied[k].Values[at]))
		}
		for _, r := range p.Results {
			for _, v := range s.wanted(r) {
				rows = append(rows, slices.Concat(values, r.csvRow(v)))
			}
		}
	}
	return csvText(rows)
}

// names of the params.
func (s *Sweep) names() []string {
	return lists.Map(s.Varied, func(v Varied) string { return v.Name })
}

// wanted returns the finite values of the measures of the sweep.
func (s *Sweep) wanted(r Result) []model.Value {
	var list []model.Value
	for _, m := range s.Measures {
		if v, ok := r.Measures.Find(m); ok && quantity.Finite(v.Value) {
			list = append(list, v)
		}
	}
	return list
}
