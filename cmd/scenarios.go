package cmd

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/dsl"
)

// variantFlags are those of commands that read models in several scenarios.
type variantFlags struct {
	modelFlags
	scenarios []string
}

func (f *variantFlags) bind(c *cobra.Command) {
	f.bindModel(c)
	f.bindMission(c)
	c.Flags().StringArrayVar(&f.scenarios, "scenario", nil,
		"apply the model's scenario `NAME` (repeatable), or \"all\" for the unchanged model and every scenario")
}

// variants reads every file in every scenario that is wanted.
func (p *program) variants(files []string, f *plotFlags) ([]report.Variant, error) {
	var list []report.Variant
	several := len(groupByModel(files)) > 1
	for _, file := range groupByModel(files) {
		scenarios, err := p.scenarios(file[0], f.scenarios)
		if err != nil {
			return nil, err
		}
		for _, scenario := range scenarios {
			flags := f.inScenario(scenario)
			sys, diagnostics, err := p.load(file, flags)
			if err != nil {
				return nil, err
			}
			r := &report.Explained{Report: p.newReport("plot", file, flags, sys)}
			r.Diagnostics = diagnostics
			name := cmp.Or(scenario, "as written") // what tells it apart: the scenario, the file, or both
			if several {
				name = file[0]
				same := func(other string) bool { return filepath.Base(other) == filepath.Base(name) }
				if i := slices.IndexFunc(files, same); !slices.ContainsFunc(files[i+1:], same) {
					name = strings.TrimSuffix(filepath.Base(name), filepath.Ext(name))
				}
				if scenario != "" {
					name += ", " + scenario
				}
			}
			list = append(list, report.Variant{Name: name, Explained: r})
		}
	}
	return list, nil
}

// groupByModel groups files by model: all together for a fault tree, else one each.
func groupByModel(files []string) [][]string {
	if oneFaultTree(files) {
		return [][]string{files}
	}
	return lists.Map(files, func(file string) []string { return []string{file} })
}

// everyScenario is what --scenario calls all of them.
const everyScenario = "all"

// scenarios lists those to apply to a model, "" for none.
func (p *program) scenarios(file string, names []string) ([]string, error) {
	text, err := p.read(file)
	if err != nil {
		return nil, err
	}
	var list []string
	for _, name := range names {
		all := dsl.Scenarios(file, text)
		if name == everyScenario && !slices.Contains(all, name) {
			list = append(append(list, ""), all...)
		} else {
			list = append(list, name)
		}
	}
	if list == nil {
		return []string{""}, nil
	}
	return list, nil
}
