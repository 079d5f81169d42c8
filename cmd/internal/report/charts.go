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
	"nines/cmd/internal/summary"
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

// chartPeriod writes a round length of time, such as a mission, for a caption.
func chartPeriod(seconds float64) string {
	if seconds < 3600 {
		return quantity.ProseDuration(seconds)
	}
	return quantity.Period(seconds)
}

// chartTitle returns "shop: topic" for a chart of one service, and "Topic" if service is "".
func chartTitle(service, topic string) string {
	if service == "" {
		return strings.ToUpper(topic[:1]) + topic[1:]
	}
	return service + ": " + topic
}

// methodOf describes the least exact method among some values.
func methodOf(values []model.Value) string {
	var approximate, bounded bool
	for _, v := range values {
		switch v.Method {
		case model.Simulated:
			return fmt.Sprintf("simulated, with %g %% confidence intervals", 100*v.Confidence)
		case model.Approximate:
			approximate = true
			bounded = bounded || v.Bounded
		}
	}
	switch {
	case bounded:
		return "approximate, with lower and upper bounds"
	case approximate:
		return "approximate"
	}
	return "exact for these inputs"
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
	g := &chart.Dots{X: chart.Axis{Of: chart.Down, PerYear: true}, Groups: variantNames(list), More: omittedServices}
	g.Head = cmp.Or(list[0].Model, "Availability")
	g.Below = "Steady-state (long-run average) availability. The top axis shows downtime per year."
	g.Source = longRunSource(list)
	if len(list) == 1 {
		g.Columns = []string{"available", "down/year"}
	}
	headline := summary.Choose(list[0].System, nil)
	allowed := allowedUnavailability(list[0].System)
	rows := map[string]int{}
	for k, v := range list {
		for i := range v.Results {
			r := &v.Results[i]
			at, seen := rows[r.Name]
			if !seen {
				at = len(g.Rows)
				rows[r.Name] = at
				g.Rows = append(g.Rows, chart.DotRow{
					Name:     r.Name,
					Required: allowed[r.Name],
					Keep:     len(headline) == 1 && r.Name == headline[0],
					Dots:     slices.Repeat([]chart.Dot{{Value: math.NaN()}}, len(list)),
					Texts:    make([]string, len(list)),
				})
			}
			if u, ok := r.Measures.Find(model.Unavailability); ok {
				row := &g.Rows[at]
				row.Dots[k] = dot(u)
				row.Texts[k] = quantity.Share(model.ProbOf(u.Value).Not())
				if len(list) == 1 {
					downtime := u.Value * model.Year
					if d, ok := r.Measures.Find(model.Downtime); ok { // it differs for a service with service hours
						downtime = d.Value
					}
					row.Texts = append(row.Texts, quantity.ProseDuration(downtime))
				}
			}
		}
	}
	if i := slices.IndexFunc(g.Rows, func(r chart.DotRow) bool { return r.Keep }); i > 0 {
		first := g.Rows[i]
		g.Rows = slices.Insert(slices.Delete(g.Rows, i, i+1), 0, first)
	}
	g.Rows = fold(g.Rows, func(r *chart.DotRow) (*string, string) {
		return &r.Name, fmt.Sprintf("%.9g %g", r.Dots, r.Required)
	})
	return g
}

// omittedServices describes the rows for which an availability chart has no room.
func omittedServices(rows []chart.DotRow) string {
	worst := 0.0
	for _, r := range rows {
		worst = max(worst, r.Worst())
	}
	note := "Not shown: " + countMore(len(rows), "service", "services")
	if worst == 0 {
		return note + "."
	}
	return note + ", at " + quantity.AtLeast(model.ProbOf(worst).Not()) + " or better."
}

// countMore writes "1 more service" or "3 more services".
func countMore(n int, singular, plural string) string {
	if n == 1 {
		return "1 more " + singular
	}
	return fmt.Sprintf("%d more %s", n, plural)
}

