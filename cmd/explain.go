package cmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

type explainFlags struct {
	modelFlags
	outputFlags
	limitFlags
	cuts, order, paths int
	importance         words
	each               bool
}

// defaultCuts is how many cut sets are listed unless --cuts says so.
const defaultCuts = 5

// alike is how many cut sets that are alike may stand in one row.
const alike = 40

func (p *program) explainCommand() *cobra.Command {
	f := &explainFlags{importance: words{among: report.ImportanceMeasures()}}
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
		if err := f.checkFile(files); err != nil {
			return err
		}
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		p.watch("explaining")
		r := &report.Explained{Report: p.newReport("explain", files, &f.modelFlags, sys), All: f.cuts != defaultCuts}
		notes, err := f.explain(p.ctx, r, p.text(files, &f.modelFlags))
		if err != nil {
			return err
		}
		notes = append(notes, p.addDoubt(files, &f.modelFlags, r, &f.limitFlags)...)
		p.show(notes, model.Warning)
		r.Selected, r.Each, r.Diagnostics = len(f.systems) > 0, f.each, append(diagnostics, notes...)
		if err := p.publish(r, &f.outputFlags); err != nil {
			return err
		}
		if names, _ := f.explained(sys); len(r.Explanations) < len(names) {
			return p.incomplete(len(names)-len(r.Explanations), len(names))
		}
		return nil
	}
	return c
}

// addDoubt tells of what is explained how sure it is, as far as the params are known, and by
// which of them.
func (p *program) addDoubt(files []string, f *modelFlags, r *report.Explained, limits *limitFlags) []model.Diagnostic {
	var names []string
	var explained []*model.Result
	var results []model.Result // with the same values
	for i := range r.Explanations {
		x := &r.Explanations[i]
		names, explained, results = append(names, x.Target.Name), append(explained, &x.Result), append(results, x.Result)
	}
	if names == nil {
		return nil
	}
	var notes []model.Diagnostic
	opts := limits.options(names)
	if uncertainty.Quick(r.System) {
		notes = p.addRanges(files, f, r.System, results, opts)
	} else {
		notes = rangesLeftOut(r.System, "`nines eval --ranges` says it")
	}
	return append(notes, p.addSensitivity(files, f, r.System, explained, opts)...)
}

// explained are the targets, of services without a system those that one asks for. The
// others help them.
func (f *modelFlags) explained(sys *model.System) (names, helpers []string) {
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

// explain works out what a report of a system is to tell.
func (f *explainFlags) explain(ctx context.Context, r *report.Explained, text *edit.Text) ([]model.Diagnostic, error) {
	names, helpers := f.explained(r.System)
	opts := f.options(names)
	opts.At = f.at.seconds
	list, notes, simulated, err := answer.Explain(ctx, r.System, analytic.ExplainOptions{
		Options: opts, Cuts: f.cuts, Joint: alike * f.cuts, Order: f.order, Paths: f.paths, Advise: true, Text: advised(text),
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
		notes = append(notes, independence(r.System, results)...)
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

func (p *program) explainCodeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "explain-code [CODE]",
		Short: "What an error, a warning or a note means",
		Example: `  nines explain-code W103
  nines explain-code`,
		Args: arguments(0, 1, "one code", "write nines explain-code W103"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return codeIDs(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				for _, c := range dsl.Codes() {
					fmt.Fprintf(p.stdout, "%s  %s\n", c.ID, c.Title)
				}
				return nil
			}
			code := dsl.Explain(args[0])
			if code == nil {
				return wrong(nearestOr("nines explain-code lists them", args[0], codeIDs()), "there is no code %s", args[0])
			}
			fmt.Fprintf(p.stdout, "%s: %s\n\n%s\n", code.ID, code.Title, code.Text)
			return nil
		},
	}
}

func codeIDs() []string {
	return lists.Map(dsl.Codes(), func(c dsl.Code) string { return c.ID })
}
