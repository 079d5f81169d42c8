package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// MaxLines is the number of lines that a reader can tell apart in one chart.
const MaxLines = 10

// chartWords has the name and the explanation of each measure for a chart. Some explanations end in mid-sentence,
// because subtitle appends a period of time.
var chartWords = map[model.Measure]struct{ name, meaning string }{
	model.Availability:         {"availability", "Share of requests that succeed"},
	model.Unavailability:       {"unavailability", "Share of requests that fail, in steady state"},
	model.Nines:                {"nines", "Availability in nines: 3 is 99.9 %, and 4 is 99.99 %"},
	model.TimeUp:               {"uptime", "Share of time without an outage, in steady state"},
	model.WrongShare:           {"wrong answers", "Share of requests that get a wrong answer, in steady state"},
	model.Degraded:             {"time degraded", "Share of time up but degraded, in steady state"},
	model.Downtime:             {"downtime per year", "Expected downtime per year"},
	model.Planned:              {"planned downtime per year", "Expected downtime per year from scheduled maintenance"},
	model.Outages:              {"outages per year", "Expected number of outages per year"},
	model.CompleteOutages:      {"complete outages per year", "Expected number of times per year that all requests fail"},
	model.Takeovers:            {"failovers per year", "Expected number of failovers per year"},
	model.MTBF:                 {"time between outages", "Mean time between outages (MTBF)"},
	model.MeanOutage:           {"outage length", "Mean length of an outage"},
	model.MeanUp:               {"uptime between outages", "Mean time from the end of one outage to the start of the next"},
	model.MTTF:                 {"time to failure", "Mean time to the first outage (MTTF)"},
	model.Reliability:          {"reliability", "Probability of no outage within"},
	model.PointAvailability:    {"point availability", "Share of requests that succeed at the end of"},
	model.IntervalAvailability: {"interval availability", "Share of requests that succeed during the first"},
	model.Failures:             {"number of outages", "Expected number of outages within"},
	model.Durability:           {"durability", "Probability of no data loss within a year"},
	model.DataLoss:             {"data loss", "Probability of data loss within a year"},
	model.MTTDL:                {"time to data loss", "Mean time to data loss (MTTDL)"},
	model.RPO:                  {"RPO", "The most writes that one event can lose, as a length of time"},
	model.MeanLoss:             {"mean loss", "The writes that an event loses on average, as a length of time"},
	model.LossEvents:           {"loss events per year", "Expected number of events per year that lose writes"},
	model.RunningCost:          {"running cost", "Running cost per month"},
	model.DowntimeCost:         {"cost of downtime", "Expected cost of downtime per month"},
	model.TotalCost:            {"total cost", "Running cost plus the expected cost of downtime, per month"},
}

// SweepChart draws the first measure of a sweep against its first param. With one param, the chart has a line for each
// service, and ignores serviceName. With two params, it shows only the service with that name, and has a line for each
// value of the second param.
//
// The chart has at most MaxLines lines. It is empty if no point has a value for the measure.
func SweepChart(s *Sweep, serviceName string) *chart.Curves {
	m := s.Measures[0]
	twoParams := len(s.Varied) > 1
	// An ordered chart colors its lines along a gradient. A dotted chart marks each point with a dot.
	g := &chart.Curves{X: s.Varied[0].Axis, Y: axisOf(m), Ordered: twoParams, Dotted: true}
	lines, values, firstService := s.lines(m, serviceName)
	if len(values) == 0 {
		return g
	}
	g.Lines = lines
	service := ""
	if twoParams || len(lines) == 1 { // the chart is about a single service
		service = firstService.label()
		g.Marks = s.marks(m, firstService.Name)
	}
	g.Head = plots.Title(service, chartWords[m].name+" by "+strings.Join(s.paramNames(), " and "))
	g.Below = s.subtitle(values[0])
	g.Source = strings.Join(append(s.Phrases(), plots.MethodOf(values, lines)), " · ")
	s.limitLines(g)

	services := []string{firstService.Name}
	if !twoParams {
		services = nil
		for _, l := range g.Lines {
			services = append(services, l.Name)
		}
	}
	g.Finding = s.finding(m, s.subjectAmong(services))
	g.Marks = append(g.Marks, s.sloMarks(m, services)...)
	for _, name := range services {
		g.Y.PerYear = g.Y.PerYear && plots.CountsWholeYear(s.System, name)
	}
	return g
}

