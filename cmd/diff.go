package cmd

import (
	"context"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/report"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

type diffFlags struct {
	modelFlags
	outputsFlags
	decideFlags
	against string
	failIf  conditions
	all     bool
}

func (p *program) diffCommand() *cobra.Command {
	f := &diffFlags{}
	c := &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "Show how a change to a model affects availability",
		Long: `diff compares two versions of a model. It shows the edited statements, their
effect on availability and time to failure, new single points of failure, and
the requirements that are now missed or met. With --against REF, it compares
FILE with its version in a git revision. --format markdown writes a comment for
a pull request.

diff exits with 0 unless a --fail-if condition is true. The conditions are:

  requirement breaks    a requirement was met and no longer is
  requirement fails     the same, or a new requirement is not met
  single point appears  a single point of failure is new, or makes more
                        requests fail than before
  MEASURE drops|rises|worsens [AMOUNT]
                        a measure changes by more than AMOUNT, which is a
                        downtime (10m/y) or a share of the old value (5%)

It exits with 1 if a condition is true, and with 3 if the results are too
imprecise to tell.`,
		Example: `  nines diff old.nines new.nines
  nines diff --against main shop.nines
  nines diff --against main shop.nines --fail-if 'requirement breaks'
  nines diff --against main shop.nines --format markdown -o comment.md
  nines diff old.nines new.nines --fail-if 'availability drops 10m/y'`,
		Args: func(c *cobra.Command, args []string) error {
			const hint = "Run `nines diff OLD NEW`, or `nines diff --against REF FILE`."
			if f.against != "" {
				return arguments(1, 1, "one model file with --against", hint)(c, args)
			}
			return arguments(2, 2, "two model files", hint)(c, args)
		},
		ValidArgsFunction: completeFile,
	}
	f.bindModel(c)
	f.bindScenario(c)
	f.bindMission(c)
	flags := c.Flags()
	flags.StringVar(&f.against, "against", "", "compare FILE with its version in the git revision `REF`")
	flags.BoolVar(&f.all, "all", false, "show every service, measure, requirement and cut set")
	flags.Func("fail-if", "exit with 1 if `CONDITION` is true (repeatable)", f.failIf.Set)
	f.decideFlags.bind(c)
	f.outputsFlags.bind(c, report.Formats(new(report.Diff))...)
	c.RunE = func(_ *cobra.Command, args []string) error {
		for i := range f.failIf {
			f.failIf[i].measure = p.currentMeasure(string(f.failIf[i].measure))
		}
		outputs, err := f.outputs(args)
		if err != nil {
			return err
		}
		before, after := args[0], args[len(args)-1]
		was := &report.Side{Check: report.Check{Report: report.Report{System: &model.System{}}}} // stays empty if the model is new
		if f.against != "" {
			before = f.against + ":" + after
			if text, err := gitShow(f.against, after); err == nil {
				if _, err := p.remember(before, text); err != nil {
					return err
				}
				p.revisions[before] = f.against
			} else if !gitLacks(f.against, after) {
				return err
			}
		}
		if _, old := p.sources[before]; old || f.against == "" {
			if was, err = p.evaluateVersion(p.ctx, before, f); err != nil {
				return err
			}
		}
		is, err := p.evaluateVersion(p.ctx, after, f)
		if err != nil {
			return err
		}
		d := report.NewDiff(was, is, changedStatements(p.declarations(before), p.declarations(after)))
		p.addDiffRanges(d, was, is, f)
		p.addDifferences(d, was, is)
		failed, open := f.failIf.check(d, &was.Report, &is.Report)
		d.Failed = failed
		d.Complete = f.all
		for _, condition := range f.failIf {
			d.Conditions = append(d.Conditions, condition.text)
		}
		if err := p.publishAll(outputs, d); err != nil {
			return err
		}
		switch {
		case was.Partial || is.Partial:
			return &exitError{code: exitInterrupted, err: errInterrupted}
		case len(d.Failed) > 0:
			return &exitError{code: exitUnmet}
		case len(open) > 0:
			const hint = "Write the limit as a `require` in the model, and use `--fail-if 'requirement breaks'`."
			return undecided(hint, "The results are too imprecise to decide --fail-if: %s.", strings.Join(open, ", "))
		}
		return nil
	}
	return c
}

