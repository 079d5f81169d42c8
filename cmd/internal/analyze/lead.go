package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// Lead returns the service that an output starts with. It uses the results that a has calculated already. See
// [summary.Lead] for the rule.
func (a *Analyzer) Lead(verdicts []model.Verdict) string {
	return summary.Lead(a.System, a.Targets, copyResults(a.knownResults(), a.Targets), verdicts)
}

// FindLead is like Lead without a selection, for a caller that has no verdicts. It calculates the results that are not in
// known. An average does not show whether an SLO per window is met, so it decides those SLOs if they matter.
func (a *Analyzer) FindLead(ctx context.Context, known []model.Result) (string, error) {
	contenders := summary.Contenders(a.System)
	if contenders == nil {
		return summary.First(a.System, nil), nil
	}
	missing := slices.DeleteFunc(contenders, func(name string) bool { return judge.ResultOf(known, name) != nil })
	var windowed []*model.Requirement
	for _, q := range answer.Requirements(a.System, nil) {
		if a.isAvailabilitySLO(q) && answer.IsWindowed(q) {
			windowed = append(windowed, q)
		}
	}
	if len(missing) > 0 {
		found, err := a.Results(ctx, Question{Targets: missing, LongRun: true})
		if err != nil {
			return "", err
		}
		known = slices.Concat(known, found.Results)
	}
	leadIfMissed := func(missed *model.Requirement) string {
		var verdicts []model.Verdict
		for _, q := range windowed {
			verdicts = append(verdicts, model.Verdict{Requirement: q, Status: model.Pass})
		}
		if i := slices.Index(windowed, missed); i >= 0 {
			verdicts[i].Status = model.Fail
		}
		return summary.Lead(a.System, nil, known, verdicts)
	}
	lead := leadIfMissed(nil)
	if !slices.ContainsFunc(windowed, func(q *model.Requirement) bool { return leadIfMissed(q) != lead }) {
		return lead, nil
	}
	d, err := a.decide(ctx, windowed, DecideOptions{NoFixes: true})
	if err != nil {
		return "", err
	}
	return summary.Lead(a.System, nil, known, d.Verdicts), nil
}

// MissingSLO returns the services that miss an availability SLO according to verdicts.
func (a *Analyzer) MissingSLO(verdicts []model.Verdict) []string {
	var names []string
	for _, v := range verdicts {
		if v.Status != model.Fail || !a.isAvailabilitySLO(v.Requirement) {
			continue
		}
		t := a.System.Targets[v.Requirement.Target]
		if declaration := summary.ViewOf(a.System, t); declaration != "" && a.Targets == nil {
			t.Name = declaration
		}
		names = append(names, t.Name)
	}
	return names
}

// Advise adds the best single fixes for the named services to a decision that was made with DecideOptions.NoFixes.
func (a *Analyzer) Advise(ctx context.Context, d *Decision, names []string) {
	var verdicts []*model.Verdict
	for i := range d.Verdicts {
		verdicts = append(verdicts, &d.Verdicts[i])
	}
	a.addRemedies(ctx, verdicts, DecideOptions{Advised: names, OneFix: true, Confidence: DefaultConfidence})
}

// Displayed returns the targets whose results the default text output needs, or nil for all. It depends only on the
// model and on a.Targets.
func (a *Analyzer) Displayed() []string { return summary.Displayed(a.System, a.Targets) }
