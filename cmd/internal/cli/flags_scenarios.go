package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"nines/dsl"
)

// VariantFlags are the flags of commands that can read a model in several scenarios.
type VariantFlags struct {
	ModelFlags
	Scenarios []string
}

// Bind adds --set, --system, --mission and a repeatable --scenario to a command.
func (f *VariantFlags) Bind(c *cobra.Command) {
	f.BindModel(c)
	f.BindMission(c)
	c.Flags().StringArrayVar(&f.Scenarios, "scenario", nil,
		"apply the model's scenario `NAME` (repeatable), or \"all\" for the unchanged model and every scenario")
}

// EveryScenario is the value of --scenario that means the unchanged model and all its scenarios. If the model has a
// scenario named "all", the value means only that scenario.
const EveryScenario = "all"

// NoScenario is the scenario name that selects the unchanged model.
const NoScenario = ""

// ExpandScenarios expands names, the values of --scenario, for the model in file. Without names, the result is only
// NoScenario. EveryScenario becomes NoScenario followed by each declared scenario. Other names pass through unchecked.
// It returns an error if the file cannot be read.
func (p *Program) ExpandScenarios(file string, names []string) ([]string, error) {
	text, err := p.Files.Read(file)
	if err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return []string{NoScenario}, nil
	}
	declared := dsl.Scenarios(file, text)
	var scenarios []string
	for _, name := range names {
		if name == EveryScenario && !slices.Contains(declared, name) {
			scenarios = append(scenarios, NoScenario)
			scenarios = append(scenarios, declared...)
		} else {
			scenarios = append(scenarios, name)
		}
	}
	return scenarios, nil
}
