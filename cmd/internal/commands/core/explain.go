package core

import (
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report/explained"
	"nines/model"
)

// explainFlags holds the flags of `nines explain`.
type explainFlags struct {
	cli.ModelFlags
	cli.OutputFlags
	cli.LimitFlags
	cuts       int               // the number of minimal cut sets to list
	order      int               // the most failures in a cut set; 0 if the flag is not set
	paths      int               // the number of minimal path sets to list
	importance flagtype.WordList // the importance measures to show for each component
	each       bool              // list every cause of downtime instead of grouping similar ones
}

// ExplainCommand defines `nines explain`.
func ExplainCommand(p *cli.Program) *cobra.Command {
	f := &explainFlags{importance: flagtype.WordList{Options: explained.ImportanceMeasures()}}
	c := &cobra.Command{
		Use:   "explain FILE",
		Short: "Show the causes of downtime or failure, and rank possible fixes",
		Long: `explain shows why a service is down and what to fix first. It lists the causes
of downtime, the single points of failure, the combinations of failures that
cause an outage (minimal cut sets), and the effect of losing each failure
domain. Then it ranks fixes by the downtime that each one saves.

If the service misses a requirement on outages, MTTF or reliability, or is never
repaired, the causes and fixes are about that measure instead.

It explains the service that nines eval summarizes. Use --system to choose
another. --all and --format json also cover the model's other top-level results.`,
		Example: `  nines explain shop.nines
  nines explain shop.nines --system checkout --cuts 20 --order 2
  nines explain shop.nines --importance birnbaum,raw,rrw
  nines explain fault-tree.xml --cuts 0 --format json`,
		Args: cli.OneModel,
	}
	f.ModelFlags.Bind(c)
	flags := c.Flags()
	flags.IntVar(&f.cuts, "cuts", analyze.DefaultCuts,
		"list the `N` likeliest combinations of failures (minimal cut sets), or only count them if N is 0")
	flags.IntVar(&f.order, "order", 0, "consider only combinations of up to `K` failures")
	flags.IntVar(&f.paths, "paths", 0,
		"list the `N` likeliest sets of components that keep the service up (minimal path sets)")
	flags.Var(&f.importance, "importance",
		"show importance `MEASURES` for every component: "+strings.Join(f.importance.Options, ", "))
	flags.BoolVar(&f.each, "each", false, "list every cause of downtime instead of grouping similar ones")
	flags.BoolVar(&f.All, "all", false, "show every top-level service, fix, column and note")
	f.LimitFlags.Bind(c)
	f.OutputFlags.Bind(c, render.Formats(new(explained.Explained))...)
	c.PreRunE = p.PlanOutput
	c.RunE = func(_ *cobra.Command, files []string) error { return explain(p, files, f, flags.Changed("cuts")) }
	p.AllowDefaultModel(c, cli.DefaultModel{})
	return c
}

// explain runs `nines explain` on the files of one model, and writes the report of causes and fixes. After that, it
// returns an error if a service got no explanation. cutsAsked says whether the user has set --cuts.
func explain(p *cli.Program, files []string, f *explainFlags, cutsAsked bool) error {
	a, err := p.Load(files, &f.ModelFlags)
	if err != nil {
		return err
	}
	a.Limits = f.Limits
	isJSON := f.Format.Value == "json"
	a.AllWarnings = isJSON
	defer p.ShowEarlyAnswer(a)()
	e, err := a.Explain(p.Ctx, analyze.ExplainOptions{
		Cuts:          f.cuts,
		Order:         f.order,
		Paths:         f.paths,
		AllFixes:      f.All || isJSON,
		Importance:    len(f.importance.Chosen) > 0 || isJSON,
		NoSummary:     isJSON,
		DowntimeFixes: isJSON,
		SummarizeAll:  f.All,
		HeadlineOnly:  !f.All && !isJSON, // explain only the service that `nines eval` summarizes
	})
	if err != nil {
		return err
	}
	p.ShowDiagnostics(e.Notes, model.Warning)
	r := present.Explained(a, e)
	r.Columns = f.importance.Chosen // the importance measures to show for each component
	r.Rows = f.cuts                 // the number of cut sets to list
	r.CutsAsked = cutsAsked
	r.Each = f.each || f.All
	r.Complete = f.All
	r.Stopped = p.MustStop()
	if err := p.Publish(r, &f.OutputFlags); err != nil {
		return err
	}
	// Wanted is the number of services and systems that should have an explanation.
	if missing := e.Wanted - len(e.Explanations); missing > 0 {
		return missingResultsError(p, missing, e.Wanted)
	}
	return nil
}
