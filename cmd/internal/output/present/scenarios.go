package present

import (
	"context"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/report"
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
	if err := compareScenarios(ctx, r, a, scenarios, verdicts); err != nil {
		return nil, err
	}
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

// compareScenarios adds the table of scenarios to r, the report on a. verdicts must include those on the SLOs of a.
func compareScenarios(
	ctx context.Context, r *report.Report, a *analyze.Analyzer, scenarios []*analyze.Analyzer, verdicts []model.Verdict,
) error {
	list, err := a.CompareScenarios(ctx, scenarios, verdicts)
	if err != nil {
		return err
	}
	for _, s := range list {
		r.AddScenario(report.Scenario{
			Name:     s.Scenario.Variant.Scenario,
			System:   s.Scenario.System,
			Result:   s.Result,
			Change:   s.Change,
			Verdicts: s.Verdicts,
			Others:   s.Others,
			Leads:    s.Leads,
			Seed:     a.Seed,
		})
	}
	return nil
}
