package report

import (
	"cmp"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// SweepChart draws the first measure of a sweep over its first param: a line
// for each target, or for each value of the second param.
func SweepChart(s *Sweep) *chart.Curves {
	m := s.Measures[0]
	g := &chart.Curves{X: s.Varied[0].Axis, Ordered: len(s.Varied) > 1, Dotted: true}
	g.Y, g.Below = axisOf(m, s.Points[0].Results[0].Measures, s.pooled().currency())
	var values []model.Value
	lines := map[string]int{}
	for i, p := range s.Points {
		choice := s.Choice(i)
		for _, r := range p.Results {
			v, has := r.Measures.Find(m)
			if !has {
				continue
			}
			name := r.Name
			if len(s.Varied) > 1 {
				name = s.Varied[1].Name + " = " + s.Varied[1].Written[choice[1]]
			}
			at, seen := lines[name]
			if !seen {
				at = len(g.Lines)
				lines[name] = at
				g.Lines = append(g.Lines, chart.Line{Name: name})
			}
			values = append(values, v)
			q := onAxis(v)
			g.Lines[at].Points = append(g.Lines[at].Points, chart.Point{X: s.Varied[0].Places[choice[0]], Y: q.Value, Low: q.Low, High: q.High})
		}
	}
	g.Head = m.Called() + ", by " + strings.Join(s.names(), " and ")
	g.Source = s.source(methodOf(values))
	if len(s.Points[0].Results) > 1 {
		return g
	}
	target := s.Points[0].Results[0].target
	g.Head = target.label() + ": " + g.Head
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

// axisOf returns the axis on which a measure is drawn, and what it says.
func axisOf(m model.Measure, r Measures, currency string) (chart.Axis, string) {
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
	case m == model.RunningCost || m == model.DowntimeCost || m == model.TotalCost:
		return chart.Axis{}, strings.TrimSuffix(name+", in "+currency, ", in ")
	case m == model.Downtime:
		return chart.Axis{Of: chart.Time}, "expected " + name
	case m.Unit() == "s":
		return chart.Axis{Of: chart.Time, Log: true}, name
	}
	return chart.Axis{}, name
}

// onAxis returns a value as its axis shows it: the complement of those near 1.
func onAxis(v model.Value) chart.Dot {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	return dot(v)
}
