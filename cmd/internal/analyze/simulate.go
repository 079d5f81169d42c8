package analyze

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/model"
	"nines/montecarlo"
)

// SimulateOptions are the options of the simulator. They are independent of Analyzer.Options.
type SimulateOptions = montecarlo.Options

// A SimulationMethod is a way to simulate the steady state.
type SimulationMethod = montecarlo.Method

// RareEvents is the method that forces failures.
const RareEvents = montecarlo.Rare

// SimulationMethods returns the names of the simulation methods: automatic choice, plain Monte Carlo, and rare-event
// simulation. The first is the default.
func SimulationMethods() []string {
	return []string{string(montecarlo.Auto), string(montecarlo.Plain), string(montecarlo.Rare)}
}

// ErrRare means that the method for rare events was requested but does not apply to the model.
var ErrRare = montecarlo.ErrRare

// A Simulation describes the runs behind simulated values.
type Simulation struct {
	Seed       uint64
	Runs       int
	Events     int64
	History    float64 // see answer.Decision
	Confidence float64 // the confidence level of the intervals
	Partial    bool    // the user interrupted the simulation
	Unfinished string  // why it stopped early without an interruption, such as a timeout; otherwise ""
}

// DescribeSimulation summarizes a simulation that ran in ctx. If it stopped early, the summary distinguishes an
// interruption from a timeout.
func (o Options) DescribeSimulation(ctx context.Context, found *montecarlo.Report, confidence float64) *Simulation {
	s := &Simulation{Seed: o.Seed, Runs: found.Runs, Events: found.Events, Confidence: confidence, Partial: found.Partial}
	// A simulation can use up its share of the time before ctx ends.
	if s.Partial && !errors.Is(ctx.Err(), context.Canceled) {
		s.Partial = false
		s.Unfinished = failure.Reason(context.DeadlineExceeded, o.Timeout)
	}
	return s
}

// Simulated holds results that come from a simulation alone.
type Simulated struct {
	Results    []model.Result
	Subjects   summary.Subjects
	Notes      []model.Diagnostic
	Simulation *Simulation
	Methods    []string                  // how the steady state was simulated
	Risks      []judge.Risk              // of the availability SLOs, if windows were requested
	Focused    map[string]*judge.Focused // see Evaluation
	Verdicts   []model.Verdict           // from the confidence intervals in Results, where these apply
	Converged  bool                      // false if a limit on runs or time ended it before the requested precision was reached
}

// Simulate estimates the results by simulation alone.
func (a *Analyzer) Simulate(ctx context.Context, opts SimulateOptions) (*Simulated, error) {
	opts.OrHistory = true
	found, err := montecarlo.Simulate(ctx, a.System, opts)
	if err != nil {
		return nil, err
	}
	return a.newSimulated(ctx, found, opts)
}

// SimulateShard splits a simulation into count jobs, called shards, and runs the one with the given index, counted from
// 0. It returns the shard's state for MergeShards.
func (a *Analyzer) SimulateShard(ctx context.Context, opts SimulateOptions, index, count int) ([]byte, error) {
	return montecarlo.Shard(ctx, a.System, opts, index, count)
}

// MergeShards combines the states of all shards of a simulation into its results.
func (a *Analyzer) MergeShards(ctx context.Context, opts SimulateOptions, states [][]byte) (*Simulated, error) {
	found, err := montecarlo.Merge(ctx, a.System, opts, states)
	if err != nil {
		return nil, err
	}
	return a.newSimulated(ctx, found, opts)
}

// WorstRun simulates the model opts.Runs times, and returns the timeline of the events in the worst run.
func (a *Analyzer) WorstRun(ctx context.Context, opts SimulateOptions) (*model.Story, error) {
	a.Progress().Begin("simulating")
	return montecarlo.Tell(ctx, a.System, opts)
}

