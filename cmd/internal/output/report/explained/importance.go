package explained

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// An importance is one importance measure: a way to rank components by their effect on the downtime.
type importance struct {
	name    string // the value for --importance
	meaning string // follows the name below the table
	valueIn func(*model.Importance) float64
}

// importances lists all the measures.
var importances = []importance{{
	name:    "birnbaum",
	meaning: "how much more likely an outage is while the component is down.",
	valueIn: func(i *model.Importance) float64 { return i.Birnbaum },
}, {
	name:    "criticality",
	meaning: "the chance that repairing the component ends an outage.",
	valueIn: func(i *model.Importance) float64 { return i.Criticality },
}, {
	name:    "fv",
	meaning: "the share of the downtime saved if it never failed (Fussell-Vesely).",
	valueIn: func(i *model.Importance) float64 { return i.FussellVesely },
}, {
	name:    "raw",
	meaning: "the factor by which the risk rises while it is down (risk achievement worth).",
	valueIn: func(i *model.Importance) float64 { return i.RAW },
}, {
	name:    "rrw",
	meaning: "the factor by which the risk falls if it never fails (risk reduction worth).",
	valueIn: func(i *model.Importance) float64 { return i.RRW },
}, {
	name:    "dif",
	meaning: "the chance that it is down during an outage (diagnostic importance).",
	valueIn: func(i *model.Importance) float64 { return i.DIF },
}, {
	name:    "outages",
	meaning: "the share of outages that start with its failure.",
	valueIn: func(i *model.Importance) float64 { return i.Outages },
}}

// ImportanceMeasures returns the names that --importance accepts.
func ImportanceMeasures() []string {
	var names []string
	for _, m := range importances {
		names = append(names, m.name)
	}
	return names
}

// ImportanceValue returns the function that reads one of the ImportanceMeasures.
func ImportanceValue(name string) func(*model.Importance) float64 { return importanceOf(name).valueIn }

// importanceOf returns the importance measure with the given name, or nil if there is none.
func importanceOf(name string) *importance {
	for i := range importances {
		if importances[i].name == name {
			return &importances[i]
		}
	}
	return nil
}

// intervalText formats the simulated value of m in i with its confidence interval. It writes only the upper bound if
// the value may be 0, and only the lower bound if it may be infinite. It returns "" if the value is unknown.
func (m *importance) intervalText(i *model.Importance) string {
	x, low, high := m.valueIn(i), m.valueIn(i.Low), m.valueIn(i.High)
	switch {
	case math.IsNaN(x) || !quantity.Finite(low):
		return ""
	case math.IsInf(high, 1):
		return "> " + quantity.Significant(low, 2)
	case low <= 0 && high >= 0:
		return "< " + quantity.Significant(high, 2)
	}
	return quantity.Interval(x, low, high)
}

// sorted returns the components in list by their value of m, the largest first. Their failure modes stay below them.
func (m *importance) sorted(list []model.Importance) []model.Importance {
	var components [][]model.Importance
	for _, i := range list {
		if !i.Mode || components == nil {
			components = append(components, nil)
		}
		components[len(components)-1] = append(components[len(components)-1], i)
	}
	// Single precision keeps rounding errors from reordering equal components.
	slices.SortStableFunc(components, func(a, b []model.Importance) int {
		return cmp.Compare(float32(m.valueIn(&b[0])), float32(m.valueIn(&a[0])))
	})
	return slices.Concat(components...)
}

// simulatedImportance says how the values were found if they have intervals.
const simulatedImportance = "simulated, with 95 % confidence intervals"

// importance returns a table of the importance measures that the user asked for, such as Birnbaum importance. It has a
// row for each component and its failure modes. It is empty if the user asked for no measure.
func (v TargetView) importance() layout.Block {
	measureNames := v.Columns
	if len(measureNames) == 0 {
		return layout.Block{}
	}
	if v.hasOnlyShares() && !slices.Contains(measureNames, "outages") {
		measureNames = append(slices.Clone(measureNames), "outages")
	}
	t := layout.Block{Head: []string{"COMPONENT"}} // without an alignment, so that a wide table is split
	for _, name := range measureNames {
		t.Head = append(t.Head, strings.ToUpper(name))
	}
	for _, i := range importanceOf(measureNames[0]).sorted(v.Importance) {
		row := []string{v.EventLabel(i.Event)}
		if i.Mode { // a failure mode is indented below its component
			row[0] = "  " + safe.Text(cmp.Or(i.Detail, i.How)) // the description of the mode, or else its identifier
		}
		for _, name := range measureNames {
			switch x := importanceOf(name).valueIn(&i); {
			case i.Low != nil:
				row = append(row, importanceOf(name).intervalText(&i))
			case math.IsInf(x, 1):
				row = append(row, "∞")
			case math.IsNaN(x):
				row = append(row, "")
			default:
				row = append(row, v.numberText(x))
			}
		}
		t.Rows = append(t.Rows, row)
	}
	if len(v.Importance) > 0 && v.Importance[0].Low != nil {
		return t.WithCaption("Importance of each component (" + simulatedImportance + ")")
	}
	return t.WithCaption("Importance of each component")
}

// hasOnlyShares reports whether the importance measures are the shares of the first outages; see ViewOf.
func (v TargetView) hasOnlyShares() bool {
	return len(v.Importance) > 0 && summary.DescribesOnlyTheEnd(v.System, v.Explanation)
}

// importanceLegend returns a block with one line for each importance measure that the user asked for, which says what
// the measure means. The block is empty if the service has no importance values.
func (v TargetView) importanceLegend() layout.Block {
	var t layout.Block
	if len(v.Importance) > 0 {
		for _, name := range v.Columns {
			t.Footnotes = append(t.Footnotes, strings.ToUpper(name)+": "+importanceOf(name).meaning)
		}
		if v.hasOnlyShares() && len(v.Columns) > 0 {
			t.Footnotes = append(t.Footnotes, "Only OUTAGES has values, because the service ends up down for good.")
		} else if v.Importance[0].Low != nil && len(v.Columns) > 0 {
			t.Footnotes = append(t.Footnotes, "A component counts only while it is down. "+
				"The causes of downtime also charge it for a failover that outlasts its repair.")
		}
	}
	return t
}