// sloMarks returns the lines for the SLOs of some services, if m is a measure of availability.
func (s *Sweep) sloMarks(m model.Measure, services []string) []chart.Mark {
	if s.variesThreshold {
		return nil
	}
	var all []plots.LineSLO
	for _, name := range services {
		slo := plots.LineSLO{SLO: plots.SLOOf(s.System, name), Line: name}
		switch m {
		case model.Availability, model.Unavailability:
			slo.At = slo.Allowed
		case model.Downtime:
			slo.At = slo.Allowed * slo.Year
		case model.Nines:
			slo.At = -math.Log10(slo.Allowed)
		default:
			return nil
		}
		all = append(all, slo)
	}
	return plots.SLOMarks(all)
}

// lines returns the lines of SweepChart for the measure m, all the values on them, and the service of the first line.
func (s *Sweep) lines(m model.Measure, serviceName string) (lines []chart.Line, values []model.Value, first target) {
	twoParams := len(s.Varied) > 1
	lineOf := map[string]int{} // for each name, the index in lines
	for i, p := range s.Points {
		choice := s.Choice(i) // for each param, the index of its value at this point
		for _, r := range p.Results {
			v, known := r.Measures.Find(m)
			isOtherService := twoParams && r.Name != serviceName
			if !known || isOtherService {
				continue
			}
			if len(lines) == 0 {
				first = r.target
			}
			name := r.Name
			if twoParams {
				second := &s.Varied[1]
				name = second.Name + " = " + second.Written[choice[1]]
			}
			if _, seen := lineOf[name]; !seen {
				lineOf[name] = len(lines)
				lines = append(lines, chart.Line{Name: name})
			}
			x := s.Varied[0].Places[choice[0]] // the position of the first param's value on its axis
			y := onAxis(v)
			line := &lines[lineOf[name]]
			point := chart.Point{X: x, Y: y.Value, Low: y.Low, High: y.High}
			line.Points = append(line.Points, point)
			switch verdict := p.verdictOn(r.Name); {
			case verdict.Status == model.Fail:
				line.Missed = append(line.Missed, point)
			case verdict.Cheapest:
				line.Cheapest = append(line.Cheapest, point)
			}
			values = append(values, v)
		}
	}
	return lines, values, first
}

// limitLines reduces the sweep's chart g to MaxLines lines, and adds a note if it removes any. It keeps evenly spaced
// values of the second param or, if there is only one param, the services with an SLO or else the worst ones.
func (s *Sweep) limitLines(g *chart.Curves) {
	total := len(g.Lines)
	if total <= MaxLines {
		return
	}
	var note string
	if len(s.Varied) > 1 {
		g.Lines = evenlySpaced(g.Lines)
		note = fmt.Sprintf("Only %d of the %d values of %s are shown.", MaxLines, total, s.Varied[1].Name)
	} else if withSLO := s.linesWithSLO(g.Lines); len(withSLO) > 0 && len(withSLO) <= MaxLines {
		g.Lines = withSLO
		note = fmt.Sprintf("Only the services with an SLO are shown (%d omitted).", total-len(withSLO))
	} else {
		g.Lines = worstLines(g.Lines, s.Measures[0])
		note = fmt.Sprintf("Only the worst %d of %d services are shown.", MaxLines, total)
	}
	g.Caption = g.WithNote(note)
}

