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

// A Variant is one of the reports that a picture compares: a file, or one of
// its scenarios.
type Variant struct {
	Name string
	*Explained
}

// variantNames of the variants, for a legend.
func variantNames(list []Variant) []string {
	return lists.Map(list, func(v Variant) string { return v.Name })
}

// source returns the last line of a chart: the model that it comes from, and the method of its figures.
func source(list []Variant, method string) string {
	if len(list) == 1 {
		return list[0].source(method)
	}
	files := lists.Unique(lists.Map(list, func(v Variant) string { return v.File }))
	return strings.Join(append(files, method), " · ")
}

func (in Input) source(method string) string {
	return strings.Join(nonEmpty(slices.Concat([]string{chart.Clean(in.Model)}, in.words(), []string{method})), " · ")
}

// methodOf names the least exact method among some values.
func methodOf(values []model.Value) string {
	said := string(model.Exact)
	for _, v := range values {
		switch {
		case v.Method == model.Simulated:
			return fmt.Sprintf("simulated, intervals at %g %%", 100*v.Confidence)
		case v.Method == model.Approximate && v.Bounded:
			said = "approximate, bounds as a band"
		case v.Method == model.Approximate && said == string(model.Exact):
			said = string(model.Approximate)
		}
	}
	return said
}

// longRunSource returns the source line of a chart of the unavailability of some variants.
func longRunSource(list []Variant) string {
	var values []model.Value
	for _, v := range list {
		for i := range v.Results {
			if value, ok := v.Results[i].Measures.Find(model.Unavailability); ok {
				values = append(values, value)
			}
		}
	}
	return source(list, methodOf(values))
}

// NinesChart shows the availability of every system and service.
func NinesChart(list []Variant) *chart.Dots {
	g := &chart.Dots{X: chart.Axis{Of: chart.Down, PerYear: true}, Groups: variantNames(list)}
	g.Head, g.Below, g.Source = "Availability", "in the long run, and what it means in expected downtime a year", longRunSource(list)
	if title := list[0].Model; title != "" {
		g.Head = title
		g.Below = "availability " + g.Below
	}
	rows, most := map[string]int{}, allowedUnavailability(list[0].System)
	for k, v := range list {
		for i := range v.Results {
			r := &v.Results[i]
			at, seen := rows[r.Name]
			if !seen {
				at = len(g.Rows)
				rows[r.Name] = at
				unknown := chart.Dot{Value: math.NaN()}
				g.Rows = append(g.Rows, chart.DotRow{
					Name: r.Name, Required: most[r.Name],
					Dots: slices.Repeat([]chart.Dot{unknown}, len(list)), Texts: make([]string, len(list)),
				})
			}
			if u, ok := r.Measures.Find(model.Unavailability); ok {
				row := &g.Rows[at]
				row.Dots[k], row.Texts[k] = dot(u), quantity.Share(model.ProbOf(u.Value).Not())
				if len(list) == 1 {
					row.Texts = append(row.Texts, quantity.Duration(u.Value*model.Year))
				}
			}
		}
	}
	SortAsked(list[0].System, g.Rows, func(r *chart.DotRow) string { return r.Name })
	g.Rows = fold(g.Rows, func(r *chart.DotRow) (*string, string) { return &r.Name, fmt.Sprintf("%.9g %g", r.Dots, r.Required) })
	return g
}

