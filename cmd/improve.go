package cmd

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/improve"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

type improveFlags struct {
	modelFlags
	outputFlags
	limitFlags
	to       share
	takeover duration
	keep     []string
	fewest   bool
	write    string
	picture  pictureFlags
}

func (p *program) improveCommand() *cobra.Command {
	f := &improveFlags{takeover: duration{30, edit.Takeover}}
	c := &cobra.Command{
		Use:   "improve FILE",
		Short: "The fewest changes that reach a target",
		Long: `improve finds the fewest changes that together reach an availability: second
ones and fallbacks, faster repair and detection, fewer bad deploys, and the
scenarios of the file. What no other changes can make up for is marked. Without
--to it takes what the file requires. Where the file says what things cost it
finds the least work, and then the least money.

It exits with 1 if no changes are enough, and says what is in the way.`,
		Example: `  nines improve shop.nines --to 99.99%
  nines improve shop.nines --to 99.99% --keep payments --write better.nines`,
		Args: arguments(1, 1, "one model file", ""),
	}
	f.bindModel(c)
	f.bindScenario(c)
	flags := c.Flags()
	flags.Var(&f.to, "to", "the availability `P` to reach (default what the file requires)")
	flags.Var(&f.takeover, "takeover", "a second one takes over after `T`")
	flags.StringArrayVar(&f.keep, "keep", nil, "leave `NAME` as it is, or the scenario of that title untried (repeatable)")
	flags.BoolVar(&f.fewest, "fewest", false, "the fewest changes, although the file has prices")
	flags.StringVar(&f.write, "write", "", "write the model with all changes to `FILE`")
	f.picture.bindPlot(c, "how the downtime falls")
	f.limitFlags.bind(c)
	f.outputFlags.bind(c, report.Formats(new(report.Improved))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		if err := errors.Join(checkFile("write", f.write, files), f.picture.checkPlot(files, f.file, f.write)); err != nil {
			return err
		}
		if _, err := p.read(files[0]); err != nil {
			return err
		}
		if p.formatOf(files[0]) != native {
			return usageError("nines import writes other formats as models", "nines improve changes model files, got %s", files[0])
		}
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		if err := f.checkKeep(sys, dsl.Scenarios(files[0], p.sources[files[0]])); err != nil {
			return err
		}
		r := &report.Improved{Report: p.newReport("improve", files, &f.modelFlags, sys)}
		r.Selected, r.Diagnostics = f.systems != nil, diagnostics
		text := p.editableText(files, &f.modelFlags)
		text.Takeover = f.takeover.text
		goals, err := f.goals(sys)
		if err != nil {
			return err
		}
		p.showProgress("looking for changes")
		tried := func(sets int) { p.showCount(fmt.Sprintf("%d sets tried", sets)) }
		for _, g := range goals {
			plan, err := improve.Find(p.ctx, sys, g.name, improve.Options{Options: f.options(nil), Text: text, Allowed: g.allowed, Keep: f.keep, Fewest: f.fewest, Simulate: true, Tried: tried})
			if errors.Is(err, improve.ErrUnknown) {
				return &exitError{exitUndecided, err, "--system NAME picks another; nines explain says what is known"}
			}
			if err != nil {
				return err
			}
			r.Plans = append(r.Plans, *plan)
		}
		unreached := slices.ContainsFunc(r.Plans, func(plan model.Plan) bool { return !plan.Reached })
		if f.write != "" && !unreached {
			if err := p.writeImproved(files[0], f.write, text, r); err != nil {
				return err
			}
		}
		if f.picture.file != "" {
			plan, err := onlyPlan(r, "--plot draws")
			if err == nil {
				err = p.draw(r.Chart(plan), &f.picture)
			}
			if err != nil {
				return err
			}
		}
		if f.write != stdio || f.file != stdio || unreached { // else the model is the output
			if err := p.publish(r, &f.outputFlags); err != nil {
				return err
			}
		}
		if unreached && f.write != "" {
			return &exitError{exitUnmet, fmt.Errorf("%s is not written: no changes are enough", f.write), ""}
		}
		if unreached {
			return &exitError{code: exitUnmet}
		}
		return nil
	}
	return c
}

