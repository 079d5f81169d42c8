package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A Variant is one of the models that a chart compares: a file, or one of its scenarios.
type Variant struct {
	Name string
	*Explained
	SLOStatus map[string]model.Status // by service; set only for the charts that give verdicts
	Others    []model.Verdict         // on the other requirements; set only for a chart that recommends a variant
}

// firstView returns a view of the first service that the variant's report explains. There must be one.
func (v Variant) firstView() targetView {
	return targetView{Explained: v.Explained, Explanation: &v.Explanations[0]}
}

// variantNames returns the name of each variant, for a legend.
func variantNames(list []Variant) []string {
	var names []string
	for _, v := range list {
		names = append(names, v.Name)
	}
	return names
}

// sourceNote returns the last line of a chart. It names the variants' model files and the method of calculation.
func sourceNote(list []Variant, method string) string {
	if len(list) == 1 {
		return list[0].chartSource(method)
	}
	var files []string
	for _, v := range list {
		files = append(files, v.File)
	}
	return strings.Join(append(lists.Unique(files), method), " · ")
}

// chartSource returns the last line of a chart of one model: its title, file, scenario and params, and then method.
func (in Input) chartSource(method string) string {
	phrases := slices.Concat([]string{safe.Text(in.Model)}, in.inputPhrases(), []string{method})
	return strings.Join(withoutEmpty(phrases...), " · ")
}

// chartTitle returns "shop: topic" for a chart of one service, and "Topic" if service is "".
func chartTitle(service, topic string) string {
	if service == "" {
		return strings.ToUpper(topic[:1]) + topic[1:]
	}
	return service + ": " + topic
}

// methodOf returns a phrase for the least exact method among some values: simulated if any value is, else approximate
// if any value is, and otherwise "exact for these inputs".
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

// longRunSource returns the last line of a chart of steady-state results. It names the model files of the variants,
// and says how accurate their unavailabilities are.
func longRunSource(list []Variant) string {
	var values []model.Value
	var shown []summary.Shown
	for _, v := range list {
		for i := range v.Results {
			if value, ok := v.Results[i].Measures.Find(model.Unavailability); ok {
				values = append(values, value)
				down := v.Results[i].chartDowntime()
				shown = append(shown, summary.Shown{Value: down}, summary.DerivedFrom(down))
			}
		}
	}
	if a := summary.AccuracyOf(shown); a.Within > 0 {
		return sourceNote(list, a.Phrase())
	}
	return sourceNote(list, methodOf(values))
}

// chartDowntime returns the yearly downtime of a result that has an unavailability. The texts of a chart are as accurate
// as this value.
func (r *Result) chartDowntime() model.Value {
	if down, known := r.Measures.Find(model.Downtime); known { // it counts only the service hours
		return down
	}
	unavailability, _ := r.Measures.Find(model.Unavailability)
	return quantity.Derived(unavailability, model.Downtime, unavailability.Value*model.Year)
}

