package live

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Requirement is a requirement of the model with its verdict.
type Requirement struct {
	Place
	Text    string       `json:"text"` // "shop.availability >= 99.9%"
	Service string       `json:"service"`
	Status  model.Status `json:"status"`
	AtRisk  bool         `json:"atRisk,omitempty"`  // it is met, but the ranges of the params allow a miss
	Verdict string       `json:"verdict"`           // "met on average"
	Outcome string       `json:"outcome"`           // "uses 53 % of budget"
	Details []string     `json:"details,omitempty"` // lines such as the chance of being met, or the missed windows
	Leads   bool         `json:"leads,omitempty"`   // it applies to the service that the summary is about
	IsSLO   bool         `json:"isSLO,omitempty"`
}

// requirements converts verdicts for the page. risks may be nil. count sums up the verdicts, as in "1 of 2 missed",
// and is "" if the model has no requirement.
func (e *evaluation) requirements(verdicts []model.Verdict, risks []judge.Risk) (list []Requirement, count string) {
	list = []Requirement{}
	e.requirementValues = nil
	tally := verdict.NewTally(e.analysis.Diagnostics)
	for _, v := range verdicts {
		q := v.Requirement
		target := &e.sys.Targets[q.Target]
		row := verdict.NewRow(&v, e.sys, e.resultOf(target.Name))
		tally.Add(row)
		word := row.Word()
		missed := riskLines(risks, target.Name, &v)
		if missed != nil {
			word = row.WordBesideWindows()
			e.requirementValues = append(e.requirementValues, summary.WindowShare())
		}
		list = append(list, Requirement{
			Place:   placeOf(e.File, q.Pos),
			Text:    summary.RequirementText(q.Text, target.Name),
			Service: cmp.Or(judge.ViewOf(e.sys, *target), target.Name),
			Status:  v.Status,
			AtRisk:  row.AtRisk(),
			Verdict: word,
			Outcome: e.outcome(row, &v),
			Details: append(details(row, &v), missed...),
			Leads:   target.Name == e.shown.Target.Name || judge.ViewOf(e.sys, *target) == e.shown.Target.Name,
			IsSLO:   judge.IsSLO(e.sys, q),
		})
	}
	if tally.Total() == 0 {
		return list, ""
	}
	return list, tally.String()
}

// details returns the reason why v is undecided, or else its remarks and its chance of being met if it is at risk.
func details(row verdict.Row, v *model.Verdict) []string {
	switch {
	case v.Status == model.Undecided && !row.Open && v.Reason != "":
		return []string{v.Reason}
	case row.AtRisk() && v.Cases != nil:
		return append([]string{verdict.Chance(*v.Cases, v.CasesLow, v.CasesHigh)}, v.Remarks...)
	}
	return slices.Clone(v.Remarks)
}

// riskLines returns the lines to show below the verdict v on the named service.
func riskLines(risks []judge.Risk, service string, v *model.Verdict) []string {
	for _, risk := range risks {
		if risk.Target.Name == service && risk.Requirements[0] == v.Requirement.Text {
			showsWindows := v.Value != nil && v.Value.Measure == model.Met && v.Value.Method == model.Simulated
			if text := summary.BriefRisk(&risk); text != "" && !showsWindows {
				return []string{text}
			}
		}
	}
	return nil
}

// decide returns the verdict on each requirement. If the model cannot be evaluated, all requirements are undecided.
func (e *evaluation) decide(ctx context.Context) []model.Verdict {
	decision, err := e.analysis.Decide(ctx, analyze.DecideOptions{NoFixes: true})
	if err == nil && decision.Invalid == nil {
		return decision.Verdicts
	}
	var verdicts []model.Verdict
	for i := range e.sys.Requirements {
		q := &e.sys.Requirements[i]
		verdicts = append(verdicts, model.Verdict{Requirement: q, Status: model.Undecided, Reason: model.ErrUnsettled.Error()})
	}
	return verdicts
}

// outcome returns the brief result of a verdict. It adds the value that it shows to e.requirementValues, so that the
// page's legend can explain its marks.
func (e *evaluation) outcome(row verdict.Row, v *model.Verdict) string {
	service := e.sys.Targets[v.Requirement.Target].Name
	text, amount := row.Brief()
	if amount != nil {
		e.requirementValues = append(e.requirementValues, summary.Shown{Service: service, Value: *amount})
	} else if row.HasValue && !row.Open && quantity.Finite(v.Value.Value) {
		// To be cautious, a verdict may treat a confidence interval as a mere error estimate, and set Estimated.
		// Undo that, so that the legend treats the value like any other simulated value.
		value := *v.Value
		value.Estimated = value.Estimated && value.Method != model.Simulated
		e.requirementValues = append(e.requirementValues, summary.Shown{Service: service, Value: value})
	}
	return text
}
