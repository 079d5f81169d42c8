package cmd

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/safe"
	"nines/dsl"
	"nines/model"
)

// stdio is the file name that means standard input or standard output.
const stdio = load.Stdin

// modelFlags are the flags of commands that read a model and report on it.
type modelFlags struct {
	set      assignments // new values for params of the model
	scenario string      // the scenario to apply, or ""
	systems  []string    // the selected systems and services; nil means all
	at       duration    // the period over which reliability is reported
	mission  duration    // the period that the system must survive
}

// bind adds --set, --system, --scenario, --mission and --at to a command.
func (f *modelFlags) bind(c *cobra.Command) {
	f.bindModel(c)
	f.bindScenario(c)
	f.bindMission(c)
	c.Flags().Var(&f.at, "at",
		"report reliability, the chance of no outage, over `DURATION` (default: the mission time)")
}

// systemAlias is another name for the flag --system.
const systemAlias = "service"

// bindModel adds the repeatable flags --set and --system to a command. It also makes --service an alias of --system.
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

// bindScenario adds --scenario for a command that takes a single scenario.
func (f *modelFlags) bindScenario(c *cobra.Command) {
	c.Flags().StringVar(&f.scenario, "scenario", "", "apply the model's scenario `NAME`")
}

// bindMission adds --mission.
func (f *modelFlags) bindMission(c *cobra.Command) {
	c.Flags().Var(&f.mission, "mission", "set the mission time, the period that the system must survive, to `DURATION`")
}

// inScenario returns a copy of the flags with another scenario.
func (f modelFlags) inScenario(name string) *modelFlags {
	f.scenario = name
	return &f
}

// variant returns the changes to the model that --set, --scenario and --mission ask for.
func (f *modelFlags) variant() compiled.Variant {
	return compiled.Variant{Set: f.set, Scenario: f.scenario, Mission: f.mission.seconds}
}

// load reads a model from one file, or a fault tree from several, shows its errors and warnings, and returns an
// analyzer for it. It returns an error if the model has errors, or if --system names nothing in it.
//
// It also expands the names in f.systems. For example, region.shop becomes region[1].shop and region[2].shop.
func (p *program) load(files []string, f *modelFlags) (*analyze.Analyzer, error) {
	m, err := p.files.Open(p.ctx, files, f.variant())
	if err != nil {
		return nil, err
	}
	if err := p.guardDestinations(); err != nil {
		return nil, err
	}
	p.showDiagnostics(m.Diagnostics, model.Warning)
	if m.System == nil { // The model has errors, which were just shown.
		return nil, &exitError{code: exitInvalid}
	}
	f.systems, err = m.Select(f.systems)
	if err != nil {
		return nil, err
	}
	return &analyze.Analyzer{Model: m, Options: p.analysisOptions(f)}, nil
}

// find expands folders and glob patterns into the files with one of the extensions, and warns about the links that it
// does not follow.
func (p *program) find(patterns []string, extensions ...string) ([]string, error) {
	files, unfollowed, err := p.files.Find(patterns, extensions...)
	for _, link := range unfollowed {
		p.warn("To include it, name it on the command line.",
			"The link %s is skipped, because it is broken or leads out of the repository or folder.", safe.Text(link))
	}
	return files, err
}

// analysisOptions returns the options for analyzing a model: the services of --system, the period of --at, the
// progress display and the text of --timeout. The caller adds the limits, and may replace the seed.
func (p *program) analysisOptions(f *modelFlags) analyze.Options {
	return analyze.Options{
		Seed:     analyze.DefaultSeed,
		Targets:  f.systems,
		At:       f.at.seconds,
		Observer: progressObserver{p},
		Timeout:  p.timeout.text,
	}
}

// dslOptions returns the options for compiling a model as it is written, without a scenario or overridden params. They
// set only the context of the command, and how to open the files that the model uses.
func (p *program) dslOptions() dsl.Options {
	return dsl.Options{Context: p.ctx, Open: p.files.OpenUsed}
}
