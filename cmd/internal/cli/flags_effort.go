package cli

import (
	"cmp"
	"runtime"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// LimitFlags bound the size of the solver's calculations.
type LimitFlags struct {
	Limits analyze.Limits
}

// Bind adds --max-nodes and --max-states to a command.
func (f *LimitFlags) Bind(c *cobra.Command) {
	f.Limits = analyze.NewLimits()
	flags := c.Flags()
	flags.IntVar(&f.Limits.MaxNodes, "max-nodes", 0,
		"limit the solver to `N` decision diagram nodes, which grow with shared dependencies (default 10 million)")
	flags.IntVar(&f.Limits.MaxStates, "max-states", 0,
		"limit the solver to `N` states for components that affect each other, as in a failover (default 300,000)")
}

// DecideFlags control how nines decides whether the requirements of a model are met.
type DecideFlags struct {
	LimitFlags
	simulate   bool              // simulate even the requirements that can be calculated
	confidence flagtype.Share    // the confidence level of simulated verdicts
	time       flagtype.Duration // the limit on real time for one model
	seed       uint64
	workers    int // the number of cores to use; 0 for all

	OneFix bool // follows from the outputs: only JSON and `diff --all` have plans of several changes
}

// Bind adds the flags for deciding requirements to a command: --simulate, --confidence, --time, --seed, --workers,
// --max-nodes and --max-states.
func (f *DecideFlags) Bind(c *cobra.Command) {
	f.confidence = flagtype.Share{Prob: model.ProbOf(analyze.DefaultConfidence), Text: "99%"}
	flags := c.Flags()
	flags.BoolVar(&f.simulate, "simulate", false, "simulate even the requirements that can be calculated")
	flags.Var(&f.confidence, "confidence", "confidence level `P` of simulated verdicts")
	flags.Var(&f.time, "time", "spend at most `T` on each model (default: a fixed amount of work, a few seconds)")
	flags.Uint64Var(&f.seed, "seed", 1, "random seed `N` for the simulation")
	flags.IntVar(&f.workers, "workers", 0, "work on `N` cores, which does not change the result (default: all)")
	f.LimitFlags.Bind(c)
}

// ModelsAtOnce returns how many models may be decided at the same time. With a limit on time or memory that is 1, because
// each model would get less of either.
func (f *DecideFlags) ModelsAtOnce(p *Program) int {
	if f.time.Seconds > 0 || p.Timeout.Seconds > 0 || p.maxMemory.Bytes > 0 {
		return 1
	}
	return cmp.Or(max(f.workers, 0), runtime.GOMAXPROCS(0))
}

// ApplyTo sets the solver's limits, the seed and the number of workers of the analyzer from the flags. It returns
// the options for deciding requirements that --simulate, --confidence and --time ask for.
func (f *DecideFlags) ApplyTo(a *analyze.Analyzer) analyze.DecideOptions {
	a.Limits = f.Limits
	a.Seed = f.seed
	a.Workers = f.workers
	a.AllWarnings = !f.OneFix
	return analyze.DecideOptions{
		SimulateAll: f.simulate,
		OneFix:      f.OneFix,
		Confidence:  f.confidence.Fraction(),
		Time:        quantity.SecondsToDuration(f.time.Seconds),
	}
}
