package explained

import (
	"math"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// SensitivityTable lists the params whose ranges affect the downtime the most, with the downtime at each end of the
// range. It leaves out effects that are less than the fraction minGain of the largest effect. Without --all, it has at
// most judge.MaxCauses rows. It is empty if no param has a range.
func (v TargetView) SensitivityTable() layout.Block {
	t := layout.Block{Align: "llrr", Head: []string{"PARAM", "RANGE", "IF LOW", "IF HIGH"}}
	// Low and High are the unavailability with one param at each end of its range. The largest effect comes first.
	effect := func(s model.Sensitivity) float64 { return math.Abs(s.High - s.Low) }
	for i, s := range v.Sensitivity {
		enoughRows := i == judge.MaxCauses && !v.Complete
		negligible := effect(s) < minGain*effect(v.Sensitivity[0])
		if enoughRows || negligible {
			break
		}
		row := []string{summary.InputName(s.Param), safe.Text(s.Param.Text), v.downText(s.Low), v.downText(s.High)}
		t.Rows = append(t.Rows, row)
		t.Bars = append(t.Bars, effect(s)/effect(v.Sensitivity[0]))
	}
	amount := "yearly downtime"
	if v.InProbabilities() {
		amount = "probability of failure"
	}
	t.Footnotes = []string{"Each row shows the " + amount + " with one param at the ends of its range."}
	return t.WithInlineCaption("Uncertain inputs")
}
