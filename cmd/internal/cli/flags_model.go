package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/words/safe"
	"nines/dsl"
	"nines/model"
)

// ModelFlags are the flags of commands that read a model and report on it.
type ModelFlags struct {
	set      flagtype.Assignments // new values for params of the model
	Scenario string               // the scenario to apply, or ""
	Systems  []string             // the selected systems and services; nil means all
	At       flagtype.Duration    // the period over which reliability is reported
	Mission  flagtype.Duration    // the period that the system must survive
}

// Bind adds --set, --system, --scenario, --mission and --at to a command.
func (f *ModelFlags) Bind(c *cobra.Command) {
	f.BindModel(c)
	f.BindScenario(c)
	f.BindMission(c)
	c.Flags().Var(&f.At, "at",
		"report reliability, the chance of no outage, over `DURATION` (default: the mission time)")
}

// SystemAlias is another name for the flag --system.
const SystemAlias = "service"

// BindModel adds the repeatable flags --set and --system to a command. It also makes --service an alias of --system.
func (f *ModelFlags) BindModel(c *cobra.Command) {
	f.set = flagtype.Assignments{}
	c.Flags().Var(f.set, "set", "override a param of the model with `NAME=VALUE` (repeatable)")
	c.Flags().StringArrayVar(&f.Systems, "system", nil,
		"select the system or service `NAME` (repeatable, alias: --service)")
	c.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == SystemAlias {
			return "system"
		}
		return pflag.NormalizedName(name)
	})
}

// BindScenario adds --scenario for a command that takes a single scenario.
func (f *ModelFlags) BindScenario(c *cobra.Command) {
	c.Flags().StringVar(&f.Scenario, "scenario", "", "apply the model's scenario `NAME`")
}

// BindMission adds --mission.
func (f *ModelFlags) BindMission(c *cobra.Command) {
	c.Flags().Var(&f.Mission, "mission", "set the mission time, the period that the system must survive, to `DURATION`")
}

// InScenario returns a copy of the flags with another scenario.
func (f ModelFlags) InScenario(name string) *ModelFlags {
	f.Scenario = name
	return &f
}

// Variant returns the changes to the model that --set, --scenario and --mission ask for.
func (f *ModelFlags) Variant() compiled.Variant {
	return compiled.Variant{Set: f.set, Scenario: f.Scenario, Mission: f.Mission.Seconds}
}

// Load reads a model from one file, or a fault tree from several, shows its errors and warnings, and returns an
// analyzer for it. It returns an error if the model has errors, or if --system names nothing in it.
//
// It also expands the names in f.systems. For example, region.shop becomes region[1].shop and region[2].shop.
func (p *Program) Load(files []string, f *ModelFlags) (*analyze.Analyzer, error) {
	m, err := p.Files.Open(p.Ctx, files, f.Variant())
	if err != nil {
		return nil, err
	}
	if err := p.guardDestinations(); err != nil {
		return nil, err
	}
	p.ShowDiagnostics(m.Diagnostics, model.Warning)
	if m.System == nil { // The model has errors, which were just shown.
		return nil, &exit.Error{Code: exit.CodeInvalid}
	}
	f.Systems, err = m.Select(f.Systems)
	if err != nil {
		return nil, err
	}
	return &analyze.Analyzer{Model: m, Options: p.AnalysisOptions(f)}, nil
}

// Find expands folders and glob patterns into the files with one of the extensions, and warns about the links that it
// does not follow.
func (p *Program) Find(patterns []string, extensions ...string) ([]string, error) {
	files, unfollowed, err := p.Files.Find(patterns, extensions...)
	for _, link := range unfollowed {
		p.warn("To include it, name it on the command line.",
			"The link %s is skipped, because it is broken or leads out of the repository or folder.", safe.Text(link))
	}
	return files, err
}

// AnalysisOptions returns the options for analyzing a model: the services of --system, the period of --at, the
// progress display and the text of --timeout. The caller adds the limits, and may replace the seed.
func (p *Program) AnalysisOptions(f *ModelFlags) analyze.Options {
	return analyze.Options{
		Seed:     analyze.DefaultSeed,
		Targets:  f.Systems,
		At:       f.At.Seconds,
		Observer: progressObserver{p},
		Timeout:  p.Timeout.Text,
	}
}

// DSLOptions returns the options for compiling a model as it is written, without a scenario or overridden params. They
// set only the context of the command, and how to open the files that the model uses.
func (p *Program) DSLOptions() dsl.Options {
	return dsl.Options{Context: p.Ctx, Open: p.Files.OpenUsed}
}
