package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Sweep holds one measure at each combination of the values of one or two params.
type Sweep struct {
	Design
	Measure  model.Measure
	Params   []SweptParam
	Services []SweptService // in the order of the story; only one if there are two params
	Currency string
	Note     string // on the services that are left out

	VariesThreshold bool // the params change the limit of a requirement, so no line can mark it
}

// A SweptParam is a param of a sweep.
type SweptParam struct {
	Name    string
	Written []string // its values
	Axis    chart.Axis
	Places  []float64 // the position of each value on Axis
}

// A SweptService holds the results of a service in a sweep.
type SweptService struct {
	Name     string
	Options  []summary.Option // for each combination of values; the last param changes fastest
	Cheapest int              // the index of the cheapest option without a miss, or -1
}

// MaxLines is the number of lines that a reader can tell apart in one chart.
const MaxLines = 10

// minAxisDowntime is the least yearly downtime, in seconds, that is worth a label on an axis.
const minAxisDowntime = 1e-3

// A series is the data of one line of a sweep.
type series struct {
	name    string // of the service, or of several copies
	label   string
	service *SweptService
	steps   []sweepStep // from left to right; never empty
}

// A sweepStep is a point of a series.
type sweepStep struct {
	summary.Option
	written    string // the value of the first param
	value      model.Value
	point      chart.Point
	isCheapest bool
	isMissed   bool // it misses a limit on the measure that is drawn
}

// Chart draws the measure against the first param. It has a line for each service, or for each value of the second
// param. It is empty if no point has a value.
func (s *Sweep) Chart() *chart.Curves {
	twoParams := len(s.Params) > 1
	g := &chart.Curves{X: s.Params[0].Axis, Y: axisOf(s.Measure), Ordered: twoParams, Dotted: true, Direct: true}
	names := namesIn(s.Design)
	all, omitted := s.limited(s.series(names))
	if len(all) == 0 {
		return g
	}
	subject := all[0]
	var values []model.Value
	isDrawn := map[string]bool{}
	for _, l := range all {
		isDrawn[l.service.Name] = true
		g.Lines = append(g.Lines, l.line(l.service == subject.service))
		g.Y.PerYear = g.Y.PerYear && countsWholeYear(s.System, l.service.Name)
		for _, step := range l.steps {
			values = append(values, step.value)
			if y := step.point.Y; y > 0 && y*model.Year < minAxisDowntime {
				g.Y.PerYear = false
			}
		}
	}
	if s.Measure != model.Nines { // They are a logarithm already.
		g.MatchScales()
		s = s.withAxis(g.X)
	}

	topic := measureWords[s.Measure].name + " by " + s.Params[0].Name
	if twoParams {
		topic += " and " + s.Params[1].Name
	}
	g.Head = chartTitle("", topic)
	marks := s.sloMarks(all)
	if twoParams || len(all) == 1 {
		g.Head = chartTitle(names.Label(subject.name), topic)
	}
	for _, l := range lists.UniqueBy(all, func(l series) string { return l.name }) {
		marks = append(marks, s.requirementMarks(l)...)
	}
	finding, remark := s.finding(subject, names.Phrase(subject.name))
	g.Finding = finding
	if !twoParams {
		g.XMarks = s.verticalMarks(all, subject)
	}
	notes := slices.Concat([]string{s.subtitle(values), remark}, addNearMarks(g, marks), []string{gapNote(g, all), omitted, s.Note})
	g.Below = strings.Join(lists.Filter(notes, func(note string) bool { return note != "" }), " ")
	drawn := lists.Filter(s.System.Targets, func(t model.Target) bool { return isDrawn[t.Name] })
	g.Caption = g.WithNote(hoursNote(s.Design, drawn...))
	g.Source = sourceNote(methodOf(values, g.Lines), s.Design)
	return g
}

// withAxis returns a copy of s with another axis for the first param.
func (s *Sweep) withAxis(x chart.Axis) *Sweep {
	changed := *s
	changed.Params = slices.Clone(s.Params)
	changed.Params[0].Axis = x
	return &changed
}

