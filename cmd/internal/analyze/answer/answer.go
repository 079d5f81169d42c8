// Package answer gives each target (a service or system) the best result that a few seconds allow. In order of
// preference, that is:
//   - an exact result,
//   - an approximation with a narrow range that a short simulation does not contradict, or
//   - a simulated result.
//
// Evaluate does this for the measures of a model, and Explain for the causes of downtime and the fixes. Both ask the
// solver (package analytic) first, and pass what it leaves open to the simulator (package montecarlo). The solver's
// work is counted in steps and the simulator's in events, so an answer is the same on every machine.
package answer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"nines/cmd/internal/words/summary"
	"nines/model"
	"nines/model/analytic"
	"nines/model/bdd"
	"nines/model/markov"
	"nines/montecarlo"
)

// Limits on the effort of an answer.
const (
	baseWork    = 3_000_000_000 // steps of the solver, which take a few seconds
	workPerPart = 2_000_000     // further steps for each component, so that a large model gets more
	maxEvents   = 6_000_000     // failures, repairs and other events in a simulation, which take a few seconds
)

// Goals for the precision of an answer. Both are half-widths of an interval, relative to the value.
const (
	wideHalfWidth = 0.1  // if the solver's bounds are wider than this, the target is simulated
	defaultUntil  = 0.02 // the default for Options.Until
)

// minValueForWidth is a floor for the value in a relative half-width. It makes bounds such as 0 to 1e-15 count as
// narrow.
const minValueForWidth = 1e-12

// Options are the options of the solver, together with those of the simulation that may follow.
type Options struct {
	analytic.Options

	// Until is the wanted half-width of simulated intervals, relative to the value. 0 means 2 %, or as close to that
	// as a few seconds allow.
	Until float64

	// Events limits the simulation. 0 means a few seconds' worth, or as many as Until needs if that is set.
	Events int64

	Seed       uint64
	Simulating func(montecarlo.Progress) // reports the progress of the simulation; may be nil
}

// An Answer holds the results of the targets, and notes on how they were obtained.
type Answer struct {
	Results    []model.Result
	Notes      []model.Diagnostic
	Simulation *montecarlo.Report // nil if nothing was simulated
}

// Seed is the default seed of the random numbers.
const Seed = 1

// Confidence is the confidence level of simulated intervals.
const Confidence = 0.95

// Simulated is the diagnostic code of the note "Results for ... are simulated".
const Simulated = summary.SimulatedCode

// Work returns the number of steps that the solver may take on sys before the simulator takes over.
func Work(sys *model.System) int64 { return baseWork + workPerPart*int64(len(sys.Parts)) }

// Evaluate returns the best available result for each target of sys. A limit of the solver is not an error, because
// the target is then simulated. Other errors of the solver and the simulator are returned.
func Evaluate(ctx context.Context, sys *model.System, opts Options) (*Answer, error) {
	opts.Work = cmp.Or(opts.Work, Work(sys))
	half, cancel := HalfTime(ctx) // The other half is for the simulator.
	defer cancel()
	a := &Answer{}
	var err error
	a.Results, _, err = Calculate(half, sys, opts.Options)
	switch {
	case IsLimit(err) && ctx.Err() == nil:
		// The solver gave up. Start each target with an empty result, for the simulator to fill.
		a.Results = append(a.Results, emptyResults(sys, opts.Targets, err)...)
	case err != nil:
		return nil, err
	}
	simulation := montecarlo.Options{
		At:       opts.At,
		Measures: opts.Measures,
		Until:    cmp.Or(opts.Until, defaultUntil),
		Events:   opts.Events,
		Seed:     cmp.Or(opts.Seed, Seed),
		Progress: opts.Simulating,
	}
	// The main simulation is for the targets whose results are in doubt. Two follow-up simulations may then add missing
	// measures and missing causes of downtime.
	followUp := simulation
	if opts.Until == 0 { // Without a requested precision, limit the events instead. The follow-ups get fewer.
		simulation.Events = cmp.Or(opts.Events, maxEvents)
		followUp.Events = cmp.Or(opts.Events, followUpEvents)
	}
	wantsCauses := opts.Budget
	if err := a.simulateDoubtful(ctx, sys, simulation, wantsCauses); err != nil {
		return nil, err
	}
	if !opts.LongRun { // The caller wants more than the steady state, so simulate the measures that are missing.
		if err := a.completeMeasures(ctx, sys, followUp); err != nil {
			return nil, err
		}
	}
	if wantsCauses {
		if err := a.completeCauses(ctx, sys, followUp); err != nil {
			return nil, err
		}
	}
	// A simulation may give only a bound. For example, if no run saw a failure, it shows only that the reliability is
	// above some number. Estimate such values from the steady state.
	for i := range a.Results {
		estimateFromLongRun(&a.Results[i])
	}
	a.Notes = append(model.AbsenceDiagnostics(a.Results), a.Notes...)
	return a, nil
}

