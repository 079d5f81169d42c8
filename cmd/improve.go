package cmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/improve"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/summary"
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
	all      bool
	write    string
	picture  pictureFlags
}

func (p *program) improveCommand() *cobra.Command {
	f := &improveFlags{takeover: duration{30, edit.Takeover}}
	c := &cobra.Command{
		Use:   "improve FILE",
		Short: "Find the fewest changes that reach an availability target",
		Long: `improve finds the fewest changes that together reach an availability target.
It tries more replicas, fallbacks, faster detection and repair, fewer bad
deploys, and the model's own scenarios. A plan must not break a requirement that
is met today.

Without --to, it makes a plan for each availability or downtime requirement.
If the model has prices, it first minimizes the number of changes that have no
price, such as faster repairs, and then the monthly cost.

improve exits with 1 if it finds no plan, and names the remaining causes.`,
		Example: `  nines improve shop.nines --to 99.99%
  nines improve shop.nines --to 99.99% --keep payments --write better.nines`,
		Args: arguments(1, 1, "one model file", ""),
	}
	f.bindModel(c)
	f.bindScenario(c)
	flags := c.Flags()
	flags.Var(&f.to, "to", "the availability `P` to reach, such as 99.99% (default: the model's requirements)")
	flags.Var(&f.takeover, "takeover", "assume that failover to an added replica takes `T`")
	flags.StringArrayVar(&f.keep, "keep", nil, "do not change the component or service `NAME`, or do not try the scenario with that title (repeatable)")
	flags.BoolVar(&f.fewest, "fewest", false, "minimize the number of changes even if the model has prices")
	flags.BoolVar(&f.all, "all", false, "show every note")
	flags.StringVar(&f.write, "write", "", "save the model with the changes as `FILE`")
	f.picture.bindPlot(c, "how the downtime falls with each change")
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
			return usageError("Run `nines explain "+files[0]+"` to rank single fixes instead.",
				"`nines improve` edits models in the nines language, but %s is in another format.", files[0])
		}
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		if err := f.checkKeep(sys, dsl.Scenarios(files[0], p.sources[files[0]])); err != nil {
			return err
		}
		r := &report.Improved{Report: p.newReport("improve", files, &f.modelFlags, sys)}
		r.Selected = f.systems != nil
		r.Complete = f.all
		r.Diagnostics = diagnostics
		text := p.editableText(files, &f.modelFlags)
		text.Takeover = f.takeover.text
		goals, err := f.goals(sys)
		if err != nil {
			return err
		}
		p.showProgress("looking for changes")
		tried := func(sets int) { p.showCount(fmt.Sprintf("%d combinations tried", sets)) }
		for _, g := range goals {
			plan, err := improve.Find(p.ctx, sys, g.name, improve.Options{
				Options:  f.options(nil),
				Text:     text,
				Allowed:  g.allowed,
				Keep:     f.keep,
				Fewest:   f.fewest,
				Simulate: true,
				Tried:    tried,
			})
			switch {
			case errors.Is(err, improve.ErrUnrepaired):
				return undecided("Run `nines explain` to rank fixes by their effect over the mission.",
					"%s is never repaired, so it has no long-run availability to improve.", g.name)
			case errors.Is(err, improve.ErrUnknown):
				return undecided("Run `nines eval --all` to see why, or choose another service with `--system NAME`.",
					"Changes to %s cannot be compared, because its long-run availability could not be calculated.", g.name)
			}
			if err != nil {
				return err
			}
			r.Plans = append(r.Plans, *plan)
		}
		r.Diagnostics = append(r.Diagnostics, f.windowNotes(p.ctx, sys, text, r.Plans)...)
		unreached := slices.ContainsFunc(r.Plans, func(plan model.Plan) bool { return !plan.Reached })
		if f.write != "" && !unreached {
			if err := p.writeImproved(files[0], f.write, text, r); err != nil {
				return err
			}
		}
		if f.picture.file != "" {
			plan, err := onlyPlan(r, "--plot")
			if err == nil {
				err = p.draw(r.Chart(plan), &f.picture)
			}
			if err != nil {
				return err
			}
		}
		if f.write != stdio || f.file != stdio || unreached { // otherwise the changed model is the output
			if err := p.publish(r, &f.outputFlags); err != nil {
				return err
			}
		}
		if unreached && f.write != "" {
			return usageError("Choose a lower target with `--to`.",
				"%s was not written, because no plan reaches the target.", f.write).withCode(exitUnmet)
		}
		if unreached {
			return &exitError{code: exitUnmet}
		}
		return nil
	}
	return c
}

