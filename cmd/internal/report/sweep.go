package report

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A Sweep is what becomes of measures while params take one value after the
// other.
type Sweep struct {
	Report   // of the model as written; its Results are those of all points
	Varied   []Varied
	Points   []SweepPoint // the values of the last of Varied change fastest
	Measures []model.Measure
}

// A Varied is a param of a sweep.
type Varied struct {
	Name   string
	Values []string  // as written
	Base   []float64 // in base units
	Places []float64 // on Axis
	Axis   chart.Axis
}

// A SweepPoint holds the results for one choice of values.
type SweepPoint struct {
	At      []int // which of the Values, for each of Varied
	Results []model.Result
}

func (s *Sweep) formats() []format {
	return []format{
		{"text", func(style Style) string { return s.document().text(style) }}, {"json", plain(s.json)}, {"csv", plain(s.csv)},
		{"markdown", func(Style) string { return s.document().markdown() }},
	}
}

// json writes a sweep for programs.
func (s *Sweep) json() string {
	whole := newJSONReport(&s.Report)
	out := jsonSweep{FormatVersion, "sweep", s.File, s.System.Title, s.Scenario, whole.Set, s.Measures, nil, nil, whole.Diagnostics}
	out.Varied = lists.Map(s.Varied, func(v Varied) jsonVaried { return jsonVaried{v.Name, v.Base, v.Values} })
	for _, p := range s.Points {
		point := jsonPoint{Results: []jsonResult{}}
		for k, v := range s.Varied {
			point.Params = append(point.Params, model.Param{Name: v.Name, Value: v.Base[p.At[k]]})
		}
		for i := range p.Results {
			r := p.Results[i]
			values := s.wanted(&r)
			if u, known := r.Find(model.Unavailability); known && slices.Contains(s.Measures, model.Availability) && !slices.Contains(s.Measures, model.Unavailability) {
				values = append(values, u)
			}
			r.Values, r.Budget = values, nil
			point.Results = append(point.Results, newJSONResult(&r))
		}
		out.Points = append(out.Points, point)
	}
	return JSON(out)
}

// document is a table with a row for each point and target.
func (s *Sweep) document() *document {
	t := table{head: lists.Map(s.names(), chart.Clean)}
	many := len(s.Points[0].Results) > 1
	if many {
		t.head = append(t.head, "OF")
	}
	short := map[model.Measure]string{model.Downtime: "DOWN/YEAR", model.Outages: "OUTAGES/YEAR"}
	for _, m := range s.Measures {
		t.head = append(t.head, cmp.Or(short[m], strings.ToUpper(strings.ReplaceAll(string(m), "_", " "))))
	}
	lowest := s.lowest()
	marked := len(lowest) > 0
	if marked {
		t.head = append(t.head, "")
	}
	for _, p := range s.Points {
		for i := range p.Results {
			var row []string
			for k, v := range s.Varied {
				row = append(row, chart.Clean(v.Values[p.At[k]]))
			}
			if many {
				row = append(row, p.Results[i].Target.Name)
			}
			for _, m := range s.Measures {
				row = append(row, quantity.Of(&p.Results[i], m))
			}
			if marked {
				row = append(row, "")
				if totalCost(&p.Results[i]) == lowest[p.Results[i].Target.Name] {
					row[len(row)-1] = "← lowest"
				}
			}
			t.rows = append(t.rows, row)
		}
	}
	return &document{s.System.Title, s.File, s.headline(), "", []table{t}, s.remarks(func(m model.Measure) bool { return slices.Contains(s.Measures, m) })}
}

// headline tells of the figures of the sweep, some of which may be simulated.
func (s *Sweep) headline() []string {
	words, calculated := s.Report.headline(), false
	var simulated *model.Value
	for _, p := range s.Points {
		for i := range p.Results {
			for _, v := range s.wanted(&p.Results[i]) {
				if v.Method == model.Simulated {
					simulated = &v
				} else {
					calculated = true
				}
			}
		}
	}
	if simulated == nil {
		return words
	}
	if !calculated {
		words = variant(s.File, s.Scenario, s.settings())
	}
	return append(words, "± simulated, intervals at "+confidence(simulated.Confidence))
}

// totalCost is the total cost, NaN where it is not known.
func totalCost(r *model.Result) float64 {
	if v, known := r.Find(model.TotalCost); known {
		return v.Value
	}
	return math.NaN()
}

