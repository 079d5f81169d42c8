package answer

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// Effort limits the simulations behind an explanation. Its zero value allows a few seconds.
type Effort struct {
	Events       int64 // for the downtime and its causes
	EventsPerFix int64
	Fixes        int // the number of fixes that are simulated for each service
}

// withDefaults returns a copy of e in which each limit of 0 is replaced by its default.
func (e Effort) withDefaults() Effort {
	return Effort{
		Events:       cmp.Or(e.Events, explainEvents),
		EventsPerFix: cmp.Or(e.EventsPerFix, eventsPerFix),
		Fixes:        cmp.Or(e.Fixes, maxSimulatedFixes),
	}
}

// explainEvents limits the simulation of an explanation, without its fixes, to about a second.
const explainEvents = 4_000_000

// Explain returns the causes of downtime, the cut sets and the fixes of the targets, and notes about them. A cut set
// is a set of failures that together take a target down.
//
// It asks the solver first. Whatever the solver leaves open comes from other sources: the downtime and its causes are
// simulated, the cut sets follow from the structure, and the most promising fixes are simulated. The report describes
// the simulation of the downtime, and is nil if there was none.
//
// If ctx ends early, Explain returns what it has found, and fails only if it has found nothing. A limit of the solver
// is not an error. Other errors of the solver and the simulator are returned.
func Explain(
	ctx context.Context, sys *model.System, opts analytic.ExplainOptions,
) ([]model.Explanation, []model.Diagnostic, *montecarlo.Report, error) {
	opts.Work = cmp.Or(opts.Work, explainWork(sys))
	half, cancel := HalfTime(ctx) // leaves the other half of the time for simulation
	defer cancel()
	list, notes, err := analytic.Explain(half, sys, opts)
	failed := err != nil && !IsLimit(err)
	endedEmpty := ctx.Err() != nil && list == nil
	if failed || endedEmpty {
		return nil, nil, nil, cmp.Or(err, ctx.Err())
	}
	wantsFixes := opts.Advise && opts.Text != nil // a fix edits Text, the source of the model
	var unresolved []string                       // the targets that need a simulation
	for _, name := range targetNames(sys, opts.Targets) {
		if x := explanationOf(list, name); x == nil || needsSimulation(sys, x, wantsFixes) {
			unresolved = append(unresolved, name)
		}
	}
	var found *montecarlo.Report
	if unresolved != nil && ctx.Err() == nil {
		windows := []float64{model.Year} // asks for the distribution of the downtime per year
		list, found, err = addSimulated(ctx, sys, list, unresolved, opts, explainEvents, windows)
		if err != nil {
			return nil, nil, nil, err
		}
		preferCalculated(ctx, sys, list, unresolved, opts.Options)
		notes = simulationNotes(notes, list, found)
	}
	for i := range list {
		CompleteFixes(ctx, sys, &list[i], opts, Effort{})
	}
	return list, notes, found, nil
}

// explainWork returns the number of steps that the solver may spend on explaining sys. If no components interact, the
// usual limit is doubled. The solver rarely fails on such a model, and can spend the extra steps on evaluating fixes.
func explainWork(sys *model.System) int64 {
	if model.Couplings(sys, sys.Targets) == nil {
		return 2 * Work(sys)
	}
	return Work(sys)
}

// SimulatedExplanation explains one target without trying the solver. Use it for a model that is known to be too
// complex. The explanation has no time to failure.
func SimulatedExplanation(
	ctx context.Context, sys *model.System, target string, opts analytic.ExplainOptions, effort Effort,
) (model.Explanation, error) {
	opts.Measures = []model.Measure{model.Unavailability}
	var (
		noExplanations []model.Explanation
		noWindows      []float64
	)
	events := effort.withDefaults().Events
	list, _, err := addSimulated(ctx, sys, noExplanations, []string{target}, opts, events, noWindows)
	if err != nil {
		return model.Explanation{}, err
	}
	CompleteFixes(ctx, sys, &list[0], opts, effort)
	return list[0], nil
}