// windowNotes returns the notes on requirements for a share of good windows, which plans do not aim for. Without --to,
// they also cover the services that have no plan.
func (f *improveFlags) windowNotes(ctx context.Context, sys *model.System, text *edit.Text, plans []model.Plan) (notes []model.Diagnostic) {
	for _, t := range sys.Targets {
		plan := lists.Find(plans, func(plan model.Plan) bool { return plan.Target.Name == t.Name })
		selected := f.to.text == "" && (f.systems == nil || slices.Contains(f.systems, t.Name))
		switch {
		case plan != nil && len(plan.Steps) > 0:
			if changed := text.Load(plan.Edits()); changed != nil {
				notes = append(notes, improve.WindowNotes(ctx, changed, t.Name, true)...)
			}
		case plan != nil || selected:
			notes = append(notes, improve.WindowNotes(ctx, sys, t.Name, false)...)
		}
	}
	return notes
}

// onlyPlan returns the only plan that has changes, or the first if none has. It is an error if several have.
func onlyPlan(r *report.Improved, flag string) (*model.Plan, error) {
	plans := lists.Filter(r.Plans, func(plan model.Plan) bool { return len(plan.Steps) > 0 })
	if len(plans) > 1 {
		names := lists.Map(plans, func(plan model.Plan) string { return plan.Target.Name })
		return nil, usageError("Choose one, for example with `--system "+names[0]+"`.",
			"`%s` needs a single plan, but there are plans for %s.", flag, model.JoinNames(names))
	}
	return &append(plans, r.Plans[0])[0], nil
}

// checkKeep returns an error if --keep names something that is not in the model.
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
			known := lists.Unique(lists.Filter(names, func(s string) bool { return s != "" }))
			return usageError(didYouMean(name, known), "`--keep %s` does not name a component, service or scenario of the model.", name)
		}
	}
	return nil
}

// A goal is the unavailability that a service is allowed to have.
type goal struct {
	name    string
	allowed float64
}

// goals returns the goal of --to for the headline services or, without that flag, the goals that the model requires.
func (f *improveFlags) goals(sys *model.System) ([]goal, error) {
	names := summary.Choose(sys, f.systems)
	if f.format.value == "json" && f.write == "" && f.picture.file == "" {
		names, _ = f.explainedTargets(sys) // programs look up the plan of any top-level service
	}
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
	for i := range sys.Requirements {
		q := &sys.Requirements[i]
		selected := f.systems == nil || slices.Contains(f.systems, sys.Targets[q.Target].Name)
		if list == nil && selected && improve.IsWindowed(q) {
			return nil, usageError("Run `nines check` to get a fix for it.",
				"There is no target to reach: `nines improve` plans for the average availability, but `%s` asks for a share of good windows.", q.Text)
		}
	}
	if list == nil {
		return nil, usageError("Give a target, such as `--to 99.99%`.",
			"There is no target to reach: the model has no availability or downtime requirement for %s.", model.JoinNames(names))
	}
	return list, nil
}

// writeImproved writes the model with the changes of the only plan that has some.
func (p *program) writeImproved(file, to string, text *edit.Text, r *report.Improved) error {
	plan, err := onlyPlan(r, "--write")
	if err != nil {
		return err
	}
	source := p.sources[file]
	changed := map[string][]byte{file: source}
	maps.Copy(changed, text.Apply(plan.Edits()))
	if len(changed) > 1 {
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(changed)), func(name string) bool { return name == file })
		return usageError("Exclude the components of other files with `--keep NAME`, or get the edits with `--format json`.",
			"`--write` saves only one file, but the plan also changes %s.", model.JoinNames(names))
	}
	if filepath.Dir(file) != filepath.Dir(to) && to != stdio && len(dsl.Parse(file, source).Uses()) > 0 {
		return usageError("Save it in the same folder, with `--write "+filepath.Join(filepath.Dir(file), filepath.Base(to))+"`.",
			"%s would not load: it is in another folder than %s, which refers to other files by relative paths.", to, file)
	}
	var complete bool
	if changed[file], complete = text.WithSettings(changed[file]); !complete {
		return usageError("Write these values into "+file+", and run the command again without those flags.",
			"%s was not written, because the values from `--set` or `--scenario` could not be saved in it.", to)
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
