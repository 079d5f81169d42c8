package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/summary"
	"nines/model"
)

// ModelFlags are the flags of commands that read a model and report on it.
type ModelFlags struct {
	set      flagtype.Assignments // new values for params of the model
	Scenario string               // the scenario to apply, or ""
	Systems  []string             // the selected systems and services; nil means all
	At       flagtype.Duration    // the period over which reliability is reported
	Mission  flagtype.Duration    // the period that the system must survive

	Components bool // see compiled.Variant
	All        bool // --all, if the command binds it: show everything, including minor warnings

	IsOneOfSeveral bool // other files are loaded too, so a diagnostic without a position names the file
}

// Shown returns the diagnostics that the flags ask for.
func (f *ModelFlags) Shown(diagnostics []model.Diagnostic) []model.Diagnostic {
	if f.All {
		return diagnostics
	}
	return summary.WithoutMinor(diagnostics)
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
