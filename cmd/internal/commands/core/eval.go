package core

import (
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report"
	"nines/model"
)

// evalFlags holds the flags of `nines eval`.
type evalFlags struct {
	cli.ModelFlags
	cli.OutputFlags
	cli.LimitFlags
	method flagtype.Choice
	verify bool // cross-check the results by simulation
	seed   uint64
	until  flagtype.Share // the precision that a simulation must reach, relative to each value
	each   bool           // list every cause of downtime instead of grouping similar ones
	ranges bool           // calculate the likely ranges that follow from uncertain params, even if that is slow

	oneRow bool // each model is only a row in the table of designs
}

// showsOnlySummary reports whether no measure beyond those of the summary is printed or counted.
func (f *evalFlags) showsOnlySummary() bool {
	return f.Format.Value == "text" && !f.All && f.method.Value != string(analyze.Exact)
}

// EvalCommand defines `nines eval`.
func EvalCommand(p *cli.Program) *cobra.Command {
	f := &evalFlags{}
	c := &cobra.Command{
		Use:   "eval FILE...",
		Short: "Show availability, time to failure and causes of downtime",
		Long: `eval predicts how available a model's services are, how long they run until they
fail, whether they meet their requirements, and what causes their downtime.
It solves the model exactly where it can, and otherwise estimates or simulates.

Several files are compared in one table, with the first as the base. The table
shows the service of --system, or else their common main service, the only one
with an SLO in every file, or the main service of the first file.
Several Open-PSA files are one fault tree.

eval exits with 0 even if a requirement is missed. Use nines check in CI.`,
		Example: `  nines eval shop.nines
  nines eval shop.nines --set pods=6 --system checkout
  nines eval shop.nines --format json -o shop.json
  nines eval shop.nines --scenario all
  nines eval one-region.nines two-regions.nines
  nines eval shop.nines --verify
  nines eval fault-tree.xml basic-events.xml`,
		Args: cli.SomeModels,
	}
	f.ModelFlags.Bind(c)
	f.method = flagtype.NewChoice(string(analyze.Auto), string(analyze.Exact), string(analyze.Approximate))
	flags := c.Flags()
	flags.Lookup("scenario").Usage += `, or "all" to compare every scenario in one table`
	flags.BoolVar(&f.All, "all", false, cli.AllUsage)
	flags.Var(&f.method, "method", "`METHOD`: auto, exact (leave out other values), or approximate (never simulate)")
	flags.BoolVar(&f.verify, "verify", false, "cross-check the results by simulation, and exit with 1 if they disagree")
	flags.Var(&f.until, "until",
		"when simulating, go on until each main confidence interval is within `P` of its value, such as 1%")
	flags.Uint64Var(&f.seed, "seed", 1, "seed `N` for the random numbers")
	flags.BoolVar(&f.each, "each", false, "list every cause of downtime instead of grouping similar ones")
	flags.BoolVar(&f.ranges, "ranges", false, "show the likely range from params with ranges, even if that is slow")
	f.LimitFlags.Bind(c)
	f.OutputFlags.Bind(c, render.Formats(new(report.Report))...)
	c.PreRunE = p.PlanOutput
	c.RunE = func(_ *cobra.Command, files []string) error { return eval(p, files, f) }
	p.AllowDefaultModel(c, cli.DefaultModel{})
	return c
}

// eval runs `nines eval`. For one model, it evaluates the model, cross-checks the results by simulation if
// --verify is set, and writes the report. It returns the error that sets the exit code (see evalOutcome).
func eval(p *cli.Program, files []string, f *evalFlags) error {
	if len(load.GroupByModel(files)) > 1 {
		return evalDesigns(p, files, f)
	}
	if f.Scenario == cli.EveryScenario {
		names, err := p.ExpandScenarios(files[0], []string{cli.EveryScenario})
		if err != nil {
			return err
		}
		if names[0] == cli.NoScenario { // The model has no scenario with the name "all".
			return evalScenarios(p, files, names[1:], f)
		}
	}
	// An inexact component, or a simulation that runs out of time, must not change the exit code.
	mayFail := analyze.Method(f.method.Value) == analyze.Exact || f.verify && p.Timeout.Text != ""
	f.Components = !mayFail
	a, err := p.Load(files, &f.ModelFlags)
	if err != nil {
		return err
	}
	defer p.ShowEarlyAnswer(a)()
	e, err := f.evaluate(p, a)
	if err != nil {
		return err
	}
	var v *analyze.Verification
	if f.verify {
		const unlimitedRuns = 0
		v, err = a.Verify(p.Ctx, e.Results, unlimitedRuns)
		if err != nil {
			return err
		}
	}
	r := present.Evaluation(a, e, v)
	r.Each = f.each || f.All
	r.Complete = f.All
	if err := p.Publish(r, &f.OutputFlags); err != nil {
		return err
	}
	p.Stop.HasEstimate = hasEstimate(e)
	return evalOutcome(p, e, v)
}

