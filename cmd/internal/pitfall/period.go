package pitfall

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/quantity"
	"nines/model"
	"nines/model/analytic"
)

// dataPeriodNote returns a note for a requirement on durability or data loss, if the model's mission is clearly longer
// than a year. The mission is the period for which reliability is calculated. These two measures refer to one year
// instead. It returns nil if any requirement on data loss or durability names its period, as in durability(10y).
func (c *misreadingCheck) dataPeriodNote() *model.Diagnostic {
	sys := c.System
	namesPeriod := func(q model.Requirement) bool {
		return q.Measure.OfData() && strings.Contains(q.Text, string(q.Measure)+"(")
	}
	const longMission = mediumFactor * model.Year // a year and a half
	if sys.Mission < longMission || slices.ContainsFunc(sys.Requirements, namesPeriod) {
		return nil
	}
	i := slices.IndexFunc(sys.Requirements, func(q model.Requirement) bool {
		return q.Measure == model.Durability || q.Measure == model.DataLoss
	})
	if i < 0 {
		return nil
	}
	q := &sys.Requirements[i]
	t := sys.Targets[q.Target]
	// Calculate the chance of data loss over the whole mission, in a copy of the model that reports only on t.
	results, _, err := analytic.Evaluate(c.ctx, editableCopy(sys, t), analytic.Options{
		DataPeriod: sys.Mission,
		MaxNodes:   maxNodes,
		Work:       20 * comparisonWork, // a time to failure takes more work than a steady state
		Measures:   []model.Measure{model.DataLoss},
	})
	summary := fmt.Sprintf("`%s` refers to one year, not to the mission of %s.", q.Measure, quantity.Period(sys.Mission))
	if err == nil && len(results) > 0 {
		if loss, _ := results[0].Find(model.DataLoss); isPrecise(loss) {
			summary += fmt.Sprintf(" The chance that `%s` loses data during the mission is %s.",
				t.Name, quantity.Number(loss.Value))
		}
	}
	return &model.Diagnostic{
		Code:    "N329",
		Pos:     q.Pos,
		Summary: summary,
		Help:    fmt.Sprintf("For the whole mission, write `%s.%s(%s)`.", t.Name, q.Measure, literal(sys.Mission)),
	}
}
