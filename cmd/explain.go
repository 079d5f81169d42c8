package cmd

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/improve"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/summary"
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
	each, all          bool
}

// defaultCuts is the number of cut sets that are listed without --cuts.
const defaultCuts = 5

// maxAlikeCuts is the number of similar cut sets that may share one row of the list.
const maxAlikeCuts = 40

func (p *program) explainCommand() *cobra.Command {
	f := &explainFlags{importance: wordList{among: report.ImportanceMeasures()}}
	c := &cobra.Command{
		Use:   "explain FILE",
		Short: "Show the causes of downtime and rank possible fixes",
		Long: `explain shows why a service is down and what to fix first. It lists the causes
of downtime, the single points of failure, the combinations of failures that
cause an outage (minimal cut sets), and the effect of losing each failure
domain. Then it ranks fixes by the downtime that each one saves.

It explains the service that nines eval summarizes. Use --system to choose
another. --all and --format json also cover the model's other top-level results.`,
		Example: `  nines explain shop.nines
  nines explain shop.nines --system checkout --cuts 20 --order 2
  nines explain shop.nines --importance birnbaum,raw,rrw
  nines explain fault-tree.xml --cuts 0 --format json`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	flags := c.Flags()
	flags.IntVar(&f.cuts, "cuts", defaultCuts, "list the `N` likeliest combinations of failures (minimal cut sets), or only count them if N is 0")
	flags.IntVar(&f.order, "order", 0, "consider only combinations of up to `K` failures")
	flags.IntVar(&f.paths, "paths", 0, "list the `N` likeliest sets of components that keep the service up (minimal path sets)")
	flags.Var(&f.importance, "importance", "show importance `MEASURES` for every component: "+strings.Join(f.importance.among, ", "))
	flags.BoolVar(&f.each, "each", false, "list every cause of downtime instead of grouping similar ones")
	flags.BoolVar(&f.all, "all", false, "show every top-level service, fix, column and note")
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Explained))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		p.showProgress("explaining")
		r := &report.Explained{Report: p.newReport("explain", files, &f.modelFlags, sys), CutsAsked: flags.Changed("cuts")}
		notes, err := f.explain(p.ctx, r, p.editableText(files, &f.modelFlags))
		if err != nil {
			return err
		}
		notes = append(notes, p.addUncertainty(files, &f.modelFlags, r, &f.limitFlags)...)
		p.showDiagnostics(notes, model.Warning)
		r.Selected = len(f.systems) > 0
		r.Each = f.each
		r.Complete = f.all
		r.Diagnostics = append(diagnostics, notes...)
		if f.format.value != "json" { // which has no summary
			if err := f.summarize(p.ctx, r); err != nil {
				return err
			}
		}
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

// explainedTargets returns the names of the services and systems to explain. Those are the ones selected with --system.
// Without that flag they are the systems or, if there are none, every result except the services that only serve as
// dependencies. Those services are returned as helpers. The headline service is always explained.
func (f *modelFlags) explainedTargets(sys *model.System) (names, helpers []string) {
	candidates := f.targets(sys)
	if f.systems != nil {
		return candidates, nil
	}
	chosen := summary.Choose(sys, nil)
	needed := sys.Needed()
	for i, t := range sys.Targets {
		switch {
		case slices.Contains(chosen, t.Name):
			names = append(names, t.Name)
		case !slices.Contains(candidates, t.Name):
		case t.Kind == "service" && needed[t.Node] && !hasRequirement(sys, i):
			helpers = append(helpers, t.Name)
		default:
			names = append(names, t.Name)
		}
	}
	ranks := explanationRanks(sys)
	slices.SortStableFunc(names, func(a, b string) int { return ranks[a] - ranks[b] })
	return names, helpers
}

// hasRequirement reports whether the model has a requirement on the target with the given index.
func hasRequirement(sys *model.System, target int) bool {
	return slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return q.Target == target })
}

