package cmd

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

type explainFlags struct {
	modelFlags
	outputFlags
	limitFlags
	cuts, order, paths int
	importance         wordList
	each               bool
}

// defaultCuts is how many cut sets are listed unless --cuts says so.
const defaultCuts = 5

// maxAlikeCuts is how many similar cut sets one row of the list may stand for.
const maxAlikeCuts = 40

func (p *program) explainCommand() *cobra.Command {
	f := &explainFlags{importance: wordList{among: report.ImportanceMeasures()}}
	c := &cobra.Command{
		Use:   "explain FILE",
		Short: "Why it is down, and what to change first",
		Long: `explain tells why a system is down when it is: single points of failure, minimal cut
sets, where the downtime comes from, which domain may go, and what to change first.
It explains every system of the file, or if there is none the services: first those of
which something is required, then those that no other one needs.`,
		Example: `  nines explain shop.nines
  nines explain shop.nines --system checkout --cuts 20 --order 2
  nines explain shop.nines --importance birnbaum,raw,rrw
  nines explain fault-tree.xml --cuts 0 --format json`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	flags := c.Flags()
	flags.IntVar(&f.cuts, "cuts", defaultCuts, "list `N` minimal cut sets, the likeliest first, and what they add up to; 0: only their number")
	flags.IntVar(&f.order, "order", 0, "only cut sets of up to `K` events")
	flags.IntVar(&f.paths, "paths", 0, "list `N` minimal path sets, and count them all")
	flags.Var(&f.importance, "importance", "show `MEASURES` of every part: "+strings.Join(f.importance.among, ","))
	flags.BoolVar(&f.each, "each", false, "list each cause of downtime, also those of the same kind")
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Explained))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		p.showProgress("explaining")
		r := &report.Explained{Report: p.newReport("explain", files, &f.modelFlags, sys), All: f.cuts != defaultCuts}
		notes, err := f.explain(p.ctx, r, p.editableText(files, &f.modelFlags))
		if err != nil {
			return err
		}
		notes = append(notes, p.addUncertainty(files, &f.modelFlags, r, &f.limitFlags)...)
		p.showDiagnostics(notes, model.Warning)
		r.Selected, r.Each, r.Diagnostics = len(f.systems) > 0, f.each, append(diagnostics, notes...)
		if err := p.publish(r, &f.outputFlags); err != nil {
			return err
		}
		if names, _ := f.explainedTargets(sys); len(r.Explanations) < len(names) {
			return p.incomplete(len(names)-len(r.Explanations), len(names))
		}
		return nil
	}
	return c
}

// explainedTargets returns the targets to explain: those of --system, else the systems, else the top-level services.
// Helpers are the remaining services, which those need.
func (f *modelFlags) explainedTargets(sys *model.System) (names, helpers []string) {
	all := f.targets(sys)
	if f.systems != nil {
		return all, nil
	}
	asked, helpers := report.Asked(sys)
	names = slices.DeleteFunc(asked, func(name string) bool { return !slices.Contains(all, name) })
	helpers = slices.DeleteFunc(helpers, func(name string) bool { return !slices.Contains(all, name) })
	if names == nil { // they need each other
		return all, nil
	}
	return names, helpers
}

// explain fills r with the explanations and with the verdicts on `survives`, and returns the notes.
func (f *explainFlags) explain(ctx context.Context, r *report.Explained, text *edit.Text) ([]model.Diagnostic, error) {
	names, helpers := f.explainedTargets(r.System)
	opts := f.options(names)
	opts.At = f.at.seconds
	list, notes, simulated, err := answer.Explain(ctx, r.System, analytic.ExplainOptions{
		Options: opts, Cuts: f.cuts, Joint: maxAlikeCuts * f.cuts, Order: f.order, Paths: f.paths, Advise: true, Text: engineText(text),
	})
	if err != nil {
		return nil, err
	}
	if simulated != nil {
		r.SetSimulation(&report.Simulation{Seed: answer.Seed, Runs: simulated.Runs, Events: simulated.Events, Confidence: answer.Confidence})
	}
	report.SortAsked(r.System, list, func(x *model.Explanation) string { return x.Target.Name })
	r.Explanations, r.Helpers, r.Columns, r.Rows = list, helpers, f.importance.chosen, f.cuts
	results := lists.Map(list, func(x model.Explanation) model.Result { return x.Result })
	r.SetResults(results)
	if !r.FaultTree {
		notes = append(notes, independenceNote(r.System, results)...)
	}
	for i := range r.System.Requirements {
		q := &r.System.Requirements[i]
		if q.Survives == nil || len(f.systems) > 0 && !slices.Contains(f.systems, r.System.Targets[q.Target].Name) {
			continue
		}
		v, err := analytic.Survives(ctx, r.System, q, opts)
		if err != nil {
			return nil, err
		}
		r.Verdicts = append(r.Verdicts, v)
	}
	return notes, nil
}