// notShown returns a function that words the note on the omitted rows of a bar chart.
func notShown(singular, plural string) func(int) string {
	return func(n int) string { return "Not shown: " + countMore(n, singular, plural) + "." }
}

// CostChart shows the monthly cost of each variant, including the downtime of its only result.
func CostChart(list []Variant) *chart.Bars {
	r := &list[0].Results[0]
	g := &chart.Bars{More: notShown("scenario", "scenarios")}
	g.Head = r.label() + ": monthly cost"
	g.Below = "Expected cost per month."
	if currency := list[0].currency(); currency != "" {
		g.Below = "Expected cost in " + currency + " per month."
	}
	g.Source = longRunSource(list)
	var measures []model.Measure
	for _, m := range []model.Measure{model.RunningCost, model.DowntimeCost, model.TotalCost} {
		if _, known := r.Measures.Find(m); known {
			measures = append(measures, m)
			g.Groups = append(g.Groups, chartWords[m].name)
		}
	}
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
				bar.Text += " (lowest)"
				row.Keep = true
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

// RangesChart shows how the uncertainty of the inputs affects the availability of a service: first for all params with
// a range together, then for each one alone.
func RangesChart(v *Variant, r *model.Result) *chart.Dots {
	g := &chart.Dots{
		X:       chart.Axis{Of: chart.Down, PerYear: true},
		Groups:  []string{v.Name},
		Columns: []string{"downtime per year"},
		Sorted:  true,
		More:    func(rows []chart.DotRow) string { return notShown("param", "params")(len(rows)) },
	}
	u, _ := r.Find(model.Unavailability)
	g.Head = titled(r.Target) + ": effect of uncertain inputs"
	g.Below = "Likely range of availability (90 % interval), for all params together and for each one alone."
	g.Source = v.source("the combined range is estimated by sampling")
	add := func(name string, a, b float64) {
		low, high := min(a, b), max(a, b)
		g.Rows = append(g.Rows, chart.DotRow{
			Name:  name,
			Dots:  []chart.Dot{{Value: u.Value, Low: low, High: high}},
			Texts: []string{quantity.ProseDuration(low*model.Year) + " to " + quantity.ProseDuration(high*model.Year)},
		})
	}
	if u.Range != nil {
		add("all params together", u.Range.Low, u.Range.High)
	}
	for _, s := range r.Sensitivity { // the largest effect comes first
		add(s.Param.Declared+" = "+s.Param.Text, s.Low, s.High)
	}
	return g
}

// Legend of the charts of causes and importance.
const (
	singleLegend   = "single point of failure"
	combinedLegend = "only in combination with other failures"
)

// BudgetChart shows the causes of downtime of the first explained service of every variant.
func BudgetChart(list []Variant) *chart.Bars {
	b := &chart.Bars{
		Caption: budgetCaption(list),
		Groups:  variantNames(list),
		Alarm:   singleLegend,
		Calm:    combinedLegend,
		More:    notShown("cause", "causes"),
	}
	rows := barIndex{Bars: b, index: map[string]int{}}
	rests := make([]chart.Bar, len(list))
	restCount := 0
	for k, v := range list {
		s := targetView{v.Explained, &v.Explanations[0]}
		bar := func(share float64) chart.Bar {
			text := s.chartAmount(share * s.Down)
			if len(list) == 1 {
				text += " (" + summary.Percent(share) + ")"
			}
			return chart.Bar{Length: share * s.Down, Text: text}
		}
		causes, rest := summary.Causes(s.Budget, false)
		times := map[string]int{} // replicas with different shares have the same label
		for _, c := range causes {
			name := c.TitledLabel()
			times[name]++
			row := rows.row(name, times[name])
			row.Bars[k] = bar(c.Share)
			row.Alarm = !slices.ContainsFunc(c.Entries, func(entry model.Cost) bool {
				_, single := s.failing(entry.Name, entry.Cause)
				return !single
			})
		}
		if len(rest.Entries) > 0 {
			rests[k] = bar(rest.Share)
			restCount = max(restCount, len(rest.Entries))
		}
	}
	if restCount > 0 {
		b.Rows = append(b.Rows, chart.Row{Name: "other", Rest: true, Count: restCount, Bars: rests})
	}
	return b
}

// chartAmount writes a probability of being down as downtime per year, if the model has yearly downtime.
func (v targetView) chartAmount(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case v.FaultTree || v.At > 0:
		return quantity.Share(model.ProbOf(p))
	}
	return quantity.ProseDuration(p * v.Target.Year())
}