// series returns the lines that have a value.
func (s *Sweep) series(names *summary.Names) []series {
	var all []series
	for i := range s.Services {
		service := &s.Services[i]
		add := func(label string, second int) {
			all = append(all, series{name: service.Name, label: label, service: service, steps: s.steps(service, second)})
		}
		if len(s.Params) == 1 {
			add(names.Label(service.Name), 0)
			continue
		}
		second := s.Params[1]
		for _, k := range second.ascending() {
			add(second.Name+" = "+second.Written[k], k)
		}
	}
	all = lists.Filter(all, func(l series) bool { return len(l.steps) > 0 })
	if len(s.Params) > 1 {
		return all
	}
	return s.withCopiesMerged(all, names)
}

// withCopiesMerged draws the copies of a service as one line, if they have the same results and the same SLO.
func (s *Sweep) withCopiesMerged(all []series, names *summary.Names) (merged []series) {
	content := func(l series) string {
		return fmt.Sprintf("%s %v %.9g", model.Unindexed(l.service.Name), averageSLO(s.System, l.service.Name), l.line(false).Points)
	}
	for _, same := range lists.Group(all, content) {
		var copies []string
		for _, l := range same {
			copies = append(copies, l.service.Name)
		}
		if joint := model.JointName(copies); joint != "" {
			same = same[:1]
			same[0].name = joint
			same[0].label = names.Label(joint)
		}
		merged = append(merged, same...)
	}
	return merged
}

// ascending returns the indexes of the distinct values of p, the smallest value first.
func (p SweptParam) ascending() []int {
	order := lists.UniqueBy(lists.Indexes(len(p.Places)), func(i int) float64 { return p.Places[i] })
	slices.SortFunc(order, func(i, k int) int { return cmp.Compare(p.Places[i], p.Places[k]) })
	return order
}

// steps returns the points of a service at one value of the second param, which is given by its index.
func (s *Sweep) steps(service *SweptService, second int) []sweepStep {
	first := s.Params[0]
	stride := len(service.Options) / len(first.Places)
	var steps []sweepStep
	for _, i := range first.ascending() {
		index := i*stride + second
		option := service.Options[index]
		if v, known := option.Result.Find(s.Measure); known && !math.IsNaN(v.Value) {
			y := onAxis(v)
			steps = append(steps, sweepStep{
				Option:     option,
				written:    first.Written[i],
				value:      v,
				point:      chart.Point{X: first.Places[i], Y: y.Value, Low: y.Low, High: y.High},
				isCheapest: index == service.Cheapest,
				isMissed:   option.Status == model.Fail && s.isBeyondLimit(service.Name, option.Goal, v),
			})
		}
	}
	return steps
}

// isBeyondLimit reports whether v is a reason why a service misses its goal. Without fixed limits, it assumes so.
func (s *Sweep) isBeyondLimit(service, goal string, v model.Value) bool {
	if s.VariesThreshold || s.System == nil {
		return true
	}
	slo := averageSLO(s.System, service)
	at, showsSLO := s.placeOf(slo)
	switch {
	case !showsSLO:
		return slices.ContainsFunc(limitsOver(s.System, service, v), func(l limit) bool { return l.isMissedBy(v) })
	case !slo.exists():
		return goal == summary.SLOGoal
	}
	y := onAxis(v).Value
	return !quantity.Same(y, at) && (y > at) != (s.Measure == model.Nines)
}

// placeOf returns the position of an SLO on the axis, and whether the measure is one of availability.
func (s *Sweep) placeOf(slo objective) (at float64, showsSLO bool) {
	switch s.Measure {
	case model.Availability, model.Unavailability:
		return slo.Allowed, true
	case model.Downtime:
		return slo.Allowed * slo.Year, true
	case model.Nines:
		return -math.Log10(slo.Allowed), true
	}
	return 0, false
}

func (l series) line(isSubject bool) chart.Line {
	line := chart.Line{Name: l.label}
	for _, step := range l.steps {
		line.Points = append(line.Points, step.point)
		switch {
		case step.isMissed:
			line.Missed = append(line.Missed, step.point)
		case step.Status == model.Fail || isSubject && step.MissesOthers():
			line.Unmet = append(line.Unmet, step.point)
		case step.Status == model.Undecided:
			line.Undecided = append(line.Undecided, step.point)
		case step.isCheapest && isSubject:
			line.Cheapest = append(line.Cheapest, step.point)
		}
	}
	return line
}

