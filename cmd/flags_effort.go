package cmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/present"
	"nines/model"
)

// limitFlags bound the size of the solver's calculations.
type limitFlags struct {
	limits analyze.Limits
}

// bind adds --max-nodes and --max-states to a command.
func (f *limitFlags) bind(c *cobra.Command) {
	f.limits = analyze.NewLimits()
	flags := c.Flags()
	flags.IntVar(&f.limits.MaxNodes, "max-nodes", 0,
		"limit the solver to `N` decision diagram nodes, which grow with shared dependencies (default 10 million)")
	flags.IntVar(&f.limits.MaxStates, "max-states", 0,
		"limit the solver to `N` states for components that affect each other, as in a failover (default 300,000)")
}

// decideFlags control how nines decides whether the requirements of a model are met.
type decideFlags struct {
	limitFlags
	simulate   bool     // simulate even the requirements that can be calculated
	confidence share    // the confidence level of simulated verdicts
	time       duration // the limit on real time for one model
	seed       uint64
	workers    int // the number of cores to use; 0 for all

	oneFix bool // follows from the outputs: only JSON and `diff --all` have plans of several changes
}

// bind adds the flags for deciding requirements to a command: --simulate, --confidence, --time, --seed, --workers,
// --max-nodes and --max-states.
func (f *decideFlags) bind(c *cobra.Command) {
	f.confidence = share{prob: model.ProbOf(analyze.DefaultConfidence), text: "99%"}
	flags := c.Flags()
	flags.BoolVar(&f.simulate, "simulate", false, "simulate even the requirements that can be calculated")
	flags.Var(&f.confidence, "confidence", "confidence level `P` of simulated verdicts")
	flags.Var(&f.time, "time", "spend at most `T` on each model (default: a fixed amount of work, a few seconds)")
	flags.Uint64Var(&f.seed, "seed", 1, "random seed `N` for the simulation")
	flags.IntVar(&f.workers, "workers", 0, "simulate on `N` cores, which does not change the result (default: all)")
	f.limitFlags.bind(c)
}

// applyTo sets the solver's limits, the seed and the number of workers of the analyzer from the flags. It returns
// the options for deciding requirements that --simulate, --confidence and --time ask for.
func (f *decideFlags) applyTo(a *analyze.Analyzer) analyze.DecideOptions {
	a.Limits = f.limits
	a.Seed = f.seed
	a.Workers = f.workers
	return analyze.DecideOptions{
		SimulateAll: f.simulate,
		OneFix:      f.oneFix,
		Confidence:  f.confidence.fraction(),
		Time:        secondsToDuration(f.time.seconds),
	}
}

// sampleFlags control the simulations behind the charts of plot and report.
type sampleFlags struct {
	runs   int // the minimum number of simulated runs
	seed   uint64
	window duration // the length of the periods in which downtime is counted
}

// bind adds --runs, --seed and --window to a command.
func (f *sampleFlags) bind(c *cobra.Command) {
	const day = 24 * 60 * 60 // in seconds
	f.window = duration{seconds: 30 * day, text: "30d"}
	c.Flags().IntVar(&f.runs, "runs", present.DefaultRuns, "simulate at least `N` runs")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "use `N` as the random seed")
	c.Flags().Var(&f.window, "window", "count downtime in windows of length `T`")
}

// check returns an error if the flags ask for no runs.
func (f *sampleFlags) check() error {
	if f.runs < 1 {
		return usageError(fmt.Sprintf("Leave the flag out to use %d runs.", present.DefaultRuns),
			"`--runs` must be at least 1.")
	}
	return nil
}
