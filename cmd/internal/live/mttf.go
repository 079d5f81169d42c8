package live

import (
	"context"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/analytic"
)

// Limits on solving the time to failure after every keystroke. They allow a few milliseconds.
const (
	quickStates = 300
	quickWork   = 5_000_000
)

// solveTimeToFailure adds to the shown result the measures of its summary that are not long-run averages, above all the
// time to failure. It reports whether they are final, so that neither higher limits nor a simulation would improve them.
func (e *evaluation) solveTimeToFailure(ctx context.Context, states int, steps int64) (final bool) {
	r := e.shown
	lacking := slices.DeleteFunc(e.timedMeasures(), func(m model.Measure) bool {
		_, known := r.Find(m)
		return known || !r.Target.Defines(m)
	})
	if len(lacking) == 0 {
		return true
	}
	found, _, err := analytic.Evaluate(ctx, e.sys, analytic.Options{
		Targets:   []string{r.Target.Name},
		Measures:  lacking,
		MaxNodes:  maxNodes,
		MaxStates: states,
		Work:      steps,
	})
	if err != nil || len(answer.Unanswered(found)) > 0 {
		r.Absent = append(r.Absent, model.TooManyStates.Absence(lacking))
		return false
	}
	final = true
	for _, m := range lacking {
		if v, known := found[0].Find(m); known {
			r.Values = append(r.Values, v)
			final = final && quantity.FormOf(v) == quantity.Plain
		} else if a := found[0].AbsenceOf(m); a != nil {
			final = final && !a.Open
			if r.AbsenceOf(m) == nil {
				only := *a
				only.Measures = []model.Measure{m}
				r.Absent = append(r.Absent, only)
			}
		}
	}
	return final
}

// timedMeasures lists the measures in the summary of the shown service that depend on the time since the start.
func (e *evaluation) timedMeasures() []model.Measure {
	measures := []model.Measure{model.MTTF}
	if e.sys.StoreOf(e.shown.Target) != nil {
		measures = append(measures, model.DataLoss, model.MTTDL)
	}
	if summary.FactsOf(e.sys, e.shown.Target).Unrepaired {
		return append(measures, model.Reliability, model.IntervalAvailability)
	}
	if e.hasMission() {
		return append(measures, model.Reliability)
	}
	return measures
}

func (e *evaluation) hasMission() bool { return e.sys.Mission != model.Year }

// simulateTimeToFailure simulates the time to failure of the shown service if the solver has no good value. If the
// simulation fails, the summary keeps the solver's value or its reason for having none.
func (e *evaluation) simulateTimeToFailure(ctx context.Context) {
	r := e.shown
	simulated, _ := answer.TimeToFailure(ctx, e.sys, e.results, []string{r.Target.Name}, answer.Seed)
	if v, found := simulated[r.Target.Name]; found {
		r.Values = slices.DeleteFunc(r.Values, func(old model.Value) bool { return old.Measure == model.MTTF })
		r.Values = append(r.Values, v)
	}
}
