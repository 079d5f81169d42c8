package live

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
	"nines/model/analytic"
)

// This file finds the time to failure of the service that `nines watch` shows. A quick attempt follows every
// keystroke, and a full one comes later.

// Limits on solving the time to failure after every keystroke. They allow about 20 ms.
const (
	quickStates = 5000
	quickWork   = 20_000_000
)

// fullEvents limits the simulation of solveFully to about a second, or several in a browser.
const fullEvents = 2_000_000

// solveTimeToFailure adds the time to failure and the other timedMeasures to the shown result, using low solver limits.
// It reports whether the values are final, which means that neither higher limits nor a simulation would improve them.
func (e *evaluation) solveTimeToFailure(ctx context.Context) (final bool) {
	r := e.shown
	// Solve only the measures that apply to the service and have no value yet.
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
		MaxStates: quickStates,
		Work:      quickWork,
	})
	if err != nil || len(answer.Unanswered(found)) > 0 {
		// The solver gave up. Record a reason why the measures have no value.
		r.Absent = append(r.Absent, model.TooManyStates.Absence(lacking))
		return false
	}
	final = true
	for _, m := range lacking {
		isFinal := copyMeasure(r, &found[0], m)
		final = final && isFinal
	}
	return final
}

// copyMeasure copies the value of m from solved to r. If solved has no value, it copies the reason for that instead.
// It reports whether the outcome is final, which means that neither higher limits nor a simulation would improve it.
func copyMeasure(r, solved *model.Result, m model.Measure) (final bool) {
	v, known := solved.Find(m)
	reason := solved.AbsenceOf(m)
	if known {
		r.Values = append(r.Values, v)
		return quantity.FormOf(v) == quantity.Plain // Plain means correct to the digits printed
	}
	if reason == nil {
		return true
	}
	if reason.Reason == model.TooLong {
		// The time seems too long to calculate, but higher limits may still find a finite upper bound.
		return false
	}
	if r.AbsenceOf(m) == nil {
		// The reason may cover several measures. Copy it for m alone.
		only := *reason
		only.Measures = []model.Measure{m}
		r.Absent = append(r.Absent, only)
	}
	simulationMayHelp := reason.Open
	return !simulationMayHelp
}

// timedMeasures lists the measures in the summary of the shown service that depend on the time since the start:
//
//   - the MTTF;
//   - data loss and MTTDL, for a data store;
//   - reliability, if some component is never repaired or the mission time is not a year;
//   - interval availability, if some component is never repaired.
func (e *evaluation) timedMeasures() []model.Measure {
	measures := []model.Measure{model.MTTF}
	if e.sys.StoreOf(e.shown.Target) != nil { // the service is a data store
		measures = append(measures, model.DataLoss, model.MTTDL) // MTTDL is the mean time to data loss
	}
	if len(summary.FactsOf(e.sys, e.shown.Target).Unrepaired) > 0 { // some components are never repaired
		return append(measures, model.Reliability, model.IntervalAvailability)
	}
	if e.hasMission() {
		return append(measures, model.Reliability)
	}
	return measures
}

// hasMission reports whether the model sets a mission time other than the default of a year.
func (e *evaluation) hasMission() bool { return e.sys.Mission != model.Year }

// solveFully evaluates the shown service again, with all its measures and the solver limits of `nines eval`. If that
// fails, the quick result stays, and solveTimeToFailure adds what it can.
func (e *evaluation) solveFully(ctx context.Context) {
	// Budget asks for the causes of downtime.
	options := analytic.Options{Targets: []string{e.shown.Target.Name}, MaxNodes: maxNodes, Budget: true}
	found, err := answer.Evaluate(ctx, e.sys, answer.Options{Options: options, Events: fullEvents})
	if err != nil || len(answer.Unanswered(found.Results)) > 0 {
		e.solveTimeToFailure(ctx)
		return
	}
	*e.shown = found.Results[0]
	// The note that the quick result was simulated no longer applies.
	e.notes = slices.DeleteFunc(e.notes, func(d model.Diagnostic) bool { return d.Code == summary.SimulatedCode })
	for _, d := range found.Notes {
		if d.Severity == model.Note {
			e.notes = append(e.notes, d)
		}
	}
}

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
