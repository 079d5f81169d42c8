package cmd

import (
	"slices"

	"github.com/spf13/cobra"

	"nines/dsl"
)

// variantFlags are the flags of commands that can read a model in several scenarios.
type variantFlags struct {
	modelFlags
	scenarios []string
}

// bind adds --set, --system, --mission and a repeatable --scenario to a command.
func (f *variantFlags) bind(c *cobra.Command) {
	f.bindModel(c)
	f.bindMission(c)
	c.Flags().StringArrayVar(&f.scenarios, "scenario", nil,
		"apply the model's scenario `NAME` (repeatable), or \"all\" for the unchanged model and every scenario")
}

// everyScenario is the value of --scenario that means the unchanged model and all its scenarios. If the model has a
// scenario named "all", the value means only that scenario.
const everyScenario = "all"

// noScenario is the scenario name that selects the unchanged model.
const noScenario = ""

// expandScenarios expands names, the values of --scenario, for the model in file. Without names, the result is only
// noScenario. everyScenario becomes noScenario followed by each declared scenario. Other names pass through unchecked.
// It returns an error if the file cannot be read.
func (p *program) expandScenarios(file string, names []string) ([]string, error) {
	text, err := p.files.Read(file)
	if err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return []string{noScenario}, nil
	}
	declared := dsl.Scenarios(file, text)
	var scenarios []string
	for _, name := range names {
		if name == everyScenario && !slices.Contains(declared, name) {
			scenarios = append(scenarios, noScenario)
			scenarios = append(scenarios, declared...)
		} else {
			scenarios = append(scenarios, name)
		}
	}
	return scenarios, nil
}