// budgetCaption returns the caption of a chart of causes. A model without yearly downtime has probabilities instead.
func budgetCaption(list []Variant) chart.Caption {
	first := targetView{list[0].Explained, &list[0].Explanations[0]}
	k := chart.Caption{Head: titled(first.Target) + ": causes of failure", Source: longRunSource(list)}
	var measure string
	switch {
	case first.At > 0 && hasPartialFailures(first.Explanation):
		measure = "Probability that a request fails after " + chartPeriod(first.At)
	case first.At > 0:
		measure = "Probability of failure within " + chartPeriod(first.At)
	case first.FaultTree:
		measure = "Probability of failure"
	default:
		k.Head = titled(first.Target) + ": causes of downtime"
		measure = "Expected downtime per year"
	}
	k.Below = measure + ", by cause."
	if total := first.chartAmount(first.Down); total != "" && len(list) == 1 {
		k.Below += " The total is " + total + "."
	}
	return k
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

// maxBars is the number of components in a chart of importance.
const maxBars = 15

// importanceSubtitles explain the importance measures, by their names in --importance.
var importanceSubtitles = map[string]string{
	"birnbaum":    "Birnbaum importance: how much the probability of being down rises when the component fails.",
	"criticality": "Criticality: the share of downtime during which repairing this component alone would help.",
	"fv":          "Fussell-Vesely importance: the share of downtime that would go away if the component never failed.",
	"raw":         "Risk achievement worth: the factor by which downtime rises while the component is failed.",
	"rrw":         "Risk reduction worth: the factor by which downtime would fall if the component never failed.",
	"dif":         "Diagnostic importance: the probability that the component has failed, given that the system is down.",
	"outages":     "The share of outages that start with a failure of the component.",
}

// ImportanceChart ranks the components of the first explained service of every variant by an importance measure.
// Infinite and unknown values are left out.
func ImportanceChart(list []Variant, measure string) *chart.Bars {
	b := &chart.Bars{
		Groups: variantNames(list),
		Alarm:  singleLegend,
		Calm:   combinedLegend,
		More:   notShown("component", "components"),
	}
	b.Head = titled(list[0].Explanations[0].Target) + ": most important components"
	b.Below = importanceSubtitles[measure]
	b.Source = longRunSource(list)
	rows := barIndex{Bars: b, index: map[string]int{}}
	for k, v := range list {
		s := targetView{v.Explained, &v.Explanations[0]}
		for _, i := range s.Importance {
			worth := importanceOf(measure).of(&i)
			if i.Mode || !quantity.Finite(worth) || worth <= 0 {
				continue
			}
			row := rows.row(i.Label(), 1)
			row.Bars[k] = chart.Bar{Length: worth, Text: quantity.Number(worth)}
			_, single := s.failing(i.Name, i.Cause)
			row.Alarm = row.Alarm || single
		}
	}
	slices.SortStableFunc(b.Rows, func(r, s chart.Row) int { return cmp.Compare(s.Longest(), r.Longest()) })
	shown := min(len(b.Rows), maxBars)
	for shown > 1 && b.Rows[shown-1].Longest() < minBarShare*b.Rows[0].Longest() {
		shown--
	}
	b.Omitted = len(b.Rows) - shown
	b.Rows = b.Rows[:shown]
	return b
}

// minBarShare is the length of the shortest bar that is worth drawing, relative to the longest.
const minBarShare = 0.001

// A Course holds the values of a measure over time, in the order of At.
type Course struct {
	Variant int
	Target  model.Target
	Values  []model.Value
}

// survivalSubtitle explains a curve of reliability.
const survivalSubtitle = "Probability of no outage from the start until each point in time."

// CourseChart shows a measure over time. A line is named after its service, its variant, or both.
func CourseChart(list []Variant, m model.Measure, courses []Course) *chart.Curves {
	g := &chart.Curves{X: chart.Axis{Label: "time since start", Of: chart.Time}, Y: chart.Axis{Of: chart.Complement}}
	service := titled(courses[0].Target)
	var values []model.Value
	for _, c := range courses {
		if c.Target.Name != courses[0].Target.Name {
			service = ""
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
	g.Source = source(list, how)
	if m == model.Reliability {
		g.Head = chartTitle(service, "reliability over time")
		g.Below = survivalSubtitle
	} else {
		g.Head = chartTitle(service, "availability over time")
		g.Below = "Share of requests that succeed at each point in time, starting with everything up."
	}
	return g
}

func pointAt(v model.Value) chart.Point {
	d := dot(v)
	return chart.Point{X: v.At, Y: d.Value, Low: d.Low, High: d.High}
}

// LifetimeChart shows the distribution of the time to failure of one service. The course must hold its reliability at
// equal steps from time 0.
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
			g.Marks = append(g.Marks, chart.Mark{Name: "median: " + quantity.ProseDuration(at), At: at})
		}
	}
	if quantity.Finite(mttf.Value) && mttf.Value > 0 {
		g.Marks = append(g.Marks, chart.Mark{Name: "mean (MTTF): " + quantity.ProseDuration(mttf.Value), At: mttf.Value})
	}
	return g
}