// Outlines explains targets whose results are known already, without any simulation. It tries the solver first. If
// the solver cannot explain a target, Outlines combines the known result with [analytic.Outline], which lists the cut
// sets and the possible fixes. If such a target is not in results either, it is left out.
func Outlines(
	ctx context.Context, sys *model.System, opts analytic.ExplainOptions, results []model.Result,
) ([]model.Explanation, error) {
	opts.Work = cmp.Or(opts.Work, Work(sys))
	// Try the solver on all targets except those whose known result had to be simulated.
	var solvable []string
	names := targetNames(sys, opts.Targets)
	for _, name := range names {
		if r := resultOf(results, name); r == nil || !isSimulated(r) {
			solvable = append(solvable, name)
		}
	}
	var list []model.Explanation
	if solvable != nil {
		solver := opts
		solver.Targets = solvable
		var err error
		list, _, err = analytic.Explain(ctx, sys, solver)
		if err != nil && !IsLimit(err) {
			return nil, err
		}
	}
	var unexplained []string
	for _, name := range names {
		if explanationOf(list, name) == nil && resultOf(results, name) != nil {
			unexplained = append(unexplained, name)
		}
	}
	opts.Targets = unexplained
	if opts.Targets == nil {
		return list, nil
	}
	outlines, err := analytic.Outline(ctx, sys, opts)
	if err != nil && !IsLimit(err) {
		return nil, err
	}
	for _, x := range outlines {
		setResult(&x, *resultOf(results, x.Target.Name))
		list = append(list, x)
	}
	return list, nil
}

