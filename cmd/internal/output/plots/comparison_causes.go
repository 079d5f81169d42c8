package plots

import (
	"cmp"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// maxSegments is the number of causes that get a color in a comparison.
const maxSegments = 6

// causeRows matches the causes of the bars, and returns the largest ones and the rest.
func causeRows(bars []comparedBar, names *summary.Names) []summary.CauseRow {
	var explanations []*model.Explanation
	for _, bar := range bars {
		explanations = append(explanations, &model.Explanation{Result: model.Result{Budget: bar.causes}, Down: bar.Total})
	}
	if bars[0].ownNames != nil {
		return rowsByLabel(bars, explanations)
	}
	return names.CompareCauses(explanations, maxSegments)
}

// rowsByLabel is causeRows for unrelated models. Each labels its own causes, and only equal labels share a row.
func rowsByLabel(bars []comparedBar, explanations []*model.Explanation) (rows []summary.CauseRow) {
	own := make([][]summary.CauseRow, len(bars))
	largest := map[string]float64{} // by label
	for i, bar := range bars {
		own[i] = bar.ownNames.CompareCauses(explanations[i:i+1], len(bar.causes))
		for _, r := range own[i] {
			if _, found := largest[r.Label]; !found && r.Rest == 0 {
				rows = append(rows, summary.CauseRow{Label: r.Label, Causes: make([]judge.Cause, len(bars))})
			}
			largest[r.Label] = max(largest[r.Label], r.Causes[0].Share*bar.Total)
		}
	}
	slices.SortStableFunc(rows, func(a, b summary.CauseRow) int { return cmp.Compare(largest[b.Label], largest[a.Label]) })
	rows = rows[:min(len(rows), maxSegments)]

	var rest summary.CauseRow
	for i := range bars {
		var others []model.Cost
		for _, r := range own[i] {
			k := slices.IndexFunc(rows, func(row summary.CauseRow) bool { return row.Label == r.Label })
			if k >= 0 && rows[k].Causes[i].Entries == nil {
				rows[k].Causes[i] = r.Causes[0]
			} else {
				others = append(others, r.Causes[0].Entries...)
			}
		}
		rest.Rest += len(others)
		rest.Causes = append(rest.Causes, judge.Subtotal(others))
	}
	if rest.Rest > 0 {
		rows = append(rows, rest)
	}
	return rows
}