// explanationRanks returns the rank of each target in the output, by name. Targets with a requirement come first, and
// services that only serve as dependencies come last. Otherwise systems come before services.
func explanationRanks(sys *model.System) map[string]int {
	needed := sys.Needed()
	ranks := map[string]int{}
	for i, t := range sys.Targets {
		rank := 0
		if t.Kind == "service" {
			rank++
		}
		if !hasRequirement(sys, i) {
			rank += 2
			if t.Kind == "service" && needed[t.Node] {
				rank++
			}
		}
		ranks[t.Name] = rank*len(sys.Targets) + i
	}
	return ranks
}

// summarize chooses the services that the text shows. It adds the values that their summaries need and that an
// explanation lacks, such as the time to failure.
func (f *explainFlags) summarize(ctx context.Context, r *report.Explained) error {
	r.Chosen = summary.Choose(r.System, f.systems)
	r.Timed = f.timed()
	if r.FaultTree {
		return nil
	}
	var solved []string
	for _, x := range r.Explanations {
		if !f.all && !slices.Contains(r.Chosen, x.Target.Name) {
			continue
		}
		r.MissesSLO = r.MissesSLO || x.Down > improve.Required(r.System, x.Target.Name)
		if x.Spread == nil { // a simulation has all the values already
			solved = append(solved, x.Target.Name)
		}
	}
	if solved == nil {
		return nil
	}
	opts := f.options(solved)
	opts.At = f.at.seconds
	opts.Measures = []model.Measure{model.MTTF, model.MTTDL, model.DataLoss}
	if r.Unrepaired || r.Timed {
		opts.Measures = append(opts.Measures, model.Reliability, model.IntervalAvailability)
	}
	limited, cancel := answer.HalfTime(ctx)
	defer cancel()
	extra, _, err := answer.Calculate(limited, r.System, opts)
	if err != nil && !answer.IsLimit(err) && limited.Err() == nil {
		return err
	}
	var results []model.Result
	for i := range r.Explanations {
		x := &r.Explanations[i]
		if more := lists.Find(extra, func(e model.Result) bool { return e.Target.Name == x.Target.Name }); more != nil {
			addMeasures(&x.Result, more, opts.Measures)
		}
		results = append(results, x.Result)
	}
	simulated, err := answer.TimeToFailure(limited, r.System, results, solved, answer.Seed)
	if err != nil && limited.Err() == nil {
		return err
	}
	r.SetResults(results)
	r.SetSimulatedMTTF(simulated, answer.Seed)
	for i := range r.Explanations {
		x := &r.Explanations[i]
		if mttf, found := simulated[x.Target.Name]; found {
			addMeasures(&x.Result, &model.Result{Values: []model.Value{mttf}}, []model.Measure{model.MTTF})
		}
	}
	return nil
}

// addMeasures copies the values of some measures from one result to another, or else the reasons why they are absent.
func addMeasures(to, from *model.Result, measures []model.Measure) {
	for _, m := range measures {
		_, had := to.Find(m)
		if v, known := from.Find(m); known {
			others := lists.Filter(to.Values, func(old model.Value) bool { return old.Measure != m })
			to.Values = append(others, v)
		} else if a := from.AbsenceOf(m); a != nil && !had && to.AbsenceOf(m) == nil {
			reason := a.Reason
			if a.Limit { // only this calculation reached the limit
				reason = model.TooManyStates
			}
			to.Absent = append(slices.Clip(to.Absent), reason.Absence([]model.Measure{m}, a.Subjects...))
		}
	}
}

// explain fills r with the explanations and with the verdicts on `survives` requirements, and returns the notes.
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
	ranks := explanationRanks(r.System)
	slices.SortStableFunc(list, func(a, b model.Explanation) int { return ranks[a.Target.Name] - ranks[b.Target.Name] })
	r.Explanations = list
	r.Helpers = helpers
	r.Columns = f.importance.chosen
	r.Rows = f.cuts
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
