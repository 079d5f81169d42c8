package plots

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// FocusRanges is like Ranges for another loss than the downtime. r has only the value of its measure, with a Range.
func FocusRanges(d Design, r *model.Result, hasUncertainLimit bool) *chart.Table {
	names := namesIn(d)
	v := r.Values[0]
	measure := summary.MeasureName(judge.FocusOfValue(v))
	if v.Measure.TakesTime() {
		measure += " over " + quantity.Period(v.At)
	}
	axis := axisOf(v.Measure)
	axis.Label = ""
	g := chart.Table{X: &axis, Columns: []string{measure}}
	g.Head = names.Label(r.Target.Name) + ": effect of uncertain inputs"
	g.Below = "Likely range of the " + measure + " (90 % interval). The dot is the result with the values as written."
	g.Source = sourceNote(cmp.Or(v.Note, accuracyOf([]summary.Shown{{Value: v}})), d)

	at := func(x float64) model.Value {
		end := model.Share(v.Measure, model.ProbOf(x))
		if quantity.NeedsComplement(v) {
			end = end.Not()
		}
		end.At = v.At
		if isRough(v) {
			end.Method = model.Approximate
		}
		return end
	}
	var limits []limit
	if !hasUncertainLimit {
		limits = limitsOver(d.System, r.Target.Name, v)
	}
	var line float64
	if limits != nil {
		drawn := strictestLimit(limits)
		line = onAxis(drawn.bound).Value
		g.Limit = drawn.text
	}
	addRow := func(name string, oneEnd, otherEnd float64) {
		low, high := at(min(oneEnd, otherEnd)), at(max(oneEnd, otherEnd))
		if quantity.NeedsComplement(v) {
			low, high = high, low
		}
		left, right := onAxis(low).Value, onAxis(high).Value
		g.Rows = append(g.Rows, chart.Row{
			Name:  name,
			Dot:   &chart.Dot{Value: onAxis(v).Value, Low: min(left, right), High: max(left, right)},
			Texts: []string{strings.Join(lists.Unique([]string{quantity.InProse(low), quantity.InProse(high)}), " to ")},
			Limit: line,
		})
	}
	low, high := v.Range.Low, v.Range.High
	addRow("all params together", low, high)
	for _, s := range r.Sensitivity {
		addRow(summary.InputName(s.Param)+" = "+s.Param.Text, s.Low, s.High)
	}
	if len(g.Rows) == 2 && slices.Equal(g.Rows[0].Texts, g.Rows[1].Texts) {
		g.Rows = g.Rows[1:]
	}

	g.Finding = "For " + names.Phrase(r.Target.Name) + ", the likely " + measure + " is " + g.Rows[0].Texts[0]
	if limits != nil {
		missesBoth := func(l limit) bool { return l.isMissedBy(at(low)) && l.isMissedBy(at(high)) }
		missesOne := func(l limit) bool { return l.isMissedBy(at(low)) || l.isMissedBy(at(high)) }
		switch {
		case slices.ContainsFunc(limits, missesBoth):
			g.Finding += ", which misses the requirement throughout"
		case slices.ContainsFunc(limits, missesOne):
			g.Finding += ", so the uncertain inputs decide whether it meets the requirement"
		default:
			g.Finding += ", which meets the requirement throughout"
		}
	}
	if len(r.Sensitivity) > 1 {
		g.Finding += ", and " + summary.InputName(r.Sensitivity[0].Param) + " matters most"
	}
	g.Finding += "."
	return keepFirst(g, "param", 0)
}