// targetNames returns the names of the selected targets in the order of the model, or of all if selected is nil.
func targetNames(sys *model.System, selected []string) []string {
	var names []string
	for _, t := range sys.Targets {
		if selected == nil || slices.Contains(selected, t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

// explanationOf returns the explanation of the named target, or nil if the list has none.
func explanationOf(list []model.Explanation, name string) *model.Explanation {
	for i := range list {
		if list[i].Target.Name == name {
			return &list[i]
		}
	}
	return nil
}

// resultOf returns the result of the named target, or nil if the list has none.
func resultOf(list []model.Result, name string) *model.Result {
	for i := range list {
		if list[i].Target.Name == name {
			return &list[i]
		}
	}
	return nil
}

// isSimulated reports whether the downtime of r comes from a simulation.
func isSimulated(r *model.Result) bool {
	down, _ := r.Find(model.Unavailability)
	return down.Method == model.Simulated
}

// needsSimulation reports whether a simulation must complete the solver's explanation x. There are three reasons:
//
//   - x lacks the downtime or its causes.
//   - x has only wide bounds for the downtime.
//   - The downtime of x has an unknown error, so a simulated fix cannot be compared with it. This matters only if
//     wantsFixes is set and some fixes must be simulated.
//
// It reports false unless x is about the steady state of a target that is always repaired.
func needsSimulation(sys *model.System, x *model.Explanation, wantsFixes bool) bool {
	isMission := x.At > 0
	if isMission || !isRepaired(sys, x.Target) {
		return false
	}
	down, _ := x.Find(model.Unavailability)
	hasUnevaluatedFixes := x.Open != nil
	mustSimulateFixes := wantsFixes && (hasUnevaluatedFixes || countHelpful(x) < wantedFixes)
	hasUnknownError := Unranged(down)
	if mustSimulateFixes && hasUnknownError {
		return true
	}
	hasWideBounds := down.Bounded && isTooImprecise(down)
	return math.IsNaN(x.Down) || hasWideBounds || lacksCauses(sys, &x.Result)
}

// setResult stores r in x.Result, and its unavailability in x.Down. x.Down is NaN if r has no unavailability.
func setResult(x *model.Explanation, r model.Result) {
	x.Result = r
	x.Down = math.NaN()
	if down, known := r.Find(model.Unavailability); known {
		x.Down = down.Value
	}
}

// addSimulated simulates the named targets for at most the given number of events, and adds their explanations to list,
// which may be nil. It returns the updated list and the simulator's report. windows is passed on to the simulator, as
// [montecarlo.Options.Windows].
//
// An explanation that is already in list keeps its cut sets. If the simulated downtime is more reliable, it replaces
// the result, and the fixes have to be evaluated again. Otherwise the simulation only supplies missing causes.
func addSimulated(ctx context.Context, sys *model.System, list []model.Explanation, names []string,
	opts analytic.ExplainOptions, events int64, windows []float64) ([]model.Explanation, *montecarlo.Report, error) {
	opts.Targets = names
	outlines, err := analytic.Outline(ctx, sys, opts)
	if err != nil {
		return nil, nil, err
	}
	found, err := montecarlo.Simulate(ctx, sys, montecarlo.Options{
		Targets:  names,
		Causes:   targetsForCauses(sys, names),
		Measures: opts.Measures,
		Until:    defaultUntil,
		Events:   events,
		Seed:     Seed,
		Windows:  windows,
		At:       opts.At,
	})
	if err != nil {
		return nil, nil, err
	}
	for _, outline := range outlines {
		simulated := resultOf(found.Results, outline.Target.Name)
		x := explanationOf(list, outline.Target.Name)
		if x == nil {
			setResult(&outline, *simulated)
			list = append(list, outline)
			continue
		}
		if len(simulated.Values) == 0 { // ctx ended before the first run
			continue
		}
		switch {
		case math.IsNaN(x.Down) || isBetter(simulated, &x.Result):
			setResult(x, *simulated)
			// The savings of the fixes referred to the old downtime, so start again with unevaluated fixes.
			x.Improvements = nil
			x.Softenings = nil
			x.Open = outline.Open // the fixes that remain to be evaluated, which is now all of them
			x.Untried = 0         // the most that the skipped fixes could save
		case x.Budget == nil: // x has no causes of downtime
			takeCauses(&x.Result, simulated)
		}
	}
	return list, found, nil
}

// preferCalculated replaces simulated values and causes in list with exact ones, where the solver finds them. It tries
// only those of the named targets that depend on the time of the week or count only long outages. The solver cannot
// give a full explanation of such a target, but it can often calculate its downtime and causes.
func preferCalculated(
	ctx context.Context, sys *model.System, list []model.Explanation, names []string, opts analytic.Options,
) {
	variesOverWeek := len(sys.Changes()) > 1
	opts.Targets = nil
	for _, name := range names {
		hasTimeRules := !explanationOf(list, name).Target.Timeless() // service hours, traffic or a minimum outage
		if variesOverWeek || hasTimeRules {
			opts.Targets = append(opts.Targets, name)
		}
	}
	if opts.Targets == nil {
		return
	}
	half, cancel := HalfTime(ctx)
	defer cancel()
	opts.Budget = true  // asks for the causes of downtime
	opts.LongRun = true // asks only for steady-state measures
	opts.Work = Work(sys)
	results, _, err := analytic.Evaluate(half, sys, opts)
	if err != nil { // The simulated values stay.
		return
	}
	for i := range results {
		calculated := &results[i]
		if calculated.Budget == nil || !isExact(calculated) {
			continue
		}
		x := explanationOf(list, calculated.Target.Name)
		r := x.Result
		r.Budget = calculated.Budget
		r.Values = slices.Clone(r.Values)
		for k, v := range r.Values {
			if better, known := calculated.Find(v.Measure); known {
				r.Values[k] = better
			}
		}
		setResult(x, r)
	}
}

// isBetter reports whether the simulated downtime should replace the calculated one. It should if the calculated value
// has an unknown error, or is inexact with wider bounds than the simulation.
func isBetter(simulated, calculated *model.Result) bool {
	down, _ := calculated.Find(model.Unavailability)
	if Unranged(down) {
		return true
	}
	return down.Method != model.Exact && simulationIsNarrower(simulated, calculated, model.Unavailability)
}

// isExact reports whether the downtime of r is exact.
func isExact(r *model.Result) bool {
	down, _ := r.Find(model.Unavailability)
	return down.Method == model.Exact
}

// simulationNotes returns the solver's notes without those that the simulation has made obsolete. If any explanation in
// list is simulated, it adds the warnings from report, and a note that names the simulated targets.
func simulationNotes(notes []model.Diagnostic, list []model.Explanation, report *montecarlo.Report) []model.Diagnostic {
	var names []string
	isSimulatedAt := map[model.Pos]bool{} // by the position of the target
	for i := range list {
		if x := &list[i]; isSimulated(&x.Result) {
			names = append(names, x.Target.Name)
			isSimulatedAt[x.Target.Pos] = true
		}
	}
	notes = slices.DeleteFunc(notes, func(d model.Diagnostic) bool {
		saysNoResult := d.Code == analytic.NoAnswer
		// The solver cannot explain a target with aging components. That no longer matters once it is simulated.
		obsoleteAgingNote := d.Code == model.Aging.Code() && isSimulatedAt[d.Pos]
		return saysNoResult || obsoleteAgingNote
	})
	if names == nil {
		return notes
	}
	for _, d := range report.Diagnostics {
		if d.Code == montecarlo.CautionCode {
			notes = append(notes, d)
		}
	}
	return append(notes, model.Diagnostic{
		Severity: model.Note,
		Code:     Simulated,
		Summary: fmt.Sprintf("The downtime of %s, its causes and the fixes are simulated: %s.",
			model.JoinNames(names), tooComplex),
		Help: "`nines explain --all` shows the confidence interval of each cause.",
	})
}