// newLifetimeChart returns an empty chart of the time to failure.
func newLifetimeChart(v Variant, name string, method string) *chart.Distribution {
	return &chart.Distribution{
		Caption: chart.Caption{Head: name + ": time to failure", Below: survivalSubtitle, Source: v.source(method)},
		X:       chart.Axis{Label: "time since start", Of: chart.Time},
		BinNote: "Probability that the first outage begins in each period",
	}
}

// GraphCaption returns the caption of an architecture diagram. It explains the colors, or says what has failed.
func GraphCaption(r *Report, list []model.Explanation, down []string) chart.Caption {
	variants := []Variant{{Explained: &Explained{Report: *r}}}
	k := chart.Caption{Head: cmp.Or(chart.Clean(r.Model), chart.Clean(r.File)), Source: longRunSource(variants)}
	if len(down) > 0 {
		k.Below = "Impact of a failure of " + chart.Clean(strings.Join(down, ", ")) + "."
		return k
	}
	if len(list) == 0 {
		return k
	}
	x := &list[0]
	const missionColors = " Colors show the causes of failure."
	switch {
	case x.At > 0 && hasPartialFailures(x):
		k.Below = "Probability that a request succeeds at the end of the " + chartPeriod(x.At) + " mission." + missionColors
	case x.At > 0:
		k.Below = "Probability of being up at the end of the " + chartPeriod(x.At) + " mission." + missionColors
	case len(x.Budget) == 0:
	case len(list) > 1:
		const listed = 3
		names := lists.Few(lists.Map(list, func(x model.Explanation) string { return x.Target.Name }), listed)
		last := len(names) - 1
		k.Below = fmt.Sprintf("Colors show each node's largest share of the downtime of %s or %s.",
			strings.Join(names[:last], ", "), names[last])
	default:
		downtime, _ := x.Find(model.Downtime)
		k.Below = fmt.Sprintf("Colors show the causes of downtime of %s (%s per year).",
			x.Target.Name, quantity.ProseDuration(downtime.Value))
	}
	return k
}