// limited returns at most MaxLines of the lines, and a note if it leaves any out. It keeps evenly spaced values of the
// second param, or else the services with a requirement, or else the worst ones.
func (s *Sweep) limited(all []series) (kept []series, note string) {
	if len(all) <= MaxLines {
		return all, ""
	}
	if len(s.Params) > 1 {
		for i := range MaxLines {
			kept = append(kept, all[i*(len(all)-1)/(MaxLines-1)])
		}
		return kept, fmt.Sprintf("Only %d of the %d values of %s are shown.", MaxLines, len(all), s.Params[1].Name)
	}
	kept = lists.Filter(all, func(l series) bool { return l.steps[0].HasGoal() })
	if len(kept) > 0 && len(kept) <= MaxLines {
		return kept, fmt.Sprintf("Only the services with a requirement are shown (%d omitted).", len(all)-len(kept))
	}
	meanBadness := func(l series) float64 {
		sum := 0.0
		for _, step := range l.steps {
			sum += step.badness().Value
		}
		return sum / float64(len(l.steps))
	}
	slices.SortStableFunc(all, func(a, b series) int { return cmp.Compare(meanBadness(b), meanBadness(a)) })
	return all[:MaxLines], fmt.Sprintf("Only the worst %d of %d services are shown.", MaxLines, len(all))
}

// subtitle returns a sentence that defines the measure of the values, with its time or currency if it has one.
func (s *Sweep) subtitle(values []model.Value) string {
	v := values[0]
	if v.Measure == model.Durability && v.At > 0 {
		period := quantity.Period(v.At)
		if slices.ContainsFunc(values, func(other model.Value) bool { return other.At != v.At }) {
			period = "the period of each point"
		}
		return "Probability of no data loss within " + period + "."
	}
	text := measureWords[v.Measure].meaning
	if v.Measure.TakesTime() {
		text += " " + quantity.Period(v.At)
	}
	if s.Currency != "" && v.Measure.Unit() == model.TotalCost.Unit() {
		text += ", in " + s.Currency
	}
	return text + "."
}

// gapNote names the values that the axis cannot show, such as 100 % on an axis of nines. It is "" if there are none.
func gapNote(g *chart.Curves, all []series) string {
	for _, l := range all {
		for _, step := range l.steps {
			if !g.Y.Shows(step.point.Y) {
				return "The axis cannot show a value that is " + step.text() + "."
			}
		}
	}
	return ""
}

// sloMarks returns the lines for the SLOs, if the measure is one of availability.
func (s *Sweep) sloMarks(all []series) []chart.Mark {
	if s.VariesThreshold {
		return nil
	}
	var slos []lineSLO
	for _, l := range all {
		slo := averageSLO(s.System, l.service.Name)
		at, showsSLO := s.placeOf(slo)
		if !showsSLO {
			return nil
		}
		slos = append(slos, lineSLO{objective: slo, Line: l.label, At: at})
	}
	return sloMarks(slos)
}

// requirementMarks returns a line for each limit on the measure of l, for the same period.
func (s *Sweep) requirementMarks(l series) (marks []chart.Mark) {
	for _, limit := range limitsOver(s.System, l.service.Name, l.steps[0].value) {
		if !s.VariesThreshold {
			marks = append(marks, chart.Mark{Name: limit.text, At: onAxis(limit.bound).Value, Line: l.label})
		}
	}
	return marks
}

// addNearMarks adds to g the horizontal marks that leave its lines enough height. It returns a note on each other mark.
func addNearMarks(g *chart.Curves, marks []chart.Mark) (notes []string) {
	const farthest = 2 // times the height of the lines
	for _, m := range marks {
		switch distance := g.DistanceTo(m.At); {
		case distance > farthest:
			notes = append(notes, "Above the chart: "+m.Name+".")
		case distance < -farthest:
			notes = append(notes, "Below the chart: "+m.Name+".")
		default:
			g.Marks = append(g.Marks, m)
		}
	}
	return notes
}
