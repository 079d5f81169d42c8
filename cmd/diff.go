package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/report"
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
}

func (p *program) diffCommand() *cobra.Command {
	f := &diffFlags{}
	c := &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "What a change of the model does to each measure",
		Long: `diff compares two versions of a model: what it says, what that does to each measure,
which requirements break, which cut sets appear or vanish. With --against REF the old
version is that of FILE in the git revision REF; a file that is new there is compared
with nothing.

A condition of --fail-if is one of
  MEASURE drops|rises|worsens [AMOUNT]   by more than 10m/y of downtime, or 5% of itself
  requirement breaks                     one that held does not any more
  requirement fails                      the same, or one that is new does not hold
  single point appears                   something takes a system down by itself, or
                                         fails more of its requests than before
Where bounds leave open whether a measure moves so far, the exit code is 3.`,
		Example: `  nines diff old.nines new.nines
  nines diff --against main shop.nines
  nines diff --against main shop.nines --fail-if 'requirement breaks' --format markdown
  nines diff old.nines new.nines --fail-if 'availability drops 10m/y'`,
		Args: func(c *cobra.Command, args []string) error {
			models := 2
			if f.against != "" {
				models = 1
			}
			return arguments(models, models, "two models", "write nines diff OLD NEW, or nines diff --against REF FILE")(c, args)
		},
		ValidArgsFunction: completeFile,
	}
	f.bindModel(c)
	f.bindScenario(c)
	f.bindMission(c)
	flags := c.Flags()
	flags.StringVar(&f.against, "against", "", "compare with the file in the revision `REF` of git")
	flags.Func("fail-if", "exit with 1 if the `CONDITION` comes true (repeatable)", f.failIf.Set)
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
		was := &report.Side{Check: report.Check{Report: report.Report{System: &model.System{}}}} // of a model that is new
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
		if err := p.publishAll(outputs, d); err != nil {
			return err
		}
		switch {
		case was.Partial || is.Partial:
			return &exitError{exitInterrupted, errors.New("interrupted"), ""}
		case len(d.Failed) > 0:
			return &exitError{code: exitUnmet}
		case len(open) > 0:
			return &exitError{exitUndecided, fmt.Errorf("not known: %s", strings.Join(open, "; ")), "`require` in the model is decided by simulation; then say --fail-if 'requirement breaks'"}
		}
		return nil
	}
	return c
}

// addDifferences estimates the change of each target that is simulated in both versions, with common random numbers.
// That needs versions that differ only in their figures.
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
	const events = 4_000_000 // of all
	for _, name := range names {
		changes, err := montecarlo.Compare(p.ctx, was.System, is.System, montecarlo.Options{
			Targets: []string{name}, Confidence: answer.Confidence, Seed: answer.Seed, Until: 0.01, Events: int64(events / len(names)),
		})
		if err != nil { // the versions have different parts; their own intervals must do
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