// evaluate evaluates one model as the flags ask, and shows the warnings about its results.
func (f *evalFlags) evaluate(p *cli.Program, a *analyze.Analyzer) (*analyze.Evaluation, error) {
	a.Limits = f.Limits
	a.Seed = f.seed
	e, err := a.Evaluate(p.Ctx, analyze.EvaluateOptions{
		Method:    analyze.Method(f.method.Value),
		Until:     f.until.Fraction(),
		Ranges:    f.ranges,
		Brief:     f.showsOnlySummary(),
		NoSummary: f.Format.Value == "csv",
		OneRow:    f.oneRow,
	})
	if err != nil {
		return nil, err
	}
	p.ShowDiagnostics(e.Notes, model.Warning)
	return e, nil
}

// hasEstimate reports whether some result of e is not exact.
func hasEstimate(e *analyze.Evaluation) bool {
	return e.Simulation != nil || slices.ContainsFunc(e.Results, isEstimated)
}

// isEstimated reports whether a result has an unavailability that is not exact.
func isEstimated(r model.Result) bool {
	v, known := r.Find(model.Unavailability)
	return known && v.Method != model.Exact
}

// evalOutcome returns the error that sets the exit code of eval. It reports the first of these that applies: the
// verification disagrees, the simulation was interrupted or timed out, a service has no result, or `--method exact`
// left values out. Otherwise it returns nil. v is nil if the results were not verified.
func evalOutcome(p *cli.Program, e *analyze.Evaluation, v *analyze.Verification) error {
	simulation := e.Simulation
	if v != nil {
		simulation = v.Simulation
		if err := disagreementError(v); err != nil {
			return err
		}
	}
	switch {
	case simulation != nil && simulation.Partial: // the user interrupted it
		return exit.InterruptedAfter(simulation.Runs)
	case simulation != nil && simulation.Unfinished != "":
		return exit.Undecided("Allow more time with `--timeout`.",
			"The simulation did not finish (%s). The results are based on %d runs.",
			simulation.Unfinished, simulation.Runs)
	case len(e.Unanswered) > 0: // some services have no result, because a limit was reached
		return missingResultsError(p, len(e.Unanswered), len(e.Results))
	case e.Inexact > 0:
		return exit.Undecided("Leave out `--method exact` to get approximations for them.",
			"Some values are left out, because they cannot be calculated exactly (%d in all).", e.Inexact)
	}
	return nil
}

// disagreementError returns an error with the code exit.CodeUnmet if the simulation of --verify contradicts any
// calculated value. Otherwise it returns nil.
func disagreementError(v *analyze.Verification) error {
	disagreements, ofApproximations := v.Disagreements()
	if disagreements == 0 {
		return nil
	}
	hint := "One of the two methods is wrong. Please report this as a bug in nines, with the model."
	if ofApproximations == disagreements {
		hint = "Only approximate values are affected. Use the simulated values above, or run `nines simulate`."
	}
	return exit.Unmet(hint, "The simulation disagrees with %d of the calculated values.", disagreements)
}

// missingResultsError returns the error of a command that has results for only some of its systems and services. The
// arguments count those without a result and all of them. After a timeout or an interruption, the error reports that
// instead.
func missingResultsError(p *cli.Program, missing, all int) *exit.Error {
	if err := p.Ctx.Err(); err != nil {
		return p.AsExitError(err)
	}
	const hint = "See the notes above for the reason."
	if all == 1 {
		return exit.Undecided(hint, "The result could not be calculated.")
	}
	return exit.Undecided(hint, "Results are missing for %d of %d systems and services.", missing, all)
}
