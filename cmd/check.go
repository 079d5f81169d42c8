package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
	"nines/model"
)

// checkFlags holds the flags of `nines check`, and what the command remembers from one model to the next.
type checkFlags struct {
	variantFlags       // --set, --system, --mission and --scenario
	outputsFlags       // --format and --output
	decideFlags        // how much to calculate and simulate
	strict       bool  // --strict: warnings fail the check
	exitZero     bool  // --exit-zero: missed and undecided requirements do not fail the check
	fix          bool  // --fix: correct typos first
	sure         share // --sure: the probability with which a requirement must be met, given uncertain params

	slo sloFiles

	usedFiles func() (map[string]bool, error) // the absolute paths of the files that the checked models use

	shown   map[model.Diagnostic]bool // diagnostics that were printed for an earlier scenario
	stopped error                     // the timeout or interruption that left some files unchecked, or nil
}

// checkCommand defines `nines check`.
func (p *program) checkCommand() *cobra.Command {
	f := &checkFlags{shown: map[model.Diagnostic]bool{}}
	c := &cobra.Command{
		Use:   "check FILE...",
		Short: "Check whether a model meets its requirements and SLOs",
		Long: `check reports whether each "require" and "slo" statement of a model is met, and
suggests a fix for those that are missed. It calculates the answer where it can,
and otherwise simulates until the verdict is clear. A folder stands for all the
*.nines files in it and in its subfolders.

With --slo, check also reads the SLOs in files of Sloth, Pyrra or OpenSLO. It
lists the SLOs that it cannot check, such as those for latency.

"fix:" is a change that meets the requirement. "try first:" is the most helpful
single change, but it may not be enough. nines improve combines several changes.

Exit codes:
  0  every requirement is met
  1  a requirement is missed, or there is a warning and --strict is set
  2  a model or the command line has an error
  3  no requirement is missed, but one is undecided`,
		Example: `  nines check shop.nines
  nines check shop.nines --fix
  nines check shop.nines --slo slos/
  nines check models --scenario all --strict
  nines check shop.nines -o junit:report.xml -o sarif:nines.sarif
  nines check shop.nines --format markdown -o comment.md`,
		Args: someModels,
	}
	flags := c.Flags()
	flags.BoolVar(&f.strict, "strict", false, "exit with 1 if there are warnings")
	flags.BoolVar(&f.fix, "fix", false, "first correct unambiguous typos in the model files")
	flags.BoolVar(&f.exitZero, "exit-zero", false, "exit with 0 even if requirements are missed or undecided")
	flags.Var(&f.sure, "sure",
		"count a requirement as met only if its chance is at least `P`, given the ranges of the params")
	flags.StringArrayVar(&f.slo.paths, "slo", nil, "also check the SLOs in this `FILE` or folder (repeatable)")
	flags.Func("map", "assign SLOs to a service, as `PATTERN=NAME`, where * matches any text (repeatable)",
		f.slo.renames.add)
	f.variantFlags.bind(c)
	f.decideFlags.bind(c)
	f.outputsFlags.bind(c, report.Formats(new(report.Checks))...)
	c.RunE = func(_ *cobra.Command, args []string) error { return p.check(args, f) }
	return c
}

// check runs `nines check` on the models in some files, folders and glob patterns. With --fix, it first corrects typos
// in the files. It writes the verdicts to every output, and returns the error that sets the exit code (see f.outcome).
// An argument that matches no model file is an error.
func (p *program) check(args []string, f *checkFlags) error {
	p.stop.exitZero = f.exitZero
	outputs, err := f.outputs()
	if err != nil {
		return err
	}
	files, err := p.findModelFiles(args)
	if err != nil {
		return err
	}
	if err := p.readSLOs(&f.slo); err != nil {
		return err
	}
	if f.fix {
		for _, file := range files {
			if err := p.fixTypos(file); err != nil {
				return err
			}
		}
	}
	f.oneFix = !includesJSON(outputs)
	f.usedFiles = sync.OnceValues(func() (map[string]bool, error) { return p.usedFiles(files) })
	checks, err := p.checkAll(files, f)
	if err != nil {
		return err
	}
	p.stop.isDecided = !checks.Undecided() && f.stopped == nil
	if err := p.publishAll(outputs, checks); err != nil {
		return err
	}
	return f.outcome(checks)
}

// findModelFiles expands files, folders and glob patterns to a list of model files. It returns an error if one of the
// arguments matches no file.
func (p *program) findModelFiles(args []string) ([]string, error) {
	var files []string
	for _, arg := range args {
		found, err := p.find([]string{arg}, load.Extension)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 {
			return nil, usageError("Name a model file, or a folder with *"+load.Extension+" files.",
				"There are no model files in %s.", arg)
		}
		files = append(files, found...)
	}
	return files, nil
}

// outcome returns the error that sets the exit code, or nil for success. The first of these that applies decides:
//
//  1. A model has errors.
//  2. --slo was given, but none of its SLOs was checked.
//  3. A requirement is missed, unless --exit-zero is set.
//  4. A requirement is undecided or the time ran out, unless --exit-zero is set.
func (f *checkFlags) outcome(c *report.Checks) error {
	switch {
	case c.Wrong(): // a model has errors
		return &exitError{code: exitInvalid}
	case f.slo.paths != nil && !f.slo.checked && f.stopped == nil:
		return usageError("Give --slo an SLO for the availability of a service that is checked.",
			"None of the SLOs of --slo could be checked.")
	case f.exitZero:
		return nil
	case c.Unmet():
		return &exitError{code: exitUnmet}
	case c.Undecided() || f.stopped != nil:
		return &exitError{code: exitUndecided}
	}
	return nil
}

