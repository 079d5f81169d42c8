package cmd

import (
	"fmt"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/report"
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
}

func (p *program) evalCommand() *cobra.Command {
	f := &evalFlags{}
	c := &cobra.Command{
		Use:   "eval FILE",
		Short: "Analytic answer, and where the downtime comes from",
		Example: `  nines eval shop.nines
  nines eval shop.nines --set pods=6 --system checkout
  nines eval shop.nines --format json -o shop.json
  nines eval shop.nines --verify
  nines eval fault-tree.xml basic-events.xml`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	f.method = choice{"auto", []string{"auto", "exact", "approximate"}}
	c.Flags().Var(&f.method, "method", "`METHOD`: auto, exact (nothing less), approximate (nothing simulated)")
	c.Flags().BoolVar(&f.verify, "verify", false, "simulate too, and hold one against the other; exit 1 if they disagree")
	c.Flags().Var(&f.until, "until", "simulate what has no exact answer until intervals are ± the share `P` of the value")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "seed `N` of the random numbers")
	c.Flags().BoolVar(&f.each, "each", false, "list each cause of downtime, also those of the same kind")
	c.Flags().BoolVar(&f.ranges, "ranges", false, "say how sure the answer is as far as params have ranges, also where that takes long")
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Report))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		p.showProgress("evaluating")
		opts := f.options(f.systems)
		opts.At, opts.Budget, opts.Progress = f.at.seconds, true, p.answered
		found, err := p.answer(sys, f.method.value, answer.Options{Options: opts, Until: f.until.p.P, Seed: f.seed})
		if err != nil {
			return err
		}
		results, notes := found.Results, found.Notes
		p.showDiagnostics(notes, model.Warning)
		open, refused := answer.Unanswered(results), 0
		for i := range results {
			if all := len(results[i].Values); f.method.value == "exact" {
				results[i].Values = slices.DeleteFunc(results[i].Values, func(v model.Value) bool { return v.Method != model.Exact })
				refused += all - len(results[i].Values)
			}
		}
		if f.ranges || uncertainty.Quick(sys) {
			notes = append(notes, p.addRanges(files, &f.modelFlags, sys, results, f.options(f.systems))...)
		} else {
			notes = append(notes, rangesLeftOut(sys, "--ranges says it")...)
		}
		r := p.newReport("eval", files, &f.modelFlags, sys)
		if !r.FaultTree {
			notes = append(append(notes, independenceNote(sys, results)...), p.ambiguityNotes(sys, diagnostics)...)
			notes = append(notes, p.firstYearNotes(sys, results, f.seed)...)
		}
		r.SetResults(results)
		r.Selected, r.Timed, r.Each, r.Diagnostics = len(f.systems) > 0, f.timed(), f.each, append(diagnostics, notes...)
		if found.Simulation != nil {
			r.SetSimulation(p.describeSimulation(found.Simulation, montecarlo.Options{Seed: f.seed, Confidence: answer.Confidence}))
		}
		if f.verify {
			if err := p.verify(&r, montecarlo.Options{At: f.at.seconds, Targets: f.systems, Seed: f.seed}); err != nil {
				return err
			}
		}
		if err := p.publish(&r, &f.outputFlags); err != nil {
			return err
		}
		switch disagreements, approximate := r.Disagreements(); {
		case disagreements > 0:
			hint := "one of the two engines is wrong, please report it"
			if approximate == disagreements {
				hint = "approximations alone (≈): by how much they are off is seen above, what was assumed in the notes"
			}
			return &exitError{exitUnmet, fmt.Errorf("the simulation disagrees with %d figures", disagreements), hint}
		case r.Simulation != nil && r.Simulation.Partial:
			return &exitError{exitInterrupted, fmt.Errorf("interrupted, the simulation is of %d runs", r.Simulation.Runs), ""}
		case r.Simulation != nil && r.Simulation.Unfinished != "":
			return &exitError{exitUndecided, fmt.Errorf("%s, the simulation is of %d runs", r.Simulation.Unfinished, r.Simulation.Runs), "allow more with --timeout"}
		case len(open) > 0:
			return p.incomplete(len(open), len(results))
		case refused > 0:
			return &exitError{exitUndecided, fmt.Errorf("%d figures have no exact method and are left out", refused), "--method auto gives approximations"}
		}
		return nil
	}
	return c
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
