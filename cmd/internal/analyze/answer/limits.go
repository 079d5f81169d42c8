package answer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"nines/model"
	"nines/model/analytic"
	"nines/model/bdd"
	"nines/model/markov"
)

// This file holds the limits on the effort of the engines. The solver's work is counted in steps of about a nanosecond,
// and the simulator's in events, such as failures and repairs. Three million events take about a second.

// A Task is the purpose of a calculation. It determines how much effort the calculation may take.
type Task int

const (
	Results           Task = iota // the results and verdicts that a command reports
	Unlimited                     // results that the user wants from the solver, however long that takes
	Unabridged                    // like Unlimited, and without bounds in place of a result that is too large
	ExactOnly                     // like Unabridged, for a user who accepts only exact values
	SummaryVerdicts               // the verdicts beside the results of an evaluation
	StoryVerdicts                 // the same for an output that has no room for their causes and failover times
	Advice                        // the solver's search for fixes
	QuickAdvice                   // the same for a plan that must take about a second
	FirstTry                      // the solver's first try at a model that may turn out to need a simulation
	Trial                         // one of many changed models in a search
	Confirmation                  // a changed model on whose result a goal or a requirement depends
	Comparison                    // another reading of a statement, for a note
	MissionComparison             // the same for a measure over the whole mission
	FirstYear                     // the first year of aging components, for a note
	Hover                         // the results that an editor shows on hover
	Groups                        // the availabilities of the redundant groups in a diagram

	shortVerdicts // the short simulation that follows a FirstTry at verdicts
	gapVerdicts   // see DecideOptions.FillGaps
	rareVerdicts  // the same for an event that no run has seen yet
	sketch        // the first try at a short history
	closeVerdict  // a longer estimate of a downtime that is close to its limit
	closeChange   // the same for a difference between two versions
	crossCheck    // the short simulation that tests the solver's estimates
	fixTrial      // one of the fixes in an explanation, unless it is compared with a baseline
	outageCauses  // the solver's shares of the failures that start outages
	distributions // the distributions in an explanation
	timeToFailure // the time to failure in a summary
	recoveries    // the drills or outages behind a requirement on recovery time
	recoveryRetry // the same, if the requirement is close to its threshold
	recoveryCause // the main cause of long outages
	curve         // one point of a curve over time
	curveEnd      // an approximate point availability, which only shows where its curve can end
	sloWindows    // the missed windows and the pages of all SLOs
	sloRetrial    // the same on request, if that simulation had too few windows
)

// A limit bounds the effort of one calculation. A field that is 0 sets no limit, or leaves the default of the engine.
type limit struct {
	share    float64 // the solver's steps, as a multiple of usualWork
	steps    int64   // the solver's steps, whatever the size of the model
	inexact  int64   // the solver's steps for each part of the work that cannot be exact, and that a simulation can replace
	noRough  bool    // see analytic.Options.NoRoughChains
	renewal  int64   // the solver's steps for each renewal equation that serves only side values
	nodes    int     // of a decision diagram
	states   int     // of a Markov chain
	noBounds bool    // if the solver reaches a limit, do not fall back on upper and lower bounds
	events   int64   // of a simulation
	missions int64   // further events, only for the measures over a period
	windows  int     // of a simulation of SLOs
	until    float64 // a simulation stops once its intervals have this half-width, relative to the value
}

// limits has the limit of each task.
var limits = [...]limit{
	Results:           {share: 1, inexact: inexactWork, noRough: true, renewal: sideWork, until: defaultUntil},
	Unlimited:         {},
	Unabridged:        {noBounds: true},
	ExactOnly:         {noBounds: true},
	SummaryVerdicts:   {share: 0.25, inexact: inexactWork, noRough: true, nodes: 1_000_000},
	StoryVerdicts:     {share: 0.25, inexact: inexactWork, noRough: true, nodes: 1_000_000},
	Advice:            {share: 2},
	QuickAdvice:       {steps: 1_500_000_000},
	FirstTry:          {share: 0.25, inexact: inexactWork, noRough: true},
	Trial:             {share: 0.25, inexact: inexactWork, noRough: true, events: 400_000, until: 0.01},
	Confirmation:      {share: 1, inexact: inexactWork, noRough: true, events: 1_200_000, until: 0.01},
	Comparison:        {steps: 10_000_000, nodes: 50_000, states: 1_000, noBounds: true, events: 100_000},
	MissionComparison: {steps: 200_000_000, nodes: 50_000, noBounds: true},
	FirstYear:         {share: 0.25, noBounds: true, events: firstYearShare / 8, missions: firstYearShare * 7 / 8, until: defaultUntil},
	Hover:             {nodes: 300_000, states: 30_000, noBounds: true},
	Groups:            {share: 0.05, inexact: inexactWork / 10, events: 300_000, until: defaultUntil},

	shortVerdicts: {events: 300_000},
	gapVerdicts:   {events: followUpShare},
	rareVerdicts:  {events: 3 * budget},
	sketch:        {events: 400_000 / shortPerSketch, until: 0.01},
	closeVerdict:  {events: 16_000_000, until: 0.001},
	closeChange:   {events: budget, until: 0.002},
	crossCheck:    {share: 0.1, inexact: inexactWork, nodes: 300_000, noBounds: true, events: 200_000, until: 0.01},
	fixTrial:      {share: 0.05, noBounds: true, events: 1_200_000, until: 0.02},
	outageCauses:  {share: 0.1, inexact: inexactWork, noBounds: true},
	distributions: {events: 1_500_000, until: defaultUntil},
	timeToFailure: {events: budget, until: defaultUntil},
	recoveries:    {events: 1_000_000, until: 0.01},
	recoveryRetry: {events: 6_000_000, until: 0.0005},
	recoveryCause: {share: 0.25, inexact: inexactWork, events: 200_000, until: 0.1},
	curve:         {share: 1, inexact: inexactWork, noBounds: true},
	curveEnd:      {share: 1, inexact: inexactWork, renewal: 1, noBounds: true},
	sloWindows:    {events: windowsShare, windows: 20_000, until: 0.08},
	sloRetrial:    {events: 30_000_000, windows: 1_000},
}

