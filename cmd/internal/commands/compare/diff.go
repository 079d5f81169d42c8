package compare

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/gate"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report/diffs"
	"nines/cmd/internal/words/safe"
	"nines/dsl"
	"nines/model"
)

// diffFlags holds the flags of `nines diff`.
type diffFlags struct {
	cli.ModelFlags
	cli.OutputsFlags
	cli.DecideFlags
	against  string     // the git revision to compare with, or ""
	failIf   conditions // the values of --fail-if
	all      bool       // --all: show the full comparison
	nameOnly bool       // --name-only: list the changed models instead

	version analyze.VersionOptions // follows from the other flags
}

// DiffCommand defines `nines diff`.
func DiffCommand(p *cli.Program) *cobra.Command {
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
  requirement worsens   a requirement was not met and is now missed by more
  single point appears  one failure newly makes requests fail, if only until a
                        failover, or makes more of them fail than before
  MEASURE drops|rises|worsens [AMOUNT]
                        a measure changes by more than AMOUNT, which is a
                        downtime (10m/y) or a share of the old value (5%)

The requirements of OLD still count if NEW loosens or removes them. If NEW has
other "hours", its design is also measured in the hours of OLD.

diff exits with 1 if a condition is true. It exits with 3 if the results are
too imprecise to tell, if a service with a requirement is gone, or if a new
mission time, "up at" or currency changes the meaning of a measure.`,
		Example: `  nines diff old.nines new.nines
  nines diff --against main shop.nines
  nines diff --against main shop.nines --fail-if "requirement breaks"
  nines diff --against main shop.nines --format markdown -o comment.md
  nines diff --against main --name-only models
  nines diff old.nines new.nines --fail-if "availability drops 10m/y"`,
		Args: func(c *cobra.Command, args []string) error {
			const hint = "Run `nines diff OLD NEW`, or `nines diff --against REF FILE`."
			if f.nameOnly {
				return checkNameOnly(c, args, f)
			}
			if f.against != "" {
				return cli.ExactArguments(1, "one model file with --against", hint)(c, args)
			}
			return cli.ExactArguments(2, "two model files", cmp.Or(cli.CompareHint(args, 2), hint))(c, args)
		},
		ValidArgsFunction: cli.CompleteFile,
	}
	f.BindModel(c)
	f.BindScenario(c)
	f.BindMission(c)
	flags := c.Flags()
	flags.StringVar(&f.against, "against", "", "compare FILE with its version in the git revision `REF`")
	flags.BoolVar(&f.all, "all", false, "show every service, measure, requirement and cut set")
	flags.BoolVar(&f.nameOnly, "name-only", false,
		"with --against, only list the models in some files or folders that may have changed")
	flags.Func("fail-if", "exit with 1 if `CONDITION` is true (repeatable)", f.failIf.Set)
	f.DecideFlags.Bind(c)
	f.OutputsFlags.Bind(c, render.Formats(new(diffs.Diff))...)
	c.PreRunE = p.PlanOutput
	c.RunE = func(_ *cobra.Command, files []string) error { return diff(p, files, f) }
	p.AllowDefaultModel(c, cli.DefaultModel{OnlyWith: "against"})
	return c
}

// diff runs `nines diff`. It evaluates two files or, with --against, one file and its version in git, and writes the
// comparison to every output. It then returns an error that sets the exit code if a --fail-if condition is true or
// cannot be decided.
func diff(p *cli.Program, files []string, f *diffFlags) error {
	if f.nameOnly {
		return listChanged(p, files, f)
	}
	// Replace outdated names of measures with the current ones.
	for i := range f.failIf {
		f.failIf[i].Measure = upgradeMeasureName(p, string(f.failIf[i].Measure))
	}
	outputs, err := f.Outputs()
	if err != nil {
		return err
	}
	old, changed, err := openVersions(p, files, f)
	if err != nil {
		return err
	}
	hasJSON := cli.IncludesJSON(outputs)
	opts := analyze.CompareOptions{AllFixes: f.all || hasJSON, OldFixes: hasJSON}
	opts.Readings = slices.ContainsFunc(f.failIf, gate.Condition.WatchesVerdicts)
	f.version.Later = changed.System
	f.OneFix = !opts.AllFixes
	// A simulated value depends on what is simulated with it, and the exit code must not depend on the format.
	f.version.Brief = !f.all && !hasJSON && len(f.failIf) == 0
	f.version.OnlySinglePoints = f.version.Brief
	for _, c := range f.failIf {
		f.version.Watched = append(f.version.Watched, c.Measure)
	}
	c, err := compareVersions(p, old, changed, f, opts)
	if err != nil {
		return err
	}
	f.version.Open = gate.OpenMeasures(c.findings)
	if len(f.version.Open) > 0 {
		// If the time runs out, the first comparison stands.
		if closer, err := compareVersions(p, old, changed, f, opts); err == nil && p.Ctx.Err() == nil {
			c = closer
		}
	}
	isOpen := func(f gate.Finding) bool { return f.Status() == model.Undecided }
	p.Stop.IsDecided = c.inTime && c.findings != nil && !slices.ContainsFunc(c.findings, isOpen)
	if err := p.PublishAll(outputs, c.report); err != nil {
		return err
	}
	return gateOutcome(p, c.findings, c.problems)
}

// A gatedDiff is a comparison of two versions, with the arguments of gateOutcome.
type gatedDiff struct {
	report   *diffs.Diff
	findings []gate.Finding
	problems []model.Diagnostic
	inTime   bool // no result behind the findings was cut short
}

// compareVersions evaluates both versions and checks the conditions of --fail-if. old is nil if the model is new.
func compareVersions(
	p *cli.Program, old, changed *compiled.Model, f *diffFlags, opts analyze.CompareOptions,
) (_ *gatedDiff, err error) {
	var written []dsl.Declaration
	var earlier *analyze.Analyzer
	if old != nil {
		written = old.Declarations()
		if earlier, err = newAnalyzer(p, old.WithNamesOf(p.Ctx, changed), f); err != nil {
			return nil, err
		}
	}
	later, err := newAnalyzer(p, changed, f)
	if err != nil {
		return nil, err
	}
	defer p.ShowFirstResult("new: ", later.Preview)()
	before, after, err := evaluateVersions(p, earlier, later, f.version)
	if err != nil {
		return nil, err
	}

	compared, err := analyze.Compare(p.Ctx, before, after, opts)
	if err != nil {
		return nil, err
	}
	if old != nil {
		compared.Untracked = p.Files.Untracked(old.Paths[0])
	}
	d := present.Diff(before, after, compared, written)
	d.Complete = f.all
	lost := present.AddImportChanges(d, old, changed, before)
	var findings []gate.Finding
	for _, condition := range f.failIf {
		findings = append(findings, condition.Check(&compared.Changes, lost))
	}
	present.AddFindings(d, findings)
	return &gatedDiff{report: d, findings: findings, problems: compared.Problems, inTime: compared.InTime}, nil
}

// gateOutcome returns the error that sets the exit code for the findings of --fail-if. problems say why some old
// requirements do not compile with the new version.
func gateOutcome(p *cli.Program, findings []gate.Finding, problems []model.Diagnostic) error {
	if findings == nil {
		return nil
	}
	worst := slices.MaxFunc(findings, func(a, b gate.Finding) int { return cmp.Compare(a.Reason, b.Reason) })
	var texts []string
	for _, f := range findings {
		if f.Reason == worst.Reason {
			texts = append(texts, safe.Text(f.String()))
		}
	}
	listed := strings.Join(texts, ", ")
	switch {
	case worst.Reason == gate.True:
		return &exit.Error{Code: exit.CodeUnmet}
	case worst.Reason == gate.Unmatched:
		cause := ""
		if len(problems) > 0 {
			cause = " " + problems[0].Summary
		}
		return exit.Undecided("If you renamed or removed it on purpose, review the results by hand.",
			"Cannot decide --fail-if, because a service, component or setting is no longer in the model: %s.%s", listed, cause)
	case worst.Reason == gate.Unrepaired:
		return exit.Undecided("Use a condition such as `--fail-if \"mttf drops 10%\"`.",
			"Cannot decide --fail-if, because long-run averages do not show that a service without repair fails sooner: %s.",
			listed)
	case worst.Reason == gate.EndsDown:
		return exit.Undecided("Check for a lost `repair` time or an overload. If the change is intended, review the results by hand.",
			"Cannot decide --fail-if, because a service now ends up down for good, which the measure does not show: %s.", listed)
	case worst.Reason == gate.Redefined:
		return exit.Undecided("If you changed it on purpose, review the results by hand.",
			"Cannot decide --fail-if, because `mission`, `hours`, `up at` or `currency` has changed what is measured: %s.",
			listed)
	case worst.Reason == gate.Untracked:
		return exit.Undecided("Commit the file, or generate the old version in another folder and run `nines diff OLD NEW`.",
			"Cannot decide --fail-if, because git does not track a used file, so the old results are unknown: %s.", listed)
	case p.MustStop() && !p.Stop.IsDecided: // The timeout may have cut any result short.
		return p.Ctx.Err()
	case worst.Reason == gate.Lost:
		return exit.Undecided("Check the files for a removed workload, fewer replicas, or a changed address, route or selector. "+
			"If the change is intended, review the results by hand.",
			"Cannot decide --fail-if, because the imported files no longer show that requests reach %s.",
			safe.Text(model.JoinNames(worst.Names)))
	case worst.Reason == gate.Unknown:
		return exit.Undecided(safe.Text(worst.Help),
			"Cannot decide --fail-if, because the model leaves a result open: %s.", listed)
	case worst.Reason == gate.Imprecise:
		return exit.Undecided(precisionHint(worst.Condition),
			"The results are too imprecise to decide --fail-if: %s.", listed)
	}
	return nil
}