// NinesChart returns a dot plot of the availability of every system and service, with one dot for each variant.
// Each row also marks the strictest requirement of the first variant. If the summary is about one service, that service
// comes first. Copies of a service with the same results share a row.
// Unless the user has selected services, a comparison of variants with SLOs leaves out the inner services without one.
func NinesChart(list []Variant, selected []string) *chart.Dots {
	// An axis of chart.Down takes unavailabilities, and labels them as availabilities.
	g := &chart.Dots{X: chart.Axis{Of: chart.Down, PerYear: true}, Groups: variantNames(list), More: omittedServices}
	g.Head = cmp.Or(list[0].Model, "Availability")
	g.Below = "Steady-state (long-run average) availability."
	g.Source = longRunSource(list)
	if len(list) == 1 {
		g.Columns = []string{"available", "down/year"}
	}
	g.Rows = withoutRepeatedViews(list[0].System, availabilityRows(list))
	hasSLO := slices.ContainsFunc(g.Rows, func(r chart.DotRow) bool { return r.Required > 0 })
	if all := len(g.Rows); len(list) > 1 && hasSLO && selected == nil {
		g.Rows = slices.DeleteFunc(g.Rows, func(r chart.DotRow) bool { return r.Minor })
		if len(g.Rows) < all {
			g.Caption = g.WithNote("Other services have no SLO, and are not shown.")
		}
	}
	g.Finding = ninesFinding(list, g.Rows)
	for _, v := range list {
		for _, r := range v.Results {
			g.X.PerYear = g.X.PerYear && countsWholeYear(v.System, r.Name)
		}
	}
	if g.X.PerYear {
		g.Caption = g.WithNote("The top axis shows downtime per year.")
	}

	if g.HasArrows() {
		g.Caption = g.WithNote("An arrow marks a value beyond the axis.")
	}

	// The services with an SLO come before the others.
	slices.SortStableFunc(g.Rows, func(a, b chart.DotRow) int { return cmp.Compare(b.Required, a.Required) })
	// Move the headline service, which is the only row with Keep set, to the top.
	if i := slices.IndexFunc(g.Rows, func(r chart.DotRow) bool { return r.Keep }); i > 0 {
		first := g.Rows[i]
		g.Rows = slices.Insert(slices.Delete(g.Rows, i, i+1), 0, first)
	}
	// Merge rows such as region[1].shop and region[2].shop if they have the same dots and the same requirement.
	nameAndContent := func(r *chart.DotRow) (name *string, content string) {
		return &r.Name, fmt.Sprintf("%.9g %g", r.Dots, r.Required)
	}
	g.Rows = mergeCopies(g.Rows, nameAndContent)
	for i := range g.Rows {
		if r := list[0].ResultOf(g.Rows[i].Name); r != nil {
			g.Rows[i].Name = r.label()
		}
	}
	return g
}

// withoutRepeatedViews removes rows such as db.read that have no SLO and only repeat the row of their declaration.
func withoutRepeatedViews(sys *model.System, rows []chart.DotRow) []chart.DotRow {
	declaration := map[string]string{}
	for _, t := range sys.Targets {
		declaration[t.Name] = summary.ViewOf(sys, t)
	}
	texts := map[string][]string{}
	for _, r := range rows {
		texts[r.Name] = r.Texts
	}
	return slices.DeleteFunc(rows, func(r chart.DotRow) bool {
		return r.Required == 0 && slices.Equal(r.Texts, texts[declaration[r.Name]])
	})
}

// availabilityRows returns a row for each service and system of any variant, with a dot for its unavailability in each
// variant. If the summary is about a single service, its row has Keep set, so that the chart never omits it.
func availabilityRows(list []Variant) []chart.DotRow {
	headline := summary.Choose(list[0].System, nil) // the services that the summary is about if none is selected
	noValue := chart.Dot{Value: math.NaN()}
	var rows []chart.DotRow
	rowOf := map[string]int{}
	for variant, v := range list {
		own := summary.Choose(v.System, nil) // another file may have other services
		for i := range v.Results {
			r := &v.Results[i]
			if _, seen := rowOf[r.Name]; !seen {
				rowOf[r.Name] = len(rows)
				slo := chartSLOOf(v.System, r.Name)
				rows = append(rows, chart.DotRow{
					Name:     r.Name,
					Required: slo.allowed,
					Minor:    !slo.exists() && !slices.Contains(own, r.Name),
					Keep:     len(headline) == 1 && r.Name == headline[0],
					Dots:     slices.Repeat([]chart.Dot{noValue}, len(list)),
					Texts:    make([]string, len(list)),
				})
			}
			unavailability, known := r.Measures.Find(model.Unavailability)
			if !known {
				continue
			}
			down := r.chartDowntime()
			row := &rows[rowOf[r.Name]]
			row.Missed = row.Missed || v.SLOStatus[r.Name] == model.Fail
			row.Dots[variant] = dotOf(unavailability)
			row.Texts[variant] = quantity.Shown(quantity.Derived(down, model.Availability, unavailability.Value))
			if _, most := extentOf(row.Dots[variant]); row.Minor && most > 0 && most < quantity.Tiny {
				row.Texts[variant] = "> " + quantity.ShortShare(model.ProbOf(quantity.Tiny).Not()) // without an exponent
			}
			if len(list) == 1 { // a single variant gets a second column
				row.Texts = append(row.Texts, quantity.InProse(quantity.Derived(down, model.Downtime, down.Value)))
			}
		}
	}
	return rows
}

