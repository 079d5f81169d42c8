package cli

import (
	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/lists"
)

// LoadDesigns loads a model from each file, for a comparison. services are those of --system, or nil.
func (p *Program) LoadDesigns(files []string, f ModelFlags) (designs []analyze.Design, services []string, err error) {
	if f.Scenario == EveryScenario {
		return nil, nil, exit.Usage("Name one file, or one scenario that every file has.", "`--scenario all` needs a single file.")
	}
	trees := lists.Filter(files, func(file string) bool { return load.IsOneFaultTree([]string{file}) })
	if len(trees) > 1 && load.IsOneFaultTree(trees) {
		return nil, nil, exit.Usage("Name only the files of the fault tree, or only one of them.",
			"%s form one fault tree, which cannot be compared with other models.", lists.And(trees))
	}
	if designs, err = p.loadEach(files, f); err != nil {
		return nil, nil, err
	}
	services, err = selectServices(designs, f.Systems)
	return designs, services, err
}

// loadEach loads each file without selecting a service. It shows the errors of all files before it fails.
func (p *Program) loadEach(files []string, f ModelFlags) ([]analyze.Design, error) {
	f.Systems = nil
	f.IsOneOfSeveral = true
	var designs []analyze.Design
	var invalid error
	for _, file := range files {
		a, err := p.Load([]string{file}, &f)
		switch {
		case err == nil:
			designs = append(designs, analyze.Design{Analyzer: a})
		case p.AsExitError(err).Code == exit.CodeInvalid:
			invalid = &exit.Error{Code: p.PrintError(err)}
		default:
			return nil, err
		}
	}
	return designs, invalid
}

// selectServices expands the values of --system, and selects the services in the designs that have them all.
func selectServices(designs []analyze.Design, names []string) ([]string, error) {
	var models []*compiled.Model
	for _, d := range designs {
		models = append(models, d.Model)
	}
	services, err := compiled.SelectAmong(models, names)
	for _, d := range designs {
		d.Targets, _ = d.Select(services) // A design that lacks one is evaluated whole, to find its main service.
	}
	return services, err
}
