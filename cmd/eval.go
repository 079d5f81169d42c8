package cmd

import (
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/uncertainty"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

type evalFlags struct {
	modelFlags
	outputFlags
	limitFlags
	method choice
	verify bool
	seed   uint64
	until  share
	each   bool
	ranges bool
	all    bool
}

// allUsage describes the flag --all of eval, simulate and render.
const allUsage = "print every table and note instead of the summary"

func (p *program) evalCommand() *cobra.Command {
	f := &evalFlags{}
	c := &cobra.Command{
		Use:   "eval FILE",
		Short: "Show availability, time to failure and causes of downtime",
		Long: `eval predicts how available a model's services are, how long they run until they
fail, whether they meet their requirements, and what causes their downtime.
It solves the model exactly where it can, and otherwise estimates or simulates.

eval exits with 0 even if a requirement is missed. Use nines check in CI.`,
		Example: `  nines eval shop.nines
  nines eval shop.nines --set pods=6 --system checkout
  nines eval shop.nines --format json -o shop.json
  nines eval shop.nines --verify
  nines eval fault-tree.xml basic-events.xml`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	f.method = choice{"auto", []string{"auto", "exact", "approximate"}}
	flags := c.Flags()
	flags.BoolVar(&f.all, "all", false, allUsage)
	flags.Var(&f.method, "method", "`METHOD`: auto, exact (leave out other values), or approximate (never simulate)")
	flags.BoolVar(&f.verify, "verify", false, "cross-check the results by simulation, and exit with 1 if they disagree")
	flags.Var(&f.until, "until", "when simulating, go on until each confidence interval is within `P` of its value, such as 1%")
	flags.Uint64Var(&f.seed, "seed", 1, "seed `N` for the random numbers")
	flags.BoolVar(&f.each, "each", false, "list every cause of downtime instead of grouping similar ones")
	flags.BoolVar(&f.ranges, "ranges", false, "show the likely range from params with ranges, even if that is slow")
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Report))...)
	c.RunE = func(_ *cobra.Command, files []string) error { return p.eval(files, f) }
	return c
}

func (p *program) eval(files []string, f *evalFlags) error {
	sys, diagnostics, err := p.load(files, &f.modelFlags)
	if err != nil {
		return err
	}
	p.showProgress("evaluating")
	opts := f.options(f.systems)
	opts.At = f.at.seconds
	opts.Budget = true
	opts.Progress = p.answered
	found, err := p.answer(sys, f.method.value, answer.Options{Options: opts, Until: f.until.p.P, Seed: f.seed})
	if err != nil {
		return err
	}
	results := found.Results
	notes := found.Notes
	p.showDiagnostics(notes, model.Warning)
	unanswered := answer.Unanswered(results)
	inexact := 0
	if f.method.value == "exact" {
		inexact = removeInexact(results)
	}
	if f.ranges || uncertainty.Quick(sys) {
		notes = append(notes, p.addRanges(files, &f.modelFlags, sys, results, f.options(f.systems))...)
	} else {
		notes = append(notes, rangesLeftOut(sys, "Add `--ranges` to calculate it.")...)
	}
	r := p.newReport("eval", files, &f.modelFlags, sys)
	if !r.FaultTree {
		notes = append(notes, independenceNote(sys, results)...)
		notes = append(notes, p.ambiguityNotes(sys, diagnostics)...)
		notes = append(notes, p.firstYearNotes(sys, results, f.seed)...)
	}
	r.SetResults(results)
	r.Selected = len(f.systems) > 0
	r.Timed = f.timed()
	r.Each = f.each
	r.Complete = f.all
	r.Diagnostics = append(diagnostics, notes...)
	if found.Simulation != nil {
		r.SetSimulation(p.describeSimulation(found.Simulation, montecarlo.Options{Seed: f.seed, Confidence: answer.Confidence}))
	}
	if !r.FaultTree && f.format.value != "csv" { // which have no summary
		if err := p.summarize(&r, results, f); err != nil {
			return err
		}
	}
	if f.verify {
		if err := p.verify(&r, montecarlo.Options{At: f.at.seconds, Targets: f.systems, Seed: f.seed}); err != nil {
			return err
		}
	}
	if err := p.publish(&r, &f.outputFlags); err != nil {
		return err
	}
	if err := simulationError(&r); err != nil {
		return err
	}
	switch {
	case len(unanswered) > 0:
		return p.incomplete(len(unanswered), len(results))
	case inexact > 0:
		return undecided("Leave out `--method exact` to get approximations for them.",
			"Some values are left out, because they cannot be calculated exactly (%d in all).", inexact)
	}
	return nil
}

// summarize adds to r what its summary needs: the headline, the verdicts, and a simulated time to failure where the
// solver has none.
func (p *program) summarize(r *report.Report, results []model.Result, f *evalFlags) error {
	r.SetHeadline(f.systems)
	if f.method.value == "auto" {
		simulated, err := answer.TimeToFailure(p.ctx, r.System, results, summary.Choose(r.System, f.systems), f.seed)
		if err != nil {
			return err
		}
		r.SetSimulatedMTTF(simulated, f.seed)
	}
	r.SetRequirements(p.quickVerdicts(r.System, results, f.limitFlags))
	return nil
}

// removeInexact removes the values that are not exact from results, and returns their number.
func removeInexact(results []model.Result) (removed int) {
	for i := range results {
		r := &results[i]
		all := len(r.Values)
		r.Values = slices.DeleteFunc(r.Values, func(v model.Value) bool { return v.Method != model.Exact })
		removed += all - len(r.Values)
	}
	return removed
}

// simulationError returns the error with which eval ends if its simulation disagrees with the solver or did not finish.
func simulationError(r *report.Report) error {
	disagreements, approximate := r.Disagreements()
	switch s := r.Simulation; {
	case disagreements > 0:
		hint := "One of the two methods is wrong. Please report this as a bug in nines, with the model."
		if approximate == disagreements {
			hint = "Only approximate values are affected. Use the simulated values above, or run `nines simulate`."
		}
		return usageError(hint, "The simulation disagrees with %d of the calculated values.", disagreements).withCode(exitUnmet)
	case s != nil && s.Partial:
		return interruptedAfter(s.Runs)
	case s != nil && s.Unfinished != "":
		return undecided("Allow more time with `--timeout`.", "The simulation did not finish (%s). The results are based on %d runs.", s.Unfinished, s.Runs)
	}
	return nil
}

// answer evaluates a system by the method of --method.
func (p *program) answer(sys *model.System, method string, opts answer.Options) (*answer.Answer, error) {
	calculate := answer.Calculate
	switch method {
	case "auto":
		simulating := sync.OnceValue(func() func(montecarlo.Progress) {
			return p.simulationProgress("", stoppingRule{until: opts.Until})
		})
		opts.Simulating = func(now montecarlo.Progress) { simulating()(now) }
		return answer.Evaluate(p.ctx, sys, opts)
	case "exact":
		calculate = analytic.Evaluate
	}
	results, notes, err := calculate(p.ctx, sys, opts.Options)
	return &answer.Answer{Results: results, Notes: notes}, err
}