// omittedServices returns a note that counts the rows for which an availability chart has no room. The note gives
// their worst availability, unless none of them is ever down.
func omittedServices(rows []chart.DotRow) string {
	worst := 0.0 // the highest unavailability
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

// notShown returns a function that writes the note for n omitted rows of a bar chart, as in "Not shown: 3 more
// causes."
func notShown(singular, plural string) func(int) string {
	return func(n int) string { return "Not shown: " + countMore(n, singular, plural) + "." }
}

// dotOf converts a value to a dot of a chart, with its interval if that can be shown.
func dotOf(v model.Value) chart.Dot {
	d := chart.Dot{Value: v.Value}
	if quantity.Bounded(v) {
		d.Low, d.High = v.Low, v.High
	}
	return d
}

// RangesChart shows how the uncertainty of the inputs affects the availability of a service: first for all params with
// a range together, then for each one alone.
// The Note of the unavailability of r must say how accurate the ranges are.
func RangesChart(v *Variant, r *model.Result) *chart.Dots {
	g := &chart.Dots{
		X:       chart.Axis{Of: chart.Down, PerYear: r.Target.Hours == nil},
		Groups:  []string{v.Name},
		Columns: []string{"downtime per year"},
		Sorted:  true,
		More:    func(rows []chart.DotRow) string { return notShown("param", "params")(len(rows)) },
	}
	u, _ := r.Find(model.Unavailability)
	g.Head = nameWithTitle(r.Target) + ": effect of uncertain inputs"
	g.Below = "Likely range of availability (90 % interval), for all params together and for each one alone."
	g.Source = v.chartSource(u.Note)
	slo := chartSLOOf(v.System, r.Target.Name)
	downtime := func(unavailability float64) string {
		if u.Method == model.Simulated {
			return quantity.RoughDuration(unavailability * r.Target.Year())
		}
		return quantity.Duration(unavailability * r.Target.Year())
	}
	addRow := func(name string, oneEnd, otherEnd float64) {
		low, high := min(oneEnd, otherEnd), max(oneEnd, otherEnd)
		g.Rows = append(g.Rows, chart.DotRow{
			Name:     name,
			Dots:     []chart.Dot{{Value: u.Value, Low: low, High: high}},
			Texts:    []string{strings.Join(lists.Unique([]string{downtime(low), downtime(high)}), " to ")},
			Required: slo.allowed,
		})
	}
	g.Finding = "The uncertain inputs have no known effect on " + r.Target.Name + "."
	if u.Range != nil {
		addRow("all params together", u.Range.Low, u.Range.High)
		g.Finding = rangesFinding(r, g.Rows[0], slo)
	}
	// Sensitivity holds the unavailability with each param at both ends of its range.
	for _, s := range r.Sensitivity { // the largest effect comes first
		addRow(s.Param.Declared+" = "+s.Param.Text, s.Low, s.High)
	}
	if len(g.Rows) == 2 && slices.Equal(g.Rows[0].Texts, g.Rows[1].Texts) { // the only param
		g.Below = "Likely range of availability (90 % interval)."
		g.Rows = g.Rows[1:]
	}
	return g
}

// The legend of the charts of causes and importance. A row with Alarm set is highlighted as a single point of failure.
const (
	singleLegend   = "single point of failure"
	combinedLegend = "only until detection or failover, or with other failures"
)

// BudgetChart returns a bar chart of the causes of downtime of the first explained service of every variant. Single
// points of failure are highlighted, and minor causes share a last row, "other".
func BudgetChart(list []Variant) *chart.Bars {
	b := &chart.Bars{
		Caption: budgetCaption(list),
		Groups:  variantNames(list),
		Alarm:   singleLegend,
		Calm:    combinedLegend,
		More:    notShown("cause", "causes"),
	}
	rows := barIndex{Bars: b, index: map[barRowKey]int{}}
	// Causes that are too small or too many to list share a last row. Its Count is the largest number of such causes in
	// any variant.
	other := chart.Row{Name: "other", Rest: true, Bars: make([]chart.Bar, len(list))}
	withPercent := len(list) == 1
	for variant, v := range list {
		service := v.firstView()
		causes, rest := summary.Causes(service.Budget, false /* limit the rows */)
		repeats := map[string]int{} // replicas with different shares have the same label, but need separate rows
		for _, c := range causes {
			name := c.TitledLabel()
			row := rows.row(barRowKey{name: name, repeat: repeats[name]})
			repeats[name]++
			row.Bars[variant] = service.causeBar(c.Share, withPercent)
			singles := service.countSinglePoints(c.Entries)
			row.Alarm = singles > 0
			if len(list) == 1 && singles > 0 && singles < len(c.Entries) {
				b.Below += fmt.Sprintf(" Single points of failure in %s: %d of %d.", inQuotes(name), singles, len(c.Entries))
			}
		}
		if len(rest.Entries) > 0 {
			other.Bars[variant] = service.causeBar(rest.Share, withPercent)
			other.Count = max(other.Count, len(rest.Entries))
		}
	}
	if other.Count > 0 {
		b.Rows = append(b.Rows, other)
	}
	b.Finding = budgetFinding(list, b)
	return b
}

// causeBar returns the bar for a cause that has the given share of v.Down, the probability that the service is down.
// Its label gives the amount, followed by the share if withPercent is set.
func (v targetView) causeBar(share float64, withPercent bool) chart.Bar {
	text := v.chartAmount(share * v.Down)
	percent := summary.Percent(share)
	if v.isRough() {
		text = cmp.Or(v.downText(share*v.Down), quantity.RoughDuration(share*v.Down*v.Target.Year()))
		percent = v.shareText(share)
	}
	if withPercent {
		text += " (" + percent + ")"
	}
	return chart.Bar{Length: share * v.Down, Text: text}
}

// countSinglePoints returns how many of the causes are single points of failure, apart from detection times.
func (v targetView) countSinglePoints(causes []model.Cost) int {
	count := 0
	for _, c := range causes {
		isDetection := c.Subject() != c.Name
		if !isDetection && v.failsUntilRepaired(c.Name, c.Cause) {
			count++
		}
	}
	return count
}

// failsUntilRepaired is like isSinglePoint, but is false for a failure that stops mattering once it has been detected,
// or once a failover is over.
func (v targetView) failsUntilRepaired(name, cause string) bool {
	return slices.ContainsFunc(v.Singles, func(s model.Single) bool {
		return s.Name == name && s.Cause == cause && s.Cause != "takeover" && s.How != model.Lost.String()
	})
}

// chartAmount formats a probability of being down as downtime per year. For a fault tree or a mission, it formats the
// probability itself. It returns "" for NaN.
func (v targetView) chartAmount(p float64) string {
	isMission := v.At > 0
	switch {
	case math.IsNaN(p):
		return ""
	case v.FaultTree || isMission:
		return quantity.Share(model.ProbOf(p))
	}
	return quantity.InProse(v.derived(model.Downtime, p*v.Target.Year()))
}

// budgetCaption returns the caption of a chart of causes. A model without yearly downtime has probabilities instead.
func budgetCaption(list []Variant) chart.Caption {
	first := list[0].firstView()
	k := chart.Caption{Head: nameWithTitle(first.Target) + ": causes of failure", Source: longRunSource(list)}
	var measure string
	mission := first.At // in seconds; it is set only if nothing is repaired
	switch {
	case mission > 0 && hasPartialFailures(first.Explanation):
		measure = "Probability that a request fails after " + quantity.Period(mission)
	case mission > 0:
		measure = "Probability of failure within " + quantity.Period(mission)
	case first.FaultTree:
		measure = "Probability of failure"
	default:
		k.Head = nameWithTitle(first.Target) + ": causes of downtime"
		measure = "Expected downtime per year"
	}
	k.Below = measure + ", by cause."
	total := first.chartAmount(first.Down)
	if down := first.totalDowntime(); !first.inProbabilities() && quantity.FormOf(down) == quantity.Quiet {
		total = quantity.Shown(down) // It is more accurate than its parts.
	}
	if total != "" && len(list) == 1 {
		k.Below += " The total is " + total + "."
	}
	if slo := chartSLOOf(list[0].System, first.Target.Name); slo.exists() && mission == 0 {
		k.Below += " The " + slo.name() + " allows " + quantity.Duration(slo.allowed*slo.year) + "."
	}
	return k
}

// A barIndex is a bar chart under construction, whose rows can be looked up by name.
type barIndex struct {
	*chart.Bars
	index map[barRowKey]int // the index of each row in Rows
}

// A barRowKey identifies a row of a bar chart.
type barRowKey struct {
	name   string
	repeat int // the number of earlier rows with the same name
}

// row returns the row of the bar chart with the given key, and appends one with empty bars if there is none yet.
func (r barIndex) row(key barRowKey) *chart.Row {
	i, seen := r.index[key]
	if !seen {
		i = len(r.Rows)
		r.index[key] = i
		r.Rows = append(r.Rows, chart.Row{Name: key.name, Bars: make([]chart.Bar, len(r.Groups))})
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
// Values that are infinite, unknown or possibly not positive are left out. It shows at most maxBars components.
func ImportanceChart(list []Variant, measure string) *chart.Bars {
	b := &chart.Bars{
		Groups: variantNames(list),
		Alarm:  singleLegend,
		Calm:   combinedLegend,
		More:   notShown("component", "components"),
	}
	b.Head = nameWithTitle(list[0].Explanations[0].Target) + ": most important components"
	b.Below = importanceSubtitles[measure]
	b.Source = longRunSource(list)
	rows := barIndex{Bars: b, index: map[barRowKey]int{}}
	for variant, v := range list {
		service := v.firstView()
		for _, event := range service.Importance {
			worth := importanceOf(measure).valueIn(&event)
			isFailureMode := event.Mode // the entry is for one failure mode, not for the whole component
			if isFailureMode || !quantity.Finite(worth) || worth <= 0 {
				continue
			}
			if event.Low != nil {
				b.Source = sourceNote(list, simulatedImportance)
				if importanceOf(measure).valueIn(event.Low) <= 0 {
					continue
				}
			}
			row := rows.row(barRowKey{name: declaredLabel(event.Event)})
			row.Bars[variant] = chart.Bar{Length: worth, Text: importanceBarText(measure, &event)}
			row.Alarm = row.Alarm || service.failsUntilRepaired(event.Name, event.Cause)
		}
	}
	// Sort the longest bars first, and drop the rows at the end that are too many or too short.
	slices.SortStableFunc(b.Rows, func(r, s chart.Row) int { return cmp.Compare(s.Longest(), r.Longest()) })
	shown := min(len(b.Rows), maxBars)
	for shown > 1 && b.Rows[shown-1].Longest() < minBarShare*b.Rows[0].Longest() {
		shown--
	}
	b.Omitted = len(b.Rows) - shown
	b.Rows = b.Rows[:shown]
	b.Finding = rankingFinding(b, "most important component")
	return b
}

// declaredLabel is like e.Label, but calls a maintenance without a name by the name of what it stops.
func declaredLabel(e model.Event) string {
	if e.Cause == model.PlannedWork.Cause() {
		name, _ := e.NameAndKind()
		e.Name = strings.TrimPrefix(name, "maintenance of ")
	}
	return e.Label()
}

// importanceBarText writes an importance, with its interval if it is simulated. A share is written in percent.
func importanceBarText(measure string, event *model.Importance) string {
	scale, unit := 100.0, " %"
	if measure == "raw" || measure == "rrw" || measure == "birnbaum" {
		scale, unit = 1, ""
	}
	scaled := importance{valueIn: func(i *model.Importance) float64 { return scale * importanceOf(measure).valueIn(i) }}
	if event.Low != nil {
		return scaled.intervalText(event) + unit
	}
	return quantity.Number(scaled.valueIn(event)) + unit
}

// minBarShare is the length of the shortest bar that is worth drawing, relative to the longest.
const minBarShare = 0.001

// A Course holds the values of a measure over time. They are sorted by their time, At.
type Course struct {
	Variant int // index into the list of variants
	Target  model.Target
	Values  []model.Value
	LongRun *model.Value // the steady-state availability; nil if it is unknown or says nothing
}

// outcome returns the value that sums up c: its long-run average, or else its last value.
func (c Course) outcome() model.Value { return *cmp.Or(c.LongRun, &c.Values[len(c.Values)-1]) }

// survivalSubtitle explains a curve of reliability.
const survivalSubtitle = "Probability of no outage from the start until each point in time."

// CourseChart returns a chart of reliability over time if m is Reliability, and otherwise of availability over time.
// It has a line for each course, and there must be at least one course. With one variant, each line is named after its
// service. Otherwise each line is named after its variant. If some variant has several services, the names have the
// form "variant: service".
func CourseChart(list []Variant, m model.Measure, courses []Course) *chart.Curves {
	g := &chart.Curves{X: chart.Axis{Label: "time since start", Of: chart.Time}, Y: chart.Axis{Of: chart.Complement}}
	service := nameWithTitle(courses[0].Target) // for the title; "" if the chart has several services
	var values []model.Value
	var slos []lineSLO
	for _, c := range courses {
		if c.Target.Name != courses[0].Target.Name {
			service = ""
		}
		l := chart.Line{Name: c.Target.Name}
		if len(list) > 1 {
			l.Name = list[c.Variant].Name
			if len(courses) != len(list) { // some variant has several services
				l.Name += ": " + c.Target.Name
			}
		}
		for _, v := range c.Values {
			// The axis takes 1 - v and labels it as v, which keeps the precision near 100 %.
			l.Points = append(l.Points, pointAt(v.Not()))
		}
		g.Lines = append(g.Lines, l)
		slo := chartSLOOf(list[c.Variant].System, c.Target.Name)
		slos = append(slos, lineSLO{chartSLO: slo, line: l.Name, at: slo.allowed})
		values = append(values, c.Values...)
	}
	how := methodOf(values)
	if list[0].Simulation != nil {
		how = simulationNote(list[0])
	}
	g.Source = sourceNote(list, how)
	g.Finding = courseFinding(m, courses, slos)
	if m == model.Reliability {
		g.Head = chartTitle(service, "reliability over time")
		g.Below = survivalSubtitle
		g.Finding = notCountingUntimed(g.Finding, list, courses)
	} else {
		g.Head = chartTitle(service, "availability over time")
		g.Marks = sloMarks(slos)
		g.Below = "Share of requests that succeed at each point in time, starting with everything up."
		if slices.ContainsFunc(values, func(v model.Value) bool { return v.Method == model.Simulated }) {
			g.Below = "Share of requests that succeed, averaged around each point in time, starting with everything up."
		}
		if slices.ContainsFunc(courses, func(c Course) bool { return c.endsBeforeMaintenance(list[c.Variant].System) }) {
			g.Caption = g.WithNote("Later scheduled maintenance is not shown.")
		}
	}
	return g
}

// endsBeforeMaintenance reports whether some maintenance that can affect the target of c first begins after c ends.
func (c Course) endsBeforeMaintenance(sys *model.System) bool {
	end := c.Values[len(c.Values)-1].At
	relevant := sys.Relevant([]model.Target{c.Target})
	isRelevant := func(part int) bool { return slices.Contains(relevant, part) }
	return slices.ContainsFunc(sys.Maintenances, func(m model.Maintenance) bool {
		return !m.Inspects && m.First > end && slices.ContainsFunc(m.Takes, isRelevant)
	})
}

// pointAt converts a value to a point of a curve over time, with its interval if that can be shown.
func pointAt(v model.Value) chart.Point {
	d := dotOf(v)
	return chart.Point{X: v.At, Y: d.Value, Low: d.Low, High: d.High}
}

// LifetimeChart shows the distribution of the time to failure of one service. c must hold the service's reliability at
// equal steps from time 0. The chart has the reliability curve, and a histogram with one bin for every three steps. It
// marks the median if the curve falls to 50 %. It marks mttf if that is finite and positive.
func LifetimeChart(v Variant, c Course, mttf model.Value) *chart.Distribution {
	const stepsPerBin = 3
	g := newLifetimeChart(v, nameWithTitle(c.Target), methodOf(c.Values))
	for i, value := range c.Values {
		g.Above = append(g.Above, pointAt(value))
		if i > 0 && i%stepsPerBin == 0 {
			before := c.Values[i-stepsPerBin]
			// Complement is 1 minus the reliability, so its rise is the probability of failing within the bin.
			share := math.Max(value.Complement.Value-before.Complement.Value, 0)
			g.Bins = append(g.Bins, chart.Bin{From: before.At, To: value.At, Share: share})
		}
	}
	g.Finding = notCountingUntimed(reliabilityFinding(c.Target.Name, c.Values), []Variant{v}, []Course{c})
	if median, known := medianLife(c.Values); known {
		g.Marks = append(g.Marks, chart.Mark{Name: "median: " + quantity.RoughDuration(median), At: median})
	}
	if quantity.Finite(mttf.Value) && mttf.Value > 0 {
		name := "mean (MTTF): " + quantity.Duration(mttf.Value)
		g.Marks = append(g.Marks, chart.Mark{Name: name, At: mttf.Value})
	}
	return g
}

// newLifetimeChart returns an empty chart of the time to failure of the named service. Its last line names the model
// of v, followed by method, which says how the values were found.
func newLifetimeChart(v Variant, name string, method string) *chart.Distribution {
	return &chart.Distribution{
		Caption: chart.Caption{
			Head:   name + ": time to failure",
			Below:  survivalSubtitle,
			Source: v.chartSource(method),
		},
		X:       chart.Axis{Label: "time since start", Of: chart.Time},
		BinNote: "Probability that the first outage begins in each period",
	}
}

// GraphCaption returns the caption of an architecture diagram, whose colors come from the first explanation in list.
// hasMarks says whether any of its boxes is marked as one of the largest causes.
func GraphCaption(r *Report, list []model.Explanation, hasMarks bool) chart.Caption {
	variants := []Variant{{Explained: &Explained{Report: *r}}}
	k := chart.Caption{Head: cmp.Or(safe.Text(r.Model), safe.Text(r.File)), Source: longRunSource(variants)}
	if len(list) > 0 {
		k.Below = graphColorsText(&list[0], hasMarks)
	}
	return k
}

// graphColorsText says what the colors of an architecture diagram mean, which come from x. It returns ""
// if the causes of downtime (Budget) are unknown.
func graphColorsText(x *model.Explanation, hasMarks bool) string {
	lead := "Color marks the largest causes of"
	if !hasMarks {
		lead = "No box stands out among the causes of"
	}
	if mission := x.At; mission > 0 { // At is set only if nothing is repaired
		measure := "Probability of being up"
		if hasPartialFailures(x) {
			measure = "Probability that a request succeeds"
		}
		return measure + " at the end of the " + quantity.Period(mission) + " mission. " + lead + " failure."
	}
	if len(x.Budget) == 0 {
		return ""
	}
	downtime, _ := x.Find(model.Downtime)
	return fmt.Sprintf("%s downtime of %s (%s per year).", lead, displayName(x.Target), quantity.InProse(downtime))
}