// addDifferences estimates the change of each target that is simulated in both versions, with common random numbers.
// That needs versions that differ only in their numbers.
func (p *program) addDifferences(d *report.Diff, was, is *report.Side) {
	simulated := func(r *report.Result) bool {
		return r != nil && r.Measures[model.Unavailability].Method == model.Simulated
	}
	var names []string
	for _, r := range is.Results {
		if len(d.Changes) > 0 && simulated(&r) && simulated(was.ResultOf(r.Name)) {
			names = append(names, r.Name)
		}
	}
	const events = 4_000_000 // for all targets together
	for _, name := range names {
		changes, err := montecarlo.Compare(p.ctx, was.System, is.System, montecarlo.Options{
			Targets: []string{name}, Confidence: answer.Confidence, Seed: answer.Seed, Until: 0.01, Events: int64(events / len(names)),
		})
		if err != nil { // the versions have different components, so their separate intervals are used
			continue
		}
		d.AddDifference(name, changes[0].Difference)
	}
}

// evaluateVersion loads one side of a diff, decides its requirements, and finds its measures and cut sets.
func (p *program) evaluateVersion(ctx context.Context, file string, f *diffFlags) (*report.Side, error) {
	sys, diagnostics, err := p.load([]string{file}, &f.modelFlags)
	if err != nil {
		return nil, err
	}
	s := &report.Side{}
	s.Report, s.Diagnostics = p.newReport("diff", []string{file}, &f.modelFlags, sys), diagnostics
	verdicts, err := p.decide(ctx, &s.Check, f.systems, &f.decideFlags, p.editableText([]string{file}, &f.modelFlags))
	if err != nil {
		return nil, err
	}
	s.SetVerdicts(verdicts)
	if s.Wrong {
		p.showDiagnostics(s.Diagnostics[len(diagnostics):], model.Error)
		return nil, &exitError{code: exitWrong}
	}
	p.showProgress("comparing")
	opts := f.options(f.systems)
	found, err := answer.Evaluate(ctx, sys, answer.Options{Options: opts})
	if err != nil {
		return nil, err
	}
	s.SetResults(found.Results)
	if !s.FaultTree {
		s.SetHeadline(f.systems)
		// An error only leaves the time to failure out. It must not change the exit code of the comparison.
		simulated, _ := answer.TimeToFailure(ctx, sys, found.Results, summary.Choose(sys, f.systems), f.seed)
		s.SetSimulatedMTTF(simulated, f.seed)
	}
	opts.Targets, opts.LongRun, opts.Work = f.targets(sys), true, answer.Work(sys)
	const listed = 1000
	s.Explanations, _, err = analytic.Explain(ctx, sys, analytic.ExplainOptions{Options: opts, Cuts: listed})
	if err != nil && !answer.IsLimit(err) {
		return nil, err
	}
	return s, nil
}

// declarations returns the statements of a model and of the files that it uses; other formats
// have none.
func (p *program) declarations(file string) []dsl.Declaration {
	if source := p.parsed[file]; source != nil {
		return source.Declarations()
	}
	return nil
}

// changedStatements lists the statements that were added, changed or removed.
func changedStatements(before, after []dsl.Declaration) []report.Change {
	old := map[string][]dsl.Declaration{}
	for _, d := range before {
		old[statementKey(d)] = append(old[statementKey(d)], d)
	}
	var list []report.Change
	for _, d := range after {
		was := old[statementKey(d)]
		if len(was) == 0 {
			list = append(list, report.Change{Kind: d.Kind, Name: d.Name, How: "added", Lines: changedLines("", d.Text)})
			continue
		}
		old[statementKey(d)] = was[1:]
		if was[0].Text != d.Text {
			list = append(list, report.Change{Kind: d.Kind, Name: d.Name, How: "changed", Lines: changedLines(was[0].Text, d.Text)})
		}
	}
	for _, d := range before {
		if gone := old[statementKey(d)]; len(gone) > 0 {
			old[statementKey(d)] = gone[1:]
			list = append(list, report.Change{Kind: d.Kind, Name: d.Name, How: "removed", Lines: changedLines(d.Text, "")})
		}
	}
	return list
}

// statementKey identifies a statement across versions: by its name, or by its text if it has none.
func statementKey(d dsl.Declaration) string {
	if d.Name != "" || d.Kind == "model" || d.Kind == "mission" {
		return d.Kind + " " + d.Name
	}
	return d.Text
}

// changedLines lists the lines that differ between two texts, with + or - in front.
func changedLines(before, after string) []string {
	whole := func(text string) []byte {
		if text == "" {
			return nil
		}
		return []byte(text + "\n")
	}
	var list []string
	change := strings.Split(string(diff.Diff("old", whole(before), "new", whole(after))), "\n")
	for _, line := range change[min(3, len(change)):] { // after the names
		if strings.HasPrefix(line, "+") || strings.HasPrefix(line, "-") {
			list = append(list, line[:1]+" "+line[1:])
		}
	}
	return slices.Clip(list)
}
