package cmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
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
			f.failIf[i].measure = p.today(string(f.failIf[i].measure))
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
				if _, err := p.keep(before, text); err != nil {
					return err
				}
				p.revisions[before] = f.against
			} else if !gitLacks(f.against, after) {
				return err
			}
		}
		if _, old := p.sources[before]; old || f.against == "" {
			if was, err = p.version(p.ctx, before, f); err != nil {
				return err
			}
		}
		is, err := p.version(p.ctx, after, f)
		if err != nil {
			return err
		}
		d := report.NewDiff(was, is, changes(p.declarations(before), p.declarations(after)))
		p.addDiffRanges(d, was, is, f)
		p.addDifferences(d, was, is)
		failed, open := f.failIf.check(d, &was.Report, &is.Report)
		d.Failed = failed
		if err := p.publishAll(outputs, d); err != nil {
			return err
		}
		switch {
		case was.Partial || is.Partial:
			return &failure{exitInterrupted, errors.New("interrupted"), ""}
		case len(d.Failed) > 0:
			return &failure{code: exitUnmet}
		case len(open) > 0:
			return &failure{exitUndecided, fmt.Errorf("not known: %s", strings.Join(open, "; ")), "`require` in the model is decided by simulation; then say --fail-if 'requirement breaks'"}
		}
		return nil
	}
	return c
}

// addDifferences simulates both versions with the same random numbers, as far as both were simulated and
// differ in figures alone.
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
		if err != nil { // parts come or go, and the intervals of both have to do
			continue
		}
		d.AddDifference(name, changes[0].Difference)
	}
}

// addDiffRanges says how sure the changes are: both versions get the same choices of params with
// ranges.
func (p *program) addDiffRanges(d *report.Diff, was, is *report.Side, f *diffFlags) {
	names := uncertainty.Params(was.System, is.System)
	if names == nil || was.File == "" || !uncertainty.Quick(was.System) || !uncertainty.Quick(is.System) {
		return
	}
	choices := uncertainty.Choices(names)
	before, err := p.evaluateChoices([]string{was.File}, &f.modelFlags, f.options(f.systems), choices)
	if err != nil {
		return
	}
	after, err := p.evaluateChoices([]string{is.File}, &f.modelFlags, f.options(f.systems), choices)
	if err != nil {
		return
	}
	for i := range after[0] {
		name := after[0][i].Target.Name
		k := slices.IndexFunc(before[0], func(r model.Result) bool { return r.Target.Name == name })
		if k < 0 {
			continue
		}
		var changes []float64
		for c := range choices {
			u, known := before[c][k].Find(model.Downtime)
			v, still := after[c][i].Find(model.Downtime)
			if !known || !still {
				break
			}
			changes = append(changes, v.Value-u.Value)
		}
		if len(changes) == len(choices) {
			d.AddRange(name, uncertainty.RangeOf(changes))
		}
	}
}