// newSimulated converts the report of a simulation that ran in ctx with opts. If the simulation has finished, it also
// simulates the durability over the mission, the data loss and, if opts asks for windows, the risks of the SLOs.
func (a *Analyzer) newSimulated(
	ctx context.Context, found *montecarlo.Report, opts SimulateOptions,
) (*Simulated, error) {
	if !found.Partial {
		engines := answer.Engines{Seed: opts.Seed, Workers: opts.Workers}
		if err := engines.SimulateMissionDurability(ctx, a.System, found.Results, opts.At, opts.Confidence); err != nil {
			return nil, err
		}
		if err := engines.SimulateLosses(ctx, a.System, found.Results, opts.Confidence); err != nil {
			return nil, err
		}
		a.engines().AddCases(ctx, a.System, found.Results, opts.At)
	}
	unqualified := slices.Clone(found.Results) // A verdict adds the error of an approximation by itself.
	a.release(outputs{results: found.Results})
	simulation := a.DescribeSimulation(ctx, found, opts.Confidence)
	simulation.Seed = opts.Seed // DescribeSimulation used the Analyzer's seed, which may differ
	// The field Simulation already reports an interruption or a timeout, so Converged does not report it again.
	converged := found.Converged || found.Partial
	var risks []judge.Risk
	if opts.Windows != nil && !found.Partial {
		risks = a.thoroughRisks(ctx, opts.Seed)
	}
	subjects, _ := a.Subjects(ctx, found.Results) // An interruption must not lose the results.
	verdicts := a.judgeAverages(ctx, unqualified)
	var focused map[string]*judge.Focused
	if !found.Partial {
		focused = a.simulatedFocuses(ctx, subjects, found.Results, verdicts, opts.Seed)
	}
	isLimited := found.Partial || opts.Runs > 0 || opts.Time > 0
	var caveats []model.Diagnostic
	if !isLimited {
		caveats = a.Caveats(ctx)
	}
	verdicts = a.withOtherVerdicts(ctx, verdicts, isLimited)
	a.release(outputs{results: found.Results}) // The verdicts may have needed a life.
	return &Simulated{
		Verdicts:   verdicts,
		Focused:    focused,
		Subjects:   subjects,
		Risks:      risks,
		Results:    found.Results,
		Notes:      slices.Concat(found.Diagnostics, caveats),
		Simulation: simulation,
		Methods:    found.Methods,
		Converged:  converged,
	}, nil
}

// judgeAverages returns the verdicts on the requirements whose measure is in results. It calculates only what the
// cases and the other readings of the model lack.
func (a *Analyzer) judgeAverages(ctx context.Context, results []model.Result) (verdicts []model.Verdict) {
	for _, q := range a.Requirements() {
		r := judge.ResultOf(results, a.System.Targets[q.Target].Name)
		if r == nil || q.Survives != nil || q.Within > 0 || q.IsAboutLoss() || answer.IsWindowed(q) {
			continue
		}
		isNeverUp := q.Measure == model.Failures && judge.DescribesTheEnd(r, model.Outages) && !summary.EndsDown(a.System, *r)
		if isNeverUp || judge.DescribesTheEnd(r, q.Measure) {
			continue
		}
		v := q.Judge(r)
		if v.Value != nil && (!q.Measure.TakesTime() || v.Value.At == cmp.Or(q.At, a.System.Mission)) && !q.Measure.OfData() {
			verdicts = append(verdicts, v)
		}
	}
	a.engines().Support(ctx, a.System, verdicts, answer.DecideOptions{Effort: answer.Quick, Known: results, Evaluated: true})
	a.release(outputs{results: slices.Clone(results), verdicts: verdicts})
	return verdicts
}

// withOtherVerdicts returns a verdict on every requirement, given those on the averages of a simulation. The others are
// decided as by Evaluate, if the model is small and the user has not limited or stopped the work.
func (a *Analyzer) withOtherVerdicts(ctx context.Context, verdicts []model.Verdict, isLimited bool) (all []model.Verdict) {
	indexOf := func(q *model.Requirement) int {
		return slices.IndexFunc(verdicts, func(v model.Verdict) bool { return v.Requirement == q })
	}
	if !isLimited && a.isSmall() {
		half, cancel := answer.HalfTime(ctx)
		defer cancel()
		others := slices.DeleteFunc(a.Requirements(), func(q *model.Requirement) bool { return indexOf(q) >= 0 })
		if found, err := a.decideQuickly(half, answer.SummaryVerdicts, others); err == nil {
			verdicts = slices.Concat(verdicts, slices.DeleteFunc(found, func(v model.Verdict) bool { return v.Open }))
		}
		a.RemarkOnAssumedTimes(half, verdicts)
	}
	for _, q := range a.Requirements() {
		v := model.Verdict{Requirement: q, Status: model.Undecided, Reason: "not tested by simulate"}
		if i := indexOf(q); i >= 0 {
			v = verdicts[i]
		}
		all = append(all, v)
	}
	return all
}
