package analyze

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
	"nines/model"
)

// DecideOptions control how requirements are decided. The zero value works.
type DecideOptions struct {
	Quick       bool    // do not simulate requirements or look for fixes; some requirements may stay undecided
	NoFixes     bool    // do not look for fixes
	OneFix      bool    // for a limit on the downtime, look for a plan only if no single change helps
	SimulateAll bool    // simulate even the requirements that the solver can decide
	Confidence  float64 // the confidence level of simulated verdicts; 0 means DefaultConfidence

	// Advised, if not nil, names the targets whose missed requirements get a fix.
	Advised []string

	// Time limits all of the work, including the search for fixes. If it is 0, each step does a fixed amount of work.
	Time time.Duration

	// Before is the previous version of the model, or nil. Fixes for what has changed since then are preferred.
	Before *model.System

	allowance *answer.Allowance // see answer.DecideOptions

	byChance    bool // the chances of meeting the requirements will replace the verdicts
	roughValues bool // see answer.DecideOptions
	announce    bool // pass the verdicts to the observer before looking for fixes
}

// DefaultConfidence is the default confidence level of simulated verdicts.
const DefaultConfidence = answer.DefaultConfidence

// A Decision holds the verdicts on the requirements of a model, with fixes for those that are missed.
type Decision struct {
	Verdicts   []model.Verdict // in the order of the file
	Results    []model.Result  // what the solver calculated for the verdicts
	Simulation *Simulation     // nil if no requirement was simulated
	Partial    bool            // the user interrupted the work

	cautions []model.Diagnostic // the simulator's notes on the requirements that it left undecided

	// Invalid is set if the solver found that the model cannot be evaluated. The other fields are empty then.
	Invalid *model.Diagnostic
}

// Decide decides the requirements on the selected targets. It starts from the results that it has calculated
// already, and looks for fixes for the requirements that are missed.
//
// If the solver finds the model invalid, that is reported in Decision.Invalid and is not an error.
func (a *Analyzer) Decide(ctx context.Context, opts DecideOptions) (*Decision, error) {
	opts.announce = !opts.byChance
	return a.decide(ctx, a.Requirements(), opts)
}

// decide is Decide for the given requirements.
func (a *Analyzer) decide(ctx context.Context, requirements []*model.Requirement, opts DecideOptions) (*Decision, error) {
	a.Progress().Begin("checking")
	opts.Confidence = cmp.Or(opts.Confidence, DefaultConfidence)
	ctx, cancel, timeout := a.withinTime(ctx, opts.Time)
	defer cancel()
	how := answer.DecideOptions{
		Confidence:  opts.Confidence,
		SimulateAll: opts.SimulateAll,
		RoughValues: opts.roughValues,
		Allowance:   opts.allowance,
		Timeout:     timeout,
		Simulating: func() func(SimulationProgress) {
			return a.Progress().BeginSimulation(noPrecisionGoal, opts.Time)
		},
	}
	if opts.Quick || a.Typing {
		how.Effort = answer.Quick
	}
	if !opts.SimulateAll {
		how.Known = a.mergedResults()
		how.Evaluated = true
		how.Evaluate = func(ctx context.Context, names []string) (*answer.Answer, error) {
			progress := a.lazySimulationProgress(noPrecisionGoal)
			return a.unqualifiedResults(ctx, Question{Targets: names, LongRun: true, Causes: !opts.NoFixes, Simulating: progress})
		}
	}
	if end, _ := ctx.Deadline(); opts.Time > 0 {
		how.Until = end.Add(-time.Until(end) / 5) // leaves a fifth of the time for the fixes
	}
	found, err := a.engines().Decide(ctx, a.System, requirements, how)
	if found == nil { // The model has a dependency cycle without a stable state, which err describes.
		return &Decision{Invalid: &model.Diagnostic{
			Summary: "The model cannot be evaluated: " + err.Error() + ".",
			Help:    failure.UnsettledHint,
			Pos:     model.Pos{File: a.Name()},
		}}, nil
	}
	if err != nil {
		return nil, err
	}
	d := &Decision{Verdicts: found.Verdicts, Results: found.Results}
	if found.Simulation != nil {
		d.Simulation = a.DescribeSimulation(ctx, found.Simulation, opts.Confidence)
		d.Simulation.History = found.History
		if slices.ContainsFunc(found.Verdicts, func(v model.Verdict) bool { return v.Status == model.Undecided }) {
			d.cautions = found.Simulation.Diagnostics
		}
	}
	a.rememberLives(found.Lives)
	a.shareDowntimes(d.Verdicts)
	if opts.announce {
		settled := slices.Clone(d.Verdicts) // A doubt may still turn a verdict into "undecided".
		a.release(outputs{results: slices.Clone(d.Results), verdicts: settled})
		a.Progress().Decided(a.System, settled)
	}
	var verdicts []*model.Verdict
	for i := range d.Verdicts {
		verdicts = append(verdicts, &d.Verdicts[i])
	}
	a.addRemedies(ctx, verdicts, opts)
	a.release(outputs{results: d.Results, verdicts: d.Verdicts})
	if !opts.Quick && !opts.NoFixes && !opts.byChance {
		a.RemarkOnAssumedTimes(ctx, d.Verdicts)
	}
	d.Partial = errors.Is(ctx.Err(), context.Canceled)
	return d, nil
}