// linesWithSLO returns the lines that are named after a service with an SLO.
func (s *Sweep) linesWithSLO(lines []chart.Line) []chart.Line {
	return slices.DeleteFunc(slices.Clone(lines), func(l chart.Line) bool { return !plots.SLOOf(s.System, l.Name).Exists() })
}

// subtitle returns a sentence that defines the measure of v, with its time or currency if it has one.
func (s *Sweep) subtitle(v model.Value) string {
	text := chartWords[v.Measure].meaning
	if v.Measure.TakesTime() {
		text += " " + quantity.Period(v.At)
	}
	// Only amounts of money have a currency.
	if currency := s.pooled().currency(); currency != "" && v.Measure.Unit() == model.TotalCost.Unit() {
		text += ", in " + currency
	}
	return text + "."
}

// marks returns the horizontal lines for a chart of the measure m of a service. There is a line for each requirement
// that limits the average of m and is not an SLO. If m is the total cost and only one param varies, there is also a
// line at the lowest cost.
func (s *Sweep) marks(m model.Measure, service string) []chart.Mark {
	var marks []chart.Mark
	least, known := s.lowestCosts()[service]
	if known && m == model.TotalCost && len(s.Varied) == 1 {
		marks = append(marks, chart.Mark{Name: "lowest: " + quantity.Money(least), At: least})
	}
	for _, q := range s.System.Requirements {
		if q.Measure != m || s.System.Targets[q.Target].Name != service {
			continue
		}
		if _, isSLO := q.ErrorBudget(&s.System.Targets[q.Target]); isSLO || s.variesThreshold {
			continue
		}
		if q.Confidence.P > 0 { // it limits a share of time windows, not the average that the chart shows
			continue
		}
		bound := model.Share(m, q.Bound) // converts the threshold to a model.Value, whatever the unit of m
		if m == model.Downtime {
			// The requirement limits the downtime per Window, but the chart shows it per year.
			bound.Value *= model.Year / cmp.Or(q.Window, model.Year)
		}
		marks = append(marks, chart.Mark{Name: q.Text, At: onAxis(bound).Value})
	}
	return marks
}

// evenlySpaced returns MaxLines of the lines, including the first and the last.
func evenlySpaced(lines []chart.Line) []chart.Line {
	kept := make([]chart.Line, MaxLines)
	for i := range kept {
		kept[i] = lines[i*(len(lines)-1)/(MaxLines-1)]
	}
	return kept
}

// worstLines returns the MaxLines lines with the worst mean value, the worst first.
func worstLines(lines []chart.Line, m model.Measure) []chart.Line {
	badness := func(l chart.Line) float64 {
		sum := 0.0
		for _, p := range l.Points {
			sum += p.Y
		}
		if m.MoreIsBetter() && !m.NearOne() { // a measure near 1 is plotted as its complement
			sum = -sum
		}
		return sum / float64(len(l.Points))
	}
	slices.SortStableFunc(lines, func(a, b chart.Line) int { return cmp.Compare(badness(b), badness(a)) })
	return lines[:MaxLines]
}

// axisOf returns the axis on which a measure is drawn, with a label, scale and unit that suit the measure.
func axisOf(m model.Measure) chart.Axis {
	axis := chart.Axis{Label: chartWords[m].name}
	switch {
	case m.NearOne():
		axis.Of = chart.Down                   // plots the complement on a scale of nines
		axis.PerYear = m == model.Availability // adds the downtime per year on the right
	case m == model.Unavailability || m == model.DataLoss:
		axis.Log = true
	case m == model.WrongShare || m == model.Degraded:
		axis.Of = chart.Share
	case m == model.Downtime || m == model.Planned:
		axis.Of = chart.Time
	case m.Unit() == verdict.SecondsUnit:
		axis.Of = chart.Time
		axis.Log = true
	}
	return axis
}

// onAxis returns a value as its axis shows it. A measure near 1 is shown by its complement.
func onAxis(v model.Value) chart.Dot {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	return plots.DotOf(v)
}
