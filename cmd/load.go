package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/model"
)

const (
	extension = ".nines"
	stdio     = "-" // the name of standard input and output
	maxFile   = 64 << 20
	maxModel  = 16 << 20 // parsing can take 60 times as much memory
)

// modelFlags are those of commands that read a model and report on it.
type modelFlags struct {
	set         assignments
	scenario    string
	systems     []string
	at, mission duration

	choice uncertainty.Choice // of params with ranges
}

func (f *modelFlags) bind(c *cobra.Command) {
	f.bindModel(c)
	f.bindScenario(c)
	f.bindMission(c)
	c.Flags().Var(&f.at, "at", "report reliability, the chance of no outage, over `DURATION` (default: the mission time)")
}

// systemAlias is another name for the flag --system.
const systemAlias = "service"

// bindModel binds the flags that override params and select systems or services.
func (f *modelFlags) bindModel(c *cobra.Command) {
	f.set = assignments{}
	c.Flags().Var(f.set, "set", "override a param of the model with `NAME=VALUE` (repeatable)")
	c.Flags().StringArrayVar(&f.systems, "system", nil,
		"select the system or service `NAME` (repeatable, alias: --service)")
	c.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == systemAlias {
			return "system"
		}
		return pflag.NormalizedName(name)
	})
}

func (f *modelFlags) bindScenario(c *cobra.Command) {
	c.Flags().StringVar(&f.scenario, "scenario", "", "apply the model's scenario `NAME`")
}

func (f *modelFlags) bindMission(c *cobra.Command) {
	c.Flags().Var(&f.mission, "mission", "set the mission time, the period that the system must survive, to `DURATION`")
}

// inScenario returns a copy of the flags with another scenario.
func (f modelFlags) inScenario(name string) *modelFlags {
	f.scenario = name
	return &f
}

// timed reports whether a time was asked for.
func (f *modelFlags) timed() bool { return f.at.seconds > 0 || f.mission.seconds > 0 }

// targets returns the targets to report: those of --system, else the systems, else all services.
func (f *modelFlags) targets(sys *model.System) []string {
	if f.systems != nil {
		return f.systems
	}
	if systems := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Kind == "system" }); systems != nil {
		return targetNames(systems)
	}
	return targetNames(sys.Targets)
}

// target returns the only selected system or service. If there are several, it returns an error with what as its
// subject, such as "A budget chart".
func (f *modelFlags) target(sys *model.System, what string) (string, error) {
	names := f.targets(sys)
	if len(names) == 0 {
		return "", usageError("Add a `service` to the model.", "%s shows one system or service, but there are none.", what)
	}
	if len(names) > 1 {
		const listed = 10
		hint := fmt.Sprintf("Select one with `--system NAME`: %s.", lists.Join(names, listed))
		return "", usageError(hint, "%s shows one system or service, but there are %d.", what, len(names))
	}
	return names[0], nil
}

// newReport returns a report on a model, without results.
func (p *program) newReport(command string, files []string, f *modelFlags, sys *model.System) report.Report {
	r := report.New(command, report.NewInput(strings.Join(files, " "), f.scenario, f.set, sys), sys)
	r.FaultTree = p.formatOf(files[0]).faultTree
	return r
}

// load reads a model from one file, or a fault tree from several, and shows its errors and warnings. It returns the
// diagnostics of a correct model, and expands copies in --system.
func (p *program) load(files []string, f *modelFlags) (*model.System, []model.Diagnostic, error) {
	sys, diagnostics, err := p.open(files, f)
	if err != nil {
		return nil, nil, err
	}
	p.showDiagnostics(diagnostics, model.Warning)
	if sys == nil {
		return nil, nil, &exitError{code: exitWrong}
	}
	f.systems = expandCopies(sys, f.systems)
	return sys, diagnostics, checkTargets(sys, f.systems)
}

// open reads a model and shows nothing; the system is nil if it is wrong.
func (p *program) open(files []string, f *modelFlags) (*model.System, []model.Diagnostic, error) {
	for _, file := range files {
		if _, err := p.read(file); err != nil {
			return nil, nil, err
		}
	}
	if len(f.set) > 0 || f.scenario != "" {
		flag := "--set"
		if len(f.set) == 0 {
			flag = "--scenario"
		}
		if err := p.expectsParams(flag, files[0]); err != nil {
			return nil, nil, err
		}
	}
	format := p.formatOf(files[0])
	if format == native && len(p.sources[files[0]]) > maxModel {
		return nil, nil, usageError("Declare identical components once and replicate them, as in `node x 1000`.",
			"%s is too large. The limit for a model is %d MiB.", files[0], maxModel>>20)
	}
	sys, diagnostics := format.decode(p, files, f)
	if err := p.ctx.Err(); sys == nil && err != nil {
		return nil, nil, err
	}
	if sys == nil {
		diagnostics = p.explainWrongFormat(format, files, diagnostics)
	}
	return sys, p.redact(files, diagnostics), nil
}

// parse loads a model in the language of nines. After the first call for a file it is safe for concurrent use.
func (p *program) parse(files []string, f *modelFlags) (*model.System, []model.Diagnostic) {
	file := files[0]

	source := p.parsed[file]
	if source == nil {
		source = dsl.Parse(file, p.sources[file])
		p.parsed[file], p.importNotes[file] = source, draft.Unknown(file, p.sources[file])
	}
	sys, diagnostics := source.Load(p.variantOptions(f))
	if sys != nil && f.mission.seconds > 0 {
		sys.Mission = f.mission.seconds
	}
	return sys, append(diagnostics, p.importNotes[file]...)
}

// expandCopies replaces a name without indexes, such as region.shop, by the names of all its copies.
func expandCopies(sys *model.System, names []string) []string {
	var list []string
	for _, name := range names {
		copies := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Name == name || model.Unindexed(t.Name) == name })
		if list = append(list, targetNames(copies)...); copies == nil {
			list = append(list, name) // for checkTargets
		}
	}
	return list
}

// checkTargets refuses names that are not those of systems and services of the model.
func checkTargets(sys *model.System, names []string) error {
	all := targetNames(sys.Targets)
	for _, name := range names {
		if !slices.Contains(all, name) {
			return usageError(didYouMean(name, all), "The model has no system or service named `%s`.", name)
		}
	}
	return nil
}

func targetNames(list []model.Target) []string {
	return lists.Map(list, func(t model.Target) string { return t.Name })
}

// dslOptions returns the options for reading a model as it is written.
func (p *program) dslOptions() dsl.Options { return dsl.Options{Context: p.ctx, Open: p.openBeside} }

// variantOptions returns the options for reading the variant of a model that the flags name.
func (p *program) variantOptions(f *modelFlags) dsl.Options {
	return dsl.Options{Set: f.set, Scenario: f.scenario, Quantiles: f.choice, Context: p.ctx, Open: p.openBeside}
}