// checkAll checks every file in every scenario that was asked for. It continues after a model with errors. After a
// timeout or an interruption it lists the files that it skipped, sets f.stopped, and returns the checks so far.
func (p *program) checkAll(files []string, f *checkFlags) (*report.Checks, error) {
	var checks []report.Check
	var skipped []string
	for _, paths := range load.GroupByModel(files) { // A model is one file, or the several files of a fault tree.
		mainFile := paths[0]
		if p.mustStop() {
			skipped = append(skipped, mainFile)
			continue
		}
		scenarios, err := p.expandScenarios(mainFile, f.scenarios)
		if err != nil {
			return nil, err
		}
		for _, scenario := range scenarios {
			check, err := p.checkScenario(paths, scenario, f)
			if err != nil && p.mustStop() { // The timeout or the interruption cut this check short.
				skipped = append(skipped, mainFile)
				break
			}
			if err != nil {
				return nil, err
			}
			checks = append(checks, check)
		}
	}
	if skipped != nil {
		f.stopped = p.ctx.Err()
		p.showSkipped(skipped)
	}
	// Only now is it known which SLOs belong to none of the models.
	if skipped == nil && len(checks) > 0 && !slices.ContainsFunc(checks, func(c report.Check) bool { return c.Wrong }) {
		leftOut := f.slo.leftOut()
		p.showNewDiagnostics(leftOut, f)
		last := &checks[len(checks)-1]
		last.Diagnostics = append(last.Diagnostics, leftOut...)
	}
	return report.NewChecks(checks, diagnosticRules()), nil
}

// showSkipped tells the user which files were not checked because of a timeout or an interruption.
func (p *program) showSkipped(files []string) {
	p.endProgressLine()
	problem := fmt.Sprintf("The check stopped early (%s). Not checked: %s.",
		failure.Reason(p.ctx.Err(), p.timeout.text), strings.Join(files, ", "))
	help := ""
	if errors.Is(p.ctx.Err(), context.DeadlineExceeded) {
		help = "Allow more time with a higher `--timeout`."
	}
	report.Failure(p.stderr, problem, help, p.style(p.stderr))
}

// checkScenario loads the model in paths, applies the named scenario, and returns the verdicts on its requirements. It
// shows the errors and warnings that were not shown before. Errors in the model are part of the result, and are not
// returned as an error.
func (p *program) checkScenario(paths []string, scenario string, f *checkFlags) (report.Check, error) {
	m, err := p.files.Open(p.ctx, paths, f.inScenario(scenario).variant())
	if err != nil {
		return report.Check{}, err
	}
	f.slo.addTo(m)
	if err := f.excuseCatalog(m); err != nil {
		return report.Check{}, err
	}
	a := &analyze.Analyzer{Model: m, Options: p.analysisOptions(&f.modelFlags)}
	opts := analyze.CheckOptions{DecideOptions: f.applyTo(a), Sure: f.sure.fraction()}
	diagnostics, hasErrors := analyze.CheckDiagnostics(m)
	// A model with errors has no services to select. It still goes to a.Check, which reports the errors.
	if !hasErrors {
		a.Targets, err = m.Select(f.systems)
		if err != nil {
			p.showNewDiagnostics(diagnostics, f)
			return report.Check{}, err
		}
		defer p.showEarlyAnswer(a)()
	}
	c, err := a.Check(p.ctx, opts)
	if err != nil {
		p.showNewDiagnostics(diagnostics, f)
		return report.Check{}, err
	}
	p.showNewDiagnostics(c.Diagnostics, f)
	r := present.Check(m, c)
	r.Strict = f.strict
	f.slo.label(&r)
	return r, nil
}

// showNewDiagnostics shows the errors and warnings among diagnostics that are not in f.shown. It adds all of the
// diagnostics to f.shown.
func (p *program) showNewDiagnostics(diagnostics []model.Diagnostic, f *checkFlags) {
	var fresh []model.Diagnostic
	for _, d := range diagnostics {
		if !f.shown[d] {
			f.shown[d] = true
			fresh = append(fresh, d)
		}
	}
	p.showDiagnostics(fresh, model.Warning)
}

// fixTypos applies the suggested edits of a file's errors to the file, and lists them. It returns an error for standard
// input and for files that are not in the nines language.
func (p *program) fixTypos(file string) error {
	if file == stdio || p.files.FormatOf(file) != load.Native {
		return usageError("Name a *"+load.Extension+" file, or leave out `--fix`.",
			"--fix can only edit model files, not `%s`.", file)
	}
	text, err := p.files.Read(file)
	if err != nil {
		return err
	}
	fixed, changes := dsl.Fix(file, text, p.dslOptions())
	if len(changes) == 0 {
		return nil
	}
	if err := p.edit(file, fixed); err != nil {
		return err
	}
	p.files.Texts[file] = fixed // The check that follows reads the file from this cache.
	for _, c := range changes {
		change := "removed text"
		if text := strings.TrimSpace(c.Text); text != "" {
			change = "corrected to `" + text + "`"
		}
		fmt.Fprintf(p.stderr, "%s:%d: %s\n", file, c.At.Line, change)
	}
	return nil
}
