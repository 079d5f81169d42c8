package pitfall

import (
	"fmt"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/written"
	"nines/dsl"
	"nines/model"
)

// dataPeriodNote returns a note for a requirement on durability or data loss in a model with a long mission. With
// `mission 10y`, for example, reliability refers to ten years, but these two measures still refer to one. It returns
// nil if any requirement on data loss or durability names its period, as in durability(10y).
func (c *misreadingCheck) dataPeriodNote() *model.Diagnostic {
	sys := c.System
	namesPeriod := func(q model.Requirement) bool {
		return q.Measure.OfData() && written.RequirementOf(q.Text).NamesPeriod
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
	summary := fmt.Sprintf("`%s` refers to one year, not to the mission of %s.", q.Measure, quantity.Period(sys.Mission))
	if loss, known := c.lossDuringMission(t); known {
		summary += fmt.Sprintf(" The chance that `%s` loses data during the mission is %s.",
			t.Name, quantity.Number(loss.Value))
	}
	return &model.Diagnostic{
		Code:    "N329",
		Pos:     q.Pos,
		Summary: summary,
		Help: fmt.Sprintf("For the whole mission, write `%s.%s(%s)`.",
			t.Name, q.Measure, quantity.Literal(sys.Mission)),
	}
}

// lossDuringMission returns the chance that t loses data during the whole mission. It reports whether the solver
// quickly found a precise value.
func (c *misreadingCheck) lossDuringMission(t model.Target) (model.Value, bool) {
	q := answer.Question{DataPeriod: c.System.Mission, Measures: []model.Measure{model.DataLoss}}
	results, _, err := c.engines.For(answer.MissionComparison).Solve(c.ctx, editableCopy(c.System, t), q)
	if err != nil || len(results) == 0 {
		return model.Value{}, false
	}
	loss, _ := results[0].Find(model.DataLoss)
	return loss, isPrecise(loss)
}

// missionHoursNote returns a note for a requirement such as reliability(8h) on a service with `hours`. The period
// starts on Monday at 00:00, not when the service opens, and only the service hours in it count. There is no note if
// the period is a week or longer, or if the hours begin on Monday at 00:00.
func (c *misreadingCheck) missionHoursNote() *model.Diagnostic {
	sys := c.System
	i := slices.IndexFunc(sys.Requirements, func(q model.Requirement) bool {
		hours := sys.Targets[q.Target].Hours
		isShort := q.At > 0 && q.At < model.Week // At is the period, as in reliability(8h)
		if q.Measure != model.Reliability || !isShort || hours == nil {
			return false
		}
		return hours.Begin() > 0
	})
	if i < 0 {
		return nil
	}
	q := sys.Requirements[i]
	t := sys.Targets[q.Target]
	return &model.Diagnostic{
		Code: dsl.UntimedPeriod,
		Pos:  q.Pos,
		Summary: fmt.Sprintf("This period of %s starts on Monday at 00:00, not when the `hours` of `%s` begin. "+
			"Outages count for only %s of it.", quantity.Literal(q.At), t.Name, quantity.Duration(t.Hours.Until(q.At))),
		Help: "For a job that must run without an outage for the whole period, remove `hours`.",
	}
}
