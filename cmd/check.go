package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/dsl"
	"nines/model"
)

type checkFlags struct {
	variantFlags
	outputsFlags
	decideFlags
	strict, exitZero bool
	fix              bool
	sure             share
	shown            map[model.Diagnostic]bool
	stopped          error // why some files were not checked
}

func (p *program) checkCommand() *cobra.Command {
	f := &checkFlags{decideFlags: decideFlags{verdictsOnly: true}, shown: map[model.Diagnostic]bool{}}
	c := &cobra.Command{
		Use:   "check FILE...",
		Short: "Check whether a model meets its requirements and SLOs",
		Long: `check reports whether each "require" and "slo" statement of a model is met, and
suggests a fix for those that are missed. It calculates the answer where it can,
and otherwise simulates until the verdict is clear. A folder stands for all the
*.nines files in it and in its subfolders.

"fix:" is a change that meets the requirement. "try first:" is the most helpful
single change, but it may not be enough.

Exit codes:
  0  every requirement is met
  1  a requirement is missed, or there is a warning and --strict is set
  2  a model or the command line has an error
  3  no requirement is missed, but one is undecided`,
		Example: `  nines check shop.nines
  nines check shop.nines --fix
  nines check models --scenario all --strict
  nines check shop.nines -o junit:report.xml -o sarif:nines.sarif
  nines check shop.nines --format markdown -o comment.md`,
		Args: someModels,
	}
	flags := c.Flags()
	flags.BoolVar(&f.strict, "strict", false, "exit with 1 if there are warnings")
	flags.BoolVar(&f.fix, "fix", false, "first correct unambiguous typos in the model files")
	flags.BoolVar(&f.exitZero, "exit-zero", false, "exit with 0 even if requirements are missed or undecided")
	flags.Var(&f.sure, "sure", "count a requirement as met only if its chance is at least `P`, given the ranges of the params")
	f.variantFlags.bind(c)
	f.decideFlags.bind(c)
	f.outputsFlags.bind(c, report.Formats(new(report.Checks))...)
	c.RunE = func(_ *cobra.Command, args []string) error {
		var files []string
		for _, arg := range args {
			found, err := filesIn([]string{arg}, extension)
			switch {
			case err != nil:
				return err
			case len(found) == 0:
				return usageError("Name a model file, or a folder with *"+extension+" files.", "There are no model files in %s.", arg)
			}
			files = append(files, found...)
		}
		if f.fix {
			for _, file := range files {
				if err := p.fix(file); err != nil {
					return err
				}
			}
		}
		outputs, err := f.outputs(files)
		if err != nil {
			return err
		}
		c, err := p.checkAll(files, f)
		if err != nil {
			return err
		}
		if err := p.publishAll(outputs, c); err != nil {
			return err
		}
		return f.outcome(c)
	}
	return c
}

// outcome returns the error that sets the exit code. A missed requirement takes precedence over an undecided one.
func (f *checkFlags) outcome(c *report.Checks) error {
	switch {
	case c.Wrong():
		return &exitError{code: exitWrong}
	case errors.Is(f.stopped, context.Canceled):
		return &exitError{code: exitInterrupted} // the error has been shown
	case c.Partial():
		return &exitError{code: exitInterrupted, err: errInterrupted}
	case f.exitZero:
	case c.Unmet():
		return &exitError{code: exitUnmet}
	case c.Undecided() || f.stopped != nil:
		return &exitError{code: exitUndecided}
	}
	return nil
}