// precisionHint says how to decide a condition for which the results are too imprecise.
func precisionHint(c gate.Condition) string {
	switch {
	case c.Measure != "":
		return "Write the limit as a `require` in the model, and use `--fail-if \"requirement breaks\"`."
	case c.Text == gate.SinglePointAppears:
		return "Require that the service `survives any component`, and use `--fail-if \"requirement breaks\"`."
	}
	return "If the results are simulated, allow more time, for example with `--time 2m`. Otherwise review them by hand."
}

// openVersions loads the old and the new version of the model. files holds both versions or, with --against,
// only the new one. The result before is nil if the git revision does not have the file.
func openVersions(p *cli.Program, files []string, f *diffFlags) (before, after *compiled.Model, err error) {
	oldFile, newFile := files[0], files[len(files)-1]
	addedSinceRevision := false
	if f.against != "" {
		// ReadRevision returns the name under which p.Files holds the old text, or "" if there is none.
		oldFile, err = p.Files.ReadRevision(f.against, newFile)
		if err != nil {
			return nil, nil, err
		}
		addedSinceRevision = oldFile == ""
	}
	if !addedSinceRevision {
		before, err = openVersion(p, oldFile, f)
		if err != nil {
			return nil, nil, err
		}
	}
	after, err = openVersion(p, newFile, f)
	return before, after, err
}

