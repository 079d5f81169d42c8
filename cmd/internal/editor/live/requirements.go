package live

import (
	"context"
	"fmt"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A Requirement is a requirement of the model with its verdict.
type Requirement struct {
	Place
	Text    string       `json:"text"` // "shop.availability >= 99.9%"
	Status  model.Status `json:"status"`
	Outcome string       `json:"outcome"`         // "uses 53 % of the error budget"
	Risk    []string     `json:"risk,omitempty"`  // for an SLO, lines about its missed windows and pages
	Leads   bool         `json:"leads,omitempty"` // it is an availability SLO of the service that the summary is about
}

// requirements decides all requirements of the model. count sums up the verdicts, as in
// "1 of 2 missed".
func (e *evaluation) requirements(ctx context.Context) (list []Requirement, count string) {
	list = []Requirement{}
	verdicts := e.decide(ctx)
	var risks []summary.Risk
	if !e.analysis.Typing {
		risks = e.analysis.Risks(ctx)
	}
	for _, v := range verdicts {
		q := v.Requirement
		target := &e.sys.Targets[q.Target]
		_, isSLO := q.ErrorBudget(target)
		list = append(list, Requirement{
			Place:   placeOf(e.File, q.Pos),
			Text:    strings.TrimPrefix(q.Text, "require "),
			Status:  v.Status,
			Outcome: e.outcome(q, v),
			Risk:    riskLines(risks, target.Name, &v),
			Leads:   isSLO && (target.Name == e.shown.Target.Name || summary.ViewOf(e.sys, *target) == e.shown.Target.Name),
		})
	}
	return list, countVerdicts(verdicts)
}

// riskLines returns the lines to show below the verdict v on the named service.
func riskLines(risks []summary.Risk, service string, v *model.Verdict) []string {
	for _, risk := range risks {
		if risk.Target.Name == service && risk.Requirements[0] == v.Requirement.Text {
			showsWindows := v.Value != nil && v.Value.Measure == model.Met && v.Value.Method == model.Simulated
			if text := risk.Brief(); text != "" && !showsWindows {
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

// outcome says in a few words how a requirement came out, such as "stays up" or "uses 53 % of the error budget".
// If a finite value decided the requirement, outcome also adds that value to e.requirementValues, so that the page's
// legend can explain its marks.
func (e *evaluation) outcome(q *model.Requirement, v model.Verdict) string {
	switch {
	case v.Status == model.Undecided && v.Open && e.analysis.Typing: // Open means that a simulation may decide it.
		return "needs simulation"
	case v.Status == model.Undecided && v.Reason == "":
		return "too close to call"
	case v.Status == model.Undecided:
		return "undecided: " + v.Reason
	case q.Survives != nil && !q.IsObjective(): // a `survives` requirement, which has no numeric value
		return survivalOutcome(v)
	case v.Value == nil || !quantity.Finite(v.Value.Value): // such as an infinite time to failure
		return "never goes down"
	}
	target := e.sys.Targets[q.Target]
	value := *v.Value
	if value.Method == model.Simulated {
		// To be cautious, a verdict may treat a confidence interval as a mere error estimate, and set Estimated.
		// Undo that, so that the page shows the value like any other simulated value.
		value.Estimated = false
	}
	e.requirementValues = append(e.requirementValues, summary.Shown{Service: target.Name, Value: value})
	if budget := e.errorBudget(q); budget != "" {
		return budget
	}
	switch {
	case value.Measure == model.Met: // the share of time windows that meet the threshold
		return "met in " + quantity.InProse(value) + " of the windows"
	case q.Within > 0:
		return quantity.InProse(value) + " in time"
	case value.Measure.Unit() == "s/y": // seconds per year
		return quantity.InProse(value) + " per year"
	}
	return quantity.InProse(value)
}

// errorBudget compares the downtime with what a requirement allows. It returns "" unless the requirement limits the
// average availability or downtime, and the downtime is known.
func (e *evaluation) errorBudget(q *model.Requirement) string {
	target := e.sys.Targets[q.Target]
	r := e.resultOf(target.Name)
	isAboutWindows := q.Confidence.P > 0 // as in `in 30d with 95%`
	if r == nil || isAboutWindows {
		return ""
	}
	threshold := q.Bound.P // in the unit of the measure, such as seconds for a downtime
	if q.Measure == model.Downtime {
		threshold *= model.Year / q.Window // from seconds per window to seconds per year
	}
	allowed, isSLO := summary.AllowedDowntime(q.Measure, q.AtLeast, threshold, target.Year())
	downtime, known := r.Find(model.Downtime)
	if !isSLO || !known {
		return ""
	}
	text, amount := summary.ErrorBudget(downtime, allowed)
	e.requirementValues = append(e.requirementValues, summary.Shown{Service: target.Name, Value: amount})
	return text
}

// survivalOutcome describes the verdict on a `survives` requirement. If it is missed, the text is "goes down",
// with the first set of components whose loss takes the service down, if one is known.
func survivalOutcome(v model.Verdict) string {
	switch {
	case v.Status == model.Pass:
		return summary.Survival(&v)
	case len(v.Broken) > 0 && len(v.Broken[0]) > 0: // Broken lists sets of components whose loss takes it down
		return "goes down without " + model.JoinNames(v.Broken[0])
	}
	return "goes down"
}

// countVerdicts sums up verdicts as "1 of 3 missed" or, if none is missed, as "2 of 3 met". It appends the number of
// undecided requirements, unless that is 0.
func countVerdicts(verdicts []model.Verdict) string {
	counts := map[model.Status]int{}
	for _, v := range verdicts {
		counts[v.Status]++
	}
	text := fmt.Sprintf("%d of %d met", counts[model.Pass], len(verdicts))
	if missed := counts[model.Fail]; missed > 0 {
		text = fmt.Sprintf("%d of %d missed", missed, len(verdicts))
	}
	if undecided := counts[model.Undecided]; undecided > 0 {
		text += fmt.Sprintf(", %d undecided", undecided)
	}
	return text
}
