package present

import (
	"context"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Scenarios returns the report of `eval --scenario all`: the results of the model as written, and their comparison with
// the given scenarios.
func Scenarios(ctx context.Context, a *analyze.Analyzer, scenarios []*analyze.Analyzer) (*report.Report, error) {
	a.Progress().Begin("evaluating")
	if _, err := a.Measures(ctx, analyze.EvaluateOptions{}); err != nil {
		return nil, err
	}
	verdicts, err := a.DecideSLOs(ctx)
	if err != nil {
		return nil, err
	}
	e, err := a.Measures(ctx, analyze.EvaluateOptions{}) // A close verdict may have made the results more precise.
	if err != nil {
		return nil, err
	}
	r := Evaluation(a, e, nil)
	r.SetHeadline(a.Watched())
	list, err := a.CompareScenarios(ctx, scenarios, verdicts, false /* isSide */)
	if err != nil {
		return nil, err
	}
	setScenarios(r, list)
	for _, s := range append([]*analyze.Analyzer{a}, scenarios...) {
		found, err := s.Results(ctx, s.ScenarioQuestion())
		if err != nil {
			return nil, err
		}
		if notes := analyze.IndependenceNotes(s.System, found.Results); len(notes) > 0 {
			r.Diagnostics = append(r.Diagnostics, notes...)
			break
		}
	}
	return r, nil
}

// setScenarios adds the table of scenarios to r.
func setScenarios(r *report.Report, list []analyze.ScenarioResult) {
	for _, s := range list {
		r.AddScenario(newScenario(s))
	}
}

// Designs returns the report of eval for several models, which compares the given services.
func Designs(ctx context.Context, designs []analyze.Design, services []string) (*report.Designs, error) {
	var reports []report.Report
	for _, d := range designs {
		reports = append(reports, *Evaluation(d.Analyzer, d.Evaluation, nil))
	}
	return compareDesigns(ctx, designs, reports, services)
}

// compareDesigns is Designs for a caller that has the report on each design.
func compareDesigns(ctx context.Context, designs []analyze.Design, reports []report.Report, services []string) (*report.Designs, error) {
	r := report.NewDesigns(reports)
	for _, service := range services {
		list, err := analyze.CompareDesigns(ctx, designs, service)
		if err != nil {
			return nil, err
		}
		for i, s := range list {
			r.AddRow(service, &reports[i], newScenario(s))
		}
		r.Diagnostics = append(r.Diagnostics, analyze.UnevenNotes(ctx, designs, list)...)
	}
	r.Diagnostics = lists.UniqueBy(r.Diagnostics, func(d model.Diagnostic) string { return d.Code }) // one for all services
	return r, nil
}

func newScenario(s analyze.ScenarioResult) report.Scenario {
	return report.Scenario{
		Name:     s.Scenario.Variant.Scenario,
		System:   s.Scenario.System,
		Result:   s.Result,
		Change:   s.Change,
		Verdicts: s.Verdicts,
		Others:   s.Others,
		Leads:    s.Leads,
		Seed:     s.Scenario.Seed,
	}
}
