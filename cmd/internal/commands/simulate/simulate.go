// Package simulate has the commands simulate and merge. They share their flags, because merge restores those of the
// simulation from its part files.
package simulate

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/record"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// simulateFlags holds the flags of `nines simulate`.
type simulateFlags struct {
	cli.ModelFlags
	cli.OutputFlags
	flags        *pflag.FlagSet    // all flags of the command, for saving and restoring their texts
	until        flagtype.Share    // the precision to reach, relative to each value
	confidence   flagtype.Share    // the confidence level of the intervals
	runs         int               // the limit on the number of runs; 0 if the flag is not set
	workers      int               // the number of cores to use; 0 for all
	time         flagtype.Duration // the limit on real time
	horizon      flagtype.Duration // the simulated length of each run
	method       flagtype.Choice
	window       flagtype.Duration // the length of the periods in which downtime is counted
	seed         uint64
	story        flagtype.Choice // which run to print as a timeline; "" for none
	trace        string          // the CSV file for the events of that run
	shard        shard           // the share of the runs to simulate here; it is saved as a part file for `nines merge`
	checkpoint   string          // the file in which to save the progress, or ""
	resume       string          // the checkpoint to continue from, or ""
	progressMode flagtype.Choice // how to show the progress
}

// newSimulateFlags adds the flags of simulate to a command. `nines merge` uses it too, to restore the saved flags.
func newSimulateFlags(c *cobra.Command) *simulateFlags {
	f := &simulateFlags{
		flags:        c.Flags(),
		confidence:   flagtype.Share{Prob: model.ProbOf(0.95), Text: "95%"},
		method:       flagtype.NewChoice(analyze.SimulationMethods()...),
		story:        flagtype.Choice{Options: []string{storyFirst, storyTypical, storyWorst}},
		progressMode: flagtype.NewChoice(cli.ProgressAuto, cli.ProgressJSON, cli.ProgressNone),
	}
	f.ModelFlags.Bind(c)
	flags := c.Flags()
	flags.BoolVar(&f.All, "all", false, cli.AllUsage)
	flags.Var(&f.until, "until", "stop when each main confidence interval is within `P` of its value, such as 1%")
	flags.IntVar(&f.runs, "runs", 0, "stop after `N` runs")
	flags.Var(&f.time, "time", "stop after `T` of real time, such as 30s")
	flags.Var(&f.horizon, "horizon", "length `T` of each simulated run for long-run averages")
	flags.Var(&f.method, "method", "`METHOD`: auto, plain, or rare (forces failures, for very reliable systems)")
	flags.Var(&f.window, "window", "show the risk to an error budget over windows of `T`, such as 30d")
	flags.Var(&f.confidence, "confidence", "confidence level `P` of the intervals")
	flags.Uint64Var(&f.seed, "seed", 1, "seed `N` for the random numbers")
	flags.IntVar(&f.workers, "workers", 0, "use `N` cores, which does not change the result (default all)")
	flags.Var(&f.story, "story", "print the timeline of one `RUN` instead: first, or the typical (median) or worst of --runs")
	flags.Lookup("story").NoOptDefVal = storyFirst // the meaning of --story without a value
	flags.StringVar(&f.trace, "trace", "", "write every event of that run to `FILE` as CSV")
	flags.Func("shard",
		"simulate share `I/N` of --runs and write a part file for nines merge "+
			"(auto or auto/N reads I from the job array)",
		f.shard.Set)
	flags.StringVar(&f.checkpoint, "checkpoint", "", "save the progress to `FILE` every few seconds")
	flags.StringVar(&f.resume, "resume", "", "continue from the checkpoint `FILE`, and keep saving to it")
	flags.Var(&f.progressMode, "progress",
		"`HOW` to show progress: auto (on a terminal), json (a line per second), or none")
	f.OutputFlags.Bind(c, render.Formats(new(report.Report))...)
	return f
}

// windows returns the lengths, in seconds, of the time windows in which downtime is counted. They are the value of
// --window, the window of each requirement of sys that uses `with`, and a year. Without --window, there are none.
func (f *simulateFlags) windows(sys *model.System) []float64 {
	if f.window.Seconds == 0 {
		return nil
	}
	windows := []float64{f.window.Seconds}
	for _, q := range sys.Requirements {
		if q.Confidence.P > 0 { // as in `in 30d with 95%`
			windows = append(windows, q.Window)
		}
	}
	return lists.Unique(append(windows, model.Year))
}

// options converts the flags to the simulator's options for a system.
func (f *simulateFlags) options(sys *model.System) analyze.SimulateOptions {
	return analyze.SimulateOptions{
		Runs:       f.runs,
		Until:      f.until.Fraction(),
		Time:       quantity.SecondsToDuration(f.time.Seconds),
		Horizon:    f.horizon.Seconds,
		Method:     analyze.SimulationMethod(f.method.Value),
		At:         f.At.Seconds,
		Windows:    f.windows(sys),
		Confidence: f.confidence.Fraction(),
		Seed:       f.seed,
		Workers:    f.workers,
		Targets:    f.Systems,
	}
}

// isShard reports whether only a share of the runs is simulated here, as --shard asks.
func (f *simulateFlags) isShard() bool { return f.shard.count > 0 }

// usesCheckpoint reports whether the simulation saves or resumes a checkpoint.
func (f *simulateFlags) usesCheckpoint() bool { return f.checkpoint != "" || f.resume != "" }

// wantsTimeline reports whether the events of a single run are printed or saved.
func (f *simulateFlags) wantsTimeline() bool { return f.story.Value != "" || f.trace != "" }