// emptyResults returns a result without values for each selected target, or for all if selected is nil. Each result
// says that the solver stopped at a limit with err.
func emptyResults(sys *model.System, selected []string, err error) []model.Result {
	var results []model.Result
	for _, t := range sys.Targets {
		if selected == nil || slices.Contains(selected, t.Name) {
			results = append(results, model.Result{Target: t, Absent: []model.Absence{limitAbsence(err)}})
		}
	}
	return results
}

// limitAbsence converts err, a limit that stopped the solver, to the reason why a target has no values. The reason is
// model.Stopped for a deadline, and otherwise model.LimitReached. Its list of measures is nil because all are missing.
func limitAbsence(err error) model.Absence {
	if errors.Is(err, context.DeadlineExceeded) {
		return model.Stopped.Absence(nil, "the time limit was reached")
	}
	return model.LimitReached.Absence(nil, err.Error())
}

// HalfTime returns a context that ends after half of the time that ctx has left. Without a deadline it returns ctx.
func HalfTime(ctx context.Context) (context.Context, context.CancelFunc) {
	end, timed := ctx.Deadline()
	if !timed {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, time.Until(end)/2)
}

// hitLimit reports whether the solver reached a limit before it had any value for r.
func hitLimit(r *model.Result) bool {
	return slices.ContainsFunc(r.Absent, func(a model.Absence) bool { return a.Limit })
}

// Unanswered returns the names of the targets for which the solver reached a limit before it had any value.
func Unanswered(results []model.Result) []string {
	var names []string
	for i := range results {
		if hitLimit(&results[i]) {
			names = append(names, results[i].Target.Name)
		}
	}
	return names
}

// isTooImprecise reports whether v is too imprecise to be the answer if a simulation can do better. That is so if v is
// an approximation without bounds, or if the half-width of its interval exceeds 10 % of its value.
func isTooImprecise(v model.Value) bool { return isWiderThan(v, wideHalfWidth) }

// isWiderThan reports whether v is an approximation without bounds, or the half-width of its interval exceeds a share
// of its value. A probability near 1 is measured by its complement.
func isWiderThan(v model.Value, share float64) bool {
	if v.Measure.NearOne() {
		v = v.Not() // 1 - v
	}
	if !v.Bounded {
		return v.Method == model.Approximate
	}
	return v.High-v.Low > 2*share*max(v.Value, minValueForWidth)
}

// Calculate returns the solver's results without simulating. If the solver reaches a limit, Calculate falls back on
// upper and lower bounds for the affected targets. Not every model allows such bounds. If this one does, half of the
// time of ctx is reserved for them.
func Calculate(
	ctx context.Context, sys *model.System, opts analytic.Options,
) ([]model.Result, []model.Diagnostic, error) {
	solveCtx := ctx
	if analytic.HasBounds(sys, opts) {
		half, cancel := HalfTime(ctx)
		defer cancel()
		solveCtx = half
	}
	results, notes, err := analytic.Evaluate(solveCtx, sys, opts)
	// If the whole evaluation hit a limit, all targets get bounds.
	if IsLimit(err) && analytic.HasBounds(sys, opts) {
		results, err = analytic.Bounds(ctx, sys, opts)
		return results, nil, err
	}
	// Otherwise only the targets that hit a limit of their own get bounds.
	results, notes = boundUnanswered(ctx, sys, opts, results, notes)
	return results, notes, err
}

// boundUnanswered replaces, in place, the results of the targets that hit a limit of the solver by bounds. It also
// removes the notes that say that these targets have no answer. If it finds no bounds, it changes nothing.
func boundUnanswered(
	ctx context.Context, sys *model.System, opts analytic.Options, results []model.Result, notes []model.Diagnostic,
) ([]model.Result, []model.Diagnostic) {
	opts.Targets = Unanswered(results)
	if opts.Targets == nil || !analytic.HasBounds(sys, opts) { // Whether bounds apply depends on the targets.
		return results, notes
	}
	bounds, err := analytic.Bounds(ctx, sys, opts)
	if err != nil {
		return results, notes
	}
	for i := range results {
		if b := resultOf(bounds, results[i].Target.Name); b != nil {
			results[i] = *b
		}
	}
	return results, slices.DeleteFunc(notes, func(d model.Diagnostic) bool { return d.Code == analytic.NoAnswer })
}

// IsLimit reports whether err says that the solver or the simulator stopped at a limit on its size, work or time.
func IsLimit(err error) bool {
	limits := []error{bdd.ErrNodes, markov.ErrSize, markov.ErrWork, analytic.ErrDeploys, context.DeadlineExceeded}
	return slices.ContainsFunc(limits, func(limit error) bool { return errors.Is(err, limit) })
}