// lowest is the least total cost of each target, where that is shown of several points.
func (s *Sweep) lowest() map[string]float64 {
	least := map[string]float64{}
	if !slices.Contains(s.Measures, model.TotalCost) || len(s.Points) < 2 {
		return least
	}
	for _, p := range s.Points {
		for i := range p.Results {
			r := &p.Results[i]
			if before, known := least[r.Target.Name]; !math.IsNaN(totalCost(r)) && (!known || totalCost(r) < before) {
				least[r.Target.Name] = totalCost(r)
			}
		}
	}
	return least
}

// csv writes one row a point, target and measure, in base units.
func (s *Sweep) csv() string {
	rows := [][]string{append(s.names(), "name", "kind", "measure", "value", "unit", "method", "low", "high", "at", "complement", "complement_low", "complement_high")}
	for _, p := range s.Points {
		var at []string
		for k, v := range s.Varied {
			at = append(at, number(v.Base[p.At[k]]))
		}
		for i := range p.Results {
			r := &p.Results[i]
			for _, v := range s.wanted(r) {
				row := append(slices.Clone(at), r.Target.Name, r.Target.Kind, string(v.Measure), number(v.Value), v.Measure.Unit(),
					string(v.Method), known(v.Low, v.Bounded), known(v.High, v.Bounded), known(v.At, v.Measure.TakesTime()))
				rows = append(rows, append(row, complement(v)...))
			}
		}
	}
	return csvText(rows)
}

// names of the params.
func (s *Sweep) names() []string {
	return lists.Map(s.Varied, func(v Varied) string { return v.Name })
}

// wanted are the finite values of the measures of the sweep.
func (s *Sweep) wanted(r *model.Result) []model.Value {
	var list []model.Value
	for _, m := range s.Measures {
		if v, ok := r.Find(m); ok && quantity.Finite(v.Value) {
			list = append(list, v)
		}
	}
	return list
}

// SweepChart draws the first measure of a sweep over its first param: a line
// for each target, or for each value of the second param.
func SweepChart(s *Sweep) *chart.Curves {
	m := s.Measures[0]
	g := &chart.Curves{X: s.Varied[0].Axis, Ordered: len(s.Varied) > 1, Dotted: true}
	g.Y, g.Below = axisOf(m, &s.Points[0].Results[0])
	var values []model.Value
	lines := map[string]int{}
	for _, p := range s.Points {
		for i := range p.Results {
			r := &p.Results[i]
			v, has := r.Find(m)
			if !has {
				continue
			}
			name := r.Target.Name
			if len(s.Varied) > 1 {
				name = s.Varied[1].Name + " = " + s.Varied[1].Values[p.At[1]]
			}
			at, seen := lines[name]
			if !seen {
				at = len(g.Lines)
				lines[name] = at
				g.Lines = append(g.Lines, chart.Line{Name: name})
			}
			values = append(values, v)
			q := onAxis(v)
			g.Lines[at].Points = append(g.Lines[at].Points, chart.Point{X: s.Varied[0].Places[p.At[0]], Y: q.Value, Low: q.Low, High: q.High})
		}
	}
	g.Head = m.Called() + ", by " + strings.Join(s.names(), " and ")
	g.Source = source([]Variant{{Explained: &Explained{Report: s.Report}}}, method(values))
	if len(s.Points[0].Results) > 1 {
		return g
	}
	target := s.Points[0].Results[0].Target
	g.Head = full(target) + ": " + g.Head
	if least, known := s.lowest()[target.Name]; known && m == model.TotalCost && len(s.Varied) == 1 {
		g.Marks = append(g.Marks, chart.Mark{Name: "lowest: " + quantity.Money(least), At: least})
	}
	for _, q := range s.System.Requirements {
		if q.Measure != m || s.System.Targets[q.Target].Name != target.Name || q.Confidence.P > 0 {
			continue
		}
		bound := model.Share(m, q.Bound)
		if m == model.Downtime {
			bound.Value *= model.Year / cmp.Or(q.Window, model.Year)
		}
		g.Marks = append(g.Marks, chart.Mark{Name: q.Text, At: onAxis(bound).Value})
	}
	return g
}