// checkAll checks every file in every scenario that was asked for. It continues after a model with errors.
func (p *program) checkAll(files []string, f *checkFlags) (*report.Checks, error) {
	var list []report.Check
	var left []string
	for _, file := range groupByModel(files) {
		if p.ctx.Err() != nil {
			left = append(left, file[0])
			continue
		}
		scenarios, err := p.scenarios(file[0], f.scenarios)
		if err != nil {
			return nil, err
		}
		for _, scenario := range scenarios {
			m, err := p.check(file, scenario, f)
			p.showDiagnostics(lists.Filter(m.Diagnostics, func(d model.Diagnostic) bool {
				shown := f.shown[d]
				f.shown[d] = true
				return !shown
			}), model.Warning)
			if err != nil && p.ctx.Err() != nil {
				left = append(left, file[0])
				break
			}
			if err != nil {
				return nil, err
			}
			list = append(list, m)
		}
	}
	if left != nil {
		f.stopped = p.ctx.Err()
		p.progressLine.Load().end()
		problem := fmt.Sprintf("The check stopped early (%v). Not checked: %s.", p.describeError(f.stopped), strings.Join(left, ", "))
		help := ""
		if errors.Is(f.stopped, context.DeadlineExceeded) {
			help = "Allow more time with a higher `--timeout`."
		}
		report.Failure(p.stderr, problem, help, p.style(p.stderr))
	}
	return report.NewChecks(list, rules()), nil
}

// check decides the requirements of one model in one scenario.
func (p *program) check(files []string, scenario string, f *checkFlags) (report.Check, error) {
	flags := f.inScenario(scenario)
	sys, diagnostics, err := p.open(files, flags)
	m := report.Check{Strict: f.strict, Wrong: promoteErrors(diagnostics) || sys == nil}
	if m.Wrong {
		sys = &model.System{}
	}
	m.Report = p.newReport("check", files, flags, sys)
	m.Diagnostics = diagnostics
	if m.Wrong {
		m.SetVerdicts(nil)
		return m, err
	}
	systems := expandCopies(sys, f.systems)
	if err := checkTargets(sys, systems); err != nil {
		return m, err
	}
	verdicts, err := p.decide(p.ctx, &m, systems, &f.decideFlags, p.editableText(files, flags))
	m.Diagnostics = append(m.Diagnostics, p.ambiguityNotes(sys, m.Diagnostics)...)
	if f.sure.p.P > 0 || uncertainty.Quick(sys) {
		m.Diagnostics = append(m.Diagnostics, p.addCases(files, flags, sys, verdicts, f.options(nil), f.sure.p.P)...)
	} else if slices.ContainsFunc(verdicts, func(v model.Verdict) bool { return v.Requirement.Survives == nil }) {
		m.Diagnostics = append(m.Diagnostics, rangesLeftOut(sys, "Add `--sure 90%` to take the ranges into account.")...)
	}
	m.Sure = f.sure.p.P > 0 && uncertainty.Params(sys) != nil
	m.SetVerdicts(verdicts)
	return m, err
}

// fix applies the suggested edits of a file's errors to the file, and lists them.
func (p *program) fix(file string) error {
	if file == stdio || p.formatOf(file) != native {
		return usageError("Name a *"+extension+" file, or leave out `--fix`.", "--fix can only edit model files, not `%s`.", file)
	}
	text, err := p.read(file)
	if err != nil {
		return err
	}
	fixed, changes := dsl.Fix(file, text, p.dslOptions())
	if len(changes) == 0 || p.ctx.Err() != nil {
		return p.ctx.Err()
	}
	if err := p.write(file, fixed); err != nil {
		return err
	}
	p.sources[file] = fixed
	for _, c := range changes {
		change := "removed text"
		if text := strings.TrimSpace(c.Text); text != "" {
			change = "corrected to `" + text + "`"
		}
		fmt.Fprintf(p.stderr, "%s:%d: %s\n", file, c.At.Line, change)
	}
	return nil
}

// promoteErrors turns warnings about unreadable requirements into errors, and reports whether the list has any error.
// Only check needs the requirements; other commands go on without them.
func promoteErrors(diagnostics []model.Diagnostic) bool {
	found := false
	for i := range diagnostics {
		if d := &diagnostics[i]; strings.HasPrefix(d.Code, "E") {
			d.Severity = model.Error
			found = true
		}
	}
	return found
}