// gitShow runs git for the text of a file.
func gitShow(ref, file string) ([]byte, error) {
	git := exec.Command("git", "show", "--end-of-options", ref+":./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
	var said bytes.Buffer
	git.Stderr = &said
	text, err := git.Output()
	if err != nil {
		why, _, _ := strings.Cut(strings.TrimSpace(said.String()), "\n")
		why = cmp.Or(strings.TrimPrefix(why, "fatal: "), err.Error())
		return nil, wrong("--against expects a revision as git knows it, such as main or HEAD~1", "cannot read %s of %s: %s", file, ref, why)
	}
	return text, nil
}

// gitLacks says whether a revision is known, and has no such file.
func gitLacks(ref, file string) bool {
	git := exec.Command("git", "ls-tree", "--name-only", "--end-of-options", ref, "--", "./"+filepath.Base(file))
	git.Dir = filepath.Dir(file)
	names, err := git.Output()
	return err == nil && len(names) == 0
}

// version finds out about one version.
func (p *program) version(ctx context.Context, file string, f *diffFlags) (*report.Side, error) {
	sys, diagnostics, err := p.load([]string{file}, &f.modelFlags)
	if err != nil {
		return nil, err
	}
	s := &report.Side{}
	s.Report, s.Diagnostics = p.newReport("diff", []string{file}, &f.modelFlags, sys), diagnostics
	verdicts, err := p.decide(ctx, &s.Check, f.systems, &f.decideFlags, p.text([]string{file}, &f.modelFlags))
	if err != nil {
		return nil, err
	}
	s.SetVerdicts(verdicts)
	if s.Wrong {
		p.show(s.Diagnostics[len(diagnostics):], model.Error)
		return nil, &failure{code: exitWrong}
	}
	p.watch("comparing")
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

// declarations are the statements of a model and of the files that it uses; other formats
// have none.
func (p *program) declarations(file string) []dsl.Declaration {
	if source := p.parsed[file]; source != nil {
		return source.Declarations()
	}
	return nil
}

// changes pairs statements by what they name, others by all that they say.
func changes(before, after []dsl.Declaration) []report.Change {
	old := map[string][]dsl.Declaration{}
	for _, d := range before {
		old[identity(d)] = append(old[identity(d)], d)
	}
	var list []report.Change
	for _, d := range after {
		was := old[identity(d)]
		if len(was) == 0 {
			list = append(list, report.Change{Kind: d.Kind, Name: d.Name, How: "added", Lines: lines("", d.Text)})
			continue
		}
		old[identity(d)] = was[1:]
		if was[0].Text != d.Text {
			list = append(list, report.Change{Kind: d.Kind, Name: d.Name, How: "changed", Lines: lines(was[0].Text, d.Text)})
		}
	}
	for _, d := range before {
		if gone := old[identity(d)]; len(gone) > 0 {
			old[identity(d)] = gone[1:]
			list = append(list, report.Change{Kind: d.Kind, Name: d.Name, How: "removed", Lines: lines(d.Text, "")})
		}
	}
	return list
}

// identity is what a statement has in common with its other version.
func identity(d dsl.Declaration) string {
	if d.Name != "" || d.Kind == "model" || d.Kind == "mission" {
		return d.Kind + " " + d.Name
	}
	return d.Text
}

// lines lists those that differ between two texts.
func lines(before, after string) []string {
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

// conditions are those of --fail-if.
type conditions []condition

// A condition on the difference between two versions of a model.
type condition struct {
	text    string
	measure model.Measure // that moves; "" of an event
	way     string        // "drops", "rises" or "worsens"
	down    float64       // by more than so much of the time down, as a share
	part    float64       // by more than this part of itself
}

// The events that a condition may name.
const (
	breaks  = "requirement breaks"
	fails   = "requirement fails"
	appears = "single point appears"
)

func (c *conditions) Set(s string) error {
	words := strings.Fields(s)
	one := condition{text: strings.Join(words, " ")}
	if slices.Contains([]string{breaks, fails, appears}, one.text) {
		*c = append(*c, one)
		return nil
	}
	if len(words) < 2 || len(words) > 3 {
		return wrong(conditionHint, "expected a measure and what it does")
	}
	one.measure, one.way = model.Measure(words[0]), words[1]
	if names := measureNames(); !slices.Contains(names, words[0]) && words[0] != served {
		return wrong(didYouMean(words[0], names), "unknown measure %s", words[0])
	}
	if ways := []string{"drops", "rises", "worsens"}; !slices.Contains(ways, one.way) {
		return wrong(didYouMean(one.way, ways), "expected drops, rises or worsens, got %s", one.way)
	}
	if len(words) == 3 && strings.Contains(words[2], "/") {
		a, err := availability(words[2])
		if one.measure != served && one.measure != model.Availability && one.measure != model.Unavailability && one.measure != model.Downtime {
			return wrong(conditionHint, "only availability and downtime move by a time, got %s with %s", words[2], one.measure)
		}
		if err != nil {
			return err
		}
		one.down = a.Q
	} else if len(words) == 3 {
		p, err := dsl.Probability(words[2])
		if err != nil {
			return wrong(conditionHint, "%s: %w", words[2], err)
		}
		one.part = p.P
	}
	*c = append(*c, one)
	return nil
}

const conditionHint = `write it like "availability drops", "availability drops 10m/y", "mttf drops 5%", "requirement breaks", "requirement fails" or "single point appears"`

// check lists the conditions that came true, and where, and those of which that
// is not known.
func (c conditions) check(d *report.Diff, before, after *report.Report) (failed, open []string) {
	failed = []string{}
	for _, one := range c {
		var where, perhaps []string
		switch one.text {
		case breaks:
			where = d.Broken(false)
		case fails:
			where = d.Broken(true)
		case appears:
			where = d.NewSingles()
		default:
			where, perhaps = one.moved(before, after, len(d.Changes) > 0)
		}
		if len(where) > 0 {
			failed = append(failed, fmt.Sprintf("%s (%s)", one.text, strings.Join(where, ", ")))
		} else if len(perhaps) > 0 {
			open = append(open, fmt.Sprintf("%s (%s)", one.text, strings.Join(perhaps, ", ")))
		}
	}
	return failed, open
}

// moved names the targets of which the measure moves further in the wrong direction
// than is allowed, and those of which it may. The change of what is near 1 is that of
// its complement, which has the digits.
func (c *condition) moved(before, after *report.Report, edited bool) (certain, perhaps []string) {
	for _, result := range after.Results {
		old := before.ResultOf(result.Name)
		if old == nil {
			continue
		}
		was, is := old.Measures, result.Measures
		a, known := was.Find(c.measure)
		b, still := is.Find(c.measure)
		if !known || !still {
			if edited && (unsure(was) || unsure(is)) {
				perhaps = append(perhaps, result.Name)
			}
			continue
		}
		allowed := model.Value{Low: c.down, High: c.down}
		if c.measure == model.Downtime {
			allowed.Low, allowed.High = c.down*model.Year, c.down*model.Year
		}
		if part := report.Ends(a); c.part > 0 {
			allowed.Low, allowed.High = c.part*math.Abs(part.Low), c.part*math.Abs(part.High)
		}
		falls := c.way == "drops" || c.way == "worsens" && c.measure.MoreIsBetter()
		if c.measure.NearOne() && a.Value > 0.5 {
			a, b, falls = a.Not(), b.Not(), !falls
		}
		a, b = report.Ends(a), report.Ends(b)
		if falls {
			a, b = b, a
		}
		least, most := b.Low-a.High, b.High-a.Low
		moved := report.Moved(was, is, c.measure)
		switch {
		case least > allowed.High && moved:
			certain = append(certain, result.Name)
		case most > allowed.Low && (moved || report.Hides(was, is, c.measure, edited)):
			perhaps = append(perhaps, result.Name)
		}
	}
	return certain, perhaps
}

// unsure says whether the down time of a target is not known, or between bounds:
// then what it lacks is something that could not be found out.
func unsure(r report.Measures) bool {
	v, known := r.Find(model.Unavailability)
	return !known || v.Bounded
}