// axisOf is the axis on which a measure is drawn, and what it says.
func axisOf(m model.Measure, r *model.Result) (chart.Axis, string) {
	name := m.Called()
	switch {
	case m == model.Availability:
		return chart.Axis{Of: chart.Down, PerYear: true}, "share of requests that get a right answer, and the downtime a year that it means"
	case m == model.TimeUp:
		return chart.Axis{Of: chart.Down}, "share of time up in the long run"
	case m.TakesTime():
		if v, ok := r.Find(m); ok {
			name += ", " + quantity.Period(v.At)
		}
		return chart.Axis{Of: chart.Down}, name
	case m.NearOne():
		return chart.Axis{Of: chart.Down}, name
	case m == model.Unavailability:
		return chart.Axis{Log: true}, name + " in the long run"
	case m == model.DataLoss:
		return chart.Axis{Log: true}, name + " within a year"
	case m == model.WrongShare || m == model.Degraded:
		return chart.Axis{Of: chart.Share}, "share in the long run"
	case r.Target.Money != nil && (m == model.RunningCost || m == model.DowntimeCost || m == model.TotalCost):
		return chart.Axis{}, strings.TrimSuffix(name+", in "+r.Target.Money.Currency, ", in ")
	case m == model.Downtime:
		return chart.Axis{Of: chart.Time}, "expected " + name
	case m.Unit() == "s":
		return chart.Axis{Of: chart.Time, Log: true}, name
	}
	return chart.Axis{}, name
}

// onAxis is a value as its axis shows it: the complement of those near 1.
func onAxis(v model.Value) chart.Dot {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	return dot(v)
}

// The JSON of a Sweep.
type (
	jsonSweep struct {
		FormatVersion string           `json:"format_version" schema:"version"`
		Command       string           `json:"command"`
		File          string           `json:"file"`
		Model         string           `json:"model"`
		Scenario      string           `json:"scenario,omitempty"`
		Set           []jsonSetting    `json:"set,omitempty"`             // params that were given on the command line
		Measures      []model.Measure  `json:"measures" schema:"measure"` // those that were asked for
		Varied        []jsonVaried     `json:"varied"`
		Points        []jsonPoint      `json:"points"` // the last of the varied params changes fastest
		Diagnostics   []jsonDiagnostic `json:"diagnostics"`
	}
	jsonVaried struct {
		Name    string    `json:"name"`
		Values  []float64 `json:"values"`  // in base units
		Written []string  `json:"written"` // the same as written
	}
	jsonPoint struct {
		Params  jsonParams   `json:"params"` // the varied ones, in base units
		Results []jsonResult `json:"results"`
	}
)

// readSweep reads a sweep. Its points are all choices of values, the last param
// changing fastest.
func readSweep(text []byte) (*Sweep, error) {
	var in jsonSweep
	if err := decode(text, &in); err != nil {
		return nil, err
	}
	if in.Measures == nil {
		return nil, errors.New("it was written before sweeps could be rendered again")
	}
	if isFormer(in.FormatVersion) {
		in.modern()
	}
	s := &Sweep{Measures: in.Measures}
	s.Report = Report{Command: "sweep", File: in.File, Scenario: in.Scenario, Set: map[string]string{}, System: &model.System{Title: in.Model}}
	for _, set := range in.Set {
		s.Set[set.Name] = set.Value
		s.System.Params = append(s.System.Params, model.Param{Name: set.Name})
	}
	count := 1
	for _, v := range in.Varied {
		if len(v.Written) != len(v.Values) {
			return nil, errors.New("the values of " + v.Name + " are not all written")
		}
		s.Varied = append(s.Varied, Varied{Name: v.Name, Values: v.Written, Base: v.Values})
		count *= len(v.Values)
	}
	if count != len(in.Points) || count == 0 {
		return nil, errors.New("it has not a point for every choice of values")
	}
	for i, p := range in.Points {
		point := SweepPoint{At: make([]int, len(s.Varied))}
		for k, rest := len(s.Varied)-1, i; k >= 0; k-- {
			point.At[k], rest = rest%len(s.Varied[k].Values), rest/len(s.Varied[k].Values)
		}
		for _, r := range p.Results {
			result, err := r.result()
			if err != nil {
				return nil, err
			}
			point.Results = append(point.Results, result)
		}
		s.Points, s.Results = append(s.Points, point), append(s.Results, point.Results...)
	}
	s.Diagnostics = lists.Map(in.Diagnostics, jsonDiagnostic.diagnostic)
	return s, nil
}