// openVersion loads one version of the model. If that is invalid, it shows why and returns the error that ends the
// command.
func openVersion(p *cli.Program, file string, f *diffFlags) (*compiled.Model, error) {
	m, err := p.Files.Open(p.Ctx, []string{file}, f.Variant())
	if err != nil {
		return nil, err
	}
	diagnostics, hasErrors := analyze.CheckDiagnostics(m) // an invalid requirement is an error, as in check
	p.ShowDiagnostics(diagnostics, model.Warning)
	if hasErrors {
		return nil, &exit.Error{Code: exit.CodeInvalid}
	}
	return m, nil
}

// newAnalyzer returns the analyzer of one version of the model, and completes f.version from the flags.
func newAnalyzer(p *cli.Program, m *compiled.Model, f *diffFlags) (a *analyze.Analyzer, err error) {
	a = &analyze.Analyzer{Model: m, Options: p.AnalysisOptions(&f.ModelFlags)}
	f.version.DecideOptions = f.ApplyTo(a)
	a.Limits = a.WithNewCache()
	a.Targets, err = m.Select(f.Systems) // each version may have its own number of copies
	return a, err
}

// evaluateVersions evaluates both versions of the model side by side. earlier is nil if the model is new. If the solver
// finds a version invalid, evaluateVersions shows why and returns the error that ends the command.
func evaluateVersions(
	p *cli.Program, earlier, later *analyze.Analyzer, opts analyze.VersionOptions,
) (before, after *analyze.Version, err error) {
	valid := func(v *analyze.Version, err error) (*analyze.Version, error) {
		if err == nil && v.Decision.Invalid != nil {
			p.ShowDiagnostics([]model.Diagnostic{*v.Decision.Invalid}, model.Error)
			return nil, &exit.Error{Code: exit.CodeInvalid}
		}
		return v, err
	}
	finish := later.StartVersion(p.Ctx, opts, earlier)
	if earlier != nil {
		if before, err = valid(earlier.EvaluateVersion(p.Ctx, opts, nil)); err != nil {
			return nil, nil, err
		}
	}
	after, err = valid(finish(before))
	return before, after, err
}