// The ceilings on all tasks while a user types.
var (
	keystroke      = limit{steps: 500_000_000, nodes: 1_000_000, states: 20_000, events: 500_000}
	keystrokeFixes = limit{steps: 500_000_000, nodes: 1_000_000, states: 300} // the model is solved for each fix
	keystrokeTimes = limit{steps: 20_000_000, nodes: 1_000_000, states: 5_000}
)

// defaultUntil is the relative half-width at which a simulation stops before it has spent its events.
const defaultUntil = 0.045

// inexactWork is about the time in which a simulation usually reaches the precision defaultUntil.
const inexactWork = 300_000_000

// usualWork returns the number of steps that the solver may take on sys before the simulator takes over. They take a
// few seconds, and a large model gets more.
func usualWork(sys *model.System) int64 {
	const base, perPart = 3_000_000_000, 2_000_000
	return base + perPart*int64(len(sys.Parts))
}

// Limits are the user's bounds on the size of the solver's calculations. A limit of 0 leaves the default of each task.
type Limits struct {
	MaxNodes  int // of a decision diagram
	MaxStates int // of a Markov chain

	cache *analytic.Cache // the solver's intermediate results; may be nil
}

// NewLimits returns the default limits, with an empty cache. All copies of the result share that cache, so one
// calculation can reuse the intermediate results of another.
func NewLimits() Limits { return Limits{cache: new(analytic.Cache)} }

// WithNewCache returns the same limits with an empty cache of their own.
func (l Limits) WithNewCache() Limits {
	l.cache = l.cache.Fork()
	return l
}

// limit returns the limit of the task of e. It includes the user's limits, and stays below the ceiling of e.
func (e Engines) limit(sys *model.System) limit {
	l := limits[e.task]
	l.steps = lower(cmp.Or(l.steps, int64(l.share*float64(usualWork(sys)))), e.ceiling.steps)
	l.nodes = lower(cmp.Or(e.MaxNodes, l.nodes), e.ceiling.nodes)
	l.states = lower(cmp.Or(e.MaxStates, l.states), e.ceiling.states)
	l.events = lower(l.events, e.ceiling.events)
	return l
}

// lower returns the stricter of two limits, where 0 means no limit.
func lower[T int | int64](a, b T) T {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// Metered returns a context that counts the solver's steps, and a function that returns their number so far.
func Metered(ctx context.Context) (context.Context, func() int64) { return analytic.Metered(ctx) }

// HalfTime returns a context that ends after half of the time that ctx has left. Without a deadline it returns ctx.
func HalfTime(ctx context.Context) (context.Context, context.CancelFunc) {
	end, timed := ctx.Deadline()
	if !timed {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, time.Until(end)/2)
}

// ErrNodes means that a decision diagram has reached the limit on its nodes.
var ErrNodes = bdd.ErrNodes

// IsLimit reports whether err says that the solver or the simulator stopped at a limit on its size, work or time.
func IsLimit(err error) bool {
	causes := []error{bdd.ErrNodes, markov.ErrSize, markov.ErrWork, analytic.ErrDeploys, context.DeadlineExceeded}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

type withoutSolver struct{}

// WithoutSolver returns a context under which the solver declines every target, so that tests can compare all features
// on solved and simulated models. What follows from the structure alone, such as the cut sets, is still found.
func WithoutSolver(ctx context.Context) context.Context {
	return context.WithValue(ctx, withoutSolver{}, true)
}

// maySolve reports whether the solver may calculate results under ctx.
func maySolve(ctx context.Context) bool { return ctx.Value(withoutSolver{}) == nil }