// isAboutLife reports whether q is judged by the life of a service that ends up down for good. Only verdicts can then
// rate a fix, because each fix seems to be enough in the steady state.
func (a *Analyzer) isAboutLife(ctx context.Context, q *model.Requirement) bool {
	return judge.HasUnrepaired(a.System) && a.engines().IsAboutLife(ctx, a.System, q, a.knownResults())
}

// withinTime returns a context that ends after limit, unless limit is 0 or ctx ends earlier. timeout is the limit that
// applies, for messages.
func (a *Analyzer) withinTime(
	ctx context.Context, limit time.Duration,
) (_ context.Context, _ context.CancelFunc, timeout string) {
	if limit == 0 {
		return ctx, func() {}, a.Timeout
	}
	timeout = limit.String()
	if end, timed := ctx.Deadline(); timed && time.Until(end) < limit {
		timeout = a.Timeout
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	return ctx, cancel, timeout
}

// CheckOptions control Check. The zero value works.
type CheckOptions struct {
	DecideOptions

	// Sure, if above 0, is a probability. A requirement then passes only if the chance of meeting it, given the ranges
	// of the params, is at least Sure.
	Sure float64
}

// A Check is the outcome of checking one model.
type Check struct {
	Decision
	Diagnostics []model.Diagnostic // from loading the model and from checking it
	HasErrors   bool               // the model could not be checked, and Diagnostics say why
	BySure      bool               // CheckOptions.Sure was used to decide which requirements pass
}

// CheckDiagnostics returns the diagnostics of a model, and whether they include an error that prevents a check. Unlike
// other operations, a check treats an invalid requirement as an error. m.System may be nil.
func CheckDiagnostics(m *compiled.Model) (diagnostics []model.Diagnostic, hasErrors bool) {
	diagnostics = slices.Clone(m.Diagnostics)
	for i, d := range diagnostics {
		diagnostics[i].Minor = d.Minor && d.Code != dsl.Copies // a check always lists what copies share
	}
	hasErrors = compiled.PromoteErrors(diagnostics) || m.System == nil
	return diagnostics, hasErrors
}

// Check calculates what `nines check` shows for one model: the verdicts and fixes of Decide, and notes on likely
// modeling errors.
//
// If params have ranges, Check also calculates the chance that each requirement is met. For a model that is slow to
// sample, it does so only if opts.Sure is set.
//
// Unlike the other methods, Check accepts a model with errors. The result then has HasErrors set and no verdicts.
func (a *Analyzer) Check(ctx context.Context, opts CheckOptions) (*Check, error) {
	c := &Check{}
	c.Diagnostics, c.HasErrors = CheckDiagnostics(a.Model)
	if c.HasErrors {
		return c, nil
	}
	opts.roughValues = true
	opts.byChance = opts.Sure > 0 && a.HasRanges()
	rest, cancel, _ := a.withinTime(ctx, opts.Time) // for the steps after the verdicts
	defer cancel()
	decision, err := a.Decide(ctx, opts.DecideOptions)
	if err != nil {
		return nil, err
	}
	c.Decision = *decision
	if c.Invalid != nil {
		c.HasErrors = true
		c.Diagnostics = append(c.Diagnostics, *c.Invalid)
	}
	// Add notes on statements that may not mean what their author intended.
	notes := a.Misreadings(rest, nil)
	c.Diagnostics = WithoutRestated(c.Diagnostics, notes)
	notes = append(notes, a.addChances(rest, c.Verdicts, opts.Sure)...)
	a.release(outputs{verdicts: c.Verdicts}) // the chances may have changed them
	if c.Invalid == nil {
		c.Verdicts = a.withImplied(rest, c.Verdicts, opts.DecideOptions)
	}
	c.Diagnostics = slices.Concat(c.Diagnostics, notes, c.cautions)
	c.BySure = opts.byChance
	return c, nil
}

// comparesMeasure reports whether the requirement of v compares a measure with a threshold. That is true of every
// requirement except `survives` without a time limit.
func comparesMeasure(v model.Verdict) bool { return v.Requirement.Measure != "" }
