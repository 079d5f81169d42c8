package plots

import (
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Ranges shows how the uncertainty of the inputs affects the availability of a service: first for all params with a
// range together, then for each one alone. The Note of the unavailability of r must say how accurate the ranges are.
// A limit that depends on the inputs has no single place, so the chart leaves it out.
func Ranges(d Design, r *model.Result, hasUncertainLimit bool) *chart.Table {
	names := namesIn(d)
	title := names.Label(r.Target.Name)
	service := names.Phrase(r.Target.Name)
	var slo objective
	if !hasUncertainLimit {
		slo = averageSLO(d.System, r.Target.Name)
	}
	u, _ := r.Find(model.Unavailability)
	g := chart.Table{
		X:       &chart.Axis{Of: chart.Down, PerYear: r.Target.Hours == nil},
		Columns: []string{"downtime per year"},
		Limit:   slo.name(),
	}
	g.Head = title + ": effect of uncertain inputs"
	g.Below = "Likely range of availability (90 % interval). The dot is the result with the values as written."
	g.Caption = g.WithNote(hoursNote(d, r.Target))
	g.Source = sourceNote(u.Note, d)
	unit := unitFor(u.Value * r.Target.Year())
	downtime := func(unavailability float64) string {
		if u.Method == model.Simulated {
			return unit.write(roughTime(unavailability * r.Target.Year()))
		}
		return unit.write(exactTime(unavailability * r.Target.Year()))
	}
	addRow := func(name string, oneEnd, otherEnd float64) {
		low, high := min(oneEnd, otherEnd), max(oneEnd, otherEnd)
		g.Rows = append(g.Rows, chart.Row{
			Name:  name,
			Dot:   &chart.Dot{Value: u.Value, Low: low, High: high},
			Texts: []string{strings.Join(lists.Unique([]string{downtime(low), downtime(high)}), " to ")},
			Limit: slo.Allowed,
		})
	}
	g.Finding = "The uncertain inputs have no known effect on " + service + "."
	if u.Range != nil {
		addRow("all params together", u.Range.Low, u.Range.High)
		g.Finding = rangesFinding(r, service, g.Rows[0], slo)
	}
	if summary.EndsDown(d.System, *r) {
		g.Finding = service + " " + endsDown + ", whatever the inputs."
		g.Caption = g.WithNote("This is the state after all components without repair have failed.")
	}
	// Sensitivity holds the unavailability with each param at both ends of its range.
	for _, s := range r.Sensitivity { // the largest effect comes first
		addRow(summary.InputName(s.Param)+" = "+s.Param.Text, s.Low, s.High)
	}
	if len(r.Sensitivity) == 1 && len(g.Rows) == 2 && slices.Equal(g.Rows[0].Texts, g.Rows[1].Texts) {
		g.Rows = g.Rows[1:]
	}
	return keepFirst(g, "param", 0)
}

// rangesFinding returns the finding of a chart of uncertain inputs, whose row for all params together is all.
func rangesFinding(r *model.Result, service string, all chart.Row, slo objective) string {
	var text string
	switch d := all.Dot; {
	case !slo.exists():
		text = "The likely downtime of " + service + " is " + all.Texts[0] + " per year"
	case d.High <= slo.Allowed:
		text = service + " is " + slo.side(true /* isMet */) + " throughout the likely range"
	case d.Low > slo.Allowed:
		text = service + " is " + slo.side(false /* isMet */) + " throughout the likely range"
	default:
		text = "The uncertain inputs decide whether " + service + " reaches its " + slo.name()
	}
	if len(r.Sensitivity) > 1 {
		text += ", and " + summary.InputName(r.Sensitivity[0].Param) + " matters most"
	}
	return text + "."
}