// check returns an error if the flags contradict each other. --shard needs --runs and excludes --until and --time. At
// most one of a shard, a checkpoint and a timeline may be requested.
func (f *simulateFlags) check() error {
	hasFixedRuns := f.runs != 0 && !f.until.IsSet() && f.time.Seconds == 0
	switch {
	case f.isShard() && !hasFixedRuns:
		return exit.Usage("Write, for example, `--shard 3/10 --runs 1000000`.",
			"--shard needs --runs, and cannot be combined with --until or --time.")
	case f.isShard() && (f.usesCheckpoint() || f.wantsTimeline()):
		return exit.Usage("Leave out either --shard or the other flag.",
			"--shard cannot be combined with --checkpoint, --resume, --story or --trace.")
	case f.usesCheckpoint() && f.wantsTimeline():
		return exit.Usage("Run them as separate commands.",
			"--story and --trace cannot be combined with --checkpoint or --resume.")
	}
	return nil
}

// Command defines `nines simulate`.
func Command(p *cli.Program) *cobra.Command {
	c := &cobra.Command{
		Use:   "simulate FILE",
		Short: "Estimate the same results by Monte Carlo simulation",
		Long: `simulate is a Monte Carlo simulation: it runs the model many times with random
failures and repairs. The header gives the accuracy, and --all shows each
confidence interval. Use it to cross-check eval, to see how often a month would
exhaust its error budget (--window), or to read the timeline of a typical or a
bad year (--story).`,
		Example: `  nines simulate shop.nines --until 1%
  nines simulate shop.nines --runs 10000 --seed 7 --format json
  nines simulate shop.nines --window 30d
  nines simulate shop.nines --story worst --system checkout`,
		Args: cli.OneModel,
	}
	f := newSimulateFlags(c)
	cli.DeclareInput(c, "resume")
	cli.DeclareOwnFormat(c, "shard")
	c.PreRunE = func(c *cobra.Command, args []string) error {
		return p.PlanWrites(c, args,
			cli.Destination{Flag: "output"},
			cli.Destination{Flag: "trace"},
			cli.Destination{Flag: "checkpoint", Updates: f.resume})
	}
	c.RunE = func(_ *cobra.Command, files []string) error { return simulate(p, files, f) }
	p.AllowDefaultModel(c, cli.DefaultModel{})
	return c
}

// simulate loads the files of one model, simulates it and writes the result. With --story it writes the timeline of one
// run instead, and with --trace it saves that timeline first. With --shard it writes a part file instead of the
// result. With --checkpoint or --resume it saves its progress as it goes.
func simulate(p *cli.Program, files []string, f *simulateFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	// Saved states must fit the model as it is written, and a goal, limit or method that fails must not change the exit code.
	mayFail := f.until.Text != "" || p.Timeout.Text != "" || analyze.SimulationMethod(f.method.Value) == analyze.RareEvents
	f.Components = !f.isShard() && !f.usesCheckpoint() && !f.wantsTimeline() && !mayFail
	a, err := p.Load(files, &f.ModelFlags)
	if err != nil {
		return err
	}
	s := &simulation{Program: p, simulateFlags: f, analyzer: a}
	if f.wantsTimeline() {
		if err := s.writeTimeline(); err != nil {
			return err
		}
	}
	switch {
	case f.story.Value != "": // The timeline takes the place of the results.
		return nil
	case f.isShard():
		return s.writeShard()
	case f.usesCheckpoint():
		return s.runWithCheckpoints()
	}
	return s.run(f.options(a.System))
}

// A simulation holds the model and the flags of one simulate or merge command.
type simulation struct {
	*cli.Program
	*simulateFlags
	analyzer *analyze.Analyzer
}

// run simulates the loaded model with opts, shows the progress as --progress asks, and writes the report. It returns
// an error if the simulation fails, is interrupted, or does not reach the precision of --until.
func (s *simulation) run(opts analyze.SimulateOptions) error {
	opts.Progress = s.SimulationProgress(s.progressMode.Value, cli.StoppingRule{Until: opts.Until, Time: opts.Time})
	found, err := s.analyzer.Simulate(s.Ctx, opts)
	if err != nil {
		return err
	}
	return s.writeResult(found)
}

// writeResult shows the warnings of a simulation and writes its result. It then returns an error with the code
// exit.CodeInterrupted if the user stopped the simulation, or exit.CodeUndecided if the precision of --until was not
// reached.
func (s *simulation) writeResult(found *analyze.Simulated) error {
	s.ShowDiagnostics(found.Notes, model.Warning)
	r := present.Simulated(s.analyzer, found)
	r.Complete = s.All
	r.LacksAll = !s.HasFlag("all")
	if !found.Converged {
		r.Simulation.Unfinished = fmt.Sprintf("stopped before --until %s was reached", s.until.Text)
	}
	if err := s.Publish(r, &s.OutputFlags); err != nil {
		return err
	}
	switch {
	case r.Simulation.Partial: // the user interrupted it
		return exit.InterruptedAfter(r.Simulation.Runs)
	case r.Simulation.Unfinished != "":
		return exit.Undecided("Raise --runs, --time or --timeout, or accept wider intervals with a larger --until.",
			"The results are less precise than requested: %s.", r.Simulation.Unfinished)
	}
	return nil
}

// record returns what a checkpoint or part file stores about the simulation: the build of nines, the paths and texts
// of the model, and the values of the flags that the result depends on. The caller adds the simulator's state.
func (s *simulation) record() *record.Record {
	flags := map[string][]string{}
	for _, name := range record.FlagNames {
		flags[name] = flagtype.Values(s.flags, name)
	}
	return &record.Record{Version: build.Name(), Files: s.analyzer.Paths, Texts: s.Files.Texts, Flags: flags}
}
