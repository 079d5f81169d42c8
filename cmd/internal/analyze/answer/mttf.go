package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// widestMTTF is a share of the MTTF. If the solver's bounds are further apart than that, the MTTF is simulated.
const widestMTTF = 0.1

// TimeToFailure simulates the MTTF of the named services and systems. It simulates only those whose MTTF in results is
// missing or has wide bounds, and it returns the values that improve on results, by name. It returns no values if ctx
// ends first. It does not change results.
func (e Engines) TimeToFailure(
	ctx context.Context, sys *model.System, results []model.Result, names []string,
) (map[string]model.Value, error) {
	calculated := map[string]*model.Result{}
	values := map[string]model.Value{}
	q := Question{Measures: []model.Measure{model.MTTF}}
	for i := range results {
		r := &results[i]
		if !slices.Contains(names, r.Target.Name) {
			continue
		}
		// For a solved service with a schedule, programs expect the value in the JSON field simulated_mttf too.
		if v, _ := r.Find(model.MTTF); v.Method == model.Simulated && v.Bounded && !judge.IsSimulated(r) && !sys.Timeless() {
			values[r.Target.Name] = v
		}
		if lacksMTTF(r) {
			calculated[r.Target.Name] = r
			q.Targets = append(q.Targets, r.Target.Name)
		}
	}
	if q.Targets == nil || ctx.Err() != nil {
		return values, nil
	}
	found, err := e.For(timeToFailure).Simulate(ctx, sys, q)
	// Partial means that ctx ended the simulation early.
	if err != nil || found.Partial {
		return nil, err
	}
	for _, r := range found.Results {
		v, known := r.Find(model.MTTF)
		if !known || !v.Bounded || !quantity.Finite(v.Value) {
			continue
		}
		solved, wasSolved := calculated[r.Target.Name].Find(model.MTTF)
		isNarrower := v.High-v.Low < solved.High-solved.Low
		if !wasSolved || isNarrower {
			values[r.Target.Name] = v
		}
	}
	return values, nil
}

// lacksMTTF reports whether the MTTF of r is worth simulating. That is so in two cases:
//   - The MTTF is approximate, and its bounds are more than 10 % of the value apart.
//   - The solver found other values but no MTTF, and a simulation may find one.
func lacksMTTF(r *model.Result) bool {
	if v, known := r.Find(model.MTTF); known {
		return v.Method == model.Approximate && v.Bounded && v.High-v.Low > widestMTTF*v.Value
	}
	absence := r.AbsenceOf(model.MTTF)
	if absence == nil {
		return false
	}
	simulationMayFindIt := absence.Open
	solverFoundOthers := !absence.Limit // Limit means that the solver stopped before it had any value
	return simulationMayFindIt && solverFoundOthers
}
