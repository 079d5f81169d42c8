package report

import (
	"cmp"
	"math"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/model"
)

// An importance is one importance measure.
type importance struct {
	name    string // the value for --importance
	meaning string // follows the name below the table
	of      func(*model.Importance) float64
}

// importances lists all the measures.
var importances = []importance{
	{"birnbaum", "how much more likely an outage is while the component is down.",
		func(i *model.Importance) float64 { return i.Birnbaum }},
	{"criticality", "the chance that repairing the component ends an outage.",
		func(i *model.Importance) float64 { return i.Criticality }},
	{"fv", "the share of the downtime saved if it never failed (Fussell-Vesely).",
		func(i *model.Importance) float64 { return i.FussellVesely }},
	{"raw", "the factor by which the risk rises while it is down (risk achievement worth).",
		func(i *model.Importance) float64 { return i.RAW }},
	{"rrw", "the factor by which the risk falls if it never fails (risk reduction worth).",
		func(i *model.Importance) float64 { return i.RRW }},
	{"dif", "the chance that it is down during an outage (diagnostic importance).",
		func(i *model.Importance) float64 { return i.DIF }},
	{"outages", "the share of outages that start with its failure.",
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

// importance lists the measures that the user asked for, for each component and its failure modes.
func (v targetView) importance() table {
	if len(v.Columns) == 0 {
		return table{}
	}
	t := table{head: []string{"COMPONENT"}} // without an alignment, so that a wide table is split
	for _, name := range v.Columns {
		t.head = append(t.head, strings.ToUpper(name))
	}
	for _, i := range v.Importance {
		row := []string{chart.Clean(i.Label())}
		if i.Mode {
			row[0] = "  " + chart.Clean(cmp.Or(i.Detail, i.How))
		}
		for _, name := range v.Columns {
			switch x := importanceOf(name).of(&i); {
			case math.IsInf(x, 1):
				row = append(row, "∞")
			case math.IsNaN(x):
				row = append(row, "")
			default:
				row = append(row, v.numberText(x))
			}
		}
		t.rows = append(t.rows, row)
	}
	return t.withCaption("Importance of each component")
}

// importanceLegend defines the measures in the table of importance.
func (v targetView) importanceLegend() table {
	var t table
	if len(v.Importance) > 0 {
		for _, name := range v.Columns {
			t.after = append(t.after, strings.ToUpper(name)+": "+importanceOf(name).meaning)
		}
	}
	return t
}