// CostChart shows what a month costs in each variant, with the downtime of its only result.
func CostChart(list []Variant) *chart.Bars {
	g := &chart.Bars{}
	r := &list[0].Results[0]
	g.Head, g.Below, g.Source = r.label()+": what it costs", strings.TrimSpace(list[0].currency()+" a month"), longRunSource(list)
	measures := lists.Filter([]model.Measure{model.RunningCost, model.DowntimeCost, model.TotalCost}, func(m model.Measure) bool {
		_, known := r.Measures.Find(m)
		return known
	})
	g.Groups = lists.Map(measures, func(m model.Measure) string { return strings.TrimSuffix(m.Called(), " a month") })
	lowest := math.Inf(1)
	for _, v := range list {
		if total := totalCost(v.Results[0].Measures); total < lowest {
			lowest = total
		}
	}
	for _, v := range list {
		row := chart.Row{Name: v.Name}
		for _, m := range measures {
			value, _ := v.Results[0].Measures.Find(m)
			bar := chart.Bar{Length: value.Value, Text: v.Results[0].Measures.text(m)}
			if m == model.TotalCost && value.Value == lowest && len(list) > 1 {
				bar.Text += ", the lowest"
			}
			row.Bars = append(row.Bars, bar)
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

// allowedUnavailability returns the unavailability that each target may have by its requirements.
func allowedUnavailability(sys *model.System) map[string]float64 {
	most := map[string]float64{}
	for _, q := range sys.Requirements {
		down := 0.0
		switch {
		case q.Confidence.P > 0 || q.Survives != nil:
		case q.Measure == model.Availability:
			down = q.Bound.Q
		case q.Measure == model.Unavailability:
			down = q.Bound.P
		case q.Measure == model.Downtime:
			down = q.Bound.P / cmp.Or(q.Window, model.Year)
		case q.Measure == model.Nines:
			down = math.Pow(10, -q.Bound.P)
		}
		name := sys.Targets[q.Target].Name
		if least, seen := most[name]; down > 0 && (!seen || down < least) {
			most[name] = down
		}
	}
	return most
}

func dot(v model.Value) chart.Dot {
	d := chart.Dot{Value: v.Value}
	if quantity.Bounded(v) {
		d.Low, d.High = v.Low, v.High
	}
	return d
}

// RangesChart shows how available the first target is as far as the params are known: all that
// have ranges together, then each by itself.
func RangesChart(v *Variant, r *model.Result) *chart.Dots {
	g := &chart.Dots{X: chart.Axis{Of: chart.Down, PerYear: true}, Groups: variantNames([]Variant{*v})}
	u, _ := r.Find(model.Unavailability)
	g.Head, g.Below, g.Source = titled(r.Target)+": how sure its downtime is", "with 90 %, as far as the params are known; each of them by itself", v.source(methodOf([]model.Value{u}))

	row := func(name string, low, high float64) {
		g.Rows = append(g.Rows, chart.DotRow{Name: name, Dots: []chart.Dot{{Value: u.Value, Low: min(low, high), High: max(low, high)}}, Texts: []string{
			quantity.Duration(min(low, high)*model.Year) + " to " + quantity.Duration(max(low, high)*model.Year)}})
	}
	if u.Range != nil {
		row("all together", u.Range.Low, u.Range.High)
	}
	for _, s := range r.Sensitivity {
		row(s.Param.Declared+" "+s.Param.Text, s.Low, s.High)
	}
	return g
}

// BudgetChart shows where the downtime of one target comes from: the first of
// every variant.
func BudgetChart(list []Variant) *chart.Bars {
	first := targetView{list[0].Explained, &list[0].Explanations[0]}
	b := &chart.Bars{Groups: variantNames(list), Alarm: "makes requests fail by itself", Calm: "only together with others"}
	b.Head, b.Below, b.Source = titled(first.Target)+": where the "+first.downText(first.Down)+" of downtime a year comes from", "expected downtime a year, share of all", longRunSource(list)
	switch {
	case first.At > 0 && hasPartialFailures(first.Explanation):
		b.Head, b.Below = titled(first.Target)+": where its failures come from", "probability that a request fails at "+quantity.Period(first.At)+", share of all"
	case first.At > 0:
		b.Head, b.Below = titled(first.Target)+": where its failures come from", "probability to have failed by "+quantity.Period(first.At)+", share of all"
	case first.FaultTree:
		b.Head, b.Below = titled(first.Target)+": where its failures come from", "probability, share of all"
	case len(list) > 1:
		b.Head = titled(first.Target) + ": where the downtime comes from"
	}
	if len(list) > 1 {
		b.Below = strings.TrimSuffix(b.Below, ", share of all")
	}
	rows := barIndex{b, map[string]int{}}
	for k, v := range list {
		s := targetView{v.Explained, &v.Explanations[0]}
		some, rest := budgetLines(s.Budget, false)
		times := map[string]int{} // causes may look the same: alike parts that cost different times
		for _, c := range some {
			text := s.downText(c.Share * s.Down)
			if len(list) == 1 {
				text += " · " + percent(c.Share)
			}
			name := c.label()
			times[name]++
			row := rows.row(name, times[name])
			row.Bars[k] = chart.Bar{Length: c.Share * s.Down, Text: text}
			_, row.Alarm = s.failsAlone(c)
		}
		if n := len(rest.entries); n > 0 && len(list) == 1 {
			row := rows.row(fmt.Sprintf("%d more", n), 1)
			row.Rest = true
			row.Bars[k] = chart.Bar{Length: rest.Share * s.Down, Text: s.downText(rest.Share*s.Down) + " · " + percent(rest.Share)}
		}
	}
	return b
}

// barIndex finds the rows of bars by their names, and by which of that name they
// are.
type barIndex struct {
	*chart.Bars
	index map[string]int
}

func (r barIndex) row(name string, which int) *chart.Row {
	key := fmt.Sprint(name, which)
	i, seen := r.index[key]
	if !seen {
		i = len(r.Rows)
		r.index[key] = i
		r.Rows = append(r.Rows, chart.Row{Name: name, Bars: make([]chart.Bar, len(r.Groups))})
	}
	return &r.Rows[i]
}

// maxBars is how many parts a chart of importance shows.
const maxBars = 15

// ImportanceChart shows what matters most for one target, the first of every
// variant. What is infinite or unknown is left out.
func ImportanceChart(list []Variant, measure string) *chart.Bars {
	b := &chart.Bars{Groups: variantNames(list), Alarm: "single point of failure", Calm: "only together with others"}
	b.Head, b.Below, b.Source = titled(list[0].Explanations[0].Target)+": what matters most", importanceOf(measure).meaning, longRunSource(list)
	rows := barIndex{b, map[string]int{}}
	for k, v := range list {
		s := targetView{v.Explained, &v.Explanations[0]}
		for _, i := range s.Importance {
			worth := importanceOf(measure).of(&i)
			if i.Mode || !quantity.Finite(worth) || worth <= 0 {
				continue
			}
			row := rows.row(chart.Clean(i.String()), 1)
			row.Bars[k] = chart.Bar{Length: worth, Text: quantity.Number(worth)}
			_, single := s.failing(i.Name, i.Cause)
			row.Alarm = row.Alarm || single
		}
	}
	longest := func(r chart.Row) float64 {
		return slices.MaxFunc(r.Bars, func(a, b chart.Bar) int { return cmp.Compare(a.Length, b.Length) }).Length
	}
	slices.SortStableFunc(b.Rows, func(r, s chart.Row) int { return cmp.Compare(longest(s), longest(r)) })
	small := func(r chart.Row) bool { return longest(r) < minShare*longest(b.Rows[0]) }
	if cut := slices.IndexFunc(b.Rows, small); cut > 0 {
		b.Rows = b.Rows[:cut]
	}
	b.Rows = b.Rows[:min(len(b.Rows), maxBars)]
	return b
}

// A Course is a measure over time, its values in the order of At.
type Course struct {
	Variant int
	Target  model.Target
	Values  []model.Value
}

// subtitles of the measures that depend on a time.
var subtitles = map[model.Measure]string{
	model.Reliability:          "probability of no outage until then",
	model.PointAvailability:    "share of requests answered at that time",
	model.IntervalAvailability: "share of requests answered until then",
}

// CourseChart shows a measure over time. A line is named by its target, its variant, or both.
func CourseChart(list []Variant, m model.Measure, courses []Course) *chart.Curves {
	g := &chart.Curves{X: chart.Axis{Label: "time", Of: chart.Time}, Y: chart.Axis{Of: chart.Complement}}
	head := titled(courses[0].Target)
	var values []model.Value
	for _, c := range courses {
		if c.Target.Name != courses[0].Target.Name {
			head = cmp.Or(chart.Clean(list[0].Model), chart.Clean(list[0].File))
		}
		l := chart.Line{Name: c.Target.Name}
		switch {
		case len(list) == 1:
		case len(courses) == len(list):
			l.Name = list[c.Variant].Name
		default:
			l.Name = list[c.Variant].Name + ": " + c.Target.Name
		}
		l.Points = lists.Map(c.Values, func(v model.Value) chart.Point { return pointAt(v.Not()) })
		g.Lines = append(g.Lines, l)
		values = append(values, c.Values...)
	}
	how := methodOf(values)
	if list[0].Simulation != nil {
		how = simulationNote(list[0])
	}
	g.Head, g.Below, g.Source = head+": "+m.Called(), subtitles[m], source(list, how)
	return g
}

func pointAt(v model.Value) chart.Point {
	d := dot(v)
	return chart.Point{X: v.At, Y: d.Value, Low: d.Low, High: d.High}
}

// LifetimeChart shows the time to the first outage of one target: its survival
// at equal steps from 0 on, and from it how likely each stretch of time is.
func LifetimeChart(v Variant, c Course, mttf model.Value) *chart.Distribution {
	const stretch = 3 // steps in a bin
	g := newLifetimeChart(v, titled(c.Target), methodOf(c.Values))
	for i, value := range c.Values {
		g.Above = append(g.Above, pointAt(value))
		if from := i - stretch; from >= 0 && i%stretch == 0 {
			before := c.Values[from]
			g.Bins = append(g.Bins, chart.Bin{From: before.At, To: value.At, Share: math.Max(value.Complement.Value-before.Complement.Value, 0)})
		}
	}
	for i := range c.Values[1:] {
		before, after := c.Values[i], c.Values[i+1]
		if before.Value > 0.5 && after.Value <= 0.5 {
			at := before.At + (after.At-before.At)*(before.Value-0.5)/(before.Value-after.Value)
			g.Marks = append(g.Marks, chart.Mark{Name: "half: " + quantity.Duration(at), At: at})
		}
	}
	if quantity.Finite(mttf.Value) && mttf.Value > 0 {
		g.Marks = append(g.Marks, chart.Mark{Name: "mean: " + quantity.Duration(mttf.Value), At: mttf.Value})
	}
	return g
}

// newLifetimeChart returns the empty chart of the time to the first outage.
func newLifetimeChart(v Variant, name string, method string) *chart.Distribution {
	g := &chart.Distribution{X: chart.Axis{Label: "time", Of: chart.Time}, BinNote: "when it comes, share of all in each stretch of time"}
	g.Head, g.Below, g.Source = name+": time to the first outage", subtitles[model.Reliability], v.source(method)
	return g
}

// GraphCaption returns the caption of an architecture diagram: what its colours mean, or what has failed.
func GraphCaption(r *Report, list []model.Explanation, down []string) chart.Caption {
	variants := []Variant{{Explained: &Explained{Report: *r}}}
	k := chart.Caption{Head: cmp.Or(chart.Clean(r.Model), chart.Clean(r.File)), Source: longRunSource(variants)}
	if len(down) > 0 {
		k.Below = "what goes down with " + chart.Clean(strings.Join(down, ", "))
		return k
	}
	if len(list) == 0 {
		return k
	}
	x := &list[0]
	time, _ := x.Find(model.Downtime)
	switch {
	case x.At > 0 && hasPartialFailures(x):
		k.Below = "probability that a request is answered at the end of the mission of " + quantity.Period(x.At) + "; colours: where the rest comes from"
	case x.At > 0:
		k.Below = "probability to be up at the end of the mission of " + quantity.Period(x.At) + "; colours: where the rest comes from"
	case len(x.Budget) == 0:
		return k
	case len(list) > 1:
		names := lists.Few(lists.Map(list, func(x model.Explanation) string { return x.Target.Name }), maxNames)
		last := len(names) - 1
		k.Below = "colours: share of the downtime of " + strings.Join(names[:last], ", ") + " or " + names[last] + ", the largest of these"
	default:
		k.Below = fmt.Sprintf("colours: where the downtime of %s, %s a year, comes from", x.Target.Name, quantity.Duration(time.Value))
	}
	return k
}