// onlyPlan returns the only plan that has changes, or the first if none has. Several are an error.
func onlyPlan(r *report.Improved, flag string) (*model.Plan, error) {
	plans := lists.Filter(r.Plans, func(plan model.Plan) bool { return len(plan.Steps) > 0 })
	if len(plans) > 1 {
		names := lists.Map(plans, func(plan model.Plan) string { return plan.Target.Name })
		return nil, usageError("--system NAME picks one", "%s the changes for one system or service, there are some for %s", flag, strings.Join(names, ", "))
	}
	return &append(plans, r.Plans[0])[0], nil
}

// checkKeep refuses names of --keep that the model does not have.
func (f *improveFlags) checkKeep(sys *model.System, scenarios []string) error {
	names := scenarios
	for i := range sys.Parts {
		names = append(names, model.Unindexed(sys.Parts[i].Name), sys.Parts[i].Template)
	}
	for i := range sys.Nodes {
		names = append(names, model.Unindexed(sys.Nodes[i].Name))
	}
	for _, m := range sys.Maintenances {
		names = append(names, model.Unindexed(m.Name))
	}
	for _, name := range f.keep {
		plain := model.Unindexed(name)
		if !slices.ContainsFunc(names, func(s string) bool { return s == name || improve.Keeps(plain, s) }) {
			return usageError(didYouMean(name, lists.Unique(lists.Filter(names, func(s string) bool { return s != "" }))), "--keep %s is not in the model", name)
		}
	}
	return nil
}

// A goal is the unavailability that a target may have.
type goal struct {
	name    string
	allowed float64
}

// goals returns those of the command line, else those of the file.
func (f *improveFlags) goals(sys *model.System) ([]goal, error) {
	names, _ := f.explainedTargets(sys)
	if f.to.text != "" {
		return lists.Map(names, func(name string) goal { return goal{name, f.to.p.Q} }), nil
	}
	var list []goal
	for _, t := range sys.Targets {
		if f.systems != nil && !slices.Contains(f.systems, t.Name) {
			continue
		}
		if allowed := improve.Required(sys, t.Name); !math.IsInf(allowed, 1) {
			list = append(list, goal{t.Name, allowed})
		}
	}
	if list == nil {
		return nil, usageError("say what to reach, as in --to 99.99%", "%s requires no availability", strings.Join(names, ", "))
	}
	return list, nil
}

// writeImproved writes the model with the changes of the only plan that has some.
func (p *program) writeImproved(file, to string, text *edit.Text, r *report.Improved) error {
	plan, err := onlyPlan(r, "--write writes")
	if err != nil {
		return err
	}
	source := p.sources[file]
	changed := map[string][]byte{file: source}
	maps.Copy(changed, text.Apply(plan.Edits()))
	if len(changed) > 1 {
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(changed)), func(name string) bool { return name == file })
		return usageError("--format json lists the edits of each file, --keep NAME leaves something as it is", "--write writes one file, and there are changes to %s too", strings.Join(names, ", "))
	}
	if filepath.Dir(file) != filepath.Dir(to) && to != stdio && len(dsl.Parse(file, source).Uses()) > 0 {
		return usageError("write it to "+filepath.Join(filepath.Dir(file), filepath.Base(to)), "%s uses files beside it, which %s would not find", file, to)
	}
	if canonical, _ := dsl.Format(file, source); bytes.Equal(canonical, source) {
		changed[file], _ = dsl.Format(file, changed[file])
	}
	p.lineEndings[to] = p.lineEndings[file]
	if err := p.write(to, changed[file]); err != nil {
		return err
	}
	r.Written = to
	return nil
}
