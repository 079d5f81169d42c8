package report

import (
	"encoding/csv"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// csv writes one row a measure in base units; what is unknown is empty.
func (r *Report) csv() string {
	rows := [][]string{{"name", "kind", "measure", "value", "unit", "method", "low", "high", "confidence", "at", "complement", "complement_low", "complement_high", "bound"}}
	for _, res := range r.Results {
		for _, v := range res.Measures.where(value.finite).values() {
			rows = append(rows, res.csvRow(v, numberIf(v.Confidence, v.Confidence != 0)))
		}
		if res.Spread != nil {
			rows = append(rows, r.spreadRows(&res)...)
		}
	}
	return csvText(rows)
}

// csvRow writes one value of the target. Further cells follow its bounds.
func (t target) csvRow(v model.Value, further ...string) []string {
	near, c := v.Measure.NearOne(), v.Complement
	return slices.Concat(
		[]string{t.Name, t.Kind, string(v.Measure), number(v.Value), v.Measure.Unit(), string(v.Method), numberIf(v.Low, v.Bounded), numberIf(v.High, v.Bounded)},
		further,
		[]string{numberIf(v.At, v.Measure.TakesTime()), numberIf(c.Value, near), numberIf(c.Low, near && v.Bounded), numberIf(c.High, near && v.Bounded)},
		[]string{string(quantity.SideOf(v))},
	)
}

// csvText writes a table. A text that a spreadsheet would take for a formula
// gets an apostrophe before it.
func csvText(rows [][]string) string {
	for _, row := range rows {
		for i, text := range row {
			if _, err := strconv.ParseFloat(text, 64); err != nil && text != "" && strings.ContainsRune("=+-@", rune(text[0])) {
				text = "'" + text
			}
			row[i] = chart.Clean(text)
		}
	}
	var b strings.Builder
	csv.NewWriter(&b).WriteAll(rows)
	return b.String()
}

// number writes x with all its digits.
func number(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }

func numberIf(x float64, is bool) string {
	if !is || !quantity.Finite(x) {
		return ""
	}
	return number(x)
}

// spreadRows lists the figures of distributions; of windows, at their length.
func (r *Report) spreadRows(res *Result) (rows [][]string) {
	add := func(measure, unit, at string, of estimate) {
		e := of.numbers()
		rows = append(rows, []string{res.Name, res.Kind, measure, numberIf(e.Value, true), unit, string(model.Simulated),
			numberIf(e.Low, true), numberIf(e.High, true), number(r.Simulation.Confidence), at, "", "", "", ""})
	}
	addAll := func(name, unit, at string, s *spread) {
		for i, e := range s.statistics() {
			add(name+"_"+statisticNames[i], unit, at, *e)
		}
	}
	for _, w := range res.Spread.Windows {
		at := number(w.Length)
		addAll("window_downtime", "s", at, &w.Downtime)
		addAll("window_outages", "1", at, &w.Outages)
		for _, l := range w.Limits {
			add("window_within "+quantity.Number(l.Downtime)+" s", "1", at, l.Kept)
		}
	}
	if res.Spread.Outage != nil {
		addAll("outage", "s", "", res.Spread.Outage)
	}
	if res.Spread.FirstFailure != nil {
		addAll("first_failure", "s", "", res.Spread.FirstFailure)
	}
	for _, c := range res.Spread.Causes {
		add("outages_begun_by "+c.Name, "1", "", c.Begins)
		add("outages_ended_by "+c.Name, "1", "", c.Ends)
	}
	return rows
}
