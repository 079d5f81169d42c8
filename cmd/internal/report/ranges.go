package report

import (
	"fmt"
	"math"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
)

// rangeSummary returns the range of the downtime of each detailed result, if params have ranges.
func (r *Report) rangeSummary() (t table) {
	for _, res := range r.Results {
		if down := res.Measures[model.Downtime]; down.Range != nil && r.detailed(&res) {
			t.after = append(t.after, fmt.Sprintf("%s: %s of downtime per year, likely between %s and %s (90 %% interval, from the ranges of the params)",
				res.label(), quantity.Duration(down.Value), quantity.Duration(down.Range.P5), quantity.Duration(down.Range.P95)))
		}
	}
	return t
}

// sensitivity lists the params whose ranges affect the downtime the most.
func (v targetView) sensitivity() table {
	t := table{align: "llrr", head: []string{"PARAM", "RANGE", "IF LOW", "IF HIGH"}}
	effect := func(s model.Sensitivity) float64 { return math.Abs(s.High - s.Low) }
	for i, s := range v.Sensitivity {
		if i == summary.MaxCauses && !v.Complete || effect(s) < minGain*effect(v.Sensitivity[0]) {
			break
		}
		t.rows = append(t.rows, []string{s.Param.Declared, chart.Clean(s.Param.Text), v.downText(s.Low), v.downText(s.High)})
		t.bars = append(t.bars, effect(s)/effect(v.Sensitivity[0]))
	}
	amount := "yearly downtime"
	if v.inProbabilities() {
		amount = "probability of failure"
	}
	t.after = []string{"Each row shows the " + amount + " with one param at the ends of its range."}
	return t.inline("Uncertain inputs")
}
