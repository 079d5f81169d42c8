package explained

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/model"
)

// splitCauses is like judge.SplitStandIns, but splits only a yearly downtime.
func (v TargetView) splitCauses() (design, standIns []model.Cost) {
	if v.InProbabilities() || v.focused != nil {
		return v.Budget, nil
	}
	return judge.SplitStandIns(v.Budget)
}

// OutsideServices returns the table of the outside services that were not measured.
func (v TargetView) OutsideServices() layout.Block {
	_, standIns := v.splitCauses()
	return v.StandInTable(v.Names().StandIns(standIns, v.Each), v.totalDowntime())
}

// rankedCauses returns the table of dividedCauses without the rows of OutsideServices, and with a subtotal.
func (v TargetView) rankedCauses() layout.Block {
	design, standIns := v.splitCauses()
	if standIns == nil {
		return v.dividedCauses()
	}
	if design == nil {
		return v.singlePointTable()
	}
	ranked := *v.Explanation
	ranked.Budget = design
	v.Explanation = &ranked
	t := v.dividedCauses()
	t.Caption[0] += report.InDesign
	if len(t.Rows) == 1 {
		return t
	}
	rows, rest := judge.Causes(design, v.Each)
	amounts := summary.Tabulate(append([]judge.Cause{judge.Subtotal(design), rest}, rows...), v.totalDowntime())
	row := make([]string, len(t.Head))
	row[0] = report.SubtotalLabel
	if i := slices.Index(t.Head, v.downHead()); i >= 0 {
		row[i] = amounts.Amounts[0]
	}
	if i := slices.Index(t.Head, "SHARE"); i >= 0 {
		row[i] = amounts.Shares[0]
	}
	t.Rows = append(t.Rows, row)
	t.Bars = append(t.Bars, 0)
	return t
}
