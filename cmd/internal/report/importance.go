package report

import (
	"math"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// An importance is one importance measure.
type importance struct {
	name    string // as --importance knows it
	meaning string // below a chart
	of      func(*model.Importance) float64
}

// importances are all of them. To add one, write its row.
var importances = []importance{
	{"birnbaum", "Birnbaum importance: P(down) while it is not as it should be, less P(down) while it is",
		func(i *model.Importance) float64 { return i.Birnbaum }},
	{"criticality", "criticality: probability that it is down and decides, given that the system is down",
		func(i *model.Importance) float64 { return i.Criticality }},
	{"fv", "Fussell-Vesely importance: the share of P(down) that would go if it never failed",
		func(i *model.Importance) float64 { return i.FussellVesely }},
	{"raw", "risk achievement worth: P(down) is so many times as large while it is not as it should be",
		func(i *model.Importance) float64 { return i.RAW }},
	{"rrw", "risk reduction worth: P(down) would be so many times smaller if it never failed",
		func(i *model.Importance) float64 { return i.RRW }},
	{"dif", "diagnostic importance: probability that it is not as it should be, given that the system is down",
		func(i *model.Importance) float64 { return i.DIF }},
	{"outages", "share of the outages that begin with it",
		func(i *model.Importance) float64 { return i.Outages }},
}

// ImportanceMeasures lists the names that Columns may have.
func ImportanceMeasures() []string {
	return lists.Map(importances, func(m importance) string { return m.name })
}

// importanceOf finds a measure of importance by its name.
func importanceOf(name string) *importance {
	return lists.Find(importances, func(m importance) bool { return m.name == name })
}

// importance lists the measures that were asked for.
func (v targetView) importance() table {
	p := table{head: append([]string{""}, lists.Map(v.Columns, strings.ToUpper)...), align: "l" + strings.Repeat("r", len(v.Columns))}
	for _, i := range v.Importance {
		row := []string{chart.Clean(i.String())}
		if i.Mode {
			row[0] = "  " + chart.Clean(i.How)
		}
		for _, c := range v.Columns {
			text := ""
			if x := importanceOf(c).of(&i); math.IsInf(x, 1) {
				text = "∞"
			} else if !math.IsNaN(x) {
				text = quantity.Number(x)
			}
			row = append(row, text)
		}
		p.rows = append(p.rows, row)
	}
	if len(v.Columns) == 0 {
		p.rows = nil
	}
	return p.withCaption("Importance")
}
